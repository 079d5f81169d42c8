package chart

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestObserved checks that a fitted line gets steps and dotted ends, and that the axis covers the steps.
func TestObserved(t *testing.T) {
	line := Line{Points: []Point{{X: 0}, {X: 1, Y: 0.1}, {X: 2, Y: 0.2}, {X: 3, Y: 0.3}}}
	line.Observed = &Observed{From: 1, To: 2, Steps: []Point{{X: 1, Y: 0.1}, {X: 1.5, Y: 0.9}}}
	for lines, wantDotted := range map[int]int{1: 3, 2: 5} { // two ends for each line, and the legend
		g := &Curves{Caption: Caption{Head: "Fit"}, Lines: []Line{line, line}[:lines]}
		svg := string(drawn(t, g, Options{Format: "svg", Theme: anyTheme()}))
		dotted, steps := strings.Count(svg, "stroke-dasharray"), strings.Count(svg, `stroke-width="1.2"`)
		if dotted != wantDotted || steps != lines || strings.Contains(svg, ">observed<") != (lines == 1) {
			t.Errorf("%d lines have %d dotted lines and %d steps in\n%s", lines, dotted, steps, svg)
		}
		if _, y := g.dataSpans(); y.high != 0.9 {
			t.Errorf("the data ends at %g", y.high)
		}
	}
}

// TestObservedAges checks how many of a line's segments are solid, and how many are dotted on each side.
func TestObservedAges(t *testing.T) {
	line := Line{Observed: &Observed{From: 2, To: 5}}
	for x := range 10 {
		line.Points = append(line.Points, Point{X: float64(x), Y: float64(x * x)})
	}
	g := &Curves{Caption: Caption{Head: "Fit"}, Lines: []Line{line}}
	var got []string
	for path := range strings.Lines(string(drawn(t, g, Options{Format: "svg", Theme: anyTheme()}))) {
		if segments := strings.Count(path, "L"); segments > 1 && strings.Contains(path, `stroke-width="2.25"`) {
			got = append(got, fmt.Sprint(segments, strings.Contains(path, "stroke-dasharray")))
		}
	}
	if want := []string{"3 false", "2 true", "4 true"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
