package markov

import (
	"math"
	"testing"
)

// TestPeriodicForgetsSlowly solves chains that need far more than a thousand periods to settle. State 0 is up, and an
// inspection in each period moves state 1, a hidden failure, back to it.
func TestPeriodicForgetsSlowly(t *testing.T) {
	inspection := func(states int) []Shift {
		rows := make([]Row, states)
		rows[1] = Row{To: []int32{0}, Prob: []float64{1}}
		return []Shift{{At: 1, Rows: rows}}
	}
	const hidden, a, b = 0.01, 1e-5, 3e-5

	// Two permanent failures compete at the rates a and b.
	permanent := chainOf(t, [][]float64{{0, hidden, a, b}, {0, 0, 0, 0}, {0, 0, 0, 0}, {0, 0, 0, 0}})
	got, err := permanent.Periodic(1, inspection(4), Options{})
	if err != nil {
		t.Fatal(err)
	}
	near(t, "first permanent failure", got.Prob[2], a/(a+b), 1e-9)
	near(t, "second permanent failure", got.Prob[3], b/(a+b), 1e-9)

	// A failure at the rate a takes 1/b to repair. In the steady state, as many of them begin as end. The time in
	// state 0 is the share (1 - exp(-hidden)) / hidden of the rest, up to terms of the order of a and b times hidden.
	slow := chainOf(t, [][]float64{{0, hidden, a}, {0, 0, 0}, {b, 0, 0}})
	got, err = slow.Periodic(1, inspection(3), Options{})
	if err != nil {
		t.Fatal(err)
	}
	odds := a / b * -math.Expm1(-hidden) / hidden
	near(t, "slow repair", got.Prob[2], odds/(1+odds), 1e-6)
}

// TestShiftsDecideTheClass has a chain that would always end in state 1 without its shift. The shift moves it to state 2
// instead, if it is still in state 0 after one period.
func TestShiftsDecideTheClass(t *testing.T) {
	space, shifts, err := ExplorePeriodic(0, func(state int, emit func(int, float64)) {
		if state == 0 {
			emit(1, 0.5)
		}
	}, []Jump[int]{{At: 1, Next: func(state int, emit func(int, float64)) { emit([]int{2, 1, 2}[state], 1) }}}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	got, err := space.Periodic(1, shifts, Options{})
	if err != nil {
		t.Fatal(err)
	}
	near(t, "shifted", got.Prob[space.Index()[2]], math.Exp(-0.5), 1e-12)
}
