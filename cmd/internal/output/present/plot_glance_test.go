package present

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
	"nines/model/modeltest"
)

func (p plotted) contains(text string, parts ...string) {
	p.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			p.Errorf("%q lacks %q", text, part)
		}
	}
}

const probe = `mission 1y
	param life = 10y (5y to 20y)
	component a { fails every life no repair  costs 5/mo }
	component b { fails every 50y no repair }
	system s = a and b
	`

// The ends of a range are those of the formulas for two components in series.
func TestRangesOfMission(t *testing.T) {
	const year = 365.25 * 86400
	for requirement, want := range map[string][2]float64{
		"s.reliability >= 90%": {-math.Expm1(-1.0/20 - 1.0/50), -math.Expm1(-1.0/5 - 1.0/50)},
		"s.mttf >= 9y":         {year / (1.0/5 + 1.0/50), year / (1.0/20 + 1.0/50)},
	} {
		p := newPlotted(t, probe+"require "+requirement, "s")
		g := p.draw("ranges").(*chart.Table)
		row := g.Rows[0]
		if math.Abs(row.Dot.Low/want[0]-1) > 1e-3 || math.Abs(row.Dot.High/want[1]-1) > 1e-3 {
			t.Errorf("%s: got %+v, want %v", requirement, row.Dot, want)
		}
		if row.Limit <= row.Dot.Low || row.Limit >= row.Dot.High {
			t.Errorf("%s: the limit is at %g", requirement, row.Limit)
		}
		p.contains(g.Finding, "the uncertain inputs decide")
	}
}

func TestMissionHasNoLongRun(t *testing.T) {
	p := newPlotted(t, probe, "s")
	for _, kind := range []string{ninesKind, downtimeKind} {
		p.contains(p.draw(kind).(*chart.Curves).Below, "no long-run value")
	}
	if g := p.draw(costKind).(*chart.Table); slices.Contains(g.Columns, "nines") {
		t.Errorf("the columns are %q", g.Columns)
	}
	p.contains(p.draw(causesKind).(*chart.Table).Finding, "at a chance of", "% of failures)")
}

const pair = `component a, b { fails every 90d repair 1h  costs 10/mo }
	standby g { a, b  switch fixed(5m)  succeeds 90% else fixed(1h)  lag 2m }
	service s { needs g }
	slo s 99%
	require s survives a within 10m
	require g.rpo <= 1m
	require s.cost <= 30/mo`

func TestBlastRadiusListsAllMisses(t *testing.T) {
	p := newPlotted(t, pair)
	for t, down := range modeltest.Rows(t, 1, []string{"a", "b"}) {
		a := &analyze.Analyzer{Model: p.model, Options: p.opts.Options}
		_, k, err := Graph(t.Context(), a, GraphOptions{Down: []string{down}, NamesMisses: true})
		if err != nil {
			t.Fatal(err)
		}
		p.contains(k.Alert, "survives a within 10m", "g.rpo <= 1m")
		if down == "a" { // The miss is about the pictured failure.
			p.contains(k.Alert, "of simulated failures recover in time, but 95 % must.")
		}
		p.contains(k.Head, "if the failover works")
	}
}

func TestMetLimitLooksMet(t *testing.T) {
	p := newPlotted(t, pair)
	g := p.draw(ninesKind).(*chart.Table)
	if slices.ContainsFunc(g.Rows, func(r chart.Row) bool { return r.Missed }) {
		t.Errorf("a row is red: %+v", g.Rows)
	}
	p.contains(fmt.Sprint(g.Rows), "meets 99 %")
	p.contains(p.draw(costKind).(*chart.Table).Limit, "(30): met")
}

// No box with a color has a smaller share than one without.
func TestColorsFollowPrintedShares(t *testing.T) {
	p := newPlotted(t, `mission 3y
		component a { fails every 80y no repair }
		component b { fails every 45y no repair }
		component c { fails every 11y no repair }
		component d { fails every 15y no repair }
		component e { fails every 25y no repair }
		system s = series(a, b, 1 of c x 2, 1 of d x 2, 2 of e x 3)`, "s")
	g, _ := p.diagram(t.Context(), BlocksView)
	for _, marked := range g.Nodes {
		isLarger := func(n graph.Node) bool { return !n.Marked && n.Share > marked.Share }
		if marked.Marked && slices.ContainsFunc(g.Nodes, isLarger) {
			t.Errorf("%s has a color with a share of %g", marked.Name, marked.Share)
		}
	}
	if !g.HasMarks() {
		t.Error("no box has a color")
	}
}

const regions = `param wait = 3m
	param delay = 2m
	component pg { fails every 150d repair 45m }
	domain region[2] {
		fails every 2y repair 5h
		component gw { availability 99.99% repair 15m }
		standby db "Database" { pg x 2  detect 20s  switch 40s }
		service api { needs gw, db }
	}
	standby site { region.api  detect wait  switch 15m  lag delay  returns }
	service s { needs site }
	require site.rpo <= 1m
	slo s 99%`

// All bars have a segment for the failover, and the tie goes to the option with fewer misses.
func TestComparisonIsEven(t *testing.T) {
	p := newPlotted(t, regions)
	var models []*compiled.Model
	for _, set := range []map[string]string{{"wait": "10s"}, nil, {"delay": "20s"}} {
		models = append(models, p.model.Compile(t.Context(), compiled.Variant{Set: set}))
	}
	p.opts.Kind = causesKind
	picture, err := Plot(t.Context(), models, []string{"hasty", "calm", "tight"}, p.opts)
	if err != nil {
		t.Fatal(err)
	}
	g := picture.(*chart.Stacks)
	failover := slices.IndexFunc(g.Series, func(s chart.Series) bool { return strings.HasPrefix(s.Name, "site (failover time") })
	for _, bar := range g.Bars {
		if failover < 0 || bar.Segments[failover].Amount == 0 {
			t.Fatalf("the series are %+v, and a bar is %+v", g.Series, bar)
		}
		p.contains(fmt.Sprint(bar.Heading), " of 2 requirements")
	}
	if !strings.HasPrefix(g.Finding, "“tight” ties with “calm”") {
		t.Errorf("the finding is %q", g.Finding)
	}
}
