package plots

import (
	"cmp"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A serviceRow is a service, or several copies with the same results.
type serviceRow struct {
	outcome
	label  string
	isMain bool // it is among the services of the story
}

// Nines returns a dot plot of the availability of every service of d. The main services come first, and the least
// available first among them. Some availability must be known.
func Nines(d Design) *chart.Table {
	rows := serviceRows(d)
	g := chart.Table{
		Caption: chart.Caption{
			Head:    chartTitle(d.System.Title, "availability"),
			Finding: ninesFinding(rows, d.Story),
			Below:   "Steady-state (long-run average) availability.",
			Source:  longRunSource(d),
		},
		X:       &chart.Axis{Of: chart.Down, Whole: true},
		Columns: []string{"nines", "available", "down/year"},
		Tones:   missTones,
		Limit:   "SLO",
	}
	g.Caption = g.WithNote(longRunNote(d))
	if slices.ContainsFunc(rows, func(r serviceRow) bool { return r.sloStatus != "" }) {
		g.Columns = append(g.Columns, summary.SLOGoal)
	}
	g.Shorter = func(n int) *chart.Table { return withServices(g, rows, n) }
	return g.Shorter(len(rows) + 1)
}

// serviceRows returns the sorted rows of Nines. It leaves out a view such as db.read that only repeats its declaration.
func serviceRows(d Design) []serviceRow {
	all := d.outcomes()
	downOf := map[string]string{}
	for _, o := range all {
		downOf[o.target.Name] = quantity.Number(o.down.Value)
	}
	repeats := map[string]bool{}
	for _, t := range d.System.Targets {
		repeats[t.Name] = downOf[t.Name] == downOf[judge.ViewOf(d.System, t)]
	}
	main := d.Story.Services
	var sections []section
	for _, o := range all {
		if o.status != "" || !repeats[o.target.Name] {
			sections = append(sections, section{outcomes: []outcome{o}, isMain: slices.Contains(main, o.target.Name)})
		}
	}
	var rows []serviceRow
	for _, s := range labelSections(sections, namesIn(d)) {
		rows = append(rows, serviceRow{outcome: s.outcomes[0], label: s.label, isMain: s.isMain})
	}
	slices.SortStableFunc(rows, func(a, b serviceRow) int {
		return cmp.Or(trueFirst(a.isMain, b.isMain), cmp.Compare(float32(b.down.Value), float32(a.down.Value)))
	})
	return rows
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// withServices returns g with at most n rows. It keeps the services that miss a requirement, and then the first ones.
func withServices(g chart.Table, rows []serviceRow, n int) *chart.Table {
	hasHeading := func(count int) bool { return rows[0].isMain && !rows[min(count, len(rows))-1].isMain }
	if hasHeading(n) {
		n--
	}
	order := lists.Indexes(len(rows))
	if n < len(rows) {
		slices.SortStableFunc(order, func(i, j int) int {
			return trueFirst(rows[i].status == model.Fail, rows[j].status == model.Fail)
		})
		worst := 0.0
		for _, i := range order[n:] {
			worst = max(worst, rows[i].down.Value)
		}
		note := notShown(len(rows)-n, "service")
		if worst > 0 {
			note += ", at " + quantity.AtLeast(model.ProbOf(worst).Not()) + " or better"
		}
		g.Caption = g.WithNote(note + ".")
		order = slices.Sorted(slices.Values(order[:n]))
	}
	farthest := axisLimit(rows)
	hasArrows := false
	for k, i := range order {
		r := rows[i]
		if k > 0 && rows[order[k-1]].isMain && !r.isMain {
			g.Rows = append(g.Rows, chart.Row{Name: "Other services", Heading: true})
		}
		dot := dotOf(r.down)
		dot.Beyond = dot.Value < farthest || dot.Value == 0
		hasArrows = hasArrows || dot.Beyond
		available := quantity.InProse(r.availability())
		if _, most := extentOf(dot); !r.isMain && most > 0 && most < quantity.Tiny {
			available = "> " + quantity.ShortShare(model.ProbOf(quantity.TwelveNines).Not()) // without an exponent
		}
		g.Rows = append(g.Rows, chart.Row{
			Name:   r.label,
			Dot:    &dot,
			Limit:  r.slo.Allowed,
			Texts:  []string{r.nines(), available, timeText(r.downtime), r.judgedBySLO().verdict()},
			Missed: r.sloStatus == model.Fail,
		})
	}
	if hasArrows {
		g.Caption = g.WithNote("An arrow marks a value beyond the axis.")
	}
	return &g
}

// axisLimit returns the least unavailability that the axis stretches to: a whole nine beyond the main services.
func axisLimit(rows []serviceRow) float64 {
	best := math.Inf(1)
	for _, r := range rows {
		for _, down := range []float64{r.down.Value, r.slo.Allowed} {
			if r.isMain && down > 0 {
				best = min(best, down)
			}
		}
	}
	if math.IsInf(best, 1) {
		return 0
	}
	return math.Pow(10, math.Floor(math.Log10(best))-1)
}

// ninesFinding is about the lead or, among alternatives without requirements, about the first row. It leaves a miss to
// the alert.
func ninesFinding(rows []serviceRow, s summary.Story) string {
	lead := rows[max(0, slices.IndexFunc(rows, func(r serviceRow) bool { return r.target.Name == s.Lead }))]
	if s.Compares && lead.status == "" && len(rows) > 1 && rows[1].isMain {
		return rows[0].label + " " + rows[0].available() + ", the lowest of the main services."
	}
	if missed := s.Missed(); missed != nil {
		q := missed[0].Requirement
		if owner := s.ServiceOf(q); owner != lead.target.Name && s.System.Below(lead.target.Node)[s.System.Targets[q.Target].Node] {
			return lead.label + " depends on " + summary.NamesIn(s.System).Phrase(owner) + "."
		}
	}
	text := lead.label + " " + lead.available()
	if lead.status == model.Fail {
		lead.outcome = lead.judgedBySLO()
	}
	switch {
	case lead.status == "" || lead.status == model.Fail:
		return text + "."
	case lead.isAboutSLO:
		return text + ", and " + summary.StatusVerb(lead.status) + " its " + lead.slo.name() + "."
	}
	return text + ", and " + summary.StatusVerb(lead.status) + " its " + lead.goal + "."
}
