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
		got := s.rank(nil, s.Wanted[0]).bestStep(s.steps(t, "a x 3, b x 3, a repair 2h"), nil)
		expectSteps(t, "the best step", got, want)
	}
}
