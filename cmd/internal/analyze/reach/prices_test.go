package reach

import (
	"strings"
	"testing"
)

// TestCheapestOrFewest has a rule that takes a replica of a for 100 a month, or one each of b and c for 20 together.
func TestCheapestOrFewest(t *testing.T) {
	priced := strings.NewReplacer(
		"repair ta", "repair ta costs 100/mo", "repair tb", "repair tb costs 10/mo", "99%", "99% costs 10/mo").Replace(source)
	either := rule{text: limit, excess: func(d design) float64 { return 3 / (1 + 2*(d.a-2) + min(d.b-2, 1) + min(d.c-2, 1)) }}
	t.Run("cheapest", func(t *testing.T) {
		expectDesign(t, optionsForModel(t, priced, either), design{a: 2, b: 3, c: 3, repairA: 8, repairB: 8})
	})
	t.Run("fewest", func(t *testing.T) {
		opts := optionsForModel(t, priced, either)
		opts.Fewest = true
		expectDesign(t, opts, design{a: 3, b: 2, c: 2, repairA: 8, repairB: 8})
	})
}

// TestFewestIgnoresPrices has a rule that a replica of a meets as well as one of b.
func TestFewestIgnoresPrices(t *testing.T) {
	either := rule{text: limit, excess: func(d design) float64 { return 5 / (d.a + d.b) }}
	planFor := func(source string) design {
		opts := optionsForModel(t, source, either)
		opts.Fewest = true
		return designOf(find(t, opts).System)
	}
	want := planFor(source)
	if want.a+want.b != 5 {
		t.Fatalf("got %+v, want one more replica", want)
	}
	for _, prices := range [][2]string{{"100/mo", "10/mo"}, {"10/mo", "100/mo"}} {
		priced := strings.NewReplacer("repair ta", "repair ta costs "+prices[0], "repair tb", "repair tb costs "+prices[1])
		if got := planFor(priced.Replace(source)); got != want {
			t.Errorf("got %+v at the prices %v, and %+v without them", got, prices, want)
		}
	}
}
