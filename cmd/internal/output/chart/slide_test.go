package chart

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"
)

// A word is a horizontal text in an SVG picture. Its y is the baseline.
type word struct {
	x, y, size, width float64
	text              string
}

var textElement = regexp.MustCompile(`<text x="(\S+)" y="(\S+)" font-size="(\S+)" textLength="(\S+)" ` +
	`lengthAdjust="\w+"(?: font-weight="bold")? fill="\S+">([^<]*)<`)

// wordsOf draws p as an SVG of the given size, and returns its horizontal texts.
func wordsOf(t *testing.T, p Picture, width, height float64) []word {
	t.Helper()
	svg := drawn(t, p, svgOptions(width, height))
	var words []word
	for _, m := range textElement.FindAllStringSubmatch(string(svg), -1) {
		words = append(words, word{
			x:     number(t, m[1]),
			y:     number(t, m[2]),
			size:  number(t, m[3]),
			width: number(t, m[4]),
			text:  m[5],
		})
	}
	return words
}

// rowCharts returns a table of dots and one of bars. Row i is called "row i".
func rowCharts(n int) (dots, bars *Table) {
	caption := Caption{Head: "Title", Below: "Subtitle.", Source: "source"}
	dots = &Table{Caption: caption, X: &Axis{Of: Down, Whole: true}, Columns: []string{"down"}}
	bars = &Table{Caption: caption}
	for i := range n {
		name := fmt.Sprint("row ", i)
		dots.Rows = append(dots.Rows, Row{Name: name, Dot: &Dot{Value: 1e-5 * float64(i+1)}, Texts: []string{"1 h"}})
		bars.Rows = append(bars.Rows, Row{Name: name, Bars: []Bar{{To: float64(i + 1), Text: "1 h"}}})
	}
	for _, g := range []*Table{dots, bars} {
		g.Shorter = func(rows int) *Table {
			short := *g
			short.Rows = g.Rows[:rows]
			short.Caption = caption.WithNote(fmt.Sprint(n-rows, " more"))
			return &short
		}
	}
	return dots, bars
}

// On a slide, every kind of chart has large text that neither overlaps nor is cut off, and its rows fill the height.
func TestSlide(t *testing.T) {
	const width, height = 1280, 720
	caption := Caption{Head: "Title", Below: "Subtitle.", Source: "source"}
	points := []Point{{X: 0, Y: 1}, {X: 10, Y: 0.5}, {X: 20, Y: 0.1}}
	charts := map[string]Picture{
		"curves": &Curves{Caption: caption, Y: Axis{Of: Down, PerYear: true}, Lines: []Line{{Points: points}}},
		"distribution": &Distribution{
			Caption: caption,
			Above:   points,
			Bins:    []Bin{{From: 0, To: 10, Share: 0.5}},
			BinNote: "bins",
			Marks:   []Mark{{Name: "mean", At: 11}, {Name: "median", At: 10}},
		},
	}
	for _, n := range []int{1, 2, 3, 9, 14, 20, 250} {
		dots, bars := rowCharts(n)
		charts[fmt.Sprint(n, " dots")] = dots
		charts[fmt.Sprint(n, " bars")] = bars
	}
	for name, p := range charts {
		words := wordsOf(t, p, width, height)
		lowest := 0.0
		for i, w := range words {
			if w.text != caption.Source {
				lowest = max(lowest, w.y)
			}
			if w.size < 15 && w.text != caption.Source {
				t.Errorf("%s: %q is %g pixels high", name, w.text, w.size)
			}
			if w.x < 0 || w.x+w.width > width || w.y < w.size || w.y > height {
				t.Errorf("%s: %q is cut off", name, w.text)
			}
			for _, o := range words[:i] {
				if w.x < o.x+o.width && o.x < w.x+w.width && math.Abs(w.y-o.y) < 0.9*min(w.size, o.size) {
					t.Errorf("%s: %q overlaps %q", name, w.text, o.text)
				}
			}
		}
		// A row's text is in its middle, so the text of a single bar is in the middle of the slide.
		want := 0.7 * height
		if name == "1 bars" {
			want = 0.5 * height
		}
		if lowest < want {
			t.Errorf("%s: the content ends at %g of %d pixels", name, lowest, height)
		}
	}
}

// A table with too many rows draws a shorter version at any size, under its own title.
func TestTooManyRows(t *testing.T) {
	const n = 250
	g, _ := rowCharts(n)
	g.Head = "New title"
	for _, size := range [][2]float64{{0, 0}, {1280, 720}, {400, 400}} {
		text := string(drawn(t, g, svgOptions(size[0], size[1])))
		rows := strings.Count(text, ">row ")
		if rows < 5 || !strings.Contains(text, fmt.Sprintf(" %d more<", n-rows)) || !strings.Contains(text, "New title</text>") {
			t.Errorf("at %v, got %s", size, text)
		}
	}
	if _, height := g.Size(); height > 1200 {
		t.Errorf("the table is %v high by default", height)
	}
}

// The names of two close marks do not cover each other.
func TestCloseMarks(t *testing.T) {
	g := &Curves{
		Lines: []Line{{Points: []Point{{X: 0, Y: 0}, {X: 1, Y: 1}}}},
		Marks: []Mark{{Name: "lower", At: 0.5}, {Name: "upper", At: 0.501}},
	}
	y := map[string]float64{}
	for _, w := range wordsOf(t, g, 0, 0) {
		y[w.text] = w.y
	}
	if y["upper"] == 0 || y["lower"]-y["upper"] < labelSize {
		t.Errorf("the names are at %v", y)
	}
}
