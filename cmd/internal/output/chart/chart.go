// Package chart draws charts as SVG, PNG or PDF, with the same bytes on every run. Each kind of chart has its own file.
//
// Package plots fills in a [Table], [Stacks], [Curves] or [Distribution] value. Each of them is a [Picture], as
// are the diagrams of package diagram. [Write] creates a canvas for the requested format and has the picture draw
// itself on it in the colors of a [Theme]. [Inline] does the same for an HTML page.
//
// All charts follow one style. The title says what is shown, the next line states the finding, the subtitle explains
// the axes, and the last line names the model file and the method. Availability is drawn on an axis on which every nine
// takes the same space. The colors are safe for color-blind readers.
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
)

// A Picture is something that can be drawn on a canvas.
type Picture interface {
	Title() string
	SetTitle(title string)
	SetVerdicts(alert, doubt string)
	// Size returns the default size, in units of 1/96 inch on a screen.
	Size() (width, height vg.Length)
	// Draw draws the picture on c. It returns false if there is nothing to show or no room for it.
	Draw(c draw.Canvas, t *Theme) bool
}

// A Responsive picture also has a size for phone screens, which Narrow returns. Other pictures scroll on a phone.
type Responsive interface {
	Picture
	Narrow() (width, height vg.Length)
}

// phoneWidth is the width of pictures for phones.
const phoneWidth = 360

// A format is an output file format and the constructor of its canvas.
type format struct {
	name      string
	newCanvas func(width, height vg.Length, title string) vg.CanvasWriterTo
}

// formats lists the output formats. To add one, implement its canvas and add a row.
var formats = []format{
	{name: "svg", newCanvas: func(width, height vg.Length, title string) vg.CanvasWriterTo {
		return newSVG(width, height, title)
	}},
	{name: "png", newCanvas: newPNG},
	{name: "pdf", newCanvas: newPDF},
}

// newPNG returns a PNG canvas with two pixels per unit of length. The title is not stored.
func newPNG(width, height vg.Length, _ string) vg.CanvasWriterTo {
	const dpi = 2 * int(vg.Inch) // vg.Inch is the number of units in an inch
	return vgimg.PngCanvas{Canvas: vgimg.NewWith(vgimg.UseWH(width, height), vgimg.UseDPI(dpi))}
}

// Formats returns the names of the output formats.
func Formats() []string {
	var names []string
	for _, f := range formats {
		names = append(names, f.name)
	}
	return names
}

// maxSide is the largest width or height of a picture. A PNG of that size takes 256 MB of memory.
const maxSide = 4000

// Options control how Write renders a picture.
type Options struct {
	Format        string // one of Formats
	Theme         *Theme
	Width, Height float64 // 0 selects the picture's default size

	Undrawable func(text string) // receives each text with characters that the picture lacks; may be nil
}

// ErrEmpty is returned by Write for a picture that would show nothing.
var ErrEmpty = errors.New("the picture would be empty")

// Write draws p and writes it to w as a file in the format o.Format. The same picture always gives the same bytes.
// Write returns an error if the picture is too large or empty, or if writing fails.
func Write(w io.Writer, p Picture, o Options) error {
	width, height := p.Size()
	if o.Width > 0 {
		width, height = vg.Length(o.Width), vg.Length(o.Height)
	}
	if width > maxSide || height > maxSide {
		return fmt.Errorf("the picture would be %.0fx%.0f, but the limit is %dx%d", width, height, maxSide, maxSide)
	}
	chosen := formats[slices.Index(Formats(), o.Format)]
	out := chosen.newCanvas(width, height, p.Title())
	if o.Undrawable != nil && o.Format != "svg" {
		out = glyphChecker{CanvasWriterTo: out, options: o}
	}
	c := draw.New(out)
	// At a requested size, the picture is laid out on a smaller canvas and then magnified.
	if o.Width > 0 {
		zoom := zoomFor(p, width, height)
		c = Zoom(c, zoom)
		if a, ok := p.(Arranger); ok {
			p = a.Arrange(width/zoom, height/zoom, zoom) // the picture chooses a layout that suits this size
		}
	}
	if !paint(c, p, o.Theme) {
		return ErrEmpty
	}
	_, err := out.WriteTo(w)
	return err
}

// paint fills the background of c and draws p on it. It reports whether p had anything to show.
func paint(c draw.Canvas, p Picture, t *Theme) bool {
	c.SetColor(t.Paper)
	c.Fill(c.Rectangle.Path())
	return p.Draw(c, t)
}
