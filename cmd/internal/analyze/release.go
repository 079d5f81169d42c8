package analyze

import (
	"fmt"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// This file is the place at which values and verdicts leave the analysis.

// outputs are the values and verdicts that an Analyzer is about to return. Any field may be empty.
type outputs struct {
	results      []model.Result
	explanations []model.Explanation
	verdicts     []model.Verdict
	risks        []judge.Risk
	curves       []Curve
	plan         *model.Plan

	target model.Target // of value
	value  *model.Value
}

// release prepares out for the caller, in place. It does five things, and doing them again changes nothing:
//
//   - It checks the identities of package judge, and panics if one is violated. Callers tolerate the errors of optional
//     steps, so an error could end in a passed check.
//   - It gives each result the Life that is known so far.
//   - It adds the error of the compiler's approximations. That comes after the choice of an
//     engine, because no amount of simulation would remove that error.
//   - It removes the causes that lower the downtime; see relief.go.
//   - It withholds the verdicts and distributions that depend on something unknown; see judge.Doubts.
func (a *Analyzer) release(out outputs) {
	about := func(t model.Target) judge.ErrorBasis { return a.basisOf(t, out.results) }
	for i := range out.results {
		a.releaseResult(&out.results[i])
		removeRelief(&out.results[i])
		judge.WithholdDistributions(a.System, &out.results[i])
	}
	for i := range out.explanations {
		a.releaseResult(&out.explanations[i].Result)
		removeRelief(&out.explanations[i].Result)
		judge.WithholdDistributions(a.System, &out.explanations[i].Result)
	}
	for i, r := range out.risks {
		basis := about(r.Target)
		basis.Budget = r.Allowed
		out.risks[i].Values = releasedValues(basis, r.Values)
	}
	for i, c := range out.curves {
		out.curves[i].Values = releasedValues(about(c.Target), c.Values)
	}
	if out.value != nil {
		*out.value = *released(about(out.target), out.value)
	}
	releasePlan(out.plan)
	for i := range out.verdicts {
		v := &out.verdicts[i]
		t := a.System.Targets[v.Requirement.Target]
		if v.Remedy != nil {
			remedy := *v.Remedy
			remedy.Value = released(bareBasis(t), remedy.Value)
			v.Remedy = &remedy
		}
		releasePlan(v.Together)
		mustHold(t, judge.CheckVerdict(v))
		if v.Value != nil {
			mustHold(t, judge.CheckValue(*v.Value))
		}
		judge.Settle(a.System, v)
	}
}

// released returns a checked and marked copy of v, a value of r.Target. It returns nil for nil.
func released(r judge.ErrorBasis, v *model.Value) *model.Value {
	if v == nil {
		return nil
	}
	mustHold(r.Target, judge.CheckValue(*v))
	marked := judge.Qualified(r, *v)
	return &marked
}

func releasedValues(r judge.ErrorBasis, values []model.Value) []model.Value {
	values = slices.Clone(values)
	for i := range values {
		values[i] = *released(r, &values[i])
	}
	return values
}

func (a *Analyzer) releaseResult(r *model.Result) {
	mustHold(r.Target, judge.CheckComplements(r))
	basis := judge.ErrorBasis{Result: *r}
	r.Values = releasedValues(basis, r.Values)
	r.MissionDurability = released(basis, r.MissionDurability)
	if life := a.memory.lives[r.Target.Name]; life != nil {
		r.Life = &model.Life{Values: releasedValues(basis, life.Values), Mission: life.Mission}
	}
	r.Losses = slices.Clone(r.Losses)
	for i, l := range r.Losses {
		r.Losses[i].Rate = released(basis, l.Rate)
	}
}

func releasePlan(p *model.Plan) {
	if p == nil {
		return
	}
	r := bareBasis(p.Target)
	p.Before = *released(r, &p.Before)
	p.After = *released(r, &p.After)
	if g := p.Goal; g != nil {
		p.Goal = &model.WindowGoal{Requirement: g.Requirement, Before: *released(r, &g.Before), After: *released(r, &g.After)}
	}
	for i := range p.Steps {
		fix := &p.Steps[i].Improvement
		fix.Value = released(r, fix.Value)
	}
}

// mustHold panics if a result of t violates an identity.
func mustHold(t model.Target, violation error) {
	if violation != nil {
		panic(fmt.Errorf("the results for %s contradict each other: %w", t.Name, violation))
	}
}

// basisOf returns what is known about t. fresh has results that may not be remembered yet.
func (a *Analyzer) basisOf(t model.Target, fresh []model.Result) judge.ErrorBasis {
	r := bareBasis(t)
	if !t.Approximated {
		return r
	}
	for _, known := range slices.Concat(fresh, a.knownResults()) {
		if known.Target.Name == t.Name {
			r.Values = append(r.Values, known.Values...)
			if r.Cases == nil {
				r.Cases = known.Cases
			}
		}
	}
	return r
}

// bareBasis returns the basis for a value of t in a changed model, to which the known results do not apply.
func bareBasis(t model.Target) judge.ErrorBasis {
	return judge.ErrorBasis{Result: model.Result{Target: t}}
}
