package chart

import (
	"math"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
)

// A linear, proportional or exponential relation is drawn as a straight line.
func TestMatchScales(t *testing.T) {
	for name, c := range map[string]struct {
		x, y Axis
		f    func(float64) float64
	}{
		"linear":        {y: Axis{Of: Down}, f: func(x float64) float64 { return 1e-4 + 1e-5*x }},
		"steep":         {y: Axis{Of: Down}, f: func(x float64) float64 { return 1e-5 * (x - 0.9) }},
		"proportional":  {y: Axis{Of: Time, Log: true}, f: func(x float64) float64 { return 60 * x }},
		"from zero":     {y: Axis{Of: Time, Log: true}, f: func(x float64) float64 { return x - 1 }},
		"logarithmic x": {x: Axis{Log: true}, y: Axis{Of: Time}, f: func(x float64) float64 { return 60 * x }},
		"with a base":   {x: Axis{Log: true}, y: Axis{Of: Down}, f: func(x float64) float64 { return 1e-4 + 1e-5*x }},
		"with a zero":   {x: Axis{Log: true}, y: Axis{Of: Time}, f: func(x float64) float64 { return x - 1 }},
		"share":         {x: Axis{Log: true}, y: Axis{Of: Share}, f: func(x float64) float64 { return x / 100 }},
		"exponential":   {y: Axis{Of: Down}, f: func(x float64) float64 { return math.Pow(0.8, x) }},
	} {
		g := &Curves{X: c.x, Y: c.y, Lines: []Line{{}}}
		for _, x := range []float64{1, 2, 10, 50} {
			g.Lines[0].Points = append(g.Lines[0].Points, Point{X: x, Y: c.f(x)})
		}
		g.MatchScales()
		slope := func(from, to float64) float64 {
			return (g.Y.coordinate(c.f(to)) - g.Y.coordinate(c.f(from))) / (g.X.coordinate(to) - g.X.coordinate(from))
		}
		if !(math.Abs(slope(1, 2)/slope(10, 50)-1) < 1e-9) {
			t.Errorf("%s is bent on the axes %+v and %+v", name, g.X, g.Y)
		}
	}
}

func TestNumbersKeepTheirUnits(t *testing.T) {
	const text = "It is ≈ 3.5 h (31 %), or 12 min. Each pod × 3 costs 40 EUR."
	for width := vg.Length(60); width < 300; width += 5 {
		lines := Font{Size: textSize}.Wrap(text, width)
		for _, whole := range []string{"≈ 3.5 h", "(31 %),", "12 min.", "× 3", "40 EUR."} {
			if !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, whole) }) {
				t.Errorf("%q is broken in %q", whole, lines)
			}
		}
	}
}
