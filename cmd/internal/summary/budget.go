package summary

import (
	"fmt"
	"math"

	"nines/cmd/internal/quantity"
	"nines/model"
)

// AllowedDowntime returns the error budget in seconds per year of a requirement that m is at least, or else at most,
// bound. year is the time that counts in a year. The result is false if the requirement does not limit the average
// downtime.
func AllowedDowntime(m model.Measure, atLeast bool, bound, year float64) (seconds float64, ok bool) {
	switch {
	case m == model.Availability && atLeast:
		return (1 - bound) * year, true
	case m == model.Nines && atLeast:
		return math.Pow(10, -bound) * year, true
	case m == model.Unavailability && !atLeast:
		return bound * year, true
	case m == model.Downtime && !atLeast:
		return bound, true
	}
	return 0, false
}

// ErrorBudget says how the downtime of a service compares with the error budget of a requirement, as in "uses 53 % of
// the error budget" or "33 m 18 s per year over the error budget". allowed is the budget in seconds per year. The
// result carries the mark of the downtime. It is "" if the downtime does not clearly lie on one side of the budget.
func ErrorBudget(downtime model.Value, allowed float64) string {
	low, high := downtime.Value, downtime.Value
	if downtime.Bounded {
		low, high = downtime.Low, downtime.High
	}
	form := quantity.FormOf(downtime)
	switch {
	case form == quantity.Missing || !(allowed > 0):
		return ""
	case low > allowed && !equal(low, allowed):
		excess := downtime
		excess.Value -= allowed
		excess.Low = low - allowed
		excess.High = high - allowed
		return quantity.InProse(excess) + " per year over the error budget"
	case high > allowed && !equal(high, allowed):
		return ""
	}
	return "uses " + usedShare(form, 100*downtime.Value/allowed, 100*low/allowed, 100*high/allowed) + " of the error budget"
}

// equal allows for the rounding error in a budget that was calculated as 1 - availability.
func equal(a, b float64) bool { return math.Abs(a-b) <= 1e-7*b }

// usedShare writes a percentage that lies between low and high, in whole percents.
func usedShare(form quantity.Form, used, low, high float64) string {
	const widest = 5 // percentage points between the bounds, up to which one approximate number is enough
	switch {
	case high == 0:
		return "none"
	case high < 1:
		return "under 1 %"
	case form == quantity.Plain && used > 99.5 && !equal(used, 100):
		return "over 99 %"
	case form == quantity.Plain:
		return fmt.Sprintf("%.0f %%", used)
	case form == quantity.Simulated && low > 0 && high-low <= 2*widest:
		return fmt.Sprintf("%.0f %s %.0f %%", used, quantity.SimulatedSign, math.Ceil(max(high-used, used-low)))
	case form != quantity.Simulated && high-low <= widest:
		return quantity.Approx(fmt.Sprintf("%.0f %%", used))
	}
	return fmt.Sprintf("%.0f – %.0f %%", math.Floor(low), math.Ceil(high))
}
