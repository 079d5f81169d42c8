package require

import (
	"cmp"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"sync"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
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

// ReadRequirement checks a requirement, and adds it to the system once for each [model.Target] that it applies to.
func (b *Reader) ReadRequirement(r *syntax.Require) {
	text := strings.Join(strings.Fields(syntax.Text(r)), " ")
	r = b.defaultMeasure(r)
	if b.reportImportedBackups(r) {
		return
	}
	if b.isAboutLatency(r) {
		b.reportUnknownMeasure(r.Measure)
		return
	}
	q := model.Requirement{Text: text, Pos: b.Pos(r.Span)}
	errorsBefore := b.ErrorCount()
	targets := b.requirementTargets(r)
	if targets != nil {
		q.Target = targets[0]
	}
	if r.Survives != nil {
		q.Survives = b.readSurvival(r.Survives)
	}
	if r.Within != nil {
		b.readWithin(&q, r)
	}
	if r.Measure != nil {
		hasTarget := b.ErrorCount() == errorsBefore // requirementTargets has succeeded
		b.readMeasure(&q, r.Measure, hasTarget)
		if r.Measure.Over != nil && b.ErrorCount() == errorsBefore { // `counting outages over`
			targets = b.thresholdTargets(targets, r.Measure, q.Measure)
		}
	}
	// countListItems returns false if the model has become too large.
	if b.ErrorCount() == errorsBefore && b.CountListItems(len(targets), r) {
		for _, target := range targets {
			q.Target = target
			if q.Measure == model.Answered {
				if q.Latency = b.LatencyOf(&q, r); q.Latency == nil {
					continue
				}
			}
			b.Sys.Requirements = append(b.Sys.Requirements, asWindowDowntime(q, &b.Sys.Targets[target]))
		}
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

// isAboutLatency reports whether r has a form such as `shop.latency.p99 <= 300ms`, in which `latency` names nothing.
func (b *Reader) isAboutLatency(r *syntax.Require) bool {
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

// requirementTargets returns the indexes of the targets that must each meet r, or nil after an error.
func (b *Reader) requirementTargets(r *syntax.Require) []int {
	if r.Subject == nil {
		return b.implicitTargets(r)
	}
	// find reports an undeclared name. Looking it up as a systemKind makes the help text suitable for a requirement.
	head := r.Subject.Path[0]
	if b.Find(head.Text, head.Span, symbols.SystemKind) == nil {
		return nil
	}
	subject := b.Resolve(r.Subject)
	if subject == nil {
		return nil
	}
	var targets []int
	for _, node := range subject.Nodes {
		if target, ok := b.TargetOfNode[node]; ok {
			targets = append(targets, target)
		}
	}
	name := inspect.RefText(r.Subject)
	isComponent := subject.Symbol.Kind == symbols.ComponentKind
	asksForRPO := isComponent && r.Measure != nil && r.Measure.Name.Text == string(model.RPO)
	switch {
	case isComponent && nodes.IsProtected(subject.Symbol.Decl):
		for _, sym := range subject.All {
			targets = append(targets, b.TargetNamed(sym.FullName))
		}
		if slices.Contains(targets, -1) { // its `backup` has an error
			b.FailWithoutMessage()
			return nil
		}
	case asksForRPO && len(b.MaybeUnparsed) > 0: // a syntax error may hide its `backup`
		b.FailWithoutMessage()
	case asksForRPO:
		b.Report("E062", r.Measure.Name.Span, "The `rpo` of `%s` is unknown: it has no `backup`.", name).
			Related(b.DeclaredAt(subject.Symbol)).
			Help("Add one to the component, such as `backup every 1d restore 4h`. " +
				"If it has replicas, put the `backup` and the requirement on their standby or store.")
	case targets == nil:
		b.Report("E060", r.Subject.Span,
			"`%s` is a %s, but requirements apply only to services, systems, stores, standbys and quorums.",
			name, subject.Symbol.Kind).
			Related(b.DeclaredAt(subject.Symbol)).
			Help("Declare `system NAME = %s`, and put the requirement on that system.", name)
	}
	return targets
}

// implicitTargets returns the one target of a requirement without a subject. That is the only system in its namespace
// or, if there is no system, the only service, or else the only standby or quorum with results. Without such a target,
// the requirement has an error and the result is nil.
func (b *Reader) implicitTargets(r *syntax.Require) []int {
	ofKind := func(k symbols.Kind) []int { return b.TargetsByKind[resolve.TargetKey{In: b.Here, Kind: k}] }
	candidates := ofKind(symbols.SystemKind)
	if len(candidates) == 0 {
		candidates = ofKind(symbols.ServiceKind)
	}
	if len(candidates) == 0 {
		candidates = slices.Concat(ofKind(symbols.StandbyKind), ofKind(symbols.QuorumKind))
	}
	switch {
	case len(candidates) == 1:
		return candidates
	case len(b.MaybeUnparsed) > 0: // a syntax error may hide the system
		b.FailWithoutMessage()
	default:
		b.Report("E060", r.Span, "This requirement does not say which service or system it applies to.").
			Help("Put the name before the measure, such as `require NAME.availability >= 99.9%%`.")
	}
	return nil
}

// defaultMeasure expands `shop >= 99.9%` to `shop.availability >= 99.9%`. It returns any other requirement unchanged.
// The name must be a declared group, service or system, and the limit must be a literal percentage or number of nines.
func (b *Reader) defaultMeasure(r *syntax.Require) *syntax.Require {
	if !inspect.OmitsMeasure(r) {
		return r
	}
	// Only groups, services and systems have a node.
	if sym := b.Here.Lookup(r.Measure.Name.Text); sym == nil || sym.Node == model.None {
		return r
	}
	return rewrite.WithAvailability(r)
}

// readMeasure fills in the measure, bound, window and confidence of q from the comparison m. It reports unknown
// measures, and measures or options that do not apply. It warns if the comparison is always true or looks reversed.
// The argument hasTarget says whether q.Target is valid.
func (b *Reader) readMeasure(q *model.Requirement, m *syntax.Measure, hasTarget bool) {
	q.Measure = b.measureNamed(m.Name)
	q.AtLeast = m.Op == ">="
	if q.Measure == model.RPO {
		b.ReadRPO(q, m, hasTarget)
		return
	}
	if !inspect.IsMeasure(q.Measure) {
		b.reportUnknownMeasure(m)
		return
	}
	if hasTarget && q.Measure.OfData() && !b.checkHoldsData(b.Sys.Targets[q.Target], m.Name) {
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
		b.readMeasureTime(q, m.At)
	}
	b.readBound(q, m.Bound)
	if m.Window != nil {
		b.applyWindow(q, m)
	}
	b.readConfidence(q, m)
	if b.ErrorCount() == errorsBefore {
		b.warnComparison(q, m)
	}
}

// measureNamed returns the measure that name stands for, after replacing a synonym or an old name. It adds a note for
// an old name. The result need not be a known measure.
func (b *Reader) measureNamed(name *syntax.Name) model.Measure {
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
func (b *Reader) checkHoldsData(t model.Target, measure *syntax.Name) bool {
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
func (b *Reader) readMeasureTime(q *model.Requirement, at syntax.Quantity) {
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

// warnComparison warns if the requirement q, which is written as m, is always met or looks reversed.
func (b *Reader) warnComparison(q *model.Requirement, m *syntax.Measure) {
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
	}
}

// reportUnknownMeasure reports that the name in m is not a measure, with help that guesses what the user meant.
func (b *Reader) reportUnknownMeasure(m *syntax.Measure) {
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

// readConfidence sets q.Confidence from the `with` of m, the share of time windows that must meet the SLO. It reports
// `with` on a requirement that has no window, and a share of 0% or 100%.
func (b *Reader) readConfidence(q *model.Requirement, m *syntax.Measure) {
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
		if nodes.IsZeroOrOne(q.Confidence) {
			b.Report("E063", m.Confidence.Extent(), "`with` must be above 0%% and below 100%%.").
				Help("Use a share of windows such as `with 95%%` or `with 99.9%%`.")
		}
	}
}

// readBound sets q.Bound to the limit of a requirement, in the unit of q.Measure. The limit is stored in q.Bound.P even
// if it is not a probability. readBound reports a limit that is negative or has the wrong unit.
//
// A limit on downtime, such as `20m/mo`, is converted to seconds per window, and also sets q.Window.
func (b *Reader) readBound(q *model.Requirement, bound syntax.Quantity) {
	what := "`" + string(q.Measure) + "`"
	switch q.Measure.Unit() {
	case unitSecondsPerYear:
		b.readDowntimeBound(q, bound, what)
	case unitNumber:
		b.readNumberBound(q, bound, what)
	case unitSeconds:
		q.Bound.P = b.limitValue(b.EvalAs(bound, what, units.DurationDim), bound, what)
	case unitPerYear:
		perSecond := b.limitValue(b.EvalAs(bound, what, units.RateDim), bound, what)
		q.Bound.P = perSecond * model.Year
	case unitMoneyPerMonth:
		perSecond := b.limitValue(b.EvalAs(bound, what, units.RateDim), bound, what)
		q.Bound.P = perSecond * model.Month
	default:
		q.Bound.P = b.limitValue(b.EvalAs(bound, what, units.NumberDim), bound, what)
	}
}

// readNumberBound is readBound for a probability or a number of nines. what names the measure in messages.
func (b *Reader) readNumberBound(q *model.Requirement, bound syntax.Quantity, what string) {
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
	q.Bound.P = b.limitValue(got, bound, what)
}

// readDowntimeBound is readBound for a limit on downtime. what names the measure in messages.
func (b *Reader) readDowntimeBound(q *model.Requirement, bound syntax.Quantity, what string) {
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
	if !b.checkNotNegative(got, bound, what) {
		return
	}
	window, _ := units.ParseNumber(cmp.Or(periodOf(bound), "1y")) // eval has already checked it
	q.Window, _ = window.Value.Float64()
	seconds := units.Quantity{Value: new(big.Rat).Mul(got.Value, window.Value), Dim: units.DurationDim}
	q.Bound.P = b.ToFloat(seconds, bound)
}

// limitValue returns got, the value of the limit bound, in base units. It returns 0 if got is invalid, or if it is
// negative or out of range, which it reports.
func (b *Reader) limitValue(got units.Quantity, bound syntax.Quantity, what string) float64 {
	if got.Invalid() || !b.checkNotNegative(got, bound, what) {
		return 0
	}
	return b.ToFloat(got, bound)
}

// checkNotNegative reports whether got, the value of the limit bound, is at least 0. It reports an error if it is not.
func (b *Reader) checkNotNegative(got units.Quantity, bound syntax.Quantity, what string) bool {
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
func (b *Reader) applyWindow(q *model.Requirement, m *syntax.Measure) {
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

// readSurvival returns the failures that a `survives` requirement checks. The result lists components or domains
// (Parts), and says how many of them fail at once (Count). It reports a requirement that is ambiguous or asks for more
// failures than there are parts. It warns about an `except` that has no effect.
func (b *Reader) readSurvival(s *syntax.Survives) *model.Survival {
	b.MarkUsed(s)
	if b.Earlier != nil {
		s = b.withoutLostExceptions(s)
	}
	errorsBefore := b.ErrorCount()
	parts := b.survivalParts(s)
	if s.Except != nil {
		canWarn := parts != nil && b.ErrorCount() == errorsBefore
		parts = b.exceptParts(parts, s.Except, canWarn)
	}
	count := 1
	if s.K != nil {
		count = b.EvalWholeNumber(s.K, "The number after `any`", 1, resolve.MaxParts)
	} else if !s.Any {
		count = len(parts) // without `any`, they all fail at once
	}
	if b.Earlier != nil { // If too few parts are left, they all fail.
		count = min(count, len(parts))
	}
	// Errors in other declarations may have left out parts that `any component` or `any domain` would include.
	isInvalid := func(sym *symbols.Symbol) bool { return !sym.Valid }
	wantsAllOfKind := s.Kind != ""
	incomplete := wantsAllOfKind && (len(b.MaybeUnparsed) > 0 || slices.ContainsFunc(b.Symbols, isInvalid))
	tooFewParts := count > len(parts) || len(parts) == 0
	if b.ErrorCount() == errorsBefore && !incomplete && tooFewParts {
		b.Report("E064", s.Span,
			"This requirement cannot be checked: the number of failures to survive is %d, "+
				"but the number of matching components or domains is %d.", count, len(parts)).
			Help("Ask for fewer failures, or include more components or domains.")
	}
	return &model.Survival{Count: count, Parts: parts}
}

// survivalParts returns the components or domains that s names, before `except` is applied. It reports an error if s
// names something else, or lacks a necessary `any`.
func (b *Reader) survivalParts(s *syntax.Survives) []int {
	if s.Kind != "" {
		return b.allPartsOfKind(s)
	}
	r := b.Resolve(b.SingularRef(s.What))
	if r == nil {
		return nil
	}
	name := inspect.RefText(s.What)
	if !r.NamesParts() {
		b.Report("E022", s.What.Span,
			"`%s` is a %s, but `survives` takes a component or a domain.", name, r.Symbol.Kind).
			Related(b.DeclaredAt(r.Symbol)).
			Help("Name the component or domain that fails, or write `survives any component`.")
		return nil
	}
	// The name of an array needs `any`. The exception is a template: a component that only serves to create replicas,
	// such as pod in `pod x 3`.
	if r.IsMultiple && !s.Any && !r.Symbol.IsTemplate() {
		b.Report("E023", s.What.Span,
			"`%s` is an array of %d, so `survives` must say how many of them fail.", name, r.Count()).
			Related(b.DeclaredAt(r.Symbol)).
			Help("Write `survives any %s` for one at a time, or `survives any %d of %s` for all at once.",
				name, r.Count(), name)
		return nil
	}
	parts := b.ListParts(r, s.What)
	for _, other := range s.Copies { // the same declaration in further copies of a service
		parts = slices.Concat(parts, b.PartsOf(other))
	}
	return parts
}

// allPartsOfKind returns the parts for `survives any component` or `survives any domain`. It reports a missing `any`.
func (b *Reader) allPartsOfKind(s *syntax.Survives) []int {
	if !s.Any {
		b.Report("E064", s.Span, "`survives %s` is missing the word `any`.", s.Kind).
			Help("Write `survives any %s` to check the loss of each one in turn.", s.Kind)
	}
	kinds := map[string]model.PartKind{"component": model.Component, "domain": model.Domain}
	wanted := kinds[s.Kind]
	var parts []int
	for i := range b.Sys.Parts {
		if b.Sys.Parts[i].Kind == wanted {
			parts = append(parts, i)
		}
	}
	b.CountListItems(len(parts), s)
	return parts
}

// exceptParts returns parts without those that are named after `except`. If canWarn is true, it warns about each name
// that removes nothing. It stops warning after the first name that has an error.
func (b *Reader) exceptParts(parts []int, except []*syntax.Ref, canWarn bool) []int {
	errorsBefore := b.ErrorCount()
	listed := map[int]bool{}
	for _, part := range parts {
		listed[part] = true
	}
	excepted := map[int]bool{}
	for _, ref := range except {
		named := b.PartsOf(ref)
		overlaps := slices.ContainsFunc(named, func(part int) bool { return listed[part] })
		if canWarn && b.ErrorCount() == errorsBefore && !overlaps {
			b.Report("W118", ref.Span,
				"`except %s` has no effect: it is not among the failures that this requirement checks.",
				inspect.RefText(ref)).
				Help("Remove it from `except`.")
		}
		for _, part := range named {
			excepted[part] = true
		}
	}
	return slices.DeleteFunc(parts, func(part int) bool { return excepted[part] })
}

// thresholdTargets applies the option `counting outages over` of m. It replaces each of the targets by a copy that
// ignores shorter outages, and returns the indexes of the copies. A copy is added to the system unless it exists.
//
// If the time is invalid or the measure does not support the option, it reports an error and returns targets.
func (b *Reader) thresholdTargets(targets []int, m *syntax.Measure, measure model.Measure) []int {
	over := b.EvalPositive(m.Over, "`counting outages over`", units.DurationDim)
	if over == 0 {
		return targets
	}
	// Ask a placeholder target whether the measure still has a meaning when short outages are ignored.
	if !(&model.Target{Over: over}).Defines(measure) {
		b.Report("E062", m.Over.Extent(),
			"`counting outages over` applies to availability, downtime and outages, but not to `%s`.", measure).
			Help("Put the requirement on a service that ignores short outages, "+
				"such as one with `needs NAME tolerates %s`.", syntax.Written(m.Over))
		return targets
	}
	var list []int
	for _, target := range targets {
		list = append(list, b.longOutagesOf(target, over))
	}
	return list
}

// longOutagesOf returns the index of a copy of a target that counts only the outages that last longer than over
// seconds. It adds the copy to the system unless it exists.
func (b *Reader) longOutagesOf(target int, over float64) int {
	t := b.Sys.Targets[target]
	t.Name = model.Name{Declared: t.Name, Window: diag.SecondsText(over)}.String()
	t.Title = ""
	t.Over = over
	at := slices.IndexFunc(b.Sys.Targets, func(other model.Target) bool { return other.Name == t.Name })
	if at < 0 {
		at = len(b.Sys.Targets)
		b.Sys.Targets = append(b.Sys.Targets, t)
	}
	return at
}

// withoutLostExceptions returns s without the names after `except` that the model no longer has.
func (b *Reader) withoutLostExceptions(s *syntax.Survives) *syntax.Survives {
	kept := *s
	kept.Except = nil
	for _, ref := range s.Except {
		if b.Succeeds(func() { b.PartsOf(ref) }) {
			kept.Except = append(kept.Except, ref)
		}
	}
	return &kept
}
