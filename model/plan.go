package model

import "cmp"

// A Plan is a small set of changes with which a service or system (Target) meets an availability goal.
type Plan struct {
	Target  Target
	Allowed float64  // the highest unavailability that meets the goal
	Before  Value    // the unavailability without changes
	After   Value    // the unavailability with all steps
	Reached bool     // the steps meet the goal
	Proven  bool     // no better plan exists, which is known only if the goal is met without changes
	Steps   []Step   // the least effort first; if they do not reach the goal, those that come closest
	Priced  bool     // prices are known, and so each step has a Cost
	Cost    float64  // the added cost per month of all steps
	Breaks  []string // the Obstacles, if the goal is not reached
	Left    []Cost   // the causes of the remaining downtime, if the goal is not reached

	// Undecided says why the goal is not Reached although After meets it, such as a missing repair time. Help is a
	// sentence that says what to add to the model.
	Undecided, Help string

	// Obstacles lists the requirements, such as a cost limit, that another plan would break in order to meet one more.
	Obstacles []string

	// StillMissed lists the requirements that no plan aims for, and that the model misses with all steps.
	StillMissed []string

	// Softenable lists the dependencies that would save much downtime if they were made optional or their outages were
	// tolerated. The plan was not allowed to make these changes.
	Softenable []string

	Windows *WindowGoal // the goal besides Allowed, which may then be 1; nil if only the average counts

	// Goal is a requirement on the outages, the MTTF or the reliability that the plan aims for, or nil. Allowed is then
	// 1, each step has that measure in its Value, and Left has the shares of the outages that each cause starts.
	Goal *WindowGoal

	// WindowMiss is the simulated share of windows that would exceed Allowed with all steps. It is nil if it is not
	// known, and in a plan with Windows.
	WindowMiss *Value

	Partial bool // the search was stopped early, and Steps are those found until then
}

// A WindowGoal is a requirement that a Plan aims for besides the average downtime, such as a share of good windows.
type WindowGoal struct {
	Requirement   *Requirement
	Before, After Value // its measure without changes, and with all steps
}

// Method returns how the plan's unavailabilities, p.Before and p.After, were calculated. If their methods differ, it
// returns the less certain one. Exact is the most certain, and Simulated the least.
func (p *Plan) Method() Method {
	switch {
	case p.After.Method == Simulated:
		return Simulated
	case p.Before.Method == Exact:
		return p.After.Method
	}
	return p.Before.Method
}

// A Step is one change of a Plan. Its results include the steps before it.
type Step struct {
	Improvement
	Needed bool    // without this change, no mix of the others that were tried meets the goal
	Cost   float64 // the added cost per month; NaN if the change has no price
}

// PaysFrom returns the cost of an hour of downtime above which a step pays off. It is NaN if the step has no price.
func (s *Step) PaysFrom() float64 {
	costPerYear := s.Cost * Year / Month
	hoursSavedPerYear := s.Saved / 3600 // Saved is in seconds per year
	return costPerYear / hoursSavedPerYear
}

// Edits returns the edits of all steps, each once.
func (p *Plan) Edits() []Edit {
	var all []Edit
	seen := map[Edit]bool{}
	for _, s := range p.Steps {
		for _, e := range s.Edits {
			if !seen[e] {
				all = append(all, e)
				seen[e] = true
			}
		}
	}
	return all
}

// CountsOutages reports whether m is Outages, MTTF or Reliability. These measures depend on how often outages occur,
// however short they are.
func CountsOutages(m Measure) bool { return m == Outages || m == MTTF || m == Reliability }

// Most returns the upper bound of v if it has one, and otherwise its value. A Plan is based on this pessimistic number.
func (v Value) Most() float64 { return v.Bounds().High }

// A Move is a change of one number in the source of a model.
type Move struct {
	What               string   // such as "switch time of"
	Owners             []string // the declarations that have the number; nil means all services
	Mode               string   // the label of their failure mode that has it, or ""
	From, To           string   // as a model writes them
	FromWords, ToWords string
	Raises             bool

	IsGoal     bool // it names a result, and not a thing to do
	LowersRate bool // of failures
}

// Noun returns a phrase such as "the switch time of db".
func (m *Move) Noun() string {
	noun := "the " + m.What + " " + cmp.Or(listFirst(m.Owners), "all services")
	if m.Mode != "" {
		noun += " (" + m.Mode + ")"
	}
	return noun
}

// String describes the move as an instruction, as in "cut the switch time of db from 2 min to 30 s".
func (m *Move) String() string {
	verb := "cut "
	if m.Raises {
		verb = "raise "
	}
	return verb + m.Noun() + " from " + m.FromWords + " to " + m.ToWords
}
