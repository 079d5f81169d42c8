package parts_test

import (
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
)

// TestArrayNamedTwice checks that a second reference to a large array does not reserve memory for its leaves again.
func TestArrayNamedTwice(t *testing.T) {
	const text = "component web[10000] { fails every 30d repair 1h }\nsystem s = series(any of web, 3 of web)"
	sys := dsltest.Load(t, text, dsl.Options{})
	if used, room := len(sys.Nodes), cap(sys.Nodes); room > used+used/2 {
		t.Errorf("room for %d nodes, %d are used", room, used)
	}
}
