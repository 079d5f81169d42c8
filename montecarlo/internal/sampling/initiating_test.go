package sampling

import (
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestRenewedInitiators has a spare whose life is uniform from 0 to 100 h. With a renewal at the age T below that, it works for
// T - T²/200 hours per T/100 failures.
func TestRenewedInitiators(t *testing.T) {
	for _, c := range []struct {
		life, rounds       string
		mean               float64 // in hours
		cutShort, isUneven bool
	}{
		{"uniform(0h, 100h)", "every 40h for 1m rolling", 50, false, true},
		{"uniform(0h, 100h)", "every 40h for 1m rolling renews", 80, true, false},
		{"uniform(0h, 100h)", "every 60h for 1m rolling renews", 70, false, true},
		{"fixed(100h)", "every 40h for 1m rolling renews", 100e9, false, true},
	} {
		p := planOf(t, "component n { fails every "+c.life+" repair 1h }\n"+
			"standby g { n x 2 cold switch 1m  maintenance "+c.rounds+" }\nsystem s = g")
		for _, o := range p.Initiators[:2] {
			expect(t, c.life+" "+c.rounds, 1/o.rate/simtest.Hour, c.mean, 1e-6)
			if got := p.isCutShort(o.part, o.life); got != c.cutShort || o.isUneven != c.isUneven {
				t.Errorf("%+v: cut short: %t, uneven: %t", c, got, o.isUneven)
			}
		}
	}
}
