package process

import (
	"context"
	"math"
	"slices"

	"nines/model/analytic/renewal"
)

// SameDate is the distance in seconds below which two dates count as one.
const SameDate = 1e-6

const ( // Limits on following a chain with dates through a mission.
	alwaysFollowedDates = 16   // so many dates are followed whatever the number of states
	maxDatedStates      = 1200 // beyond them, the limit on dates times states
)

// AllDates returns the breaks for a quadrature up to end: the dates of planned work and inspections, with the times
// that WithRecoveries adds. It returns nil if there are too many.
func AllDates(ctx context.Context, processes []Process, end float64) []float64 {
	all, highest := []float64{}, 0.0
	for _, p := range processes {
		c, err := p.Chain(ctx)
		if err != nil || c == nil || c.Dates == nil {
			continue
		}
		dates := end / c.Dates.Period * float64(len(c.Dates.Shifts))
		if dates > alwaysFollowedDates && dates*float64(c.Len()) > maxDatedStates || TooStiff(c.Chain, end/4) {
			return nil
		}
		highest += Fastest(c.Chain)
		all = append(all, c.Dates.Until(end)...)
	}
	return WithRecoveries(all, end, highest, renewal.OscillatingRatio)
}

// Distinct sorts dates and removes duplicates.
func Distinct(dates []float64) []float64 {
	slices.Sort(dates)
	return slices.CompactFunc(dates, func(a, b float64) bool { return math.Abs(b-a) < SameDate })
}

// WithRecoveries returns the dates before end, each followed by times that resolve the recovery after it. These start
// 1/fastest after the date, and their distance from it grows by ratio.
func WithRecoveries(dates []float64, end, fastest, ratio float64) []float64 {
	all := []float64{}
	dates = Distinct(dates)
	for i, date := range dates {
		next := end
		if i+1 < len(dates) {
			next = dates[i+1]
		}
		all = append(all, date)
		for after := 1 / fastest; date+after < next; after *= ratio {
			all = append(all, date+after)
		}
	}
	return slices.DeleteFunc(all, func(t float64) bool { return t >= end })
}
