package chart

import (
	"image/color"
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A Table is a chart with a row for each item. From left to right, a row has its name, its bars or its dot, and columns
// of text.
type Table struct {
	Caption
	X       *Axis    // of the dots; nil for bars, which share a scale from 0
	Facets  []string // the names of the plots that stand side by side; nil for a single plot
	Columns []string // the headings of Row.Texts; a narrow picture leaves out the last ones
	Rows    []Row

	Tones map[Tone]string // the legend, which shows only the tones in use
	Limit string          // explains Row.Limit in the legend

	// Shorter returns a version with at most n rows, or as few as it can have, which accounts for what it leaves out.
	Shorter func(n int) *Table
	// Narrower is like Shorter for the facets. It may be nil.
	Narrower func(n int) *Table
}

// A Row holds the values of one item, or is a heading for the rows below it.
type Row struct {
	Name    string
	Heading bool
	Bars    []Bar
	Dot     *Dot
	Limit   float64 // the position of an upright line, such as an SLO; 0 for none
	Texts   []string
	Missed  bool // the dot and the last text have the alarm color
	Bold    bool
}

// A Bar reaches from one amount to a larger one. Neither is negative.
type Bar struct {
	From, To float64
	Text     string // follows the bar; may be ""
	Tone     Tone
	Facet    int
}

// A Dot is a value, with an interval if Low < High.
type Dot struct {
	Value, Low, High float64
	Beyond           bool // the axis does not stretch to show it, so it may become an arrow at the end
}

// A Tone is the role of a color.
type Tone uint8

const (
	Primary Tone = iota
	Secondary
	Neutral
	Alarming // a miss or a failure
)

func (tone Tone) color(t *Theme) color.Color {
	paler := func(c color.Color) color.Color { return blend(c.(color.NRGBA), t.Paper.(color.NRGBA), 0.5) }
	switch tone {
	case Secondary:
		return paler(t.Line(0))
	case Neutral:
		return paler(t.Muted)
	case Alarming:
		return t.Alarm
	}
	return t.Line(0)
}

func (r *Row) dotTone() Tone {
	if r.Missed {
		return Alarming
	}
	return Primary
}

const (
	defaultWidth  = 800
	narrowWidth   = 500 // a narrower picture has no room for names beside its data
	maxRowsHeight = 960 // the greatest total height of the rows, unless a size is requested
	maxNameShare  = 0.4 // the greatest share of the width that names may take
)

func (g *Table) legend(t *Theme) []Key {
	used := map[Tone]bool{}
	hasLimit := false
	for _, r := range g.Rows {
		for _, b := range r.Bars {
			used[b.Tone] = true
		}
		if r.Dot != nil {
			used[r.dotTone()] = true
		}
		hasLimit = hasLimit || r.Limit > 0
	}
	var keys []Key
	for _, tone := range []Tone{Alarming, Primary, Secondary, Neutral} {
		if used[tone] && g.Tones[tone] != "" {
			keys = append(keys, Key{Name: g.Tones[tone], Color: tone.color(t), Block: true})
		}
	}
	if hasLimit {
		keys = append(keys, Key{Name: g.Limit, Color: t.Ink, Upright: true})
	}
	return keys
}

// limited returns g with at most n rows, if it can be shortened. It keeps the title, which the user may have replaced.
func (g *Table) limited(n int) *Table {
	if n >= len(g.Rows) || g.Shorter == nil {
		return g
	}
	short := g.Shorter(max(n, 1))
	short.Head = g.Head
	short.SetVerdicts(g.Alert, g.Doubt)
	if g.Facets != nil { // The finding also covers the facets that Arrange has left out.
		short.Finding = g.Finding
	}
	return short
}

// height returns the height of the whole chart, if each row has the given padding.
func (g *Table) height(width, padding vg.Length) vg.Length {
	l := g.layOut(width-2*Margin, 1)
	rows := l.rowsHeight + vg.Length(len(g.Rows))*padding
	return g.FrameHeight(width, g.legend(anyTheme())) + l.above + rows + l.below
}

// defaultHeight returns the height at which all rows have ample room, or as many as maxRowsHeight allows.
func (g *Table) defaultHeight(width vg.Length) vg.Length {
	const padding = 6
	return g.limited(maxRowsHeight/(minRowHeight+padding)).height(width, padding)
}

// Size returns the default size, which grows with the number of rows and facets.
func (g *Table) Size() (width, height vg.Length) {
	const facetWidth = 130
	width = min(max(defaultWidth, vg.Length(len(g.Facets)+2)*facetWidth), maxSide)
	return width, g.defaultHeight(width)
}

// Narrow returns the size of the chart on a phone.
func (g *Table) Narrow() (width, height vg.Length) { return phoneWidth, g.defaultHeight(phoneWidth) }

// Fits reports whether there is room for all rows and columns, and for a wide plot.
func (g *Table) Fits(width, height vg.Length) bool {
	if vg.Length(len(g.Rows))*minRowHeight > height || len(g.Facets) > facetsIn(width) || g.barelyWraps(width) {
		return false
	}
	return g.layOut(width-2*Margin, 1).isRoomy && g.height(width, 0) <= height
}

// facetsIn returns how many facets have room in a picture. A comparison needs at least two.
func facetsIn(width vg.Length) int { return max(2, int(maxFacetsShare*(width-2*Margin)/minFacetWidth)) }

// Arrange leaves out the facets that have no room at a requested size.
func (g *Table) Arrange(width, _, _ vg.Length) Picture {
	if len(g.Facets) <= facetsIn(width) || g.Narrower == nil {
		return g
	}
	narrow := g.Narrower(facetsIn(width))
	narrow.Head = g.Head
	narrow.SetVerdicts(g.Alert, g.Doubt)
	narrow.Finding = g.Finding
	return narrow
}

// Draw draws as many rows as fit on c. It returns false if there are none.
func (g *Table) Draw(c draw.Canvas, t *Theme) bool {
	size := c.Size()
	n := min(len(g.Rows), int(size.Y/minRowHeight))
	for ; n > 0 && size.X >= 2*minPlotSide; n-- {
		if shown := g.limited(n); shown.height(size.X, 0) <= size.Y {
			area, _ := shown.Frame(c, t, shown.legend(t))
			shown.newPlot(area, t).draw()
			return true
		}
	}
	return false
}

// span returns the range of the dots and limits on the axis X. An axis of whole nines shows at least two.
func (g *Table) span() span {
	s := emptySpan()
	for _, r := range g.Rows {
		if r.Dot != nil && !r.Dot.Beyond {
			s.include(g.X, r.Dot.Value)
			s.includeInterval(g.X, r.Dot.Low, r.Dot.High)
		}
		if r.Limit > 0 {
			s.include(g.X, r.Limit)
		}
	}
	if !g.X.Whole || s.low > s.high {
		return s.padded(0)
	}
	const rounding = 1e-9
	low := math.Floor(s.low + rounding)
	whole := span{low: low, high: max(low+1, math.Ceil(s.high-rounding))}
	// Data that reach just past a whole nine do not get a further one, but end at a label such as 99.8 % or 99.95 %.
	step := math.Log10(2)
	nines := whole.high - whole.low
	if start := whole.low + 1 - step; nines > 1 && s.low >= start {
		whole.low = start
		nines--
	}
	if end := whole.high - 1 + step; nines > 1 && s.high <= end {
		whole.high = end
	}
	return whole
}
