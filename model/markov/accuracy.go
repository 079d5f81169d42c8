package markov

import "math"

const (
	roundoff       = 0x1p-53 // relative error of one operation
	smallest       = 1e-290  // results below it may have fewer digits
	underflowLimit = 1e-300  // smaller numbers are left out: floating point holds them with fewer digits, and slowly
)

// A kahanSum is a compensated sum of numbers that are not negative, with one rounding or so in all (Kahan 1965, Neumaier 1974).
type kahanSum struct{ sum, lost float64 }

func (t *kahanSum) add(v float64) {
	s := t.sum + v
	if t.sum >= v {
		t.lost += (t.sum - s) + v
	} else {
		t.lost += (v - s) + t.sum
	}
	t.sum = s
}

// value is the sum; an infinite one stays so.
func (t *kahanSum) value() float64 {
	if math.IsInf(t.sum, 0) {
		return t.sum
	}
	return t.sum + t.lost
}

// sum adds up numbers that are not negative.
func sum(v []float64) float64 {
	var t kahanSum
	for _, x := range v {
		t.add(x)
	}
	return t.value()
}

// scale multiplies every number of v by f.
func scale(v []float64, f float64) {
	for i := range v {
		v[i] *= f
	}
}
