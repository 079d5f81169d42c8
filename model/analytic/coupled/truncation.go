package coupled

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
	"nines/model/markov"
)

const (
	mostTruncated = 60_000 // states of a chain that is truncated
	MostLoad      = 0.5    // share of the time that something is repaired, above which nothing is left out
)

// Truncate finds the states of c with few failures at once: as many as keep
// the chain within opts and mostTruncated. What leads out of these states goes to one
// more, from which everything is fully operational again after a mean
// time that is no less than the true one. So the probability of that state is an upper
// bound, and the true probability of anything differs by it at most (METHODS.md,
// section 12).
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

// WithFailures finds the states of c with so many failures at once at most, see Truncate.
func WithFailures(c *model.Coupled, symmetry Symmetry, most int, opts markov.Options) (*Chain, error) {
	opts.MaxStates = min(opts.MaxStates, mostTruncated)
	chain, err := newChain(c, symmetry, false, opts.Context)
	if err != nil {
		return nil, err
	}
	chain.MaxFailed, chain.TruncatedTime, chain.ignoresOrder = most, chain.busyPeriod(most+1), repairOrder(c, symmetry) != nil
	if math.IsInf(chain.TruncatedTime, 1) {
		return nil, errTooOften
	}
	chain.Space, err = markov.Explore(chain.startName, chain.next, opts)
	return chain, err
}

var errTooOften = fmt.Errorf("%w, and too much fails too often to leave out any", markov.ErrSize)

// Without leaves out the states for which others stand: what leads there goes on in those.
func (c *Chain) Without(stands []int) (*Chain, error) {
	var kept []int32
	var names []string
	for i, by := range stands {
		if i == by {
			kept, names = append(kept, int32(i)), append(names, c.States[i])
		}
	}
	space, err := markov.ExploreFrom(kept, func(i int32, emit func(int32, float64)) {
		to, rate := c.Row(int(i))
		for k, j := range to {
			emit(int32(stands[j]), rate[k])
		}
	}, markov.Options{Context: c.ctx})
	if err != nil {
		return nil, err
	}
	less := *c
	less.Space = &markov.Space[string]{Chain: space.Chain, States: names}
	return &less, nil
}

// Truncated is the state that stands for those that are not followed, or model.None.
func (c *Chain) Truncated() int {
	if c.MaxFailed == 0 {
		return model.None
	}
	return slices.Index(c.States, truncated)
}

// Failed is how many parts are not fully operational, and groups that take over
// although nothing around them is failed any more.
func (c *Chain) Failed(s model.Joint) int {
	n := 0
	for _, state := range s[:len(c.Parts)] {
		n += min(int(state), 1)
	}
	for g, parts := range c.surroundings {
		if c.Busy(s, g) && !slices.ContainsFunc(parts, func(i int) bool { return s[i] != 0 }) {
			n++
		}
	}
	return n
}

// busyPeriod bounds the mean time until all is fully operational, after so many parts
// have failed. It is no longer than if one repairer did all there is to do, one thing
// after the other: the busy period of a queue (Kleinrock, Queueing Systems 1,
// 1975, section 5.8), in which each failure brings what it takes to repair the
// part and all the groups that it may disturb. Infinite means no bound.
func (c *Chain) busyPeriod(failed int) float64 {
	load := c.load(func(race []dist.Law, _ bool) float64 { // the rate at which the first clock rings, by their phases
		total := 0.0
		for _, l := range race {
			if dist.Memoryless(l) {
				total += 1 / l.Mean()
			} else {
				total += slices.Max(newPhaseType(l).rate)
			}
		}
		return total
	})
	if load > MostLoad {
		return math.Inf(1)
	}
	var repairs []float64
	for _, p := range c.Parts {
		repairs = append(repairs, c.repairTime(p))
	}
	if len(c.Shocks) > 0 {
		failed = len(repairs)
	}
	slices.SortFunc(repairs, func(a, b float64) int { return cmp.Compare(b, a) })
	total := 0.0
	for _, t := range repairs[:min(failed, len(repairs))] {
		total += t
	}
	for g, node := range c.Groups {
		_, lasting := c.Mistakes(g)
		total += takeover(&c.System.Nodes[node]) + lasting
	}
	return total / (1 - load)
}

// RepairShare bounds the share of the time that something is not fully operational: the
// rate of all failures times how long what follows on one of them takes (Little's law).
func (c *Chain) RepairShare() float64 { return min(1, c.load(highestFrequency)) }

// OutageRate bounds how often per second anything can begin that takes the target down, in whatever
// state: each failure, each step of what follows on it, and each step of the takeovers after that.
func (c *Chain) OutageRate() float64 {
	steps := 1.0
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		steps += 3 * float64(len(n.Children)) // it is noticed, promoted, promoted by hand
		rate, _ := c.Mistakes(g)
		if rate > 0 {
			return math.Inf(1)
		}
	}
	total := 0.0
	for i, p := range c.Parts {
		states := c.System.Parts[p].Automaton.States
		total += highestFrequency(states[0].Laws(), len(c.Ties[i].Roles) > 0) * (steps + float64(len(states)))
	}
	for _, k := range c.Shocks {
		for _, s := range c.System.Shocks[k].Strikes {
			total += float64(len(s.Modes)) / s.Every.Mean() * (steps + 3)
		}
	}
	return total
}

// load is how long it takes to repair what fails in a second, and all that it
// disturbs. Often bounds the rate at which the first of some clocks rings, which
// something else may put back to the start before they do.
func (c *Chain) load(often func(race []dist.Law, putBack bool) float64) float64 {
	load := 0.0
	recovery := func(part int) float64 { // that of the part, and the takeovers after it or a domain around members has failed
		takeovers := 0.0
		for _, node := range c.Groups {
			if slices.Contains(c.System.Around(node), part) {
				takeovers += takeover(&c.System.Nodes[node])
			}
		}
		return c.repairTime(part) + takeovers
	}
	for i, p := range c.Parts {
		tie := &c.Ties[i]
		putBack := tie.Place != model.None || len(tie.Roles) > 0 || len(c.Shocks) > 0
		load += often(c.System.Parts[p].Automaton.States[0].Laws(), putBack) * recovery(p)
	}
	for _, k := range c.Shocks {
		s := &c.System.Shocks[k]
		each := 0.0
		for _, p := range s.Parts {
			each += recovery(p) + longestResidualMean(s.Repair)
		}
		for _, strike := range s.Strikes {
			load += often([]dist.Law{strike.Every}, false) * each
		}
	}
	for g, node := range c.Groups {
		rate, lasting := c.Mistakes(g)
		load += rate * (takeover(&c.System.Nodes[node]) + lasting)
	}
	return load
}

// repairTime bounds the mean time that a part is not fully operational.
func (c *Chain) repairTime(part int) float64 {
	if c.System.Parts[part].Static != nil { // once another member is active it is as if it had never been tried
		return 0
	}
	total := 0.0
	for _, s := range c.System.Parts[part].Automaton.States[1:] {
		stay := math.Inf(1)
		for _, clock := range s.Clocks {
			stay = min(stay, longestResidualMean(clock.Law))
		}
		if s.Condition.Hidden() {
			if by := c.System.Parts[part].Modes[s.Mode].Inspection; by != nil { // it may always fail right after one
				stay = by.Every
			}
		}
		total += stay
	}
	return total
}

// takeover bounds the mean time that a group takes to be as before, whichever of
// its members are tried in vain, for one active member after the other.
func takeover(group *model.Node) float64 {
	total := longestResidualMean(group.Elect)
	if t := group.Waiting; t != nil {
		tries := float64(len(group.Children))
		total += float64(max(group.K, 1)) * (longestResidualMean(t.Detect) + tries*(longestResidualMean(t.Switch)+longestResidualMean(t.Else)))
	}
	return total
}

// longestResidualMean bounds the mean time that is left of a law, by its phases; 0 for nil.
func longestResidualMean(l dist.Law) float64 {
	switch {
	case l == nil:
		return 0
	case dist.Memoryless(l):
		return l.Mean()
	}
	total := 0.0
	for _, rate := range newPhaseType(l).rate {
		total += 1 / rate
	}
	return total
}

// highestFrequency bounds how often per second the first of some clocks rings, if
// they start anew after that, and may be put back to the start in between. To do so
// at an age c makes it F(c) / ∫ S(x) dx, x from 0 to c (age replacement: Barlow,
// Proschan, Mathematical Theory of Reliability, 1965, ch. 4).
func highestFrequency(race []dist.Law, putBack bool) float64 {
	switch {
	case len(race) == 0:
		return 0
	case !putBack:
		return 1 / dist.Race(race).Mean
	}
	const (
		first = 1e-6 // of the mean; before that the frequency must not be higher
		ratio = 1.02
	)
	mean := dist.Race(race).Mean
	at := first * mean
	most, spent := (1-dist.RaceSurvival(race, at))/(at*dist.RaceSurvival(race, at)), at*dist.RaceSurvival(race, at)
	if half := (1 - dist.RaceSurvival(race, at/2)) / (at / 2); half > most*(1+1e-6) {
		return math.Inf(1) // the younger the worse
	}
	for ; dist.RaceSurvival(race, at) > 1e-9; at *= ratio {
		most = max(most, (1-dist.RaceSurvival(race, at*ratio))/spent)
		spent += at * (ratio - 1) * dist.RaceSurvival(race, at*ratio)
	}
	return max(most, 1/mean)
}
