package montecarlo_test

import (
	"testing"

	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestStacks compares the simulator with the solver on standbys of services. The services need the standby itself, make
// calls over a lossy network, or have announced maintenance.
func TestStacks(t *testing.T) {
	for name, text := range map[string]string{
		"cycle": `component pump { fails every 20d repair 4h }
			service a { needs pump, g }
			service b { fails every 3d repair 1h }
			standby g { (a, b) switch 1h }`,
		"calls": `component pod { fails every 6d repair 3h }
			network wan { loss 1% }
			service a { needs any of pod x 1 }
			service b { calls c over wan }
			service c { fails every 9d repair 1h }
			standby site { (a, b) switch 30m }`,
		"announced": `component app { fails every 4d repair 3h }
			domain region[2] { service shop { runs app x 1 deploys 1/d bad 20% detect 1h rollback 1h hits 30% } }
			standby site { region.shop switch 15m }
			maintenance roll { takes region.shop every 1w for 4h announced }`,
	} {
		t.Run(name, func(t *testing.T) {
			opts := montecarlo.Options{Runs: modeltest.Cases(12, 100), Seed: 1, Method: montecarlo.Plain, Confidence: 0.9999}
			if compared, missed := agreement(t, name+".nines", []byte(text), opts); compared == 0 || missed > 0 {
				t.Errorf("%d of %d measures differ", missed, compared)
			}
		})
	}
}
