package model

// A Plan is the smallest set of changes with which a service or system (Target) meets an availability goal.
type Plan struct {
	Target  Target
	Allowed float64       // the highest unavailability that meets the goal
	Before  Value         // the unavailability without changes
	After   Value         // the unavailability with all steps
	Reached bool          // the steps meet the goal
	Proven  bool          // the search ruled out any better mix of the known changes, assuming that none does harm
	Steps   []Step        // by their kind, and then by saving; if the goal is out of reach, all that help
	Priced  bool          // prices are known; the plan has the fewest unpriced changes, and then the lowest cost
	Cost    float64       // the added cost per month of all steps
	Bought  float64       // the unavailability if all changes with a price were made, apart from second vendors
	Breaks  []string      // the requirements that are met now, but that reaching the goal would break
	Left    []Cost        // the causes of the remaining downtime, if the goal is out of reach
	Open    []Improvement // changes that were left out because their effect could not be calculated

	// Undecided says why the goal is not Reached although After meets it, such as a missing repair time. Help is a
	// sentence that says what to add to the model.
	Undecided, Help string

	// Obstacles lists the met requirements, such as a cost limit, that the first choice of the search would break.
	Obstacles []string

	// StillMissed lists the requirements that no plan aims for, and that the model misses with all steps.
	StillMissed []string

	// MayStillMiss lists other such requirements, which are missed without the steps and have no verdict with them.
	MayStillMiss []string

	// AlsoMet lists the requirements that no plan aims for, and that the steps turn from missed to met.
	AlsoMet []string

	// Softenable lists the dependencies that would save much downtime if they were made optional or their outages were
	// tolerated. The plan was not allowed to make these changes.
	Softenable []string

	// VendorsLast means that the plan has as few changes of the kind VendorChange as possible, although more of them
	// might make it shorter. If it needs any, WithoutVendor is the best result of the other changes: the unavailability,
	// the share of good windows for a plan with Windows, or the outages per second for a plan with a Goal.
	VendorsLast   bool
	WithoutVendor *Value

	// SkippedVendors lists the dependencies for which a second vendor is likely to make the plan shorter.
	SkippedVendors []string

	Windows *WindowGoal // the goal besides Allowed, which may then be 1; nil if only the average counts

	// Goal is a requirement on the outages, the MTTF or the reliability that the plan aims for, or nil. Allowed is then
	// 1, each step has that measure in its Value, and Left has the shares of the outages that each cause starts.
	Goal *WindowGoal

	// WindowMiss is the simulated share of windows that would exceed Allowed with all steps. It is nil if it is not
	// known, and in a plan with Windows.
	WindowMiss *Value

	Partial bool // the search was interrupted, and Steps are those found until then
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
	Needed bool    // without this change, no mix of the others meets the goal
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
