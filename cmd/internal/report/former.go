package report

import (
	"math"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// Until version 2 something was up while any request got a right answer, and availability was the share of
// time up; `served` was what is availability now.
const (
	servedBefore model.Measure = "served"

	formerUp = "an earlier nines has written this result: all but availability, nines and downtime count as up while any request got a right answer"
)

// isFormer says whether a version is one of these.
func isFormer(version string) bool { return strings.HasPrefix(version, "1.") }

// noteFormer says how a result of then is to be read.
func noteFormer(list diagnostics) diagnostics {
	return append(list, model.Diagnostic{Severity: model.Note, Summary: formerUp})
}

// modern gives results of then the names of today.
func (r *Report) modern() {
	for i := range r.Results {
		of := &r.Results[i]
		if of.Measures.modern() {
			of.Budget = nil // of the time in which no request got an answer
		}
	}
	r.Diagnostics = noteFormer(r.Diagnostics)
}

// modern gives measures of then the names of today, and says whether some requests failed while others did not. Where
// `served` was not asked for, availability is not known, but time up.
func (m Measures) modern() (partly bool) {
	for name, v := range m {
		if name.NearOne() || name == servedBefore {
			m[name] = v.complemented()
		}
	}
	up, told := m[model.Availability]
	served, known := m[servedBefore]
	if !told {
		return false
	}
	delete(m, servedBefore)
	const rounding = 1e-15
	if known && math.Abs(served.Value-up.Value) <= alike*(1-up.Value)+rounding {
		if u, told := m[model.Unavailability]; told { // which has the digits
			up.Complement, up.ComplementLow, up.ComplementHigh = &u.Value, u.Low, u.High
		}
		m[model.Availability], m[model.TimeUp] = up, up
		return false
	}
	m[model.TimeUp] = up
	for _, gone := range []model.Measure{model.Availability, model.Unavailability, model.Nines, model.Downtime, model.PointAvailability, model.IntervalAvailability} {
		delete(m, gone)
	}
	if !known {
		return true
	}
	missing := served
	missing.Value, missing.Low, missing.High = *served.Complement, served.ComplementLow, served.ComplementHigh
	missing.Complement, missing.ComplementLow, missing.ComplementHigh = nil, nil, nil
	m[model.Availability], m[model.Unavailability] = served, missing
	m[model.Downtime] = missing.as(model.Downtime, func(u float64) float64 { return u * model.Year })
	if missing.Value > 0 {
		nines := missing.as(model.Nines, func(u float64) float64 { return -math.Log10(u) })
		nines.Low, nines.High = nines.High, nines.Low
		m[model.Nines] = nines
	}
	return true
}

// complemented is a probability near 1 with what it lacks of that, which version 1 did not write.
func (v value) complemented() value {
	missing := v.as(model.Unavailability, func(p float64) float64 { return 1 - p })
	v.Complement, v.ComplementLow, v.ComplementHigh = &missing.Value, missing.High, missing.Low
	return v
}

// as is a value of another measure that follows from this one, with its ends where these come from.
func (v value) as(m model.Measure, follows func(float64) float64) value {
	v.Unit, v.Value = m.Unit(), follows(v.Value)
	for _, end := range []**float64{&v.Low, &v.High} {
		if *end != nil {
			*end = ifFinite(follows(**end))
		}
	}
	return v
}

// modern names the measure as today: the text and the verdict are those of then.
func (r *requirement) modern() {
	if r == nil {
		return
	}
	if r.Measure == string(model.Availability) {
		r.Details = append(r.Details, "of the time, which counts as up while any request got a right answer")
	}
	r.Measure = string(today(model.Measure(r.Measure)))
}

// today is the name of a measure of then.
func today(m model.Measure) model.Measure {
	switch m {
	case model.Availability:
		return model.TimeUp
	case servedBefore:
		return model.Availability
	}
	return m
}

// modern gives a difference of then the names of today.
func (d *Diff) modern() {
	for i := range d.Results {
		c := &d.Results[i]
		c.Before.modern()
		c.After.modern()
		was, before := c.Before[model.Downtime]
		is, after := c.After[model.Downtime]
		if c.Downtime, c.Nines = nil, nil; before && after {
			down := is.Value - was.Value
			c.Downtime, c.Nines = &down, ifFinite(math.Log10(was.Value)-math.Log10(is.Value))
		}
	}
	for i := range d.Requirements {
		d.Requirements[i].Before.modern()
		d.Requirements[i].After.modern()
	}
	d.Note = formerUp
}

// modern gives a sweep of then the names of today.
func (s *Sweep) modern() {
	there := map[model.Measure]bool{}
	for _, p := range s.Points {
		for _, r := range p.Results {
			r.Measures.modern()
			for m := range r.Measures {
				there[m] = true
			}
		}
	}
	if s.Measures != nil {
		s.Measures = nonNil(lists.Unique(lists.Filter(lists.Map(s.Measures, today), func(m model.Measure) bool { return there[m] })))
	}
	s.Diagnostics = noteFormer(s.Diagnostics)
}

func (c *Check) modern() {
	c.Report.modern()
	for i := range c.Requirements {
		c.Requirements[i].modern()
	}
}

func (c *Checks) modern() {
	for i := range c.Reports {
		c.Reports[i].modern()
	}
}
