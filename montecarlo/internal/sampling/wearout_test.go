package sampling

import (
	"math"
	"testing"

	"nines/model/dist"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/simtest"
)

// TestAgeAt checks that ageAt inverts the logarithm of the survival function, far into both tails.
func TestAgeAt(t *testing.T) {
	law := simtest.Sure(dist.NewWeibull(2, 100))
	for _, age := range []float64{1e-8, 1, 80, 90, 2000} {
		expect(t, "age", ageAt(law, -age*age/1e4), age, 1e-9)
	}
}

// TestHoldingTime compares the mean stay with the integral of the survival function up to the timer.
func TestHoldingTime(t *testing.T) {
	for _, c := range []struct{ rate, timer, mean, eventChance float64 }{
		{rate: 2, timer: math.Inf(1), mean: 0.5, eventChance: 1},
		{rate: 2, timer: 1, mean: (1 - math.Exp(-2)) / 2, eventChance: 1 - math.Exp(-2)},
		{rate: 1e-30, timer: 3, mean: 3, eventChance: 3e-30},
		{rate: 0, timer: 3, mean: 3},
	} {
		mean, eventChance := holdingTime(c.rate, c.timer)
		expect(t, "mean", mean, c.mean, 1e-12)
		expect(t, "chance of an event", eventChance, c.eventChance, 1e-12)
	}
}

const wearingPair = `component n { fails every weibull(shape 2, scale 100h) repair 1h }
	standby g { n x 2  cold }
	system s = g`

// TestWhenBranchesConditionOnAges checks that a branch is short while it expects an eighth of a failure. An independent
// component fails at its mean rate. A member of a standby may be as old as one life in a thousand.
func TestWhenBranchesConditionOnAges(t *testing.T) {
	const wearing = "component n { fails every weibull(shape 2, scale 100h) repair 1h }\n"
	const scale = 100 * simtest.Hour
	meanLife := scale * math.Gamma(1.5)
	oldHazard := 2 * math.Sqrt(math.Log(1000)) / scale
	for _, c := range []struct {
		text string
		want float64
	}{
		{text: "component n { fails every 100h repair 1h }\nsystem s = n", want: math.Inf(1)},
		{text: wearing + "system s = n", want: meanLife / 8},
		{text: wearing + "maintenance m { takes n every 10h for 1m renews }\nsystem s = n", want: 0},
		{text: wearing + "standby g { n x 2  switch 1m }\nsystem s = g", want: 1 / (2 * oldHazard) / 8},
	} {
		x := NewSampler(planOf(t, c.text))
		expect(t, c.text, new(agingPlan).conditionsFrom(x, &x.Modules[0]), c.want, 1e-6)
	}
}

// TestLongStaysAreUnbiased checks that the weighted draws have the moments of an exponential time that a timer cuts off.
func TestLongStaysAreUnbiased(t *testing.T) {
	x := NewSampler(planOf(t, wearingPair))
	x.Reset()
	x.Stream.Start(1, 0, 0)
	const rate = 1 / simtest.Hour
	for _, limit := range []float64{0.5, 3, math.Inf(1)} {
		const draws = 40_000
		var weight, mean float64
		for range draws {
			stay, ratio := x.drawLongStay(&segment{freeRate: rate}, limit/rate)
			weight += ratio / draws
			mean += ratio * stay * rate / draws
		}
		expect(t, "total weight", weight, 1, 0.1)
		expect(t, "mean stay", mean, -math.Expm1(-limit), 0.01)
	}
}

// TestFirstFailureAmongLives compares the first of a constant rate and two aging lives with its distribution function.
// The second life ages at half speed.
func TestFirstFailureAmongLives(t *testing.T) {
	x := NewSampler(planOf(t, wearingPair))
	x.Stream.Start(1, 0, 0)
	law := simtest.Sure(dist.NewWeibull(2, 100))
	x.branches.lives = []life{
		{timer: &engine.StateTimer{Law: law, Speed: 1}, age: 30, logSurvival: math.NaN()},
		{timer: &engine.StateTimer{Law: law, Speed: 0.5}, age: 120, logSurvival: math.NaN()},
	}
	const rate, stay = 0.005, 40.0
	exposure := func(t float64) float64 { return rate*t + (t*(60+t)+t/2*(240+t/2))/1e4 }
	expect(t, "exposure", rate*stay+x.expose(stay), exposure(stay), 1e-12)

	const draws = 20_000
	chance := -math.Expm1(-exposure(stay))
	var upTo [4]float64 // by quarter of the stay
	for range draws {
		first := x.drawFirstFailure(chance, rate, rate*stay)
		for i := range upTo {
			if first <= stay*float64(i+1)/4 {
				upTo[i] += 1.0 / draws
			}
		}
	}
	for i, got := range upTo {
		expect(t, "share of first failures", got, -math.Expm1(-exposure(stay*float64(i+1)/4))/chance, 0.04)
	}
}
