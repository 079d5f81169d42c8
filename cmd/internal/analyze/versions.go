package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/model"
)

// This file makes the results of several versions of a model comparable. See answer.Baseline for the method.

// An Effect is what a change of a model does to one target.
type Effect = answer.Effect

// Align revises the simulated results that other versions of the model remember, such as its scenarios. They then
// differ from the results of a for q only by what has changed.
func (a *Analyzer) Align(ctx context.Context, q Question, others []*Analyzer) error {
	var simulated []string
	for _, other := range others {
		for _, r := range other.knownResults() {
			if isSimulated(&r) && !slices.Contains(simulated, r.Target.Name) {
				simulated = append(simulated, r.Target.Name)
			}
		}
	}
	if simulated == nil {
		return nil
	}
	found, err := a.unqualifiedResults(ctx, q)
	if err != nil {
		return err
	}
	own := copyResults(found.Results, simulated)
	baseline := a.engines().NewBaseline(a.System, own)
	return a.Parallel(ctx, len(others), func(ctx context.Context, i int) error {
		for _, remembered := range others[i].memory.results {
			others[i].anchor(ctx, baseline, remembered.answer.Results, func(r *model.Result) bool {
				return isSimulated(r) && resultOf(own, r.Target.Name) != nil
			})
		}
		return ctx.Err()
	})
}

// anchor compares the selected results with a baseline, and replaces them by the results of the effects.
func (a *Analyzer) anchor(
	ctx context.Context, baseline *answer.Baseline, results []model.Result, isSelected func(*model.Result) bool,
) []Effect {
	selected := slices.DeleteFunc(slices.Clone(results), func(r model.Result) bool { return !isSelected(&r) })
	if len(selected) == 0 {
		return nil
	}
	effects := baseline.Anchor(ctx, a.System, selected)
	for _, e := range effects {
		*resultOf(results, e.Result.Target.Name) = e.Result
	}
	return effects
}

// follow calculates and remembers the results of the selected targets, given those of an earlier version. It returns
// the effects on the targets that are unchanged, or are simulated in either version.
func (a *Analyzer) follow(ctx context.Context, before *Analyzer) (map[string]*Effect, error) {
	was, err := before.unqualifiedResults(ctx, Question{Targets: before.Targets})
	if err != nil {
		return nil, err
	}
	unchanged := a.engines().NewBaseline(before.System, was.Results).Unchanged(a.System)
	q := Question{At: a.At, Simulating: a.lazySimulationProgress(noPrecisionGoal)}
	for _, t := range a.System.Targets {
		if a.isSelected(t.Name) && resultOf(unchanged, t.Name) == nil {
			q.Targets = append(q.Targets, t.Name)
		}
	}
	found := &answer.Answer{}
	if q.Targets != nil {
		if found, err = a.engines().Evaluate(ctx, a.System, q); err != nil {
			return nil, err
		}
	}
	paired := slices.DeleteFunc(slices.Clone(was.Results), func(old model.Result) bool {
		now := resultOf(found.Results, old.Target.Name)
		return now == nil || !isSimulated(now) && !isSimulated(&old)
	})
	isPaired := func(r *model.Result) bool { return resultOf(paired, r.Target.Name) != nil }
	effects := map[string]*Effect{}
	for _, e := range a.anchor(ctx, a.engines().NewBaseline(before.System, paired), found.Results, isPaired) {
		effects[e.Result.Target.Name] = &e
	}
	for _, r := range unchanged {
		effects[r.Target.Name] = &Effect{Result: r, Unchanged: true}
	}
	found.Reuse(a.System, was, unchanged)
	q.Targets = a.Targets
	a.memory.results = append(a.memory.results, rememberedResults{question: q, answer: found})
	return effects, nil
}

// inheritedVerdict returns the simulated verdict of an earlier version on the requirement q of v, if the change cannot
// affect that verdict. Otherwise it returns nil.
func (v *Version) inheritedVerdict(before *Version, q *model.Requirement) *model.Verdict {
	target := v.System.Targets[q.Target]
	if !v.isUnchanged(target.Name) || q.Latency != nil || q.IsAboutLoss() {
		return nil
	}
	for _, old := range before.Decision.Verdicts {
		isSimulated := old.Value != nil && old.Value.Method == model.Simulated
		if isSimulated && before.targetOf(&old) == target.Name && judge.AsksTheSame(old.Requirement, before.System, q, v.System) {
			old.Requirement = q
			return &old
		}
	}
	return nil
}
