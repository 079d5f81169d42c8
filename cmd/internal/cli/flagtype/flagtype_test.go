package flagtype

import (
	"math"
	"testing"
)

// TestMemory checks decimal and binary units. A size of 0 stands for an error.
func TestMemory(t *testing.T) {
	for text, want := range map[string]int64{"2GB": 2e9, "1.5MiB": 3 << 19, "512": 0, "0MB": 0, "9999999TB": 0} {
		var m Memory
		if err := m.Set(text); m.Bytes != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %d, %v, want %d", text, m.Bytes, err, want)
		}
	}
}

// TestParseAvailability checks the unavailability that each form gives, even if it is very small.
func TestParseAvailability(t *testing.T) {
	for text, want := range map[string]float64{"99.9%": 1e-3, "99.9": 1e-3, "15 nines": 1e-15, "36s/h": 0.01} {
		if got, err := ParseAvailability(text); err != nil || math.Abs(got.Q/want-1) > 1e-9 {
			t.Errorf("%s: got %g, %v, want %g", text, got.Q, err, want)
		}
	}
	for _, text := range []string{"4", "101%", "2h/h", "5/mo"} {
		if _, err := ParseAvailability(text); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
