package reach

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze/dials"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// TestFewerGroups has a fix that adds a replica to each of many groups. Dials replace it if 12 of them are enough, or half.
func TestFewerGroups(t *testing.T) {
	const most = 26
	text := "component a { fails every 90d repair 8h }\n"
	var names []string
	for i := range most {
		names = append(names, fmt.Sprint("group", i))
		text += "service " + names[i] + " { runs a x 2 }\n"
	}
	opts := optionsForModel(t, text+"service top { needs "+strings.Join(names, ", ")+" }", always(1))
	for _, c := range []struct {
		groups, needed int
		isInBase       bool
		isReplaced     bool
	}{
		{groups: 12, needed: 1},
		{groups: 13, needed: 12, isReplaced: true},
		{groups: 13, needed: 12, isInBase: true},
		{groups: 13, needed: 13},
		{groups: most, needed: 13, isReplaced: true},
		{groups: most, needed: 14},
	} {
		s := start(t, withRules(opts, rule{excess: func(d design) float64 { return float64(2*most+c.needed) / d.a }}))
		fix := model.Improvement{Change: model.OneMore}
		for _, d := range lists.Filter(s.dials, func(d *dials.Dial) bool { return d.Stride > 0 })[:c.groups] {
			fix.Edits = append(fix.Edits, d.Rungs[0].Edits...)
		}
		p := plan{{fix: &fix}}
		var base plan
		if c.isInBase {
			base = p
		}
		want := "0 dials in 1 steps"
		if c.isReplaced {
			want = fmt.Sprintf("%d dials in %[1]d steps", c.needed)
		}
		p = s.withFewerGroups(p, base, s.Wanted)
		if got := fmt.Sprintf("%d dials in %d steps", len(lists.Filter(p, step.addsReplicas)), len(p)); got != want {
			t.Errorf("%+v: got %s, want %s", c, got, want)
		}
	}
}

// TestPrune has plans with two steps, of which either is enough.
func TestPrune(t *testing.T) {
	r := rule{text: limit, excess: func(d design) float64 { return min(5/(d.a+d.b), d.repairA/4) }}
	free, priced := optionsForModel(t, plain, r), optionsForModel(t, withPrices, r)
	for _, c := range []struct {
		opts             Options
		from, base, want string
	}{
		{opts: priced, from: "a x 3, b x 3", want: "b x 3"},
		{opts: priced, from: "a x 3, b x 3", base: "a x 3", want: "a x 3"},
		{opts: priced, from: "a repair 4h, a x 3", want: "a x 3"},
		{opts: free, from: "a repair 4h, a x 3", want: "a x 3"},
		{opts: free, from: "a x 4, b x 3", want: "b x 3"},
	} {
		s := start(t, c.opts)
		expectSteps(t, c.from, s.prune(s.steps(t, c.from), s.steps(t, c.base), s.Wanted), c.want)
	}
}

// TestPreferActions has a plan with a wish for a faster repair.
func TestPreferActions(t *testing.T) {
	const wish = "a repair 4h"
	twoActions := rule{text: limit, excess: func(d design) float64 { return d.repairA / min(d.b, 3) / min(d.c, 3) }}
	opts := optionsForModel(t, plain, twoActions)
	for name, c := range map[string]struct {
		rule                rule
		fewest              bool
		from, offered, want string
	}{
		"one action for the fewest": {rule: halvedByReplicas(3), fewest: true, from: wish, offered: "a x 3", want: "a x 3"},
		"but not two":               {rule: twoActions, fewest: true, from: wish, offered: "b x 3, c x 3", want: wish},
		"no last resort":            {rule: halvedByReplicas(3), from: wish, offered: "one more: a x 3 + b x 3", want: wish},
		"no other wish":             {rule: repairWithin(4), from: wish, offered: "a repair 1h", want: wish},
		"an action stays":           {rule: replicasOfEither(5), from: "a x 3", offered: "b x 3", want: "a x 3"},
	} {
		s := start(t, withRules(opts, c.rule))
		s.Fewest = c.fewest
		s.goals = s.Wanted
		s.offer(t, c.offered)
		expectSteps(t, name, s.preferActions(s.steps(t, c.from)), c.want)
	}
}

// TestManyWishesStay has a wish that a replica could replace or a second dial could share, beside other wishes.
func TestManyWishesStay(t *testing.T) {
	many := plain
	for i := range fewCandidates {
		many += fmt.Sprintf("component other%d { fails every 90d repair 8h }\n", i)
	}
	excess := func(d design) float64 { return math.Pow(4, 2-d.a) * d.repairA * d.repairB / 16 }
	opts := optionsForModel(t, many, rule{text: limit, excess: excess})
	for wishes, stays := range map[int]bool{fewCandidates: false, fewCandidates + 1: true} {
		s := start(t, opts)
		s.goals = s.Wanted
		s.offer(t, "a x 3, b repair 1h")
		p := s.steps(t, "a repair 2h")
		for i := range wishes - 1 {
			p = p.with(s.dialNamed(t, fmt.Sprintf("other%d repair 4h", i)))
		}
		for _, got := range []plan{s.preferActions(p), s.shareEffort(p)} {
			if slices.Equal(got, p) != stays {
				t.Errorf("%d wishes: got %q", wishes, namesOf(got))
			}
		}
	}
}

// TestPreferScenarios has a plan that gives a its third replica.
func TestPreferScenarios(t *testing.T) {
	either := replicasOfEither(5)
	noFaster := rule{text: otherLimit, excess: func(d design) float64 { return 8 / d.repairB }}
	opts := optionsForModel(t, plain, either, noFaster)
	for name, c := range map[string]struct {
		rule          rule
		offered, want string
	}{
		"the same components":   {rule: either, offered: "scenario: a x 3", want: "scenario"},
		"the same, if trimmed":  {rule: either, offered: "scenario: a x 4", want: "scenario"},
		"other components":      {rule: either, offered: "scenario: b x 3", want: "a x 3"},
		"it breaks a guard":     {rule: either, offered: "scenario: a x 3 + b repair 4h", want: "a x 3"},
		"another kind of fix":   {rule: either, offered: "one more: a x 3", want: "a x 3"},
		"it takes a simulation": {rule: simulated(either), offered: "scenario: a x 3", want: "a x 3"},
	} {
		s := start(t, withRules(opts, c.rule, noFaster))
		s.goals = s.Wanted[:1]
		s.guards = s.Wanted[1:]
		s.offer(t, c.offered)
		expectSteps(t, name, s.preferScenarios(s.steps(t, "a x 3")), c.want)
	}
}

// TestShareEffort limits the product of two repair times, each of which is 8h.
func TestShareEffort(t *testing.T) {
	product := func(most float64) rule {
		return rule{text: limit, excess: func(d design) float64 { return d.repairA * d.repairB / most }}
	}
	opts := optionsForModel(t, plain, product(16))
	for name, c := range map[string]struct {
		most        float64
		lowersRate  bool // the second time counts as a failure rate
		isSimulated bool
		from, want  string
	}{
		"not by simulation":          {most: 16, isSimulated: true, from: "a repair 2h", want: "a repair 2h"},
		"a factor of 4 is shared":    {most: 16, from: "a repair 2h", want: "a repair 4h, b repair 4h"},
		"not with a failure rate":    {most: 16, lowersRate: true, from: "a repair 2h", want: "a repair 2h"},
		"a factor of 2.7 is not":     {most: 24, from: "a repair 3h", want: "a repair 3h"},
		"two modest ones fall short": {most: 8, from: "a repair 1h", want: "a repair 1h"},
	} {
		r := product(c.most)
		r.simulated = c.isSimulated
		s := start(t, withRules(opts, r))
		s.goals = s.Wanted
		s.offer(t, "a repair 1h, b repair 1h")
		if c.lowersRate {
			s.dialNamed(t, "b repair 1h").dial.Rank = dials.FailureRate
		}
		expectSteps(t, name, s.shareEffort(s.steps(t, c.from)), c.want)
	}
}

// TestPartnerBreaksNothing has one dial that could share the effort, but another requirement needs it as it is.
func TestPartnerBreaksNothing(t *testing.T) {
	product := rule{text: limit, excess: func(d design) float64 { return d.repairA * d.repairB / 16 }}
	noFaster := rule{text: otherLimit, excess: func(d design) float64 { return 8 / d.repairB }}
	s := start(t, optionsForModel(t, plain, product, noFaster))
	s.goals = s.Wanted[:1]
	s.guards = s.Wanted[1:]
	s.offer(t, "a repair 1h, b repair 1h")
	expectSteps(t, "the plan", s.shareEffort(s.steps(t, "a repair 2h")), "a repair 2h")
}

func TestPassingPlanGetsNoPartner(t *testing.T) {
	s := start(t, optionsForModel(t, plain, repairWithin(4)))
	s.goals = s.Wanted
	expectSteps(t, "the plan", s.withPartner(s.steps(t, "a repair 4h")), "")
}
