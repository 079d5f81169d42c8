package summary

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file puts into words what an output assumes for missing repair times, and what a verdict needs of them.

func namesOfAssumed(parts []judge.AssumedPart) string {
	var names []string
	for _, p := range parts {
		names = append(names, p.Name)
	}
	return model.JoinAssumed(lists.Unique(names))
}

// areSeveral reports whether parts stand for more than one instance.
func areSeveral(parts []judge.AssumedPart) bool { return len(parts) > 1 || parts[0].HasReplicas }

// byOutages groups the parts that fail equally often. The most frequent failures come first.
func byOutages(parts []judge.AssumedPart) [][]judge.AssumedPart {
	groups := lists.Group(parts, func(p judge.AssumedPart) float32 { return float32(p.Down) })
	slices.SortFunc(groups, func(a, b []judge.AssumedPart) int { return cmp.Compare(b[0].Down, a[0].Down) })
	return groups
}

// AssumedOutages says which outages the printed values of a service assume.
type AssumedOutages struct {
	Parts         string  `json:"parts"`                              // the components that have no repair time, in words
	PerYear       float64 `json:"per_year,omitempty" schema:"amount"` // how often each of them fails if its outages last an hour; absent unless that is the same for all
	Several       bool    `json:"several,omitempty"`                  // true if there is more than one instance of them
	MoreFailovers bool    `json:"more_failovers,omitempty"`           // true if shorter outages add downtime, because they mean more failovers
}

// AssumedOutagesOf returns what the printed values of r assume, or nil.
func AssumedOutagesOf(sys *model.System, r model.Result) *AssumedOutages {
	parts := judge.AssumedParts(sys, r.Target)
	if parts == nil || !r.Target.Assumes.OnlyRepairs {
		return nil
	}
	a := &AssumedOutages{Parts: namesOfAssumed(parts), Several: areSeveral(parts), MoreFailovers: judge.ShortOutagesCostFailovers(sys, r)}
	if len(byOutages(parts)) == 1 {
		a.PerYear = parts[0].OutagesPerYear(model.UsualRepair)
	}
	return a
}

// usualOutage is model.UsualRepair as text.
const usualOutage = "1 h"

// addAssumption makes the assumed outages the first line, if a value that is shown depends on them.
func (b *builder) addAssumption() {
	a := b.service.Assumed
	if a == nil || !slices.ContainsFunc(b.Shown, func(v Shown) bool { return v.Assumed }) {
		return
	}
	line := Line{Label: "Assumes", Text: []string{"outages of " + a.Parts, "last " + usualOutage}}
	if a.PerYear > 0 {
		count := "(" + quantity.Significant(a.PerYear, digitsOfCount(a.PerYear)) + " a year"
		if a.Several {
			count += " each"
		}
		line.Text = append(line.Text, count+")")
	}
	b.Lines = slices.Insert(b.Lines, 0, line)
	b.causeLine++
	for i := range b.Shown {
		b.Shown[i].statesAssumption = true
	}
}

// digitsOfCount returns the significant digits for a number of outages.
func digitsOfCount(x float64) int { return max(2, int(math.Log10(x))+1) }

// assumedDowntime returns phrases with the range of the downtime, if it is printed for the assumed outages alone.
// subject is the word for those outages.
func (b *builder) assumedDowntime(subject string) []string {
	down := b.service.wholeDowntime
	if down.Usual == nil || down.Simplified {
		return nil
	}
	phrases := []string{"between " + quantity.BoundsInProse(down), "if " + subject + " last from " + model.RepairRange}
	if a := b.service.Assumed; a != nil && a.MoreFailovers {
		phrases[1] += ";"
		phrases = append(phrases, "shorter ones mean more failovers")
	}
	return phrases
}

// AssumesUsualOutages is the sentence for an output without a summary whose values are those for model.UsualRepair.
const AssumesUsualOutages = "Assumes " + usualOutage + " for each missing repair time."

// RangesOverlap is the sentence for a comparison whose printed values differ, but that has no winner.
const RangesOverlap = "The ranges overlap, because repair times are missing."

// AssumptionOf returns the sentences on missing repair times for an output that shows the given values. It is "" if none
// is printed for an assumed time, or if a summary states that.
func AssumptionOf(shown []Shown) string {
	if !slices.ContainsFunc(shown, func(v Shown) bool { return v.AsPrinted().Assumed }) ||
		slices.ContainsFunc(shown, func(v Shown) bool { return v.statesAssumption }) {
		return ""
	}
	return AssumesUsualOutages + rangeSentence(shown)
}

// Assumption is like AssumptionOf for a picture of the lead in some variants of a model, whatever it shows.
func Assumption(variants ...Story) string {
	var shown []Shown
	isAssumed := false
	for _, s := range variants {
		for _, t := range judge.TargetsNamed(s.System, []string{s.Lead}) {
			isAssumed = isAssumed || judge.AssumedParts(s.System, t) != nil
		}
		if r := s.ResultOf(s.Lead); r != nil {
			down, _ := r.Find(model.Downtime)
			shown = append(shown, Shown{Service: s.Lead, Value: down})
		}
	}
	if !isAssumed {
		return ""
	}
	return AssumesUsualOutages + rangeSentence(shown)
}

// rangeSentence returns a space and a sentence with the range that missing repair times leave for the downtime of the first
// service in shown, or else for its availability. It is "" if there is none.
func rangeSentence(shown []Shown) string {
	ranged := lists.Filter(shown, func(v Shown) bool {
		return v.SpansCases() && v.Note == model.AssumedRepair.Note() && !v.Derived
	})
	for _, m := range []model.Measure{model.Downtime, model.Availability} {
		i := slices.IndexFunc(ranged, func(v Shown) bool { return v.Measure == m && v.Service == ranged[0].Service })
		if i < 0 {
			continue
		}
		first := ranged[i]
		subject := "the availability"
		unit := ""
		if m == model.Downtime {
			subject = "the downtime"
			unit = " per year"
		}
		isOther := func(v Shown) bool {
			return v.Measure == m && v.Service == first.Service && !quantity.Same(v.Value.Value, first.Value.Value)
		}
		if first.Service != "" {
			subject += " of " + first.Service
		}
		if slices.ContainsFunc(shown, isOther) && first.Usual != nil { // In a comparison, its value tells the row.
			unit += " instead of " + quantity.InProse(first.Value)
		}
		return " With " + model.RepairRange + ", " + subject + " is between " + quantity.BoundsInProse(first.Value) + unit + "."
	}
	return ""
}

// MetIf returns a clause that says with which outages of parts a requirement is met. met must not be empty.
func MetIf(parts []judge.AssumedPart, met []judge.RepairSpan) string {
	const maxGroups = 3
	span := met[0]
	lead := "met if outages of " + namesOfAssumed(parts) + " last "
	switch groups := byOutages(parts); {
	case len(met) > 1 || span.From > model.ShortestRepair && span.To < model.LongestRepair:
		var spans []string
		for _, s := range met {
			spans = append(spans, "from "+lengthText(s.From, math.Ceil)+" to "+lengthText(s.To, math.Floor))
		}
		return lead + lists.Or(spans) + " on average"
	case span.To < model.LongestRepair:
		return lead + "at most about " + lengthText(span.To, math.Floor) + " on average"
	case len(groups) == 0 || len(groups) > maxGroups:
		return lead + "at least about " + lengthText(span.From, math.Ceil) + " on average"
	default:
		return "met if " + countsText(groups, span.From) + " (" + lengthText(span.From, math.Ceil) + " per outage)"
	}
}

// countsText says how often groups of parts may fail, if their outages last at least the given seconds.
func countsText(groups [][]judge.AssumedPart, seconds float64) string {
	count := func(group []judge.AssumedPart) string {
		if number := roundedText(group[0].OutagesPerYear(seconds), math.Floor); number != "1" {
			return number + " times"
		}
		return "once"
	}
	subject := namesOfAssumed(groups[0]) + " each fail"
	if len(groups[0]) == 1 {
		subject = groups[0][0].Name + " fails"
		if areSeveral(groups[0]) {
			subject = "each " + subject
		}
	}
	text := subject + " at most about " + count(groups[0]) + " a year"
	for i, group := range groups[1:] {
		text += ", "
		if i == len(groups)-2 {
			text += "and "
		}
		text += namesOfAssumed(group) + " " + count(group)
	}
	return text
}

// lengthText writes a time that round has moved by at most 5 %.
func lengthText(seconds float64, round func(float64) float64) string {
	name, unit := quantity.TimeUnit(seconds)
	return roundedText(seconds/unit, round) + " " + name
}

// roundedText writes a positive number that round has moved by at most 5 %.
func roundedText(x float64, round func(float64) float64) string {
	step := math.Pow10(int(math.Floor(math.Log10(x))) - 1)
	if x < 20*step {
		step /= 2
	}
	return fmt.Sprintf("%.6g", round(x/step)*step)
}
