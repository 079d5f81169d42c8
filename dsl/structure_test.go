package dsl

import "testing"

// TestArrayNamedTwice: the second mention of an array makes no room for leaves that are there already.
func TestArrayNamedTwice(t *testing.T) {
	sys := load(t, "component web[10000] { fails every 30d repair 1h }\nsystem s = series(any of web, 3 of web)", Options{})
	if used, room := len(sys.Nodes), cap(sys.Nodes); room > used+used/2 {
		t.Errorf("room for %d nodes, %d are used", room, used)
	}
}
