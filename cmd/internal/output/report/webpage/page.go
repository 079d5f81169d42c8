// Package webpage writes the output of `nines report`: one HTML file that needs no network, script or font.
//
// A [Page] collects the outputs of eval, check, explain and improve. [Page.HTML] lays them out in sections of blocks,
// and markup.go turns those into HTML.
package webpage

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/output/report/plans"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A Page is the content of the HTML report on one model. It starts with a summary of the main services, which are
// called the headline services.
type Page struct {
	Answer     *report.Report       // the results of every service and system, with a headline unless it is a fault tree
	Required   *checks.Checks       // the verdicts on the requirements
	Target     []report.Requirement // the verdicts on the target of --to, the worst first; may be nil
	Explained  *explained.Explained // the causes of downtime, the headline services first
	Story      summary.Story
	Lead       string          // the headline service that the summary starts with; "" if it only compares them
	Fixes      Fixes           // for Lead
	Improved   *plans.Improved // plans to reach the target, the SLO or the next nine; may be nil
	Simulated  *report.Report  // the distributions; may be nil
	Overview   []chart.Picture // charts of all services and scenarios
	Graphs     []Graph         // the architecture
	TimeCharts []chart.Picture // measures over time
	Declared   []Declared      // the statements of the model, in the order of the file
	Source     []byte          // the text of the model, or nil if it is not shown
	Omitted    []string        // sentences that say what is missing from the page, and why
	Version    string          // of nines
	Command    string          // the command line that reproduces the page

	Spreads map[string][]chart.Picture // the charts of Simulated, by service
}

// A Graph is a diagram of the architecture.
type Graph struct {
	View    string // what it shows, such as "Dependencies"
	Picture chart.Picture
}

// MaxFixes is the number of fixes in the summary at the top of the page.
const MaxFixes = 3

// Fixes are the changes that help one service most.
type Fixes struct {
	List     []model.Improvement // at most MaxFixes, each with what it saves on its own
	Together *model.Value        // the availability, or the measure of the focus, with all of them; nil if unknown
}

// A Declared is one statement of the model file.
type Declared struct {
	Kind  string // its first word
	Name  string
	Text  string // in canonical form, without comments
	Said  string // the text of its comments
	Alone string // its availability without any dependencies, or "" if that is unknown
	Pos   model.Pos
}

// CopyRanges copies the likely range of each value from Explained to Answer and Required. A likely range shows how a
// value varies with the uncertain params. It is calculated only for the explained services.
func (p *Page) CopyRanges() {
	for _, from := range p.Explained.Results {
		for _, r := range []*report.Result{p.Answer.ResultOf(from.Name), p.Required.Reports[0].ResultOf(from.Name)} {
			if r == nil {
				continue
			}
			for m, v := range r.Measures {
				v.Range = cmp.Or(from.Measures[m].Range, v.Range)
				r.Measures[m] = v
			}
		}
	}
}

//go:embed page.css
var pageStyle string

// HTML writes the page. The same content always gives the same bytes.
func (p *Page) HTML(w io.Writer) error {
	v := &pageData{Page: p, source: sourceLines(p.Source), shades: map[chart.Shade]bool{}}
	v.layOut()
	return v.write(w)
}

// write writes a page that has been laid out.
func (v *pageData) write(w io.Writer) error {
	b := markup{sourceLines: len(v.source)}
	b.page(v)
	_, err := io.WriteString(w, b.String())
	return err
}

// pageData is a Page that has been laid out in sections and blocks.
type pageData struct {
	*Page
	Title    string
	Subtitle string
	Summary  firstScreen
	Sections []section

	explained *explained.Explained // Explained, with one explanation for all identical copies of a service
	source    []sourceLine
	shades    map[chart.Shade]bool // the colors of all pictures
}

// A section is a part of the page with an entry in the navigation.
type section struct {
	ID, Title string
	Blocks    []block

	placeText func(model.Pos) string // of the model that the section is about
}

// A block is a piece of a section. Its fields are written in this order, and most blocks set only one.
type block struct {
	Head         string
	Text         []string // paragraphs
	Facts        []fact
	Table        *htmlTable
	Figure       *figureBlock
	Requirements []layout.RequirementRow
	Notes        []pageNote
	Source       []sourceLine
	Fold         *foldedBlocks
}

// foldedBlocks are collapsed until the reader clicks on their title.
type foldedBlocks struct {
	Title  string
	Blocks []block
}

// folded returns blocks collapsed below a title, or nothing if there are none.
func folded(title string, blocks []block) []block {
	if len(blocks) == 0 {
		return nil
	}
	return []block{{Fold: &foldedBlocks{Title: title, Blocks: blocks}}}
}

// maxOpenRows is the number of rows above which tables that are only for reference are collapsed.
const maxOpenRows = 12

// foldedIfLong returns blocks, collapsed below a title if their tables have more than maxOpenRows rows.
func foldedIfLong(title string, blocks []block) []block {
	rows := 0
	for _, b := range blocks {
		if b.Table != nil {
			rows += len(b.Table.Rows)
		}
	}
	if rows <= maxOpenRows {
		return blocks
	}
	return folded(title, blocks)
}

// A fact is a labeled line, such as "Likely range".
type fact struct{ Label, Text, Definition string }

// A figureBlock is a picture. Narrow and Printed are set if it has another layout for phones or for paper.
type figureBlock struct {
	Wide, Narrow, Printed raw    // SVG elements
	Width                 int    // of Wide, in CSS pixels
	Scrolls               bool   // the picture scrolls sideways instead of shrinking
	NarrowFold            string // if set, Narrow is collapsed below this title
	Turned                bool   // the picture is printed on a landscape page of its own
}

// A sourceLine is a numbered line of the model file.
type sourceLine struct {
	Number int
	Text   string
}

// A pageNote is a warning or a note.
type pageNote struct {
	Severity, Code, Text string
	Line                 int // of the model, or 0
}

// layOut builds the title, the summary and all sections of the page.
func (v *pageData) layOut() {
	v.explained = v.Explained.WithCopiesMerged()
	v.warnOnce()
	v.setTitle()
	v.Summary = v.firstScreen()
	v.addSection("requirements", "Requirements", v.requirements())
	v.addSection("scenarios", "Scenarios", v.scenarios())
	v.addSection("data-loss", "Data loss", v.dataLoss())
	v.addSection("causes", v.causesTitle(), v.perService(v.causes))
	v.addSection("plan", v.planTitle(), append(v.wholePlan(), v.perService(v.plan)...))
	v.addSection("architecture", "Architecture", v.architecture())
	v.addSection("services", v.servicesTitle(), v.allServices())
	timeCharts := v.figures(v.TimeCharts)
	v.addSection("risk", "Risk over time", append(timeCharts, v.perService(v.distributions)...))
	v.addSection("inputs", "Inputs and assumptions", v.inputs())
	v.addSection("appendix", "Appendix", v.appendix())
}

// setTitle sets the title and subtitle of the page. The title combines the title of the model with the leading
// service, if there is one, as in "Web shop: checkout". Without a model title it is "Reliability of checkout".
// With neither it is "Reliability report". The subtitle names the file, the scenario and the params that were set.
func (v *pageData) setTitle() {
	v.Subtitle = strings.Join(v.Answer.InputPhrases(), " · ")
	title := safe.Text(v.Answer.Model)
	service := ""
	if v.Answer.InHeadline(v.Lead) {
		r := v.Answer.ResultOf(v.Lead)
		service = v.Answer.ServiceLabel(r.Name)
	}
	switch {
	case title == "" && service != "":
		v.Title = "Reliability of " + service
	case service == "" || strings.HasPrefix(strings.ToLower(title)+":", strings.ToLower(service)+":"):
		v.Title = cmp.Or(title, "Reliability report")
	case strings.ContainsAny(title, ":?!"): // a colon would look wrong
		v.Title = title + " (" + service + ")"
	default:
		v.Title = title + ": " + service
	}
}

// addSection appends a section with the given id, title and blocks to the HTML page, unless there are no blocks.
func (v *pageData) addSection(id, title string, blocks []block) {
	if len(blocks) > 0 {
		v.Sections = append(v.Sections, section{ID: id, Title: title, Blocks: blocks, placeText: v.Answer.PlaceText})
	}
}

// style returns the style sheet of the page, with the dark colors of its pictures. Call it after layOut.
func (v *pageData) style() raw {
	var b strings.Builder
	b.WriteString(pageStyle)
	b.WriteString("@media screen and (prefers-color-scheme: dark) {\n")
	// The pictures are drawn in light colors. Each rule finds one of them by its value and swaps in the dark color.
	byName := func(a, b chart.Shade) int { return strings.Compare(a.Light+a.Dark, b.Light+b.Dark) }
	for _, s := range slices.SortedFunc(maps.Keys(v.shades), byName) {
		fmt.Fprintf(&b, "svg [fill=\"%s\"] { fill: %s }\n", s.Light, s.Dark)
		fmt.Fprintf(&b, "svg [stroke=\"%s\"] { stroke: %s }\n", s.Light, s.Dark)
	}
	b.WriteString("}\n")
	return raw(b.String())
}

// explanationOf returns the explanation of a service, or nil if it has none.
func (v *pageData) explanationOf(name string) *model.Explanation {
	for i := range v.Explained.Explanations {
		if x := &v.Explained.Explanations[i]; x.Target.Name == name {
			return x
		}
	}
	return nil
}

// lossOf returns the explanation of the loss that the story names for a service, or nil if it has none.
func (v *pageData) lossOf(name string) *judge.Focused {
	x := v.explanationOf(name)
	if x == nil {
		return nil
	}
	return v.Explained.ViewOf(x).OfLoss().Loss()
}

// resultOf returns the result of an explained service, with all its measures if the page has them.
func (v *pageData) resultOf(x *model.Explanation) report.Result {
	if r := v.Answer.ResultOf(x.Target.Name); r != nil {
		return *r
	}
	return report.NewResult(x.Result)
}

// maxPictureWidth is the width in CSS pixels above which a picture scrolls instead of shrinking.
const maxPictureWidth = 1100

// figures renders each picture as inline SVG and returns a block for each. It records their colors in v.shades.
func (v *pageData) figures(list []chart.Picture) []block {
	inline := func(p chart.Picture, width, height vg.Length) raw {
		element, shades := chart.Inline(p, width, height)
		for _, s := range shades {
			v.shades[s] = true
		}
		return raw(element)
	}
	var blocks []block
	for _, p := range list {
		width, height := p.Size()
		f := &figureBlock{Wide: inline(p, width, height), Width: int(width)}
		r, hasPhoneLayout := p.(chart.Responsive)
		f.Scrolls = !hasPhoneLayout || f.Width > maxPictureWidth
		if hasPhoneLayout {
			width, height := r.Narrow()
			f.Narrow = inline(p, width, height)
		}
		redrawn, page := chart.ForPrint(p)
		f.Turned = page.Turned
		if redrawn != nil {
			f.Printed = inline(redrawn, page.Width, page.Height)
		}
		blocks = append(blocks, block{Figure: f})
	}
	return blocks
}
