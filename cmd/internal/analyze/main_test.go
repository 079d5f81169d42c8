package analyze

import (
	"runtime/debug"
	"testing"

	"nines/model/modeltest"
)

// TestMain collects garbage less often during the quick tests. Their heaps are small, and they get quicker.
func TestMain(m *testing.M) {
	if !modeltest.Long() {
		debug.SetGCPercent(400)
	}
	m.Run()
}
