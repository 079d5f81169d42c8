// Package value provides numbers with lower and upper bounds (Interval, Chance), the approximations behind them
// (Basis), and the reasons why a result can be absent (Reason).
//
// A result gets its bounds and its Basis where it is computed. Arithmetic propagates both, so callers need not
// determine afterward whether a result is exact.
package value

import "math"

// An Interval holds a lower bound, a best estimate and an upper bound for a number.
type Interval struct{ Low, Best, High float64 }

// Exactly returns the interval that contains only x.
func Exactly(x float64) Interval { return Interval{Low: x, Best: x, High: x} }

// Bracket returns the interval from low to high. Its best estimate is guess, clamped to those bounds.
func Bracket(low, guess, high float64) Interval {
	return Interval{Low: low, Best: min(max(low, guess), high), High: high}
}

// Relative tolerances.
const (
	Rounding  = 0x1p-50 // the rounding error allowed for in a sum
	OneNumber = 1e-9    // bounds this close count as a single exact number
)

// IsExact reports whether the bounds agree to within the relative tolerance OneNumber.
func (a Interval) IsExact() bool { return math.Abs(a.High-a.Low) <= OneNumber*a.Low }

// Intersect returns the intersection of a and b, which must bound the same number. The best estimate is a.Best, clamped
// to the result. If rounding has left a tiny gap between a and b, the result spans the gap.
func (a Interval) Intersect(b Interval) Interval {
	low, high := max(a.Low, b.Low), min(a.High, b.High)
	if low > high && low <= high*(1+Rounding) {
		low, high = high, low
	}
	return Bracket(low, a.Best, high)
}

// Complement returns 1 - a for a probability a, widened by Rounding. The result has few significant digits if a is
// near 1.
func (a Interval) Complement() Interval {
	return Bracket(max(0, 1-a.High-Rounding), 1-a.Best, min(1, 1-a.Low+Rounding))
}

// Times returns the product a * b. Neither may be negative.
func (a Interval) Times(b Interval) Interval {
	return Interval{Low: a.Low * b.Low, Best: a.Best * b.Best, High: a.High * b.High}
}

// Over returns the quotient a / b. Neither may be negative.
func (a Interval) Over(b Interval) Interval {
	return Interval{Low: a.Low / b.High, Best: a.Best / b.Best, High: a.High / b.Low}
}

// Plus returns the sum a + b.
func (a Interval) Plus(b Interval) Interval {
	return Interval{Low: a.Low + b.Low, Best: a.Best + b.Best, High: a.High + b.High}
}

// A Chance holds bounds on a probability (Up) and on its complement (Down). Both are stored so that the one near 0
// keeps its precision.
type Chance struct{ Up, Down Interval }

// Certainly returns the Chance with the exactly known probability up and complement down.
func Certainly(up, down float64) Chance { return Chance{Up: Exactly(up), Down: Exactly(down)} }

// Exponential returns the reliability at time t for a constant failure rate: Up is exp(-rate*t).
func Exponential(rate, t float64) Chance {
	return Certainly(math.Exp(-rate*t), -math.Expm1(-rate*t))
}

// And returns the Chance that the independent events a and b both occur.
func (a Chance) And(b Chance) Chance {
	return Chance{
		Up: a.Up.Times(b.Up),
		// Down = a.Down + a.Up*b.Down, which grows with both a.Down and b.Down. Since a.Up is 1 - a.Down, the lower
		// bound pairs a.Down.Low with a.Up.High, and the upper bound pairs a.Down.High with a.Up.Low.
		Down: Bracket(
			a.Down.Low+a.Up.High*b.Down.Low,
			a.Down.Best+a.Up.Best*b.Down.Best,
			a.Down.High+a.Up.Low*b.Down.High,
		),
	}
}

// Intersect returns the intersection of a and b, which must bound the same probability.
func (a Chance) Intersect(b Chance) Chance {
	return Chance{Up: a.Up.Intersect(b.Up), Down: a.Down.Intersect(b.Down)}
}
