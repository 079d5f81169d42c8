package modeltest

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"nines/model"
)

// Ends returns the interval that must contain the true value if v is correct. Exact values and bounds get a relative
// margin of 1e-9. An approximate value without bounds gets a margin of 1%.
func Ends(v model.Value) (low, high float64) {
	if v.Bounded {
		return v.Low * (1 - 1e-9), v.High * (1 + 1e-9)
	}
	margin := 1e-9
	if v.Method == model.Approximate {
		margin = 1e-2
	}
	return v.Value * (1 - margin), v.Value * (1 + margin)
}

// AtMost reports whether a <= b is possible within the accuracy of both values (see Ends). If both measures are usually
// near 1, like availability, 1-b <= 1-a must also be possible for their complements.
func AtMost(a, b model.Value) bool {
	if !a.Measure.NearOne() || !b.Measure.NearOne() {
		return canBeAtMost(a, b)
	}
	lowA, _ := Ends(a)
	_, highB := Ends(b)
	if lowA > highB {
		return false
	}
	// a <= b also means 1-b <= 1-a, where a small difference is not lost in rounding. Not returns the complement.
	return canBeAtMost(b.Not(), a.Not())
}

// canBeAtMost reports whether the lowest possible value of a is at most the highest possible value of b. It is false
// for NaN.
func canBeAtMost(a, b model.Value) bool {
	low, _ := Ends(a)
	_, high := Ends(b)
	return low <= high
}

// Text formats v for a test failure, with its method, all its digits, its bounds and its complement.
func Text(v model.Value) string {
	text := fmt.Sprintf("%s %.17g", v.Method, v.Value)
	if v.Bounded {
		text += fmt.Sprintf(" in %.17g to %.17g", v.Low, v.High)
	}
	if v.Measure.NearOne() {
		v.Measure = "" // so that the recursive call does not append a complement again
		text += ", which lacks " + Text(v.Not())
	}
	return text
}

// Sound fails the test if the results violate a property that holds for every model:
//
//   - Each value is in its valid range and within its own bounds.
//   - Degraded, the share of time up with reduced service, is at most TimeUp, the share of time up.
//   - TimeUp is at most Availability, and Reliability is at most the point and interval availability. This applies only
//     if the target needs all requests to succeed and no network loses messages.
//
// at is the time argument of the measures, and is used only in messages.
func Sound(t testing.TB, sys *model.System, at float64, results []model.Result) {
	t.Helper()
	// Loss.P is the probability that a network loses a message.
	losesMessages := slices.ContainsFunc(sys.Networks, func(n model.Network) bool { return n.Loss.P > 0 })
	for i := range results {
		r := &results[i]
		for _, v := range r.Values {
			valid := inRange(v)
			if valid && v.Measure.NearOne() {
				valid = inRange(v.Not()) // its complement
			}
			if !valid {
				t.Errorf("%s.%s is %s", r.Target.Name, v.Measure, Text(v))
			}
		}
		atMost := func(a, b model.Measure) {
			x, hasA := r.Find(a)
			y, hasB := r.Find(b)
			if hasA && hasB && !AtMost(x, y) {
				t.Errorf("%s: %s at %g s is %s, more than %s, %s", r.Target.Name, a, at, Text(x), b, Text(y))
			}
		}
		atMost(model.Degraded, model.TimeUp)
		// These inequalities hold only if every request succeeds while the target is up.
		needsAllRequests := r.Target.UpAt == 0 // otherwise UpAt is the share of requests that must succeed
		if needsAllRequests && !losesMessages {
			atMost(model.TimeUp, model.Availability)
			atMost(model.Reliability, model.PointAvailability)
			atMost(model.Reliability, model.IntervalAvailability)
		}
	}
}

// inRange reports whether v is finite and lies between its bounds, and the bounds are possible values of its measure:
// at least 0, and at most 1 for a probability. A value without bounds serves as its own bounds.
func inRange(v model.Value) bool {
	if !v.Bounded {
		v.Low, v.High = v.Value, v.Value
	}
	most := math.Inf(1)
	if v.Measure.Unit() == "1" && v.Measure != model.Nines { // a probability
		most = 1
	}
	ordered := v.Low <= v.Value && v.Value <= v.High
	return ordered && v.Low >= 0 && v.High <= most && !math.IsInf(v.Value, 1)
}
