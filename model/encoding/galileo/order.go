package galileo

import (
	"slices"

	"nines/model"
)

// sequences makes cold spares of events that can only happen in an order: each begins to age when those before it
// have happened. A seq that nothing uses only says so of the gate `and` of the same events.
func (r *decoder) sequences() {
	used := map[*event]bool{r.events[r.top.text]: true}
	and := map[*event][]*event{} // the gates that each event is an input of
	for _, e := range r.all {
		for _, below := range e.inputs {
			used[below] = true
			if e.gate == "and" {
				and[below] = append(and[below], e)
			}
		}
	}
	for _, q := range r.all {
		if q.gate != "seq" {
			continue
		}
		gate := q
		if !used[q] {
			i := slices.IndexFunc(and[q.inputs[0]], func(e *event) bool {
				return len(e.inputs) == len(q.inputs) && !slices.ContainsFunc(q.inputs, func(x *event) bool { return !slices.Contains(e.inputs, x) })
			})
			if i < 0 {
				r.errorf("E124", q.at, "Add an `and` gate with the same inputs, which is imported as a cold spare.",
					"%q is a `seq` without a matching `and` gate, which is not supported.", q.name)
				return
			}
			gate = and[q.inputs[0]][i]
		}
		gate.gate, gate.inputs = "csp", q.inputs
		for _, x := range q.inputs[1:] {
			x.dorm = 0
		}
	}
	r.all = slices.DeleteFunc(r.all, func(e *event) bool { return e.gate == "seq" })
}

// happensWith are the events that a trigger makes happen by gates `or`, and itself.
func (r *decoder) happensWith(trigger *event) map[*event]bool {
	list, all := []*event{trigger}, map[*event]bool{trigger: true}
	for i := 0; i < len(list); i++ {
		for _, e := range r.above[list[i]] {
			if e.anyInput() && !all[e] {
				all[e], list = true, append(list, e)
			}
		}
	}
	return all
}

// anyInput says whether a gate happens as soon as one of its inputs does.
func (e *event) anyInput() bool { return e.gate == "or" || e.gate == "vote" && e.least == 1 }

// tooLate says whether it changes nothing that a trigger takes an event down: what that may make happen up to the
// top event has happened with the trigger.
func (r *decoder) tooLate(trigger, down *event) bool {
	if r.above == nil {
		r.above = map[*event][]*event{}
		for _, e := range r.all {
			for i, below := range e.inputs {
				switch {
				case e.gate != "fdep":
					r.above[below] = append(r.above[below], e)
				case i > 0:
					r.above[e.inputs[0]] = append(r.above[e.inputs[0]], below)
				}
			}
		}
	}
	const most = 1_000_000 // events that are looked at
	if trigger.gate == "" || r.steps > most {
		return false
	}
	seen, todo := r.happensWith(trigger), []*event{down}
	r.steps += len(seen)
	if seen[r.events[r.top.text]] {
		return true
	}
	for i := 0; i < len(todo); i++ {
		if r.steps++; todo[i] == r.events[r.top.text] || r.steps > most {
			return false
		}
		for _, e := range r.above[todo[i]] {
			if !seen[e] {
				seen[e], todo = true, append(todo, e)
			}
		}
	}
	return true
}

// A circle is of events that take each other down, so that all of them happen with the first.
type circle struct{ members []*event }

// findCircles finds those below an event that have no other gates than `or`: the strongly connected components (R.
// Tarjan, SIAM Journal on Computing 1, 1972).
func (r *decoder) findCircles(top *event) {
	r.circles = map[*event]*circle{}
	number, low, waits := map[*event]int{}, map[*event]int{}, map[*event]bool{}
	var path []*event
	var visit func(e *event, depth int)
	visit = func(e *event, depth int) {
		number[e] = len(number) + 1
		low[e] = number[e]
		path, waits[e] = append(path, e), true
		for _, below := range slices.Concat(e.inputs, e.triggers) {
			if number[below] == 0 && depth < maxDepth {
				visit(below, depth+1)
				low[e] = min(low[e], low[below])
			} else if waits[below] {
				low[e] = min(low[e], number[below])
			}
		}
		if low[e] < number[e] {
			return
		}
		i := len(path) - 1
		for path[i] != e {
			i--
		}
		members := slices.Clone(path[i:])
		path = path[:i]
		for _, m := range members {
			waits[m] = false
		}
		if len(members) > 1 && !slices.ContainsFunc(members, func(m *event) bool { return m.gate != "" && !m.anyInput() || len(m.spareOf) > 0 }) {
			c := &circle{members}
			for _, m := range members {
				r.circles[m] = c
			}
		}
	}
	visit(top, 0)
}

// make makes the node that works while nothing in a circle has happened.
func (r *decoder) make(c *circle, depth int) {
	var causes []model.Element
	known := map[*event]bool{}
	for _, m := range c.members {
		known[m], m.state = true, open
	}
	for _, m := range c.members {
		if m.gate == "" {
			causes = append(causes, r.partOf(m))
		}
		for _, below := range slices.Concat(m.inputs, m.triggers) {
			if !known[below] {
				known[below] = true
				causes = append(causes, r.element(below, depth+1))
			}
		}
	}
	works := r.builder.Series(causes...)
	for _, m := range c.members {
		m.works, m.state = works, made
	}
}
