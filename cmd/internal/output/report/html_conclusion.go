package report

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// This file answers the two questions that a reader of the page has first: is the SLO safe, and what comes next?

// A conclusion is the first thing on the page.
type conclusion struct {
	Class       string // see statusClass; "" without an SLO
	Verdict     string // "SLO of 99.9 % met."
	Reason      string // "It uses 53 % of budget."
	ActionLabel string // "To meet it:"
	Action      string // may be ""
}

// rowOf returns what readers see of a requirement. It uses the results at the top of the page.
func (v *pageData) rowOf(q *requirement) verdict.Row { return v.Answer.rowOf(q) }

// conclusion returns the verdict on the SLO of the leading service, and the next step. It adds the values that it shows
// to s. It returns nil if there is nothing to say.
func (v *pageData) conclusion(s *firstScreen) *conclusion {
	q := v.sloOf(v.Lead)
	windows := v.windowSLOOf(v.Lead)
	if windows != nil && (q == nil || q.Status != model.Fail && windows.Status == model.Fail) {
		q = windows
	}
	if q == nil {
		return v.conclusionWithoutSLO(s)
	}
	row := v.rowOf(q)
	c := &conclusion{Class: statusClass(q.Status, row.AtRisk()), Verdict: sloName(q) + " " + row.Word() + "."}
	result, shown := q.briefResult(row)
	s.shown = append(s.shown, shown...)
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

// conclusionWithoutSLO says that the model sets no SLO, and what the team should do first. It returns nil if the page is
// not about the availability of one service, or if the model has an SLO elsewhere or a requirement with an error.
func (v *pageData) conclusionWithoutSLO(s *firstScreen) *conclusion {
	check := &v.Required.Reports[0]
	hasSLO := slices.ContainsFunc(check.Requirements, func(q requirement) bool {
		_, isSLO := q.errorBudget(nil)
		return isSLO || q.Limit != nil
	})
	if s.measure != model.Availability || hasSLO || check.Wrong || countSkipped(v.Answer.Diagnostics) > 0 {
		return nil
	}
	c := &conclusion{
		Verdict:     "No SLO is set for availability.",
		Reason:      "There is no error budget to compare the downtime with.",
		ActionLabel: "To reduce the downtime:",
		Action:      v.bestAction(),
	}
	if missed := v.missedRequirement(); missed != "" {
		c.ActionLabel = "A requirement is missed:"
		c.Action = missed
	}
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
	missed := v.missedRequirement()
	best := v.bestAction()
	if v.providersMatterMost() && (slo.Status == model.Fail || v.rowOf(slo).AtRisk()) {
		best = strings.TrimSpace(best + " " + s.providers)
	}
	switch {
	case slo.Status == model.Fail:
		if steps := v.stepsToMeet(slo); steps != "" {
			return "To meet it:", steps
		}
		return "First step, which may not be enough:", best
	case slo.Status == model.Undecided:
		return "To decide it:", safe.Text(slo.Help)
	case missed != "":
		return "But another requirement is missed:", missed
	case v.rowOf(slo).AtRisk():
		return "To make it safer:", strings.TrimSpace(best + " " + v.measuringAdvice())
	case best == "":
		return "Next step:", "no change is needed."
	}
	return "No change is needed. For more margin:", best
}

// bestAction returns the best fix that the team can make alone, with a period, or "".
func (v *pageData) bestAction() string {
	if len(v.Fixes.List) == 0 {
		return ""
	}
	return v.Answer.action(v.Fixes.List[0]) + "."
}

// missedRequirement names the first missed requirement and its fix, or returns "" if none is missed.
func (v *pageData) missedRequirement() string {
	for _, q := range v.Required.Reports[0].Requirements {
		if q.Status != model.Fail {
			continue
		}
		text := "`" + q.displayText() + "`."
		if q.Fix != nil {
			text += " " + sentences(q.Fix.label()+": "+q.Fix.advice())
		}
		return text
	}
	return ""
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

// stepsToMeet says which changes are known to meet a missed SLO of the leading service, or returns "". They are the fix
// in the row of the SLO or, if that is not enough or takes a needless second provider, the steps of its plan.
func (v *pageData) stepsToMeet(slo *requirement) string {
	const maxSteps = 3
	plan := v.planFor(slo)
	hasOwnPlan := plan != nil && !summary.PlanNeedsProvider(plan)
	if f := slo.Fix; f != nil && f.Enough && !(f.Fallback && hasOwnPlan) {
		return f.advice() + "." + providerRemark(f.Fallback, plan)
	}
	if plan == nil {
		return ""
	}
	var actions []string
	remark := ""
	for _, step := range plan.Steps {
		actions = append(actions, v.Answer.action(step.Improvement))
		if summary.FailsOverInstantly(step.Improvement) {
			remark = assumingInstantFailover
		}
	}
	if more := len(actions) - maxSteps; more > 0 {
		actions = append(actions[:maxSteps], plural(more, "1 more change", "%d more changes")+" in the plan below")
	}
	return strings.Join(actions, "; ") + remark + "." + providerRemark(summary.PlanNeedsProvider(plan), plan)
}

// providerRemark returns a space and a sentence if the changes that meet an SLO take a second provider, and otherwise "".
// The sentence says whether the team can do without one, as far as plan shows that. plan meets the SLO, or is nil.
func providerRemark(needsProvider bool, plan *model.Plan) string {
	switch {
	case !needsProvider:
		return ""
	case plan != nil && !summary.PlanNeedsProvider(plan):
		return " This takes a second provider, which the plan below avoids."
	case plan != nil && plan.WithoutVendor != nil:
		return " This takes a second provider, because the team's own changes cannot reach the SLO."
	}
	return " This takes a second provider."
}

// planFor returns the plan on the page whose steps meet slo, or nil if there is none.
func (v *pageData) planFor(slo *requirement) *model.Plan {
	if v.Improved == nil || !slo.limitsAverage() {
		return nil
	}
	for i := range v.Improved.Plans {
		if p := &v.Improved.Plans[i]; p.Target.Name == slo.Name && p.Reached && len(p.Steps) > 0 {
			return p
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
	return "Measuring the input `" + safe.Text(x.Sensitivity[0].Param.Declared) + "` would narrow the prediction most."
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
	symbol := layout.StatusSymbol(tally.Status())
	if tally.Missed == 0 && tally.AtRisk > 0 { // A large "4 of 4 met" would contradict the conclusion above it.
		symbol = "!"
		count = fmt.Sprintf("%d of %d", tally.AtRisk, tally.Total())
		word = verdict.AtRiskWord
		tally.AtRisk = 0 // leaves it out of the small print
	}
	t.Value = symbol + " " + count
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
