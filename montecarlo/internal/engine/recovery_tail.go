package engine

import (
	"math"
	"slices"
)

// This file simulates `recovers in`. A node with that option keeps failing for a while after its dependency is back.
// That time is its recovery tail. The node fails the largest share of requests that the dependency has failed within
// the recovery time.
//
// The node keeps the recent shares in the timers of a [buffer], the largest first. Suppose that the recovery time is 10
// minutes. The dependency fails 100% of its requests until 12:00, then 50% until 12:05, and then none. At 12:06 the
// buffer has three timers:
//
//	100%  expires at 12:10  the share that the node fails now
//	 50%  expires at 12:15
//	  0%  never expires     the share that the dependency fails now
//
// So a tail is under way exactly while there is more than one timer.

// extendTail records in the buffer b of a recovery tail that the dependency now fails the given share of requests.
func (x *Process) extendTail(b *buffer, share float64) {
	x.SaveUndo(b.Module) // so that a branch can restore the timers
	m := &x.Modules[b.Module]
	n := len(m.Timers)
	if n > 0 {
		// The share that was current until now expires one recovery time from now.
		m.Timers[n-1].expiry = x.Now + x.P.Sys.Nodes[b.Node].Recovers
	}
	// The new share outlasts all earlier shares that are not larger.
	for n > 0 && m.Timers[n-1].share <= share {
		n--
	}
	m.Timers = append(m.Timers[:n], timer{share: share, expiry: math.Inf(1)})
	x.listTimers(b.Module)
	x.findNextExpiry()
}

// InTail reports whether b belongs to a recovery tail that is under way.
func (x *Process) InTail(b *buffer) bool { return b.tail && len(x.Modules[b.Module].Timers) > 1 }

// IsBusy reports whether some module is recovering, or a recovery tail is under way.
func (x *Process) IsBusy() bool { return x.NumRecovering > 0 || x.InAnyTail() }

// InAnyTail reports whether a recovery tail is under way.
func (x *Process) InAnyTail() bool {
	for i := range x.P.Buffers {
		if x.InTail(&x.P.Buffers[i]) {
			return true
		}
	}
	return false
}

// TailLoad returns an upper bound on the mean number of recovery tails that are under way at one time.
func (p *Program) TailLoad() float64 {
	load := 0.0
	for _, b := range p.Buffers {
		if !b.tail {
			continue
		}
		// At worst, every failure and every bad deploy among the node's hard dependencies starts a tail.
		dependencies := p.Graph.HardDependencies(int(b.Node))
		tailsPerSecond := 0.0
		for _, part := range dependencies.Parts {
			healthy := p.StatesOf(part)[0]
			for _, failure := range healthy.Clocks { // the transitions out of that state
				tailsPerSecond += 1 / failure.Law.Mean()
			}
		}
		for _, d := range dependencies.Deploys {
			tailsPerSecond += p.Sys.Deploys[d].Rate
		}
		tailLength := p.Sys.Nodes[b.Node].Recovers
		load += tailsPerSecond * tailLength // Little's law
	}
	return load
}

// TailsFollowMemory reports whether a node with a recovery tail depends on a component that has memory. A component has
// memory if it ages, or if it interacts with other components, as the members of a standby do.
//
// Rare-event simulation cannot handle such a node. Between the recoveries that it follows, it advances the components
// with memory and assumes that no recovery is under way. So it would overlook the time in a tail.
func (p *Program) TailsFollowMemory() bool {
	hasMemory := func(part int) bool {
		interacts := p.Parts[part].InSet
		return interacts || p.Sys.Parts[part].Ages()
	}
	for _, b := range p.Buffers {
		if b.tail && slices.ContainsFunc(p.Graph.HardDependencies(int(b.Node)).Parts, hasMemory) {
			return true
		}
	}
	return false
}
