package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A section holds the outcomes of one service, in the designs that have it.
type section struct {
	label    string
	outcomes []outcome
	isMain   bool
}

func (s section) name() string { return s.outcomes[0].target.Name }

// labelSections labels each section, and merges those of the copies of a service if their outcomes are alike.
func labelSections(sections []section, names *summary.Names) []section {
	isAlike := func(a, b outcome) bool {
		return a.design == b.design && a.slo == b.slo && a.status == b.status && overlap(dotOf(a.down), dotOf(b.down))
	}
	var labeled []section
	for _, copies := range lists.Group(sections, func(s section) string { return model.Unindexed(s.name()) }) {
		firstAlike := func(s section) int {
			return slices.IndexFunc(copies, func(other section) bool {
				return s.isMain == other.isMain && slices.EqualFunc(s.outcomes, other.outcomes, isAlike)
			})
		}
		for _, alike := range lists.Group(copies, firstAlike) {
			if first := alike[0]; len(alike) > 1 && len(alike) == len(copies) && names.BareTitle(first.name()) != "" {
				first.label = fmt.Sprintf("%s (each of %d)", names.Label(model.Unindexed(first.name())), len(alike))
				labeled = append(labeled, first)
				continue
			}
			var members []string
			for _, s := range alike {
				members = append(members, s.name())
			}
			if joint := model.JointName(members); joint != "" {
				members = []string{joint}
			}
			for i, name := range members {
				alike[i].label = names.Label(name)
				labeled = append(labeled, alike[i])
			}
		}
	}
	return labeled
}

// Comparison returns a chart with a bar for the downtime of each main service in each design. Unless the user has
// selected services, it leaves out those that are the same in all designs. Some availability must be known.
func Comparison(list []Design, selected []string) *chart.Table {
	sections := comparedSections(list)
	g := chart.Table{
		Columns: []string{"down/year", "change", "nines", "available"},
		Tones:   missTones,
		Limit:   "downtime that the SLO allows",
	}
	g.Below = "Expected downtime per year. Changes are relative to " + inQuotes(list[0].Name) + "."
	g.Caption = g.WithNote(longRunNote(list...))
	g.Source = longRunSource(list...)
	isConstant := func(s section) bool { return len(s.outcomes) == len(list) && !s.varies() && !s.has(model.Fail) }
	if constant := lists.Filter(sections, isConstant); selected == nil && constant != nil && len(constant) < len(sections) {
		sections = slices.DeleteFunc(sections, isConstant)
		g.Caption = g.WithNote("No measurable change: " + labelsOf(constant) + ".")
	}
	g.Columns = append(g.Columns, verdictColumn(outcomesOf(sections))...)
	subject := list[0].System.Title
	if len(sections) == 1 {
		subject = sections[0].label
	} else if slices.ContainsFunc(list, func(d Design) bool { return d.System.Title != subject }) {
		subject = ""
	}
	g.Head = chartTitle(subject, fmt.Sprintf("downtime of %d options", len(list)))
	g.Finding = sections[0].tieFinding()
	if i := slices.IndexFunc(sections, section.varies); i >= 0 {
		g.Finding = sections[i].finding(unitOf(sections...), len(sections) > 1)
	}
	g.Shorter = func(n int) *chart.Table { return withSections(g, sections, n) }
	return g.Shorter(math.MaxInt)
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
	var sections []section
	for _, same := range lists.Group(all, func(o outcome) string { return o.target.Name }) {
		sections = append(sections, section{outcomes: same})
	}
	sections = labelSections(sections, namesIn(list...))
	if len(lists.UniqueBy(all, func(o outcome) string { return o.design })) == len(all) {
		// Each design has one service, so these are compared whatever they are called.
		return []section{{label: labelsOf(sections), outcomes: all}}
	}
	slices.SortStableFunc(sections, func(a, b section) int { return slices.Index(main, a.name()) - slices.Index(main, b.name()) })
	return sections
}

func outcomesOf(sections []section) (all []outcome) {
	for _, s := range sections {
		all = append(all, s.outcomes...)
	}
	return all
}

func labelsOf(sections []section) string {
	var labels []string
	for _, s := range sections {
		labels = append(labels, s.label)
	}
	return lists.And(lists.Few(lists.Unique(labels), maxNames))
}

func (s section) has(status model.Status) bool {
	return slices.ContainsFunc(s.outcomes, func(o outcome) bool { return o.status == status })
}

// change returns the yearly downtime of o minus that of the first outcome, and whether its sign is known.
func (s section) change(o outcome) (change model.Value, isClear bool) {
	base := s.outcomes[0].downtime
	if o.change != nil {
		change = *o.change
	} else {
		c := judge.Compare(base, o.downtime, nil)
		change = exactTime(c.Value)
		if base.Method != model.Exact || o.downtime.Method != model.Exact {
			change.Method = model.Approximate
			change.Bounded = c.Low < c.High
			change.Low, change.High = c.Low, c.High
		}
	}
	mayBeZero := change.Bounded && change.Low <= 0 && change.High >= 0
	return change, !mayBeZero && math.Abs(change.Value) > judge.Rounding*base.Value
}

func (s section) varies() bool {
	return s.redefinition() != "" || slices.ContainsFunc(s.outcomes, s.differs)
}

// redefinition returns a setting that gives the downtime different meanings in the designs, or "".
func (s section) redefinition() (setting string) {
	for _, o := range s.outcomes {
		setting = cmp.Or(setting, s.redefinitionIn(o))
	}
	return setting
}

// redefinitionIn returns the setting that keeps the downtime of o from being compared with the first, or "".
func (s section) redefinitionIn(o outcome) string {
	scope := func(o outcome) judge.Scope { return judge.Scope{System: o.system, Target: &o.target} }
	return judge.Redefinition(model.Downtime, scope(s.outcomes[0]), scope(o))
}

// differs reports whether the change of o is clear.
func (s section) differs(o outcome) bool {
	_, isClear := s.change(o)
	return isClear
}

// sizeOf returns the absolute value of a change. An imprecise one gets a mark instead of its range.
func sizeOf(change model.Value) model.Value {
	if change.Value < 0 {
		change.Value = -change.Value
		change.Low, change.High = -change.High, -change.Low
	}
	if isRough(change) {
		return roughTime(change.Value)
	}
	return change
}

// changeText returns a text such as "7.88 h less".
func (s section) changeText(o outcome, unit timeUnit) string {
	switch change, isClear := s.change(o); {
	case o.design == s.outcomes[0].design:
		return ""
	case s.redefinitionIn(o) != "":
		return "not comparable"
	case !isClear && change.Method == model.Exact:
		return "none"
	case !isClear:
		return "within error"
	case change.Value < 0:
		return unit.writePart(sizeOf(change)) + " less"
	default:
		return unit.writePart(sizeOf(change)) + " more"
	}
}

func byDowntime(a, b outcome) int { return cmp.Compare(a.downtime.Value, b.downtime.Value) }

func (s section) longest() float64 { return slices.MaxFunc(s.outcomes, byDowntime).downtime.Value }

// unitOf returns the unit of all times in the sections. That of the shortest is better, if it suits the longest.
func unitOf(sections ...section) timeUnit {
	const most = 600 // such as minutes
	s := section{outcomes: outcomesOf(sections)}
	if u := unitFor(slices.MinFunc(s.outcomes, byDowntime).downtime.Value); s.longest() < most*u.seconds {
		return u
	}
	return unitFor(s.longest())
}

// best returns the outcome with the least downtime, followed by those that cannot be told from it.
func (s section) best() []outcome {
	sorted := slices.SortedStableFunc(slices.Values(s.outcomes), byDowntime)
	least, beatsFirst := s.change(sorted[0])
	return lists.Filter(sorted, func(o outcome) bool {
		change, isClear := s.change(o)
		if !beatsFirst {
			return !isClear
		}
		const negligible = 0.005 // of the downtime; it hardly shows in three digits
		isClose := o.downtime.Value <= (1+negligible)*sorted[0].downtime.Value
		return isClear && (isClose || overlap(dotOf(change), dotOf(least)))
	})
}

// finding says which design is best, and by how much. It is "" if none is known to differ from the first.
func (s section) finding(unit timeUnit, namesService bool) string {
	if setting := s.redefinition(); setting != "" {
		return "The options cannot be ranked by the downtime of " + s.label + ", because they differ in " + inQuotes(setting) + "."
	}
	if !s.varies() {
		return ""
	}
	best := s.best()
	winner, rival := best[0], s.outcomes[0]
	change, beatsFirst := s.change(winner)
	if !beatsFirst {
		winner = s.outcomes[0]
		rival = slices.MinFunc(lists.Filter(s.outcomes, s.differs), byDowntime)
		change, _ = s.change(rival)
	}
	amount := unit.write(sizeOf(change))
	if share := math.Abs(change.Value) / rival.downtime.Value; share >= 0.01 && share < 0.995 {
		amount += " (" + summary.WholePercent(share) + ")"
	}
	rank := "is the most available"
	switch {
	case len(s.outcomes) == 2 && winner.status == model.Fail && rival.status != model.Fail:
		rank = "is more available"
	case len(s.outcomes) == 2:
		rank = "is better"
	case len(best) == 2:
		other := best[0]
		if other.design == winner.design {
			other = best[1]
		}
		rank = "ties with " + inQuotes(other.design) + " as the most available"
	case len(best) > 2:
		rank = "is among the most available"
	}
	if namesService {
		rank += " for " + s.label
	}
	text := fmt.Sprintf("%s %s, with %s less downtime per year than %s", inQuotes(winner.design), rank, amount, inQuotes(rival.design))
	switch winner.status {
	case "":
		return text + "."
	case model.Pass:
		return text + ", and meets the " + winner.goal + "."
	}
	return text + ", but " + summary.StatusVerb(winner.status) + " the " + winner.goal + "."
}

// tieFinding returns the finding on a service that does not vary.
func (s section) tieFinding() string {
	first := s.outcomes[0]
	if len(s.outcomes) == 1 {
		return "With " + inQuotes(first.design) + ", " + s.label + " " + first.available() + "."
	}
	return "No option makes a measurable difference to the total downtime of " + s.label + "."
}

// withSections returns g with at most n rows. It leaves out whole services, and then the worst designs of the first.
func withSections(g chart.Table, sections []section, n int) *chart.Table {
	unit := unitOf(sections...)
	longest := 0.0
	for i, s := range sections {
		if i > 0 && len(g.Rows)+1+len(s.outcomes) > n {
			g.Caption = g.WithNote("Not shown: " + labelsOf(sections[i:]) + ".")
			break
		}
		if len(sections) > 1 {
			g.Rows = append(g.Rows, chart.Row{Name: s.label, Heading: true})
		}
		rows := s.rows(unit)
		if room := max(1, n-len(g.Rows)); room < len(rows) {
			slices.SortStableFunc(rows[1:], func(a, b chart.Row) int { return cmp.Compare(a.Bars[0].To, b.Bars[0].To) })
			g.Caption = g.WithNote(notShown(len(rows)-room, "option") + ".")
			rows = rows[:room]
		}
		g.Rows = append(g.Rows, rows...)
		longest = max(longest, s.longest())
	}
	for i, r := range g.Rows {
		if r.Limit > farLimit*longest {
			g.Rows[i].Limit = 0
		}
	}
	return &g
}

// rows returns a row for each design. The best is bold, if there is only one.
func (s section) rows(unit timeUnit) []chart.Row {
	best := s.best()
	var rows []chart.Row
	for _, o := range s.outcomes {
		bar := chart.Bar{To: o.downtime.Value}
		if o.status == model.Fail {
			bar.Tone = chart.Alarming
		}
		available := quantity.InProse(o.availability())
		rows = append(rows, chart.Row{
			Name:   o.design,
			Bars:   []chart.Bar{bar},
			Limit:  o.slo.budget().Value,
			Texts:  []string{unit.write(o.downtime), s.changeText(o, unit), o.nines(), available, o.verdict()},
			Missed: o.status == model.Fail,
			Bold:   len(best) == 1 && len(s.outcomes) > 1 && o.design == best[0].design && s.redefinition() == "",
		})
	}
	return rows
}
