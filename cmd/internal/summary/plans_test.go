package summary

import (
	"testing"
)

func TestNextNine(t *testing.T) {
	for down, want := range map[float64]string{0.5: "90%", 0.05: "99%", 0.005: "99.9%", 0.0005: "99.99%", 5e-6: ""} {
		if got := NextNine(down); got != want {
			t.Errorf("%g: got %q, want %q", down, got, want)
		}
	}
}
