package model

import (
	"cmp"
	"math"
	"slices"
)

// Week is the length of a week in seconds. Time 0 is a Monday at 0:00, and all weeks are alike.
//
// Scheduled maintenance may have another period. Steady-state results are then averages over a common multiple of the
// two periods, such as 70 days for maintenance every 10 days.
const Week = 7 * 24 * 3600.0

// Hours are a set of times that repeats every week. Nil means all times.
type Hours struct {
	Spans []Span // at least one; ascending, within the week, and not touching
}

// A Span is the time interval [From, To), in seconds since the start of the week.
type Span struct{ From, To float64 }

// NewHours returns the union of some non-empty spans. They may overlap or touch, and are then merged. The part of a
// span that extends into the next week wraps around to the start of the week.
func NewHours(spans ...Span) *Hours {
	var all []Span
	for _, s := range spans {
		all = append(all, Span{From: s.From, To: min(s.To, Week)})
		if s.To > Week { // wrap the remainder around to the start of the week
			all = append(all, Span{From: 0, To: min(s.To-Week, Week)})
		}
	}
	slices.SortFunc(all, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	h := &Hours{}
	for _, s := range all {
		if last := len(h.Spans) - 1; last >= 0 && s.From <= h.Spans[last].To {
			h.Spans[last].To = max(h.Spans[last].To, s.To)
		} else {
			h.Spans = append(h.Spans, s)
		}
	}
	return h
}

// Others returns all times of the week that are not in h. h must not cover the whole week.
func (h *Hours) Others() *Hours {
	others := &Hours{}
	from := 0.0
	endOfWeek := Span{From: Week, To: Week} // an empty span that closes the last gap
	for _, s := range append(slices.Clone(h.Spans), endOfWeek) {
		if s.From > from {
			others.Spans = append(others.Spans, Span{From: from, To: s.From})
		}
		from = s.To
	}
	return others
}

// valid reports whether h is nil, or has at least one span and its spans are ascending, separate and within the week.
func (h *Hours) valid() bool {
	if h == nil {
		return true
	}
	previousEnd := math.Inf(-1)
	for _, s := range h.Spans {
		withinWeek := 0 <= s.From && s.From < s.To && s.To <= Week
		if !withinWeek || s.From <= previousEnd {
			return false
		}
		previousEnd = s.To
	}
	return len(h.Spans) > 0
}

// splitWeeks divides a time in seconds into a number of whole weeks and the remaining seconds.
func splitWeeks(t float64) (whole, rest float64) {
	whole = math.Floor(t / Week)
	return whole, max(0, t-whole*Week)
}

// Open reports whether the time t, in seconds, falls within the hours of its week. It is always true if h is nil.
func (h *Hours) Open(t float64) bool {
	_, at := splitWeeks(t)
	return h == nil || slices.ContainsFunc(h.Spans, func(s Span) bool { return s.From <= at && at < s.To })
}

// Next returns the first time after t at which a span begins or ends. It is +Inf if h is nil.
func (h *Hours) Next(t float64) float64 {
	if h == nil {
		return math.Inf(1)
	}
	whole, at := splitWeeks(t)
	for _, s := range h.Spans {
		switch {
		case at < s.From:
			return whole*Week + s.From
		case at < s.To:
			return whole*Week + s.To
		}
	}
	return (whole+1)*Week + h.Spans[0].From
}

// Begin returns the first time of the week at which the hours begin. It is 0 if h is nil.
func (h *Hours) Begin() float64 {
	if h == nil {
		return 0
	}
	if last := len(h.Spans) - 1; last > 0 && h.Spans[0].From == 0 && h.Spans[last].To == Week {
		return h.Spans[1].From // The first span continues the last one.
	}
	return h.Spans[0].From
}

// From returns the hours of a week that starts at the time start, which must be within the week.
func (h *Hours) From(start float64) *Hours {
	var spans []Span
	for _, s := range h.Spans {
		from := math.Mod(s.From-start+Week, Week)
		spans = append(spans, Span{From: from, To: from + s.To - s.From})
	}
	return NewHours(spans...)
}

// Share returns the share of the week that the hours cover. It is 1 if h is nil.
func (h *Hours) Share() float64 { return h.Until(Week) / Week }

// Until returns how many seconds between time 0 and t fall within the hours. It returns t if h is nil.
func (h *Hours) Until(t float64) float64 {
	if h == nil {
		return t
	}
	whole, at := splitWeeks(t)
	sum := 0.0
	for _, s := range h.Spans {
		// The span counts in full for each whole week, plus its part of the last week up to t.
		sum += whole*(s.To-s.From) + max(0, min(at, s.To)-s.From)
	}
	return sum
}

// After returns the time at which a job ends. The job starts at t, needs length seconds of work, and pauses outside
// the hours. length must be above 0.
func (h *Hours) After(t, length float64) float64 {
	if h == nil {
		return t + length
	}
	workPerWeek := h.Until(Week)
	startWeek, timeInWeek := splitWeeks(t)
	// Count the work from the start of t's week, as if the job had begun then. For example, a job of 3 hours that
	// starts after 10 working hours of the week ends after 13 working hours.
	workLeft := h.Until(timeInWeek) + length
	skippedWeeks := math.Ceil(workLeft/workPerWeek) - 1 // all weeks but the one in which the job ends
	workLeft -= skippedWeeks * workPerWeek
	// Do the remaining work span by span. end is the time within the last week.
	end := 0.0
	for _, s := range h.Spans {
		end = min(s.From+workLeft, s.To)
		if workLeft <= s.To-s.From {
			break
		}
		workLeft -= s.To - s.From
	}
	return max(t, (startWeek+skippedWeeks)*Week+end) // rounding must not put the end before the start
}

// A Shift holds the working hours of repairers. Outside these hours, a repairer stays assigned to the same component.
type Shift struct {
	Hours  *Hours
	OnCall bool // a repair must begin in the hours but then runs to its end; otherwise it also pauses outside them
}

// End returns the time at which a repair ends that is requested at t and takes length seconds. With a nil Shift, the
// repair begins at once and never pauses. With OnCall, it begins at the first moment within the hours and then runs to
// its end. Otherwise it advances only within the hours.
func (s *Shift) End(t, length float64) float64 {
	if s == nil {
		return t + length
	}
	if !s.OnCall {
		return s.Hours.After(t, length)
	}
	if !s.Hours.Open(t) {
		t = s.Hours.Next(t) // wait until the hours next begin
	}
	return t + length
}

// A Traffic is a demand that varies over the week.
type Traffic struct {
	Hours           *Hours
	Within, Outside float64 // requests per second within and outside the Hours; both above 0

	// Steps is set if there are more than two rates. Hours and Within then describe the peak, and Outside is the mean of
	// the other rates.
	Steps *RateSteps
}

// RateSteps is a request rate that is a step function of the time of the week.
type RateSteps struct {
	Times []float64 // at which each rate begins, in seconds; ascending from 0, and within the week
	Rates []float64 // requests per second; all above 0
}

// Rate returns the requests per second at a time in seconds, and the next time at which they may change.
func (t *Traffic) Rate(at float64) (rate, until float64) {
	if t.Steps == nil {
		if t.Hours.Open(at) {
			return t.Within, t.Hours.Next(at)
		}
		return t.Outside, t.Hours.Next(at)
	}
	weeks, rest := splitWeeks(at)
	next := slices.IndexFunc(t.Steps.Times, func(time float64) bool { return time > rest })
	if next < 0 {
		return t.Steps.Rates[len(t.Steps.Rates)-1], (weeks + 1) * Week
	}
	return t.Steps.Rates[next-1], weeks*Week + t.Steps.Times[next]
}

// Weight returns how much a given moment counts in the availability of t. The weight is 0 outside the service hours,
// t.Hours. Within them it is the request rate at that moment, or 1 if t.Traffic is nil. Only the ratios of weights have
// a meaning.
func (t *Target) Weight(at float64) float64 {
	switch {
	case !t.Hours.Open(at):
		return 0
	case t.Traffic == nil:
		return 1
	}
	rate, _ := t.Traffic.Rate(at)
	return rate
}

// Year returns how many seconds of a year fall within the target's Hours. Its downtime is its unavailability times this
// number.
func (t *Target) Year() float64 { return Year * t.Hours.Share() }
