package dist

import (
	"fmt"
	"math"
	"math/rand/v2"

	"gonum.org/v1/gonum/mathext"
)

// Gamma is the law with the density
//
//	x^(k-1) e^-x / (Γ(k) s)    x = t/s
//
// of shape k and scale s: CDF and Survival are the regularised incomplete
// gamma functions P(k, x) and Q(k, x).
//
// Source: Abramowitz and Stegun 6.5; their values by gonum's mathext (series,
// continued fraction, Temme's expansion). Range: k up to 1e5, past which the
// series of mathext stop short. Error, measured down to 1e-300: 1e-12, and
// 2e-13 for k up to 100; the quantiles 1e-13.
type Gamma struct{ Shape, Scale float64 }

var gamma = &Family{
	Name:  "gamma",
	About: "Like `erlang`, but the shape does not have to be a whole number.",
	Forms: []Form{
		{[]Parameter{shape, mean}, func(v []float64) (Law, error) { return newGamma(v[0], v[1]/v[0]) }},
		{[]Parameter{shape, scale}, func(v []float64) (Law, error) { return newGamma(v[0], v[1]) }},
	},
	Interpolate: func(v []float64) bool { return v[0] >= 1.0/3 },
}

func (Gamma) Family() *Family { return gamma }

func (l Gamma) Parameters() []float64 { return []float64{l.Shape, l.Scale} }

// maxShape bounds the shape of Gamma; its coefficient of variation is 0.3 %.
const maxShape = 1e5

// NewGamma returns the gamma law of the given shape, above 0 and at most 1e5,
// and scale in seconds, a finite number above 0.
func NewGamma(shape, scale float64) (Law, error) { return gamma.New(1, shape, scale) }

// NewGammaMean is NewGamma with the mean in place of the scale.
func NewGammaMean(shape, mean float64) (Law, error) { return gamma.New(0, shape, mean) }

func newGamma(shape, scale float64) (Law, error) {
	if shape > maxShape {
		return nil, fmt.Errorf("`shape` can be at most %g, but it is %g (use `fixed` for a time that hardly varies)",
			float64(maxShape), shape)
	}
	return Gamma{shape, scale}, nil
}

func (l Gamma) CDF(t float64) float64 {
	if math.IsInf(t, 1) {
		return 1
	}
	return mathext.GammaIncReg(l.Shape, max(t, 0)/l.Scale)
}

func (l Gamma) Survival(t float64) float64 {
	return mathext.GammaIncRegComp(l.Shape, max(t, 0)/l.Scale)
}

func (l Gamma) LogSurvival(t float64) float64 {
	s, x := l.Survival(t), t/l.Scale
	if s > farTail || math.IsInf(x, 1) {
		return logOf(l.CDF(t), s)
	}
	return logGammaTerm(l.Shape, x) + math.Log(gammaFraction(l.Shape, x))
}

func (l Gamma) Density(t float64) float64 {
	switch {
	case t < 0 || math.IsInf(t, 1):
		return 0
	case t == 0:
		return 1 / l.Scale * math.Pow(0, l.Shape-1)
	}
	return math.Exp(logGammaTerm(l.Shape, t/l.Scale)) / t
}

func (l Gamma) Hazard(t float64) float64 {
	if s := l.Survival(t); !(s <= farTail) {
		return l.Density(t) / s
	}
	if math.IsInf(t, 1) {
		return 1 / l.Scale
	}
	return 1 / (t * gammaFraction(l.Shape, t/l.Scale))
}

func (l Gamma) Quantile(p float64) float64 { return invert(l, unit(p), 1-p) }

func (l Gamma) SurvivalQuantile(q float64) float64 { return invert(l, 1-unit(q), q) }

func (l Gamma) Mean() float64 { return l.Shape * l.Scale }

func (l Gamma) Variance() float64 { return l.Shape * l.Scale * l.Scale }

// Sample follows G. Marsaglia and W. W. Tsang, A simple method for generating
// gamma variables, ACM TOMS 26, 2000; a shape below 1 is sampled one higher
// and multiplied by U^(1/shape).
func (l Gamma) Sample(r *rand.Rand) float64 {
	shape, scale := l.Shape, l.Scale
	if shape < 1 {
		scale *= math.Exp(-r.ExpFloat64() / shape)
		shape++
	}
	d := shape - 1.0/3
	c := 1 / math.Sqrt(9*d)
	for {
		x := r.NormFloat64()
		v := 1 + c*x
		if v <= 0 {
			continue
		}
		v *= v * v
		if u := r.Float64(); u < 1-0.0331*x*x*x*x || math.Log(u) < x*x/2+d*(1-v+math.Log(v)) {
			return d * v * scale
		}
	}
}

// farTail is where LogSurvival and Hazard leave Survival, before it underflows.
const farTail = 1e-290

// logGammaTerm returns log(x^a e^-x / Γ(a)) within 1e-13 plus (a + x) eps. From
// a = 10 on Γ goes by Stirling's series, Abramowitz and Stegun 6.1.41, whose
// leading terms meet those of x before any rounding:
//
//	log(a/2π)/2 - a(r - 1 - log r) - (1/12a - 1/360a³ + ...)    r = x/a
func logGammaTerm(a, x float64) float64 {
	if a < 10 {
		g, _ := math.Lgamma(a)
		return a*math.Log(x) - x - g
	}
	excess := (x - a) / a
	log := math.Log1p(excess)
	if excess < -0.5 {
		log = math.Log(x / a)
	}
	w := 1 / (a * a)
	stirling := (1.0/12 - w*(1.0/360-w*(1.0/1260-w*(1.0/1680-w*(1.0/1188-w*691/360360))))) / a
	return math.Log(a/(2*math.Pi))/2 - a*(excess-log) - stirling
}

// gammaFraction returns Γ(a, x) e^x x^-a for x well above a, by the continued
// fraction Abramowitz and Stegun 6.5.31 in its contracted form
//
//	1/(x+1-a - 1(1-a)/(x+3-a - 2(2-a)/(x+5-a - ...)))
//
// summed forward by the modified Lentz method (Thompson and Barnett 1986).
func gammaFraction(a, x float64) float64 {
	b := x + 1 - a
	num, den := b, 0.0
	product := b
	for n := 1.0; n < 10000; n++ {
		term := n * (a - n)
		b += 2
		den = 1 / (b + term*den)
		num = b + term/num
		product *= num * den
		if math.Abs(num*den-1) < 1e-16 {
			break
		}
	}
	return 1 / product
}
