package diagram

import (
	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/words/safe"
)

// phoneWidth is the width of a drawing for a phone.
const phoneWidth = 360

// Narrow returns the size of the drawing on a phone, including its caption. The width is always phoneWidth. If even the
// layout from forPhone is too wide, that layout is scaled down to fit, which reduces the height.
func (d *drawing) Narrow() (width, height vg.Length) {
	phone := d.forPhone()
	scale := min(1, (phoneWidth-2*chart.Margin)/phone.layout.Width)
	return phoneWidth, vg.Length(scale*phone.layout.Height) + phone.frameHeight(phoneWidth)
}

// forPhone returns the drawing with a layout that fits a phone. It returns d itself if d already fits or is a block
// diagram.
func (d *drawing) forPhone() *drawing {
	const room = phoneWidth - 2*chart.Margin
	if d.layout.Width <= room || d.Sideways { // Sideways is set for a block diagram
		return d
	}
	wrap := func(text string, width float64) []string {
		font := chart.Font{Size: graph.LineSize}
		return font.Wrap(safe.Text(text), vg.Length(width))
	}
	// Column rearranges the boxes to fit the width, and turns the edges into lines of text.
	g, layout := wrapped(d.unwrapped, room).Column(d.layout, measure, wrap, room)
	return &drawing{Caption: d.Caption, Graph: g, layout: layout, children: g.Inside()}
}
