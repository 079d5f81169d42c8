package latency

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
)

// TestBoundsAllowForRounding checks that a bound still holds if the sum behind it is off by a few last digits.
func TestBoundsAllowForRounding(t *testing.T) {
	for _, late := range []model.Estimate{{Low: 1e-9, High: 2e-9}, {Low: 0.25, High: 0.5}, {Low: 0, High: 1}} {
		got := valueOf(late, nil).Complement
		for _, ratio := range []float64{late.Low / got.Low, got.High / late.High} {
			if excess := ratio - 1; late.High < 1 && (excess < 1e-14 || excess > 1e-11) {
				t.Errorf("%+v became %+v", late, got)
			}
		}
		if math.Signbit(got.Low) || got.High > 1 {
			t.Errorf("%+v are no shares", got)
		}
	}
}

// TestTimesWithinTimeout checks that rounding neither loses nor adds answers, and that the two grids bracket the truth.
func TestTimesWithinTimeout(t *testing.T) {
	law := dist.Exponential{MeanTime: 1}
	for _, limit := range []float64{0.5, 1, 3, 40} {
		for _, roundsUp := range []bool{false, true} {
			const timeout = 1
			g := grid{convolver: newConvolver(64), limit: limit, roundsUp: roundsUp}
			share := law.CDF(timeout)
			got := g.within(g.draw(law), timeout, share)
			if limit >= timeout && math.Abs(got.total()-1) > 1e-12 {
				t.Errorf("limit %g, rounding up %t: the total is %g", limit, roundsUp, got.total())
			}
			upTo := 0.0
			for i, p := range got.cells {
				upTo += p
				isLate := roundsUp && upTo > law.CDF(min(timeout, g.timeOf(i)))/share+1e-12
				isEarly := !roundsUp && upTo < law.CDF(min(timeout, limit, g.timeOf(i+1)))/share-1e-12
				if isLate || isEarly {
					t.Fatalf("limit %g, rounding up %t: %g up to %g is no bound", limit, roundsUp, upTo, g.timeOf(i))
				}
			}
		}
	}
}

// TestRareRoutesLeaveTheGridFine checks that the work goes to the route that leaves the most requests open.
func TestRareRoutesLeaveTheGridFine(t *testing.T) {
	const routes, usual = 200, 7
	steps := []model.LatencyStep{{Law: dist.Exponential{MeanTime: 1}}}
	mix := model.LatencyStep{Branch: &model.Branch{}}
	for i := range routes {
		share := 1e-9
		if i == usual {
			share = 1 - (routes-1)*share
		}
		mix.Steps = append(mix.Steps, len(steps))
		mix.Branch.Shares = append(mix.Branch.Shares, model.Prob{P: share, Q: 1 - share})
		steps = append(steps, model.LatencyStep{Steps: []int{0, 0, 0}})
	}
	mix.Branch.Node = model.None
	c := &Calculation{routing: findRoutes(append(steps, mix)), limit: 8}
	shares, sizes := c.slowShares(make([]model.Value, len(c.events)))
	if want := 41 * math.Exp(-8); shares[usual].low > want || shares[usual].high < want {
		t.Errorf("got %+v, want bounds around %g", shares[usual], want)
	}
	if sizes[usual] <= refinement*firstGrid || sizes[0] != firstGrid {
		t.Errorf("the usual route has %d points, and a rare one %d", sizes[usual], sizes[0])
	}
}

// TestDoubtOnlyIfExactInputsCannotDecide has answers that are all in time, so the late requests are the 10 % that fail.
// Hangs may add 4 %. Half of the first tries fail, and may lack a retry for 2 % of the time, which is 1 % either way.
// With exact inputs, 10 % to 15 % would thus be late, because no failed request is in time.
func TestDoubtOnlyIfExactInputsCannotDecide(t *testing.T) {
	steps := []model.LatencyStep{
		{Law: dist.Fixed{}},
		{Steps: []int{0}, Tries: &model.Tries{Retry: 1, Succeeds: 0.5, Rejected: 0.5}},
		{Steps: []int{1}, Stalls: 0.04},
	}
	for _, test := range []struct {
		allowed, inputError float64
		wantsDoubt          bool
	}{
		{allowed: 0.099, inputError: 0.005},
		{allowed: 0.101, inputError: 0.005, wantsDoubt: true},
		{allowed: 0.149, inputError: 0.005, wantsDoubt: true},
		{allowed: 0.151, inputError: 0.005},
		{allowed: 0.12, inputError: 0.024, wantsDoubt: true},
		{allowed: 0.12, inputError: 0.026}, // the inputs leave more open than the calculation
		{allowed: 0.2, wantsDoubt: true},   // they cannot be more precise
	} {
		c := &Calculation{routing: findRoutes(steps), limit: 1, allowed: test.allowed, pools: map[int]int{1: 1}}
		failed := model.Value{Value: 0.1, Method: model.Simulated, Bounded: true}
		failed.Low, failed.High = 0.1-test.inputError, 0.1+test.inputError
		got := c.Answer([]model.Value{failed, {Value: 0.02, Method: model.Exact}})
		if (got.Doubt != nil) != test.wantsDoubt || got.Doubt != nil && *got.Doubt != hangs {
			t.Errorf("%+v: got the doubt %v", test, got.Doubt)
		}
		low, high := 0.1-test.inputError, 0.15+test.inputError
		if late := got.Value.Complement; math.Abs(late.Low-low) > 1e-9 || math.Abs(late.High-high) > 1e-9 {
			t.Errorf("%+v: %g to %g are late, want %g to %g", test, late.Low, late.High, low, high)
		}
	}
}

// TestOwnBoundsAreExplained checks that a range has a note if it comes from the calculation, and not from a simulation.
func TestOwnBoundsAreExplained(t *testing.T) {
	exact := model.Value{Value: 0.1, Method: model.Exact}
	simulated := model.Value{Value: 0.1, Method: model.Simulated, Bounded: true, Low: 0.09, High: 0.11}
	for _, test := range []struct {
		failed model.Value
		stalls float64
		code   string
	}{
		{failed: exact, stalls: 0.04, code: model.BoundsCode},
		{failed: exact},
		{failed: simulated, stalls: 0.04},
	} {
		steps := []model.LatencyStep{{Law: dist.Fixed{}}, {Steps: []int{0}, Stalls: test.stalls}}
		c := &Calculation{routing: findRoutes(steps), limit: 1}
		got := c.Answer([]model.Value{test.failed}).Value
		if got.NoteCode() != test.code || (got.Note == "") != (test.code == "") {
			t.Errorf("%s input, %g stall: got the note %q with the code %q, want the code %q",
				test.failed.Method, test.stalls, got.Note, got.NoteCode(), test.code)
		}
	}
}
