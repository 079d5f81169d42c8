package model

// A Plan is the fewest changes that together reach a target.
type Plan struct {
	Target  Target
	Allowed float64 // unavailability that the target may have
	Before  Value   // unavailability as it is
	After   Value   // with all steps
	Reached bool
	Proven  bool          // no fewer of the changes that are known are enough, as long as each only helps
	Steps   []Step        // the one that saves most first; where the target is out of reach all that help
	Priced  bool          // prices count: it is the least work, then the least money
	Cost    float64       // more a month, with all steps
	Bought  float64       // the unavailability that all changes with a price leave
	Breaks  []string      // requirements that hold, and that all changes that reach the target break
	Left    []Cost        // out of reach: where the rest of the downtime comes from
	Open    []Improvement // changes that are left out, since it is not known what they save
}

// Method is the least certain by which the figures before and after were found.
func (p *Plan) Method() Method {
	if p.Before.Method == Exact || p.After.Method == Simulated {
		return p.After.Method
	}
	return p.Before.Method
}

// A Step is one change of a Plan; what it saves and leaves is with the steps before it.
type Step struct {
	Improvement
	Needed bool    // without it no other changes are enough
	Cost   float64 // more a month; NaN for work, which has no price
}

// PaysFrom is what an hour of downtime must cost for a step to pay, NaN for work.
func (s *Step) PaysFrom() float64 { return s.Cost * Year / Month / (s.Saved / 3600) }

// Edits are those of all steps.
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

// CountsOutages says whether a measure goes by how often there is an outage, however short it is.
func CountsOutages(m Measure) bool { return m == Outages || m == MTTF || m == Reliability }

// Most is what plans go by: the upper bound of a figure where it has one, else its value.
func (v Value) Most() float64 {
	if v.Bounded {
		return v.High
	}
	return v.Value
}
