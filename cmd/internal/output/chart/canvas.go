package chart

import (
	"image"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
)

// A canvas holds the drawing state that the PDF and SVG writers share. It converts drawing coordinates, in which y
// points up, to document coordinates, in which y points down.
type canvas struct {
	width, height vg.Length
	pen           pen
	stack         []pen // saved by Push
}

// A pen is the graphics state that Push saves and Pop restores.
type pen struct {
	width     vg.Length // line width
	dashes    []vg.Length
	offset    vg.Length // where the dash pattern starts
	color     color.NRGBA
	transform matrix
}

// A matrix is an affine transform: x' = a x + c y + e, y' = b x + d y + f.
type matrix struct{ a, b, c, d, e, f float64 }

// compose returns the transform that applies n first, then m.
func (m matrix) compose(n matrix) matrix {
	return matrix{
		a: m.a*n.a + m.c*n.b,
		b: m.b*n.a + m.d*n.b,
		c: m.a*n.c + m.c*n.d,
		d: m.b*n.c + m.d*n.d,
		e: m.a*n.e + m.c*n.f + m.e,
		f: m.b*n.e + m.d*n.f + m.f,
	}
}

// angle returns the rotation of the transform in degrees, clockwise in the document.
func (m matrix) angle() float64 {
	return math.Atan2(m.b, m.a)*180/math.Pi + 0 // adding 0 turns -0 into 0
}

// scaled converts a length from drawing units to document units, by the scale factor of the current transform.
func (s *canvas) scaled(l vg.Length) float64 {
	m := s.pen.transform
	// The determinant is the factor for areas, so its root is the factor for lengths.
	return float64(l) * math.Sqrt(math.Abs(m.a*m.d-m.b*m.c))
}

// scaledDashes returns the current dash pattern in the units of the document, or nil for a solid line.
func (s *canvas) scaledDashes() []float64 {
	var dashes []float64
	for _, dash := range s.pen.dashes {
		dashes = append(dashes, s.scaled(dash))
	}
	return dashes
}

// toDocument converts a point from drawing coordinates to document coordinates.
func (s *canvas) toDocument(p vg.Point) (x, y float64) {
	m := s.pen.transform
	x, y = float64(p.X), float64(p.Y)
	return m.a*x + m.c*y + m.e, m.b*x + m.d*y + m.f
}

// newCanvas returns a canvas with a thin black pen and its origin in the lower left corner.
func newCanvas(width, height vg.Length) canvas {
	flipY := matrix{a: 1, d: -1, f: float64(height)}
	return canvas{width: width, height: height, pen: pen{width: 1, color: color.NRGBA{A: 255}, transform: flipY}}
}

// The exported methods below implement vg.Canvas.

// Size returns the width and height of the document.
func (s *canvas) Size() (vg.Length, vg.Length) { return s.width, s.height }

// SetLineWidth sets the width of later strokes.
func (s *canvas) SetLineWidth(w vg.Length) { s.pen.width = w }

// SetLineDash sets the dash pattern of later strokes. An empty pattern gives a solid line.
func (s *canvas) SetLineDash(pattern []vg.Length, offset vg.Length) {
	s.pen.dashes = slices.Clone(pattern)
	s.pen.offset = offset
}

// SetColor sets the color of later strokes, fills and text. Nil means black.
func (s *canvas) SetColor(c color.Color) {
	if c == nil {
		c = color.Black
	}
	s.pen.color = color.NRGBAModel.Convert(c).(color.NRGBA)
}

// Rotate rotates the drawing coordinates counterclockwise.
func (s *canvas) Rotate(radians float64) {
	sin, cos := math.Sincos(radians)
	s.pen.transform = s.pen.transform.compose(matrix{a: cos, b: sin, c: -sin, d: cos})
}

// Translate moves the origin of the drawing coordinates to p.
func (s *canvas) Translate(p vg.Point) {
	s.pen.transform = s.pen.transform.compose(matrix{a: 1, d: 1, e: float64(p.X), f: float64(p.Y)})
}

// Scale stretches the drawing coordinates by the factors x and y.
func (s *canvas) Scale(x, y float64) {
	s.pen.transform = s.pen.transform.compose(matrix{a: x, d: y})
}

// Push saves the pen and the transform on a stack.
func (s *canvas) Push() { s.stack = append(s.stack, s.pen) }

// Pop restores the state that the last Push saved.
func (s *canvas) Pop() {
	last := len(s.stack) - 1
	s.pen = s.stack[last]
	s.stack = s.stack[:last]
}

// DrawImage panics. vg.Canvas requires the method, but no chart contains images.
func (s *canvas) DrawImage(vg.Rectangle, image.Image) { panic("chart: no images") }

// A segment is one command of a path.
type segment struct {
	op          byte      // as in SVG: M (move), L (line), C (cubic curve) or Z (close)
	coordinates []float64 // x and y of each point, in document coordinates
}

// segments converts a path to commands that both SVG and PDF support. Arcs become cubic curves. The path must begin
// with a move, and its curves must be cubic.
func (s *canvas) segments(p vg.Path) []segment {
	var list []segment
	for _, c := range p {
		switch c.Type {
		case vg.MoveComp:
			list = append(list, s.newSegment('M', c.Pos))
		case vg.LineComp:
			list = append(list, s.newSegment('L', c.Pos))
		case vg.CurveComp:
			list = append(list, s.newSegment('C', c.Control[0], c.Control[1], c.Pos))
		case vg.CloseComp:
			list = append(list, s.newSegment('Z'))
		case vg.ArcComp:
			list = append(list, s.arcSegments(c)...)
		}
	}
	return list
}

// newSegment returns the command op for points that are given in drawing coordinates.
func (s *canvas) newSegment(op byte, points ...vg.Point) segment {
	result := segment{op: op}
	for _, p := range points {
		x, y := s.toDocument(p)
		result.coordinates = append(result.coordinates, x, y)
	}
	return result
}

// arcSegments returns a line to the start of an arc, followed by cubic curves that approximate the arc.
//
// Each curve covers at most a quarter circle. The error is then less than 0.03 % of the radius (Goldapp,
// "Approximation of circular arcs by cubic polynomials", 1991).
func (s *canvas) arcSegments(arc vg.PathComp) []segment {
	const rounding = 1e-9 // keeps a rounding error from adding a curve
	quarters := math.Abs(arc.Angle) / (math.Pi / 2)
	curves := max(1, int(math.Ceil(quarters-rounding)))
	step := arc.Angle / float64(curves)
	// The control points of a curve lie on the tangents at its ends, this many radii away from the ends.
	reach := vg.Length(4.0 / 3 * math.Tan(step/4))
	var list []segment
	for i := range curves {
		from, fromTangent := onArc(arc, arc.Start+float64(i)*step)
		to, toTangent := onArc(arc, arc.Start+float64(i+1)*step)
		if i == 0 {
			list = append(list, s.newSegment('L', from))
		}
		control1 := from.Add(fromTangent.Scale(reach))
		control2 := to.Sub(toTangent.Scale(reach))
		list = append(list, s.newSegment('C', control1, control2, to))
	}
	return list
}

// onArc returns the point of an arc at an angle, and the counterclockwise tangent there, which is one radius long.
func onArc(arc vg.PathComp, angle float64) (point, tangent vg.Point) {
	sin, cos := math.Sincos(angle)
	x, y := arc.Radius*vg.Length(cos), arc.Radius*vg.Length(sin)
	return vg.Point{X: arc.Pos.X + x, Y: arc.Pos.Y + y}, vg.Point{X: -y, Y: x}
}
