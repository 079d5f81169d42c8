package present

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/graph"
)

// TestGraphShares checks that every view accounts for all of the downtime: the shares of the nodes, and the share that
// the caption says is not drawn.
func TestGraphShares(t *testing.T) {
	for _, name := range []string{"webshop", "multi-tier", "imported/shop", "money"} {
		file := "../../../../examples/" + name + ".nines"
		m, err := load.NewFiles(nil).Open(t.Context(), []string{file}, compiled.Variant{})
		if err != nil {
			t.Fatal(err)
		}
		a := &analyze.Analyzer{Model: m}
		a.Targets = []string{m.System.Targets[len(m.System.Targets)-1].Name}
		for _, view := range []string{DependsView, BlocksView, DomainsView} {
			g, _, err := Graph(t.Context(), a, GraphOptions{View: view})
			if err != nil {
				t.Fatal(err)
			}
			t.Run(name+" "+view, func(t *testing.T) { checkShares(t, g, 2e-3) })
		}
	}
}

func checkShares(t *testing.T, g *graph.Graph, tolerance float64) {
	sum := 0.0
	for _, n := range g.Nodes {
		sum += n.Share
	}
	for _, hidden := range regexp.MustCompile(`([\d.]+) % of downtime\)`).FindAllStringSubmatch(g.Note, -1) {
		share, _ := strconv.ParseFloat(hidden[1], 64)
		sum += share / 100
		// The caption is rounded, so it may be off by half of its last digit.
		_, decimals, _ := strings.Cut(hidden[1], ".")
		tolerance += 0.5 * math.Pow10(-len(decimals)) / 100
	}
	if math.Abs(sum-1) > tolerance {
		t.Errorf("%g of the downtime is accounted for: %s", sum, g.Note)
	}
}
