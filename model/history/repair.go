package history

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/distuv"
)

// repairTimes holds the repair times of one component, and estimates their mean.
//
// The times are assumed to be log-normal: their logarithm is normal with the mean mu and the variance s².
// The mean time, exp(mu + s²/2), depends strongly on s², which a few observations hardly determine. So s² has a scaled
// inverse chi-squared prior. Its scale is priorSigma², and it counts as priorEvents observations.
//
// The prior of mu is flat, or has the weight of one observation if a mean is known. The posterior is in Gelman et al.,
// Bayesian Data Analysis, section 3.3.
//
// A repair that has not ended is a censored observation. It weights the posterior with the probability of
// lasting at least that long.
type repairTimes struct {
	prior float64   // the known mean in seconds, or 0
	logs  []float64 // the logarithms of the finished repair times
	open  []float64 // the logarithms of the times so far of unfinished repairs
}

// These constants define the prior of the variance of the logarithms.
const (
	priorSigma  = 1.2 // the standard deviation
	priorEvents = 4   // its weight, in observations
)

// minRepairTime is the shortest time in seconds that a finished outage counts as. Many tables record only
// minutes, so an incident can seem to have no length.
const minRepairTime = 30

// gridSize is the number of equally likely values that approximate a continuous distribution.
const gridSize = 64

// add records the lost time of an outage as a repair time. That is its length, weighted by the share of
// requests that failed. A finished outage goes into r.logs, and counts as at least minRepairTime. An unfinished
// outage goes into r.open, or is ignored if it has no lost time yet.
func (r *repairTimes) add(o outage) {
	switch lost := o.lost; {
	case !o.open:
		r.logs = append(r.logs, math.Log(max(lost, minRepairTime)))
	case lost > 0:
		r.open = append(r.open, math.Log(lost))
	}
}

// posterior returns the parameters of the normal-inverse-chi-squared posterior, without the unfinished
// repairs. They are the mean mu of the logarithms, the number n of observations behind it, the variance of
// the logarithms, and its degrees of freedom. A known mean (r.prior) counts as one more observation.
func (r *repairTimes) posterior() (mu, n, variance, freedom float64) {
	n = float64(len(r.logs))
	for _, x := range r.logs {
		mu += x / n
	}
	// squares is the sum of the squared deviations, starting with the prior's contribution.
	squares := priorEvents * priorSigma * priorSigma
	for _, x := range r.logs {
		squares += (x - mu) * (x - mu)
	}
	freedom = priorEvents + n - 1 // estimating mu uses up one degree of freedom
	if r.prior > 0 {
		// Add the known mean as one more observation, converted to the mean of the logarithms.
		known := math.Log(r.prior) - priorSigma*priorSigma/2
		// This is the usual update of a sum of squares and a mean for one more value.
		squares += n / (n + 1) * (mu - known) * (mu - known)
		mu = (known + n*mu) / (n + 1)
		n++
		freedom++
	}
	return mu, n, squares / freedom, freedom
}

// weighted is one value of a discrete distribution, with its probability.
type weighted struct{ value, weight float64 }

// posteriorMeans returns the posterior distribution of the mean repair time in seconds, evaluated on a grid
// over mu and s². The values are in increasing order, and their weights add up to 1. It returns nil if
// there is neither a finished repair nor a prior.
func (r *repairTimes) posteriorMeans() []weighted {
	mu, n, variance, freedom := r.posterior()
	if n == 0 {
		return nil
	}
	// Represent the standard normal distribution by the midpoints of gridSize equally likely slices.
	var normal [gridSize]float64
	for i := range normal {
		normal[i] = mathext.NormalQuantile((float64(i) + 0.5) / gridSize)
	}
	var list []weighted
	total := 0.0
	for i := range gridSize {
		// v is a value of s², from the same grid of quantiles of its scaled inverse chi-squared posterior.
		// m below is a value of mu given v.
		v := variance * freedom / distuv.ChiSquared{K: freedom}.Quantile((float64(i)+0.5)/gridSize)
		for _, z := range normal {
			m := mu + z*math.Sqrt(v/n)
			weight := 1.0
			for _, x := range r.open {
				weight *= math.Erfc((x-m)/math.Sqrt(2*v)) / 2 // the probability of lasting longer than x
			}
			list = append(list, weighted{value: math.Exp(m + v/2), weight: weight})
			total += weight
		}
	}
	for i := range list {
		list[i].weight /= total
	}
	slices.SortFunc(list, func(a, b weighted) int { return cmp.Compare(a.value, b.value) })
	return list
}

// quantiles returns the quantiles of a sorted discrete distribution at the given probabilities, which must
// be in increasing order. Each quantile is the first value at which the cumulative weight reaches the probability.
func quantiles(list []weighted, probabilities ...float64) []float64 {
	var found []float64
	sum := 0.0 // the total weight of list[:i]
	i := 0
	for _, p := range probabilities {
		for ; i < len(list)-1 && sum+list[i].weight < p; i++ {
			sum += list[i].weight
		}
		found = append(found, list[i].value)
	}
	return found
}

// estimateMean estimates the mean repair time in seconds, given the result of posteriorMeans. The interval is normally
// the 90% interval of that posterior.
//
// The value is normally the observed mean, which is unbiased for any distribution. If there is a known mean (r.prior)
// or an unfinished repair, the value is the posterior's median instead, unless the observed mean is above the interval.
//
// A value outside the interval shows that the times are not log-normal, usually because of one very long incident.
// The interval is then widened to include the 90% interval of the observed mean itself, and widened is true.
func (r *repairTimes) estimateMean(posterior []weighted) (e Estimate, widened bool) {
	q := quantiles(posterior, tail, 0.5, 1-tail) // the constant tail is 5%
	e = Estimate{Value: q[1], Low: q[0], High: q[2]}
	seen := r.observed()
	onlyFinishedRepairs := r.prior == 0 && r.open == nil
	if onlyFinishedRepairs || seen.mean > e.High {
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
	return math.Exp(mathext.NormalQuantile(1-tail) * math.Sqrt(relativeVariance))
}

// A sample summarizes repair times without assuming a distribution.
type sample struct {
	count            int
	mean             float64 // in seconds
	relativeVariance float64 // of the mean; it is c²/n for n times with the coefficient of variation c
	longest          float64 // the longest time's share of the total
}

// observed returns the count and the mean of the repair times in r, the variance of that mean divided by its square,
// and the longest time's share of the total. An open incident counts with its length so far, and the prior mean
// r.prior counts as one incident.
func (r *repairTimes) observed() sample {
	var times []float64
	for _, x := range slices.Concat(r.logs, r.open) {
		times = append(times, math.Exp(x))
	}
	if r.prior > 0 {
		times = append(times, r.prior)
	}
	n := float64(len(times))
	s := sample{count: len(times)}
	for _, x := range times {
		s.mean += x / n
	}
	for _, x := range times {
		deviation := x/s.mean - 1
		// Dividing by n-1 gives the sample variance, and dividing by n gives the variance of the mean.
		s.relativeVariance += deviation * deviation / max(n-1, 1) / n
		s.longest = max(s.longest, x/s.mean/n) // s.mean*n is the total
	}
	return s
}

// equallyLikely approximates a sorted discrete distribution by gridSize equally likely values, in
// increasing order.
func equallyLikely(list []weighted) []float64 {
	var at [gridSize]float64
	for i := range at {
		at[i] = (float64(i) + 0.5) / gridSize // the middle of slice i of the probabilities
	}
	return quantiles(list, at[:]...)
}
