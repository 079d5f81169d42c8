package montecarlo

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/sampling"
	"nines/montecarlo/internal/stats"
)

// This file goes and sees the outages that a study of the steady state would miss. Frequent small failures, or opening
// hours, can keep a simulation from forcing the failures of a redundant group. If the group is independent of the rest
// and in series with it, each run simulates the two sides separately, each by its best method, and multiplies them.

// A split holds the two sides of a study. Their studies only do runs, and keep no results.
type split struct {
	group, rest side
	causes      [2][]int32 // of the group and the rest; see engine.Program.CauseNumbers
	whole       *sampling.Plan
}

// A side is a study that does some runs for each run of the study that it is a part of.
type side struct {
	*study
	repeats float64
}

// sides returns the studies without a split that make up a run of s.
func (s *study) sides() []side {
	if s.split == nil {
		return []side{{study: s, repeats: 1}}
	}
	return append([]side{s.split.group}, s.split.rest.sides()...)
}

// runLength returns about the seconds that a run of s counts for a target. s must be a study of the steady state.
func (s *study) runLength(target int) float64 {
	switch {
	case s.split != nil:
		return s.split.rest.runLength(target)
	case s.kind == stats.SteadyBranches:
		return s.program.Branching.IdleTime()
	}
	return s.duration * s.program.Sys.Targets[target].Hours.Share()
}

const (
	// A group is split off if it would add the share defaultGoal to the downtime's interval after this much effort.
	splitEffort = 1e6

	maxSplits  = 8  // of one study
	maxRepeats = 64 // of a group, beside a rest whose runs are long
)

// planSplits splits the studies of the steady state that need it, unless the options ask for plain runs.
func (s *simulation) planSplits(ctx context.Context) error {
	if s.Method == Plain || s.Horizon > 0 {
		return nil
	}
	for _, steady := range s.studies {
		p := steady.program
		// A split only estimates the outages if the target has opening hours, and gives no regeneration cycles.
		needsWholeRuns := slices.ContainsFunc(s.questions, func(q *question) bool {
			m := q.verdict.Requirement.Measure.Basis()
			shares := []model.Measure{model.Availability, model.Unavailability, model.Nines, model.TimeUp}
			countsOutages := !slices.Contains(shares, m)
			return q.study == steady && (m == model.MTTF || countsOutages && p.Sys.Targets[q.target].Hours != nil)
		})
		if !steady.kind.IsSteadyState() || !p.AllRepairable() || needsWholeRuns {
			continue
		}
		if err := s.splitStudy(ctx, steady, p.ExpectedDowntime, maxSplits); err != nil {
			return err
		}
		if steady.split != nil && steady.regenerative {
			steady.regenerative = false
			s.planLives(steady)
		}
	}
	return nil
}

// splitStudy splits off up to the given number of groups, beginning with the one that whole would miss the most.
func (s *simulation) splitStudy(ctx context.Context, whole *study, downtime func(target int) float64, groups int) error {
	p := whole.program
	var worst sampling.Unseen
	target, share := 0, defaultGoal
	for t := range p.Targets {
		u := whole.unseenAtFirst(t)
		if harm := u.Harm[stats.UnservedTime]; harm > 0 && harm > share*downtime(t) {
			worst = u
			target = t
			share = harm / downtime(t)
		}
	}
	if worst.Failures == 0 || groups == 0 {
		return nil
	}
	groupSystem, restSystem := p.SplitOff(worst.Node)
	if groupSystem == nil {
		return nil
	}
	group, err := s.planSide(ctx, groupSystem, whole)
	if group == nil || len(group.program.StaticParts) > 0 { // The rest gets the stratified draws of static parts.
		return err
	}
	if group.unseenAtFirst(target).Harm[stats.UnservedTime] > worst.Largest/2 {
		return nil
	}
	rest, err := s.planSide(ctx, restSystem, whole)
	if rest == nil {
		return err
	}
	if err := s.splitStudy(ctx, rest, downtime, groups-1); err != nil {
		return err
	}
	repeats := min(maxRepeats, math.Ceil(rest.expectedEffort()/group.expectedEffort()/2))
	whole.split = &split{
		group: side{study: group, repeats: repeats},
		rest:  side{study: rest, repeats: 1},
		whole: p,
	}
	if whole.causes != nil {
		whole.split.causes = [2][]int32{p.CauseNumbers(group.program.Program), p.CauseNumbers(rest.program.Program)}
	}
	return nil
}

// unseenAtFirst returns what s will not have seen of a target after the effort splitEffort. s must not be split.
func (s *study) unseenAtFirst(target int) sampling.Unseen {
	runs := splitEffort / s.expectedEffort()
	return s.program.Unseen(target, s.coverage(runs, runs*s.runLength(target), 0.95))
}

// planSide returns the study of one side of whole. It returns nil if whole has branches and the side cannot, because
// the time to failure would be lost.
func (s *simulation) planSide(ctx context.Context, sub *engine.Subsystem, whole *study) (*study, error) {
	p, err := sampling.Compile(ctx, sub)
	if err != nil {
		return nil, err
	}
	kind, sets := stats.SteadyPlain, p.EverySet
	if p.BranchesApply() && p.BranchesAreBetter(s.Confidence) {
		kind, sets = stats.SteadyBranches, p.Branching.Sets
	}
	if whole.kind == stats.SteadyBranches && kind != whole.kind {
		return nil, nil
	}
	const noHorizon = 0
	if err := p.PlanFailovers(ctx, sets, noHorizon); err != nil {
		return nil, err
	}
	if kind == stats.SteadyPlain {
		p.TryOtherMembers(ctx, noHorizon)
	}
	side := s.newStudy(kind, p, p.ProcessesFor(s.Workers))
	s.planCauses(side)
	return side, nil
}

// expectedEffort estimates the cost of one run, in events of a small system.
func (s *split) expectedEffort() float64 {
	return s.group.repeats*s.group.expectedEffort() + s.rest.expectedEffort()
}

// run does one run of the whole study in its process x, and leaves the statistics in x.Sums.
func (s *split) run(x *sampling.Sampler) {
	group, rest := s.group.runFor(x), s.rest.runFor(x)
	weights := [2][]float64{make([]float64, len(x.Sums)), make([]float64, len(x.Sums))}
	for t := range x.Sums {
		var g stats.Vector // scaled to a length of about 1
		scale := 1 / s.group.repeats / s.group.runLength(t)
		g.Add(&group[t], scale)
		r := &rest[t]
		x.Sums[t] = bothSides(&g, r, s.whole.Sys.Targets[t].Hours)
		// The two sides each get half of the requests that both fail.
		weights[0][t] = scale * (r[stats.SimulatedTime] - r.Downtime()/2)
		weights[1][t] = g[stats.SimulatedTime] - g.Downtime()/2
	}
	for i, side := range []side{s.group, s.rest} {
		if side.causes != nil {
			x.Causes.TakeOver(side.processes[x.Worker].Causes, s.causes[i], weights[i])
		}
	}
}

// runFor does the runs of s for a run of the whole study in x, and returns their total statistics by target.
func (s side) runFor(x *sampling.Sampler) []stats.Vector {
	y := s.processFor(x.Ctx, x.Worker)
	y.Stream.State = random.Mix(x.Stream.Uint64())
	y.StaticsSlice = x.StaticsSlice
	if s.causes != nil {
		y.Causes.Divider.BeginRun(random.Mix(y.Stream.State))
	}
	y.ResetEvents()
	y.EventLimit = x.EventLimit - x.Events
	total := make([]stats.Vector, len(x.Sums))
	for range int(s.repeats) {
		s.runOneDraw(y)
		for t := range total {
			total[t].Add(&y.Sums[t], 1)
		}
	}
	for t := 0; t < len(total) && s.kind == stats.SteadyPlain && s.split == nil; t++ {
		// These statistics have other meanings in a plain run.
		total[t][stats.IdleSeconds] = 0
		total[t][stats.FirstOutageCount] = total[t][stats.OutageCount]
	}
	x.Events += y.Events
	x.Stopped = x.Stopped || y.Stopped
	return total
}

// bothSides returns the statistics of a target that needs two independent sides. Each is a sum of products of one
// statistic of each side, so the ratio of its mean to the mean time has no bias. Only rest may be limited to opening
// hours.
func bothSides(group, rest *stats.Vector, hours *model.Hours) (both stats.Vector) {
	groupTime, restTime := group[stats.SimulatedTime], rest[stats.SimulatedTime]
	// either returns the time in which the group, the rest or both are in some condition.
	either := func(inGroup, inRest float64) float64 { return inGroup*restTime + inRest*(groupTime-inGroup) }
	// while returns a statistic that counts for each side only while the other is not in some condition.
	while := func(stat int, notInGroup, notInRest float64) float64 {
		return group[stat]*(restTime-notInRest) + rest[stat]*(groupTime-notInGroup)
	}
	const down, unserved, wrong = stats.DownTime, stats.UnservedTime, stats.WrongAnswerTime
	both[stats.SimulatedTime] = groupTime * restTime
	both[stats.IdleSeconds] = group[stats.IdleSeconds] * rest[stats.IdleSeconds]
	both[down] = either(group[down], rest[down])
	both[unserved] = either(group[unserved], rest[unserved])
	both[stats.TransitLossTime] = while(stats.TransitLossTime, group[unserved], rest[unserved]) -
		group[stats.TransitLossTime]*rest[stats.TransitLossTime]
	both[wrong] = while(wrong, group.Downtime(), rest.Downtime()) + group[wrong]*rest[wrong]
	both[stats.DegradedTime] = while(stats.DegradedTime, group[down], rest[down]) -
		group[stats.DegradedTime]*rest[stats.DegradedTime]
	both[stats.OutageCount] = while(stats.OutageCount, group[down], rest[down])
	both[stats.FirstOutageCount] = while(stats.FirstOutageCount, group[down], rest[down])
	both[stats.CompleteOutageCount] = while(stats.CompleteOutageCount, group[unserved], rest[unserved])
	both[stats.FailoverCount] = while(stats.FailoverCount, 0, 0)
	both[stats.OpeningOutageCount] = while(stats.OpeningOutageCount, 0, 0)
	if hours != nil {
		atOpening := outagesAtOpening(group, hours) * (restTime - rest[down])
		both[stats.OpeningOutageCount] += atOpening
		both[stats.OutageCount] += atOpening
		if atOpening > 0 {
			both[stats.CompleteOutageCount] += atOpening * group[stats.CompleteOutageCount] / group[stats.OutageCount]
		}
	}
	return both
}

// openingSpread is the relative standard error of outagesAtOpening. At 95% confidence, it covers outages of a fixed
// length, which give up to 58% more.
const openingSpread = 0.3

// outagesAtOpening estimates the outages that begin while a target is closed and last until it opens, for as much open
// time as the run of the group has lasted. It takes their lengths to be exponential.
func outagesAtOpening(group *stats.Vector, hours *model.Hours) (count float64) {
	down, outages := group[stats.DownTime], group[stats.OutageCount]
	if !(down > 0 && outages > 0) {
		return 0
	}
	closes := hours.Spans[len(hours.Spans)-1].To - model.Week
	for _, span := range hours.Spans {
		count -= down * math.Expm1(-(span.From-closes)*outages/down)
		closes = span.To
	}
	return count / (hours.Share() * model.Week)
}
