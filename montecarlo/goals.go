package montecarlo

import (
	"math"
	"slices"

	"nines/model"
)

// This file decides how precise the history behind Estimate must be for each target.

const (
	// earlyGoal replaces defaultGoal until a history has all its batches. An interval from fewer is less reliable.
	earlyGoal = 0.0075

	// minorGoal is for a target that does not lead the output, and whose verdicts are clear. Every wanted target must
	// reach it before a history has all its batches.
	minorGoal = 0.03

	// clearMargin is the number of half-widths by which a downtime must clear a threshold to be in no doubt.
	clearMargin = 3
)

// needsMore reports whether the unavailability of some target misses its goal, and a longer history would come close.
func (s *historySearch) needsMore() bool {
	growth := s.growth()
	if growth <= 2 && !s.history.lacksBatches() {
		return false
	}
	for t, target := range s.system.Targets {
		v, known := s.history.Value(target.Name, model.Unavailability)
		relative := (v.High - v.Low) / 2 / v.Value
		if known && relative < suitedError*math.Sqrt(growth) && s.goalOf(t) < relative {
			return true
		}
	}
	return false
}

// goalOf returns the wanted relative half-width for the unavailability of a target of the system, or +Inf.
func (s *historySearch) goalOf(t int) float64 {
	name := s.system.Targets[t].Name
	isEarly := s.history.length < historyBatches
	if !s.history.isMain[name] && !(isEarly && slices.Contains(s.Headline, name)) {
		return math.Inf(1)
	}
	_, _, isClear := s.budgetUsed(t)
	switch {
	case s.isMinor(t):
		return minorGoal
	case !isEarly:
		return defaultGoal
	case !isClear:
		return 0
	}
	return earlyGoal
}

// isMinor reports whether a target surely meets its SLOs, and surely does not lead the output; see Options.Headline.
func (s *historySearch) isMinor(t int) bool {
	_, most, isClear := s.budgetUsed(t)
	needsOtherRuns := slices.ContainsFunc(s.system.Requirements, func(q model.Requirement) bool {
		return q.Target == t && (startsFromNew(q.Measure) || q.Measure.OfData())
	})
	if s.Headline == nil || !isClear || most >= 1 || needsOtherRuns {
		return false
	}
	isInHeadline := func(t int) bool { return slices.Contains(s.Headline, s.system.Targets[t].Name) }
	return !isInHeadline(t) || slices.ContainsFunc(s.system.Requirements, func(q model.Requirement) bool {
		least, _, _ := s.budgetUsed(q.Target)
		return isInHeadline(q.Target) && least > most
	})
}

// budgetUsed returns generous bounds on the share of its tightest error budget that a target uses. isClear reports
// whether they settle all its requirements on the steady state.
func (s *historySearch) budgetUsed(t int) (least, most float64, isClear bool) {
	target := &s.system.Targets[t]
	isClear = true
	for i := range s.system.Requirements {
		q := &s.system.Requirements[i]
		if q.Target != t || !isAboutSteadyState(q) {
			continue
		}
		down, known := s.history.Value(target.Name, model.Unavailability)
		allowed, isSLO := q.ErrorBudget(target)
		if !known || !isSLO {
			isClear = isClear && q.Within > 0 // Drills decide such a requirement.
			continue
		}
		low := (down.Value - clearMargin*(down.Value-down.Low)) / allowed
		high := (down.Value + clearMargin*(down.High-down.Value)) / allowed
		isClear = isClear && (high < 1 || low > 1)
		least = max(least, low)
		most = max(most, high)
		if isAboutWindows(q) { // It may be missed although the average is good.
			most = math.Inf(1)
		}
	}
	return least, most, isClear
}
