package chart

import "gonum.org/v1/plot/vg"

// A Page is the room for a picture on a sheet of paper, in CSS pixels.
type Page struct {
	Width, Height vg.Length
	Turned        bool // the sheet is in landscape orientation
}

// a4 is the room that the style sheet of the report gives a picture, on an upright and on a turned sheet.
var a4 = []Page{{Width: 680, Height: 925}, {Width: 1009, Height: 620, Turned: true}}

// LeastPrintedSize is the smallest font size on paper, in CSS pixels. It is a little over 6 points.
const LeastPrintedSize = 8.05

// A Printable picture has another layout for paper, in case it is too large for a page.
type Printable interface {
	// OnPaper chooses one of the pages, and returns a picture to draw at its size.
	OnPaper(pages []Page) (Picture, Page)
}

// ForPrint returns the size at which to draw p, so that its text is readable when the picture is scaled to an A4 page.
// If the usual picture will do, redrawn is nil.
func ForPrint(p Picture) (redrawn Picture, size Page) {
	const leastScale = LeastPrintedSize / noteSize
	width, height := p.Size()
	for _, page := range a4 {
		if min(page.Width/width, page.Height/height) >= leastScale {
			return nil, Page{Width: width, Height: height, Turned: page.Turned}
		}
	}
	if printable, ok := p.(Printable); ok {
		return printable.OnPaper(a4)
	}
	// A chart moves its rows closer together, and then accounts for those that it leaves out.
	return p, Page{Width: min(width, a4[0].Width/leastScale), Height: min(height, a4[0].Height/leastScale)}
}
