package chart

import (
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// fontStack lists fonts with the same metrics as Liberation Sans, which the layout is measured with. If a viewer has
// none of them, the textLength attribute stretches its own font to fit.
const fontStack = "'Liberation Sans', Arimo, Helvetica, Arial, sans-serif"

// svg is a canvas that writes SVG 1.1. It keeps text as text, so that it can be searched and read aloud.
type svg struct {
	canvas
	title  string
	body   strings.Builder
	colors []string // the color of each element so far, as "#rrggbb"
}

// newSVG returns an empty SVG canvas. The title is for screen readers and tooltips.
func newSVG(width, height vg.Length, title string) *svg {
	return &svg{canvas: newCanvas(width, height), title: title}
}

// Stroke adds the outline of p, drawn with the current pen. It does nothing unless the line width is above zero.
func (s *svg) Stroke(p vg.Path) {
	if s.pen.width <= 0 {
		return
	}
	fmt.Fprintf(&s.body, `<path d="%s" fill="none" %s stroke-width="%s"`,
		s.path(p), s.colorAttribute("stroke"), formatNumbers(s.scaled(s.pen.width)))
	if len(s.pen.dashes) > 0 {
		fmt.Fprintf(&s.body, ` stroke-dasharray="%s"`, formatNumbers(s.scaledDashes()...))
	}
	if s.pen.offset != 0 {
		fmt.Fprintf(&s.body, ` stroke-dashoffset="%s"`, formatNumbers(s.scaled(s.pen.offset)))
	}
	s.body.WriteString("/>\n")
}

// Fill adds the shape p, filled with the pen's color.
func (s *svg) Fill(p vg.Path) {
	fmt.Fprintf(&s.body, `<path d="%s" %s/>`+"\n", s.path(p), s.colorAttribute("fill"))
}

// path formats p as the d attribute of a path element.
func (s *svg) path(p vg.Path) string {
	text := ""
	for _, segment := range s.segments(p) {
		text += string(segment.op) + formatNumbers(segment.coordinates...)
	}
	return text
}

// FillString adds a text element in the pen's color whose baseline starts at a point. The element fixes the width of
// the text to the one measured in f. It does nothing if the font size is 0.
func (s *svg) FillString(f font.Face, at vg.Point, text string) {
	if f.Font.Size == 0 {
		return
	}
	x, y := s.toDocument(at)
	fmt.Fprintf(&s.body, `<text x="%s" y="%s" font-size="%s"`,
		formatNumbers(x), formatNumbers(y), formatNumbers(s.scaled(f.Font.Size)))
	if width := s.scaled(f.Width(text)); width > 0 {
		fmt.Fprintf(&s.body, ` textLength="%s" lengthAdjust="spacingAndGlyphs"`, formatNumbers(width))
	}
	if isBold(f.Font) {
		s.body.WriteString(` font-weight="bold"`)
	}
	if angle := s.pen.transform.angle(); angle != 0 {
		fmt.Fprintf(&s.body, ` transform="rotate(%s)"`, formatNumbers(angle, x, y))
	}
	fmt.Fprintf(&s.body, " %s>%s</text>\n", s.colorAttribute("fill"), escapeXML(text))
}

// WriteTo writes the complete svg element to w.
func (s *svg) WriteTo(w io.Writer) (int64, error) {
	const document = `<svg xmlns="http://www.w3.org/2000/svg" %s role="img" font-family="%s">
<title>%s</title>
%s</svg>
`
	width, height := float64(s.width), float64(s.height)
	size := fmt.Sprintf(`width="%s" height="%s" viewBox="%s"`,
		formatNumbers(width), formatNumbers(height), formatNumbers(0, 0, width, height))
	n, err := fmt.Fprintf(w, document, size, fontStack, escapeXML(s.title), s.body.String())
	return int64(n), err
}

// colorAttribute formats the pen's color as a "fill" or "stroke" attribute, with an opacity if it is translucent.
// It also records the color in s.colors.
func (s *svg) colorAttribute(attribute string) string {
	c := s.pen.color
	ink := fmt.Sprintf("#%02x%02x%02x", c.R, c.G, c.B)
	s.colors = append(s.colors, ink)
	text := fmt.Sprintf(`%s="%s"`, attribute, ink)
	if c.A < 255 {
		text += fmt.Sprintf(` %s-opacity="%s"`, attribute, formatNumbers(float64(c.A)/255))
	}
	return text
}

// formatNumbers formats numbers with at most two decimals, separated by spaces. The rounding hides floating-point
// differences between processors.
func formatNumbers(list ...float64) string {
	var b []byte
	for i, x := range list {
		if i > 0 {
			b = append(b, ' ')
		}
		b = strconv.AppendFloat(b, math.Round(x*100)/100+0, 'f', -1, 64) // adding 0 turns -0 into 0
	}
	return string(b)
}

// escapeXML escapes text for use in an XML element or attribute.
func escapeXML(text string) string {
	var b strings.Builder
	xml.EscapeText(&b, []byte(text)) // writing to a Builder cannot fail
	return b.String()
}

// A Shade pairs a color of the light theme with its counterpart in the dark theme, both as "#rrggbb".
type Shade struct{ Light, Dark string }

// Inline returns p as an SVG element for an HTML page, in the light theme. It also returns the color of each shape in
// both the light and the dark theme, from which the caller can write CSS rules for dark mode. The element has no ids,
// so a page can hold many.
func Inline(p Picture, width, height vg.Length) (element string, shades []Shade) {
	// Draw the picture in both themes. The shapes come in the same order, so their colors pair up by index.
	light := newSVG(width, height, p.Title())
	dark := newSVG(width, height, p.Title())
	paint(draw.New(light), p, ThemeOf("light"))
	paint(draw.New(dark), p, ThemeOf("dark"))
	if len(light.colors) != len(dark.colors) {
		panic("chart: the theme changes the shape of a picture")
	}
	for i, ink := range light.colors {
		shades = append(shades, Shade{Light: ink, Dark: dark.colors[i]})
	}
	var b strings.Builder
	light.WriteTo(&b) // writing to a Builder cannot fail
	return b.String(), shades
}
