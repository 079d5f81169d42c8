package improve

import (
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/modeltest"
)

// TestPlanIsConfirmed checks that Find does not stop at a step that only seems to reach the goal of 8e-7. With a third
// database, the solver's approximation gives an unavailability of 5.3e-7, but the embedded chain of the M/G/1 queue
// with three sources gives 1.1782e-6. The plan must report about that value, and add a second step that a simulation
// confirms.
func TestPlanIsConfirmed(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const allowed, withThird = 8e-7, 1.1782e-6
	source := []byte(`component db { fails every 60d repair lognormal(median 1h, p99 24h) }
crew ops x 1 { repairs db }
service s { runs 1 of db x 2 }`)
	sys, mistakes := dsl.Load(name, source, dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	plan, err := Find(t.Context(), "s", Options{Rater: engines.NewRater(sys, edit.New(name, source, dsl.Options{})), Allowed: allowed})
	if err != nil {
		t.Fatal(err)
	}
	if !plan.Reached || len(plan.Steps) != 2 || plan.After.Method != model.Simulated || plan.After.High > allowed {
		t.Fatalf("got %d steps to %+v, want 2 that a simulation confirms", len(plan.Steps), plan.After)
	}
	if got := plan.Steps[0].Unavailability; got < 0.95*withThird || got > 1.2*withThird {
		t.Errorf("the first step leads to %g, want a little above %g", got, withThird)
	}
}
