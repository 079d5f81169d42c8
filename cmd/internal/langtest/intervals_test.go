package langtest

import (
	"math/rand/v2"
	"sync"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// This file checks the intervals of models whose failures are so rare that a few runs see only the scheduled events.

// withRareFailures returns a model with maintenance and rare failures, and the same with failures at the usual pace.
func withRareFailures(r designer) (text string, rare, frequent *model.System) {
	const rarePace = 0.03
	var favored []string
	if r.IntN(4) > 0 {
		favored = []string{"no repair", "renewed component", "maintenance of a component"}
	}
	for rare == nil || frequent == nil || !hasUsualSize(rare) || len(rare.Maintenances) == 0 {
		seed := r.Uint64()
		text = draft(rand.New(rand.NewPCG(seed, 0)), rarePace, false, favored...)
		if rare, _ = Load(text); rare != nil {
			frequent, _ = Load(draft(rand.New(rand.NewPCG(seed, 0)), 1, false, favored...))
		}
	}
	return text, rare, frequent
}

// TestNoIntervalWithoutWidth checks that an interval has a width, unless frequent failures leave its value as it is.
func TestNoIntervalWithoutWidth(t *testing.T) {
	forDesigners(t, modeltest.Sample(modeltest.Cases(4, 30), 600), func(t *testing.T, r designer) {
		text, rare, frequent := withRareFailures(r)
		other := sync.OnceValue(func() *model.Result { return simulateBriefly(t, frequent) })
		for _, v := range simulateBriefly(t, rare).Values {
			e := harmOf(v)
			if isPoint := v.Method == model.Simulated && v.Bounded && e.Low >= e.High*(1-1e-13); !isPoint {
				continue
			}
			if changed, known := other().Find(v.Measure); known && contradicts(changed, v) {
				t.Fatalf("%s is %s, but %s with frequent failures, in\n%s", v.Measure, describe(v), describe(changed), text)
			}
		}
	})
}

// simulateBriefly returns all measures of Top from a few runs.
func simulateBriefly(t *testing.T, sys *model.System) *model.Result {
	opts := montecarlo.Options{Targets: []string{Top}, Measures: model.Measures(), Runs: 16, Events: 20_000, Workers: 1}
	found, err := montecarlo.Simulate(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	return &found.Results[0]
}
