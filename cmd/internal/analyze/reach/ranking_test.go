package reach

import (
	"math"
	"slices"
	"testing"

	"nines/model"
)

// helpful returns the steps that take p closer to the first requirement, the best first.
func (s *search) helpful(p plan, steps []step) []step {
	return slices.Collect(s.rank(p, s.Wanted[0]).byWorth(steps, steps, leastGain))
}

func TestOrderOfSteps(t *testing.T) {
	opts := optionsForModel(t, plain, always(1))
	for name, c := range map[string]struct {
		excess              func(design) float64
		plan, offered, want string
	}{
		"the largest gain": {
			excess:  func(d design) float64 { return 1000 / d.a / d.b / d.b },
			offered: "a x 3, b x 3, c x 3", want: "b x 3, a x 3",
		},
		"equal gains": {
			excess:  func(d design) float64 { return 1000 / d.a / d.b },
			offered: "b x 3, a x 3", want: "b x 3, a x 3",
		},
		"a goal counts half": {
			excess:  func(d design) float64 { return 1000 * d.repairB / d.a },
			offered: "b repair 4h, a x 3", want: "a x 3, b repair 4h",
		},
		"unless it is enough": {
			excess:  func(d design) float64 { return d.repairB / 2 / d.a },
			offered: "a x 3, b repair 4h", want: "b repair 4h, a x 3",
		},
		"harm":          {excess: func(d design) float64 { return d.a }, offered: "a x 3"},
		"a tiny gain":   {excess: func(d design) float64 { return 100 - d.a }, offered: "a x 3"},
		"a step of p":   {excess: func(d design) float64 { return 100 / d.a }, plan: "a x 3", offered: "a x 3"},
		"an unknown":    {excess: always(math.NaN()).excess, offered: "a x 3"},
		"a first value": {excess: func(d design) float64 { return 9 * math.Sqrt(d.a-2.5) }, offered: "b x 3, a x 3", want: "a x 3"},
	} {
		s := start(t, withRules(opts, rule{excess: c.excess}))
		if got := namesOf(s.helpful(s.steps(t, c.plan), s.steps(t, c.offered))); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// TestVerdictsOfARanking counts the verdicts with which a ranking finds its best step, after it has rated all steps alone.
func TestVerdictsOfARanking(t *testing.T) {
	const all = "a x 3, b x 3, c x 3, a repair 4h"
	opts := optionsForModel(t, plain, always(1))
	causes := func(d design) float64 { return 400/d.a + 200/d.b + 100/d.c + d.repairA }
	afterA := func(d design) float64 { return 400/d.a + 600/min(d.a, d.c) + 200/d.b }
	for name, c := range map[string]struct {
		excess   func(design) float64
		plan     string
		isAfresh bool
		want     string
		verdicts int
	}{
		"the same plan":              {excess: causes, want: "a x 3"},
		"savings are bounds":         {excess: causes, plan: "a x 3", want: "b x 3", verdicts: 1},
		"afresh, they are not":       {excess: causes, plan: "a x 3", isAfresh: true, want: "b x 3", verdicts: 3},
		"a bound hides a synergy":    {excess: afterA, plan: "a x 3", want: "b x 3", verdicts: 1},
		"a fresh ranking reveals it": {excess: afterA, plan: "a x 3", isAfresh: true, want: "c x 3", verdicts: 3},
	} {
		s := start(t, withRules(opts, rule{excess: c.excess}))
		steps := s.steps(t, all)
		s.helpful(nil, steps)
		rank := s.rank
		if c.isAfresh {
			rank = s.rankAfresh
		}
		before := len(s.verdicts)
		got := rank(s.steps(t, c.plan), s.Wanted[0]).bestStep(steps, nil)
		if best := nameOf(got[len(got)-1]); best != c.want || len(s.verdicts)-before != c.verdicts {
			t.Errorf("%s: got %q after %d verdicts", name, best, len(s.verdicts)-before)
		}
	}
}

func TestBoundsOutliveReplacedStep(t *testing.T) {
	opts := optionsForModel(t, plain, rule{text: limit, excess: func(d design) float64 { return 400/d.a + 200/d.b }})
	for later, isBounded := range map[string]bool{"a x 4": true, "one more: a x 3, b x 3": true, "b x 3": false} {
		s := start(t, opts)
		futile := s.steps(t, "c x 3")
		s.helpful(s.steps(t, "a x 3"), futile)
		r := s.rank(s.steps(t, later), s.Wanted[0])
		if gain := r.mostGain(futile[0]); (gain == 0) != isBounded || r.isRated(futile[0]) {
			t.Errorf("%s: got the bound %g; rated: %v", later, gain, r.isRated(futile[0]))
		}
	}
}

// TestClimbFindsSynergy has a replica of c that helps only after one of a.
func TestClimbFindsSynergy(t *testing.T) {
	s := start(t, optionsForModel(t, plain, rule{text: limit, excess: func(d design) float64 { return 0.9/d.a + 2/min(d.a, d.c) }}))
	expectSteps(t, "the climb", s.climb(nil, s.Wanted[0], s.steps(t, "a x 3, b x 3, c x 3"), nil), "a x 3, c x 3")
}

// TestGroups asks with which steps the first is tried.
func TestGroups(t *testing.T) {
	const (
		steady   = "a repair 4h, b repair 4h, c repair 4h, a every 1y"
		replicas = "a x 3, b x 3, c x 3, c x 4"
		settings = "setting: a repair 4h, setting: b repair 4h, setting: c repair 4h, setting: a every 1y"
	)
	opts := optionsForModel(t, plain, rule{text: downtimeLimit, excess: always(2).excess}, always(2))
	for name, c := range map[string]struct {
		offered                string
		isSlow, isOtherMeasure bool
		isEstimated            bool
		triedOn                []string // the plans on which all steps have been tried together
		want                   int
	}{
		"steady dials":              {offered: steady + ", a x 3", want: 4},
		"too few":                   {offered: "a repair 4h, b repair 4h, c repair 4h", want: 1},
		"half of a current group":   {offered: steady, triedOn: []string{""}, want: 2},
		"all of an earlier one":     {offered: steady, triedOn: []string{"b x 4"}, want: 4},
		"replicas":                  {offered: replicas, want: 1},
		"replicas of a slow model":  {offered: replicas + ", a repair 4h", isSlow: true, want: 4},
		"other steps":               {offered: settings, isSlow: true, want: 1},
		"other steps again":         {offered: settings, triedOn: []string{"b x 4"}, isSlow: true, want: 4},
		"but not in a quick model":  {offered: settings, triedOn: []string{"b x 4"}, want: 1},
		"an estimated downtime":     {offered: replicas, isEstimated: true, want: 4},
		"another estimated measure": {offered: replicas, isEstimated: true, isOtherMeasure: true, want: 1},
	} {
		r := rule{excess: always(2).excess, simulated: c.isSlow}
		s := start(t, withRules(opts, r, r))
		q := s.Wanted[0]
		if c.isOtherMeasure {
			q = s.Wanted[1]
		}
		if c.isEstimated {
			s.trial(nil, q).Value.Method = model.Approximate
		}
		steps := s.steps(t, c.offered)
		for _, base := range c.triedOn {
			s.savings[q] = append(s.savings[q], &saving{base: s.steps(t, base), steps: steps, amount: 1})
		}
		if got := s.rank(nil, q).groupOf(steps[0], steps); len(got) != c.want || got[0] != steps[0] {
			t.Errorf("%s: got %q", name, namesOf(got))
		}
	}
}

func TestSpentRankingYieldsWhatItKnows(t *testing.T) {
	s := start(t, optionsForModel(t, plain, replicasOfEither(100)))
	s.helpful(nil, s.steps(t, "b x 3"))
	s.workLimit = 0
	expectSteps(t, "the rated steps", s.helpful(nil, s.steps(t, "a x 4, b x 3")), "b x 3")
}

// TestMostGain has a step that saved some multiples of the limit on a smaller plan. Its gain is the logarithm of the factor
// by which that would lower the value, or for a step that may be enough, of the room that it would leave.
func TestMostGain(t *testing.T) {
	opts := optionsForModel(t, plain, always(1))
	for _, c := range []struct{ level, saved, want float64 }{
		{level: 4, saved: 0, want: 0},
		{level: 4, saved: 1, want: math.Log(4. / 3)},
		{level: 4, saved: 2.3, want: math.Log(4 / 1.7)},
		{level: 4, saved: 2.5, want: enoughGain}, // A quarter more is enough.
		{level: 4, saved: 3.5, want: enoughGain + math.Ln2},
		{level: 4, saved: 5, want: math.Inf(1)},
		{level: 0.5, saved: 0, want: 0},
	} {
		s := start(t, withRules(opts, always(c.level)))
		q, steps := s.Wanted[0], s.steps(t, "a x 3")
		s.savings[q] = []*saving{
			{base: s.steps(t, "b x 3"), steps: steps, amount: c.saved},
			{steps: steps, amount: 2},                                    // on a smaller part of the plan
			{base: s.steps(t, "a repair 4h"), steps: steps, amount: 0.1}, // on no part of it
		}
		got := s.rank(s.steps(t, "b x 3, c x 3"), q).mostGain(steps[0])
		if got != c.want && (math.IsInf(c.want, 1) || !isClose(got, c.want)) {
			t.Errorf("%+v: got %g", c, got)
		}
	}
}

// TestTry tries the first step of a group, on a plan whose value is 100 + 8 + 20 times the limit.
func TestTry(t *testing.T) {
	opts := optionsForModel(t, plain, rule{text: limit, excess: func(d design) float64 { return 200/d.a + d.repairA + 10*d.b }})
	for _, c := range []struct {
		group, bounded string
		saved          float64
	}{
		{group: "a x 4", bounded: "a x 4", saved: 50},
		{group: "a x 4, a repair 4h", bounded: "a repair 4h, a x 4", saved: 54},
		{group: "a x 3, a x 4", bounded: "a x 3, a x 4", saved: 50},
		{group: "a x 4, a x 3", bounded: "a x 3, a x 4", saved: 50},
		{group: "a repair 4h, a repair 2h", bounded: "a repair 4h", saved: 4},
		{group: "b x 3", bounded: "b x 3"},
		{group: "b x 3, c x 3", bounded: "b x 3, c x 3", saved: 128 * (1 - 128./138)}, // Harm may hide as large a gain.
	} {
		s := start(t, opts)
		group, r := s.steps(t, c.group), s.rank(nil, s.Wanted[0])
		r.try(group[0], group)
		found := r.bounds[group[0]]
		expectSteps(t, c.group, found.steps, c.bounded)
		if !isClose(found.amount, c.saved) || r.isRated(group[0]) != (len(found.steps) == 1) {
			t.Errorf("%s: saves %g, want %g; rated: %v", c.group, found.amount, c.saved, r.isRated(group[0]))
		}
	}
}

// TestGroupIsHalved has five steps that have just been tried together.
func TestGroupIsHalved(t *testing.T) {
	const first, second = "a repair 4h, b repair 4h, c repair 4h", "a every 1y, b every 1y"
	s := start(t, optionsForModel(t, plain, always(2)))
	steps, r := s.steps(t, first+", "+second), s.rank(nil, s.Wanted[0])
	r.try(steps[0], steps)
	for i, want := range []string{first, first, first, second, second} {
		if got := namesOf(r.groupOf(steps[i], steps)); got != want {
			t.Errorf("%s: got %q, want %q", nameOf(steps[i]), got, want)
		}
	}
}

// TestOrderOfPurchases has a replica of a that gains twice as much as one of b, at ten times the price.
func TestOrderOfPurchases(t *testing.T) {
	s := start(t, optionsForModel(t, withPrices, rule{text: limit, excess: func(d design) float64 { return 1000 / d.a / d.a / d.b }}))
	steps := s.steps(t, "a x 3, b x 3")
	if got := s.rank(nil, s.Wanted[0]).worth(steps[0], 1); !math.IsInf(got, 1) {
		t.Errorf("a purchase that has not been tried is worth at most %g", got)
	}
	if got := namesOf(s.helpful(nil, steps)); got != "b x 3, a x 3" {
		t.Errorf("got %q", got)
	}
}
