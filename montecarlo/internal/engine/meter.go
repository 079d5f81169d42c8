package engine

import (
	"math"

	"nines/model"
)

// A meter finds how much of an interval lies within the hours of a target. It remembers the last interval, because most
// ledgers of a system share one meter.
type meter struct {
	hours   *model.Hours
	ofHours weekPart

	rates   []weekRate // of the target's Traffic, from the start of the week to its end; nil without one
	step    int        // the index in rates at which the last interval began
	perWeek float64    // the requests of a week within hours

	start, length  float64 // of the last interval
	time, requests float64 // its seconds and its requests within hours
}

// A weekRate is a part of the week with a constant number of requests per second.
type weekRate struct{ from, to, rate float64 }

func newMeter(t *model.Target) *meter {
	m := &meter{hours: t.Hours}
	for from := 0.0; t.Traffic != nil && from < model.Week; {
		rate, until := t.Traffic.Rate(from)
		m.rates = append(m.rates, weekRate{from: from, to: min(until, model.Week), rate: rate})
		m.perWeek += rate * TimeWithin(t.Hours, from, min(until, model.Week)-from)
		from = until
	}
	return m
}

// measure sets m to the interval that begins at start, a time of the week, and lasts length seconds.
func (m *meter) measure(start, length float64) {
	m.start = start
	m.length = length
	m.time = m.ofHours.timeWithin(m.hours, start, length)
	// An interval outside the hours may overlap them by a rounding error. An overlap counts as real if it is longer
	// than WeekTolerance, or if it is more than half of the interval.
	if m.time <= min(WeekTolerance, length/2) {
		m.time = 0
	}
	m.requests = m.time
	if m.rates == nil {
		return
	}
	if start < m.rates[m.step].from {
		m.step = 0
	}
	for m.step < len(m.rates)-1 && start >= m.rates[m.step].to {
		m.step++
	}
	if now := m.rates[m.step]; start+length <= now.to {
		m.requests *= now.rate
		return
	}
	weeks := math.Floor(length / model.Week)
	m.requests = weeks*m.perWeek + m.requestsIn(start, length-weeks*model.Week)
}

// requestsIn adds up m.rates over an interval that begins at start, a time within m.step.
func (m *meter) requestsIn(start, length float64) (requests float64) {
	for step := m.step; length > 0; start = m.rates[step].from {
		seconds := min(length, m.rates[step].to-start)
		requests += m.rates[step].rate * TimeWithin(m.hours, start, seconds)
		length -= seconds
		step = (step + 1) % len(m.rates)
	}
	return requests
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
