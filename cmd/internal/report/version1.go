package report

import (
	"math"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// In version 1 of the format a target was up while any request got a right answer, availability was the share of the
// time up, and `served` was what availability is now.
const (
	version1Served model.Measure = "served"

	version1Note = "Outage counts and times in this result may be optimistic: an old version of nines wrote it, and counted a service as up while any request succeeded. " +
		"Availability, nines and downtime are not affected."
	version1Code = "N235"
)

// isVersion1 reports whether a format version is 1.x.
func isVersion1(version string) bool { return strings.HasPrefix(version, "1.") }

// noteVersion1 adds the note on how to read a result of version 1.
func noteVersion1(list diagnostics) diagnostics {
	return append(list, model.Diagnostic{Severity: model.Note, Code: version1Code, Summary: version1Note, Help: "Evaluate the model again to update the result."})
}

// upgrade converts a report from version 1.
func (r *Report) upgrade() {
	for i := range r.Results {
		of := &r.Results[i]
		if of.Measures.upgrade() {
			of.Budget = nil // of the time in which no request got an answer
		}
	}
	r.Diagnostics = noteVersion1(r.Diagnostics)
}

// upgrade converts measures from version 1, and reports whether time up differs from availability, or may. Without
// `served` only the time up is known.
func (m Measures) upgrade() (partly bool) {
	for name, v := range m {
		if name.NearOne() || name == version1Served {
			m[name] = v.withComplement()
		}
	}
	up, told := m[model.Availability]
	served, known := m[version1Served]
	if !told {
		return false
	}
	delete(m, version1Served)
	const rounding = 1e-15
	if known && math.Abs(served.Value-up.Value) <= sameTolerance*(1-up.Value)+rounding {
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
	m[model.Downtime] = missing.converted(model.Downtime, func(u float64) float64 { return u * model.Year })
	if missing.Value > 0 {
		nines := missing.converted(model.Nines, func(u float64) float64 { return -math.Log10(u) })
		nines.Low, nines.High = nines.High, nines.Low
		m[model.Nines] = nines
	}
	return true
}

// withComplement adds the complement of a probability near 1, which version 1 did not write.
func (v value) withComplement() value {
	missing := v.converted(model.Unavailability, func(p float64) float64 { return 1 - p })
	v.Complement, v.ComplementLow, v.ComplementHigh = &missing.Value, missing.High, missing.Low
	return v
}

// converted returns the value of measure m that follows from v, with its bounds converted too.
func (v value) converted(m model.Measure, follows func(float64) float64) value {
	v.Unit, v.Value = m.Unit(), follows(v.Value)
	for _, end := range []**float64{&v.Low, &v.High} {
		if *end != nil {
			*end = ifFinite(follows(**end))
		}
	}
	return v
}

// upgrade renames the measure. Text and verdict stay those of version 1.
func (r *requirement) upgrade() {
	if r == nil {
		return
	}
	if r.Measure == string(model.Availability) {
		r.Details = append(r.Details, "measured by time: the service counted as up while any request succeeded")
	}
	r.Measure = string(currentName(model.Measure(r.Measure)))
}

// currentName returns the current name of a measure of version 1.
func currentName(m model.Measure) model.Measure {
	switch m {
	case model.Availability:
		return model.TimeUp
	case version1Served:
		return model.Availability
	}
	return m
}

// upgrade converts a diff from version 1.
func (d *Diff) upgrade() {
	for i := range d.Results {
		c := &d.Results[i]
		c.Before.upgrade()
		c.After.upgrade()
		was, before := c.Before[model.Downtime]
		is, after := c.After[model.Downtime]
		if c.Downtime, c.Nines = nil, nil; before && after {
			down := is.Value - was.Value
			c.Downtime, c.Nines = &down, ifFinite(math.Log10(was.Value)-math.Log10(is.Value))
		}
	}
	for i := range d.Requirements {
		d.Requirements[i].Before.upgrade()
		d.Requirements[i].After.upgrade()
	}
	d.Note = version1Note
}

// upgrade converts a sweep from version 1.
func (s *Sweep) upgrade() {
	there := map[model.Measure]bool{}
	for _, p := range s.Points {
		for _, r := range p.Results {
			r.Measures.upgrade()
			for m := range r.Measures {
				there[m] = true
			}
		}
	}
	if s.Measures != nil {
		s.Measures = nonNil(lists.Unique(lists.Filter(lists.Map(s.Measures, currentName), func(m model.Measure) bool { return there[m] })))
	}
	s.Diagnostics = noteVersion1(s.Diagnostics)
}

func (c *Check) upgrade() {
	c.Report.upgrade()
	for i := range c.Requirements {
		c.Requirements[i].upgrade()
	}
}

func (c *Checks) upgrade() {
	for i := range c.Reports {
		c.Reports[i].upgrade()
	}
}
