package engine

import (
	"math"
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestSlack checks after each event of a plain run that skipping the evaluator has not changed what the targets
// deliver, and that some events are skipped. Failures are frequent, so that groups often run out of slack. A group's
// slack is the number of further failures that it can absorb.
func TestSlack(t *testing.T) {
	const components = `
		component a { fails every 9h repair 1h }
		component b { fails silent every 20h detect 1h repair 1h  fails restart every 9h repair 1h resync 1h }
		component c { fails byzantine every 20h detect 1h repair 1h  fails every weibull(mean 9h, shape 2) repair 1h }
		domain region { fails every 90h repair 1h  domain zone[2] { fails silent every 40h detect 1h repair 1h } }
	`
	for _, text := range []string{
		"system s = series(2 of a x 3, 1 of c x 2)",
		"pool p { 2 of b x 4 }\nquorum q { b x 5 }\nsystem s = series(p, q)",
		"pool p { 2 of a x 4 in region.zone }\nquorum q { c x 3 in region.zone }\nsystem s = series(p, q)",
		"pool p { 1 of a x 3 in region.zone }\nstandby db { a x 2 in region.zone switch 1h }\nsystem s = series(p, db)",
		"component m[3] { fails every 9h repair 1h }\nsystem s = series(2 of m, parallel(m[1], a), 1 of a x 2)",
		"service s { runs 2 of a x 4  uses t }\nservice t { runs 1 of b x 3 in region.zone }",
	} {
		x := compiled(t, simtest.Load(t, components+text))
		x.BeginRun(FromSteadyState)
		skipped := 0
		for range 5000 {
			before := x.Events
			x.Step(&x.P.Pools.All, math.Inf(1))
			if !x.TargetsMayDiffer && x.Events > before {
				skipped++
			}
			x.Observe()
			if want := x.CurrentRow(); x.Row != want {
				t.Fatalf("%s: after %d events, got %+v, want %+v", text, x.Events, x.Answers.Rows[x.Row], x.Answers.Rows[want])
			}
		}
		if skipped == 0 {
			t.Errorf("%s: no event was skipped", text)
		}
	}
}
