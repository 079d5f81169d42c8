package random

import (
	"math"
	"sync"

	"nines/model/dist"
)

// A Weibull lifetime is a power of an exponential one. The logarithm and the exponential function behind a power take a
// third of the time of an event, so the simulator looks the power up in tables, one for each shape.

// The range and the resolution of a PowerTable.
const (
	lowestExponent = -24 // the table covers the numbers from 2^lowestExponent
	exponents      = 32  // up to 2^(lowestExponent+exponents)
	mantissaBits   = 7   // the leading bits of a mantissa that select its entry

	// Below this shape, the series of PowerTable.Of would have a relative error above 1e-14.
	minTabulatedShape = 0.25
)

// A PowerTable raises numbers to a fixed power.
type PowerTable struct {
	power      float64
	series     [5]float64 // the binomial coefficients of (1+r)^power, from that of r
	ofExponent [exponents]float64
	ofMantissa [1 << mantissaBits]struct{ inverse, power float64 } // of the middle of each interval of mantissas
}

// powerTables holds the table of each Weibull shape.
var powerTables sync.Map

// PowerTableFor returns the table for drawing from law, or nil if law is not a Weibull distribution that has one.
func PowerTableFor(law dist.Law) *PowerTable {
	weibull, isWeibull := law.(dist.Weibull)
	if !isWeibull || weibull.Shape < minTabulatedShape {
		return nil
	}
	table, known := powerTables.Load(weibull.Shape)
	if !known {
		table, _ = powerTables.LoadOrStore(weibull.Shape, newPowerTable(1/weibull.Shape))
	}
	return table.(*PowerTable)
}

// newPowerTable returns the table for a power.
func newPowerTable(power float64) *PowerTable {
	t := &PowerTable{power: power}
	coefficient := 1.0
	for k := range t.series {
		coefficient *= (power - float64(k)) / float64(k+1)
		t.series[k] = coefficient
	}
	for i := range t.ofExponent {
		t.ofExponent[i] = math.Pow(math.Ldexp(1, lowestExponent+i), power)
	}
	for i := range t.ofMantissa {
		middle := 1 + (float64(i)+0.5)/float64(len(t.ofMantissa))
		t.ofMantissa[i].inverse = 1 / middle
		t.ofMantissa[i].power = math.Pow(middle, power)
	}
	return t
}

// Of returns x to the power of t. It writes x as 2^e · middle · (1+r), where r is at most 1/256. The powers of the
// first two factors are in the tables, and the power of the third is a short series.
func (t *PowerTable) Of(x float64) float64 {
	const fractionBits, exponentBias = 52, 1023 // of a float64
	bits := math.Float64bits(x)
	e := bits>>fractionBits - (exponentBias + lowestExponent)
	if e >= exponents { // also if the subtraction wrapped around
		return math.Pow(x, t.power)
	}
	entry := &t.ofMantissa[bits>>(fractionBits-mantissaBits)%(1<<mantissaBits)]
	mantissa := math.Float64frombits(bits%(1<<fractionBits) | exponentBias<<fractionBits)
	r := mantissa*entry.inverse - 1
	c := &t.series
	square := r * r
	series := 1 + r*c[0] + square*(c[1]+r*c[2]) + square*square*(c[3]+r*c[4])
	return t.ofExponent[e] * entry.power * series
}

// A StationaryWeibull draws the Weibull lifetime that is under way at a random moment of the steady state.
//
// That moment falls into a lifetime in proportion to its length t, and is uniform within it. With z = (t/scale)^shape,
// the density e^-z thus becomes proportional to z^(1/shape) e^-z, which is a gamma distribution.
type StationaryWeibull struct {
	scale  float64
	z      dist.Gamma
	powers *PowerTable
}

// NewStationaryWeibull returns nil unless law is a Weibull distribution that has a PowerTable.
func NewStationaryWeibull(law dist.Law) *StationaryWeibull {
	powers := PowerTableFor(law)
	if powers == nil {
		return nil
	}
	return &StationaryWeibull{
		scale:  law.(dist.Weibull).Scale,
		z:      dist.Gamma{Shape: 1 + powers.power, Scale: 1},
		powers: powers,
	}
}

// Draw returns the seconds of the lifetime that have passed, and the seconds that are left.
func (w *StationaryWeibull) Draw(s *Stream) (age, left float64) {
	life := w.scale * w.powers.Of(w.z.Sample(s.Rng))
	passed := s.Float64()
	return passed * life, (1 - passed) * life
}
