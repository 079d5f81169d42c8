package lower

import (
	"reflect"
	"testing"

	"nines/model"
)

// A page has the soft dependencies ads and tips, which are no targets. Another service needs ads.
func TestSoftCallersAddErrors(t *testing.T) {
	const why = model.SharedDetection
	known := func(why model.Approximation, added, omitted float64) model.Target {
		e := model.ApproximationError{Known: true, Added: model.Harm{Time: added}, Omitted: model.Harm{Time: omitted}}
		return model.Target{Approximated: true, Approximation: why, Error: e}
	}
	unknown := model.Target{Approximated: true, Approximation: why}
	simplified := &model.SoftError{Why: model.SimplifiedRequests}
	for name, test := range map[string]struct {
		ads, tips model.Target
		atAds     Shortcut
		want      *model.SoftError
	}{
		"both are exact":      {},
		"an error of no time": {ads: known(why, 0, 0)},
		"known errors": {
			ads:  known(why, 0.25, 0.125),
			tips: known(why, 0, 0.5),
			want: &model.SoftError{Why: why, Known: true, Time: 0.875},
		},
		"an unknown error":           {ads: unknown, tips: known(why, 0.5, 0), want: &model.SoftError{Why: why, Time: 0.5}},
		"peaks change only requests": {ads: known(model.MixedPeaks, 0.5, 0)},
		"uneven routes":              {atAds: manyCopies},
		"both cases are compiled":    {atAds: idleSenders},
		"a rough best case":          {atAds: overloadedStandby, want: simplified},
		"no worst case":              {atAds: unappliedCheck, want: &model.SoftError{Why: why}},
	} {
		g := newTestGraph()
		ads, tips := g.addLeaf(model.NewPart("ads")), g.addLeaf(model.NewPart("tips"))
		page := g.addCaller("page")
		g.sys.Nodes[page].Uses = []int{ads, tips, ads}
		g.sys.Targets = []model.Target{{Node: page}, {Node: g.addCaller("other", ads)}}
		g.listSoftTargets()
		if len(g.softTargets) != 2 {
			t.Fatalf("got the soft targets %+v", g.softTargets)
		}
		test.ads.Node, test.tips.Node = ads, tips
		*g.target(2), *g.target(3) = test.ads, test.tips
		if test.atAds != "" {
			g.Taken = []Taken{{Shortcut: test.atAds, Node: ads}}
		}
		g.markSoftCallers()
		if got := g.sys.Targets[0].DegradedBy; !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
		if got := g.sys.Targets[1].DegradedBy; got != nil {
			t.Errorf("%s: a hard dependency degrades its caller by %+v", name, got)
		}
	}
}
