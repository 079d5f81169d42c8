package engine

import (
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestAgelessPool checks that the components that age leave the pool of exponential failures.
func TestAgelessPool(t *testing.T) {
	x := compiled(t, simtest.Load(t, simtest.Aging))
	if got := len(x.P.Pools.ageless.Modules); got != 1 {
		t.Errorf("got %d modules that do not age, want 1", got)
	}
}
