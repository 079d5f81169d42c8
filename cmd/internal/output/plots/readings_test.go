package plots

import (
	"strconv"
	"testing"
)

func TestNoiseChoosesNoWinner(t *testing.T) {
	readings := func(margin float64, values ...float64) (all []reading) {
		for i, v := range values {
			text := strconv.FormatFloat(v, 'g', -1, 64)
			all = append(all, reading{Option: string(rune('a' + i)), Value: v, Low: v - margin, High: v + margin, Text: text})
		}
		return all
	}
	for _, c := range []struct{ got, want string }{
		{rankingFinding("cause", readings(0, 10, 9, 2)), "The cause is a, at 10."},
		{rankingFinding("cause", readings(1, 10, 9, 2)), "The cause is a, at 10, but b may be as large."},
		{rankingFinding("cause", readings(1, 9, 9, 2)), "The causes are a and b, at 9 each."},
		{rangeFinding("It", readings(0, 10, 9, 2)), "It ranges from 2 for c to 10 for a."},
		{rangeFinding("It", readings(1, 10, 9, 2)), "It ranges from 2 for c to 10 for a (b is close)."},
		{rangeFinding("It", readings(1, 10, 9)), "It ranges from 9 to 10, which is within the error of the simulation."},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
