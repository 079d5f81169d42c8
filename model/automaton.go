package model

import (
	"slices"

	"nines/model/dist"
)

// Condition is the state of a part as its users and repairers see it.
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

// Answers reports whether a part in this condition answers, right or wrong.
func (c Condition) Answers() bool { return c != Lost && c != Down }

// Hidden reports whether it is a failure that nobody has noticed.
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

// An Automaton is the behaviour of a part: a semi-Markov process that starts new in state 0. All clocks of a state
// start when it is entered, and the first to fire decides the next state; on a tie, the earlier in the list. Clocks
// lead to a later state or back to state 0.
type Automaton struct {
	States []State
}

// A State of an Automaton. Without clocks it is never left.
type State struct {
	Condition Condition
	Mode      int // the failure mode that led here, None in state 0
	Clocks    []Clock
}

// Laws returns the laws of the state's clocks.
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
	Shift *Shift // the working hours of a repair, which then ends at Shift.End; usually nil

	// Copied from the Mode, for the clock of a failure.
	Starts  Prob // see Mode.Starts; zero unless it is a failure on demand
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
		a.States = append(a.States, failureStates(&modes[i], i, first)...)
	}
	return a
}

// failureStates lists the states from a failure in mode m to the recovery. The first of them gets the index first.
func failureStates(m *Mode, index, first int) []State {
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
	case m.Starts != nil: // the standby resets this state; the clock never runs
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

// Repairable reports whether every state can be left, so that the part is up
// again and again.
func (a *Automaton) Repairable() bool {
	for i := range a.States {
		if len(a.States[i].Clocks) == 0 && len(a.States) > 1 {
			return false
		}
	}
	return true
}

// Renews reports whether some state leads back to state 0, so that the part can become new again.
func (a *Automaton) Renews() bool {
	return slices.ContainsFunc(a.States, func(s State) bool {
		return slices.ContainsFunc(s.Clocks, func(c Clock) bool { return c.To == 0 })
	})
}

// Effective returns the condition of each part as its users see it, and reuses dst. The first of these rules applies:
//
//   - The part is lost if its Place or a domain among its Causes is lost.
//   - It is down if its Place or one of its Causes is down.
//   - It has its own condition.
func (s *System) Effective(own, dst []Condition) []Condition {
	dst = append(dst[:0], own...)
	for i := range s.Parts {
		dst[i] = s.effective(own, i)
	}
	return dst
}

func (s *System) effective(own []Condition, part int) Condition {
	var around Surroundings
	if place := s.Parts[part].Place; place != None {
		around.Add(Domain, s.effective(own, place))
	}
	for _, cause := range s.Parts[part].Causes {
		around.Add(s.Parts[cause].Kind, s.effective(own, cause))
	}
	return around.Apply(own[part])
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
	Does    string    // the failure as a verb, for stories
	About   string    // what callers see during the failure, for the language reference
}{
	FailStop:      {"stop", Down, false, "stops", "Does not respond"},
	FailSilent:    {"silent", Lost, false, "fails unnoticed", "Looks healthy, but does not respond"},
	FailRestart:   {"restart", Down, true, "crashes", "Does not respond until it has restarted"},
	FailByzantine: {"byzantine", Wrong, false, "answers wrongly, unnoticed", "Responds wrongly until detected, then stops"},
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

// Hidden reports whether the failure is unnoticed at first.
func (k ModeKind) Hidden() bool { return ModeKinds[k].First != Down }

// NeedsRepairer reports whether a failure in this mode occupies a repairer.
func (m *Mode) NeedsRepairer() bool {
	return m.Repair != nil && !ModeKinds[m.Kind].Returns && m.Round == nil
}

// A Mode is one failure mode of a part. The clocks Every of all modes start when the part is new and run only while it
// is up; the first to fire decides.
type Mode struct {
	Name   string // what the file calls it, "" for nothing
	Kind   ModeKind
	Every  dist.Law
	Detect dist.Law // of a hidden failure: the time until it is noticed; with an Inspection, the time from a random moment to the next one
	By     string   // the Detector that notices it, "" for none

	Inspection *Inspection // notices a hidden failure; nil: it is noticed after Detect
	Repair     dist.Law    // starts when the failure is noticed; nil: it stays down for good
	Shift      *Shift      // the working hours of the repair; nil: at any time
	Resync     dist.Law    // after a restart it answers with stale state for so long; nil: not at all
	Loses      Prob        // the probability that the failure destroys the part's copy of the data
	Round      *Round      // not nil if the mode is planned work at random times rather than a failure
	Pos        Pos

	// For members of a standby only; Coupled implements them.
	Starts  *Prob // see NewStart
	Running bool  // the clock Every runs only while the part is active
}

// NewStart returns the failure on demand of a standby member, which starts with the given probability each time it is
// to take over. A member that fails to start is repaired; if repair is nil it is tried again after another member has
// been active. The mode's time to failure is too long to matter.
func NewStart(starts Prob, repair dist.Law) Mode {
	return Mode{Name: "start", Every: dist.Exponential{MeanTime: 1e40}, Repair: repair, Starts: &starts, Loses: ProbOf(0)}
}

// Start returns the index of the part's failure on demand, or None.
func (p *Part) Start() int {
	return slices.IndexFunc(p.Modes, func(m Mode) bool { return m.Starts != nil })
}

// A Round holds the rules of planned work that takes parts out one after the other at random times. Parts whose modes
// point to the same Round form one list.
type Round struct {
	Together  int  // how many parts are out at a time
	Anyway    bool // a part is taken out even while another of the list is known to be down
	Announced bool
}
