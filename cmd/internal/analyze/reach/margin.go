package reach

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file keeps a plan with an inexact result away from its limits. A number that only just passes is poor advice, and
// `nines check` would need a long simulation for it, again and again.

// margin is the distance that such a result should keep from its limit. That leaves about 10 % of a budget.
const margin = 0.1

// withMargin moves the numbers of p, which have been turned back, as far forward as the margin takes. If they cannot give
// all of it, they stop where they no longer help. It adds no step and no replica, and so no cost.
func (s *search) withMargin(p plan) plan {
	const leastHelp = margin / 10
	s.allowMoreWork()
	best := p
	for next := p; s.missingMargin(best) > 0; {
		further := next.further(step.isNumber)
		if slices.Equal(further, next) {
			break
		}
		next = further
		if s.missingMargin(next) <= max(0, s.missingMargin(best)-leastHelp) && s.keeps(next, s.guarded()) {
			best = next
		}
	}
	missing := s.missingMargin(best)
	for i := range slices.Backward(p) {
		for best[i].rung > p[i].rung {
			less := best.turned(i, best[i].rung-1)
			if s.missingMargin(less) > missing*(1+leastHelp) || !s.keeps(less, s.guarded()) {
				break
			}
			best = less
		}
	}
	return best
}

// missingMargin returns how much of the margin p lacks, summed over the goals that have inexact values.
func (s *search) missingMargin(p plan) (sum float64) {
	for _, q := range s.goals {
		if v := s.trial(p, q); v.Value != nil && !isExact(v) {
			sum += max(0, margin+judge.Distance(v))
		}
	}
	return sum
}

// isTooClose reports whether p could meet q only after a long simulation, which is not worth it if another plan passes.
func (s *search) isTooClose(p plan, q *model.Requirement) bool {
	v := s.trial(p, q)
	if s.isGuess(q, v) {
		status, _ := s.byValue(q, v)
		return status == model.Undecided
	}
	return v.Status == model.Undecided && v.Value != nil && judge.Distance(v) > -margin/2
}
