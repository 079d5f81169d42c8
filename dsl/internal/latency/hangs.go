package latency

import (
	"math"
	"slices"

	"nines/dsl/internal/lower"
	"nines/model"
	"nines/model/dist"
)

// This file finds the requests that meet a hang or a silent failure.

// silence returns the step for a try that gets no answer from node. It lasts until the timeout of a caller, if any.
func (f *stepFinder) silence(node int) int { return f.unknown(node, helpWithSilence) }

// silentFailures lists the ways in which a component, or a group of components, fails without an answer.
func (f *stepFinder) silentFailures(node int) []way {
	if f.hangShare(node) == 0 {
		return nil
	}
	n := &f.written.Nodes[node]
	isSilent := func(node int) int { return f.predicate(model.Predicate{Kind: model.IsSilent, Node: node}) }
	// A health check also hides crashes, and a group that lacks members or capacity fails requests at once.
	mayRefuse := n.Health.Removes() || n.K > 1 || f.sys.Nodes[node].Loads != nil
	when := isSilent(node)
	if n.Kind == model.Pool {
		var members []int
		for _, member := range n.Children {
			members = append(members, isSilent(member))
		}
		when = f.any(members...)
	}
	timeout := n.Health.Wait()
	if n.Kind != model.Pool || timeout == 0 {
		if mayRefuse {
			return []way{{when: when, steps: []int{f.unknown(node, helpWithTimeout)}}}
		}
		return []way{{when: when, steps: []int{f.silence(node)}}}
	}
	var steps []int
	unknown := f.longestAtPool(node)
	if !mayRefuse {
		steps = append(steps, f.timeouts(node, timeout, 1))
		unknown -= timeout
	}
	if unknown > 0 {
		steps = append(steps, f.unknown(node, helpWithLatency, f.timeouts(node, unknown, 1)))
	}
	return []way{{when: when, steps: steps}}
}

// hangShare returns an upper bound on the share of requests to node that meet a hang or a silent failure.
func (f *stepFinder) hangShare(node int) float64 {
	if known, ok := f.hangShares[node]; ok {
		return known
	}
	f.hangShares[node] = 0 // in case of a dependency cycle
	n := &f.written.Nodes[node]
	share := 0.0
	switch n.Kind {
	case model.Leaf:
		share = f.unansweredShare(n.Part, nil, true)
	case model.Pool:
		share = f.unansweredAtPool(n, true)
	default:
		for _, child := range n.Children {
			share += f.hangShare(child)
		}
	}
	f.hangShares[node] = min(1, share)
	return f.hangShares[node]
}

// unansweredAtPool returns an upper bound on the share of requests that meet a silent failure in any try at a pool, or
// a hang if withHangs is set.
func (f *stepFinder) unansweredAtPool(pool *model.Node, withHangs bool) float64 {
	share := 0.0
	for _, member := range pool.Children {
		share = max(share, f.unansweredShare(f.written.Nodes[member].Part, pool.Health, withHangs))
	}
	return min(1, share*float64(min(pool.Retry+1, len(pool.Children))))
}

// unansweredShare returns an upper bound on the share of time in which a part gets requests, but answers nothing. h
// holds the settings of its pool, or is nil.
func (f *stepFinder) unansweredShare(part int, h *model.Health, withHangs bool) float64 {
	share := 0.0
	for _, around := range f.written.WithEnclosing(part) {
		p := &f.written.Parts[around]
		for _, m := range p.DeclaredModes() {
			if m.Kind.Info().First != model.Lost || m.Kind == model.FailHang && !withHangs {
				continue
			}
			if m.Detect == nil || m.Inspection != nil {
				return 1
			}
			length := m.Detect.Mean()
			if h != nil && h.Check.Every > 0 {
				length = min(length, lower.DetectionDelay(h, p))
			}
			share += length / f.written.ShortestTimeToFailure(around, m.Every)
		}
	}
	return share
}

// canHang reports whether a request to node can meet a hang, whose end it may wait for. A silent failure outlasts it.
func (f *stepFinder) canHang(node int) bool {
	return slices.ContainsFunc(f.written.PartsBehind(node), func(part int) bool { return lower.HasHangs(&f.written.Parts[part]) })
}

// pausesOf returns the hangs of the given replicas, which have one latency. It returns nil if a wait is not all that
// hangs do to a try: they must be the replicas' own hangs, and must not cause a removal. Their rate must not depend
// on renewals.
func (f *stepFinder) pausesOf(replicas []int, h *model.Health, latency dist.Law, wait float64) (pauses []model.Pause) {
	first := &f.written.Nodes[replicas[0]]
	if first.Kind != model.Leaf || h.Removes() {
		return nil
	}
	p := &f.written.Parts[first.Part]
	for _, replica := range replicas {
		part := f.written.Nodes[replica].Part
		hangs := func(domain int) bool { return lower.HasHangs(&f.written.Parts[domain]) }
		if f.written.Parts[part].Template != p.Template || slices.ContainsFunc(f.written.Enclosing(part), hangs) {
			return nil
		}
		rateIsUnknown := func(m model.Mode) bool { return f.written.RenewalInterval(part) > 0 && !dist.Memoryless(m.Every) }
		if slices.ContainsFunc(lower.HangsOf(p), rateIsUnknown) {
			return nil
		}
	}
	for _, m := range lower.HangsOf(p) {
		longest := lower.LongestOutwaited(lower.HangsOf(p), latency, wait)
		pauses = append(pauses, model.Pause{Every: m.Every.Mean(), Lasts: m.Detect, Longest: longest})
	}
	return pauses
}

// onlyRetriesHangs reports whether a hang that outlasts the timeout of a pool costs nothing but one try. Otherwise it
// can fail the request in another way, so that the successful requests meet fewer hangs than all requests do.
func (f *stepFinder) onlyRetriesHangs(pool int) bool {
	n := &f.written.Nodes[pool]
	hasShare := slices.ContainsFunc(f.graph.LimitedPools, func(g lower.LimitedGroup) bool { return g.Node == pool })
	if n.K > 1 || n.Health.Deadline > 0 || hasShare || f.sys.Nodes[pool].Loads != nil {
		return false
	}
	isMember := map[int]bool{}
	for _, member := range n.Children {
		isMember[member] = true
	}
	for node := range f.written.Nodes {
		if node != pool && slices.ContainsFunc(f.written.Nodes[node].Children, func(child int) bool { return isMember[child] }) {
			return false
		}
	}
	return true
}

// addLongHangs counts the tries at a pool as timeouts if they find more of a hang left than they can outwait.
func addLongHangs(tries *model.Tries) {
	hung, long := 0.0, 0.0 // in seconds for each second without a hang
	for _, p := range tries.Pauses {
		excess, _ := dist.Integrate(p.Lasts.Survival, p.Longest, math.Inf(1), dist.Breaks(p.Lasts))
		hung += p.Lasts.Mean() / p.Every
		long += excess / p.Every
	}
	share := long / (1 + hung)
	tries.Succeeds *= 1 - share
	tries.Rejected *= 1 - share
	tries.TimesOut += share * (1 - tries.TimesOut)
}

// errorsAfterRetries returns the share of requests whose tries all fail, and one particular try with an error.
// The steps for failed requests leave out that this error may come after a hang.
func errorsAfterRetries(tries *model.Tries) float64 {
	errors := tries.Fails + tries.Rejected
	return errors * math.Pow(errors+tries.TimesOut, float64(tries.Retry))
}
