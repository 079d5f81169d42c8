package montecarlo

import (
	"math"
	"sync"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/distuv"
)

// An estimate is a number with its interval. Side is 0, or 1 where nothing
// was seen but the upper bound that then holds for the number, or -1 for a
// lower bound.
type estimate struct {
	value, low, high float64
	side             int
}

func atMost(x float64) estimate { return estimate{x, 0, x, 1} }

func atLeast(x float64) estimate { return estimate{x, x, math.Inf(1), -1} }

// rising gives the estimate of an increasing function of the number.
func (e estimate) rising(f func(float64) float64) estimate {
	return estimate{f(e.value), f(e.low), f(e.high), e.side}
}

// times gives the estimate of a multiple of the number.
func (e estimate) times(factor float64) estimate {
	return e.rising(func(x float64) float64 { return x * factor })
}

// falling gives the estimate of a decreasing function of the number.
func (e estimate) falling(f func(float64) float64) estimate {
	return estimate{f(e.value), f(e.high), f(e.low), -e.side}
}

// precision is the relative half-width of the interval, +Inf for the upper
// bound of what was not seen.
func (e estimate) precision() float64 {
	switch {
	case e.side > 0:
		return math.Inf(1)
	case e.high == e.low:
		return 0
	}
	return e.width() / e.value
}

// width is half of the interval.
func (e estimate) width() float64 { return (e.high - e.low) / 2 }

// plus adds another share, that of something else. Of what was not seen only the
// bound counts.
func (e estimate) plus(more estimate) estimate {
	if e.side > 0 {
		e.value = 0
	}
	return estimate{min(1, e.value+more.value), min(1, e.low+more.low), min(1, e.high+more.high), 0}
}

func inverse(x float64) float64 { return 1 / x }

func oddsOfShare(p float64) float64 { return p / (1 - p) }

func shareOfOdds(x float64) float64 { return 1 / (1 + 1/x) }

func restOfOdds(x float64) float64 { return 1 / (1 + x) }

// A sample is what the runs of a study tell of one target.
type sample struct {
	*moments
	asNew      float64 // s of each run that are as new for certain
	unobserved vector  // what may not have been met, a run
	kind       kind
	least      float64 // half-width of an interval at least, beside the value: for what no run may have met
	confidence float64
}

// count is the number of runs that a figure comes from: those in which it is
// not 0. Much of it may come from a few of great weight, or in which something
// rare and long happens beside what is frequent and short; then the number of
// exponential times of equal mean that would vary as much, twice the square of
// the sum over the sum of the squares, or of which the greatest would be as much
// of the sum, if that is less.
func (s sample) count(figure int) int {
	n := s.hits[figure]
	if s.kind == branched && n > 0 || n >= few {
		mean := s.mean[figure]
		share := s.peak[figure] / (s.runs * mean)
		alike := 1 / share // of n exponential times the greatest is (log n + Euler's constant)/n of the sum in the mean, about
		for range 4 {
			alike = (math.Log(alike) + 0.5772) / share
		}
		n = min(n, max(1, int(2*s.runs*mean*mean/(mean*mean+s.co[figure][figure]/s.runs))), max(1, int(alike)))
	}
	return n
}

// doubtful says whether a figure is met in enough runs and yet comes from a few of
// them, so that there may be others like these that no run has met.
func (s sample) doubtful(figure int) bool {
	return s.hits[figure] >= few && s.count(figure) < few
}

// enough is the number of runs that a figure must come from before its
// precision is believed.
const enough = 50

// precision of an estimate that is made of a figure, +Inf if it is not to be
// believed.
func (s sample) precision(figure int, e estimate) float64 {
	if e.side == 0 && s.count(figure) < enough {
		return math.Inf(1)
	}
	return e.precision()
}

// odds estimates the time that a figure is the integral of, against the rest
// of the time.
func (s sample) odds(figure int) estimate {
	switch {
	case s.hits[figure] == 0:
		b := min(1, s.unseen()+s.unobserved[figure]/s.mean[length])
		return atMost(b / (1 - b))
	case s.less[figure] == 0:
		b := s.unseen()
		return atLeast((1 - b) / b)
	}
	e := s.ratio(only(figure), lengthBut(figure), min(s.count(figure), s.less[figure]), 2)
	if s.kind == branched && s.count(figure) <= 2 { // one or two branches tell nothing of the weights of others
		e.high = max(e.high, oddsOfShare(s.unseen()))
	}
	return e
}

// failing estimates the requests that get no right answer, against the others.
func (s sample) failing() estimate {
	if s.hits[enRoute] == 0 {
		return s.odds(unserved)
	}
	return s.odds(unserved).rising(shareOfOdds).plus(s.odds(enRoute).rising(shareOfOdds)).rising(oddsOfShare)
}

// failingAtEnd estimates the share of the requests at the end of a run that get no
// right answer.
func (s sample) failingAtEnd() estimate {
	e := s.chance(ending)
	if s.hits[ending]+s.less[ending] != int(s.runs) { // not all or none in each run
		e = s.odds(ending).rising(shareOfOdds)
		// More may fail at a time than in any run, but seldom.
		e.high = min(1, e.high+unseen(s.runs, s.confidence)*max(0, 1-s.peak[ending]/s.mean[length]))
	}
	if s.hits[endingEnRoute] > 0 {
		e = e.plus(s.odds(endingEnRoute).rising(shareOfOdds))
	}
	return e
}

// rate estimates the number of events in the time that another figure counts.
func (s sample) rate(events, time int) estimate {
	if s.hits[events] == 0 {
		return atMost(-math.Log1p(-s.confidence)/(s.runs*s.mean[time]) + s.unobserved[events]/s.mean[time])
	}
	return s.ratio(only(events), only(time), s.count(events), 1)
}

// number estimates how many events a run has.
func (s sample) number(events int) estimate { return s.rate(events, length).times(s.mean[length]) }

// rounding is the relative error of weighted sums, which take part of their
// figures from formulas and so may have no other.
const rounding = 1e-12

// ratio estimates a/b, which comes from hits runs; see intervalFactor.
func (s sample) ratio(a, b vector, hits int, least float64) estimate {
	overA, overB := s.of(&a), s.of(&b)
	if overA <= 0 || overB <= 0 { // weights that cancel each other tell nothing, nor does how much they vary
		return atMost(math.Inf(1))
	}
	value := overA / overB
	var log vector // the variance of log(a/b), by the delta method, is that of this combination
	for i := range log {
		log[i] = a[i]/overA - b[i]/overB
	}
	variance := s.variance(&log)
	if s.kind == branched { // then counts are sums of weights, and vary like times
		least = 2
		wider := 1 + s.skewness(&a, &b)
		variance *= wider * wider
	}
	f := intervalFactor(s.moments, variance, hits, least, s.confidence)
	f = max(f, 1+s.least)
	with := (s.of(&a) + a.times(&s.unobserved)) / (s.of(&b) + b.times(&s.unobserved)) / value
	return estimate{value, value / f * min(1, with), value * f * max(1, with), 0}
}

// skewness is by how much an interval must be wider because the figures of the runs are skewed: what is rare
// makes some much greater than the rest. With the skewness g of n numbers it is (z⁴ + 2z² - 3)/18 g²/n (Hall, Annals of
// Probability 15, 1987: the term in g² of the expansion of Student's t), z the quantile of the normal distribution.
func (s sample) skewness(a, b *vector) float64 {
	worst := 0.0
	for i := downTime; i <= failures; i++ {
		if spread := s.co[i][i]; (a[i] != 0 || b[i] != 0) && spread > 0 {
			worst = max(worst, s.cube[i]*s.cube[i]/(spread*spread*spread))
		}
	}
	z := distuv.UnitNormal.Quantile(0.5 + s.confidence/2)
	return (z*z*(z*z+2) - 3) / 18 * min(1, worst)
}

// unseen bounds a share of the time that was never seen. It can only lie in
// the pieces of time that are not as new for certain. A random moment of these
// is a trial; their lengths, of the mean x, make for runs x²/E(x²) of them.
func (s sample) unseen() float64 {
	all := only(length)
	x := s.mean[length] - s.asNew
	if x <= 0 {
		return 0
	}
	n := s.runs
	if s.runs > 1 {
		n /= 1 + s.variance(&all)*s.runs/(x*x)
	}
	return x / s.mean[length] * unseen(n, s.confidence)
}

// life estimates the mean time to the first failure. Of lives of which some
// were not followed to their end the mean, as far as they were, bounds it; at the
// least by Markov's inequality.
func (s sample) life() estimate {
	switch {
	case s.mean[span] == 0 && s.hits[failures] > 0:
		return estimate{}
	case s.kind != lifetime:
		return s.rate(failures, span).falling(inverse)
	case s.hits[failures] == int(s.runs):
		return s.ratio(only(span), only(failures), s.hits[failures], 1)
	}
	one := only(span)
	return atLeast(max((1-s.confidence)*s.mean[span], s.mean[span]-student(s.runs-1, s.confidence)*math.Sqrt(s.variance(&one))))
}

// chance estimates the probability that a figure is 1 and not 0.
func (s sample) chance(figure int) estimate {
	return chance(float64(s.hits[figure]), s.runs, s.confidence)
}

// chance estimates the probability of what came true k times in n, with the exact interval of Clopper and Pearson (1934).
// If none or all did it is one-sided.
func chance(k, n, confidence float64) estimate {
	switch k {
	case 0:
		return atMost(unseen(n, confidence))
	case n:
		return chance(0, n, confidence).falling(complement)
	}
	tail := (1 - confidence) / 2
	return estimate{k / n, mathext.InvRegIncBeta(k, n-k+1, tail), mathext.InvRegIncBeta(k+1, n-k, 1-tail), 0}
}

// only is the combination of one figure.
func only(figure int) (c vector) {
	c[figure] = 1
	return c
}

// lengthBut is the length of the run but for what a figure counts.
func lengthBut(figure int) (c vector) {
	c[length], c[figure] = 1, -1
	return c
}

// few is the number of runs with an outage below which the variance that was
// seen is not believed to be all.
const few = 30

// An intervalFactor is a factor: the interval of a positive figure x is x/f to x·f,
// that of a share the same for its odds.
//
// It is exp(t s) with Student's t for the number of runs that the figure comes from,
// 30 at the least, and the standard deviation s of log x. Of rare events the few that
// were seen may be too much alike; n of them then leave a variance of log x of least/n
// at the least, with 1 for a count and 2 for a time made of that many exponential ones,
// and the factor is the quantile of the F distribution with (4/s², 4/s²) degrees
// of freedom, whose logarithm has that variance. For a share of time with n
// exponential outages that is the classical exact interval with F(2n, 2n)
// (Trivedi and Bobbio, Reliability and Availability Engineering, 2017,
// section 10.2).
func intervalFactor(m *moments, variance float64, hits int, least, confidence float64) float64 {
	if math.IsInf(variance, 1) {
		return variance
	}
	p := 0.5 + confidence/2
	known := min(m.runs, float64(max(hits, few))) // runs that the variance comes from
	f := math.Exp(student(known-1, p) * math.Sqrt(variance))
	if hits < few && !math.IsInf(f, 1) {
		rare := least * (1 - float64(hits)/m.runs) / float64(hits)
		if s := max(variance, rare); s > 1e-8 { // below that F is as the normal law, and its quantile is not found
			f = max(f, distuv.F{D1: 4 / s, D2: 4 / s}.Quantile(p))
		}
	}
	return f
}

// manyDegrees of freedom are enough for the expansion of student.
const manyDegrees = 100

// studentQuantiles are those of Student's t with few degrees of freedom that were asked for, by these
// and the probability: all targets ask for the same, again and again.
var studentQuantiles sync.Map

// student is the quantile of Student's t. With many degrees of freedom it is
// an expansion around that of the normal distribution (Abramowitz and Stegun
// 26.7.5), within 1e-7 of itself for p up to 1 - 1e-6 and a thousand times as
// fast as inverting the distribution.
func student(degrees, p float64) float64 {
	if degrees < manyDegrees {
		of := [...]float64{degrees, p}
		known, found := studentQuantiles.Load(of)
		if !found {
			known = distuv.StudentsT{Sigma: 1, Nu: max(1, degrees)}.Quantile(p)
			studentQuantiles.Store(of, known)
		}
		return known.(float64)
	}
	x := distuv.UnitNormal.Quantile(p)
	y := x * x
	return x * (1 + ((y+1)/4+
		((5*y+16)*y+3)/96/degrees+
		(((3*y+19)*y+17)*y-15)/384/(degrees*degrees)+
		((((79*y+776)*y+1482)*y-1920)*y-945)/92160/(degrees*degrees*degrees))/degrees)
}

// unseen is the upper bound of a probability of which none in n trials came
// true.
func unseen(n, confidence float64) float64 {
	return -math.Expm1(math.Log1p(-confidence) / n)
}

// Moments are the means and the products of the figures of runs. They are
// updated and merged by the formulas of Welford and of Chan, Golub and LeVeque
// (1983), so that figures that are all alike have a variance of exactly 0.
type moments struct {
	runs float64
	mean vector
	co   [figures]vector // sums of products of deviations from the mean; upper half
	cube vector          // sums of the cubes of deviations from the mean
	peak vector          // the greatest
	hits [figures]int    // runs in which the figure is not 0
	less [figures]int    // runs in which it is less than the length of the run, by more than sums are rounded
}

func (m *moments) add(x *vector) {
	m.runs++
	var off, moved vector
	each := 1 / m.runs
	more := (m.runs - 1) * (m.runs - 2) * each
	for i := range x {
		if off[i] = x[i] - m.mean[i]; off[i] != 0 {
			m.cube[i] += off[i] * each * (off[i]*off[i]*more - 3*m.co[i][i])
			m.mean[i] += off[i] * each
			moved[i] = x[i] - m.mean[i]
		}
		if x[i] != 0 {
			m.peak[i] = max(m.peak[i], x[i])
			m.hits[i]++
		}
		if x[i] < x[length]*(1-slack) {
			m.less[i]++
		}
	}
	for i := range off {
		if off[i] == 0 {
			continue
		}
		for j := i; j < figures; j++ {
			m.co[i][j] += off[i] * moved[j]
		}
	}
}

// merge adds the runs of other.
func (m *moments) merge(other *moments) {
	if other.runs == 0 {
		return
	}
	runs := m.runs + other.runs
	var off vector
	for i := range off {
		off[i] = other.mean[i] - m.mean[i]
		m.cube[i] += other.cube[i] + off[i]/runs*(off[i]*off[i]*m.runs*other.runs*(m.runs-other.runs)/runs+3*(m.runs*other.co[i][i]-other.runs*m.co[i][i]))
		m.mean[i] += off[i] * (other.runs / runs)
		m.peak[i] = max(m.peak[i], other.peak[i])
		m.hits[i] += other.hits[i]
		m.less[i] += other.less[i]
	}
	for i := range off {
		for j := i; j < figures; j++ {
			m.co[i][j] += other.co[i][j] + off[i]*off[j]*(m.runs*other.runs/runs)
		}
	}
	m.runs = runs
}

// of is the mean of a combination of figures.
func (m *moments) of(c *vector) float64 { return c.times(&m.mean) }

// times is the sum of the products of two vectors.
func (v *vector) times(other *vector) float64 {
	total := 0.0
	for i := range v {
		total += v[i] * other[i]
	}
	return total
}

// variance of the mean of a combination of figures, +Inf where it is beyond all
// numbers, or not known from one run.
func (m *moments) variance(c *vector) float64 {
	total := 0.0
	for i := range c {
		total += c[i] * c[i] * m.co[i][i]
		for j := i + 1; j < figures; j++ {
			total += 2 * c[i] * c[j] * m.co[i][j]
		}
	}
	if math.IsNaN(total) || m.runs < 2 {
		return math.Inf(1)
	}
	return max(0, total/m.runs/(m.runs-1))
}
