package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file finds the likely ranges of measures other than the downtime, by solving the model for each sample.

// A rangedValue is a value of a service that needs a likely range.
type rangedValue struct {
	service string
	model.Value
}

// in returns the value in each sample, or its complement if quantity.NeedsComplement. It returns nil unless all are precise.
func (v rangedValue) in(all samples) (values []float64) {
	for _, r := range all.of(v.service) {
		found, known := r.Find(v.Measure)
		if !known || quantity.Loose(found) || !quantity.Finite(found.Value) {
			return nil
		}
		if quantity.NeedsComplement(v.Value) {
			found = found.Not()
		}
		values = append(values, found.Value)
	}
	return values
}

// A rangeSampling solves the first of uncertainty.Choices.
type rangeSampling struct {
	full  sampler // for as many as possible
	rough sampler // for uncertainty.FewestPoints, if full gives no range
	most  int     // the most samples that the caller can afford
}

// monotonicSteps are the quantiles at which a single param must have an effect in one direction.
var monotonicSteps = []float64{0.001, uncertainty.Low, 0.2, 0.35, 0.5, 0.65, 0.8, uncertainty.High, 0.999}

// run returns the likely range of each wanted value, which q asks for. The ranges are those of rangedValue.in, and nil where
// that is. used is the number of samples, or 0 if the ranges needed no sampling.
func (s rangeSampling) run(ctx context.Context, q Question, wanted []rangedValue) (ranges []*model.Range, used int, err error) {
	params := uncertainty.Params(s.full.System)
	if len(params) == 1 && s.most >= len(monotonicSteps) {
		if ranges := s.rough.monotonicRanges(ctx, params[0], q, wanted); ranges != nil {
			return ranges, 0, nil
		}
	}
	if s.most < uncertainty.FewestPoints {
		return nil, 0, errSlow
	}
	choices := uncertainty.Choices(params)
	all, err := s.full.solve(ctx, q, choices[:min(len(choices), s.most)])
	isKnown := func(v rangedValue) bool { return v.in(all) != nil }
	if choices != nil && (err != nil || !slices.ContainsFunc(wanted, isKnown)) {
		all, err = s.rough.solve(ctx, q, choices[:uncertainty.FewestPoints])
	}
	if err != nil {
		return nil, 0, err
	}
	ranges = make([]*model.Range, len(wanted))
	for i, v := range wanted {
		if values := v.in(all); values != nil {
			ranges[i] = uncertainty.RangeOf(values)
		}
	}
	return ranges, len(all), nil
}

// monotonicRanges is rangeSampling.run for a single param. If its effect has one direction, the ends of its range are those
// of a value. It returns nil unless that holds for all values.
func (s sampler) monotonicRanges(ctx context.Context, param string, q Question, wanted []rangedValue) (ranges []*model.Range) {
	var steps []uncertainty.Choice
	for _, quantile := range monotonicSteps {
		steps = append(steps, uncertainty.Choice{param: quantile})
	}
	all, err := s.solve(ctx, q, steps)
	for _, v := range wanted {
		values := v.in(all)
		if err != nil || values == nil {
			return nil
		}
		if values[0] > values[len(values)-1] {
			slices.Reverse(values)
		}
		if !slices.IsSorted(values) {
			return nil
		}
		ranges = append(ranges, &model.Range{Low: values[1], High: values[len(values)-2]})
	}
	return ranges
}
