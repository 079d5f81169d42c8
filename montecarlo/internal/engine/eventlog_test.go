package engine

import (
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestBlame checks the choice between two simultaneous changes. An outage is attributed to the change for the worse,
// and its end to the change for the better. Only parts that the target depends on are considered.
func TestBlame(t *testing.T) {
	p := compiled(t, simtest.Clockwork()).P
	j := NewEventLog(p)
	j.changes = []change{{subject: 1, from: 1, to: 0}, {subject: 0, from: 0, to: 1}}
	if worse, better := j.cause(0, true), j.cause(0, false); worse != 0 || better != 1 {
		t.Errorf("got %d and %d, want 0 and 1", worse, better)
	}
	j.dependsOn[0][0] = false
	if worse := j.cause(0, true); worse != 1 {
		t.Errorf("got %d, want the only one that is needed", worse)
	}
}
