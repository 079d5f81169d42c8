// Package chart draws charts as SVG, PNG or PDF, with the same bytes on every run. Each kind of chart has its own file.
//
// All charts follow one style. The title says what is shown, the subtitle explains the axes, and the last line names
// the model file and the method. Availability is drawn on an axis on which every nine takes the same space. The colors
// are safe for color-blind readers.
//
// A chart has a compact default size. At a requested size it fills the picture, and its text grows with it.
package chart

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"

	"nines/cmd/internal/lists"
)

// A Picture is something that can be drawn on a canvas.
type Picture interface {
	Title() string
	// Size is how large it is drawn by itself, in units of 1/96 inch on a screen.
	Size() (width, height vg.Length)
	// Draw puts it on c, and says whether there was anything to show and room for it.
	Draw(c draw.Canvas, t *Theme) bool
}

// A Responsive picture also has a shape for the screen of a phone. One that has
// not is scrolled there.
type Responsive interface {
	Picture
	Narrow() (width, height vg.Length)
}

// phoneWidth is the width of pictures for phones.
const phoneWidth = 360

// A format is one that a picture can be written in.
type format struct {
	name   string
	canvas func(width, height vg.Length, title string) vg.CanvasWriterTo
}

// To add a format, write its canvas and a row.
var formats = []format{
	{"svg", func(width, height vg.Length, title string) vg.CanvasWriterTo { return newSVG(width, height, title) }},
	{"png", func(width, height vg.Length, _ string) vg.CanvasWriterTo {
		const pixels = 2 // for each unit of length
		return vgimg.PngCanvas{Canvas: vgimg.NewWith(vgimg.UseWH(width, height), vgimg.UseDPI(pixels*int(vg.Inch)))}
	}},
	{"pdf", newPDF},
}

// Formats lists their names.
func Formats() []string { return lists.Map(formats, func(f format) string { return f.name }) }

// maxSide is the largest width or height of a picture. A PNG of that size takes 256 MB of memory.
const maxSide = 4000

// Options say how a picture is written. Width and Height of 0 leave the size
// to the picture.
type Options struct {
	Format        string // of Formats
	Theme         *Theme
	Width, Height float64
}

// ErrEmpty is the error of a picture that would show nothing.
var ErrEmpty = errors.New("the picture would be empty")

// Write draws a picture. The same picture always gives the same bytes.
func Write(w io.Writer, p Picture, o Options) error {
	width, height := p.Size()
	if o.Width > 0 {
		width, height = vg.Length(o.Width), vg.Length(o.Height)
	}
	if width > maxSide || height > maxSide {
		return fmt.Errorf("the picture would be %.0fx%.0f, but the limit is %dx%d", width, height, maxSide, maxSide)
	}
	out := formats[slices.Index(Formats(), o.Format)].canvas(width, height, p.Title())
	c := draw.New(out)
	if o.Width > 0 {
		zoom := zoomFor(p, width, height)
		c = Zoom(c, zoom)
		if a, ok := p.(Arranger); ok {
			p = a.Arrange(width/zoom, height/zoom, zoom)
		}
	}
	if !paint(c, p, o.Theme) {
		return ErrEmpty
	}
	_, err := out.WriteTo(w)
	return err
}

// paint fills the background and draws a picture on it.
func paint(c draw.Canvas, p Picture, t *Theme) bool {
	c.SetColor(t.Paper)
	c.Fill(c.Rectangle.Path())
	return p.Draw(c, t)
}
