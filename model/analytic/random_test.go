package analytic_test

import (
	"fmt"
	"testing"

	"nines/model/modeltest"
	"nines/model/modeltest/sketch"
)

// TestRandomSystems holds larger systems against the sums over all states.
func TestRandomSystems(t *testing.T) {
	for seed := range uint64(modeltest.Cases(20, 300)) {
		d := sketch.NewRandom(seed)
		judge(t, &d.Builder, func(i int) string { return fmt.Sprintf("seed %d, %s", seed, d.Targets[i].Name) })
		if t.Failed() {
			return
		}
	}
}
