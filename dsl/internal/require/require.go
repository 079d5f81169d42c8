// Package require compiles each `require` statement into a model.Requirement for each of its targets. It keeps no
// state: its functions take the nodes.Builder that has built these targets.
package require

import (
	"fmt"
	"regexp"
	"strings"
	"sync"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// Read checks a requirement, and adds it to the system once for each [model.Target] that it applies to.
func Read(b *nodes.Builder, r *syntax.Require) {
	text := strings.Join(strings.Fields(syntax.Text(r)), " ")
	r = defaultMeasure(b, r)
	if reportImportedBackups(b, r) {
		return
	}
	if isAboutLatency(b, r) {
		reportUnknownMeasure(b, r.Measure)
		return
	}
	q := model.Requirement{Text: text, Pos: b.Pos(r.Span)}
	errorsBefore := b.ErrorCount()
	targets := targetsOf(b, r)
	if targets != nil {
		q.Target = targets[0]
	}
	if r.Survives != nil {
		q.Survives = readSurvival(b, r.Survives)
	}
	if r.Within != nil {
		readWithin(b, &q, r)
	}
	if r.Measure != nil {
		hasTarget := b.ErrorCount() == errorsBefore // targetsOf has succeeded
		readMeasure(b, &q, r.Measure, hasTarget)
		if r.Measure.Over != nil && b.ErrorCount() == errorsBefore { // `counting outages over`
			targets = thresholdTargets(b, targets, r.Measure, q.Measure)
		}
	}
	// CountListItems returns false if the model has become too large.
	if b.ErrorCount() == errorsBefore && b.CountListItems(len(targets), r) {
		for _, target := range targets {
			q.Target = target
			if q.Measure == model.Answered {
				if q.Latency = latencyOf(b, &q, r); q.Latency == nil {
					continue
				}
			}
			b.Sys.Requirements = append(b.Sys.Requirements, asWindowDowntime(q, &b.Sys.Targets[target]))
		}
	}
}

// isAboutLatency reports whether r has a form such as `shop.latency.p99 <= 300ms`, in which `latency` names nothing.
func isAboutLatency(b *nodes.Builder, r *syntax.Require) bool {
	if r.Subject == nil || r.Measure == nil || !latencyWord().MatchString(r.Measure.Name.Text) {
		return false
	}
	return latencyWord().MatchString(inspect.LastName(r.Subject)) && b.Here.LookupExact(r.Subject.Path) == nil
}

// These match the names that people give to measures of latency and of the longest outage.
var (
	latencyWord = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)latency|response|^p\d+(_|$)|^median$`)
	})
	recoveryWord = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)^rto$|recover|^(max|longest|worst).*(outage|incident)`)
	})
)

// defaultMeasure expands `shop >= 99.9%` to `shop.availability >= 99.9%`. It returns any other requirement unchanged.
// The name must be a declared component, group, service or system, and the limit must be a literal percentage or number
// of nines.
func defaultMeasure(b *nodes.Builder, r *syntax.Require) *syntax.Require {
	if !inspect.OmitsMeasure(r) {
		return r
	}
	// Only groups, services and systems have a node.
	if sym := b.Here.Lookup(r.Measure.Name.Text); sym == nil || sym.Node == model.None && sym.Kind != symbols.ComponentKind {
		return r
	}
	return rewrite.WithAvailability(r)
}

// readMeasure fills in the measure, bound, window and confidence of q from the comparison m. It reports unknown
// measures, and measures or options that do not apply. It warns if the comparison is always true or looks reversed.
// The argument hasTarget says whether q.Target is valid.
func readMeasure(b *nodes.Builder, q *model.Requirement, m *syntax.Measure, hasTarget bool) {
	q.Measure = measureNamed(b, m.Name)
	q.AtLeast = m.Op == ">="
	if q.Measure == model.RPO {
		readRPO(b, q, m, hasTarget)
		return
	}
	if !inspect.IsMeasure(q.Measure) {
		reportUnknownMeasure(b, m)
		return
	}
	if hasTarget && q.Measure.OfData() && !checkHoldsData(b, b.Sys.Targets[q.Target], m.Name) {
		return
	}
	if m.Against != nil {
		b.Report("E062", m.Against.Span,
			"A requirement must compare a measure with a fixed value, but `%s` is another measure.",
			inspect.RefText(m.Against)).
			Help("Write the value that `%s` must reach. `nines eval` shows both measures.", m.Name.Text)
		return
	}
	errorsBefore := b.ErrorCount()
	if m.At != nil {
		readMeasureTime(b, q, m.At)
	}
	readBound(b, q, m.Bound)
	if m.Window != nil {
		applyWindow(b, q, m)
	}
	readConfidence(b, q, m)
	if b.ErrorCount() == errorsBefore {
		warnComparison(b, q, m)
	}
}

// measureNamed returns the measure that name stands for, after replacing a synonym or an old name. It adds a note for
// an old name. The result need not be a known measure.
func measureNamed(b *nodes.Builder, name *syntax.Name) model.Measure {
	measure := model.Measure(name.Text)
	if name.Text == "served" { // the name before version 2 of the results
		measure = model.Availability
		b.Report("N312", name.Span, "`served` is the old name of `availability`.").
			Edit(b.Pos(name.Span), string(measure)).
			Help("Write `availability` instead.")
	}
	isAmbiguous := name.Text == "uptime" // it can mean `availability` or `time_up`
	if standard := model.Measure(syntax.ReadAs(name.Text)); inspect.IsMeasure(standard) && !isAmbiguous {
		return standard
	}
	return measure
}

// checkHoldsData reports whether the target t can lose data, as the named measure of data loss requires. It reports an
// error if it cannot.
func checkHoldsData(b *nodes.Builder, t model.Target, measure *syntax.Name) bool {
	if b.Sys.StoresOf(t) != nil {
		return true
	}
	d := b.Report("E062", measure.Span,
		"`%s` applies only to a whole `store` or a system of stores that can lose data, which `%s` is not.",
		measure.Text, t.Name).
		Help("Put the requirement on a `store`, or on several with `system data = all of (STORE, STORE)`.")
	// The target may be one operation of a store, such as `orders.read`.
	if store, _, isOperation := strings.Cut(t.Name, "."); isOperation && t.Kind == string(symbols.StoreKind) {
		d.Help("Put the requirement on the whole store: `%s.%s`.", store, measure.Text)
	}
	return false
}

// readMeasureTime sets q.At from the time in parentheses after a measure, as in `durability(10y)`. It reports a measure
// that takes no time.
func readMeasureTime(b *nodes.Builder, q *model.Requirement, at syntax.Quantity) {
	what := fmt.Sprintf("The time of `%s`", q.Measure)
	switch {
	case q.Measure.TakesTime():
		q.At = b.EvalPositive(at, what, units.DurationDim)
	case q.Measure == model.Durability, q.Measure == model.DataLoss:
		// The usual period is stored as 0, so that `durability(1y)` and `durability` are the same requirement.
		if period := b.EvalPositive(at, what, units.DurationDim); period != model.Year {
			q.At = period
		}
	default:
		b.Report("E062", at.Extent(), "`%s` does not take a time in parentheses.", q.Measure).
			Help("Write `%s` without the parentheses.", q.Measure)
	}
}

// isAlwaysMet reports whether every possible value of the measure of q is within its limit.
func isAlwaysMet(q *model.Requirement) bool {
	limit := q.Bound.P
	switch {
	case q.AtLeast: // no measure is negative
		return limit == 0
	case q.Measure.Unit() == unitSecondsPerYear: // downtime is at most the whole window
		return limit >= q.Window
	case q.Measure.Unit() == unitNumber && q.Measure != model.Nines: // a probability
		return limit >= 1
	}
	return false
}

// warnComparison warns if the requirement q, which is written as m, is always met or looks mistyped.
func warnComparison(b *nodes.Builder, q *model.Requirement, m *syntax.Measure) {
	switch {
	case isAlwaysMet(q):
		b.Report("W105", m.Span,
			"This requirement can never be missed: every possible value of `%s` meets it.", m.Name.Text).
			Help("Use a stricter limit.")
	case q.AtLeast != q.Measure.MoreIsBetter():
		opposite := ">="
		if q.AtLeast {
			opposite = "<="
		}
		b.Report("W106", m.Span,
			"The comparison looks reversed: this requirement is missed when `%s` gets better.", m.Name.Text).
			Help("Did you mean `%s`?", opposite)
	case q.Measure == model.Availability && q.Bound.P < 0.01:
		b.Report("N354", m.Bound.Extent(), "This SLO is below 1 %%, so it lets almost every request fail.").
			Help("Did you mean `%.10g%%`?", q.Bound.P*100*100)
	}
}

// reportUnknownMeasure reports that the name in m is not a measure, with help that guesses what the user meant.
func reportUnknownMeasure(b *nodes.Builder, m *syntax.Measure) {
	names := []string{string(model.RPO)}
	for _, measure := range model.Measures() {
		names = append(names, string(measure))
	}
	d := b.Report("E061", m.Name.Span, "`%s` is not a measure that a requirement can check.", m.Name.Text)
	switch {
	case m.Name.Text == "uptime":
		d.Help("Write `availability` for the share of requests that succeed, " +
			"or `time_up` for the share of time that the service is up.")
	case latencyWord().MatchString(m.Name.Text) && b.Here.Lookup(m.Name.Text) == nil:
		d.Help("For latency, write `require NAME answers within 300ms with 99%%`. " +
			"Give its components a latency, such as `answers in 80ms`.")
	case recoveryWord().MatchString(m.Name.Text) && b.Here.Lookup(m.Name.Text) == nil:
		d.Help("For all outages, write `require NAME recovers within 1h`. " +
			"For one disaster, write `require NAME survives DOMAIN within 1h`.")
	case strings.EqualFold(m.Name.Text, "mttr"):
		d.Help("For the average length of an outage, write `%s`.", model.MeanOutage)
	case b.Here.Lookup(m.Name.Text) != nil:
		d.Help("Add a measure to the name, such as `%s.availability`.", m.Name.Text)
	default:
		d.Help("Use a measure such as `availability`, `downtime`, `outages` or `mttf`. " +
			"For a recovery time, write `require NAME recovers within 1h`. " +
			"For latency, write `require NAME answers within 300ms`. For data loss, use `rpo`.")
		b.SuggestName(d, m.Name.Text, names)
	}
}
