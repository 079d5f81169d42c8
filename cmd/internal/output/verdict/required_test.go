package verdict

import (
	"strconv"
	"strings"
	"testing"
)

// TestRequiredAvailability checks that a percentage is written as it was typed, and that other limits are rounded.
func TestRequiredAvailability(t *testing.T) {
	typed := []string{"50", "90", "99", "99.8765", "100"}
	for n := range 6 {
		typed = append(typed, "99."+strings.Repeat("9", n+1), "99."+strings.Repeat("9", n)+"5")
	}
	for _, text := range typed {
		share, _ := strconv.ParseFloat(text+"e-2", 64)
		if got := RequiredAvailability(1 - share); got != text+" %" {
			t.Errorf("got %s, want %s %%", got, text)
		}
	}
	if got := RequiredAvailability(1.0 / 3000); got != "99.9667 %" {
		t.Errorf("got %s for 1 in 3000", got)
	}
}
