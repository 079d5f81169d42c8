package explain

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/internal/effort"
)

// This file decides which of the proposed fixes are rated, and in what order.

const (
	// batchSize is the number of fixes that are rated side by side. The next batch is chosen with their results. It
	// does not depend on the number of cores, and so the results do not either.
	batchSize = 4

	// trialWorkShare is the share of the remaining work for fixes that one of them may use.
	trialWorkShare = 0.5

	// savingMargin is the factor by which a fix may save more than its causes of downtime suggest. The downtime of a
	// combination of failures is divided among them, but preventing any one of them saves all of it. Combinations of
	// more than three failures rarely matter.
	savingMargin = 3
)

// A trial is a proposed fix that is yet to be rated.
type trial struct {
	fix model.Improvement

	// load returns the system with the fix, or nil if there is none. It may complete the description of the fix.
	load func(fix *model.Improvement) *model.System

	mostSaved float64 // the largest share of the downtime that the fix could save
	mayHarm   bool    // it looks helpful but often adds downtime, so that a warning may be due
	quality   rating
}

// enqueue adds fix to the fixes to rate, unless Options.Only rejects it. It returns the trial, or nil.
func (a *adviser) enqueue(fix model.Improvement, load func(*model.Improvement) *model.System) *trial {
	if !a.opts.allows(fix) {
		return nil
	}
	for k, stack := range a.stacks { // the solver's version of the system lacks what is inside them
		if stack.Pos == fix.Subject.Pos && fix.Subject.Cause == model.TakeoverCause {
			fix.Affects = slices.Concat(fix.Affects, a.stackCauses[k])
		}
	}
	t := &trial{fix: fix, load: load, mostSaved: a.mostSaved(fix)}
	a.queue = append(a.queue, t)
	return t
}

// enqueueEdits is enqueue for a fix that is made by its edits alone.
func (a *adviser) enqueueEdits(fix model.Improvement) {
	p := a.proposer
	a.enqueue(fix, func(fix *model.Improvement) *model.System { return p.loadEdited(fix.Edits) })
}

// mostSaved estimates the largest share of the downtime that a fix could save, from the causes that it acts on.
func (a *adviser) mostSaved(fix model.Improvement) float64 {
	causes := a.found.Budget
	// The time that a failover between stacks takes counts toward the failures that trigger it.
	isSubject := func(stack *model.Node) bool { return stack.Pos == fix.Subject.Pos }
	// A cold start counts toward the services that wait for it.
	if causes == nil || fix.Subject.Cause == model.ColdStartCause || slices.ContainsFunc(a.stacks, isSubject) {
		return 1
	}
	share := fix.LikelySaving(causes)
	// Anything inside a stack may be behind the downtime that is attributed to its standby as a whole.
	isAffected := func(c *candidate) bool { return slices.Contains(fix.Affects, c.events[0]) }
	if slices.ContainsFunc(a.insideStacks, isAffected) {
		for _, cause := range causes {
			if slices.ContainsFunc(a.stacks, func(stack *model.Node) bool { return stack.Name == cause.Subject() }) {
				share += cause.Share
			}
		}
	}
	return min(1, savingMargin*share)
}

// isUseful reports whether the caller wants fix if it saves the given share of the downtime; see Options.Useful.
func (a *adviser) isUseful(fix model.Improvement, share float64) bool {
	if a.opts.Useful == nil {
		return true
	}
	setEffect(&fix, a.downProbability, (1-share)*a.downProbability)
	return a.opts.Useful(a.found, fix)
}

// rateQueue rates the queued fixes, those that could save most first, and records them in a.found. It skips a fix that
// would be of no use even at its best, and adds those for which no work is left to a.found.Untried.
func (a *adviser) rateQueue() {
	queue := a.queue
	a.queue = nil
	slices.SortStableFunc(queue, func(x, y *trial) int { return result.Descending(x.mostSaved, y.mostSaved) })
	isUseless := func(t *trial) bool {
		const harmful = -1 // a saving
		return !(t.mayHarm && a.isUseful(t.fix, harmful)) && !a.isUseful(t.fix, t.mostSaved)
	}
	for {
		queue = slices.DeleteFunc(queue, isUseless)
		if len(queue) == 0 || a.ctx.Err() != nil {
			break
		}
		batch := firstN(queue, batchSize)
		queue = queue[len(batch):]
		a.rateBatch(batch)
		all := a.rated + len(batch) + len(queue)
		for range batch {
			a.rated++
			if a.opts.FixProgress != nil {
				a.opts.FixProgress(a.target.Target.Name, a.rated, all)
			}
		}
	}
	for _, t := range queue {
		a.leaveUntried(t)
	}
}

// leaveUntried adds a fix for which no work was left to a.found.Untried.
func (a *adviser) leaveUntried(t *trial) {
	if !t.fix.Change.Softens() {
		a.found.Untried += t.mostSaved / savingMargin
	}
}

// rateBatch rates some fixes side by side, and records them in a.found in the order of the batch.
func (a *adviser) rateBatch(batch []*trial) {
	a.prepareRating()
	effort.Parallel(a.ctx, len(batch), a.opts.Workers, func(ctx context.Context, i int) {
		t := batch[i]
		if changed := t.load(&t.fix); changed != nil {
			t.quality = a.rate(effort.Part(ctx, trialWorkShare), &t.fix, changed)
		}
	})
	for _, t := range batch {
		switch t.quality {
		case rated:
			a.record(t.fix)
		case onlyBounded:
			a.leaveOpen(t.fix)
		default:
			if a.ctx.Err() != nil {
				a.leaveUntried(t)
			}
		}
	}
}

// record adds a rated fix to a.found. It drops a retry with the same effect as an earlier one: the same calls can both
// lose messages and time out, and one retry then fixes both.
func (a *adviser) record(fix model.Improvement) {
	isSameRetry := func(old model.Improvement) bool {
		isForCalls := fix.Change == model.Retry && fix.Subject.Cause != model.ComponentCause
		return isForCalls && old.Change == model.Retry && result.Descending(old.Unavailability, fix.Unavailability) == 0
	}
	if a.opts.Asked != nil || !slices.ContainsFunc(a.found.Improvements, isSameRetry) {
		a.found.AddFix(fix)
	}
}

// leaveOpen appends fix to a.found.Open with its effect set to NaN, because only a simulation could tell that effect.
// It ignores model.Perfect and changes that soften a dependency.
func (a *adviser) leaveOpen(fix model.Improvement) {
	if fix.Change != model.Perfect && !fix.Change.Softens() { // a softening is not worth a simulation of its own
		setEffect(&fix, math.NaN(), math.NaN())
		a.found.Open = append(a.found.Open, fix)
	}
}
