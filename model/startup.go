package model

import (
	"slices"

	"nines/model/dist"
)

// This file describes start dependencies and cold starts in a System. startup_rules.go has their rules over time.
//
// A start dependency (Part.StartNeeds) is a node that must be available before a part can come back up, such as the
// image registry of a pod. The node is available if at least the share Node.UpAt of its requests succeeds. If UpAt is
// 0, it is enough that the node answers any requests.

// NewColdStart returns the part that times the cold start of a service. In a cold start, operators start the service
// without its start dependencies, and takes is the time that they need. The returned part is down during that time. It
// never fails by itself, and no node refers to it.
func NewColdStart(name string, service int, takes dist.Law, pos Pos) Part {
	p := newTimer(name, ColdStart, takes, pos)
	p.Owner = service
	p.StartNeeds = []int{service}
	return p
}

// newTimer returns a part that measures a period, and never fails by itself. Other code takes it down when the period
// begins. It is up again after a time with the distribution lasts.
func newTimer(name string, kind PartKind, lasts dist.Law, pos Pos) Part {
	p := NewPart(name, Mode{
		Kind:   FailRestart,
		Every:  dist.Exponential{MeanTime: practicallyNever},
		Repair: lasts,
		Loses:  ProbOf(0),
		Pos:    pos,
	})
	p.Kind = kind
	p.Template = name
	p.Pos = pos
	return p
}

// HasStartNeeds reports whether any part has a start dependency.
func (s *System) HasStartNeeds() bool {
	for i := range s.Parts {
		if s.Parts[i].StartNeeds != nil {
			return true
		}
	}
	return false
}

// mayWait reports whether p can be held down by a start dependency. That is false for a timer, which uses StartNeeds
// only to watch a node.
func (p *Part) mayWait() bool {
	return p.StartNeeds != nil && p.Kind != ColdStart && p.Kind != ToleranceTimer
}

// HardBelow lists the given nodes and all nodes that decide whether they answer. It leaves out soft dependencies.
func (s *System) HardBelow(nodes ...int) []int {
	var all []int
	seen := map[int]bool{}
	queue := slices.Clone(nodes)
	for len(queue) > 0 {
		node := queue[0]
		queue = queue[1:]
		if seen[node] {
			continue
		}
		seen[node] = true
		all = append(all, node)
		for _, child := range s.Dependencies(node) {
			if !s.Nodes[node].isOnlySoftDependency(child) {
				queue = append(queue, child)
			}
		}
	}
	return all
}

// isOnlySoftDependency reports whether child is a soft dependency of n, and neither a hard one nor a cache in front of
// n.
func (n *Node) isOnlySoftDependency(child int) bool {
	return slices.Contains(n.Uses, child) && !slices.Contains(n.Children, child) && !slices.Contains(n.Caches(), child)
}

// PartsBehind lists the parts that decide whether the given nodes answer. It includes the failure domains and the
// Part.Causes of these parts, and leaves out soft dependencies. A part may appear more than once.
func (s *System) PartsBehind(nodes ...int) []int {
	var parts []int
	for _, node := range s.HardBelow(nodes...) {
		if s.Nodes[node].Kind == Leaf {
			parts = append(parts, s.Nodes[node].Part)
		}
	}
	return s.withDomainsAndCauses(parts)
}

// WithSurroundings lists a part and all parts that take it down, directly or indirectly: its failure domains and its
// Part.Causes. A part may appear more than once.
func (s *System) WithSurroundings(part int) []int { return s.withDomainsAndCauses([]int{part}) }

// partsDecidingStart lists the parts that decide when a part with start dependencies is up. These are the part and its
// surroundings, the timers of its cold starts, and the parts behind its start dependencies. A part may appear more than
// once.
func (s *System) partsDecidingStart(part int) []int {
	p := &s.Parts[part]
	return slices.Concat(s.WithSurroundings(part), p.ColdStarts, s.PartsBehind(p.StartNeeds...))
}

// startNeedsAround lists the start dependencies of a part and of the failure domains around it.
func (s *System) startNeedsAround(part int) []int {
	p := &s.Parts[part]
	if p.Place == None && p.Causes == nil {
		return p.StartNeeds
	}
	var nodes []int
	for _, at := range s.WithEnclosing(part) {
		nodes = append(nodes, s.Parts[at].StartNeeds...)
	}
	return nodes
}

// withoutStartNeeds returns a copy of s.Parts with StartNeeds and ColdStarts cleared. If no part has a start
// dependency, it returns s.Parts itself.
func (s *System) withoutStartNeeds() []Part {
	if !s.HasStartNeeds() {
		return s.Parts
	}
	parts := slices.Clone(s.Parts)
	for i := range parts {
		parts[i].StartNeeds = nil
		parts[i].ColdStarts = nil
	}
	return parts
}

// Deadlocked lists the parts that could never start again if all parts with start dependencies were down at once. It
// returns nil if all of them would start.
//
// A part with a cold start can always start. A standby counts as available only while the dependencies of its failover
// are available too, because it may be in the middle of a failover.
func (s *System) Deadlocked() []int {
	// Take down each part that can only wait for its start dependencies. Then start these parts in rounds, until all
	// are up or a round starts none.
	var waiting []int
	conditions := make([]Condition, len(s.Parts))
	for i := range s.Parts {
		if p := &s.Parts[i]; p.mayWait() && p.ColdStarts == nil {
			waiting = append(waiting, i)
			conditions[i] = Down
		}
	}
	if waiting == nil {
		return nil
	}
	structure := NewStructure(s.duringFailovers())
	for {
		noBadDeploys := make([]int, len(s.Deploys))
		e := structure.Evaluate(Snapshot{Conditions: conditions, Live: noBadDeploys}).withoutCallFailures()
		isUnavailable := func(node int) bool {
			shares, _ := e.Shares(node) // a cycle without a stable outcome is reported elsewhere
			return !shares.isAcceptable(s.Nodes[node].UpAt)
		}
		var blocked []int
		for _, part := range waiting {
			if slices.ContainsFunc(s.Parts[part].StartNeeds, isUnavailable) {
				blocked = append(blocked, part)
			} else {
				conditions[part] = Up
			}
		}
		noneStarted := len(blocked) == len(waiting)
		if blocked == nil || noneStarted {
			return blocked
		}
		waiting = blocked
	}
}

// duringFailovers returns a copy of s in which every standby behaves as if it had to fail over: it is down while a
// dependency of its failover is down. As in the result of Settled, the failover itself takes no time.
func (s *System) duringFailovers() *System {
	settled := s.Settled()
	for node := range s.Nodes {
		if w := s.Nodes[node].Waiting; w != nil && w.Needs != nil {
			// Replace the standby with series(dependencies of the failover, standby). The standby gets a new index.
			moved := settled.appendNode(settled.Nodes[node])
			children := append(slices.Clone(w.Needs), moved)
			settled.Nodes[node] = NewNode(Series, children...)
		}
	}
	return settled
}

// WaitingEvent returns the Event that is blamed while a part cannot start because node is unavailable. node is one of
// the part's StartNeeds. The members of an array share one event.
func (s *System) WaitingEvent(part, node int) Event {
	p := &s.Parts[part]
	name := Array(s.PartEvent(part).Name)
	return Event{Name: name + waitingFor + s.NameOf(node), Cause: "start", Pos: p.Pos}
}

// WaitingEventsBehind lists the waits that a failure of one of the given parts can cause. It has the WaitingEvent for
// each start dependency that depends on one of these parts. Each event is listed once.
func (s *System) WaitingEventsBehind(parts []int) []Event {
	var events []Event
	dependsOnParts := map[int]bool{} // by node
	listed := map[Event]bool{}
	isGiven := func(part int) bool { return slices.Contains(parts, part) }
	for i := range s.Parts {
		if !s.Parts[i].mayWait() {
			continue
		}
		for _, node := range s.Parts[i].StartNeeds {
			depends, known := dependsOnParts[node]
			if !known {
				depends = slices.ContainsFunc(s.PartsBehind(node), isGiven)
				dependsOnParts[node] = depends
			}
			if event := s.WaitingEvent(i, node); depends && !listed[event] {
				listed[event] = true
				events = append(events, event)
			}
		}
	}
	return events
}
