package report

import (
	"fmt"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// verified is what the simulation of eval --verify says of one measure.
type verified struct {
	Measure   model.Measure `json:"measure" schema:"measure"`
	Simulated value         `json:"simulated"`
	Agrees    bool          `json:"agrees"`
	Seen      bool          `json:"seen"` // false where nothing of what it counts was seen, and the interval is of one side
}

func (v verified) word() string {
	switch {
	case !v.Agrees:
		return "DISAGREE"
	case !v.Seen:
		return "not seen"
	}
	return "agree"
}

// Verify compares the results with those of a simulation, whose Error is set. Of measures that follow from each other
// it compares one. It replaces an earlier verification.
func (r *Report) Verify(simulated []model.Result, s *Simulation) {
	r.beforeVerification = r.resultSimulation()
	r.SetSimulation(s)
	for _, other := range simulated {
		res := r.ResultOf(other.Target.Name)
		if res == nil {
			continue
		}
		res.Verified = nil
		for _, v := range res.Measures.where(value.finite).values() {
			if s, ok := other.Find(v.Measure); ok && v.Measure.Verified() && s.At == v.At && s.Bounded {
				agrees := overlap(v, s) && (!v.Measure.NearOne() || overlap(v.Not(), s.Not()))
				sign, _ := quantity.Bound(s)
				res.Verified = append(res.Verified, verified{v.Measure, newValue(s), agrees, sign == ""})
			}
		}
	}
}

// overlap reports whether a value, or its bounds, overlaps the interval of s, allowing for rounding.
func overlap(v, s model.Value) bool {
	const rounding = 1e-9
	low, high := v.Value, v.Value
	if v.Bounded {
		low, high = min(low, v.Low), max(high, v.High)
	}
	return low <= s.High*(1+rounding) && high >= s.Low*(1-rounding)
}

// Disagreements counts the figures that Verify found to disagree, and how many of them are approximations.
func (r *Report) Disagreements() (all, approximate int) {
	for _, res := range r.Results {
		for _, v := range lists.Filter(res.Verified, func(v verified) bool { return !v.Agrees }) {
			if all++; res.Measures[v.Measure].Method == model.Approximate {
				approximate++
			}
		}
	}
	return all, approximate
}

// verified has a table for each result that was verified.
func (r *Report) verified() (all []table) {
	for _, res := range r.Results {
		t := table{caption: []string{res.label() + ": cross-check by simulation"}, head: []string{"MEASURE", "CALCULATED", "SIMULATED", ""}}
		for _, v := range res.Verified {
			t.rows = append(t.rows, []string{string(v.Measure), res.Measures.text(v.Measure), Measures{v.Measure: v.Simulated}.text(v.Measure), v.word()})
		}
		if len(t.rows) > 0 {
			all = append(all, t)
		}
	}
	if v := r.verification(); v != nil {
		text := fmt.Sprintf("The cross-check simulated %d runs (%s events, seed %d). Its intervals all hold together with %g %% confidence.",
			v.Runs, quantity.Number(float64(v.Events)), v.Seed, 100*(1-v.Error))
		all = append(all, table{after: []string{text}})
	}
	return all
}
