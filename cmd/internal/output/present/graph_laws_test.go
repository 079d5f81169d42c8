package present

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/diagram"
	"nines/cmd/internal/output/graph"
	"nines/model"
	"nines/model/modeltest"
)

// A regionalDesign is a random model with equal regions. Titles that begin with "Local" are in each region, those with
// "Cell" in each of its cells, and those with "Global" in no domain.
type regionalDesign struct {
	text           string
	regions, cells int
	hasStandby     bool
}

func randomRegionalDesign(seed uint64) regionalDesign {
	rng := rand.New(rand.NewPCG(seed, 1))
	d := regionalDesign{regions: 2 + rng.IntN(2), cells: 2 + rng.IntN(4), hasStandby: seed%3 == 2}
	var b strings.Builder
	fmt.Fprintf(&b, `component vendor "Global vendor" { availability 99.999%% repair 1h }
component desk "Global desk" [2] { availability 99.9%% repair 1h }
domain region[%d] {
  fails every 1y repair 9h
  domain cell[%d] {
    component db "Cell database" { availability 99%% repair 1h }
    service shard "Cell shard" { needs db }
  }
  service s0 "Local 0" { needs any of cell.shard }
`, d.regions, d.cells)
	services := 2 + rng.IntN(9)
	for i := 1; i < services; i++ {
		extras := []string{"", "needs vendor", "optional vendor", fmt.Sprintf("needs s%d hits 30%%", rng.IntN(i))}
		fmt.Fprintf(&b, "  service s%d \"Local %d\" { fails every %dd repair 2h  needs s%d  %s }\n",
			i, i, 20+rng.IntN(200), rng.IntN(i), extras[rng.IntN(len(extras))])
	}
	entry := fmt.Sprintf("any of region.s%d", services-1)
	if d.hasStandby {
		entry = fmt.Sprintf("region[1].s%d else region[2].s%[1]d", services-1)
	}
	fmt.Fprintf(&b, "}\nservice site \"Global site\" { needs vendor, any of desk  needs %s }\nslo site 99.9999%%\n", entry)
	fmt.Fprintf(&b, "service admin \"Global admin\" { needs region[2].s%d }\n", rng.IntN(services))
	d.text = b.String()
	return d
}

// TestDiagramLaws draws every view of random designs, with and without a failed region and a requested size.
func TestDiagramLaws(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(1, 3), 30)) {
		d := randomRegionalDesign(seed)
		m, err := load.NewFiles(strings.NewReader(d.text)).Open(t.Context(), []string{"-"}, compiled.Variant{})
		if err != nil {
			t.Fatalf("%v in\n%s", err, d.text)
		}
		a := &analyze.Analyzer{Model: m}
		for _, view := range []string{DependsView, DomainsView, BlocksView} {
			for _, down := range [][]string{nil, {"region[1]"}} {
				g, caption, err := Graph(t.Context(), a, GraphOptions{View: view, Down: down})
				if err != nil {
					t.Fatal(err)
				}
				if view == DependsView {
					checkPruning(t, g)
				}
				if view == DependsView && down == nil { // A blast radius has none.
					checkAvailabilities(t, a, g)
				}
				if view != BlocksView {
					d.checkCopies(t, g)
				}
				if down == nil {
					checkShares(t, cmp.Or(g.AsText, g), 0.01) // a smaller rest is not mentioned
				}
				checkLayouts(t, g)
				checkTexts(t, g, caption)
				if t.Failed() {
					t.Fatalf("seed %d, view %s, down %v:\n%s", seed, view, down, d.text)
				}
			}
		}
	}
}

// TestFramesOfAnyGraph lays out random graphs with nested frames, cycles and many labels.
func TestFramesOfAnyGraph(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(2, 8), 200)) {
		rng := rand.New(rand.NewPCG(seed, 2))
		frames, boxes := rng.IntN(5), 2+rng.IntN(15)
		g := &graph.Graph{}
		for i := range frames + boxes {
			g.Nodes = append(g.Nodes, graph.Node{
				Name:   fmt.Sprint(i, strings.Repeat("x", rng.IntN(20))),
				Lines:  slices.Repeat([]string{"detail"}, rng.IntN(3)),
				Parent: rng.IntN(min(i, frames)+1) - 1,
			})
		}
		for range rng.IntN(2 * boxes) {
			label := []string{"", "", "2 of 3", "tolerates 15 min"}[rng.IntN(4)]
			g.Edges = append(g.Edges, graph.Edge{From: frames + rng.IntN(boxes), To: frames + rng.IntN(boxes), Label: label})
		}
		checkLayouts(t, g)
		checkFewerEdges(t, g)
		checkTexts(t, g, chart.Caption{Head: "Title", Below: "Subtitle.", Source: "source"})
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

var copiesPattern = regexp.MustCompile(`× (\d+)`)

// checkCopies checks that the frames around each box multiply to its number of copies in the model, that those of one
// region are down with it, and that equal regions are drawn once.
func (d regionalDesign) checkCopies(t *testing.T, g *graph.Graph) {
	copies, down, boxes := map[string]int{}, map[string]int{}, map[string]int{}
	for _, n := range g.Nodes {
		count := 1
		for frame := n.Parent; frame >= 0; frame = g.Nodes[frame].Parent {
			if match := copiesPattern.FindStringSubmatch(g.Nodes[frame].Name); match != nil {
				count *= int(numberIn(match[1]))
			}
		}
		boxes[n.Name]++
		copies[n.Name] += count
		if n.State == graph.Down {
			down[n.Name] += count
		}
	}
	if copies["Cell database"] == 0 {
		t.Errorf("the database is not among %v", copies)
	}
	for name, count := range copies {
		kind := strings.Fields(name)[0]
		perRegion := map[string]int{"Local": 1, "Cell": d.cells}[kind]
		switch {
		case kind == "Global" && count != 1:
			t.Errorf("%s is drawn %d times", name, count)
		case perRegion == 0 || strings.HasSuffix(name, " more"):
		case count != perRegion*d.regions || g.Failed && down[name] != perRegion:
			t.Errorf("%s has %d copies, of which %d are down", name, count, down[name])
		case !g.Failed && !d.hasStandby && boxes[name] != 1:
			t.Errorf("%s has %d boxes", name, boxes[name])
		}
	}
}

// checkPruning checks that a pruned diagram has a service in all regions or in none.
func checkPruning(t *testing.T, g *graph.Graph) {
	count := func(g *graph.Graph) map[string]int {
		boxes := map[string]int{}
		for _, n := range g.Nodes {
			boxes[n.Name]++
		}
		return boxes
	}
	all := count(g)
	for n := range g.Nodes {
		for name, boxes := range count(g.Worst(n)) {
			if boxes != all[name] {
				t.Errorf("the worst %d nodes have %d of the %d boxes of %s", n, boxes, all[name], name)
			}
		}
	}
}

// checkFewerEdges checks that a box names each dependency to which it has lost its arrow.
func checkFewerEdges(t *testing.T, g *graph.Graph) {
	dense := *g
	for i := range g.Nodes[1:] {
		dense.Edges = append(slices.Clip(dense.Edges), graph.Edge{From: i, To: len(g.Nodes) - 1})
	}
	sparse := dense.WithFewerEdges()
	for _, e := range dense.Edges {
		text := strings.Join(sparse.Nodes[e.From].Lines, " ")
		if !slices.Contains(sparse.Edges, e) && (e.Label != "" || !strings.Contains(text, g.Nodes[e.To].Name)) {
			t.Errorf("the edge %+v is lost", e)
		}
	}
}

// checkAvailabilities checks that a box shows the result of every copy that it represents, to its last digit.
func checkAvailabilities(t *testing.T, a *analyze.Analyzer, g *graph.Graph) {
	want := map[string][]float64{"Global desk × 2": {99.9}, "Global vendor": {99.999}, "Cell database": {99}}
	var names []string
	for _, target := range a.System.Targets {
		names = append(names, target.Name)
	}
	found, err := a.Results(t.Context(), analyze.Question{Targets: names, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range found.Results {
		v, _ := r.Find(model.Availability)
		want[r.Target.Title] = append(want[r.Target.Title], 100*v.Value)
	}
	for _, n := range g.Nodes {
		if n.Kind != graph.Domain && want[n.Name] == nil {
			t.Errorf("%s is not in the model", n.Name)
		}
		for _, percent := range want[n.Name] {
			digits := strings.Fields(n.Lines[0])[0]
			_, decimals, _ := strings.Cut(digits, ".")
			if math.Abs(numberIn(digits)-percent) > math.Pow10(-len(decimals)) ||
				strings.HasSuffix(n.Lines[0], " each") != copiesPattern.MatchString(n.Name) {
				t.Errorf("%s shows %s, want %g", n.Name, n.Lines[0], percent)
			}
		}
	}
}

// checkLayouts checks that a box lies in its frames and touches nothing else, and that blocks in series are level.
func checkLayouts(t *testing.T, g *graph.Graph) {
	measure := func(text string, size float64, _ bool) float64 { return 0.55 * size * float64(len(text)) }
	usual, _ := g.PlaceEitherWay(measure)
	slide, _ := g.PlaceIn(measure, 880, 400, 1)
	for _, l := range []*graph.Layout{usual, slide} {
		for i, box := range l.Nodes {
			parent := g.Nodes[i].Parent
			frame := graph.Box{Width: l.Width, Height: l.Height}
			if parent >= 0 {
				frame = l.Nodes[parent]
			}
			if sharedArea(box, frame) < 0.999*box.Width*box.Height {
				t.Errorf("%s at %v is outside its frame %v", g.Nodes[i].Name, box, frame)
			}
			for j, other := range l.Nodes[:i] {
				if g.Nodes[j].Parent == parent && sharedArea(box, other) > 0 {
					t.Errorf("%s overlaps %s", g.Nodes[i].Name, g.Nodes[j].Name)
				}
			}
			if slices.ContainsFunc(l.Labels, func(label graph.Box) bool { return sharedArea(label, l.TextBox(i)) > 0 }) {
				t.Errorf("a label overlaps %s", g.Nodes[i].Name)
			}
		}
		for _, e := range g.Edges {
			from, to := l.Nodes[e.From], l.Nodes[e.To]
			inSeries := g.Sideways && g.Nodes[e.From].Kind != graph.Junction && g.Nodes[e.To].Kind != graph.Junction
			if inSeries && to.X > from.X+from.Width && math.Abs(from.Y+from.Height/2-to.Y-to.Height/2) > 1e-6 {
				t.Errorf("%s and %s are not on one line", g.Nodes[e.From].Name, g.Nodes[e.To].Name)
			}
		}
	}
}

var (
	svgTextPattern = regexp.MustCompile(`<text x="(\S+)" y="(\S+)" font-size="(\S+)" textLength="(\S+)"[^>]*>([^<]*)`)
	viewBoxPattern = regexp.MustCompile(`viewBox="0 0 (\S+) ([\d.]+)"`)
)

// checkTexts checks that no text of the finished picture is cut, overlaps another, or leaves the picture.
func checkTexts(t *testing.T, g *graph.Graph, caption chart.Caption) {
	picture, err := diagram.New(g, caption)
	if err != nil {
		t.Fatal(err)
	}
	for _, width := range []float64{0, 1280} {
		var svg bytes.Buffer
		options := chart.Options{Format: "svg", Theme: chart.ThemeOf("light"), Width: width, Height: width * 9 / 16}
		if err := chart.Write(&svg, picture, options); err != nil {
			t.Fatal(err)
		}
		view := viewBoxPattern.FindStringSubmatch(svg.String())
		whole := graph.Box{Width: numberIn(view[1]), Height: numberIn(view[2])}
		var texts []graph.Box
		for _, match := range svgTextPattern.FindAllStringSubmatch(svg.String(), -1) {
			size := numberIn(match[3])
			box := graph.Box{X: numberIn(match[1]), Y: numberIn(match[2]) - 0.8*size, Width: numberIn(match[4]), Height: size}
			overlaps := slices.ContainsFunc(texts, func(other graph.Box) bool { return sharedArea(box, other) > 0 })
			if overlaps || sharedArea(box, whole) < 0.999*box.Width*box.Height || strings.Contains(match[5], "…") {
				t.Errorf("at the width %g, %q has no room at %v", width, match[5], box)
			}
			texts = append(texts, box)
		}
		if len(texts) < 5 {
			t.Errorf("the picture has only %d texts", len(texts))
		}
	}
}

func sharedArea(a, b graph.Box) float64 {
	width := min(a.X+a.Width, b.X+b.Width) - max(a.X, b.X)
	height := min(a.Y+a.Height, b.Y+b.Height) - max(a.Y, b.Y)
	return max(width, 0) * max(height, 0)
}

func numberIn(text string) float64 {
	number, _ := strconv.ParseFloat(text, 64)
	return number
}
