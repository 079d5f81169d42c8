package fitted

import (
	"strings"
	"testing"
)

// TestUnusedLives checks that an update fails only if the model has a place for none of the lives, and names the others.
func TestUnusedLives(t *testing.T) {
	names := []string{"fan", "pump"}
	if remarks, err := UnusedLives("x.nines", nil, 2); remarks != nil || err != nil {
		t.Errorf("got %q and %v, although all lives are used", remarks, err)
	}
	remarks, err := UnusedLives("x.nines", names, 3)
	if err != nil || len(remarks) != 1 || !strings.Contains(remarks[0], "fan-fails") || !strings.Contains(remarks[0], "pump-fails") {
		t.Errorf("got %q and %v, want a remark on two of three lives", remarks, err)
	}
	if _, err := UnusedLives("x.nines", names, 2); err == nil {
		t.Error("an update that uses no life succeeds")
	}
}
