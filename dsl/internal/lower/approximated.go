package lower

import (
	"slices"

	"nines/dsl/internal/walk"
	"nines/model"
)

// This file marks the targets whose results the passes can only approximate, and says why.

// warnApproximateTimeouts reports, once for each node, that its share of late answers is not exact.
func (l *Graph) warnApproximateTimeouts(node int, cause, help string) {
	if l.approximateLate[node] {
		return
	}
	l.approximateLate[node] = true
	l.Take(averagedTimeouts, node, "")
	l.ReportAt("W174", l.sys.Nodes[node].Pos,
		"The share of requests that time out is an approximation, because %s.", cause).
		Help("%s", help)
}

// warnTooManyStates reports that the errors or late answers of a pool do not depend on its state.
func (l *Graph) warnTooManyStates(pool int) {
	if l.hasMixedErrors(pool) {
		l.noteAveragedErrors(pool)
	}
	if !l.HasMixedLatency(pool) {
		return
	}
	l.warnApproximateTimeouts(pool, "too many combinations of replicas with different latencies can be down",
		"Give similar replicas the same `answers in`, or model fewer replicas.")
}

// noteSimplifiedRequests takes a shortcut for the requests to a node, and reports it.
func (l *Graph) noteSimplifiedRequests(s Shortcut, node int, cause, help string) {
	l.reportSimplifiedRequests(s, node, cause, help)
	l.Take(s, node, help)
}

func (l *Graph) reportSimplifiedRequests(s Shortcut, node int, cause, help string) {
	effect := "are an approximation"
	if shortcuts[s].worst == asCompiled {
		effect = "may be too pessimistic"
	}
	l.ReportAt("N370", l.sys.Nodes[node].Pos, "The results %s, because %s.", effect, cause).Help("%s", help)
}

// markSimplifiedLoads marks the targets that need a capacity whose load depends on a node in l.simplified. Their
// error can have either sign. For example, a caller that rejects too many requests passes on too few.
func (l *Graph) markSimplifiedLoads() {
	if len(l.simplified) == 0 {
		return
	}
	hard := l.sys.Hard()
	for _, t := range l.markable {
		if t.Approximates(model.Availability) && t.Approximation != model.MixedPeaks {
			continue
		}
		reached := walk.Reachable([]int{t.Node}, func(node int) []int {
			if n := &hard.Nodes[node]; n.Loads != nil && !l.canBeOverloaded(node, n.Loads) {
				return n.Children
			}
			return hard.Dependencies(node)
		})
		for node := range reached {
			if l.simplified[node] {
				t.Approximate(model.SimplifiedRequests, false)
				break
			}
		}
	}
}

// MarkApproximatedTargets marks the targets for the approximations that earlier passes have only recorded.
func (l *Graph) MarkApproximatedTargets() {
	l.markSimplifiedLoads()
	l.markLateAnswers()
	l.markAveragedLatencies()
	l.markTimingErrors()
	l.markAveragedErrors()
	l.markSoftCallers()
}

// A timingError limits the harm that a target gains or lacks because some events have only the right mean times.
type timingError struct {
	target         int
	shortcut       Shortcut
	added, omitted model.Harm
}

// markTimingErrors adds l.timingErrors to the errors of their targets. A target keeps any other reason that it has.
func (l *Graph) markTimingErrors() {
	for _, e := range l.timingErrors {
		t := l.target(e.target)
		l.Take(e.shortcut, model.None, "")
		if !t.Approximated {
			t.Approximate(e.shortcut.Why(), false)
			t.Error.Known = true
		}
		t.Error.Added = withHarm(t.Error.Added, 1, e.added)
		t.Error.Omitted = withHarm(t.Error.Omitted, 1, e.omitted)
	}
}

// markLateAnswers marks each target that depends on a node whose late answers have an unknown error. The retries of
// late requests add to the loads, so it also marks the targets that depend on a capacity that such requests use.
func (l *Graph) markLateAnswers() {
	if len(l.approximateLate) == 0 {
		return
	}
	isUnknown := func(node int) bool { return l.approximateLate[node] && l.lateByMember[node] == nil }
	above := l.nodesAbove(isUnknown)
	var calls []int
	for node := range l.sys.Nodes {
		if isUnknown(node) || above[node] && l.sys.Nodes[node].Call != nil {
			calls = append(calls, node)
		}
	}
	called := l.sys.Below(calls...)
	sharesCallee := l.nodesAbove(func(node int) bool { return called[node] })
	changesLoad := func(node int) bool {
		n := &l.sys.Nodes[node]
		isBehind := slices.ContainsFunc(n.Caches(), func(front int) bool { return sharesCallee[front] })
		return n.Loads != nil && (sharesCallee[node] || isBehind)
	}
	for _, t := range l.markable {
		for node, isBelow := range l.sys.Below(t.Node) {
			if isBelow && (isUnknown(node) || changesLoad(node)) {
				t.Approximate(model.TimeoutShares, false)
			}
		}
	}
}

// approximate marks the targets that have a hard dependency on node. Without deviations, their error is unknown.
func (l *Graph) approximate(s Shortcut, pessimistic bool, node int, deviations ...deviation) {
	above := withCallers(l.sys, []int{node})
	for i, t := range l.markable {
		if above[t.Node] {
			l.approximateBy(i, s, pessimistic, node, deviations)
		}
	}
}
