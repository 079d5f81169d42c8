package chart

import (
	"bytes"
	"io"
	"time"

	"codeberg.org/go-pdf/fpdf"
	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/lists"
)

// pdf is a canvas that writes a page in the Portable Document Format, with the
// letters that it uses embedded.
type pdf struct {
	canvas
	doc *fpdf.Fpdf
}

func newPDF(width, height vg.Length, title string) vg.CanvasWriterTo {
	epoch := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC) // the true date would change the bytes
	doc := fpdf.NewCustom(&fpdf.InitType{UnitStr: "pt", Size: fpdf.SizeType{Wd: float64(width), Ht: float64(height)}})
	doc.SetCatalogSort(true)
	doc.SetCreationDate(epoch)
	doc.SetModificationDate(epoch)
	doc.SetTitle(title, true)
	doc.SetMargins(0, 0, 0)
	doc.SetAutoPageBreak(false, 0)
	doc.AddPage()
	doc.SetLineJoinStyle("round")
	return &pdf{newCanvas(width, height), doc}
}

// ink sets a colour of the document to that of the pen.
func (d *pdf) ink(set func(r, g, b int)) {
	c := d.pen.colour
	set(int(c.R), int(c.G), int(c.B))
	d.doc.SetAlpha(float64(c.A)/255, "Normal")
}

func (d *pdf) Stroke(p vg.Path) {
	if d.pen.width <= 0 {
		return
	}
	d.ink(d.doc.SetDrawColor)
	d.doc.SetLineWidth(d.scaled(d.pen.width))
	d.doc.SetDashPattern(lists.Map(d.pen.dashes, d.scaled), d.scaled(d.pen.offset))
	d.path(p)
	d.doc.DrawPath("D")
}

func (d *pdf) Fill(p vg.Path) {
	d.ink(d.doc.SetFillColor)
	d.path(p)
	d.doc.DrawPath("F")
}

func (d *pdf) path(p vg.Path) {
	for _, k := range d.strokes(p) {
		switch at := k.at; k.op {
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

func (d *pdf) FillString(f font.Face, at vg.Point, text string) {
	if f.Font.Size == 0 {
		return
	}
	style := ""
	if bold(f.Font) {
		style = "B"
	}
	if d.doc.GetFontDesc("sans", style) == (fpdf.FontDescType{}) { // it is embedded once
		var typeface bytes.Buffer
		if _, err := f.Face.WriteSourceTo(nil, &typeface); err != nil {
			panic(err) // it was read from memory
		}
		d.doc.AddUTF8FontFromBytes("sans", style, typeface.Bytes())
	}
	d.doc.SetFont("sans", style, d.scaled(f.Font.Size))
	d.ink(d.doc.SetTextColor)
	x, y := d.at(at)
	d.doc.TransformBegin()
	d.doc.TransformRotate(-d.pen.transform.angle(), x, y)
	d.doc.Text(x, y, text)
	d.doc.TransformEnd()
}

// bold reports whether a font is one.
func bold(f font.Font) bool { return f.Weight >= stdfont.WeightSemiBold }

func (d *pdf) WriteTo(w io.Writer) (int64, error) {
	var text bytes.Buffer
	if err := d.doc.Output(&text); err != nil {
		return 0, err
	}
	return text.WriteTo(w)
}
