package overlap

import (
	"math"
	"testing"

	"nines/model/dist"
	"nines/montecarlo/internal/simtest"
)

const hour = simtest.Hour

// expect fails unless got is within the relative tolerance of want.
func expect(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if got != want && !(math.Abs(got-want) <= tolerance*math.Abs(want) && !math.IsInf(want, 0)) {
		t.Errorf("%s: got %g, want %g", what, got, want)
	}
}

// exponentialCurve returns the exact curve of outages that have exponential lengths.
func exponentialCurve(rate, mean float64) *Curve {
	c := &Curve{}
	for k := range c {
		c[k] = rate * mean * math.Exp(-times[k]/mean)
	}
	return c
}

// TestCurveOfExponentialOutages checks each reading of a curve against the formula for exponential lengths.
func TestCurveOfExponentialOutages(t *testing.T) {
	for _, mean := range []float64{20, hour, 1000 * hour} {
		rate := 1e-4 / mean
		c := exponentialCurve(rate, mean)
		expect(t, "rate", c.Rate(), rate, 1e-3)
		if median := c.MedianLeft() / (mean * math.Ln2); median < 1 || median > math.Sqrt2 {
			t.Errorf("the median is off by the factor %g, which is more than one step", median)
		}
		for _, x := range []float64{0, 0.3, 1, 7} {
			expect(t, "between points", c.at(x*mean), 1e-4*math.Exp(-x), 1e-9)
		}
		// The longest 1% of the outages last longer than ln(100) means, and then another mean.
		expect(t, "longest", c.Longest(rate/100), 1e-6*(1+math.Log(100)), 0.06)
		expect(t, "all outages", c.Longest(2*rate), 1e-4, 1e-9)
		expect(t, "no outages", c.Longest(0), 0, 0)

		left := c.shifted(mean, 0)
		expect(t, "tolerated", left.Unavailability(), 1e-4/math.E, 1e-9)
		longer := c.shifted(mean, 3*mean)
		expect(t, "prolonged", longer.Unavailability(), 4e-4/math.E, 1e-3)
		expect(t, "rate of prolonged outages", longer.Rate(), rate/math.E, 1e-3)
		expect(t, "tail of prolonged outages", longer.at(6*mean), 1e-4*math.Exp(-4), 0.01)
	}
}

// TestRecoveryCurve compares the curve of one component with the integral of its survival function.
func TestRecoveryCurve(t *testing.T) {
	const rate = 1e-8
	for _, wait := range []float64{0, 2 * hour} {
		c := recoveryCurve(rate, wait, simtest.Exponential(hour))
		expect(t, "unavailability", c.Unavailability(), rate*(wait+hour), 1e-12)
		expect(t, "rate", c.Rate(), rate, 0.02)
		expect(t, "during the wait", c.at(wait/2), rate*(wait/2+hour), 0.02)
		expect(t, "during the repair", c.at(wait+hour), rate*hour/math.E, 0.1)

		c = recoveryCurve(rate, wait, simtest.Fixed(hour))
		expect(t, "fixed repair", c.at((wait+hour)/4), rate*(wait+hour)*0.75, 0.01)
		expect(t, "after a fixed repair", c.at(1.5*(wait+hour)), 0, 0)
	}
}

// TestCurveEndsLinearly checks the last step of a curve, which has no logarithm.
func TestCurveEndsLinearly(t *testing.T) {
	c := &Curve{0.4, 0.4, 0.2}
	expect(t, "a quarter into the last step", c.at(0.75*times[2]+0.25*times[3]), 0.15, 1e-9)
}

// TestLayerOf checks that failures add up to at most Deep, and that one irregular failure makes the whole irregular.
func TestLayerOf(t *testing.T) {
	for a := range 2 * irregular {
		for b := range 2 * irregular {
			got := layerOf(a, b)
			if got%irregular != min(Deep, a%irregular+b%irregular) || (got >= irregular) != (a >= irregular || b >= irregular) {
				t.Errorf("layers %d and %d give %d", a, b, got)
			}
		}
	}
}

// TestSumsWithin compares the sums of competing exponential lives with the Erlang distribution.
func TestSumsWithin(t *testing.T) {
	modes := []dist.Law{simtest.Exponential(3 * hour), simtest.Exponential(6 * hour)}
	for _, x := range []float64{1e-4, 0.1, 2} {
		got := sumsWithin(modes, 3, x*2*hour)
		for n := range 4 {
			want := 0.0 // that at least n events of a Poisson process occur
			for k := n; k < 40; k++ {
				want += math.Exp(-x) * math.Pow(x, float64(k)) / math.Gamma(float64(k+1))
			}
			expect(t, "sum of lives", got[n], want, 0.03)
		}
	}
}

// TestPileUp checks the first two moments of the age of an exponential repair, and that what is left of it is as long.
func TestPileUp(t *testing.T) {
	const rate = 1e-4 / hour
	repairs := exponentialCurve(rate, hour)
	one := pileUp(repairs, func(age float64) float64 { return rate * age })
	expect(t, "one further failure", one.Unavailability(), 1e-8, 0.05)
	expect(t, "its length", one.at(hour), 1e-8/math.E, 0.05)
	two := pileUp(repairs, func(age float64) float64 { return rate * age * rate * age })
	expect(t, "two further failures", two.Unavailability(), 2e-12, 0.05)
}

// TestRhythm checks the random walk of the lag between two regular lives.
func TestRhythm(t *testing.T) {
	life := simtest.Sure(dist.NewUniform(990*hour, 1010*hour))
	r := newRhythm(life, simtest.Exponential(hour), 2*hour)
	const cycle = 1003 * hour
	step := math.Sqrt(2*(400.0/12+1)) * hour
	// The slowest mode of a walk on a circle decays by exp(-2π²·step²/cycle²) in each cycle.
	memory := cycle * cycle * cycle / (2 * math.Pi * math.Pi * step * step)
	expect(t, "memory", r.Memory(), memory, 1e-9)

	near := 3 * hour / step
	sum := 0.0
	for n := 1.0; n <= 400; n++ {
		sum += near / math.Sqrt(n)
	}
	expect(t, "repeats", r.Repeats(400*cycle), sum, 0.05)
	expect(t, "repeats end with the memory", r.Repeats(math.Inf(1)), r.Repeats(memory), 1e-9)
	r.partners = 3
	expect(t, "repeats of four", r.Repeats(400*cycle), sum*near*near, 0.05)

	clockwork := newRhythm(simtest.Fixed(99*hour), simtest.Fixed(hour), 0)
	expect(t, "fixed times repeat in each cycle", clockwork.Repeats(1000*hour), 10, 1e-9)
	random := newRhythm(simtest.Exponential(99*hour), simtest.Fixed(hour), 0)
	expect(t, "exponential lives", random.Memory()+random.Repeats(1000*hour), 0, 0)
}
