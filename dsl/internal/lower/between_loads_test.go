package lower

import (
	"testing"

	"nines/model"
	"nines/model/dist"
)

func TestOutageRateCountsEachFaultTwice(t *testing.T) {
	g := newTestGraph()
	g.traffic.Weekly = map[int]*model.Traffic{0: {}, 1: {}, 2: {}} // each has a daily peak
	g.addLeaf(model.NewPart("a", crash(100, 1), crash(400, 1)))
	g.sys.Shocks = []model.Shock{{Strikes: []model.Strike{{Every: dist.Exponential{MeanTime: 50}}}}}
	g.sys.Maintenances = []model.Maintenance{{Takes: []int{0, 0, 0}, Every: 1000}}
	g.sys.Deploys = []model.Deploys{{Rate: 0.07}}
	g.sys.Detectors = []model.Detector{{Quality: model.Quality{Rate: 0.3}}}
	want := 2 * (3.0/day + 0.01 + 0.0025 + 0.02 + 0.003 + 0.07 + 0.3)
	if got := g.OutageRate(); !isNear(got, want) {
		t.Errorf("got %g, want %g", got, want)
	}
}

func TestCanBeDegraded(t *testing.T) {
	g := newTestGraph()
	leaves := g.addLeaves(2, model.NewPart("a"))
	plain := g.addCaller("plain", leaves...)
	fallsBack := g.addCaller("falls back", g.add(model.NewNode(model.Else, leaves...), model.Pos{}))
	for name, test := range map[string]struct {
		target model.Target
		want   bool
	}{
		"only hard dependencies": {target: model.Target{Node: plain}},
		"a threshold":            {target: model.Target{Node: plain, UpAt: 0.9}, want: true},
		"a fallback below":       {target: model.Target{Node: fallsBack}, want: true},
	} {
		if got := g.CanBeDegraded(&test.target); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
