package present

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/diagram"
	"nines/cmd/internal/output/graph"
)

// productOfBlocks multiplies the availabilities that the blocks of g show.
func productOfBlocks(g *graph.Graph) float64 {
	product := 1.0
	for _, n := range g.Nodes {
		if len(n.Lines) > 0 && strings.HasSuffix(n.Lines[0], " %") {
			product *= numberIn(strings.Fields(n.Lines[0])[0]) / 100
		}
	}
	return product
}

// The region, a and b are each up 90 % of the time, so s is up 72.9 % of it, wherever a and b are.
func TestBlocksInSeriesMultiply(t *testing.T) {
	const want, own = 0.729, " { availability 90% repair 1h }\n"
	for _, c := range []struct {
		a, b, s    string
		isComplete bool // every cause has a block with a value
	}{
		{a: "component a", b: "component b", s: "s in region", isComplete: true},
		{a: "component a in region", b: "component b", s: "s in region", isComplete: true},
		{a: "component a in region", b: "component b in region", s: "s in region", isComplete: true},
		{a: "service a in region", b: "component b", s: "s", isComplete: true},
		{a: "component a in region", b: "component b", s: "s", isComplete: true},
		{a: "component a in region", b: "component b in region", s: "s"},
		{a: "service a in region", b: "service b in region", s: "s"},
		{a: "service a in region", b: "component b", s: "s in region"},
	} {
		p := newPlotted(t, "model \"Series\"\ndomain region"+own+c.a+own+c.b+own+"service "+c.s+" { needs a, b }", "s")
		g, _ := p.diagram(t.Context(), BlocksView)
		if got := productOfBlocks(g); got < want-1e-9 || c.isComplete && math.Abs(got-want) > 1e-9 {
			t.Errorf("%+v: the blocks multiply to %g", c, got)
		}
	}
}

// Each replica has a zone to itself, so its block includes that zone.
func TestParallelBlocksIncludeTheirDomains(t *testing.T) {
	p := newPlotted(t, `model "Parallel"
		domain zone[2] { availability 90% repair 1h }
		component db { availability 90% repair 1h }
		service s { runs db x 2 in zone }`, "s")
	g, _ := p.diagram(t.Context(), BlocksView)
	for _, id := range []string{"s.db[1]", "s.db[2]"} {
		p.contains(p.box(g, id).Lines[0], "81 %")
	}
	if strings.Contains(g.Note, "zone") {
		t.Errorf("got the note %q", g.Note)
	}
}

// A service loses its value if one of its causes has a block in series.
func TestBlockOfCauseTakesValue(t *testing.T) {
	const parts = `model "Series"
		domain east { availability 99% repair 1h }
		component pg in east { availability 99.9% repair 1h }
		service spare { fails every 10d repair 1h }
		standby site { main, spare  switch 1m }
		`
	for _, text := range []string{
		"service main in east { fails every 10d repair 1h }\nservice s { needs site, pg }",
		"service main { deploys 5/w bad 10% detect 4m rollback 6m }\nservice s { needs site }",
	} {
		p := newPlotted(t, parts+text, "s")
		g, _ := p.diagram(t.Context(), BlocksView)
		hasValue := func(id string) bool {
			return slices.ContainsFunc(p.box(g, id).Lines, func(line string) bool { return strings.HasSuffix(line, " %") })
		}
		if hasValue("main") || !hasValue("spare") {
			t.Errorf("%s\nmain has %q, and spare has %q", text, p.box(g, "main").Lines, p.box(g, "spare").Lines)
		}
	}
}

const twoRegions = `domain east, west { fails every 1y repair 4h }
	component app, pg { fails every 40d repair 20m }
	service main in east { runs app x 2 }
	service spare in west { runs app x 2 }
	standby site { main, spare  switch 20m }
	standby ledger { pg x 2 in (east, west)  switch 5m }
	service shop { needs site, ledger }`

// The picture has one box for each place of a service or group, and only the text formats have causes.
func TestDomainsShowOnlyPlaces(t *testing.T) {
	p := newPlotted(t, `model "Places"
		domain east, west { fails every 1y repair 4h }
		component app, pg { fails every 40d repair 20m }
		standby ledger { pg x 2 in (east, west)  switch 5m }
		service shop in east { runs app x 2  needs ledger }`, "shop")
	g, caption := p.diagram(t.Context(), DomainsView)
	var places []string
	for _, n := range g.Nodes {
		if n.Share > 0 || n.Marked || strings.Contains(fmt.Sprint(n.Lines, g.Note, caption.Finding), "downtime") {
			t.Errorf("%+v has a share: %+v", n, caption)
		}
		if n.Kind != graph.Domain {
			places = append(places, n.Name+" in "+g.Nodes[n.Parent].Name)
		}
	}
	slices.Sort(places)
	if want := []string{"ledger in east", "ledger in west", "shop in east"}; !slices.Equal(places, want) {
		t.Errorf("got %q, want %q", places, want)
	}
	for _, format := range diagram.TextFormats {
		p.contains(format.Text(g, ""), "across failure domains", "not in any failure domain")
	}
}

func TestMeanFailoverIsNoMinimum(t *testing.T) {
	_, caption := newPlotted(t, twoRegions, "shop").diagram(t.Context(), DependsView, "east")
	if want := "Losing east interrupts shop for about 20 min"; caption.Head != want {
		t.Errorf("got %q, want %q", caption.Head, want)
	}
}

func TestCacheIsNoPool(t *testing.T) {
	p := newPlotted(t, `model "Cache"
		component redis, pg { fails every 30d repair 5m }
		pool db { pg x 2 }
		cache hot { redis x 2  hit 80% before db }
		service s { needs db via hot }`, "s")
	g, _ := p.diagram(t.Context(), DependsView)
	p.contains(fmt.Sprint(p.box(g, "hot").Lines), "cache, redis × 2")
	p.contains(fmt.Sprint(p.box(g, "db").Lines), "pool, pg × 2")
}

// A chart and a blast radius name every miss, even if its text looks like one of our sentences.
func TestFootnoteListsEveryMiss(t *testing.T) {
	text := `component a, b { availability 90% repair 1h }
		service s "Misses: all" { needs a, b }`
	var missed []string
	for percent := 91; percent < 98; percent++ {
		missed = append(missed, fmt.Sprintf("s.availability >= %d%%", percent))
		text += "\nrequire " + missed[len(missed)-1]
	}
	p := newPlotted(t, text, "s")
	p.contains(p.draw(causesKind).(*chart.Table).Alert, missed...)
	a := &analyze.Analyzer{Model: p.model, Options: p.opts.Options}
	_, caption, err := Graph(t.Context(), a, GraphOptions{Down: []string{"a"}, NamesMisses: true})
	if err != nil {
		t.Fatal(err)
	}
	p.contains(caption.Alert, append(missed, "As designed, the model misses ")...)
}

// However a component is replicated, it keeps one segment, and so does the component beside it.
func TestComparisonMatchesComponents(t *testing.T) {
	design := func(kind, sensors string) plotted {
		s := "service s { needs 3 of wheel x 4, " + sensors + " }"
		if kind == "system" {
			s = "system s = series(3 of wheel x 4, " + sensors + ")"
		}
		return newPlotted(t, "component wheel, sensor { availability 90% repair 1h }\n"+s, "s")
	}
	for _, kind := range []string{"service", "system"} {
		for _, sensors := range []string{"1 of sensor x 2", "2 of sensor x 3"} {
			g := design(kind, "sensor").comparedWith(design(kind, sensors))
			i := slices.IndexFunc(g.Series, func(s chart.Series) bool { return s.Name == "sensor" })
			if len(g.Series) != 2 || i < 0 || !strings.Contains(g.Series[1-i].Name, "wheel") {
				t.Fatalf("%s with %s has the segments %+v", kind, sensors, g.Series)
			}
			if before, after := g.Bars[0].Segments[i].Amount, g.Bars[1].Segments[i].Amount; after <= 0 || after >= before {
				t.Errorf("%s with %s: the sensors go from %g to %g", kind, sensors, before, after)
			}
		}
	}
}
