package listings

import (
	"fmt"
	"math"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// Equivalents is the output of the command `nines nines`: an availability as nines and as downtime.
type Equivalents struct {
	report.Header
	Availability   float64  `json:"availability" schema:"probability"`   // the share of requests that succeed
	Unavailability float64  `json:"unavailability" schema:"probability"` // the share of requests that fail
	Nines          *float64 `json:"nines,omitempty" schema:"amount"`     // the number of nines, such as 3 for 99.9 %; absent if the availability is 100 %
	Downtime       struct {
		Day     float64 `json:"day" schema:"amount"`
		Week    float64 `json:"week" schema:"amount"`
		Days28  float64 `json:"days_28" schema:"amount"`
		Days30  float64 `json:"days_30" schema:"amount"`
		Month   float64 `json:"month" schema:"amount"`
		Quarter float64 `json:"quarter" schema:"amount"`
		Year    float64 `json:"year" schema:"amount"`
	} `json:"downtime"` // the downtime in each period, in seconds; a month is a twelfth of a year of 365 days
}

// A period is one row of the downtime table.
type period struct {
	name     string
	seconds  float64
	downtime *float64
}

// periods returns the rows of the downtime table, each with a pointer to its field of e.
func (e *Equivalents) periods() []period {
	const day = 86400
	d := &e.Downtime
	return []period{
		{name: "per day", seconds: day, downtime: &d.Day},
		{name: "per week", seconds: 7 * day, downtime: &d.Week},
		{name: "per 28 days", seconds: 28 * day, downtime: &d.Days28},
		{name: "per 30 days", seconds: 30 * day, downtime: &d.Days30},
		{name: "per month", seconds: model.Year / 12, downtime: &d.Month},
		{name: "per quarter", seconds: model.Year / 4, downtime: &d.Quarter},
		{name: "per year", seconds: model.Year, downtime: &d.Year},
	}
}

// NewEquivalents converts an availability to nines and to the downtime per day, week, month and so on. a.P is the
// availability, and a.Q the unavailability.
func NewEquivalents(a model.Prob) *Equivalents {
	e := &Equivalents{
		Header:         report.NewHeader("nines"),
		Availability:   a.P,
		Unavailability: a.Q,
		Nines:          report.IfFinite(-math.Log10(a.Q) + 0), // adding 0 turns -0 into 0
	}
	for _, p := range e.periods() {
		*p.downtime = a.Q * p.seconds
	}
	return e
}

// Text returns the availability and its nines, followed by a line with the downtime for each period.
func (e *Equivalents) Text() string {
	text := quantity.ShortShare(model.Prob{P: e.Availability, Q: e.Unavailability}) + " available"
	if e.Nines != nil {
		text += ", " + quantity.Nines(*e.Nines) + " nines"
	}
	for _, p := range e.periods() {
		text += fmt.Sprintf("\n  %10s of downtime %s", quantity.Duration(*p.downtime), p.name)
	}
	return text + "\n"
}
