package integration

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// The expected values follow from "Latency requirements" in docs/language/networks.md.

// declarations holds what the models can use. Each comes before those that it uses.
var declarations = []string{
	"service cell { calls db timeout 100ms over wan }",
	"component db { availability 99% repair 1h  answers in fixed(20ms) }",
	"component auth { availability 99% repair 1h  answers in fixed(7ms) }",
	"component flaky { availability 99% repair 1h  errors 10%  answers in fixed(30ms) }",
	"component worse { availability 99% repair 1h  errors 30%  answers in fixed(30ms) }",
	"component slow { availability 99% repair 1h  answers in uniform(0s, 400ms) }",
	"component erratic { availability 99% repair 1h  errors 20%  answers in uniform(0s, 400ms) }",
	"component mute { fails silent every 100h detect 1h repair 1h  answers in fixed(50ms) }",
	"component hung { hangs every 1000s for fixed(2s)  answers in fixed(50ms) }",
	"network wan { loss 10% }",
	"network lan { delay fixed(5ms) }",
}

// stepsOf returns the steps of a request to shop, which falls back in 1 ms if the service s fails. It also returns the
// step in which s succeeds, and those in which it fails.
func stepsOf(t *testing.T, text string) (steps []model.LatencyStep, success int, failures []int) {
	t.Helper()
	for _, d := range declarations {
		if strings.Contains(text, " "+strings.Fields(d)[1]) {
			text += "\n" + d
		}
	}
	text += `
		component canned { never fails  answers in fixed(1ms) }
		service shop { needs s else canned }
		require shop answers within 1s`
	steps = dsltest.Load(t, text, dsl.Options{}).Requirements[0].Latency.Steps
	branches := steps[len(steps)-1].Steps
	return steps, branches[0], branches[1:]
}

// A duration is the longest time of one way through a step.
type duration struct {
	ms        float64
	isUnknown bool // it may as well be zero
}

// durationsOf returns a duration for each combination of the branches in a step.
func durationsOf(steps []model.LatencyStep, step int) (all []duration) {
	s := steps[step]
	switch {
	case s.Law != nil:
		return []duration{{ms: 1000 * s.Law.Quantile(1)}}
	case s.Unknown != "" && s.Steps == nil:
		return []duration{{ms: math.Inf(1), isUnknown: true}}
	case s.Unknown != "":
		return []duration{{ms: longest(steps, s.Steps[0]).ms, isUnknown: true}}
	case s.Tries != nil:
		return []duration{durationOfTries(steps, s)}
	case s.Branch != nil || s.Shares != nil:
		for _, inner := range s.Steps {
			all = append(all, durationsOf(steps, inner)...)
		}
		return all
	}
	all = []duration{{}}
	for _, inner := range s.Steps {
		var sums []duration
		for _, next := range durationsOf(steps, inner) {
			for _, d := range all {
				sums = append(sums, duration{ms: d.ms + next.ms, isUnknown: d.isUnknown || next.isUnknown})
			}
		}
		all = sums
	}
	return all
}

func longest(steps []model.LatencyStep, step int) (most duration) {
	for _, d := range durationsOf(steps, step) {
		most.ms = max(most.ms, d.ms)
		most.isUnknown = most.isUnknown || d.isUnknown
	}
	return most
}

// durationOfTries lets each try of s take as long as it can.
func durationOfTries(steps []model.LatencyStep, s model.LatencyStep) duration {
	tries := s.Tries
	timeout := 1000 * tries.Timeout
	var unanswered duration
	if tries.GivesUp > 0 {
		unanswered = longest(steps, s.Steps[1])
	}
	answer := longest(steps, s.Steps[0]).ms
	if timeout > 0 {
		answer = min(answer, timeout)
		unanswered.ms = min(unanswered.ms, timeout)
	}
	if tries.TimesOut > 0 {
		unanswered.ms = timeout
	}
	failure, last := unanswered.ms, answer
	if tries.Fails > 0 {
		failure = max(failure, answer)
	}
	if tries.Exhausted {
		last = unanswered.ms
		if tries.Fails+tries.Rejected > 0 && !tries.Retried {
			last = max(last, answer)
		}
	}
	return duration{ms: float64(tries.Retry)*failure + last, isUnknown: unanswered.isUnknown}
}

// times lists the different durations of some steps in milliseconds, in ascending order.
type times struct{ known, unknown []float64 }

var unlimited = []float64{math.Inf(1)}

// check compares want with the durations of the given steps, less the time of a fallback.
func (want times) check(t *testing.T, steps []model.LatencyStep, fallback float64, of ...int) {
	t.Helper()
	found := map[bool]map[float64]bool{false: {}, true: {}}
	for _, step := range of {
		for _, d := range durationsOf(steps, step) {
			found[d.isUnknown][math.Round(d.ms-fallback)] = true
		}
	}
	got := times{known: slices.Sorted(maps.Keys(found[false])), unknown: slices.Sorted(maps.Keys(found[true]))}
	if !slices.Equal(got.known, want.known) || !slices.Equal(got.unknown, want.unknown) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTimeToSucceed(t *testing.T) {
	for text, want := range map[string]times{
		"service s { calls flaky retry 2 over lan }":                       {known: []float64{3 * (5 + 30 + 5)}},
		"service s { runs slow x 3 timeout 100ms retry 5 }":                {known: []float64{300}},
		"service s { runs slow x 3 timeout 100ms retry 2 deadline 250ms }": {known: []float64{250}},
		"service s { runs cell x 3 }":                                      {known: []float64{20}},
		"service s { runs cell x 4 retry 2 }":                              {known: []float64{20, 120, 220}},
		"service s { runs cell x 2 retry 5 }":                              {known: []float64{20, 120}},
		"service s { runs cell x 5 retry 4 }":                              {known: []float64{20, 120, 220, 320}, unknown: unlimited},
		"service s { runs cell x 2 retry 1 switch 1m hits 50% }":           {known: []float64{20}, unknown: unlimited},
		"service a { runs flaky x 1 }  service s { runs a x 2 retry 1 }":   {known: []float64{30}},
		"service a { needs db else auth }  service s { runs a x 2 }":       {known: []float64{7, 20}},
		"service a { needs db else auth }  standby s { a x 2 }":            {known: []float64{7, 20}},
	} {
		t.Run(text, func(t *testing.T) {
			steps, success, _ := stepsOf(t, text)
			want.check(t, steps, 0, success)
		})
	}
}

// Each service can also fail at once, which the rows leave out.
func TestTimeToFail(t *testing.T) {
	const own = "  answers in fixed(60ms) }"
	for text, want := range map[string]times{
		// Dependencies and calls.
		"service s { needs db }":                                       {},
		"service s { needs db, flaky }":                                {known: []float64{20, 20 + 30}},
		"service s { needs flaky hits 50% }":                           {known: []float64{30}},
		"service s { needs flaky else worse covers 50% }":              {known: []float64{30, 30 + 30}},
		"service s { needs flaky retry 2 }":                            {known: []float64{3 * 30}},
		"service s { calls db timeout 100ms retry 2 over wan }":        {known: []float64{300}},
		"service s { calls db over wan }":                              {unknown: unlimited},
		"service a { needs db, auth }  service s { calls a over lan }": {known: []float64{5 + 20 + 5}},
		"service a { needs db, auth }  service s { calls a over wan }": {unknown: unlimited},

		// Silent failures.
		"service s { needs mute }":                                                      {unknown: unlimited},
		"standby s { mute x 2 }":                                                        {unknown: unlimited},
		"service s { calls mute over lan }":                                             {unknown: unlimited},
		"service s { calls mute timeout 100ms retry 1 }":                                {known: []float64{200}},
		"service s { runs mute x 2 }":                                                   {unknown: unlimited},
		"service s { runs mute x 2 timeout 100ms }":                                     {known: []float64{100}},
		"service s { runs mute x 2 timeout 100ms health check every 10s fall 2 }":       {unknown: []float64{100}},
		"service s { runs 2 of mute x 3 timeout 100ms }":                                {unknown: []float64{100}},
		"service a { runs 2 of mute x 3 }  service s { calls a timeout 100ms }":         {unknown: []float64{100}},
		"service s { runs mute x 3 timeout 100ms retry 2 }":                             {unknown: []float64{300}},
		"service s { runs mute x 3 timeout 100ms retry 2 deadline 250ms }":              {unknown: []float64{250}},
		"service a { runs mute x 3 }  service s { calls a timeout 100ms }":              {known: []float64{100}},
		"service a { runs mute x 3 }  service s { calls a timeout 100ms retry 2 }":      {unknown: []float64{300}},
		"service a { runs mute x 2 timeout 200ms }  service s { calls a timeout 80ms }": {known: []float64{80}},

		// A pool has fewer tries while members are down.
		"service s { runs flaky x 2 retry 1 }":                                {known: []float64{30}},
		"service s { runs slow x 3 timeout 100ms retry 1 }":                   {known: []float64{100, 200}},
		"service s { runs 2 of slow x 3 timeout 100ms retry 1 }":              {known: []float64{200}},
		"service s { runs slow x 3 timeout 100ms retry 1 deadline 150ms }":    {known: []float64{100, 150}},
		"service s { runs erratic x 3 timeout 100ms retry 1 deadline 150ms }": {known: []float64{100}, unknown: []float64{150}},
		"service a { runs slow x 2 timeout 100ms }  service s { calls a retry 1 over lan }": {
			known: []float64{2 * (5 + 100 + 5)},
		},

		// Among services, an error takes no time if the load balancer retries it.
		"service s { runs cell x 3 retry 1 }":                                 {known: []float64{100, 200}},
		"service a { runs flaky x 1 }  service s { runs a x 2 retry 1 }":      {known: []float64{30}},
		"service a { needs flaky retry 1 }  service s { runs a x 2 retry 1 }": {known: []float64{30, 60, 30 + 60}},

		// A service with its own latency may have waited for an answer, and for each timeout below it.
		"service s { runs flaky x 2" + own:                                              {known: []float64{60}},
		"service s { needs db" + own:                                                    {},
		"service s { needs flaky" + own:                                                 {unknown: []float64{60}},
		"service s { needs flaky retry 1" + own:                                         {unknown: unlimited},
		"service s { needs mute" + own:                                                  {unknown: unlimited},
		"service s { calls db over wan" + own:                                           {unknown: unlimited},
		"service s { runs cell x 1" + own:                                               {unknown: []float64{60 + 100}},
		"service s { calls slow timeout 100ms retry 2" + own:                            {unknown: []float64{60 + 300}},
		"service a { needs cell  calls slow timeout 200ms }  service s { needs a" + own: {unknown: []float64{60 + 100 + 200}},
		"service a { runs slow x 2 timeout 100ms retry 1 }  service s { needs a" + own:  {unknown: []float64{60 + 200}},
	} {
		t.Run(text, func(t *testing.T) {
			steps, _, failures := stepsOf(t, text)
			want.known = append([]float64{0}, want.known...)
			want.check(t, steps, 1, failures...)
		})
	}
}

// TestOutcomesOfTries looks for each of the expected tries among the steps. A round trip over wan arrives with the
// probability 0.81, and a quarter of the answers of slow and erratic take over 300 ms.
func TestOutcomesOfTries(t *testing.T) {
	const timesOut, fails, succeeds = 0.19 + 0.81*0.25, 0.81 * 0.75 * 0.2, 0.81 * 0.75 * 0.8
	const timedPool = "service a { runs slow x 2 timeout 300ms  errors 20% }  "
	for text, want := range map[string][]model.Tries{
		"service s { calls erratic timeout 300ms retry 1 over wan }": {
			{Retry: 1, Timeout: 0.3, TimesOut: timesOut, Fails: fails, Succeeds: succeeds},
			{Retry: 1, Timeout: 0.3, TimesOut: timesOut / (1 - succeeds), Fails: fails / (1 - succeeds), Exhausted: true},
		},
		"service s { runs erratic x 3 timeout 300ms retry 1 }": {
			{Retry: 1, Timeout: 0.3, Rejected: 0.2, TimesOut: 0.8 * 0.25, Succeeds: 0.8 * 0.75, Needed: 2},
			{Retry: 1, Timeout: 0.3, Rejected: 0.2, TimesOut: 0.8 * 0.25, Succeeds: 0.8 * 0.75, Exhausted: true},
		},
		"service a { runs erratic x 1 timeout 300ms }  service s { runs a x 2 retry 1 }": {
			{Timeout: 0.3, Rejected: 0.2, TimesOut: 0.8 * 0.25, Succeeds: 0.8 * 0.75, Exhausted: true, Retried: true},
		},
		"service s { runs mute x 3 timeout 300ms retry 1 }": {{Retry: 1, Timeout: 0.3, Succeeds: 1, Needed: 3}},
		timedPool + "service s { needs a retry 1 }": {
			{Retry: 1, GivesUp: 0.25, Fails: 0.75 * 0.2, Succeeds: 0.75 * 0.8},
			{Retry: 1, GivesUp: 0.25 / 0.4, Fails: 0.15 / 0.4, Exhausted: true},
		},
		timedPool + "service s { calls a timeout 200ms retry 1 over wan }": { // half of the answers take over 200 ms
			{Retry: 1, Timeout: 0.2, TimesOut: timesOut, GivesUp: 0.81 * 0.25, Fails: 0.81 * 0.5 * 0.2, Succeeds: 0.81 * 0.5 * 0.8},
		},
		"service a { runs erratic x 2 timeout 300ms  errors 50% }  service s { needs a retry 1 }": {
			{Retry: 1, GivesUp: 1 - 0.8*0.75, Fails: 0.8 * 0.75 * 0.5, Succeeds: 0.8 * 0.75 * 0.5},
		},
		"service a { runs flaky x 3 retry 1 }  service s { needs a retry 2 }": { // with two members up, and with one
			{Retry: 2, Fails: 0.01, Succeeds: 0.99},
			{Retry: 2, Fails: 0.1, Succeeds: 0.9},
		},
		"pool a { flaky, worse }  service s { needs a retry 1 }": { // the usual tries, and the extremes
			{Retry: 1, Fails: 0.2, Succeeds: 0.8},
			{Retry: 1, Fails: 0.1, Succeeds: 0.9},
			{Retry: 1, Fails: 0.3, Succeeds: 0.7},
		},
	} {
		t.Run(text, func(t *testing.T) {
			steps, _, _ := stepsOf(t, text)
			var got []model.Tries
			for _, s := range steps {
				if s.Tries != nil {
					got = append(got, *s.Tries)
				}
			}
			for _, w := range want {
				if !slices.ContainsFunc(got, func(tries model.Tries) bool { return areAlike(tries, w) }) {
					t.Errorf("%+v is not among\n%+v", w, got)
				}
			}
		})
	}
}

func areAlike(a, b model.Tries) bool {
	numbers := func(t model.Tries) []float64 {
		return []float64{t.Timeout, t.Succeeds, t.TimesOut, t.Fails, t.Rejected, t.GivesUp}
	}
	return a.Retry == b.Retry && a.Needed == b.Needed && a.Exhausted == b.Exhausted && a.Retried == b.Retried &&
		slices.EqualFunc(numbers(a), numbers(b), isNear)
}

func isNear(got, want float64) bool { return math.Abs(got-want) <= 1e-9*want }

// TestStalls checks the bound on the requests that wait for a time that no step has. Each try meets a silent failure of
// mute for at most 1% of the time, and a hang of hung for 0.2%.
func TestStalls(t *testing.T) {
	for text, want := range map[string]float64{
		"service s { runs mute x 3 }":                                           0, // these requests fail
		"service s { runs mute x 3 timeout 1s }":                                0,
		"service s { runs mute x 3 retry 1 }":                                   2 * 0.01,
		"service s { runs mute x 3 timeout 1s retry 5 }":                        3 * 0.01,
		"service a { runs mute x 3 }  service s { calls a timeout 1s retry 1 }": 0.01,
		"service s { runs hung x 3 timeout 1s }":                                0, // the steps have these pauses
		"service s { calls hung timeout 1s }":                                   0,
		"service s { calls hung timeout 1s retry 1 }":                           0,
		"service s { runs hung x 3 timeout 1s retry 1 }":                        0,
		"service s { runs hung x 3 timeout 1s retry 1 deadline 5s }":            2 * 0.002,
		"service s { runs hung x 3 timeout 1s health check every 1m fall 3 }":   0.002,
		"service a { runs hung x 1 }  service s { calls a timeout 1s retry 1 }": 0.002,
	} {
		t.Run(text, func(t *testing.T) {
			steps, _, _ := stepsOf(t, text)
			got := 0.0
			for _, s := range steps {
				got = max(got, s.Stalls)
			}
			if !isNear(got, want) {
				t.Errorf("got %g, want %g", got, want)
			}
		})
	}
}
