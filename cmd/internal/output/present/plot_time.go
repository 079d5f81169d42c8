package present

import (
	"context"
	"fmt"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/quantity"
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
	maxCurves := plots.MaxLines // for each variant
	if p.Targets == nil {       // unless the user named the services, the variants share that limit
		maxCurves = max(1, maxCurves/len(p.variants))
	}
	var curves []plots.Course
	omitted := 0
	for i, v := range p.variants {
		names := p.servicesOf(v)
		if len(names) > maxCurves {
			omitted = max(omitted, len(names)-maxCurves)
			var err error
			names, err = v.analysis.LeastAvailable(ctx, names, maxCurves)
			if err != nil {
				return nil, err
			}
		}
		found, err := p.curves(ctx, v, m, names)
		if err != nil {
			return nil, err
		}
		runs := 0
		for _, curve := range found {
			runs = max(runs, curve.Values[len(curve.Values)-1].Runs)
			curves = append(curves, plots.Course{Design: i, Target: curve.Target, Values: curve.Values})
		}
		if runs > 0 || p.Simulate {
			v.Simulation = &plots.Simulation{Seed: p.Seed, Runs: runs, Confidence: plotConfidence}
		}
	}
	if curves == nil {
		return nil, failure.Invalid(addService, noService)
	}
	// Variants settle at different times. Their availabilities are compared up to the latest.
	end := 0.0
	for _, c := range curves {
		end = max(end, c.End())
	}
	endsEarly := slices.ContainsFunc(curves, func(c plots.Course) bool { return c.End() < end })
	if m == model.PointAvailability && p.Mission == 0 && endsEarly {
		p.Mission = end
		return p.drawOverTime(ctx, m)
	}
	if m == model.PointAvailability {
		if err := p.addLongRun(ctx, curves); err != nil {
			return nil, err
		}
	} else if err := p.addStories(ctx); err != nil {
		return nil, err
	}
	picture := plots.OverTime(p.designs(), m, curves, p.Mission > 0)
	if omitted > 0 {
		note := fmt.Sprintf("Only the least available services are shown (%d omitted).", omitted)
		picture.Caption = picture.WithNote(note)
	}
	return picture, nil
}

// addLongRun gives each curve of a repaired service its steady-state availability. The last point of a curve is no
// substitute, because it depends on the time of the week and on the noise of a simulation.
func (p *plot) addLongRun(ctx context.Context, curves []plots.Course) error {
	for i, c := range curves {
		v := p.variants[c.Design]
		if len(judge.FactsOf(v.System, c.Target).Unrepaired) > 0 {
			continue
		}
		found, err := v.analysis.Results(ctx, analyze.Question{Targets: []string{c.Target.Name}, LongRun: true})
		if err != nil {
			return err
		}
		if up, known := found.Results[0].Find(model.Availability); known {
			curves[i].LongRun = &up
		}
	}
	return nil
}

// fallsEarly reports whether a curve falls to 50 % so soon that a linear axis up to end would hide its shape.
func fallsEarly(values []model.Value, end float64) bool {
	const early = 0.05 // a share of the axis
	return slices.ContainsFunc(values, func(v model.Value) bool { return v.Value <= 0.5 && v.At <= early*end })
}

// curves calculates m over time for the named services of v. If the reliability of a service falls much sooner than the
// others, it gets its own, shorter curve, unless the user has chosen the end.
func (p *plot) curves(ctx context.Context, v *variant, m model.Measure, names []string) ([]analyze.Curve, error) {
	q := analyze.CurveQuestion{
		Targets:  names,
		Measure:  m,
		End:      p.Mission,
		Coarse:   p.coarse,
		Simulate: p.Simulate,
		Runs:     p.Runs,
	}
	found, err := v.analysis.Curves(ctx, q)
	if failure.IsNoResult(err) {
		for _, name := range names {
			if reason := needsRepairTimes(v.System, name); reason != nil {
				return nil, reason
			}
		}
	}
	if err != nil || m != model.Reliability || len(found) == 1 || p.Mission > 0 {
		return found, err
	}
	for i, curve := range found {
		if fallsEarly(curve.Values, curve.Values[len(curve.Values)-1].At) {
			q.Targets = []string{curve.Target.Name}
			alone, err := v.analysis.Curves(ctx, q)
			if err != nil {
				return nil, err
			}
			found[i] = alone[0]
		}
	}
	return found, nil
}

// drawTimeToFailure draws the distribution of the time to the first outage of one target. It simulates if the solver
// has no precise reliability for that target. It returns an error if there are several variants.
func (p *plot) drawTimeToFailure(ctx context.Context) (chart.Picture, error) {
	if len(p.variants) != 1 {
		return nil, p.cannotCompare("Use `--kind reliability` to compare them.")
	}
	v := p.variants[0]
	target, err := p.onlyTarget(v)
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
	return plots.Lifetime(v.Design, plots.Course{Target: curve.Target, Values: curve.Values}, mttf), nil
}

// drawInsteadOfLongRun draws the availability over time if the chart would show only the steady state of services that
// end up down for good. It returns nil otherwise, or if the curve takes over half of the remaining time.
func (p *plot) drawInsteadOfLongRun(ctx context.Context) (chart.Picture, error) {
	lasts := func(v *variant) bool {
		if p.Kind == ninesKind {
			return !v.endsDown(ctx, p.Targets)
		}
		return !v.endsDown(ctx, p.servicesOf(v))
	}
	if p.Kind != ninesKind && p.Kind != downtimeKind || slices.ContainsFunc(p.variants, lasts) {
		return nil, nil
	}
	for _, v := range p.variants {
		v.Simulation = nil // it belongs to the requested chart
	}
	other := *p
	other.Kind = availabilityKind
	if err := other.setServices(ctx); err != nil {
		return nil, err
	}
	half, cancel := analyze.HalfTime(ctx)
	defer cancel()
	picture, _ := other.drawAvailability(half)
	g, isDrawn := picture.(*chart.Curves)
	if !isDrawn {
		return nil, ctx.Err()
	}
	g.Caption = g.WithNote("There is no long-run value to show, because some failures are permanent.")
	if p.HasWindow {
		g.Caption = g.WithNote("So --window " + quantity.Literal(p.Window) + " has no effect.")
	}
	return g, nil
}

// endsDown reports whether all of the named services are known to end up down for good. nil means all services.
func (v *variant) endsDown(ctx context.Context, services []string) bool {
	if v.FaultTree || !judge.HasUnrepaired(v.System) {
		return false
	}
	found, err := v.analysis.Results(ctx, analyze.Question{Targets: services, LongRun: true})
	return err == nil && !slices.ContainsFunc(found.Results, func(r model.Result) bool { return !summary.EndsDown(v.System, r) })
}
