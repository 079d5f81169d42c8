package require

import (
	"cmp"
	"math/big"

	"nines/dsl/internal/nodes"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// The units of measures, as returned by model.Measure.Unit.
const (
	unitNumber         = "1" // a probability, or a number of nines
	unitSeconds        = "s"
	unitPerYear        = "1/y"
	unitSecondsPerYear = "s/y" // downtime
	unitMoneyPerMonth  = "money/mo"
)

// readConfidence sets q.Confidence from the `with` of m, the share of time windows that must meet the SLO. It reports
// `with` on a requirement that has no window, and a share of 0% or 100%.
func readConfidence(b *nodes.Builder, q *model.Requirement, m *syntax.Measure) {
	if m.Confidence == nil {
		return
	}
	switch {
	case q.Measure != model.Downtime && !(m.Window != nil && limitsFailedShare(q)):
		b.Report("E063", m.Confidence.Extent(),
			"`with` gives the share of time windows that must meet an SLO, "+
				"but this `%s` requirement has no window.", q.Measure).
			Help("Use it with an SLO per window, such as `availability >= 99.9%% in 30d with 95%%`.")
	case periodOf(m.Bound) == "" && m.Window == nil:
		b.Report("E063", m.Bound.Extent(),
			"`with` gives the share of time windows that must meet an SLO, "+
				"but this limit does not show its window.").
			Help("Write the limit per window, such as `20m/mo with 95%%`.")
	default:
		q.Confidence = b.EvalProbability(m.Confidence, "`with`")
		if isZeroOrOne(q.Confidence) {
			b.Report("E063", m.Confidence.Extent(), "`with` must be above 0%% and below 100%%.").
				Help("Use a share of windows such as `with 95%%` or `with 99.9%%`.")
		}
	}
}

// isZeroOrOne reports whether p is 0 or 1. A value that was already reported as invalid has P == Q == 0, and is neither.
func isZeroOrOne(p model.Prob) bool { return (p.P == 0) != (p.Q == 0) }

// readBound sets q.Bound to the limit of a requirement, in the unit of q.Measure. The limit is stored in q.Bound.P even
// if it is not a probability. readBound reports a limit that is negative or has the wrong unit.
//
// A limit on downtime, such as `20m/mo`, is converted to seconds per window, and also sets q.Window.
func readBound(b *nodes.Builder, q *model.Requirement, bound syntax.Quantity) {
	what := "`" + string(q.Measure) + "`"
	switch q.Measure.Unit() {
	case unitSecondsPerYear:
		readDowntimeBound(b, q, bound, what)
	case unitNumber:
		readNumberBound(b, q, bound, what)
	case unitSeconds:
		q.Bound.P = limitValue(b, b.EvalAs(bound, what, units.DurationDim), bound, what)
	case unitPerYear:
		perSecond := limitValue(b, b.EvalAs(bound, what, units.RateDim), bound, what)
		q.Bound.P = perSecond * model.Year
	case unitMoneyPerMonth:
		perSecond := limitValue(b, b.EvalAs(bound, what, units.RateDim), bound, what)
		q.Bound.P = perSecond * model.Month
	default:
		q.Bound.P = limitValue(b, b.EvalAs(bound, what, units.NumberDim), bound, what)
	}
}

// readNumberBound is readBound for a probability or a number of nines. what names the measure in messages.
func readNumberBound(b *nodes.Builder, q *model.Requirement, bound syntax.Quantity, what string) {
	if periodOf(bound) != "" {
		b.Report("E031", bound.Extent(), "%s must be a plain number or percentage, not a value per period.", what).
			Help("For an SLO over 30-day windows, say how many of the windows must meet it, " +
				"such as `>= 99.9%% in 30d with 95%%`.")
		return
	}
	if q.Measure != model.Nines {
		q.Bound = b.EvalProbability(bound, what)
		return
	}
	got := b.EvalAs(bound, what, units.NumberDim)
	if got.Valid() && got.WrittenAsShare {
		b.Report("E031", bound.Extent(), "`nines` must be a plain number, but this is the probability %s.", got).
			Help("Write a number of nines, such as `nines >= 3.5`, or use `availability` instead.")
		return
	}
	q.Bound.P = limitValue(b, got, bound, what)
}

// readDowntimeBound is readBound for a limit on downtime. what names the measure in messages.
func readDowntimeBound(b *nodes.Builder, q *model.Requirement, bound syntax.Quantity, what string) {
	got := b.Eval(bound)
	if got.Invalid() {
		return
	}
	// A duration per period, such as `20m/mo`, evaluates to a plain number: the share of time that may be down. The
	// user may not write that number as a literal.
	_, isLiteral := bound.(*syntax.Number)
	isDurationPerPeriod := !isLiteral && got.Dim == units.NumberDim
	if isLiteral && got.Dim == units.DurationDim { // `4h` means `4h/y`
		bound = &syntax.Per{Span: bound.Extent(), X: bound, Unit: &syntax.Name{Text: "y"}}
		got = b.Eval(bound)
	} else if !isDurationPerPeriod {
		b.Report("E031", bound.Extent(),
			"%s must be a duration per year, month, week or day, but this is %s.", what, got.Describe()).
			Help("Write a limit such as `4h/y` or `20m/mo`.")
		return
	}
	if !checkNotNegative(b, got, bound, what) {
		return
	}
	window, _ := units.ParseNumber(cmp.Or(periodOf(bound), "1y")) // Eval has already checked it
	q.Window, _ = window.Value.Float64()
	seconds := units.Quantity{Value: new(big.Rat).Mul(got.Value, window.Value), Dim: units.DurationDim}
	q.Bound.P = b.ToFloat(seconds, bound)
}

// limitValue returns got, the value of the limit bound, in base units. It returns 0 if got is invalid, or if it is
// negative or out of range, which it reports.
func limitValue(b *nodes.Builder, got units.Quantity, bound syntax.Quantity, what string) float64 {
	if got.Invalid() || !checkNotNegative(b, got, bound, what) {
		return 0
	}
	return b.ToFloat(got, bound)
}

// checkNotNegative reports whether got, the value of the limit bound, is at least 0. It reports an error if it is not.
func checkNotNegative(b *nodes.Builder, got units.Quantity, bound syntax.Quantity, what string) bool {
	if got.Value.Sign() >= 0 {
		return true
	}
	b.Report("E034", bound.Extent(), "%s cannot be negative, but the limit is %s.", what, got).
		Help("Use a limit of zero or more.")
	return false
}

// periodOf returns the period after the slash in a limit, such as "1mo" for `20m/mo`, or "" if there is none.
func periodOf(q syntax.Quantity) string {
	switch q := q.(type) {
	case *syntax.ParenQuantity:
		return periodOf(q.X)
	case *syntax.Per:
		return cmp.Or(q.Count, "1") + q.Unit.Text
	}
	return ""
}

// limitsFailedShare reports whether q has the form `availability >=` or `unavailability <=`.
func limitsFailedShare(q *model.Requirement) bool {
	return q.Measure == model.Availability && q.AtLeast || q.Measure == model.Unavailability && !q.AtLeast
}

// applyWindow sets q.Window from the `in` of m, which must limit the availability, the unavailability or the downtime.
// An SLO without `with` applies to the average window, and gets a note.
func applyWindow(b *nodes.Builder, q *model.Requirement, m *syntax.Measure) {
	switch {
	case limitsFailedShare(q):
	case q.Measure == model.Downtime && !q.AtLeast && periodOf(m.Bound) == "": // `downtime <= 4h in 1y`
		q.Window = b.EvalPositive(m.Window, "`in`", units.DurationDim)
		return
	default:
		b.Report("E063", m.Window.Extent(),
			"`in` works only with `availability >=` or `unavailability <=`, not with `%s %s`.", q.Measure, m.Op).
			Help("Write an SLO per window as `availability >= 99.9%% in 30d with 95%%`.")
		return
	}
	q.Window = b.EvalPositive(m.Window, "`in`", units.DurationDim)
	if m.Confidence == nil {
		b.Report("N330", m.Window.Extent(),
			"This SLO is checked against the average over all windows of %s, so single windows can still miss it.",
			syntax.Written(m.Window)).
			Help("To require that most windows meet it, add their share, such as `with 95%%`.")
	}
}

// asWindowDowntime turns a requirement such as `availability >= 99.9% in 30d with 95%` into the equivalent limit on the
// seconds of downtime of t in one window. Only its service hours count. Any other requirement stays as it is.
func asWindowDowntime(q model.Requirement, t *model.Target) model.Requirement {
	if q.Confidence.P == 0 || !limitsFailedShare(&q) {
		return q
	}
	share, _ := q.ErrorBudget(t)
	q.Measure = model.Downtime
	q.AtLeast = false
	q.Bound = model.Prob{P: share * q.Window * t.Hours.Share()}
	return q
}
