package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file decides variants of a model between the points of a sweep, with limited work. Work is in the solver's steps.

const (
	leastProbeWork = 800_000_000 // leaves some of a second for the work that no engine counts
	probeShare     = 0.4         // of the work of the points

	// Compiling a model and setting up the solver take about this long. BenchmarkBoundary shows the effect.
	workPerModel = 2_000_000
	workPerNode  = 40_000

	// These simulations do not report their events. See the limits of package answer.
	sideEvents       = 800_000 // of the windows of the SLOs, or of the time to failure
	crossCheckEvents = 200_000
)

// A prober decides further variants of a model. They may take about a second, or half of the work of the sweep.
type prober struct {
	left     int64
	perPoint int64 // the mean work of a point
	last     int64 // the work of the last call of status
}

// newProber returns a prober for a sweep whose points have their Story.
func newProber(points []*Analyzer) *prober {
	var work int64
	for _, point := range points {
		work += point.setupWork() + point.rememberedWork()
	}
	return &prober{
		left:     max(leastProbeWork, int64(probeShare*float64(work))),
		perPoint: work / int64(len(points)),
	}
}

// isSpent reports whether too little work is left to decide all requirements of another variant.
func (p *prober) isSpent() bool { return max(p.perPoint, p.last) > p.left }

// clearlyMisses reports whether a short simulation shows that a misses a limit on the downtime. That takes about a tenth of
// the work of status, unless the model is quick to solve.
func (p *prober) clearlyMisses(ctx context.Context, a *Analyzer) bool {
	limits := lists.Filter(a.Requirements(), func(q *model.Requirement) bool { return improve.Allowed(a.System, q) <= 1 })
	d := a.engines().DecideClear(ctx, a.System, limits)
	if d == nil {
		return false
	}
	p.left -= a.setupWork() + answer.StepsPerEvent*d.Simulation.Events
	return slices.ContainsFunc(d.Verdicts, func(v model.Verdict) bool { return v.Status == model.Fail })
}

// status returns the worst verdict of `nines eval` on some requirements of a. It is undecided after any error, and
// without requirements.
func (p *prober) status(ctx context.Context, a *Analyzer, requirements []*model.Requirement) model.Status {
	before := a.rememberedWork()
	err := a.evaluateLimited(ctx, requirements) // The results count their own steps.
	metered, steps := answer.Metered(ctx)
	var verdicts []model.Verdict
	if err == nil {
		verdicts, err = a.decideQuickly(metered, answer.StoryVerdicts, requirements)
	}
	p.last = a.setupWork() + a.rememberedWork() - before + steps()
	p.left -= p.last
	if err != nil || len(verdicts) == 0 {
		return model.Undecided
	}
	return a.storyOf(nil, verdicts).Status()
}

func (a *Analyzer) setupWork() int64 { return workPerModel + workPerNode*int64(len(a.System.Nodes)) }

// rememberedWork estimates the work behind the results and the simulated verdicts of a.
func (a *Analyzer) rememberedWork() int64 {
	work := answer.StepsPerEvent * a.memory.quickEvents
	for _, r := range a.memory.results {
		work += r.answer.Work()
	}
	if a.memory.risks != nil || len(a.memory.mttf) > 0 {
		work += answer.StepsPerEvent * sideEvents
	}
	if slices.ContainsFunc(a.knownResults(), hasEstimate) {
		work += answer.StepsPerEvent * crossCheckEvents
	}
	return work
}

func hasEstimate(r model.Result) bool {
	return slices.ContainsFunc(r.Values, func(v model.Value) bool { return v.Estimated })
}
