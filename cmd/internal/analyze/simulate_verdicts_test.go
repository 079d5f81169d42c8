package analyze

import (
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

// TestJudgeAverages decides a limit of 10 outages a year from given confidence intervals. The true rate is about 88.
func TestJudgeAverages(t *testing.T) {
	a := analyzerOf(t, load.Stdin, `service s { fails every 99h repair 1h }
		require s.outages <= 10/y`)
	for _, c := range []struct {
		low, high float64
		want      model.Status
	}{
		{8, 9, model.Pass},
		{8, 11, model.Undecided},
		{11, 12, model.Fail},
	} {
		v := model.Value{Measure: model.Outages, Method: model.Simulated, Value: (c.low + c.high) / 2, Bounded: true, Low: c.low, High: c.high}
		got := a.judgeAverages(t.Context(), []model.Result{{Target: a.System.Targets[0], Values: []model.Value{v}}})
		if len(got) != 1 || got[0].Status != c.want {
			t.Errorf("%g to %g: got %+v, want %s", c.low, c.high, got, c.want)
		}
	}
}
