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

// buildChain builds a Markov chain in which each bad deploy passes through detection and rollback independently. It
// returns nil if the time to detect or to roll back is not exponential, or if the mean number of live bad deploys
// exceeds MostMean.
func (p *Deploys) buildChain(ctx context.Context) (*Chain, error) {
	d := p.deploys
	last := len(p.longRun.Pi) - 1
	if !dist.Memoryless(d.Detect) || !dist.Memoryless(d.Rollback) || d.MeanLive() > MostMean {
		return nil, nil
	}
	// The number of live bad deploys is Poisson in the steady state. Truncate it where higher numbers have less than
	// 1e-17 of the probability of the last value.
	most := last
	for weight := 1.0; weight > 1e-17 && most < MostLive; most++ {
		weight *= d.MeanLive() / float64(most+1)
	}
	detect, rollback := d.Detect.Mean(), d.Rollback.Mean()
	addDetected := func(n liveDeploys) liveDeploys { // adds a detected deploy, unless rollback is instant
		if rollback > 0 {
			n.detected++
		}
		return n
	}
	s, err := markov.Explore(liveDeploys{}, func(n liveDeploys, emit func(liveDeploys, float64)) {
		if n.undetected+n.detected != most { // there is room for a new bad deploy
			if detect > 0 {
				emit(liveDeploys{undetected: n.undetected + 1, detected: n.detected}, d.Rate)
			} else {
				emit(addDetected(n), d.Rate)
			}
		}
		if n.undetected > 0 {
			next := addDetected(liveDeploys{undetected: n.undetected - 1, detected: n.detected})
			emit(next, float64(n.undetected)/detect)
		}
		if n.detected > 0 {
			emit(liveDeploys{undetected: n.undetected, detected: n.detected - 1}, float64(n.detected)/rollback)
		}
	}, markov.Options{Context: ctx})
	if err != nil {
		return nil, err
	}
	// Chain.repairs bounds the time until no bad deploy is live. These bounds have closed forms here, so they need not
	// be solved for. Times[i] bounds the mean of that time from state i, if no new bad deploy arrives.
	c := &Chain{Chain: s.Chain, repairs: &Repairs{Operational: []int{0}, Failing: d.Rate}, repairsKnown: true}
	for _, n := range s.States {
		c.Values = append(c.Values, min(n.undetected+n.detected, last))
		c.Levels = append(c.Levels, n.undetected+n.detected)
		timeToClear := float64(n.undetected)*(detect+rollback) + float64(n.detected)*rollback
		c.repairs.Times = append(c.repairs.Times, timeToClear)
	}
	// After(t) is a lower bound on the probability that no bad deploy is live at time t. That needs two things. All
	// that were live at the start must have ended, and none that arrived since may be live. The second condition is at
	// least as likely as in the steady state.
	c.repairs.After = func(t float64) float64 {
		// A deploy that is live after t spent more than t/(detect+rollback) times the mean in one of its two stages.
		// Adding the probabilities of both cases gives an upper bound.
		stillLive := 2 * math.Exp(-t/(detect+rollback))
		return math.Exp(-d.MeanLive()) * math.Pow(max(0, 1-stillLive), float64(most))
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
	weight := 1.0
	for n := from; weight > 1e-17*tail; n++ {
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
