package dist

import (
	"math"
	"math/rand/v2"

	"gonum.org/v1/gonum/mathext"
)

// Weibull is the law of a hazard that follows a power of age: falling for
// Shape < 1, constant for 1, rising above.
//
//	P(T > t) = exp(-z)    z = (t/s)^k    E(T) = s Γ(1 + 1/k)
//
// Source: W. Weibull, A statistical distribution function of wide
// applicability, J. Appl. Mech. 18, 1951. Range: any k and s with a finite
// mean, so k above 0.006. Error: z carries (k+3) eps from the rounding of t/s,
// so Survival has (k+3)(z+1) eps (1e-12 at 1e-300 for k = 10), CDF (k+3) eps
// and the quantiles 1e-13.
type Weibull struct{ Shape, Scale float64 }

var weibull = shiftable(Family{
	Name:  "weibull",
	About: "Models wear-out if the shape is above 1, and early failures if it is below 1.",
	Forms: []Form{
		{[]Parameter{shape, mean}, func(v []float64) (Law, error) { return Weibull{v[0], v[1] / math.Gamma(1+1/v[0])}, nil }},
		{[]Parameter{shape, scale}, func(v []float64) (Law, error) { return Weibull{v[0], v[1]}, nil }},
	},
	Interpolate: func(v []float64) bool { return v[0] >= 1.0/3 },
})

func (Weibull) Family() *Family { return weibull }

func (l Weibull) Parameters() []float64 { return []float64{l.Shape, l.Scale} }

// NewWeibull returns the Weibull law of the given shape and scale in seconds,
// finite numbers above 0.
func NewWeibull(shape, scale float64) (Law, error) { return weibull.New(1, shape, scale) }

// NewWeibullMean returns the Weibull law of the given shape and mean in
// seconds, finite numbers above 0.
func NewWeibullMean(shape, mean float64) (Law, error) { return weibull.New(0, shape, mean) }

func (l Weibull) CDF(t float64) float64 { return -math.Expm1(l.LogSurvival(t)) }

func (l Weibull) Survival(t float64) float64 { return math.Exp(l.LogSurvival(t)) }

func (l Weibull) LogSurvival(t float64) float64 {
	return -math.Pow(max(t, 0)/l.Scale, l.Shape)
}

func (l Weibull) Density(t float64) float64 {
	if s := l.Survival(t); s != 0 {
		return l.Hazard(t) * s
	}
	return 0
}

func (l Weibull) Hazard(t float64) float64 {
	if t >= 0 {
		return l.Shape / l.Scale * math.Pow(t/l.Scale, l.Shape-1)
	}
	return zero(t)
}

func (l Weibull) Quantile(p float64) float64 {
	return l.Scale * math.Pow(-math.Log1p(-unit(p)), 1/l.Shape)
}

func (l Weibull) SurvivalQuantile(q float64) float64 {
	return l.Scale * math.Pow(math.Abs(math.Log(unit(q))), 1/l.Shape)
}

func (l Weibull) Mean() float64 { return l.Scale * math.Gamma(1+1/l.Shape) }

// Variance is mean² (Γ(1+2/k)/Γ(1+1/k)² - 1).
func (l Weibull) Variance() float64 {
	m := l.Mean()
	return m * m * math.Expm1(logGammaRatio(1/l.Shape))
}

// Sample raises an exponential draw to the power 1/k; exp(log) is twice as
// fast as Pow and its last digits do not matter here.
func (l Weibull) Sample(r *rand.Rand) float64 {
	return l.Scale * math.Exp(math.Log(r.ExpFloat64())/l.Shape)
}

// logGammaRatio returns log(Γ(1+2x)/Γ(1+x)²) for x > 0 within 1e-14. Near 0,
// where the logarithms cancel, it sums the series of log Γ(1+x), Abramowitz
// and Stegun 6.1.33, whose linear terms drop out:
//
//	Σ_{n>=2} (-x)^n ζ(n) (2^n - 2)/n
func logGammaRatio(x float64) float64 {
	if x > 0.1 {
		two, _ := math.Lgamma(1 + 2*x)
		one, _ := math.Lgamma(1 + x)
		return two - 2*one
	}
	sum, power := 0.0, -x
	for n := 2.0; n < 26; n++ {
		power *= -x
		sum += power * mathext.Zeta(n, 1) * (math.Exp2(n) - 2) / n
	}
	return sum
}
