package montecarlo

import (
	"math"
	"slices"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/sampling"
	"nines/montecarlo/internal/stats"
)

// This file stratifies the draws of the static parts, which have only an availability. Whether such a part is drawn as
// down would otherwise make up nearly all of the variance. One uniform number encodes the states of all of them, and a
// run of the steady state takes it once from each of some equal slices.

const (
	usualSlices  = 256 // for the default goal and confidence
	fewestSlices = 16  // for a loose goal, whose first runs would otherwise seldom draw each part as down
	sliceStep    = 8   // so that the biased quarter of the draws, and each half of it, has whole slices
)

// planSlices sets the slices of each study of the steady state that needs them. A fixed number of runs gets none,
// because it would take that many times as long.
func (s *simulation) planSlices() {
	if s.Runs > 0 || s.questions != nil {
		return
	}
	needsStatics := func(scope engine.Scope) bool { return !scope.HasMTTF && !scope.LongRunOnly }
	stricter := defaultGoal / s.goal() * math.Erfinv(s.Confidence) / math.Erfinv(0.95)
	for _, study := range s.studies {
		if study.kind.IsSteadyState() && slices.ContainsFunc(study.program.Scopes, needsStatics) {
			effort := min(firstEffort, min(s.budget(), defaultBudget)/2/float64(study.program.Subsystems))
			affordable := effort / (2 * firstStage) / study.expectedEffort()
			wanted := max(fewestSlices, usualSlices*min(1, stricter*stricter))
			study.slices = sliceStep * int(min(wanted, affordable)/sliceStep)
		}
	}
}

// draws returns how often a run of s draws the static parts.
func (s *study) draws() float64 { return float64(max(1, s.slices)) }

// minHalfWidthOfSlices is like minHalfWidth. All runs are alike if no slice has shown its rarer outcome. That outcome
// counts as much as one of the few draws in which a part that matters is down.
func (s *study) minHalfWidthOfSlices(runs, confidence float64) float64 {
	const downShare = 1.0 / 16 // of the draws, for one of three parts
	if s.slices == 0 {
		return 0
	}
	return stats.ZeroCountBound(runs*s.draws()*downShare, confidence)
}

// run does one run of the study in process x, and leaves its statistics in x.Sums.
func (s *study) run(x *sampling.Sampler) {
	if s.slices == 0 {
		s.runOneDraw(x)
		return
	}
	total := make([]stats.Vector, len(x.Sums))
	for i := 0; i < s.slices && !x.Stopped; i++ {
		x.StaticsSlice = random.Slice{Low: float64(i) / s.draws(), High: float64(i+1) / s.draws()}
		s.runOneDraw(x)
		for t := range total {
			total[t].Add(&x.Sums[t], 1)
		}
	}
	x.StaticsSlice = random.Slice{}
	copy(x.Sums, total)
}
