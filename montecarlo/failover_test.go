package montecarlo_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// TestFailover compares the simulator with the solver on random standbys with frequent, overlapping failures. It covers
// standbys of services, several active members, shared spares, failovers that need a controller, and failback.
func TestFailover(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const most = 2 // how many of several hundred 99.9% intervals may miss
	compared, missed := 0, 0
	var told strings.Builder
	for seed := range uint64(modeltest.Sample(16, 400)) {
		text := failover(rand.New(rand.NewPCG(seed, 7)))
		sys := simtest.Load(t, text)
		want, _, err := analytic.Evaluate(context.Background(), sys, analytic.Options{
			LongRun:   true,
			MaxStates: modeltest.Sample(1500, 50_000),
		})
		if errors.Is(err, markov.ErrSize) {
			continue
		}
		if err != nil {
			t.Errorf("seed %d: %v\n%s", seed, err, text)
			continue
		}
		got, err := montecarlo.Simulate(context.Background(), sys, montecarlo.Options{
			Seed: seed, Runs: 24, Horizon: 2e4, Method: montecarlo.Plain, Confidence: 0.999, Workers: 1,
		})
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, text)
		}
		for i, r := range want {
			for _, m := range []model.Measure{model.Availability, model.TimeUp, model.Outages} {
				exact, known := r.Find(m)
				seen, simulated := got.Results[i].Find(m)
				if !known || !simulated {
					continue
				}
				compared++
				if low, high := modeltest.Ends(exact); high < seen.Low || low > seen.High {
					missed++
					fmt.Fprintf(&told, "seed %d: %s.%s is %s, simulated %s\n%s\n",
						seed, r.Target.Name, m, modeltest.Text(exact), modeltest.Text(seen), text)
				}
			}
		}
	}
	if compared < 50 || missed > most+compared/500 {
		t.Errorf("%d of %d intervals miss:\n%s", missed, compared, &told)
	}
}

// failover returns a random model with one standby, or with two that share a spare or are nested.
func failover(r *rand.Rand) string {
	var text strings.Builder
	one := func(words ...string) string { return words[r.IntN(len(words))] }
	time := func(least, most int) string { return fmt.Sprintf("%ds", least+r.IntN(most-least)) }
	line := func(format string, args ...any) { fmt.Fprintf(&text, format+"\n", args...) }
	part := func(name string) {
		silent := one("", "", fmt.Sprintf("fails silent every %s detect %s repair %s", time(300, 900), time(5, 60), time(10, 100)))
		line("component %s { fails every %s repair %s %s }", name, time(200, 900), time(10, 200), silent)
	}
	how := fmt.Sprintf("detect %s switch %s", time(1, 30), time(1, 60))
	line("mission 10m")
	decides := ""
	if r.IntN(3) == 0 {
		part("control")
		decides = "needs control"
	}
	switch r.IntN(4) {
	case 0: // services in regions that can fail
		line("domain region[2] {")
		line("fails every %s repair %s", time(500, 2000), time(50, 200))
		part("db")
		part("app")
		line("service shop { needs db%s }\n}", one(", app", " else app", " else app covers 60%  up at 50%"))
		line("standby g { region.shop %s %s %s }", how, decides, one("", "returns"))
	case 1: // several active members
		part("pump")
		line("standby g { 2 of pump x %d %s %s %s }", 3+r.IntN(2), one("hot", "warm 30%", "cold"), how, decides)
	case 2: // one spare for two standbys
		part("left")
		part("right")
		part("spare")
		line("standby g { (left, spare) %s %s }", one("hot", "cold"), how)
		line("standby h { (right, spare) %s %s }", one("hot", "cold"), how)
		line("system both = series(g, h)\nsystem any = any of (g, h)")
	case 3: // a standby inside another, which may fail back
		part("a")
		part("b")
		part("c")
		line("standby inner { (a, b) %s }", how)
		line("system first = inner\nsystem second = c")
		line("standby g { (first, second) detect %s switch %s %s %s }",
			time(1, 30), time(1, 60), decides, one("", "returns"))
	}
	line("system out = g")
	return text.String()
}
