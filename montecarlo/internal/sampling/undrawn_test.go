package sampling

import (
	"math"
	"testing"

	"nines/montecarlo/internal/stats"
)

// TestUndrawn checks the allowance for static parts after some unbiased draws, of which 3.7 must be expected to show a harm.
func TestUndrawn(t *testing.T) {
	const parts = `
		component a, b { availability 99.9% }  component rare[300] { availability 99.99% }
		component own { fails every 9h repair 1h }  component gone { availability 0% }
	`
	for _, c := range []struct {
		needs       string
		draws, want float64
	}{
		{"needs a", 3600, 1e-3},
		{"needs a", 3800, 0},
		{"needs a hits 50%", 100, 0.5e-3},
		{"needs any of (a, own)", 100, 1e-3 * 0.1},
		{"needs a else own", 100, 1e-3 * 0.1},
		{"needs any of (a, gone)", 100, 1e-3},
		{"needs any of (a, b)", 10_000, 1e-6},
		{"needs own  optional a", 100, 0},
		{"needs a, b", 100, 2e-3},
		{"needs mix(50% a, 50% b)", 10_000, 0}, // Together they fail no more than the sum.

		// Of 300 parts, 36 can be missing. Losing 11 of them at once is far rarer.
		{"needs all of rare", 1000, 36e-4},
		{"needs 290 of rare", 1000, 0},
	} {
		p := planOf(t, parts+"service s { "+c.needs+" }")
		odds := p.Undrawn(0, c.draws, false, 0.95)[stats.UnservedTime]
		if got := odds / (1 + odds); math.Abs(got-c.want) > 1e-6*c.want+1e-15 {
			t.Errorf("%s, %g draws: got %g, want %g", c.needs, c.draws, got, c.want)
		}
	}
}

// TestUndrawnWithBias has two static parts. A quarter of the draws is biased, and has each down with the probability 1/3.
// So a is drawn as down with the probability 0.0841, and b with 0.0908. Together they have 0.0278.
func TestUndrawnWithBias(t *testing.T) {
	for _, c := range []struct {
		needs                 string
		draws, down, degraded float64
	}{
		{"needs a, b", 10, 0.011, 0},
		{"needs a, b", 30, 0.01, 0}, // Only one of them can be missing, and b weighs more.
		{"needs a, b", 42, 0.001, 0},
		{"needs a, b", 50, 0, 0},
		{"needs a  needs b hits 5%", 30, 0.001, 0},
		{"needs a  optional b", 10, 0.001, 0.011},
		{"needs any of (a, b)", 120, 1e-5, 0},
		{"needs any of (a, b)", 140, 0, 0},
	} {
		p := planOf(t, "component a { availability 99.9% }  component b { availability 99% }  service s { "+c.needs+" }")
		harm := p.Undrawn(0, c.draws, true, 0.95)
		for stat, want := range map[int]float64{stats.DownTime: c.down, stats.DegradedTime: c.degraded} {
			if got := harm[stat] / (1 + harm[stat]); math.Abs(got-want) > 1e-6*want+1e-15 {
				t.Errorf("%+v: got %g, want %g", c, got, want)
			}
		}
	}
}
