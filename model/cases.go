package model

import (
	"fmt"
	"math"
	"slices"
)

// This file handles the shortcuts of the compiler whose error shows only in a calculation. The compiler then builds the
// model again with other assumptions, and the true results lie between those of these cases.

// A Case is a model as compiled with other assumptions. It has the same targets and requirements.
type Case struct {
	System  *System // nil if the compiler cannot build it
	Targets []int   // the targets that the assumptions can change

	// These say which assumptions differ from the usual ones, in the same way for all versions of a model.
	Repair  float64 // the assumed repair time in seconds, or 0; the longest, if they are unequal
	Variant string  // names the others
}

// A system assumes UsualRepair where it needs a repair time, and its cases cover the range around it. The times are in
// seconds.
const (
	UsualRepair    = 3600
	ShortestRepair = 5 * 60
	LongestRepair  = 24 * 3600

	RepairRange = "5 min to 1 d"
)

// JoinAssumed lists the components that have an assumed repair time.
func JoinAssumed(names []string) string {
	const most = 5
	if len(names) > most {
		names = append(slices.Clone(names[:most]), fmt.Sprintf("%d more", len(names)-most))
	}
	return joinAll(names)
}

// RepairHelp returns the help for n components that have no repair time. It asks for the number of outages, because an
// observed outage length beside a promised availability can give far too few.
func RepairHelp(n int) string {
	const how = " a repair time: `fails every ... repair ...` in place of the availability."
	if n == 1 {
		return "How often does it fail? Look that up, and give it" + how
	}
	return "How often do they fail? Look that up, and give each of them" + how
}

// An Assumption says why a target has cases. It is zero for a target without any.
type Assumption struct {
	Why  Approximation
	Help string // a sentence that says which input would make the cases unnecessary

	Repairs   bool // some cases differ in an assumed repair time
	Tolerates bool // short outages of the parts with such a time may not count

	OnlyRepairs    bool // all cases differ only in such times
	SeveralRepairs bool // more than one declaration has such a time

	LongRunOnly bool // the worst case has only the right mean time to each failure, which bounds only the long run

	Loads      bool    // some cases differ in a load
	Degrades   bool    // with Loads: the target can be up without being fully healthy
	OutageRate float64 // with Loads: the events per second that could start an outage
}

// HasCases reports whether some Case of its system applies to t.
func (t *Target) HasCases() bool { return t.Assumes != Assumption{} }

// HasOnlyCases reports whether t has cases, and no error besides.
func (t *Target) HasOnlyCases() bool {
	return t.HasCases() && t.Error == ApproximationError{Known: true}
}

// CasesChange reports whether the cases of t can differ in the measure m.
func (t *Target) CasesChange(m Measure) bool {
	return t.HasCases() && m.DependsOnRequests() && (t.Assumes.Why != t.Approximation || t.Approximates(m))
}

// PeaksBetweenCases reports whether the measure m can be worse for a repair time between those of the cases of t.
// Longer outages are rarer, so a count of those that exceed a tolerance, a time limit or a budget peaks near that length.
func (t *Target) PeaksBetweenCases(m Measure) bool {
	return t.Assumes.Repairs && (m == Met || m == Recovered) || t.Assumes.Tolerates && m.OfOutages()
}

// PeaksBetweenLoads reports whether the measure m can have its extreme at a load between those of the cases of t. More load
// merges outages, and takes a degraded service down. But it never delays the first outage.
func (t *Target) PeaksBetweenLoads(m Measure) bool {
	ofCount := []Measure{Outages, CompleteOutages, Failures, MTBF, MeanUp, MeanOutage}
	return t.Assumes.Loads && slices.Contains(ofCount, m) || t.Assumes.Degrades && m == Degraded
}

// IsAboutOutageLength reports whether q limits a mean or a share over all outages. Such a ratio depends on which parts
// cause most of them.
func (q *Requirement) IsAboutOutageLength() bool {
	return q.Survives == nil && (q.Measure == MeanOutage || q.Measure == Recovered)
}

// CasesOf returns the cases that apply to the target with the given index.
func (s *System) CasesOf(target int) []Case {
	return slices.DeleteFunc(slices.Clone(s.Cases), func(c Case) bool { return !slices.Contains(c.Targets, target) })
}

// unprintedChange is a relative change that does not show in the three digits of a result.
const unprintedChange = 2e-4

// Span returns v, a value of t, with bounds that include cases, which holds the same value for each case. If cases is
// empty or has an unknown error, v gets an unknown error too. Spanning a value again changes nothing.
func (t *Target) Span(v Value, cases []Value) Value {
	if v.spanned {
		return v
	}
	v.spanned = true
	wide := t.spanOver(v, cases)
	if t.Assumes.OnlyRepairs && !v.Simplified && wide.Note == AssumedRepair.Note() { // The cases have a notable effect.
		v.Assumed = true
		wide.Usual = &v
	}
	return wide
}

func (t *Target) spanOver(v Value, cases []Value) Value {
	isUnknown := func(c Value) bool { return c.Simplified || c.Method != Exact && !c.Bounded }
	if isUnknown(v) || len(cases) == 0 || slices.ContainsFunc(cases, isUnknown) {
		return v.withUnknownError(t.Assumes.Why)
	}
	small := v.smallSide()
	own := small.Bounds()
	all := own
	for _, c := range cases {
		other := c.smallSide().Bounds()
		all.Low = min(all.Low, other.Low)
		all.High = max(all.High, other.High)
	}
	exceeds := func(share float64) bool {
		allowed := share * math.Abs(own.Value)
		return all.Low < own.Low-allowed || all.High > own.High+allowed
	}
	if math.IsInf(own.Value, 0) && all != own {
		return v.withUnknownError(t.Assumes.Why)
	}
	if !exceeds(unprintedChange) {
		return v
	}
	return v.withRange(all.Low, all.High, t.Assumes.Why, !exceeds(littleDowntime))
}

// AsPrinted returns v for UsualRepair alone, if missing repair times are the only reason for its range, and otherwise v.
// Outputs print this value and state the assumption. Every decision must use v itself.
func (v Value) AsPrinted() Value {
	if v.Usual == nil || v.Usual.Measure != v.Measure || v.Usual.Value != v.Value { // v may have been converted.
		return v
	}
	usual := *v.Usual
	usual.Range = v.Range
	usual.ComplementRange = v.ComplementRange
	return usual
}

// AsPrinted returns a copy of r with each of its Values as [Value.AsPrinted] returns it.
func (r Result) AsPrinted() Result {
	r.Values = slices.Clone(r.Values)
	for i, v := range r.Values {
		r.Values[i] = v.AsPrinted()
	}
	return r
}

// littleEffect ends the Note of a value that an approximation hardly changes.
const littleEffect = ", which has little effect"

// RestsOnAssumedRepairs reports whether the Note of v is about missing repair times.
func (v Value) RestsOnAssumedRepairs() bool {
	return v.Note == AssumedRepair.Note() || v.Note == AssumedRepair.Note()+littleEffect
}

// AssumesRepairs reports whether some part of s has an assumed repair time.
func (s *System) AssumesRepairs() bool {
	return slices.ContainsFunc(s.Parts, func(p Part) bool { return p.AssumedRepair })
}
