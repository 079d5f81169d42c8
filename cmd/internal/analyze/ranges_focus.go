package analyze

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// FocusRanges is like Ranges for the measure that x explains. The result has only that value, and its Sensitivity is in
// terms of it. If quantity.NeedsComplement, the Range and the Sensitivity are those of the complement.
// Its Note is "" unless the Range is sampled.
// It is nil unless the solver has a precise value for every sample, in half of the remaining time.
func (a *Analyzer) FocusRanges(whole context.Context, x *summary.Focused) (*model.Result, error) {
	ctx, cancel := answer.HalfTime(whole)
	defer cancel()
	v, known := x.Measured()
	if !known || v.Method == model.Simulated || x.Focus.Over > 0 {
		return nil, nil
	}
	name := x.Target.Name
	s := sampler{Analyzer: a, names: []string{name}, patient: true}
	sample := func(s sampler, choices ...uncertainty.Choice) (values []float64, err error) {
		all, err := s.solve(ctx, Question{Targets: s.names, Measures: []model.Measure{v.Measure}, At: v.At}, choices)
		if err != nil {
			return nil, err
		}
		for _, r := range all.of(name) {
			found, known := r.Find(v.Measure)
			if !known || quantity.Loose(found) || !quantity.Finite(found.Value) {
				return nil, errors.New("a sample has no precise value")
			}
			if quantity.NeedsComplement(v) {
				found = found.Not()
			}
			values = append(values, found.Value)
		}
		return values, nil
	}

	r := &model.Result{Target: x.Target}
	params := uncertainty.Params(a.System)
	for _, param := range params {
		ends, err := sample(s, uncertainty.Choice{param: uncertainty.Low}, uncertainty.Choice{param: uncertainty.High})
		if err != nil {
			return nil, whole.Err()
		}
		if !quantity.Same(ends[0], ends[1]) {
			i := slices.IndexFunc(a.System.Params, func(p model.Param) bool { return p.Declared == param })
			r.Sensitivity = append(r.Sensitivity, model.Sensitivity{Param: a.System.Params[i], Low: ends[0], High: ends[1]})
		}
	}
	slices.SortStableFunc(r.Sensitivity, func(p, q model.Sensitivity) int {
		return cmp.Compare(math.Abs(q.High-q.Low), math.Abs(p.High-p.Low))
	})

	if len(params) == 1 { // If its effect has one direction, the ends of its range are those of the result.
		var steps []uncertainty.Choice
		for _, quantile := range []float64{0.001, uncertainty.Low, 0.2, 0.35, 0.5, 0.65, 0.8, uncertainty.High, 0.999} {
			steps = append(steps, uncertainty.Choice{params[0]: quantile})
		}
		values, err := sample(s, steps...)
		if err == nil && values[0] > values[len(values)-1] {
			slices.Reverse(values)
		}
		if err == nil && slices.IsSorted(values) {
			v.Note = ""
			v.Range = &model.Range{Low: values[1], High: values[len(values)-2]}
			r.Values = []model.Value{v}
			return r, nil
		}
	}
	choices := uncertainty.Choices(params)
	hasty := s
	hasty.patient = false
	v.Note = "the combined range is estimated by sampling"
	values, err := sample(hasty, choices...)
	if err != nil && choices != nil {
		v.Note = "the combined range is a rough estimate"
		values, err = sample(s, choices[:uncertainty.FewestPoints]...)
	}
	if err != nil {
		return nil, whole.Err()
	}
	v.Range = uncertainty.RangeOf(values)
	r.Values = []model.Value{v}
	return r, nil
}

// HasUncertainLimit reports whether a param with a range changes a threshold on the measure m of a service, or the
// period that it refers to. For the unavailability, any SLO counts.
func (a *Analyzer) HasUncertainLimit(ctx context.Context, service string, m model.Measure) bool {
	limits := func(sys *model.System) (numbers []float64) {
		for _, q := range sys.Requirements {
			if sys.Targets[q.Target].Name == service && (q.Measure == m || m == model.Unavailability && summary.IsSLO(sys, &q)) {
				numbers = append(numbers, q.Bound.P, q.Bound.Q, q.Window)
				if m.TakesTime() {
					numbers = append(numbers, cmp.Or(q.At, sys.Mission))
				}
			}
		}
		return numbers
	}
	written := limits(a.System)
	if written == nil {
		return false
	}
	for _, param := range uncertainty.Params(a.System) {
		for _, quantile := range []float64{uncertainty.Low, uncertainty.High} {
			variant := a.Variant
			variant.Quantiles = uncertainty.Choice{param: quantile}
			if sys := a.Compile(ctx, variant).System; sys != nil && !slices.Equal(limits(sys), written) {
				return true
			}
		}
	}
	return false
}
