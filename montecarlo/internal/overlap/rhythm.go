package overlap

import (
	"math"

	"nines/model/dist"
	"nines/montecarlo/internal/engine"
)

// A Rhythm describes components with regular lives. The lag between two of them is a random walk with small steps, so
// they fail together for many cycles in a row, and then not at all for far longer. The zero value is for other lives.
type Rhythm struct {
	cycle, recovery float64 // the mean seconds from one failure to the next, and until its end
	step            float64 // the standard deviation of the change of the lag in one cycle, in seconds
	partners        int     // the components that must be in step with the first
}

// newRhythm returns the rhythm of a component that needs the seconds wait and a repair after each life.
func newRhythm(life, repair dist.Law, wait float64) Rhythm {
	r := Rhythm{recovery: wait + repair.Mean(), step: math.Sqrt(2 * (life.Variance() + repair.Variance())), partners: 1}
	r.cycle = life.Mean() + r.recovery
	if !(r.Memory() > r.cycle) {
		return Rhythm{}
	}
	return r
}

// Memory returns the seconds in which the components forget their lag. That is the relaxation time of a random walk on
// a circle. It is 0 for lives that are not regular, and +Inf if all times are fixed.
func (r Rhythm) Memory() float64 {
	if r.cycle == 0 {
		return 0
	}
	return r.cycle * math.Pow(r.cycle/r.step/math.Pi, 2) / 2
}

// Repeats estimates how many overlaps follow within the given seconds, once the components are in step. After n cycles,
// each partner is still within a recovery of the first with a probability of about recovery/(step·√n).
func (r Rhythm) Repeats(seconds float64) float64 {
	if r.cycle == 0 {
		return 0
	}
	cycles := min(seconds, r.Memory()) / r.cycle
	near := r.recovery / r.step
	return min(cycles, 2*math.Sqrt(cycles)*near*math.Pow(min(1, near), float64(r.partners-1)))
}

// ripeShare returns the probability that a component is at an age at which it is likely to fail. Counting the
// middle 90% of the lives as likely is a guess.
func ripeShare(life dist.Law) float64 {
	if !engine.HasDensity(life) {
		return 0
	}
	return min(1, (life.Quantile(0.95)-life.Quantile(0.05))/life.Mean())
}
