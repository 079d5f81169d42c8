package diagram

import (
	"encoding/xml"
	"math"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
)

func TestWrapped(t *testing.T) {
	const loss = "db is down"
	g := &graph.Graph{Nodes: []graph.Node{{Name: "s", Lines: []string{loss, "up"}, Loss: loss}}}
	fitting := detailFont(nil).Width(loss) + graph.PadX
	for width, want := range map[vg.Length][]string{fitting + 0.5: {loss, "up"}, fitting - 0.5: {"db is", "down", "up"}} {
		if got := wrapped(g, width).Nodes[0]; !slices.Equal(got.Lines, want) || got.Loss != want[0] {
			t.Errorf("in %v: got %q with the loss %q, want %q", width, got.Lines, got.Loss, want)
		}
	}
}

func TestLinesOfName(t *testing.T) {
	p, err := New(&graph.Graph{Nodes: []graph.Node{{Name: strings.Repeat("qqqq ", 25), Parent: -1}}}, chart.Caption{})
	if err != nil {
		t.Fatal(err)
	}
	width, height := p.Size()
	element, _ := chart.Inline(p, width, height)
	var svg struct {
		Texts []struct {
			Y float64 `xml:"y,attr"`
		} `xml:"text"`
	}
	if err := xml.Unmarshal([]byte(element), &svg); err != nil || len(svg.Texts) != 3 {
		t.Fatal(err, element)
	}
	for i, line := range svg.Texts {
		if want := svg.Texts[0].Y + float64(i)*graph.NameSize*graph.NameLead; math.Abs(line.Y-want) > 0.11 || line.Y < graph.PadY+chart.Margin {
			t.Errorf("line %d is at %v, want %v", i+1, line.Y, want)
		}
	}
}
