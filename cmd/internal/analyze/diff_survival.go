package analyze

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/model"
)

// This file compares two versions of a model that both miss a `survives` requirement. A breaking set is a set of
// components or domains whose failure takes the service down.

// compareSurvival compares the breaking sets of two versions. It ignores the time limit of a drill, and does not tell
// judge.Better from judge.Same.
func compareSurvival(ctx context.Context, was, is side) judge.Trend {
	a, knownBefore := was.breakingSets(ctx)
	b, knownAfter := is.breakingSets(ctx)
	if !knownBefore || !knownAfter {
		return judge.Unclear
	}
	margin := 1.0 // With the same lives and schedules, the errors of the estimates cancel.
	if !maps.Equal(a.renewals, b.renewals) {
		margin = max(a.margin, b.margin)
	}
	switch {
	case survivesLess(a, b.withRisksTimes(1/margin)):
		return judge.Worse
	case survivesLess(a, b.withRisksTimes(margin)):
		return judge.Unclear
	}
	return judge.Same
}

// survivesLess reports whether fewer failures break the requirement in b than in a, or whether its breaking sets are
// more numerous, are likelier, or make more requests fail.
func survivesLess(a, b breakingSets) bool {
	if a.all.Status == model.Pass || b.all.Status == model.Pass {
		return b.all.Status == model.Fail
	}
	smallestBefore, smallest := len(a.all.Broken[0]), len(b.all.Broken[0])
	switch {
	case smallest != smallestBefore:
		return smallest < smallestBefore
	case b.singles > a.singles, judge.Above(b.singlesRisk, a.singlesRisk), judge.Above(a.all.Answered, b.all.Answered):
		return true
	case b.singles < a.singles:
		return false
	}
	isLikelier := a.isComplete && b.isComplete && judge.Above(b.othersRisk, a.othersRisk)
	return isLikelier || b.all.Ways.Cmp(a.all.Ways) > 0
}

// anyFactor is the margin of an estimate that says nothing.
const anyFactor = 1e100

// breakingSets describes the minimal breaking sets of a requirement.
type breakingSets struct {
	all         model.Verdict
	singles     int     // the number of sets with one member
	singlesRisk float64 // the sum of their probabilities
	othersRisk  float64 // the same for the other sets, if isComplete
	isComplete  bool

	renewals map[string]string // by the name of a renewed member: a fingerprint of its lives and schedules
	margin   float64           // the factor by which the risks of these members may be wrong
}

func (s breakingSets) withRisksTimes(factor float64) breakingSets {
	s.singlesRisk *= factor
	s.othersRisk *= factor
	return s
}

// addMember returns the probability that a part is down by itself, which is an estimate if the part is renewed.
func (s *breakingSets) addMember(sys *model.System, part int) float64 {
	p := &sys.Parts[part]
	if sys.RenewalInterval(part) == 0 {
		return answer.OwnUnavailability(p)
	}
	var facts []any
	for _, m := range sys.Maintenances {
		if slices.Contains(sys.Renewed(&m), part) {
			facts = append(facts, [2]float64{m.Every, m.First})
		}
	}
	s.margin = max(s.margin, model.RenewalMargin)
	if hasUnevenGaps := len(facts) > 1; hasUnevenGaps {
		s.margin = anyFactor
	}
	for _, m := range p.Modes {
		facts = append(facts, m.Every)
	}
	s.renewals[p.Name] = fmt.Sprintf("%#v", facts)
	return answer.OwnUnavailability(sys.WithConstantRates(part))
}

// breakingSets finds the breaking sets of the requirement of s, and reports whether they could be counted. A verdict
// lists only the smallest few, so it asks again without the single points of failure until it has seen them all.
func (s side) breakingSets(ctx context.Context) (sets breakingSets, known bool) {
	sys := s.analyzer.System
	q := s.verdict.Requirement
	parts := slices.Clone(q.Survives.Parts)
	sets.renewals = map[string]string{}
	partNamed := map[string]int{}
	for _, part := range parts {
		partNamed[sys.Parts[part].Name] = part
	}
	for isFirst := true; ; isFirst = false {
		rest := &model.Survival{Count: min(q.Survives.Count, len(parts)), Parts: parts}
		v, err := s.analyzer.engines().For(answer.Unlimited).
			Survives(ctx, sys, &model.Requirement{Target: q.Target, Survives: rest})
		if err != nil || v.Status != model.Pass && (v.Ways == nil || len(v.Broken) == 0) {
			return sets, false
		}
		if isFirst {
			sets.all = v
		}
		sets.othersRisk = 0
		for _, names := range v.Broken {
			risk := 1.0
			for _, name := range names {
				risk *= sets.addMember(sys, partNamed[name])
			}
			if len(names) != 1 {
				sets.othersRisk += risk
				continue
			}
			sets.singles++
			sets.singlesRisk += risk
			parts = slices.DeleteFunc(parts, func(part int) bool { return part == partNamed[names[0]] })
		}
		sets.isComplete = v.Status == model.Pass || v.Ways.IsInt64() && v.Ways.Int64() == int64(len(v.Broken))
		if sets.isComplete || len(parts) == len(rest.Parts) {
			return sets, true
		}
	}
}
