package montecarlo_test

import (
	"math"
	"regexp"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestNamedModes checks the causes of downtime of both engines. In every model, the failure "often" is three times as
// frequent as "rare" and takes as long, so it must have three quarters of their downtime. The names must not change the
// downtime of any component.
func TestNamedModes(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const node = `component node { fails often every 10h repair 1h  fails "rare" every 30h repair 1h }` + "\n"
	for name, text := range map[string]string{
		"alone":   node + `service shop { needs node }`,
		"crew":    node + `service shop { runs 2 of node x 3  crew 2 }`,
		"standby": node + `standby db { node x 2 switch 1m }  service shop { needs db }`,
		"counted": node + `standby db { 4 of node x 6 switch 1m }  service shop { needs db }`,
		"stacks": node + `service app { needs node }  standby site { app x 2 detect 5m switch 5m }
			service shop { needs site }`,
		"partial": `service shop { fails often every 1000h repair 1h hits 60%  fails "rare" every 1000h repair 1h hits 20% }`,
	} {
		t.Run(name, func(t *testing.T) {
			solved, simulated := causesOfShop(t, text)
			expectOftenShare(t, "solved", solved, 0.002)
			expectOftenShare(t, "simulated", simulated, 0.04)
			if name == "partial" { // these causes are named after their modes
				return
			}
			unnamed, _ := causesOfShop(t, regexp.MustCompile(`often|"rare"`).ReplaceAllString(text, ""))
			if len(unnamed) != len(solved) {
				t.Fatalf("%d causes with names, and %d without", len(solved), len(unnamed))
			}
			for i, want := range unnamed {
				if got := solved[i]; got.Name != want.Name || math.Abs(got.Down/want.Down-1) > 1e-9 {
					t.Errorf("%s has %g s, but without names %s has %g s", got.Name, got.Down, want.Name, want.Down)
				}
			}
		})
	}
}

func causesOfShop(t *testing.T, text string) (solved, simulated []model.Cost) {
	t.Helper()
	sys, diagnostics := dsl.Load("shop.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	shop := []string{"shop"}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: shop, Budget: true, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	opts := montecarlo.Options{
		Targets: shop, Causes: shop, Measures: []model.Measure{model.Unavailability}, Runs: 40, Seed: 1, NoLives: true,
	}
	report, err := montecarlo.Simulate(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	return results[0].Budget, report.Results[0].Budget
}

func expectOftenShare(t *testing.T, engine string, causes []model.Cost, tolerance float64) {
	t.Helper()
	down := map[string]float64{}
	for _, c := range model.SplitModes(causes) {
		down[c.Mode()] += c.Down
	}
	if share := down["often"] / (down["often"] + down["rare"]); !(math.Abs(share-0.75) <= tolerance) {
		t.Errorf("%s: often has %.4f of the downtime by mode %v, want 0.75", engine, share, down)
	}
}
