package coupled

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/dist"
)

// A phaseType stands for a law in a Markov chain: a row of exponential phases, each
// of which is the last with some probability (Cox, "A use of complex
// probabilities in the theory of stochastic processes", Proc. Cambridge Phil.
// Soc. 51, 1955).
type phaseType struct {
	rate  []float64 // of each phase
	more  []float64 // probability that another follows
	exact bool      // this is the law
}

// mostPhases bounds the phases of a law that varies little.
const mostPhases = 10

// newPhaseType gives phases of the same mean, and of the same variance unless it
// is below that of mostPhases equal ones. Erlang laws of up to so many phases
// and hyperexponential ones of two branches are what they are.
//
// With c the coefficient of variation: for c < 1 k-1 or k equal phases, where
// 1/k <= c^2 <= 1/(k-1) (Tijms, Stochastic Models, 1994, app. B); for c > 1 two
// phases of the rates 2/mean and 1/(mean c^2) (Marie, SIGMETRICS 1980).
func newPhaseType(l dist.Law) *phaseType {
	switch l := l.(type) {
	case dist.Hyperexponential:
		if len(l.Branches) == 2 {
			// The faster one, and with some probability the slower one after it: the transform
			// p a/(s+a) + q b/(s+b), a > b, is that of another phase with the probability q (a-b)/a.
			x, y := l.Branches[0], l.Branches[1]
			if x.MeanTime > y.MeanTime {
				x, y = y, x
			}
			return &phaseType{
				rate:  []float64{1 / x.MeanTime, 1 / y.MeanTime},
				more:  []float64{y.P * (y.MeanTime - x.MeanTime) / y.MeanTime, 0},
				exact: true,
			}
		}
	case dist.Erlang:
		if l.Stages <= mostPhases {
			return equalPhases(l.Stages, l.Mean(), 0, true)
		}
	}
	mean := l.Mean()
	square := min(l.Variance()/mean/mean, 1e100) // the variance can be beyond float64, and the square of the mean
	if square > 1 {
		return &phaseType{rate: []float64{2 / mean, 1 / (mean * square)}, more: []float64{1 / (2 * square), 0}}
	}
	k := min(math.Ceil(1/square), mostPhases)
	less := max(0, (k*square-math.Sqrt(max(0, k*(1+square)-k*k*square)))/(1+square))
	return equalPhases(int(k), mean, less, false)
}

// equalPhases are k phases, or k-1 with the probability less.
func equalPhases(k int, mean, less float64, exact bool) *phaseType {
	s := &phaseType{exact: exact}
	for i := range k {
		s.rate, s.more = append(s.rate, (float64(k)-less)/mean), append(s.more, 1)
		switch {
		case i == k-1:
			s.more[i] = 0
		case i == k-2:
			s.more[i] = 1 - less
		}
	}
	return s
}

// phases are what a Chain knows beside a model.Joint: the phases of the clocks
// that run and whose laws are not exponential. A word holds the phase of one;
// 0 is the first, and stands for clocks that do not run too.
type phases struct {
	timings []timing
	words   int
	first   []int // the first word of each owner, and at the end that behind all
	known   map[any]*phaseType
}

// A timing is the law of a clock, with words for what it is the time of.
type timing struct {
	law      dist.Law
	what, of string
	owner    int // a part, or behind the parts a group, or behind the groups a shock
	rank     int // among the clocks of a state of the part
}

func newPhases(c *model.Coupled, clockwork bool) phases {
	p := phases{known: map[any]*phaseType{}}
	add := func(law dist.Law, what, of string, owner, rank int) {
		if law != nil {
			p.timings = append(p.timings, timing{law, what, of, owner, rank})
		}
	}
	for i, part := range c.Parts {
		if clockwork && c.System.Parts[part].Kind == model.PlannedWork {
			continue
		}
		for k, s := range c.System.Parts[part].Automaton.States {
			what := [...]string{model.Up: "failure", model.Stale: "resync", model.Lost: "detection", model.Wrong: "detection", model.Down: "repair"}[s.Condition]
			if k == 0 {
				what = "failure"
			}
			if s.Condition.Hidden() && c.System.Parts[part].Modes[s.Mode].Inspection != nil {
				continue
			}
			if k > 0 && inRound(&c.System.Parts[part], k) {
				what = plannedWork
			}
			for rank, clock := range s.Clocks {
				add(clock.Law, what, c.System.Parts[part].Name, i, rank)
			}
		}
	}
	for k, shock := range c.Shocks {
		s := &c.System.Shocks[shock]
		for _, strike := range s.Strikes {
			add(strike.Every, "time", model.Event{Name: s.Name, Cause: s.Kind()}.String(), len(c.Parts)+len(c.Groups)+k, 0)
		}
	}
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		add(n.Elect, "election", n.Name, len(c.Parts)+g, 0)
		if w := n.Waiting; w != nil {
			last := max(n.K, 1) - 1 // each active member has a clock of its own
			add(w.Detect, "detection", n.Name, len(c.Parts)+g, last)
			add(w.Switch, "switch", n.Name, len(c.Parts)+g, last)
			add(w.Else, "else", n.Name, len(c.Parts)+g, last)
		}
	}
	words := make([]int, len(c.Parts)+len(c.Groups)+len(c.Shocks))
	for _, t := range p.timings {
		if !dist.Memoryless(t.law) {
			words[t.owner] = max(words[t.owner], t.rank+1)
		}
	}
	begin := len(c.Start())
	for _, n := range words {
		p.first = append(p.first, begin+p.words)
		p.words += n
	}
	p.first = append(p.first, begin+p.words)
	return p
}

// phasesOf are the words of a part.
func (c *Chain) phasesOf(s model.Joint, part int) model.Joint {
	return s[c.phases.first[part]:c.phases.first[part+1]]
}

// word is where the phase of a clock is kept.
func (c *Chain) word(clock int) int {
	owner, group, shock := c.Owner(clock)
	switch {
	case group != model.None:
		owner = len(c.Parts) + group
	case shock != model.None:
		owner = len(c.Parts) + len(c.Groups) + shock
	}
	return c.phases.first[owner] + c.Rank(clock)
}

// of gives the phases that stand for a law.
func (p *phases) of(l dist.Law) *phaseType {
	var key any = l
	switch l := l.(type) { // those that are not comparable
	case dist.Empirical:
		key = &l.Samples[0]
	case dist.Hyperexponential:
		key = &l.Branches[0]
	}
	if p.known[key] == nil {
		p.known[key] = newPhaseType(l)
	}
	return p.known[key]
}

// HasPhases says whether some times are not exponential.
func (c *Chain) HasPhases() bool { return c.phases.words > 0 }

// Approximated names the times whose laws are not those of their phases, which have the
// same mean and variance, and says whether lives are among them. For planned work at random times see Coincides.
func (c *Chain) Approximated() (names []string, lives bool) {
	for _, t := range c.phases.timings {
		if dist.Memoryless(t.law) || c.phases.of(t.law).exact || t.what == plannedWork {
			continue
		}
		law := t.law
		if l, shifted := law.(dist.Shifted); shifted {
			law = l.Law
		}
		family := strings.ToLower(strings.TrimPrefix(fmt.Sprintf("%T", law), "dist."))
		if name := fmt.Sprintf("%s %s of %s", family, t.what, t.of); !slices.Contains(names, name) {
			names = append(names, name)
		}
		lives = lives || t.what == "failure" || t.what == "time"
	}
	return names, lives
}

// plannedWork is what the timing of planned work at random times is of.
const plannedWork = "planned work"

// inRound says whether a state of a part is one of planned work at random times.
func inRound(p *model.Part, state int) bool {
	mode := p.Automaton.States[state].Mode
	return mode != model.None && mode < len(p.Modes) && p.Modes[mode].Round != nil
}

// Coincides says whether in a state something has failed while a part is out for planned work at random times, for whose length phases stand.
// The probability of such states goes with the second moment of that length, which for a fixed time is a tenth too large.
func (c *Chain) Coincides(s model.Joint) bool {
	for i, part := range c.Parts {
		if p := &c.System.Parts[part]; s[i] != 0 && inRound(p, int(s[i])) {
			if law := p.Modes[p.Automaton.States[s[i]].Mode].Repair; !dist.Memoryless(law) && !c.phases.of(law).exact {
				return c.Failed(s) > 1
			}
		}
	}
	return false
}
