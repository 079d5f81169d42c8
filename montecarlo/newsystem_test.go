package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestMissionsAllowForUnseenFailures hides a rare, long outage behind a maintenance that nearly all runs have alone. Its
// share of the mission follows from the survival function of the life.
func TestMissionsAllowForUnseenFailures(t *testing.T) {
	const year, quarter = model.Year, model.Year / 4
	wear := dist.Weibull{Shape: 3, Scale: 2 * year}
	young := dist.Weibull{Shape: 12, Scale: 1.6 * year}
	plain := dist.Exponential{MeanTime: 200 * year}
	renewed := func(t float64) float64 {
		return math.Pow(wear.Survival(quarter), math.Floor(t/quarter)) * wear.Survival(math.Mod(t, quarter))
	}
	const service = "\nservice s { needs c, edge }"
	cases := []struct {
		text string
		isUp func(t float64) float64
	}{
		{"component c { fails every weibull(shape 3, scale 2y) no repair  maintenance every 3mo for 1s renews }" + service, renewed},
		{"component c { fails every 200y no repair }" + service, plain.Survival},
		{"component c { fails every 200y no repair }\nservice s { needs edge  needs c tolerates 1m }", plain.Survival},
		{
			"component p { fails every 100y no repair }\ncomponent q { never fails }\nstandby c { p, q  succeeds 50% }" + service,
			func(t float64) float64 { return (1 + math.Exp(-t/100/year)) / 2 },
		},
		{"component c { fails every weibull(shape 12, scale 1.6y) repair fixed(1y) }" + service, young.Survival},
	}
	for t, c := range modeltest.Rows(t, 4, cases) {
		sys := simtest.Load(t, "mission 1y\ncomponent edge { never fails  maintenance every 100d for 10m }\n"+c.text+
			"\nrequire s.interval_availability >= 99.99%")
		lost, _ := dist.Integrate(func(t float64) float64 { return 1 - c.isUp(t) }, 0, year, nil)
		want := (lost + 3*600) / year
		for seed := range uint64(modeltest.Sample(modeltest.Cases(1, 3), 30)) {
			opts := Options{Runs: 100, Seed: seed, Confidence: 0.999, Targets: []string{"s"}}
			opts.Measures = []model.Measure{model.IntervalAvailability}
			got, _ := simulate(t, sys, opts).Results[0].Find(model.IntervalAvailability)
			// 100 runs can miss about 7 failures, each for at most the whole mission.
			isTooWide := got.Complement.Value < 1e-4 && got.Complement.High > 0.2
			if got.Complement.High < want || isTooWide {
				t.Errorf("%s\ngot %+v, want %g", c.text, got.Complement, want)
			}
			verdicts, _, err := Decide(t.Context(), sys, []*model.Requirement{&sys.Requirements[0]}, opts)
			if err != nil || verdicts[0].Status == model.Pass {
				t.Errorf("%s\ngot %+v and %v, although the unavailability is %g", c.text, verdicts, err, want)
			}
		}
	}
}

// TestNegligibleFailureKeepsVerdict checks that the allowance for an unseen failure follows from the age at the end of the
// mission. At its mean rate, the failure would miss the limit.
func TestNegligibleFailureKeepsVerdict(t *testing.T) {
	sys := simtest.Load(t, `mission 1y
		component s0 { fails every weibull(shape 6, scale 20y) no repair  maintenance every 100d for 10m }
		system s = s0
		require s.interval_availability >= 99.99%`)
	verdicts, _, err := Decide(t.Context(), sys, []*model.Requirement{&sys.Requirements[0]}, Options{Runs: 100})
	if err != nil || verdicts[0].Status != model.Pass {
		t.Errorf("got %+v and %v, want a pass", verdicts, err)
	}
}

// TestLivesThatAreAllAlike checks that an average over the life has a width if no life has had a random failure.
func TestLivesThatAreAllAlike(t *testing.T) {
	sys := simtest.Load(t, `mission 1y
		component c { fails every weibull(shape 3, scale 200y) no repair  maintenance every 100d for 10m renews }
		system s = c
		require s.outages <= 4/y`)
	v, _, err := DecideOverLife(t.Context(), sys, &sys.Requirements[0], Options{})
	if err != nil || v.Status != model.Pass || !(v.Value.Low < 3 && 3 < v.Value.High) {
		t.Errorf("got %+v with %+v and %v, want an interval around 3", v, v.Value, err)
	}
}
