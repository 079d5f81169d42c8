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
