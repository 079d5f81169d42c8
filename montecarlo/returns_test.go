package montecarlo_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// Every fault lasts 180 s. Then web waits for another 135 s on average, api for 15 s, and batch not at all.
func TestReturnsByHand(t *testing.T) {
	sys := simtest.Load(t, `domain node { fails every 30d repair fixed(3m) }
		component pod in node { never fails }
		service web { runs pod x 2 health check every 30s fall 2 rise 5 }
		service api { runs pod x 2 health check every 10s fall 2 rise 2 }
		service batch { runs pod x 2 }
		system both = web and api
		system either = web or api
		system split = mix(50% web, 50% batch)`)
	solved, simulated := solvedAndSimulated(t, sys)
	for name, seconds := range map[string]float64{
		"web": 315, "api": 195, "batch": 180, "both": 315, "either": 195, "split": 247.5,
	} {
		want := seconds / (30*24*3600 + seconds)
		r := resultNamed(t, solved, name)
		if got, _ := r.Find(model.Unavailability); r.Target.Approximated || math.Abs(got.Value/want-1) > 1e-4 {
			t.Errorf("%s: got %s, want exactly %g", name, modeltest.Text(got), want)
		}
		checkSameDowntime(t, r, resultNamed(t, simulated, name), 1e-4)
	}
}

// randomUserOfNodes returns a service whose downtime depends on when it has its members back.
func randomUserOfNodes(r *rand.Rand, name string) string {
	check := pickOne(r, "", "health check every 30s fall 2 rise 5", "health check every 10s fall 1 rise 3 retry 1",
		"eject for 2m timeout 2s")
	return fmt.Sprintf(pickOne(r,
		"service %[1]s { runs pod x 3 in node "+check+" }",
		"component %[1]s-pod { never fails capacity 40%% }\nservice %[1]s { runs %[1]s-pod x 3 in node "+check+" }",
		"service %[1]s { runs 5 of pod x 6 in node "+check+" }",
		"service %[1]s { runs pod x 2 in node[1] "+check+" }",
		"standby %[1]s-db { pod x 2 in node detect 20s switch 1m }\nservice %[1]s { needs %[1]s-db }",
		"service %[1]s { needs 2 of pod x 3 in node }",
		"service %[1]s { needs node[2] }",
	), name) + "\n"
}

// A mix of two services on the same nodes loses the mean of what each would lose without the other.
func TestOwnReturns(t *testing.T) {
	for seed := range modeltest.Cases(1, modeltest.Sample(8, 80)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(seed), 2))
			fails := pickOne(r, "fails every 10d repair 3m", "fails every 10d repair fixed(2m)",
				"fails silent every 10d detect 1m repair 3m")
			shared := pickOne(r,
				"domain node[3] { "+fails+" }",
				"domain rack { fails every 20d repair 1m }\ndomain node[3] in rack { "+fails+" }",
			) + "\ncomponent pod { never fails }\n"
			a, b := randomUserOfNodes(r, "a"), randomUserOfNodes(r, "b")
			text := shared + a + b + "system half = mix(50% a, 50% b)"
			t.Log(text)
			sys := simtest.Load(t, text)
			want := 0.0
			for name, own := range map[string]string{"a": a, "b": b} {
				_, alone := solvedDowntime(t, simtest.Load(t, shared+own), name)
				if _, got := solvedDowntime(t, sys, name); math.Abs(got/alone-1) > 0.005 {
					t.Errorf("%s has the unavailability %g, but %g alone.", name, got, alone)
				}
				want += alone / 2
			}
			half, got := solvedDowntime(t, sys, "half")
			if math.Abs(got/want-1) > 0.005 || half.Target.Approximated {
				t.Errorf("got %g (approximated: %t), want %g", got, half.Target.Approximated, want)
			}
			checkSameDowntime(t, half, resultNamed(t, simulatedTogether(t, sys), "half"), 0.005)
		})
	}
}

func solvedDowntime(t *testing.T, sys *model.System, name string) (*model.Result, float64) {
	t.Helper()
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{name}, Measures: onlyUnavailability})
	if err != nil {
		t.Fatal(err)
	}
	v, found := results[0].Find(model.Unavailability)
	if !found {
		t.Fatalf("The solver refuses %s.", name)
	}
	return &results[0], v.Value
}

// A fault of 2 minutes and a return of 135 s together always outlast the detection, so each costs 3 + 5 minutes.
func TestReturnStartsFailover(t *testing.T) {
	sys := simtest.Load(t, `domain node[2] { fails every 10d repair fixed(2m) }
		component pod { never fails }
		service e { runs pod x 2 in node[1] health check every 30s fall 2 rise 5 }
		service w { runs pod x 2 in node[2] health check every 30s fall 2 rise 5 }
		standby a { e, w detect fixed(3m) switch fixed(5m) }
		service s { needs a }`)
	solved, got := solvedDowntime(t, sys, "s")
	if want := 8.0 / (10 * 24 * 60); math.Abs(got/want-1) > 0.01 {
		t.Errorf("got %g, want %g", got, want)
	}
	checkSameDowntime(t, solved, resultNamed(t, simulatedTogether(t, sys), "s"), 0.01)
}

// Only the faults that outlast the detection of 30 to 60 s have a return, even beside an unrelated failover.
func TestShortFaultHasNoReturn(t *testing.T) {
	sys := simtest.Load(t, `domain node[2] { fails every 10d repair 20s }
		component pod { never fails }
		service a { runs pod x 2 in node[1] health check every 30s fall 2 rise 5 }
		service e { runs pod x 2 in node[1] }
		service w { runs pod x 2 in node[2] }
		standby z { e, w detect 3m switch 5m }`)
	got := 0.0
	for _, m := range sys.Parts[0].Modes {
		if m.Returns != nil {
			got += 10 * 24 * 3600 / m.Every.Mean()
		}
	}
	if want := 20.0 / 30 * (math.Exp(-30.0/20) - math.Exp(-60.0/20)); math.Abs(got/want-1) > 1e-3 {
		t.Errorf("A share of %g of the faults has a return, want %g.", got, want)
	}
}
