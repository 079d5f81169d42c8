package quantity

import "nines/model"

// LooseRatio is the ratio between two bounds above which a number between them must not be quoted as the result.
const LooseRatio = 2

// Loose reports whether the bounds of v are too far apart to quote its value without them: the upper bound is more than
// LooseRatio times the lower one. For an availability or similar probability above 50 %, it tests the bounds of 1 - v.
func Loose(v model.Value) bool {
	if NeedsComplement(v) {
		v = v.Not()
	}
	return v.Bounded && v.High > LooseRatio*v.Low
}

// NeedsComplement reports whether v is a probability such as an availability, and above 50 %. The digits that matter
// are then those of 1 - v.
func NeedsComplement(v model.Value) bool { return v.Measure.NearOne() && v.Value > 0.5 }

// A Side says which bound of the true value a number is.
type Side string

// The possible sides. NoSide means that the number is exact or an estimate, not a bound.
const (
	NoSide Side = ""
	Upper  Side = "upper" // the true value is at most the number
	Lower  Side = "lower" // the true value is at least the number
)

// SideOf reports whether the value of v is really just one bound of an interval. That happens when a simulation saw no
// failure, or when the solver has a wide interval but no estimate. SideOf returns Upper or Lower for such a value, and
// otherwise NoSide.
//
// An interval is wide if its width is more than 10 % of its upper bound. For a probability near 1, SideOf tests the
// interval of 1 - v.
func SideOf(v model.Value) Side {
	if NeedsComplement(v) {
		return ownSideOf(v.Not()).opposite() // an upper bound on 1 - v is a lower bound on v
	}
	return ownSideOf(v)
}

// ownSideOf is like SideOf, but always judges the interval of v itself.
func ownSideOf(v model.Value) Side {
	// In a narrow interval of the solver, either bound is a fair estimate.
	const narrow = 0.1 // the largest width, relative to the upper bound
	maxNarrowWidth := narrow * v.High
	if v.Measure == model.Nines {
		maxNarrowWidth = narrow / 2.3 // a 10 % change in unavailability is 0.1 / ln(10) nines
	}
	isNarrow := Finite(v.High) && v.High-v.Low <= maxNarrowWidth
	isSimulatedInterval := v.Method == model.Simulated && v.Low < v.High
	switch {
	case !v.Bounded || (isNarrow && !isSimulatedInterval):
		return NoSide
	case v.Value == v.High:
		return Upper
	case v.Value == v.Low:
		return Lower
	}
	return NoSide
}

// opposite swaps Upper and Lower, and keeps NoSide.
func (s Side) opposite() Side {
	switch s {
	case Upper:
		return Lower
	case Lower:
		return Upper
	}
	return NoSide
}

// GoodWindows returns the share of good windows v as a lower bound, if hardly any window was bad. The upper end of such
// an interval says nothing. A value of another measure is returned as it is.
func GoodWindows(v model.Value) model.Value {
	const fewBad = 0.01
	bad := v.Complement
	if v.Measure != model.Met || !v.Bounded || bad.High > fewBad || bad.High <= uselessRatio*bad.Low {
		return v
	}
	v.Value = v.Low
	v.High = 1
	v.Complement = model.Estimate{Value: bad.High, High: bad.High}
	return v
}
