package require

import (
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// This file reads the requirements with `within`, which ask that a share of all cases ends in time.

// defaultShareInTime is the share of a requirement with `within` that has no `with`.
var defaultShareInTime = model.Prob{P: 0.95, Q: 0.05}

// readWithin fills in the measure, the time limit and the required share of q from r, and names its result.
func (b *Reader) readWithin(q *model.Requirement, r *syntax.Require) {
	w := r.Within
	b.MarkUsed(w)
	errorsBefore := b.ErrorCount()
	q.Measure = model.Recovered
	q.Within = b.EvalPositive(w.Limit, "`within`", units.DurationDim)
	q.AtLeast = true
	q.Bound = defaultShareInTime
	if w.Share != nil {
		q.Bound = b.readShareInTime(w.Share)
	}
	if b.ErrorCount() > errorsBefore || q.Within == 0 {
		return
	}
	q.Objective = "within " + diag.SecondsText(q.Within)
	switch {
	case r.Survives != nil:
		q.Objective = "without " + lostText(r.Survives) + " " + q.Objective
	case w.Verb == "answers":
		q.Measure = model.Answered
	}
}

// readShareInTime returns the share after `with`. It reports a share of 0% or 100%.
func (b *Reader) readShareInTime(with syntax.Quantity) model.Prob {
	share := b.EvalProbability(with, "`with`")
	if nodes.IsZeroOrOne(share) {
		b.Report("E063", with.Extent(), "`with` must be above 0%% and below 100%%.").
			Help("Remove `with` to require 95%%, or use a share such as `with 99.9%%`.")
	}
	return share
}

// lostText returns the words after `survives`, such as "any 2 of zone".
func lostText(s *syntax.Survives) string {
	text := strings.Join(strings.Fields(syntax.Text(&syntax.Require{Survives: s})), " ")
	return strings.TrimPrefix(text, "require survives ")
}
