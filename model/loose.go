package model

// Loose reports whether the bounds of v are too far apart to use its value for rating a change. That is so in two
// cases:
//
//   - The value equals one of its bounds, and the bounds are more than 10% apart.
//   - The upper bound is more than twice the lower bound. This does not apply if the bounds are only an error estimate
//     (Value.Estimated), because the value is then a best guess.
//
// A probability near 1 is judged by its complement. A value without bounds is never loose.
func (v Value) Loose() bool {
	if v.Measure.NearOne() && v.Value > 0.5 {
		v = v.Not() // the complement
	}
	if !v.Bounded {
		return false
	}
	atBound := v.Value == v.Low || v.Value == v.High
	if atBound && v.Low < 0.9*v.High {
		return true
	}
	return !v.Estimated && v.High > 2*v.Low
}
