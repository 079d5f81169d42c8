package analytic

import (
	"context"

	"nines/model"
	"nines/model/analytic/internal/explain"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/result"
)

// ExplainOptions say what to explain. The zero value counts the cut sets of every target and lists none.
type ExplainOptions struct {
	Options
	Cuts   int  // cut sets that are listed
	Joint  int  // cut sets of two events and more that are listed
	Order  int  // only cut sets of up to so many events; 0: all
	Paths  int  // path sets that are listed; 0: they are not looked for
	Advise bool // also work out what to change
	Text   Text // that the system was read from; nil: changes are made to the system itself
}

// A Text is the source of a system. A change is written into it and the model is read again, so a change is worth exactly what the changed text says.
type Text interface {
	Edits(change model.Change, at []model.Pos) []model.Edit // nil if the source has no place for this change
	Load(edits []model.Edit) *model.System                  // nil: the edits leave no model
}

// Explain says why the targets of sys are down when they are, but for those that a limit leaves without an answer. The diagnostics and errors are
// those of Evaluate. If the cut sets are too many for opts.MaxNodes only those of a smaller order are counted, see model.Cuts.
func Explain(ctx context.Context, sys *model.System, opts ExplainOptions) ([]model.Explanation, []model.Diagnostic, error) {
	return opts.job(ctx).explanations(sys, opts.Targets, explain.Options{Cuts: opts.Cuts, Joint: opts.Joint, Order: opts.Order, Paths: opts.Paths, Advise: opts.Advise, Text: opts.Text})
}

// Advise finds for each failed requirement the change that helps most, and says whether it is enough. Changes are judged by the measure that is
// required; a requirement to survive gets one more of a part that is down in a way to break it. If no change helps, or the search reaches a limit,
// there is no remedy.
func Advise(ctx context.Context, sys *model.System, failed []*model.Verdict, opts ExplainOptions) {
	opts.At = 0
	advice := explain.Options{Limits: opts.limits(), Order: opts.Order, Advise: true, Text: opts.Text, Evaluate: evaluateOne}
	explain.AddRemedies(ctx, sys, failed, advice, func(asked *model.Requirement, targets ...string) []model.Explanation {
		advice.Asked = asked
		list, _, err := opts.job(ctx).explanations(sys, targets, advice)
		if err != nil || ctx.Err() != nil {
			return nil
		}
		return list
	})
}

// explanations is Explain.
func (j job) explanations(sys *model.System, names []string, opts explain.Options) ([]model.Explanation, []model.Diagnostic, error) {
	targets, err := j.start(sys, names)
	if err != nil {
		return nil, nil, err
	}
	if opts.Limits, opts.Evaluate = j.Limits, evaluateOne; !sys.Timeless() {
		return j.explainTimed(sys, targets, opts)
	}
	return j.explain(sys, targets, opts)
}

// explain explains targets of a timeless system.
func (j job) explain(sys *model.System, targets []model.Target, opts explain.Options) (answered []model.Explanation, notes []model.Diagnostic, err error) {
	j.Budget, j.LongRun, j.Measures, j.purpose, j.targetsSharingWork = true, true, nil, forExplanation, len(targets)
	all := make([]model.Explanation, len(targets))
	failed, err := j.eachDiagram(explain.ForRequirement(sys, opts.Asked), targets, func(p *subproblem, l *longrun.Solution, reports []*result.Report) error {
		absent := result.Notes(reports)
		found, more, err := explain.Targets(l, opts)
		if err != nil {
			return err
		}
		for k, x := range found {
			all[p.index[k]] = x
		}
		notes = append(append(notes, absent...), more...)
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	var missing []*result.Report
	for i, t := range targets {
		if all[i].Target = t; failed[i] == nil {
			answered = append(answered, all[i])
		} else {
			missing = append(missing, result.Unanswered(t, failed[i]))
		}
	}
	return answered, append(notes, result.Notes(missing)...), nil
}
