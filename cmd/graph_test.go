package cmd

import (
	"math"
	"os"
	"regexp"
	"strconv"
	"testing"

	"nines/dsl"
)

// TestGraphShares wants all of the downtime in every view: what the nodes cause, and what
// the caption says is not drawn.
func TestGraphShares(t *testing.T) {
	for _, file := range []string{"../examples/webshop.nines", "../examples/multi-tier.nines", "../examples/imported/shop.nines", "../examples/money.nines"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		sys, _ := dsl.Load(file, text, dsl.Options{})
		for _, view := range []string{dependsView, blocksView, domainsView} {
			f := &graphFlags{view: choice{value: view}}
			f.systems = []string{sys.Targets[len(sys.Targets)-1].Name}
			g, _, err := f.graph(t.Context(), sys, []string{file})
			if err != nil {
				t.Fatal(err)
			}
			sum := 0.0
			for _, n := range g.Nodes {
				sum += n.Share
			}
			if hidden := regexp.MustCompile(`([\d.]+) % of downtime\)`).FindStringSubmatch(g.Note); hidden != nil {
				share, _ := strconv.ParseFloat(hidden[1], 64)
				sum += share / 100
			}
			if math.Abs(sum-1) > 2e-3 {
				t.Errorf("%s, %s: %g of the downtime is accounted for: %s", file, view, sum, g.Note)
			}
		}
	}
}
