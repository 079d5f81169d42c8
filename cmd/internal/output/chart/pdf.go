package chart

import (
	"bytes"
	"io"
	"time"

	"codeberg.org/go-pdf/fpdf"
	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
)

// pdf is a canvas that writes a one-page PDF document with embedded fonts.
type pdf struct {
	canvas
	doc *fpdf.Fpdf
}

// newPDF returns an empty PDF canvas. Its dates are fixed, so the output is reproducible.
func newPDF(width, height vg.Length, title string) vg.CanvasWriterTo {
	epoch := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC) // the true date would change the bytes
	doc := fpdf.NewCustom(&fpdf.InitType{UnitStr: "pt", Size: fpdf.SizeType{Wd: float64(width), Ht: float64(height)}})
	doc.SetCatalogSort(true) // writes fonts and other resources in a fixed order
	doc.SetCreationDate(epoch)
	doc.SetModificationDate(epoch)
	doc.SetTitle(title, true) // true means UTF-8
	doc.SetMargins(0, 0, 0)
	doc.SetAutoPageBreak(false, 0)
	doc.AddPage()
	doc.SetLineJoinStyle("round")
	return &pdf{canvas: newCanvas(width, height), doc: doc}
}

// applyColor passes the pen's color to set, which is one of the document's color setters, and sets the opacity.
func (d *pdf) applyColor(set func(r, g, b int)) {
	c := d.pen.color
	set(int(c.R), int(c.G), int(c.B))
	d.doc.SetAlpha(float64(c.A)/255, "Normal")
}

// Stroke draws the outline of p with the current pen. It does nothing unless the line width is above zero.
func (d *pdf) Stroke(p vg.Path) {
	if d.pen.width <= 0 {
		return
	}
	d.applyColor(d.doc.SetDrawColor)
	d.doc.SetLineWidth(d.scaled(d.pen.width))
	d.doc.SetDashPattern(d.scaledDashes(), d.scaled(d.pen.offset))
	d.path(p)
	d.doc.DrawPath("D") // "D" draws the outline, and "F" fills it
}

// Fill fills p with the pen's color.
func (d *pdf) Fill(p vg.Path) {
	d.applyColor(d.doc.SetFillColor)
	d.path(p)
	d.doc.DrawPath("F")
}

// path makes p the document's current path, without painting it.
func (d *pdf) path(p vg.Path) {
	for _, s := range d.segments(p) {
		at := s.coordinates // x and y of each point
		switch s.op {       // as in SVG: move, line, cubic curve or close
		case 'M':
			d.doc.MoveTo(at[0], at[1])
		case 'L':
			d.doc.LineTo(at[0], at[1])
		case 'C':
			d.doc.CurveBezierCubicTo(at[0], at[1], at[2], at[3], at[4], at[5])
		case 'Z':
			d.doc.ClosePath()
		}
	}
}

// FillString writes text with its baseline starting at a point. It embeds the font on first use.
func (d *pdf) FillString(f font.Face, at vg.Point, text string) {
	if f.Font.Size == 0 {
		return
	}
	style := ""
	if isBold(f.Font) {
		style = "B"
	}
	if d.doc.GetFontDesc("sans", style) == (fpdf.FontDescType{}) { // not embedded yet
		var typeface bytes.Buffer
		if _, err := f.Face.WriteSourceTo(nil, &typeface); err != nil {
			panic(err) // copying from memory to memory cannot fail
		}
		d.doc.AddUTF8FontFromBytes("sans", style, typeface.Bytes())
	}
	d.doc.SetFont("sans", style, d.scaled(f.Font.Size))
	d.applyColor(d.doc.SetTextColor)
	x, y := d.toDocument(at)
	d.doc.TransformBegin()
	d.doc.TransformRotate(-d.pen.transform.angle(), x, y) // fpdf's angles are counterclockwise
	d.doc.Text(x, y, text)
	d.doc.TransformEnd()
}

// isBold reports whether f is semibold or heavier.
func isBold(f font.Font) bool { return f.Weight >= stdfont.WeightSemiBold }

// WriteTo finishes the document and writes it to w.
func (d *pdf) WriteTo(w io.Writer) (int64, error) {
	var text bytes.Buffer
	if err := d.doc.Output(&text); err != nil {
		return 0, err
	}
	return text.WriteTo(w)
}
