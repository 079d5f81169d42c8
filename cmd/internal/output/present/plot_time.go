package present

import (
	"context"
	"fmt"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// drawReliability draws the probability of no outage, over time.
func (p *plot) drawReliability(ctx context.Context) (chart.Picture, error) {
	return p.drawOverTime(ctx, model.Reliability)
}

// drawAvailability draws the point availability over time, starting with everything up.
func (p *plot) drawAvailability(ctx context.Context) (chart.Picture, error) {
	return p.drawOverTime(ctx, model.PointAvailability)
}

// drawOverTime draws a measure over time for the main services of each of p.variants. If there are too many services,
// it draws the least available ones.
func (p *plot) drawOverTime(ctx context.Context, m model.Measure) (chart.Picture, error) {
	maxCurves := report.MaxLines // for each variant
	if p.Targets == nil {        // unless the user named the services, the variants share that limit
		maxCurves = max(1, maxCurves/len(p.variants))
	}
	var curves []report.Course
	omitted := 0
	for i, v := range p.variants {
		names := summary.Choose(v.System, p.Targets)
		if len(names) > maxCurves {
			omitted = max(omitted, len(names)-maxCurves)
			var err error
			names, err = v.analysis.LeastAvailable(ctx, names, maxCurves)
			if err != nil {
				return nil, err
			}
		}
		found, err := v.analysis.Curves(ctx, analyze.CurveQuestion{
			Targets:  names,
			Measure:  m,
			End:      p.Mission,
			Coarse:   p.coarse,
			Simulate: p.Simulate,
			Runs:     p.Runs,
		})
		if err != nil {
			return nil, err
		}
		for _, curve := range found {
			curves = append(curves, report.Course{Variant: i, Target: curve.Target, Values: curve.Values})
		}
		if last := found[0].Values[len(found[0].Values)-1]; last.Runs > 0 || p.Simulate {
			v.SetSimulation(&report.Simulation{Seed: p.Seed, Runs: last.Runs, Confidence: plotConfidence})
		}
	}
	picture := report.CourseChart(p.reports(), m, curves)
	if omitted > 0 {
		note := fmt.Sprintf("Only the least available services are shown (%d omitted).", omitted)
		picture.Caption = picture.WithNote(note)
	}
	return picture, nil
}

// drawTimeToFailure draws the distribution of the time to the first outage of one target. It simulates if the solver
// has no precise reliability for that target. It returns an error if there are several variants.
func (p *plot) drawTimeToFailure(ctx context.Context) (chart.Picture, error) {
	if len(p.variants) != 1 {
		return nil, p.cannotCompare("Use `--kind reliability` to compare them.")
	}
	v := p.variants[0]
	target, err := p.onlyTarget(v.System)
	if err != nil {
		return nil, err
	}
	curve, mttf, err := v.analysis.Lifetime(ctx, target, p.Mission)
	if err != nil {
		return nil, err
	}
	if curve == nil {
		return p.drawDistribution(ctx)
	}
	return report.LifetimeChart(v.Variant, report.Course{Target: curve.Target, Values: curve.Values}, mttf), nil
}
