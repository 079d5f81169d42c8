package model

// A Plan is the fewest changes that together reach a target.
type Plan struct {
	Target  Target
	Allowed float64 // unavailability that the target may have
	Before  Value   // the unavailability without changes
	After   Value   // with all steps
	Reached bool
	Proven  bool          // no fewer of the changes that are known are enough, as long as each only helps
	Steps   []Step        // the largest saving first; if the target is out of reach, all steps that help
	Priced  bool          // the plan minimises work first and then money
	Cost    float64       // the added cost a month of all steps
	Bought  float64       // the unavailability that all changes with a price leave
	Breaks  []string      // requirements that hold now, but that every plan which reaches the target breaks
	Left    []Cost        // out of reach: where the rest of the downtime comes from
	Open    []Improvement // changes that were left out because their effect is unknown
}

// Method returns the less certain of the methods of Before and After.
func (p *Plan) Method() Method {
	if p.Before.Method == Exact || p.After.Method == Simulated {
		return p.After.Method
	}
	return p.Before.Method
}

// A Step is one change of a Plan. Its figures include the steps before it.
type Step struct {
	Improvement
	Needed bool    // without it no other changes are enough
	Cost   float64 // more a month; NaN for work, which has no price
}

// PaysFrom is what an hour of downtime must cost for a step to pay, NaN for work.
func (s *Step) PaysFrom() float64 { return s.Cost * Year / Month / (s.Saved / 3600) }

// Edits returns the edits of all steps, each once.
func (p *Plan) Edits() []Edit {
	var all []Edit
	seen := map[Edit]bool{}
	for _, s := range p.Steps {
		for _, e := range s.Edits {
			if !seen[e] {
				all, seen[e] = append(all, e), true
			}
		}
	}
	return all
}

// CountsOutages reports whether a measure depends on how often outages occur, however short they are.
func CountsOutages(m Measure) bool { return m == Outages || m == MTTF || m == Reliability }

// Most returns the upper bound of a figure if it has one, and otherwise its value. Plans are based on it.
func (v Value) Most() float64 {
	if v.Bounded {
		return v.High
	}
	return v.Value
}
