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

	"nines/cmd/internal/lists"
)

// fontStack names typefaces whose letters are as wide as those of Liberation
// Sans, which the layout is measured with. Where there is none of them, the
// length of each text makes the letters of another one fit.
const fontStack = "'Liberation Sans', Arimo, Helvetica, Arial, sans-serif"

// svg is a canvas that writes Scalable Vector Graphics 1.1. Text stays text:
// it can be searched and read out.
type svg struct {
	canvas
	title string
	body  strings.Builder
	inks  []string // the colour of every element, in their order
}

func newSVG(width, height vg.Length, title string) *svg {
	return &svg{canvas: newCanvas(width, height), title: title}
}

func (s *svg) Stroke(p vg.Path) {
	if s.pen.width <= 0 {
		return
	}
	fmt.Fprintf(&s.body, `<path d="%s" fill="none" %s stroke-width="%s"`, s.path(p), s.ink("stroke"), decimals(s.scaled(s.pen.width)))
	if len(s.pen.dashes) > 0 {
		fmt.Fprintf(&s.body, ` stroke-dasharray="%s"`, decimals(lists.Map(s.pen.dashes, s.scaled)...))
	}
	if s.pen.offset != 0 {
		fmt.Fprintf(&s.body, ` stroke-dashoffset="%s"`, decimals(s.scaled(s.pen.offset)))
	}
	s.body.WriteString("/>\n")
}

func (s *svg) Fill(p vg.Path) {
	fmt.Fprintf(&s.body, `<path d="%s" %s/>`+"\n", s.path(p), s.ink("fill"))
}

func (s *svg) path(p vg.Path) string {
	text := ""
	for _, k := range s.strokes(p) {
		text += string(k.op) + decimals(k.at...)
	}
	return text
}

func (s *svg) FillString(f font.Face, at vg.Point, text string) {
	if f.Font.Size == 0 {
		return
	}
	x, y := s.at(at)
	fmt.Fprintf(&s.body, `<text x="%s" y="%s" font-size="%s"`, decimals(x), decimals(y), decimals(s.scaled(f.Font.Size)))
	if width := s.scaled(f.Width(text)); width > 0 {
		fmt.Fprintf(&s.body, ` textLength="%s" lengthAdjust="spacingAndGlyphs"`, decimals(width))
	}
	if bold(f.Font) {
		s.body.WriteString(` font-weight="bold"`)
	}
	if angle := s.pen.transform.angle(); angle != 0 {
		fmt.Fprintf(&s.body, ` transform="rotate(%s)"`, decimals(angle, x, y))
	}
	fmt.Fprintf(&s.body, " %s>%s</text>\n", s.ink("fill"), escaped(text))
}

func (s *svg) WriteTo(w io.Writer) (int64, error) {
	size := fmt.Sprintf(`width="%s" height="%s" viewBox="%s"`, decimals(float64(s.width)), decimals(float64(s.height)), decimals(0, 0, float64(s.width), float64(s.height)))
	n, err := fmt.Fprintf(w, "<svg xmlns=\"http://www.w3.org/2000/svg\" %s role=\"img\" font-family=\"%s\">\n<title>%s</title>\n%s</svg>\n", size, fontStack, escaped(s.title), s.body.String())
	return int64(n), err
}

// ink returns an element the colour of the pen, with its opacity where it is not
// full.
func (s *svg) ink(attribute string) string {
	c := s.pen.colour
	ink := fmt.Sprintf("#%02x%02x%02x", c.R, c.G, c.B)
	s.inks = append(s.inks, ink)
	text := fmt.Sprintf(`%s="%s"`, attribute, ink)
	if c.A < 255 {
		text += fmt.Sprintf(` %s-opacity="%s"`, attribute, decimals(float64(c.A)/255))
	}
	return text
}

// decimals writes coordinates with two decimals at most, so that the last bits of
// another kind of processor do not show.
func decimals(list ...float64) string {
	var b []byte
	for i, x := range list {
		if i > 0 {
			b = append(b, ' ')
		}
		b = strconv.AppendFloat(b, math.Round(x*100)/100+0, 'f', -1, 64)
	}
	return string(b)
}

func escaped(text string) string {
	var b strings.Builder
	xml.EscapeText(&b, []byte(text)) // a Builder takes all
	return b.String()
}

// A Shade is a colour of the light theme and the one in its place in the dark
// one, as "#rrggbb".
type Shade struct{ Light, Dark string }

// Inline draws a picture of some size as an SVG element for a page, in the
// light theme, and lists its colours: rules of a style sheet that put one for
// the other make it dark. The element has no ids, so a page may have many.
func Inline(p Picture, width, height vg.Length) (element string, shades []Shade) {
	light, dark := newSVG(width, height, p.Title()), newSVG(width, height, p.Title())
	paint(draw.New(light), p, ThemeOf("light"))
	paint(draw.New(dark), p, ThemeOf("dark"))
	if len(light.inks) != len(dark.inks) {
		panic("chart: the theme changes the shape of a picture")
	}
	for i, ink := range light.inks {
		shades = append(shades, Shade{ink, dark.inks[i]})
	}
	var b strings.Builder
	light.WriteTo(&b) // a Builder takes all
	return b.String(), shades
}
