package report

import (
	"math"

	"nines/cmd/internal/judge"
	"nines/model"
)

// In version 1 of the format, a target was up as long as any request succeeded. Its `availability` was the share of
// time up, and its `served` was what is now called availability.
const (
	version1Served model.Measure = "served"

	Version1Note = "Outage counts and times in this result may be optimistic: an old version of nines wrote it, " +
		"and counted a service as up while any request succeeded. " +
		"Availability, nines and downtime are not affected."
	Version1Code = "N235"
)

// NoteVersion1 returns list with an added note. The note warns that the result was saved in format version 1, which
// counted a service as up while any request succeeded.
func NoteVersion1(list Diagnostics) Diagnostics {
	return append(list, model.Diagnostic{
		Severity: model.Note,
		Code:     Version1Code,
		Summary:  Version1Note,
		Help:     "Evaluate the model again to update the result.",
	})
}

// Upgrade converts the measures of a report from version 1 in place, and adds a note about the old definitions. It
// drops the causes of downtime of each result whose time up may differ from its availability.
func (r *Report) Upgrade() {
	for i := range r.Results {
		res := &r.Results[i]
		availabilityChanged := res.Measures.Upgrade()
		if availabilityChanged {
			res.Budget = nil // these causes of downtime covered only the time in which all requests failed
		}
	}
	r.Diagnostics = NoteVersion1(r.Diagnostics)
}

// Upgrade converts measures from version 1 in place. The old availability becomes model.TimeUp, and `served` becomes
// the new availability. Upgrade reports whether the two values differ. It returns true if `served` is missing, and
// false if there is no old availability.
//
// If the values differ, the measures that follow from the old availability, such as the downtime, are no longer valid.
// They are removed, or recalculated from `served` where possible.
func (m Measures) Upgrade() (differs bool) {
	for name, v := range m {
		if name.NearOne() || name == version1Served { // probabilities that are usually near 1
			m[name] = v.withComplement()
		}
	}
	timeUp, hasTimeUp := m[model.Availability]
	served, hasServed := m[version1Served]
	if !hasTimeUp {
		return false
	}
	delete(m, version1Served)
	if hasServed && definitionsAgree(timeUp.Value, served.Value) { // the other measures stay valid
		if u, ok := m[model.Unavailability]; ok { // it is more precise than 1 - timeUp
			timeUp.Complement = &u.Value
			timeUp.ComplementLow, timeUp.ComplementHigh = u.Low, u.High
		}
		m[model.Availability] = timeUp
		m[model.TimeUp] = timeUp
		return false
	}

	m[model.TimeUp] = timeUp
	basedOnTimeUp := []model.Measure{
		model.Availability, model.Unavailability, model.Nines, model.Downtime,
		model.PointAvailability, model.IntervalAvailability,
	}
	for _, name := range basedOnTimeUp {
		delete(m, name)
	}
	if hasServed {
		m.setAvailability(served)
	}
	return true
}

// definitionsAgree reports whether the share of time up and the share of requests served are practically equal.
func definitionsAgree(timeUp, served float64) bool {
	const rounding = 1e-15
	timeDown := 1 - timeUp
	return math.Abs(served-timeUp) <= judge.Rounding*timeDown+rounding
}

// setAvailability stores an availability, which must have its complement, along with the unavailability, downtime and
// nines that follow from it.
func (m Measures) setAvailability(available MeasureValue) {
	down := available
	down.Value = *available.Complement
	down.Low, down.High = available.ComplementLow, available.ComplementHigh
	down.Complement = nil
	down.ComplementLow, down.ComplementHigh = nil, nil

	m[model.Availability] = available
	m[model.Unavailability] = down
	m[model.Downtime] = down.converted(model.Downtime, func(u float64) float64 { return u * model.Year })
	if down.Value > 0 {
		nines := down.converted(model.Nines, func(u float64) float64 { return -math.Log10(u) })
		nines.Low, nines.High = nines.High, nines.Low // more unavailability means fewer nines
		m[model.Nines] = nines
	}
}

// withComplement returns v with its complement 1 - v filled in. Version 1 did not write complements.
func (v MeasureValue) withComplement() MeasureValue {
	complement := v.converted(model.Unavailability, func(p float64) float64 { return 1 - p })
	v.Complement = &complement.Value
	v.ComplementLow, v.ComplementHigh = complement.High, complement.Low
	return v
}

// converted returns v in the unit of measure m, with convert applied to its value and bounds. If convert is decreasing,
// the caller must swap the bounds.
func (v MeasureValue) converted(m model.Measure, convert func(float64) float64) MeasureValue {
	v.Unit = m.Unit()
	v.Value = convert(v.Value)
	if v.Low != nil {
		v.Low = IfFinite(convert(*v.Low))
	}
	if v.High != nil {
		v.High = IfFinite(convert(*v.High))
	}
	return v
}

// Upgrade converts a requirement from version 1 by renaming its measure. A requirement on availability also gets a
// detail that explains the old definition. The text and verdict stay as they were. A nil requirement is ignored.
func (r *Requirement) Upgrade() {
	if r == nil {
		return
	}
	if r.Measure == string(model.Availability) {
		r.Details = append(r.Details, "measured by time: the service counted as up while any request succeeded")
	}
	r.Measure = string(UpgradeMeasure(model.Measure(r.Measure)))
}

// UpgradeMeasure returns the current name of a measure of version 1. Its availability is now model.TimeUp, and its
// `served` is now model.Availability. Other names are unchanged.
func UpgradeMeasure(m model.Measure) model.Measure {
	switch m {
	case model.Availability:
		return model.TimeUp
	case version1Served:
		return model.Availability
	}
	return m
}
