package analyze

import (
	"context"

	"nines/cmd/internal/judge"
	"nines/dsl"
	"nines/model"
)

// When a failure domain gains or loses a user with other health checks, the compiler describes the delays of all its
// health checks in another way. Each way is right only on average, so the results of a service move a little although
// its design is the same. This file keeps such a move from counting against a change.

const (
	// maxNeighborChange is the relative change of a mean that the compiler allows itself when it leaves out a delay.
	maxNeighborChange = 0.01

	// maxNeighborShare limits the change in the share of the recoveries that end in time. It was chosen, not derived: it
	// is four times the largest change that was seen.
	maxNeighborShare = 0.02
)

// differOnlyByNeighbor reports whether other users of a failure domain explain the difference between two values of a
// requirement. The values may be nil.
func differOnlyByNeighbor(ctx context.Context, was, is side, before, after *model.Value) bool {
	q := was.verdict.Requirement
	if before == nil || after == nil || q.Latency != nil || q.IsAboutLoss() || judge.IsMoney(q.Measure) {
		return false
	}
	if !judge.SharesDomainsDifferently(was.scope(), is.scope()) {
		return false
	}
	hasHardlyGrown := func(m model.Measure) bool {
		old, now := was.fullValue(ctx, m), is.fullValue(ctx, m)
		return old != nil && now != nil && judge.Compare(*old, *now, nil).Low <= maxNeighborChange*old.Value
	}
	isSameDesign := sameTexts(was.statements(), is.statements())
	if q.Within > 0 {
		allowed := maxNeighborShare
		if !isSameDesign { // An edit can multiply a small share of late recoveries.
			allowed *= 1 - before.Value
		}
		change := judge.Compare(*before, *after, nil)
		return max(change.Low, -change.High) <= allowed && hasHardlyGrown(model.MeanOutage)
	}
	return isSameDesign && hasHardlyGrown(model.Unavailability)
}

// statements returns the statements behind the target of s.
func (s side) statements() []*dsl.Declaration {
	return newStatements(s.analyzer.Model).behind(s.target)
}
