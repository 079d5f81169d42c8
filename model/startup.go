package model

import (
	"slices"

	"nines/model/dist"
)

// This file describes start dependencies and cold starts in a System. startup_rules.go has their rules over time.
//
// A start dependency (Part.StartNeeds) is a node that must be available for a part to come back after it was down. A
// node is available if at least the share Node.UpAt of its requests succeeds. If UpAt is 0, it is enough that it
// answers any requests. A cold start is the time that operators need to start the parts of a service without their
// start dependencies.
//
// A part is anything that can fail, and its "causes" are other parts that take it down.

// NewColdStart returns the part that times the cold start of a service. The part is down while the cold start is under
// way, and takes is the duration. No node refers to the part, and its own failure clock never runs.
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

// mayWait reports whether p has start dependencies that it can wait for. The timer of a cold start only watches its
// StartNeeds.
func (p *Part) mayWait() bool { return p.StartNeeds != nil && p.Kind != ColdStart }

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

// PartsBehind lists the parts that decide whether the given nodes answer, with their failure domains and causes. It
// leaves out soft dependencies. A part may appear more than once.
func (s *System) PartsBehind(nodes ...int) []int {
	var parts []int
	for _, node := range s.HardBelow(nodes...) {
		if s.Nodes[node].Kind == Leaf {
			parts = append(parts, s.Nodes[node].Part)
		}
	}
	return s.withDomainsAndCauses(parts)
}

// WithSurroundings lists a part with its failure domains and causes, direct or not. A part may appear more than once.
func (s *System) WithSurroundings(part int) []int { return s.withDomainsAndCauses([]int{part}) }

// partsDecidingStart lists the parts that decide when a part with start dependencies is up. These are the part itself
// with its failure domains and causes, the timers of its cold starts, and the parts behind its start dependencies. A
// part may appear more than once.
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

// withoutStartNeeds returns parts without start dependencies and cold starts. It copies parts only if they have any.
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
// It repeatedly starts the parts that have a cold start or whose start dependencies are available. A standby counts as
// available only together with the dependencies of its failover, because it may be in the middle of one.
func (s *System) Deadlocked() []int {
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

// duringFailovers returns a copy of s in which failovers take no time (see Settled). In the copy, each standby is down
// while a dependency of its failover is down.
func (s *System) duringFailovers() *System {
	settled := s.Settled()
	for node := range s.Nodes {
		if w := s.Nodes[node].Waiting; w != nil && w.Needs != nil {
			// Move the standby to the end, and put a series of its failover's dependencies and itself in its place.
			moved := settled.appendNode(settled.Nodes[node])
			children := append(slices.Clone(w.Needs), moved)
			settled.Nodes[node] = NewNode(Series, children...)
		}
	}
	return settled
}

// waitingFor separates the two halves of the name of a WaitingEvent.
const waitingFor = " waiting for "

// WaitingEvent returns the event that a part cannot start because node, one of its StartNeeds, is unavailable. The
// members of an array share one event.
func (s *System) WaitingEvent(part, node int) Event {
	p := &s.Parts[part]
	name := Array(s.PartEvent(part).Name)
	return Event{Name: name + waitingFor + s.NameOf(node), Cause: "start", Pos: p.Pos}
}

// WaitingEventsBehind lists the events in which parts wait for a start dependency that depends on one of the given
// parts. Each event is listed once.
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
