package sampling

import (
	"math"
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestMemoryOfAges checks that a system remembers an age for a life, unless a renewal makes it forget sooner.
func TestMemoryOfAges(t *testing.T) {
	const life = 1000 * simtest.Hour
	for _, manner := range []string{"", "renews"} {
		p := planOf(t, `component n { fails every weibull(shape 1.2, mean 1000h) repair 1h }
			maintenance m { takes n every 10h for 1m `+manner+` }
			system s = n`)
		memory := p.MemoryTime(NewSampler(p), math.Inf(1))
		if remembers := memory >= life; remembers != (manner == "") {
			t.Errorf("with %q, the memory is %g h", manner, memory/simtest.Hour)
		}
	}
}
