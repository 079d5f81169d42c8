package sweeps

import (
	"errors"
	"slices"

	"nines/cmd/internal/output/report"
	"nines/model"
)

// Validate returns an error if a sweep that was read from JSON lacks its measures, values or points, or has an invalid
// result.
func (s *Sweep) Validate() error {
	if s.Measures == nil {
		return errors.New("an older version of nines wrote this sweep, and did not save its measures")
	}
	for _, v := range s.Varied {
		if len(v.Written) != len(v.Values) { // each value of a varied param needs its text
			return errors.New("the values of " + v.Name + " are not all written")
		}
	}
	if s.Size() != len(s.Points) || len(s.Points) == 0 { // Size is the number of combinations
		return errors.New("it does not have a point for every combination of values")
	}
	if len(s.Boundaries) > 0 && len(s.Varied) != 1 {
		return errors.New("it has boundaries, but does not vary exactly one param")
	}
	if s.Columns != nil && len(s.Columns) == 0 {
		return errors.New("it shows no measure")
	}
	return report.ValidateAll(slices.Concat(s.pooled().Results, s.asShown().pooled().Results), (*report.Result).Validate)
}

// Upgrade converts the measures at each point of a sweep from version 1 in place, and adds a note about the old
// definitions. It renames the requested measures, and drops those that no result has any longer.
func (s *Sweep) Upgrade() {
	present := map[model.Measure]bool{}
	for _, p := range s.Points {
		for _, r := range p.Results {
			r.Measures.Upgrade()
			for m := range r.Measures {
				present[m] = true
			}
		}
	}
	if s.Measures != nil {
		// Rename the requested measures, and drop those that no result has any longer.
		measures := []model.Measure{}
		for _, old := range s.Measures {
			if m := report.UpgradeMeasure(old); present[m] && !slices.Contains(measures, m) {
				measures = append(measures, m)
			}
		}
		s.Measures = measures
	}
	s.Diagnostics = report.NoteVersion1(s.Diagnostics)
}
