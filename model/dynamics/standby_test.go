package dynamics

import (
	"math"
	"testing"

	"nines/model"
)

// firePartClock returns the state after the first running clock of part i has fired.
func firePartClock(c *Coupled, s Joint, i int) Joint {
	return c.firePart(s, c.AppendPartClocks(nil, s, i)[0].Clock)
}

// TestEachSpareGetsOneTry follows a failover without a person to all its ends. A promotion works with the probability 0.9,
// and the spare "seldom" then starts with 0.8.
func TestEachSpareGetsOneTry(t *testing.T) {
	for _, c := range []struct {
		members []string
		want    [3]float64 // that no spare takes over, and that each spare does
	}{
		{[]string{"up", "up", "up"}, [3]float64{0.1 * 0.1, 0.9, 0.1 * 0.9}},
		{[]string{"up", "up", "seldom"}, [3]float64{0.1 * 0.28, 0.9, 0.1 * 0.72}},
		{[]string{"up", "seldom", "up"}, [3]float64{0.28 * 0.1, 0.72, 0.28 * 0.9}},
		{[]string{"up", "seldom", "seldom"}, [3]float64{0.28 * 0.28, 0.72, 0.28 * 0.72}},
	} {
		set := onlySet(t, withGroup(standby(failover(0.9)), c.members...))
		var got [3]float64
		var follow func(s Joint, chance float64, stepsLeft int)
		follow = func(s Joint, chance float64, stepsLeft int) {
			for i, duty := range set.Duties(s, 0, nil) {
				if want := set.Role(s, i); duty.Role != want {
					t.Errorf("%v: member %d has the role %d in %v, want %d", c.members, i, duty.Role, s, want)
				}
			}
			clocks := set.AppendGroupClocks(nil, s)
			phase := set.slotState(s, 0)[phaseWord]
			if phase != running && phase != failingBack && len(clocks) > 0 && stepsLeft > 0 {
				set.Fire(s, clocks[0].Clock, func(p float64, next Joint) { follow(next, chance*p, stepsLeft-1) })
				return
			}
			if phase == running || phase == failingBack {
				got[set.Active(s, 0)[0]] += chance
				return
			}
			got[0] += chance
			if phase == abandoned { // When the failed member resumes, the spares can start again.
				if resumed := firePartClock(set, s, 0); resumed[1] != model.UpState || resumed[2] != model.UpState {
					t.Errorf("%v: %v follows the repair", c.members, resumed)
				}
			}
		}
		const detectionAndTwoPromotions = 3
		follow(firePartClock(set, set.Start(), 0), 1, detectionAndTwoPromotions)
		for i, want := range c.want {
			if math.Abs(got[i]/want-1) > 1e-12 {
				t.Errorf("%v: end %d has the probability %g, want %g", c.members, i, got[i], want)
			}
		}
	}
}
