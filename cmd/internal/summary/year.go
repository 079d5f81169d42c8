package summary

import (
	"nines/cmd/internal/judge"
	"nines/model"
)

// A simulated year is twelve windows of the usual length.
const (
	YearMonths = 12
	MonthDays  = 30
	YearLength = YearMonths * judge.UsualWindow // seconds
)

// A Year is a typical one of several simulated years of a service. Its downtimes are in seconds, and are weighted by the
// share of the requests that fail.
type Year struct {
	Target    model.Target
	Downtime  float64
	Months    [YearMonths]Month
	Downtimes []float64 // of all simulated years, in ascending order
	IsFirst   bool      // the system starts new, because it has no steady state
}

// A Month is one window of a Year.
type Month struct {
	Days     [MonthDays]Day
	Open     float64 // the seconds within the service hours
	Downtime float64 // of its days, and from random errors
	Errors   float64 // the downtime from random errors

	// Cause is the failure that began the most downtime, and CauseDowntime is that downtime.
	Cause         model.Event
	CauseDowntime float64
}

// A Day is one day of a Month.
type Day struct {
	IsOpen   bool    // it has service hours
	Downtime float64 // without random errors
}
