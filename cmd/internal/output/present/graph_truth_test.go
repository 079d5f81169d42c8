package present

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/graph"
	"nines/model/modeltest"
)

func (p plotted) box(g *graph.Graph, id string) graph.Node {
	p.Helper()
	i := slices.IndexFunc(g.Nodes, func(n graph.Node) bool { return n.ID == id })
	if i < 0 {
		p.Fatalf("there is no box %q in %+v", id, g.Nodes)
	}
	return g.Nodes[i]
}

// A box names a zone exactly if too few of its replicas are elsewhere, and no arrow leads to the zone.
func TestVictimsOfZone(t *testing.T) {
	for pods := 2; pods <= 4; pods++ {
		for needed := 1; needed < pods; needed++ {
			p := newPlotted(t, fmt.Sprintf(`domain zone[2] { fails every 1y repair 9h }
				component pod { fails every 90d repair 1m }
				component db in zone[1] { fails every 90d repair 1m }
				service s { runs %d of pod x %d in zone  needs db }`, needed, pods), "s")
			for _, down := range [][]string{nil, {"zone[1]"}} {
				g, _ := p.diagram(t.Context(), DependsView, down...)
				namesZone := strings.Contains(fmt.Sprint(p.box(g, "s").Lines), "zone[1")
				if namesZone != (pods/2 < needed) || !slices.Contains(p.box(g, "db").Lines, "in zone[1]") || len(g.Edges) != 1 {
					t.Errorf("%d of %d pods, down %v: %+v", needed, pods, down, g)
				}
			}
		}
	}
}

func TestTitleOfBlastRadius(t *testing.T) {
	for clause, want := range map[string]string{
		"needs a, b":                                         "stops s, because of a",
		"needs a hits 11%, b":                                "fails 11 % of the requests to s, because of a",
		"needs b  needs a tolerates 2h":                      "stops s after 2 h, because of a",
		"needs a hits 10%, b  needs a tolerates 2h":          "stops s after 2 h, because of a",
		"needs b  optional a  errors 1%  up at 90%":          "leaves s up",
		"needs g standby g { a, b succeeds 50% }":            "leaves s up if the failover works",
		"optional g needs b standby g { a, b succeeds 50% }": "leaves s up",
		"needs a or b":                                       "leaves s up",
		"needs b  optional a":                                "leaves s up",
		"needs g standby g { a, b switch fixed(5m) }":        "interrupts s for about 5 min",
	} {
		p := newPlotted(t, `domain z { fails every 1y repair 9h }
			component a in z { fails every 9d repair 1h }
			component b { fails every 9d repair 1h }
			service s { `+clause+" }", "s")
		if _, caption := p.diagram(t.Context(), DependsView, "z"); caption.Head != "Losing z "+want {
			t.Errorf("%s gives the title %q", clause, caption.Head)
		}
	}
}

// A service that keeps failing some requests also reports the failover during which it fails all.
func TestFailoverBeforePartialLoss(t *testing.T) {
	p := newPlotted(t, `domain z { fails every 1y repair 9h }
		component a, archive in z { fails every 9d repair 1h }
		component b { fails every 9d repair 1h }
		standby g { a, b switch fixed(5m) }
		service s { needs g  needs archive hits 10% }`, "s")
	const want = "s is down until g fails over (about 5 min), and then 10 % of requests fail"
	if _, caption := p.diagram(t.Context(), DependsView, "z"); !strings.HasPrefix(caption.Below, want) {
		t.Errorf("got %q, want %q", caption.Below, want)
	}
}

// hasPathWithout reports whether a block diagram has a path from end to end that avoids the lost blocks.
func hasPathWithout(g *graph.Graph, isLost func(graph.Node) bool) bool {
	reached := map[int]bool{0: true}
	for _, e := range g.Edges { // They are in order from left to right.
		reached[e.To] = reached[e.To] || reached[e.From] && !isLost(g.Nodes[e.To])
	}
	return reached[len(g.Nodes)-1]
}

// A block can be bypassed exactly if the redundancy around it covers it.
func TestBranchesCoverTheirBlocks(t *testing.T) {
	for entry, coversDeploys := range map[string]bool{"system g = east or west": true, "standby g { east, west }": false} {
		p := newPlotted(t, `model "Regions"
			component a, b, shared { fails every 90d repair 1h }
			service east { needs a, shared  deploys 1/d bad 5% detect 5m rollback 9m }
			service west { needs b, shared }
			service s { needs g }
			`+entry, "s")
		g, _ := p.diagram(t.Context(), BlocksView)
		checkShares(t, g, 0.01)
		for id, isCovered := range map[string]bool{"a": true, "b": true, "shared": false} {
			p.box(g, id)
			if hasPathWithout(g, func(n graph.Node) bool { return n.ID == id }) != isCovered {
				t.Errorf("%s: %s is in the wrong place", entry, id)
			}
		}
		if hasPathWithout(g, func(n graph.Node) bool { return slices.Contains(n.Lines, "bad deploys") }) != coversDeploys {
			t.Errorf("%s: the bad deploys are in the wrong place", entry)
		}
	}
}

// With members that are up 90 % of the time, one of two is up 99 % of it, and two of three 97.2 %.
func TestAvailabilityOfGroups(t *testing.T) {
	p := newPlotted(t, `component m { availability 90% repair 1h }
		standby pair { m x 2 hot }
		quorum trio { m x 3 }
		service s { needs pair, trio }`, "s")
	g, _ := p.diagram(t.Context(), DependsView)
	for id, want := range map[string]float64{"pair": 99, "trio": 97.2} {
		if line := p.box(g, id).Lines[0]; numberIn(strings.Fields(line)[0]) != want {
			t.Errorf("%s shows %q, want %g %%", id, line, want)
		}
	}
}

// A dependency of all branches has one block, which no path avoids, on whatever terms they need it.
func TestSharedDependencyIsInSeries(t *testing.T) {
	clauses := map[string]string{
		"shared":                               "",
		"shared hits 20%":                      "for 20 % of requests",
		"shared hits 20%, shared tolerates 2h": "for 20 % of requests",
		"shared retry 2":                       "2 retries",
		"shared tolerates 5m":                  "outage tolerated for 5 min",
		"proxy tolerates 9m":                   "outage tolerated for 9 min",
		"(c and shared) or (d and shared)":     "",
	}
	for east, term := range clauses {
		if east != "shared" && east != "shared hits 20%" && !modeltest.Long() {
			continue
		}
		for t, west := range modeltest.Rows(t, 1, []string{east, "shared", "c"}) {
			gate := "system g = east or west"
			if west == "shared" {
				gate = "standby g { east, west }"
			}
			p := newPlotted(t, fmt.Sprintf(`model "Regions"
				component a, b, c, d { fails every 90d repair 1h }
				component shared { fails every 90d repair 1h  errors 0.01%% }
				service proxy { needs shared }
				service east { needs a  needs %s }
				service west { needs b  needs %s }
				service s { needs g }
				%s`, east, west, gate), "s")
			g, _, err := Graph(t.Context(), &analyze.Analyzer{Model: p.model, Options: p.opts.Options}, GraphOptions{View: BlocksView})
			if err != nil {
				t.Fatal(err)
			}
			checkShares(t, g, 0.01)
			isCovered := hasPathWithout(g, func(n graph.Node) bool { return n.ID == "shared" })
			box := p.box(g, "shared")
			if isCovered != (west == "c") || !isCovered && box.Name != "shared" || !strings.Contains(fmt.Sprint(box.Lines), term) {
				t.Errorf("%s beside %s: covered is %t for %s %q", east, west, isCovered, box.Name, box.Lines)
			}
		}
	}
}

// Copies in separate boxes compete by their total with a box that sums up copies.
func TestCopiesAreMarkedByTheirTotal(t *testing.T) {
	p := newPlotted(t, `model "Tickets"
		component cdn "CDN" { availability 99.995% repair 15m }
		component pod { fails every 20d repair 3m }
		component pg { fails every 150d repair 50m }
		domain region[2] {
			fails every 2y repair 5h
			domain zone[2] { fails every 2y repair 2h }
			standby db { pg x 2 in zone detect 30s switch 1m }
			service api { runs 2 of pod x 3 in zone  needs db }
		}
		standby site { region.api detect 2m switch 15m }
		service s { needs cdn, site  deploys 1/w bad 1.3% detect 5m rollback 10m }`, "s")
	g, _ := p.diagram(t.Context(), DependsView)
	if db := p.box(g, "region[1].db"); !db.Marked || !strings.Contains(fmt.Sprint(db.Lines), "all copies") {
		t.Errorf("got %+v", db)
	}
}
