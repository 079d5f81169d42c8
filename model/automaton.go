package model

import (
	"slices"

	"nines/model/dist"
)

// Condition is what is visible of a part, to its users and to those who
// repair it.
type Condition uint8

const (
	Up    Condition = iota
	Stale           // restarted, answers, its state is out of date
	Lost            // failed, not noticed
	Wrong           // answers wrongly, not noticed
	Down            // failed, noticed
)

var conditionNames = [...]string{"up", "stale", "lost", "wrong", "down"}

func (c Condition) String() string { return conditionNames[c] }

// Answers says whether a part in this condition answers, right or wrong.
func (c Condition) Answers() bool { return c != Lost && c != Down }

// Hidden says whether it is a failure that nobody has noticed.
func (c Condition) Hidden() bool { return c == Lost || c == Wrong }

// Outcome of a request that meets a part in this condition.
func (c Condition) Outcome() Outcome {
	switch c {
	case Up, Stale:
		return OK
	case Wrong:
		return WrongAnswer
	}
	return NoAnswer
}

// An Automaton is the behaviour of a part: a semi-Markov process that starts
// in state 0, as new. All clocks of a state start when it is entered and the
// first that rings decides where to go, the earlier in the list on a tie.
// Clocks lead to a later state or back to state 0.
type Automaton struct {
	States []State
}

// A State of an Automaton. Without clocks it is never left.
type State struct {
	Condition Condition
	Mode      int // the failure mode that led here, None in state 0
	Clocks    []Clock
}

// Laws of the clocks.
func (s *State) Laws() []dist.Law {
	all := make([]dist.Law, len(s.Clocks))
	for i, c := range s.Clocks {
		all[i] = c.Law
	}
	return all
}

// A Clock runs while its state lasts.
type Clock struct {
	Law   dist.Law
	To    int
	Shift *Shift // of a repair: it rings at Shift.End of when it starts and what is drawn from Law; nil for most

	// Of a failure, as its Mode says.
	Starts  Prob // zero: it is one in time
	Running bool
}

// NewAutomaton unrolls failure modes into states: up, then for each mode what
// follows its failure: unnoticed (lost or wrong), down, stale.
func NewAutomaton(modes []Mode) Automaton {
	a := Automaton{States: []State{{Condition: Up, Mode: None}}}
	for i := range modes {
		first := len(a.States)
		clock := Clock{Law: modes[i].Every, To: first, Running: modes[i].Running}
		if modes[i].Starts != nil {
			clock.Starts = *modes[i].Starts
		}
		a.States[0].Clocks = append(a.States[0].Clocks, clock)
		a.States = append(a.States, failure(&modes[i], i, first)...)
	}
	return a
}

// failure lists the states from the failure of mode m to the recovery, the
// first of which has the index first.
func failure(m *Mode, index, first int) []State {
	var states []State
	next := func(c Condition, law dist.Law) {
		s := State{Condition: c, Mode: index}
		if law != nil {
			s.Clocks = []Clock{{Law: law, To: first + len(states) + 1}}
		}
		states = append(states, s)
	}
	if m.Kind.Hidden() && m.Detect.Mean() > 0 {
		next(ModeKinds[m.Kind].First, m.Detect)
	}
	switch {
	case m.Repair != nil:
		next(Down, m.Repair)
	case m.Starts != nil: // its standby puts it back, and not this clock
		next(Down, dist.Exponential{MeanTime: 1})
	default:
		next(Down, nil)
		return states
	}
	states[len(states)-1].Clocks[0].Shift = m.Shift
	if m.Resync != nil {
		next(Stale, m.Resync)
	}
	states[len(states)-1].Clocks[0].To = 0
	return states
}

// StaticAutomaton has the two states of a part without dynamics.
func StaticAutomaton() Automaton {
	return Automaton{States: []State{{Condition: Up, Mode: None}, {Condition: Down, Mode: None}}}
}

// Repairable says whether every state can be left, so that the part is up
// again and again.
func (a *Automaton) Repairable() bool {
	for i := range a.States {
		if len(a.States[i].Clocks) == 0 && len(a.States) > 1 {
			return false
		}
	}
	return true
}

// Effective gives the condition of each part as its users see it: while its
// domain is down or lost, so is what is inside, domains within domains too; and
// while one of its causes is down, so is the part. The domain's word goes first,
// the part's own last. dst is reused.
func (s *System) Effective(own, dst []Condition) []Condition {
	dst = append(dst[:0], own...)
	for i := range s.Parts {
		dst[i] = s.effective(own, i)
	}
	return dst
}

func (s *System) effective(own []Condition, part int) Condition {
	if place := s.Parts[part].Place; place != None {
		if c := s.effective(own, place); c == Down || c == Lost {
			return c
		}
	}
	for _, cause := range s.Parts[part].Causes {
		if s.effective(own, cause) == Down {
			return Down
		}
	}
	return own[part]
}

// ModeKind is a way to fail, an index of ModeKinds.
type ModeKind uint8

const (
	FailStop ModeKind = iota
	FailSilent
	FailRestart
	FailByzantine
)

// ModeKinds is the table of the ways to fail. The grammar, the loader, the writer,
// the reference of the language and the engines go by it: to add one, add its row.
var ModeKinds = [...]struct {
	Name    string
	First   Condition // right after the failure; Down: it is known at once, else after Mode.Detect
	Returns bool      // it comes back without a repairer, then perhaps stale for Mode.Resync
	Does    string    // what a part does that fails so
	About   string    // what its users get, in the reference of the language
}{
	FailStop:      {"stop", Down, false, "stops", "no answer"},
	FailSilent:    {"silent", Lost, false, "fails unnoticed", "no answer, looks alive"},
	FailRestart:   {"restart", Down, true, "crashes", "no answer, comes back by itself"},
	FailByzantine: {"byzantine", Wrong, false, "answers wrongly, unnoticed", "answers wrongly until noticed, then no answer"},
}

func (k ModeKind) String() string { return ModeKinds[k].Name }

// ModeNames lists the names of the ways to fail.
func ModeNames() []string {
	var names []string
	for _, k := range ModeKinds {
		names = append(names, k.Name)
	}
	return names
}

// Hidden says whether the failure is unnoticed at first.
func (k ModeKind) Hidden() bool { return ModeKinds[k].First != Down }

// NeedsRepairer says whether somebody has to repair what fails so.
func (m *Mode) NeedsRepairer() bool {
	return m.Repair != nil && !ModeKinds[m.Kind].Returns && m.Round == nil
}

// A Mode is one failure mode of a part. All clocks Every of a part start when
// it is as new and run only while it is up; the first that rings decides.
type Mode struct {
	Name   string // what the file calls it, "" for nothing
	Kind   ModeKind
	Every  dist.Law
	Detect dist.Law // of a hidden failure: until it is noticed; with an Inspection, how long that takes from a random moment
	By     string   // the Detector that notices it, "" for none

	Inspection *Inspection // notices a hidden failure; nil: it is noticed after Detect
	Repair     dist.Law    // from the notice; nil: it stays down for good
	Shift      *Shift      // when it is repaired; nil: at any time
	Resync     dist.Law    // of one that returns: it answers with stale state for so long; nil: not at all
	Loses      Prob        // P that the copy of data it holds is gone
	Round      *Round      // this is planned work, which begins at random times; nil: it is not
	Pos        Pos

	// Only members of a standby have these, and Coupled alone needs to know of them.
	Starts  *Prob // see NewStart
	Running bool  // its clock Every stands still while the part waits
}

// NewStart is the mode of a member of a standby that starts with some probability each time that it is to take over. One that has not
// is repaired; without a law for that it is tried again once another member has been active. Its time to failure is beyond all that matters.
func NewStart(starts Prob, repair dist.Law) Mode {
	return Mode{Name: "start", Every: dist.Exponential{MeanTime: 1e40}, Repair: repair, Starts: &starts, Loses: ProbOf(0)}
}

// Start is the mode in which a part does not start, None if it has none.
func (p *Part) Start() int {
	return slices.IndexFunc(p.Modes, func(m Mode) bool { return m.Starts != nil })
}

// A Round is what planned work has to heed that takes out one part after the other at random times.
// All parts that have it in a mode are of one list.
type Round struct {
	Together  int  // how many are out at a time
	Anyway    bool // also while another of the list is known to be down
	Announced bool
}
