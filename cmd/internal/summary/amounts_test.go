package summary_test

import (
	"math"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// TestAmounts checks that a cause is unmarked only if its own error is known to be small.
func TestAmounts(t *testing.T) {
	const hour = 3600
	exact := model.Value{Measure: model.Downtime, Method: model.Exact, Value: 10 * hour}
	quiet := model.Value{
		Measure: model.Downtime, Method: model.Approximate, Bounded: true,
		Value: 10 * hour, Low: 9.9 * hour, High: 10.1 * hour,
	}
	for _, c := range []struct {
		total            model.Value
		hours, low, high float64 // low and high are set for a simulated cause
		want             string
	}{
		{total: exact, hours: 5.83, want: "5.83 h, 58.3 %"},
		{total: quiet, hours: 5.83, want: "5.8 h, 58 %"},
		{total: quiet, hours: 0.05, want: "≈ 3.0 min, < 1 %"}, // less than the error of the total
		{total: quiet, hours: 5.83, low: 5.7, high: 5.96, want: "5.8 h, 58 %"},
		{total: quiet, hours: 5.83, low: 5, high: 6.66, want: "≈ 5.8 h, 58 %"},
		{total: exact, hours: 5.83, low: 5, high: 6.66, want: "≈ 5.8 h, 58 %"},
	} {
		cost := model.Cost{Share: c.hours / 10, Down: c.hours * hour, Low: c.low * hour, High: c.high * hour}
		downtime, share := summary.CauseAmounts(judge.Cause{Cost: cost}, c.total)
		if got := downtime + ", " + share; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// TestShareWithoutDowntime checks that a share takes the mark if the total is too rough to divide.
func TestShareWithoutDowntime(t *testing.T) {
	total := model.Value{Measure: model.Downtime, Method: model.Approximate, Bounded: true, Value: 600, Low: 300, High: 900}
	for share, want := range map[float64]string{0.5: "≈ 50 %", 0.01: "≈ 1 %", 0.009: "< 1 %", 0: "0.0 %"} {
		cause := judge.Cause{Cost: model.Cost{Share: share, Down: 600 * share}}
		if downtime, got := summary.CauseAmounts(cause, total); downtime != "" || got != want {
			t.Errorf("%g: got %q and %q, want only %q", share, downtime, got, want)
		}
	}
	if got := summary.WholePercent(0); got != "0 %" {
		t.Errorf("no share is written as %q", got)
	}
}

func TestRangesOfCause(t *testing.T) {
	outside := model.Cost{Down: 360, Low: 330, High: 420, StandIn: model.StandIn{Least: 0.1, Most: 10}}
	row := judge.Subtotal([]model.Cost{outside, outside})
	total := model.Value{Measure: model.Downtime, Method: model.Exact, Value: 3600}
	for _, c := range [][2]string{
		{summary.CauseInterval(row), "11 min – 14 min"},
		{summary.CauseInterval(judge.Cause{}), ""},
		{summary.StandInRange(row, total), "≈ 1.2 min to 2.0 h"},
		{summary.StandInRange(row, model.Value{Value: math.NaN()}), ""},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
