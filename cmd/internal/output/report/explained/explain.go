// Package explained holds the output of `nines explain`: why each service goes down, and which fixes would help.
//
// A [TargetView] builds the tables for one service. The HTML report shows the same tables, and `nines improve`
// describes its changes in the same words.
package explained

import (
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

// An Explained is the output of the `explain` command. It shows why each service goes down, and which fixes would help.
type Explained struct {
	report.Report
	Advised      []string // the services for which fixes were sought; nil means all
	Explanations []model.Explanation
	Chosen       []string        // the services that the text explains without --all; nil means all of them
	Helpers      []string        // services that are not explained, because they are only dependencies of others
	Verdicts     []model.Verdict // on the `survives` requirements, for JSON
	Columns      []string        // the importance measures to show
	Rows         int             // the most rows in a list of cut sets
	CutsAsked    bool            // the user asked for cut sets, so those that hardly matter are listed too
	Stopped      bool            // an interrupt or the time limit ended the work, so fixes may be missing
	IsEditable   bool            // the model is in the nines language
	Story        summary.Story

	Focuses map[string]*judge.Focused // by service, for those whose causes and fixes are not about the downtime
}

// Limits on the lists in a text.
const (
	minGain     = 0.001 // share of the downtime that an event of a fault tree must account for to be listed
	minCutShare = 1e-5  // share of the probability of failure that a cut set must have to be listed
)

// Document lays out the text of the report, which is the same for every width. The text explains each shown service.
// If two services have the same results, the second only refers to the first. The text ends with the tables of calls and
// detectors, the notes, and a suggested next command.
func (r *Explained) Document(int) *layout.Document {
	shown, hidden := r.splitByShown()
	slices.SortStableFunc(shown.Explanations, func(x, y model.Explanation) int { // the chosen services first
		return min(0, slices.Index(r.Chosen, y.Target.Name)) - min(0, slices.Index(r.Chosen, x.Target.Name))
	})
	shown = shown.WithCopiesMerged() // identical instances of a service appear once
	var blocks []layout.Block
	var values, missing []summary.Shown // the values that the text shows, and those that it reports as unknown
	explainedAs := map[string]string{}  // the first service with each fingerprint
	for i := range shown.Explanations {
		v := shown.ViewOf(&shown.Explanations[i])
		noRenaming := func(name string) string { return name }
		key := v.fingerprint(noRenaming) // equal for services with the same results, causes and fixes
		if first, repeated := explainedAs[key]; repeated {
			caption := []string{report.NameWithTitle(v.Target) + ":", "same results as " + first}
			blocks = append(blocks, layout.Block{Caption: caption})
			continue
		}
		explainedAs[key] = safe.Text(v.Target.Name)
		s := v.describe()
		values = append(values, s.Shown...)
		missing = append(missing, s.Missing...)
		values = slices.Concat(values, v.CauseValues(), v.FixValues())
		blocks = append(blocks, v.blocks()...)
	}
	unmet, unmetValues := r.unmet()
	blocks = slices.Insert(blocks, min(1, len(blocks)), unmet) // below the summary of the lead
	misses, missValues := r.missesWithoutTables()
	if r.Story.About(r.Story.Lead).Missed() != nil {
		blocks = slices.Insert(blocks, 0, misses)
	} else { // The text must not seem to be about another service.
		blocks = slices.Insert(blocks, min(1, len(blocks)), misses)
	}
	values = slices.Concat(values, unmetValues, missValues)
	blocks = append(blocks, r.calls(), r.detectors(), r.notShown(hidden))
	notes := shown.explanationNotes(hidden, values, missing)
	blocks = append(blocks, r.LimitedNotes(notes), shown.next())

	approximate := r.Complete && slices.Contains(r.System.ApproximatedCalls(), true)
	header, legend := r.Heading(values, approximate)
	if len(r.Explanations) == 0 { // There is no value whose accuracy it could give.
		header = r.InputPhrases()
	}
	blocks = report.WithLegend(legend, blocks...)
	d := &layout.Document{Title: r.Model, File: r.File, Header: header, Blocks: blocks}
	if r.Stopped {
		d.Caveat = "PARTIAL: stopped early"
	}
	return d
}

// missesWithoutTables returns the missed requirements on which the other tables say nothing, with their own causes. It
// also returns the values that it shows.
func (r *Explained) missesWithoutTables() (_ layout.Block, values []summary.Shown) {
	missed := lists.Filter(r.Story.Missed(), func(v model.Verdict) bool { return r.Story.LacksTables(v.Requirement) })
	if missed == nil {
		return layout.Block{}, nil
	}
	t := layout.Block{Kind: layout.VerdictsKind, Caption: []string{"Missed"}}
	for _, q := range report.NewRequirements(missed, r.System) {
		row := r.RowOf(&q)
		t.Verdicts = append(t.Verdicts, q.LayOut(row, row.Value(), q.CleanDetails()...))
		if v, isShown := q.ShownValue(); isShown {
			values = append(values, v)
		}
	}
	t.Verdicts = report.MergeCopyRequirements(t.Verdicts)
	return t, values
}

// unmet returns the sentences that name the other missed requirements, and the undecided ones, with their values. It
// also returns those values.
func (r *Explained) unmet() (_ layout.Block, values []summary.Shown) {
	texts := map[model.Status][]string{}
	for _, v := range r.Story.Verdicts {
		if v.Status == model.Pass || v.Status == model.Fail && r.Story.LacksTables(v.Requirement) {
			continue
		}
		text := "`" + r.Story.TextOf(v.Requirement) + "`"
		if v.Value != nil {
			measured, _ := verdict.NewWriter(&v, r.Story.System).Measured()
			text += " (" + measured + ")"
			if shown, isShown := report.NewRequirements([]model.Verdict{v}, r.Story.System)[0].ShownValue(); isShown {
				values = append(values, shown)
			}
		}
		texts[v.Status] = append(texts[v.Status], safe.Text(text))
	}
	list := func(status model.Status) string {
		all := lists.Unique(texts[status])
		if r.Complete {
			return lists.And(all)
		}
		return lists.And(lists.Few(all, report.MaxNames))
	}
	var lines []string
	if texts[model.Fail] != nil {
		lines = append(lines, "The model misses "+list(model.Fail)+".")
	}
	if texts[model.Undecided] != nil {
		lines = append(lines, "Not decided: "+list(model.Undecided)+" (run nines check).")
	}
	return layout.Paragraphs(lines...), values
}

// CauseValues returns values that stand for the amounts of the causes, so that a stated accuracy is true for those too.
func (v TargetView) CauseValues() []summary.Shown {
	v = v.OfLoss()
	rows, rest := judge.Causes(v.Budget, v.Each)
	rows = append(rows, rest)
	if v.focused != nil {
		return summary.TabulateLoss(v.focused, rows).Shown
	}
	if !v.hasDerivedValues() {
		return nil
	}
	values := append(summary.Tabulate(rows, v.totalDowntime()).Shown, summary.DerivedFrom(v.amountSource()))
	values = append(values, v.OutsideServices().Shown...)
	if outages, _ := v.Find(model.Outages); quantity.FormOf(outages) == quantity.Quiet {
		values = append(values, summary.DerivedFrom(outages))
	}
	return values
}

// FixValues is like CauseValues for the effects of the fixes.
func (v TargetView) FixValues() (values []summary.Shown) {
	v = v.OfLoss()
	for _, alike := range v.classifyFixes().helpful {
		switch fix := alike[0]; {
		case v.focused != nil:
			values = append(values, summary.Shown{Value: *fix.Value, Derived: true})
		case IsSimulated(fix):
			amount := v.shownEffect(fix, v.savedShare(fix))
			amount.Confidence = fix.Simulated.Confidence
			values = append(values, summary.Shown{Value: amount, Derived: true})
		case v.hasDerivedValues():
			values = append(values, summary.DerivedFrom(v.amountSource()))
		}
	}
	return values
}

// splitByShown returns r with only the explanations that the text shows, and the services that it leaves out.
// It shows the services in r.Chosen, or all of them if that is nil or --all is given.
func (r *Explained) splitByShown() (shown *Explained, hidden []model.Target) {
	chosen := *r
	chosen.Explanations = nil
	for _, x := range r.Explanations {
		if r.Complete || r.Chosen == nil || slices.Contains(r.Chosen, x.Target.Name) {
			chosen.Explanations = append(chosen.Explanations, x)
		} else {
			hidden = append(hidden, x.Target)
		}
	}
	return &chosen, hidden
}

// notShown returns a line that names the hidden services and r.Helpers, which have no explanation in the text. The
// table is empty if there are none.
func (r *Explained) notShown(hidden []model.Target) layout.Block {
	var names []string
	for _, t := range hidden {
		names = append(names, t.Name)
	}
	names = slices.DeleteFunc(append(names, r.Helpers...), r.IsExplainedAsView)
	if len(names) == 0 {
		return layout.Block{}
	}
	text := "Not shown: " + safe.Text(model.JoinNames(names)) + ". Add --system NAME to explain one."
	return layout.Paragraphs(text)
}

// infiniteRRWCode is the code of the note about an infinite risk reduction worth.
const infiniteRRWCode = "N211"

// explanationNotes returns the notes for the text. values lists the values that the text shows, and missing lists the
// values that it reports as unknown. Most notes about the hidden services are dropped; see isRelevant.
func (r *Explained) explanationNotes(hidden []model.Target, values, missing []summary.Shown) []model.Diagnostic {
	relevant := r.Report
	relevant.Diagnostics = nil
	for _, d := range r.Diagnostics {
		if r.isRelevant(d, hidden) {
			relevant.Diagnostics = append(relevant.Diagnostics, d)
		}
	}
	absenceNeedsNote := func(service string, m model.Measure) bool {
		if m == model.CausesOfDowntime {
			return slices.ContainsFunc(r.Explanations, func(x model.Explanation) bool {
				causesUnknown := x.Budget == nil && r.Focuses[service] == nil
				return x.Target.Name == service && causesUnknown
			})
		}
		return report.ContainsMeasure(missing, service, m)
	}
	notes := relevant.NotesAbout(values, absenceNeedsNote)
	for i := range notes {
		if notes[i].Code == model.Unattributed.Code() {
			notes[i].Help = "" // the help would suggest nines explain, which is the command that is running
		}
	}
	return notes
}

// isRelevant reports whether the diagnostic d belongs in the text, which omits the hidden services. It rejects:
//   - notes about a hidden service only, except for the note on independent failures;
//   - notes on simulation or on an infinite risk reduction worth, if the text shows no such values;
//   - some notes on why a measure has no value, which NotesAbout adds where they are needed.
func (r *Explained) isRelevant(d model.Diagnostic, hidden []model.Target) bool {
	switch d.Code {
	case model.NoRecurrence.Code(), model.ComplexDeploys.Code(), model.MayNeverFail.Code():
		// These say why a measure has no value. NotesAbout adds them again if the summary lacks such a value.
		return false
	case judge.SimulatedCode: // it matters only if a shown service was simulated
		return slices.ContainsFunc(r.Explanations, func(x model.Explanation) bool { return isSimulatedExplanation(&x) })
	case summary.IndependenceCode: // a result rests on independent failures; keep this even for a hidden service
		return true
	case infiniteRRWCode:
		if !slices.Contains(r.Columns, "rrw") {
			return false
		}
	}
	// A note belongs to the service at whose declaration it points.
	aboutHidden := slices.ContainsFunc(hidden, func(t model.Target) bool { return t.Pos == d.Pos })
	aboutShown := slices.ContainsFunc(r.Explanations, func(x model.Explanation) bool { return x.Target.Pos == d.Pos })
	return aboutShown || !aboutHidden
}

// next returns the last line, which names the command for a plan if a requirement is missed.
func (r *Explained) next() layout.Block {
	var selected []string
	if r.Selected {
		selected = r.Chosen
	}
	if r.Story.Missed() == nil || !r.IsEditable {
		return r.nextStep(report.SystemFlags(selected...))
	}
	return r.NextPlan(selected, report.NewRequirements(r.Story.Missed(), r.Story.System))
}

// nextStep suggests the first that applies of `nines improve`, --importance and `nines eval --all`.
func (r *Explained) nextStep(flags []string) layout.Block {
	if r.HasNoTargets() {
		return layout.NextStep(report.AddService)
	}
	for i := range r.Explanations {
		v := r.ViewOf(&r.Explanations[i])
		if suggestion := v.improveSuggestion(); suggestion.Command != "" {
			return suggestion
		}
	}
	// Importance measures are worth suggesting if some service has several things to rank, and is neither always up nor
	// always down.
	declaration := func(i model.Importance) string { return model.Unindexed(i.Name) }
	ranked := slices.ContainsFunc(r.Explanations, func(x model.Explanation) bool {
		return x.Down > 0 && x.Down < 1 && len(lists.UniqueBy(x.Importance, declaration)) > 1
	})
	if ranked && len(r.Columns) == 0 {
		return layout.NextRun(r.Suggest("explain", append(flags, "--importance", "criticality")...), "It ranks every component.")
	}
	return layout.NextRun(r.Suggest("eval", append(flags, "--all")...), "It shows every result.")
}

// improveSuggestion suggests `nines improve` for the service. The block is empty if that would not help.
func (v TargetView) improveSuggestion() layout.Block {
	// nines improve needs a yearly downtime to reduce, and a fix that it can write into the model.
	hasYearlyDowntime := !v.InProbabilities() && v.Down > 0 && v.Down < 1
	editable := slices.ContainsFunc(v.Improvements, func(i model.Improvement) bool { return i.Edits != nil })
	if !hasYearlyDowntime || !editable {
		return layout.Block{}
	}
	var flags []string
	// Name the service if the user did, or if there are several and no missed SLO points to one of them.
	missesSLO := v.Story.UnmetSLO() != ""
	ambiguous := len(v.Explanations) > 1 && !missesSLO
	if v.Selected || ambiguous {
		flags = report.SystemFlags(v.Target.Name)
	}
	switch {
	case missesSLO:
		return v.NextImprove("It looks for changes that meet the SLO.", flags...)
	case summary.NextNine(v.Down) != "":
		return v.NextImprove("It combines fixes to reach that target.", append(flags, "--to", summary.NextNine(v.Down))...)
	}
	return layout.Block{}
}

// tablesWith returns all tables that explain a service, in the order of the output, from its summary to its fixes and
// importance measures. The caller supplies the tables of causes and of cut sets. Empty tables are left out.
func (v TargetView) tablesWith(causes, cutSets layout.Block) []layout.Block {
	list := []layout.Block{
		v.SummaryBlock(), causes, v.OfLoss().OutsideServices(),
		v.OutageCauses(), v.SensitivityTable(), cutSets, v.paths(), v.DomainLossTable(), v.OverloadTable(),
		v.fixesTable(), v.importance(), v.importanceLegend(),
	}
	return slices.DeleteFunc(list, func(t layout.Block) bool { return t.Caption == nil && t.Footnotes == nil })
}

// blocks returns the tables that explain the service on the command line. If all cut sets are too rare to list, they
// are counted below the causes on request.
func (v TargetView) blocks() []layout.Block {
	causes := v.Causes()
	causes.Bars = nil // there is no room beside its columns
	cutSets := v.JointCutSets()
	// If no cut set is worth a row, the caption says how many there are. Turn it into a footnote of the causes.
	if onlyCaption := cutSets.Rows == nil && cutSets.Caption != nil; onlyCaption {
		text := strings.Join(cutSets.Caption, " ")
		if len(v.Cuts.Joint) > 0 && !v.CutsAsked {
			text += " (--cuts 20 lists some)"
		}
		causes.Footnotes = slices.Concat(causes.Footnotes, []string{text + "."}, cutSets.Footnotes)
		cutSets = layout.Block{}
	}
	return v.tablesWith(causes, cutSets)
}

// SummaryBlock returns the headline of the service and the lines below it.
func (v TargetView) SummaryBlock() layout.Block {
	s := v.describe()
	t := report.SummaryBlock(s, v.Diagnostics)
	t.Shown = s.Shown
	if !judge.HasMission(v.System) {
		t.Footnotes = v.DefaultMission(s, v.Result)
	}
	return t
}

// describe returns the summary that `nines eval` gives of the service, with some more lines. In three cases it returns
// only a single line:
//   - The model is a fault tree.
//   - The service is never down.
//   - The explanation is for the end of a mission, and the summary's headline is a measure other than reliability.
//     If the user or the model names that mission, the summary is complete.
func (v TargetView) describe() summary.Summary {
	service := summary.Service{Result: v.Result}
	options := summary.Options{Timed: v.Timed || judge.HasMission(v.System), Detail: v.Detail()}
	if len(v.System.Nodes) > 0 { // Describe needs the dependency graph
		service = summary.Describe(v.System, v.Result)
		options.OnlyMachines = v.OnPage && summary.CountsOnlyMachines(v.System, v.Target)
	}
	probability := v.probabilityText(v.Down) // "" if it is unknown
	oneLine := func(answer string) summary.Summary {
		// The total is not printed. It only tells the header how exact the answer is.
		shown := []summary.Shown{{Service: v.Target.Name, Value: v.totalDowntime()}}
		return summary.Summary{Subject: service.Label(), Answer: answer, Shown: shown}
	}
	neverDown := v.Down == 0 && v.Spread == nil && !v.isRough() // calculated exactly, not simulated
	switch {
	case v.FaultTree && probability != "":
		return oneLine(probability + " probability of failure")
	case neverDown:
		return oneLine("never down, because nothing in the model can cause an outage")
	}
	s := summary.Of(service, options)
	if mission := v.At; mission > 0 && probability != "" {
		chance := probability + " chance of being down"
		if summary.HasPartialFailures(v.Explanation) {
			chance = probability + " chance that a request fails"
		}
		if s.Measure != model.Reliability && !options.Timed {
			return oneLine(chance + " after " + quantity.Period(mission))
		}
		if !v.restatesReliability() {
			s.Lines = append(s.Lines, summary.Line{Label: "After " + quantity.Period(mission), Text: []string{chance}})
		}
	}
	if v.Complete { // set by --all
		v.addCompleteOutages(&s)
	}
	return s
}

// addCompleteOutages adds a line to s with the number of times per year that all requests fail, if that differs
// noticeably from the number of all outages.
func (v TargetView) addCompleteOutages(s *summary.Summary) {
	outages, _ := v.Find(model.Outages)
	complete, known := v.Find(model.CompleteOutages)
	if known && math.Abs(complete.Value-outages.Value) > report.MinShare*outages.Value {
		s.Lines = append(s.Lines, summary.Line{
			Label:       "Complete outages",
			Text:        []string{v.Detail().InProse(complete) + " per year"},
			Definitions: []string{"(all requests fail, which can happen repeatedly in one outage)"},
		})
		s.Shown = append(s.Shown, summary.Shown{Service: v.Target.Name, Value: complete, Detail: v.Detail()})
	}
}

// InProbabilities reports whether amounts are probabilities instead of times per year. That is the case in a fault
// tree, and at the end of a mission.
func (v TargetView) InProbabilities() bool { return v.FaultTree || v.isAtMissionEnd() }

// isAtMissionEnd reports whether the explanation is for the end of a mission without repairs, and not for the steady
// state. v.At is then the length of the mission.
func (v TargetView) isAtMissionEnd() bool { return v.At > 0 }

// totalDowntime returns the yearly downtime of the service. If it is approximate, so are all amounts derived from it.
// The result is an exact zero if the downtime is unknown, or if the explanation is for the end of a mission.
func (v TargetView) totalDowntime() model.Value {
	if down, known := v.Find(model.Downtime); known && !v.isAtMissionEnd() {
		return down
	}
	return model.Value{Measure: model.Downtime, Method: model.Exact}
}

// isRough reports whether the service's yearly downtime is approximate or simulated, so that the amounts derived from
// it are too.
func (v TargetView) isRough() bool { return quantity.FormOf(v.totalDowntime()) != quantity.Plain }

// hasDerivedValues reports whether the explanation has amounts that are derived from the total downtime. It does if it
// has a calculated probability of being down, or a list of causes.
func (v TargetView) hasDerivedValues() bool {
	calculated := !math.IsNaN(v.Down) && v.Spread == nil // Spread is set by a simulation
	return calculated || v.Budget != nil
}

// derived returns x as a value of the measure m that is as accurate as the service's yearly downtime.
func (v TargetView) derived(m model.Measure, x float64) model.Value {
	return quantity.Derived(v.amountSource(), m, x)
}

// amountSource returns the value whose accuracy the derived amounts have. That is the yearly downtime. If the causes
// are simulated, a part of the downtime may be far less accurate than the total, so the error counts as unknown.
func (v TargetView) amountSource() model.Value {
	total := v.totalDowntime()
	if len(v.Budget) > 0 && v.Budget[0].Simulated() {
		return model.Value{Measure: total.Measure, Value: total.Value, Method: model.Approximate}
	}
	return total
}

// markIfRough puts "≈" before text, a formatted amount, if the error of the service's yearly downtime is large or
// unknown. Otherwise, or if text is "", it returns text unchanged.
func (v TargetView) markIfRough(text string) string {
	if text == "" || !v.isRough() || quantity.FormOf(v.amountSource()) == quantity.Quiet {
		return text
	}
	return quantity.Approx(text)
}

// numberText formats a number that is derived from the total downtime.
func (v TargetView) numberText(x float64) string {
	if !v.isRough() {
		return quantity.Number(x)
	}
	return quantity.Shown(v.derived(model.Failures /* any measure without a unit */, x))
}

// probabilityText formats a probability that is derived from the total downtime. It returns "" for NaN.
func (v TargetView) probabilityText(p float64) string {
	if p < 1 && 1-p < quantity.Tiny { // The subtraction has lost the digits of 1 - p.
		return "nearly 100 %"
	}
	if !v.isRough() || math.IsNaN(p) {
		return shareIfKnown(model.ProbOf(p))
	}
	return quantity.Shown(v.derived(report.AnyShare, p))
}

// shareIfKnown writes a probability, or returns "" if it is unknown.
func shareIfKnown(p model.Prob) string {
	if math.IsNaN(p.P) {
		return ""
	}
	return quantity.Share(p)
}

// downText formats p, a probability of being down, as a time per year. For a fault tree or a mission, it formats p as
// a probability. It returns "" if p is unknown, if v is about another loss, or if the total downtime is known too
// imprecisely (see [summary.CauseAmounts]).
func (v TargetView) downText(p float64) string {
	switch {
	case v.focused != nil:
		return ""
	case v.InProbabilities() || math.IsNaN(p):
		return v.probabilityText(p)
	}
	// Borrow the formatting of a cause of downtime. Amounts returns its time and its share.
	text, _ := summary.CauseAmounts(judge.Cause{Cost: model.Cost{Down: p * v.Target.Year()}}, v.amountSource())
	return text
}

// ShareText formats a share of the downtime as a percentage, in the same way as the share of a cause. The precision
// depends on how exact the total downtime is.
func (v TargetView) ShareText(share float64) string {
	if v.focused != nil && v.focused.IsRough() {
		return quantity.Approx(summary.WholePercent(share))
	} else if v.focused != nil {
		return summary.Percent(share)
	}
	// Down is only a placeholder, because the time that Amounts returns is not used.
	_, text := summary.CauseAmounts(judge.Cause{Cost: model.Cost{Share: share, Down: 1}}, v.amountSource())
	return text
}

// downHead returns the heading for a column of amounts, such as "DOWN/YEAR".
func (v TargetView) downHead() string {
	if v.InProbabilities() {
		return "PROBABILITY"
	}
	return summary.AmountHead(v.Loss().Focus)
}

// eventLabels returns the names of events for people, safe to print.
func eventLabels(r *report.Report, events []model.Event) []string {
	var labels []string
	for _, e := range events {
		labels = append(labels, r.EventLabel(e))
	}
	return labels
}

// isSimulatedExplanation reports whether the downtime or the distributions of x come from a simulation.
func isSimulatedExplanation(x *model.Explanation) bool {
	down, _ := x.Find(model.Unavailability)
	return x.Spread != nil || down.Method == model.Simulated
}

// restatesReliability reports whether the chance of being down at the end of the mission is that of any failure in it.
func (v TargetView) restatesReliability() bool {
	return slices.ContainsFunc(v.Values, func(r model.Value) bool {
		return r.Measure == model.Reliability && r.At == v.At && float32(r.Complement.Value) == float32(v.Down)
	})
}
