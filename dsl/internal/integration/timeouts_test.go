package integration

import (
	"math"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
)

// TestTimeout loads calls with timeouts, for various latency distributions and network delays. It compares the
// probability that each call is late with a closed formula.
func TestTimeout(t *testing.T) {
	sys := dsltest.Load(t, `
component slow { never fails  answers in lognormal(median 80ms, sigma 1) }
component pod { never fails  answers in 100ms }
component mute { never fails }
network wire { delay fixed(50ms) }
network wan { delay 100ms }
pool front { pod x 3 }
service a { calls slow timeout 500ms }
service b { calls front timeout 500ms over wire }
service c { calls front timeout 500ms over wan }
service d { calls mute timeout 500ms over wan }
service e { answers in uniform(0s, 1s) calls mute timeout 1s over wan }
service f { calls e timeout 600ms }`, dsl.Options{})
	var got []float64
	for _, n := range sys.Nodes {
		if n.Call != nil {
			got = append(got, n.Call.Late.P)
		}
	}
	erlang := func(x float64, n int) float64 { // the probability that n exponential stages of mean 1 exceed x
		sum, term := 0.0, math.Exp(-x)
		for i := range n {
			sum += term
			term *= x / float64(i+1)
		}
		return sum
	}
	want := []float64{
		math.Erfc(math.Log(500.0/80)/math.Sqrt2) / 2,
		math.Exp(-4),
		erlang(5, 3),
		erlang(5, 2),
		erlang(10, 2),
		0.4,
	}
	for i, p := range want {
		if len(got) != len(want) || math.Abs(got[i]-p) > 1e-11*p {
			t.Fatalf("late are %v, want %v", got, want)
		}
	}
}
