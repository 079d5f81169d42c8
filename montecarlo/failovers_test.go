package montecarlo

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// badDeploys returns the unavailability that bad deploys cause in the model twoSites. west is the share of the time in
// which the west site is active.
func badDeploys(west float64) float64 { return (0.01*(1-west) + 0.1*west) * 10 * minute / model.Week }

// TestRareFailovers simulates four variants of twoSites, in which failovers are rare. The interval of the
// unavailability must contain the value that weights each site by its long-run share of the time, and exclude the
// value for east, which is active at the start.
func TestRareFailovers(t *testing.T) {
	const (
		quick = "fails every 30d repair 1h"
		slow  = "fails every 30d repair 2h"
		aging = "fails every weibull(shape 2, mean 30d) repair 1h"
		night = "fails every 30d repair 1h oncall 8:00-22:00"
	)
	// A site fails over when its three databases stay down for the 5 minutes of detection. That rate is proportional
	// to repair² / (1 + 15m/repair).
	eastRate, westRate := 1/(1+15./60), 4/(1+15./120)
	cases := []struct {
		name, text, target string
		method             Method
		want               float64
	}{
		// Each site is active half of the time. 0.0337 double failures a year add 13.1 minutes each.
		{"long outages", simtest.TwoSites(quick, quick, 2) + "require site.downtime <= 20m/y counting outages over 1m",
			"site over 1m", Auto, 5.53e-5},
		{"aging", simtest.TwoSites(aging, aging, 2), "site", Rare, 5.54e-5},
		{"working hours", simtest.TwoSites(night, night, 3), "site", Auto, badDeploys(0.5)},
		{"unequal rates", simtest.TwoSites(quick, slow, 3), "site", Plain, badDeploys(eastRate / (eastRate + westRate))},
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		t.Run(c.name, func(t *testing.T) {
			r := simulate(t, simtest.Load(t, c.text), Options{
				Runs:       32,
				Seed:       1,
				Confidence: 0.999,
				Method:     c.method,
				Targets:    []string{c.target},
				Measures:   steadyMeasures,
			})
			holds(t, &r.Results[0], map[model.Measure]float64{model.Unavailability: c.want})
			if v, _ := r.Results[0].Find(model.Unavailability); v.Low < 1.5*badDeploys(0) || v.High > 2.5*c.want {
				t.Errorf("the interval from %g to %g is too wide", v.Low, v.High)
			}
		})
	}
}

// TestRareFailoversInWindows checks that windows sample both active sites. A year has a bad deploy with the probability
// 0.41 if east is active, and 0.99 if west is.
func TestRareFailoversInWindows(t *testing.T) {
	const db = "fails every 30d repair 1h"
	sys := simtest.Load(t, simtest.TwoSites(db, db, 3)+"require site.downtime <= 1s/y with 90%")
	s, chosen, err := prepare(t.Context(), sys, Options{
		Runs:     200,
		Seed:     1,
		Windows:  []float64{model.Year},
		Targets:  []string{"site"},
		Measures: steadyMeasures,
	})
	if err != nil {
		t.Fatal(err)
	}
	s.studies = slices.DeleteFunc(s.studies, func(study *study) bool { return study.kind != stats.Windows })
	if err := s.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.conclude(chosen)
	weeks := model.Year / model.Week
	want := (math.Exp(-0.01*weeks) + math.Exp(-0.1*weeks)) / 2
	last := len(s.studies[0].limits[0]) - 1
	if got := s.studies[0].records[0].shareWithin(last, 0.999); got.Low > want || got.High < want {
		t.Errorf("%g to %g of the years have no downtime, want %g", got.Low, got.High, want)
	}
}

// TestRareFailoversWiden uses a model in which some database is nearly always down, so branches cannot estimate the
// rates of failovers. The interval must still contain the true value, and a note must say why it is wide.
func TestRareFailoversWiden(t *testing.T) {
	const db = "fails every 10h repair 1h"
	r := simulate(t, simtest.Load(t, simtest.TwoSites(db, db, 9)), Options{
		Events:   300_000,
		Seed:     1,
		Targets:  []string{"site"},
		Measures: steadyMeasures,
	})
	holds(t, &r.Results[0], map[model.Measure]float64{model.Unavailability: badDeploys(0.5)})
	if !slices.ContainsFunc(r.Diagnostics, func(d model.Diagnostic) bool { return d.Code == CautionCode }) {
		t.Errorf("got the notes %v, want %s", r.Diagnostics, CautionCode)
	}
}

// TestAgesOutliveWarmUp uses a warm-up that is much shorter than the lifetime of the pumps, which hardly ever fail
// while they are new. The crew is nearly always free, so a pump is down for 5 days in 20 years.
func TestAgesOutliveWarmUp(t *testing.T) {
	sys := simtest.Load(t, `
component pump { fails every weibull(shape 4, mean 20y) repair fixed(5d) }
component lamp { fails every 2d repair 1s }
crew ops x 2 { repairs pump, lamp }
system s = all of pump x 10`)
	r := simulate(t, sys, Options{Events: 30_000, Seed: 1, Confidence: 0.999, Method: Plain, Measures: steadyMeasures})
	holds(t, &r.Results[0], map[model.Measure]float64{model.Outages: 0.5})
	if v, _ := r.Results[0].Find(model.Outages); v.Low < 0.15 {
		t.Errorf("got %g to %g outages a year, want a narrower interval", v.Low, v.High)
	}
}

// TestFirstOutageBeforeFailover checks that the time to the first outage depends only on east, which is active at the
// start. In the steady state west is active too, and it is more reliable in one case and less in the other.
func TestFirstOutageBeforeFailover(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, repair := range []float64{1, 9} { // hours
		sys := simtest.Load(t, fmt.Sprintf(`
component small { fails every 30d repair %gh }
component large { fails every 30d repair 3h }
service east { needs any of small x 3 }
service west { needs any of large x 3 }
standby site { east, west  detect 5m  switch 10m }`, repair))
		r := simulate(t, sys, Options{
			Events:   300_000,
			Seed:     1,
			At:       30 * day,
			Targets:  []string{"site"},
			Measures: []model.Measure{model.MTTF, model.Reliability},
		})
		rate := 3 * math.Pow(repair/(720+repair), 3) / (repair * hour)
		holds(t, &r.Results[0], map[model.Measure]float64{
			model.MTTF:        1 / rate,
			model.Reliability: math.Exp(-rate * 30 * day),
		})
		narrow(t, &r.Results[0], model.MTTF, 2)
	}
}
