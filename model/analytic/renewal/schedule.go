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

// Panels of the quadrature over time.
const (
	panelPoints      = 14
	meanTolerance    = 1e-11 // a panel is refined if it adds more than this relative error to a mean
	SmoothRatio      = 10.0  // the ratio of a panel's end time to its start time, for sums of exponentials
	OscillatingRatio = 3.0   // replaces SmoothRatio where phases let probabilities oscillate
)

// NewSchedule returns a quadrature over [0, end] for functions that, between breaks, are sums of exponentials with rates from 0
// to fastest. It is Gauss-Legendre quadrature in time up to 1/fastest, and in the logarithm of time from there. ratio limits
// the ratio of a panel's end time to its start time. With SmoothRatio any such exponential is integrated to within 2e-13.
func NewSchedule(end, fastest, ratio float64, breaks []float64) Schedule {
	x, w := Gauss([]float64{0, 1}, panelPoints)
	if fastest > 0 {
		breaks = append(breaks, max(1/fastest, shortestPanel*end))
	}
	m := newMesh(panels(end, ratio, math.Inf(1), breaks))
	s := Schedule{panelEnds: m.panelEnds}
	for p, span := range m.logRatios {
		for i := range x {
			t := m.time(p, x[i])
			weight := t / end * span * w[i]
			if p == 0 {
				weight = m.panelEnds[1] / end * w[i]
			}
			s.Times, s.Weights = append(s.Times, t), append(s.Weights, weight)
		}
	}
	s.Times, s.Weights = append(s.Times, end), append(s.Weights, 0)
	return s
}

// Refined returns a NewSchedule whose panels are divided until it is fine enough for the mean of Q of some curves, at most twelve times.
// curves(s)[i][k] is the value of curve i at s.Times[k]; the last call of curves is for the result.
func Refined(end, fastest, ratio float64, breaks []float64, curves func(Schedule) ([][]model.Prob, error)) (Schedule, error) {
	for round := 0; ; round++ {
		s := NewSchedule(end, fastest, ratio, slices.Clip(breaks))
		found, err := curves(s)
		if err != nil {
			return s, err
		}
		more := s.refinements(found)
		if breaks = slices.Concat(breaks, more); len(more) == 0 || round == 12 {
			return s, nil
		}
	}
}

// refinements returns extra breaks that quarter each panel on which the quadrature is too coarse for the mean of Q of any of
// functions. functions[i][k] is the value of function i at s.Times[k]. A function that is not a sum of a few exponentials can
// change within a small part of a panel. An example is the probability that a given number of ten thousand parts have failed.
//
// The Legendre coefficients of a smooth function decay geometrically. So the first coefficient that the quadrature
// misses, at twice its degree, is about the square of the last one that it sees.
func (s *Schedule) refinements(functions [][]model.Prob) []float64 {
	x, w := Gauss([]float64{0, 1}, panelPoints)
	// The two highest Legendre polynomials that the points of a panel resolve, normalised.
	var last, before [panelPoints]float64
	for i := range x {
		u := 2*x[i] - 1
		p, q := u, 1.0 // of the degrees n and n-1
		for n := 1.0; n < panelPoints-1; n++ {
			p, q = ((2*n+1)*u*p-n*q)/(n+1), p
		}
		last[i], before[i] = (2*panelPoints-1)*p, (2*panelPoints-3)*q
	}
	means := make([]float64, len(functions))
	for i, f := range functions {
		for k, share := range s.Weights {
			means[i] += share * f[k].Q
		}
	}
	var times []float64
	for p, to := range s.panelEnds[1:] {
		first := p * panelPoints
		wanted := false
		for k, f := range functions {
			size, a, b := 0.0, 0.0, 0.0
			for i, y := range f[first : first+panelPoints] {
				size = max(size, y.Q)
				a, b = a+w[i]*last[i]*y.Q, b+w[i]*before[i]*y.Q
			}
			missed := max(math.Abs(a), math.Abs(b))
			wanted = wanted || missed*missed*(to-s.panelEnds[p]) > meanTolerance*size*means[k]*s.panelEnds[len(s.panelEnds)-1]
		}
		if from := s.panelEnds[p]; wanted {
			times = append(times, from+0.25*(to-from), from+0.5*(to-from), from+0.75*(to-from))
		}
	}
	return times
}
