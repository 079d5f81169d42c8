package judge

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
)

// Settle makes v, a verdict of the engines on sys, undecided if a doubt or the error of an approximation could reverse
// it. It also qualifies its value. Settling a verdict again changes nothing.
func Settle(sys *model.System, basis ErrorBasis, v *model.Verdict) {
	q := v.Requirement
	t := targetOf(sys, q)
	basis.Target = basis.Target.For(q.Measure)
	isByChance := v.Wanted > 0 // The value then does not decide, and each sample has been settled by itself.
	if IsApproximated(sys, v) && !isBetweenCases(t, measureOf(q)) {
		value, known := widenVerdict(basis, *v)
		isReversible := known && v.Status != model.Undecided && !isByChance && couldReverse(*v, value)
		if !known {
			value = t.Qualify(value)
		}
		v.Value = &value
		if isReversible {
			withhold(v, *approximationOf(t, ", which could change the verdict"))
		}
	}
	doubts := Doubts(sys, q, v.Value)
	if t.HasCases() && requestsMatter(sys, q) && (t.CasesChange(q.Measure) || q.Survives != nil || q.IsAboutLoss()) {
		before := *v
		mayPeak := spanPeak(t, basis, v) && v.Status == model.Pass || v.Value != nil && t.PeaksBetweenLoads(v.Value.Measure)
		v.Value = spanned(t, basis, v, func(c *model.Verdict) *model.Value { return c.Value })
		if mayPeak && v.Value.Simplified { // The best case can still show a miss.
			mayPeak = v.Status == model.Pass
		} else if mayPeak {
			mayPeak = couldReverse(before, *v.Value)
		}
		v.LongOutages = spanned(t, basis, v, func(c *model.Verdict) *model.Value { return c.LongOutages })
		if long := v.LongOutages; long != nil && (long.SpansCases() || long.Simplified) {
			v.Remarks = nil // They describe only one case.
		}
		differs := func(c model.Verdict) bool { return c.Status != v.Status }
		hasStatus := func(s model.Status) bool {
			return slices.ContainsFunc(v.InCases, func(c model.Verdict) bool { return c.Status == s })
		}
		isDecided := v.Status != model.Undecided && !isByChance
		if isDecided && (mayPeak || v.InCases == nil || slices.ContainsFunc(v.InCases, differs)) || v.Open && hasStatus(model.Pass) && hasStatus(model.Fail) {
			doubts = append(doubts, disagreementOf(t))
		}
	}
	for _, d := range doubts {
		if d.TooGood && v.Status == model.Pass || d.TooBad && v.Status == model.Fail || d.TooGood && d.TooBad {
			withhold(v, d)
			return
		}
	}
}

// spanPeak allows for the repair times between the cases of t, in those values of v that can peak there. It reports
// whether v.Value is one of them.
func spanPeak(t *model.Target, basis ErrorBasis, v *model.Verdict) bool {
	if v.LongOutages != nil && t.Assumes.Repairs {
		v.LongOutages = new(t.Span(*v.LongOutages, nil))
	}
	isDrill := v.Requirement.Survives != nil // Its faults are given.
	if v.Value == nil || !t.PeaksBetweenCases(v.Value.Measure) || isDrill && !t.Assumes.Tolerates {
		return false
	}
	v.Value = new(t.Span(*v.Value, extremeShares(basis, v)))
	return true
}

// extremeShares returns the best and the worst share of windows or of timely recoveries that the range of the downtime
// allows, by Markov's inequality. It returns nil if the value of v is no such share, or a range is unknown.
func extremeShares(basis ErrorBasis, v *model.Verdict) []model.Value {
	isKnown := true
	rangeOf := func(m model.Measure) model.Estimate {
		value, found := basis.Find(m)
		if found {
			value = Qualified(basis, value)
		}
		isKnown = isKnown && found && !value.Simplified
		if m.NearOne() {
			value = value.Not()
		}
		return value.Bounds()
	}
	var worst float64
	switch q := v.Requirement; {
	case v.Value.Measure == model.Met:
		budget, _ := q.ErrorBudget(&basis.Target)
		worst = rangeOf(model.Unavailability).High / budget
	case v.Value.Measure == model.Recovered && q.Survives == nil:
		late := rangeOf(model.TimeUp).High * model.Year / q.Within // per year
		worst = late / rangeOf(model.Outages).Low
	default:
		return nil
	}
	if !isKnown || math.IsNaN(worst) {
		return nil
	}
	missing := func(share float64) model.Value {
		return model.Value{Measure: v.Value.Measure, Method: model.Exact, Value: 1 - share, Complement: model.Estimate{Value: share}}
	}
	return []model.Value{missing(0), missing(min(1, worst))}
}

// spanned returns one of the values of v, a verdict on t, with bounds that include its cases. It returns nil for nil.
func spanned(t *model.Target, basis ErrorBasis, v *model.Verdict, valueOf func(*model.Verdict) *model.Value) *model.Value {
	if valueOf(v) == nil {
		return nil
	}
	var cases []model.Value
	for _, c := range v.InCases {
		if valueOf(&c) == nil {
			return new(t.Span(*valueOf(v), nil))
		}
		cases = append(cases, *valueOf(&c))
	}
	return new(t.Span(*valueOf(v), withLoadsBetween(basis, *valueOf(v), cases)))
}

// widenVerdict returns the value of v with the error of the approximation, and whether that error is known.
func widenVerdict(basis ErrorBasis, v model.Verdict) (_ model.Value, known bool) {
	q := v.Requirement
	t := &basis.Target
	if q.Survives != nil { // The number of drills is given.
		t.Error.Added.Outages = 0
		t.Error.Omitted.Outages = 0
	}
	budget, _ := q.ErrorBudget(t)
	value, known := basis.Widen(*v.Value, budget)
	if v.Status == model.Pass && !known && t.Approximates(value.Measure) {
		if worst, isBounded := basis.WidenToWorst(value, q); isBounded && !couldReverse(v, worst) {
			return worst, true
		}
	}
	return value, known
}

// IsApproximated reports whether an approximation of the compiler can change the value of v.
func IsApproximated(sys *model.System, v *model.Verdict) bool {
	return v.Value != nil && canChange(sys, targetOf(sys, v.Requirement), v.Requirement)
}

// LacksBasis reports whether Settle needs the steady-state results of the target to bound the error of the verdict
// v. For example, a bound on a share of the outages needs the rate of all outages.
func LacksBasis(sys *model.System, basis ErrorBasis, v model.Verdict) bool {
	q := v.Requirement
	t := &sys.Targets[q.Target]
	if v.Value != nil && t.PeaksBetweenLoads(v.Value.Measure) {
		return true // see withLoadsBetween
	}
	hasBoundedMean := t.Error.Known || t.Approximated && !t.Approximates(model.Unavailability)
	if v.Status == model.Undecided || !hasBoundedMean || q.Survives != nil {
		return false
	}
	_, hasOutages := basis.Find(model.Outages)
	Settle(sys, basis, &v)
	return v.Status == model.Undecided && v.Value != nil && (v.Value.Simplified || v.Value.Shifted != nil && !hasOutages)
}

// withhold makes v undecided because of d.
func withhold(v *model.Verdict, d Doubt) {
	old := *v
	*v = model.Verdict{Requirement: old.Requirement, Status: model.Undecided, Reason: d.Reason, Help: d.Help}
	v.NeverUp = old.NeverUp
	v.InCases = old.InCases
	v.Withheld = cmp.Or(old.Withheld, &old)
	if !d.Voids {
		v.Value = old.Value
		v.OverLife = old.OverLife
	}
}

// DoubtOfFix returns why v, a verdict that an edited model meets a requirement, would be withheld, or nil if the edit is
// enough. Its value may be nil.
func DoubtOfFix(edited *model.System, basis ErrorBasis, v model.Verdict) *Doubt {
	Settle(edited, basis, &v)
	if v.Status == model.Pass {
		return nil
	}
	return &Doubt{Reason: v.Reason, Help: v.Help}
}

// SeemsReached reports whether the result of a plan meets its goal, even if that result is in doubt.
func SeemsReached(p *model.Plan) bool { return p.Reached || p.Undecided != "" }
