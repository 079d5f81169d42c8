package analyze

import (
	"context"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// Durability returns the result of a service with its measures of data loss, if its durability gets the headline.
// Otherwise, or if a limit leaves the durability unknown, it returns nil. results has the steady state of the service.
func (a *Analyzer) Durability(ctx context.Context, results []model.Result, service string) (*model.Result, error) {
	known := judge.ResultOf(results, service)
	if known == nil || known.Target.Kind == model.SystemTarget || a.System.StoresOf(known.Target) == nil {
		return nil, nil
	}
	r := *known
	if _, err := a.AddTimes(ctx, &r); err != nil || summary.Measure(summary.Describe(a.System, r)) != model.Durability {
		return nil, err
	}
	return &r, nil
}
