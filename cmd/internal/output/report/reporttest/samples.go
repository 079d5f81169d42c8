package reporttest

import (
	"math"
	"math/big"

	"nines/model"
)

// WithComplement returns v with its complement filled in, if its measure has one.
func WithComplement(v model.Value) model.Value {
	if v.Measure.NearOne() {
		v.Complement = model.Estimate{Value: 1 - v.Value, Low: 1 - v.High, High: 1 - v.Low}
	}
	return v
}

// Values converts numbers to values with the given method, in the order of model.Measures.
func Values(method model.Method, of map[model.Measure]float64) []model.Value {
	var list []model.Value
	for _, m := range model.Measures() {
		x, ok := of[m]
		if !ok {
			continue
		}
		v := model.Value{Measure: m, Value: x, Method: method}
		if m.TakesTime() {
			v.At = model.Year
		}
		list = append(list, WithComplement(v))
	}
	return list
}

// Result returns the exact result of a service with the unavailability u, and with an MTTF in seconds.
func Result(name string, u, mttf float64) model.Result {
	return model.Result{
		Target: model.Target{Name: name, Kind: model.ServiceTarget},
		Values: Values(model.Exact, map[model.Measure]float64{
			model.Availability:   1 - u,
			model.Unavailability: u,
			model.Nines:          -math.Log10(u),
			model.Downtime:       u * model.Year,
			model.MTTF:           mttf,
		}),
	}
}

// Hostile is a name that needs escaping in every format.
const Hostile = "a\x1b[31m<b>|`x`\n::error::]]>,%"

// Shop returns the system that Verdicts and Warning are about.
func Shop() *model.System {
	return &model.System{
		Title:   Hostile,
		Targets: []model.Target{{Name: "shop", Kind: model.SystemTarget}},
		Nodes:   []model.Node{{Kind: model.Series}},
		Params:  []model.Param{{Name: "pods", Value: 2}},
	}
}

// at returns a position in the file of Shop.
func at(line int) model.Pos {
	return model.Pos{File: "dir of/" + Hostile + ".nines", Line: line, Column: 3, EndLine: line, EndColumn: 20}
}

// Warning returns a warning with the given code.
func Warning(code string) model.Diagnostic {
	return model.Diagnostic{
		Severity: model.Warning,
		Code:     code,
		Summary:  "counted twice " + Hostile,
		Pos:      at(9),
		Help:     "say it once",
	}
}

// Verdicts returns eight verdicts of every kind.
func Verdicts() []model.Verdict {
	exact := func(m model.Measure, x float64) *model.Value {
		return &model.Value{Measure: m, Value: x, Method: model.Exact}
	}
	without := func(u float64) *model.Value {
		v := model.Share(model.Availability, model.ProbOf(u).Not())
		return &v
	}
	seen := &model.Value{
		Measure:    model.MTTF,
		Value:      80 * 86400,
		Low:        75 * 86400,
		High:       85 * 86400,
		Bounded:    true,
		Method:     model.Simulated,
		Confidence: 0.998,
		Runs:       500,
	}
	met := WithComplement(model.Value{
		Measure: model.Met,
		Value:   0.6,
		Low:     0.3,
		High:    0.9,
		Bounded: true,
		Method:  model.Approximate,
		Note:    "bounds",
	})
	copied := &model.Improvement{
		Subject:        model.Event{Name: Hostile, Cause: model.ComponentCause},
		Parts:          1,
		Change:         model.OneMore,
		Where:          "zone[2]",
		Unavailability: 1e-6,
		Saved:          1e4,
	}
	return []model.Verdict{
		{
			Requirement: &model.Requirement{
				Text:    "require shop.availability >= 99.99%",
				Measure: model.Availability,
				AtLeast: true,
				Bound:   model.Prob{P: 0.9999, Q: 1e-4},
				Pos:     at(1),
			},
			Status: model.Fail,
			Value:  without(2e-4),
			Remedy: copied,
			Enough: true,
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.availability >= 1e-18",
				Measure: model.Availability,
				AtLeast: true,
				Bound:   model.Prob{P: 1, Q: 1.0000001e-18},
				Pos:     at(2),
			},
			Status: model.Pass,
			Value:  without(1e-18),
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.mttf >= 90d",
				Measure: model.MTTF,
				AtLeast: true,
				Bound:   model.Prob{P: 90 * 86400},
				Pos:     at(3),
			},
			Status: model.Fail,
			Value:  seen,
			Remedy: copied,
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.mttf >= 1d",
				Measure: model.MTTF,
				AtLeast: true,
				Bound:   model.Prob{P: 86400},
				Pos:     at(4),
			},
			Status: model.Pass,
			Value:  exact(model.MTTF, math.Inf(1)),
		},
		{
			Requirement: &model.Requirement{
				Text:       "require shop.downtime <= 20m/mo with 95%",
				Measure:    model.Downtime,
				Bound:      model.Prob{P: 1200},
				Window:     model.Year / 12,
				Confidence: model.ProbOf(0.95),
				Pos:        at(5),
			},
			Status: model.Undecided,
			Reason: Hostile,
			Value:  &met,
		},
		{
			Requirement: &model.Requirement{
				Text:     "require shop survives any zone",
				Survives: &model.Survival{Count: 1},
				Pos:      at(6),
			},
			Status: model.Fail,
			Broken: [][]string{{"zone[1]", Hostile}, {"zone[2]"}},
			Ways:   big.NewInt(2),
		},
		{
			Requirement: &model.Requirement{
				Text:     "require shop survives any lb",
				Survives: &model.Survival{Count: 1},
				Pos:      at(7),
			},
			Status: model.Pass,
		},
		{
			Requirement: &model.Requirement{
				Text:    "require shop.outages <= 6/y",
				Measure: model.Outages,
				Bound:   model.Prob{P: 6},
				Pos:     at(8),
			},
			Status: model.Undecided,
			Reason: "it has no dynamics",
		},
	}
}
