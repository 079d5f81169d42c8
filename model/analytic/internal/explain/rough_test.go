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
