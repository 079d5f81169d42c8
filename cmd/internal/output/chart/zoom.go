package chart

import (
	"slices"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// To make text grow with the requested size, a picture is laid out on a small canvas and then magnified. For example, a
// slide of 1280 x 720 pixels may be laid out at a height of 400, and magnified 1.8 times. A taller canvas has room for
// more content, but its text comes out smaller.
//
// These constants limit the height of the canvas for a 16:9 picture. The label sizes are for the slide in the example.
const (
	roomyHeight   = 400 // labels are about 20 pixels high
	crowdedHeight = 520 // labels are about 15 pixels high, the least that an audience can read
	slideAspect   = 16.0 / 9
)

// A Fitter is a picture that can tell whether all of its content has room at some size.
type Fitter interface {
	Fits(width, height vg.Length) bool
}

// An Arranger is a picture that chooses a layout to suit a requested size.
type Arranger interface {
	// Arrange returns the picture to draw on a canvas of the given size, which will be magnified by zoom.
	Arrange(width, height, zoom vg.Length) Picture
}

// zoomFor returns the magnification of a picture at a requested size. It tries canvas heights from roomyHeight up to
// crowdedHeight, which give ever smaller magnifications. It takes the first at which the whole picture fits, or else
// the last. The result is at least 1, so text is never smaller than at the default size.
func zoomFor(p Picture, width, height vg.Length) vg.Length {
	const step = 10 // between the canvas heights that are tried

	slideHeight := min(height, width/slideAspect) // of the largest 16:9 area within the picture
	fitter, isFitter := p.(Fitter)
	zoom := vg.Length(1)
	for canvasHeight := vg.Length(roomyHeight); canvasHeight <= crowdedHeight; canvasHeight += step {
		zoom = max(1, slideHeight/canvasHeight)
		if !isFitter || fitter.Fits(width/zoom, height/zoom) {
			break
		}
	}
	return zoom
}

// Zoom returns a view of c on which everything is drawn larger by a factor. Unlike c.Scale, it keeps the text of a
// PNG sharp and also scales the width of its lines.
func Zoom(c draw.Canvas, factor vg.Length) draw.Canvas {
	return draw.Canvas{
		Canvas:    zoomed{Canvas: c.Canvas, factor: factor},
		Rectangle: vg.Rectangle{Min: c.Min.Scale(1 / factor), Max: c.Max.Scale(1 / factor)},
	}
}

// zoomed multiplies all lengths by a factor before it passes them on.
type zoomed struct {
	vg.Canvas
	factor vg.Length
}

// SetLineWidth sets the line width of the underlying canvas to width times the zoom factor.
func (z zoomed) SetLineWidth(width vg.Length) { z.Canvas.SetLineWidth(width * z.factor) }

// SetLineDash sets the dash pattern of the underlying canvas, with all lengths multiplied by the zoom factor.
func (z zoomed) SetLineDash(pattern []vg.Length, offset vg.Length) {
	pattern = slices.Clone(pattern)
	for i := range pattern {
		pattern[i] *= z.factor
	}
	z.Canvas.SetLineDash(pattern, offset*z.factor)
}

// Translate moves the origin of the underlying canvas by an offset times the zoom factor.
func (z zoomed) Translate(by vg.Point) { z.Canvas.Translate(by.Scale(z.factor)) }

// Stroke draws the outline of p on the underlying canvas, magnified by the zoom factor.
func (z zoomed) Stroke(p vg.Path) { z.Canvas.Stroke(z.path(p)) }

// Fill fills the shape p on the underlying canvas, magnified by the zoom factor.
func (z zoomed) Fill(p vg.Path) { z.Canvas.Fill(z.path(p)) }

// FillString writes text on the underlying canvas, with its position and font size multiplied by the zoom factor.
func (z zoomed) FillString(face font.Face, at vg.Point, text string) {
	face.Font.Size *= z.factor
	z.Canvas.FillString(face, at.Scale(z.factor), text)
}

// path returns a copy of p with all coordinates and radii multiplied by the zoom factor.
func (z zoomed) path(p vg.Path) vg.Path {
	p = slices.Clone(p)
	for i := range p {
		piece := &p[i]
		piece.Pos = piece.Pos.Scale(z.factor)
		piece.Radius *= z.factor
		piece.Control = slices.Clone(piece.Control)
		for k := range piece.Control {
			piece.Control[k] = piece.Control[k].Scale(z.factor)
		}
	}
	return p
}
