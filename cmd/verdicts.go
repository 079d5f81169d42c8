package cmd

import (
	"slices"

	"nines/cmd/internal/answer"
	"nines/model"
)

// quickNodes limits the decision diagrams with which eval checks `survives` requirements.
const quickNodes = 1_000_000

// quickVerdicts decides the requirements on the targets of results without simulating. A requirement that results do
// not cover, such as one about another period, is given to the solver with a part of its usual work.
func (p *program) quickVerdicts(sys *model.System, results []model.Result, limits limitFlags) []model.Verdict {
	cautious := map[string]*model.Result{}
	for _, r := range results {
		cautious[r.Target.Name] = answer.WithWideIntervals(r)
	}
	var verdicts []model.Verdict
	for i := range sys.Requirements {
		q := &sys.Requirements[i]
		switch r := cautious[sys.Targets[q.Target].Name]; {
		case r == nil:
		case q.Survives != nil:
			verdicts = append(verdicts, model.Verdict{Requirement: q, Status: model.Undecided})
		default:
			verdicts = append(verdicts, q.Judge(r))
		}
	}
	slices.SortStableFunc(verdicts, func(a, b model.Verdict) int { return a.Requirement.Pos.Line - b.Requirement.Pos.Line })

	var uncovered []*model.Verdict
	for i := range verdicts {
		v := &verdicts[i]
		q := v.Requirement
		r := cautious[sys.Targets[q.Target].Name]
		other, atOtherTime := r.Find(q.Measure)
		atOtherTime = atOtherTime && other.Method != model.Simulated
		neverAsked := r.AbsenceOf(q.Measure) == nil && q.Measure == model.Failures
		if v.Status == model.Undecided && v.Value == nil && (q.Survives != nil || atOtherTime || neverAsked) {
			uncovered = append(uncovered, v)
		}
	}
	if uncovered != nil && p.ctx.Err() == nil {
		if limits.maxNodes == 0 {
			limits.maxNodes = quickNodes
		}
		d := &decision{program: p, decideFlags: &decideFlags{limitFlags: limits, verdictsOnly: true}, sys: sys}
		// An error only leaves requirements undecided: the model has been evaluated without one.
		_, _ = d.decideExactly(p.ctx, uncovered, answer.Work(sys)/4)
	}
	return verdicts
}
