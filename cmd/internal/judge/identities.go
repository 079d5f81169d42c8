package judge

import (
	"fmt"
	"math"

	"nines/model"
)

// This file holds the identities that all results obey, however they were calculated.

const (
	identityTolerance = 1e-6   // relative; far above rounding errors, and below the digits that reports print
	subtractionError  = 1e-14  // absolute, for a probability that was calculated as 1 - p
	underflow         = 1e-300 // smaller numbers are about to lose their digits
)

// exceeds reports whether a is above b by more than a rounding error.
func exceeds(a, b float64) bool {
	return a-b > identityTolerance*min(math.Abs(a), math.Abs(b))+underflow
}

// CheckValue returns an error unless v lies within its bounds, and adds up to 1 with its complement.
func CheckValue(v model.Value) error {
	name := v.Measure.Called()
	if !v.Measure.NearOne() {
		return checkBounds(name, v, 0)
	}
	if err := checkBounds(name, v, subtractionError); err != nil {
		return err
	}
	if err := checkBounds("complement of the "+name, v.Not(), subtractionError); err != nil {
		return err
	}
	if !addUpToOne(v, v.Not()) {
		return fmt.Errorf("the %s is %g, but its complement is %g", name, v.Value, v.Complement.Value)
	}
	return nil
}

// checkBounds returns an error if v is outside its bounds by more than slack.
func checkBounds(name string, v model.Value, slack float64) error {
	if v.Bounded && (exceeds(v.Low, v.Value+slack) || exceeds(v.Value, v.High+slack)) {
		return fmt.Errorf("the %s is %g, but its bounds are %g and %g", name, v.Value, v.Low, v.High)
	}
	return nil
}

// addUpToOne reports whether p and q are probabilities whose sum is 1, as far as their bounds tell.
func addUpToOne(p, q model.Value) bool {
	if min(p.Value, q.Value) < -identityTolerance {
		return false
	}
	a, b := p.Bounds(), q.Bounds()
	return !exceeds(a.Low+b.Low, 1) && !exceeds(1, a.High+b.High)
}

// CheckComplements returns an error unless the measures of r that are each other's complements add up to 1.
func CheckComplements(r *model.Result) error {
	for _, pair := range [][2]model.Measure{{model.Availability, model.Unavailability}, {model.Durability, model.DataLoss}} {
		p, hasP := r.Find(pair[0])
		q, hasQ := r.Find(pair[1])
		if hasP && hasQ && p.At == q.At && p.Method == q.Method && !addUpToOne(p, q) {
			return fmt.Errorf("the %s is %g, but the %s is %g", p.Measure.Called(), p.Value, q.Measure.Called(), q.Value)
		}
	}
	return nil
}

// CheckVerdict returns an error if the number beside a verdict is on the wrong side of the threshold. It does not use
// model.Requirement.Judge, which it checks.
func CheckVerdict(v *model.Verdict) error {
	if decidedByChance := v.Wanted > 0; decidedByChance || v.Value == nil || v.Status == model.Undecided {
		return nil
	}
	q := v.Requirement
	threshold := q.Bound
	mustBeAbove := q.AtLeast
	switch {
	case v.Value.Measure == model.Met:
		threshold = q.Confidence
		mustBeAbove = true
	case q.Measure.Unit() == "s/y":
		threshold.P *= model.Year / q.Window
	}
	if v.Status == model.Fail {
		mustBeAbove = !mustBeAbove
	}
	value := v.Value.Value
	isAbove := exceeds(value, threshold.P)
	isBelow := exceeds(threshold.P, value)
	if v.Value.Measure.NearOne() && threshold.P > 0.5 { // the complements have more digits
		isAbove = isAbove || exceeds(threshold.Q, v.Value.Complement.Value)
		isBelow = isBelow || exceeds(v.Value.Complement.Value, threshold.Q)
	}
	if mustBeAbove && isBelow || !mustBeAbove && isAbove || v.Status == model.Pass && math.IsNaN(value) {
		return fmt.Errorf("`%s` has the status %s, but its value is %g", q.Text, v.Status, value)
	}
	return nil
}
