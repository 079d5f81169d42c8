package webpage

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A firstScreen is the summary at the top of the page. It is for readers who do not know the model, so it uses titles
// instead of names, and has no line numbers, commands, cut sets or exponents.
type firstScreen struct {
	Conclusion *conclusion // may be nil
	Tiles      []tile
	Comparison []block // of several designs, in place of the tiles
	Caveat     summary.Caveat
	Facts      []summary.Line // such as the likely range and the cost
	Panels     []block        // the causes and the fixes side by side, and the chart of a comparison
	Footnote   string

	shown       []summary.Shown // the values that appear, which determine the footnote
	measure     model.Measure   // that the summary of the leading service is about; "" if no service leads
	providers   string          // see providerSentence
	approximate bool            // something other than the shown values is approximate
}

// A tile shows one key number.
type tile struct {
	summary.KeyNumber
	Class string // see statusClass; "" unless the tile counts requirements
}

// Limits on the rows of the first screen.
const (
	maxScreenCauses   = 4 // and a row for the others
	maxScreenServices = 8
)

const predictionNotice = "This is a prediction from estimated failure rates, not measured uptime."

// firstScreen returns the summary at the top of the page. It covers a fault tree, a single service or a comparison of
// several services. Every summary also gets a tile for any requirements, any caveat, and a footnote that states the
// accuracy.
func (v *pageData) firstScreen() firstScreen {
	var s firstScreen
	services := v.Answer.HeadlineServices() // the services that the summary is about
	opts := summary.Options{Timed: v.Answer.IsAboutPeriod()}
	notice := predictionNotice
	lead := slices.IndexFunc(services, func(s summary.Service) bool { return s.Target.Name == v.Lead })
	switch {
	case v.Answer.FaultTree:
		v.summarizeFaultTree(&s)
		notice = "This is a prediction from the probabilities of the basic events, not a measurement."
	case lead >= 0:
		v.summarizeService(&s, &services[lead], opts)
		if len(services) > 1 {
			v.addComparison(&s, services, opts)
		}
	case len(services) > 1:
		v.summarizeComparison(&s, services, opts)
	}
	s.Conclusion = v.conclusion(&s)
	if t, required := v.requirementsTile(); required {
		s.Tiles = append(s.Tiles, t)
	}
	s.Caveat = summary.CaveatOf(v.Answer.Diagnostics, services...)
	accuracy := summary.AccuracyOf(s.shown)
	accuracy.Approximate = accuracy.Approximate || s.approximate
	s.Footnote = strings.TrimSpace(notice + " " + accuracy.Sentences())
	return s
}

// summarizeService fills the first screen for a single service. It adds a tile for each key number, the facts, and
// panels with the largest causes and the best fixes, where those are known.
func (v *pageData) summarizeService(s *firstScreen, service *summary.Service, opts summary.Options) {
	measure := summary.Measure(*service)
	opts.OnlyMachines = v.Answer.CountsOnlyMachines(service.Target.Name)
	numbers := summary.KeyNumbersOf(service, measure, opts)
	for _, n := range numbers.Numbers {
		s.Tiles = append(s.Tiles, tile{KeyNumber: n})
	}
	s.measure = measure
	s.Facts = numbers.Lines
	s.shown = numbers.Shown

	x := v.lossOf(service.Target.Name)
	total, _ := service.Find(model.Downtime)
	isFocused := x != nil && x.Focus.IsSet()
	if measure == model.Reliability && !isFocused {
		return // the causes and fixes of steady-state downtime do not explain a reliability
	}
	// Use the first source of causes that is available. Budget lists the causes, and Spread holds the results of a
	// simulation.
	var causes *htmlTable
	switch {
	case isFocused:
		causes = v.focusPanel(s, x)
	case summary.HasUnknownDowntime(service.Result):
	case total.Value > 0 && len(service.Budget) > 0:
		causes = v.downtimePanel(s, service.Result, v.Answer.ResultOf(service.Target.Name).ShownCauses())
	case total.Value > 0 && x != nil && len(x.Budget) > 0: // only the explanation has the causes
		causes = v.downtimePanel(s, service.Result, summary.ShownCauses(v.Answer.System, x.Result))
	case x != nil && x.Spread != nil && len(x.Spread.Causes) > 0:
		causes = v.triggersPanel(x.Spread.Causes)
		s.approximate = true
	}
	if causes != nil {
		s.Panels = append(s.Panels, block{Table: causes})
	}
	if x == nil {
		return
	}
	s.providers = v.providerSentence(s, x, total)
	fixes := &htmlTable{Head: []cell{{Text: "Best fixes"}}}
	switch {
	case v.conclusionHasSteps(): // The conclusion says what to do.
		return
	case len(v.Fixes.List) > 0:
		fixes = v.fixesPanel(s, x, total)
	case s.providers != "":
		fixes.Rows = [][]cell{{{Text: "No fix was found that the team can make alone."}}}
	default:
		return
	}
	fixes.Remark = s.providers
	s.Panels = append(s.Panels, block{Table: fixes})
}

// focusPanel is downtimePanel for another loss than the downtime. It shows shares.
func (v *pageData) focusPanel(s *firstScreen, x *judge.Focused) *htmlTable {
	heading := summary.CausesHeading(x, "")
	if x.Budget == nil {
		return &htmlTable{Head: []cell{{Text: heading}}, Rows: [][]cell{{{Text: cmp.Or(summary.SharesRemark(x), "There are none.")}}}}
	}
	lines, _ := v.causeLines(x)
	s.shown = append(s.shown, summary.TabulateLoss(x, nil).Shown...)
	t := causesPanel(heading, "Share", lines, func(c summary.CauseLine) string { return c.Percent })
	t.Note = summary.SharesRemark(x)
	return t
}

// providerFixes returns the best fixes of x that add a fallback. It leaves out the outside services that were
// not measured.
func providerFixes(x *model.Explanation) []model.Improvement {
	const maxProviders = 2
	fixes := lists.Filter(x.Improvements, func(fix model.Improvement) bool {
		return judge.IsFallback(fix) && judge.Helps(x, fix) && !fix.Subject.StandIn.IsSet()
	})
	return fixes[:min(len(fixes), maxProviders)]
}

// providerSentence says which downtime only a second provider or instance would remove, or returns "" if that is little.
func (v *pageData) providerSentence(s *firstScreen, x *judge.Focused, total model.Value) string {
	fixes := providerFixes(&x.Explanation)
	if len(fixes) == 0 {
		return ""
	}
	amounts, areTimes := savingsOf(s, x, fixes, total)
	var phrases []string
	for i, fix := range fixes {
		subject := "a second provider for "
		switch {
		case fix.IsOwn:
			subject = "a second, independent instance of "
		case i > 0 && !fixes[i-1].IsOwn:
			subject = "one for "
		}
		effect := "remove " + amounts[i] + " of the risk"
		if areTimes {
			effect = "save " + amounts[i] + " per year"
		}
		name := safe.Text(summary.NamesIn(v.Answer.System).Fix(fix).Name())
		phrases = append(phrases, subject+name+" would "+effect)
	}
	return sentences(strings.Join(phrases, ", and "))
}

// causeLines returns the causes of x for the first screen, and the values behind their texts.
func (v *pageData) causeLines(x *judge.Focused) ([]summary.CauseLine, []summary.Shown) {
	names := v.Answer.Names()
	return names.CauseLines(names.GroupCauses(x, maxScreenCauses, false /* listAll */))
}

// downtimePanel returns a table of the largest causes of the downtime in r. It shows their shares if the downtime is too
// short or too uncertain to divide.
func (v *pageData) downtimePanel(s *firstScreen, r model.Result, causes []model.Cost) *htmlTable {
	const heading = "Largest causes of downtime"
	r.Budget = causes
	lines, shown := v.causeLines(judge.OnDowntime(r))
	s.shown = append(s.shown, shown...)
	lacksAmount := func(c summary.CauseLine) bool { return c.Amount == "" }
	if total, _ := r.Find(model.Downtime); total.Value < shortestDivided || slices.ContainsFunc(lines, lacksAmount) {
		return causesPanel(heading, "Share", lines, func(c summary.CauseLine) string { return c.Percent })
	}
	return causesPanel(heading, "Per year", lines, func(c summary.CauseLine) string { return c.Amount })
}

// causesPanel returns a table with a bar for each line. textOf fills the column beside the bars.
func causesPanel(heading, column string, lines []summary.CauseLine, textOf func(summary.CauseLine) string) *htmlTable {
	largest := 0.0
	for _, c := range lines {
		largest = max(largest, c.Share)
	}
	t := &htmlTable{Head: []cell{{Text: heading}, {}, {Text: column, Class: "right"}}} // the bars have no heading
	for _, c := range lines {
		t.Rows = append(t.Rows, []cell{{Text: safe.Text(c.Label)}, barCell(c.Share / largest), {Text: textOf(c), Class: "right"}})
	}
	return t
}

// triggersPanel returns a table of the failures that start the most outages. It replaces the causes of downtime if a
// simulation could not divide the downtime among them. causes must have the most frequent first. The table has at most
// maxScreenCauses+1 rows, and ends before a cause that starts less than 0.1 % of the outages.
func (v *pageData) triggersPanel(causes []model.Cause) *htmlTable {
	t := &htmlTable{Head: []cell{{Text: "Most frequent causes of outages"}, {}, {Text: "Outages", Class: "right"}}}
	for _, c := range causes[:min(len(causes), maxScreenCauses+1)] {
		outageShare := c.Begins.Value // the share of the outages that c starts
		if outageShare < 0.001 {
			break
		}
		label := v.Answer.EventLabel(model.Event{Name: c.Name, Cause: c.Kind})
		share := quantity.Approx(quantity.Significant(100*outageShare, 2) + " %")
		if outageShare > 0.995 { // two digits would round it up to 100
			share = quantity.Approx("100 %")
		}
		largestShare := causes[0].Begins.Value
		bar := barCell(outageShare / largestShare)
		t.Rows = append(t.Rows, []cell{{Text: label}, bar, {Text: share, Class: "right"}})
	}
	return t
}

// shortestDivided is the yearly downtime in seconds below which a listed cause could be under a millisecond.
const shortestDivided = 1

// downtimeOrShare formats the downtime of a cause as a time per year, and returns true. If the total downtime is too
// short or too uncertain for that, it returns the cause's share and false.
func downtimeOrShare(c judge.Cause, total model.Value) (text string, isDowntime bool) {
	downtime, share := summary.CauseAmounts(c, total)
	if downtime == "" || total.Value < shortestDivided {
		return share, false
	}
	return downtime, true
}

// fixesPanel lists the best fixes for the service that x explains. total is its yearly downtime. If the result with all
// fixes applied is known, the panel ends with that availability or reliability, and the value is added to s.shown.
func (v *pageData) fixesPanel(s *firstScreen, x *judge.Focused, total model.Value) *htmlTable {
	t := &htmlTable{Note: strings.Join(explained.AdviceAssumptions(v.Fixes.List, explained.NoFlagHint), " ")}
	amounts, areTimes := savingsOf(s, x, v.Fixes.List, total)
	amountHead := "Cuts the risk by"
	if areTimes {
		amountHead = "Saves per year"
	} else if isSteadyState := x.At == 0 && !x.Focus.IsSet(); isSteadyState {
		amountHead = "Cuts downtime by"
	}
	t.Head = []cell{{Text: "Best fixes"}, {Text: amountHead, Class: "right"}}
	for i, fix := range v.Fixes.List {
		action := summary.UpperFirst(explained.Action(v.Answer, fix))
		t.Rows = append(t.Rows, []cell{{Text: action}, {Text: amounts[i], Class: "right"}})
	}
	if together := v.Fixes.Together; together != nil {
		s.shown = append(s.shown, summary.Shown{Service: x.Target.Name, Value: *together})
		t.Conclusion = combinedEffectText(len(v.Fixes.List), *together)
	}
	return t
}

// savingsOf formats what each of some fixes saves the service that x explains, and adds the values to s.shown. total is
// its yearly downtime. The amounts are times per year or, if areTimes is false, shares.
func savingsOf(
	s *firstScreen, x *judge.Focused, fixes []model.Improvement, total model.Value,
) (amounts []string, areTimes bool) {
	if x.Focus.IsSet() {
		for _, fix := range fixes {
			amounts = append(amounts, summary.SavingText(x, fix))
			s.shown = append(s.shown, summary.Shown{Value: *fix.Value, Derived: true})
		}
		return amounts, false
	}
	var savings []judge.Cause // formatted like causes
	for _, fix := range fixes {
		share := judge.SavedShare(&x.Explanation, fix)
		saved := model.Cost{Share: share, Down: share * total.Value}
		if explained.IsSimulated(fix) {
			saved.Low = fix.SavedLow * saved.Down / fix.Saved
			saved.High = fix.SavedHigh * saved.Down / fix.Saved
		}
		savings = append(savings, judge.Cause{Cost: saved})
	}
	table := summary.Tabulate(savings, total)
	for i, saving := range savings {
		amount := summary.Percent(saving.Share)
		if isSteadyState := x.At == 0; isSteadyState {
			amount, areTimes = downtimeOrShare(saving, total)
		}
		if areTimes {
			amount = table.Amounts[i]
			s.shown = append(s.shown, table.Shown...)
		}
		amounts = append(amounts, amount)
	}
	return amounts, areTimes
}

// combinedEffectText returns a sentence with the availability or reliability that some fixes reach together. count is
// their number, from 1 to MaxFixes.
func combinedEffectText(count int, result model.Value) string {
	subjects := [...]string{1: "This fix reaches", 2: "Both together reach", 3: "All three together reach"}
	if result.Measure == model.Reliability {
		return fmt.Sprintf("%s a %s chance of survival.", subjects[count], summary.Plainly(result))
	}
	if f := judge.FocusOfValue(result); f.IsSet() {
		return fmt.Sprintf("%s %s (%s).", subjects[count], summary.Plainly(result), summary.MeasureName(f))
	}
	return fmt.Sprintf("%s %s availability.", subjects[count], summary.Plainly(result))
}

// summarizeComparison fills the first screen for several services: the best and the worst, and a bar chart of nines.
func (v *pageData) summarizeComparison(s *firstScreen, services []summary.Service, opts summary.Options) {
	all := v.addComparison(s, services, opts)
	s.Facts = sharedFacts(all)
	if best, worst, found := bestAndWorst(all); found {
		if best == worst {
			s.addMainTile(all[best], "")
		} else {
			s.addMainTile(all[best], "Highest: "+v.Answer.ServiceLabel(services[best].Target.Name))
			s.addMainTile(all[worst], "Lowest: "+v.Answer.ServiceLabel(services[worst].Target.Name))
		}
	}
}

// addComparison adds a bar chart of the nines of several services, and returns the key numbers of each.
func (v *pageData) addComparison(s *firstScreen, services []summary.Service, opts summary.Options) []summary.KeyNumbers {
	measure := summary.Measure(services...)
	all := make([]summary.KeyNumbers, len(services))
	for i := range services {
		all[i] = summary.KeyNumbersOf(&services[i], measure, opts)
	}
	listed := min(len(services), maxScreenServices)
	t := v.comparisonChart(services[:listed], all[:listed], measure)
	if more := len(services) - listed; more > 0 {
		t.After = []string{quantity.Plural(more, "1 more is", "%d more are") + " listed under All services."}
	}
	s.Panels = append(s.Panels, block{Table: t})
	for _, k := range all[:listed] {
		s.shown = append(s.shown, k.Shown...)
		s.approximate = s.approximate || k.Sampled
	}
	return all
}

// bestAndWorst returns the indexes of the first services with the most and the fewest nines. found is false if no
// service has a result.
func bestAndWorst(all []summary.KeyNumbers) (best, worst int, found bool) {
	for i, k := range all {
		if math.IsNaN(k.Nines) {
			continue
		}
		if !found || k.Nines > all[best].Nines {
			best = i
		}
		if !found || k.Nines < all[worst].Nines {
			worst = i
		}
		found = true
	}
	return best, worst, found
}

// addMainTile adds a tile with the first of a service's key numbers, which is its headline measure. detail is the small
// print below the number, and may be "".
func (s *firstScreen) addMainTile(k summary.KeyNumbers, detail string) {
	number := k.Numbers[0]
	number.Detail = detail
	s.shown = append(s.shown, k.Shown...)
	s.Tiles = append(s.Tiles, tile{KeyNumber: number})
}

// comparisonChart returns a table with a bar for the nines of each service, followed by its other key numbers.
// all[i] belongs to services[i]. Columns for the likely range and the cost of downtime follow if any service has them.
func (v *pageData) comparisonChart(services []summary.Service, all []summary.KeyNumbers, measure model.Measure) *htmlTable {
	barHead := "Nines"
	firstColumn := 0                 // the index of the first key number that gets a column
	if measure == model.Durability { // its first key number is the nines, which the bars already show
		barHead = "Nines of durability"
		firstColumn = 1
	}
	t := &htmlTable{Class: "chart", Head: []cell{{Text: "Comparison"}, {Text: barHead}, {}}}
	longest := 0.0 // the most nines that are finite
	for _, k := range all {
		if quantity.Finite(k.Nines) {
			longest = max(longest, k.Nines)
		}
	}
	for i, k := range all {
		bar := barCell(k.Nines / cmp.Or(longest, 1)) // cmp.Or avoids a division by 0
		// Label the bar with the nines. They are the detail of the first key number or, for durability, its value.
		label := cell{Text: k.Numbers[0].Detail, Class: "right"}
		if measure == model.Durability {
			label.Text = k.Numbers[0].Value
		}
		t.Rows = append(t.Rows, []cell{{Text: v.Answer.ServiceLabel(services[i].Target.Name)}, bar, label})
	}
	for column := firstColumn; column < len(all[0].Numbers); column++ {
		t.addColumn(all[0].Numbers[column].Label, func(row int) string { return all[row].Numbers[column].Value })
	}
	t.addColumn("likely range of downtime", func(row int) string {
		if !all[row].Sampled || measure == model.Reliability {
			return ""
		}
		return likelyDowntime(&services[row])
	})
	t.addColumn("likely range of the chance", func(row int) string {
		if chance := summary.LikelyChance(services[row].Result); chance != "" && measure == model.Reliability {
			return quantity.Approx(chance)
		}
		return ""
	})
	t.addColumn("lost to downtime per month", func(row int) string { return downtimeCost(&services[row]) })
	return t
}

// addColumn appends a right-aligned column with the text for each row, unless all those texts are empty.
func (t *htmlTable) addColumn(label string, textOf func(row int) string) {
	texts := make([]string, len(t.Rows))
	for i := range texts {
		texts[i] = textOf(i)
	}
	if strings.Join(texts, "") == "" {
		return
	}
	t.Head = append(t.Head, cell{Text: summary.UpperFirst(label), Class: "right"})
	for i, text := range texts {
		t.Rows[i] = append(t.Rows[i], cell{Text: text, Head: label, Class: "right"})
	}
}

// likelyDowntime formats the likely range of the yearly downtime of a service, which must have such a range.
func likelyDowntime(service *summary.Service) string {
	down, _ := service.Find(model.Downtime)
	format := func(seconds float64) string {
		return summary.Plainly(model.Value{Measure: model.Downtime, Value: seconds, Method: model.Exact})
	}
	return quantity.Approx(format(down.Range.Low) + " to " + format(down.Range.High))
}

// downtimeCost formats the monthly cost of a service's downtime with its currency, or returns "" if it is unknown.
func downtimeCost(service *summary.Service) string {
	lost, known := service.Find(model.DowntimeCost)
	if !known {
		return ""
	}
	return strings.TrimSpace(summary.Plainly(lost) + " " + safe.Text(service.Currency))
}

// sharedFacts returns the lines that all compared services have in common, such as the running cost of the model.
func sharedFacts(all []summary.KeyNumbers) []summary.Line {
	var shared []summary.Line
	for _, line := range all[0].Lines {
		if allHaveLine(all[1:], line) {
			shared = append(shared, line)
		}
	}
	return shared
}

// allHaveLine reports whether every element of all has a line with the same label and text as line.
func allHaveLine(all []summary.KeyNumbers, line summary.Line) bool {
	same := func(other summary.Line) bool { return other.Label == line.Label && slices.Equal(other.Text, line.Text) }
	for _, k := range all {
		if !slices.ContainsFunc(k.Lines, same) {
			return false
		}
	}
	return true
}

// summarizeFaultTree fills the first screen with the probability of each top event. A probability may need an exponent.
// If there is only one top event, it also lists the causes.
func (v *pageData) summarizeFaultTree(s *firstScreen) {
	list := v.Explained.Explanations
	for i := range list {
		probability, known := v.resultOf(&list[i]).Measures.Find(model.Unavailability)
		if !known {
			continue
		}
		s.shown = append(s.shown, summary.Shown{Service: list[i].Target.Name, Value: probability})
		number := summary.KeyNumber{
			Value:  quantity.Shown(probability),
			Label:  "probability",
			Detail: v.Answer.ServiceLabel(list[i].Target.Name),
		}
		s.Tiles = append(s.Tiles, tile{KeyNumber: number})
	}
	if len(list) != 1 || len(list[0].Budget) == 0 {
		return
	}
	lines, _ := v.causeLines(judge.OnDowntime(list[0].Result))
	shareOf := func(c summary.CauseLine) string { return summary.Percent(c.Share) }
	s.Panels = []block{{Table: causesPanel("Most likely causes", "Share", lines, shareOf)}}
}
