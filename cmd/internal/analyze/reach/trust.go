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
// A hasty search also judges a limit on the downtime by a guess, which is the value of one short history. That can miss a
// rare cause, and the search favors those that do. So its plan must pass a full simulation, or the search goes on without them.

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

// isGuess reports whether v, a trial of q, is judged by its value.
func (s *search) isGuess(q *model.Requirement, v model.Verdict) bool {
	return isSimulated(v) && s.isOnTrust(q, v) && !slices.Contains(s.met, q)
}

// byValue returns the status of guess, a trial of q, and the distance below which an undecided one is worth a confirmation.
// A guess passes if it keeps the margin. A narrower pass is often wrong, and `nines check` takes long to find that out.
func (s *search) byValue(q *model.Requirement, guess model.Verdict) (_ model.Status, promising float64) {
	// If a full simulation has not passed the unchanged model, a plan must also beat the guess for that.
	limit := 0.0
	if s.Before != nil && s.verdictBefore(q).Withheld == nil {
		limit = min(0, judge.Distance(s.trial(nil, q)))
	}
	down := judge.Canonical(*guess.Value, &s.Rater.System.Targets[q.Target])
	noise := (down.High - down.Low) / down.Value / 6 // about the error of a confirmation
	switch {
	case judge.Distance(guess) < limit-max(margin, noise):
		guess.Status = model.Pass
	case guess.Status == model.Pass && limit < 0:
		guess.Status = model.Undecided
	}
	return guess.Status, limit - leastGain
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

// wasTooHasty reports whether short histories may have kept a search from a better plan. That is so if `nines check` does
// not confirm a requirement that they have passed, or if it is missed by less than their error.
func (s *search) wasTooHasty(found *judge.WholePlan) bool {
	const usualError = 0.1 // of a short history
	if found.IsUnconfirmed || s.isLate {
		return false
	}
	for i, after := range found.After {
		before := found.Before[i]
		if !s.hurried[before.Requirement] || after.Status == model.Pass || after.Withheld != nil {
			continue
		}
		wasPassed := slices.Contains(s.goals, before.Requirement) || judge.VerdictWorsens(before.Status, after.Status)
		isNarrowMiss := before.Status == model.Fail && judge.Distance(after) < usualError
		if wasPassed || isNarrowMiss {
			return true
		}
	}
	return false
}
