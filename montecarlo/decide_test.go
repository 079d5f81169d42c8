package montecarlo

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// bounds returns requirements that the unavailability, outage rate, MTTF and reliability are at most factor times
// their values in truth.
func bounds(truth map[model.Measure]float64, factor float64) []*model.Requirement {
	var list []*model.Requirement
	for _, m := range []model.Measure{model.Unavailability, model.Outages, model.MTTF, model.Reliability} {
		list = append(list, &model.Requirement{Measure: m, Bound: model.ProbOf(truth[m] * factor)})
	}
	return list
}

// decide calls Decide and fails the test on an error.
func decide(t *testing.T, sys *model.System, list []*model.Requirement, o Options) ([]model.Verdict, *Report) {
	t.Helper()
	verdicts, r, err := Decide(context.Background(), sys, list, o)
	if err != nil {
		t.Fatal(err)
	}
	return verdicts, r
}

// TestDecideCalibration sets each threshold to the true value, so that any verdict is an error. Over the six or seven
// looks at the results, verdicts must be no more frequent than the confidence allows.
func TestDecideCalibration(t *testing.T) {
	modeltest.SkipUnlessDeep(t)
	const confidence = 0.8
	const seeds = 200
	truth := pairMeasures(100*hour, 10*hour, 0.6)
	for name, horizon := range map[string]float64{"cycles": 0, "windows": 300 * hour} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			decided := map[model.Measure]int{}
			for seed := range seeds {
				verdicts, _ := decide(t, pair(100*hour, 10*hour, 0.6), bounds(truth, 1),
					Options{
						Confidence: confidence,
						Runs:       1000,
						Seed:       uint64(seed),
						Workers:    1,
						Horizon:    horizon,
					})
				for _, v := range verdicts {
					if v.Status != model.Undecided {
						decided[v.Requirement.Measure]++
					}
				}
			}
			for m, n := range decided {
				share := float64(n) / float64(seeds)
				t.Logf("%s: %.1f %%", m, 100*share)
				if share > 1-confidence {
					t.Errorf("%s is decided in %.1f %%, want no more than %.0f", m, 100*share, 100*(1-confidence))
				}
			}
		})
	}
}

// TestDecide checks that verdicts are right when the threshold is 5% from the true value, and that they do not depend
// on the number of workers.
func TestDecide(t *testing.T) {
	truth := pairMeasures(100*hour, 10*hour, 0.6)
	for factor, want := range map[float64]model.Status{0.95: model.Fail, 1.05: model.Pass} {
		one, report := decide(t, pair(100*hour, 10*hour, 0.6), bounds(truth, factor), Options{
			Confidence: 0.99,
			Seed:       3,
			Workers:    1,
		})
		for _, v := range one {
			if v.Status != want || v.Value == nil || v.Value.Confidence < 0.99 {
				t.Errorf("%s at %g: %+v, want %s", v.Requirement.Measure, factor, v, want)
			}
		}
		if !report.Converged || report.Runs == 0 {
			t.Errorf("%g: %+v", factor, report)
		}
		opts := Options{Confidence: 0.99, Seed: 3, Workers: 2}
		two, _ := decide(t, pair(100*hour, 10*hour, 0.6), bounds(truth, factor), opts)
		if !reflect.DeepEqual(one, two) {
			t.Errorf("%g: %v with one worker, %v with two", factor, one, two)
		}
	}
}

// TestDecideApart calls Decide on two systems that share no part, and so are simulated separately. With a limit of 2%
// on the unavailability, the system with 1% must pass and the system with 10% must fail.
func TestDecideApart(t *testing.T) {
	b := simtest.NewBuilder()
	b.Target("x", b.One(simtest.Stop(99*hour, hour)))
	sys := b.Target("y", b.One(simtest.Stop(9*hour, hour)))
	verdicts, _ := decide(t, sys, []*model.Requirement{
		{Target: 0, Measure: model.Unavailability, Bound: model.ProbOf(0.02)},
		{Target: 1, Measure: model.Unavailability, Bound: model.ProbOf(0.02)},
	}, Options{Confidence: 0.99, Seed: 3})
	if verdicts[0].Status != model.Pass || verdicts[1].Status != model.Fail {
		t.Errorf("got %s and %s for 1 %% and 10 %%, want at most 2 %%", verdicts[0].Status, verdicts[1].Status)
	}
}

// TestDecideTimes passes three requirements with different times to one call of Decide. For a threshold of 90%, the
// reliability must pass over 1 hour and fail over 1000 hours, and the point availability at the mission time must
// pass.
func TestDecideTimes(t *testing.T) {
	list := []*model.Requirement{
		{Measure: model.Reliability, At: hour, AtLeast: true, Bound: model.ProbOf(0.9)},
		{Measure: model.Reliability, At: 1000 * hour, AtLeast: true, Bound: model.ProbOf(0.9)},
		{Measure: model.PointAvailability, AtLeast: true, Bound: model.ProbOf(0.9)},
	}
	verdicts, _ := decide(t, pair(100*hour, 10*hour, 0.6), list, Options{Seed: 1})
	for i, want := range []model.Status{model.Pass, model.Fail, model.Pass} {
		if v := verdicts[i]; v.Status != want {
			t.Errorf("%d: %+v, want %s", i, v, want)
		}
	}
}

// TestDecideWindows calls Decide with requirements on the share of windows whose downtime is within a limit. Each
// required share is a little below or above the true one from downWithin, and must pass or fail accordingly.
func TestDecideWindows(t *testing.T) {
	const every, repair = 100 * hour, 20 * hour
	off := float64(modeltest.Cases(15, 5)) / 100
	for _, coupled := range []bool{false, true} {
		var list []*model.Requirement
		var want []model.Status
		for _, window := range []float64{50 * hour, 150 * hour} {
			for _, most := range []float64{5 * hour, 40 * hour} {
				met := downWithin(most, window, 1/every, 1/repair)
				for _, share := range []float64{met * (1 - off), min(met*(1+off), 1-1e-9)} {
					list = append(list, &model.Requirement{
						Measure:    model.Downtime,
						Bound:      model.Prob{P: most},
						Window:     window,
						Confidence: model.ProbOf(share),
					})
					want = append(want, map[bool]model.Status{true: model.Pass, false: model.Fail}[share < met])
				}
			}
		}
		verdicts, _ := decide(t, lonely(every, repair, coupled), list, Options{Confidence: 0.99, Seed: 2})
		for i, v := range verdicts {
			if v.Status != want[i] || v.Value.Measure != model.Met {
				t.Errorf("coupled %v, %+v: got %+v, want %s", coupled, list[i], v, want[i])
			}
		}
	}
}

// TestUndecided checks three cases without a verdict: too few runs, a measure that does not exist, and cancellation.
func TestUndecided(t *testing.T) {
	truth := pairMeasures(100*hour, 10*hour, 0.6)
	verdicts, report := decide(t, pair(100*hour, 10*hour, 0.6), bounds(truth, 1), Options{Runs: 200})
	for _, v := range verdicts {
		if v.Status != model.Undecided || !strings.Contains(v.Reason, "still inside the confidence interval") || v.Value == nil {
			t.Errorf("%+v", v)
		}
	}
	if report.Converged {
		t.Error("undecided and converged")
	}
	b := simtest.NewBuilder()
	bought := b.Target("bought", b.Leaf(b.Static(model.ProbOf(0.99))))
	verdicts, _ = decide(t, bought, []*model.Requirement{{Measure: model.MTTF, AtLeast: true, Bound: model.Prob{P: 1}}}, Options{})
	if v := verdicts[0]; v.Status != model.Undecided || v.Reason != model.NoRepairTime.Because() {
		t.Errorf("%+v", v)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	verdicts, report, err := Decide(ctx, pair(100*hour, 10*hour, 0.6), bounds(truth, 2), Options{})
	if err != nil || !report.Partial || verdicts[0].Status != model.Undecided {
		t.Errorf("%+v, %+v, %v", verdicts[0], report, err)
	}
}

// TestDecideForEver checks that Decide fails a downtime requirement on a quorum whose election takes 1e297 s, so that
// it is permanently down.
func TestDecideForEver(t *testing.T) {
	sys := simtest.Load(t, `domain z[3] { fails every 3y repair 3h }
		component voter { fails restart every 30d repair 80s fails every 130d repair 5m }
		quorum q { voter x 5 in z elect 1e297s }
		system s = q
		require s.downtime <= 30s/y`)
	verdicts, _ := decide(t, sys, []*model.Requirement{&sys.Requirements[0]}, Options{Runs: 40, Seed: 1, Workers: 1})
	if v := verdicts[0]; v.Status != model.Fail {
		t.Errorf("got %+v, want a fail", v)
	}
}

// TestMonthlyContract calls Decide with a requirement on the share of months without an outage longer than 5 minutes.
// Such outages are nearly a Poisson process, which gives the true share. A requirement of 0.9 times that share must
// pass, and one of 1.1 times must fail.
func TestMonthlyContract(t *testing.T) {
	// A month has 3 outages on average, and the share exp(-1) of them last longer than 5 minutes.
	clean := math.Exp(-3 * math.Exp(-1))
	for share, want := range map[float64]model.Status{0.9 * clean: model.Pass, 1.1 * clean: model.Fail} {
		sys := simtest.Load(t, fmt.Sprintf(`component a { fails every 10d repair 5m }
service s { needs a }
require s.downtime <= 1m per 30d with %.1f%% counting outages over 5m`, 100*share))
		verdicts, _, err := Decide(t.Context(), sys, []*model.Requirement{&sys.Requirements[0]}, Options{
			Confidence: 0.99,
			Seed:       1,
		})
		if err != nil || verdicts[0].Status != want {
			t.Errorf("with %g: got %+v, %v; want %s", share, verdicts, err, want)
		}
	}
}
