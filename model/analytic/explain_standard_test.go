package analytic_test

import (
	"math"
	"slices"
	"strings"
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

// TestWhenStandardFixesApply lists the fixes that add a failure domain or copy shards.
func TestWhenStandardFixesApply(t *testing.T) {
	const declared = `domain az { unavailability 0.1% }
		domain zone[3] { unavailability 0.1% }
		component vm { fails every 99h repair 1h }
		`
	for _, c := range []struct{ design, want string }{
		{"service shop { runs vm in az }", "add a spare for shop in a second failure domain"},
		{"service shop { runs vm in zone[1] }", ""},     // One more replica does the same.
		{"service shop { runs vm x 2 in zone[1] }", ""}, // So does spreading.
		{"service shop in zone[1] { runs vm x 2 }", "spread shop over a second failure domain, zone[2]"},
		{"service shop { runs vm x 3 in zone[1]  needs db }\nservice db { runs vm in zone[1] }",
			"spread shop over every zone, with a spare for db"},
		{"service shop { runs vm in zone[1]  needs db }\ncomponent db in zone[1] { fails every 9h repair 1h }",
			"add spares for db and shop in a second failure domain, zone[2]"},
		{"service shop { runs vm in az  needs lb }\ncomponent lb in az { availability 99% }", ""}, // It takes a second provider.
		{"service shop { runs vm in az  needs az }", ""},                                          // It would still stop.
		{"service shop { needs all of vm x 2 }", "give each shop.vm its own copy (4 instead of 2)"},
		{"service shop { runs all of vm x 3 }", "give each shop.vm its own copy (6 instead of 3)"},
		{"service shop { runs 2 of vm x 3 }", ""},
		{"service shop { needs any of vm x 2 }", ""},
		{"service shop { needs all of vm x 1 }", ""},
		{"service shop { needs all of stripe x 2 }\ncomponent stripe { fails every 99h repair 1h }", ""},
		{"service shop { needs all of seal x 2 }\ncomponent seal { fails every 99y no repair }", ""},
	} {
		text := edit.New("shop.nines", []byte(declared+c.design), dsl.Options{})
		opts := analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"shop"}}, Advise: true, Text: text}
		var got []string
		for _, fix := range explain(t, text.Load(nil), opts)["shop"].Improvements {
			if fix.Change == model.AddSite || fix.Change == model.CopyEach {
				got = append(got, fix.String())
			}
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s\ngot %q, want %q", c.design, got, c.want)
		}
	}
}

// TestSinglesBesideLostComponent checks that a component that is always down leaves its partner as a single point of
// failure, unless it stops the target by itself.
func TestSinglesBesideLostComponent(t *testing.T) {
	all := explain(t, parse(t, `component gone { availability 0% }  component sure { availability 100% }
		component a { availability 99% }  component b { fails every 9h repair 1h }
		system beside = gone or a
		system down = gone and (a or b)
		system pair = a or b
		system safe = (sure or a) and b`), analytic.ExplainOptions{Cuts: 9})
	for target, want := range map[string][]string{"beside": {"a"}, "down": {"gone"}, "pair": nil, "safe": {"b"}} {
		var got []string
		for _, single := range all[target].Singles {
			got = append(got, single.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", target, got, want)
		}
	}
}

// TestSurvivesBesideLostComponent checks that a component that is always down is missing besides those that fail.
func TestSurvivesBesideLostComponent(t *testing.T) {
	for availability, want := range map[string]model.Status{"0%": model.Fail, "1%": model.Pass} {
		sys := parse(t, `component old { availability `+availability+` }  component a[2] { fails every 9h repair 1h }
			system s = 2 of (old, a[1], a[2])
			require s survives any 1 of a`)
		if got, err := analytic.Survives(t.Context(), sys, &sys.Requirements[0], analytic.Options{}); err != nil || got.Status != want {
			t.Errorf("%s: got %v and %v, want %v", availability, got.Status, err, want)
		}
	}
}
