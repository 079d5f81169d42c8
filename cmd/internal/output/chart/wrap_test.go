package chart

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
)

func TestWrapBreaksLongWords(t *testing.T) {
	font := Font{Size: labelSize}
	for text, want := range map[string]string{
		"probe.reliability(10y) >= 99.9%": "probe.reliability|(10y) >= 99.9%",
		"orders_database_replica":         "orders_|database_replica",
		strings.Repeat("m", 20):           "mmmmmmmmm|mmmmmmmmm|mm",
		strings.Repeat("m", 1000):         strings.Repeat("mmmmmmmmm|", 7) + "mmmmmmmm…",
	} {
		if got := strings.Join(font.Wrap(text, 86), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// wordyCharts returns a chart of each kind that a report has, with label in one place each.
func wordyCharts(label string) map[string]Responsive {
	points := []Point{{X: 0, Y: 1}, {X: 10, Y: 0.5}}
	curves := func(name string, marks ...Mark) *Curves {
		lines := []Line{{Name: "a", Points: points}, {Name: name, Points: points}}
		return &Curves{X: Axis{Of: Time}, Y: Axis{Of: Share}, Lines: lines, Marks: marks}
	}
	months := slices.Repeat([]Month{{Days: make([]Severity, 30), Value: "99.9 %"}}, 12)
	months[11].Miss = label
	bars := []Bar{{To: 1}}
	return map[string]Responsive{
		"legend":    curves(label),
		"tag":       curves("b", Mark{Name: label, At: 0.7}),
		"flag":      &Distribution{X: Axis{Of: Time}, Above: points, Marks: []Mark{{Name: label, At: 9, Main: true}}},
		"histogram": &Distribution{X: Axis{Of: Time}, Above: points, BinNote: label},
		"row":       &Table{Rows: []Row{{Name: label, Bars: bars}}},
		"heading":   &Table{Rows: []Row{{Name: label, Heading: true}, {Name: "a", Bars: bars}}},
		"footnote":  &Table{Caption: Caption{Source: label}, Rows: []Row{{Name: "a", Bars: bars}}},
		"stack":     &Stacks{Bars: []Stack{{Heading: []Phrase{{Text: label}}, Total: 1}}},
		"limit":     &Stacks{Bars: []Stack{{Total: 1, Limit: Mark{Name: label, At: 1}}}},
		"miss":      &Year{Months: months},
	}
}

// An inlineText is a text element of an SVG.
type inlineText struct {
	Text   string  `xml:",chardata"`
	X      float64 `xml:"x,attr"`
	Y      float64 `xml:"y,attr"`
	Length float64 `xml:"textLength,attr"`
	Size   float64 `xml:"font-size,attr"`
}

func inlineTexts(t *testing.T, p Picture, width, height vg.Length) []inlineText {
	t.Helper()
	element, _ := Inline(p, width, height)
	var svg struct {
		Texts []inlineText `xml:"text"`
	}
	if err := xml.Unmarshal([]byte(element), &svg); err != nil {
		t.Fatal(err)
	}
	return svg.Texts
}

// A long label is whole and within the picture, at the default size and on a phone.
func TestLongLabelsAreWhole(t *testing.T) {
	const label = "checkout_and_confirmation.reliability is missed in 19 to 38 % of the months of the year"
	for place, p := range wordyCharts(label) {
		for _, size := range []func() (vg.Length, vg.Length){p.Size, p.Narrow} {
			width, height := size()
			texts := inlineTexts(t, p, width, height)
			var shown []string
			for _, w := range texts {
				shown = append(shown, w.Text)
				if w.X < 0 || w.X+w.Length > float64(width) || w.Y < 0 || w.Y > float64(height) {
					t.Errorf("%s at %v: %q leaves the picture", place, width, w.Text)
				}
			}
			if place == "flag" { // Its lines are written upward.
				slices.Reverse(shown)
			}
			if !strings.Contains(strings.ReplaceAll(strings.Join(shown, ""), " ", ""), strings.ReplaceAll(label, " ", "")) {
				t.Errorf("%s at %v: the label is not whole in %q", place, width, shown)
			}
		}
	}
}

// On a phone, the names of marks take no more from the plots if they wrap.
func TestWrappedFlagsLeaveThePlot(t *testing.T) {
	plotHeight := func(name string) float64 {
		marks := slices.Repeat([]Mark{{Name: name, At: 5}}, 5)
		g := &Distribution{X: Axis{Of: Time}, Above: []Point{{X: 0, Y: 1}, {X: 10}}, Marks: marks}
		width, height := g.Narrow()
		y := map[string]float64{}
		for _, w := range slices.Backward(inlineTexts(t, g, width, height)) {
			y[w.Text] = w.Y
		}
		return y["0 %"] - y["100 %"]
	}
	if short, long := plotHeight("short"), plotHeight(strings.Repeat("long ", 15)); short <= 0 || long < short-1 {
		t.Errorf("the plot is %v high with short names, and %v with long ones", short, long)
	}
}

// A chart of any height has all its bars on A4, or as many as fit, and no text below 6 points.
func TestTallChartsPrint(t *testing.T) {
	var stacks func(n int) *Stacks
	stacks = func(n int) *Stacks {
		g := &Stacks{Caption: Caption{Source: "source"}, Shorter: stacks}
		for i := range n {
			g.Bars = append(g.Bars, Stack{Heading: []Phrase{{Text: fmt.Sprint("bar ", i)}}, Total: 1})
		}
		return g
	}
	for n, want := range map[int]int{1: 1, 15: 15, 16: 16, 24: 24, 60: 26} {
		var p Picture = stacks(n)
		redrawn, size := ForPrint(p)
		if redrawn != nil {
			p = redrawn
		}
		texts := inlineTexts(t, p, size.Width, size.Height)
		if bars := len(texts) - 1; bars != want || size.Turned {
			t.Errorf("%d bars: got %d on %+v, want %d on an upright page", n, bars, size, want)
		}
		const pointsPerPixel = 0.75
		for _, w := range texts {
			if points := w.Size * pointsPerPixel * float64(min(a4[0].Width/size.Width, a4[0].Height/size.Height)); points < 6 {
				t.Errorf("%d bars: %q has %.1f points", n, w.Text, points)
			}
		}
	}
}

// The days of a year begin to the right of the name of every month.
func TestMonthNamesHaveRoom(t *testing.T) {
	g := &Year{Months: make([]Month, 12)}
	font := Font{Size: labelSize}
	for i := range g.Months {
		if font.Width(monthName(i)) >= g.nameWidth(font) {
			t.Errorf("%s reaches into its days", monthName(i))
		}
	}
}
