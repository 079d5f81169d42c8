package process

import (
	"context"
	"math"

	"nines/model"
	"nines/model/analytic/renewal"
	"nines/model/dist"
	"nines/model/markov"
)

// Deploys are the bad deploys of a service: the value is how many are live, the last standing for all numbers from it on.
type Deploys struct {
	of    *model.Deploys
	long  renewal.Process
	chain *Chain
}

// Limits on bad deploys that are live at once.
const (
	MostLive = 63  // numbers that are told apart
	MostMean = 8.0 // more than MostLive then have a probability below 1e-30
)

// NewDeploys is that of deploys with such a long run.
func NewDeploys(d *model.Deploys, long renewal.Process) *Deploys { return &Deploys{of: d, long: long} }

func (d *Deploys) LongRun() renewal.Process { return d.long }

// live is how many bad deploys are live, not detected yet and detected.
type live struct{ undetected, detected int }

// Chain lets bad deploys pass through detection and rollback, each by itself.
func (p *Deploys) Chain(ctx context.Context) (*Chain, error) {
	d, last := p.of, len(p.long.Pi)-1
	if p.chain != nil || !dist.Memoryless(d.Detect) || !dist.Memoryless(d.Rollback) || d.MeanLive() > MostMean {
		return p.chain, nil
	}
	// The number live is Poisson in the long run: more than most have less than 1e-17
	// of the probability of the last value that is told apart.
	most := last
	for weight := 1.0; weight > 1e-17 && most < MostLive; most++ {
		weight *= d.MeanLive() / float64(most+1)
	}
	detect, rollback := d.Detect.Mean(), d.Rollback.Mean()
	detected := func(n live) live { // what one deploy more is from the start, and after its detection
		if rollback > 0 {
			n.detected++
		}
		return n
	}
	s, err := markov.Explore(live{}, func(n live, emit func(live, float64)) {
		switch {
		case n.undetected+n.detected == most:
		case detect > 0:
			emit(live{n.undetected + 1, n.detected}, d.Rate)
		default:
			emit(detected(n), d.Rate)
		}
		if n.undetected > 0 {
			emit(detected(live{n.undetected - 1, n.detected}), float64(n.undetected)/detect)
		}
		if n.detected > 0 {
			emit(live{n.undetected, n.detected - 1}, float64(n.detected)/rollback)
		}
	}, markov.Options{Context: ctx})
	if err != nil {
		return nil, err
	}
	c := &Chain{Chain: s.Chain}
	for _, n := range s.States {
		c.Values = append(c.Values, min(n.undetected+n.detected, last))
		c.Levels = append(c.Levels, n.undetected+n.detected)
	}
	// After t those live at the start are gone, each by itself, and of those that came since
	// none is live with the probability of the long run at least.
	c.repairs = func(markov.Options) (*Repairs, error) {
		r := &Repairs{Operational: []int{0}, Failing: d.Rate}
		for _, n := range s.States {
			r.Times = append(r.Times, float64(n.undetected)*(detect+rollback)+float64(n.detected)*rollback)
		}
		r.After = func(t float64) (float64, error) {
			stays := 2 * math.Exp(-t/(detect+rollback)) // one of two exponential phases takes more than its part of t
			return math.Exp(-d.MeanLive()) * math.Pow(max(0, 1-stays), float64(most)), nil
		}
		return r, nil
	}
	p.chain = c
	return c, nil
}

func (p *Deploys) Moves(ctx context.Context, repairs bool) ([]renewal.Move, error) {
	c, err := p.Chain(ctx)
	if c == nil || err != nil {
		return nil, err
	}
	return c.moves(repairs), nil
}

func (p *Deploys) Repaired(context.Context) (bool, error) { return true, nil }

func (p *Deploys) Kinks(float64) ([]float64, bool) { return nil, true }

func (p *Deploys) Fastest(ctx context.Context) (float64, error) {
	c, err := p.Chain(ctx)
	if c == nil || err != nil {
		return 0, err
	}
	return Fastest(c.Chain), nil
}

// Course gives how likely each number is live: the number at t is Poisson, its mean the rate times the
// mean time that a deploy is live within t of its start (Takács, Introduction to the
// Theory of Queues, 1962, ch. 3).
func (p *Deploys) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	d, values := p.of, len(p.long.Pi)
	phases := [3]float64{d.Detect.Mean(), d.Rollback.Mean(), math.Inf(1)}
	next := func(phase int) int { // of those that take time
		for phases[phase] == 0 {
			phase++
		}
		return phase
	}
	opts := markov.Options{Context: ctx}
	single, err := markov.Explore(next(0), func(phase int, emit func(int, float64)) {
		if phase < 2 {
			emit(next(phase+1), 1/phases[phase])
		}
	}, opts)
	if err != nil {
		return nil, err
	}
	curve, err := single.Curve(nil, single.Where(func(phase int) bool { return phase < 2 }), times, opts)
	if err != nil {
		return nil, err
	}
	h := &Course{Exact: true, Values: make([][]float64, len(times))}
	for k, t := range curve.TimeIn {
		mean := d.Rate * t
		weight := math.Exp(-mean)
		for n := range values - 1 {
			h.Values[k] = append(h.Values[k], weight)
			weight *= mean / float64(n+1)
		}
		tail, _ := PoissonTail(mean, values-1, model.Prob{}, model.Prob{})
		h.Values[k] = append(h.Values[k], weight*tail)
		if rates {
			h.Leaving = append(h.Leaving, []float64{0, d.Rate * h.Values[k][0]})
		}
	}
	return h, nil
}

// PoissonTail gives the sum of mean^n/n! over n >= from relative to its first
// term, and the mean chance to be spared over them, which is spared at from.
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

// SpareOneMore is the chance to be spared by one more bad deploy.
func SpareOneMore(spared, hits model.Prob) model.Prob {
	return model.Prob{P: spared.P * hits.Q, Q: spared.Q + spared.P*hits.P}
}
