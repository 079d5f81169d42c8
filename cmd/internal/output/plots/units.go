package plots

import (
	"math"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

const day = 86400 // seconds

// A timeUnit is the unit in which a chart writes times that the reader compares.
type timeUnit struct {
	name    string
	seconds float64
}

// unitFor returns the unit for times up to longest. Error budgets are known in hours, so it prefers them to days.
func unitFor(longest float64) timeUnit {
	const hour = 3600
	if longest < chart.MaxHours {
		longest = min(longest, hour)
	}
	name, seconds := quantity.TimeUnit(longest)
	return timeUnit{name: name, seconds: seconds}
}

// plainNumber is a measure that is written without a unit.
const plainNumber = model.Failures

// write formats the time v with the digits that its error supports. A time that would be mostly zeros gets its own unit.
func (u timeUnit) write(v model.Value) string {
	const least = 0.001
	if v.Value > 0 && v.Value < least*u.seconds {
		return quantity.InProse(v)
	}
	v.Measure = plainNumber
	v.Value /= u.seconds
	v.Low /= u.seconds
	v.High /= u.seconds
	return quantity.InProse(v) + " " + u.name
}

// timeText writes a time as tables do, but with hours in place of a few days.
func timeText(v model.Value) string {
	if v.Value >= day {
		return unitFor(v.Value).write(v)
	}
	return quantity.InProse(v)
}

// limitText is like timeText for a stated downtime, which needs no trailing zeros.
func limitText(seconds float64) string {
	unit := unitFor(seconds)
	if whole := math.Round(seconds / unit.seconds); quantity.Same(seconds/unit.seconds, whole) {
		return quantity.Short(whole) + " " + unit.name
	}
	return timeText(exactTime(seconds))
}

// isRough reports whether v is too imprecise to be written as one number without a mark.
func isRough(v model.Value) bool {
	form := quantity.FormOf(v)
	return form != quantity.Plain && form != quantity.Quiet
}

func exactTime(seconds float64) model.Value {
	return model.Value{Measure: model.Downtime, Method: model.Exact, Value: seconds}
}

// roughTime returns a time that is written with two digits and a mark.
func roughTime(seconds float64) model.Value {
	return model.Value{Measure: model.Downtime, Method: model.Approximate, Value: seconds}
}

// aboutTime writes a time with two significant digits, as in "about 24 min".
func aboutTime(seconds float64) string {
	return inWords(quantity.RoughDuration(seconds))
}

// inWords spells out the sign of approximation.
func inWords(text string) string { return strings.Replace(text, quantity.ApproxSign, "about", 1) }

// valueText writes a value for a sentence. A downtime has the same unit as in every other picture.
func valueText(v model.Value) string {
	if v.Measure == model.Downtime || v.Measure == model.Planned {
		return timeText(v)
	}
	return quantity.InProse(v)
}
