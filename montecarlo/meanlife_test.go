package montecarlo

import (
	"math"
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// checkLife fails the test unless the average behind the only requirement of a model agrees with want.
func checkLife(t *testing.T, text string, want float64) model.Verdict {
	t.Helper()
	sys := simtest.Load(t, text)
	v, _, err := DecideOverLife(t.Context(), sys, &sys.Requirements[0], Options{Seed: 1, Workers: 1, Events: 2e5, Confidence: 0.999})
	if err != nil || v.Value == nil {
		t.Fatalf("got %+v and %v, want a value", v, err)
	}
	if x := v.Value; x.Low > want || x.High < want || x.High > 1.7*x.Low {
		t.Errorf("got %g (%g to %g), want %g", x.Value, x.Low, x.High, want)
	}
	return v
}

func TestMeanLifeLimitsMTBF(t *testing.T) {
	const pair = "component unit[2] { fails every 10y no repair }\nsystem s = any of unit\n"
	const meanLife = 15 * model.Year
	for name, c := range map[string]struct {
		text string
		want float64
	}{
		"mtbf":         {"mission 1y\n" + pair + "require s.mtbf >= 20y", meanLife},
		"mean up time": {"mission 1y\n" + pair + "require s.mean_up >= 20y", meanLife},
		"below the limit": {
			text: `mission 0.1y
				component frame { fails every 100y no repair }
				component pump { fails every 1y repair 1s }
				system s = series(frame, pump)
				require s.mtbf >= 20y`,
			want: model.Year / 1.01,
		},
	} {
		t.Run(name, func(t *testing.T) {
			if v := checkLife(t, c.text, c.want); v.Status != model.Fail {
				t.Errorf("the requirement is %s, want a miss", v.Status)
			}
		})
	}
}

func TestMissionWithoutOutagesMissesByMeanLife(t *testing.T) {
	sys := simtest.Load(t, `mission 1s
		component unit[2] { fails every 10y no repair }
		system s = any of unit
		require s.mtbf >= 20y`)
	v, _, err := DecideOverLife(t.Context(), sys, &sys.Requirements[0], Options{Seed: 1, Workers: 1, Events: 5e4})
	if err != nil || v.Status != model.Fail || math.Abs(v.Value.Value/(15*model.Year)-1) > 0.1 {
		t.Errorf("got %+v with %+v and %v, want a miss with 15 years", v, v.Value, err)
	}
}

// TestFewShortMissionsShowMeanLife has a slow repair, which keeps each series of missions short. All of them together are
// shorter than one life, and have no outage.
func TestFewShortMissionsShowMeanLife(t *testing.T) {
	sys := simtest.Load(t, `mission 1s
		component unit[2] { fails every 10y no repair  fails every 1000000y repair 1y }
		system s = any of unit
		require s.mtbf >= 1h`)
	v, _, err := DecideOverLife(t.Context(), sys, &sys.Requirements[0], Options{Seed: 1, Workers: 1, Events: 4e3})
	if err != nil || v.Status != model.Pass || math.Abs(v.Value.Value/(15*model.Year)-1) > 0.3 {
		t.Errorf("got %+v with %+v and %v, want a pass with 15 years", v, v.Value, err)
	}
}

// TestTrialOfMissionKeepsBudget has missions with more events than the whole simulation may take.
func TestTrialOfMissionKeepsBudget(t *testing.T) {
	sys := simtest.Load(t, `mission 20y
		component unit { fails every 1000y no repair }
		component blip { fails every 1h repair 1s }
		service s { needs unit, blip }
		require s.outages <= 1/y`)
	const budget = 2e4
	_, report, err := DecideOverLife(t.Context(), sys, &sys.Requirements[0], Options{Seed: 1, Workers: 1, Events: budget})
	if err != nil || report.Events > 2*budget {
		t.Errorf("got %+v and %v, want about %g events", report, err, budget)
	}
}

// TestWearingPartKeepsMTBFOfMission has a mean life of 4.5 years. It fails within two years with the probability 1 - e^-0.064.
func TestWearingPartKeepsMTBFOfMission(t *testing.T) {
	const upTime = 2 * (1 - 0.064/4 + 0.064*0.064/14) * model.Year
	checkLife(t, `mission 2y
		component unit { fails every weibull(shape 3, scale 5y) no repair }
		system s = unit
		require s.mtbf >= 31y`, upTime/-math.Expm1(-0.064))
}

// TestUnknownMeanLifePassesNothing has lives with too many events to simulate, and missions without outages.
func TestUnknownMeanLifePassesNothing(t *testing.T) {
	sys := simtest.Load(t, `mission 1d
		component unit[2] { fails every 10y no repair }
		component blip { fails every 1h repair 1s }
		service s { needs 1 of unit  optional blip }
		require s.mtbf >= 2d`)
	v, _, err := DecideOverLife(t.Context(), sys, &sys.Requirements[0], Options{Seed: 1, Workers: 1, Events: 2e4})
	if err != nil || v.Status != model.Undecided {
		t.Errorf("got %+v with %+v and %v, want an undecided verdict", v, v.Value, err)
	}
}
