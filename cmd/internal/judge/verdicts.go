package judge

import (
	"cmp"
	"slices"

	"nines/model"
)

// Settle makes v, a verdict of the engines on sys, undecided if a doubt, the error of an approximation, a case or another
// reading could reverse it. It also qualifies its values. Settling a verdict again changes nothing.
//
// A verdict that lacks its InCases, InReadings or Basis is not trusted.
func Settle(sys *model.System, v *model.Verdict) {
	q := v.Requirement
	t := targetOf(sys, q)
	basis := ErrorBasis{Result: *cmp.Or(v.Basis, &model.Result{})}
	basis.Target = *t
	basis.Budget, _ = q.ErrorBudget(t)
	// With a wanted chance, the value does not decide, and each sample has been settled by itself.
	isByValue := v.Status != model.Undecided && v.Wanted == 0

	if IsApproximated(sys, v) && !isBetweenCases(t, measureOf(q)) {
		value, known := widenVerdict(basis, *v)
		isReversible := known && isByValue && couldReverse(*v, value)
		if !known {
			value = t.Qualify(value)
		}
		v.Value = &value
		if isReversible {
			isByValue = false
			withhold(v, *approximationOf(t, ", which could change the verdict"))
		}
	}
	casesDiffer := false
	if CasesMatter(sys, q) {
		own := *v
		spanCases(basis, v)
		casesDiffer = isByValue && !holdsInCases(own, v.Value) || v.Open && CasesContradict(v.InCases)
	} else if v.LongOutages != nil {
		v.LongOutages = new(Qualified(basis, *v.LongOutages))
	}
	doubts := Doubts(sys, q, v.Value)
	if casesDiffer {
		doubts = append(doubts, disagreementOf(t))
	}
	if d := otherReading(sys, v); isByValue && d != nil {
		doubts = append(doubts, *d)
	}
	for _, d := range doubts {
		if d.TooGood && v.Status == model.Pass || d.TooBad && v.Status == model.Fail || d.TooGood && d.TooBad {
			withhold(v, d)
			break
		}
	}
	if v.Status == model.Undecided && v.Value != nil && v.Value.Usual != nil { // One number would seem to decide it.
		v.Value = new(*v.Value)
		v.Value.Usual = nil
	}
}

// CasesMatter reports whether the target of q has cases that can change the verdict on q.
func CasesMatter(sys *model.System, q *model.Requirement) bool {
	t := targetOf(sys, q)
	return t.HasCases() && requestsMatter(sys, q) && (t.CasesChange(q.Measure) || q.Survives != nil || q.IsAboutLoss())
}

// IsOpen reports whether a verdict on q depends on the cases or the other readings of sys.
func IsOpen(sys *model.System, q *model.Requirement) bool {
	return CasesMatter(sys, q) || len(sys.ReadingsOf(q)) > 0
}

// NeedsBasis reports whether the error of the value of v depends on the steady state of its target. For example, a bound on
// a share of the outages needs the rate of all outages.
func NeedsBasis(sys *model.System, v *model.Verdict) bool {
	if !IsApproximated(sys, v) || v.Requirement.Survives != nil {
		return false
	}
	t := targetOf(sys, v.Requirement)
	m := v.Value.Measure
	isMean := CanonicalMeasure(m) == model.Unavailability || m == model.Answered || IsMoney(m)
	hasBoundedError := !t.HasOnlyCases() && (t.Error.Known || !t.Approximates(model.Unavailability))
	return hasBoundedError && !isMean || t.PeaksBetweenLoads(m) || t.PeaksBetweenCases(m)
}

// spanCases gives the values of v the range of its cases.
func spanCases(basis ErrorBasis, v *model.Verdict) {
	inCases := func(valueOf func(model.Verdict) *model.Value) (values []model.Value) {
		for _, c := range v.InCases {
			if valueOf(c) == nil {
				return nil
			}
			values = append(values, *valueOf(c))
		}
		return values
	}
	if v.Value != nil && v.OverLife && basis.Target.Assumes.LongRunOnly {
		v.Value = new(basis.Target.Span(*v.Value, extremesOf(*v.Value)))
	} else if v.Value != nil {
		v.Value = new(spanned(basis, v.Requirement, *v.Value, inCases(func(c model.Verdict) *model.Value { return c.Value })))
	}
	if v.LongOutages == nil {
		return
	}
	var long []model.Value
	if !basis.Target.Assumes.Repairs { // Otherwise they peak if a repair takes about as long as the limit.
		long = inCases(func(c model.Verdict) *model.Value { return c.LongOutages })
	}
	v.LongOutages = new(spanned(basis, v.Requirement, *v.LongOutages, long))
	if v.LongOutages.SpansCases() || v.LongOutages.Simplified {
		v.Remarks = nil // They describe only one case.
	}
}

// holdsInCases reports whether all cases of v have its status, and the range of its value excludes the limit.
func holdsInCases(v model.Verdict, spanned *model.Value) bool {
	differs := func(c model.Verdict) bool { return c.Status != v.Status }
	reachesLimit := spanned != nil && !spanned.Simplified && couldReverse(v, *spanned)
	return v.InCases != nil && !slices.ContainsFunc(v.InCases, differs) && !reachesLimit
}

// CasesContradict reports whether one case meets the requirement and another misses it.
func CasesContradict(cases []model.Verdict) bool {
	has := func(s model.Status) bool {
		return slices.ContainsFunc(cases, func(c model.Verdict) bool { return c.Status == s })
	}
	return has(model.Pass) && has(model.Fail)
}

// widenVerdict returns the value of v with the error of the approximation, and whether that error is known.
func widenVerdict(basis ErrorBasis, v model.Verdict) (_ model.Value, known bool) {
	q := v.Requirement
	t := &basis.Target
	if q.Survives != nil { // The number of drills is given.
		t.Error.Added.Outages = 0
		t.Error.Omitted.Outages = 0
	}
	value, known := basis.Widen(*v.Value, basis.Budget)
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

// withhold makes v undecided because of d.
func withhold(v *model.Verdict, d Doubt) {
	old := *v
	*v = model.Verdict{Requirement: old.Requirement, Status: model.Undecided, Reason: d.Reason, Help: d.Help}
	v.NeverUp = old.NeverUp
	v.InCases = old.InCases
	v.Basis = old.Basis
	v.Withheld = cmp.Or(old.Withheld, &old)
	if !d.Voids {
		v.Value = old.Value
		v.OverLife = old.OverLife
	}
}

// DoubtOfFix returns why v, a verdict that an edited model meets a requirement, would be withheld, or nil if the edit is
// enough. Its value may be nil.
func DoubtOfFix(edited *model.System, v model.Verdict) *Doubt {
	Settle(edited, &v)
	if v.Status == model.Pass {
		return nil
	}
	return &Doubt{Reason: v.Reason, Help: v.Help}
}

// SeemsReached reports whether the result of a plan meets its goal, even if that result is in doubt.
func SeemsReached(p *model.Plan) bool { return p.Reached || p.Undecided != "" }
