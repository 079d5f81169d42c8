package integration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// unavailabilityOf returns the unavailability of the service `s` in a model, which must load.
func unavailabilityOf(t *testing.T, text string) model.Value {
	t.Helper()
	sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%s\n%v", text, diagnostics)
	}
	opts := analytic.Options{Targets: []string{"s"}, Measures: []model.Measure{model.Unavailability}}
	results, _, err := analytic.Evaluate(t.Context(), sys, opts)
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	got, ok := results[0].Find(model.Unavailability)
	if !ok {
		t.Fatalf("%s\nno unavailability", text)
	}
	return got
}

// TestCapacityShareEnumerated checks four replicas with silent failures and a percentage capacity against an
// enumeration of their states, for several capacities and numbers of retries.
func TestCapacityShareEnumerated(t *testing.T) {
	const replicas = 4
	chances := [3]float64{20.0 / 23, 2.0 / 23, 1.0 / 23} // up, failed undetected, known to be down
	for _, percent := range []float64{25, 33.3333333333, 40, 100} {
		for retry := range 3 {
			want := 0.0
			for state := range 81 { // a number in base 3, with one digit for each replica
				chance := 1.0
				var count [3]float64
				for range replicas {
					chance *= chances[state%3]
					count[state%3]++
					state /= 3
				}
				up, undetected := count[0], count[1]
				if up == 0 {
					want += chance
					continue
				}
				unanswered := 1.0 // the probability that every try goes to a replica with an undetected failure
				for try := 0.0; try <= float64(retry) && unanswered > 0; try++ {
					unanswered *= (undetected - try) / (up + undetected - try)
				}
				want += chance * max(unanswered, 1-up*percent/100)
			}
			text := fmt.Sprintf("component pod { fails silent every 20h detect 2h repair 1h  capacity %v%% }\n"+
				"service s { runs pod x %d retry %d }", percent, replicas, retry)
			if got := unavailabilityOf(t, text); math.Abs(got.Value-want) > 1e-10*want || got.Method != model.Exact {
				t.Errorf("%s\ngot %+v, want exactly %v", text, got, want)
			}
		}
	}
}

// TestCapacityShareInOtherPool checks that a percentage capacity does not limit its component in a pool that has a
// demand in requests per second.
func TestCapacityShareInOtherPool(t *testing.T) {
	const text = `
		component a, b { fails silent every 20h detect 2h repair 1h  CAPACITY }
		component c { fails every 20h repair 1h  capacity 600 rps }
		service other { runs 1 of (a, b) }
		service s { demand 1000 rps  runs 1 of (a, c) }`
	got := unavailabilityOf(t, strings.Replace(text, "CAPACITY", "capacity 50%", 1)).Value
	want := unavailabilityOf(t, strings.Replace(text, "CAPACITY", "", 1)).Value
	if math.Abs(got-want) > 1e-12*want {
		t.Errorf("got %v, want %v", got, want)
	}
}

// randomReplicas returns a model whose service `s` runs replicas of a component or, if ofService is set, of a service.
// The model has the placeholders CAPACITY, in the declaration of the replicas, and DEMAND.
func randomReplicas(r *rand.Rand, ofService bool) string {
	oneOf := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	failures := oneOf(
		"fails every 10d repair 5h",
		"fails restart every 10d repair 1h resync 4h",
		"fails silent every 10d detect 5h repair 1h",
		"fails silent every 10d detect 0s repair 1h",
		"fails byzantine every 10d detect 5h repair 1h",
		"fails every 10d repair 5h  fails silent every 20d detect 5h repair 1h",
		"hangs every 10d for 5h",
		"availability 98% repair 5h",
	)
	zone := oneOf("never fails", "fails every 30d repair 3h", "fails silent every 30d detect 3h repair 1h")
	text := "domain zone[3] { " + zone + " }\n"
	errors := oneOf("", "", "errors 1%")
	deploys := oneOf("", "", "deploys 1/d drops 5m", "deploys 1/d bad 5% detect 1h rollback 1h hits 30%")
	members := oneOf("", "2 of ", "3 of ")
	retry := oneOf("", "retry 1", "retry 2")
	if ofService {
		text += fmt.Sprintf("component pod { %s %s }\n", failures, errors)
		text += fmt.Sprintf("service cell { runs pod x 2 %s  %s  CAPACITY }\n", oneOf("", "retry 1"), deploys)
		return text + fmt.Sprintf("service s { DEMAND runs %scell x 3 in zone }\n", members)
	}
	text += fmt.Sprintf("component pod { %s %s CAPACITY }\n", failures, errors)
	text += fmt.Sprintf("service s { DEMAND runs %spod x 3 in zone %s  %s }\n", members, retry, deploys)
	return text + oneOf("", "", "maintenance patch { every 7d for 1h takes s.pod rolling anyway drops 20m }\n")
}

// TestCapacityShareRelations checks two rules on random models. A percentage capacity never raises the availability.
// For replicas of a component, it gives the same result as the equivalent capacity and demand in requests per second.
func TestCapacityShareRelations(t *testing.T) {
	models := modeltest.Sample(modeltest.Cases(8, 40), 600)
	for seed := range models {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		ofService := seed%4 == 0
		text := randomReplicas(r, ofService)
		with := func(capacity, demand string) float64 {
			return unavailabilityOf(t, strings.NewReplacer("CAPACITY", capacity, "DEMAND", demand).Replace(text)).Value
		}
		percent := []int{34, 40, 50, 70, 100}[r.IntN(5)]
		limited := with(fmt.Sprintf("capacity %d%%", percent), "")
		if unlimited := with("", ""); limited < unlimited*(1-1e-9) {
			t.Errorf("%sunavailability is %v with %d%%, but %v without a capacity", text, limited, percent, unlimited)
		}
		if ofService {
			continue
		}
		want := with(fmt.Sprintf("capacity %d rps", 4*percent), "demand 400 rps")
		if math.Abs(limited-want) > 1e-9*want {
			t.Errorf("%sunavailability is %v with %d%%, but %v with request rates", text, limited, percent, want)
		}
	}
}
