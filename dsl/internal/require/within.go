package require

import (
	"cmp"
	"fmt"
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
func readWithin(b *nodes.Builder, q *model.Requirement, r *syntax.Require) {
	w := r.Within
	b.MarkUsed(w)
	errorsBefore := b.ErrorCount()
	q.Measure = model.Recovered
	q.Within = b.EvalPositive(w.Limit, "`within`", units.DurationDim)
	q.AtLeast = true
	q.Bound = defaultShareInTime
	if w.Share != nil {
		q.Bound = readShareInTime(b, w.Share)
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
func readShareInTime(b *nodes.Builder, with syntax.Quantity) model.Prob {
	share := b.EvalProbability(with, "`with`")
	if isZeroOrOne(share) {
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

// latencyOf returns the latency of the target of q, which is written as r. It returns nil after an error.
func latencyOf(b *nodes.Builder, q *model.Requirement, r *syntax.Require) *model.Latency {
	if !b.Latency.HasNodes() { // the model has errors
		b.FailWithoutMessage()
		return nil
	}
	steps, refusal := b.Latency.Steps(q, func(name string) string { return writtenLatency(b, name) })
	if refusal != nil {
		name := b.Sys.Targets[q.Target].Name
		d := b.Report("E098", r.Within.Span, "The latency of `%s` cannot be calculated: %s.", name, refusal.Cause).
			Help("%s", refusal.Help)
		if refusal.At != (model.Pos{}) {
			d.Related(refusal.At, "this is the cause")
		}
	}
	return steps
}

// writtenLatency returns a space and the `answers in` of a declaration in parentheses, or "" if it has none.
func writtenLatency(b *nodes.Builder, name string) string {
	for sym := range b.AllSymbols() {
		if clauses := syntax.OfType[*syntax.AnswersIn](sym.Clauses()); sym.FullName == name && len(clauses) > 0 {
			return fmt.Sprintf(" (`%s`)", syntax.Written(clauses[0]))
		}
	}
	return ""
}

// ApplyRenewals finds the latencies again once the maintenance has been read, if that changes how often something hangs.
// Renewals cause no refusal, because they only replace a known delay with a bound.
func ApplyRenewals(b *nodes.Builder) {
	if b.HasErrors() || !b.Sys.HasRenewals() {
		return
	}
	for i := range b.Sys.Requirements {
		if q := &b.Sys.Requirements[i]; q.Latency != nil {
			steps, _ := b.Latency.Steps(q, func(string) string { return "" })
			q.Latency = cmp.Or(steps, q.Latency)
		}
	}
}
