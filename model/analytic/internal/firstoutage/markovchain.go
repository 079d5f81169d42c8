package firstoutage

import (
	"errors"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/markov"
)

// lifetimeByStates is the general method. It follows the joint Markov chain of all processes until t is down, spending
// at most allowance. It handles standbys, crews and everything else with constant failure rates. If there is no result,
// it returns nil and the reason.
func (s *Solver) lifetimeByStates(t *Target, allowance int) (*Lifetime, value.Reason) {
	chain, b := s.boundByStates(t, 0, allowance)
	switch {
	case !b.Known:
		return nil, b.Why
	case !b.HasEnd:
		return nil, model.TooManyStates
	}
	return &Lifetime{
		End:     b.End,
		Curve:   chain.reliabilityCurve(),
		Scale:   b.Mean.Best,
		Fastest: process.Fastest(chain.space.Chain),
		Endless: b.Never,
		Basis:   b.Basis,
		Better:  chain.neededWork,
	}, value.Present
}

// reliabilityCurve returns the reliability of the explored chain as a function of time. The curve uses the chain's
// slowest exponential decay for late times, where that is accurate, and a transient solution for earlier times.
func (p *productChain) reliabilityCurve() curve {
	decay, decayErr := p.passage.decay()
	return func(times []float64) []value.Interval {
		all := make([]value.Interval, len(times))
		late := len(times) // the slowest decay is accurate from this index on
		for late > 0 && decayErr == nil {
			up, absError := decay.Survival(times[late-1])
			if absError > asymptoticError*up {
				break
			}
			late--
			// Paths that exceeded the limit on simultaneous failures (unresolved) may still be up.
			all[late] = value.Bracket(up, up, min(1, up+p.absorbed.unresolved()))
		}
		if late == 0 {
			return all
		}
		k := 0
		err := process.Transient(p.space.Chain, nil, times[:late], p.opts, func(m markov.Moment) {
			a := absorbedIn(p.space, m.Prob)
			all[k] = value.Bracket(a.up, a.up, a.up+a.unresolved())
			k++
		})
		if err != nil {
			return nil
		}
		return all
	}
}

// boundByStates bounds the first outage of subsystem t, in series with single points of failure whose total failure
// rate is singleRate. It also returns the joint chain that it used. If a process ages or the chain cannot be built, it
// returns nil and an Outage with only the reason. It deducts the work that it spends from s.Work.
//
// It raises the limit n on simultaneous failures until no state is left out, the bounds agree, or the next step would
// exceed the work allowance. It expects about (m choose n) states with n failures, where m states have one failure. If
// lumping makes the number of states grow much more slowly, it doubles n instead of adding 1.
func (s *Solver) boundByStates(t *Target, singleRate float64, allowance int) (*productChain, Outage) {
	var phases []string
	for _, p := range t.Processes {
		if c := s.chain(p); c != nil {
			if c.Ageing {
				return nil, Outage{Why: model.Aging}
			}
			phases = append(phases, c.Phases...)
		}
	}
	p, err := s.newProductChain(t, singleRate)
	if err != nil {
		return nil, Outage{Why: model.TooManyStates}
	}
	p.workAllowed = allowance
	best := Outage{Why: model.TooManyStates}
	var statesWithOneFailure, lastCost int
	for limit := 1; ; {
		before := p.workSpent
		b := p.boundWithin(limit)
		if !b.Known {
			if !best.Known {
				best.Why = b.Why
			}
			p.neededWork = p.workSpent
			break
		}
		best = b
		p.neededWork = 0
		if limit == 1 {
			statesWithOneFailure = p.space.Len()
		}
		cost := p.workSpent - before
		// (m choose n+1) is about m/(n+1) times (m choose n).
		nextCost := cost * statesWithOneFailure / (limit + 1)
		complete := p.absorbed.unresolved() == 0 // no state was left out
		goodEnough := p.isWithinTolerance(b) && nextCost > cheapStep
		if complete || goodEnough {
			break
		}
		if p.workSpent+nextCost > p.workAllowed {
			p.neededWork = p.workSpent + nextCost
			break
		}
		if limit >= 4 && cost <= slowGrowth*lastCost {
			limit *= 2
		} else {
			limit++
		}
		lastCost = cost
	}
	best.Basis.Phases = phases
	s.Work -= min(p.workSpent, allowance)
	return p, best
}

// isWithinTolerance reports whether the bounds of b are as narrow as required. The mean must meet the relative
// meanTolerance, and the reliability the absolute reliabilityTolerance. If p.failureIsRare is set, the probability of
// an outage must meet meanTolerance too.
func (p *productChain) isWithinTolerance(b Outage) bool {
	mean, up, down := b.Mean, b.End.Up, b.End.Down
	return mean.High-mean.Low <= meanTolerance*mean.Low &&
		up.High-up.Low <= reliabilityTolerance &&
		(!p.failureIsRare || down.High-down.Low <= meanTolerance*down.Low)
}

// boundWithin bounds the first outage using only the states with at most limit simultaneous failures. The result is not
// Known if those states cannot be explored.
func (p *productChain) boundWithin(limit int) Outage {
	err := p.explore(limit)
	if errors.Is(err, markov.ErrRange) {
		return Outage{Why: model.RoundingError}
	}
	if err != nil {
		return Outage{Why: model.TooManyStates}
	}
	b := Outage{
		Known: true,
		Why:   model.TooManyStates,
		Basis: value.Basis{Note: structure.TruncationNote}, // shown only if the bounds differ
		Never: p.absorbed.mayNeverEnd,
		Mean:  value.Exactly(p.absorbed.mean),
	}
	if p.absorbed.unresolved() > 0 && !math.IsInf(p.absorbed.mean, 1) {
		b.Mean = p.truncatedMean()
		// The single points of failure alone limit the mean from above.
		b.Mean = value.Bracket(b.Mean.Low, b.Mean.Best, min(b.Mean.High, 1/p.singlePointRate))
	}
	b.End, b.HasEnd = p.survival()
	return b
}

// truncatedMean bounds the mean time to the first outage, in seconds, if some paths exceed the limit on simultaneous
// failures. Within a bounded mean time, such a path goes down or reaches a regeneration state, in which every component
// is fully operational. From there it behaves like a path that starts there. The upper bound is +Inf if that mean time
// cannot be bounded.
func (p *productChain) truncatedMean() value.Interval {
	first := p.absorbed
	// The best estimate assumes that a path starts anew whenever it exceeds the limit.
	b := value.Bracket(first.mean, first.mean/first.down, math.Inf(1))
	states, ok := p.regenerationStates()
	if !ok {
		return b
	}
	if p.regenerationTime == 0 {
		p.regenerationTime = p.boundRegenerationTime()
	}
	if !(p.regenerationTime < math.Inf(1)) { // infinite or NaN
		return b
	}
	// least and most bound the mean time to an outage from any regeneration state.
	least := math.Inf(1)
	most := 0.0
	for _, state := range states {
		fromState := first
		if state != 0 { // state 0 is the initial state, whose passage is known
			start := make([]float64, p.space.Len())
			start[state] = 1
			var err error
			fromState, err = p.passage.absorbedFrom(start)
			if err != nil {
				return b
			}
		}
		// Each mean is the length of one attempt, divided by the probability that it ends in an outage. For least, a
		// truncated path goes down at once. For most, it regenerates and tries again.
		least = min(least, fromState.mean/(fromState.down+fromState.truncated))
		most = max(most, (fromState.mean+fromState.unresolved()*p.regenerationTime)/fromState.down)
	}
	low := first.mean + first.regenerated*least
	high := first.mean + first.unresolved()*(p.regenerationTime+most)
	return value.Bracket(low, b.Best, high)
}

// boundRegenerationTime returns a bound on the mean time, in seconds, until all components are fully operational at
// once, from any state.
//
// The components are independent. So the probability that all are operational after a time t is at least the product q
// of their separate probabilities, and the mean time is at most t/q. The best of several values of t is used.
func (p *productChain) boundRegenerationTime() float64 {
	longest := p.longestRepair()
	bound := math.Inf(1)
	for _, t := range [...]float64{4 * longest, 8 * longest, 16 * longest, 32 * longest} {
		q := 1.0
		for _, r := range p.repairs {
			q *= r.After(t)
		}
		bound = min(bound, t/q)
	}
	return bound
}

// maxRegenerationStates limits the work of truncatedMean, which solves the chain from each regeneration state.
const maxRegenerationStates = 16

// regenerationStates returns the indexes of the states in which every component is fully operational. It returns false
// if there are no bounds on repairs, if there are too many such states, or if one of them is down or was not explored.
func (p *productChain) regenerationStates() ([]int, bool) {
	if p.repairs == nil {
		return nil, false
	}
	index := p.space.Index()
	clear(p.currentState)
	return p.appendRegenerationStates(nil, 0, index)
}

// appendRegenerationStates tries every combination of the fully operational states of the components from i on, and
// appends the index of each new joint state to found. index maps the names of the explored states to their indexes.
// It stops and returns false if a joint state is not in index, or if there are too many.
func (p *productChain) appendRegenerationStates(found []int, i int, index map[string]int) ([]int, bool) {
	if i == len(p.components) {
		at, known := index[p.lumpedName(p.allClasses)]
		if !known || len(found) > maxRegenerationStates {
			return found, false
		}
		if !slices.Contains(found, at) {
			found = append(found, at)
		}
		return found, true
	}
	ok := true
	for _, state := range p.repairs[i].Operational {
		p.currentState[i] = state
		found, ok = p.appendRegenerationStates(found, i+1, index)
		if !ok {
			break
		}
	}
	p.currentState[i] = 0
	return found, ok
}
