package cmd

import (
	"context"
	"fmt"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/report"
)

// costs draws what every variant costs, with the downtime of one target.
func (p *program) costs(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	err := p.parallel(ctx, len(variants), func(ctx context.Context, i int) error {
		v := &variants[i]
		target, err := f.only(v.System)
		if asked, _ := f.explained(v.System); len(asked) == 1 {
			target, err = asked[0], nil
		}
		if err != nil {
			return err
		}
		if money := v.System.Targets[0].Money; money == nil || !money.Priced {
			return &failure{exitUndecided, fmt.Errorf("nothing in %s has a price", v.File), "write `costs 420/mo` into a component"}
		}
		opts := f.options([]string{target})
		opts.LongRun = true
		found, err := answer.Evaluate(ctx, v.System, answer.Options{Options: opts})
		if err == nil {
			v.Results = found.Results
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return report.CostChart(variants), nil
}
