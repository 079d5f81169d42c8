// Package coupled builds the Markov chains of parts that interact in time: parts that wait for the same repair crew,
// take over from each other or are struck by the same shocks. Symmetric states are lumped, laws that are not
// exponential are replaced by phase-type laws, and chains that are too large are truncated to few simultaneous
// failures. METHODS.md has the formulas.
package coupled

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/dist"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// A Chain is the Markov chain of a set of interacting parts, a model.Coupled. Each state is named by a string that encodes its model.Joint and
// then the phases of its clocks, at two bytes per value. A clock is the timer of one event, such as a failure or a repair.
//
// Clocks of zero duration fire at once, so the states in which they run (vanishing states) are not stored.
type Chain struct {
	*markov.Space[string]
	*model.Coupled
	Symmetry          Symmetry // the parts that are lumped
	symmetricStandbys []int    // standbys whose members are all interchangeable, so that it does not matter which takes over
	MaxFailed         int      // the most simultaneous failures before the truncated state; 0: not truncated
	TruncatedTime     float64  // mean time in the truncated state, s

	// With planned work or inspections: what happens at fixed times of each period. See Maintain.
	Shifts []markov.Shift
	Period float64 // s; 0: nothing is maintained

	failureCap       int  // in a cell, transitions to more simultaneous failures are dropped; 0: no cap
	exceededCap      bool // a transition was dropped because of failureCap
	workEndsAtDates  bool // planned work ends at fixed times
	phases           phaseLayout
	hasInstantClocks bool    // some clocks have zero duration
	ignoresCrewOrder bool    // parts are lumped although the order of a crew's list tells them apart, see repairOrderMatters
	groupParts       [][]int // by group: the local indexes of its members and of the domains around them
	ctx              context.Context
	startName        string
	onFire           func(s, next model.Joint, clock int, rate float64) // if not nil, Follow calls it for each clock that fires

	// Buffers that are reused from state to state.
	currentState  model.Joint
	runningClocks []model.Running
	nameBuffer    []byte
}

// truncatedState names the state that stands for all states with more than MaxFailed failures.
const truncatedState = "truncated"

// The effort charged for firing one clock: a fixed amount, and an amount for each part.
const clockEffort, partEffort = 1000, 30

// maxShockOutcomes limits the number of outcomes of one shock, or of one failure that loses copies at random.
const maxShockOutcomes = 1 << 16

// New builds the full, untruncated chain of c. States that differ only by an exchange of parts that symmetry lists as interchangeable are
// lumped.
func New(c *model.Coupled, symmetry Symmetry, opts markov.Options) (*Chain, error) {
	return exploreStates(c, symmetry, 0, opts)
}

// exploreStates builds the chain of c with at most failureCap simultaneous failures, or any number if that is 0.
func exploreStates(c *model.Coupled, symmetry Symmetry, failureCap int, opts markov.Options) (*Chain, error) {
	chain, err := newChain(c, symmetry, false, opts.Context)
	if err == nil {
		chain.failureCap = failureCap
		chain.Space, err = markov.Explore(chain.startName, chain.transitions, opts)
	}
	return chain, err
}

// newChain returns a Chain with its initial state and phase layout, but no explored states. fixedEnds says that planned work ends at fixed
// calendar times rather than by a clock. The error wraps markov.ErrSize if a shock or failure has more than maxShockOutcomes outcomes.
func newChain(coupled *model.Coupled, symmetry Symmetry, fixedEnds bool, ctx context.Context) (*Chain, error) {
	c := &Chain{Coupled: coupled, Symmetry: symmetry, workEndsAtDates: fixedEnds, ctx: cmp.Or(ctx, context.Background()), groupParts: make([][]int, len(coupled.Groups))}
	for g, node := range c.Groups {
		c.groupParts[g] = lists.Map(c.System.Around(node), c.Local)
		if c.AnyTakesOver(g) && symmetry.coversGroup(coupled, g) {
			c.symmetricStandbys = append(c.symmetricStandbys, g)
		}
	}
	c.phases = newPhases(coupled, fixedEnds)
	c.hasInstantClocks = slices.ContainsFunc(c.phases.clocks, func(t clockInfo) bool { return t.law.Mean() == 0 })
	start := append(c.Start(), make([]uint16, c.phases.stateWords)...)
	outcomes := 1 // the most that one shock or failure has in the initial state
	count := func(hits []model.Hit) {
		n := 1
		for _, group := range c.lumpShockOutcomes(start, hits) {
			if group[0].Chance.Q > 0 {
				n = min(n*(len(group)+1), maxShockOutcomes+1)
			}
		}
		outcomes = max(outcomes, n)
	}
	for _, clock := range c.Running(start, nil) {
		count(c.Hits(start, clock.Clock))
	}
	for i, part := range c.Parts {
		for mode := range c.System.Parts[part].Modes {
			count(c.RisksOf(i, mode))
		}
	}
	if outcomes > maxShockOutcomes {
		return nil, fmt.Errorf("%w: a shock or a failure can hit %d components in more than %d ways", markov.ErrSize, len(c.Parts), maxShockOutcomes)
	}
	c.skipInstantStates(start, 1, func(s model.Joint, _ float64) { c.startName = c.encodeState(s) })
	return c, nil
}

// Within sets the context for later calculations on the chain.
func (c *Chain) Within(ctx context.Context) { c.ctx = ctx }

// State returns the joint state of the parts in state i of the chain. For the truncated state it returns the initial state.
func (c *Chain) State(i int) model.Joint {
	if c.States[i] == truncatedState {
		i = 0
	}
	return decodeState(c.States[i], nil)
}

// transitions calls emit with the destination and rate of each transition out of the named state. It stops early when the context ends,
// because even one state can take long if there are very many parts.
func (c *Chain) transitions(name string, emit func(string, float64)) {
	if name == truncatedState {
		emit(c.startName, 1/c.TruncatedTime)
		return
	}
	c.currentState = decodeState(name, c.currentState)
	c.Follow(c.currentState, func(_ int, s model.Joint, rate float64) {
		if c.failureCap > 0 && c.Failed(s) > c.failureCap {
			c.exceededCap = true
			return
		}
		if c.MaxFailed > 0 && c.Failed(s) > c.MaxFailed || c.ignoresCrewOrder && c.repairOrderMatters(s) {
			emit(truncatedState, rate)
		} else {
			emit(c.encodeState(s), rate)
		}
	})
}

// DomainsDown returns the number of failure domains that are not fully operational in state s.
func (c *Chain) DomainsDown(s model.Joint) int {
	return len(lists.Where(len(c.Parts), func(i int) bool { return s[i] != 0 && c.System.Parts[c.Parts[i]].Kind == model.Domain }))
}

// Follow calls visit for each transition out of s, with the clock that causes it. The clock either fires or, if its law
// is not exponential, moves on to its next phase.
func (c *Chain) Follow(s model.Joint, visit func(clock int, next model.Joint, rate float64)) {
	c.runningClocks = c.Running(s, c.runningClocks)
	effort.Spend(c.ctx, (clockEffort+partEffort*len(c.Parts))*len(c.runningClocks))
	for _, clock := range c.runningClocks {
		visit := func(next model.Joint, rate float64) { visit(clock.Clock, next, rate) }
		switch {
		case c.ctx.Err() != nil:
			return
		case clock.Speed == 0 || c.workEndsAtDates && c.isPlanned(clock.Clock):
			continue
		case dist.Memoryless(clock.Law):
			c.fireClock(s, c.runningClocks, clock.Clock, clock.Speed/clock.Law.Mean(), visit)
			continue
		}
		law, word := c.phases.fit(clock.Law), c.phaseIndex(clock.Clock)
		rate, on := clock.Speed*law.rate[s[word]], law.continueProb[s[word]]
		all := c.synchronousClocks(s, clock)
		if all[0] != clock.Clock {
			continue
		}
		if on > 0 {
			next := slices.Clone(s)
			for _, clock := range all {
				next[c.phaseIndex(clock)]++
			}
			visit(next, rate*on)
		}
		if len(all) > 1 {
			c.endPlannedWork(s, all, rate*(1-on), visit)
		} else if on < 1 {
			c.fireClock(s, c.runningClocks, clock.Clock, rate*(1-on), visit)
		}
	}
}

// Takeovers returns how often per second group g promotes another member after a failure, given the long-run
// probabilities p of the states.
func (c *Chain) Takeovers(p []float64, g int) float64 {
	total := 0.0
	for i := range p {
		if c.States[i] == truncatedState {
			continue
		}
		c.onFire = func(s, next model.Joint, clock int, rate float64) {
			if c.Takeover(s, next, clock) == g {
				total += p[i] * rate
			}
		}
		c.Follow(c.State(i), func(int, model.Joint, float64) {})
	}
	c.onFire = nil
	return total
}

// fireClock fires clock in state s and calls visit for each resulting state, with weight times the probability of that state. running lists
// the clocks that run in s.
func (c *Chain) fireClock(s model.Joint, running []model.Running, clock int, weight float64, visit func(s model.Joint, weight float64)) {
	outcomes := 0
	follow := func(p float64, next model.Joint) {
		if outcomes++; outcomes > 2 { // Follow has paid for a clock with two outcomes; a shock may have thousands
			effort.Spend(c.ctx, clockEffort+partEffort*len(c.Parts))
		}
		if c.onFire != nil {
			c.onFire(s, next, clock, weight*p)
		}
		c.resetPhases(s, next, running, clock)
		c.skipInstantStates(next, weight*p, visit)
	}
	lose := func(p float64, next model.Joint) { // a failure may lose copies of data at random
		if hits := c.Risks(s, next); len(hits) > 0 {
			c.Lose(next, c.lumpShockOutcomes(next, hits), func(q float64, lost model.Joint) { follow(p*q, lost) })
		} else {
			follow(p, next)
		}
	}
	if hits := c.Hits(s, clock); len(hits) > 1 {
		c.Strike(s, c.lumpShockOutcomes(s, hits), lose)
	} else {
		c.Fire(s, clock, lose)
	}
}

// resetPhases sets clocks back to their first phase in next, the successor of state s. It resets rung, the clock that fired (or model.None),
// and every clock that has stopped. running lists the clocks that run in s.
func (c *Chain) resetPhases(s, next model.Joint, running []model.Running, rung int) {
	for _, r := range running {
		if c.workEndsAtDates && c.isPlanned(r.Clock) { // planned work with a fixed end has no phases
			continue
		}
		if c.phases.stateWords > 0 && !dist.Memoryless(r.Law) && (r.Clock == rung || !c.Continues(s, next, r.Clock)) {
			next[c.phaseIndex(r.Clock)] = 0
		}
	}
}

// skipInstantStates fires clocks of zero duration, starting in s, until none is running. It calls visit for each resulting state, with weight
// times the probability of that state.
func (c *Chain) skipInstantStates(s model.Joint, weight float64, visit func(s model.Joint, weight float64)) {
	if c.hasInstantClocks {
		running := c.Running(s, nil)
		for _, clock := range running {
			if clock.Speed > 0 && clock.Law.Mean() == 0 {
				c.fireClock(s, running, clock.Clock, weight, visit)
				return
			}
		}
	}
	visit(s, weight)
}

// lumpShockOutcomes partitions hits into groups whose parts are interchangeable and in the same state in s. The outcome of a shock then
// depends only on how many parts of each group it strikes.
func (c *Chain) lumpShockOutcomes(s model.Joint, hits []model.Hit) [][]model.Hit {
	class := make([]int, len(c.Parts))
	for k, units := range c.Symmetry {
		for _, u := range units {
			if len(u) == 1 {
				class[u[0]] = k + 1
			}
		}
	}
	var groups [][]model.Hit
	for _, h := range hits {
		i := slices.IndexFunc(groups, func(g []model.Hit) bool {
			x, y := []int{g[0].Part}, []int{h.Part}
			return class[x[0]] > 0 && class[x[0]] == class[y[0]] && c.compareStates(s, x, y) == 0
		})
		if i < 0 {
			groups = append(groups, []model.Hit{h})
		} else {
			groups[i] = append(groups[i], h)
		}
	}
	return groups
}

// encodeState sorts s in place (see Sort) and returns its name, which is the same for all states that are lumped with s.
func (c *Chain) encodeState(s model.Joint) string {
	c.Sort(s)
	c.nameBuffer = c.nameBuffer[:0]
	for _, word := range s {
		c.nameBuffer = append(c.nameBuffer, byte(word), byte(word>>8))
	}
	return string(c.nameBuffer)
}

func decodeState(name string, s model.Joint) model.Joint {
	s = s[:0]
	for i := 0; i < len(name); i += 2 {
		s = append(s, uint16(name[i])|uint16(name[i+1])<<8)
	}
	return s
}

// Sort reorders the interchangeable units in s, in place, so that s becomes the canonical representative of the states lumped with it.
func (c *Chain) Sort(s model.Joint) {
	for _, units := range c.Symmetry {
		for i := 1; i < len(units); i++ { // by insertion, because they are almost sorted
			for j := i; j > 0 && c.compareStates(s, units[j], units[j-1]) < 0; j-- {
				for k, a := range units[j] {
					c.Swap(s, a, units[j-1][k])
					x, y := c.phasesOf(s, a), c.phasesOf(s, units[j-1][k])
					for word := range x {
						x[word], y[word] = y[word], x[word]
					}
				}
			}
		}
	}
	for _, g := range c.symmetricStandbys {
		c.SortSlots(s, g, func(first int) {
			if at := c.phases.offsets[len(c.Parts)+g] + first; at+1 < c.phases.offsets[len(c.Parts)+g+1] {
				s[at], s[at+1] = s[at+1], s[at]
			}
		})
	}
}

// compareStates compares units a and b of one Class by the states of their parts in s. It returns -1, 0 or +1, like cmp.Compare.
func (c *Chain) compareStates(s model.Joint, a, b []int) int {
	parts := len(c.Parts)
	for k, x := range a {
		y := b[k]
		if order := cmp.Or(cmp.Compare(s[x], s[y]), cmp.Compare(s[parts+x], s[parts+y])); order != 0 {
			return order
		}
		if order := cmp.Or(cmp.Compare(c.Gone(s, x), c.Gone(s, y)), slices.Compare(c.phasesOf(s, x), c.phasesOf(s, y)), cmp.Compare(c.Role(s, y), c.Role(s, x))); order != 0 {
			return order
		}
	}
	return 0
}
