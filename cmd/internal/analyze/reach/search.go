package reach

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/dials"
	"nines/cmd/internal/judge"
	"nines/model"
)

// This file rates plans, and counts the work.

// Work is counted in the solver's steps of about a nanosecond.
const (
	stageWork   = 6e9 // the limit of each stage of a search, such as the steps for one requirement
	quickWork   = 1e9 // the same with Options.Quick
	maxStages   = 5   // limits the whole search, in multiples of a stage
	verdictWork = 1e7 // what a verdict takes beyond what the engines count
)

// A search holds the state of one call of Find.
type search struct {
	Options
	ctx, unmetered context.Context

	before []model.Verdict      // of `nines check` on the unchanged model
	met    []*model.Requirement // by the unchanged model
	goals  []*model.Requirement // the others that the steps so far meet

	dials     []*dials.Dial
	dialSteps []step
	listed    map[*model.Requirement][]step // see candidates
	verdicts  map[verdictKey]model.Verdict

	solverWork func() int64
	otherWork  int64
	workLimit  int64
}

type verdictKey struct {
	requirement *model.Requirement
	edits       string
}

func newSearch(ctx context.Context, opts Options) *search {
	s := &search{Options: opts, unmetered: ctx, dials: opts.Dials.All()}
	s.ctx, s.solverWork = answer.Metered(ctx)
	s.listed = map[*model.Requirement][]step{}
	s.verdicts = map[verdictKey]model.Verdict{}
	s.allowMoreWork()
	return s
}

func (s *search) work() int64 { return s.solverWork() + s.otherWork }

func (s *search) stageWork() int64 {
	if s.Quick {
		return quickWork
	}
	return stageWork
}

// allowMoreWork begins a stage.
func (s *search) allowMoreWork() { s.workLimit = min(s.work()+s.stageWork(), maxStages*s.stageWork()) }

// isSpent reports whether the stage may decide no more requirements.
func (s *search) isSpent() bool { return s.work() >= s.workLimit || s.ctx.Err() != nil }

// verdict decides q for the model with a plan. It is undecided and has no value if that model is invalid or has another
// limit, or if the work is spent.
func (s *search) verdict(p plan, q *model.Requirement) model.Verdict {
	key := verdictKey{requirement: q, edits: answer.EditsKey(p.edits())}
	v, known := s.verdicts[key]
	if known {
		return v
	}
	v = model.Verdict{Requirement: q, Status: model.Undecided}
	if s.isSpent() {
		return v
	}
	if edited := s.Rater.Load(p.edits()); edited != nil {
		switch restated := edited.Restated(q, s.Rater.System); {
		case restated == nil || !hasSameLimit(q, restated):
		case len(p) > 0 && s.IsSame(q, s.Rater.System, restated, edited):
			v = s.verdict(nil, q)
		default:
			v = s.decide(edited, restated)
		}
	}
	s.verdicts[key] = v
	s.Tried(len(s.verdicts), float64(s.work())/float64(maxStages*s.stageWork()))
	return v
}

// hasSameLimit reports whether two versions of a requirement ask as much. A scenario can change a param in one.
func hasSameLimit(a, b *model.Requirement) bool {
	survivesAsMany := a.Survives == nil || a.Survives.Count <= b.Survives.Count
	return a.Bound == b.Bound && a.Confidence == b.Confidence && a.Window == b.Window && a.At == b.At &&
		a.Within == b.Within && a.Loss == b.Loss && survivesAsMany
}

// decide decides q with little effort, and again with more if it seems to be met.
func (s *search) decide(sys *model.System, q *model.Requirement) model.Verdict {
	v := model.Verdict{Requirement: q, Status: model.Undecided}
	first := answer.Trial
	if q.IsObjective() { // Each of its runs is short, and tells much.
		first = answer.Comparison
	}
	opts := answer.DecideOptions{Effort: answer.Limited, RoughValues: true}
	for _, task := range []answer.Task{first, answer.Confirmation} {
		d, err := s.Rater.Engines.For(task).Decide(s.ctx, sys, []*model.Requirement{q}, opts)
		if err != nil {
			break
		}
		s.otherWork += verdictWork
		if d.Simulation != nil {
			s.otherWork += answer.StepsPerEvent * d.Simulation.Events
		}
		v = d.Verdicts[0]
		if v.Status != model.Undecided || v.Value != nil && judge.Distance(v) > 0 {
			break
		}
	}
	return v
}

func (s *search) meets(p plan, q *model.Requirement) bool {
	return s.verdict(p, q).Status == model.Pass
}

// keeps reports whether a plan is safe, and breaks none of the requirements. One that takes the effort of `nines check`
// to decide counts as kept, unless it has moved beyond its limit.
func (s *search) keeps(p plan, requirements []*model.Requirement) bool {
	isBroken := func(q *model.Requirement) bool {
		v := s.verdict(p, q)
		if v.Status != model.Undecided {
			return v.Status == model.Fail
		}
		isClose := slices.Contains(s.met, q) && !s.meets(nil, q)
		return !isClose || judge.Distance(v) > max(0, judge.Distance(s.verdict(nil, q)))
	}
	return s.isSafe(p) && !slices.ContainsFunc(requirements, isBroken)
}

const (
	leastGain  = 0.03 // the smallest change of a distance that counts as help
	enoughGain = 100  // more than any change of a distance
)

// gain returns how much closer to q a further step takes a plan. It is at least enoughGain if q is then met.
func (s *search) gain(p plan, c step, q *model.Requirement) float64 {
	return gainBetween(s.verdict(p, q), s.verdict(p.with(c), q))
}

// gainBetween is like gain for two verdicts. It is 0 if the difference is within the noise of a simulation.
func gainBetween(before, after model.Verdict) float64 {
	const unknown = 30 // the distance from which the gain of a first value counts
	if after.Status == model.Pass {
		return enoughGain - min(0, judge.Distance(after))
	}
	if after.Value != nil && before.Value != nil && after.Value.Method == model.Simulated {
		higher, lower := *before.Value, *after.Value
		if higher.Value < lower.Value {
			higher, lower = lower, higher
		}
		// The two simulations share a seed, so their difference is more precise than its margin says.
		if higher.Value-lower.Value < answer.Margin(higher, lower)/2 {
			return 0
		}
	}
	return min(judge.Distance(before), unknown) - judge.Distance(after)
}
