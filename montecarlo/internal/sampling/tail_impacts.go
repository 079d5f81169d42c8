package sampling

import (
	"maps"
	"math"
	"slices"
	"sort"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/stats"
)

// This file adds the harm of `recovers in` to the trials of impacts.go, in which no time passes. It plays a trial again
// with running buffers. So the rules of the simulation itself decide which tails begin, and which targets they reach.

// maxBufferChanges limits the work for one step of a replay.
const maxBufferChanges = 1 << 10

// A trialChange is a transition that a trial has fired, with the state and the row that it led to.
type trialChange struct{ clock, state, row int32 }

// A replay holds the progress of a trial that is played again.
type replay struct {
	*trialRun
	began     float64
	rowBefore int32
	harm      map[int32]stats.Vector // by target: what the tails add to one occurrence
	inTails   []trialStep            // the states in which a tail is under way
}

// tryTails records the harm of the recovery tails that a finished trial causes, and of further failures during them.
// x must be in the state before the failure, and is left in it.
func (x *Sampler) tryTails(run trialRun) {
	if len(x.P.Buffers) == 0 {
		return
	}
	rowBefore := x.CurrentRow()
	var hasTail, hasTolerance bool
	for _, change := range run.changes {
		tail, tolerance := x.BuffersReached(rowBefore, change.row)
		hasTail = hasTail || tail
		hasTolerance = hasTolerance || tolerance
	}
	if !hasTail {
		return
	}
	bands := 1
	if hasTolerance {
		bands = lengthBands(run.frequency * run.chance * x.P.LongestMeanRecovery)
	}
	beforeFailure := len(x.Undos)
	triedFurther := false
	for band := range bands {
		r := replay{trialRun: &run, began: x.Now, rowBefore: rowBefore, harm: map[int32]stats.Vector{}}
		r.play(x, math.Ldexp(0.5, -band))
		if !triedFurther { // The first band with a tail stands for the later ones, which run.chance still includes.
			x.tryDuring(run.trial, r.inTails, run.impacts)
			triedFurther = len(r.inTails) > 0
		}
		x.RollBack(beforeFailure)
		x.Now = r.began
		if band < bands-1 {
			run.chance /= 2
		}
		for _, target := range slices.Sorted(maps.Keys(r.harm)) {
			for stat, harm := range r.harm[target] {
				run.addHarm(target, stat, harm)
			}
		}
	}
}

// lengthBands returns the number of lengths with which a failure is replayed if it meets `tolerates`. The first band
// has the shorter half of the failures, the second the next quarter, and so on, until the rest is negligible. load is
// the share of the time that the tails would take if every failure got through.
func lengthBands(load float64) int {
	const negligible = 1e-10 // 3 ms per year
	const fewest, most = 4, 64
	return min(max(math.Ilogb(load/negligible), fewest), most)
}

// play repeats the steps of the trial, each with the length that is exceeded with the probability survival. It then
// ends all failures of the sequence, and lets the tails run out.
func (r *replay) play(x *Sampler, survival float64) {
	x.AdvanceBuffers(x.Now) // gives them a history
	for i, change := range r.changes {
		x.ApplyChange(r.module, change.state, change.clock)
		length := lengthAt(x.survivalOfStep(&r.trial, r.steps[i].stay), survival)
		r.passTime(x, x.Now+length, change.row)
	}
	x.RevertExceptBuffers(r.start)
	r.passTime(x, math.Inf(1), r.rowBefore)
}

// passTime runs the buffers until the time end, or until they rest if that is +Inf. It records the harm beyond that of
// the row counted, which the trial has recorded already.
func (r *replay) passTime(x *Sampler, end float64, counted int32) {
	for n := 0; n < maxBufferChanges && x.Now < end; n++ {
		row, until := x.AdvanceBuffers(end)
		if math.IsInf(until, 1) {
			return
		}
		if x.InAnyTail() {
			stay := until - x.Now
			r.inTails = append(r.inTails, trialStep{
				undos:  len(x.Undos),
				at:     x.Now + stay/2,
				chance: r.chance,
				stay:   min(stay, 1/r.frequency), // The next occurrence begins the tail anew.
			})
			r.addTail(x, row, counted, stay)
		}
		x.Now = until
	}
}

// addTail records the harm of spending the next stay seconds in row instead of in the row counted.
func (r *replay) addTail(x *Sampler, row, counted int32, stay float64) {
	// A failure can repeat during an earlier one. Then only the last occurrence has a tail beyond the gap between two.
	withinGap := min(stay, max(0, r.began+r.longest-x.Now))
	seconds := withinGap + (stay-withinGap)*r.rate/r.frequency
	for _, now := range x.Answers.Rows[row].Targets {
		harm := r.harm[now.Target]
		for stat, rate := range x.Answers.AnswerIn(counted, now.Target).Rates {
			harm[stat] += seconds * max(0, now.Rates[stat]-rate)
		}
		r.harm[now.Target] = harm
	}
}

// A survivalFunc returns the probability that a state lasts for more than the given time.
type survivalFunc func(seconds float64) float64

// survivalOfStep returns the survival function of the present step of t, which also ends with any earlier failure of
// the sequence. stay is its mean length if no clock of the module ends it.
func (x *Sampler) survivalOfStep(t *trial, stay float64) survivalFunc {
	clock, mean := x.typicalNext(t.module)
	if clock == engine.NoClock {
		mean = stay
	}
	own := func(seconds float64) float64 { return math.Exp(-seconds / mean) }
	for _, timer := range x.Details[x.Modules[t.module].State].Timers {
		if timer.Clock == clock && mean > 0 {
			speed := timer.Mean() / mean
			own = func(seconds float64) float64 { return timer.Survival(seconds * speed) }
		}
	}
	earlier := t.earlier
	if earlier == nil {
		return own
	}
	return func(seconds float64) float64 { return own(seconds) * earlier(seconds) }
}

// lengthAt returns the length that is exceeded with the given probability, rounded down to a fine geometric grid.
func lengthAt(survival survivalFunc, probability float64) float64 {
	const points, shortest, longest = 1 << 16, 1e-6, 1e12
	length := func(point int) float64 { return shortest * math.Pow(longest/shortest, float64(point)/points) }
	end := sort.Search(points, func(point int) bool { return survival(length(point)) <= probability })
	if end == 0 {
		return 0
	}
	return length(end - 1)
}
