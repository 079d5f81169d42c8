package latency

import (
	"testing"

	"nines/model"
	"nines/model/dist"
)

// TestStallsOfOneRequest puts a step above two that stall for 1% and 10% of the requests.
func TestStallsOfOneRequest(t *testing.T) {
	const rare, frequent, rareTwice = 0, 1, 2
	for name, test := range map[string]struct {
		step model.LatencyStep
		want float64
	}{
		"a sequence":          {step: model.LatencyStep{Steps: []int{rareTwice, frequent, rare}}, want: 3*0.01 + 0.1},
		"its own":             {step: model.LatencyStep{Steps: []int{rare}, Stalls: 0.5}, want: 0.01 + 0.5},
		"one of two branches": {step: model.LatencyStep{Steps: []int{rareTwice, rare}, Branch: &model.Branch{}}, want: 2 * 0.01},
		"one of two members":  {step: model.LatencyStep{Steps: []int{rareTwice, rare}, Shares: []float64{1, 0}}, want: 2 * 0.01},
		"three tries":         {step: model.LatencyStep{Steps: []int{rareTwice, rare}, Tries: &model.Tries{Retry: 2}}, want: 6 * 0.01},
	} {
		steps := []model.LatencyStep{{Stalls: 0.01}, {Stalls: 0.1}, {Steps: []int{rare, rare}}, test.step}
		c := &Calculation{routing: &routing{steps: steps}}
		if got := c.stalls(); !isNear(got, test.want) {
			t.Errorf("%s: got %g, want %g", name, got, test.want)
		}
	}
}

// A hang of 2 seconds comes every 100. The steps are exact if a request can meet it only once.
func TestRepeatedPausesWidenTheAnswer(t *testing.T) {
	pauses := []model.Pause{{Every: 100, Lasts: dist.Fixed{Time: 2}, Longest: 5}}
	for _, test := range []struct {
		visits      []int
		fewer, more float64
	}{
		{visits: []int{1}},
		{visits: []int{1, 3}},
		{visits: []int{1, 1}, fewer: 0.02},
		{visits: []int{1, 2, 3}, fewer: 0.02},
		{visits: []int{4}},
		{visits: []int{4, 4}, fewer: 2 * 0.02, more: 2 * 0.02},
	} {
		call := func(member int) model.LatencyStep {
			return model.LatencyStep{Steps: []int{0}, Tries: &model.Tries{Timeout: 6, Pauses: pauses, Members: []int{member}}}
		}
		pool := model.LatencyStep{Steps: []int{0}, Tries: &model.Tries{Retry: 1, Pauses: pauses, Members: []int{2, 3}, Needed: 2}}
		steps := []model.LatencyStep{fixed(1), call(0), call(0), call(1), pool, {Steps: test.visits}}
		c := &Calculation{routing: findRoutes(steps)}
		if fewer, more := c.pauseMargins(); !isNear(fewer, test.fewer) || !isNear(more, test.more) {
			t.Errorf("%+v: got %g and %g", test, fewer, more)
		}
	}
}

func TestWidestDoubtAddsUpRoutes(t *testing.T) {
	var widths doubtWidths
	widths.add(hangs, 0.3)
	widths.add(tooClose, 0.2)
	widths.add(tooClose, 0.2)
	if got := *widths.widest(); got != tooClose {
		t.Errorf("got %+v", got)
	}
}
