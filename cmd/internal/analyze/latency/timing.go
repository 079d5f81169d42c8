package latency

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file calculates the share of successful requests that are slow, given the branches that they take.

const (
	fourierError = 1e-12 // an upper limit for the effect of rounding errors on a share
	minInTime    = 1e-6  // dividing by a smaller share of tries would magnify these errors too much
	negligible   = 1e-15 // further tries are left out once so few requests have time for them
)

// An interval holds a lower and an upper bound. They are equal for an exact value.
type interval struct{ low, high float64 }

func (i interval) middle() float64 { return (i.low + i.high) / 2 }

func (i interval) width() float64 { return i.high - i.low }

// A choice gives, for some steps with a Branch, the position of the branch that a request takes. The other branches
// of a mix are drawn by their shares.
type choice map[int]int

// allBranches is the position in a choice that takes all branches in sequence. No single branch is slower.
const allBranches = -1

// anyBranch is the position in a choice that takes the slowest branch at each quantile on a grid that rounds up, and
// otherwise the fastest.
const anyBranch = -2

// A timer calculates shares of slow requests on grids of one size.
type timer struct {
	*convolver
	steps    []model.LatencyStep
	branches []bool                // by step: it has a Branch, or consists of a step that does
	spreads  map[stepOnGrid]spread // of the steps without branches
	late     map[int]interval      // by step with Tries: the share of its round trips that exceed the timeout

	isExtreme bool // see newExtremeTimer
}

type stepOnGrid struct {
	step int
	grid grid
}

func newTimer(steps []model.LatencyStep, size int) *timer {
	t := &timer{
		convolver: newConvolver(size),
		steps:     steps,
		branches:  make([]bool, len(steps)),
		spreads:   map[stepOnGrid]spread{},
		late:      map[int]interval{},
	}
	for i, s := range steps {
		t.branches[i] = s.Branch != nil
		for _, inner := range s.Steps {
			t.branches[i] = t.branches[i] || t.branches[inner]
		}
	}
	return t
}

// taken returns the steps that a request may take within a step, and whether it takes all of them in sequence.
func (c choice) taken(steps []model.LatencyStep, step int) (inner []int, inSequence bool) {
	s := &steps[step]
	position, isChosen := c[step]
	if position == anyBranch {
		return s.Steps, false
	}
	if isChosen && position != allBranches {
		return s.Steps[position : position+1], true
	}
	return s.Steps, isChosen || s.Branch == nil && s.Tries == nil && s.Law == nil && s.Shares == nil && s.Unknown == ""
}

// reached returns the steps that a request may take, outermost first. It leaves out the limits of unknown times.
func (c choice) reached(steps []model.LatencyStep) (found []int) {
	isReached := make([]bool, len(steps))
	isReached[len(steps)-1] = true
	for step, s := range slices.Backward(steps) {
		if !isReached[step] {
			continue
		}
		found = append(found, step)
		inner, _ := c.taken(steps, step)
		for _, k := range inner {
			isReached[k] = isReached[k] || s.Unknown == ""
		}
	}
	return found
}

// slow returns the probability that a step takes longer than limit.
func (t *timer) slow(step int, c choice, limit float64) interval {
	if isWithin(t.longest(step, c), limit) {
		return interval{}
	}
	if laws, ok := t.shortSum(step, c); ok {
		if _, late, err := dist.SumAt(laws, limit); err == nil {
			return interval{low: late, high: late}
		}
	}
	early := t.spreadOf(step, c, grid{convolver: t.convolver, limit: limit}, map[int]spread{})
	late := t.spreadOf(step, c, grid{convolver: t.convolver, limit: limit, roundsUp: true}, map[int]spread{})
	slow := interval{low: 1 - early.total(), high: 1 - late.total()}
	if early.cells != nil {
		slow.low -= fourierError
		slow.high += fourierError
	}
	return interval{low: clamp(slow.low), high: clamp(slow.high)}
}

func clamp(p float64) float64 { return max(0, min(1, p)) }

// longest returns an upper bound on the time of a step, which may be infinite.
func (t *timer) longest(step int, c choice) float64 {
	times := make([]float64, step+1)
	for i := range times {
		inner, inSequence := c.taken(t.steps, i)
		for _, k := range inner {
			if inSequence {
				times[i] += times[k]
			} else {
				times[i] = max(times[i], times[k])
			}
		}
		switch s := &t.steps[i]; {
		case s.Law != nil:
			times[i] = s.Law.Quantile(1)
		case s.Unknown != "" && s.Steps == nil:
			times[i] = math.Inf(1)
		case s.Tries != nil && s.Tries.Timeout > 0:
			if s.Tries.Exhausted || s.Tries.Pauses != nil {
				times[i] = s.Tries.Timeout
			}
			times[i] = float64(s.Tries.Retry)*s.Tries.Timeout + min(times[i], s.Tries.Timeout)
		case s.Tries != nil:
			times[i] *= float64(s.Tries.Retry + 1)
		}
	}
	return times[step]
}

// shortSum returns the distributions whose sum is the time of a step, if dist.SumAt needs at most one integral for them.
func (t *timer) shortSum(step int, c choice) (laws []dist.Law, ok bool) {
	const maxSteps = 1000
	random := 0
	queue := []int{step}
	for i := 0; i < len(queue); i++ {
		inner, inSequence := c.taken(t.steps, queue[i])
		law := t.steps[queue[i]].Law
		if law == nil && !inSequence || len(queue) > maxSteps {
			return nil, false
		}
		queue = append(queue, inner...)
		if law == nil {
			continue
		}
		laws = append(laws, law)
		if _, isFixed := law.(dist.Fixed); !isFixed {
			random++
		}
	}
	return laws, random <= 2
}

// spreadOf returns the distribution of the time of a step. chosen remembers the results that depend on c.
func (t *timer) spreadOf(step int, c choice, g grid, chosen map[int]spread) spread {
	key := stepOnGrid{step: step, grid: g}
	if known, ok := t.spreads[key]; ok {
		return known
	}
	if known, ok := chosen[step]; ok {
		return known
	}
	var result spread
	inner, inSequence := c.taken(t.steps, step)
	switch s := &t.steps[step]; {
	case inSequence:
		result = at(0, 1)
		for _, k := range inner {
			result = g.sum(result, t.spreadOf(k, c, g, chosen))
		}
	case c[step] == anyBranch:
		result = t.extremeOf(inner, c, g, chosen)
	case s.Law != nil:
		result = g.draw(s.Law)
	case s.Unknown != "" && !(t.isExtreme && g.roundsUp):
		result = at(0, 1)
	case s.Unknown != "":
		for _, longest := range inner {
			result = t.spreadOf(longest, c, g, chosen)
		}
	case s.Shares != nil:
		result = t.ofMembers(s, c, g, chosen)
	case s.Tries != nil && s.Tries.Pauses != nil:
		result = t.paused(step, c, g, chosen)
	case s.Tries != nil:
		result = t.tryOf(step, c, g, chosen).repeated(g, s.Tries)
	default:
		for i, share := range s.Branch.Shares {
			result = g.mix(result, t.spreadOf(inner[i], c, g, chosen), share.P)
		}
	}
	if t.branches[step] {
		chosen[step] = result
	} else {
		t.spreads[key] = result
	}
	return result
}

// inTime returns the distribution of the round trips of a step with Tries that meet its timeout.
func (t *timer) inTime(step int, g grid, roundTrip spread) spread {
	s := &t.steps[step]
	if s.Tries.Timeout == 0 {
		return roundTrip
	}
	late, known := t.late[step]
	if !known {
		late = t.slow(s.Steps[0], nil, s.Tries.Timeout) // a step under a timeout has no branches
		t.late[step] = late
	}
	share := 1 - late.high
	if g.roundsUp {
		share = 1 - late.low
	}
	switch {
	case share >= minInTime:
		return g.within(roundTrip, s.Tries.Timeout, share)
	case g.roundsUp:
		return g.tidy(at(s.Tries.Timeout, 1))
	}
	return at(0, 1)
}

// A try holds the distributions of the time of one try, each given its outcome.
type try struct {
	succeeds, fails float64 // the probabilities
	ends            float64 // the one of them that last refers to

	failure spread // of a failed try that is retried
	last    spread // of the try that ends the request: a success, or a failure if the tries are exhausted
}

func failedShare(tries *model.Tries) float64 {
	return tries.Rejected + tries.TimesOut + tries.Fails + tries.GivesUp
}

// tryOf returns one try of a step with Tries.
func (t *timer) tryOf(step int, c choice, g grid, chosen map[int]spread) try {
	s := &t.steps[step]
	roundTrip := t.inTime(step, g, t.spreadOf(s.Steps[0], c, g, chosen))
	var givenUp spread
	if s.Tries.GivesUp > 0 {
		givenUp = g.capped(t.spreadOf(s.Steps[1], c, g, chosen), s.Tries.Timeout)
	}
	return g.newTry(s.Tries, roundTrip, at(0, 1), givenUp)
}

// newTry returns one of the tries, given the times of an answer, of a rejection, and of a callee that gives up.
func (g grid) newTry(tries *model.Tries, roundTrip, rejection, givenUp spread) try {
	x := try{succeeds: tries.Succeeds, fails: failedShare(tries), last: roundTrip}
	x.ends = x.succeeds
	if x.fails == 0 {
		return x
	}
	failure := func(rejected, timesOut, fails float64) spread {
		withoutAnswer := g.mix(spread{}, rejection, rejected/x.fails)
		withoutAnswer = g.mix(withoutAnswer, at(tries.Timeout, 1), timesOut/x.fails)
		withoutAnswer = g.mix(withoutAnswer, givenUp, tries.GivesUp/x.fails)
		return g.mix(withoutAnswer, roundTrip, fails/x.fails)
	}
	x.failure = failure(tries.Rejected, tries.TimesOut, tries.Fails)
	if !tries.Exhausted {
		return x
	}
	x.ends = x.fails
	x.last = x.failure
	// The last error comes as late as an answer, so it may meet the timeout instead.
	timesOut := tries.TimesOut
	if tries.Rejected < 1 {
		timesOut /= 1 - tries.Rejected
	}
	errors := max(0, x.fails-timesOut-tries.GivesUp)
	if tries.Retried {
		x.last = failure(errors, timesOut, 0)
	} else if tries.Rejected < 1 {
		x.last = failure(0, timesOut, errors)
	}
	return x
}

// repeated returns the distribution of the time of all tries, given that one succeeds, or that they are exhausted.
func (x try) repeated(g grid, tries *model.Tries) spread {
	if tries.Exhausted || tries.Retry == 0 {
		total := x.last
		for range tries.Retry {
			total = g.sum(total, x.failure)
		}
		return total
	}
	failedTry := g.mix(spread{}, x.failure, x.fails)
	var wait spread // the time before the last try
	failed := at(0, x.atOnce(tries.Retry))
	for count := 0; ; count++ {
		wait = g.mix(wait, failed, 1)
		if count == tries.Retry || failed.total() < negligible {
			return g.sum(wait, x.last)
		}
		failed = g.sum(failed, failedTry)
	}
}

// atOnce returns the share of the successful requests that need none of their retries.
func (x try) atOnce(retries int) float64 {
	succeeds := max(x.succeeds, negligible)
	return succeeds / -math.Expm1(float64(retries+1)*math.Log1p(-succeeds))
}
