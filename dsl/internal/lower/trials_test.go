package lower

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
)

const day = 24 * 3600

// mondays has a repair begin on one day of the week.
var mondays = &model.Shift{Hours: &model.Hours{Spans: []model.Span{{From: 0, To: day}}}, OnCall: true}

var permanent = model.Mode{Every: dist.Exponential{MeanTime: 1000}}

// A fault that outlasts each period with the probability p fails p / (1 - p) trials on average. The member is out for
// one gap, and for one more period than that.
func TestTrialShare(t *testing.T) {
	const eject, timeout = 10.0, 5.0
	outlasting := func(period, p float64) float64 { return -period / math.Log(p) } // the mean length of such a fault
	short := crash(1000, outlasting(eject, 0.5))
	long := crash(500, outlasting(eject, 0.8))
	silent := hidden(model.FailSilent, 1000, 7, outlasting(eject+timeout, 0.8)-7)
	for name, test := range map[string]struct {
		gap   float64
		modes []model.Mode
		want  float64
	}{
		"no repair":                  {gap: 2, modes: []model.Mode{permanent}, want: 2.0 / eject},
		"every request is a trial":   {gap: 30, modes: []model.Mode{permanent}, want: 1},
		"four failed trials":         {gap: 2, modes: []model.Mode{long}, want: 4 * 2 / (2 + 5*eject)},
		"trials wait for a timeout":  {gap: 2, modes: []model.Mode{silent}, want: 4 * 2 / (2 + 5*(eject+timeout))},
		"two long faults to a short": {gap: 2, modes: []model.Mode{short, long}, want: (1 + 2*4) * 2 / (3*2 + (2+2*5)*eject)},
		"a wrong answer passes a trial": {
			gap:   2,
			modes: []model.Mode{hidden(model.FailByzantine, 10, 100, 100), short},
			want:  2 / (2 + 2*eject),
		},
	} {
		h := &model.Health{Eject: eject, Gap: test.gap, Timeout: timeout}
		if got := trialShare(h, &model.Part{Modes: test.modes}); !isNear(got, test.want) {
			t.Errorf("%s: got %g, want %g", name, got, test.want)
		}
	}
}

// Six failures in seven wait for Monday, for three days on average.
func TestMeanElapsedIncludesTheWait(t *testing.T) {
	m := crash(1e6, 600)
	m.Shift = mondays
	if got, want := meanElapsed(m), 600+6.0/7*3*day; !isNear(got, want) {
		t.Errorf("got %g, want %g", got, want)
	}
}

func TestWaitsForRepair(t *testing.T) {
	plain := crash(1000, 10)
	hang := hidden(model.FailHang, 1000, 10, 10)
	for name, test := range map[string]struct {
		mode                     model.Mode
		crewed, needsStart, want bool
	}{
		"a plain repair":              {mode: plain},
		"no repair":                   {mode: permanent, want: true},
		"working hours":               {mode: model.Mode{Repair: plain.Repair, Shift: mondays}, want: true},
		"a crew":                      {mode: plain, crewed: true, want: true},
		"a start dependency":          {mode: plain, needsStart: true, want: true},
		"a hang ends by itself":       {mode: hang, crewed: true, needsStart: true},
		"wrong answers eject nothing": {mode: model.Mode{Kind: model.FailByzantine}},
		"nor does a failed start":     {mode: model.Mode{Starts: new(model.ProbOf(0.9))}},
		"nor does maintenance":        {mode: model.Mode{Round: &model.Round{}}},
	} {
		p := &model.Part{Modes: []model.Mode{test.mode}}
		if test.needsStart {
			p.StartNeeds = []int{0}
		}
		if got := waitsForRepair(p, test.crewed); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

// A pool has three members. The first is in a zone, and a trial takes 2 of every 10 seconds of its requests.
func TestCountTrials(t *testing.T) {
	const first, second, zone = 0, 1, 3
	const lost = 0.2 / 3
	silent := model.Mode{Kind: model.FailSilent, Every: permanent.Every, Detect: dist.Fixed{Time: 1}}
	for name, test := range map[string]struct {
		mode              model.Mode
		retry, reconnects int
		down              []int
		want              float64
	}{
		"all are up":                    {mode: permanent, want: 1},
		"one is down":                   {mode: permanent, down: []int{first}, want: 1 - lost},
		"two are down":                  {mode: permanent, down: []int{first, second}, want: 1 - 2*lost},
		"the zone counts its own":       {mode: permanent, down: []int{zone}, want: 1},
		"the fault includes its trials": {mode: crash(1000, 10), down: []int{first}, want: 1},
		"a retry":                       {mode: permanent, retry: 1, down: []int{first}, want: 1},
		"a reconnect after a crash":     {mode: permanent, reconnects: 1, down: []int{first}, want: 1},
		"no reconnect after silence":    {mode: silent, reconnects: 1, down: []int{first}, want: 1 - lost},
	} {
		t.Run(name, func(t *testing.T) {
			g := newTestGraph()
			members := g.addLeaves(3, model.NewPart("pod", test.mode))
			g.addLeaf(model.NewPart("zone", crash(1000, 10)))
			g.sys.Parts[zone].Kind = model.Domain
			g.sys.Parts[first].Place = zone
			pool := g.addGroup(model.Pool, members...)
			n := &g.sys.Nodes[pool]
			n.Health = &model.Health{Eject: 10, Gap: 2}
			n.Retry = test.retry
			n.Reconnects = test.reconnects
			for _, member := range members {
				g.withTrialsApart(n.Health, member, false)
			}
			g.CountTrials()
			g.checkServed(t, pool, test.want, test.down...)
		})
	}
}
