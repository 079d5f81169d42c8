// Package plans holds the output of `nines improve`. For each service it shows a [model.Plan], the list of changes that
// take the service to an availability goal.
package plans

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// An Improved is the output of the command `nines improve`.
type Improved struct {
	report.Report
	Plans   []model.Plan
	Further []model.Plan // advice, which has no effect on the exit code or on the written model
	Written string       // the file to which the changed model was written; "" for none

	HasFailoverTime bool // the user has set the failover time of an added replica
}

// requiredMark is in front of a change without which the target cannot be reached.
const requiredMark = "*"

// Document returns a summary and a table of steps for each plan, followed by the notes and a suggested next command.
func (r *Improved) Document(int) *layout.Document {
	var blocks []layout.Block
	budgetUsed := func(p model.Plan) float64 {
		if p.Reached && p.Steps == nil {
			return 0
		}
		if g := p.Goal; g != nil {
			f := summary.FocusOfPlan(&p)
			return f.Loss(g.Before).Value / f.Allowed(g.Requirement)
		}
		return p.Before.Value / p.Allowed
	}
	worstFirst := func(a, b model.Plan) int { return cmp.Compare(budgetUsed(b), budgetUsed(a)) }
	for _, p := range slices.SortedStableFunc(slices.Values(r.Plans), worstFirst) {
		blocks = append(blocks, r.planBlocks(&p)...)
	}
	if r.Written != "" {
		blocks = append(blocks, layout.Paragraphs(r.savedText()))
	}
	blocks = append(blocks, r.furtherBlocks()...)
	blocks = append(blocks, r.LimitedNotes(r.planNotes()), layout.NextStep(r.nextStep()))
	header := append(r.InputPhrases(), r.exactness())
	return &layout.Document{Title: r.Model, File: r.File, Header: header, Blocks: blocks}
}

// planBlocks returns the summary of a plan, the table of its steps, and a separate block with that table's footnotes.
func (r *Improved) planBlocks(p *model.Plan) []layout.Block {
	headline := r.SummaryBlock(p)
	if len(summary.Optimistic(r.Diagnostics)) > 0 {
		headline.Caption = append(headline.Caption, "(may be optimistic: see --all)")
	}
	steps := r.Steps(p)
	legend := layout.Paragraphs(steps.Footnotes...)
	steps.Footnotes = nil
	return []layout.Block{headline, steps, legend}
}

// furtherBlocks returns the plans that are only advice, below a sentence that says so.
func (r *Improved) furtherBlocks() (blocks []layout.Block) {
	if r.Further == nil {
		return nil
	}
	text := "What follows is only advice, and changes neither the exit code nor what --write saves."
	standsAlone := func(further model.Plan) bool { // Its service has no other goal.
		return !slices.ContainsFunc(r.Plans, func(p model.Plan) bool { return p.Target.Name == further.Target.Name })
	}
	if i := slices.IndexFunc(r.Further, standsAlone); i >= 0 {
		text += " To save such a plan, add --system " + model.ShellWord(safe.Text(r.Further[i].Target.Name)) + "."
	}
	blocks = append(blocks, layout.Paragraphs(text))
	for i := range r.Further {
		blocks = append(blocks, r.planBlocks(&r.Further[i])...)
	}
	return blocks
}

// exactness returns the phrase of the header that says how exact the plans are.
func (r *Improved) exactness() string {
	var shown []summary.Shown
	for _, plan := range slices.Concat(r.Plans, r.Further) {
		p := &plan
		for _, v := range mainValues(p) {
			if isMarkedPlan(p) && p.Goal == nil {
				v = model.Value{Measure: v.Measure, Method: model.Approximate, Value: v.Value}
			}
			if p.Windows == nil || v.Method != model.Exact { // Otherwise the simulated shares would be called calculated.
				shown = append(shown, summary.Shown{Value: v})
			}
		}
		if w := p.Windows; w != nil {
			shown = append(shown, summary.Shown{Value: w.Before}, summary.Shown{Value: w.After})
		}
	}
	return cmp.Or(summary.AccuracyOf(shown).Phrase(), "exact for these inputs")
}

// planNotes returns the notes for the values of the plans. One of the routine notes names the simulated plans.
func (r *Improved) planNotes() []model.Diagnostic {
	var shown []summary.Shown
	var simulated []string
	for _, plan := range slices.Concat(r.Plans, r.Further) {
		p := &plan
		for _, v := range mainValues(p) {
			shown = append(shown, summary.Shown{Service: p.Target.Name, Value: v})
		}
		if isRoughPlan(p) && slices.ContainsFunc(mainValues(p), func(v model.Value) bool { return v.Method == model.Simulated }) {
			simulated = append(simulated, p.Target.Name)
		}
	}
	annotated := r.Report
	if simulated != nil {
		annotated.Diagnostics = append(slices.Clip(r.Diagnostics), model.Diagnostic{
			Severity: model.Note,
			Code:     summary.SimulatedCode,
			Summary: "The plan for " + model.JoinNames(simulated) + " may miss small savings: " +
				"the solver has no reliable result for it, so the changes are simulated.",
			Help: r.confirmationHelp(),
		})
	}
	ignoreMissingValues := func(string, model.Measure) bool { return false }
	return annotated.NotesAbout(shown, ignoreMissingValues)
}

// savedText says where the changed model was written, and which values from the command line it contains.
func (r *Improved) savedText() string {
	text := "Saved the model with these changes as " + safe.Text(r.Written) + "."
	if !slices.ContainsFunc(r.Plans, hasSteps) && r.Further != nil {
		text = "Saved the model as " + safe.Text(r.Written) + ", without the advice below."
	}
	var flags []string
	if r.Scenario != "" {
		flags = append(flags, "--scenario")
	}
	if len(r.Set) > 0 {
		flags = append(flags, "--set")
	}
	if flags != nil {
		text += " It includes the values from " + model.JoinNames(flags) + "."
	}
	return text
}

func hasSteps(p model.Plan) bool { return len(p.Steps) > 0 }

// nextStep suggests what the user can do next. The first plan that is unfinished or misses its goal decides the
// suggestion. If all plans reach their goals, it suggests a command or flag that builds on them.
func (r *Improved) nextStep() string {
	changing := 0 // plans that have steps
	for _, p := range r.Plans {
		if p.Partial {
			return "run the command again with more time, to finish the search."
		}
		if p.Undecided != "" {
			return "complete the model, and run this command again."
		}
		lower := "lower the target with --to"
		if p.Goal != nil {
			lower = "choose an easier limit in the model"
		}
		if p.Breaks != nil {
			return "relax " + report.QuotedRequirements(p.Breaks) + ", or " + lower + "."
		}
		if summary.NeedsMoreReplicas(&p) {
			return "make these changes and run this command again, to add further replicas."
		}
		if r.spareHint(&p) != "" {
			return "add the spare to the model if it would work, and run this command again."
		}
		if !p.Reached && slices.ContainsFunc(p.Steps, func(s model.Step) bool { return s.Change.IsWish() }) {
			return "a plan halves each value only once. Offer a larger cut as a `scenario`, or " + lower + "."
		}
		if !p.Reached {
			return lower + ", or add your own change as a `scenario`."
		}
		if len(p.Steps) > 0 {
			changing++
		}
	}
	isUsefulAdvice := func(p model.Plan) bool { return p.Goal != nil && p.Reached }
	isAboutOutages := slices.ContainsFunc(r.Plans, func(p model.Plan) bool { return p.Goal != nil })
	switch written := summary.ShellFile(safe.Text(r.Written)); {
	case changing == 0 && slices.ContainsFunc(r.Further, isUsefulAdvice):
		return "make the advised changes at the lines shown, and run nines check."
	case r.Written != "" && isAboutOutages:
		return "nines check " + written + " confirms the plan, and nines plot " + written + " draws the result."
	case r.Written != "":
		return "nines eval " + written + " shows the results for the changed model."
	case changing > 1:
		return "--system NAME --write FILE saves the model with one of these plans."
	case changing == 1:
		return "--write FILE saves the model with these changes."
	case len(r.Plans) > 0 && r.Plans[0].StillMissed != nil:
		return "nines check looks for fixes."
	case len(r.Plans) > 0 && r.Plans[0].Goal != nil:
		return "state a stricter limit in the model, to get the changes that reach it."
	case len(r.Plans) > 0: // the goals are met without changes, so suggest a higher one if that makes sense
		if unavailability := r.Plans[0].Before.Value; unavailability > summary.Negligible {
			return "--to " + summary.NextNine(unavailability) + " finds the changes for a higher target."
		}
	}
	return "nines explain shows the causes of downtime."
}

// confirmationHelp says how to confirm a simulated plan. It is "" if no model was written and no plan reaches its goal
// with changes.
func (r *Improved) confirmationHelp() string {
	hasChanges := func(p model.Plan) bool { return p.Reached && len(p.Steps) > 0 }
	switch {
	case r.Written != "":
		return "Confirm it with `nines simulate " + summary.ShellFile(safe.Text(r.Written)) + "`."
	case slices.ContainsFunc(r.Plans, hasChanges):
		return "Save the plan with `--write FILE`, and confirm it with `nines simulate FILE`."
	}
	return ""
}

// mainValues returns what a plan is about, before and after its changes: the measure of its Goal, or else the
// unavailability.
func mainValues(p *model.Plan) []model.Value {
	if p.Goal != nil {
		return []model.Value{p.Goal.Before, p.Goal.After}
	}
	return []model.Value{p.Before, p.After}
}

// isRoughPlan reports whether the numbers of a plan are approximate or simulated.
func isRoughPlan(p *model.Plan) bool {
	return slices.ContainsFunc(mainValues(p), func(v model.Value) bool { return quantity.FormOf(v) != quantity.Plain })
}

// isMarkedPlan reports whether the numbers of a plan need a mark, because their error is large or unknown.
func isMarkedPlan(p *model.Plan) bool {
	isMarked := func(v model.Value) bool {
		return quantity.FormOf(v) != quantity.Plain && quantity.FormOf(v) != quantity.Quiet
	}
	return slices.ContainsFunc(mainValues(p), isMarked)
}

// markFor puts "≈" before text, a number of the plan p, if the plan needs that mark.
func markFor(p *model.Plan, text string) string {
	if isMarkedPlan(p) {
		return quantity.Approx(text)
	}
	return text
}

// yearlyDowntime writes the downtime per year that an unavailability means for the service of a plan.
func yearlyDowntime(p *model.Plan, down float64) string {
	// Target.Year is the number of seconds in a year that fall within the service hours.
	return planDuration(p, down*p.Target.Year())
}

// planDuration formats a time that is derived from a plan. It marks the time as approximate if the plan's results are.
func planDuration(p *model.Plan, seconds float64) string {
	if isRoughPlan(p) && seconds > 0 {
		return markFor(p, quantity.DecimalDuration(seconds, 3)) // three digits, to compare with the budget
	}
	return quantity.Duration(seconds)
}

// planAvailability formats the availability for the unavailability down. It marks it as approximate if the plan's
// results are.
func planAvailability(p *model.Plan, down float64) string {
	return markFor(p, quantity.Share(model.ProbOf(down).Not()))
}

// goalText writes the availability that a plan is meant to reach, or its requirement if that states none.
func (r *Improved) goalText(p *model.Plan) string {
	if goal := cmp.Or(p.Windows, p.Goal); goal != nil {
		return "`" + report.RequirementText(goal.Requirement.Text, p.Target.Name) + "`"
	}
	for i := 0; r.System != nil && i < len(r.System.Requirements); i++ {
		q := &r.System.Requirements[i]
		allowed, _ := q.ErrorBudget(&p.Target)
		isItsLimit := r.System.Targets[q.Target].Name == p.Target.Name && allowed == p.Allowed && q.Confidence.P == 0
		if isItsLimit && q.Measure == model.Downtime {
			return "`" + report.RequirementText(q.Text, p.Target.Name) + "`"
		}
	}
	return quantity.ShortShare(model.ProbOf(p.Allowed).Not())
}

// errorBudgetText writes the downtime per year that the goal of a plan allows.
func errorBudgetText(p *model.Plan) string {
	return quantity.Duration(p.Allowed * p.Target.Year())
}

// SummaryBlock returns the headline of a plan, and the sentences below it. They compare the downtime before and after
// the changes with the error budget. Where it applies, they also give the prices, the requirements that would break,
// the limits of the search, and the remaining causes.
func (r *Improved) SummaryBlock(p *model.Plan) layout.Block {
	sentences := []string{downtimeAgainstBudget(p)}
	if p.WindowMiss != nil {
		sentences = append(sentences, windowMissText(p))
	}
	sentences = append(sentences, r.searchRemarks(p)...)
	sentences = append(sentences, lists.WithoutEmpty(withoutVendorText(p))...)
	if p.SkippedVendors != nil {
		sentences = append(sentences, "A second provider for "+safe.Text(model.JoinNames(p.SkippedVendors))+
			" may shorten the plan, but is a last resort unless you run `nines improve --fewest`.")
	}
	sentences = append(sentences, r.requirementRemarks(p)...)
	if p.Partial {
		sentences = append(sentences, "The search was stopped early, so these are only the changes found so far.")
	}
	if len(p.Open) > 0 { // changes whose effect is unknown
		sentences = append(sentences, explained.LeftOutText(&r.Report, p.Open))
	}
	if causes := r.remainingCauses(p); causes != "" {
		sentences = append(sentences, causes)
	}
	sentences = append(sentences, lists.WithoutEmpty(r.furtherCut(p))...)
	if p.Goal != nil && !p.Reached && r.HasFailoverTime {
		sentences = append(sentences, "With --takeover, a second replica of a single component is a standby, "+
			"and each of its failovers is an outage.")
	}
	if hint := r.spareHint(p); hint != "" {
		sentences = append(sentences, "No spare was tried: "+safe.Text(hint)+".")
	}
	caption := []string{report.NameWithTitle(p.Target) + ":", r.outcome(p)}
	if missesOnlyOthers(p) {
		caption[1] += ","
		caption = append(caption, "but the model misses "+report.QuotedRequirements(p.StillMissed))
	}
	return layout.Block{Caption: caption, Footnotes: sentences}
}

// missesOnlyOthers reports whether the goal of p is met already, while other requirements are missed.
func missesOnlyOthers(p *model.Plan) bool {
	return p.Reached && p.Steps == nil && p.StillMissed != nil
}

// spareHint returns the summary.SpareHint for the largest cause that keeps a plan from its goal, or "".
func (r *Improved) spareHint(p *model.Plan) string {
	if p.Reached || p.Left == nil {
		return ""
	}
	return summary.SpareHint(r.System, p.Left[0])
}

// requirementRemarks returns sentences on the other requirements: those that have restricted a plan, and those that it
// meets or leaves missed. The outcome names those that keep it from its goal.
func (r *Improved) requirementRemarks(p *model.Plan) (sentences []string) {
	if p.Obstacles != nil && p.Breaks == nil {
		quoted := report.QuotedRequirements(p.Obstacles)
		sentences = append(sentences, "Another plan was ruled out, because it would break "+quoted+".")
	}
	if p.AlsoMet != nil {
		sentences = append(sentences, "With "+theChanges(p)+", the model also meets "+report.QuotedRequirements(p.AlsoMet)+".")
	}
	missed := lists.Filter(p.StillMissed, func(text string) bool { return !slices.Contains(p.Breaks, text) })
	switch {
	case missed == nil:
		return sentences
	case !judge.SeemsReached(p) && p.Breaks == nil && p.Steps != nil: // Such steps may break what is met today.
		return append(sentences, "With "+theChanges(p)+", the model would also miss "+report.QuotedRequirements(missed)+".")
	}
	if p.Steps == nil && r.Further == nil { // The next step says where to find fixes.
		if missesOnlyOthers(p) {
			return sentences
		}
		return append(sentences, "The model misses "+report.QuotedRequirements(missed)+".")
	}
	help := "Run `nines check` for fixes."
	isAdvised := func(further model.Plan) bool {
		return further.Goal != nil && slices.Contains(missed, summary.RequirementText(further.Goal.Requirement.Text, further.Target.Name))
	}
	if slices.ContainsFunc(r.Further, isAdvised) {
		help = "See the advice below."
	}
	if missesOnlyOthers(p) {
		return append(sentences, help)
	}
	return append(sentences, "The model would still miss "+report.QuotedRequirements(missed)+". "+help)
}

// downtimeAgainstBudget returns a sentence that compares the yearly downtime before and after the steps of a plan with
// the error budget.
func downtimeAgainstBudget(p *model.Plan) string {
	before := yearlyDowntime(p, p.Before.Value)
	after := yearlyDowntime(p, p.After.Value)
	budget := errorBudgetText(p)
	switch {
	case p.Goal != nil:
		return summary.GoalChange(p)
	case p.Windows != nil && len(p.Steps) == 0:
		return fmt.Sprintf("The share of good windows is %s.", quantity.InProse(p.Windows.Before))
	case p.Windows != nil:
		const format = "With %s below, the share of good windows rises from %s to %s, " +
			"and downtime falls from %s to %s per year."
		good := quantity.InProse(quantity.GoodWindows(p.Windows.After))
		return fmt.Sprintf(format, theChanges(p), quantity.InProse(p.Windows.Before), good, before, after)
	case len(p.Steps) == 0:
		return fmt.Sprintf("Downtime is %s per year; the budget is %s.", before, budget)
	case p.Reached:
		return fmt.Sprintf("Downtime falls from %s to %s per year; the budget is %s.", before, after, budget)
	}
	const format = "With %s below, downtime would fall from %s to %s per year; the budget is %s."
	return fmt.Sprintf(format, theChanges(p), before, after, budget)
}

// theChanges refers to the steps of a plan.
func theChanges(p *model.Plan) string {
	if len(p.Steps) == 1 {
		return "the change"
	}
	return "the changes"
}

// windowMissText returns a sentence on how often the goal of a plan would be missed. The plan must have a WindowMiss.
func windowMissText(p *model.Plan) string {
	lead := "The target is "
	if p.StillMissed != nil { // The headline names another requirement too.
		lead = "The availability target is "
	}
	if len(p.Steps) > 0 {
		lead = "With " + theChanges(p) + ", the target is "
	}
	return lead + summary.MissedWindows(*p.WindowMiss, quantity.Brief) + " (simulated)."
}

// withoutVendorText says how far the other changes get, if a plan resorts to a second vendor. Otherwise it returns "".
func withoutVendorText(p *model.Plan) string {
	if p.WithoutVendor == nil || !summary.PlanNeedsProvider(p) {
		return ""
	}
	const nothingHelps = "None of the changes tried helps without a second provider."
	if p.Goal != nil {
		f := summary.FocusOfPlan(p)
		if rateLeft := p.WithoutVendor.Value / f.Loss(p.Goal.Before).Value; !(1-rateLeft >= summary.LeastSaving) {
			return nothingHelps
		}
		share := 1 - f.AmountAt(p.WithoutVendor.Value)/f.AmountOf(p.Goal.Before)
		if share < summary.LeastSaving { // A failure is nearly certain either way.
			return "Without a second provider, the changes tried are far from enough."
		}
		return "Without a second provider, the changes tried reduce " + f.AmountName() + " by about " +
			summary.WholePercent(share) + " at best."
	}
	best := planAvailability(p, p.WithoutVendor.Value)
	if p.Windows == nil && best == planAvailability(p, p.Before.Value) {
		return nothingHelps
	}
	if p.Windows != nil {
		if quantity.InProse(*p.WithoutVendor) == quantity.InProse(p.Windows.Before) {
			return nothingHelps
		}
		best = quantity.InProse(*p.WithoutVendor) + " good windows"
	}
	return "Without a second provider, the changes tried reach " + best + " at best."
}

// searchRemarks returns the sentences, if any, that qualify the result of the search. For a plan that reaches its goal,
// they give its prices or say that a better plan may exist. For any other plan, they say what stood in the way.
func (r *Improved) searchRemarks(p *model.Plan) []string {
	if p.Reached {
		switch {
		case len(p.Steps) > 0 && p.Priced:
			return r.prices(p)
		case len(p.Steps) > 0 && judge.MayBeMetAlready(p) && p.Goal != nil:
			return []string{"Without changes, the result is too close to the limit to tell whether it meets the requirement."}
		case len(p.Steps) > 0 && judge.MayBeMetAlready(p):
			return []string{"Without changes, the downtime is too close to the budget to tell whether it meets the target."}
		case len(p.Steps) > 2 && !p.Proven: // Every search tries the best change alone.
			return []string{"The search was not exhaustive, so fewer changes may be enough."}
		}
		return nil
	}
	switch {
	case p.Undecided != "":
		return []string{safe.Text("This is undecided: " + p.Undecided + ". " + p.Help)}
	case p.Breaks != nil && p.Priced && p.Cost != 0:
		return []string{"The running cost would go " + r.costChange(p) + "."}
	case p.Breaks == nil && !p.Proven && p.Windows == nil:
		return []string{"Some changes were not calculated, or only roughly, so a plan may still exist."}
	}
	return nil
}

// outcome returns a phrase that says whether the goal of a plan can be reached, as in "reaching 99.9 % takes 2
// changes". It includes any change in monthly cost. It calls a goal out of reach only if the search was exhaustive.
func (r *Improved) outcome(p *model.Plan) string {
	goal := r.goalText(p)
	switch {
	case p.Reached && len(p.Steps) == 0:
		return "already meets " + goal
	case p.Reached:
		return "reaching " + goal + " takes " + r.effortText(p)
	case p.Undecided != "" && len(p.Steps) == 0:
		return "may or may not meet " + goal
	case p.Undecided != "":
		return "reaching " + goal + " takes at least " + r.effortText(p)
	case p.Breaks != nil:
		return "the plan found for " + goal + " would break " + safe.Text(model.JoinNames(p.Breaks))
	case !p.Proven:
		return "no plan was found that reaches " + goal
	case len(p.Steps) == 0:
		return "none of the changes tried brings it closer to " + goal
	}
	return goal + " is out of reach with the changes tried"
}

// effortText says what the steps of a plan take, as in "2 changes and 300 USD more per month" or "at least 3 changes".
func (r *Improved) effortText(p *model.Plan) string {
	changes := quantity.Plural(len(p.Steps), "1 change", "%d changes")
	switch {
	case p.Priced && p.Cost > 0:
		return changes + " and " + r.Money(p.Cost) + " more per month"
	case p.Priced && p.Cost < 0:
		return changes + " and saves " + r.Money(-p.Cost) + " per month"
	}
	return changes
}

// prices returns the sentences about the cost of a plan that reaches its goal. The first gives the monthly running
// cost before and after. Others follow if only some of the changes have a price, and if a cheaper plan may exist.
func (r *Improved) prices(p *model.Plan) (sentences []string) {
	if p.Cost == 0 {
		sentences = append(sentences, "The known running cost stays at "+r.Money(monthlyCost(p))+" per month.")
	} else {
		sentences = append(sentences, "The running cost goes "+r.costChange(p)+".")
	}
	unpriced := 0
	for _, s := range p.Steps {
		if !summary.HasPrice(s) {
			unpriced++
		}
	}
	if unpriced > 0 && unpriced < len(p.Steps) {
		text := quantity.Plural(unpriced, "1 of the changes has no price.", "%d of the changes have no price.")
		using := " Using only changes that have a price"
		if p.VendorsLast {
			using += " and need no second provider"
		}
		if p.Bought > p.Allowed || p.Windows != nil {
			text += using + " reaches " + planAvailability(p, p.Bought) + " at best."
		}
		sentences = append(sentences, text)
	}
	if !p.Proven {
		sentences = append(sentences, "The search was not exhaustive, so a cheaper plan may exist.")
	}
	return sentences
}

// monthlyCost returns the running cost without the changes of a plan.
func monthlyCost(p *model.Plan) float64 { return p.Target.Money.Running * model.Month }

// costChange returns a phrase such as "from 950 to 1,850 EUR per month".
func (r *Improved) costChange(p *model.Plan) string {
	return "from " + quantity.Money(monthlyCost(p)) + " to " + r.Money(monthlyCost(p)+p.Cost) + " per month"
}

// Money writes an amount in the currency of the model.
func (r *Improved) Money(x float64) string {
	return strings.TrimSpace(quantity.Money(x) + " " + r.Currency())
}

// remainingCauses returns a sentence with the three largest causes of the downtime that a plan leaves, and their
// downtime per year. It is "" if they are unknown.
func (r *Improved) remainingCauses(p *model.Plan) string {
	const maxListed = 3
	rows, _ := summary.Causes(p.Left, false /* listAll */) // p.Left holds the causes of the remaining downtime
	var causes []string
	for _, c := range rows[:min(len(rows), maxListed)] {
		amount := yearlyDowntime(p, c.Share*p.After.Value)
		if p.Goal != nil {
			amount = summary.WholePercent(c.Share)
		}
		causes = append(causes, amount+" from "+safe.Text(r.Names().CausePhrase(c)))
	}
	if causes == nil {
		return ""
	}
	if p.Goal != nil {
		text := "Largest remaining causes, roughly: " + strings.Join(causes, ", ") + "."
		if reason := summary.FailoverReason(r.System, rows[0].Entries[0]); reason != "" {
			text += " " + summary.UpperFirst(safe.Text(reason)) + "."
		}
		return text
	}
	return "Largest remaining causes: " + strings.Join(causes, ", ") + "."
}

// furtherCut says by how much the largest remaining cause must fall for a plan to reach its availability. It is "" if
// that cause alone cannot close the gap.
func (r *Improved) furtherCut(p *model.Plan) string {
	const largestCut = 0.95
	rows, _ := summary.Causes(p.Left, false /* listAll */)
	if p.Reached || p.Goal != nil || p.Windows != nil || len(rows) == 0 {
		return ""
	}
	cut := (p.After.Value - p.Allowed) / (rows[0].Share * p.After.Value)
	if !(cut >= summary.LeastSaving && cut <= largestCut) {
		return ""
	}
	return "To reach the target, the downtime from " + safe.Text(r.Names().CausePhrase(rows[0])) +
		" must fall by about " + summary.WholePercent(cut) + " more."
}

// Steps lists the changes of a plan, each with what it saves on top of those above it. It is empty if there are none.
// A row also has the remaining downtime, the price if the plan uses prices, and a mark if the goal needs that change.
// Footnotes explain the marks and the assumptions.
func (r *Improved) Steps(p *model.Plan) layout.Block {
	if len(p.Steps) == 0 {
		return layout.Block{}
	}
	downtimeHead := "DOWNTIME AFTER"
	if p.Goal != nil {
		downtimeHead = summary.FocusOfPlan(p).AfterHead()
	} else if p.Priced {
		downtimeHead = "AFTER" // to make room for the prices
	}
	costHead := cmp.Or(r.Currency(), "COST") + "/MONTH"
	t := layout.Block{Align: "lrrrrl", Head: []string{"", "SAVES/YEAR", downtimeHead, costHead, "BREAK-EVEN", ""}}
	anyBreakEven := false
	for _, s := range p.Steps {
		mark := "  "
		if s.Needed {
			mark = requiredMark + " "
		}
		cost, breakEven := stepPrice(p, &s)
		anyBreakEven = anyBreakEven || breakEven != ""
		saved, after := planDuration(p, s.Saved), yearlyDowntime(p, s.Unavailability)
		if p.Goal != nil {
			saved = ""
			after = summary.AfterText(*s.Value)
		}
		t.Rows = append(t.Rows, []string{
			mark + explained.Action(&r.Report, s.Improvement),
			saved,
			after,
			cost,
			breakEven,
			r.PlaceText(s.Subject.Pos),
		})
	}
	t.Footnotes = r.stepFootnotes(p, anyBreakEven)
	return t.DropEmptyColumns()
}

// stepFootnotes returns the lines below the steps of a plan. anyBreakEven says that some step has a BREAK-EVEN price.
func (r *Improved) stepFootnotes(p *model.Plan, anyBreakEven bool) []string {
	var lines []string
	if slices.ContainsFunc(p.Steps, func(s model.Step) bool { return s.Needed }) {
		legend := requiredMark + " Required: without it, no mix of the other changes tried reaches " + r.goalText(p) + "."
		lines = append(lines, legend)
	}
	if anyBreakEven {
		lines = append(lines, "A change pays off if an hour of downtime costs you more than its BREAK-EVEN.")
	}
	// For a long plan, also say how far its first half gets.
	if p.Reached && len(p.Steps) > 4 && p.Goal == nil {
		half := len(p.Steps) / 2
		reached := planAvailability(p, p.Steps[half-1].Unavailability)
		lines = append(lines, fmt.Sprintf("The first %d changes alone reach %s.", half, reached))
	}
	var changes []model.Improvement
	for _, s := range p.Steps {
		changes = append(changes, s.Improvement)
	}
	lines = append(lines, explained.Risks(&r.Report, changes)...)
	if r.Command != "improve" { // other commands show plans too, but only improve suggests flags
		return append(lines, explained.AdviceAssumptions(changes, explained.NoFlagHint)...)
	}
	sentences := explained.AdviceAssumptions(changes, " (set it with --takeover)") // names the flag that sets the failover time
	sentences = append(sentences, "--keep NAME excludes a component that you cannot change.")
	return append(lines, strings.Join(sentences, " "))
}

// stepPrice writes the monthly cost of a step, and the cost of an hour of downtime above which the step pays off.
// A step without a price costs "unknown" if it is a purchase, and otherwise "effort".
// breakEven is set only for a step that saves downtime and has a price of 0 or more.
// Both results are "" if the plan does not use prices.
func stepPrice(p *model.Plan, s *model.Step) (cost, breakEven string) {
	hasPrice := summary.HasPrice(*s)
	switch {
	case !p.Priced:
		return "", ""
	case !hasPrice && summary.IsPurchase(s.Change):
		return "unknown", ""
	case !hasPrice:
		return "effort", ""
	case s.Cost < 0:
		return "-" + quantity.Money(-s.Cost), ""
	}
	if s.Saved > 0 && p.Goal == nil {
		breakEven = markFor(p, quantity.Money(quantity.ThreeDigits(s.PaysFrom()))+"/h")
	}
	return "+" + quantity.Money(s.Cost), breakEven
}
