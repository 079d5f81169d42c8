package planning

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/cmd/internal/summary"
	"nines/model"
	"nines/model/modeltest"
)

// A pricedGroup needs some of its replicas, which fail and are repaired independently.
type pricedGroup struct {
	needed, size int
	days, hours  int // between failures, and to repair one
	price        int
}

// up returns the availability of g with more replicas.
func (g pricedGroup) up(added int) float64 {
	down := float64(g.hours) / float64(24*g.days+g.hours)
	return distuv.Binomial{N: float64(g.size + added), P: down}.CDF(float64(g.size + added - g.needed))
}

// lowestPrice returns the price of the cheapest replicas with which groups in series reach an availability. It tries all.
func lowestPrice(groups []pricedGroup, availability float64) float64 {
	if len(groups) == 0 && availability <= 1 {
		return 0
	}
	lowest := math.Inf(1)
	for added := 0; len(groups) > 0 && added <= 5; added++ {
		lowest = min(lowest, float64(added*groups[0].price)+lowestPrice(groups[1:], availability/groups[0].up(added)))
	}
	return lowest
}

// TestLowestPrice compares plans with brute force. The search is greedy, so one plan in 20 may cost more.
func TestLowestPrice(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 189))
	count := modeltest.Cases(3, modeltest.Sample(60, 400))
	dearer := 0
	for range count {
		var text strings.Builder
		var groups []pricedGroup
		var needs []string
		up := 1.0
		for i := range 3 + r.IntN(3) {
			g := pricedGroup{needed: 1 + r.IntN(3), days: 10 + r.IntN(50), hours: 2 + r.IntN(14), price: 10 * (2 + r.IntN(50))}
			g.size = max(2, g.needed+r.IntN(2))
			groups = append(groups, g)
			up *= g.up(0)
			fmt.Fprintf(&text, "component c%d { fails every %dd repair %dh costs %d/mo }\n", i, g.days, g.hours, g.price)
			fmt.Fprintf(&text, "service s%d { runs %d of c%d x %d }\n", i, g.needed, i, g.size)
			needs = append(needs, fmt.Sprint("s", i))
		}
		target := 1 - (1-up)*math.Pow(10, -0.1-2*r.Float64())
		fmt.Fprintf(&text, "service top { needs %s }\nslo top %.12f%%\n", strings.Join(needs, ", "), 100*target)

		found := planOf(t, text.String(), Options{Scope: Reachable})
		got := *summary.AddedCost(found.model.System, found.Whole.System)
		switch want := lowestPrice(groups, target); {
		case found.Status != model.Pass || got < want-1e-6:
			t.Errorf("got the status %s and a price of %v, want %v, for\n%s", found.Status, got, want, &text)
		case got > want+1e-6:
			t.Logf("%s costs %v, but %v is enough for\n%s", actionsOf(found.Whole.Changes), got, want, &text)
			dearer++
		}
	}
	if dearer > count/20 {
		t.Errorf("%d of %d plans cost more than they must", dearer, count)
	}
}
