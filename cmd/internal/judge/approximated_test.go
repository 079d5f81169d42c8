package judge

import (
	"maps"
	"math"
	"testing"

	"nines/model"
)

// TestQualifiedByCases follows "The cases of other shortcuts" in model/METHODS.md.
func TestQualifiedByCases(t *testing.T) {
	const y = model.Year
	missing := math.NaN()
	pessimistic := twoReadings
	pessimistic.Pessimistic = true
	pessimistic.Error.Known = false
	inexact := twoReadings
	inexact.Error.Omitted.Requests = 0.005
	down, sameDown := [3]float64{0.01, 0.02, 0.03}, [3]float64{0.02, 0.02, 0.02}

	for _, c := range []struct {
		name    string
		target  model.Target
		measure model.Measure
		values  [3]float64
		others  inCases
		want    span
	}{
		{"between the cases", twoReadings, model.Outages, [3]float64{6, 5, 4}, nil, span{4, 6}},
		{"each case has its error", inexact, model.Unavailability, down, nil, span{0.01, 0.035}},
		{"its own worst case", pessimistic, model.Unavailability, [3]float64{0.01, 0.02, 0.02}, nil, span{0.01, 0.02}},
		{"failures can shorten the mean outage", pessimistic, model.MeanOutage, [3]float64{60, 50, 50}, nil, unknown},
		{"peak between repair times", tolerated, model.Outages, [3]float64{4, 5, 6}, nil, unknown},

		{"missing in equal cases", twoReadings, model.MTTF, [3]float64{missing, y, missing},
			inCases{model.Unavailability: sameDown, model.Outages: {5, 5, 5}}, span{y, y}},
		{"missing in equal cases, with a peak between", tolerated, model.MTTF, [3]float64{missing, y, missing},
			inCases{model.Unavailability: sameDown, model.Outages: {5, 5, 5}}, unknown},
		{"missing in cases with other outages", twoReadings, model.MTTF, [3]float64{missing, y, missing},
			inCases{model.Unavailability: sameDown, model.Outages: {5, 5, 6}}, unknown},
		{"missing in cases with other downtime", twoReadings, model.MTTF, [3]float64{missing, y, missing},
			inCases{model.Unavailability: down, model.Outages: {5, 5, 5}}, unknown},
		{"missing in cases without a count", twoReadings, model.MTTF, [3]float64{missing, y, missing},
			inCases{model.Unavailability: sameDown, model.Outages: {missing, 0, missing}}, unknown},

		// See timeUp for the 2 % of the time and the 2 outages a year.
		{"no negative count", assumedLoad, model.Outages, [3]float64{1, 2, 3}, inCases{model.TimeUp: timeUp}, span{0, 5}},
		{"failures in half a year", assumedLoad, model.Failures, [3]float64{4, 5, 6}, inCases{model.TimeUp: timeUp}, span{3, 7}},
		{"complete outages in all 3 % down", assumedLoad, model.CompleteOutages, [3]float64{4, 5, 6},
			inCases{model.TimeUp: timeUp}, span{1, 9}},
		{"degraded", assumedLoad, model.Degraded, [3]float64{0.1, 0.2, 0.3}, inCases{model.TimeUp: timeUp}, span{0.08, 0.32}},
		{"at most always degraded", assumedLoad, model.Degraded, [3]float64{0.99, 0.9, 0.8}, inCases{model.TimeUp: timeUp}, span{0.78, 1}},
		{"mtbf", assumedLoad, model.MTBF, [3]float64{y / 4, y / 5, y / 6}, inCases{model.TimeUp: timeUp}, span{y / 8, y / 2}},
		{"all outages may be hidden", assumedLoad, model.MTBF, [3]float64{y, y / 2, y / 3},
			inCases{model.TimeUp: timeUp}, span{y / 5, math.Inf(1)}},
		{"mean uptime, with 9.7 to 9.9 outages", assumedLoad, model.MeanUp, [3]float64{y / 10, y / 10, y / 10},
			inCases{model.TimeUp: timeUp}, span{0.97 * y / 11.9, 0.99 * y / 7.7}},
		{"mean outage, with 10 to 30 outages", assumedLoad, model.MeanOutage, [3]float64{y / 1000, y / 1000, y / 1000},
			inCases{model.TimeUp: timeUp}, span{0.01 * y / 32, 0.03 * y / 8}},
		{"a case has no outages", assumedLoad, model.MeanOutage, [3]float64{0, 60, 60}, inCases{model.TimeUp: {1, 0.99, 0.98}}, unknown},
		{"a case lacks the time up", assumedLoad, model.Outages, [3]float64{4, 5, 6},
			inCases{model.TimeUp: {missing, 0.98, 0.97}}, unknown},
		{"load never delays the first outage", assumedLoad, model.MTTF, [3]float64{3 * y, 2 * y, y}, nil, span{y, 3 * y}},
		{"the load changes nothing", assumedLoad, model.Outages, [3]float64{5, 5, 5}, inCases{model.Unavailability: sameDown}, span{5, 5}},
	} {
		values := inCases{c.measure: c.values}
		maps.Copy(values, c.others)
		basis := values.basis(c.target)
		v, _ := basis.Find(c.measure)
		if got := Qualified(basis, v); !c.want.isRangeOf(got) {
			t.Errorf("%s: got %+v, want the range %v", c.name, got, c.want)
		}
	}
}

func TestOverstatesLoad(t *testing.T) {
	for _, c := range []struct {
		target model.Target
		want   bool
	}{
		{model.Target{Approximation: model.SimplifiedRequests, Pessimistic: true}, true},
		{model.Target{Approximation: model.SimplifiedRequests}, false},
		{model.Target{Approximation: model.SharedWait, Pessimistic: true}, false},
		{assumedLoad, true},
		{assuming(model.Assumption{Why: model.MissingLoad, Loads: true}), false},
	} {
		if got := OverstatesLoad(c.target); got != c.want {
			t.Errorf("%+v: got %v", c.target, got)
		}
	}
}

// TestSourceOfDisagreement checks which cases come from a shortcut of nines, and which from a gap in the model.
func TestSourceOfDisagreement(t *testing.T) {
	for target, want := range map[*model.Target]bool{&assumedRepair: false, &twoReadings: false, &assumedLoad: true} {
		if d := disagreementOf(target); d.isApproximation != want {
			t.Errorf("got %+v", d)
		}
	}
}
