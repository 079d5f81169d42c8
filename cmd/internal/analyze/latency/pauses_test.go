package latency

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
)

func TestTimeBetween(t *testing.T) {
	random := dist.Exponential{MeanTime: 2}
	for _, test := range []struct {
		lasts          dist.Law
		from, to, want float64
	}{
		{lasts: random, from: 1, to: 1.01, want: 2 * (math.Exp(-0.5) - math.Exp(-0.505))},
		{lasts: random, from: 2, to: 8, want: 2 * (math.Exp(-1) - math.Exp(-4))},
		{lasts: random, from: 20, to: 26, want: 2 * (math.Exp(-10) - math.Exp(-13))},
		{lasts: dist.Fixed{Time: 2}, from: 1.75, to: 3, want: 0.25},
	} {
		if got := timeBetween(test.lasts, test.from, test.to); !(math.Abs(got/test.want-1) < 1e-8) {
			t.Errorf("%+v: got %g", test, got)
		}
	}
}

// Two kinds of hang last 2 and 5 seconds, and a try outwaits at most 3.
func TestKindsOfHangAddUp(t *testing.T) {
	pauses := []model.Pause{{Every: 10, Lasts: dist.Fixed{Time: 2}, Longest: 3}, {Every: 100, Lasts: dist.Fixed{Time: 5}, Longest: 3}}
	const hung, paused = 0.2 + 0.05, 0.2 + 0.03
	if !isNear(hungShare(pauses), hung) || !isNear(pausedShare(pauses), paused) {
		t.Errorf("%g meet a hang, and %g outwait it", hungShare(pauses), pausedShare(pauses))
	}
	for _, roundsUp := range []bool{false, true} {
		g := grid{convolver: newConvolver(64), limit: 4, roundsUp: roundsUp}
		if got := g.hangLeft(pauses, 3).total(); !(math.Abs(got-1-paused) < 1e-9) {
			t.Errorf("rounding up %t: the weights add up to %g", roundsUp, got)
		}
	}
}

// An answer takes 1 second, and a hang of 2 seconds comes after every 10. A request is slow after 2.5.
func TestSlowAfterPauses(t *testing.T) {
	waitsOver := func(seconds float64) float64 { return (2 - seconds) / 12 }
	twoWaitsOver := 2*(10.0/12)*waitsOver(1.5) + (2.0/12)*(2.0/12)*(1-1.5*1.5/2/4)
	const atOnce = 0.5 / (0.5 + 0.25)
	for name, test := range map[string]struct {
		tries model.Tries
		want  float64
	}{
		"one try": {tries: model.Tries{}, want: waitsOver(1.5)},
		"a call waits only once": {
			tries: model.Tries{Retry: 1, Succeeds: 0.5, Fails: 0.5},
			want:  atOnce*waitsOver(1.5) + (1-atOnce)*waitsOver(0.5),
		},
		"a pool waits at each member": {
			tries: model.Tries{Retry: 1, Succeeds: 0.5, Rejected: 0.5, Needed: 2},
			want:  atOnce*waitsOver(1.5) + (1-atOnce)*twoWaitsOver,
		},
	} {
		test.tries.Timeout = 5
		test.tries.Pauses = []model.Pause{{Every: 10, Lasts: dist.Fixed{Time: 2}, Longest: 4}}
		got := newTimer([]model.LatencyStep{fixed(1), {Steps: []int{0}, Tries: &test.tries}}, 256).slow(1, nil, 2.5)
		if !(got.low <= test.want+1e-9 && test.want <= got.high+1e-9 && got.width() < 0.05*test.want) {
			t.Errorf("%s: got %+v, want %g", name, got, test.want)
		}
	}
}

// A second visit to the same pool widens both bounds by the share of its two tries that meet a hang.
func TestPauseMarginsWidenBothBounds(t *testing.T) {
	answerWith := func(second int) Answer {
		visit := func(member int) model.LatencyStep {
			tries := &model.Tries{Retry: 1, Timeout: 9, Succeeds: 1, Members: []int{member}, Needed: 2}
			tries.Pauses = []model.Pause{{Every: 100, Lasts: dist.Fixed{Time: 2}, Longest: 4}}
			return model.LatencyStep{Steps: []int{0}, Tries: tries}
		}
		steps := []model.LatencyStep{{Law: dist.Empirical{Samples: []float64{1, 5}}}, visit(0), visit(second), {Steps: []int{1, 2}}}
		c := &Calculation{routing: findRoutes(steps), limit: 4, IsRough: true}
		return c.Answer([]model.Value{{Method: model.Exact}})
	}
	same := answerWith(0)
	got, apart := same.Value.Complement, answerWith(1).Value.Complement
	if math.Abs(apart.Low-got.Low-0.04) > 1e-9 || math.Abs(got.High-apart.High-0.04) > 1e-9 || same.Doubt == nil || *same.Doubt != hangs {
		t.Errorf("got %+v with the doubt %v, and %+v for two pools", got, same.Doubt, apart)
	}
}
