package present

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
	"nines/model/modeltest"
)

func TestLimitsOfRanges(t *testing.T) {
	cases := []struct{ requirements, want string }{
		{"require job.mttf >= 12d  require job.mttf >= 30d", "misses the requirement throughout"},
		{"require job.mttf >= 2d  require job.mttf >= 12d", "decide whether"},
		{"require job.mttf >= l * 1.5", ""},
		{"require job.mttf >= 2d  require job.mttf >= 30d", "misses the requirement throughout"},
		{"require job.availability >= goal", ""},
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		requirements := strings.ReplaceAll(c.requirements, "  ", "\n")
		g := newPlotted(t, `param l = 10d (5d to 20d)
			param goal = 99.99% (99.9% to 99.999%)
			component net { fails every l repair 1m }
			service job { needs net }
			`+requirements).draw("ranges").(*chart.Table)
		hasVerdict := strings.Contains(g.Finding, "requirement") || strings.Contains(g.Finding, "SLO")
		if !strings.Contains(g.Finding, c.want) || hasVerdict != (c.want != "") || (g.Rows[0].Limit > 0) != hasVerdict {
			t.Errorf("%s: %q with a line at %g", requirements, g.Finding, g.Rows[0].Limit)
		}
	}
}

// The chance of failing within an hour is an hour divided by the lifetime.
func TestRangeOfTinyComplement(t *testing.T) {
	g := newPlotted(t, `mission 1h
		param l = 1e12y (1e11y to 1e13y)
		component a { fails every l }
		system s = a
		require s.reliability >= 99%`).draw("ranges").(*chart.Table)
	if d := g.Rows[0].Dot; math.Abs(d.Low*8766e13-1) > 0.01 || math.Abs(d.High*8766e11-1) > 0.01 {
		t.Errorf("got %+v", d)
	}
}

func TestPicturesOfMissedMission(t *testing.T) {
	p := newPlotted(t, `mission 1y
		component a { fails every 2y }
		system s = a
		require s.reliability >= 70%`)
	g := p.draw(firstOutageKind).(*chart.Distribution)
	p.contains(g.Alert, "60.7 % over 1 y")
	p.contains(fmt.Sprint(g.Marks), "70 % required at 1 y")

	p.opts.HasWindow = true
	p.contains(p.draw(downtimeKind).(*chart.Curves).Below, "--window 30d has no effect")

	for _, savesMemory := range []bool{false, true} {
		a := &analyze.Analyzer{Model: p.model, Options: p.opts.Options}
		_, k, err := Graph(t.Context(), a, GraphOptions{Down: []string{"a"}, NamesMisses: true, SavesMemory: savesMemory})
		isChecked := strings.HasPrefix(k.Alert, "As designed, ")
		if err != nil || isChecked == savesMemory || strings.Contains(k.Below, "could not be checked") == isChecked {
			t.Errorf("saving memory %t: %+v, %v", savesMemory, k, err)
		}
	}
}

// A spare that waits does not get the value that it would have if it ran all the time.
func TestIdleSpareHasNoValue(t *testing.T) {
	for spare, hasValue := range map[string]bool{
		"fails every 800h while running repair 1d }\nstandby s { grid, spare hot }": false,
		"fails every 800h repair 1d }\nstandby s { grid, spare cold }":              false,
		"fails every 800h repair 1d }\nstandby s { grid, spare hot }":               true,
	} {
		text := "component grid { fails every 200d repair 3h }\ncomponent spare { " + spare + "\nrequire s.reliability(1y) >= 99.9%"
		g, _ := newPlotted(t, text, "s").diagram(t.Context(), BlocksView)
		for _, n := range g.Nodes {
			showsValue := len(n.Lines) > 0 && strings.HasSuffix(n.Lines[0], " %")
			if n.Name == "spare" && showsValue != hasValue || n.Name == "grid" && !showsValue {
				t.Errorf("%s\n%s has %q", text, n.Name, n.Lines)
			}
		}
	}
}

// The value of a component leaves out its failure domains, except in the only block that depends on them: 0.9³.
func TestOwnValueOfBox(t *testing.T) {
	p := newPlotted(t, `domain region { availability 90% repair 1h  domain zone { availability 90% repair 1h } }
		component a in region.zone { availability 90% repair 1h }
		component b { availability 90% repair 1h }
		service s { needs a or b }`, "s")
	for view, want := range map[string]float64{DependsView: 90, BlocksView: 72.9, DomainsView: 90} {
		g, _ := p.diagram(t.Context(), view)
		i := slices.IndexFunc(g.Nodes, func(n graph.Node) bool { return n.Name == "a" })
		if i < 0 || numberIn(strings.Fields(g.Nodes[i].Lines[0])[0]) != want {
			t.Errorf("%s: %+v", view, g.Nodes)
		}
	}
}

func TestCoveredLossIsNotBlamed(t *testing.T) {
	p := newPlotted(t, `component a, b, c { fails every 1y repair 1h }
		service s { needs a  needs b or c }`, "s")
	g, _ := p.diagram(t.Context(), DependsView, "a", "b")
	for _, e := range g.Edges {
		if to := g.Nodes[e.To].ID; e.Covered != (to != "a") {
			t.Errorf("the edge to %s is %+v", to, e)
		}
	}
}

func TestBoxesOfFailover(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	p := newPlotted(t, `component pod { fails every 20d repair 2m }
		component pg { fails every 50d repair 1h }
		domain region[2] {
			domain zone[3] { fails every 9y repair 2h }
			component locks in zone[1] { fails every 90d repair 1h }
			standby db { pg x 2 in zone  switch 40s }
			service api { runs 3 of pod x 6 in zone  needs db, locks }
		}
		standby site "Region failover" { region.api  detect 3m  switch 15m  returns }
		service s { needs site }`, "s")
	g, _ := p.diagram(t.Context(), DependsView, "region[1].zone[1]")
	p.contains(fmt.Sprint(p.box(g, "region[1].api").Lines), "4 of 6 left", "because of locks")
	if got := g.Blames[0].Failovers; !slices.Equal(got, []string{"site"}) {
		t.Errorf("s waits for %q, but it leaves the database of the first region", got)
	}
	if slices.ContainsFunc(g.Edges, func(e graph.Edge) bool { return e.Label == "standby" }) {
		t.Errorf("the active region is a standby: %+v", g.Edges)
	}
	g, _ = p.diagram(t.Context(), BlocksView)
	p.contains(fmt.Sprint(p.box(g, "site itself").Lines), "largest cause: ")
	for _, id := range []string{"region[1].db", "region[2].db"} { // Their replicas cause too little to get blocks.
		p.contains(fmt.Sprint(p.box(g, id).Lines), "standby, pg × 2")
	}
	g, _ = p.diagram(t.Context(), DomainsView)
	p.contains(fmt.Sprint(p.box(g.AsText, "cause site").Lines), "across failure domains", "largest cause: ")
	p.contains(fmt.Sprint(p.draw(causesKind).(*chart.Table).Rows), "Region failover (largest cause: ")
}
