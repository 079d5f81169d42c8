package planning

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/summary"
	"nines/dsl/edit"
	"nines/model"
)

// This file decides what the proposals aim for.

// A goal is the unavailability that a service is allowed to have, on average and in most windows, or else its limits
// on outages.
type goal struct {
	name    string
	allowed float64 // +Inf if the average is not limited
	windows []*model.Requirement

	limits []analyze.Limit // the one that is missed by most comes first

	isAdvice bool // see Result.Further
}

// failoverTime returns the failover time of an added replica. chosen is that of the user, or "".
func (g goal) failoverTime(chosen string) string {
	if g.limits != nil {
		return chosen // By default it is instant, because even a short failover is an outage.
	}
	return cmp.Or(chosen, edit.Takeover)
}

// explainError returns the error for the user, given that of the search for g.
func (g goal) explainError(sys *model.System, err error) error {
	switch {
	case g.limits != nil && (errors.Is(err, improve.ErrUnknown) || errors.Is(err, answer.ErrUnrated)):
		return failure.NoResult("Run `nines check` to see why.",
			"Changes to %s cannot be compared, because its %s could not be calculated.", g.name, g.limits[0].Loss.Focus.Called())
	case errors.Is(err, improve.ErrUnrepaired):
		i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == g.name })
		if facts := summary.FactsOf(sys, sys.Targets[i]); facts.Repaired {
			return failure.NoResult("Add that time, such as `repair 1h`, or a line such as `require "+g.name+".reliability >= 99%`.",
				"%s has no long-run availability to improve: %s.", g.name, summary.PermanentFailure(facts.Unrepaired))
		}
		return failure.NoResult(missionHint(g.name),
			"%s is never repaired, so it has no long-run availability to improve.", g.name)
	case errors.Is(err, improve.ErrUnknown):
		return failure.NoResult("Run `nines eval --all` to see why, or choose another service with `--system NAME`.",
			"Changes to %s cannot be compared, because its long-run availability could not be calculated.", g.name)
	}
	return err
}

// isSimulated reports whether the search for g rates changes by simulation. It also prepares the rating of the
// unchanged model, which searches that run side by side must not ask the analyzer for.
func (g goal) isSimulated(ctx context.Context, rater *answer.Rater) bool {
	isSimulated := improve.IsSimulated(ctx, rater, g.name)
	for _, l := range g.limits {
		isSimulated = isSimulated || improve.IsSimulated(ctx, rater.Focused(l.Loss), g.name)
	}
	return isSimulated
}

// goalsOf returns the goals to plan for. If opts.Allowed is set, it applies to the watched services or, with
// opts.AllTargets, to all top-level services. Otherwise the goals come from the requirements on the selected services.
func goalsOf(ctx context.Context, a *analyze.Analyzer, opts Options) []goal {
	sys := a.System
	names := a.Expected()
	decisive := summary.Watched(sys, a.Targets)
	if opts.AllTargets {
		// Adding a requirement or a backup to a component changes neither the order of the other plans nor the exit code.
		expected := names
		isExtra := func(name string) bool {
			return summary.IsComponent(sys, name) && !slices.Contains(expected, name)
		}
		isUsual := func(name string) bool { return !isExtra(name) }
		explained, _ := a.ExplainedTargets()
		names = slices.Concat(lists.Filter(explained, isUsual), lists.Filter(explained, isExtra))
		decisive = append(decisive, lists.Filter(a.Recorded(), isUsual)...)
	}
	var goals []goal
	if opts.Allowed > 0 {
		for _, name := range names {
			goals = append(goals, goal{name: name, allowed: opts.Allowed, isAdvice: !slices.Contains(decisive, name)})
		}
		return goals
	}
	for _, t := range sys.Targets {
		if len(a.Targets) > 0 && !slices.Contains(a.Targets, t.Name) {
			continue
		}
		g := goal{name: t.Name, allowed: improve.Required(sys, t.Name)}
		for _, q := range answer.Requirements(sys, []string{t.Name}) {
			if answer.IsWindowed(q) {
				g.windows = append(g.windows, q)
			}
		}
		if g.windows != nil || !math.IsInf(g.allowed, 1) {
			goals = append(goals, g)
		}
	}
	return append(goals, goalsOnOutages(ctx, a, goals != nil)...)
}

// goalsOnOutages returns a goal for each selected target with a limit on its outages. As advice, there are goals only
// for the missed limits.
func goalsOnOutages(ctx context.Context, a *analyze.Analyzer, isAdvice bool) (goals []goal) {
	nameOf := func(l analyze.Limit) string { return a.System.Targets[l.Requirement.Target].Name }
	excess := func(l analyze.Limit) float64 { return l.Loss.Down / l.Loss.Focus.Allowed(l.Requirement) }
	for _, limits := range lists.Group(a.OutageLimits(ctx, isAdvice), nameOf) {
		slices.SortStableFunc(limits, func(x, y analyze.Limit) int { return cmp.Compare(excess(y), excess(x)) })
		goals = append(goals, goal{name: nameOf(limits[0]), allowed: math.Inf(1), limits: limits, isAdvice: isAdvice})
	}
	return goals
}

// missionHint says how to get a plan for a service that ends up down for good.
func missionHint(name string) string {
	return "Aim for a reliability instead: add a line such as `require " + name + ".reliability >= 99%` to the model."
}

// higherTarget returns an availability for the named service to aim for. That is its next nine, if that is quick to find.
func higherTarget(ctx context.Context, a *analyze.Analyzer, name string) string {
	const usual = "99.99%"
	if !a.IsQuick() {
		return usual
	}
	half, cancel := answer.HalfTime(ctx)
	defer cancel()
	found, err := a.Results(half, analyze.Question{Targets: []string{name}, LongRun: true})
	if err != nil {
		return usual
	}
	down, _ := found.Results[0].Find(model.Unavailability)
	if !(down.Value > summary.Negligible && down.Value < 1) {
		return usual
	}
	return summary.NextNine(down.Value)
}

// noGoalError returns an error that explains why the requirements set no goal. It suggests the flag --to for the watched
// services.
func noGoalError(ctx context.Context, a *analyze.Analyzer, scope Scope) error {
	if _, hasErrors := analyze.CheckDiagnostics(a.Model); hasErrors && scope == All {
		return errInvalidRequirement
	}
	names := a.Watched()
	if len(names) == 0 {
		component := "db"
		if i := slices.IndexFunc(a.System.Parts, func(p model.Part) bool { return p.Kind == model.Component }); i >= 0 {
			component = a.System.Parts[i].Name
		}
		return failure.Invalid("Declare one, as in `service shop { needs "+component+" }`.",
			"There is nothing to improve, because the model has no service or system.")
	}
	story, _ := a.Story(ctx) // There is no goal, whatever the verdicts are.
	hint := "Give a target, such as `--to " + higherTarget(ctx, a, names[0]) + "`."
	if slices.ContainsFunc(story.Verdicts, func(v model.Verdict) bool { return summary.FocusOn(v.Requirement).IsSet() }) {
		return failure.Invalid(hint, "There is nothing to improve, because the model has no outages to limit.")
	}
	if x, _ := a.Focused(ctx, names[0]); x != nil {
		hint = missionHint(names[0])
	}
	return failure.Invalid(hint,
		"There is no target to reach: the model has no requirement on the downtime or the outages of %s.",
		model.JoinNames(names))
}
