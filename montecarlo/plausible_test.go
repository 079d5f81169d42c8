package montecarlo_test

import (
	"fmt"
	"testing"
	"time"

	"nines/model/modeltest"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// TestSound checks that the results for random models pass modeltest.Sound, with either method and however early the
// simulation stops.
func TestSound(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for seed := range uint64(3 * modeltest.Constructs) {
		text := modeltest.Random(seed, modeltest.Telling{})
		sys := simtest.Load(t, text)
		for _, method := range []montecarlo.Method{montecarlo.Plain, montecarlo.Rare} {
			t.Run(fmt.Sprint(seed, "/", method), func(t *testing.T) {
				runs := 1 + 49*int(seed%2)
				r, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
					Runs:    runs,
					Time:    50 * time.Millisecond,
					Seed:    seed,
					Method:  method,
					Workers: 1,
				})
				if err != nil && method == montecarlo.Plain {
					t.Fatal(err)
				} else if err != nil {
					return // rare-event simulation does not apply to this model
				}
				modeltest.Sound(t, sys, sys.Mission, r.Results)
				if t.Failed() {
					t.Logf("after %d runs of\n%s", r.Runs, text)
				}
			})
		}
	}
}
