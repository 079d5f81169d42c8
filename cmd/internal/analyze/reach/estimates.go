package reach

import (
	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// An estimate of the solver decides a requirement only after a cross-check by simulation, which takes far longer than the
// estimate. A search checks those for the unchanged model and for the plans that it accepts. It takes the others on trust,
// until one of these checks fails.

// checked stands for a confirmation whose estimates are cross-checked, even if the work of the stage is spent.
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

// isMisled reports whether p meets q only by an estimate that fails its cross-check. If so, the search forgets its verdicts,
// and trusts no further estimate.
func (s *search) isMisled(p plan, q *model.Requirement) bool {
	if s.isWary || len(p) == 0 || !isEstimated(s.verdict(p, q)) {
		return false
	}
	if s.verdictBy(checked, p, q).Status == model.Pass || s.ctx.Err() != nil {
		return false
	}
	s.isWary = true
	clear(s.verdicts)
	clear(s.passing)
	s.allowMoreWork()
	return true
}
