package lower

import (
	"context"
	"fmt"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// A TimedCall is a `calls` clause with a timeout, and its node.
type TimedCall struct {
	Node      int
	Callee    int       // the node that answers it, before later passes wrap that node; see latency.Analysis.Inherit
	Pos       model.Pos // of its timeout
	Tolerates bool

	// Members is set if Callee has no single latency. It lists the components and services that may answer for it, if each
	// of these has one.
	Members []int
}

// ComputeTimeouts calculates, for each call with a timeout, the probability that the round trip takes too long. It
// stores the result in Call.Late. It reports an error if the latency is unknown or too complex to calculate with. It
// stops early if ctx is canceled. ctx may be nil.
func (l *Graph) ComputeTimeouts(ctx context.Context) {
	known := map[string]model.Prob{} // results by timeout and distributions, because the convolution is slow
	for _, c := range l.TimedCalls {
		if ctx != nil && ctx.Err() != nil {
			return
		}
		n := &l.sys.Nodes[c.Node]
		laws := l.sys.RoundTrip(c.Node) // the distributions whose sum is the round-trip time
		followsStandby := c.Callee == n.Children[0] && l.IsMixedStandby(c.Callee) && l.showsActiveMember(c.Callee)
		if followsStandby || l.HasMixedLatency(c.Callee) || len(laws) == 1 && l.WaitsForLatency(c.Callee) {
			n.Call.Late = model.Prob{Q: 1} // PropagateErrors adds the late answers
			l.coveredPools[c.Node] = c.Callee
			continue
		}
		if l.IsMixedStandby(c.Callee) || c.Members != nil {
			lateOf := func(member int) model.Prob { return l.lateOnAverage(c.Node, member) }
			n.Call.Late = lateOf(c.Callee)
			if !l.IsMixedStandby(c.Callee) {
				n.Call.Late = meanShare(c.Members, lateOf)
			}
			for _, member := range c.Members {
				l.lateByMember[c.Node] = append(l.lateByMember[c.Node], lateOf(member))
			}
			if l.approximateLate[c.Node] { // one of these shares is not exact
				delete(l.lateByMember, c.Node)
			}
			l.warnApproximateTimeouts(c.Node,
				fmt.Sprintf("the members of `%s` have different latencies", l.sys.NameOf(c.Callee)),
				"To find the worst case, give every member the `answers in` of the slowest.")
			continue
		}
		hangs := func(part int) bool { return HasHangs(&l.sys.Parts[part]) }
		if len(laws) == 0 && slices.ContainsFunc(l.partsOfMember(c.Callee), hangs) {
			n.Call.Late = model.Prob{Q: 1} // the timeout acts only on the hangs; see applyWaits
			continue
		}
		if len(laws) == 0 {
			l.ReportAt("E091", c.Pos,
				"The `timeout` cannot be evaluated: the latency of `%s` is unknown.", l.sys.NameOf(n.Children[0])).
				Help("Add its latency, such as `answers in lognormal(median 80ms, p99 400ms)`, " +
					"or give the network a `delay`.")
			continue
		}
		key := TimeoutKey(n.Call.Timeout, laws)
		tooLate, ok := known[key]
		if !ok {
			onTime, late, err := dist.SumAt(laws, n.Call.Timeout)
			if err != nil && c.Tolerates { // released versions load such a call, so it must not be an error
				n.Call.Late = l.lateAnswer(c.Node, c.Callee, l.delayOf(n.Call), n.Call.Timeout)
				continue
			}
			if err != nil {
				l.ReportAt("E091", c.Pos,
					"The share of requests that time out cannot be calculated: %s.", err).
					Help("Use a simpler distribution for the latency and the network delay, such as `lognormal`.")
				continue
			}
			tooLate = model.Prob{P: late, Q: onTime}
			known[key] = tooLate
		}
		n.Call.Late = tooLate
	}
}

// IsMixedStandby reports whether node is a standby with one active member, whose members differ in their latency.
func (l *Graph) IsMixedStandby(node int) bool {
	n := &l.sys.Nodes[node]
	if n.Kind != model.Standby || ActiveCount(n) > 1 || l.sys.AnswersIn(node) != nil {
		return false
	}
	return slices.ContainsFunc(n.Children, func(member int) bool {
		return l.sys.AnswersIn(member) != nil || l.hasLatency(member) || l.IsMixedStandby(member)
	})
}

// lateOnAverage returns the probability that an answer from node misses the timeout of the node call. It assumes that
// the members of a group answer equally often, except that a standby that fails back always uses its first member.
func (l *Graph) lateOnAverage(call, node int) model.Prob {
	settings := l.sys.Nodes[call].Call
	if !l.IsMixedStandby(node) && !l.HasMixedLatency(node) {
		return l.lateAnswer(call, node, l.delayOf(settings), settings.Timeout)
	}
	return l.usualShare(node, settings.Retry, func(member int) model.Prob { return l.lateOnAverage(call, member) })
}

// TimeoutKey returns a map key that identifies a timeout and a list of distributions with their parameters.
func TimeoutKey(timeout float64, laws []dist.Law) string {
	key := fmt.Sprint(timeout)
	for _, l := range laws {
		if e, ok := l.(dist.Empirical); ok {
			key += fmt.Sprintf(" %p", e.Samples) // the address, because there may be very many samples
		} else {
			key += fmt.Sprintf(" %#v", l)
		}
	}
	return key
}

// MoveTolerancesIntoCalls exchanges a call with its `tolerates` if the callee has neither errors nor a latency that
// the call must see. The tolerated dependency then has nothing but outages, so it needs no simulation.
func (l *Graph) MoveTolerancesIntoCalls() {
	for inner, outer := range l.ToleratedCalls {
		call, tolerant := l.sys.Nodes[inner], l.sys.Nodes[outer]
		if call.Kind != model.Called || l.RetryHelps(inner) || l.lateByMember[inner] != nil {
			continue
		}
		callee := call.Children[0]
		if call.Call.Timeout > 0 && (l.sys.AnswersIn(callee) != nil || l.IsMixedStandby(callee)) {
			continue
		}
		call.Children, tolerant.Children = tolerant.Children, call.Children
		l.sys.Nodes[inner], l.sys.Nodes[outer] = tolerant, call
	}
}
