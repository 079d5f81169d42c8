package longrun

import (
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// If a target fails only when many cells are down, its downtime depends steeply on the age of the latest event. For
// example, 20 of 40 pods that cannot restart are down only after the registry has been down for a week, but then almost
// certainly. This file finds a quadrature over that age which is fine enough.

const (
	fewCells  = 4  // the usual quadrature is enough for this many cells
	maxPoints = 64 // on each panel of the quadrature
)

// cellCount returns the number of cells of all kinds.
func (s *sharedDomains) cellCount() int {
	count := 0
	for _, kind := range s.kinds {
		count += len(kind.cells)
	}
	return count
}

// refineAges doubles the points of the quadrature over ages until a further doubling changes no result by more than
// half of its minimum error. rough holds the results that follow only the latest event, with the present quadrature.
// refineAges returns these results for the chosen quadrature, or structure.ErrLarge if none is fine enough.
func (l *Solution) refineAges(rough *Situation, tolerance float64) (*Situation, error) {
	s := l.sharedDomains
	for s.points < maxPoints && l.Ctx.Err() == nil {
		coarse := *s
		s.points *= 2
		s.environment = nil
		finer := l.solveByEvents(Events-1, tolerance)
		if rough.agreesWith(finer) {
			*s = coarse
			return rough, nil
		}
		rough = finer
	}
	if err := l.Ctx.Err(); err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("%w in %s", structure.ErrLarge, rough.Targets[0].Target.Name)
}

// agreesWith reports whether the results of s and other differ by at most half of their minimum errors, apart from the
// errors that they state.
func (s *Situation) agreesWith(other *Situation) bool {
	for i := range s.means {
		x, y := &s.means[i], &other.means[i]
		agree := func(a, b, relativeError, stated float64) bool { return math.Abs(a-b) <= relativeError/2*b+stated }
		sharesAgree := agree(x.Right.Q, y.Right.Q, minRelativeError, x.failedShareError) &&
			agree(x.Up.Q, y.Up.Q, minRelativeError, x.failedShareError)
		if !sharesAgree || !agree(x.Outages, math.Abs(y.Outages), minRelativeRateError, x.rateError) {
			return false
		}
	}
	return true
}

// failuresAccumulate reports whether cells cannot recover while something that they share is down. That is so with
// start dependencies, and with a shared component that failovers need.
func (l *Solution) failuresAccumulate() bool {
	isComponent := func(part int) bool { return l.Sys.Parts[part].Kind != model.Domain }
	needsToStart := func(part int) bool { return l.Sys.Parts[part].StartNeeds != nil }
	for _, kind := range l.sharedDomains.kinds {
		if slices.ContainsFunc(kind.cells[0].Parts, needsToStart) {
			return true
		}
	}
	return slices.ContainsFunc(l.Domains, isComponent)
}

// If failures accumulate, the rare long outages of the dependency matter long after they have ended, and merging
// histories blurs them. TestCellsOfStartingReplicas checks these relative errors against an exact chain.
const (
	accumulationError    = 0.15 // of the effect that the history has on a result
	minAccumulationError = 0.01 // of the result, because merging may hide a small effect altogether
)

// addAccumulationError widens the errors of the results in s by a share of their distance from the results in
// withoutHistory, in which the cells are independent given the present state of the domains.
func (s *Situation) addAccumulationError(withoutHistory *Situation) {
	for i := range s.means {
		x, y := &s.means[i], &withoutHistory.means[i]
		x.failedShareError += errorOfAccumulation(x.Right.Q, y.Right.Q)
		x.rateError += errorOfAccumulation(x.Outages, y.Outages)
	}
}

// errorOfAccumulation returns the absolute error of a result, given its values with and without the history.
func errorOfAccumulation(with, without float64) float64 {
	effect := min(math.Abs(with-without), with) // the value without the history may be far too large
	return accumulationError*effect + minAccumulationError*with
}
