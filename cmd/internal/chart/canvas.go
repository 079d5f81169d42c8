package chart

import (
	"image"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
)

// canvas is the state that pdf and svg share: the pen, and the transform from drawing coordinates (y up) to those of
// the document (y down).
type canvas struct {
	width, height vg.Length
	pen           pen
	stack         []pen
}

type pen struct {
	width     vg.Length
	dashes    []vg.Length
	offset    vg.Length
	colour    color.NRGBA
	transform matrix
}

// matrix is an affine map: x' = a x + c y + e, y' = b x + d y + f.
type matrix struct{ a, b, c, d, e, f float64 }

// times returns the transform that applies n first, then m.
func (m matrix) times(n matrix) matrix {
	return matrix{
		m.a*n.a + m.c*n.b, m.b*n.a + m.d*n.b, m.a*n.c + m.c*n.d, m.b*n.c + m.d*n.d,
		m.a*n.e + m.c*n.f + m.e, m.b*n.e + m.d*n.f + m.f,
	}
}

// angle in degrees, clockwise in the document, by which text is turned.
func (m matrix) angle() float64 { return math.Atan2(m.b, m.a)*180/math.Pi + 0 }

// scaled converts a length to the units of the document.
func (s *canvas) scaled(l vg.Length) float64 {
	m := s.pen.transform
	return float64(l) * math.Sqrt(math.Abs(m.a*m.d-m.b*m.c))
}

// at returns a point of the document.
func (s *canvas) at(p vg.Point) (x, y float64) {
	m, x, y := s.pen.transform, float64(p.X), float64(p.Y)
	return m.a*x + m.c*y + m.e, m.b*x + m.d*y + m.f
}

func newCanvas(width, height vg.Length) canvas {
	return canvas{width: width, height: height, pen: pen{width: 1, colour: color.NRGBA{A: 255}, transform: matrix{1, 0, 0, -1, 0, float64(height)}}}
}

func (s *canvas) Size() (vg.Length, vg.Length) { return s.width, s.height }

func (s *canvas) SetLineWidth(w vg.Length) { s.pen.width = w }

func (s *canvas) SetLineDash(pattern []vg.Length, offset vg.Length) {
	s.pen.dashes, s.pen.offset = slices.Clone(pattern), offset
}

func (s *canvas) SetColor(c color.Color) {
	if c == nil {
		c = color.Black
	}
	s.pen.colour = color.NRGBAModel.Convert(c).(color.NRGBA)
}

func (s *canvas) Rotate(radians float64) {
	sin, cos := math.Sincos(radians)
	s.pen.transform = s.pen.transform.times(matrix{cos, sin, -sin, cos, 0, 0})
}

func (s *canvas) Translate(p vg.Point) {
	s.pen.transform = s.pen.transform.times(matrix{1, 0, 0, 1, float64(p.X), float64(p.Y)})
}

func (s *canvas) Scale(x, y float64) {
	s.pen.transform = s.pen.transform.times(matrix{x, 0, 0, y, 0, 0})
}

func (s *canvas) Push() { s.stack = append(s.stack, s.pen) }

func (s *canvas) Pop() {
	last := len(s.stack) - 1
	s.pen, s.stack = s.stack[last], s.stack[:last]
}

// DrawImage is part of what a canvas can do; no picture of ours has images.
func (s *canvas) DrawImage(vg.Rectangle, image.Image) { panic("chart: no images") }

// A stroke is a piece of a path: a move, a line, a cubic curve or, without
// points, the way back to the start.
type stroke struct {
	op byte      // M, L, C or Z
	at []float64 // x and y of each point in the document
}

// strokes turns a path into pieces that every format knows. Its curves are cubic,
// and it begins with a move.
func (s *canvas) strokes(p vg.Path) []stroke {
	var list []stroke
	add := func(op byte, points ...vg.Point) {
		k := stroke{op: op}
		for _, p := range points {
			x, y := s.at(p)
			k.at = append(k.at, x, y)
		}
		list = append(list, k)
	}
	for _, c := range p {
		switch c.Type {
		case vg.MoveComp:
			add('M', c.Pos)
		case vg.LineComp:
			add('L', c.Pos)
		case vg.CurveComp:
			add('C', c.Control[0], c.Control[1], c.Pos)
		case vg.CloseComp:
			add('Z')
		case vg.ArcComp:
			// Cubic curves of a quarter of a circle at most are off by less than
			// 0.03 % of the radius (Goldapp, "Approximation of circular arcs by
			// cubic polynomials", 1991).
			pieces := max(1, int(math.Ceil(math.Abs(c.Angle)/(math.Pi/2)-1e-9)))
			step := c.Angle / float64(pieces)
			k := vg.Length(4.0 / 3 * math.Tan(step/4))
			on := func(angle float64) (at, along vg.Point) {
				sin, cos := math.Sincos(angle)
				x, y := c.Radius*vg.Length(cos), c.Radius*vg.Length(sin)
				return vg.Point{X: c.Pos.X + x, Y: c.Pos.Y + y}, vg.Point{X: -y, Y: x}
			}
			for i := range pieces {
				from, out := on(c.Start + float64(i)*step)
				to, in := on(c.Start + float64(i+1)*step)
				if i == 0 {
					add('L', from)
				}
				add('C', from.Add(out.Scale(k)), to.Sub(in.Scale(k)), to)
			}
		}
	}
	return list
}
