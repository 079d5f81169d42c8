package montecarlo_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/derive"
	"nines/model/modeltest"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// TestRenewalWithoutAging checks on random models with exponential lives that renewals change neither the fingerprints nor
// any result of either engine.
func TestRenewalWithoutAging(t *testing.T) {
	results := func(sys *model.System) []any {
		solved, _, solverErr := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true, MaxStates: 1000})
		simulated, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{Runs: 4, Seed: 1, NoLives: true})
		if err != nil {
			t.Fatal(err)
		}
		return []any{derive.Fingerprints(sys), valuesOf(solved), solverErr == nil, valuesOf(simulated.Results)}
	}
	left := modeltest.Sample(modeltest.Cases(1, 5), 50)
	for seed := uint64(0); left > 0; seed++ {
		text := everyday(rand.New(rand.NewPCG(seed, 207)))
		sys := simtest.Load(t, text)
		takesOut := slices.ContainsFunc(sys.Maintenances, func(m model.Maintenance) bool { return !m.Inspects })
		if !takesOut || slices.ContainsFunc(sys.Parts, func(p model.Part) bool { return p.Ages() }) {
			continue
		}
		left--
		renewing := simtest.Load(t, text)
		for k := range renewing.Maintenances {
			renewing.Maintenances[k].Renews = !renewing.Maintenances[k].Inspects
		}
		if got, want := results(renewing), results(sys); !reflect.DeepEqual(got, want) {
			t.Errorf("%s\ngot  %v\nwant %v", text, got, want)
		}
	}
}

func valuesOf(results []model.Result) (texts []string) {
	for _, r := range results {
		for _, v := range r.Values {
			texts = append(texts, string(v.Measure)+" "+modeltest.Text(v))
		}
	}
	return texts
}

// TestSolverRefusesRenewals checks that no entry point of the solver gives a number that rests on the mean life of a
// renewed component, and that other targets are still solved.
func TestSolverRefusesRenewals(t *testing.T) {
	for _, manner := range []string{"", "announced"} {
		sys := simtest.Load(t, `
			component seal { fails every weibull(shape 3, mean 1y) }
			component db { fails every 30d repair 1h }
			maintenance m { takes seal, db every 4w for 1h anyway renews `+manner+` }
			system pump = seal
			system shop = db`)
		ctx := t.Context()
		pump := analytic.Options{Targets: []string{"pump"}}
		if results, _, err := analytic.Evaluate(ctx, sys, pump); err == nil {
			t.Errorf("%q: Evaluate gives %v", manner, results)
		}
		if results, err := analytic.Bounds(ctx, sys, pump); err == nil || analytic.HasBounds(sys, pump) {
			t.Errorf("%q: Bounds gives %v", manner, results)
		}
		if list, _, err := analytic.Explain(ctx, sys, analytic.ExplainOptions{Options: pump}); err == nil {
			t.Errorf("%q: Explain gives %v", manner, list)
		}
		if _, _, known := analytic.MissionTotals(ctx, sys, pump); known {
			t.Errorf("%q: MissionTotals gives a result", manner)
		}
		if list, _ := analytic.FirstOutages(ctx, sys, model.Value{Measure: model.MTTF, Value: model.Year}, pump); list != nil {
			t.Errorf("%q: FirstOutages gives %v", manner, list)
		}
		if _, _, err := analytic.Evaluate(ctx, sys, analytic.Options{Targets: []string{"shop"}}); err != nil {
			t.Errorf("%q: shop: %v", manner, err)
		}
	}
}
