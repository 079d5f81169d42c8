package model

import (
	"cmp"
	"slices"

	"nines/model/dist"
)

// A Shock strikes several parts at the same moment. Each part has extra failure modes that only the shock triggers; the
// law Every of such a mode has the mean time until the shock strikes the part.
type Shock struct {
	Name    string // the parts, as the file names them
	Common  bool   // a common cause
	Share   Prob   // of a common cause: of each part's failures those that are common to all
	Parts   []int  // each has dynamics; none: it strikes nothing
	Each    Prob   // the probability that it takes down a part that is up, independently of the others
	Strikes []Strike
	Repair  dist.Law // of what a shock that is no common cause has struck; nil: it stays down
	Pos     Pos
}

// A Strike is one way for a shock to come about: a common cause has one for
// each failure mode of the parts.
type Strike struct {
	Every dist.Law // between two of them, whatever state the parts are in
	Modes []int    // of each part of the shock: the mode in which it fails
}

// Kind is what a shock is called as a cause.
func (s *Shock) Kind() string {
	if s.Common {
		return "common_cause"
	}
	return "shock"
}

// memoryless reports whether the time to the next strike does not depend on when
// the last one was.
func (s *Shock) memoryless() bool {
	return !slices.ContainsFunc(s.Strikes, func(k Strike) bool {
		_, exponential := k.Every.(dist.Exponential)
		return !exponential
	})
}

// A strike is a Strike in terms of local indexes.
type strike struct {
	shock int // index of Shocks
	law   dist.Law
	hits  []Hit
}

// A Hit is the possible effect of a strike on a new part, or of a failure on a part's copy of the data.
type Hit struct {
	Part   int  // local index
	Chance Prob // that the part is hit
	to     int  // the state that the part moves to, or the lossBit of the copy
}

func (c *Coupled) indexShocks() {
	c.triggered = make([][]bool, len(c.Parts))
	for i := range c.Parts {
		c.triggered[i] = make([]bool, len(c.automaton(i).States[0].Clocks))
	}
	for k := range c.System.Shocks {
		shock := &c.System.Shocks[k]
		if !slices.ContainsFunc(shock.Parts, func(p int) bool { return c.Local(p) != None }) {
			continue
		}
		c.Shocks = append(c.Shocks, k)
		for _, s := range shock.Strikes {
			c.strikes = append(c.strikes, c.newStrike(shock, s))
		}
	}
}

func (c *Coupled) newStrike(shock *Shock, s Strike) strike {
	k := strike{shock: len(c.Shocks) - 1, law: s.Every}
	for n, part := range shock.Parts {
		if i := c.Local(part); i != None {
			c.triggered[i][s.Modes[n]] = true
			k.hits = append(k.hits, Hit{i, shock.Each, c.automaton(i).States[0].Clocks[s.Modes[n]].To})
		}
	}
	return k
}

// ShockOf returns the shock that has taken down part i, a local index, in s: an index of Shocks, or None.
func (c *Coupled) ShockOf(s Joint, i int) int {
	mode := c.state(s, i).Mode
	if mode == None || len(c.Shocks) == 0 {
		return None
	}
	return slices.Index(c.Shocks, c.System.ShockOf(c.Parts[i], mode))
}

// ShockOf is the shock that takes a part down in that mode, or None.
func (s *System) ShockOf(part, mode int) int {
	for k := range s.Shocks { // by index: a Shock is too large to copy
		if s.Shocks[k].takes(part, mode) {
			return k
		}
	}
	return None
}

// takes reports whether the shock takes a part down in that mode.
func (s *Shock) takes(part, mode int) bool {
	n := slices.Index(s.Parts, part)
	return n >= 0 && slices.ContainsFunc(s.Strikes, func(k Strike) bool { return k.Modes[n] == mode })
}

// StruckBy lists the strikes that can take part i, a local index, down.
func (c *Coupled) StruckBy(i int) []int {
	var by []int
	for k := range c.strikes {
		if slices.ContainsFunc(c.strikes[k].hits, func(h Hit) bool { return h.Part == i }) {
			by = append(by, k)
		}
	}
	return by
}

// Rivals lists the sets of parts, as local indexes, that one strike can hand to a crew at the same moment. Each set is
// in the order in which the crew takes them.
func (c *Coupled) Rivals() [][]int {
	var sets [][]int
	for k := range c.strikes {
		byCrew := map[int][]int{}
		for _, h := range c.strikes[k].hits {
			if crew := c.Ties[h.Part].Crew; crew != None && c.needsCrew(h.Part, h.to) {
				byCrew[crew] = append(byCrew[crew], h.Part)
			}
		}
		for _, crew := range c.Crews {
			if set := byCrew[crew]; len(set) > 1 {
				slices.SortFunc(set, func(i, j int) int { return cmp.Compare(c.Ties[i].Rank, c.Ties[j].Rank) })
				sets = append(sets, set)
			}
		}
	}
	return sets
}

// Hits lists the parts that the clock of a strike may take down in s, and nil for other clocks. A waiting member is
// struck less often in proportion to its speed, a cold one never.
func (c *Coupled) Hits(s Joint, clock int) []Hit {
	k := clock - c.strikeClockNumber(0)
	if k < 0 {
		return nil
	}
	var list []Hit
	for _, h := range c.strikes[k].hits {
		if speed := c.speed(s, h.Part); speed < 1 {
			h.Chance = Prob{P: h.Chance.P * speed, Q: h.Chance.Q + h.Chance.P*(1-speed)}
		}
		if s[h.Part] == 0 && h.Chance.P > 0 {
			list = append(list, h)
		}
	}
	return list
}

// Strike visits each outcome of a strike in s with its probability. The hits of a group are interchangeable, so only
// their number is told apart.
func (c *Coupled) Strike(s Joint, groups [][]Hit, visit func(p float64, next Joint)) {
	eachOutcome(groups, func(p float64, taken []Hit) { visit(p, c.takeDown(s, taken)) })
}

// eachOutcome visits every choice of how many hits of each group come true, with its probability. The list of hits is
// only valid during the call.
func eachOutcome(groups [][]Hit, visit func(p float64, taken []Hit)) {
	var taken []Hit
	var rest func(p float64, groups [][]Hit)
	rest = func(p float64, groups [][]Hit) {
		if len(groups) == 0 {
			visit(p, taken)
			return
		}
		before := len(taken)
		for n, chance := range binomial(len(groups[0]), groups[0][0].Chance) {
			if chance > 0 {
				taken = append(taken[:before], groups[0][:n]...)
				rest(p*chance, groups[1:])
			}
		}
		taken = taken[:before]
	}
	rest(1, groups)
}

// binomial returns the chances that 0 to n of n things happen.
func binomial(n int, p Prob) []float64 {
	chances := make([]float64, n+1)
	chances[0] = 1
	for seen := range n {
		for k := seen + 1; k > 0; k-- {
			chances[k] = chances[k]*p.Q + chances[k-1]*p.P
		}
		chances[0] *= p.Q
	}
	return chances
}

// takeDown returns the state after some parts are hit at once in s. A crew takes them in the order of its list.
func (c *Coupled) takeDown(s Joint, hits []Hit) Joint {
	next := append(Joint(nil), s...)
	hits = slices.SortedStableFunc(slices.Values(hits), func(g, h Hit) int { return cmp.Compare(c.Ties[g.Part].Rank, c.Ties[h.Part].Rank) })
	for _, h := range hits {
		c.move(next, h.Part, h.to)
	}
	if len(hits) > 0 {
		c.react(s, next)
	}
	return next
}

// Draw fires a clock and samples the next state, which the caller may keep. comes must return true with the probability
// that it is given.
func (c *Coupled) Draw(s Joint, clock int, comes func(Prob) bool) (next Joint) {
	next = c.draw(s, clock, comes)
	if c.Risky {
		c.lose(next, sampleHits(c.Risks(s, next), comes))
	}
	return next
}

// sampleHits keeps the hits that come true.
func sampleHits(hits []Hit, comes func(Prob) bool) []Hit {
	return slices.DeleteFunc(hits, func(h Hit) bool { return h.Chance.Q > 0 && !comes(h.Chance) })
}

func (c *Coupled) draw(s Joint, clock int, comes func(Prob) bool) (next Joint) {
	if clock >= c.strikeClockNumber(0) && clock != c.calendarClockNumber() {
		return c.takeDown(s, sampleHits(c.Hits(s, clock), comes))
	}
	type outcome struct {
		p    float64
		next Joint
	}
	var first outcome
	var others []outcome
	c.Fire(s, clock, func(p float64, state Joint) {
		if first.next == nil {
			first = outcome{p, state}
		} else {
			others = append(others, outcome{p, state})
		}
	})
	for i, other := range others {
		left := 0.0
		for _, o := range others[i:] {
			left += o.p
		}
		if all := first.p + left; comes(Prob{P: first.p / all, Q: left / all}) {
			break
		}
		first = other
	}
	return first.next
}

// Without returns the shock without the parts for which out is true.
func (s *Shock) Without(out func(part int) bool) Shock {
	left := *s
	left.Parts = nil
	left.Strikes = slices.Clone(s.Strikes)
	for i := range left.Strikes {
		left.Strikes[i].Modes = nil
	}
	for n, part := range s.Parts {
		if !out(part) {
			left.addPartLike(s, part, n)
		}
	}
	return left
}

// With returns the shock with one more part, which it strikes as it does the part like.
func (s *Shock) With(part, like int) Shock {
	more := s.Without(func(int) bool { return false })
	if n := slices.Index(s.Parts, like); n >= 0 {
		more.addPartLike(s, part, n)
	}
	return more
}

// addPartLike adds a part that is struck in the same modes as the n-th part of from.
func (s *Shock) addPartLike(from *Shock, part, n int) {
	s.Parts = append(s.Parts, part)
	for i := range s.Strikes {
		s.Strikes[i].Modes = append(s.Strikes[i].Modes, from.Strikes[i].Modes[n])
	}
}
