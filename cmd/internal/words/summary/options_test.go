package summary

import "testing"

// A shortened list would read as a range, although the values are in the order of the options.
func TestValuesOfOptionsAreWholeOrLeftOut(t *testing.T) {
	for want, values := range map[string][]string{
		"slo (1, 3, 2)": {"1", "3", "2"},
		"slo (1)":       {"1", "1", "1", "1"},
		"slo":           {"1", "9", "3", "2"},
	} {
		if got := withValues("slo", values); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
