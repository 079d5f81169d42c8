package engine

import (
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// TestDrawnDownMatchesDraws compares DrawnDown with how often DrawStaticStates draws the parts as down. The first two
// parts are down so rarely that the bias applies to them.
func TestDrawnDownMatchesDraws(t *testing.T) {
	const draws = 50_000
	b := simtest.NewBuilder()
	var leaves []int
	for _, down := range []float64{1e-9, 0.05, 0.6} {
		leaves = append(leaves, b.Leaf(b.Static(model.Prob{P: 1 - down, Q: down})))
	}
	x := compiled(t, b.Target("any", b.AtLeast(1, leaves...)))
	x.Stream.Start(1, 2, 3)
	isUp := func(part int) bool { return x.StaticCondition(part) == model.Up }
	for _, mayBias := range []bool{false, true} {
		for _, parts := range [][]int{{0}, {1}, {2}, {0, 1}, {0, 1, 2}} {
			seen := 0.0
			for range draws {
				x.DrawStaticStates(mayBias)
				if !slices.ContainsFunc(parts, isUp) {
					seen++
				}
			}
			expected := draws * x.P.DrawnDown(mayBias, parts...)
			if !(math.Abs(seen-expected) <= 4*math.Sqrt(expected)) {
				t.Errorf("bias %t, parts %v: DrawnDown expects %g draws, but there were %g", mayBias, parts, expected, seen)
			}
		}
	}
}
