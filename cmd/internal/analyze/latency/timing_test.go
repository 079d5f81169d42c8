package latency

import (
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/model/dist"
)

func fixed(seconds float64) model.LatencyStep {
	return model.LatencyStep{Law: dist.Fixed{Time: seconds}}
}

func isNear(got, want float64) bool { return math.Abs(got-want) <= 1e-12*max(want, 1e-3) }

// TestSlowTries has an answer that takes 1 second, and a callee that gives up after 2.
func TestSlowTries(t *testing.T) {
	mixed := model.Tries{Timeout: 3, Fails: 0.3, GivesUp: 0.5, TimesOut: 0.2, Exhausted: true}
	mixedRetried := mixed
	mixedRetried.Retried = true
	// A fifth of these tries get an error, and a quarter of all answers are late. So 0.25 of the 0.4 that fail time out.
	pool := model.Tries{Timeout: 3, Rejected: 0.2, TimesOut: 0.8 * 0.25, Succeeds: 0.8 * 0.75, Exhausted: true}
	poolRetried, poolTwice := pool, pool
	poolRetried.Retried = true
	poolTwice.Retry = 1
	for name, test := range map[string]struct {
		tries  model.Tries
		slower map[float64]float64 // by time: the share of the requests that take longer
	}{
		"three kinds of failure":  {tries: mixed, slower: map[float64]float64{0.5: 1, 1.5: 0.7, 2.5: 0.2}},
		"a retried error is free": {tries: mixedRetried, slower: map[float64]float64{0.5: 0.7, 2.5: 0.2}},
		"the last try of a pool":  {tries: pool, slower: map[float64]float64{0.5: 1, 2: 0.25 / 0.4}},
		"if that is retried":      {tries: poolRetried, slower: map[float64]float64{0.5: 0.25 / 0.4}},
		"a try before the last":   {tries: poolTwice, slower: map[float64]float64{2: 1 - 0.5*0.15/0.4, 5: 0.5 * 0.25 / 0.4}},
		"no timeout": {
			tries:  model.Tries{Fails: 0.4, GivesUp: 0.6, Exhausted: true},
			slower: map[float64]float64{0.5: 1, 1.5: 0.6},
		},
		"the timeout comes before the callee gives up": {
			tries:  model.Tries{Retry: 1, Timeout: 1.5, Fails: 0.4, GivesUp: 0.6, Exhausted: true},
			slower: map[float64]float64{2.25: 1 - 0.4*0.4, 2.75: 0.6 * 0.6},
		},
		"a success after the callee gave up": {
			tries:  model.Tries{Retry: 1, GivesUp: 0.25, Succeeds: 0.75},
			slower: map[float64]float64{2.5: 0.25 / (1 + 0.25), 3.5: 0},
		},
	} {
		steps := []model.LatencyStep{fixed(1), fixed(2), {Steps: []int{0, 1}, Tries: &test.tries}}
		for limit, want := range test.slower {
			if got := newTimer(steps, 64).slow(2, nil, limit); !isNear(got.low, want) || !isNear(got.high, want) {
				t.Errorf("%s: %+v take over %gs, want %g", name, got, limit, want)
			}
		}
	}
}

// An unknown time counts as zero, except in the worst case. An answer of 1 second follows it.
func TestUnknownTimes(t *testing.T) {
	for _, test := range []struct {
		atMost []int // the step of 2 seconds, or nothing
		limit  float64
		want   interval
	}{
		{atMost: []int{1}, limit: 0.5, want: interval{low: 1, high: 1}},
		{atMost: []int{1}, limit: 2.5, want: interval{high: 1}},
		{atMost: []int{1}, limit: 3.5},
		{limit: 1000, want: interval{high: 1}},
	} {
		steps := []model.LatencyStep{fixed(1), fixed(2), {Unknown: "help", Steps: test.atMost}, {Steps: []int{2, 0}}}
		if got := newExtremeTimer(steps, 64).slow(3, nil, test.limit); got != test.want {
			t.Errorf("%+v: the extremes are %+v", test, got)
		}
		if got := newTimer(steps, 64).slow(3, nil, test.limit); got.high != test.want.low {
			t.Errorf("%+v: the usual share is %+v", test, got)
		}
	}
}

func TestReachedSteps(t *testing.T) {
	steps := []model.LatencyStep{
		fixed(1),
		fixed(2),
		{Unknown: "help", Steps: []int{1}},
		{Steps: []int{0}},
		{Branch: &model.Branch{}, Steps: []int{3, 2}},
	}
	for position, want := range map[int][]int{0: {4, 3, 0}, 1: {4, 2}, anyBranch: {4, 3, 2, 0}} {
		if got := (choice{4: position}).reached(steps); !slices.Equal(got, want) {
			t.Errorf("branch %d: got %v, want %v", position, got, want)
		}
	}
}
