package nodes_test

import (
	"slices"
	"strings"
	"testing"

	"nines/dsl"
)

// TestRetryStorms checks the note against loads that were multiplied by hand.
func TestRetryStorms(t *testing.T) {
	const components = `
component db, spare { fails every 30d repair 1h  answers in fixed(10ms)  capacity 1000 rps }
component pod { fails every 30d repair 1h  answers in fixed(10ms)  capacity 100 rps }
component plain { fails every 30d repair 1h  answers in fixed(10ms) }
`
	const tripled = "`db` risks a retry storm: 3 tries turn 600 rps into 1800 rps, and it can serve 1000 rps."
	const api = "service api { answers in fixed(1ms)  "
	tests := []struct {
		name, text string
		want       []string // a part of each note
	}{
		{"a call", "service s { demand 600 rps  calls db timeout 1s retry 2 }", []string{tripled}},
		{"all tries fit", "service s { demand 200 rps  calls db timeout 1s retry 4 }", nil},
		{"the usual load does not fit", "service s { demand 1200 rps  calls db timeout 1s retry 2 }", nil},
		{"no retry", "service s { demand 600 rps  calls db timeout 1s }", nil},
		{"no timeout", "service s { demand 240 rps  runs pod x 3 retry 1  calls plain timeout 1s }", nil},
		{"the demand of a call", "service s { calls db timeout 1s retry 2 demand 600 rps }", []string{tripled}},
		{"the demand of the callee", api + "demand 600 rps  needs db }  service s { calls api timeout 1s retry 2 }",
			[]string{tripled}},
		{"the peak", "service s { demand 100 rps mon-fri 00:00-08:00 else 600 rps  calls db timeout 1s retry 2 }",
			[]string{tripled}},
		{"peaks at different times", `service a { demand 400 rps sat-sun else 50 rps  calls db timeout 1s retry 1 }
			service b { demand 400 rps mon-fri else 50 rps  calls db timeout 1s retry 1 }`, nil},
		{"nested calls", api + "calls db timeout 1s retry 1 }  service s { demand 300 rps  calls api timeout 3s retry 1 }",
			[]string{"4 tries turn 300 rps into 1200 rps"}},
		{"unequal callers", "service a { demand 300 rps  calls db timeout 1s retry 2 }  service b { demand 200 rps  needs db }",
			[]string{"up to 3 tries turn 500 rps into 1100 rps"}},
		{"a small caller", api + "demand 600 rps  needs db }  service s { demand 10 rps  calls api timeout 1s retry 2 }", nil},
		{"hits", api + "needs db hits 50% }  service s { demand 1200 rps  calls api timeout 1s retry 2 }", []string{tripled}},
		{"a service's capacity", api + "capacity 50000 rps  needs plain }  service s { demand 30000 rps  calls api timeout 1s retry 1 }",
			[]string{"`api` risks a retry storm: 2 tries turn 30000 rps into 60000 rps"}},
		{"a cache", "cache c { plain  hit 90%  before db }  " + api + "needs db via c }" +
			"  service s { demand 600 rps  calls api timeout 1s retry 1 }",
			[]string{"2 tries and an empty cache turn 60 rps into 1200 rps"}},
		{"only a cache", "cache c { plain  hit 90%  before db }  " + api + "needs db via c }" +
			"  service s { demand 2000 rps  calls api timeout 1s }",
			[]string{"a lasting overload: an empty cache turns 200 rps into 2000 rps"}},
		{"a pool", "service s { demand 240 rps  runs pod x 3 retry 1 timeout 1s }",
			[]string{"2 tries turn 240 rps into 480 rps, and it can serve 300 rps"}},
		{"a pool with a failover", api + "runs pod x 3 retry 1 switch 1m }" +
			"  service s { demand 240 rps  calls api timeout 1s }",
			[]string{"2 tries turn 240 rps into 480 rps"}},
		{"behind a pool", "service s { demand 600 rps  runs plain x 3 retry 2 timeout 1s  needs db }", []string{tripled}},
		{"refused connections", "service s { demand 240 rps  runs pod x 3 retry 1 on connect-failure timeout 1s }", nil},
		{"retries after the deadline", "service s { demand 240 rps  runs pod x 3 retry 1 timeout 9s deadline 5s }", nil},
		{"a percentage", "component vm { hangs every 30d for 1m  capacity 40% }  service s { runs vm x 3 retry 1 timeout 1s }",
			[]string{"2 tries turn its load into 200% of the usual, and it can serve 120%"}},
		{"cells", "service cell { runs pod x 2 retry 1 timeout 1s }  service s { demand 450 rps  runs cell x 3 }",
			[]string{"2 tries turn 150 rps into 300 rps, and it can serve 200 rps"}},
		{"retries between cells", "service cell { calls db timeout 1s }  service other { needs db }" +
			"  service s { demand 600 rps  runs cell x 3 retry 2 switch 1m }", []string{tripled}},
		{"a fallback", api + "needs db else spare }  service s { demand 600 rps  calls api timeout 1s retry 2 }",
			[]string{tripled, "`spare` risks a retry storm after a failover: 3 tries turn 600 rps"}},
		{"a dependency of both members", "service a { calls db timeout 1s retry 2 }  service b { calls db timeout 1s retry 2 }" +
			"  standby pair { a, b }  service s { demand 600 rps  needs pair }", []string{tripled}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			sys, diagnostics := dsl.Load("", []byte(components+test.text), dsl.Options{})
			if sys == nil {
				t.Fatal(diagnostics)
			}
			var got []string
			for _, d := range diagnostics {
				if d.Code == dsl.RetryStorm {
					got = append(got, d.Summary)
				}
			}
			if !slices.EqualFunc(got, test.want, strings.Contains) {
				t.Errorf("got the notes %q, want %q", got, test.want)
			}
		})
	}
}
