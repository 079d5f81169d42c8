package structure

import (
	"errors"
	"fmt"
	"math"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
)

// ErrDeploys means that too many bad deploys of a service are live at once to track their number.
var ErrDeploys = errors.New("too many bad deploys are live at the same time")

// addDeployVariables adds the variables that decide whether a bad deploy or an overload fails a request to the service
// at node. A bad deploy is live until it is rolled back, and fails a share of the requests meanwhile. So the service
// gets a [Block] that counts its live bad deploys, if it can have any. It also gets per-request random variables (see
// newCoin).
//
// It sets s.Admitted[node] to "neither a bad deploy nor an overload fails the request", and s.badDeploy[node] to "a bad
// deploy is live". If too many bad deploys are live at once, it sets s.err to an error that matches ErrDeploys.
func (s *Structure) addDeployVariables(node int) {
	n := &s.Sys.Nodes[node]
	// MeanLive is the mean number of bad deploys that are live at once.
	if n.Deploys == model.None || s.Sys.Deploys[n.Deploys].MeanLive() == 0 {
		s.Admitted[node] = s.withinCapacity(node, allServed)
		return
	}
	lowest := s.lowestRelevantShare(node)
	d := &s.Sys.Deploys[n.Deploys]
	pi, spared, err := liveDeployDistribution(d, lowest)
	if err != nil {
		s.err = fmt.Errorf("service %s: %w", n.Name, err)
		return
	}
	b := &Block{Part: model.None, Deploys: n.Deploys, Process: renewal.Process{Pi: pi}}
	// In the steady state, the count steps down from live+1 to live as often as it steps up from live to live+1.
	for live, p := range pi[:len(pi)-1] {
		b.Moves = append(b.Moves,
			renewal.Move{From: live, To: live + 1, Rate: d.Rate * p},
			renewal.Move{From: live + 1, To: live, Rate: d.Rate * p},
		)
	}
	s.addBlock(b)
	levels := make([]servedShare, len(spared))
	// The value of the block is the number of live bad deploys. Each number lets a different share of requests succeed.
	for live := range levels {
		levels[live] = servedShare{
			shares: model.Shares{OK: spared[live].P, None: spared[live].Q},
			when:   s.When(b, func(v int) bool { return v == live }),
		}
	}
	s.badDeploy[node] = levels[0].when.Not()
	s.Admitted[node] = s.withinCapacity(node, levels)
	// With only two values (none live, some live), record the coin that decides whether a request is hit.
	if len(levels) == 2 {
		for _, v := range s.M.Support(s.Admitted[node]) {
			if s.isCoin(v) {
				b.Coin = v
			}
		}
	}
}

// lowestRelevantShare returns the share of successful requests below which further bad deploys need not be counted for
// the service at node. For example, with `up at 50%` the service is down whether 40% or 20% of requests succeed. The
// result is the lowest share at which an `up at` threshold or the capacity of the service makes a difference. It is 0
// if the number of bad deploys never matters.
func (s *Structure) lowestRelevantShare(node int) float64 {
	n := &s.Sys.Nodes[node]
	lowest := s.lowestUpAt // 0 if there is no threshold
	for _, d := range s.loadCases(n) {
		carried := n.Capacity / d.load // the share of the load that the service has capacity for
		overloaded := d.load > 0 && carried < 1
		if overloaded && (lowest == 0 || carried < lowest) {
			lowest = carried
		}
	}
	if lowest == 0 && s.causesOverflow(node) {
		// A fallback may cope with one bad deploy but not with two. Any result above 0 has them counted.
		return 1
	}
	return lowest
}

// liveDeployDistribution returns the steady-state distribution of the number of live bad deploys. pi[n] is the
// probability that n are live, and spared[n] is the probability that none of the n fails a given request. The number is
// Poisson for any distributions of detection and rollback (the M/G/∞ queue: Takács, Introduction to the Theory of
// Queues, 1962, ch. 3).
//
// The last entry represents all higher numbers too. There spared holds a weighted mean, so the availability stays
// exact.
//
// lowest comes from lowestRelevantShare. If it is 0, there are only two entries: none live, and at least one. Otherwise
// the entries continue until spared[n] is below lowest, and from there until pi[n] is negligible. In that case the mean
// number must not exceed process.MostMean, or else the error matches ErrDeploys.
func liveDeployDistribution(d *model.Deploys, lowest float64) (pi []float64, spared []model.Prob, err error) {
	mean, hits := d.MeanLive(), d.Hits
	// Two values are also enough if a bad deploy hits no request or every request.
	if lowest == 0 || hits.P == 0 || hits.Q == 0 {
		none, some := math.Exp(-mean), -math.Expm1(-mean)
		return []float64{none, some}, []model.Prob{{P: 1}, SparedBySome(mean, hits)}, nil
	}
	if mean > process.MostMean {
		err := fmt.Errorf("%w (%.3g on average, and the limit with `up at` is %g)", ErrDeploys, mean, process.MostMean)
		return nil, nil, err
	}
	const (
		negligibleShare = 1e-17  // less than the precision of a float64
		smallestWeight  = 1e-300 // a smaller one is about to underflow
	)
	weight := 1.0 // mean^n/n! for the next number n
	notHit := model.Prob{P: 1}
	negligible := 0.0 // no weight is negligible until notHit has fallen below lowest
	for len(pi) < process.MostLive {
		upToMean := float64(len(pi)) <= mean
		significant := weight > negligible && weight >= smallestWeight
		if !upToMean && !significant {
			break
		}
		if negligible == 0 && notHit.P < lowest-model.UpTolerance {
			negligible = negligibleShare * weight
		}
		pi = append(pi, weight)
		spared = append(spared, notHit)
		weight *= mean / float64(len(pi))
		notHit = process.SpareOneMore(notHit, hits)
	}
	// The last value gets all larger numbers. tail is their total weight relative to the first of them.
	tail, rest := process.PoissonTail(mean, len(pi), notHit, hits)
	pi = append(pi, weight*tail)
	return process.Scaled(pi, 1/process.Sum(pi)), append(spared, rest), nil
}

// SparedBySome returns the probability that no bad deploy hits a request, given that at least one is live. The number
// of live bad deploys is Poisson with the given mean, and each hits a request with probability hits.
func SparedBySome(mean float64, hits model.Prob) model.Prob {
	if hits.P == 0 {
		return model.Prob{P: 1}
	}
	// With N live deploys, P is the mean of hits.Q^N over N >= 1, and Q is 1 - P. Expm1 keeps small values precise.
	return model.Prob{
		P: math.Exp(-mean*hits.P) * math.Expm1(-mean*hits.Q) / math.Expm1(-mean),
		Q: math.Expm1(-mean*hits.P) / math.Expm1(-mean),
	}
}
