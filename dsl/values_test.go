package dsl

import (
	"testing"

	"nines/model"
)

// TestFlagValues checks that Duration and Probability each parse a valid text to its exact value, and return an error
// for texts that are malformed, out of range or in the wrong unit.
func TestFlagValues(t *testing.T) {
	if d, err := Duration("1h30m"); d != 5400 || err != nil {
		t.Errorf("1h30m = %v, %v", d, err)
	}
	if p, err := Probability("99.95%"); p != (model.Prob{P: 0.9995, Q: 0.0005}) || err != nil {
		t.Errorf("99.95%% = %v, %v", p, err)
	}
	for _, text := range []string{"", "abc", "30", "99%", "3/y", "30 d d", "1h30", "5x", "1e999s", "-3d"} {
		if d, err := Duration(text); err == nil {
			t.Errorf("duration %q = %v", text, d)
		}
	}
	for _, text := range []string{"", "abc", "30d", "101%", "1.5", "-1", "9 FIT", "1h"} {
		if p, err := Probability(text); err == nil {
			t.Errorf("probability %q = %v", text, p)
		}
	}
}
