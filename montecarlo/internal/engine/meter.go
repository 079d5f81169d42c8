package engine

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"nines/model"
)

// A meter finds how much of an interval lies within the hours of a target. It remembers the last interval, because most
// ledgers of a system share one meter.
type meter struct {
	hours     *model.Hours
	busyHours *model.Hours     // the times within both hours and the hours of the target's Traffic
	steps     *model.RateSteps // of that Traffic

	ofHours, ofBusyHours weekPart

	start, length  float64 // of the last interval
	time, busyTime float64 // its seconds within hours and within busyHours
	requests       float64 // with steps: its requests within hours
}

func newMeter(t *model.Target) *meter {
	m := &meter{hours: t.Hours}
	if t.Traffic != nil {
		m.busyHours = commonHours(t.Hours, t.Traffic.Hours)
		m.steps = t.Traffic.Steps
	}
	return m
}

// measure sets m to the interval that begins at start, a time of the week, and lasts length seconds.
func (m *meter) measure(start, length float64) {
	m.start = start
	m.length = length
	m.time = m.ofHours.timeWithin(m.hours, start, length)
	m.busyTime = m.ofBusyHours.timeWithin(m.busyHours, start, length)
	// An interval outside the hours may overlap them by a rounding error. An overlap counts as real if it is longer
	// than WeekTolerance, or if it is more than half of the interval.
	if m.time <= min(WeekTolerance, length/2) {
		m.time = 0
	}
	if m.steps != nil {
		weeks := math.Floor(length / model.Week)
		m.requests = m.requestsIn(start, length-weeks*model.Week)
		if weeks > 0 {
			m.requests += weeks * m.requestsIn(0, model.Week)
		}
	}
}

// requestsIn adds up m.steps over an interval that begins at start, a time of the week.
func (m *meter) requestsIn(start, length float64) (requests float64) {
	times := m.steps.Times
	for step := sort.Search(len(times), func(i int) bool { return times[i] > start }) - 1; length > 0; {
		next := (step + 1) % len(times)
		seconds := min(length, cmp.Or(times[next], model.Week)-start)
		requests += m.steps.Rates[step] * TimeWithin(m.hours, start, seconds)
		length -= seconds
		start = times[next]
		step = next
	}
	return requests
}

// commonHours returns the times that lie within both a and b. nil means the whole week.
func commonHours(a, b *model.Hours) *model.Hours {
	if a == nil {
		return b
	}
	if b == nil {
		return a
	}
	// Others returns the complement. The intersection is the complement of the union of the complements.
	outsideEither := model.NewHours(slices.Concat(a.Others().Spans, b.Others().Spans)...)
	return outsideEither.Others()
}

// TimeWithin returns how many seconds of an interval lie within h. The interval begins at start, a time of the week,
// and lasts length seconds. A nil h means the whole week.
func TimeWithin(h *model.Hours, start, length float64) float64 {
	if h == nil {
		return length
	}
	return h.Until(start+length) - h.Until(start) // Until is the time within h from 0 to its argument
}

// A weekPart is a part of the week that lies wholly within some hours, or wholly outside them.
type weekPart struct {
	from, to float64
	isWithin bool
}

// timeWithin is like the function of that name. It moves s to the start of the interval, and is much faster if the
// interval ends in s too.
func (s *weekPart) timeWithin(h *model.Hours, start, length float64) float64 {
	if h == nil || len(h.Spans) == 0 {
		return TimeWithin(h, start, length)
	}
	if start < s.from || start >= s.to {
		*s = weekPart{from: start, to: h.Next(start), isWithin: h.Open(start)}
	}
	switch {
	case start+length > s.to:
		return TimeWithin(h, start, length)
	case s.isWithin:
		return length
	}
	return 0
}
