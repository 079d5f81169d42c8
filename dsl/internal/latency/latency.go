// Package latency finds out how long the requests of a compiled model take.
//
// It gives services the latency of their replicas where a timeout needs it. For a requirement with `answers within`, it
// lists the steps that make up the latency of a target, or says why they cannot be calculated. It looks up no names and
// reports no diagnostics.
package latency

import (
	"slices"

	"nines/dsl/internal/lower"
	"nines/model"
)

// An Analysis holds what the finished system no longer shows about the latency of requests.
type Analysis struct {
	sys   *model.System
	graph *lower.Graph

	nodes     []model.Node       // before later passes wrap and copy them; nil unless a requirement needs them
	Services  map[int]Service    // by node
	Sequences map[model.Pos]bool // the expressions such as `series(a, b)` in which no item is an array
	Inherited map[int][]int      // by service: the replicas whose latency it has got; see Analysis.Inherit

	UsedAnswers map[string]bool // the keys of System.Answers that a requirement needs
	UsedDelays  map[int]bool    // the networks whose delay a requirement needs

	IncludedIn map[string]*Includer // by key of System.Answers: a service whose latency a requirement uses instead
}

// A Service holds the nodes of the `runs` clauses and the hard dependencies of a service.
type Service struct{ Replicas, Dependencies []int }

// New returns an empty Analysis for a system that is being built, and for its graph.
func New(sys *model.System, graph *lower.Graph) *Analysis {
	return &Analysis{
		sys:         sys,
		graph:       graph,
		Services:    map[int]Service{},
		Sequences:   map[model.Pos]bool{},
		Inherited:   map[int][]int{},
		UsedAnswers: map[string]bool{},
		UsedDelays:  map[int]bool{},
		IncludedIn:  map[string]*Includer{},
	}
}

// A Refusal says why a latency cannot be calculated.
type Refusal struct {
	Cause, Help string
	At          model.Pos
}

// KeepNodes saves the nodes. Steps needs them as they were written.
func (a *Analysis) KeepNodes() {
	a.nodes = slices.Clone(a.sys.Nodes)
	for node := range a.nodes {
		n := &a.nodes[node]
		n.Children = slices.Clone(n.Children)
	}
}

// HasNodes reports whether KeepNodes has been called.
func (a *Analysis) HasNodes() bool { return a.nodes != nil }

// Steps returns the latency of the target of q, or else the reason why it cannot be calculated. quote returns what a
// message puts after the name of a declaration to show its latency.
func (a *Analysis) Steps(q *model.Requirement, quote func(name string) string) (*model.Latency, *Refusal) {
	node := a.sys.Targets[q.Target].Node
	for node >= len(a.nodes) { // a standby that a later pass has wrapped
		node = a.sys.Nodes[node].Children[0]
	}
	f := &stepFinder{
		Analysis: a,
		written:  &model.System{Parts: a.sys.Parts, Nodes: a.nodes, Answers: a.sys.Answers, Maintenances: a.sys.Maintenances, Shocks: a.sys.Shocks},
		stepOf:   map[int]int{},
		shapeOf:  map[string]int{},

		predicateOf: map[string]int{},
		outages:     map[failureKey][]way{},
		waits:       map[failureKey]hiddenWait{},
		hangShares:  map[int]float64{},
		includers:   map[int]*Includer{},
	}
	step := f.step(node)
	if f.refusal != nil {
		return nil, f.refusal
	}
	latency := &model.Latency{Steps: f.steps[:step+1], Predicates: f.predicates}
	if c := f.findConflict(q, node); c != nil {
		latency.Conflict, latency.Help = c.describe(quote)
	}
	return latency, nil
}
