// Package chart draws what a command has found out, one file a kind, and the
// canvas that all pictures of nines are drawn on: SVG, PNG or PDF, with the
// same bytes on every run.
//
// House style. The title says what is shown, the line below it what the axis
// measures; axes carry units, availability stands on an axis where every nine
// takes the same space, and the last line says which file and which method it
// comes from. Colours can be told apart with colour-blind eyes, and lines
// differ in their dashes too.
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

// maxSide side of a picture, in units; a PNG then takes 256 MB of memory.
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

// Write draws a picture. The same picture gives the same bytes.
func Write(w io.Writer, p Picture, o Options) error {
	width, height := p.Size()
	if o.Width > 0 {
		width, height = vg.Length(o.Width), vg.Length(o.Height)
	}
	if width > maxSide || height > maxSide {
		return fmt.Errorf("a picture of %.0f x %.0f, at most %d x %d are drawn", width, height, maxSide, maxSide)
	}
	c := formats[slices.Index(Formats(), o.Format)].canvas(width, height, p.Title())
	if !paint(c, p, o.Theme) {
		return ErrEmpty
	}
	_, err := c.WriteTo(w)
	return err
}

// paint draws a picture on paper.
func paint(on vg.CanvasSizer, p Picture, t *Theme) bool {
	c := draw.New(on)
	c.SetColor(t.Paper)
	c.Fill(c.Rectangle.Path())
	return p.Draw(c, t)
}
