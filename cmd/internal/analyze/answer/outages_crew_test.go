package answer

import (
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
	"nines/montecarlo"
)

// addShapley adds weight to the failed component that takes the line down, averaged over all orders of the failures.
func addShapley(shares []float64, l mortalLine, joined, waiting int, weight float64) {
	weight /= float64(bits.OnesCount(uint(waiting)))
	for i := range shares {
		switch bit := 1 << i; {
		case waiting&bit == 0:
		case l.isUp(joined | bit):
			addShapley(shares, l, joined|bit, waiting&^bit, weight)
		default:
			shares[i] += weight
		}
	}
}

// neededInChain returns the share of c0 to c3 in the outages of sys, which has the structure of l.
func neededInChain(t *testing.T, sys *model.System, l mortalLine) map[string]float64 {
	in, err := reference.New(sys)
	if err != nil {
		t.Fatal(err)
	}
	states, err := in.States()
	if err != nil {
		t.Fatal(err)
	}
	bitOf := map[string]int{"c0": 1, "c1": 2, "c2": 4, "c3": 8}
	failedIn := func(s *reference.State) (failed int) {
		for node, n := range sys.Nodes {
			if shares, _ := s.Shares(node); n.Kind == model.Leaf && shares.OK == 0 {
				failed |= bitOf[sys.Parts[n.Part].Name]
			}
		}
		return failed
	}
	rates := make([]float64, len(bitOf))
	total := 0.0
	for _, s := range states {
		for _, step := range s.Next {
			if l.isUp(failedIn(s)) && !l.isUp(failedIn(step.To)) {
				addShapley(rates, l, 0, failedIn(step.To), s.Probability*step.Rate)
				total += s.Probability * step.Rate
			}
		}
	}
	shares := map[string]float64{}
	for i, rate := range rates {
		shares[fmt.Sprint("c", i)] = rate / total
	}
	return shares
}

func simulateNeeded(t *testing.T, sys *model.System) map[string]float64 {
	list, err := montecarlo.Importance(t.Context(), sys, "s", montecarlo.Options{Events: 500_000, SplitOutages: true})
	if err != nil {
		t.Fatal(err)
	}
	shares := map[string]float64{}
	for _, found := range list {
		shares[found.Event.Name] = found.Outages
	}
	return shares
}

func TestCrewOutagesMatchTheChain(t *testing.T) {
	names := []string{"c0", "c1", "c2", "c3", "lathe"}
	for seed := range modeltest.Cases(1, modeltest.Sample(8, 50)) {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		l := mortalLine{k: 1 + (seed+1)%3}
		text := fmt.Sprintf("system s = series(c0, %d of (c1, c2, c3))\n", l.k)
		text += fmt.Sprintf("crew ops x %d { repairs c0, c1, c2, c3, lathe }\n", 1+seed%2)
		for _, name := range names {
			text += fmt.Sprintf("component %s { fails every %dh repair exponential(mean %dh) }\n", name, 40+r.IntN(160), 2+r.IntN(8))
		}
		sys := load(t, text)
		got, want := simulateNeeded(t, sys), neededInChain(t, sys, l)
		for _, name := range names {
			if math.Abs(got[name]-want[name]) > 0.015 || want[name] == 0 && got[name] != 0 {
				t.Errorf("%s%s: got %g, want %g", text, name, got[name], want[name])
			}
		}
	}
}

func TestBystanderOfGroupCausesNoOutage(t *testing.T) {
	roles := []string{"service s { needs g }", "service s { needs g uses lathe }"}
	for t, role := range modeltest.Rows(t, 1, roles) {
		got := simulateNeeded(t, load(t, "component a, b, lathe { fails every 50h repair 5h }\nstandby g { a, b switch 1m }\n"+
			"crew ops x 1 { repairs a, b, lathe }\n"+role))
		if got["lathe"] != 0 || got["a"]+got["b"] < 0.95 {
			t.Errorf("%s: got %v, want all outages from a and b", role, got)
		}
	}
}
