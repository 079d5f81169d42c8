package model

import (
	"math"
	"slices"
)

// This file handles loads that depend on each other, as when two regions fall back to each other.

// An unsettledLoads reports that the loads of a Loop keep changing. It counts as ErrUnsettled.
type unsettledLoads struct{}

func (unsettledLoads) Error() string { return "loads that depend on each other have no stable values" }

func (unsettledLoads) Unwrap() error { return ErrUnsettled }

// A Loop is a set of nodes that depend on each other through the Fronts of their loads. It is no dependency cycle: once
// its loads are known, each node follows from its children.
type Loop struct {
	Nodes  []int // all its nodes
	Loaded []int // those with a Front in the loop

	revisited map[int]bool // the loaded nodes that a request can meet both in a Front and after it
}

// A Flow is the requests per second that reach a node; see Node.Load and Node.LoadAhead.
type Flow struct{ Own, Ahead float64 }

// Flow returns the requests per second that reach n. sharesOf returns the outcome distribution of a Front's node.
func (n *Node) Flow(sharesOf func(cache int) Shares) Flow {
	return Flow{Own: n.Load(sharesOf), Ahead: n.LoadAhead(sharesOf)}
}

// LoopOf returns the index in st.Loops of the loop that contains node, or None.
func (st *Structure) LoopOf(node int) int {
	if st.loopOf == nil {
		return None
	}
	return st.loopOf[node]
}

// FeedsBack reports whether the node front, which decides a load on node, also depends on that load.
func (st *Structure) FeedsBack(node, front int) bool {
	return st.LoopOf(node) != None && st.loopOf[node] == st.loopOf[front]
}

// findLoops turns each component that contains the Front of one of its loads into a Loop, and reports whether there is
// one.
func (st *Structure) findLoops() bool {
	for c, nodes := range st.Components {
		var loaded []int
		for _, node := range nodes {
			inside := func(f Front) bool { return st.Component[f.Cache] == c }
			hasFrontInside := func(l Load) bool { return slices.ContainsFunc(l.Fronts, inside) }
			if slices.ContainsFunc(st.System.Nodes[node].Loads, hasFrontInside) {
				loaded = append(loaded, node)
			}
		}
		if loaded == nil {
			continue
		}
		if st.loopOf == nil {
			st.loopOf = slices.Repeat([]int{None}, len(st.Component))
		}
		for _, node := range nodes {
			st.loopOf[node] = len(st.Loops)
		}
		slices.Sort(loaded)
		loop := Loop{Nodes: slices.Clone(nodes), Loaded: loaded, revisited: map[int]bool{}}
		for _, node := range loaded {
			loop.revisited[node] = st.System.Below(st.System.Nodes[node].Caches()...)[node]
		}
		st.Loops = append(st.Loops, loop)
	}
	return st.Loops != nil
}

// earlier lists the dependencies of node without the Fronts that feed back.
func (st *Structure) earlier(node int) []int {
	if st.LoopOf(node) == None {
		return st.System.Dependencies(node)
	}
	n := st.System.Nodes[node]
	fronts := slices.DeleteFunc(n.Caches(), func(front int) bool { return st.FeedsBack(node, front) })
	n.Loads = nil
	return slices.Concat(st.System.dependenciesOf(node, &n), fronts)
}

const (
	plainRounds   = 200    // after these, Settle takes half steps, which ends an oscillation
	mostRounds    = 20_000 // a loop that is overloaded by 0.001% needs about 2,000
	settledWithin = 1e-13  // the relative change of a flow that is only rounding
)

// Settle finds the flows to some loaded nodes of the loop, or returns an error that wraps ErrUnsettled. set gives
// nodes[i] a flow, and arriving returns the flow that reaches nodes[i] under the flows that have been set.
//
// It starts with nothing rejected, so of several stable states it finds the one that needs no trigger. A request has
// one outcome at a node, so the requests that a node rejects do not load it again. The flow to a node is therefore
// found while that node admits everything.
func (l *Loop) Settle(nodes []int, set func(i int, f Flow), arriving func(i int) Flow) error {
	flows := make([]Flow, len(nodes))
	next := make([]Flow, len(nodes))
	for round := range mostRounds {
		for i := range flows {
			set(i, flows[i])
		}
		changed := false
		for i, old := range flows {
			revisited := l.revisited[nodes[i]]
			if revisited {
				set(i, Flow{})
			}
			f := arriving(i)
			if revisited {
				set(i, old)
			}
			changed = changed || math.Abs(f.Own-old.Own)+math.Abs(f.Ahead-old.Ahead) > settledWithin*(f.Own+f.Ahead)
			next[i] = f
			if round >= plainRounds {
				next[i] = Flow{Own: (f.Own + old.Own) / 2, Ahead: (f.Ahead + old.Ahead) / 2}
			}
		}
		if !changed {
			return nil
		}
		flows, next = next, flows
	}
	return unsettledLoads{}
}

// flow returns the requests per second that reach a node. e must be a base evaluation.
func (e *Evaluation) flow(node int) Flow {
	st := e.structure
	if loop := st.LoopOf(node); loop != None && slices.Contains(st.Loops[loop].Loaded, node) {
		if _, known := e.flows[node]; !known {
			e.settle(&st.Loops[loop])
		}
		return e.flows[node]
	}
	return st.System.Nodes[node].Flow(e.sharesOf)
}

func (e *Evaluation) sharesOf(node int) Shares { return e.nodeValue(node).Shares }

// settle adds the flows of a loop to e.flows.
func (e *Evaluation) settle(loop *Loop) {
	if e.flows == nil {
		e.flows = map[int]Flow{}
	}
	set := func(i int, f Flow) {
		e.flows[loop.Loaded[i]] = f
		for _, node := range loop.Nodes {
			delete(e.values, node)
		}
	}
	arriving := func(i int) Flow { return e.structure.System.Nodes[loop.Loaded[i]].Flow(e.sharesOf) }
	if err := loop.Settle(loop.Loaded, set, arriving); err != nil {
		e.err = err
	}
}
