package reach

import (
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/model"
)

// This file has the verdicts that a search takes on trust, and the checks that keep them out of its result.
//
// An estimate of the solver decides a requirement only after a cross-check by simulation, which takes far longer than the
// estimate. A search checks those for the unchanged model and for the plans that it accepts. It takes the others on trust,
// until one of these checks fails.
//
// A hasty search also lets one short history decide a limit on the downtime, at 95 %. Such a history can miss a rare cause,
// and the search favors those that do. So its plan must pass a full simulation, or the search goes on without them.

// checked stands for a confirmation that takes nothing on trust, even if the work of the stage is spent.
const checked answer.Task = -2

// decideOnTrust is decide without a cross-check, where the search may do so.
func (s *search) decideOnTrust(task answer.Task, sys *model.System, q *model.Requirement) model.Verdict {
	if !s.isWary && task != checked && task != answer.Comparison {
		v := s.decide(task, sys, q, true /* unchecked */)
		s.isWary = isEstimated(v) && s.Rater.RejectsEstimate(s.unmetered, sys.Targets[q.Target].Name)
		if !s.isWary {
			return v
		}
	}
	return s.decide(task, sys, q, false /* unchecked */)
}

func isEstimated(v model.Verdict) bool { return v.Value != nil && v.Value.Estimated && !isSimulated(v) }

// isOnTrust reports whether v, a verdict of the search on q, may fall short of the standard of `nines check`.
func (s *search) isOnTrust(q *model.Requirement, v model.Verdict) bool {
	if isSimulated(v) {
		return s.isHasty && s.limitsDowntime(q)
	}
	return isEstimated(v) && !s.isWary
}

// firmVerdict is like verdict, but takes nothing on trust.
func (s *search) firmVerdict(p plan, q *model.Requirement) model.Verdict {
	if v := s.verdict(p, q); !s.isOnTrust(q, v) {
		return v
	}
	return s.verdictBy(checked, p, q)
}

// isMisled reports whether p meets q only on trust. If so, the search forgets its verdicts, and trusts no more of that kind.
func (s *search) isMisled(p plan, q *model.Requirement) bool {
	v := s.verdict(p, q)
	if !s.isOnTrust(q, v) || s.firmVerdict(p, q).Status == model.Pass || s.ctx.Err() != nil {
		return false
	}
	if isSimulated(v) {
		s.isHasty = false
	} else {
		s.isWary = true
	}
	clear(s.verdicts)
	clear(s.passing)
	clear(s.savings)
	s.allowMoreWork()
	return true
}

// isAtLimit reports whether a full simulation shows that p, which meets q in haste, misses it or has too little room to tell.
// That look costs far less than `nines check` takes for a plan at its limit.
func (s *search) isAtLimit(p plan, q *model.Requirement) bool {
	const room = 0.05
	if !s.hurried[q] {
		return false
	}
	v, sys := s.firmVerdict(p, q), s.load(p)
	if v.Status != model.Undecided || sys == nil {
		return v.Status == model.Fail
	}
	_, isPrecise := answer.SimulatedUnavailability(sys, &v)
	return isPrecise && judge.Distance(v) > -room
}

// wasTooHasty reports whether short histories may have kept a search from a better plan. That is so if `nines check` does
// not confirm a requirement that they have passed, or if it is missed by less than their error.
func (s *search) wasTooHasty(found *judge.WholePlan) bool {
	const largestError = 0.1 // of a short history that package answer accepts
	if found.IsUnconfirmed || s.isLate {
		return false
	}
	for i, after := range found.After {
		before := found.Before[i]
		if !s.hurried[before.Requirement] || after.Status == model.Pass || after.Withheld != nil {
			continue
		}
		wasPassed := slices.Contains(s.goals, before.Requirement) || judge.VerdictWorsens(before.Status, after.Status)
		isNarrowMiss := before.Status == model.Fail && judge.Distance(after) < largestError
		if wasPassed || isNarrowMiss {
			return true
		}
	}
	return false
}
