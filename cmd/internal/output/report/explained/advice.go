package explained

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file writes the tables of fixes for a service. A fix is a [model.Improvement]: a change to the model, with the
// downtime that it saves.

// Limits on the tables of fixes.
const (
	maxSameChange = 2    // the most components that a row names after "same for"
	minUntried    = 0.01 // fixes that were not calculated are mentioned if they could save this share of the downtime
)

// fixesTable returns the table of the fixes that are worth reading, in the order of judge.CompareFixes.
// With --all, its length is not limited. Fixes with the same effect share a row. Sentences below the table mention
// assumptions, and the fixes that are harmful, within the noise of a simulation, or not calculated. If there is no fix
// to list, the table has only sentences. Without --all, that is also so if the fixes are for another problem than the
// missed requirements.
func (v TargetView) fixesTable() layout.Block {
	t, unlisted := v.FixesAndRemarks(nil)
	if v.Story.IsBesideDowntime() && !v.Complete {
		if t.Rows == nil {
			return layout.Block{}
		}
		return layout.Paragraphs("Fixes for downtime are left out (see --all), because they do not help with " + v.missedText() + ".")
	}
	t.Footnotes = append(t.Footnotes, unlisted...)
	return t
}

// FixesAndRemarks is like fixesTable, but returns the sentences on the fixes without a row separately. planned
// has the changes of a plan in the same output.
func (v TargetView) FixesAndRemarks(planned []model.Improvement) (t layout.Block, unlisted []string) {
	v = v.OfLoss()
	fixes := v.classifyFixes()
	unlisted = v.unlistedFixes(fixes)
	unfixed := v.unfixedSentences(fixes.helpful)
	if len(fixes.helpful) == 0 && unfixed != nil {
		return layout.Paragraphs(unfixed...), unlisted
	}
	if len(fixes.helpful) == 0 {
		return layout.Paragraphs(lists.WithoutEmpty(v.noFixesReason())...), unlisted
	}

	t = layout.Block{Align: "lrrrr", Head: []string{"FIX", "SAVES/YEAR", "SHARE", "NINES AFTER", "IF PERFECT"}}
	if v.InProbabilities() { // a fault tree or a mission, which has no downtime per year
		t.Head = []string{"FIX", "SAVES", "SHARE", "TIMES SAFER", "IF PERFECT"}
	} else if v.focused != nil {
		t.Head = []string{"FIX", "", "PREVENTS", summary.AfterHead(v.focused.Focus), ""}
	}
	indent := ""
	for i, alike := range fixes.helpful {
		fix := alike[0]
		previous := fixes.helpful[max(0, i-1)][0]
		startsGroup := i == 0 || judge.GroupOf(fix) != judge.GroupOf(previous)
		// Without a heading, the fix would seem to be out of order, or to belong to the heading above.
		if startsGroup && (judge.IsFallback(fix) || fix.Saved > previous.Saved || indent != "") {
			t.Rows = append(t.Rows, []string{summary.FixHeading(judge.GroupOf(fix)), "", "", "", ""})
			indent = "  "
		}
		action := ActionOfAlike(v.System, alike) + unlikePlan(fix, planned)
		t.Rows = append(t.Rows, append([]string{indent + action}, v.effectCells(fix)...))
	}
	t.Footnotes = append(v.fixFootnotes(fixes), unfixed...)
	if v.Complete && v.Untried >= minUntried { // Untried is the largest share that the skipped fixes could save
		unlisted = append(unlisted, "Some other fixes were not tried, to keep the answer quick.")
	}
	if v.focused == nil && !v.InProbabilities() && summary.NextNine(v.Down) == "" && v.Story.Missed() == nil {
		t.Footnotes = append(t.Footnotes, summary.NoHigherTarget)
	}
	if v.FaultTree {
		return t.WithInlineCaption("Effect of each event"), unlisted
	}
	if v.Story.IsBesideDowntime() {
		t.Footnotes = slices.Insert(t.Footnotes, 0, "These numbers are about downtime, and not about "+v.missedText()+".")
		return t.WithInlineCaption("Fixes for downtime only"), unlisted
	}
	return t.WithInlineCaption("Best fixes, each on its own"), unlisted
}

// unlikePlan returns a clause with the failover time of a fix that a plan has with another time, or "".
func unlikePlan(fix model.Improvement, planned []model.Improvement) string {
	differs := func(p model.Improvement) bool {
		return p.Change == fix.Change && p.Subject.Name == fix.Subject.Name && p.Takeover != fix.Takeover
	}
	if !slices.ContainsFunc(planned, differs) {
		return ""
	}
	failover := summary.AssumesInstantFailover
	if fix.Takeover > 0 {
		failover = "a " + quantity.Duration(fix.Takeover) + " failover"
	}
	return ", with " + failover + " (unlike the plan)"
}

// missedText lists the first few missed requirements.
func (v TargetView) missedText() string {
	var texts []string
	for _, text := range verdict.MissedTexts(v.Story) {
		texts = append(texts, "`"+safe.Text(text)+"`")
	}
	return lists.And(lists.Few(texts, report.MaxNames))
}

// effectCells returns the amount and the share that a fix saves, the result after it, and the saving of a perfect
// component.
func (v TargetView) effectCells(fix model.Improvement) []string {
	if v.focused != nil {
		return []string{"", summary.SavingText(v.focused, fix), summary.AfterText(*fix.Value), ""}
	}
	share := v.savedShare(fix)
	return []string{v.effectText(fix, share), v.effectShare(fix, share), v.gainText(fix), v.ifPerfect(fix)}
}

// classifiedFixes holds the fixes of a service that are worth mentioning, by their effect on the downtime.
type classifiedFixes struct {
	helpful [][]model.Improvement // one group for each row of the table; the fixes in a group have the same effect
	harmful []string              // phrases that name a fix, the downtime that it adds, and the reason
	unclear []model.Improvement   // the simulation cannot tell whether these help
}

// classifyFixes sorts the fixes of the service by their effect. It drops those that change the downtime by less than
// judge.LeastSaving. Without --all, it drops the harmful fixes, and keeps the helpful ones that judge.Listed selects.
func (v TargetView) classifyFixes() classifiedFixes {
	least := judge.LeastSaving
	if v.FaultTree {
		least = minGain
	}
	var fixes classifiedFixes
	var helpful [][]model.Improvement
	for _, alike := range v.groupImprovements() {
		fix := alike[0]
		switch share := v.savedShare(fix); {
		case fix.WithinNoise():
			fixes.unclear = append(fixes.unclear, alike...)
		case share <= -least && v.Complete:
			if reason := summary.HarmReason(v.System, fix); reason != "" {
				fixes.harmful = append(fixes.harmful, ActionOfAlike(v.System, alike)+v.harmText(fix, -share)+". "+reason)
			}
		case share >= least && !judge.IsOverkill(v.Explanation, fix):
			helpful = append(helpful, alike)
		}
	}
	limit := judge.MaxFixes
	if v.Complete { // set by --all
		limit = len(helpful)
	}
	fixes.helpful = judge.Listed(v.Explanation, helpful, limit)
	return fixes
}

// unfixedCauses returns the large causes of downtime that none of the listed fixes reduces, each with the reason.
func (v TargetView) unfixedCauses(listed [][]model.Improvement) []summary.Unfixed {
	if v.InProbabilities() || !v.isAdvised() {
		return nil
	}
	fixes := slices.Concat(listed...)
	isCovered := func(fix model.Improvement) bool { return summary.RepeatsFallback(v.System, fixes, fix) }
	unfixed := summary.UnfixedOfLoss(v.Loss(), v.System, append(lists.Filter(v.Improvements, isCovered), fixes...), v.Stopped)
	for _, f := range summary.FailoversOf(v.System, v.Result) { // Its triggers have no rows, and its own fixes count.
		unfixed = slices.DeleteFunc(unfixed, func(u summary.Unfixed) bool {
			isForStandby := func(fix model.Improvement) bool { return fix.Subject.Name == f.Standby.Name }
			return slices.Contains(f.Triggers, u.Cost.Name) && slices.ContainsFunc(fixes, isForStandby)
		})
	}
	return unfixed
}

// unfixedSentences returns a sentence for each of the unfixedCauses.
func (v TargetView) unfixedSentences(listed [][]model.Improvement) []string {
	var lines []string
	for _, u := range v.unfixedCauses(listed) {
		lines = append(lines, "No fix for "+safe.Text(v.Names().CausePhrase(u.Cause))+": "+safe.Text(u.Reason)+".")
	}
	return lines
}

// isAdvised reports whether fixes were wanted for the service.
func (v TargetView) isAdvised() bool {
	return v.Advised == nil || slices.Contains(v.Advised, v.Target.Name)
}

// fixFootnotes returns the sentences that explain the rows of the helpful fixes.
func (v TargetView) fixFootnotes(fixes classifiedFixes) []string {
	var listed []model.Improvement // the fix whose numbers each row shows
	for _, alike := range fixes.helpful {
		listed = append(listed, alike[0])
	}
	lines := append(AdviceAssumptions(listed, NoFlagHint), Risks(&v.Report, listed)...)
	// Explain the marks on simulated savings, unless the total downtime is simulated too.
	hasInterval := func(fix model.Improvement) bool {
		return quantity.FormOf(v.shownEffect(fix, v.savedShare(fix))) == quantity.Simulated
	}
	if v.focused == nil && slices.ContainsFunc(listed, hasInterval) && v.totalDowntime().Method != model.Simulated {
		lines = append(lines, "A saving with ± or a range was simulated, because the solver has no precise value.")
	}
	if slices.ContainsFunc(listed, func(i model.Improvement) bool { return v.ifPerfect(i) != "" }) {
		lines = append(lines, "IF PERFECT is what the component would save if it never failed.")
	}
	return lines
}

// unlistedFixes returns the sentences that name a better scenario, and the fixes whose effect is unclear, harmful or unknown.
func (v TargetView) unlistedFixes(fixes classifiedFixes) []string {
	var lines []string
	if s := v.Scenario; s != nil {
		lines = append(lines, v.scenarioText(*s))
		lines = append(lines, Risks(&v.Report, []model.Improvement{*s})...)
	}
	if fixes.unclear != nil && (v.Complete || fixes.helpful == nil) {
		lines = append(lines, v.noiseText(fixes.unclear))
	}
	for _, action := range lists.Few(fixes.harmful, report.MaxNames) {
		lines = append(lines, "Not recommended: "+action+".")
	}
	if len(v.Open) > 0 && !v.FaultTree { // Open has the fixes whose effect is unknown
		lines = append(lines, LeftOutText(&v.Report, v.Open))
	}
	return lines
}

// scenarioText returns a sentence on a scenario of the model that beats the first fix.
func (v TargetView) scenarioText(s model.Improvement) string {
	effect := "saves " + v.effectText(s, v.savedShare(s)) + " per year"
	if v.focused != nil {
		effect = "takes the " + summary.MeasureName(v.focused.Focus) + " to " + summary.AfterText(*s.Value)
	}
	return `Better still, your scenario "` + safe.Text(s.Subject.Name) + `" ` + effect + "."
}

// IsSimulated reports whether the effect of a fix comes from a simulation.
func IsSimulated(i model.Improvement) bool { return i.Simulated != nil }

// noiseText returns a sentence that names fixes whose simulated effect is indistinguishable from none.
func (v TargetView) noiseText(fixes []model.Improvement) string {
	if v.focused != nil {
		return "Within the noise of the simulation: " + fewActions(&v.Report, fixes) + "."
	}
	most := 0.0
	for _, fix := range fixes {
		most = max(most, fix.SavedHigh)
	}
	limit := quantity.Duration(most)
	return "Within the noise of the simulation (a saving of at most " + limit + " per year, and perhaps none): " +
		fewActions(&v.Report, fixes) + "."
}

// LeftOutText returns a sentence that names the given changes, whose effect is unknown.
func LeftOutText(r *report.Report, open []model.Improvement) string {
	return "Left out, because their effect could not be calculated: " + fewActions(r, open) + "."
}

// Action returns a fix as an instruction, with titles in place of names. The result is safe to print.
func Action(r *report.Report, fix model.Improvement) string {
	return safe.Text(summary.NamesIn(r.System).ShownFix(fix).String())
}

// fewActions lists the first few fixes as instructions, and counts the others.
func fewActions(r *report.Report, fixes []model.Improvement) string {
	names := summary.NamesIn(r.System)
	var actions []string
	for _, fix := range fixes {
		actions = append(actions, safe.Text(names.ShownFix(fix).String()))
	}
	return strings.Join(lists.Few(actions, report.MaxNames), "; ")
}

// effectText formats the amount of downtime that a change saves or adds. share is that amount as a positive share of
// the unavailability, v.Down. A simulated amount includes its confidence interval if that is wide.
func (v TargetView) effectText(fix model.Improvement, share float64) string {
	if !IsSimulated(fix) {
		return v.downText(share * v.Down)
	}
	return quantity.InProse(v.shownEffect(fix, share))
}

// shownEffect is like effect, but rounds an inexact amount to what matters beside the total downtime.
func (v TargetView) shownEffect(fix model.Improvement, share float64) model.Value {
	amount, _ := quantity.AsPartOf(v.effect(fix, share), v.totalDowntime())
	return amount
}

// effect returns the yearly downtime behind effectText.
func (v TargetView) effect(fix model.Improvement, share float64) model.Value {
	if !IsSimulated(fix) {
		return v.derived(model.Downtime, share*v.Down*v.Target.Year())
	}
	scale := math.Copysign(1, share*fix.Saved) // the amount to show is positive even for a harmful change
	if total := v.Down * v.Target.Year(); fix.Saved > total && total > 0 {
		scale = total / fix.Saved
	}
	low, high := fix.SavedLow*scale, fix.SavedHigh*scale
	return model.Value{
		Measure: model.Downtime,
		Method:  model.Simulated,
		Value:   fix.Saved * scale,
		Bounded: true,
		Low:     min(low, high), // a negative scale swaps the bounds
		High:    max(low, high),

		Simplified: v.Target.Approximated && !v.Target.Error.Known,
	}
}

// effectShare formats the share of the downtime that a change saves, as a percentage.
// For a simulated change, the percentage is at most 99.
func (v TargetView) effectShare(i model.Improvement, share float64) string {
	if IsSimulated(i) {
		return summary.WholePercent(min(share, 0.99)) // some downtime always remains
	}
	return v.ShareText(share)
}

// noFixesReason returns the text that explains an empty list of fixes, such as that none clearly helps or that the
// search was stopped. It is "" if the service is never down, for a fault tree, and if some fixes could not be
// calculated, which another sentence reports.
func (v TargetView) noFixesReason() string {
	switch {
	case v.Down == 0 || v.FaultTree || len(v.Open) > 0 || !v.isAdvised():
		return ""
	case slices.ContainsFunc(v.Improvements, model.Improvement.WithinNoise):
		return "No fix clearly helps."
	case math.IsNaN(v.Down) && v.focused != nil:
		return "Fixes were not calculated, because the " + summary.MeasureName(v.focused.Focus) + " is unknown."
	case math.IsNaN(v.Down): // the probability of being down is unknown
		return "Fixes were not calculated, because some failure rates change with age."
	case v.Stopped: // by an interrupt or the time limit
		return "The search for fixes was stopped before it found one."
	case v.Untried >= minUntried:
		return "Fixes were not calculated for all causes, because the model is large."
	}
	return "No fix was found. nines tries more replicas, fallbacks, retries, and faster detection and repair."
}

// harmText returns a clause such as ", which adds 5 min of downtime per year" for a change that adds the given share of
// the downtime.
func (v TargetView) harmText(i model.Improvement, share float64) string {
	if v.focused != nil {
		return ", which takes the " + summary.MeasureName(v.focused.Focus) + " to " + summary.AfterText(*i.Value)
	}
	amount := v.effectText(i, share)
	switch {
	case amount == "":
		return ", which adds downtime"
	case v.InProbabilities():
		return ", which adds " + amount + " to the probability of failure"
	}
	return ", which adds " + amount + " of downtime per year"
}

// ifPerfect formats the downtime that would be saved if the component of a fix never failed. It returns "" without
// --all, for a fault tree, and if that saving was not calculated. It is also "" if the fix does more than improve that
// component, as a replica does that survives the loss of a domain.
func (v TargetView) ifPerfect(i model.Improvement) string {
	if !v.Complete || v.FaultTree { // in a fault tree, every fix already means "never fails"
		return ""
	}
	for _, other := range v.Improvements {
		isLimit := float32(other.Saved) >= float32(i.Saved)
		if other.Change == model.Perfect && other.Subject == i.Subject && isLimit { // Subject is the component
			return v.downText(other.Saved / v.Target.Year()) // from seconds per year to an unavailability
		}
	}
	return ""
}

// NoFlagHint is the flagHint of AdviceAssumptions for a command that has no flag to set the failover time.
const NoFlagHint = ""

// AdviceAssumptions returns a list with one sentence that says what the results of some fixes assume, or nil if they
// assume nothing. The sentence names the longest failover time, any instant failover, and each other assumption once.
// flagHint follows the failover time, as in "Assumes a 30 s failover (set it with --takeover)."
func AdviceAssumptions(list []model.Improvement, flagHint string) []string {
	var failover float64
	var premises []string
	for _, fix := range list {
		failover = max(failover, fix.Takeover)
		if summary.FailsOverInstantly(fix) {
			premises = append(premises, summary.AssumesInstantFailover)
		}
		fix.Storm = "" // The fix itself says that it risks one.
		premises = append(premises, summary.Premise(fix))
	}
	if text := report.ListAssumptions(failover, flagHint, premises); text != "" {
		return []string{"Assumes " + text + "."}
	}
	return nil
}

// Risks returns one sentence for each retry storm and each warning that some of the fixes bring, apart from r.Warned.
func Risks(r *report.Report, fixes []model.Improvement) []string {
	return RisksOfActions(r, fixes, func(i int) string { return Action(r, fixes[i]) })
}

// RisksOfActions is like Risks for a caller that has its own words for the fix with the index i.
func RisksOfActions(r *report.Report, fixes []model.Improvement, action func(i int) string) []string {
	var lines []string
	for _, warning := range WarningsOf(fixes) {
		if slices.Contains(r.Warned, warning) {
			continue
		}
		var actions []string
		for i, fix := range fixes {
			if slices.Contains(fix.Warnings, warning) {
				actions = append(actions, action(i))
			}
		}
		if actions == nil {
			lines = append(lines, "With that change, "+safe.Text(warning))
		} else {
			lines = append(lines, "If you "+lists.Or(lists.Unique(actions))+", you get this warning: "+safe.Text(warning))
		}
	}
	return lines
}

// WarningsOf returns the distinct warnings and retry storms that some fixes bring.
func WarningsOf(fixes []model.Improvement) (warnings []string) {
	for _, fix := range fixes {
		warnings = append(warnings, fix.Warnings...)
		warnings = append(warnings, fix.Storm)
	}
	return lists.Unique(lists.WithoutEmpty(warnings...))
}

// savedShare returns the share of the unavailability that a fix saves. It is negative for a harmful fix.
func (v TargetView) savedShare(fix model.Improvement) float64 {
	return min(1, judge.SavedShare(v.Explanation, fix)) // The total may be simulated, and a little too low.
}

// groupImprovements returns the improvements to list. Consecutive ones of the same kind and effect form a group.
func (v TargetView) groupImprovements() [][]model.Improvement {
	var groups [][]model.Improvement
	for _, i := range v.Improvements {
		// The change Perfect means that a component never fails. Nobody can make it, but a fault tree has no other.
		if (i.Change == model.Perfect) != v.FaultTree || summary.RepeatsFallback(v.System, v.Improvements, i) {
			continue
		}
		last := len(groups) - 1
		if last >= 0 && judge.ShareRow(groups[last][0], i) {
			groups[last] = append(groups[last], i)
		} else {
			groups = append(groups, []model.Improvement{i})
		}
	}
	return groups
}

// gainText formats the nines of availability after a change, or "never down". If the amounts are probabilities, it
// instead formats the factor by which the change makes a failure less likely.
func (v TargetView) gainText(i model.Improvement) string {
	ninesGained := i.Nines
	ninesAfter := -math.Log10(i.Unavailability)
	switch {
	case math.IsInf(ninesGained, 1):
		return "never down"
	case v.InProbabilities():
		return v.numberText(math.Pow(10, ninesGained))
	}
	after := quantity.InNines(v.derived(model.Availability, i.Unavailability))
	if IsSimulated(i) {
		after = v.simulatedNines(i)
	}
	if form := quantity.FormOf(after); form != quantity.Plain && form != quantity.Quiet {
		text := fmt.Sprintf("%.1f", ninesAfter)
		if report.HasUnknownError(after) || max(after.High-ninesAfter, ninesAfter-after.Low) > 0.1 {
			return quantity.Approx(text)
		}
		return text
	}
	return quantity.Nines(ninesAfter)
}

// simulatedNines returns the nines after a simulated fix. Their bounds allow for the errors of both the saving and the
// total.
func (v TargetView) simulatedNines(fix model.Improvement) model.Value {
	total := v.totalDowntime().Bounds()
	saved := v.effect(fix, math.Abs(v.savedShare(fix)))
	nines := model.Value{Measure: model.Nines, Method: model.Approximate, Bounded: true}
	nines.Simplified = report.HasUnknownError(v.totalDowntime()) || total.Value == 0 // the total may be unknown
	margin := (max(total.High-total.Value, total.Value-total.Low) + max(saved.High-saved.Value, saved.Value-saved.Low)) /
		v.Target.Year()
	nines.Value = -math.Log10(fix.Unavailability)
	nines.Low = -math.Log10(fix.Unavailability + margin)
	nines.High = -math.Log10(max(fix.Unavailability-margin, 0))
	return nines
}

// ActionOfAlike returns the first of some fixes of sys as an instruction. The other fixes are the same for other
// components, whose names follow, as in " (same for db, cache)".
func ActionOfAlike(sys *model.System, alike []model.Improvement) string {
	names := summary.NamesIn(sys)
	text := safe.Text(names.ShownFix(alike[0]).String())
	movesOtherNumber := func(fix model.Improvement) bool {
		return fix.Move != nil && alike[0].Move != nil && fix.Move.What != alike[0].Move.What
	}
	needsNouns := slices.ContainsFunc(alike, movesOtherNumber) // A service's name does not say which of its replicas are meant.
	var others []string
	for _, fix := range alike[1:] {
		shown := names.ShownFix(fix)
		name := shown.Name()
		if needsNouns && shown.Move != nil {
			name = shown.Move.Noun()
		}
		others = append(others, safe.Text(name))
	}
	if len(others) > 0 {
		text += " (same for " + lists.Join(others, maxSameChange) + ")"
	}
	return text
}
