package model

import (
	"fmt"
	"math"
	"math/big"
)

// Status is what is known of a requirement.
type Status string

const (
	Pass      Status = "pass"
	Fail      Status = "fail"
	Undecided Status = "undecided"
)

// A Verdict is the answer to a requirement.
type Verdict struct {
	Requirement *Requirement
	Status      Status
	Value       *Value        // the value compared with the bound; nil if there is none, and for a survival
	Reason      string        // why it is undecided
	Open        bool          // it is undecided, and simulation may tell
	Broken      [][]string    // a survival: some sets of parts whose joint failure breaks it; an empty set if it fails with everything up
	AtBest      float64       // a survival: share of the requests that still get a right answer, in the best of these ways
	Answered    float64       // a survival: the same in the worst case that must be survived, 0 also if that is not known
	Ways        *big.Int      // how many such ways there are; nil if they are not counted
	Remedy      *Improvement  // if it fails: the first change that helps; nil if none is known
	OpenFixes   []Improvement // if it fails: changes whose effect is unknown, because the solver has only wide bounds for it
	Enough      bool          // with the remedy it would hold
	Together    *Plan         // a few changes with which it would hold, where the remedy is not enough; nil if none are known
	Cases       *float64      // the share of the cases, over the ranges of the params, in which it holds; nil: not asked for
	Wanted      float64       // if not 0, it passes when Cases reaches this share, whatever the value
}

// Judge compares the value of q's measure in r with the bound. The verdict is undecided if there is no value, if the
// bound lies within its interval, or if it is an approximation of unknown error.
func (q *Requirement) Judge(r *Result) Verdict {
	v := Verdict{Requirement: q, Status: Undecided, Open: true}
	found, ok := q.find(r)
	switch {
	case !ok && q.Measure == MeanOutage && r.neverDown():
		v.Status, v.Open = Pass, false
		return v
	case !ok:
		v.Reason = "no method can calculate the " + q.Measure.Called()
		if a := r.AbsenceOf(q.Measure); a != nil {
			v.Reason, v.Open = a.Why, a.Open
		}
		return v
	}
	v.Value = &found
	low, high, known := found.ends()
	switch {
	case !known:
		v.Reason = "the value is an approximation whose error is unknown"
		return v
	case found.Measure.NearOne():
		v.Status = q.judgeShare(found)
	case q.Measure.Unit() == "s/y":
		v.Status = compare(q.AtLeast, low, high, q.Bound.P*(Year/q.Window))
	default:
		v.Status = compare(q.AtLeast, low, high, q.Bound.P)
	}
	if v.Open = v.Status == Undecided; v.Open {
		v.Reason = found.undecidedReason()
	}
	return v
}

// judgeShare compares a probability with its bound, or their complements if those have more digits.
func (q *Requirement) judgeShare(v Value) Status {
	bound, atLeast := q.Bound, q.AtLeast
	if v.Measure == Met {
		bound, atLeast = q.Confidence, true
	}
	if bound.P > 0.5 {
		v, bound, atLeast = v.Not(), bound.Not(), !atLeast
	}
	low, high, _ := v.ends()
	return compare(atLeast, low, high, bound.P)
}

// undecidedReason says why an interval does not decide.
func (v *Value) undecidedReason() string {
	switch {
	case v.Method == Simulated:
		return fmt.Sprintf("the threshold is still inside the confidence interval after %d simulated runs", v.Runs)
	case v.Measure == Met:
		return "the average downtime does not show how many windows meet the limit"
	}
	return "the threshold is too close to the range of the approximate value"
}

// find returns the value that q asks for.
func (q *Requirement) find(r *Result) (Value, bool) {
	if q.Confidence.P > 0 {
		return q.windows(r)
	}
	v, ok := r.Find(q.Measure)
	switch {
	case ok && (q.At == 0 || v.At == q.At):
		return v, true
	case ok || !r.infinite(q.Measure):
		return Value{}, false
	}
	endless := Result{Values: []Value{{Measure: q.Measure.Basis(), Method: Exact, Value: math.Inf(1)}}}
	endless.Conclude()
	return endless.Find(q.Measure)
}

// infinite reports whether a measure is absent since it, or what it follows from, would be +Inf.
func (r *Result) infinite(m Measure) bool {
	switch m.Basis() {
	case MTBF, MeanUp, MTTF, Nines:
		if r.neverDown() {
			return true
		}
	}
	a := r.AbsenceOf(m)
	return a != nil && a.Infinite
}

// neverDown reports whether it is certain that nothing takes the target down.
func (r *Result) neverDown() bool {
	u, ok := r.Find(Unavailability)
	return ok && u.Value == 0 && u.Method == Exact
}

// windows bounds the share of windows of length W whose down time D is at most b, from the mean alone. By Markov's
// inequality P(D > b) <= E(D)/b and, since W - D is not negative either, P(D <= b) <= E(W - D)/(W - b).
func (q *Requirement) windows(r *Result) (Value, bool) {
	if v, ok := r.Find(Met); ok {
		return v, true
	}
	u, ok := r.Find(Unavailability)
	a, both := r.Find(Availability)
	low, high, known := u.ends()
	if !ok || !both || !known || q.AtLeast {
		return Value{}, false
	}
	_, up, _ := a.ends()
	v := Value{Measure: Met, Method: Approximate, Bounded: true, High: 1, Note: "only the average downtime was used, which limits how many windows can be bad"}
	missed := &v.Complement
	missed.High = 1
	switch b := q.Bound.P; {
	case b >= q.Window || high == 0:
		missed.High = 0
	case b > 0:
		missed.High = min(1, high*q.Window/b)
	}
	if low*q.Window > q.Bound.P {
		v.High = min(1, up*q.Window/(q.Window-q.Bound.P))
	}
	v.Low, missed.Low = 1-missed.High, 1-v.High
	v.Value, missed.Value = (v.Low+v.High)/2, (missed.Low+missed.High)/2
	return v, true
}

// ends returns the interval in which the figure is known to lie.
func (v *Value) ends() (low, high float64, known bool) {
	if v.Method == Exact {
		return v.Value, v.Value, true
	}
	if v.Estimated {
		return max(0, v.Value-estimateFactor*(v.Value-v.Low)), v.Value + estimateFactor*(v.High-v.Value), v.Bounded
	}
	return v.Low, v.High, v.Bounded
}

const estimateFactor = 3 // a figure surely lies within this many times its estimated error

// compare compares an interval with a bound.
func compare(atLeast bool, low, high, bound float64) Status {
	if !atLeast {
		low, high, bound = -high, -low, -bound
	}
	switch least := bound - slack(bound); {
	case low >= least:
		return Pass
	case high < least:
		return Fail
	}
	return Undecided
}

const (
	rounding       = 1e-12 // the relative error of an exact figure; for a share, relative to the smaller of p and 1 - p
	float64Spacing = 4e-16 // relative distance of neighbouring float64 values
)

// slack is the distance within which a figure is equal to the bound.
func slack(bound float64) float64 {
	size := math.Abs(bound)
	if size > 1 {
		return rounding * size
	}
	return rounding*min(size, 1-size) + float64Spacing*size
}
