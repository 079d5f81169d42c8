package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A comparedBar is one service in one design.
type comparedBar struct {
	chart.Stack        // without segments
	service     string // its label
	causes      []model.Cost
	ownNames    *summary.Names           // set if a name may mean something else in the other bars
	write       func(judge.Cause) string // the amount of some of the causes
}

func byTotal(a, b comparedBar) int { return cmp.Compare(a.Total, b.Total) }

// farthestLine is the multiple of the longest bar beyond which the line for a limit would squeeze the bars.
const farthestLine = 1.5

// Comparison returns a chart with a bar for the downtime of each design, which is split by the causes in its results. It
// shows the ComparedServices. Some availability must be known.
func Comparison(list []Design, selected []string) *chart.Stacks {
	shown, others := chooseSections(list, selected)
	k := chart.Caption{
		Head:    chartTitle(labelsOf(shown), fmt.Sprintf("downtime of %d options", len(list))),
		Finding: shown[0].tieFinding(),
		Below:   "Expected downtime per year, by cause.",
	}
	if i := slices.IndexFunc(shown, section.varies); i >= 0 {
		k.Finding = shown[i].finding(len(shown) > 1)
	}
	if changed := lists.Filter(others, section.varies); len(changed) > 0 {
		k = k.WithNote("Other main services that change: " + labelsOf(changed) + ".")
	}
	first := shown[0].outcomes[0]
	k = k.WithNote(summary.NestedFailoverNote(first.system, first.result)).WithNote(longRunNote(list...))
	k.Source = longRunSource(list...)

	needsOwnNames := !shareMainService(list) || ComparesFiles(list) && haveOtherTitles(list)
	var bars []comparedBar
	for i, s := range shown {
		causes := s.causes()
		countsMisses := len(shown) == 1 && slices.ContainsFunc(s.outcomes, outcome.missesOnlyOthers)
		for n, o := range s.outcomes {
			tally := ""
			if countsMisses && o.tally != "" {
				tally = o.tally + " requirements"
				o.isAboutSLO = false
			}
			bar := s.bar(o, causes[n], tally)
			if len(shown) > 1 {
				bar.Heading[0].Text = s.label + ": " + o.design
			}
			design := slices.IndexFunc(list, func(d Design) bool { return o.design == d.Name || o.design == d.nameWithLead() })
			if i == 0 && !list[design].HasTarget {
				bar.Heading = append(bar.Heading, changedVerdicts(list[0].Story, list[design].Story, o)...)
			}
			if needsOwnNames {
				bar.ownNames = namesIn(list[design])
			}
			bars = append(bars, bar)
		}
	}
	return stacked(k, bars, namesIn(list...))
}

// ComparedServices returns the services whose causes a Comparison needs.
func ComparedServices(list []Design, selected []string) (names []string) {
	shown, _ := chooseSections(list, selected)
	for _, s := range shown {
		for _, o := range s.outcomes {
			names = append(names, o.target.Name)
		}
	}
	return names
}

// chooseSections shows the selected services. Otherwise it shows the joint lead of several files, or of the scenarios of
// one file the first service of the story that differs between them.
func chooseSections(list []Design, selected []string) (shown, others []section) {
	all := comparedSections(list)
	isOneService := len(selected) <= 1 && ComparesFiles(list)
	if isOneService || len(selected) == 0 && !shareMainService(list) {
		service := list[0].Story.Lead
		if len(selected) == 1 {
			service = selected[0]
		} else if isOneService {
			service = JointStory(list).Lead
		}
		outcomes := outcomesOrLeads(list, service)
		isService := func(o outcome) bool { return o.target.Name == service }
		if len(outcomes) == len(list) && slices.ContainsFunc(outcomes, isService) {
			if len(selected) == 0 && shareMainService(list) {
				others = lists.Filter(all, func(s section) bool { return !slices.ContainsFunc(s.outcomes, isService) })
			}
			return []section{jointSection(outcomes, namesIn(list...))}, others
		}
	}
	if sections := substitutedSections(list, selected); sections != nil {
		return sections, nil
	}
	if len(selected) > 0 || len(all) == 0 {
		return all, nil
	}
	first := max(0, slices.IndexFunc(all, section.varies))
	return all[first : first+1], all[first+1:]
}

// substitutedSections returns a section for each of several selected services, in which a design that lacks the service
// shows and names its lead. It returns nil if no design does.
func substitutedSections(list []Design, selected []string) (sections []section) {
	for _, service := range selected {
		s := section{label: namesIn(list...).Label(service)}
		for _, d := range list {
			for _, o := range outcomesOrLeads([]Design{d}, service) {
				if o.target.Name != service {
					o.design = d.nameWithLead()
					s.hasSubstitute = true
				}
				if s.outcomes != nil && o.target.Name != s.outcomes[0].target.Name {
					o.change = nil // It refers to a service of the same name.
				}
				s.outcomes = append(s.outcomes, o)
			}
		}
		if s.outcomes != nil {
			sections = append(sections, s)
		}
	}
	if len(selected) < 2 || !slices.ContainsFunc(sections, func(s section) bool { return s.hasSubstitute }) {
		return nil
	}
	return sections
}

// nameWithLead returns the name of a design that shows its lead in place of another service.
func (d Design) nameWithLead() string { return d.Name + " (" + d.Story.Lead + ")" }

// shareMainService reports whether the services of the designs can be matched by name. Unrelated models also share names,
// such as that of a database.
func shareMainService(list []Design) bool {
	headline := list[0].Story.Headline
	var leads []string
	for _, d := range list {
		leads = append(leads, d.Story.Lead)
	}
	for _, d := range list {
		headline = lists.Filter(headline, func(name string) bool { return slices.Contains(d.Story.Headline, name) })
		leads = lists.Filter(leads, func(name string) bool { return slices.Contains(d.Story.Services, name) })
	}
	return len(headline) > 0 || len(leads) > 0
}

// haveOtherTitles reports whether a cause would get the title that another design gives its name.
func haveOtherTitles(list []Design) bool {
	joint := namesIn(list...)
	for _, d := range list {
		own := namesIn(d)
		isRetitled := func(c model.Cost) bool { return own.Title(c.Subject(), false) != joint.Title(c.Subject(), false) }
		if slices.ContainsFunc(d.Results, func(r model.Result) bool { return slices.ContainsFunc(r.Budget, isRetitled) }) {
			return true
		}
	}
	return false
}

// ComparesFiles reports whether the designs come from several models, and are not just scenarios of one.
func ComparesFiles(list []Design) bool {
	return slices.ContainsFunc(list, func(d Design) bool { return d.File != list[0].File })
}

// outcomesOrLeads returns the outcome of a service in each design, if that is known. A design that lacks the service
// has the outcome of its own lead.
func outcomesOrLeads(list []Design, service string) (outcomes []outcome) {
	for _, d := range list {
		name := d.Story.Lead
		if slices.ContainsFunc(d.System.Targets, func(t model.Target) bool { return t.Name == service }) {
			name = service
		}
		outcomes = append(outcomes, lists.Filter(d.outcomes(), func(o outcome) bool { return o.target.Name == name })...)
	}
	return outcomes
}

// jointSection compares one service of each design, whatever they are called.
func jointSection(outcomes []outcome, names *summary.Names) section {
	var labels []string
	for i, o := range outcomes {
		labels = append(labels, names.Label(o.target.Name))
		if o.target.Name != outcomes[0].target.Name {
			outcomes[i].change = nil // It refers to a service of the same name.
		}
	}
	return section{label: lists.And(lists.Few(lists.Unique(labels), maxNames)), outcomes: outcomes}
}

// comparedSections returns the sections of a Comparison, in the order of the story.
func comparedSections(list []Design) []section {
	var all []outcome
	main := JointStory(list).Services
	for _, d := range list {
		all = append(all, d.outcomes()...)
	}
	if shown := lists.Filter(all, func(o outcome) bool { return slices.Contains(main, o.target.Name) }); shown != nil {
		all = shown
	}
	if len(lists.UniqueBy(all, func(o outcome) string { return o.design })) == len(all) {
		return []section{jointSection(all, namesIn(list...))}
	}
	var sections []section
	for _, same := range lists.Group(all, func(o outcome) string { return o.target.Name }) {
		sections = append(sections, section{outcomes: same})
	}
	sections = labelSections(sections, namesIn(list...))
	slices.SortStableFunc(sections, func(a, b section) int { return slices.Index(main, a.name()) - slices.Index(main, b.name()) })
	return sections
}

// causes returns the causes of each outcome, all grouped in the same way. Those that are unknown are nil.
func (s section) causes() [][]model.Cost {
	var systems []*model.System
	var results []model.Result
	for _, o := range s.outcomes {
		systems = append(systems, o.system)
		results = append(results, o.result)
	}
	return summary.ComparedCauses(systems, results)
}

// missesOnlyOthers reports whether the design misses a requirement, but not the SLO that a chart shows for o.
func (o outcome) missesOnlyOthers() bool {
	return o.misses > 0 && !(o.isAboutSLO && o.status == model.Fail)
}

// bar returns the bar of one of the outcomes of s. tally replaces its verdict, unless it is "".
func (s section) bar(o outcome, causes []model.Cost, tally string) comparedBar {
	bar := comparedBar{causes: causes, write: func(c judge.Cause) string { return causeTime(c, o.downtime) }}
	bar.service = s.label
	bar.Total = o.downtime.Value
	bar.Heading = []chart.Phrase{
		{Text: o.design, Bold: true},
		{Text: timeText(o.downtime), Bold: true},
		{Text: quantity.InProse(o.availability())},
		{Text: s.changeText(o)},
	}
	if tally != "" {
		bar.Heading = append(bar.Heading, chart.Phrase{Text: tally, Missed: o.misses > 0})
	} else if o.isAboutSLO {
		bar.Heading = append(bar.Heading, chart.Phrase{Text: o.verdict(), Missed: o.status == model.Fail})
	} else if o.status == model.Fail {
		bar.Heading = append(bar.Heading, chart.Phrase{Text: "misses a requirement", Missed: true})
	}
	if len(causes) == 0 && bar.Total > 0 {
		bar.Heading = append(bar.Heading, chart.Phrase{Text: "causes unknown"})
	}
	switch budget := o.slo.budget(); {
	case !o.slo.exists():
	case budget.Value <= farthestLine*slices.MaxFunc(s.outcomes, byDowntime).downtime.Value:
		bar.Limit = chart.Mark{Name: o.slo.allowance(), At: budget.Value}
	case o.design != s.outcomes[0].design && o.slo == s.outcomes[0].slo:
	case !o.isAboutSLO || o.slo.isPercentage(): // Otherwise the verdict gives the time.
		bar.Heading = append(bar.Heading, chart.Phrase{Text: o.slo.noun() + " allows " + timeText(budget)})
	}
	return bar
}

// changedVerdicts lists the requirements on which a design has another verdict than the first. It leaves out the SLO
// that the bar of o shows.
func changedVerdicts(first, design summary.Story, o outcome) (phrases []chart.Phrase) {
	before := map[string]model.Status{} // The copies of a service share a requirement, and the worst counts.
	for _, v := range slices.Backward(first.Verdicts) {
		before[first.TextOf(v.Requirement)] = v.Status
	}
	text := func(v model.Verdict) string { return design.TextOf(v.Requirement) }
	changed := lists.Filter(lists.UniqueBy(design.Verdicts, text), func(v model.Verdict) bool {
		isShown := o.isAboutSLO && o.slo == objectiveOf(design.System, v.Requirement, o.target.Name, onAverage)
		return !isShown && cmp.Or(before[text(v)], model.Pass) != v.Status
	})
	verb := func(v model.Verdict) string {
		if before[text(v)] == "" {
			return summary.StatusVerb(v.Status)
		}
		if before[text(v)] == model.Fail && v.Status == model.Undecided {
			return "now may meet"
		}
		return "now " + summary.StatusVerb(v.Status)
	}
	for _, same := range lists.Group(changed, verb) {
		var texts []string
		for _, v := range same {
			texts = append(texts, inQuotes(text(v))+dilution(first, text(v), v))
		}
		phrases = append(phrases, chart.Phrase{
			Text:   verb(same[0]) + " " + lists.And(lists.Few(texts, maxNames)),
			Missed: same[0].Status == model.Fail,
		})
	}
	return phrases
}

// dilution returns a remark if the share of the outages that end in time has changed mainly with the number of short
// outages. Such a change reads as faster or slower recovery. text is that of the requirement of v.
func dilution(first summary.Story, text string, v model.Verdict) string {
	for _, old := range first.Verdicts {
		if first.TextOf(old.Requirement) != text || slices.Contains([]*model.Value{old.Value, old.LongOutages, v.Value, v.LongOutages}, nil) {
			continue
		}
		ofShare := math.Log(v.Value.Complement.Value / old.Value.Complement.Value)
		ofLongOutages := math.Log(v.LongOutages.Value / old.LongOutages.Value)
		const least = 0.2 // Less may be noise.
		switch {
		case ofShare < -least && ofLongOutages > ofShare/2:
			return " (by having more short outages)"
		case ofShare > least && ofLongOutages < ofShare/2:
			return " (by having fewer short outages)"
		}
	}
	return ""
}

// FailureComparison is like Comparison for the probabilities of failure in the Explanation of each design.
func FailureComparison(list []Design) *chart.Stacks {
	names := namesIn(list...)
	if list[0].Focused != nil {
		return focusComparison(list, names)
	}
	k := failureCaption(names, list...)
	mixesTimes := len(lists.UniqueBy(list, func(d Design) float64 { return d.Explanation.At })) > 1
	var bars []comparedBar
	var totals []reading
	for _, d := range list {
		x := d.Explanation
		bar := comparedBar{write: func(c judge.Cause) string { return probabilityText(c.Share * x.Down) }}
		bar.Heading = []chart.Phrase{{Text: d.Name, Bold: true}, {Text: probabilityText(x.Down), Bold: true}}
		if mixesTimes && x.At > 0 {
			bar.Heading = append(bar.Heading, chart.Phrase{Text: "after " + quantity.Period(x.At)})
		} else if mixesTimes {
			bar.Heading = append(bar.Heading, chart.Phrase{Text: "in the long run"})
		}
		bar.Heading = append(bar.Heading, changedVerdicts(list[0].Story, d.Story, outcome{})...)
		if !math.IsNaN(x.Down) {
			bar.Total = x.Down
			bar.causes = x.Budget
			totals = append(totals, reading{Option: inQuotes(d.Name), Value: x.Down, Text: probabilityText(x.Down)})
		}
		bars = append(bars, bar)
	}
	k.Finding = rangeFinding("The total", totals)
	if mixesTimes {
		k.Finding = "The options cannot be ranked, because their results refer to different times."
		k.Below = "Probability of being down, by cause."
	}
	return stacked(k, bars, names)
}

// focusComparison is FailureComparison for another loss than the downtime. A longer bar means more or earlier outages.
func focusComparison(list []Design, names *summary.Names) *chart.Stacks {
	k := focusCaption(names, list...)
	focus := list[0].Focused.Focus
	mixesTimes := len(lists.UniqueBy(list, func(d Design) float64 { return d.Focused.Focus.At })) > 1
	var bars []comparedBar
	var values []reading
	showsAmounts := !slices.ContainsFunc(list, hasOnlyShares)
	for _, d := range list {
		x := d.Focused
		bar := comparedBar{causes: x.Budget, write: func(c judge.Cause) string {
			t := summary.TabulateLoss(x, []judge.Cause{c})
			if showsAmounts {
				return t.Amounts[0]
			}
			return t.Shares[0]
		}}
		bar.Heading = []chart.Phrase{{Text: d.Name, Bold: true}, {Text: summary.MeasureName(focus) + " " + measuredText(x), Bold: true}}
		if mixesTimes {
			bar.Heading = append(bar.Heading, chart.Phrase{Text: "over " + quantity.Period(x.Focus.At)})
		}
		bar.Heading = append(bar.Heading, changedVerdicts(list[0].Story, d.Story, outcome{})...)
		if v, known := x.Measured(); known {
			bar.Total = x.Amount()
			values = append(values, readingOf(inQuotes(d.Name), v, measuredText(x)))
			if limits := limitsOver(d.System, x.Target.Name, v); len(limits) > 0 {
				strictest := strictestLimit(limits)
				bar.Limit = chart.Mark{Name: "the most that " + inQuotes(strictest.text) + " allows", At: x.Focus.AmountOf(strictest.bound)}
			}
		}
		if x.Budget == nil && x.Down != 0 {
			bar.Heading = append(bar.Heading, chart.Phrase{Text: "causes unknown"})
		}
		bars = append(bars, bar)
	}
	longest := slices.MaxFunc(bars, byTotal).Total
	for i := range bars {
		if bars[i].Limit.At > farthestLine*longest {
			bars[i].Limit = chart.Mark{}
		}
	}
	length := summary.AmountName(judge.Focus{Measure: focus.Measure}) // The periods may differ.
	k = k.WithNote("The bars show " + length + ", so a shorter bar is better.")
	switch {
	case !showsAmounts:
		k = k.WithNote("Each label is the share of a cause in its own bar.")
	case focus.Measure == model.Outages:
		k = k.WithNote("The labels are outages per year.")
	}
	k.Finding = rangeFinding("The "+focus.Measure.Called(), values)
	if mixesTimes {
		k.Head = names.Label(list[0].Focused.Target.Name) + ": causes of failure"
		k.Finding = "The options cannot be ranked, because their results refer to different times."
	}
	return stacked(k, bars, names)
}

// hasOnlyShares reports whether the amount of some cause in d.Focused is unknown.
func hasOnlyShares(d Design) bool {
	return slices.ContainsFunc(d.Focused.Budget, func(c model.Cost) bool {
		return c.Share > 0 && summary.TabulateLoss(d.Focused, []judge.Cause{{Entries: []model.Cost{c}}}).Amounts[0] == ""
	})
}

// stacked splits the bars by their largest causes. A shorter version leaves out whole services, and then the longest
// bars after the first.
func stacked(k chart.Caption, bars []comparedBar, names *summary.Names) *chart.Stacks {
	g := &chart.Stacks{Caption: k}
	for _, bar := range bars {
		g.Bars = append(g.Bars, bar.Stack)
	}
	for _, row := range causeRows(bars, names) {
		series := chart.Series{Name: row.Label, IsRest: row.Rest > 0}
		if series.IsRest {
			series.Name = "other causes"
		}
		for i, cause := range row.Causes {
			if len(bars[i].causes) == 0 {
				continue
			}
			var segment chart.Segment
			if cause.Entries != nil {
				segment = chart.Segment{Amount: cause.Share * bars[i].Total, Text: bars[i].write(cause)}
			}
			g.Bars[i].Segments = append(g.Bars[i].Segments, segment)
		}
		g.Series = append(g.Series, series)
	}
	serviceOf := func(bar comparedBar) string { return bar.service }
	g.Shorter = func(n int) *chart.Stacks {
		cut := slices.IndexFunc(bars, func(bar comparedBar) bool { return bar.service == bars[n].service })
		if cut > 0 {
			return stacked(k.WithNote(notShown(len(lists.UniqueBy(bars[cut:], serviceOf)), "service")+"."), bars[:cut], names)
		}
		sorted := lists.Group(bars, serviceOf)[0]
		slices.SortStableFunc(sorted[1:], byTotal)
		return stacked(k.WithNote(notShown(len(sorted)-n, "option")+"."), sorted[:n], names)
	}
	return g
}
