package model

// cycle evaluates a node of a dependency cycle. It first conditions on every coin that the cycle may meet, so that each
// node has a single outcome, and then finds the greatest fixed point.
func (e *Evaluation) cycle(component, node int) value {
	if coin, open := e.openCoin(component); open {
		return e.conditionOn(node, coin)
	}
	for n, o := range e.fixedPoint(component) {
		e.values[n] = value{Shares: Always(o)}
	}
	return e.values[node]
}

// openCoin finds a coin that is not drawn yet, in the cycle or in its dependencies outside.
func (e *Evaluation) openCoin(component int) (int, bool) {
	for _, node := range e.st.Components[component] {
		n := &e.st.System.Nodes[node]
		_, drawn := e.drawnCoins[node]
		if !drawn && e.hasCoin(node) {
			return node, true
		}
		for _, child := range n.Children {
			if e.st.Component[child] == component {
				continue
			}
			if v := e.value(child); len(v.coins) > 0 {
				return v.coins[0], true
			}
		}
	}
	return 0, false
}

// fixedPoint starts with every service of the cycle ok and evaluates all of them
// together until nothing changes.
func (e *Evaluation) fixedPoint(component int) map[int]Outcome {
	nodes := e.st.Components[component]
	now := map[int]Outcome{}
	for _, node := range nodes {
		if e.st.System.Nodes[node].Kind == Service {
			now[node] = OK
		}
	}
	for range e.st.Rounds() {
		next, changed := map[int]Outcome{}, false
		for _, node := range nodes {
			if old, service := now[node]; service {
				next[node] = e.step(component, node, now)
				changed = changed || next[node] != old
			}
		}
		if !changed {
			return e.withInnerNodes(component, now)
		}
		now = next
	}
	e.err = ErrUnsettled
	return e.withInnerNodes(component, now)
}

// Rounds is how often a cycle is evaluated before it counts as unsettled.
func (st *Structure) Rounds() int {
	services := 0
	for i := range st.System.Nodes {
		if st.System.Nodes[i].Kind == Service {
			services++
		}
	}
	return 3*services + 1
}

// step evaluates one node of a cycle, given the outcomes of its services.
func (e *Evaluation) step(component, node int, services map[int]Outcome) Outcome {
	var of func(int) value
	of = func(child int) value {
		if e.st.Component[child] != component {
			return e.value(child)
		}
		if o, ok := services[child]; ok {
			return value{Shares: Always(o)}
		}
		return e.node(child, of)
	}
	o, _ := e.node(node, of).Outcome()
	return o
}

// withInnerNodes adds the outcomes of the nodes between the services of a cycle.
func (e *Evaluation) withInnerNodes(component int, services map[int]Outcome) map[int]Outcome {
	all := map[int]Outcome{}
	for _, node := range e.st.Components[component] {
		if o, ok := services[node]; ok {
			all[node] = o
		} else {
			all[node] = e.step(component, node, services)
		}
	}
	return all
}

// Full reports whether a node is not degraded: everything it needs and uses is
// there, no fallback is in use and no bad deploy is live.
func (e *Evaluation) Full(node int) (bool, error) {
	d := e.allDelivered()
	return d.isFull(node), d.err
}

func (e *Evaluation) isFull(node int) bool {
	if full, ok := e.full[node]; ok {
		return full
	}
	if c := e.st.Component[node]; e.st.Cyclic(c) {
		e.fullFixedPoint(c)
	} else {
		e.full[node] = e.fullOf(node)
	}
	return e.full[node]
}

// fullFixedPoint takes the greatest fixed point of full over a cycle; the rule is
// monotone, so nodes can only leave it.
func (e *Evaluation) fullFixedPoint(component int) {
	nodes := e.st.Components[component]
	for _, node := range nodes {
		e.full[node] = true
	}
	for changed := true; changed; {
		changed = false
		for _, node := range nodes {
			if e.full[node] && !e.fullOf(node) {
				e.full[node], changed = false, true
			}
		}
	}
}

func (e *Evaluation) countFull(nodes []int) int {
	full := 0
	for _, node := range nodes {
		if e.isFull(node) {
			full++
		}
	}
	return full
}
