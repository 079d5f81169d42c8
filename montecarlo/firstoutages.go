package montecarlo

import (
	"cmp"
	"context"
	"math"

	"nines/model"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/sampling"
	"nines/montecarlo/internal/stats"
)

// The numbers of first outages with which FirstOutages gives a result, and at which it stops. They give each share to
// within 10 and 1.6 percentage points.
const (
	fewestFirstOutages = 100
	enoughFirstOutages = 4000
)

// FirstOutages estimates the share of each event in the first outages of the named target, starting with everything
// new. It counts those within opts.At seconds, or all if that is 0. Only Outages and its confidence interval are set in
// the result, in which each event is followed by its failure modes. The result is nil if too few runs have an outage.
//
// FirstOutages also uses the options Confidence, Seed, Events and SplitOutages. It returns the errors of Simulate, and
// the error of ctx if that ends.
func FirstOutages(ctx context.Context, sys *model.System, target string, opts Options) ([]model.Importance, error) {
	end := cmp.Or(opts.At, math.Inf(1))
	opts.Targets = []string{target}
	chosen, err := check(sys, &opts)
	if err != nil {
		return nil, err
	}
	sub := engine.Extract(sys.Unannounced(), chosen[:1])
	sub.Subsystems = 1
	sub.FollowsMembers = true
	p, err := sampling.Compile(ctx, sub)
	if err != nil {
		return nil, err
	}
	s := &simulation{Options: Options{Causes: opts.Targets}}
	lives := s.addStudy(stats.Mission, p, p.ProcessesFor(1))
	lives.duration = end
	s.planCauses(lives)
	x := lives.processFor(ctx, 0)
	if !x.Lives[0].Mortal || x.Causes == nil {
		return nil, nil
	}
	presence := engine.NewPresence(x.Process, opts.SplitOutages)
	x.Causes.Presence = presence

	budget := cmp.Or(opts.Events, defaultBudget)
	planning := x.Events
	x.EventLimit = planning + 2*budget // Cutting off the last run would favor short lives.
	started := make([]float64, len(presence.Events))
	failures := 0.0
	for ; failures < enoughFirstOutages && lives.effort()+float64(presence.Work) < float64(budget); lives.runs++ {
		x.Stream.Start(opts.Seed, lives.number, uint64(lives.runs))
		x.Causes.Divider.BeginRun(random.Mix(opts.Seed) + random.Mix(uint64(lives.runs)))
		hasFailed := presence.RunToFirstOutage(lives.missionEnd())
		if err := cmp.Or(x.Err(), ctx.Err()); err != nil {
			return nil, err
		}
		if x.Stopped {
			break
		}
		if hasFailed {
			failures++
			presence.AddStarters(started)
		}
		lives.events = x.Events - planning
	}
	if failures < fewestFirstOutages {
		return nil, nil
	}
	return withModes(presence.Events, func(event int32) model.Importance {
		count := min(started[event], failures) // A sum of fractions may round up.
		share := stats.BinomialEstimate(count, failures, opts.Confidence)
		return model.Importance{
			Event:   presence.Events[event].Event,
			Mode:    !presence.Events[event].Listed,
			Outages: count / failures,
			Low:     &model.Importance{Outages: share.Low},
			High:    &model.Importance{Outages: share.High},
		}
	}), nil
}
