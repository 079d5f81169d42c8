package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A Design is one of several models that are compared, with its evaluation.
type Design struct {
	*Analyzer
	Evaluation *Evaluation
}

// ComparedService returns the service to compare if the user has named none; see summary.ComparedService.
func ComparedService(ctx context.Context, designs []Design) string {
	var stories []summary.Story
	for _, d := range designs {
		subjects, _ := d.Subjects(ctx, nil) // After an error, they follow from what is known.
		stories = append(stories, summary.Story{Subjects: subjects, System: d.System})
	}
	return summary.ComparedService(stories)
}

// CompareDesigns returns the result of a service in each design, with its change from the first. A design that lacks the
// service has the result of its lead. The values and verdicts are those of the evaluations.
func CompareDesigns(ctx context.Context, designs []Design, service string) ([]ScenarioResult, error) {
	var list []ScenarioResult
	for i, d := range designs {
		result, err := d.resultOf(ctx, service)
		if err != nil {
			return nil, err
		}
		row := ScenarioResult{Scenario: d.Analyzer, Result: result}
		for _, v := range d.Evaluation.Verdicts {
			if d.isSLOOf(result.Target.Name, v.Requirement) {
				row.Verdicts = append(row.Verdicts, v)
			} else {
				row.Others = append(row.Others, v)
			}
		}
		if i > 0 && !summary.EndsDown(designs[0].System, list[0].Result) && !summary.EndsDown(d.System, result) {
			row.Change = changeOfDowntime(list[0].Result, result, nil)
		}
		list = append(list, row)
	}
	return list, nil
}

// resultOf returns the result of a service, or of the lead if d has no such service.
func (d Design) resultOf(ctx context.Context, service string) (model.Result, error) {
	if !slices.Contains(compiled.TargetNames(d.System.Targets), service) {
		service = d.Evaluation.Subjects.Lead
	}
	if service == "" {
		return model.Result{}, NothingToCompare(d.Name())
	}
	if r := judge.ResultOf(d.Evaluation.Results, service); r != nil {
		return *r, nil
	}
	found, err := d.Results(ctx, Question{Targets: []string{service}}) // A brief evaluation leaves out inner services.
	if err != nil {
		return model.Result{}, err
	}
	return found.Results[0], nil
}

// NothingToCompare returns the error for a design without a service.
func NothingToCompare(file string) error {
	return failure.Invalid("Add a `service` to the model.", "%s has no service to compare.", file)
}

// LeadWith makes the story lead with a compared service, if the model has it, and returns the story. Call it after Tell.
func (a *Analyzer) LeadWith(service string) summary.Story {
	story := *a.memory.story
	if slices.Contains(compiled.TargetNames(a.System.Targets), service) {
		story.Lead = service
		story.Services = lists.Unique(slices.Concat([]string{service}, story.Services))
	}
	story.Compares = false
	a.memory.story = &story
	return story
}
