package galileo

import (
	"slices"

	"nines/model"
)

// convertSequences turns each seq (sequence) gate into a cold spare gate, in which an input starts to age only when the
// inputs before it have failed.
//
// A seq gate may be a mere constraint, which is neither an input of another gate nor the top event. In that case, the
// "and" gate with the same inputs becomes the cold spare gate. It is an error if there is no such "and" gate.
func (r *decoder) convertSequences() {
	used := map[*event]bool{r.events[r.top.text]: true}
	andGates := map[*event][]*event{} // the "and" gates that have each event as an input
	for _, e := range r.all {
		for _, below := range e.inputs {
			used[below] = true
			if e.gate == "and" {
				andGates[below] = append(andGates[below], e)
			}
		}
	}
	for _, seq := range r.all {
		if seq.gate != "seq" {
			continue
		}
		converted := seq // the gate that becomes a cold spare gate
		if !used[seq] {
			candidates := andGates[seq.inputs[0]]
			i := slices.IndexFunc(candidates, seq.hasSameInputs)
			if i < 0 {
				r.errorf("E124", seq.at, "Add an `and` gate with the same inputs, which is imported as a cold spare.",
					"%q is a `seq` without a matching `and` gate, which is not supported.", seq.name)
				return
			}
			converted = candidates[i]
		}
		converted.gate = "csp" // cold spare
		converted.inputs = seq.inputs
		for _, spare := range seq.inputs[1:] {
			spare.dormancy = 0 // a cold spare does not age while it is idle
		}
	}
	// The remaining seq gates have been replaced by their "and" gates.
	r.all = slices.DeleteFunc(r.all, func(e *event) bool { return e.gate == "seq" })
}

// hasSameInputs reports whether other has as many inputs as e, and has every input of e.
func (e *event) hasSameInputs(other *event) bool {
	if len(e.inputs) != len(other.inputs) {
		return false
	}
	for _, input := range e.inputs {
		if !slices.Contains(other.inputs, input) {
			return false
		}
	}
	return true
}

// impliedEvents returns the set of events that are certain to occur with trigger: the trigger itself,
// and the "or" gates above it. r.effects must hold the result of directEffects.
func (r *decoder) impliedEvents(trigger *event) map[*event]bool {
	implied := map[*event]bool{trigger: true}
	queue := []*event{trigger}
	for i := 0; i < len(queue); i++ {
		for _, e := range r.effects[queue[i]] {
			if e.isOr() && !implied[e] {
				implied[e] = true
				queue = append(queue, e)
			}
		}
	}
	return implied
}

// isOr reports whether e is a gate that fails as soon as any one of its inputs fails.
func (e *event) isOr() bool { return e.gate == "or" || (e.gate == "vote" && e.threshold == 1) }

// directEffects maps each event to the gates that have it as an input, and to the events that it triggers.
func (r *decoder) directEffects() map[*event][]*event {
	effects := map[*event][]*event{}
	for _, e := range r.all {
		if e.gate == "fdep" { // its first input triggers its other inputs
			for i := 1; i < len(e.inputs); i++ {
				trigger := e.inputs[0]
				effects[trigger] = append(effects[trigger], e.inputs[i])
			}
			continue
		}
		for _, input := range e.inputs {
			effects[input] = append(effects[input], e)
		}
	}
	return effects
}

// isRedundantTrigger reports whether the functional dependency (fdep) by which trigger causes dependent can be dropped.
// It can if dependent affects the top event only through events that trigger causes anyway.
//
// It returns false if the trigger is a basic event, or if all calls together have exceeded a work limit. It builds
// r.effects on the first call.
func (r *decoder) isRedundantTrigger(trigger, dependent *event) bool {
	if r.effects == nil {
		r.effects = r.directEffects()
	}
	const maxSteps = 1_000_000
	if trigger.isBasic() || r.steps > maxSteps {
		return false
	}
	top := r.events[r.top.text]
	implied := r.impliedEvents(trigger)
	r.steps += len(implied)
	if implied[top] {
		return true
	}
	// Search upward from dependent for the top event. The implied events count as seen, so that no path leads
	// through them.
	seen := implied
	queue := []*event{dependent}
	for i := 0; i < len(queue); i++ {
		r.steps++
		if queue[i] == top || r.steps > maxSteps {
			return false
		}
		for _, e := range r.effects[queue[i]] {
			if !seen[e] {
				seen[e] = true
				queue = append(queue, e)
			}
		}
	}
	return true
}

// A cycle is a set of events that cause each other, so that all of them occur as soon as one does.
type cycle struct{ members []*event }

// findCycles finds the events below top that cause each other through inputs and triggers. It records a cycle in
// r.cycles if the cycle has several events and they can be merged into one node (see canMerge).
func (r *decoder) findCycles(top *event) {
	f := cycleFinder{
		index:   map[*event]int{},
		lowLink: map[*event]int{},
		onStack: map[*event]bool{},
		cycles:  map[*event]*cycle{},
	}
	f.visit(top, 0)
	r.cycles = f.cycles
}

// A cycleFinder finds strongly connected components with Tarjan's algorithm (R. Tarjan, SIAM Journal on Computing 1,
// 1972). The edges lead from each event to its inputs and triggers.
type cycleFinder struct {
	index   map[*event]int // the order of discovery, from 1
	lowLink map[*event]int // the lowest index on the stack that each event is known to reach
	stack   []*event       // the visited events whose component is not complete yet
	onStack map[*event]bool
	cycles  map[*event]*cycle // the result: for each event in a component that can be merged, that component
}

// visit searches depth first from e, which is at the given depth, and goes no deeper than maxDepth.
func (f *cycleFinder) visit(e *event, depth int) {
	f.index[e] = len(f.index) + 1
	f.lowLink[e] = f.index[e]
	f.stack = append(f.stack, e)
	f.onStack[e] = true
	for _, below := range slices.Concat(e.inputs, e.triggers) {
		if _, visited := f.index[below]; !visited && depth < maxDepth {
			f.visit(below, depth+1)
			f.lowLink[e] = min(f.lowLink[e], f.lowLink[below])
		} else if f.onStack[below] {
			f.lowLink[e] = min(f.lowLink[e], f.index[below])
		}
	}
	if f.lowLink[e] < f.index[e] {
		return // e belongs to the component of an event that was visited earlier
	}
	members := f.popComponent(e)
	if len(members) > 1 && canMerge(members) {
		c := &cycle{members: members}
		for _, m := range members {
			f.cycles[m] = c
		}
	}
}

// popComponent removes and returns the events from root to the top of the stack, which form a component.
func (f *cycleFinder) popComponent(root *event) []*event {
	i := len(f.stack) - 1
	for f.stack[i] != root {
		i--
	}
	members := slices.Clone(f.stack[i:])
	f.stack = f.stack[:i]
	for _, m := range members {
		f.onStack[m] = false
	}
	return members
}

// canMerge reports whether all the events are "or" gates, or basic events that no spare gate uses.
func canMerge(events []*event) bool {
	for _, e := range events {
		usedBySpareGate := len(e.spareGates) > 0
		failsWithAnyCause := e.isBasic() || e.isOr()
		if usedBySpareGate || !failsWithAnyCause {
			return false
		}
	}
	return true
}

// buildCycle builds one node for c, a cycle of fault tree events that cause each other, and makes it the node of every
// event in c. The node fails with any basic event in the cycle, and with any input or trigger from outside it. The
// depth is the number of gates above c.
func (r *decoder) buildCycle(c *cycle, depth int) {
	var causes []model.Element
	known := map[*event]bool{}
	for _, m := range c.members {
		known[m] = true
		m.state = building
	}
	for _, m := range c.members {
		if m.isBasic() {
			causes = append(causes, r.partOf(m)) // the component for this basic event
		}
		for _, below := range slices.Concat(m.inputs, m.triggers) {
			if !known[below] {
				known[below] = true
				causes = append(causes, r.buildNode(below, depth+1))
			}
		}
	}
	works := r.builder.Series(causes...) // a node that is up until any of the causes occurs
	for _, m := range c.members {
		m.node = works
		m.state = built
	}
}
