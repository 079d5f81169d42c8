package summary

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// TestCauseLines checks that an outside service has a line of its own from 5 %, and the others share one from 0.1 %.
func TestCauseLines(t *testing.T) {
	for shares, want := range map[[2]float64]string{
		{0.05, 0.001}:  "db; psp (not measured); sms (not measured)",
		{0.05, 0.0009}: "db; psp (not measured)",
		{0.049, 0.01}:  "db; 2 outside services (not measured)",
	} {
		guess := model.StandIn{Least: 0.1, Most: 10}
		x := judge.OnDowntime(model.Result{Budget: []model.Cost{
			{Name: "db", Share: 0.9}, {Name: "psp", Share: shares[0], StandIn: guess}, {Name: "sms", Share: shares[1], StandIn: guess},
		}})
		names := NamesIn()
		lines, _ := names.CauseLines(names.GroupCauses(x, judge.MaxCauses, true /* listAll */))
		var labels []string
		for _, line := range lines {
			labels = append(labels, line.Label)
		}
		if got := strings.Join(labels, "; "); got != want {
			t.Errorf("%v: got %q, want %q", shares, got, want)
		}
	}
}
