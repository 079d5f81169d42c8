package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// This file explains the loss that the story names, if that is not the downtime.

// A Loss explains the outages, the MTTF or the reliability of a service.
type Loss = judge.Focused

// A focusKey identifies a remembered explanation of a loss.
type focusKey struct {
	target string
	focus  judge.Focus
}

// Focused returns the causes of the loss that the story names for a service. It returns nil if that is the downtime,
// or if a limit leaves the story unknown.
func (a *Analyzer) Focused(ctx context.Context, name string) (*judge.Focused, error) {
	if a.FaultTree || !judge.MayHaveFocus(a.System) {
		return nil, nil
	}
	found, err := a.Results(ctx, Question{Targets: []string{name}, LongRun: true})
	var story summary.Story
	if err == nil {
		story, err = a.Story(ctx)
	}
	if answer.IsLimit(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return a.focusedIn(ctx, story, found.Results[0], Auto), nil
}

// FocusedOn is like Focused for the loss that m measures, whatever the story names. If a requirement of the service
// limits m, that says which period and which outages count.
func (a *Analyzer) FocusedOn(ctx context.Context, name string, m model.Measure) (*judge.Focused, error) {
	found, err := a.Results(ctx, Question{Targets: []string{name}, LongRun: true})
	if err != nil {
		return nil, err
	}
	story, err := a.Story(ctx)
	if err != nil {
		return nil, err
	}
	for _, v := range story.About(name).Verdicts {
		if f := judge.FocusOn(v.Requirement); f.Measure == m {
			return a.explainLoss(ctx, found.Results[0], f, &v), nil
		}
	}
	return a.explainLoss(ctx, found.Results[0], judge.Focus{Measure: m}, nil), nil
}

// focusedIn is Focused for the service of r, which must have its long-run averages. Unless the method is Auto, it
// calculates no further values, and simulates nothing.
func (a *Analyzer) focusedIn(ctx context.Context, story summary.Story, r model.Result, method Method) *judge.Focused {
	f, verdict := story.FocusOf(r)
	if !f.IsSet() {
		return nil
	}
	if method == Auto {
		return a.explainLoss(ctx, r, f, verdict)
	}
	if verdict != nil {
		r = resultBehind(story, r, verdict)
	}
	x := judge.NewFocused(r, f)
	a.engines().DivideOutages(ctx, a.System, x, false /* may simulate */)
	if method == Exact && x.IsRough() {
		return judge.NewFocused(r, f)
	}
	return x
}

// resultBehind returns the result that a verdict is about, with the value of that verdict. That is r, or one of its views.
func resultBehind(story summary.Story, r model.Result, v *model.Verdict) model.Result {
	if t := story.System.Targets[v.Requirement.Target]; t.Name != r.Target.Name {
		r = model.Result{Target: t}
		if view := story.ResultOf(t.Name); view != nil {
			r = *view
		}
	}
	// r may have the measure for another period.
	r.Values = slices.DeleteFunc(slices.Clone(r.Values), func(old model.Value) bool {
		return old.Measure == v.Requirement.Measure && old.At != v.Requirement.At && v.Requirement.At > 0
	})
	if v.Value != nil {
		SetValue(&r, *v.Value)
	}
	return r
}

// explainLoss returns the causes of the loss f of the service of r, and remembers them. verdict is that on the
// requirement which limits the loss, or nil for the reliability over the mission.
func (a *Analyzer) explainLoss(ctx context.Context, r model.Result, f judge.Focus, verdict *model.Verdict) *judge.Focused {
	if verdict != nil {
		r = resultBehind(a.storyOf(a.mergedResults(), nil), r, verdict)
	}
	key := focusKey{target: r.Target.Name, focus: f}
	if known := a.memory.focused[key]; known != nil {
		return new(*known)
	}
	if _, known := r.Find(f.Measure); !known {
		a.addMeasure(ctx, &r, f)
	}
	x := judge.NewFocused(r, f)
	a.engines().DivideOutages(ctx, a.System, x, true /* may simulate */)
	if ctx.Err() == nil {
		if a.memory.focused == nil {
			a.memory.focused = map[focusKey]*judge.Focused{}
		}
		a.memory.focused[key] = new(*x)
	}
	return x
}

// addMeasure adds the measure of f to r. After an error, it stays unknown.
func (a *Analyzer) addMeasure(ctx context.Context, r *model.Result, f judge.Focus) {
	if f.At == 0 && f.IsFirstOutage() {
		_, _ = a.AddTimes(ctx, r) // as in a summary
		return
	}
	q := Question{Targets: []string{r.Target.Name}, Measures: []model.Measure{f.Measure}, At: f.At}
	if found, err := a.engines().Times(ctx, a.System, q); err == nil {
		a.release(outputs{results: found.Results})
		copyMeasures(r, &found.Results[0], q.Measures)
	}
}

// WithFixes returns x with its fixes, and with the structure that the explanation of the downtime shows.
func (a *Analyzer) WithFixes(ctx context.Context, x *judge.Focused, downtime *model.Explanation) *judge.Focused {
	x = x.Beside(downtime)
	text := a.Editable(ctx)
	if text == nil {
		return x
	}
	text.Takeover = instantFailover
	a.rater(text).AddFixes(ctx, x)
	a.describeEdits(a.rater(text), &x.Explanation)
	if s := x.Scenario; s != nil {
		s.Value = released(bareBasis(x.Target), s.Value)
	}
	for i := range x.Improvements {
		fix := &x.Improvements[i]
		fix.Value = released(bareBasis(x.Target), fix.Value)
	}
	return x
}

// instantFailover is the failover time of a replica that is always active. Even a short failover is an outage, so no
// other replica prevents one.
const instantFailover = ""

// focusedAll returns the result of Focused for those of the named services that have one.
func (a *Analyzer) focusedAll(ctx context.Context, names []string) (map[string]*judge.Focused, error) {
	all := map[string]*judge.Focused{}
	for _, name := range names {
		x, err := a.Focused(ctx, name)
		if err != nil && ctx.Err() == nil {
			return nil, err
		}
		if x != nil {
			all[name] = x
		}
	}
	return all, nil
}

// summarizedFocuses returns the causes that a summary shows in place of those of the downtime, by service.
func summarizedFocuses(
	s summary.Subjects, results []model.Result, focusedIn func(model.Result) *judge.Focused,
) map[string]*judge.Focused {
	all := map[string]*judge.Focused{}
	for _, name := range s.WithCauses() {
		if r := judge.ResultOf(results, name); r != nil {
			if x := focusedIn(*r); x != nil {
				all[name] = x
			}
		}
	}
	return all
}

// simulatedFocuses is summarizedFocuses for results that come from a simulation alone, as their causes then do.
func (a *Analyzer) simulatedFocuses(
	ctx context.Context, s summary.Subjects, results []model.Result, verdicts []model.Verdict, seed uint64,
) map[string]*judge.Focused {
	if a.FaultTree || !judge.MayHaveFocus(a.System) {
		return nil
	}
	story := a.storyOf(results, verdicts)
	return summarizedFocuses(s, results, func(r model.Result) *judge.Focused {
		f, verdict := story.FocusOf(r)
		if !f.IsSet() {
			return nil
		}
		if verdict != nil {
			r = resultBehind(story, r, verdict)
		}
		x := judge.NewFocused(r, f)
		answer.Engines{Seed: seed}.DivideOutages(answer.WithoutSolver(ctx), a.System, x, true /* may simulate */)
		if x.Budget == nil { // The solver may well find the causes, so they are not unknown.
			return nil
		}
		return x
	})
}

// Lifetimes returns the result of the lead in each variant of a sweep, with its reliability and MTTF. It returns nil unless the
// lead ends up down for good in all of them. They have the answer to q.
func (a *Analyzer) Lifetimes(ctx context.Context, points []*Analyzer, q Question, lead string) ([]model.Result, error) {
	var results []model.Result
	for _, point := range points {
		found, err := point.Results(ctx, q)
		if err != nil {
			return nil, err
		}
		r := judge.ResultOf(found.Results, lead)
		if r == nil || !summary.EndsDown(point.System, *r) {
			return nil, nil
		}
		results = append(results, *r)
	}
	return results, a.Parallel(ctx, len(points), func(ctx context.Context, i int) error {
		_, err := points[i].AddTimes(ctx, &results[i])
		return err
	})
}
