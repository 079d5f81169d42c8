package reach

import (
	"slices"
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

// TestGainForMoneyCountsOnlyTheStep adds a replica of b for 10 a month. It takes the value from 20/5 to 20/6 of the limit.
func TestGainForMoneyCountsOnlyTheStep(t *testing.T) {
	s := start(t, optionsForModel(t, withPrices, replicasOfEither(20)))
	got := s.gainForMoney(s.steps(t, "a x 3"), s.steps(t, "b x 3")[0], s.Wanted[0])
	if want := (20./5 - 20./6) / 10; !isClose(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestBurden(t *testing.T) {
	free, priced := optionsForModel(t, plain), optionsForModel(t, withPrices)
	fewest := priced
	fewest.Fewest = true
	for _, c := range []struct {
		opts             Options
		lighter, heavier string
	}{
		{opts: free, lighter: "a x 3", heavier: "b x 3, c x 3"},
		{opts: free, lighter: "b x 3, c x 3", heavier: "a repair 4h"},
		{opts: free, lighter: "a repair 4h, b repair 4h", heavier: "fallback: a x 3"},
		{opts: priced, lighter: "b x 3, c x 3", heavier: "a x 3"},
		{opts: priced, lighter: "a x 3", heavier: "setting: a repair 4h"},
		{opts: fewest, lighter: "a repair 4h", heavier: "b x 3, c x 3"},
	} {
		s := start(t, c.opts)
		if lighter, heavier := s.burden(s.steps(t, c.lighter)), s.burden(s.steps(t, c.heavier)); slices.Compare(lighter, heavier) >= 0 {
			t.Errorf("%q has the burden %v, and %q only %v", c.lighter, lighter, c.heavier, heavier)
		}
	}
}

// TestExchange has a rule that takes a replica of a, or one each of b and c, or a faster repair.
func TestExchange(t *testing.T) {
	r := rule{text: limit, excess: func(d design) float64 { return d.repairA / 4 / (d.a - 1 + min(d.b-2, 1)/2 + min(d.c-2, 1)/2) }}
	free, priced := optionsForModel(t, plain, r), optionsForModel(t, withPrices, r)
	fewest := free
	fewest.Fewest = true
	for name, c := range map[string]struct {
		opts       Options
		from, want string
	}{
		"for a cheaper plan":      {opts: priced, from: "a x 3", want: "b x 3, c x 3"},
		"not for a dearer one":    {opts: priced, from: "b x 3, c x 3", want: "b x 3, c x 3"},
		"not by simulation":       {opts: withRules(priced, simulated(r)), from: "a x 3", want: "a x 3"},
		"not a goal for replicas": {opts: priced, from: "a repair 4h", want: "a repair 4h"},
		"for a shorter plan":      {opts: fewest, from: "b x 3, c x 3", want: "a x 3"},
		"only if asked":           {opts: free, from: "b x 3, c x 3", want: "b x 3, c x 3"},
	} {
		s := start(t, c.opts)
		s.goals = s.Wanted
		s.offer(t, "a x 3, b x 3, c x 3")
		expectSteps(t, name, s.exchange(s.steps(t, c.from)), c.want)
	}
}
