package integration

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
)

// A tier is a service whose pods are spread over two zones.
type tier struct {
	pods     int
	capacity float64 // of one pod
	needs    []int
}

// The failures of randomTiers, in hours.
const (
	podLife    = 500.0
	podRepair  = 0.5
	zoneLife   = 2000.0
	zoneRepair = 2.0
)

// randomTiers returns a graph of services that each need the next one and maybe another, and its model.
func randomTiers(r *rand.Rand) ([]tier, string) {
	tiers := make([]tier, 6)
	load := make([]float64, len(tiers))
	load[0] = 1000
	text := fmt.Sprintf("domain zone[2] { fails every %gh repair %gh }\n", zoneLife, zoneRepair)
	for i := range tiers {
		t := &tiers[i]
		t.pods = 4
		t.capacity = math.Round(load[i] * (1.1 + 1.2*r.Float64()) / float64(t.pods))
		clauses := ""
		if i == 0 {
			clauses = "demand 1000 rps"
		}
		for j := i + 1; j < len(tiers); j++ {
			if j == i+1 || r.IntN(2) == 0 {
				t.needs = append(t.needs, j)
				load[j] += load[i]
				clauses += fmt.Sprintf(" needs s%d", j)
			}
		}
		text += fmt.Sprintf("component p%d { fails every %gh repair %gh capacity %g rps }\n", i, podLife, podRepair, t.capacity)
		text += fmt.Sprintf("service s%d { runs 1 of p%d x %d in zone %s }\n", i, i, t.pods, clauses)
	}
	return tiers, text
}

// servedShare returns the share of the requests to a tier that succeed, given the working pods of each tier.
func servedShare(tiers []tier, working []int, target int) float64 {
	load := make([]float64, len(tiers))
	load[0] = 1000
	served := 1.0
	for i, t := range tiers {
		admitted := 0.0
		if working[i] > 0 {
			admitted = min(1, float64(working[i])*t.capacity/load[i])
		}
		for _, j := range t.needs {
			load[j] += admitted * load[i]
		}
		if i >= target {
			served *= admitted
		}
	}
	return served
}

// enumerateTiers returns the unavailability of a tier and its share of time down, as sums over all states.
func enumerateTiers(tiers []tier, target int) (failed, down float64) {
	var visit func(zones int, working []int, p float64)
	visit = func(zones int, working []int, p float64) {
		if len(working) == len(tiers) {
			if served := servedShare(tiers, working, target); served < 1-1e-12 {
				failed += p * (1 - served)
				down += p
			}
			return
		}
		placed := tiers[len(working)].pods / 2 * zones
		pods := distuv.Binomial{N: float64(placed), P: podLife / (podLife + podRepair)}
		for k := range placed + 1 {
			visit(zones, append(working, k), p*pods.Prob(float64(k)))
		}
	}
	for zones := range 3 {
		visit(zones, nil, distuv.Binomial{N: 2, P: zoneLife / (zoneLife + zoneRepair)}.Prob(float64(zones)))
	}
	return failed, down
}

func TestCapacityGraphsMatchEnumeration(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	estimates := 0
	for range modeltest.Sample(modeltest.Cases(2, 4), 20) {
		tiers, text := randomTiers(r)
		sys, err := compile(text)
		if err != nil {
			t.Fatal(err)
		}
		results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true})
		if err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		for i, result := range results {
			check := func(v model.Value, want float64) {
				if v.Bounded {
					estimates++
				} else {
					v.Low, v.High = v.Value, v.Value
				}
				if want < v.Low*(1-1e-9) || want > v.High*(1+1e-9) {
					t.Errorf("%s of s%d is %g to %g, want %g in\n%s", v.Measure, i, v.Low, v.High, want, text)
				}
			}
			failed, down := enumerateTiers(tiers, i)
			unavailability, _ := result.Find(model.Unavailability)
			timeUp, _ := result.Find(model.TimeUp)
			check(unavailability, failed)
			check(timeUp.Not(), down)
		}
	}
	if estimates == 0 {
		t.Error("all graphs were solved exactly")
	}
}

// The loads are not simplified where that would have a large or unknown error.
func TestCapacityGraphsThatAreDeclined(t *testing.T) {
	_, text := randomTiers(rand.New(rand.NewPCG(1, 2)))
	for name, changed := range map[string]string{
		"long repairs": strings.ReplaceAll(text, "repair 0.5h", "repair 20h"),
		"a threshold":  strings.Replace(text, "demand", "up at 70% demand", 1),
		"a fallback":   strings.Replace(text, "needs s1", "needs s1 else s5", 1),
	} {
		sys, err := compile(changed)
		if err != nil {
			t.Fatal(err)
		}
		results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true, Targets: []string{"s0"}})
		if !errors.Is(err, markov.ErrSize) {
			t.Errorf("%s: got %v and %v, want a refusal", name, results, err)
		}
	}
}
