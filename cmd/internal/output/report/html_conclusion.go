package report

import (
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// This file answers the two questions that a reader of the page has first: is the SLO safe, and what comes next?

// A conclusion is the first thing on the page.
type conclusion struct {
	Class       string // see statusClass
	Verdict     string // "SLO of 99.9 % met."
	Reason      string // "It uses 53 % of budget."
	ActionLabel string // "To meet it:"
	Action      string // may be ""
}

// rowOf returns what readers see of a requirement. It uses the results at the top of the page.
func (v *pageData) rowOf(q *requirement) verdict.Row { return v.Answer.rowOf(q) }

// conclusion returns the verdict on the SLO of the leading service, and the next step. It adds the values that it shows
// to s. It returns nil if the service has no SLO.
func (v *pageData) conclusion(s *firstScreen) *conclusion {
	q := v.sloOf(v.Lead)
	windows := v.windowSLOOf(v.Lead)
	if windows != nil && (q == nil || q.Status != model.Fail && windows.Status == model.Fail) {
		q = windows
	}
	if q == nil {
		return nil
	}
	row := v.rowOf(q)
	c := &conclusion{Class: statusClass(q.Status, row.AtRisk()), Verdict: sloName(q) + " " + row.Word() + "."}
	result, amount := row.Brief()
	if amount != nil {
		s.shown = append(s.shown, summary.Shown{Service: q.Name, Value: *amount, Derived: true})
	} else if value, _ := q.shownValue(); q.hasValue() && !q.Open {
		s.shown = append(s.shown, value)
	}
	if row.AtRisk() && q.Cases != nil {
		result += " (" + verdict.Chance(*q.Cases, orElse(q.CasesLow, 0), orElse(q.CasesHigh, 0)) + ")"
	}
	c.Reason = sentences(result)
	check := &v.Required.Reports[0]
	if slo := check.sloOf(q); slo != nil && !q.showsWindows() {
		c.Reason = sentences(result, check.riskOf(slo).Brief())
	}
	c.ActionLabel, c.Action = v.nextAction(s, q)
	return c
}

// sentences turns the phrases that are not "" into sentences.
func sentences(phrases ...string) string {
	var list []string
	for _, phrase := range withoutEmpty(phrases...) {
		list = append(list, upperFirst(strings.TrimSuffix(phrase, "."))+".")
	}
	return strings.Join(list, " ")
}

// nextAction says what the team should do first, given slo, the SLO of the leading service. A missed SLO comes first,
// then any other missed requirement, and then the margin of the SLO.
func (v *pageData) nextAction(s *firstScreen, slo *requirement) (label, action string) {
	list := v.Required.Reports[0].Requirements
	missed := slices.IndexFunc(list, func(q requirement) bool { return q.Status == model.Fail })
	best := ""
	if len(v.Fixes.List) > 0 {
		best = v.Answer.action(v.Fixes.List[0]) + "."
	}
	if v.providersMatterMost() && (slo.Status == model.Fail || v.rowOf(slo).AtRisk()) {
		best = strings.TrimSpace(best + " " + s.providers)
	}
	switch {
	case slo.Status == model.Fail:
		if steps := v.stepsToMeet(slo); steps != "" {
			return "To meet it:", steps + "."
		}
		return "First step, which may not be enough:", best
	case slo.Status == model.Undecided:
		return "To decide it:", chart.Clean(slo.Help)
	case missed >= 0:
		q := &list[missed]
		action = "`" + q.displayText() + "`."
		if q.Fix != nil {
			action += " " + sentences(q.Fix.label()+": "+chart.Clean(q.Fix.Action))
		}
		return "But another requirement is missed:", action
	case v.rowOf(slo).AtRisk():
		return "To make it safer:", strings.TrimSpace(best + " " + v.measuringAdvice())
	case best == "":
		return "Next step:", "no change is needed."
	}
	return "No change is needed. For more margin:", best
}

// providersMatterMost reports whether a second provider would save the leading service more than all its best fixes.
func (v *pageData) providersMatterMost() bool {
	own := 0.0
	for _, fix := range v.Fixes.List {
		own += fix.Saved
	}
	x := v.explanationOf(v.Lead)
	return x != nil && slices.ContainsFunc(providerFixes(x), func(fix model.Improvement) bool { return fix.Saved > own })
}

// stepsToMeet lists changes that are known to meet a missed SLO of the leading service, or returns "". They are those of
// its plan, unless that takes a second provider and the team has a fix of its own.
func (v *pageData) stepsToMeet(slo *requirement) string {
	const maxSteps = 3
	steps := v.planSteps(slo)
	needsProvider := slices.ContainsFunc(steps, func(s model.Step) bool { return summary.NeedsProvider(s.Improvement) })
	if f := slo.Fix; f != nil && f.Enough && (steps == nil || needsProvider && !f.Fallback) {
		return chart.Clean(f.Action)
	}
	var actions []string
	for _, step := range steps {
		actions = append(actions, v.Answer.action(step.Improvement))
	}
	if more := len(actions) - maxSteps; more > 0 {
		actions = append(actions[:maxSteps], plural(more, "1 more change", "%d more changes")+" in the plan below")
	}
	return strings.Join(actions, "; ")
}

// planSteps returns the steps of the plan on the page that meets slo, or nil if there is none.
func (v *pageData) planSteps(slo *requirement) []model.Step {
	if v.Improved == nil || !slo.limitsAverage() {
		return nil
	}
	for _, p := range v.Improved.Plans {
		if p.Target.Name == slo.Name && p.Reached {
			return p.Steps
		}
	}
	return nil
}

// measuringAdvice returns a sentence that names the param whose range matters most to the leading service, or "".
func (v *pageData) measuringAdvice() string {
	x := v.explanationOf(v.Lead)
	if x == nil || len(x.Sensitivity) == 0 {
		return ""
	}
	return "Measuring the input `" + chart.Clean(x.Sensitivity[0].Param.Declared) + "` would narrow the prediction most."
}

// requirementsTile returns a tile that counts the requirements. It returns false if the model has none.
func (v *pageData) requirementsTile() (tile, bool) {
	list := v.Required.Reports[0].Requirements
	var tally verdict.Tally
	for i := range list {
		tally.Add(v.rowOf(&list[i]))
	}
	count, word := tally.Lead()
	t := tile{Class: statusClass(tally.Status(), tally.AtRisk > 0)}
	t.Value = layout.StatusSymbol(tally.Status()) + " " + count
	t.Label = plural(len(list), "requirement ", "requirements ") + word
	t.Detail = strings.Join(tally.Others(), ", ")
	return t, len(list) > 0
}

// sloOf returns the strictest requirement on the average availability or downtime of a service, or nil if it has none.
func (v *pageData) sloOf(name string) *requirement {
	var strictest *requirement
	least := math.Inf(1) // the downtime per year that strictest allows
	list := v.Required.Reports[0].Requirements
	for i := range list {
		q := &list[i]
		if q.Name != name || !q.limitsAverage() {
			continue
		}
		allowed, isSLO := q.allowedDowntime(model.Year)
		if isSLO && allowed < least {
			strictest = q
			least = allowed
		}
	}
	return strictest
}

// windowSLOOf returns a requirement on the downtime of a service in a share of windows, or nil if it has none. It
// prefers one that is missed.
func (v *pageData) windowSLOOf(name string) *requirement {
	var found *requirement
	for _, q := range v.Required.Reports[0].Requirements {
		if q.Name == name && q.Limit != nil && (found == nil || q.Status == model.Fail) {
			found = &q
		}
	}
	return found
}

// sloName names an SLO by its goal or its window, as in "SLO of 99.9 %" or "SLO per 30 d".
func sloName(q *requirement) string {
	if !q.limitsAverage() {
		return "SLO per " + quantity.Period(q.Window)
	}
	allowed, _ := q.allowedDowntime(model.Year)
	goal := quantity.ShortShare(model.ProbOf(allowed / model.Year).Not()) // the allowed downtime as an availability
	switch {
	case model.Measure(q.Measure) == model.Downtime:
		goal = quantity.Duration(allowed) + " per year"
	case allowed > 0 && allowed/model.Year < quantity.Tiny: // too close to 100 % to write as a percentage
		goal = quantity.Short(-math.Log10(allowed/model.Year)) + " nines"
	}
	return "SLO of " + goal
}
