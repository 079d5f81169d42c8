package chart

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"math"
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

// frameTop is where the data of a chart without a title or a legend begins.
const frameTop = Margin + gap + 4

// textsWith returns the texts that contain part, from top to bottom.
func textsWith(texts []inlineText, part string) []inlineText {
	texts = slices.DeleteFunc(slices.Clone(texts), func(w inlineText) bool { return !strings.Contains(w.Text, part) })
	slices.SortStableFunc(texts, func(a, b inlineText) int { return cmp.Compare(a.Y, b.Y) })
	return texts
}

func TestLinesOfLabelsFollowEachOther(t *testing.T) {
	charts := wordyCharts("first" + strings.Repeat(" qqqq", 28))
	for place, pitch := range map[string]float64{
		"legend": labelSize * leading, "flag": flagHeight, "histogram": textSize * leading, "limit": headingHeight, "miss": labelSize * leading,
	} {
		width, height := charts[place].Narrow()
		lines := textsWith(inlineTexts(t, charts[place], width, height), "qqqq")
		if len(lines) < 3 || !strings.HasPrefix(lines[0].Text, "first") {
			t.Fatalf("%s: got %+v", place, lines)
		}
		for i, w := range lines {
			if !isNear(w.Y, lines[0].Y+float64(i)*pitch) {
				t.Errorf("%s: got %+v, want lines that are %v apart", place, lines, pitch)
			}
		}
	}
}

func TestWrappedNoteLowersHistogram(t *testing.T) {
	top := func(note string) (y float64, lines int) {
		g := &Distribution{X: Axis{Of: Time}, Above: []Point{{X: 0, Y: 1}, {X: 10}}, Bins: []Bin{{To: 10, Share: 1}}, BinNote: note}
		texts := inlineTexts(t, g, 400, 600)
		return textsWith(texts, "100 %")[1].Y, len(textsWith(texts, "qqqq"))
	}
	short, _ := top("qqqq")
	if long, lines := top(strings.Repeat("qqqq ", 28)); lines < 3 || !isNear(long-short, float64(lines-1)*textSize*leading) {
		t.Errorf("a note of %d lines moves the top of the histogram from %v to %v", lines, short, long)
	}
}

func TestLegendKeysFollowEachOther(t *testing.T) {
	g := &Stacks{Series: []Series{{Name: "key a"}, {Name: "key b"}}, Bars: []Stack{{Total: 2, Segments: []Segment{{Amount: 1}, {Amount: 1}}}}}
	const symbol = keySquareSide + keyNameGap
	keys := textsWith(inlineTexts(t, g, 800, 400), "key")
	if !isNear(keys[0].X, Margin+symbol) || !isNear(keys[1].X, keys[0].X+keys[0].Length+2*gap+symbol) {
		t.Errorf("got %+v", keys)
	}
}

func TestPlacesOfRowNames(t *testing.T) {
	drawnAt := func(width vg.Length, words int, rows ...Row) (name []inlineText, value inlineText) {
		rows[0].Name = strings.Repeat(" qqqq", words)[1:]
		texts := inlineTexts(t, &Table{Rows: rows}, width, 300)
		if name = textsWith(texts, "qqqq"); len(name) < 2 {
			t.Fatalf("the name is not wrapped: %+v", name)
		}
		return name, textsWith(texts, "value")[0]
	}
	row := Row{Bars: []Bar{{To: 1, Text: "value"}}}
	middle := func(w inlineText) float64 { return w.Y - halfCapHeight*w.Size }

	name, value := drawnAt(800, 16, row)
	if !isNear((middle(name[0])+middle(name[len(name)-1]))/2, middle(value)) || math.Abs(name[0].X-Margin) > 1.5 {
		t.Errorf("%+v is not at the margin and level with %+v", name, value)
	}

	name, value = drawnAt(360, 20, row)
	if name[0].Y-name[0].Size < frameTop-0.1 || name[len(name)-1].Y > value.Y-value.Size {
		t.Errorf("%+v is not between the frame and %+v", name, value)
	}

	name, value = drawnAt(360, 20, Row{Heading: true}, row)
	if name[0].Y-name[0].Size < frameTop-0.1 || name[len(name)-1].Y > value.Y-value.Size {
		t.Errorf("the heading %+v is not between the frame and %+v", name, value)
	}
}

func TestRoomyNames(t *testing.T) {
	font := Font{Size: labelSize}
	for name, want := range map[string]bool{"mm": true, "mm mm": true, "mm mm mm": false, "mmmm": false} {
		for _, wasRoomy := range []bool{true, false} {
			l := tableLayout{isRoomy: wasRoomy}
			if l.wrap(font, name, font.Width("mm"), 2); l.isRoomy != (want && wasRoomy) {
				t.Errorf("%q: roomy was %v, and is %v", name, wasRoomy, l.isRoomy)
			}
		}
	}
}

func TestAdjacentBarsShareNameOfLimit(t *testing.T) {
	a, b := Mark{Name: "a", At: 1}, Mark{Name: "b", At: 2}
	g, plain := &Stacks{}, &Stacks{}
	var names []string
	for _, limit := range []Mark{a, a, b, {}, a} {
		g.Bars = append(g.Bars, Stack{Total: 2, Limit: limit})
		plain.Bars = append(plain.Bars, Stack{Total: 2})
	}
	for i := range g.Bars {
		names = append(names, g.limitLines(i, 100)...)
	}
	if added := g.height(800, 20) - plain.height(800, 20); !slices.Equal(names, []string{"a", "b", "a"}) || !isNear(added, 3*headingHeight) {
		t.Errorf("got the names %q, which take %v", names, added)
	}
}

func TestRowsOfYear(t *testing.T) {
	const line, width = labelSize * leading, 760
	font := Font{Size: labelSize}
	for miss, linesBelow := range map[string]int{"qqqq": 0, strings.Repeat("qqqq ", 35): 2} {
		g := &Year{Months: slices.Repeat([]Month{{Days: make([]Severity, 30)}}, 12)}
		for _, i := range []int{0, 1} {
			g.Months[i].Miss, g.Months[i].Amount = miss, ", 1 h"
		}
		below := vg.Length(linesBelow) * line
		fixed := g.FrameHeight(width, nil) + 2*below
		if _, height := g.Size(); !isNear(height, fixed+12*monthHeight) || !g.Fits(width, fixed+12*line+1) || g.Fits(width, fixed+12*line-1) {
			t.Errorf("%d lines below: got the height %v, want %v and the months", linesBelow, height, fixed)
		}

		texts := inlineTexts(t, g, width, fixed+12*monthHeight)
		for i, w := range textsWith(texts, "Month") {
			if want := frameTop + (float64(i)+0.5)*monthHeight + float64(min(i, 2))*float64(below) + halfCapHeight*labelSize; !isNear(w.Y, want) {
				t.Errorf("%d lines below: %s is at %v, want %v", linesBelow, w.Text, w.Y, want)
			}
		}
		got := textsWith(texts, "qqqq")[0]
		x, y := width-Margin-1-float64(font.Width(miss)+font.Width(", 1 h")), frameTop+monthHeight/2+halfCapHeight*labelSize
		if linesBelow > 0 {
			x, y = Margin+float64(font.Width("Month 12"))+gap, frameTop+monthHeight+0.9*labelSize
		}
		if !isNear(got.X, x) || !isNear(got.Y, y) {
			t.Errorf("%d lines below: got %+v, want it at %v, %v", linesBelow, got, x, y)
		}

		// A low picture has one line for each miss.
		if low := textsWith(inlineTexts(t, g, width, fixed+12*line-1), "qqqq"); len(low) != 2 || low[0].Length > maxMissShare*width {
			t.Errorf("%d lines below: a low picture has %+v", linesBelow, low)
		}
	}
}

func TestWidthOfMisses(t *testing.T) {
	font := Font{Size: labelSize}
	g := &Year{Months: []Month{{Miss: "mmm", Amount: "m"}, {Miss: "m"}, {}}}
	if got, want := g.missWidth(font), gap+font.Width("mmm")+font.Width("m")+1; !isNear(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
