package analyze

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/modeltest"
)

const uncertainShop = `param fix = 1h (30m to 3h)
component db { fails every 30d repair fix }
component lb { fails every 60d (40d to 90d) repair 1h }
service shop { needs db, lb }
require shop.availability >= 99.7%`

// simulatedShop returns an analyzer of uncertainShop that knows only simulated results.
func simulatedShop(t *testing.T) *Analyzer {
	a := analyzerOf(t, load.Stdin, uncertainShop)
	q := Question{Targets: []string{"shop"}, LongRun: true}
	if _, err := a.Results(t.Context(), q); err != nil {
		t.Fatal(err)
	}
	found, err := a.engines().Simulate(t.Context(), a.System, q)
	if err != nil {
		t.Fatal(err)
	}
	a.memory.results[0].answer.Results = found.Results
	return a
}

func TestSimulatedRanges(t *testing.T) {
	ends := func(a *Analyzer) (all []float64, note string) {
		r, err := a.Ranges(t.Context(), "shop")
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range []model.Measure{model.Unavailability, model.Downtime, model.Nines} {
			v, _ := r.Find(m)
			all = append(all, v.Range.Low, v.Range.High)
		}
		for _, s := range r.Sensitivity {
			all = append(all, s.Low, s.High)
		}
		down, _ := r.Find(model.Unavailability)
		return all, down.Note
	}
	want, _ := ends(analyzerOf(t, load.Stdin, uncertainShop))
	got, note := ends(simulatedShop(t))
	if len(got) != len(want) || !strings.Contains(note, "accurate to") {
		t.Fatalf("got %v (%s), want %v", got, note, want)
	}
	for i := range want {
		if math.Abs(got[i]/want[i]-1) > 0.02 {
			t.Errorf("value %d is %g, want %g", i, got[i], want[i])
		}
	}
}

// TestRangesOfAllMeasures compares the default ranges with those from all samples. The prices and the degraded time
// have params of their own, and the second model has a cliff.
func TestRangesOfAllMeasures(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, text := range []string{
		`param price = 100/mo (50/mo to 200/mo)
component db { fails every 30d (10d to 90d) repair 1h (20m to 3h) costs price }
component ads { fails every 9d (3d to 27d) repair 1h }
service shop { needs db  optional ads  fails every 20d repair 1h  downtime costs 100/h }`,
		`param each = 500 rps (350 rps to 700 rps)
param peak = 900 rps (600 rps to 1400 rps)
component node { fails every 30d repair 1h capacity each }
service shop { runs node x 3  demand peak }`,
	} {
		a := analyzerOf(t, load.Stdin, text)
		e, err := a.Evaluate(t.Context(), EvaluateOptions{NoSummary: true})
		if err != nil {
			t.Fatal(err)
		}
		s := sampler{Analyzer: a, patient: true}
		all, err := s.evaluate(t.Context(), uncertainty.Choices(uncertainty.Params(a.System)), false)
		if err != nil {
			t.Fatal(err)
		}
		sampled := all.of("shop")
		uncertainty.Spread(&sampled[0], sampled)
		for _, want := range sampled[0].Values {
			got, _ := judge.ResultOf(e.Results, "shop").Find(want.Measure)
			differs := func(x, y float64) bool { return math.Abs(x-y) > 0.01*y }
			if got.Range == nil || differs(got.Range.Low, want.Range.Low) || differs(got.Range.High, want.Range.High) {
				t.Errorf("%s\n%s: got %v, want %v", text, want.Measure, got.Range, want.Range)
			}
		}
	}
}

// TestSimulatedChance checks that a simulated chance decides a requirement only if its error does not matter.
func TestSimulatedChance(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	exact, err := analyzerOf(t, load.Stdin, uncertainShop).Check(t.Context(), CheckOptions{})
	if err != nil {
		t.Fatal(err)
	}
	chance := *exact.Verdicts[0].Cases
	a := simulatedShop(t)
	for offset, want := range map[float64]model.Status{-0.1: model.Pass, 0: model.Undecided, 0.1: model.Fail} {
		c, err := a.Check(t.Context(), CheckOptions{Sure: chance + offset})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Verdicts[0]; got.Status != want {
			t.Errorf("needing %g more than the chance gives %v (%s), want %v", offset, got.Status, got.Reason, want)
		}
	}
}

// TestVerdictsWithoutChance checks that a requirement keeps its verdict and its reason if it lacks an input, or if no
// param can affect it.
func TestVerdictsWithoutChance(t *testing.T) {
	const shop = `component db { fails every 30d (10d to 90d) repair 1h }
component vendor { availability 99.9% }
service shop { needs db, vendor }
require `
	for _, want := range []struct {
		requirement, reason string
		status              model.Status
		hasChance           bool
	}{
		{requirement: "shop.availability >= 90%", status: model.Pass, hasChance: true},
		{requirement: "shop.availability >= 99.95%", status: model.Fail, hasChance: true},
		{requirement: "shop.outages <= 1000/y", status: model.Undecided, reason: "the model gives no repair time for vendor"},
		{requirement: "shop survives db", status: model.Fail},
	} {
		for _, sure := range []float64{0, 0.9} {
			opts := CheckOptions{DecideOptions: DecideOptions{NoFixes: true}, Sure: sure}
			c, err := analyzerOf(t, load.Stdin, shop+want.requirement).Check(t.Context(), opts)
			if err != nil || c.HasErrors {
				t.Fatal(err, c)
			}
			got := c.Verdicts[0]
			if got.Status != want.status || got.Reason != want.reason || (got.Cases != nil) != want.hasChance {
				t.Errorf("with --sure %g: got %v (%s) and the chance %v, want %+v", sure, got.Status, got.Reason, got.Cases, want)
			}
		}
	}
}

// TestChanceOfDrillsAndWindows has two requirements that are met about half of the time. The drill needs a failover of
// at most 10 minutes, the median. A window is good without a failure, which at the median has the probability 1/e.
func TestChanceOfDrillsAndWindows(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, text := range []string{
		`component a, b { fails every 1y repair 1d }
standby db { a, b switch fixed(move) }
param move = 10m (5m to 20m)
service s { needs db }
require s survives a within 10m`,
		`service s { fails every 30d (10d to 90d) repair 1h }
require s.downtime <= 1s in 30d with 36.8%`,
	} {
		for sure, want := range map[float64]model.Status{0.25: model.Pass, 0.5: model.Undecided, 0.75: model.Fail} {
			opts := CheckOptions{DecideOptions: DecideOptions{NoFixes: true}, Sure: sure}
			c, err := analyzerOf(t, load.Stdin, text).Check(t.Context(), opts)
			if err != nil || c.HasErrors {
				t.Fatal(err, c)
			}
			if got := c.Verdicts[0]; got.Status != want {
				t.Errorf("%s\nwith the chance %g gives %v (%s), want %v", text, sure, got.Status, got.Reason, want)
			}
		}
	}
}
