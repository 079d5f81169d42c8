package summary

import (
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// TestMissedWindows checks that a brief output has no digits below 1 %, and no range that spans a factor of ten.
func TestMissedWindows(t *testing.T) {
	for _, c := range []struct {
		low, value, high float64
		detail           quantity.Detail
		want             string
	}{
		{6.75e-7, 1e-5, 3.15e-4, quantity.Brief, "under 1"},
		{6.75e-7, 1e-5, 3.15e-4, quantity.Full, "6.7e-5 to 0.032"},
		{0.00105, 0.008, 0.0245, quantity.Brief, "under 2.5"},
		{0.00705, 0.009, 0.0125, quantity.Brief, "0.70 to 1.3"},
		{0.38, 0.39, 0.4, quantity.Brief, "about 39"},
	} {
		v := model.Value{Method: model.Simulated, At: judge.UsualWindow, Bounded: true, Low: c.low, Value: c.value, High: c.high}
		if got, want := MissedWindows(v, c.detail), "missed in "+c.want+" % of months"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRiskWithoutValues(t *testing.T) {
	got := RiskLines(&judge.Risk{Obstacle: judge.NoRepairTime, Subjects: []string{"db"}}, quantity.Brief, false)
	if want := "missed windows and pages need a `repair` time for db"; len(got) != 1 || got[0] != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
