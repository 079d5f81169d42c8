package chart

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/cmd/internal/lists"
)

// Bars is a horizontal bar chart, such as the causes of downtime. If there is no room for all rows, it shows those with
// the longest bars and says how many are left out.
type Bars struct {
	Caption
	Groups  []string // what is compared: every row has one bar for each group
	Alarm   string   // legend of the highlighted rows, which have Row.Alarm set
	Calm    string   // legend of the other rows
	Rows    []Row
	Omitted int                    // items that the caller has already left out of Rows
	More    func(count int) string // the sentence that reports omitted items; may be nil
}

// A Row holds the bars of one item.
type Row struct {
	Name  string
	Alarm bool  // the row is drawn in the alarm color
	Rest  bool  // the row is the sum of several small items
	Keep  bool  // the row is shown even if its bars are short
	Count int   // number of items in the row, if more than one
	Bars  []Bar // one for each group
}

// Longest returns the length of the row's longest bar.
func (r Row) Longest() float64 {
	longest := 0.0
	for _, bar := range r.Bars {
		longest = max(longest, bar.Length)
	}
	return longest
}

// A Bar is an amount of zero or more, and the text at its end.
type Bar struct {
	Length float64
	Text   string
}

// maxBarHeight keeps a chart of one or two rows from becoming a block of color.
const maxBarHeight = 72

// rowHeight returns the minimum height of a row: one bar for each group, plus the spacing between rows.
func (b *Bars) rowHeight() vg.Length {
	const groupedBarHeight, singleBarHeight = 12, 15
	if len(b.Groups) > 1 {
		return vg.Length(len(b.Groups))*groupedBarHeight + spacing
	}
	return singleBarHeight + spacing
}

// limitRows returns a copy of the chart with only n rows, in their original order. Its subtitle says how many items
// were left out. n must not exceed the number of rows.
//
// Rows with Keep set are chosen first, and rows with Rest set last. Among equals, longer bars are chosen first.
func (b *Bars) limitRows(n int) *Bars {
	// Rows of a lower rank are kept first. Within a rank, longer bars go first.
	rank := func(r Row) int {
		switch {
		case r.Keep:
			return 0
		case r.Rest:
			return 2
		}
		return 1
	}
	order := lists.Indexes(len(b.Rows))
	slices.SortStableFunc(order, func(i, j int) int {
		r, s := b.Rows[i], b.Rows[j]
		return cmp.Or(cmp.Compare(rank(r), rank(s)), cmp.Compare(s.Longest(), r.Longest()))
	})
	slices.Sort(order[:n]) // back to the original order
	out := *b
	out.Rows = nil
	for _, i := range order[:n] {
		out.Rows = append(out.Rows, b.Rows[i])
	}
	for _, i := range order[n:] {
		out.Omitted += max(1, b.Rows[i].Count)
	}
	more := b.More
	if more == nil {
		more = notShown
	}
	if out.Omitted > 0 {
		out.Caption = b.WithNote(more(out.Omitted))
	}
	return &out
}

// height returns the minimum height of the chart with n rows.
func (b *Bars) height(width vg.Length, n int) vg.Length {
	shown := b.limitRows(n)
	// The height is the same in every theme.
	return vg.Length(n)*b.rowHeight() + shown.FrameHeight(width, shown.legend(ThemeOf("light")))
}

// defaultHeight returns the height at which all rows fit, or as many as maxRowsHeight allows.
func (b *Bars) defaultHeight(width vg.Length) vg.Length {
	return b.height(width, min(len(b.Rows), max(1, int(maxRowsHeight/b.rowHeight()))))
}

// Size returns the default size. The height grows with the number of rows, up to a limit.
func (b *Bars) Size() (width, height vg.Length) { return defaultWidth, b.defaultHeight(defaultWidth) }

// Narrow returns the size of the chart on a phone: phoneWidth, and a height that grows with the number of rows, up to
// a limit.
func (b *Bars) Narrow() (width, height vg.Length) { return phoneWidth, b.defaultHeight(phoneWidth) }

// Fits reports whether there is room for all rows.
func (b *Bars) Fits(width, height vg.Length) bool { return b.height(width, len(b.Rows)) <= height }

// legend returns one entry for each group of bars if there are several groups. Otherwise it has entries only if some
// row is in the alarm color. They give b.Alarm for that color and b.Calm for the color of the other rows.
func (b *Bars) legend(t *Theme) []Key {
	list := keysOf(b.Groups, t)
	hasAlarmRow := slices.ContainsFunc(b.Rows, func(r Row) bool { return r.Alarm })
	if len(b.Groups) > 1 || !hasAlarmRow {
		return list
	}
	if b.Alarm != "" {
		list = append(list, Key{Name: b.Alarm, Color: t.Alarm, Block: true})
	}
	hasCalmRow := slices.ContainsFunc(b.Rows, func(r Row) bool { return !r.Alarm && !r.Rest })
	if hasCalmRow && b.Calm != "" {
		list = append(list, Key{Name: b.Calm, Color: t.Line(0), Block: true})
	}
	return list
}

// Draw draws the chart on c, spreading the rows over the available height. It returns false if there are no rows or
// no row fits.
func (b *Bars) Draw(c draw.Canvas, t *Theme) bool {
	size := c.Size()
	fitting := rowsThatFit(len(b.Rows), b.rowHeight(), size.Y, func(n int) vg.Length { return b.height(size.X, n) })
	b = b.limitRows(fitting)
	c, _ = b.Frame(c, t, b.legend(t)) // draws the caption and the legend, and returns the area between them
	// The last row needs no spacing after it.
	if len(b.Rows) == 0 || c.Size().Y < b.rowHeight()-spacing || c.Size().X < minPlotSide {
		return false
	}
	pitch := c.Size().Y / vg.Length(len(b.Rows)) // distance from row to row
	groups := vg.Length(max(1, len(b.Groups)))
	// The spacing between rows grows with the pitch. The bars of a row share the remaining height.
	const maxSpacingGrowth = 2.5
	spacingGrowth := min(pitch/b.rowHeight(), maxSpacingGrowth)
	height := min((pitch-spacing*spacingGrowth)/groups, maxBarHeight)
	growth := rowGrowth(pitch / groups) // factor by which the text is enlarged
	name := Font{Size: textSize * growth, Color: t.Ink}
	amount := Font{Size: labelSize * growth, Color: t.Ink}

	// The bars get the width that the names and the amounts leave.
	var nameWidth, textWidth vg.Length
	longest := 0.0
	for _, r := range b.Rows {
		nameWidth = max(nameWidth, name.Width(r.Name))
		longest = max(longest, r.Longest())
		for _, bar := range r.Bars {
			textWidth = max(textWidth, amount.Width(bar.Text))
		}
	}
	nameWidth = min(nameWidth, maxNameShare*c.Size().X)
	left := c.Min.X + nameWidth + gap
	room := max(0, c.Size().X-nameWidth-2*gap-textWidth)
	for i, r := range b.Rows {
		middle := c.Max.Y - (vg.Length(i)+0.5)*pitch
		// Left and Right name the side of the point on which the text goes.
		name.Write(c, vg.Point{X: c.Min.X + nameWidth, Y: name.baseline(middle)}, Left, name.Fit(r.Name, nameWidth))
		if i > 0 && len(b.Groups) > 1 { // some bars may be missing, so show where a row ends
			c.StrokeLine2(draw.LineStyle{Color: t.Faint, Width: 0.8}, c.Min.X, middle+pitch/2, c.Max.X, middle+pitch/2)
		}
		for k, bar := range r.Bars {
			end := left
			if longest > 0 {
				end += room * vg.Length(bar.Length/longest)
			}
			fill := t.Line(k)
			if r.Alarm && len(b.Groups) == 1 {
				fill = t.Alarm
			} else if r.Rest && len(b.Groups) == 1 {
				fill = t.Muted
			}
			low := middle + (groups/2-vg.Length(k+1))*height // lower edge of bar k, counted from the top
			if bar.Length > 0 {
				// Leave a thin gap between bars, and keep a tiny bar visible.
				const cornerRadius = 1.5
				Box(c, rectangle(left, low+1, max(end, left+1), low+height-1), cornerRadius, fill)
			}
			amount.Write(c, vg.Point{X: end + 6, Y: amount.baseline(low + height/2)}, Right, bar.Text)
		}
	}
	return true
}
