package integration

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
)

// TestFailedPromotionIsNotRepeated has a primary that fails for 4 of every 724 hours. The promotion of the first spare
// fails one time in ten. The group then stays down for the whole repair, unless the second spare takes over.
func TestFailedPromotionIsNotRepeated(t *testing.T) {
	for spare, takesOver := range map[string]float64{
		"availability 0%":                0,
		"fails to start 100%":            0,
		"hangs every 1s for 1000000y":    0,
		"unavailability 50%":             0.9 * 0.5, // After a failed start, it is tried again at the next outage.
		"fails to start 30%":             0.9 * 0.7,
		"fails every 1000000y repair 1s": 0.9,
	} {
		sys, err := compile(fmt.Sprintf(`
			component a { fails every 30d repair 4h }  component b { never fails }  component c { %s }
			standby g { a, b, c  switch 1ms  succeeds 90%%  returns }
			service s { needs g }`, spare))
		if err != nil {
			t.Fatal(err)
		}
		result := solve(t, sys)
		got, _ := result.Find(model.Unavailability)
		if want := 0.1 * (1 - takesOver) * 4 / 724; math.Abs(got.Value/want-1) > 1e-4 {
			t.Errorf("%s: got %g, want %g", spare, got.Value, want)
		}
	}
}
