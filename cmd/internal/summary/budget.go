package summary

import (
	"fmt"
	"math"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// AllowedDowntime returns the error budget of a requirement in seconds per year. The requirement is m >= bound if
// atLeast is set, and m <= bound otherwise. year is the number of seconds that count in a year. The result ok is false
// if the requirement is no SLO.
func AllowedDowntime(m model.Measure, atLeast bool, bound, year float64) (seconds float64, ok bool) {
	q := model.Requirement{Measure: m, AtLeast: atLeast, Bound: model.Prob{P: bound, Q: 1 - bound}, Window: year}
	share, ok := q.ErrorBudget(&model.Target{})
	return share * year, ok
}

// ErrorBudget says how the downtime of a service compares with the error budget of a requirement, as in "uses 53 % of
// budget" or "33.3 min a year over budget". allowed is the budget in seconds per year. The
// text is "" if the downtime is not finite, the budget is not positive, or the downtime does not clearly lie on one side
// of the budget. amount is the time that the text is about: the excess or the downtime.
func ErrorBudget(downtime model.Value, allowed float64) (text string, amount model.Value) {
	downtime = downtime.AsPrinted()
	low, high := downtime.Bounds().Low, downtime.Bounds().High
	switch {
	case !quantity.Finite(downtime.Value) || !(allowed > 0): // the negation also catches NaN
		return "", downtime
	case low > allowed && !nearlyEqual(low, allowed):
		excess := downtime
		excess.Value -= allowed
		excess.Low = low - allowed
		excess.High = high - allowed
		if quantity.FormOf(excess) != quantity.Plain {
			excess, _ = quantity.AsPartOf(excess, downtime)
		}
		return quantity.InProse(excess) + " a year over budget", excess
	case high > allowed && !nearlyEqual(high, allowed): // the budget lies between the bounds
		return "", downtime
	}
	used := scaled(downtime, 100/allowed)
	if quantity.FormOf(downtime) == quantity.Quiet && used.High >= 1 && used.High < 99.5 {
		return "uses " + quantity.Significant(used.Value, 2) + " % of budget", downtime
	}
	form := quantity.Full.FormOf(downtime)
	if downtime.Simplified {
		form = quantity.Rounded
	}
	share := usedShare(form, used.Value, 100*low/allowed, 100*high/allowed)
	return "uses " + share + " of budget", downtime
}

// nearlyEqual reports whether a equals b, allowing for the rounding error in a budget calculated as 1 - availability.
func nearlyEqual(a, b float64) bool { return math.Abs(a-b) <= 1e-7*b }

// usedShare formats the percentage of an error budget that is used. low and high are its bounds. form says how exact
// the downtime is, so the result may be "53 %", "53 ± 2 %", "≈ 53 %" or "45 – 60 %". The extremes are written as
// "none", "under 1 %" and "over 99 %".
func usedShare(form quantity.Form, used, low, high float64) string {
	// One approximate number is enough if the bounds are at most maxWidth percentage points apart.
	const maxWidth = 5
	switch {
	case high == 0:
		return "none"
	case high < 1:
		return "under 1 %"
	case form == quantity.Plain && used > 99.5 && !nearlyEqual(used, 100): // it would be rounded to "100 %"
		return "over 99 %"
	case form == quantity.Plain:
		return fmt.Sprintf("%.0f %%", used)
	case form == quantity.Simulated && low > 0 && high-low <= 2*maxWidth: // with "±", each side may have that width
		margin := math.Ceil(max(high-used, used-low))
		return fmt.Sprintf("%.0f %s %.0f %%", used, quantity.SimulatedSign, margin)
	case form != quantity.Simulated && high-low <= maxWidth:
		return quantity.Approx(fmt.Sprintf("%.0f %%", used))
	}
	return fmt.Sprintf("%.0f – %.0f %%", math.Floor(low), math.Ceil(high))
}
