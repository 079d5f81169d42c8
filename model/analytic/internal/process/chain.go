package process

import (
	"slices"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/value"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A Chain is the Markov chain of a process, with the meaning of its states. Processes that behave alike share one.
type Chain struct {
	*markov.Chain
	Values []int    // by state: the value of the process
	Levels []int    // by state: how many parts are not fully operational, or bad deploys live
	Phases []string // names of the laws that are approximated by phases
	Ageing bool     // Phases includes a time to failure; phases misjudge how rarely a young part fails
	Phased bool     // some laws are not exponential
	Single bool     // the chain is that of one part
	Dates  *Dates   // nil: nothing happens at fixed times

	Changes  []renewal.Move // the possible changes of value
	Repaired bool           // some transition lowers the level
	Fastest  float64        // the highest rate at which a state is left

	repairs      *Repairs // the result of Repairs, if repairsKnown
	repairsKnown bool
}

// Dates are the fixed times of each period at which a chain jumps to other states.
type Dates struct {
	Period float64
	Shifts []markov.Shift
	Until  func(end float64) []float64 // lists all dates up to end
	Works  []model.Maintenance         // the planned work and inspections that cause the jumps
	Still  bool                        // the jumps leave the initial state unchanged, as inspections do
}

// newChain wraps a coupled chain, where value gives the value of the process in each state.
func newChain(chain *coupled.Chain, value func(state int) int) *Chain {
	c := &Chain{Chain: chain.Chain, Phased: chain.HasPhases()}
	c.Phases, c.Ageing = chain.Approximated()
	for i := range chain.States {
		failed := lists.Sum(chain.State(i)[:len(chain.Parts)], func(state uint16) int { return min(int(state), 1) })
		c.Values, c.Levels = append(c.Values, value(i)), append(c.Levels, failed)
	}
	if i := chain.Truncated(); i != model.None {
		c.Levels[i] = chain.MaxFailed + 1
	}
	return c.summarised()
}

// summarised sets Changes, Repaired and Fastest from the transitions of c, and returns c.
func (c *Chain) summarised() *Chain {
	c.Changes, c.Fastest = c.Moves(func(int, int) bool { return true }), Fastest(c.Chain)
	for t := range c.All() {
		c.Repaired = c.Repaired || c.Levels[t.To] < c.Levels[t.From]
	}
	return c
}

// Repairs bounds how long a process takes to become fully operational again. Every transition that is no failure (see
// Chain.Fails) counts as a repair.
type Repairs struct {
	Operational []int                   // states of level 0 that only failures lead out of
	Failing     float64                 // the highest rate of failures in any state
	Times       []float64               // by state: a bound on the mean time to an operational state if nothing else fails
	After       func(t float64) float64 // a lower bound on the probability of being operational after t, from any state
}

// MostStates limits the size of the chains that are solved from every starting state.
const MostStates = 64

// Repairs returns the bounds on the repair times of c, computing them on first use. It returns nil if c has more than MostStates states or
// can stay failed for ever.
func (c *Chain) Repairs(opts markov.Options) (_ *Repairs, err error) {
	if !c.repairsKnown {
		c.repairs, err = c.findRepairs(opts)
		c.repairsKnown = err == nil
	}
	return c.repairs, err
}

func (c *Chain) findRepairs(opts markov.Options) (*Repairs, error) {
	if c.Len() > MostStates {
		return nil, nil
	}
	failing, operational := make([]float64, c.Len()), slices.Repeat(markov.Set{true}, c.Len())
	for t := range c.All() {
		if c.Fails(t.From, t.To) {
			failing[t.From] += t.Rate
		} else {
			operational[t.From] = false
		}
	}
	r := &Repairs{Failing: slices.Max(failing), Operational: lists.Where(c.Len(), func(i int) bool { return operational[i] })}
	if slices.ContainsFunc(r.Operational, func(i int) bool { return c.Levels[i] > 0 }) {
		return nil, nil
	}
	for i := range c.Len() {
		s, err := c.Only([]int{i}, func(from, to int) bool { return !c.Fails(from, to) }, opts)
		if err != nil {
			return nil, err
		}
		p, err := s.Passage(nil, s.Where(func(i int) bool { return operational[i] }), opts)
		if err != nil {
			return nil, err
		}
		r.Times = append(r.Times, p.Mean)
	}
	r.After = memo.Func(func(t float64) float64 {
		from, err := c.FromEach(operational, t, opts)
		if err != nil {
			return 0
		}
		return min(1, slices.Min(from))
	})
	return r, nil
}

// Fails reports whether a transition is a failure, or the next phase of a time to failure.
func (c *Chain) Fails(from, to int) bool {
	return c.Levels[to] > c.Levels[from] || c.Single && c.Levels[from] == 0 && c.Levels[to] == 0
}

// Moves lists the distinct changes of value that the transitions of c make. It considers only transitions for which some(from, to) is true.
func (c *Chain) Moves(some func(from, to int) bool) []renewal.Move {
	var moves value.Sums[renewal.Move]
	for t := range c.All() {
		if m := (renewal.Move{From: c.Values[t.From], To: c.Values[t.To]}); m.From != m.To && some(t.From, t.To) {
			moves.Add(m, 0)
		}
	}
	return moves.Keys
}

// Leaving returns the constant rate at which the process leaves value 0, or 0 if that rate is not constant.
func (c *Chain) Leaving() float64 {
	if c.Chain == nil || c.Dates != nil && !c.Dates.Still {
		return 0
	}
	for j := range c.From(0) {
		if c.Values[j] == c.Values[0] {
			return 0
		}
	}
	return c.ExitRate(0)
}
