package analyze

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// FocusRanges is like Ranges for the measure that x explains. The result has only that value, and its Sensitivity is in
// terms of it. If quantity.NeedsComplement, the Range and the Sensitivity are those of the complement.
// Its Note is "" unless the Range is sampled.
// It is nil unless the solver has a precise value for every sample, in half of the remaining time.
func (a *Analyzer) FocusRanges(whole context.Context, x *judge.Focused) (*model.Result, error) {
	ctx, cancel := answer.HalfTime(whole)
	defer cancel()
	v, known := x.Measured()
	if !known || v.Method == model.Simulated || x.Focus.Over > 0 {
		return nil, nil
	}
	s := sampler{Analyzer: a, names: []string{x.Target.Name}, patient: true}
	wanted := rangedValue{service: x.Target.Name, Value: v}
	q := Question{Targets: s.names, Measures: []model.Measure{v.Measure}, At: v.At}

	r := &model.Result{Target: x.Target}
	params := uncertainty.Params(a.System)
	for _, param := range params {
		atEnds, err := s.solve(ctx, q, []uncertainty.Choice{{param: uncertainty.Low}, {param: uncertainty.High}})
		ends := wanted.in(atEnds)
		if err != nil || ends == nil {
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

	hasty := s
	hasty.patient = false
	ranges, samples, err := rangeSampling{full: hasty, rough: s, most: uncertainty.Points}.run(ctx, q, []rangedValue{wanted})
	if err != nil || ranges[0] == nil {
		return nil, whole.Err()
	}
	v.Range = ranges[0]
	v.ComplementRange = nil
	switch samples {
	case uncertainty.Points:
		v.Note = "the combined range is estimated by sampling"
	case uncertainty.FewestPoints:
		v.Note = "the combined range is a rough estimate"
	default:
		v.Note = ""
	}
	r.Values = []model.Value{v}
	return r, nil
}

// HasUncertainLimit reports whether a param with a range changes a threshold on the measure m of a service, or the
// period that it refers to. For the unavailability, any SLO counts.
func (a *Analyzer) HasUncertainLimit(ctx context.Context, service string, m model.Measure) bool {
	limits := func(sys *model.System) (numbers []float64) {
		for _, q := range sys.Requirements {
			if sys.Targets[q.Target].Name == service && (q.Measure == m || m == model.Unavailability && judge.IsSLO(sys, &q)) {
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
