package explain

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
)

// TestLengthening compares with formulas. An exponential outage with mean d outlasts a time t with probability
// exp(-t/d), and then lasts d more on average.
func TestLengthening(t *testing.T) {
	const d, day = 600.0, 86400.0
	repair := dist.Exponential{MeanTime: d}
	mondays := &model.Hours{Spans: []model.Span{{From: 0, To: day}}}
	onMondays := &model.Shift{Hours: mondays, OnCall: true}
	for _, test := range []struct {
		mask
		shift *model.Shift
		want  float64
	}{
		{want: 1},
		{mask: mask{tail: 3 * d}, want: 4},
		{mask: mask{hidden: 5 * d}, want: math.Exp(-5)},
		{mask: mask{hidden: d, tail: d}, want: 2 * math.Exp(-1)},
		{shift: onMondays, want: 1 + 6.0/7*3*day/d}, // On six days of seven, it waits for three days on average.
	} {
		got := lengthening([]outage{{rate: 1, repair: repair, shift: test.shift}}, test.mask, nil)
		if math.Abs(got/test.want-1) > 0.03 {
			t.Errorf("%+v: got %g", test, got)
		}
	}
}

// TestOutagesOf has a service with bad deploys and a standby of the same name.
func TestOutagesOf(t *testing.T) {
	rollback, switchTime := dist.Fixed{Time: 600}, dist.Fixed{Time: 30}
	sys := &model.System{
		Nodes:   []model.Node{model.NewNode(model.Service), model.NewNode(model.Standby)},
		Deploys: []model.Deploys{{Rollback: rollback}},
	}
	sys.Nodes[0].Name = "db"
	sys.Nodes[0].Deploys = 0
	sys.Nodes[1].Name = "db"
	sys.Nodes[1].Waiting = &model.Waiting{Switch: switchTime}
	for cause, want := range map[string]dist.Law{model.DeploysCause: rollback, model.TakeoverCause: switchTime} {
		if got := outagesOf(sys, model.Event{Name: "db", Cause: cause}, nil); len(got) != 1 || got[0].repair != want {
			t.Errorf("%s: got %+v, want the time %v", cause, got, want)
		}
	}
}
