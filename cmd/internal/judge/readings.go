package judge

import (
	"fmt"
	"slices"

	"nines/model"
)

// This file compares a verdict with those in the other readings of its model; see model.Reading.

// otherReading returns the doubt about the first reading that reverses v, or else about the first that does not confirm it.
// That one may be undecided only because of a later kind of statement. The result is nil if all agree.
func otherReading(sys *model.System, v *model.Verdict) *Doubt {
	readings := sys.ReadingsOf(v.Requirement)
	statuses := slices.Repeat([]model.Status{model.Undecided}, len(readings))
	copy(statuses, v.InReadings)
	i := slices.IndexFunc(statuses, func(s model.Status) bool { return s != v.Status && s != model.Undecided })
	if i < 0 {
		i = slices.Index(statuses, model.Undecided)
	}
	if i < 0 {
		return nil
	}
	r := readings[i]
	reason := r.Reason + placeOf(r, v.Requirement) + ", which could change the verdict"
	return &Doubt{Reason: reason, Help: r.Help, TooGood: true, TooBad: true}
}

// placeOf returns the line of the statement for which r concerns q, in parentheses, or "" if r has none.
func placeOf(r model.Reading, q *model.Requirement) string {
	if r.At == nil {
		return ""
	}
	at := r.At[slices.Index(r.Targets, q.Target)]
	if q.Pos.File != "" && at.File != q.Pos.File {
		return fmt.Sprintf(" (%s:%d)", at.File, at.Line)
	}
	return fmt.Sprintf(" (line %d)", at.Line)
}

// BreaksInNoReading reports whether only the readings leave a requirement of both versions undecided, and each of them
// missed it before or meets it now.
func (c *Changes) BreaksInNoReading(r RequirementChange) bool {
	statuses := func(sys *model.System, v *model.Verdict) (all []model.Status, reasons []string) {
		q := v.Requirement
		if v.Withheld == nil || sys.Targets[q.Target].Approximated || Doubts(sys, q, v.Withheld.Value) != nil {
			return nil, nil
		}
		for _, reading := range sys.ReadingsOf(q) {
			reasons = append(reasons, reading.Reason)
		}
		return append([]model.Status{v.Withheld.Status}, v.Withheld.InReadings...), reasons
	}
	was, is := c.Verdicts(r)
	before, oldReasons := statuses(c.Before.System, was)
	after, reasons := statuses(c.systemOf(r), is)
	isSafe := func(was, is model.Status) bool { return was == model.Fail || is == model.Pass }
	return reasons != nil && slices.Equal(oldReasons, reasons) && slices.EqualFunc(before, after, isSafe)
}
