package chart

import (
	"bytes"
	"encoding/xml"
	"errors"
	"image/png"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"

	"nines/model/modeltest"
)

// pictures returns a chart of every kind, with awkward content: markup, very long names, and values off the axis.
func pictures() map[string]Picture {
	caption := Caption{
		Head:   "Ünïcode, 時間 and <b>&\x1b[31m",
		Below:  "a very long line that has to be wrapped " + strings.Repeat("again and ", 30),
		Source: "a.nines · exact",
	}
	curves := &Curves{
		Caption: caption,
		X:       Axis{Label: "time", Of: Time},
		Y:       Axis{Of: Down, PerYear: true},
		Marks:   []Mark{{Name: "required: 99.9 %", At: 1e-3}, {Name: "never", At: 0}},
	}
	for _, name := range []string{"one", "two", strings.Repeat("long ", 60)} {
		l := Line{Name: name}
		for i := range 50 {
			u := math.Pow(10, -float64(i)/10)
			if i%17 == 3 {
				u = 0
			}
			l.Points = append(l.Points, Point{X: float64(i), Y: u, Low: u / 2, High: u * 2})
		}
		curves.Lines = append(curves.Lines, l)
	}
	flat := &Curves{
		Caption: caption,
		X:       Axis{Log: true},
		Y:       Axis{Log: true},
		Lines:   []Line{{Name: "flat", Points: []Point{{X: 1, Y: 1}}}},
		Ordered: true,
	}
	bars := &Table{Caption: caption, Tones: map[Tone]string{Alarming: "alone"}, Rows: []Row{
		{Name: "lb", Bars: []Bar{{To: 1, Text: "1 s", Tone: Alarming}}},
		{Name: "pg", Bars: []Bar{{Text: "0"}}},
	}}
	dots := &Table{Caption: caption, X: &Axis{Of: Down, PerYear: true}, Columns: []string{"a", "b"}, Limit: "SLO", Rows: []Row{
		{Name: "shop", Dot: &Dot{Value: 1e-3, Low: 0, High: 1e-2}, Texts: []string{"now", "then"}},
		{Name: "never down", Dot: &Dot{}, Limit: 1e-6},
	}}
	life := &Distribution{
		Caption: caption,
		X:       Axis{Label: "time", Of: Time},
		BinNote: "each",
		Above:   []Point{{X: 0, Y: 1}, {X: 10, Y: 0.5}, {X: 20, Y: 0}},
		Bins:    []Bin{{From: 0, To: 10, Share: 0.5}, {From: 10, To: 20, Share: 0.5}},
		Marks:   []Mark{{Name: "mean 10 s", At: 10}, {Name: "late", At: 19.9}, {Name: "later", At: 30}},
	}
	return map[string]Picture{"curves": curves, "flat": flat, "bars": bars, "dots": dots, "life": life}
}

// svgOptions returns the options for a light SVG of the given size. A size of 0 x 0 selects the default.
func svgOptions(width, height float64) Options {
	return Options{Format: "svg", Theme: ThemeOf("light"), Width: width, Height: height}
}

// TestPictures checks that every chart is a valid file in every format, with the same bytes each time.
func TestPictures(t *testing.T) {
	for name, p := range pictures() {
		for t, format := range modeltest.Rows(t, 1, Formats()) {
			i := slices.Index(Formats(), format)
			o := Options{Format: format, Theme: ThemeOf(Themes()[i%2])}
			first, second := drawn(t, p, o), drawn(t, p, o)
			if !bytes.Equal(first, second) {
				t.Errorf("%s as %s differs from run to run", name, format)
			}
			if err := valid(first, format); err != nil {
				t.Errorf("%s as %s: %v", name, format, err)
			}
		}
	}
}

// drawn returns the file that Write produces for p. It fails the test on an error.
func drawn(t *testing.T, p Picture, o Options) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, p, o); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// valid returns an error if a file in the given format is malformed, or if an SVG contains NaN or infinity.
func valid(text []byte, format string) error {
	switch format {
	case "png":
		_, err := png.Decode(bytes.NewReader(text))
		return err
	case "pdf":
		if !bytes.HasPrefix(text, []byte("%PDF-1.")) || !bytes.HasSuffix(bytes.TrimSpace(text), []byte("%%EOF")) {
			return errors.New("no PDF")
		}
		return nil
	}
	for d := xml.NewDecoder(bytes.NewReader(text)); ; {
		token, err := d.Token()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		start, _ := token.(xml.StartElement)
		for _, a := range start.Attr {
			if strings.Contains(a.Value, "NaN") || strings.Contains(a.Value, "Inf") {
				return errors.New(a.Value)
			}
		}
	}
}

// TestEmpty checks that Write returns ErrEmpty for a picture without content or with a tiny size, and an error for a
// huge size. At other small sizes it must return ErrEmpty or a valid SVG.
func TestEmpty(t *testing.T) {
	for name, p := range pictures() {
		sizes := [][2]float64{{1, 1}, {60, 40}, {200, 120}, {400, 300}}
		for t, size := range modeltest.Rows(t, 3, sizes) {
			var b bytes.Buffer
			err := Write(&b, p, svgOptions(size[0], size[1]))
			if err == nil {
				err = valid(b.Bytes(), "svg")
			} else if errors.Is(err, ErrEmpty) {
				continue
			}
			if err != nil || size[0] < 100 {
				t.Errorf("%s at %g x %g: %v", name, size[0], size[1], err)
			}
		}
	}
	for _, p := range []Picture{&Curves{}, &Table{}, &Distribution{}} {
		if err := Write(io.Discard, p, svgOptions(0, 0)); !errors.Is(err, ErrEmpty) {
			t.Errorf("an empty %T gives %v", p, err)
		}
	}
	if err := Write(io.Discard, &Table{}, svgOptions(1e5, 100)); err == nil {
		t.Error("a picture larger than the largest was drawn")
	}
}

// TestText checks that text in an SVG keeps its characters, is escaped, and has a fixed width.
func TestText(t *testing.T) {
	text := string(drawn(t, pictures()["bars"], svgOptions(0, 0)))
	if !strings.Contains(text, "Ünïcode, 時間 and &lt;b&gt;&amp;\uFFFD[31m") {
		t.Error("the title is not in the text")
	}
	if strings.Contains(text, "<b>") || strings.Contains(text, "\x1b") {
		t.Error("the title is markup")
	}
	if texts, lengths := strings.Count(text, "<text "), strings.Count(text, " textLength="); texts != lengths {
		t.Errorf("%d texts, %d of them as wide in any typeface", texts, lengths)
	}
}

// TestWidths checks that the length of a bar is proportional to its amount.
func TestWidths(t *testing.T) {
	p := &Table{Rows: []Row{
		{Name: "a", Bars: []Bar{{To: 2}}},
		{Name: "b", Bars: []Bar{{To: 1}}},
	}}
	text := string(drawn(t, p, svgOptions(0, 0)))
	var widths []float64
	for _, piece := range strings.Split(text, `<path d="`)[2:] { // the first path is the background
		low, high := math.Inf(1), math.Inf(-1)
		path, _, _ := strings.Cut(piece, `"`)
		// The numbers of a path alternate between x and y.
		for i, word := range strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune("MLCZ ", r) }) {
			if i%2 == 0 {
				x := number(t, word)
				low, high = min(low, x), max(high, x)
			}
		}
		widths = append(widths, high-low)
	}
	if len(widths) != 2 || math.Abs(widths[0]-2*widths[1]) > 0.02 {
		t.Errorf("bars are %v wide, want 2 to 1", widths)
	}
}

// TestNameBesideBar checks that the name of a row ends before its bar begins.
func TestNameBesideBar(t *testing.T) {
	g := &Table{Rows: []Row{{Name: "database", Bars: []Bar{{To: 1}}}}}
	svg := string(drawn(t, g, svgOptions(0, 0)))
	bar := regexp.MustCompile(`d="([^"]*)" fill="#0072b2"`).FindStringSubmatch(svg)
	words := wordsOf(t, g, 0, 0)
	if bar == nil || len(words) != 1 {
		t.Fatalf("want a bar and its name, got %s", svg)
	}
	coordinates := strings.FieldsFunc(bar[1], func(r rune) bool { return strings.ContainsRune("MLCZ ", r) })
	barStart := math.Inf(1)
	for point := range slices.Chunk(coordinates, 2) {
		barStart = min(barStart, number(t, point[0]))
	}
	if nameEnd := words[0].x + words[0].width; nameEnd >= barStart {
		t.Errorf("the name ends at %g, but the bar begins at %g", nameEnd, barStart)
	}
}

// number parses a number from an SVG attribute. It fails the test if text is not one.
func number(t *testing.T, text string) float64 {
	t.Helper()
	var x float64
	if err := xml.Unmarshal([]byte("<x>"+text+"</x>"), &x); err != nil {
		t.Fatal(err)
	}
	return x
}

// TestEqual checks that a dot plot draws nearly equal values at nearly the same position.
func TestEqual(t *testing.T) {
	g := &Table{X: &Axis{Of: Down, Whole: true}, Rows: []Row{
		{Name: "a", Dot: &Dot{Value: 1e-4}},
		{Name: "b", Dot: &Dot{Value: 1.00000001e-4}},
	}}
	dotStart := regexp.MustCompile(`d="M([\d.]+) [^"]*" fill="#0072b2"`)
	found := dotStart.FindAllStringSubmatch(string(drawn(t, g, svgOptions(0, 0))), -1)
	if len(found) != 2 || math.Abs(number(t, found[0][1])-number(t, found[1][1])) > 0.1 {
		t.Errorf("dots are at %v", found)
	}
}

// TestRows checks that charts of 1 to 40 rows show every row at their default and phone sizes, even below a long
// subtitle.
func TestRows(t *testing.T) {
	const blue = `fill="#0072b2"` // the color of dots and bars
	for n := 1; n <= 40; n += modeltest.Cases(13, 1) {
		dots, bars := rowCharts(n)
		dots.Below = strings.Repeat("long ", n%3*30)
		bars.Below = dots.Below
		for _, p := range []Responsive{dots, bars} {
			for _, size := range []func() (vg.Length, vg.Length){p.Size, p.Narrow} {
				width, height := size()
				text := string(drawn(t, p, svgOptions(float64(width), float64(height))))
				names := strings.Count(text, ">row ")
				texts := strings.Count(text, ">1 h<")
				marks := strings.Count(text, blue)
				if names != n || texts != n || marks != n {
					t.Errorf("%T of %d rows on %v x %v: %d names, %d texts, %d marks",
						p, n, width, height, names, texts, marks)
				}
			}
		}
	}
}
