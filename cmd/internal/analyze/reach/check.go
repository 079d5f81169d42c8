package reach

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/dials"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/derive"
)

// This file turns the steps that a search has chosen into its result.

// A Checker returns the model with some edits, and the verdicts of `nines check` on all its requirements.
type Checker func(context.Context, []model.Edit) (*model.System, []model.Verdict, error)

// remembering returns a Checker that asks check only once about each version of the model.
func remembering(check Checker) Checker {
	systems := map[string]*model.System{}
	verdicts := map[string][]model.Verdict{}
	return func(ctx context.Context, edits []model.Edit) (_ *model.System, _ []model.Verdict, err error) {
		key := answer.EditsKey(edits)
		if systems[key] == nil {
			systems[key], verdicts[key], err = check(ctx, edits)
		}
		return systems[key], verdicts[key], err
	}
}

// check returns some steps with the verdicts of `nines check` or, after an interrupt, with those that the search has.
func (s *search) check(steps plan) (*judge.WholePlan, error) {
	steps = s.asFixes(steps).grouped().listed()
	sys, after, err := s.verdictsWith(steps)
	if err != nil {
		return nil, err
	}
	found := &judge.WholePlan{System: sys, Status: model.Pass, Changes: s.changes(steps), IsUnconfirmed: s.ctx.Err() != nil}
	s.compare(found, after)
	found.Feasible = found.After
	feasible := lists.Filter(steps, func(c step) bool { return c.rank() != dials.FailureRate })
	if len(feasible) < len(steps) {
		if sys, after, err = s.verdictsWith(feasible); err != nil {
			return nil, err
		}
		found.IsUnconfirmed = s.ctx.Err() != nil
		found.Feasible = nil
		for _, before := range found.Before {
			v, _ := s.verdictOn(before.Requirement, sys, after)
			found.Feasible = append(found.Feasible, v)
		}
	}
	found.EditsUsedFile = slices.ContainsFunc(steps, s.editsUsedFile)
	if found.LowersRates() || found.IsUnconfirmed {
		found.Status = model.Fail
	}
	for i, c := range steps {
		isNeeded := func(q *model.Requirement) bool { return s.FindsNeeded && s.needs(feasible, c, q) }
		found.Changes[i].NeededFor = lists.Filter(s.goals, isNeeded)
	}
	return found, nil
}

// verdictsWith returns the model with some steps, and the verdicts on all its requirements.
func (s *search) verdictsWith(steps plan) (*model.System, []model.Verdict, error) {
	if len(steps) == 0 {
		return s.Rater.System, s.Before, nil
	}
	if s.ctx.Err() == nil {
		if sys, verdicts, err := s.Check(s.unmetered, steps.edits()); s.ctx.Err() == nil {
			verdicts = slices.Clone(verdicts)
			for i, v := range verdicts {
				if q := derive.RestatedRequirement(s.Rater.System, v.Requirement, sys); slices.Contains(s.Wanted, q) {
					verdicts[i] = s.unrounded(steps, q, v)
				}
			}
			return sys, verdicts, err
		}
	}
	sys := s.Rater.Load(steps.edits())
	return sys, s.knownVerdicts(steps, sys), nil
}

// verdictOn finds the verdict on q, a requirement of the unchanged model, among those on sys. It is undecided if sys lacks q.
func (s *search) verdictOn(q *model.Requirement, sys *model.System, verdicts []model.Verdict) (_ model.Verdict, found bool) {
	restated := derive.RestatedRequirement(sys, q, s.Rater.System)
	if i := slices.IndexFunc(verdicts, func(v model.Verdict) bool { return v.Requirement == restated }); i >= 0 {
		return verdicts[i], true
	}
	return model.Verdict{Requirement: q, Status: model.Undecided}, false
}

// asFixes returns p with a fix in place of each dial that has come to make the same edits, because its words say more.
func (s *search) asFixes(p plan) plan {
	p = slices.Clone(p)
	for _, q := range s.goals {
		for _, c := range s.listed[q] {
			isSame := func(had step) bool { return had.dial != nil && slices.Equal(had.edits(), c.edits()) }
			if i := slices.IndexFunc(p, isSame); i >= 0 && c.fix != nil {
				p[i] = c
			}
		}
	}
	return p
}

// changes describes the steps of p for the outputs.
func (s *search) changes(p plan) (changes []judge.PlannedChange) {
	for i, edits := range p.editsByStep() {
		change := p[i].change()
		change.Edits = lists.Unique(edits)
		change.Where = cmp.Or(change.Where, s.places[answer.EditsKey(edits)])
		changes = append(changes, judge.PlannedChange{Step: model.Step{Improvement: change}})
	}
	return changes
}

// compare sets the status and the verdicts of a plan, given the verdicts on all requirements with its changes.
func (s *search) compare(found *judge.WholePlan, after []model.Verdict) {
	for _, v := range after {
		// If an array has grown, several requirements have the same origin.
		origin := derive.RestatedRequirement(s.Rater.System, v.Requirement, found.System)
		switch {
		case v.Status == model.Pass:
		case slices.Contains(s.met, origin), slices.Contains(s.open, origin) && v.Status == model.Fail:
			found.Status = model.Fail
		case slices.Contains(s.Wanted, origin) && found.Status != model.Fail:
			found.Status = v.Status
		case !slices.Contains(s.Wanted, origin) && v.Status == model.Fail:
			found.StillMissed = append(found.StillMissed, improve.TextOf(v.Requirement))
		}
	}
	for _, v := range s.Before {
		now, isStated := s.verdictOn(v.Requirement, found.System, after)
		if !isStated {
			continue
		}
		isBroken := !found.IsUnconfirmed && judge.VerdictWorsens(v.Status, now.Status)
		if isBroken || slices.Contains(s.Wanted, v.Requirement) {
			found.Before = append(found.Before, v)
			found.After = append(found.After, now)
		} else if v.Status == model.Fail && now.Status == model.Undecided {
			found.MayStillMiss = append(found.MayStillMiss, improve.TextOf(v.Requirement))
		}
	}
}

// knownVerdicts returns the verdicts that the search has for sys, the model with some steps. The others are undecided, and
// so is a pass that it has taken on trust.
func (s *search) knownVerdicts(steps plan, sys *model.System) (verdicts []model.Verdict) {
	for _, before := range s.Before {
		v := s.verdict(steps, before.Requirement)
		if v.Status == model.Pass && s.isOnTrust(before.Requirement, v) {
			v.Status = model.Undecided
		}
		if v.Requirement = derive.RestatedRequirement(sys, before.Requirement, s.Rater.System); v.Requirement != nil {
			verdicts = append(verdicts, v)
		}
	}
	return verdicts
}

// needs reports whether p meets q, but no plan that was tried does so without the step c. That includes the rest of p, and
// all other candidates together. p must lower no failure rate.
func (s *search) needs(p plan, c step, q *model.Requirement) bool {
	lacksIt := func(other plan) bool { return !slices.ContainsFunc(other, c.clashesWith) }
	if s.ctx.Err() != nil || s.listed[q] == nil || slices.ContainsFunc(s.passing[q], lacksIt) {
		return false
	}
	s.allowMoreWork()
	if v := s.verdict(p, q); v.Status == model.Fail || isSimulated(v) {
		return false
	}
	others := s.allowed(q)
	slices.Reverse(others) // Of two steps that clash, the later stays. Few replicas are quicker to solve.
	others = slices.DeleteFunc(append(others, p...), func(other step) bool {
		return other.clashesWith(c) || s.tierOf(other) == failureRate
	})
	rest := slices.DeleteFunc(slices.Clone(p), func(other step) bool { return other == c })
	return s.verdictBy(answer.Comparison, plan(nil).with(others...), q).Status == model.Fail && !s.meets(rest, q)
}
