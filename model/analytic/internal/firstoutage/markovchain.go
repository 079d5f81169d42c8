package firstoutage

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/markov"
)

// lifetimeByStates is the general method: it follows the joint Markov chain of all processes until the target is down. Standbys,
// crews and everything else with constant rates end up here.
func (s *Solver) lifetimeByStates(t *Target, allowance int) (*Lifetime, value.Reason) {
	chain, b := s.boundByStates(t, 0, allowance)
	switch {
	case !b.Known:
		return nil, b.Why
	case !b.HasEnd:
		return nil, model.TooManyStates
	}
	l := &Lifetime{End: b.End, Basis: b.Basis, Better: chain.neededWork, Scale: b.Mean.Best, Endless: b.Never, Fastest: process.Fastest(chain.space.Chain)}
	decay, err := chain.passage.Decay()
	l.Curve = func(times []float64) []value.Interval {
		all := make([]value.Interval, len(times))
		late := len(times) // from this index on the slowest decay is accurate
		for late > 0 && err == nil {
			p, off := decay.Survival(times[late-1])
			if off > asymptoticError*p {
				break
			}
			late--
			all[late] = value.Bracket(p, p, min(1, p+chain.absorbed.unresolved()))
		}
		k := 0
		if late > 0 && process.Transient(chain.space.Chain, nil, times[:late], chain.opts, func(m markov.Moment) {
			p := absorbedIn(chain.space, m.Prob)
			all[k] = value.Bracket(p.up, p.up, p.up+p.unresolved())
			k++
		}) != nil {
			return nil
		}
		return all
	}
	return l, value.Present
}

// boundByStates bounds the first outage of subsystem t, in series with single points of failure whose total failure rate is singleRate. It
// also returns the joint chain that it used, or nil if it could not build one.
//
// It raises the limit n on simultaneous failures until no state is left out, the bounds agree, or the next step would exceed the work
// allowance. It expects about (m choose n) states with n failures, where m states have one failure. If lumping makes the number of states
// grow much more slowly, it doubles n instead of adding 1.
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
	for limit, singles, last := 1, 0, 0; ; {
		before := p.workSpent
		b := p.boundWithin(limit)
		if !b.Known {
			p.neededWork = p.workSpent
			break
		}
		best, p.neededWork = b, 0
		if limit == 1 {
			singles = p.space.Len()
		}
		tight := b.Mean.High-b.Mean.Low <= meanTolerance*b.Mean.Low && b.End.Up.High-b.End.Up.Low <= reliabilityTolerance &&
			(!p.failureIsRare || b.End.Down.High-b.End.Down.Low <= meanTolerance*b.End.Down.Low)
		cost := p.workSpent - before
		next := cost * singles / (limit + 1)
		if p.absorbed.unresolved() == 0 || tight && next > cheapStep {
			break
		}
		if p.workSpent+next > p.workAllowed {
			p.neededWork = p.workSpent + next
			break
		}
		if limit >= 4 && cost <= slowGrowth*last {
			limit *= 2
		} else {
			limit++
		}
		last = cost
	}
	best.Basis.Phases = phases
	s.Work -= min(p.workSpent, allowance)
	return p, best
}

// boundWithin bounds the first outage using only the states with at most limit simultaneous failures. The result is not Known if those
// states cannot be explored.
func (p *productChain) boundWithin(limit int) Outage {
	if err := p.explore(limit); err != nil {
		return Outage{}
	}
	b := Outage{Known: true, Why: model.TooManyStates, Basis: value.Basis{Note: noteTruncated}, Never: p.absorbed.mayNeverEnd, Mean: value.Exactly(p.absorbed.mean)}
	if p.absorbed.unresolved() > 0 && !math.IsInf(p.absorbed.mean, 1) {
		b.Mean = p.truncatedMean()
		b.Mean = value.Bracket(b.Mean.Low, b.Mean.Best, min(b.Mean.High, 1/p.singlePointRate))
	}
	b.End, b.HasEnd = p.survival()
	return b
}

// truncatedMean bounds the mean time to the first outage if some paths are truncated. Within a bounded mean time such a
// path goes down or reaches a regeneration state, and from there it behaves like a path that starts there.
func (p *productChain) truncatedMean() value.Interval {
	first := p.absorbed
	b := value.Bracket(first.mean, first.mean/first.down, math.Inf(1))
	states, ok := p.regenerationStates()
	if !ok {
		return b
	}
	// The components are independent. So, from any state, the probability that all are operational after the time `every` is at least the
	// product of their separate probabilities.
	if p.regenerationTime == 0 {
		longest := p.longestRepair()
		p.regenerationTime = math.Inf(1)
		for _, every := range [...]float64{4 * longest, 8 * longest, 16 * longest, 32 * longest} {
			all := 1.0
			for _, r := range p.repairs {
				all *= r.After(every)
			}
			p.regenerationTime = min(p.regenerationTime, every/all)
		}
	}
	if !(p.regenerationTime < math.Inf(1)) {
		return b
	}
	least, most := math.Inf(1), 0.0
	for _, state := range states {
		t := first
		if state != 0 {
			start := make([]float64, p.space.Len())
			start[state] = 1
			passage, err := p.passage.From(start)
			if err != nil {
				return b
			}
			t = absorbedBy(p.space, passage)
		}
		least = min(least, t.mean/(t.down+t.truncated))
		most = max(most, (t.mean+t.unresolved()*p.regenerationTime)/t.down)
	}
	return value.Bracket(first.mean+first.regenerated*least, b.Best, first.mean+first.unresolved()*(p.regenerationTime+most))
}

const maxRegenerationStates = 16

// regenerationStates returns the indices of the states in which every component is fully operational. It returns false if there are no
// bounds on repairs, if there are too many such states, or if one of them is down or was not explored.
func (p *productChain) regenerationStates() ([]int, bool) {
	if p.repairs == nil {
		return nil, false
	}
	index := p.space.Index()
	clear(p.currentState)
	var all []int
	ok := true
	var choose func(i int)
	choose = func(i int) {
		if i < len(p.components) {
			for _, state := range p.repairs[i].Operational {
				if p.currentState[i] = state; ok {
					choose(i + 1)
				}
			}
			p.currentState[i] = 0
			return
		}
		at, known := index[p.lumpedName(p.allClasses)]
		if ok = ok && known && len(all) <= maxRegenerationStates; ok && !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	choose(0)
	return all, ok
}

const noteTruncated = "the solver skipped unlikely combinations of many failures, and assumed the best and the worst for them"
