package pitfall

import (
	"strings"
	"testing"

	"nines/model"
)

// TestFirstYearNote checks that the note needs a certain difference, and quotes only the bound that proves it if a
// value is loose.
func TestFirstYearNote(t *testing.T) {
	hours := func(low, high float64) model.Value {
		const share = 3600 / model.Year
		v := model.Value{Measure: model.Unavailability, Method: model.Exact, Value: (low + high) / 2 * share}
		if low < high {
			v.Method = model.Simulated
			v.Bounded = true
			v.Low = low * share
			v.High = high * share
		}
		return v
	}
	for _, c := range []struct {
		first, steady model.Value
		want          string
	}{
		{first: hours(2.9, 2.9), steady: hours(2, 2)},
		{first: hours(2, 2), steady: hours(2.9, 2.9)},
		{first: hours(2.9, 9), steady: hours(2, 2)},
		{first: hours(4, 4), steady: hours(2, 2), want: "has 4 h of downtime, against 2 h"},
		{first: hours(1.9, 2.1), steady: hours(4, 4), want: "has about 2 h of downtime, against 4 h"},
		{first: hours(4, 20), steady: hours(0.1, 2), want: "has at least 4 h of downtime, against at most 2 h"},
		{first: hours(0.1, 2), steady: hours(4, 20), want: "has at most 2 h of downtime, against at least 4 h"},
	} {
		got := ""
		if note := firstYearNote(model.Target{Name: "s"}, c.first, c.steady); note != nil {
			got = note.Summary
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
