package dist

import (
	"math"
	"math/rand/v2"
)

// Triangular is the distribution whose density rises linearly from Low to Mode, and falls linearly to High. With
// c = mode-low, d = high-mode, w = high-low, x = t-low and y = high-t,
//
//	P(T <= t) = x²/(c w)                    before the mode
//	          = (c + (x-c)(1 + y/d)) / w    after the mode
//
// The second formula is c/w plus the area of a trapezoid, which avoids a subtraction from 1. P(T > t) has the same
// formulas, measured from the other end.
//
// It requires 0 <= low <= mode <= high and low < high. The relative error is 8 times 2^-53.
type Triangular struct{ Low, Mode, High float64 }

var triangular = &Family{
	Name:  "triangular",
	About: "A time given by its minimum, its most likely value and its maximum.",
	Forms: []Form{{
		Parameters: []Parameter{timeParam, timeParam, timeParam},
		build: func(v []float64) (Law, error) {
			low, mode, high := v[0], v[1], v[2]
			if low == high {
				return Fixed{Time: low}, nil
			}
			return Triangular{Low: low, Mode: mode, High: high}, nil
		},
	}},
	Continuity: Kinked,
}

// Family returns the description of how the model language writes the distribution.
func (Triangular) Family() *Family { return triangular }

// Parameters returns the minimum, the mode and the maximum.
func (l Triangular) Parameters() []float64 { return []float64{l.Low, l.Mode, l.High} }

// NewTriangular returns the triangular distribution with the given times in seconds. It requires
// 0 <= low <= mode <= high < +Inf. If all three are equal, the result is a Fixed.
func NewTriangular(low, mode, high float64) (Law, error) {
	return triangular.New(onlyForm, low, mode, high)
}

// CDF returns P(T <= t).
func (l Triangular) CDF(t float64) float64 {
	return triangleArea(t-l.Low, l.Mode-l.Low, l.High-l.Mode)
}

// Survival returns P(T > t).
func (l Triangular) Survival(t float64) float64 {
	return triangleArea(l.High-t, l.High-l.Mode, l.Mode-l.Low)
}

// LogSurvival returns the natural logarithm of P(T > t).
func (l Triangular) LogSurvival(t float64) float64 { return logSurvival(l.CDF(t), l.Survival(t)) }

// Density returns the probability density at t, per second.
func (l Triangular) Density(t float64) float64 {
	peak := 2 / (l.High - l.Low)
	switch {
	case t < l.Low || t > l.High:
		return 0
	case t < l.Mode:
		return peak * ((t - l.Low) / (l.Mode - l.Low))
	case t > l.Mode:
		return peak * ((l.High - t) / (l.High - l.Mode))
	}
	return peak + zeroOrNaN(t) // t is the mode, or NaN
}

// Hazard returns the hazard rate at age t, per second.
func (l Triangular) Hazard(t float64) float64 {
	if t <= l.Mode && t < l.High {
		return l.Density(t) / l.Survival(t)
	}
	// After the mode, Density/Survival simplifies to 2/(High - t). From High on, this gives +Inf.
	return 2 / max(l.High-t, 0)
}

// Quantile returns the smallest t with CDF(t) >= p.
func (l Triangular) Quantile(p float64) float64 { return l.quantile(probOrNaN(p), 1-p) }

// SurvivalQuantile returns the smallest t with Survival(t) <= q.
func (l Triangular) SurvivalQuantile(q float64) float64 { return l.quantile(1-q, probOrNaN(q)) }

// quantile returns the t with CDF(t) = p, where q is 1 - p.
func (l Triangular) quantile(p, q float64) float64 {
	rise := l.Mode - l.Low
	fall := l.High - l.Mode
	width := l.High - l.Low
	if p*width <= rise { // t is at or before the mode, where CDF is rise/width
		return l.Low + math.Sqrt(p*width)*math.Sqrt(rise)
	}
	// After the mode, q = (High-t)²/(width*fall). With s = sqrt(q*width/fall), this gives t = Mode + fall*(1-s).
	// But 1-s loses digits near the mode, so use
	//
	//	fall*(1-s) = fall*(1-s²)/(1+s) = (p*width - rise)/(1+s).
	s := math.Sqrt(q * (width / fall))
	return min(l.High, l.Mode+(p*width-rise)/(1+s))
}

// Mean returns the mean in seconds.
func (l Triangular) Mean() float64 { return l.Low/3 + l.Mode/3 + l.High/3 }

// Variance returns the variance in square seconds.
func (l Triangular) Variance() float64 {
	rise := l.Mode - l.Low
	fall := l.High - l.Mode
	width := l.High - l.Low
	return (rise*rise + fall*fall + width*width) / 36
}

// Sample draws a random duration.
func (l Triangular) Sample(r *rand.Rand) float64 { return l.Quantile(r.Float64()) }

// triangleArea returns the probability of [0, x] under a triangular density that starts at 0. The density goes up over
// the length rise, and then down over the length fall.
func triangleArea(x, rise, fall float64) float64 {
	width := rise + fall
	switch {
	case x <= 0:
		return 0
	case x >= width:
		return 1
	case x < rise:
		return x / rise * (x / width)
	}
	// Add the trapezoid between the peak and x to the triangle before the peak.
	heightAtX := (width - x) / fall // relative to the peak
	return (rise + (x-rise)*(1+heightAtX)) / width
}
