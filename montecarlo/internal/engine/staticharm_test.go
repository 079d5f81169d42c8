package engine

import (
	"fmt"
	"maps"
	"math"
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// TestStaticHarms has the static parts 0 and 1, which are down for 1 % and 2 % of the time. A pair has the likelier part first.
func TestStaticHarms(t *testing.T) {
	var b *simtest.Builder
	down := func(share float64) int { return b.One(simtest.Stop(1-share, share)) }
	either := func(nodes ...int) int { return b.AtLeast(1, nodes...) }
	const first, second = 0, 1 // the parts and their leaves
	for name, c := range map[string]struct {
		root func() int
		want map[string]float64
	}{
		"in series":      {func() int { return b.Series(first, second) }, map[string]float64{"[0]": 1, "[1]": 1}},
		"in parallel":    {func() int { return either(first, second) }, map[string]float64{"[0]": 0.02, "[1]": 0.01, "[1 0]": 1}},
		"one spare":      {func() int { return b.AtLeast(2, first, down(0.1), down(0.2)) }, map[string]float64{"[0]": 0.3}},
		"two spares":     {func() int { return either(first, down(0.1), down(0.2)) }, map[string]float64{"[0]": 0.3 * 0.3 / 2}},
		"nested":         {func() int { return either(b.Series(either(first, down(0.1))), down(0.2)) }, map[string]float64{"[0]": 0.1 * 0.2}},
		"beside a sum":   {func() int { return either(first, b.Series(down(0.1), down(0.2))) }, map[string]float64{"[0]": 0.3}},
		"at most always": {func() int { return b.AtLeast(2, first, down(0.6), down(0.7)) }, map[string]float64{"[0]": 1}},
		"a sum at most 1": {
			func() int { return either(first, b.Series(down(0.6), down(0.7)), down(0.1)) },
			map[string]float64{"[0]": 1.1 * 1.1 / 2},
		},
		"the worst of three ways": {
			func() int {
				return b.Series(either(first, down(0.1)), either(first, down(0.3)), either(b.Leaf(first), down(0.2)))
			},
			map[string]float64{"[0]": 0.3},
		},
		"a partial fallback": {
			func() int { return b.Fallback(first, second, 0.75) },
			map[string]float64{"[0]": 0.25, "[1]": 0.01, "[1 0]": 0.75},
		},
		"the likelier part has the fallback": {
			func() int { return b.Fallback(second, first, 0.75) },
			map[string]float64{"[0]": 0.02, "[1]": 0.25, "[1 0]": 0.75},
		},
		"a domain": {
			func() int {
				b.Sys.Parts[second].Kind = model.Domain
				return either(first, b.Leaf(b.Part(second, simtest.Stop(0.9, 0.1))))
			},
			map[string]float64{"[0]": 0.12, "[1]": 0.01, "[1 0]": 1},
		},
		"bad deploys": {
			func() int {
				service := b.Service([]int{down(0.1)})
				b.Deploys(service, 0.01, simtest.Fixed(2), simtest.Fixed(3), 1)
				return either(first, service)
			},
			map[string]float64{"[0]": 0.1 + 0.01*5},
		},
		"a soft dependency": {func() int { return b.Service([]int{first}, second) }, map[string]float64{"[0]": 1}},
	} {
		b = simtest.NewBuilder()
		b.Leaf(b.Static(model.ProbOf(0.01).Not()))
		b.Leaf(b.Static(model.ProbOf(0.02).Not()))
		got := map[string]float64{}
		for _, h := range compiled(t, b.Target("s", c.root())).P.StaticHarms()[0] {
			got[fmt.Sprint(h.Parts)] += h.Loss
		}
		if !maps.EqualFunc(got, c.want, func(x, y float64) bool { return math.Abs(x/y-1) < 1e-9 }) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// TestSpareMembers has gates with four children.
func TestSpareMembers(t *testing.T) {
	for _, c := range []struct {
		kind    model.NodeKind
		needed  int
		hasLoad bool
		want    int
	}{
		{model.Series, 0, false, 0},
		{model.Else, 0, false, 3},
		{model.AtLeast, 2, false, 2},
		{model.Standby, 0, false, 3},
		{model.Quorum, 3, false, 1},
		{model.Pool, 1, false, 3},
		{model.Pool, 1, true, 1},
		{model.Pool, 4, true, 0},
	} {
		n := model.Node{Kind: c.kind, K: c.needed, Children: make([]int, 4)}
		if c.hasLoad {
			n.Loads = make([]model.Load, 1)
		}
		if got := spareMembers(&n); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

// TestStaticOverlap checks that only the parts that are down by chance count.
func TestStaticOverlap(t *testing.T) {
	b := simtest.NewBuilder()
	var parts, leaves []int
	for _, down := range []float64{0.1, 1, 0.2, 0, 0.3} {
		parts = append(parts, b.Static(model.ProbOf(down).Not()))
		leaves = append(leaves, b.Leaf(parts[len(parts)-1]))
	}
	const want = 0.1*0.2 + 0.1*0.3 + 0.2*0.3
	if got := compiled(t, b.Target("s", b.AtLeast(1, leaves...))).P.StaticOverlap(parts); math.Abs(got/want-1) > 1e-12 {
		t.Errorf("got %g, want %g", got, want)
	}
}
