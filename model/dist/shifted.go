package dist

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// Shifted is the law of a failure-free time, After, and what follows it, a time
// of Law. In textbooks After is the location parameter.
//
// Error: that of Law at t - After, so relative to this, not to t.
type Shifted struct {
	Law
	After float64
}

// shiftable returns a family whose laws may begin after a failure-free time, the
// last parameter of its Shifted forms. There durations are those of the whole, but
// for a scale, which is that of what follows, like shape, sigma and cv.
func shiftable(f Family) *Family {
	shifted := f
	shifted.Forms = nil
	for _, form := range f.Forms {
		shifted.Forms = append(shifted.Forms, form.after())
	}
	// The last form is by scale: a sum with the failure-free time would not give back every digit.
	last := f.Forms[len(f.Forms)-1]
	if !slices.Contains(last.Parameters, scale) {
		last.Parameters = slices.Clone(last.Parameters)
		last.Parameters[0] = scale
		shifted.Forms = append(shifted.Forms, last.after())
	}
	f.Shifted = &shifted
	return &f
}

// after returns the form with one more parameter: an initial period without failures.
func (form Form) after() Form {
	return Form{append(slices.Clone(form.Parameters), after), func(v []float64) (Law, error) {
		rest, after := slices.Clone(v[:len(v)-1]), v[len(v)-1]
		for i, p := range form.Parameters {
			if p.Kind != Duration || p == scale {
				continue
			}
			if rest[i] -= after; !(rest[i] > 0) {
				return nil, fmt.Errorf("`%s` (%gs) must be longer than `after` (%gs), because it includes that time",
					p.Label, v[i], after)
			}
		}
		l, err := form.law(rest)
		if err != nil || after == 0 {
			return l, err
		}
		return Shifted{l, after}, nil
	}}
}

func (l Shifted) Family() *Family { return l.Law.Family().Shifted }

func (l Shifted) Parameters() []float64 { return append(l.Law.Parameters(), l.After) }

func (l Shifted) CDF(t float64) float64 { return l.Law.CDF(t - l.After) }

func (l Shifted) Survival(t float64) float64 { return l.Law.Survival(t - l.After) }

func (l Shifted) LogSurvival(t float64) float64 { return l.Law.LogSurvival(t - l.After) }

func (l Shifted) Density(t float64) float64 { return l.Law.Density(t - l.After) }

func (l Shifted) Hazard(t float64) float64 { return l.Law.Hazard(t - l.After) }

func (l Shifted) Quantile(p float64) float64 { return l.After + l.Law.Quantile(p) }

func (l Shifted) SurvivalQuantile(q float64) float64 { return l.After + l.Law.SurvivalQuantile(q) }

func (l Shifted) Mean() float64 { return l.After + l.Law.Mean() }

func (l Shifted) Sample(r *rand.Rand) float64 { return l.After + l.Law.Sample(r) }
