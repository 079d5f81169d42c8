package structure

import (
	"math"
	"math/big"
	"testing"

	"nines/model/bdd"
	"nines/model/modeltest"
)

// TestBinomial compares both tails with sums in 2,000-bit arithmetic, for probabilities down to 1e-300.
func TestBinomial(t *testing.T) {
	for _, c := range []struct {
		n int
		q float64 // exact in binary, so that 1-q is too
	}{{1, 0.25}, {10, 0x1p-40}, {10, 0.5}, {200, 0x1p-7}, {10000, 0.03125}, {10000, 0.375}, {10000, 1 - 0x1p-20}} {
		if c.n > 200 && c.q > 0.1 && !modeltest.Long() {
			continue
		}
		sums := tails(c.n, c.q)
		for k := 0; k <= c.n; k += 1 + c.n/97 {
			below, at, above := binomial(c.n, bdd.Prob{P: 1 - c.q, Q: c.q}, k)
			compare := func(what string, got float64, want *big.Float) {
				w, _ := want.Float64()
				if w > 1e-300 && math.Abs(got-w) > 5e-14*w || w < 1e-310 && got > 1e-300 {
					t.Errorf("%s %d of %d with q = %v: got %v, want %v", what, k, c.n, c.q, got, w)
				}
			}
			compare("at least", at+above, sums[k])
			compare("fewer than", below, new(big.Float).Sub(sums[0], sums[k]))
			compare("exactly", at, new(big.Float).Sub(sums[k], sums[k+1]))
		}
	}
	for _, certain := range []bdd.Prob{{P: 1}, {Q: 1}} {
		if below, at, above := binomial(5, certain, 1); at+above != certain.P || below != certain.Q {
			t.Errorf("with %v at least one of five holds with %v", certain, at+above)
		}
		if _, at, above := binomial(5, certain, 0); at+above != 1 {
			t.Errorf("with %v at least none of five holds with %v", certain, at+above)
		}
		if _, at, _ := binomial(5, certain, 5); math.IsNaN(at) {
			t.Errorf("with %v it is not known whether all five hold", certain)
		}
	}
}

// tails returns the probabilities of at least k successes in n trials that each fail with probability q, for k from 0 to
// n+1.
func tails(n int, q float64) []*big.Float {
	number := func(x float64) *big.Float { return new(big.Float).SetPrec(2000).SetFloat64(x) }
	sums := make([]*big.Float, n+2)
	sums[n+1] = number(0)
	term := number(1)
	for range n {
		term.Mul(term, number(1-q))
	}
	odds := new(big.Float).Quo(number(q), number(1-q))
	for k := n; k >= 0; k-- {
		sums[k] = new(big.Float).Add(sums[k+1], term)
		term.Mul(term, odds)
		term.Mul(term, new(big.Float).Quo(number(float64(k)), number(float64(n-k+1))))
	}
	return sums
}
