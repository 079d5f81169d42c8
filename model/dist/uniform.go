package dist

import "math/rand/v2"

// Uniform is the law of equal density between Low and High.
//
//	P(T <= t) = (t-a)/(b-a)    P(T > t) = (b-t)/(b-a)
//
// Range: 0 <= a < b. Error: 3 eps.
type Uniform struct{ Low, High float64 }

var uniform = &Family{
	Name:  "uniform",
	About: "Any time between a minimum and a maximum is equally likely.",
	Forms: []Form{{[]Parameter{time, time}, func(v []float64) (Law, error) {
		if v[0] == v[1] {
			return Fixed{v[0]}, nil
		}
		return Uniform{v[0], v[1]}, nil
	}}},
	Continuity: Kinked,
}

func (Uniform) Family() *Family { return uniform }

func (l Uniform) Parameters() []float64 { return []float64{l.Low, l.High} }

// NewUniform returns the uniform law from low to high seconds, 0 <= low <=
// high, high finite. Equal bounds give Fixed.
func NewUniform(low, high float64) (Law, error) { return uniform.New(0, low, high) }

func (l Uniform) CDF(t float64) float64 {
	return (l.clamp(t) - l.Low) / (l.High - l.Low)
}

func (l Uniform) Survival(t float64) float64 {
	return (l.High - l.clamp(t)) / (l.High - l.Low)
}

func (l Uniform) LogSurvival(t float64) float64 { return logOf(l.CDF(t), l.Survival(t)) }

func (l Uniform) Density(t float64) float64 {
	if t >= l.Low && t <= l.High {
		return 1 / (l.High - l.Low)
	}
	return zero(t)
}

func (l Uniform) Hazard(t float64) float64 {
	if t < l.Low {
		return 0
	}
	return 1 / (l.High - l.clamp(t))
}

func (l Uniform) Quantile(p float64) float64 {
	return min(l.High, l.Low+unit(p)*(l.High-l.Low))
}

func (l Uniform) SurvivalQuantile(q float64) float64 {
	return min(l.High, l.Low+(1-unit(q))*(l.High-l.Low))
}

func (l Uniform) Mean() float64 { return l.Low + (l.High-l.Low)/2 }

func (l Uniform) Variance() float64 {
	w := l.High - l.Low
	return w * w / 12
}

func (l Uniform) Sample(r *rand.Rand) float64 { return l.Low + r.Float64()*(l.High-l.Low) }

func (l Uniform) clamp(t float64) float64 { return min(max(t, l.Low), l.High) }
