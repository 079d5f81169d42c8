package model

import (
	"cmp"
	"slices"
)

// A Reading is another plausible meaning of the statements of one kind. Unlike a Case, it changes no value. But a verdict
// stands only if it is the same in all readings.
type Reading struct {
	// Compile returns the model in this reading, or nil if the compiler cannot build it. It has the same targets, and its
	// own Readings add the further kinds. Only the first call takes time.
	Compile func() *System

	Targets   []int // the targets that it may change
	OfPeriods bool  // it concerns only the measures over less than a week

	Code   string // of the note or warning on those statements
	Reason string // a clause that says what the model leaves open
	Help   string // how to settle that

	At      []Pos // for deploys and maintenance, the first such statement for each of Targets
	Implied []Pos // the statements that are requirements only in this reading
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
