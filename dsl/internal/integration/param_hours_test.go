package integration

import (
	"testing"

	"nines/model"
)

// TestParamsThatLookLikeHours checks that values which could be hours stay numbers where a number is needed.
func TestParamsThatLookLikeHours(t *testing.T) {
	const rest = " component a { fails every p * 7h repair 1h } system s = a"
	for _, params := range []string{"param p = 24/7", "param p = sat - sun param sat = 31/7 param sun = 1"} {
		if got := measureOf(t, params+rest, "s", model.Unavailability); got < 0.04-1e-12 || got > 0.04+1e-12 {
			t.Errorf("%s: got the unavailability %g, want 0.04", params, got)
		}
	}
}
