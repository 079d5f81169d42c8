package stats

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
)

// This file estimates quantiles with confidence intervals. Simulation runs add their values, such as the lengths of
// outages, to a histogram (QuantileSketch). The histogram then becomes a curve, from which the quantiles are read.

// A curve is an empirical distribution function.
type curve []step

// A step of a curve covers the observed values from low to high.
type step struct {
	low, high float64
	before    float64 // the share of the values below low
	share     float64 // the share of the values up to and including high
	trials    float64 // the number of independent trials that would estimate share as precisely
	count     int64   // the number of values in the step
}

// curve returns the empirical distribution function of the values in d.
//
// Values from the same run may be correlated, so 1000 values may be worth only 100 independent trials. Each step
// estimates that number from the variance between runs (design effect: Kish, Survey Sampling, 1965, section 8.2), and
// reduces it further if there are few runs (Korn and Graubard 1998). The estimate may exceed the number of values. A
// cap would make the intervals for independent values too wide.
func (d *QuantileSketch) curve(confidence float64) curve {
	var c curve
	var cumulative Bin
	factor := d.StudentFactor(confidence)
	for _, b := range d.Sorted() {
		before := d.Share(cumulative.Count)
		cumulative.Add(&b)
		c = append(c, step{
			low:    b.Low,
			high:   b.High,
			before: before,
			share:  d.Share(cumulative.Count),
			trials: d.EffectiveTrials(&cumulative, factor),
			count:  b.Count,
		})
	}
	return c
}

// Share returns count as a share of all values in d.
func (d *QuantileSketch) Share(count int64) float64 { return float64(count) / float64(d.Count) }

// EffectiveTrials returns how many independent trials would estimate P(value <= x) as precisely as d does. cumulative
// is the sum of the bins up to x. The result is multiplied by factor, which comes from studentFactor, and is at
// least 1.
func (d *QuantileSketch) EffectiveTrials(cumulative *Bin, factor float64) float64 {
	p := d.Share(cumulative.Count)
	all := float64(d.Count)
	// Suppose that a run has N values, and C of them are at most x. If all runs were alike, C would equal pN in each.
	// scatter is the sum of (C - pN)² over the runs, with the square multiplied out.
	sumCC, sumCN, sumNN := float64(cumulative.Square), float64(cumulative.Cross), float64(d.Squares)
	scatter := sumCC - 2*p*sumCN + p*p*sumNN
	trials := all // if the scatter is only a rounding error
	if scatter > SumTolerance*sumNN {
		// scatter/all² estimates the variance of p. Equate it with the binomial variance p(1-p)/trials.
		trials = p * (1 - p) * all * all / scatter
	}
	return max(1, trials*factor)
}

// StudentFactor returns (z/t)², the factor that reduces the effective number of trials if their variance is estimated
// from few runs. z and t are the quantiles of the normal and Student's t distributions for the given confidence. It
// returns 1 if no run has more than one value.
func (d *QuantileSketch) StudentFactor(confidence float64) float64 {
	// Let N be the number of values in a run. The sum of N² equals the sum of N only if every N is 0 or 1.
	if d.Squares == d.Count {
		return 1
	}
	q := 0.5 + confidence/2
	ratio := distuv.UnitNormal.Quantile(q) / StudentQuantile(float64(d.Runs-1), q)
	return ratio * ratio
}

// KaplanMeier estimates the distribution function of a lifetime (Kaplan and Meier 1958). ended holds the lengths of the
// lives that ended, and cut holds the lengths of those that were censored. The trials of each step follow from
// Greenwood's variance (Dorey and Korn 1987). Without censoring, they equal the number of lives.
func KaplanMeier(ended, cut *QuantileSketch) curve {
	var c curve
	all := float64(ended.Count + cut.Count)
	atRisk := all
	alive := 1.0     // the estimated probability of surviving the bins so far
	greenwood := 0.0 // the sum in Greenwood's formula
	censored := cut.Sorted()
	for i, b := range ended.Sorted() {
		// Lives that were censored before this bin are no longer at risk.
		for len(censored) > 0 && censored[0].Low < b.Low {
			atRisk -= float64(censored[0].Count)
			censored = censored[1:]
		}
		aliveBefore := alive
		n := float64(b.Count)
		alive *= (atRisk - n) / atRisk
		greenwood += n / atRisk / (atRisk - n)
		atRisk -= n
		trials := all
		switch {
		case cut.Count > 0 && alive > 0:
			// Greenwood's variance is alive²·greenwood. Equate it with the binomial variance alive(1-alive)/trials.
			trials = min(all, (1-alive)/alive/greenwood)
		case cut.Count > 0 && i > 0:
			// The formula is undefined once no life is left, so keep the previous number.
			trials = c[i-1].trials
		}
		c = append(c, step{
			low:    b.Low,
			high:   b.High,
			before: 1 - aliveBefore,
			share:  1 - alive,
			trials: trials,
			count:  b.Count,
		})
	}
	return c
}

// Quantiles are the quantiles that are reported for every distribution.
var Quantiles = [...]float64{0.5, 0.9, 0.95, 0.99}

// Summarize returns the 50th, 90th, 95th and 99th percentiles of c with confidence intervals. For plotting, it also
// returns every second percentile, and the 99th, 99.5th and 99.9th. count is the number of observations, mean is the
// estimate of their mean, and maxValue is the largest possible value.
func (c curve) Summarize(count int64, mean Estimate, confidence, maxValue float64) model.Spread {
	const steps = 50
	var plotted []float64
	for i := 1; i < steps; i++ {
		plotted = append(plotted, float64(i)/steps)
	}
	plotted = append(plotted, 0.99, 0.995, 0.999)
	return model.Spread{
		Count:     int(count),
		Mean:      mean.Public(),
		Quantiles: c.at(Quantiles[:], confidence, maxValue),
		Curve:     c.withGaps(c.at(plotted, confidence, maxValue), confidence, maxValue),
	}
}

// withGaps adds both ends of each wide range without observations, including the one below the least value, to
// ascending quantiles. A chart that interpolates between the quantiles then shows no values where none were seen.
func (c curve) withGaps(quantiles []model.Quantile, confidence, maxValue float64) []model.Quantile {
	const wide = 1.04 // a ratio; the narrowest bar of a histogram with 24 bars
	last := quantiles[len(quantiles)-1].P
	for i, s := range c {
		switch {
		case i == 0:
			quantiles = append(quantiles, model.Quantile{Estimate: model.Estimate{Value: s.low, High: s.low}})
		case s.before < last && s.low > wide*c[i-1].high:
			bounds := c.quantile(s.before, confidence, maxValue)
			for _, end := range []float64{c[i-1].high, s.low} {
				e := model.Estimate{Value: end, Low: min(bounds.Low, end), High: max(bounds.High, end)}
				quantiles = append(quantiles, model.Quantile{P: s.before, Estimate: e})
			}
		}
	}
	slices.SortStableFunc(quantiles, func(a, b model.Quantile) int {
		return cmp.Or(cmp.Compare(a.Value, b.Value), cmp.Compare(a.P, b.P))
	})
	return quantiles
}

// at estimates the quantile of c for each probability in shares. maxValue is the largest possible value.
func (c curve) at(shares []float64, confidence, maxValue float64) []model.Quantile {
	var all []model.Quantile
	for _, p := range shares {
		all = append(all, model.Quantile{P: p, Estimate: c.quantile(p, confidence, maxValue)})
	}
	return all
}

// quantile estimates the p-quantile of c. It uses maxValue, the largest possible value, where the observations give no
// upper limit. The confidence interval comes from the order statistics and the binomial distribution (Hahn and Meeker,
// Statistical Intervals, 1991, section 5.2).
func (c curve) quantile(p, confidence, maxValue float64) model.Estimate {
	tail := (1 - confidence) / 2
	value := c.valueAt(p, maxValue)
	return model.Estimate{Value: value, Low: c.lowerBound(p, tail, value), High: c.upperBound(p, tail, value, maxValue)}
}

// valueAt returns the observed p-quantile of c, or maxValue if c does not reach the share p.
func (c curve) valueAt(p, maxValue float64) float64 {
	// The margin keeps a rounding error from skipping a step whose share is exactly p.
	i := c.search(func(s *step) bool { return s.share >= p*(1-RoundingMargin) })
	if i == len(c) {
		return maxValue
	}
	s := &c[i]
	if s.count <= 1 {
		return s.low
	}
	// The values of a step are taken to be evenly spaced from low to high. Find the first of them that reaches the
	// share p. Its rank is 0 for low, and count-1 for high.
	fractionOfStep := (p - s.before) / (s.share - s.before)
	rank := math.Ceil(fractionOfStep*float64(s.count)*(1-RoundingMargin)) - 1
	return s.low + (s.high-s.low)*min(max(rank, 0)/float64(s.count-1), 1)
}

// lowerBound returns a lower confidence bound on the p-quantile, which is wrong with the probability tail. value is the
// estimate of that quantile. The result is 0 if the observations give no bound.
func (c curve) lowerBound(p, tail, value float64) float64 {
	if len(c) == 0 {
		return 0
	}
	// Find the first step that could be the quantile. If a step were the p-quantile, each trial would fall at or below
	// it with the probability p. The step is ruled out if implausibly few trials have done so. For example, a step with
	// only 30 of 100 trials at or below it cannot be the median.
	low := c.search(func(s *step) bool {
		if s.share >= 1 {
			return true
		}
		k := s.share * s.trials                               // the trials at or below s
		atMostK := 1 - mathext.RegIncBeta(k+1, s.trials-k, p) // the binomial probability of at most k successes
		return atMostK >= tail
	})
	if low == len(c) { // the quantile lies above all observed values
		return c[low-1].high
	}
	if low == 0 {
		// The first step is a bound only if it is implausible that all values lie above the quantile. That has the
		// probability (1-p)^trials. The test compares logarithms.
		isBound := c[0].trials*math.Log1p(-p) < math.Log(tail)
		if !isBound {
			return 0
		}
	}
	if low+1 < len(c) {
		return min(c.lowerBetween(low, p, tail), value)
	}
	return min(c[low].low, value)
}

// upperBound returns an upper confidence bound on the p-quantile, which is wrong with the probability tail. value is
// the estimate of that quantile. The result is maxValue if the observations give no bound.
func (c curve) upperBound(p, tail, value, maxValue float64) float64 {
	// The upper bound is the first step whose true share is significantly more than p.
	high := c.search(func(s *step) bool { return s.probBelow(p) < tail })
	if high == len(c) {
		return maxValue
	}
	if high > 0 {
		return max(c.upperBetween(high-1, p, tail), value)
	}
	return max(c[high].high, value)
}

// probBelow returns the probability that all values up to and including this step lie below the true p-quantile.
func (s *step) probBelow(p float64) float64 {
	if s.share >= 1 {
		return math.Pow(p, s.trials)
	}
	k := s.share * s.trials
	// This is the binomial probability of at least k successes.
	return mathext.RegIncBeta(k, s.trials-k+1, p)
}

// lowerBetween returns a lower bound on the p-quantile between steps i and i+1, which is wrong with the probability
// tail. A value that occurs more than once may be the quantile itself. If either step has several values, the result is
// therefore the low end of step i.
func (c curve) lowerBetween(i int, p, tail float64) float64 {
	a, b := &c[i], &c[i+1]
	if a.count > 1 || b.count > 1 {
		return a.low
	}
	return interpolate(a, b, p, 1-tail)
}

// upperBetween is like lowerBetween for an upper bound. If either step has several values, the result is the high end
// of step i+1.
func (c curve) upperBetween(i int, p, tail float64) float64 {
	a, b := &c[i], &c[i+1]
	if a.count > 1 || b.count > 1 {
		return b.high
	}
	return interpolate(a, b, p, tail)
}

// interpolate returns the point between the adjacent steps a and b that lies below the true p-quantile with the
// probability chance. Each step must hold a single value. Without interpolation, intervals from few values would be too
// wide (Nyblom, Statistics and Probability Letters 14, 1992).
func interpolate(a, b *step, p, chance float64) float64 {
	// Step a lies below the quantile with a higher probability than chance, and step b with a lower one.
	excessOfA := a.probBelow(p) - chance
	shortfallOfB := chance - b.probBelow(p)
	// Nyblom's formula turns these two differences into a share of the distance from a to b.
	k := a.share * a.trials // the rank of a
	share := 1 / (1 + k*(1-p)*shortfallOfB/((a.trials-k)*p*excessOfA))
	return a.high + min(max(share, 0), 1)*(b.low-a.high)
}

// search returns the index of the first step for which holds is true, or len(c) if there is none. Once holds is true
// for a step, it must be true for all later steps.
func (c curve) search(holds func(*step) bool) int {
	return sort.Search(len(c), func(i int) bool { return holds(&c[i]) })
}

// A QuantileSketch is a histogram of nonnegative values, whose memory does not grow with their number.
//
// Values with the same exponent and the same first ten bits of the mantissa share a bin, which keeps the least and the
// greatest of them. So a quantile has a relative error below 2^-10, and none if all values in its bin are equal.
// Sketches can be merged in any order with the same result.
//
// Values are added one run at a time. Runs are independent, but the values within a run need not be. So the sketch also
// tracks how much the runs differ. For a given x, let N be the number of values in a run, and C the number of them that
// are at most x. The mean and the variance of C/N follow from the sums of C, C² and C·N over all runs. To get these
// three sums, add up the fields count, square and cross of the bins as far as x.
type QuantileSketch struct {
	Runs    int64          // including runs without any value
	Count   int64          // the number of values
	Squares int64          // the sum over the runs of N²
	bins    map[uint64]Bin // by the leading bits of their values
}

// A Bin of a QuantileSketch holds the values from low to high.
type Bin struct {
	Low, High            float64
	Count, Square, Cross int64 // what this bin adds to the sums of C, C² and C·N
}

// binBits is the number of low bits of a float64 that do not affect its bin. The mantissa has 52 bits, of which 10 do.
const binBits = 52 - 10

// Add adds the count of more to the histogram bin b, and also the two sums for its variance, square and cross. It
// leaves the bin's range, from low to high, unchanged.
func (b *Bin) Add(more *Bin) {
	b.Count += more.Count
	b.Square += more.Square
	b.Cross += more.Cross
}

// Add adds the values of one run to d. It sorts run in place.
func (d *QuantileSketch) Add(run ...float64) {
	slices.Sort(run)
	n := int64(len(run))
	d.Runs++
	d.Count += n
	d.Squares += n * n
	for i, x := range run {
		// Adding 0 turns -0 into 0. Value number i raises C² from i² to (i+1)², and so by 2i+1.
		d.Put(Bin{Low: x + 0, High: x + 0, Count: 1, Square: 2*int64(i) + 1, Cross: n})
	}
}

// Merge adds all runs of other to d.
func (d *QuantileSketch) Merge(other *QuantileSketch) {
	d.Runs += other.Runs
	d.Count += other.Count
	d.Squares += other.Squares
	for _, b := range other.bins {
		d.Put(b)
	}
}

// Put merges b into the bin of d that covers its values. It does not update the totals of d.
func (d *QuantileSketch) Put(b Bin) {
	key := math.Float64bits(b.Low) >> binBits
	if old, found := d.bins[key]; found {
		b.Low = min(b.Low, old.Low)
		b.High = max(b.High, old.High)
		b.Add(&old)
	} else if d.bins == nil {
		d.bins = map[uint64]Bin{}
	}
	d.bins[key] = b
}

// Sorted returns the bins of d in ascending order.
func (d *QuantileSketch) Sorted() []Bin {
	return slices.SortedFunc(maps.Values(d.bins), func(a, b Bin) int { return cmp.Compare(a.Low, b.Low) })
}

// Distribution returns the quantiles of the values in d, with confidence intervals. mean is the estimate of their mean,
// and maxValue is the largest value that is possible.
func (d *QuantileSketch) Distribution(mean Estimate, confidence, maxValue float64) model.Spread {
	return d.curve(confidence).Summarize(d.Count, mean, confidence, maxValue)
}

// SumTolerance is the relative rounding error that is allowed for in a sum of times.
const SumTolerance = 1e-12
