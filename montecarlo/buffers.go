package montecarlo

import (
	"math"
	"slices"

	"nines/model"
)

// A buffer, such as a queue, hides the short outages of a dependency. The model writes it as `tolerates`, which becomes
// a node of the kind Tolerant in the dependency graph. That node passes on only the smallest share of failing requests
// that its dependency has had during the tolerated time.
//
// Each such node has a module, which is an independent state machine of the simulation. That module has a single state,
// and keeps the history in its timers. So the history is undone and shifted in time with all other timers.
//
// The timers hold increasing shares. The first is the share that is passed on now, and the last is the dependency's
// current share. Each later timer expires when the dependency has failed at least that share for the tolerated time. If
// there are no timers, all failures are passed on.
//
// For example, a node tolerates 5 minutes, and its healthy dependency begins to fail half of all requests. The timers
// then hold the share 0, and the share 0.5 with an expiry in 5 minutes.
//
// A node with `recovers in` keeps failing for a while after its dependency is back. That time is called its tail. Such
// a node has a buffer too, whose timers recovery_tail.go describes.
//
// A program is the compiled system, and a process is the state of one worker's simulation of it. An evaluator
// calculates the share of failing requests at each node. A branch is a piece of rare-event simulation that is undone
// afterward.

// A buffer links a node with `tolerates` to the module that keeps its history.
type buffer struct {
	module, node int32
	evaluator    int  // an index of answers.evaluators
	tail         bool // the node has `recovers in` instead
}

// addBuffers adds a buffer and its module for each node with `tolerates` or `recovers in`, in each evaluator. It raises
// p.longestMeanRecovery, the longest mean recovery from a failure, to the longest `recovers in` time.
func (p *program) addBuffers() {
	for n := range p.sys.Nodes {
		node := &p.sys.Nodes[n]
		if node.Kind != model.Tolerant {
			continue
		}
		p.addBuffer(n, mainEvaluator)
		if p.measuresPlannedDowntime() {
			p.addBuffer(n, unannouncedEvaluator)
		}
		p.longestMeanRecovery = max(p.longestMeanRecovery, node.Recovers)
	}
}

// addBuffer adds a buffer and its module for the given node in the evaluator with the given index.
func (p *program) addBuffer(node, evaluator int) {
	p.buffers = append(p.buffers, buffer{
		module:    p.addTimers(),
		node:      int32(node),
		evaluator: evaluator,
		tail:      p.sys.Nodes[node].HasTail(),
	})
}

// buffersDrainWhileIdle reports whether a tolerated dependency can fail requests while no recovery is under way.
// Rare-event simulation follows buffers only during recoveries, so it would count such a failure as if nothing
// tolerated it.
//
// The result is true if the hard dependencies of some buffer include a failure that waits for an inspection, a
// negation, or both a standby and a capacity limit.
func (p *program) buffersDrainWhileIdle() bool {
	for _, b := range p.buffers {
		below := p.graph.hardDependencies(int(b.node))
		for _, part := range below.parts {
			for _, mode := range p.sys.Parts[part].Modes {
				if mode.Inspection != nil { // the failure stays hidden until an inspection
					return true
				}
			}
		}
		var failsOver, loaded bool
		for _, node := range below.nodes {
			n := &p.sys.Nodes[node]
			if n.Kind == model.Not { // a negation fails while its operand is up
				return true
			}
			failsOver = failsOver || n.Kind == model.Standby
			loaded = loaded || n.Loads != nil
		}
		if failsOver && loaded { // a member that is too small sheds load for as long as it is active
			return true
		}
	}
	return false
}

// bufferOf returns the buffer whose history a module keeps, or nil if the module has another purpose.
func (p *program) bufferOf(module int32) *buffer {
	if len(p.buffers) == 0 {
		return nil
	}
	// The modules of the buffers are consecutive.
	if i := int(module - p.buffers[0].module); i >= 0 && i < len(p.buffers) {
		return &p.buffers[i]
	}
	return nil
}

// addTimers adds a module with a single state that only holds timers, and returns its index.
func (p *program) addTimers() int32 {
	m := module{rule: int32(len(p.rules)), part: model.None, deploys: model.None, set: model.None}
	p.modules = append(p.modules, m)
	p.rules = append(p.rules, &rule{timed: true})
	return int32(len(p.modules) - 1)
}

// bufferedShare returns the share of failing requests that b currently applies. With `tolerates`, it is an upper limit
// on the share that the node fails. With `recovers in`, it is a lower limit. Without any history, the limit has no
// effect: it is 1 or 0, respectively.
func (x *process) bufferedShare(b *buffer) float64 {
	if timers := x.modules[b.module].timers; len(timers) > 0 {
		return timers[0].share
	}
	if b.tail {
		return 0
	}
	return 1
}

// currentRowInTime returns the index of the row for the current state. A row is a cached record of how well each
// reported service works. The row may depend on buffers and on the time of the week. currentRowInTime also
// records in each buffer the share of requests that its dependency fails now.
func (x *process) currentRowInTime() int32 {
	// The cache key combines the hash of the state, the period of the week, and the share that each buffer passes on.
	key := x.stateHash + mix(uint64(x.period))
	for i := range x.p.buffers {
		key += mix(math.Float64bits(x.bufferedShare(&x.p.buffers[i])) ^ mix(uint64(i)))
	}
	row := x.rowOf(key)
	if x.planning { // the planner keeps no history
		return row
	}
	for i, share := range x.answers.rows[row].unanswered {
		x.recordBufferShare(&x.p.buffers[i], share)
	}
	return row
}

// recordBufferShare records that the dependency of b now fails the given share of requests. A buffer keeps the recent
// history of a dependency with `tolerates` or `recovers in`, as timers. With `tolerates`, the share takes effect once
// the dependency has failed at least that share for the tolerated time. With `recovers in`, it calls extendTail.
func (x *process) recordBufferShare(b *buffer, share float64) {
	m := &x.modules[b.module]
	n := len(m.timers)
	if n > 0 && m.timers[n-1].share == share { // nothing has changed
		return
	}
	if b.tail {
		x.extendTail(b, share)
		return
	}
	expiry := math.Inf(1) // the first timer holds the share that is passed on, and never expires
	if n > 0 {
		expiry = x.now + x.p.sys.Nodes[b.node].Tolerates
	}
	// Drop the timers whose share is at least as large, and keep the earliest of their expiries. The dependency has
	// failed at least the new share ever since that timer began.
	for n > 0 && m.timers[n-1].share >= share {
		n--
		expiry = m.timers[n].expiry
	}
	x.saveUndo(b.module) // so that a branch can restore the timers
	m.timers = append(m.timers[:n], timer{share: share, expiry: expiry})
	x.listTimers(b.module)
	x.findNextExpiry()
}

// exhaustBuffer handles the expiry of a timer in a buffer's module. It drops the first timer, so that the share of the
// next one applies from now on. With `tolerates`, that share is larger. With `recovers in`, it is smaller.
func (x *process) exhaustBuffer(module int32) {
	x.saveUndo(module)
	m := &x.modules[module]
	m.timers = slices.Delete(m.timers, 0, 1)
	b := x.p.bufferOf(module)
	subject := x.p.nodeSubject(int(b.node)) // the node's number in the event log
	if b.tail {
		if x.log != nil && x.log.story && !x.inBranch {
			what := "ends"
			if x.inTail(b) {
				what = "ends for some of the requests"
			}
			x.log.narrate(subject, endsEpisode, what)
		}
		return
	}
	m.timers[0].expiry = math.Inf(1) // the first timer holds the share that is passed on, and never expires
	if x.log != nil {
		x.log.addFailure(subject)
		if x.log.story {
			x.log.narrate(subject, endsEpisode, "has failed for longer than is tolerated")
		}
	}
}

// unansweredShare returns the share of requests that the dependency of the Tolerant node n does not answer, not
// counting calls that are lost in transit.
func (ev *evaluator) unansweredShare(n int32) float64 {
	dependency := ev.g.nodes[n].def.Children[0]
	return ev.nodes[ev.g.lossless[dependency]].value.None
}

// setPassedShare sets the largest share of failing requests that the Tolerant node n passes on.
func (ev *evaluator) setPassedShare(n int32, share float64) {
	for _, n := range [...]int32{n, ev.g.lossless[n]} { // the node, and its copy in which no call is lost
		if was, known := ev.passedShares[int(n)]; !known || was != share {
			ev.passedShares[int(n)] = share
			ev.markDirty(ev.g.nodes[n].component) // schedule the node for evaluation
		}
	}
}

// toleratedShare returns the probability that the Tolerant node n hides a request that its dependency does not answer.
// For example, if the dependency fails 40% of requests and setPassedShare has set 10%, the probability is 3/4. It is 0
// if the dependency fails no more than the passed share, or if no share is set.
func (ev *evaluator) toleratedShare(n int32) model.Prob {
	unanswered := ev.unansweredShare(n)
	if passed, known := ev.passedShares[int(n)]; known && passed < unanswered {
		return model.Prob{P: (unanswered - passed) / unanswered, Q: passed / unanswered}
	}
	return model.Prob{Q: 1}
}
