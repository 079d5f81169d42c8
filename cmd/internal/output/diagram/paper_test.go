package diagram

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
)

var fontSize = regexp.MustCompile(`font-size="([\d.]+)"`)

// A diagram of any size prints on A4 with text of at least 6 points. It is complete, or says that it is not.
func TestOnPaper(t *testing.T) {
	for nodes, wantComplete := range map[int]bool{3: true, 12: true, 30: true, 58: false, 150: false} {
		g := &graph.Graph{}
		for i := range nodes {
			name := fmt.Sprint("service ", i)
			lines := []string{"99.9 %", "8.77 h of downtime"}
			g.Nodes = append(g.Nodes, graph.Node{ID: name, Name: name, Lines: lines, Parent: -1})
			if i > 0 {
				g.Edges = append(g.Edges, graph.Edge{From: (i - 1) / 8, To: i})
			}
		}
		p, err := New(g, chart.Caption{Head: "title", Source: "source"})
		if err != nil {
			t.Fatal(err)
		}
		redrawn, size := chart.ForPrint(p)
		if redrawn != nil {
			p = redrawn
		}
		svg, _ := chart.Inline(p, size.Width, size.Height)
		isComplete := strings.Count(svg, ">8.77 h") == nodes
		if isComplete != wantComplete || isComplete == strings.Contains(svg, "simplified") {
			t.Errorf("%d nodes: complete is %v, want %v, and a note otherwise", nodes, isComplete, wantComplete)
		}
		if boxes := strings.Count(svg, ">service "); boxes < nodes && nodes < 150 { // Details go first.
			t.Errorf("%d nodes: only %d are shown", nodes, boxes)
		}
		scale := min(680/size.Width, 925/size.Height)
		if size.Turned {
			scale = min(1009/size.Width, 620/size.Height)
		}
		for _, match := range fontSize.FindAllStringSubmatch(svg, -1) {
			if pixels, _ := strconv.ParseFloat(match[1], 64); pixels*float64(scale)*72/96 < 6 {
				t.Fatalf("%d nodes: text of %v pixels is scaled by %v", nodes, pixels, scale)
			}
		}
	}
}
