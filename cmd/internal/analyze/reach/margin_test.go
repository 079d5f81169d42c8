package reach

import (
	"math"
	"testing"

	"nines/model"
)

// The repair times go from 8 h to 6, 4, 3, 2, 1.5 and 1.
func TestMargin(t *testing.T) {
	base := optionsForModel(t, plain, always(2))
	for name, c := range map[string]struct {
		excess         func(design) float64
		exact, inexact design
	}{
		"a number gives it": {
			excess:  func(d design) float64 { return d.repairA / 4.1 },
			exact:   design{a: 2, repairA: 4, repairB: 8},
			inexact: design{a: 2, repairA: 3, repairB: 8},
		},
		"the plan has it": {
			excess:  func(d design) float64 { return d.repairA / 4.5 },
			exact:   design{a: 2, repairA: 4, repairB: 8},
			inexact: design{a: 2, repairA: 4, repairB: 8},
		},
		"it takes two rungs": {
			excess:  func(d design) float64 { return 0.75 + 0.06*d.repairA },
			exact:   design{a: 2, repairA: 4, repairB: 8},
			inexact: design{a: 2, repairA: 2, repairB: 8},
		},
		"a number stops where it no longer helps": {
			excess:  func(d design) float64 { return max(0.94+0.001*d.repairA, d.repairA/4.1) },
			exact:   design{a: 2, repairA: 4, repairB: 8},
			inexact: design{a: 2, repairA: 3, repairB: 8},
		},
		"one of two numbers gives it": {
			excess:  func(d design) float64 { return max(d.repairA/4.1, d.repairB/5) },
			exact:   design{a: 2, repairA: 4, repairB: 4},
			inexact: design{a: 2, repairA: 3, repairB: 4},
		},
		"it adds no replica": {
			excess:  func(d design) float64 { return 0.95 * math.Pow(2, 4-d.a) },
			exact:   design{a: 4, repairA: 8, repairB: 8},
			inexact: design{a: 4, repairA: 8, repairB: 8},
		},
		"it adds no step": {
			excess:  func(d design) float64 { return max(0.95, d.repairA/4.5) * (0.92 + d.repairB/100) },
			exact:   design{a: 2, repairA: 4, repairB: 8},
			inexact: design{a: 2, repairA: 4, repairB: 8},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for isInexact, want := range map[bool]design{false: c.exact, true: c.inexact} {
				want.b, want.c = unchanged.b, unchanged.c
				opts := withRules(base, rule{text: limit, excess: c.excess, simulated: isInexact})
				expectDesign(t, opts, want)
				steps, _, _ := Alone(t.Context(), opts, opts.Wanted[0], Thorough)
				if got := designOf(opts.Rater.Load((&model.Plan{Steps: steps}).Edits())); got != want {
					t.Errorf("alone: got %+v, want %+v", got, want)
				}
			}
		})
	}
}

func TestEachGoalGetsMargin(t *testing.T) {
	roomy := rule{text: otherLimit, excess: func(design) float64 { return 0.5 }, simulated: true}
	s := start(t, optionsForModel(t, plain, simulated(repairWithin(4.1)), roomy))
	s.goals = s.Wanted
	if got := namesOf(s.withMargin(s.steps(t, "a repair 4h"))); got != "a repair 3h" {
		t.Errorf("got %q", got)
	}
}

func TestMarginBreaksNoRequirement(t *testing.T) {
	notTooFast := rule{text: otherLimit, excess: func(d design) float64 { return 4 / d.repairA }}
	s := start(t, optionsForModel(t, plain, simulated(repairWithin(4.1)), notTooFast))
	s.goals = s.Wanted
	if got := namesOf(s.withMargin(s.steps(t, "a repair 4h"))); got != "a repair 4h" {
		t.Errorf("got %q", got)
	}
}
