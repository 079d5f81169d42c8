package markov

import "math"

// Throughout this package, x*y + z is written as float64(x*y) + z. The conversion keeps the compiler from using a fused
// multiply-add, so that results are the same on every processor.

const (
	roundoff       = 0x1p-53 // the relative error of one floating-point operation
	minAccurate    = 1e-290  // results below this may have fewer correct digits
	underflowLimit = 1e-300  // smaller numbers are dropped, because subnormal floats are imprecise and slow
)

// A kahanSum is a compensated sum of non-negative numbers. Its total error is about one rounding (Kahan 1965, Neumaier
// 1974).
type kahanSum struct {
	sum  float64
	lost float64 // the accumulated rounding errors of sum
}

// add adds v, which must not be negative, to the sum.
func (t *kahanSum) add(v float64) {
	s := t.sum + v
	// Rounding s loses low digits of the smaller operand. Subtracting s from the larger one recovers them exactly.
	if t.sum >= v {
		t.lost += (t.sum - s) + v
	} else {
		t.lost += (v - s) + t.sum
	}
	t.sum = s
}

// value returns the sum, corrected for its rounding errors. It returns +Inf if the sum has overflowed.
func (t *kahanSum) value() float64 {
	if math.IsInf(t.sum, 0) {
		return t.sum
	}
	return t.sum + t.lost
}

// sum returns the compensated sum of non-negative numbers.
func sum(v []float64) float64 {
	var t kahanSum
	for _, x := range v {
		t.add(x)
	}
	return t.value()
}

// scale multiplies every element of v by f, in place.
func scale(v []float64, f float64) {
	for i := range v {
		v[i] *= f
	}
}
