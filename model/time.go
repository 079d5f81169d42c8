package model

import (
	"slices"

	"nines/model/dist"
)

// This file deals with what the state of the parts does not tell: how long an outage has lasted, and the time of the
// week.

// Timeless reports whether nothing in s depends on either: no node is Tolerant, no target has Over, Hours or Traffic, no
// failure has a Shift and no load has Hours.
func (s *System) Timeless() bool {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Kind == Tolerant || n.Weekly() {
			return false
		}
	}
	for i := range s.Parts {
		if s.Parts[i].Weekly() {
			return false
		}
	}
	return !slices.ContainsFunc(s.Targets, func(t Target) bool { return !t.Timeless() })
}

// Timeless reports whether all times and all outages count alike for a target.
func (t *Target) Timeless() bool { return t.Over == 0 && t.Hours == nil && t.Traffic == nil }

// Weekly reports whether the repair of a part depends on the time of the week.
func (p *Part) Weekly() bool {
	for i := range p.Modes {
		if p.Modes[i].Shift != nil {
			return true
		}
	}
	return false
}

// Weekly reports whether the load of a node depends on the time of the week.
func (n *Node) Weekly() bool {
	return slices.ContainsFunc(n.Loads, func(l Load) bool { return l.Hours != nil })
}

// LoadsAt returns the system with its loads frozen at time t, or s if no load has Hours. Evaluation knows no time and
// needs such a system.
func (s *System) LoadsAt(t float64) *System {
	if !slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Weekly() }) {
		return s
	}
	then := *s
	then.Nodes = slices.Clone(s.Nodes)
	for i := range then.Nodes {
		n := &then.Nodes[i]
		n.Loads = slices.Clone(n.Loads)
		for k := range n.Loads {
			l := &n.Loads[k]
			if !l.Hours.Open(t) {
				l.Demand = 0
			}
			l.Hours = nil
		}
	}
	return &then
}

// Busiest returns LoadsAt for the time at which the total load is highest.
func (s *System) Busiest() *System {
	most, busiest := -1.0, s
	for _, t := range s.Changes() {
		then, sum := s.LoadsAt(t), 0.0
		for i := range then.Nodes {
			for _, l := range then.Nodes[i].Loads {
				sum += l.Demand
			}
		}
		if sum > most {
			most, busiest = sum, then
		}
	}
	return busiest
}

// Changes lists the times of the week, from 0 on, at which any hours of the system begin or end.
func (s *System) Changes() []float64 {
	times := []float64{0}
	add := func(h *Hours) {
		if h != nil {
			for _, span := range h.Spans {
				times = append(times, span.From, span.To)
			}
		}
	}
	for _, t := range s.Targets {
		if add(t.Hours); t.Traffic != nil {
			add(t.Traffic.Hours)
		}
	}
	for i := range s.Nodes {
		for _, l := range s.Nodes[i].Loads {
			add(l.Hours)
		}
	}
	for i := range s.Parts {
		for _, m := range s.Parts[i].Modes {
			if m.Shift != nil {
				add(m.Shift.Hours)
			}
		}
	}
	slices.Sort(times)
	return slices.DeleteFunc(slices.Compact(times), func(t float64) bool { return t == Week })
}

// Ages reports whether a part fails more or less often as it gets older.
func (p *Part) Ages() bool {
	for i := range p.Modes {
		if !dist.Memoryless(p.Modes[i].Every) {
			return true
		}
	}
	return false
}

// Ageing returns the names of the targets that depend on ageing parts that are replaced. Their early life differs from
// the long run.
func (s *System) Ageing(targets []Target) map[string]bool {
	renewed := func(part int) bool { return s.Parts[part].Ages() && s.Parts[part].Automaton.Repairable() }
	var r *relevance
	for part := 0; part < len(s.Parts) && r == nil; part++ {
		if renewed(part) {
			r = newRelevance(s, nil)
		}
	}
	found := map[string]bool{}
	for i := 0; i < len(targets) && r != nil; i++ {
		if r.add(targets[i]); slices.ContainsFunc(r.partList, renewed) {
			found[targets[i].Name] = true
		}
		r.reset()
	}
	return found
}

// Counted returns the names of the targets for which the measure Failures is computed by default: those with a
// requirement on it and, if the system sets its own mission, the Ageing ones.
func (s *System) Counted(targets []Target) map[string]bool {
	found := map[string]bool{}
	if s.Mission != Year && s.Mission != 0 {
		found = s.Ageing(targets)
	}
	for i := range s.Requirements {
		if q := &s.Requirements[i]; q.Measure == Failures && q.Target < len(s.Targets) {
			found[s.Targets[q.Target].Name] = true
		}
	}
	return found
}

// Counts is Counted of one target.
func (s *System) Counts(t Target) bool { return s.Counted([]Target{t})[t.Name] }

// Defines reports whether a measure has a meaning for a target. If only long outages count, these are just the long-run
// measures of how much, how often and how long it is down.
func (t *Target) Defines(m Measure) bool {
	return t.Over == 0 || slices.Contains([]Measure{Availability, Unavailability, Nines, TimeUp, Downtime, Outages, MTBF, MeanOutage, MeanUp, Met}, m)
}

// spared is the probability that a Tolerant node answers a request which its child does not.
func (e *Evaluation) spared(node int) Prob {
	lasted, told := e.base.lasted[node]
	if !told {
		return Prob{Q: 1}
	}
	now := e.base.allDelivered().value(e.st.System.Nodes[node].Children[0]).None
	if lasted >= now {
		return Prob{Q: 1}
	}
	return Prob{P: (now - lasted) / now, Q: lasted / now}
}

func (e *Evaluation) tolerated(node int, of func(int) value) value {
	v := of(e.st.System.Nodes[node].Children[0])
	spared, coins := e.draw(node, e.spared(node), v.None > 0, v.coins)
	return value{Shares{v.OK + v.None*spared.P, v.Wrong, v.None * spared.Q}, coins}
}

// Misplaced returns a time-dependent node in a place where it has no meaning, or None. That is a Tolerant node on a
// cycle or below a standby or its switch, or a node with weekly loads where a standby decides by the share of answered
// requests.
func (s *System) Misplaced() int {
	if !slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Kind == Tolerant || n.Weekly() }) {
		return None
	}
	var watched, weighed []int
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Waiting != nil {
			watched, weighed = slices.Concat(watched, n.Children, n.Waiting.Needs), append(weighed, n.Waiting.Needs...)
			for _, child := range n.Children {
				if s.Nodes[child].UpAt > 0 {
					weighed = append(weighed, child)
				}
			}
		}
	}
	hard := s.Hard()
	st, below, shared := NewStructure(hard), hard.Below(watched...), hard.Below(weighed...)
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Kind == Tolerant && (below[i] || st.Cyclic(st.Component[i])) || n.Weekly() && shared[i] {
			return i
		}
	}
	return None
}
