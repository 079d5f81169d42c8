package montecarlo

import (
	"math"
	"slices"

	"nines/model"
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
func (x *process) extendTail(b *buffer, share float64) {
	x.saveUndo(b.module) // so that a branch can restore the timers
	m := &x.modules[b.module]
	n := len(m.timers)
	if n > 0 {
		// The share that was current until now expires one recovery time from now.
		m.timers[n-1].expiry = x.now + x.p.sys.Nodes[b.node].Recovers
	}
	// The new share outlasts all earlier shares that are not larger.
	for n > 0 && m.timers[n-1].share <= share {
		n--
	}
	m.timers = append(m.timers[:n], timer{share: share, expiry: math.Inf(1)})
	x.listTimers(b.module)
	x.findNextExpiry()
}

// inTail reports whether b belongs to a recovery tail that is under way.
func (x *process) inTail(b *buffer) bool { return b.tail && len(x.modules[b.module].timers) > 1 }

// isBusy reports whether some module is recovering, or a recovery tail is under way.
func (x *process) isBusy() bool {
	if x.numRecovering > 0 {
		return true
	}
	for i := range x.p.buffers {
		if x.inTail(&x.p.buffers[i]) {
			return true
		}
	}
	return false
}

// tailLoad returns an upper bound on the mean number of recovery tails that are under way at one time.
func (p *program) tailLoad() float64 {
	load := 0.0
	for _, b := range p.buffers {
		if !b.tail {
			continue
		}
		// At worst, every failure and every bad deploy among the node's hard dependencies starts a tail.
		dependencies := p.graph.hardDependencies(int(b.node))
		tailsPerSecond := 0.0
		for _, part := range dependencies.parts {
			healthy := p.statesOf(part)[0]
			for _, failure := range healthy.Clocks { // the transitions out of that state
				tailsPerSecond += 1 / failure.Law.Mean()
			}
		}
		for _, d := range dependencies.deploys {
			tailsPerSecond += p.sys.Deploys[d].Rate
		}
		tailLength := p.sys.Nodes[b.node].Recovers
		load += tailsPerSecond * tailLength // Little's law
	}
	return load
}

// tailsFollowMemory reports whether a node with a recovery tail depends on a component that has memory. A component has
// memory if it ages, or if it interacts with other components, as the members of a standby do.
//
// Rare-event simulation cannot handle such a node. Between the recoveries that it follows, it advances the components
// with memory and assumes that no recovery is under way. So it would overlook the time in a tail.
func (p *program) tailsFollowMemory() bool {
	hasMemory := func(part int) bool {
		interacts := p.parts[part].inSet
		return interacts || p.sys.Parts[part].Ages()
	}
	for _, b := range p.buffers {
		if b.tail && slices.ContainsFunc(p.graph.hardDependencies(int(b.node)).parts, hasMemory) {
			return true
		}
	}
	return false
}

// passesTail returns the probability that a request succeeds at node n, given that the node's dependency answers it. n
// must have a recovery tail.
func (ev *evaluator) passesTail(n int32) model.Prob {
	return model.PassesTail(ev.passedShares[int(n)], ev.unansweredShare(n))
}
