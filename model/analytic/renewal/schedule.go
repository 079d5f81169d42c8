package renewal

import (
	"math"
	"slices"

	"nines/model"
)

// A Schedule is a quadrature for the mean of a function of time over [0, end].
type Schedule struct {
	Times     []float64 // increasing, the last is the end
	Weights   []float64 // the weight of each of Times in the mean; the last is 0
	panelEnds []float64 // the panel boundaries, starting with 0; each panel has panelPoints times
}

// The quadrature divides the time into intervals, called panels.
const (
	panelPoints   = 14    // Gauss-Legendre points on each panel
	meanTolerance = 1e-11 // a panel is refined if it adds more than this relative error to a mean
	SmoothRatio   = 10.0  // the ratio of a panel's end time to its start time, for sums of exponentials
	// OscillatingRatio replaces SmoothRatio where phase-type distributions let probabilities oscillate.
	OscillatingRatio = 3.0
)

// NewSchedule returns a quadrature for the mean of a function over [0, end]. The slice breaks lists the times at which
// the function may not be smooth. Between them it must be a sum of exponentials, and fastest is their highest rate.
//
// The rule is Gauss-Legendre quadrature in time up to 1/fastest, and in the logarithm of time from there. A panel's end
// time divided by its start time is at most ratio. With SmoothRatio any such exponential is integrated to within 2e-13.
func NewSchedule(end, fastest, ratio float64, breaks []float64) Schedule {
	x, w := Gauss([]float64{0, 1}, panelPoints)
	if fastest > 0 {
		// The first panel ends at 1/fastest, unless that is too short for a mesh to resolve.
		breaks = append(breaks, max(1/fastest, shortestPanel*end))
	}
	m := newMesh(panels(end, ratio, math.Inf(1), breaks))
	s := Schedule{panelEnds: m.panelEnds}
	for p, span := range m.logRatios {
		for i := range x {
			t := m.time(p, x[i])
			// The time is logarithmic on every panel but the first, so dt = t * span * dx there.
			weight := t / end * span * w[i]
			if p == 0 {
				weight = m.panelEnds[1] / end * w[i]
			}
			s.Times = append(s.Times, t)
			s.Weights = append(s.Weights, weight)
		}
	}
	s.Times = append(s.Times, end)
	s.Weights = append(s.Weights, 0)
	return s
}

// Refined returns a schedule like NewSchedule's, with its panels divided until it gives accurate means of some curves
// of probabilities. Only the complement Q of each model.Prob is checked. It divides the panels at most twelve times.
//
// curves(s)[i][k] must be the value of curve i at s.Times[k]. The last call of curves is for the schedule that is
// returned. If curves returns an error, Refined stops and returns it.
func Refined(
	end, fastest, ratio float64, breaks []float64, curves func(Schedule) ([][]model.Prob, error),
) (Schedule, error) {
	const maxRounds = 12
	for round := 0; ; round++ {
		s := NewSchedule(end, fastest, ratio, slices.Clip(breaks))
		found, err := curves(s)
		if err != nil {
			return s, err
		}
		more := s.refinements(found)
		if len(more) == 0 || round == maxRounds {
			return s, nil
		}
		breaks = slices.Concat(breaks, more)
	}
}

// refinements returns extra breaks that quarter each panel on which the quadrature is too coarse for any of functions.
// functions[i][k].Q is the value of function i at s.Times[k]. A function that is not a sum of a few exponentials can
// change within a small part of a panel. An example is the probability that a given number of ten thousand components
// have failed.
//
// The Legendre coefficients of a smooth function decay geometrically. So the first coefficient that the quadrature
// misses, at twice its degree, is about the square of the last one that it sees.
func (s *Schedule) refinements(functions [][]model.Prob) []float64 {
	x, w := Gauss([]float64{0, 1}, panelPoints)
	highest, second := highestLegendre(x)
	means := make([]float64, len(functions))
	for i, f := range functions {
		for k, share := range s.Weights {
			means[i] += share * f[k].Q
		}
	}
	end := s.panelEnds[len(s.panelEnds)-1]
	var breaks []float64
	for p, to := range s.panelEnds[1:] {
		from := s.panelEnds[p]
		first := p * panelPoints
		tooCoarse := false
		for k, f := range functions {
			var size, highestCoefficient, secondCoefficient float64 // size is the largest value on the panel
			for i, y := range f[first : first+panelPoints] {
				size = max(size, y.Q)
				highestCoefficient += w[i] * highest[i] * y.Q
				secondCoefficient += w[i] * second[i] * y.Q
			}
			// Either coefficient alone could vanish because the function is symmetric on the panel.
			last := max(math.Abs(highestCoefficient), math.Abs(secondCoefficient))
			// The error of the mean is about last²/size, weighted by the panel's share of the time, (to-from)/end.
			// The comparison with meanTolerance*mean is multiplied out, because size may be 0.
			tooCoarse = tooCoarse || last*last*(to-from) > meanTolerance*size*means[k]*end
		}
		if tooCoarse {
			breaks = append(breaks, from+0.25*(to-from), from+0.5*(to-from), from+0.75*(to-from))
		}
	}
	return breaks
}

// highestLegendre returns the two highest Legendre polynomials that a panel resolves, at its points x in [0, 1]. They
// are scaled so that the integral of their product with a function is that function's Legendre coefficient.
func highestLegendre(x []float64) (highest, second [panelPoints]float64) {
	for i := range x {
		u := 2*x[i] - 1
		p, q := u, 1.0 // the polynomials of degrees n and n-1
		for n := 1.0; n < panelPoints-1; n++ {
			// This is Bonnet's recurrence.
			p, q = ((2*n+1)*u*p-n*q)/(n+1), p
		}
		highest[i] = (2*panelPoints - 1) * p
		second[i] = (2*panelPoints - 3) * q
	}
	return highest, second
}
