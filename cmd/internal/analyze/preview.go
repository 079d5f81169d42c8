package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// Preview returns a first estimate of the headline, such as "shop ≈ 99.90 %", or "" if little effort gives none. It
// shares no results with the other operations of a. So it may run beside them, and cannot change their output.
func (a *Analyzer) Preview(ctx context.Context) string {
	var ignored error // The main calculation reports any fault.
	defer model.Catch(&ignored)
	names := a.Headline()
	if names == nil || a.FaultTree || judge.HasUnrepaired(a.System) {
		return ""
	}
	names = slices.Concat(names, summary.Contenders(a.System, a.Targets))
	quick := &Analyzer{
		Model:   a.Model,
		Options: Options{Limits: a.WithNewCache(), Targets: a.Targets, Seed: a.Seed, Workers: 1, Typing: true},
	}
	q := Question{Targets: lists.Unique(names), Measures: []model.Measure{model.Unavailability}, LongRun: true}
	found, err := quick.Results(ctx, q)
	if err != nil || ctx.Err() != nil {
		return ""
	}
	lead := judge.ResultOf(found.Results, quick.storyOf(found.Results, nil).Lead)
	if lead == nil {
		return ""
	}
	up, known := lead.Find(model.Availability)
	if !known || quantity.Loose(up) {
		return ""
	}
	return lead.Target.Name + " " + quantity.InProse(up)
}
