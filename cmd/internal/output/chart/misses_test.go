package chart

import (
	"fmt"
	"image/color"
	"strings"
	"testing"
)

// A point that meets its limit is painted after the misses of all lines, and after the limit.
func TestPassingPointIsOnTop(t *testing.T) {
	low, high := Point{X: 1, Y: 1}, Point{X: 2, Y: 2}
	g := &Curves{Dotted: true, Marks: []Mark{{Name: "limit", At: 2}}, Lines: []Line{
		{Name: "passes", Points: []Point{low, high}, Missed: []Point{low}},
		{Name: "misses", Points: []Point{low, high}, Missed: []Point{low, high}},
	}}
	o := svgOptions(0, 0)
	text := string(drawn(t, g, o))
	last := func(ink color.Color) int {
		c := color.NRGBAModel.Convert(ink).(color.NRGBA)
		return strings.LastIndex(text, fmt.Sprintf("#%02x%02x%02x", c.R, c.G, c.B))
	}
	dot := last(o.Theme.Line(0))
	if miss, limit := last(o.Theme.Alarm), last(o.Theme.Ink); miss < 0 || dot < miss || dot < limit {
		t.Errorf("the dot is at byte %d, the last miss at %d and the limit at %d", dot, miss, limit)
	}
}
