package random

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/model/dist"
)

// TestPowerTable compares tabulated powers with math.Pow, inside and outside the range of the table.
func TestPowerTable(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, shape := range []float64{minTabulatedShape, 0.3, 0.7, 1.5, 2, 3.44, 50} {
		table := newPowerTable(1 / shape)
		for range 10_000 {
			x := math.Exp2(-30 + 40*r.Float64())
			if got, want := table.Of(x), math.Pow(x, 1/shape); !(math.Abs(got-want) <= 1e-14*want) {
				t.Fatalf("%g to the power of 1/%g is %g, want %g", x, shape, got, want)
			}
		}
	}
}

// TestStationaryWeibull checks the joint distribution of the age and the time left. For a lifetime with the survival
// function S, P(age > a, left > b) is the integral of S from a+b on, divided by the mean.
func TestStationaryWeibull(t *testing.T) {
	const draws, steps = 50_000, 20_000
	var s Stream
	s.Start(1, 2, 3)
	for _, shape := range []float64{minTabulatedShape, 0.7, 1.5, 3, 50} {
		law := dist.Weibull{Shape: shape, Scale: 7}
		w := NewStationaryWeibull(law)
		for _, least := range []struct{ age, left float64 }{{age: 3}, {left: 0.1}, {left: 6}, {age: 2, left: 4}} {
			want := 1.0
			step := (least.age + least.left) / steps
			for i := range steps {
				want -= law.Survival((float64(i)+0.5)*step) * step / law.Mean()
			}
			got := 0.0
			for range draws {
				if age, left := w.Draw(&s); age > least.age && left > least.left {
					got += 1.0 / draws
				}
			}
			if math.Abs(got-want) > 4*math.Sqrt(want*(1-want)/draws) {
				t.Errorf("shape %g, beyond %+v: got %g, want %g", shape, least, got, want)
			}
		}
	}
}
