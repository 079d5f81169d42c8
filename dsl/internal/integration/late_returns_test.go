package integration

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
)

// TestSmallReturnDelays checks that an exact downtime has the delay of `rise` in its printed digits, however little it adds.
// Each outage lasts for the repair and for rise - 1/2 intervals, whatever the other users of the domain do.
func TestSmallReturnDelays(t *testing.T) {
	for _, hours := range []float64{0.5, 2, 8, 24, 100} {
		for _, rise := range []int{1, 5} {
			got := solveStarts(t, fmt.Sprintf(`domain zone { fails every 1y repair %gh }  component vm { never fails }
				service s { runs vm x 2 in zone health check every 10s fall 2 rise %d }
				service api { runs vm x 2 in zone health check every 5s fall 2 }`, hours, rise), model.Unavailability)[0]
			outage := hours*3600 + (float64(rise)-0.5)*10
			if want := outage / (model.Year + outage); math.Abs(got/want-1) > 0.0005 {
				t.Errorf("repair %gh, rise %d: got %g, want %g", hours, rise, got, want)
			}
		}
	}
}
