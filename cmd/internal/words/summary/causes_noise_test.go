package summary

import (
	"testing"

	"nines/model"
)

// TestNoiseKeepsSmallCause checks that a simulated cause has a row, on whichever side of the limit its estimate falls.
func TestNoiseKeepsSmallCause(t *testing.T) {
	for _, c := range []struct {
		share, high float64
		rows        int
	}{
		{share: 0.0011, high: 0.002, rows: 2},
		{share: 0.0007, high: 0.002, rows: 2},
		{share: 0.0007, high: 0.0009, rows: 1},
		{share: 0.0007, rows: 1}, // exact
	} {
		causes := []model.Cost{
			{Name: "proxy", Cause: "component", Share: 1 - c.share, Down: (1 - c.share) / 100},
			{Name: "broker", Cause: "component", Share: c.share, Down: c.share / 100, High: c.high / 100},
		}
		if rows, _ := Causes(causes, false); len(rows) != c.rows {
			t.Errorf("%+v: got %d rows", c, len(rows))
		}
	}
}
