package answer

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// randomZonedShop returns services in shared zones, whose pods and zones fail once per period. No repair takes more than
// 30 minutes on average.
func randomZonedShop(seed uint64, period string) string {
	r := rand.New(rand.NewPCG(seed, 0))
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	check := func() string {
		return pick("", "health check every 10s fall 3 rise 3", "health check every 5s fall 2 rise 5  retry 2")
	}
	zones := 2 + r.IntN(2)
	return fmt.Sprintf("domain zone[%d] { fails every %s repair %s }\n", zones, period, pick("5m", "30m")) +
		fmt.Sprintf("component pod { fails every %s repair %s }\n", period, pick("2m", "10m", "fixed(3m)")) +
		fmt.Sprintf("service api { runs pod x %d in zone %s }\n", zones, check()) +
		fmt.Sprintf("service web { runs pod x %d in zone %s needs api }\n", zones, check()) +
		"service sorry { runs pod x 2 in zone }\n" +
		fmt.Sprintf("service shop { needs %s %s }\n", pick("web", "web else sorry"), pick("", "hours mon-fri 09:00-17:00"))
}

// TestGenerousRecoveryTime checks that a limit of a thousand repair times is met, however rare the outages are.
func TestGenerousRecoveryTime(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(1, 24), 150)) {
		text := randomZonedShop(seed, []string{"1y", "10y"}[seed%2]) + "require shop recovers within 500h"
		sys := load(t, text)
		engines := limitedTo(0, int64(modeltest.Cases(20_000, 200_000)))
		found, err := engines.Decide(t.Context(), sys, Requirements(sys, nil), DecideOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if v := found.Verdicts[0]; v.Status != model.Pass {
			t.Errorf("got %s (%s) for\n%s", v.Status, v.Reason, text)
		}
	}
}

// TestMeanOutageBoundHolds compares the bound with a count of the long outages, in designs that have many.
func TestMeanOutageBoundHolds(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(2, 12), 100)) {
		text := randomZonedShop(seed, "3h") + "require shop recovers within 15m"
		sys := load(t, text)
		q := &sys.Requirements[0]
		d := &decider{engines: limitedTo(0, 100_000), sys: sys, opts: DecideOptions{Confidence: DefaultConfidence}}
		d.opts.SimulateAll = seed%2 == 1
		pair := withLongOutages(sys, q)
		bound := d.judgeByMeanOutage(t.Context(), pair, q).Value
		unsolved := emptyResults(pair, nil, context.Canceled)
		counted, err := d.simulateRecoveries(t.Context(), pair, q, unsolved, false)
		if err != nil || bound == nil {
			t.Fatalf("got the bound %v and the error %v for\n%s", bound, err, text)
		}
		if late := counted.Value.Complement; bound.Complement.High < late.Low {
			t.Errorf("the bound is %g, but at least %g of the outages are late in\n%s", bound.Complement.High, late.Low, text)
		}
	}
}

// TestMeanOutageUpperEnd checks that only the upper end of a reliable mean counts. The limit allows a mean of 50 s.
func TestMeanOutageUpperEnd(t *testing.T) {
	q := &load(t, "service shop { fails every 1y repair 1m }\nrequire shop recovers within 1000s").Requirements[0]
	for _, test := range []struct {
		mean model.Value
		late float64 // 0 means that there is no bound
	}{
		{mean: model.Value{Method: model.Exact, Value: 40}, late: 0.04},
		{mean: model.Value{Method: model.Exact, Value: 2000}, late: 1},
		{mean: model.Value{Method: model.Simulated, Value: 40, Bounded: true, Low: 20, High: 60}, late: 0.06},
		{mean: model.Value{Method: model.Approximate, Value: 40, Bounded: true, Low: 35, High: 45}, late: 0.045},
		{mean: model.Value{Method: model.Approximate, Value: 40, Bounded: true, Estimated: true, Low: 35, High: 45}, late: 0.055},
		{mean: model.Value{Method: model.Approximate, Value: 40, Bounded: true, Simplified: true, Low: 35, High: 45}},
		{mean: model.Value{Method: model.Approximate, Value: 40}},
	} {
		test.mean.Measure = model.MeanOutage
		v := judgeMeanOutage(q, model.Result{Values: []model.Value{test.mean}})
		late := 0.0
		if v.Value != nil {
			late = v.Value.Complement.High
		}
		passes := test.late > 0 && test.late <= 0.05
		if math.Abs(late-test.late) > 1e-12 || (v.Status == model.Pass) != passes || v.Status == model.Fail {
			t.Errorf("%+v: got %s with a late share of up to %g", test, v.Status, late)
		}
	}
}

// TestDegradedCellsKeepRecoveryTime has outages that are too rare to simulate, and that last 10 minutes on average.
func TestDegradedCellsKeepRecoveryTime(t *testing.T) {
	for _, clauses := range []string{"needs pod  optional db", "needs pod, db else spare"} {
		sys := load(t, `component pod, db, spare { fails every 90d repair 30m }
			service cell { `+clauses+` }
			service s { runs cell x 3 }
			require s recovers within 2h with 99%`)
		if v := decideOne(t, sys, DecideOptions{}); v.Status != model.Pass {
			t.Errorf("%s: got %s (%s), want a pass", clauses, v.Status, v.Reason)
		}
	}
}
