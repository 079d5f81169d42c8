package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A Page is all that is known of one model, to be written as one page of HTML
// that needs nothing else: no network, no script, no font.
type Page struct {
	Answer     *Report         // of every system and service
	Required   *Checks         // the verdicts on the one model
	Explained  *Explained      // of the systems, or of the services if there are none
	Improved   *Improved       // the way to what is required, or to the next nine; nil if none is known
	Simulated  *Report         // nil if nothing was simulated
	Overview   []chart.Picture // of all systems and services
	Graphs     []chart.Picture // the architecture
	TimeCharts []chart.Picture // measures over time
	Declared   []Declared      // what the model says, in the order of the file
	Source     []byte          // text of the model, nil if it is not shown
	Omitted    []string        // what is not on the page, and why
	Version    string          // of nines
	Command    string          // that makes the page
}

// A Declared is one statement of the model file.
type Declared struct {
	Kind  string // its first word
	Name  string
	Text  string // in canonical form, without comments
	Said  string // by comments
	Alone string // how much of the time it is up by itself, "" if that is not known
	Pos   model.Pos
}

//go:embed page.css
var pageStyle string

// HTML writes the page. The same page gives the same bytes.
func (p *Page) HTML(w io.Writer) error {
	v := &pageData{Page: p, shades: map[chart.Shade]bool{}}
	v.fill()
	var b markup
	b.page(v)
	_, err := io.WriteString(w, b.String())
	return err
}

// pageData is what the page is filled with.
type pageData struct {
	*Page
	Title    string
	Headline string
	Status   model.Status // of all requirements together, "" if there are none
	Summary  string       // of the requirements
	Cards    []card
	Sections []part
	shades   map[chart.Shade]bool
}

// A card shows the answer for one system at a glance.
type card struct {
	Name, Title, Figure, What string
	Lines                     []string
}

// A part is a section of the page.
type part struct {
	ID, Title string
	Blocks    []block
}

// A block is one thing of a section: one of its fields is set.
type block struct {
	Head         string
	Text         []string
	Table        *htmlTable
	Figure       *figureBlock
	Lines        []sourceLine // of the model
	Folded       bool         // Lines are many
	Requirements []requirementRow
	Comments     []comment
}

// An htmlTable is a table whose first cells name its rows.
type htmlTable struct {
	Caption string
	Head    []cell
	Rows    [][]cell
	After   []string
	Stacks  bool // on a phone its cells stand below their row's name, each with its head
}

// A cell of a table.
type cell struct {
	Text  string
	Head  string  // of its column
	Bar   float64 // how long it is drawn, in percent of the longest; then there is no text
	Class string  // right, code
	Line  int     // of the model that it speaks of, or 0
	Wide  bool    // it heads the rows below it
}

// A figureBlock is a picture, once for a screen and once for a phone, if it has
// another shape there.
type figureBlock struct {
	Wide, Narrow raw
	Width        int // of Wide, in CSS pixels
	Scrolls      bool
}

type sourceLine struct {
	Number int
	Text   string
}

// A comment is a diagnostic.
type comment struct {
	Severity, Code, Text string
	Line                 int
}

// fill makes all sections; the style comes last, when all colours are known.
func (v *pageData) fill() {
	v.Title = cmp.Or(chart.Clean(v.Answer.Model), fileName(v.Answer.File))
	v.Headline = strings.Join(v.Answer.headline(), " · ")
	t := v.Required.tally()
	switch {
	case t.fail > 0:
		v.Status = model.Fail
	case t.undecided > 0:
		v.Status = model.Undecided
	case t.pass > 0:
		v.Status = model.Pass
	}
	v.Explained = v.Explained.foldCopies()
	t.warnings = 0
	v.Summary = t.text(false)
	for i := range v.Explained.Explanations {
		v.Cards = append(v.Cards, v.card(targetView{v.Explained, &v.Explained.Explanations[i]}))
	}
	v.add("requirements", "Requirements", v.requirements())
	results := lists.Map(v.Answer.results(pageWidth), tableBlock)
	v.add("architecture", "Architecture", v.figures(v.Graphs))
	for i := range v.Explained.Explanations {
		v.explain(i)
	}
	v.add("results", "All systems and services", append(results, v.figures(v.Overview)...))
	v.add("time", "Over time", v.figures(v.TimeCharts))
	v.add("assumptions", "Assumptions, and where each number comes from", v.assumptions())
	if v.Source != nil {
		var lines []sourceLine
		for i, l := range bytes.Split(bytes.TrimSuffix(v.Source, []byte("\n")), []byte("\n")) {
			lines = append(lines, sourceLine{i + 1, cleanLines(strings.ToValidUTF8(string(l), "\uFFFD"))})
		}
		const unfolded = 200 // lines that are shown at once
		v.add("model", "The model", []block{{Lines: lines, Folded: len(lines) > unfolded}})
	}
}

func (v *pageData) add(id, title string, blocks []block) {
	if len(blocks) > 0 {
		v.Sections = append(v.Sections, part{id, title, blocks})
	}
}

// style returns that of the page and, for a dark screen, of the colours of its
// pictures.
func (v *pageData) style() raw {
	var b strings.Builder
	b.WriteString(pageStyle)
	b.WriteString("@media screen and (prefers-color-scheme: dark) {\n")
	byName := func(a, b chart.Shade) int { return strings.Compare(a.Light+a.Dark, b.Light+b.Dark) }
	for _, s := range slices.SortedFunc(maps.Keys(v.shades), byName) {
		fmt.Fprintf(&b, "svg [fill=\"%s\"] { fill: %s }\nsvg [stroke=\"%s\"] { stroke: %s }\n", s.Light, s.Dark, s.Light, s.Dark)
	}
	b.WriteString("}\n")
	return raw(b.String())
}

// card shows what counts most of one target.
func (v *pageData) card(s targetView) card {
	find := func(m model.Measure) string {
		return strings.ReplaceAll(v.answer(s.Explanation).Measures.text(m), " ", "\u00a0")
	}
	c := card{Name: chart.Clean(s.Target.Name), Title: chart.Clean(s.Target.Title), What: "availability", Figure: find(model.Availability)}
	switch {
	case s.FaultTree:
		c.What, c.Figure = "probability", find(model.Unavailability)
		return c
	case s.At > 0:
		c.What, c.Figure = "reliability over "+quantity.Period(s.At), quantity.Share(model.ProbOf(s.Down).Not())
		if hasPartialFailures(s.Explanation) {
			c.What = "availability at " + quantity.Period(s.At)
		}
		if text := find(model.MTTF); text != "" {
			c.Lines = append(c.Lines, "MTTF "+text)
		}
		return c
	case s.Down == 0:
		c.Figure = "100 %"
		return c
	}
	if text := find(model.Nines); text != "" {
		c.Lines = append(c.Lines, text+" nines")
	}
	c.Lines = append(c.Lines, find(model.Downtime)+" of downtime a year")
	if down, _ := s.Find(model.Downtime); down.Range != nil {
		c.Lines = append(c.Lines, quantity.Duration(down.Range.Low)+" to "+quantity.Duration(down.Range.High)+", as far as the params are known")
	}
	if outages, ok := s.Find(model.Outages); ok && outages.Value > 0 {
		text := find(model.Outages) + " outages a year"
		if mean := find(model.MeanOutage); mean != "" {
			text += ", of " + mean
		}
		c.Lines = append(c.Lines, text)
	}
	if text := find(model.Durability); text != "" {
		c.Lines = append(c.Lines, text+" durability a year")
	}
	return c
}

// answer returns the result for an explained target, with all its measures if the page has them.
func (v *pageData) answer(x *model.Explanation) Result {
	if r := v.Answer.ResultOf(x.Target.Name); r != nil {
		return *r
	}
	return newResult(x.Result)
}

// maxPictureWidth is how wide a picture may be that is not scrolled on a screen, in CSS pixels.
const maxPictureWidth = 1100

// figures puts pictures on the page.
func (v *pageData) figures(list []chart.Picture) []block {
	var blocks []block
	for _, p := range list {
		width, height := p.Size()
		element, shades := chart.Inline(p, width, height)
		f := &figureBlock{Wide: raw(element), Width: int(width), Scrolls: true}
		if r, is := p.(chart.Responsive); is {
			width, height := r.Narrow()
			element, more := chart.Inline(p, width, height)
			f.Narrow, f.Scrolls = raw(element), f.Width > maxPictureWidth
			shades = append(shades, more...)
		}
		for _, s := range shades {
			v.shades[s] = true
		}
		blocks = append(blocks, block{Figure: f})
	}
	return blocks
}
