package engine

import (
	"math"
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestChanceToEndIn checks that competing permanent failures keep the odds of their rates.
func TestChanceToEndIn(t *testing.T) {
	p := compiled(t, simtest.Load(t, `component a {
			fails crack every 1y no repair
			fails jam every 30d repair 1h
			fails burn every 3y no repair
		}
		component b { fails every 30d repair 1h }
		service s { needs a, b }`)).P
	for part, chances := range [][]float64{{0.75, 0, 0.25}, {0}} {
		for mode, want := range chances {
			if got := p.chanceToEndIn(part, mode); math.Abs(got-want) > 1e-9 {
				t.Errorf("mode %d of part %d: got %g, want %g", mode, part, got, want)
			}
		}
	}
}
