package plots

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// sourceNote returns the last line of a chart. It names the models and the method of calculation.
func sourceNote(method string, list ...Design) string {
	var phrases []string
	for _, d := range list {
		phrases = append(phrases, d.Source...)
	}
	return strings.Join(append(lists.Unique(phrases), method), " · ")
}

const exactMethod = "exact for these inputs"

// accuracyOf returns a phrase for the accuracy of the numbers in a chart that draws no intervals. Like methodOf, it
// names the least exact method.
func accuracyOf(shown []summary.Shown) string {
	a := summary.AccuracyOf(shown)
	a.Calculated = a.Calculated && a.Simulated == nil
	if a.Within > 0 || a.HasMarks() || a.Unknown || a.Assumed {
		return a.Phrase()
	}
	return exactMethod
}

// longRunSource returns the last line of a chart of steady-state results.
func longRunSource(list ...Design) string {
	var shown []summary.Shown
	for _, d := range list {
		for _, o := range d.outcomes() {
			shown = append(shown, summary.Shown{Value: o.downtime}, summary.DerivedFrom(o.downtime))
		}
	}
	return sourceNote(accuracyOf(shown), list...)
}

// longRunNote returns the sentences without which the steady-state results of some designs would mislead, or "".
func longRunNote(list ...Design) string {
	var targets []model.Target
	unrepaired := ""
	for _, d := range list {
		for _, r := range d.Results {
			targets = append(targets, r.Target)
		}
		isAffected := func(r model.Result) bool { return len(judge.FactsOf(d.System, r.Target).Unrepaired) > 0 }
		if judge.HasUnrepaired(d.System) && slices.ContainsFunc(d.Results, isAffected) {
			unrepaired = "This is the state after all components without repair have failed."
		}
	}
	return strings.TrimSpace(hoursNote(list[0], targets...) + " " + unrepaired)
}

// hoursNote returns a sentence that names the targets with service hours, or "" if there are none.
func hoursNote(d Design, targets ...model.Target) string {
	targets = lists.Filter(targets, func(t model.Target) bool { return t.Hours != nil })
	if len(targets) == 0 {
		return ""
	}
	names := namesIn(d)
	var services []string
	for _, t := range targets {
		services = append(services, names.Phrase(model.Unindexed(t.Name)))
	}
	return "For " + lists.And(lists.Few(lists.Unique(services), maxNames)) + ", only service hours count."
}

// methodOf returns a phrase for the least exact method among the values of some lines. It mentions their bands only if
// those are wide enough to see.
func methodOf(values []model.Value, lines []chart.Line) string {
	method := exactMethod
	for _, v := range values {
		switch v.Method {
		case model.Simulated:
			return "simulated" + confidenceBands(v.Confidence, lines)
		case model.Approximate:
			method = "approximate"
		}
	}
	if hasBands(lines) {
		method += ", with lower and upper bounds"
	}
	return method
}

// method is like methodOf, for lines that come from s.
func (s *Simulation) method(lines ...chart.Line) string {
	return fmt.Sprintf("simulated, %d runs, seed %d", s.Runs, s.Seed) + confidenceBands(s.Confidence, lines)
}

func confidenceBands(confidence float64, lines []chart.Line) string {
	if !hasBands(lines) {
		return ""
	}
	return fmt.Sprintf(", with %g %% confidence bands", 100*confidence)
}

// hasBands reports whether some interval is wide enough to show beside its line.
func hasBands(lines []chart.Line) bool {
	const visible = 0.035 // of the height of the data; about three times the width of a line
	low, high, widest := math.Inf(1), math.Inf(-1), 0.0
	for _, l := range lines {
		for _, p := range l.Points {
			low = min(low, p.Y)
			high = max(high, p.Y)
			widest = max(widest, p.High-p.Low)
		}
	}
	return widest > visible*math.Abs(high-low)
}

// maxNames is the number of names that a sentence lists before it counts the others.
const maxNames = 3

// notShown begins a note such as "Not shown: 3 more services".
func notShown(count int, noun string) string {
	if count > 1 {
		noun += "s"
	}
	return fmt.Sprintf("Not shown: %d more %s", count, noun)
}

func inQuotes(name string) string { return "“" + name + "”" }

// chartTitle returns "shop: topic" for a chart of one service, and "Topic" if service is "".
func chartTitle(service, topic string) string {
	if service == "" {
		return strings.ToUpper(topic[:1]) + topic[1:]
	}
	if strings.Contains(service, ":") {
		return service + " – " + topic
	}
	return service + ": " + topic
}

// PlainCaption returns the caption of a diagram without colors, such as that of the failure domains. mission is the
// period over which its boxes show their reliability, or 0.
func PlainCaption(d Design, list []model.Explanation, mission float64) chart.Caption {
	k := chart.Caption{Head: d.Source[0], Source: longRunSource(d)}
	switch {
	case mission > 0:
		k.Below = "A bare percentage is a reliability over " + quantity.Period(mission) +
			"; that of a component assumes that it runs all the time."
	case d.Focused == nil && len(list) > 0 && list[0].At > 0: // At is set only if nothing is repaired
		measure := "Probability of being up"
		if summary.HasPartialFailures(&list[0]) {
			measure = "Probability that a request succeeds"
		}
		k.Below = measure + " at the end of the " + quantity.Period(list[0].At) + " mission."
	}
	return k
}

// GraphCaption is like PlainCaption for a diagram whose colors come from the first explanation in list. Its finding
// says what they mean. hasMarks says whether any box is marked as one of the largest causes.
func GraphCaption(d Design, list []model.Explanation, mission float64, hasMarks bool) chart.Caption {
	k := PlainCaption(d, list, mission)
	if len(list) == 0 {
		return k
	}
	x := &list[0]
	service := namesIn(d).Label(x.Target.Name)
	lead := "No box stands out among the causes of "
	if hasMarks {
		lead = "Color marks the largest causes of "
	}
	switch {
	case d.Focused != nil:
		if d.Focused.Budget != nil {
			k.Finding = lead + "the " + summary.DividedLoss(d.Focused.Focus) + " of " + service + summary.CausesQualifier(d.Focused) + "."
		}
		k.Source = sourceNote(accuracyOf(summary.ShownOfLoss(d.Focused)), d)
		k = k.WithNote(summary.SharesRemark(d.Focused))
	case summary.DescribesOnlyTheEnd(d.System, x):
		return k.WithNote("Some failures are permanent, so " + service + " has no yearly downtime.")
	case x.At > 0:
		k.Finding = lead + "failure."
	case len(x.Budget) == 0:
		return k
	default:
		downtime, _ := x.Find(model.Downtime)
		k.Finding = fmt.Sprintf("%sdowntime of %s (%s per year).", lead, service, timeText(downtime))
	}
	return k.WithNote(hoursNote(d, x.Target))
}

// AsInAlert returns a copy of some values of a service, in which the prediction that the [Alert] quotes replaces another
// simulation of the same number.
func AsInAlert(story summary.Story, service string, values []model.Value) []model.Value {
	values = slices.Clone(values)
	missed := story.Missed()
	if len(missed) == 0 || missed[0].Value == nil || story.System.Targets[missed[0].Requirement.Target].Name != service {
		return values
	}
	quoted := *missed[0].Value
	for i, v := range values {
		if v.Method == model.Simulated && v.Measure == quoted.Measure && quantity.Same(v.At, quoted.At) {
			values[i] = quoted
		}
	}
	return values
}
