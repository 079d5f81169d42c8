package report

import (
	"fmt"
	"math"

	"nines/cmd/internal/quantity"
	"nines/model"
)

// Equivalents is the output of nines nines: an availability as nines and as downtime.
type Equivalents struct {
	Header
	Availability   float64  `json:"availability" schema:"probability"`
	Unavailability float64  `json:"unavailability" schema:"probability"`
	Nines          *float64 `json:"nines,omitempty" schema:"amount"` // absent where nothing is ever down
	Downtime       struct { // seconds
		Day     float64 `json:"day" schema:"amount"`
		Week    float64 `json:"week" schema:"amount"`
		Days28  float64 `json:"days_28" schema:"amount"`
		Days30  float64 `json:"days_30" schema:"amount"`
		Month   float64 `json:"month" schema:"amount"`
		Quarter float64 `json:"quarter" schema:"amount"`
		Year    float64 `json:"year" schema:"amount"`
	} `json:"downtime"`
}

// A period is one for which the downtime is given.
type period struct {
	name     string
	seconds  float64
	downtime *float64
}

func (e *Equivalents) periods() []period {
	const day = 86400
	d := &e.Downtime
	return []period{
		{"a day", day, &d.Day}, {"a week", 7 * day, &d.Week}, {"in 28 days", 28 * day, &d.Days28}, {"in 30 days", 30 * day, &d.Days30},
		{"a month", model.Year / 12, &d.Month}, {"a quarter", model.Year / 4, &d.Quarter}, {"a year", model.Year, &d.Year},
	}
}

// NewEquivalents converts an availability.
func NewEquivalents(a model.Prob) *Equivalents {
	e := &Equivalents{Header: Header{FormatVersion, "nines"}, Availability: a.P, Unavailability: a.Q, Nines: ifFinite(-math.Log10(a.Q) + 0)}
	for _, p := range e.periods() {
		*p.downtime = a.Q * p.seconds
	}
	return e
}

func (e *Equivalents) text() string {
	text := quantity.ShortShare(model.Prob{P: e.Availability, Q: e.Unavailability}) + " available"
	if e.Nines != nil {
		text += ", " + quantity.Nines(*e.Nines) + " nines"
	}
	for _, p := range e.periods() {
		text += fmt.Sprintf("\n  %10s of downtime %s", quantity.Duration(*p.downtime), p.name)
	}
	return text + "\n"
}
