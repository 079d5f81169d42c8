package summary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// notableUnpaged is the least share of the error budget that burns with no page which a brief output mentions.
const notableUnpaged = 0.01

// RiskLines returns the lines to show below the SLO. They say themselves that they are simulated and how precise they are;
// see WindowShare. If the verdict on the SLO already shows a simulated share of windows, set showsWindows to leave out a
// second estimate.
func RiskLines(r *judge.Risk, detail quantity.Detail, showsWindows bool) []string {
	result := r.Result().AsPrinted()
	missed, known := result.Find(model.WindowMiss)
	if !known {
		return []string{"missed windows and pages " + obstacleText(r)}
	}
	if missed.Simplified {
		return []string{"missed windows and pages are unknown, because " + missed.Note}
	}
	lines := pageLines(&result, detail)
	if !showsWindows {
		lines = slices.Insert(lines, 0, MissedWindows(missed, detail)+SimulatedLabel)
	}
	return lines
}

// BriefRisk returns the phrase that a summary adds to the verdict on the SLO. It is "" if the missed windows are unknown.
func BriefRisk(r *judge.Risk) string {
	result := r.Result().AsPrinted()
	if missed, known := result.Find(model.WindowMiss); known && !missed.Simplified {
		return MissedWindows(missed, quantity.Brief)
	}
	return ""
}

// LabeledRisk is BriefRisk with SimulatedLabel in place of "about", for a narrow output.
func LabeledRisk(r *judge.Risk) string {
	return strings.Replace(BriefRisk(r), "about ", "", 1) + SimulatedLabel
}

// pageLines returns the lines about the pages in the result of an SLO.
func pageLines(result *model.Result, detail quantity.Detail) []string {
	pages, known := result.Find(model.Pages)
	if !known {
		return []string{"pages are not predicted, because alerts count short outages too"}
	}
	const monthsPerYear = 12
	line := roughly(scaled(pages, 1.0/monthsPerYear), detail) + " pages per month from burn-rate alerts"
	if delay, known := result.Find(model.TimeToPage); known && quantity.Finite(delay.High) {
		name, unit := quantity.TimeUnit(delay.Value)
		line += ", on average " + roughly(scaled(delay, 1/unit), detail) + " " + name + " into an incident"
	}
	lines := []string{line}
	switch unpaged, known := result.Find(model.UnpagedBudget); {
	case !known:
		lines = append(lines, "the burn rate stays above 1 even between outages")
	case detail == quantity.Full || unpaged.Low > 0 && unpaged.Value >= notableUnpaged:
		lines = append(lines, roughly(scaled(unpaged, 100), detail)+" % of the budget burns with no page")
	}
	return lines
}

// obstacleText completes the sentence "missed windows and pages ...".
func obstacleText(r *judge.Risk) string {
	const listed = 2
	switch r.Obstacle {
	case judge.NoRepairTime:
		return "need a `repair` time for " + lists.Join(r.Subjects, listed)
	case judge.NeverRepaired:
		return "do not apply without a repair of " + lists.Join(r.Subjects, listed)
	case judge.TooFewWindows:
		return "need `nines simulate --window " + quantity.Literal(r.Window) + "`"
	}
	return "could not be simulated"
}

// RareMiss is the share of missed windows below which a brief output gives no digits.
const RareMiss = 0.01

// MissedWindows describes a value of model.WindowMiss, as in "missed in about 39 % of months".
func MissedWindows(v model.Value, detail quantity.Detail) string {
	const nearlyAll = 0.995 // two digits would round this to 100 %
	share := roughly(scaled(v, 100), detail)
	switch {
	case v.Simplified:
	case v.High >= nearlyAll && v.Low > 0.5:
		share = fmt.Sprintf("over %.0f", math.Floor(100*v.Low))
	case v.High < RareMiss && detail == quantity.Brief:
		share = "under 1"
	}
	windows := quantity.Period(v.At) + " windows"
	switch v.At {
	case judge.UsualWindow, model.Month:
		windows = "months"
	case model.Year:
		windows = "years"
	}
	return "missed in " + share + " % of " + windows
}

// aboutError is the largest relative error of a number after "about".
const aboutError = 0.1

// widestRange is the largest ratio of two bounds that a brief output shows. Rounded outward, it stays below 10.
const widestRange = 8

// roughly writes a simulated number as "about 39", as its confidence interval "2.1 to 3.4", or as "under 0.015". If
// its error is unknown, so that the interval does not hold, it writes "≈ 39".
func roughly(v model.Value, detail quantity.Detail) string {
	const digits = 2
	outward := func(x float64, round func(float64) float64) string {
		step := math.Pow10(-quantity.Decimals(x, digits))
		return quantity.Significant(round(x/step)*step, digits)
	}
	switch {
	case v.Simplified:
		return quantity.ApproxSign + " " + quantity.Significant(v.Value, digits)
	case v.Low <= 0, detail == quantity.Brief && v.High > widestRange*v.Low:
		const negligible = 0.001
		return "under " + outward(max(v.High, negligible), math.Ceil)
	case detail == quantity.Brief && max(v.Value/v.Low, v.High/v.Value) <= 1+aboutError:
		return "about " + quantity.Significant(v.Value, digits)
	}
	return outward(v.Low, math.Floor) + " to " + outward(v.High, math.Ceil)
}
