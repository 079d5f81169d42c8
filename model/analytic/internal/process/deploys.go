package process

import (
	"context"
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"nines/model"
	"nines/model/analytic/renewal"
	"nines/model/dist"
	"nines/model/markov"
)

// Deploys is the process of the bad deploys of a service. Its value is the number of bad deploys that are live, that
// is, not yet rolled back. The last value includes all higher numbers.
type Deploys struct {
	markovian // holds the steady state, and builds the Markov chain on first use
	deploys   *model.Deploys
}

// Limits on bad deploys that are live at once.
const (
	MostLive = 63  // the limit on the number of live bad deploys that are counted individually
	MostMean = 8.0 // the highest mean number; a number above MostLive then has a probability below 1e-30
)

// NewDeploys returns the process of the bad deploys of d. longRun is its steady-state solution.
func NewDeploys(d *model.Deploys, longRun renewal.Process) *Deploys {
	p := &Deploys{deploys: d}
	p.markovian = markovian{longRun: longRun, build: p.buildChain}
	return p
}

// liveDeploys is a state of the Markov chain of Deploys: the number of live bad deploys in each stage.
type liveDeploys struct{ undetected, detected int }

// total returns the number of live bad deploys in both stages.
func (n liveDeploys) total() int { return n.undetected + n.detected }

// negligibleShare is the relative size below which a term no longer changes a float64 sum.
const negligibleShare = 1e-17

// A deployStages describes how bad deploys arrive, and pass through detection and rollback independently.
type deployStages struct {
	rate     float64 // bad deploys per second
	detect   float64 // the mean time to detect one, in seconds; 0 if that is instant
	rollback float64 // the mean time to roll one back, in seconds; 0 if that is instant
	most     int     // no more bad deploys arrive while this many are live
}

// transitions calls emit with each state that n leads to, and with the rate of that transition.
func (s deployStages) transitions(n liveDeploys, emit func(liveDeploys, float64)) {
	if n.total() != s.most { // there is room for a new bad deploy
		if s.detect > 0 {
			emit(liveDeploys{undetected: n.undetected + 1, detected: n.detected}, s.rate)
		} else {
			emit(s.addDetected(n), s.rate)
		}
	}
	if n.undetected > 0 {
		next := s.addDetected(liveDeploys{undetected: n.undetected - 1, detected: n.detected})
		emit(next, float64(n.undetected)/s.detect)
	}
	if n.detected > 0 {
		emit(liveDeploys{undetected: n.undetected, detected: n.detected - 1}, float64(n.detected)/s.rollback)
	}
}

// addDetected returns n with one more detected deploy. If rollback is instant, it returns n unchanged.
func (s deployStages) addDetected(n liveDeploys) liveDeploys {
	if s.rollback > 0 {
		n.detected++
	}
	return n
}

// timeToClear bounds the mean time from state n until no bad deploy is live, if no new one arrives. The bound adds up
// the remaining times of all live deploys.
func (s deployStages) timeToClear(n liveDeploys) float64 {
	return float64(n.undetected)*(s.detect+s.rollback) + float64(n.detected)*s.rollback
}

// truncationPoint returns how many live bad deploys a chain must follow. Their number is Poisson with the given mean.
// Higher numbers are negligible compared with the number last, or exceed MostLive.
func truncationPoint(mean float64, last int) int {
	most := last
	weight := 1.0 // P(most) / P(last)
	for weight > negligibleShare && most < MostLive {
		most++
		weight *= mean / float64(most)
	}
	return most
}

// buildChain builds a Markov chain in which each bad deploy passes through detection and rollback independently. It
// returns nil if the time to detect or to roll back is not exponential, or if the mean number of live bad deploys
// exceeds MostMean.
func (p *Deploys) buildChain(ctx context.Context) (*Chain, error) {
	d := p.deploys
	if !dist.Memoryless(d.Detect) || !dist.Memoryless(d.Rollback) || d.MeanLive() > MostMean {
		return nil, nil
	}
	lastValue := len(p.longRun.Pi) - 1
	stages := deployStages{
		rate:     d.Rate,
		detect:   d.Detect.Mean(),
		rollback: d.Rollback.Mean(),
		most:     truncationPoint(d.MeanLive(), lastValue),
	}
	s, err := markov.Explore(liveDeploys{}, stages.transitions, markov.Options{Context: ctx})
	if err != nil {
		return nil, err
	}
	// Chain.repairs bounds the time until no bad deploy is live. These bounds have closed forms here, so they need not
	// be solved for.
	c := &Chain{Chain: s.Chain, repairs: &Repairs{Operational: []int{0}, Failing: d.Rate}, repairsKnown: true}
	for _, n := range s.States {
		c.Values = append(c.Values, min(n.total(), lastValue))
		c.Levels = append(c.Levels, n.total())
		c.repairs.Times = append(c.repairs.Times, stages.timeToClear(n))
	}
	// After(t) is a lower bound on the probability that no bad deploy is live at time t. That needs two things. All
	// that were live at the start must have ended, and none that arrived since may be live.
	c.repairs.After = func(t float64) float64 {
		// A deploy that is live after t spent more than t/(detect+rollback) times the mean in one of its two stages.
		// Adding the probabilities of both cases gives an upper bound.
		stillLive := 2 * math.Exp(-t/(stages.detect+stages.rollback))
		oldOnesEnded := math.Pow(max(0, 1-stillLive), float64(stages.most))
		noNewOneIsLive := math.Exp(-d.MeanLive()) // its steady-state probability, which is a lower bound
		return noNewOneIsLive * oldOnesEnded
	}
	c.summarize()
	return c, nil
}

// Course returns the distribution of the number of live bad deploys at each of times, starting with none. The number
// at time t has a Poisson distribution. Its mean is the rate of bad deploys times the mean time that a bad deploy is
// live within t of its start (Takács, Introduction to the Theory of Queues, 1962, ch. 3).
//
// If rates is true, Course also fills in the field Leaving of the result. For each time, that holds the frequency per
// second with which the number of live bad deploys goes from 0 to 1.
func (p *Deploys) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	d := p.deploys
	values := len(p.longRun.Pi)

	// Follow a single bad deploy through those of its stages that take time.
	stages := []float64{d.Detect.Mean(), d.Rollback.Mean()}
	stages = slices.DeleteFunc(stages, func(mean float64) bool { return mean == 0 })
	live := func(stage int) bool { return stage < len(stages) }
	opts := markov.Options{Context: ctx}
	single, err := markov.Explore(0, func(stage int, emit func(int, float64)) {
		if live(stage) {
			emit(stage+1, 1/stages[stage])
		}
	}, opts)
	if err != nil {
		return nil, err
	}
	curve, err := single.Curve(nil, single.Where(live), times, opts)
	if err != nil {
		return nil, err
	}
	course := &Course{Exact: true, Values: make([][]float64, len(times))}
	// TimeIn is the mean time that one deploy has been live, up to each of times.
	for k, t := range curve.TimeIn {
		course.Values[k] = Poisson(d.Rate*t, values)
		if rates {
			// Value 0 is left only for value 1, when a bad deploy arrives.
			course.Leaving = append(course.Leaving, []float64{0, d.Rate * course.Values[k][0]})
		}
	}
	return course, nil
}

// Poisson returns the probabilities of 0 to values-1 for a Poisson distribution with the given mean. The last entry
// includes all higher numbers.
func Poisson(mean float64, values int) []float64 {
	pi := []float64{math.Exp(-mean)}
	for n := 1; n < values-1; n++ {
		pi = append(pi, pi[n-1]*mean/float64(n))
	}
	// The regularized incomplete gamma function gives the probability of values-1 or more.
	return append(pi, mathext.GammaIncReg(float64(values-1), mean))
}

// PoissonTail describes the case n >= from, where n is the number of live bad deploys. n has a Poisson distribution
// with the given mean. The argument hits is the probability that one live bad deploy makes a request fail. The argument
// spared is the probability that the request succeeds if n = from. In each model.Prob, P is the probability and Q is
// 1 - P.
//
// The result tail is P(n >= from) / P(n = from). The result rest is the probability that the request succeeds, given
// that n >= from.
func PoissonTail(mean float64, from int, spared, hits model.Prob) (tail float64, rest model.Prob) {
	weight := 1.0 // P(n) / P(from)
	for n := from; weight > negligibleShare*tail; n++ {
		tail += weight
		rest.P += weight * spared.P
		rest.Q += weight * spared.Q
		weight *= mean / float64(n+1)
		spared = SpareOneMore(spared, hits)
	}
	return tail, model.Prob{P: rest.P / tail, Q: rest.Q / tail}
}

// SpareOneMore returns the probability that no bad deploy hits a request after one more is added. spared is the
// probability before, and hits is the probability that the added deploy hits the request.
func SpareOneMore(spared, hits model.Prob) model.Prob {
	return model.Prob{P: spared.P * hits.Q, Q: spared.Q + spared.P*hits.P} // Q is 1-P, computed without cancellation
}
