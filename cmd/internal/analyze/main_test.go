package analyze

import (
	"runtime/debug"
	"testing"

	"nines/model/modeltest"
)

// TestMain collects garbage less often, which makes the tests quicker. Only the large samples need the memory.
func TestMain(m *testing.M) {
	if !modeltest.Deep() {
		debug.SetGCPercent(400)
	}
	m.Run()
}
