package history

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/distuv"
)

// repairTimes holds the repair times of one component, and estimates their mean.
//
// The times are assumed to be log-normal: their logarithm is normal with the mean mu and the variance s².
// The mean time, exp(mu + s²/2), depends strongly on s², which a few observations hardly determine. So s² has a scaled
// inverse chi-squared prior. Its scale is priorSigma², and it counts as priorEvents observations.
//
// If the mean time is known in advance, it counts as one observation of mu. Otherwise the prior of mu is flat. The
// posterior is in Gelman et al., Bayesian Data Analysis, section 3.3.
//
// A repair that has not ended is a censored observation. It weights the posterior with the probability of
// lasting at least that long.
//
// A repair that the table rounds to nothing has no measured logarithm. It counts in the mean, but not in mu or s²,
// unless most repairs are rounded.
type repairTimes struct {
	prior   float64   // the mean repair time in seconds if it is known in advance, or 0
	unseen  float64   // see Fit.unseen
	precise bool      // a monitor measured the times, so logFloor does not apply
	logs    []float64 // the logarithms of the finished repair times that have a length
	rounded []float64 // the logarithms of the times that the other finished repairs count as
	open    []float64 // the logarithms of the times so far of unfinished repairs
	guess   float64   // the longest time in seconds that was guessed for a repair of unknown length, or 0
}

// These constants define the prior of the variance of the logarithms.
const (
	priorSigma  = 1.2 // the standard deviation
	priorEvents = 4   // its weight, in observations
)

// unseenLength returns the seconds that an incident counts as if it seems to have no length. That is half the precision
// of the table, which is the longest time from a second to a minute that divides all known lengths.
func unseenLength(incidents []Incident) float64 {
	precision := time.Minute
	for _, i := range incidents {
		if i.isOpen() || i.guessed {
			continue
		}
		for rest := i.End.Sub(i.Start).Round(time.Millisecond); rest > 0; { // Euclid's algorithm
			precision, rest = rest, precision%rest
		}
	}
	return max(precision, time.Second).Seconds() / 2
}

// manyRepairs is the number of finished repairs from which their mean is steady enough to include unfinished ones. It is
// chosen, not derived.
const manyRepairs = 10

// gridSize is the number of equally likely values that approximate a continuous distribution.
const gridSize = 64

// add records the repair time of an outage. That is o.lost, the length of the outage weighted by the share of requests
// that failed. A finished outage without a length lasts for r.unseen. An unfinished one is ignored while o.lost is 0.
// A guessed length is no observation, so it does not narrow the range.
func (r *repairTimes) add(o outage) { r.addTime(o, o.lost, r.unseen*o.incidents[0].failedShare()) }

// addLength is like add, but ignores the share of requests that failed.
func (r *repairTimes) addLength(o outage) { r.addTime(o, o.length(), r.unseen) }

// addTime records an outage that took the given seconds. If it is finished and they are 0, it counts as unseen seconds.
func (r *repairTimes) addTime(o outage, seconds, unseen float64) {
	switch {
	case o.guessed:
		r.guess = max(r.guess, cmp.Or(seconds, unseen))
	case o.open && seconds > 0:
		r.open = append(r.open, math.Log(seconds))
	case seconds > 0:
		r.logs = append(r.logs, math.Log(seconds))
	case !o.open:
		r.rounded = append(r.rounded, math.Log(unseen))
	}
}

// fallBackOnGuess takes the rounded times as observations if they are the majority, and the guessed time if nothing else is
// known about the mean.
func (r *repairTimes) fallBackOnGuess() {
	switch {
	case r.prior > 0:
	case len(r.rounded) > len(r.logs):
		r.logs = append(r.logs, r.rounded...)
		r.rounded = nil
	case r.logs == nil && r.guess > 0:
		r.logs = []float64{math.Log(r.guess)}
	}
}

// logFloor returns the least logarithm that a time counts as in the posterior. The log-normal distribution is symmetric,
// so it would take one tiny time, as from a small share of failed requests, for evidence of huge ones. The limits are
// chosen, not derived.
func (r *repairTimes) logFloor() float64 {
	const seconds, shareOfMean = 30, 0.1
	if r.precise {
		return math.Inf(-1)
	}
	return math.Log(min(seconds, shareOfMean*r.observed().mean))
}

// A logPosterior holds the parameters of the normal-inverse-chi-squared posterior of the logarithms of repair times.
type logPosterior struct {
	mu       float64 // the mean of the logarithms
	n        float64 // the number of observations behind mu
	variance float64 // the variance of the logarithms
	freedom  float64 // the degrees of freedom of variance
}

// posterior returns the posterior without the unfinished repairs. A known mean (r.prior) counts as one more
// observation.
func (r *repairTimes) posterior() logPosterior {
	n := float64(len(r.logs))
	floor := r.logFloor()
	mu := 0.0
	for _, x := range r.logs {
		mu += max(x, floor) / n
	}
	// squares is the sum of the squared deviations, starting with the prior's contribution.
	squares := priorEvents * priorSigma * priorSigma
	for _, x := range r.logs {
		deviation := max(x, floor) - mu
		squares += deviation * deviation
	}
	freedom := priorEvents + n - 1 // estimating mu uses up one degree of freedom
	if r.prior > 0 {
		// Add the known mean as one more observation, converted to the mean of the logarithms.
		known := math.Log(r.prior) - priorSigma*priorSigma/2
		// This is the usual update of a sum of squares and a mean for one more value.
		squares += n / (n + 1) * (mu - known) * (mu - known)
		mu = (known + n*mu) / (n + 1)
		n++
		freedom++
	}
	return logPosterior{mu: mu, n: n, variance: squares / freedom, freedom: freedom}
}

// weighted is one value of a discrete distribution, with its probability.
type weighted struct{ value, weight float64 }

// posteriorMeans returns the posterior distribution of the mean repair time in seconds, evaluated on a grid
// over mu and s². The values are in increasing order, and their weights add up to 1. It returns nil if
// there is neither a finished repair nor a prior.
func (r *repairTimes) posteriorMeans() []weighted {
	p := r.posterior()
	if p.n == 0 {
		return nil
	}
	var standardNormal [gridSize]float64
	for i := range standardNormal {
		standardNormal[i] = mathext.NormalQuantile(gridProbability(i))
	}
	roundedTime := 0.0
	for _, x := range r.rounded {
		roundedTime += math.Exp(x)
	}
	count := p.n + float64(len(r.rounded))
	var list []weighted
	total := 0.0
	for i := range gridSize {
		// s² has a scaled inverse chi-squared distribution. Given s², mu is normal with the variance s²/n.
		variance := p.variance * p.freedom / distuv.ChiSquared{K: p.freedom}.Quantile(gridProbability(i))
		for _, z := range standardNormal {
			mu := p.mu + z*math.Sqrt(variance/p.n)
			weight := r.likelihoodOfOpen(mu, variance)
			mean := p.n/count*math.Exp(mu+variance/2) + roundedTime/count
			list = append(list, weighted{value: mean, weight: weight})
			total += weight
		}
	}
	for i := range list {
		list[i].weight /= total
	}
	slices.SortFunc(list, func(a, b weighted) int { return cmp.Compare(a.value, b.value) })
	return list
}

// gridProbability returns the middle of slice i when [0, 1] is cut into gridSize equal slices.
func gridProbability(i int) float64 { return (float64(i) + 0.5) / gridSize }

// likelihoodOfOpen returns the probability that all unfinished repairs last longer than they have so far, if the
// logarithm of a repair time is normal with the given mean and variance.
func (r *repairTimes) likelihoodOfOpen(mu, variance float64) float64 {
	likelihood := 1.0
	for _, x := range r.open {
		likelihood *= math.Erfc((x-mu)/math.Sqrt(2*variance)) / 2 // the upper tail of the normal distribution
	}
	return likelihood
}

// quantiles returns the quantiles of a sorted discrete distribution at the given probabilities, which must
// be in increasing order. Each quantile is the first value at which the cumulative weight reaches the probability.
func quantiles(list []weighted, probabilities ...float64) []float64 {
	var found []float64
	sum := 0.0 // the total weight of list[:i]
	i := 0
	for _, p := range probabilities {
		for i < len(list)-1 && sum+list[i].weight < p {
			sum += list[i].weight
			i++
		}
		found = append(found, list[i].value)
	}
	return found
}

// estimateMean estimates the mean repair time in seconds, given the result of posteriorMeans.
//
// The value is the time of all repairs divided by the number of finished ones, which assumes no distribution. If r has a
// known mean, or unfinished repairs and few others, the value is the median of the posterior instead, unless the observed
// mean is above the posterior's 90% interval.
//
// The interval is normally that 90% interval. A value outside it shows that the times are not log-normal, usually
// because of one very long incident. estimateMean then widens the interval to include the 90% interval of the observed
// mean, and sets widened.
func (r *repairTimes) estimateMean(posterior []weighted) (e Estimate, widened bool) {
	q := quantiles(posterior, tailProbability, 0.5, 1-tailProbability)
	e = Estimate{Low: q[0], Value: q[1], High: q[2]}
	seen := r.observed()
	finished := len(r.logs) + len(r.rounded)
	switch {
	case r.prior == 0 && (r.open == nil || finished >= manyRepairs):
		e.Value = seen.mean * (float64(seen.count) / float64(finished))
	case seen.mean > e.High:
		e.Value = seen.mean
	}
	if e.Low <= e.Value && e.Value <= e.High {
		return e, false
	}
	factor := rangeFactor(seen.relativeVariance)
	e.Low = min(e.Low, e.Value/factor)
	e.High = max(e.High, e.Value*factor)
	return e, true
}

// rangeFactor returns the factor between an estimate and each bound of its 90% interval, by the normal approximation
// of its logarithm. relativeVariance is the variance of the estimate divided by its square.
func rangeFactor(relativeVariance float64) float64 {
	return math.Exp(mathext.NormalQuantile(1-tailProbability) * math.Sqrt(relativeVariance))
}

// A repairSummary summarizes repair times without assuming a distribution.
type repairSummary struct {
	count            int
	mean             float64 // in seconds
	relativeVariance float64 // of the mean; it is c²/n for n times with the coefficient of variation c
	longestShare     float64 // the longest time's share of the total
}

// observed summarizes the repair times in r. An unfinished repair counts with its length so far, and a known mean
// (r.prior) counts as one more repair.
func (r *repairTimes) observed() repairSummary {
	var times []float64
	for _, x := range slices.Concat(r.logs, r.rounded, r.open) {
		times = append(times, math.Exp(x))
	}
	if r.prior > 0 {
		times = append(times, r.prior)
	}
	n := float64(len(times))
	s := repairSummary{count: len(times)}
	for _, x := range times {
		s.mean += x / n
	}
	for _, x := range times {
		deviation := x/s.mean - 1
		// Dividing by n-1 gives the sample variance, and dividing by n gives the variance of the mean.
		s.relativeVariance += deviation * deviation / max(n-1, 1) / n
		s.longestShare = max(s.longestShare, x/s.mean/n) // s.mean*n is the total
	}
	return s
}

// equallyLikely approximates a sorted discrete distribution by gridSize equally likely values, in
// increasing order.
func equallyLikely(list []weighted) []float64 {
	var at [gridSize]float64
	for i := range at {
		at[i] = gridProbability(i)
	}
	return quantiles(list, at[:]...)
}
