// Package coupled finds the Markov chains of parts that interact in time: that wait for
// the same repair crew, take over from each other or are struck by the same shocks. States
// that differ by parts which can change places are lumped into one, times that are not
// exponential are put together from exponential phases, and chains that are too large are
// truncated to few failures at once.
package coupled

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"nines/model"
	"nines/model/dist"
	"nines/model/internal/effort"
	"nines/model/markov"
)

// A Chain is the Markov chain of a model.Coupled. The names of its states are the words of
// a model.Joint, and behind them the phases of clocks, two bytes each.
//
// Clocks that take no time ring at once, so the states in which they run are passed
// through and not kept.
type Chain struct {
	*markov.Space[string]
	*model.Coupled
	Symmetry      Symmetry // what is lumped
	anyTakesOver  []int    // standbys in which it makes no difference who does: all members can change places
	MaxFailed     int      // failed parts that are followed; 0: all
	TruncatedTime float64  // mean time in the truncated state, s

	// Of parts that are maintained: what happens at which times of a period. See Maintain.
	Shifts []markov.Shift
	Period float64 // s; 0: nothing is maintained

	mostAtOnce   int  // failures of a cell; 0: any number
	capped       bool // more could be
	clockwork    bool // planned work ends at fixed times
	phases       phases
	instant      bool // some clocks take no time
	ignoresOrder bool // parts are lumped although a crew tells them apart, see orderMatters
	surroundings [][]int
	ctx          context.Context
	startName    string
	fired        func(s, next model.Joint, clock int, rate float64) // is told each ring that Follow follows; nil: nobody
	here         model.Joint
	running      []model.Running
	name         []byte
}

// truncated names the state that stands for all with more failures than are followed.
const truncated = "truncated"

// Following what happens when a clock rings takes so many steps, and so many more for each part.
const clockEffort, partEffort = 1000, 30

// mostOutcomes bounds what may follow one shock, or one failure that loses
// copies by chance.
const mostOutcomes = 1 << 16

// New finds the states of c, in which parts are lumped that can change places.
func New(c *model.Coupled, symmetry Symmetry, opts markov.Options) (*Chain, error) {
	chain, err := newChain(c, symmetry, false, opts.Context)
	if err == nil {
		chain.Space, err = markov.Explore(chain.startName, chain.next, opts)
	}
	return chain, err
}

// newChain is that of New without its states.
func newChain(coupled *model.Coupled, symmetry Symmetry, clockwork bool, ctx context.Context) (*Chain, error) {
	c := &Chain{Coupled: coupled, Symmetry: symmetry, clockwork: clockwork, ctx: cmp.Or(ctx, context.Background()), surroundings: make([][]int, len(coupled.Groups))}
	for g, node := range c.Groups {
		for _, p := range c.System.Around(node) {
			c.surroundings[g] = append(c.surroundings[g], c.Local(p))
		}
	}
	for g := range c.Groups {
		if c.AnyTakesOver(g) && symmetry.all(coupled, g) {
			c.anyTakesOver = append(c.anyTakesOver, g)
		}
	}
	c.phases = newPhases(coupled, clockwork)
	c.instant = slices.ContainsFunc(c.phases.timings, func(t timing) bool { return t.law.Mean() == 0 })
	start := append(c.Start(), make([]uint16, c.phases.words)...)
	outcomes := 1 // that may follow a strike or a failure while all is fully operational
	count := func(hits []model.Hit) {
		n := 1
		for _, group := range c.exchangeable(start, hits) {
			if group[0].Chance.Q > 0 {
				n = min(n*(len(group)+1), mostOutcomes+1)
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
	if outcomes > mostOutcomes {
		return nil, fmt.Errorf("%w: a shock or a failure can strike %d parts in more than %d ways", markov.ErrSize, len(c.Parts), mostOutcomes)
	}
	c.settle(start, 1, func(s model.Joint, _ float64) { c.startName = c.encode(s) })
	return c, nil
}

// Within has what is asked of the chain from now on end with ctx.
func (c *Chain) Within(ctx context.Context) { c.ctx = ctx }

// State gives the words of state i, those of the start for the truncated one.
func (c *Chain) State(i int) model.Joint {
	if c.States[i] == truncated {
		i = 0
	}
	return decode(c.States[i], nil)
}

// next emits what follows a state, or part of it where the context ends: a
// state of very many parts takes long.
func (c *Chain) next(name string, emit func(string, float64)) {
	if name == truncated {
		emit(c.startName, 1/c.TruncatedTime)
		return
	}
	c.here = decode(name, c.here)
	c.Follow(c.here, func(_ int, s model.Joint, rate float64) {
		if c.mostAtOnce > 0 && c.Failed(s) > c.mostAtOnce {
			c.capped = true
			return
		}
		if c.MaxFailed > 0 && c.Failed(s) > c.MaxFailed || c.ignoresOrder && c.orderMatters(s) {
			emit(truncated, rate)
		} else {
			emit(c.encode(s), rate)
		}
	})
}

// DomainsDown counts the domains that are not fully operational.
func (c *Chain) DomainsDown(s model.Joint) int {
	n := 0
	for i, p := range c.Parts {
		if s[i] != 0 && c.System.Parts[p].Kind == model.Domain {
			n++
		}
	}
	return n
}

// Follow gives what each clock of s leads to, and at what rate: it rings, or where its law
// is not exponential a phase of it ends.
func (c *Chain) Follow(s model.Joint, visit func(clock int, next model.Joint, rate float64)) {
	c.running = c.Running(s, c.running)
	effort.Spend(c.ctx, (clockEffort+partEffort*len(c.Parts))*len(c.running))
	for _, clock := range c.running {
		visit := func(next model.Joint, rate float64) { visit(clock.Clock, next, rate) }
		switch {
		case c.ctx.Err() != nil:
			return
		case clock.Speed == 0 || c.clockwork && c.isPlanned(clock.Clock):
			continue
		case dist.Memoryless(clock.Law):
			c.ring(s, c.running, clock.Clock, clock.Speed/clock.Law.Mean(), visit)
			continue
		}
		law, word := c.phases.of(clock.Law), c.word(clock.Clock)
		rate, on := clock.Speed*law.rate[s[word]], law.more[s[word]]
		all := c.together(s, clock)
		if all[0] != clock.Clock {
			continue
		}
		if on > 0 {
			next := slices.Clone(s)
			for _, clock := range all {
				next[c.word(clock)]++
			}
			visit(next, rate*on)
		}
		if len(all) > 1 {
			c.end(s, all, rate*(1-on), visit)
		} else if on < 1 {
			c.ring(s, c.running, clock.Clock, rate*(1-on), visit)
		}
	}
}

// Takeovers is how often per second group g promotes another member after a failure, where the
// states have the long-run probabilities p.
func (c *Chain) Takeovers(p []float64, g int) float64 {
	total := 0.0
	for i := range p {
		if c.States[i] == truncated {
			continue
		}
		c.fired = func(s, next model.Joint, clock int, rate float64) {
			if c.Takeover(s, next, clock) == g {
				total += p[i] * rate
			}
		}
		c.Follow(c.State(i), func(int, model.Joint, float64) {})
	}
	c.fired = nil
	return total
}

// ring lets a clock of s ring, one of those that run there, and gives the
// states in which time passes next, each with its part of the weight.
func (c *Chain) ring(s model.Joint, running []model.Running, clock int, weight float64, visit func(s model.Joint, weight float64)) {
	follow := func(p float64, next model.Joint) {
		if c.fired != nil {
			c.fired(s, next, clock, weight*p)
		}
		c.restart(s, next, running, clock)
		c.settle(next, weight*p, visit)
	}
	lose := func(p float64, next model.Joint) { // copies, by chance
		if hits := c.Risks(s, next); len(hits) > 0 {
			c.Lose(next, c.exchangeable(next, hits), func(q float64, lost model.Joint) { follow(p*q, lost) })
		} else {
			follow(p, next)
		}
	}
	if hits := c.Hits(s, clock); len(hits) > 1 {
		c.Strike(s, c.exchangeable(s, hits), lose)
	} else {
		c.Fire(s, clock, lose)
	}
}

// restart puts the clocks of s that have rung, or do not go on in next, in their first phase again.
func (c *Chain) restart(s, next model.Joint, running []model.Running, rung int) {
	for _, r := range running {
		if c.clockwork && c.isPlanned(r.Clock) { // has no phases
			continue
		}
		if c.phases.words > 0 && !dist.Memoryless(r.Law) && (r.Clock == rung || !c.Continues(s, next, r.Clock)) {
			next[c.word(r.Clock)] = 0
		}
	}
}

// settle follows the clocks of s that ring at once and gives the states in
// which time passes, each with its part of the weight.
func (c *Chain) settle(s model.Joint, weight float64, visit func(s model.Joint, weight float64)) {
	if c.instant {
		running := c.Running(s, nil)
		for _, clock := range running {
			if clock.Speed > 0 && clock.Law.Mean() == 0 {
				c.ring(s, running, clock.Clock, weight, visit)
				return
			}
		}
	}
	visit(s, weight)
}

// exchangeable gathers the hits of parts that can change places and are in the same
// state, so that it only counts how many of them there are.
func (c *Chain) exchangeable(s model.Joint, hits []model.Hit) [][]model.Hit {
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
			return class[x[0]] > 0 && class[x[0]] == class[y[0]] && !c.less(s, x, y) && !c.less(s, y, x)
		})
		if i < 0 {
			groups = append(groups, []model.Hit{h})
		} else {
			groups[i] = append(groups[i], h)
		}
	}
	return groups
}

// encode names a state by the one among those lumped with it that is sorted.
func (c *Chain) encode(s model.Joint) string {
	c.Sort(s)
	c.name = c.name[:0]
	for _, word := range s {
		c.name = append(c.name, byte(word), byte(word>>8))
	}
	return string(c.name)
}

func decode(name string, s model.Joint) model.Joint {
	s = s[:0]
	for i := 0; i < len(name); i += 2 {
		s = append(s, uint16(name[i])|uint16(name[i+1])<<8)
	}
	return s
}

// Sort puts units that can change places in order: states that are lumped become one.
func (c *Chain) Sort(s model.Joint) {
	for _, units := range c.Symmetry {
		units.Sort(func(a, b []int) bool { return c.less(s, a, b) }, func(a, b int) {
			c.Swap(s, a, b)
			x, y := c.phasesOf(s, a), c.phasesOf(s, b)
			for word := range x {
				x[word], y[word] = y[word], x[word]
			}
		})
	}
	for _, g := range c.anyTakesOver {
		c.SortSlots(s, g, func(first int) {
			if at := c.phases.first[len(c.Parts)+g] + first; at+1 < c.phases.first[len(c.Parts)+g+1] {
				s[at], s[at+1] = s[at+1], s[at]
			}
		})
	}
}

func (c *Chain) less(s model.Joint, a, b []int) bool {
	parts := len(c.Parts)
	for k := range a {
		x, y := a[k], b[k]
		if s[x] != s[y] {
			return s[x] < s[y]
		}
		if s[parts+x] != s[parts+y] {
			return s[parts+x] < s[parts+y]
		}
		if p, q := c.Gone(s, x), c.Gone(s, y); p != q {
			return p < q
		}
		if order := slices.Compare(c.phasesOf(s, x), c.phasesOf(s, y)); order != 0 {
			return order < 0
		}
		if p, q := c.Role(s, x), c.Role(s, y); p != q {
			return p > q
		}
	}
	return false
}
