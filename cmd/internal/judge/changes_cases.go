package judge

import (
	"nines/model"
)

// This file compares two versions of a target case by case. An input that both leave open is the same in both, so their
// ranges say little about the change.

// A CaseEffect holds the results of a target in two versions that are compiled with the same assumptions.
type CaseEffect struct {
	Before, After model.Result
	Paired        func(model.Measure) *Difference // see Compare
}

// Comparison holds the two values of a measure with their paired difference, which may be nil.
type Comparison struct {
	Before, After model.Value
	Paired        *Difference
}

// CompareCases returns the values of the measure m in each of some cases. It returns nil if one lacks them.
func CompareCases(cases []CaseEffect, m model.Measure) (all []Comparison) {
	for _, c := range cases {
		before, wasKnown := c.Before.Find(m)
		after, isKnown := c.After.Find(m)
		if !wasKnown || !isKnown || BelongsInLife(&c.Before, m) || BelongsInLife(&c.After, m) {
			return nil
		}
		all = append(all, Comparison{Before: withOwnError(c.Before, before), After: withOwnError(c.After, after), Paired: c.Paired(m)})
	}
	return all
}

// withOwnError returns v, a value of r, with the part of its error that no case shows.
func withOwnError(r model.Result, v model.Value) model.Value {
	r.Target = r.Target.For(v.Measure)
	if !r.Target.Approximated || !v.Measure.DependsOnRequests() {
		return v
	}
	return widened(ErrorBasis{Result: r}, v)
}

// DifferenceInCases returns the difference in the first of some cases, with bounds that hold for all of them.
func DifferenceInCases(cases []Comparison) *Difference {
	first := Compare(cases[0].Before, cases[0].After, cases[0].Paired)
	all := first.Difference
	for _, c := range cases[1:] {
		other := Compare(c.Before, c.After, c.Paired)
		all.Low = min(all.Low, other.Low)
		all.High = max(all.High, other.High)
		all.Precise = all.Precise && other.Precise && other.Trend == first.Trend
	}
	return &all
}
