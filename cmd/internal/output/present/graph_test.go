package present

import (
	"cmp"
	"context"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/diagram"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/words/lists"
	"nines/model/modeltest"
)

// TestGraphShares checks that every view accounts for all of the downtime: the shares of the nodes, and the share that
// the caption says is not drawn.
func TestGraphShares(t *testing.T) {
	names := []string{"webshop", "multi-tier", "imported/shop", "money"}
	for t, name := range modeltest.Rows(t, 1, names) {
		file := "../../../../examples/" + name + ".nines"
		m, err := load.NewFiles(nil).Open(t.Context(), []string{file}, compiled.Variant{})
		if err != nil {
			t.Fatal(err)
		}
		a := &analyze.Analyzer{Model: m}
		a.Targets = []string{m.System.Targets[len(m.System.Targets)-1].Name}
		for _, view := range []string{DependsView, BlocksView, DomainsView} {
			g, _, err := Graph(t.Context(), a, GraphOptions{View: view})
			if err != nil {
				t.Fatal(err)
			}
			t.Run(name+" "+view, func(t *testing.T) { checkShares(t, cmp.Or(g.AsText, g), 2e-3) })
		}
	}
}

func (p plotted) diagram(ctx context.Context, view string, down ...string) (*graph.Graph, chart.Caption) {
	p.Helper()
	g, caption, err := Graph(ctx, &analyze.Analyzer{Model: p.model, Options: p.opts.Options}, GraphOptions{View: view, Down: down})
	if err != nil {
		p.Fatal(err)
	}
	checkLayouts(p.T, g)
	checkTexts(p.T, g, caption)
	return g, caption
}

// An arrow shows every condition on its dependency, however the conditions are nested.
func TestArrowsKeepConditions(t *testing.T) {
	for _, c := range []struct {
		clause   string
		relation graph.Relation
		label    string
	}{
		{"needs a else 80%", graph.SomeOf, "20 %"},
		{"needs (a or b) hits 30%", graph.SomeOf, "1 of 2, for 30 %"},
		{"needs mix(50% a, 50% b) hits 30%", graph.SomeOf, "50 % of 30 %"},
		{"needs (a and b) or c", graph.SomeOf, "1 of 2: a and b"},
		{"needs a via hot  cache hot { b hit 90% before a }", graph.Needs, "cache misses"},
		{"needs c else (a or b)", graph.Fallback, "1 of 2, fallback for c"},
		{"needs c  optional a or b", graph.Uses, "1 of 2"},
		{"needs c  optional b else a", graph.Uses, "fallback for b"},
	} {
		p := newPlotted(t, "component a, b, c { fails every 9d repair 1h }\nservice s { "+c.clause+" }", "s")
		g, _ := p.diagram(t.Context(), DependsView)
		e := g.Edges[slices.IndexFunc(g.Edges, func(e graph.Edge) bool { return g.Nodes[e.To].Name == "a" })]
		if e.Relation != c.relation || e.Label != c.label {
			t.Errorf("%s gives the arrow %+v", c.clause, e)
		}
	}
}

// A frame holds what is placed in its failure domain, and never passes for a copy of another.
func TestFramesOfPlacedServices(t *testing.T) {
	p := newPlotted(t, `domain site[3] { fails every 9y repair 1h }
		component vm, dns { fails every 9d repair 1h }
		component db in site[1] { fails every 9y repair 1h }
		service main in site[1] { needs db }
		service spare in site[2] { runs vm x 3 }
		service s { runs vm x 4 in site  needs dns, main or spare }`, "s")
	want := map[string]string{"main": "site[1]", "db": "site[1]", "spare": "site[2]"}
	g, _ := p.diagram(t.Context(), DependsView)
	checkShares(t, g, 0.01)
	if top := g.Nodes[0]; !slices.Contains(top.Lines, "in site[1..3]") {
		t.Errorf("%s has replicas in all sites, but says %q", top.Name, top.Lines)
	}
	g = g.WithCopiesClosed()
	got := map[string]string{}
	for _, n := range g.Nodes {
		if n.Parent >= 0 {
			got[n.Name] = g.Nodes[n.Parent].Name
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got the frames %v, want %v", got, want)
	}
}

// A picture of a requested size closes a frame that repeats another only if it lacks the room for both.
func TestCopiesStayOpenWithRoom(t *testing.T) {
	p := newPlotted(t, `domain region[2] {
			fails every 9y repair 1h
			component db, queue { fails every 9d repair 1h }
			service app { needs db, queue }
		}
		standby regions { region[1].app, region[2].app  switch 5m }
		service s { needs regions }`, "s")
	picture, err := diagram.New(p.diagram(t.Context(), DependsView))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		width, height float64
		isClosed      bool
	}{
		{width: 1280, height: 720},
		{width: 400, height: 400, isClosed: true},
	} {
		var svg strings.Builder
		options := chart.Options{Format: "svg", Theme: chart.ThemeOf("light"), Width: c.width, Height: c.height}
		if err := chart.Write(&svg, picture, options); err != nil {
			t.Fatal(err)
		}
		if isClosed := strings.Contains(svg.String(), "same services"); isClosed != c.isClosed {
			t.Errorf("at %g x %g, a region is closed: got %v, want %v", c.width, c.height, isClosed, c.isClosed)
		}
	}
}

// The noise of a simulation does not set equal replicas apart, and no box repeats a line.
func TestSimulatedDiagrams(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	p := newPlotted(t, `component pump, fan { fails every 20d repair 1d }
		crew ops x 1 { repairs pump, fan }
		service s { needs 2 of pump x 3, 5 of fan x 6 }`, "s")
	g, _ := p.diagram(answer.WithoutSolver(t.Context()), BlocksView)
	checkShares(t, g, 0.01)
	var shares []float64
	for _, n := range g.Nodes {
		if strings.Contains(n.Name, "pump") {
			shares = append(shares, n.Share)
		}
		if len(lists.Unique(n.Lines)) < len(n.Lines) {
			t.Errorf("%s has the lines %q", n.Name, n.Lines)
		}
	}
	if len(shares) != 3 || slices.Max(shares)-slices.Min(shares) > 1e-12 {
		t.Errorf("three equal pumps have the shares %v", shares)
	}
}

func TestCaptionOfFailure(t *testing.T) {
	p := newPlotted(t, `component eu "Europe" { fails every 90d repair 1h }
		component us { fails every 90d repair 1h }
		service edge { needs 1 of (eu, us) detect 1m switch 2m }
		service a { needs edge }
		service b { needs edge }`, "a", "b")
	_, caption := p.diagram(t.Context(), DependsView, "eu")
	const want = "Each of a and b loses 50 % of requests until requests have moved elsewhere"
	if !strings.HasPrefix(caption.Below, want) {
		t.Errorf("got %q, want %q", caption.Below, want)
	}
}

// Equal regions share a block, unless one has failed or appears elsewhere too. Replicas are numbered.
func TestNamesOfBlocks(t *testing.T) {
	for _, c := range []struct{ clause, down, want string }{
		{"needs 2 of region.shop", "", "Shop × 3"},
		{"needs mix(region.shop)", "", "Shop × 3"},
		{"needs 2 of region.shop", "region[1]", "Shop, Shop × 2"},
		{"needs 2 of region.shop, region[3].shop or pod", "", "Shop × 2, Shop *, Shop *, Pod"},
		{"runs pod x 2", "", "Pod 1, Pod 2"},
	} {
		p := newPlotted(t, `domain region[3] { fails every 9y repair 1h  service shop "Shop" { fails every 9d repair 1h } }
			component pod "Pod" { fails every 90d repair 1h }
			service s { `+c.clause+" }", "s")
		g, _ := p.diagram(t.Context(), BlocksView, strings.Fields(c.down)...)
		var names []string
		for _, n := range g.Nodes {
			if n.Kind != graph.Junction {
				names = append(names, n.Name)
			}
		}
		if got := strings.Join(names, ", "); got != c.want {
			t.Errorf("%s gives the blocks %s, want %s", c.clause, got, c.want)
		}
		if c.down == "" {
			checkShares(t, g, 0.01)
		}
	}
}

func checkShares(t *testing.T, g *graph.Graph, tolerance float64) {
	sum := 0.0
	for _, n := range g.Nodes {
		sum += n.Share
	}
	for _, hidden := range regexp.MustCompile(`([\d.]+) % of downtime\)`).FindAllStringSubmatch(g.Note, -1) {
		share, _ := strconv.ParseFloat(hidden[1], 64)
		sum += share / 100
		// The caption is rounded, so it may be off by half of its last digit.
		_, decimals, _ := strings.Cut(hidden[1], ".")
		tolerance += 0.5 * math.Pow10(-len(decimals)) / 100
	}
	if math.Abs(sum-1) > tolerance {
		t.Errorf("%g of the downtime is accounted for: %s", sum, g.Note)
	}
}

func TestImpactsOnTopServices(t *testing.T) {
	a := analyzerOf(t, repairedShop+"service site { needs shop }\nservice mail { needs db }\nsystem all = db")
	verdicts, err := impactsOn(t.Context(), a, []string{"site"}, true /* withOthers */, []int{0})
	var names []string
	for _, v := range verdicts {
		names = append(names, a.System.Targets[v.Requirement.Target].Name)
	}
	if !slices.Equal(names, []string{"site", "mail"}) {
		t.Errorf("got %q and %v, want site and mail", names, err)
	}
}

func TestOnlyUnsureFailoverIsCondition(t *testing.T) {
	a := analyzerOf(t, `component pg { fails every 30d repair 1h }
standby sure { pg x 2 switch 1m }  standby unsure { pg x 2 switch 1m succeeds 90% }
service shop { needs sure }  service mail { needs unsure }`)
	for service, standby := range map[string]string{"shop": "sure", "mail": "unsure"} {
		v, err := a.ImpactWithFailover(t.Context(), service, namedParts(a.System, []string{standby + ".pg[1]"}))
		if err != nil {
			t.Fatal(err)
		}
		if _, after := consequence(a.System, v, graph.Blame{}); strings.HasSuffix(after, "if the failover works") != (standby == "unsure") {
			t.Errorf("%s: got %q", standby, after)
		}
	}
}
