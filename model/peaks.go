package model

import (
	"cmp"
	"slices"
)

// Busiest returns the result of LoadsAt for the first time of the week at which the total load is highest. That total
// is the sum of the Demand of all loads of all nodes, before any caches.
func (s *System) Busiest() *System { return s.LoadsAt(s.busiestTime()) }

func (s *System) busiestTime() (busiest float64) {
	most := -1.0 // less than any total load
	for _, at := range s.Changes() {
		sum := 0.0
		for i := range s.Nodes {
			sum += s.Nodes[i].demandAt(at)
		}
		if sum > most {
			most = sum
			busiest = at
		}
	}
	return busiest
}

// demandAt returns the requests per second that n is offered at a time of the week, before any caches.
func (n *Node) demandAt(at float64) (demand float64) {
	for _, l := range n.Loads {
		if l.Hours.Open(at) {
			demand += l.Demand
		}
	}
	return demand
}

// PeakTimes returns the times of the week, in seconds, at which a failure can overload t most. There are several if its
// dependencies have different peak hours, and the one with their highest total load comes first. Each lies in the
// service hours of t, or is the time of [System.Busiest]. The result is never empty.
func (s *System) PeakTimes(t Target) (peaks []float64) {
	if !slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Weekly() }) {
		return []float64{0}
	}
	var weekly []*Node
	for node, isBelow := range s.Below(t.Node) {
		if isBelow && s.Nodes[node].Weekly() {
			weekly = append(weekly, &s.Nodes[node])
		}
	}
	total := func(at float64) (sum float64) {
		for _, n := range weekly {
			sum += n.demandAt(at)
		}
		return sum
	}
	times := slices.DeleteFunc(s.Changes(), func(at float64) bool { return !t.Hours.Open(at) })
	times = slices.Insert(times, 0, s.busiestTime())
	slices.SortStableFunc(times, func(a, b float64) int { return cmp.Compare(total(b), total(a)) })
	for _, at := range times {
		covers := func(peak float64) bool {
			return !slices.ContainsFunc(weekly, func(n *Node) bool { return n.demandAt(at) > n.demandAt(peak) })
		}
		if !slices.ContainsFunc(peaks, covers) {
			peaks = append(peaks, at)
		}
	}
	return peaks
}
