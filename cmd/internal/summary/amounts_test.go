package summary_test

import (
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
