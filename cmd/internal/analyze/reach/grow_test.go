package reach

import (
	"math"
	"strings"
	"testing"

	"nines/model"
)

func TestExcess(t *testing.T) {
	q := optionsForModel(t, plain, always(1)).Wanted[0]
	for _, c := range []struct {
		verdict model.Verdict
		want    float64
	}{
		{verdict: verdictAt(q, model.Fail, 3), want: 2},
		{verdict: verdictAt(q, model.Undecided, 0.9)},
		{verdict: verdictAt(q, model.Pass, 1.1)},
		{verdict: model.Verdict{Requirement: q, Status: model.Undecided}, want: math.Expm1(unknownDistance)},
	} {
		if got := excess(c.verdict); !isClose(got, c.want) {
			t.Errorf("%s at %v: got %v, want %v", c.verdict.Status, c.verdict.Value, got, c.want)
		}
	}
}

// TestLeading has an excess of 2. With the synergy of 1.25, a step that has saved 1.6 may be enough.
func TestLeading(t *testing.T) {
	const all = "a repair 4h, a x 3, b x 3, c x 3"
	opts := optionsForModel(t, plain, always(3))
	small := []float64{0.1, 0.4, 0.2, 0.3}
	for name, c := range map[string]struct {
		isSimulated, isNarrowed bool
		plan                    string
		savings                 []float64
		want                    string
	}{
		"quick verdicts":    {savings: small, want: all},
		"no savings so far": {isSimulated: true, want: all},
		"slow verdicts":     {isSimulated: true, savings: small, want: "a x 3, c x 3"},
		"a large model":     {isNarrowed: true, savings: small, want: "a x 3, c x 3"},
		"the best is taken": {isSimulated: true, plan: "a x 3", savings: small, want: "b x 3, c x 3"},
		"three may suffice": {isSimulated: true, savings: []float64{1.55, 1.65, 1.8, 1.9}, want: "a x 3, b x 3, c x 3"},
	} {
		r := always(3)
		r.simulated = c.isSimulated
		s := start(t, withRules(opts, r))
		if c.isNarrowed {
			s.causes[s.Wanted[0]] = []model.Cost{{Name: "a", Share: 1}}
		}
		steps := s.steps(t, all)
		savings := map[step]float64{}
		for i, saving := range c.savings {
			savings[steps[i]] = saving
		}
		expectSteps(t, name, s.leading(s.steps(t, c.plan), steps, s.Wanted[0], savings), c.want)
	}
}

// TestClimbTriesLeadingStepsFirst has a simulated requirement that no plan meets. Alone, the steps save 1/2, 1/3, 1/5 and
// 1/9 of its value.
func TestClimbTriesLeadingStepsFirst(t *testing.T) {
	r := rule{text: limit, excess: func(d design) float64 {
		return 1e6 * (d.repairA + 10) / (min(d.a, 3) - 1) / min(d.b, 3) / (min(d.c, 3) + 2)
	}}
	opts := optionsForModel(t, plain, r)
	for isSimulated, triesAll := range map[bool]bool{false: true, true: false} {
		r.simulated = isSimulated
		s := start(t, withRules(opts, r))
		q := s.Wanted[0]
		const all = "a repair 6h, a x 3, b x 3, c x 3"
		expectSteps(t, "the climb", s.climb(nil, q, s.steps(t, all), nil), all)
		tried := len(s.verdicts)
		s.trial(s.steps(t, "a x 3, a repair 6h"), q)
		if wasTried := len(s.verdicts) == tried; wasTried != triesAll {
			t.Errorf("simulated: %v: the weakest step was tried in the second round: %v", isSimulated, wasTried)
		}
	}
}

// TestWithSpares has a rule that only both fixes together help with.
func TestWithSpares(t *testing.T) {
	const spares = "spread: a x 3, spread: b x 3"
	both := rule{text: limit, excess: func(d design) float64 { return 9 / min(d.a, d.b) }}
	inZone := strings.Replace(plain, "service top", "domain zone { fails every 5y repair 1h }\nservice top in zone", 1)
	opts := optionsForModel(t, inZone, both, atMost(3))
	for name, c := range map[string]struct {
		opts          Options
		offered, want string
	}{
		"they help":          {opts: opts, offered: spares + ", c x 3", want: "spread, spread"},
		"they do not":        {opts: withRules(opts, always(2), atMost(3)), offered: spares},
		"they break a guard": {opts: withRules(opts, both, atMost(2)), offered: spares},
		"there is only one":  {opts: opts, offered: "spread: a x 3 + b x 3, c x 3"},
		"nothing is shared":  {opts: optionsForModel(t, plain, both, atMost(3)), offered: spares},
	} {
		s := start(t, c.opts)
		expectSteps(t, name, s.withSpares(nil, s.steps(t, c.offered), s.Wanted[0], s.Wanted[1:]), c.want)
	}
}

func TestWithAllTakesTheFurthestRung(t *testing.T) {
	s := start(t, optionsForModel(t, plain))
	for _, steps := range []string{"a x 3, a x 4, b x 3", "b x 3, a x 4, a x 3"} {
		expectSteps(t, steps, s.withAll(nil, s.steps(t, steps)), "a x 4, b x 3")
	}
}

// TestBestStep has two purchases, and a faster repair that is enough alone.
func TestBestStep(t *testing.T) {
	opts := optionsForModel(t, withPrices, always(1))
	for want, excess := range map[string]func(design) float64{
		"b x 3":       func(d design) float64 { return 1.5 * d.repairA / (2*d.a + d.b) }, // a gains more, but not for its price.
		"a x 3":       func(d design) float64 { return d.repairA / (2*d.a + d.b + 0.5) }, // Only this purchase is enough.
		"a repair 2h": func(d design) float64 { return d.repairA / 4 },                   // No purchase helps.
	} {
		s := start(t, withRules(opts, rule{excess: excess}))
		got, _ := s.bestStep(nil, s.steps(t, "a x 3, b x 3, a repair 2h"), s.Wanted[0], nil)
		expectSteps(t, "the best step", got, want)
	}
}

// TestFutileReplicas has a value that only a fourth replica of a changes. Less than 1 % counts as nothing.
func TestFutileReplicas(t *testing.T) {
	const four, three = "a repair 4h, a x 3, a x 4, b x 3, c x 3", "a repair 4h, a x 4, b x 3, c x 3"
	opts := optionsForModel(t, plain, always(1))
	for name, c := range map[string]struct {
		isExact       bool
		factor        float64
		offered, want string
	}{
		"futile":             {factor: 0.995, offered: "a x 4, a x 3, b x 3, c x 3, a repair 4h", want: "a repair 4h"},
		"helpful":            {factor: 0.985, offered: "a x 4, a x 3, b x 3, c x 3, a repair 4h", want: four},
		"harmful":            {factor: 1.015, offered: four, want: four},
		"undecided":          {factor: math.NaN(), offered: four, want: four},
		"quick to try alone": {isExact: true, factor: 1, offered: four, want: four},
		"too few":            {factor: 1, offered: three, want: three},
	} {
		s := start(t, withRules(opts, rule{simulated: !c.isExact, excess: func(d design) float64 {
			if d.a == 4 {
				return 2 * c.factor
			}
			return 2
		}}))
		expectSteps(t, name, s.withoutFutileReplicas(nil, s.steps(t, c.offered), s.Wanted[0]), c.want)
	}
}
