package chart

import (
	"math"
	"slices"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// isNear allows for the rounding of the coordinates in an SVG.
func isNear[T ~float64](got, want T) bool { return math.Abs(float64(got-want)) < 0.11 }

func TestTagsTakeTheirRoom(t *testing.T) {
	font := Font{Size: labelSize}
	const name, height = "mmm mmm", 2 * (2*tagLineHeight + 2) / 0.85 // two tags of two lines
	for room, widest := range map[vg.Length]string{height + 1: "mmm", height - 1: name} {
		tags := []tag{{name: name, font: font}, {name: name, font: font}}
		if got := fitTags(tags, vg.Point{X: 200, Y: room}); !isNear(got, tagIndent+font.Width(widest)) {
			t.Errorf("in a height of %v, the margin is %v, want room for %q", room, got, widest)
		}
	}

	for marks, want := range map[int]vg.Length{1: 260, 20: 20*(tagLineHeight+2)/0.85 + gap} {
		g := &Curves{Y: Axis{Of: Share}, Marks: slices.Repeat([]Mark{{Name: "m", At: 0.5}}, marks)}
		if width, got := g.Narrow(); !isNear(got-g.FrameHeight(width, nil), want) {
			t.Errorf("%d marks: the picture is %v high, want %v and the frame", marks, got, want)
		}
	}
}

func TestFlagsStack(t *testing.T) {
	marks := []Mark{{Name: "a", At: 5}, {Name: "b", At: 5}, {Name: "c", At: 5}, {Name: "d", At: 1}}
	flags, height := placeFlags(marks, &Axis{Of: Time}, span{low: 0, high: 10}, draw.New(newSVG(400, 400, "")))
	for i, row := range []int{0, 1, 2, 0} {
		f := flags[i]
		if f.row != row || !isNear(f.right-f.left, Font{Size: labelSize}.Width(f.Name)+2*flagPadding) {
			t.Errorf("got %+v, want row %d and the padded width of the name", f, row)
		}
	}
	if !isNear(height, 3*flagHeight) {
		t.Errorf("three rows are %v high", height)
	}
}
