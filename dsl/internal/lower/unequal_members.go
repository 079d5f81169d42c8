package lower

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"nines/model"
)

// A call loses the same share of its requests in every state. If that share depends on which member of a group answers,
// and no node shows that member, the call gets an average. The best and the worst member then bracket the results.

// meanShare returns the mean of a probability over some members. The zero Prob counts as 0.
func meanShare(members []int, shareOf func(member int) model.Prob) (mean model.Prob) {
	for i, member := range members {
		share := cmp.Or(shareOf(member), model.Prob{Q: 1})
		mean.P += (share.P - mean.P) / float64(i+1)
		mean.Q += (share.Q - mean.Q) / float64(i+1)
	}
	return mean
}

// usualShare returns the share of failed tries that gives a call the mean loss over the usual members of a group. All
// its tries reach the same member of a standby, so that takes a power mean.
func (l *Graph) usualShare(group, retries int, shareOf func(member int) model.Prob) model.Prob {
	n := &l.sys.Nodes[group]
	mean := meanShare(UsualMembers(n), shareOf)
	if n.Kind != model.Standby || retries == 0 {
		return mean
	}
	tries := float64(retries + 1)
	allFail := meanShare(UsualMembers(n), func(member int) model.Prob { return model.ProbOf(math.Pow(shareOf(member).P, tries)) })
	return model.ProbOf(max(mean.P, math.Pow(allFail.P, 1/tries))) // the powers may underflow
}

// UsualMembers returns the members that an average includes. Of a standby that fails back, that is only the first.
func UsualMembers(n *model.Node) []int {
	if n.Kind == model.Standby && n.Waiting.Returns {
		return n.Children[:1]
	}
	return n.Children
}

// A spread says how much smaller and how much larger a share of failed requests can be than its average.
type spread struct{ less, more float64 }

// spreadOf compares the share of requests that fail at the assumed rate with the share at the rate of each member.
func spreadOf(assumed model.Prob, members []model.Prob, failed func(rate model.Prob) float64) *spread {
	s := &spread{}
	for _, rate := range members {
		s.less = max(s.less, failed(assumed)-failed(rate))
		s.more = max(s.more, failed(rate)-failed(assumed))
	}
	return s
}

// bracket marks t for a call with the spread s, which is nil if it is unknown. A request has one outcome at a call, so
// the share of failed requests of t cannot change by more than that of the call. Random losses are no outages.
func (l *Graph) bracket(t *model.Target, why model.Approximation, s *spread) {
	e := t.Error
	e.Known = !t.Approximated || e.Known && t.Approximation != model.MixedPeaks
	t.Approximate(why, false)
	if e.Known && s != nil {
		e.Added.Requests += s.less
		e.Omitted.Requests += s.more
		t.Error = e
	}
}

// bracketCall brackets the targets for the call at a node. failed is the spread of its failed requests. One of its tries
// fails at the rate assumed, instead of the rate of one of the members.
func (l *Graph) bracketCall(node int, why model.Approximation, failed *spread, assumed model.Prob, members []model.Prob) {
	tries := spreadOf(assumed, members, func(rate model.Prob) float64 { return float64(1+l.written[node].Call.Retry) * rate.P })
	above := l.nodesAbove(func(other int) bool { return l.sys.Original(other) == l.sys.Original(node) })
	overloaded := l.aboveLoadsFrom(node, above, tries.more)
	if max(tries.less, tries.more) > smallLoadChange {
		tries = nil
	}
	for i, t := range l.markable {
		if above[t.Node] && !l.isSoft(i) { // Random losses degrade no caller.
			l.bracket(t, why, failed)
		}
		if overloaded[t.Node] { // Each further try can displace one request.
			l.bracket(t, why, tries)
		}
	}
}

// smallLoadChange is the relative change of a load that is taken to cause no further outages. It was chosen, not derived.
const smallLoadChange = 0.01

// markAveragedLatencies brackets the targets for each call whose late answers are an average over known members.
func (l *Graph) markAveragedLatencies() {
	for _, node := range slices.Sorted(maps.Keys(l.lateByMember)) {
		call := *l.written[node].Call
		assumed := call.Late
		failed := spreadOf(assumed, l.lateByMember[node], func(late model.Prob) float64 {
			call.Late = late
			return l.sys.Through(&call).Q
		})
		l.bracketCall(node, model.TimeoutShares, failed, assumed, l.lateByMember[node])
	}
}

// noteAveragedErrors reports that the members of a group get one error rate.
func (l *Graph) noteAveragedErrors(group int) {
	l.averagedErrors[group] = true
	l.Take(averagedErrors, group, "")
	l.ReportAt("N370", l.sys.Nodes[group].Pos,
		"The results are an approximation, because the members of `%s` have different error rates.", l.sys.NameOf(group)).
		Help("To find the worst case, give every member the highest `errors` among them.").Approximates = true
}

// markAveragedErrors brackets the targets for each call to a group of noteAveragedErrors.
func (l *Graph) markAveragedErrors() {
	for _, group := range slices.Sorted(maps.Keys(l.averagedErrors)) {
		for node, n := range l.written {
			if !slices.ContainsFunc(l.lossyCalls[n.Call].sources, func(s lossSource) bool { return s.node == group }) {
				continue
			}
			failed := l.errorSpread(group, l.lossyCalls[n.Call])
			l.bracketCall(node, model.UnequalErrors, failed, l.usualShare(group, n.Call.Retry, l.errorsOf), l.memberErrors(group))
		}
	}
}

// aboveLoadsFrom returns the nodes that depend on a capacity which the failed requests of a call can overload, as retries
// or at a fallback. callers holds the nodes that depend on the call, and its tries may grow by the share more.
func (l *Graph) aboveLoadsFrom(call int, callers map[int]bool, more float64) map[int]bool {
	isCalled := l.sys.Below(call)
	passesFailed := func(front int) bool { return callers[front] && l.traffic.frontKinds[front] != admissionFront }
	return l.nodesAbove(func(node int) bool {
		n := &l.sys.Nodes[node]
		getsFailed := isCalled[node] && l.written[call].Call.Retry > 0 || slices.ContainsFunc(n.Caches(), passesFailed)
		return getsFailed && n.Loads != nil && l.canBeOverloaded(node, scaledLoads(n.Loads, 1+more))
	})
}

func (l *Graph) memberErrors(group int) (rates []model.Prob) {
	for _, member := range l.sys.Nodes[group].Children {
		rates = append(rates, l.errorsOf(member))
	}
	return rates
}

// errorSpread returns the spread of a call from the errors of one group among its sources.
func (l *Graph) errorSpread(group int, c lossyCall) *spread {
	return spreadOf(l.usualShare(group, c.own.Retry, l.errorsOf), l.memberErrors(group), func(rate model.Prob) float64 {
		var losses []model.Call
		for _, source := range c.sources {
			tries := l.fewestReached(source)
			loss := source.byTries[tries-1]
			if source.node == group {
				loss.Errors = model.ProbOf(math.Pow(rate.P, float64(tries)))
			}
			losses = append(losses, loss)
		}
		call := withLosses(c.own, losses)
		return l.sys.Through(&call).Q
	})
}

// TimesMembers reports whether the timeout of a call applies to the latency of each member of its callee.
func (l *Graph) TimesMembers(call int) bool {
	_, isCovered := l.coveredPools[call]
	return isCovered || slices.ContainsFunc(l.TimedCalls, func(c TimedCall) bool { return c.Node == call && c.Members != nil })
}
