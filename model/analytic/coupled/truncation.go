package coupled

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/dist"
	"nines/model/markov"
)

const (
	maxTruncatedStates = 60_000 // the limit on the states of a truncated chain
	MostLoad           = 0.5    // the repair load above which a chain is not truncated
)

// Truncate builds the chain of c with as many simultaneous failures as fit within opts and maxTruncatedStates. All
// further failures lead to one truncated state, which returns to the initial state after a mean time that is no shorter
// than the true one. So the probability of the truncated state bounds the error of any other probability (METHODS.md,
// "Truncation").
func Truncate(c *model.Coupled, symmetry Symmetry, opts markov.Options) (*Chain, error) {
	var found *Chain
	for most := 1; most <= len(c.Parts); most++ {
		chain, err := WithFailures(c, symmetry, most, opts)
		if found != nil && errors.Is(err, markov.ErrSize) {
			break
		}
		if err != nil {
			return nil, err
		}
		found = chain
	}
	return found, nil
}

// WithFailures builds the chain of c truncated to no more than most simultaneous failures; see Truncate. The error wraps markov.ErrSize if the
// chain is too large or the repair load exceeds MostLoad.
func WithFailures(c *model.Coupled, symmetry Symmetry, most int, opts markov.Options) (*Chain, error) {
	opts.MaxStates = min(opts.MaxStates, maxTruncatedStates)
	chain, err := newChain(c, symmetry, false, opts.Context)
	if err != nil {
		return nil, err
	}
	chain.MaxFailed, chain.TruncatedTime, chain.ignoresCrewOrder = most, chain.busyPeriod(most+1), repairOrder(c, symmetry) != nil
	if math.IsInf(chain.TruncatedTime, 1) {
		return nil, errLoadTooHigh
	}
	chain.Space, err = markov.Explore(chain.startName, chain.transitions, opts)
	return chain, err
}

var errLoadTooHigh = fmt.Errorf("%w, and failures are too frequent to ignore any of them", markov.ErrSize)

// On returns a copy of c that has the states and transitions of space, which was derived from its chain; see markov.Chain.Redirect.
func (c *Chain) On(space *markov.Space[int]) *Chain {
	derived := *c
	derived.Space = &markov.Space[string]{Chain: space.Chain, States: lists.Pick(c.States, space.States)}
	return &derived
}

// Truncated returns the index of the truncated state, or model.None.
func (c *Chain) Truncated() int {
	if c.MaxFailed == 0 {
		return model.None
	}
	return slices.Index(c.States, truncatedState)
}

// Failed counts the parts that are not fully operational in s, plus the groups that are still taking over although
// their members and domains have all recovered.
func (c *Chain) Failed(s model.Joint) int {
	n := 0
	for _, state := range s[:len(c.Parts)] {
		n += min(int(state), 1)
	}
	for g, parts := range c.groupParts {
		if c.Busy(s, g) && !slices.ContainsFunc(parts, func(i int) bool { return s[i] != 0 }) {
			n++
		}
	}
	return n
}

// busyPeriod bounds the mean time until everything is fully operational again after the given number of failures. It
// takes no longer than if a single repairer did all the work in sequence. That is the busy period of a queue
// (Kleinrock, Queueing Systems 1, 1975, section 5.8) in which each failure brings the repair of the part and the
// takeovers of the groups that it disturbs. The result is infinite if the load is too high for a bound.
func (c *Chain) busyPeriod(failed int) float64 {
	load := c.repairLoad(func(race []dist.Law, _ bool) float64 { // no clock fires faster than its fastest phase
		return lists.Sum(race, func(l dist.Law) float64 { return slices.Max(phaseRates(l)) })
	})
	if load > MostLoad {
		return math.Inf(1)
	}
	repairs := lists.Map(c.Parts, c.repairTime)
	if len(c.Shocks) > 0 {
		failed = len(repairs)
	}
	slices.SortFunc(repairs, func(a, b float64) int { return cmp.Compare(b, a) })
	total := lists.Sum(repairs[:min(failed, len(repairs))], func(t float64) float64 { return t })
	for g, node := range c.Groups {
		_, lasting := c.Mistakes(g)
		total += takeoverTime(&c.System.Nodes[node]) + lasting
	}
	return total / (1 - load)
}

// RepairShare bounds the share of the time that anything is not fully operational, by Little's law: the rate of each
// failure times the mean time to recover from it.
func (c *Chain) RepairShare() float64 { return min(1, c.repairLoad(maxFailureFrequency)) }

// OutageRate returns an upper bound, valid in every state, on the total rate of the transitions that could begin an outage: failures, the
// steps of their repair, and the steps of the takeovers that follow. It is infinite if a group can take over by mistake.
func (c *Chain) OutageRate() float64 {
	steps := 1.0
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		steps += 3 * float64(len(n.Children)) // detection, promotion, promotion by hand
		rate, _ := c.Mistakes(g)
		if rate > 0 {
			return math.Inf(1)
		}
	}
	total := 0.0
	for i, p := range c.Parts {
		states := c.System.Parts[p].Automaton.States
		total += maxFailureFrequency(states[0].Laws(), len(c.Ties[i].Roles) > 0) * (steps + float64(len(states)))
	}
	for _, k := range c.Shocks {
		for _, s := range c.System.Shocks[k].Strikes {
			total += float64(len(s.Modes)) / s.Every.Mean() * (steps + 3)
		}
	}
	return total
}

// repairLoad returns the seconds of repair and takeover work that failures cause per second. often must return an upper bound on the frequency
// with which the first of the competing clocks in race fires; putBack tells it whether other events may reset those clocks.
func (c *Chain) repairLoad(often func(race []dist.Law, putBack bool) float64) float64 {
	load := 0.0
	recovery := func(part int) float64 { // its repair, plus the takeovers of the groups that it disturbs
		disturbed := lists.Filter(c.Groups, func(node int) bool { return slices.Contains(c.System.Around(node), part) })
		return c.repairTime(part) + lists.Sum(disturbed, func(node int) float64 { return takeoverTime(&c.System.Nodes[node]) })
	}
	for i, p := range c.Parts {
		tie := &c.Ties[i]
		putBack := tie.Place != model.None || len(tie.Roles) > 0 || len(c.Shocks) > 0
		load += often(c.System.Parts[p].Automaton.States[0].Laws(), putBack) * recovery(p)
	}
	for _, k := range c.Shocks {
		s := &c.System.Shocks[k]
		each := lists.Sum(s.Parts, func(p int) float64 { return recovery(p) + maxResidualMean(s.Repair) })
		for _, strike := range s.Strikes {
			load += often([]dist.Law{strike.Every}, false) * each
		}
	}
	for g, node := range c.Groups {
		rate, lasting := c.Mistakes(g)
		load += rate * (takeoverTime(&c.System.Nodes[node]) + lasting)
	}
	return load
}

// repairTime bounds the mean time that a part is not fully operational.
func (c *Chain) repairTime(part int) float64 {
	if c.System.Parts[part].Static != nil { // a failure on demand ends as soon as another member is active
		return 0
	}
	total := 0.0
	for _, s := range c.System.Parts[part].Automaton.States[1:] {
		stay := math.Inf(1)
		for _, clock := range s.Clocks {
			stay = min(stay, maxResidualMean(clock.Law))
		}
		if s.Condition.Hidden() {
			if by := c.System.Parts[part].Modes[s.Mode].Inspection; by != nil { // at worst it fails right after an inspection
				stay = by.Every
			}
		}
		total += stay
	}
	return total
}

// takeoverTime bounds the mean time of a takeover or election in a group. At worst every member is tried in vain, for
// one active member after the other.
func takeoverTime(group *model.Node) float64 {
	total := maxResidualMean(group.Elect)
	if t := group.Waiting; t != nil {
		tries := float64(len(group.Children))
		total += float64(max(group.K, 1)) * (maxResidualMean(t.Detect) + tries*(maxResidualMean(t.Switch)+maxResidualMean(t.Else)))
	}
	return total
}

// maxResidualMean returns an upper bound on the mean residual life, at any age, of the phase-type law fitted to l. It returns 0 if l is nil.
func maxResidualMean(l dist.Law) float64 {
	if l == nil {
		return 0
	}
	return lists.Sum(phaseRates(l), func(rate float64) float64 { return 1 / rate })
}

// phaseRates returns the rate of each phase of the phase-type law fitted to l. An exponential law has a single phase.
func phaseRates(l dist.Law) []float64 {
	if dist.Memoryless(l) {
		return []float64{1 / l.Mean()}
	}
	return newPhaseType(l).rate
}

// maxFailureFrequency returns an upper bound on how often per second the first of the competing clocks in race fires, if all of them restart
// each time. If putBack is set, they may also be reset early. A reset at age c gives the frequency F(c) / ∫ S(x) dx, x from 0 to c (age
// replacement: Barlow, Proschan, Mathematical Theory of Reliability, 1965, ch. 4).
func maxFailureFrequency(race []dist.Law, putBack bool) float64 {
	switch {
	case len(race) == 0:
		return 0
	case !putBack:
		return 1 / dist.Race(race).Mean
	}
	const (
		first = 1e-6 // the first age that is tried, relative to the mean
		ratio = 1.02
	)
	mean := dist.Race(race).Mean
	at := first * mean
	most, spent := (1-dist.RaceSurvival(race, at))/(at*dist.RaceSurvival(race, at)), at*dist.RaceSurvival(race, at)
	if half := (1 - dist.RaceSurvival(race, at/2)) / (at / 2); half > most*(1+1e-6) {
		return math.Inf(1) // infant mortality: the frequency grows without bound towards age 0
	}
	for ; dist.RaceSurvival(race, at) > 1e-9; at *= ratio {
		most = max(most, (1-dist.RaceSurvival(race, at*ratio))/spent)
		spent += at * (ratio - 1) * dist.RaceSurvival(race, at*ratio)
	}
	return max(most, 1/mean)
}
