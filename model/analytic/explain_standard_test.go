package analytic_test

import (
	"math"
	"slices"
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

// TestStandardFixes compares a second failure domain and the copies of shards with formulas. Every component is down for
// the share q of the time, every domain for the share z, and no failover takes time.
func TestStandardFixes(t *testing.T) {
	const q, z = 0.01, 0.001
	const declared = "domain az { unavailability 0.1% }\ndomain zone[3] { unavailability 0.1% }\ncomponent vm { unavailability 1% }\n"
	// inBoth returns the unavailability of some pairs that each have one member in each of two domains.
	inBoth := func(pairs float64) float64 {
		return 1 - (1-z)*(1-z)*math.Pow(1-q*q, pairs) - 2*z*(1-z)*math.Pow(1-q, pairs)
	}
	for _, c := range []struct {
		design, want string
		down         float64
	}{
		{"service shop { runs vm x 2 in az  needs db }\ncomponent db in az { unavailability 1% }",
			"spread shop over a second failure domain, with a spare for db", inBoth(2)},
		{"service shop in az { runs vm x 2 }", "spread shop over a second failure domain", inBoth(1)},
		{"service shop { needs any of web }\ncomponent web[2] in az { unavailability 1% }",
			"spread web over a second failure domain", inBoth(1)},
		{"service shop { runs vm in zone[1]  needs db }\nservice db { runs vm x 2 in zone[1] }",
			"spread db over a second failure domain, zone[2], with a spare for shop", inBoth(2)},
		{"service shop { needs all of vm x 5 }", "give each shop.vm its own copy (10 instead of 5)", 1 - math.Pow(1-q*q, 5)},
	} {
		text := edit.New("shop.nines", []byte(declared+c.design), dsl.Options{})
		list, _, err := analytic.Explain(t.Context(), text.Load(nil), analytic.ExplainOptions{
			Options: analytic.Options{Targets: []string{"shop"}},
			Advise:  true,
			Text:    text,
		})
		if err != nil {
			t.Fatal(err)
		}
		fixes := list[0].Improvements
		i := slices.IndexFunc(fixes, func(fix model.Improvement) bool { return fix.String() == c.want })
		if i < 0 {
			t.Errorf("no fix is %q: %v", c.want, fixes)
		} else if got := fixes[i].Unavailability; math.Abs(got/c.down-1) > 1e-9 {
			t.Errorf("%s: got %g, want %g", c.want, got, c.down)
		}
	}
}
