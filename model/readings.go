package model

import (
	"cmp"
	"slices"
)

// A Reading is a model as compiled with another plausible meaning of some statements. Unlike a Case, it changes no
// value. But a verdict stands only if it is the same in all readings.
type Reading struct {
	System    *System // it has the same targets; nil if the compiler cannot build it
	Targets   []int   // the targets that it can change
	OfPeriods bool    // it concerns only the measures over less than a week

	Reason string // a clause that says what the model leaves open
	Help   string // how to settle that

	// These are set if the reading changes only one kind of statement.
	Code    string // of the note or warning on those statements
	At      []Pos  // for deploys, the first of them for each of Targets
	Implied []int  // the indexes of the requirements that only System has
}

// ReadingsOf returns the readings that can change the verdict on q.
func (s *System) ReadingsOf(q *Requirement) []Reading {
	return slices.DeleteFunc(slices.Clone(s.Readings), func(r Reading) bool { return !r.Concerns(q, s.Mission) })
}

// Concerns reports whether r can change the verdict on q, in a system with the given mission time.
func (r *Reading) Concerns(q *Requirement, mission float64) bool {
	return slices.Contains(r.Targets, q.Target) && (!r.OfPeriods || q.IsOverPartOfWeek(mission))
}

// IsOverPartOfWeek reports whether q limits a measure over a period that is shorter than a week. The service hours in
// such a period depend on when it starts. mission is the period of a requirement that names none.
func (q *Requirement) IsOverPartOfWeek(mission float64) bool {
	return q.Measure.TakesTime() && q.Measure != PointAvailability && cmp.Or(q.At, mission) < Week
}
