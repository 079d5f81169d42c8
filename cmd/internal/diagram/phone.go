package diagram

import (
	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/chart"
)

// phone is the width of a drawing for a phone.
const phone = 360

// Narrow returns the shape for a phone.
func (d *drawing) Narrow() (width, height vg.Length) {
	n := d.narrow()
	scale := min(1, (phone-2*chart.Margin)/n.layout.Width)
	return phone, vg.Length(scale*n.layout.Height) + n.FrameHeight(phone, n.legend(chart.ThemeOf("light")))
}

// narrow lays the graph out for a phone, if it is wider; what reads from left to right stays.
func (d *drawing) narrow() *drawing {
	const room = phone - 2*chart.Margin
	if d.layout.Width <= room || d.Sideways {
		return d
	}
	g, layout := d.Column(d.layout, measure, func(text string, width float64) []string {
		return lineType(nil).Wrap(chart.Clean(text), vg.Length(width))
	}, room)
	return &drawing{Caption: d.Caption, Graph: g, layout: layout, inside: g.Inside()}
}
