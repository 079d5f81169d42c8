package present

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
)

const twoStacks = `domain east, west { fails every 1y repair 10h }
	domain zone[2] { fails every 1y repair 10h }
	component pod "Pod" { fails every 30d repair 3m }
	component lb "Balancer" { fails every 1y repair 1h }
	service a "Main" in east { runs pod x 2  needs lb x 1 }
	service b "Spare" { runs pod x 4 in zone  needs lb x 1 in west }
	system s = a or b`

// boxesWith returns the boxes of a view while a domain is down, by their title and lines.
func (p plotted) boxesWith(view, down string) map[string]graph.Node {
	p.Helper()
	a := &analyze.Analyzer{Model: p.model, Options: p.opts.Options}
	g, _, err := Graph(p.Context(), a, GraphOptions{View: view, Down: []string{down}})
	if err != nil {
		p.Fatal(err)
	}
	boxes := map[string]graph.Node{}
	for _, n := range g.Nodes {
		boxes[strings.Join(slices.Concat([]string{n.Name}, n.Lines), " | ")] = n
	}
	return boxes
}

// The `in` of a service takes the service down, but places none of its replicas.
func TestReplicasOutliveDomainOfService(t *testing.T) {
	p := newPlotted(t, twoStacks, "s")
	for view, states := range map[string]map[string]graph.State{
		DependsView: {"Balancer | in Main": graph.Up, "Main": graph.Down},
		BlocksView:  {"Balancer | in Main": graph.Up},
		DomainsView: {"Balancer | in Main": graph.Up, "east": graph.Down, "Pod × 2 | in Main": graph.Up},
	} {
		boxes := p.boxesWith(view, "east")
		for text, want := range states {
			if n, found := boxes[text]; !found || n.State != want {
				t.Errorf("%s: want %q in state %d among %+v", view, text, want, boxes)
			}
		}
	}
}

func TestUnplacedReplicasKeepTheirID(t *testing.T) {
	p := newPlotted(t, twoStacks, "s")
	g, _ := p.diagram(t.Context(), DomainsView, "east")
	for want, g := range map[string]*graph.Graph{"east": g, "in no domain": g.AsText} {
		if frame := g.Nodes[p.box(g, "a.lb in east").Parent].ID; frame != want {
			t.Errorf("the replica is in %q, want %q", frame, want)
		}
	}
}

func TestReplicasAreCountedByComponent(t *testing.T) {
	boxes := newPlotted(t, twoStacks, "s").boxesWith(DomainsView, "west")
	for _, text := range []string{"Pod × 2 | in Spare | 2 of 4 replicas", "Balancer | in Spare"} {
		if _, found := boxes[text]; !found {
			t.Errorf("want %q among %+v", text, boxes)
		}
	}
}

const coldSpare = `mission 3y
	component cpu "Controller" { fails every 15y no repair }
	component battery { fails every 28y no repair }
	component line { fails every 15y no repair }
	standby control { cpu x 2 cold succeeds 97% }
	system s = series(control, 1 of battery x 2, line)
	require s.reliability >= 99%`

func TestReplicasHaveNumbersInCharts(t *testing.T) {
	g := newPlotted(t, `domain east { fails every 1y repair 1d }
		domain west { fails every 30d repair 1d }
		component cpu "Controller" { fails every 60d repair 1d }
		service s { runs cpu x 2 in east, west }`, "s").draw(causesKind).(*chart.Table)
	for _, want := range []string{"Controller 1", "Controller 2"} {
		if !slices.ContainsFunc(g.Rows, func(r chart.Row) bool { return r.Name == want }) {
			t.Errorf("want %q among %+v", want, g.Rows)
		}
	}
}

// No block without a printed share has a larger share than a block with one.
func TestLargerSharesArePrinted(t *testing.T) {
	g, _ := newPlotted(t, coldSpare, "s").diagram(t.Context(), BlocksView)
	isPrinted := func(n graph.Node) bool { return strings.Contains(strings.Join(n.Lines, " "), "causes ") }
	for _, n := range g.Nodes {
		isSmaller := func(other graph.Node) bool { return isPrinted(other) && other.Share < n.Share }
		if !isPrinted(n) && slices.ContainsFunc(g.Nodes, isSmaller) {
			t.Errorf("%s lacks its share of %g", n.Name, n.Share)
		}
	}
}
