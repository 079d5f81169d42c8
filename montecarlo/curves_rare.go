package montecarlo

import (
	"cmp"
	"context"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/stats"
)

// rareFailures estimates 1 minus the measure of target t by rare-event simulation, for the indexes of the points at
// which that applies. One study of the steady state serves all points that are late enough for the start not to matter.
// Each other point of the reliability gets a study of fresh branches.
func (c *curveStudy) rareFailures(ctx context.Context, t int) (map[int]stats.Estimate, error) {
	const precision = 0.02 // about the width of a line in a chart
	confidence := c.opts.Confidence
	s, _, err := prepare(ctx, c.program.Sys, Options{
		Targets:    []string{c.program.Sys.Targets[t].Name},
		Measures:   []model.Measure{c.measure, model.Unavailability},
		At:         c.end,
		NoMission:  true,
		Until:      precision,
		Events:     c.opts.Events,
		Confidence: confidence,
		Seed:       c.opts.Seed,
		Workers:    c.opts.Workers,
	})
	if err != nil {
		return nil, err
	}
	steady := s.studies[0]
	if steady.kind != stats.SteadyBranches || !steady.program.Scopes[0].HasMTTF {
		return nil, nil
	}
	var missions []*study
	for i := range c.points {
		m := s.addStudy(stats.Mission, steady.program, steady.processes)
		m.steadyState = steady
		m.duration = c.timeOf(i)
		missions = append(missions, m)
	}
	s.planFreshBranches()
	s.studies = slices.DeleteFunc(s.studies, func(m *study) bool { return m.kind == stats.Mission }) // c has done plain runs
	// The studies of all points share these events.
	s.MissionEvents = 2 * c.opts.Events
	if err := cmp.Or(s.work(ctx), ctx.Err()); err != nil {
		return nil, err
	}
	found := map[int]stats.Estimate{}
	for i, m := range missions {
		if p, known := m.forecastFromSteadyState(0, confidence); known {
			found[i] = p.atEnd
			if c.measure == model.Reliability {
				found[i] = p.failure
			}
		}
		if m.fresh != nil {
			if e, known := m.fresh.freshFailure(0, confidence); known {
				found[i] = e.Observed()
			}
		}
	}
	return found, nil
}
