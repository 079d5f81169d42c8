package lower

import (
	"fmt"
	"maps"
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
)

// Each peak is where the derivative of the cost is zero, for a detection D, a switch S and a tolerance T.
func TestCostliestRepair(t *testing.T) {
	fixed := func(detect, change float64) *model.Waiting {
		return &model.Waiting{Detect: dist.Fixed{Time: detect}, Switch: dist.Fixed{Time: change}}
	}
	random := &model.Waiting{Detect: dist.Exponential{MeanTime: 6000}, Switch: dist.Fixed{}}
	for name, test := range map[string]struct {
		w                               *model.Waiting
		overlap, tolerated, above, want float64
	}{
		"no failover":                 {overlap: 1, want: model.ShortestRepair},
		"no failover: overlap × T":    {overlap: 3, tolerated: 600, want: 1800},
		"no failover, a long T":       {overlap: 2, tolerated: day, want: model.LongestRepair},
		"DS / (D + S)":                {w: fixed(3600, 7200), overlap: 1, want: 2400},
		"overlaps":                    {w: fixed(3600, 7200), overlap: 2, want: 4800},
		"T inside":                    {w: fixed(0, 60), overlap: 1, tolerated: 1200, want: 1200},
		"(D - T) / ln(D / T)":         {w: fixed(1800, 0), overlap: 1, above: 600, want: 1200 / math.Log(3)},
		"T hides the detection":       {w: fixed(1800, 60), overlap: 1, above: 3600, want: 1800},
		"a random detection":          {w: random, overlap: 1, want: model.ShortestRepair},
		"r² = T(r + D) with T above":  {w: random, overlap: 1, above: 1000, want: 3000},
		"r² = T(r + D) with T inside": {w: random, overlap: 1, tolerated: 1000, want: 3000},
	} {
		path := outagePath{tolerated: test.tolerated, overlap: test.overlap}
		if got := path.costliestRepair(test.w, test.above); !(math.Abs(got/test.want-1) < 0.05) {
			t.Errorf("%s: got %g, want %g", name, got, test.want)
		}
	}
}

// Tolerances add up along a path, and k of n members fail when n-k+1 outages overlap.
func TestPathsFrom(t *testing.T) {
	g := newTestGraph()
	l := g.addLeaves(7, model.NewPart("a"))
	inner := g.addGroup(model.AtLeast, l[0], l[1], l[2], l[3])
	g.sys.Nodes[inner].K = 2
	g.sys.Nodes[inner].Tolerates = 10
	checked := g.addGroup(model.Pool, l[5])
	g.sys.Nodes[checked].Health = &model.Health{}
	fallback := g.add(model.NewNode(model.Else, inner, l[4]), model.Pos{})
	member := g.addCaller("member", fallback, checked, l[6])
	g.sys.Nodes[member].Tolerates = 5
	deep := outagePath{tolerated: 15, overlap: 6}
	want := map[int]outagePath{0: deep, 1: deep, 2: deep, 3: deep, 4: {tolerated: 5, overlap: 2}, 6: {tolerated: 5, overlap: 1}}
	if got := g.pathsFrom(member); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// An irregular declaration has two extreme times, or three if its peak lies between them. The others change together.
func TestNumberOfMixes(t *testing.T) {
	for _, test := range []struct {
		count     int
		irregular bool
		peak      float64
		want      int
	}{
		{6, false, 900, 2},
		{2, true, 900, 9},
		{4, true, 900, 0},
		{5, true, model.ShortestRepair, 32},
		{6, true, model.ShortestRepair, 0},
	} {
		roles := map[string]*repairRole{}
		for i := range test.count {
			r := &repairRole{peak: test.peak}
			if test.irregular {
				r.waits = []int{i}
			}
			roles[fmt.Sprint(i)] = r
		}
		if got := len(mixesOf(roles, false)); got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}
