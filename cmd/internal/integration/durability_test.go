package integration_test

import (
	"encoding/json"
	"io"
	"math"
	"strings"
	"testing"

	"nines/cmd"
)

// TestDurabilityOfSystem runs `nines check` on three erasure-coded stores, and compares the probability of data loss
// in one and five years with values from the birth and death chain of one store. The solver must be within 0.2 %, and
// the simulator within 20 %.
func TestDurabilityOfSystem(t *testing.T) {
	const text = `
component disk { fails every 25y repair 4d loses data }
store group { fragments 6 of disk x 8 }
system tank = all of group x 3
require tank.data_loss(5y) <= 1e-4
require tank.data_loss <= 1e-5
require tank.data_loss(1y) <= 1e-5
`
	want := []float64{1.92e-5, 3.79e-6, 3.79e-6}
	for flag, tolerance := range map[string]float64{"--seed=1": 0.002, "--simulate": 0.2} {
		var out strings.Builder
		code := cmd.Run([]string{"check", "-", "--format", "json", flag}, strings.NewReader(text), &out, io.Discard)
		var result struct{ Requirements []struct{ Value float64 } }
		err := json.Unmarshal([]byte(out.String()), &result)
		if code != 0 || err != nil || len(result.Requirements) != len(want) {
			t.Fatalf("%s: exit %d, %v\n%s", flag, code, err, &out)
		}
		for i, q := range result.Requirements {
			if math.Abs(q.Value/want[i]-1) > tolerance {
				t.Errorf("%s: requirement %d has the value %g, want %g", flag, i+1, q.Value, want[i])
			}
		}
	}
}
