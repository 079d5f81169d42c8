package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"nines/model"
)

// This file handles the results of objectives, such as "shop within 1h". The JSON lists them at the end of the results.
// All other formats show their values in the verdicts instead, so a Report keeps them apart.

// SetObjectives records the results of the objectives among the verdicts.
func (r *Report) SetObjectives(verdicts []model.Verdict) {
	r.objectives = nil
	for _, v := range verdicts {
		if old := v.Withheld; old != nil {
			v.Value = cmp.Or(v.Value, incomplete(old.Value, v.Reason))
			v.LongOutages = incomplete(old.LongOutages, v.Reason)
		}
		if !v.Requirement.IsObjective() || v.Value == nil {
			continue
		}
		t := r.System.Targets[v.Requirement.Target]
		if v.LongOutages != nil {
			r.addObjective(t, strings.Replace(v.Requirement.Objective, "within", "over", 1), *v.LongOutages)
		}
		r.addObjective(t, v.Requirement.Objective, *v.Value)
	}
}

// incomplete returns a copy of v that is marked as having an unknown error, for the given reason. It returns nil for nil.
func incomplete(v *model.Value, reason string) *model.Value {
	if v == nil {
		return nil
	}
	marked := *v
	marked.Simplified = true
	marked.Note = reason
	if marked.Method == model.Exact {
		marked.Method = model.Approximate
	}
	return &marked
}

// addObjective records v as a result whose name is that of t followed by suffix, unless there is such a result.
func (r *Report) addObjective(t model.Target, suffix string, v model.Value) {
	name := t.Name + " " + suffix
	if r.ResultOf(name) != nil || slices.ContainsFunc(r.objectives, func(other Result) bool { return other.Name == name }) {
		return
	}
	result := model.Result{Target: model.Target{Name: name, Kind: t.Kind}, Values: []model.Value{v}}
	r.objectives = append(r.objectives, newObjective(result, t.Name))
}

// newObjective converts the result of an objective of the named service to its JSON form.
func newObjective(r model.Result, service string) Result {
	out := NewResult(r)
	out.ViewOf = service
	for _, v := range out.Measures.Where(MeasureValue.Finite).Values() {
		out.OwnMeasures = append(out.OwnMeasures, v.Measure)
	}
	return out
}

// WithObjectives returns a copy of r whose Results end with those of its objectives. Each also gets the measures of its
// service, because scripts read a measure such as the unavailability from every result.
func (r Report) WithObjectives() Report {
	results := slices.Clip(r.Results)
	for _, objective := range r.objectives {
		if service := r.ResultOf(objective.ViewOf); service != nil && objective.OwnMeasures != nil {
			measures := Measures{}
			maps.Copy(measures, service.Measures)
			maps.Copy(measures, objective.Measures)
			objective.Measures = measures
		}
		results = append(results, objective)
	}
	r.Results = results
	return r
}

// JSONForm returns the value to encode as JSON: the report with its shown measures and its objectives.
func (r *Report) JSONForm() any { return r.withShownMeasures().WithObjectives() }

// SeparateObjectives undoes WithObjectives in a report that was read from JSON.
func (r *Report) SeparateObjectives() {
	for _, res := range r.Results {
		if res.OwnMeasures != nil {
			maps.DeleteFunc(res.Measures, func(m model.Measure, _ MeasureValue) bool {
				return !slices.Contains(res.OwnMeasures, m)
			})
		}
		if res.isObjective() {
			r.objectives = append(r.objectives, res)
		}
	}
	r.Results = slices.DeleteFunc(r.Results, Result.isObjective)
}

// isObjective reports whether r has measures, and all of them belong to objectives. That includes a view that has only
// the rate of the outages that exceed a recovery time.
func (r Result) isObjective() bool {
	hasValue := func(m model.Measure) bool {
		_, known := r.Measures[m]
		return known
	}
	if r.ViewOf != "" && len(r.Measures) == 1 && hasValue(model.Outages) {
		return true
	}
	return slices.ContainsFunc(model.ResultMeasures(), hasValue) && !slices.ContainsFunc(model.Measures(), hasValue)
}
