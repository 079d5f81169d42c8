package montecarlo

import (
	"context"
	"reflect"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestRareFailureFromFirstMember checks that the simulated MTTF of two standbys with unlike members has a narrow
// interval around the solver's value. Most failovers cause no outage, so the MTTF depends on both members and on
// which one starts.
func TestRareFailureFromFirstMember(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for name, text := range map[string]string{
		"good member first": `
component good { fails every 50y repair 1h }
component bad { fails every 2y repair 1h }
component web { fails every 10d repair 1m }
standby db { good, bad  switch 0s succeeds 70% else 30m }
service s { needs db  needs any of web x 4 }`,
		"stacks": `
component small { fails every 30d repair 1h }
component large { fails every 30d repair 4h }
service east { needs any of small x 3 }
service west { needs any of large x 3 }
standby site { east, west  switch 0s succeeds 60% else 30m }
system s = site`,
	} {
		t.Run(name, func(t *testing.T) {
			sys := simtest.Load(t, text)
			exact, _, err := analytic.Evaluate(context.Background(), sys, analytic.Options{Targets: []string{"s"}})
			if err != nil {
				t.Fatal(err)
			}
			want, _ := exact[0].Find(model.MTTF)
			r := simulate(t, sys, Options{
				Events:     int64(modeltest.Sample(modeltest.Cases(300_000, 600_000), 6_000_000)),
				Seed:       1,
				Confidence: 0.99,
				Targets:    []string{"s"},
				Measures:   []model.Measure{model.MTTF},
			})
			holds(t, &r.Results[0], map[model.Measure]float64{model.MTTF: want.Value})
			narrow(t, &r.Results[0], model.MTTF, 2)
		})
	}
}

// TestAuxiliaryStudiesWithAnyWorkers checks that a standby of two sites with rare failovers gives identical results
// with one worker and with three. The auxiliary studies share their workers' state with the other studies, and must
// leave none of it behind.
func TestAuxiliaryStudiesWithAnyWorkers(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	sys := simtest.Load(t, `
component small { fails every 30d repair 1h }
component large { fails every 30d repair 4h }
service east { needs any of small x 3 }
service west { needs any of large x 3 }
standby site { east, west  switch 10m }`)
	var results [][]model.Result
	for _, workers := range []int{1, 3} {
		r := simulate(t, sys, Options{Events: 300_000, Seed: 1, At: 30 * day, Workers: workers, Targets: []string{"site"}})
		results = append(results, r.Results)
	}
	if !reflect.DeepEqual(results[0], results[1]) {
		t.Errorf("one worker gives %v, and three give %v", results[0], results[1])
	}
}
