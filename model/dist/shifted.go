package dist

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// Shifted is the distribution of a failure-free period, After, plus a duration drawn from Law. Textbooks call After the
// location parameter.
//
// Its methods evaluate Law at t - After, and are as accurate as Law is there. So the relative error of a quantile t
// refers to t - After, not to t.
type Shifted struct {
	Law
	After float64
}

// shiftable returns a copy of f with the field Shifted filled in. The shifted family has the same forms as f, each with
// the failure-free period `after` as an extra, last parameter. A mean, median or percentile includes that period. A
// scale, shape, sigma or coefficient of variation describes only the time after it.
func shiftable(f Family) *Family {
	shifted := f
	shifted.Forms = nil
	for _, form := range f.Forms {
		shifted.Forms = append(shifted.Forms, form.withAfter())
	}
	// Passing the result of Shifted.Parameters to the last form must recreate the distribution. That works if the form
	// takes a scale, but not if it takes a mean or median.
	//
	// For example, take 1h plus an exponential time with the mean 2h. Its parameters are (2h, 1h). The form
	// (mean, after) would read 2h as the overall mean, which is really 3h. So append the form (scale, after).
	last := f.Forms[len(f.Forms)-1]
	if !slices.Contains(last.Parameters, scaleParam) {
		last.Parameters = slices.Clone(last.Parameters)
		last.Parameters[0] = scaleParam // in place of the exponential's mean or the lognormal's median
		shifted.Forms = append(shifted.Forms, last.withAfter())
	}
	f.Shifted = &shifted
	return &f
}

// withAfter returns the form with one more parameter, `after`, which is an initial period without failures. The new
// form rejects a mean, median or percentile that is not longer than `after`. If `after` is 0, it builds no Shifted.
func (form Form) withAfter() Form {
	build := func(v []float64) (Law, error) {
		after := v[len(v)-1]
		rest := slices.Clone(v[:len(v)-1])
		// Subtract the period from each mean, median or percentile. The other parameters do not include it.
		for i, p := range form.Parameters {
			includesAfter := p.Kind == Duration && p != scaleParam
			if !includesAfter {
				continue
			}
			rest[i] -= after
			if !(rest[i] > 0) { // also rejects NaN
				return nil, fmt.Errorf("`%s` (%gs) must be longer than `after` (%gs), because it includes that time",
					p.Label, v[i], after)
			}
		}
		l, err := form.build(rest)
		if err != nil || after == 0 {
			return l, err
		}
		return Shifted{Law: l, After: after}, nil
	}
	return Form{Parameters: append(slices.Clone(form.Parameters), afterParam), build: build}
}

// Family returns the description of how the model language writes the distribution.
func (l Shifted) Family() *Family { return l.Law.Family().Shifted }

// Parameters returns the parameters of Law, followed by After.
func (l Shifted) Parameters() []float64 { return append(l.Law.Parameters(), l.After) }

// CDF returns P(T <= t).
func (l Shifted) CDF(t float64) float64 { return l.Law.CDF(t - l.After) }

// Survival returns P(T > t).
func (l Shifted) Survival(t float64) float64 { return l.Law.Survival(t - l.After) }

// LogSurvival returns the natural logarithm of P(T > t).
func (l Shifted) LogSurvival(t float64) float64 { return l.Law.LogSurvival(t - l.After) }

// Density returns the probability density at t, per second.
func (l Shifted) Density(t float64) float64 { return l.Law.Density(t - l.After) }

// Hazard returns the hazard rate at age t, per second.
func (l Shifted) Hazard(t float64) float64 { return l.Law.Hazard(t - l.After) }

// Quantile returns the smallest t with CDF(t) >= p.
func (l Shifted) Quantile(p float64) float64 { return l.After + l.Law.Quantile(p) }

// SurvivalQuantile returns the smallest t with Survival(t) <= q.
func (l Shifted) SurvivalQuantile(q float64) float64 { return l.After + l.Law.SurvivalQuantile(q) }

// Mean returns the mean in seconds.
func (l Shifted) Mean() float64 { return l.After + l.Law.Mean() }

// Sample draws a random duration.
func (l Shifted) Sample(r *rand.Rand) float64 { return l.After + l.Law.Sample(r) }
