package dist

import (
	"errors"
	"slices"
)

// maxSum bounds the values of a sum that SumAt goes through one by one.
const maxSum = 10_000_000

// SumAt returns P(S <= t) and P(S > t) of the sum S of independent durations,
// each to 1e-9 of itself, or why it cannot:
//
//	P(X + Y <= t) = ∫ P(Y <= t - x) dP(X <= x)    P(X + Y > t) = P(X > t) + ∫ P(Y > t - x) dP(X <= x)    0 <= x <= t
//
// over sums for atoms and by quadrature for densities, one within the other
// where there are more than two laws. Sums that are known are taken as one law
// first: of gamma laws of one scale, and of two uniform ones of one width.
func SumAt(laws []Law, t float64) (cdf, survival float64, err error) {
	t += 1e-14 * t // so that times which add up to t do so when they are rounded
	var rest []Law // discrete laws first
	for _, l := range laws {
		if s, ok := l.(Shifted); ok {
			l, t = s.Law, t-s.After
		}
		if f, ok := l.(Fixed); ok {
			t -= f.Time
			continue
		}
		for i, other := range rest {
			if both := addLaws(l, other); both != nil {
				l, rest = both, slices.Delete(rest, i, i+1)
				break
			}
		}
		if discrete(l) {
			rest = slices.Insert(rest, 0, l)
		} else {
			rest = append(rest, l)
		}
	}
	work := 1.0
	for _, l := range rest[:max(len(rest)-1, 0)] {
		if e, ok := l.(Empirical); ok {
			work *= float64(len(slices.Compact(slices.Clone(e.Samples))))
		} else {
			work *= 1000
		}
	}
	if work > maxSum {
		return 0, 0, errors.New("the lists of measured times have too many different values to combine")
	}
	within := convolution{least: 1}
	longer := convolution{longer: true}
	for _, l := range rest {
		within.least *= l.CDF(t / float64(len(rest)))
		longer.least = max(longer.least, l.Survival(t))
	}
	if survival = longer.at(rest, t); survival < 0.5 {
		cdf = 1 - survival
	} else if cdf = within.at(rest, t); cdf < 0.5 {
		survival = 1 - cdf
	}
	if within.rough || longer.rough {
		return 0, 0, errors.New("the sum of these distributions cannot be calculated accurately")
	}
	return cdf, survival, nil
}

// addLaws is the law of the sum of two independent durations, nil where it has no name.
func addLaws(a, b Law) Law {
	x, isGamma := asGamma(a)
	y, both := asGamma(b)
	if isGamma && both && x.Scale == y.Scale && x.Shape+y.Shape <= maxShape {
		return Gamma{x.Shape + y.Shape, x.Scale}
	}
	u, isUniform := a.(Uniform)
	v, both := b.(Uniform)
	if isUniform && both && u == v && u.Low < u.High {
		return Triangular{2 * u.Low, u.Low + u.High, 2 * u.High}
	}
	return nil
}

func asGamma(l Law) (g Gamma, ok bool) {
	switch l := l.(type) {
	case Exponential:
		return Gamma{1, l.MeanTime}, true
	case Erlang:
		return l.Gamma, true
	case Gamma:
		return l, true
	}
	return g, false
}

// convolution is P(sum > t) if longer, else P(sum <= t).
type convolution struct {
	longer bool
	least  float64 // a lower bound on the result; terms far below it need not be accurate
	rough  bool    // a quadrature is off by more than 1e-9 of its value
}

func (c *convolution) at(laws []Law, t float64) float64 {
	switch {
	case len(laws) == 0 || t < 0:
		if (t < 0) == c.longer {
			return 1
		}
		return 0
	case len(laws) == 1 && c.longer:
		return laws[0].Survival(t)
	case len(laws) == 1:
		return laws[0].CDF(t)
	}
	first, rest := laws[0], laws[1:]
	total := 0.0
	if e, ok := first.(Empirical); ok {
		for i, n := 0, 0; i < len(e.Samples); i += n {
			n = e.until(e.Samples[i]) - i
			total += float64(n) / e.size() * c.at(rest, t-e.Samples[i])
		}
		return total
	}
	breaks, ends := Breaks(first), []float64{0}
	for _, l := range rest {
		for _, x := range Breaks(l) {
			for _, end := range ends {
				breaks = append(breaks, t-x-end)
			}
		}
		ends = append(ends, Kinks(l)...)
	}
	total, err := Integrate(func(x float64) float64 {
		density := first.Density(x)
		if len(rest) > 1 && density*x < 1e-14*c.least {
			return 0
		}
		return density * c.at(rest, t-x)
	}, 0, t, breaks)
	if c.longer {
		total += first.Survival(t)
	}
	c.rough = c.rough || !(err <= 1e-9*total || total < 1e-14*c.least)
	return total
}
