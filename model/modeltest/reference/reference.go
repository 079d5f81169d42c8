// Package reference is a naive interpreter of a system over time, by which tests judge the engines.
//
// It lists every state that a system with exponential laws can get into, without lumping and without decision diagrams,
// and solves the Markov chain by textbook methods. What a target answers in one state is left to model.Evaluation. How
// the state changes is written down here a second time, following docs/language: nothing of model.Coupled,
// model.Automaton, model/markov or model/analytic is used.
package reference

import (
	"errors"
	"fmt"
	"slices"

	"nines/model"
	"nines/model/dist"
	"nines/model/internal/fields"
)

var (
	// ErrUnsupported says that the interpreter has no rule for something in a system, or that a measure has no meaning for it.
	ErrUnsupported = errors.New("the reference interpreter does not support this")
	// ErrTooLarge says that a system has too many states.
	ErrTooLarge = errors.New("too many states for the reference interpreter")
)

// An Interpreter explores the states of one system as far as questions need them.
type Interpreter struct {
	MaxStates int // 50,000 at first

	sys       *model.System
	structure *model.Structure
	slots     []int // the node of each slot
	copies    []int // the parts that hold data
	starts    []start
	known     map[state]*State
	all       []*State             // with their long-run probabilities
	moments   map[float64][]moment // by time
}

// A start is a state at time 0. There is one for each way to draw the parts that are known by a probability alone.
type start struct {
	state       state
	probability float64
}

// A State is a state of the whole system.
type State struct {
	model.Snapshot
	*model.Evaluation
	Probability float64      // in the long run, once States has been called
	Next        []Transition // likewise

	state    state
	explored bool
}

// A Transition leads to another state at a rate per second.
type Transition struct {
	To   *State
	Rate float64

	takeovers [maxSlots]bool
}

// Mode is the way in which a part has failed, if it is not up.
func (s *State) Mode(part int) int { return int(s.state.parts[part].mode) }

// New returns an interpreter of sys, or ErrUnsupported.
func New(sys *model.System) (*Interpreter, error) {
	in := &Interpreter{MaxStates: 50_000, sys: sys, structure: model.NewStructure(sys), known: map[state]*State{}, moments: map[float64][]moment{}}
	for node, n := range sys.Nodes {
		switch {
		case n.Waiting != nil:
			in.slots = append(in.slots, slices.Repeat([]int{node}, max(n.K, 1))...)
		case n.Elect != nil:
			in.slots = append(in.slots, node)
		}
	}
	for _, store := range sys.Stores {
		in.copies = append(in.copies, store.Parts...)
	}
	if what := in.unsupported(); what != "" {
		return nil, fmt.Errorf("%w: %s", ErrUnsupported, what)
	}
	if len(sys.Parts) > maxParts || len(sys.Deploys) > maxDeploys || len(in.slots) > maxSlots || len(in.copies) > maxCopies {
		return nil, ErrTooLarge
	}
	var allNew state
	for k := range in.slots {
		allNew.slots[k].member = uint8(in.firstMember(k))
	}
	in.starts = []start{{allNew, 1}}
	for i, p := range sys.Parts {
		if p.Static != nil && in.standbysOf(i) == nil {
			var drawn []start
			for _, s := range in.starts {
				drawn = append(drawn, start{s.state, s.probability * p.Static.P})
				s.state.parts[i].condition = model.Down
				drawn = append(drawn, start{s.state, s.probability * p.Static.Q})
			}
			if in.starts = drawn; len(drawn) > in.MaxStates {
				return nil, ErrTooLarge
			}
		}
	}
	return in, nil
}

// unsupported names something in the system that there is no rule for.
func (in *Interpreter) unsupported() string {
	if field := fields.Unknown(in.sys); field != "" {
		return "the field " + field
	}
	if in.sys.Maintenances != nil || !in.sys.Timeless() {
		return "maintenance, hours or the length of outages"
	}
	if in.sys.Behaviour != nil {
		return "the data view of a store"
	}
	var laws []dist.Law
	for i, p := range in.sys.Parts {
		for _, m := range p.Modes {
			if m.By != "" && in.standbysOf(i) != nil {
				return "the detector of " + p.Name + ", whose false positives cause failovers"
			}
			if m.Inspection != nil || m.Shift != nil || m.Round != nil || m.Starts != nil {
				return "the failures of " + p.Name
			}
			laws = append(laws, m.Every, m.Detect, m.Repair, m.Resync)
		}
	}
	for _, shock := range in.sys.Shocks {
		for _, strike := range shock.Strikes {
			laws = append(laws, strike.Every)
		}
	}
	for _, n := range in.sys.Nodes {
		if n.Kind == model.Tolerant || n.Elect != nil && n.Over != nil {
			return "a tolerated outage, or an election over a network"
		}
		laws = append(laws, n.Elect)
		if w := n.Waiting; w != nil {
			if w.Succeeds.Q > 0 && w.Else == nil || slices.ContainsFunc(n.Children, func(c int) bool { return in.sys.Nodes[c].Kind != model.Leaf }) {
				return "the standby " + n.Name
			}
			laws = append(laws, w.Detect, w.Switch, w.Else)
		}
	}
	for _, law := range laws {
		if !exponential(law) && mean(law) > 0 {
			return fmt.Sprintf("the law %T", law)
		}
	}
	return ""
}

func exponential(law dist.Law) bool {
	_, is := law.(dist.Exponential)
	return is
}

// mean is 0 of what is left out.
func mean(law dist.Law) float64 {
	if law == nil {
		return 0
	}
	return law.Mean()
}

// lookUp returns the one State for s.
func (in *Interpreter) lookUp(s state) *State {
	if in.known[s] == nil {
		snapshot := in.snapshot(&s)
		in.known[s] = &State{Snapshot: snapshot, Evaluation: in.structure.Evaluate(snapshot), state: s}
	}
	return in.known[s]
}

// transitions lists what can happen next.
func (in *Interpreter) transitions(from *State) []Transition {
	if !from.explored {
		from.explored = true
		in.events(from.state, func(s state, rate float64) {
			in.settle(s, rate, func(s state, rate float64) {
				takeovers := s.takeovers
				s.takeovers = [maxSlots]bool{}
				from.Next = append(from.Next, Transition{in.lookUp(s), rate, takeovers})
			})
		})
	}
	return from.Next
}

// explore returns the states that can be reached from a start, and their chain. All states at which ends is true are one, the
// last of the chain, which is never left.
func (in *Interpreter) explore(from start, ends func(*State) bool) ([]*State, chain, error) {
	const end = -1
	var states []*State
	index := map[*State]int{}
	number := func(s *State) int {
		if _, seen := index[s]; !seen {
			if index[s] = end; !ends(s) {
				index[s], states = len(states), append(states, s)
			}
		}
		return index[s]
	}
	number(in.lookUp(from.state))
	for i := 0; i < len(states); i++ {
		for _, t := range in.transitions(states[i]) {
			number(t.To)
		}
		if len(states) > in.MaxStates {
			return nil, nil, ErrTooLarge
		}
	}
	c := make(chain, len(states)+1)
	for i, s := range states {
		for _, t := range s.Next {
			if j := index[t.To]; j == end {
				c[i] = append(c[i], edge{len(states), t.Rate})
			} else if j != i {
				c[i] = append(c[i], edge{j, t.Rate})
			}
		}
	}
	return states, c, nil
}

func never(*State) bool { return false }

// States returns all states with their long-run probabilities; in the first all is up. Everything that fails must be repaired.
func (in *Interpreter) States() ([]*State, error) {
	if in.all != nil {
		return in.all, nil
	}
	var all []*State
	for _, from := range in.starts {
		states, c, err := in.explore(from, never)
		if err != nil {
			return nil, err
		}
		p, err := c[:len(states)].stationary()
		if err != nil {
			return nil, err
		}
		for i, s := range states {
			s.Probability = from.probability * p[i]
		}
		all = append(all, states...)
	}
	in.all = all
	return all, nil
}
