package uncertainty

import (
	"math"
	"slices"

	"nines/model"
)

// An Interpolation holds the unavailability of one target for all of Choices, as estimated from a Design.
type Interpolation struct {
	Error float64 // the relative error of the ends of the likely range, with that of the given results

	design   *Design
	known    []model.Result // for design.Choices
	down     []float64      // for the package's Choices
	checks   []float64      // the predictions for the checks of the design
	logError float64        // of the elements of down
}

// An interpolation must predict its checks to within these factors. A corner is far less likely than the ends of the
// range. On 51 models, a factor of 2 there kept those ends within usualError of the ends from all choices.
const (
	maxInnerMiss  = 1.1
	maxCornerMiss = 2
	usualError    = 0.05
)

// leastError allows for the spacing of the choices around the ends of a range.
const leastError = 0.009

// verdictMargin widens an error of 95 % confidence to one of more than 99 %.
const verdictMargin = 1.5

// Interpolates reports whether m is a cost or follows from the unavailability.
func Interpolates(m model.Measure) bool {
	if !slices.Contains(model.Measures(), m) { // it appears only in requirements
		return false
	}
	table, _ := m.Column()
	return m.Basis() == model.Unavailability || m == model.Availability || m == model.Nines || table == model.Costs
}

// Interpolate estimates the unavailability of a target from its results for d.Choices, which should have causes. It
// returns nil if the estimate fails its checks.
func (d *Design) Interpolate(known []model.Result) *Interpolation {
	in := &Interpolation{design: d, known: known}
	if in.isConstant(model.Unavailability) {
		in.down = slices.Repeat([]float64{unavailability(&known[0]).Value}, Points)
		in.checks = in.down[:len(known)-d.firstCheck()]
		return in
	}
	noise := 0.0
	for i := range known {
		v := unavailability(&known[i])
		if !(v.Value > 0) {
			return nil
		}
		if v.Bounded && i < d.firstCheck() {
			noise = max(noise, math.Log(v.High/v.Value), math.Log(v.Value/v.Low))
		}
	}
	s := d.fit(known)
	for _, p := range d.samples {
		in.down = append(in.down, s.at(p))
	}
	var misses []float64
	for i := d.firstCheck(); i < len(known); i++ {
		predicted := s.at(d.points[i])
		in.checks = append(in.checks, predicted)
		misses = append(misses, math.Abs(math.Log(predicted/unavailability(&known[i]).Value)))
	}
	inner, worst := slices.Max(misses[:innerChecks]), slices.Max(misses)
	// A step is missed by about half of its height.
	in.logError = math.Hypot(noise, max(2*inner, min(worst, usualError)))
	in.Error = math.Expm1(max(in.logError, leastError))
	if in.pinEnds() {
		in.Error = math.Expm1(max(noise, leastError))
		return in
	}
	if inner <= math.Log(maxInnerMiss)+noise && worst <= math.Log(maxCornerMiss) {
		return in
	}
	return nil
}

// pinEnds reports whether there is one param, and the downtime only rises or only falls with it. The ends of the param
// then give the ends of the likely range, however steep the curve. pinEnds keeps each estimate between the known results
// on its two sides.
func (in *Interpolation) pinEnds() bool {
	d := in.design
	if len(d.params) > 1 {
		return false
	}
	low, high := d.Ends(0)
	order := []int{low, d.firstCheck(), 0, d.firstCheck() + 1, high}
	direction := 1.0
	if unavailability(&in.known[low]).Value > unavailability(&in.known[high]).Value {
		slices.Reverse(order)
		direction = -1
	}
	var scores []float64
	limits := []float64{0}
	for _, i := range order {
		scores = append(scores, direction*d.points[i][0])
		limits = append(limits, unavailability(&in.known[i]).Value)
	}
	limits = append(limits, 1)
	if !slices.IsSorted(limits) {
		return false
	}
	for i, p := range d.samples {
		below, _ := slices.BinarySearch(scores, direction*p[0])
		in.down[i] = min(max(in.down[i], limits[below]), limits[below+1])
	}
	return true
}

// isConstant reports whether m has the same value in all known results.
func (in *Interpolation) isConstant(m model.Measure) bool {
	first, known := in.known[0].Find(m)
	return known && !slices.ContainsFunc(in.known, func(r model.Result) bool {
		v, _ := r.Find(m)
		return v != first
	})
}

// isAlwaysUpOrDown reports whether the time up equals the availability in all known results.
func (in *Interpolation) isAlwaysUpOrDown() bool {
	const rounding = 1e-9
	return !slices.ContainsFunc(in.known, func(r model.Result) bool {
		up, known := r.Find(model.TimeUp)
		down := unavailability(&r).Value
		return !known || math.Abs(up.Complement.Value-down) > rounding*down
	})
}

// Samples returns a result for each of Choices, given the target with the prices of each. The results have the measures
// that Interpolates accepts, and those that no param affects. Their bounds are wide enough for a verdict.
func (in *Interpolation) Samples(targets []model.Target) []model.Result {
	constant := slices.DeleteFunc(slices.Clone(in.known[0].Values), func(v model.Value) bool {
		return !in.isConstant(v.Measure)
	})
	measures := []model.Measure{model.Unavailability, model.Availability, model.Nines}
	if in.isAlwaysUpOrDown() {
		measures = append(measures, model.TimeUp)
	}
	measures = slices.DeleteFunc(measures, in.isConstant)
	like := model.Value{Method: model.Approximate, Bounded: true}
	for i := range in.known {
		v := unavailability(&in.known[i])
		like.Bounded = like.Bounded && (v.Bounded || v.Method == model.Exact)
		like.Estimated = like.Estimated || v.Estimated
	}
	factor := math.Exp(verdictMargin * in.logError)
	samples := make([]model.Result, Points)
	for i, x := range in.down {
		r := &samples[i]
		r.Target = targets[i]
		r.Values = append(make([]model.Value, 0, len(in.known[0].Values)), constant...)
		down := model.Estimate{Value: x, Low: x / factor, High: min(1, x*factor)}
		for _, m := range measures {
			like.Measure = m
			r.Values = append(r.Values, withUnavailability(like, down))
		}
		r.Conclude()
	}
	return samples
}

// withUnavailability returns v with the numbers that its measure has at the unavailability down.
func withUnavailability(v model.Value, down model.Estimate) model.Value {
	up := model.Estimate{Value: 1 - down.Value, Low: 1 - down.High, High: 1 - down.Low}
	var size model.Estimate
	switch v.Measure {
	case model.Unavailability:
		size, v.Complement = down, up
	case model.Availability, model.TimeUp:
		size, v.Complement = up, down
	case model.Nines:
		size = model.Estimate{Value: -math.Log10(down.Value), Low: -math.Log10(down.High), High: -math.Log10(down.Low)}
	}
	v.Value = size.Value
	v.Low, v.High = size.Low, size.High
	return v
}

// Change returns the likely range of the yearly downtime of is minus that of was, which have the same design. A change
// can be small beside the errors of both, so it has checks of its own. Change returns nil if it fails them, or if an
// argument is nil.
func Change(was, is *Interpolation) *model.Range {
	if was == nil || is == nil {
		return nil
	}
	oldYear, newYear := was.known[0].Target.Year(), is.known[0].Target.Year()
	change := func(before, after float64) float64 { return after*newYear - before*oldYear }
	var changes []float64
	for i := range Points {
		changes = append(changes, change(was.down[i], is.down[i]))
	}
	r := RangeOf(changes)
	for n := range was.checks {
		i := was.design.firstCheck() + n
		actual := change(unavailability(&was.known[i]).Value, unavailability(&is.known[i]).Value)
		allowed := max(-r.Low, r.High, math.Abs(actual)) / maxCornerMiss
		if n < innerChecks {
			allowed = max(-r.Low, r.High) * usualError
		}
		if math.Abs(change(was.checks[n], is.checks[n])-actual) > allowed {
			return nil
		}
	}
	return r
}
