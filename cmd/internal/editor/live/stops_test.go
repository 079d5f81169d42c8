package live

import (
	"math"
	"slices"
	"strings"
	"testing"
)

// TestRoundValues checks all positions of a slider: a tenth to ten times a value, or its distance to 100 %.
func TestRoundValues(t *testing.T) {
	for value, want := range map[string]string{
		"30s":       "3s 4s 5s 6s 8s 10s 12s 15s 20s 25s 30s 40s 50s 1m 1.2m 1.5m 2m 2.5m 3m 4m 5m",
		"2ms":       "0.2ms 0.25ms 0.3ms 0.4ms 0.5ms 0.6ms 0.8ms 1ms 1.2ms 1.5ms 2ms 2.5ms 3ms 4ms 5ms 6ms 8ms 10ms 12ms 15ms 20ms",
		"50%":       "5% 6% 8% 10% 12% 15% 20% 25% 30% 40% 50% 60% 80% 100%",
		"70%":       "20% 40% 50% 60% 70% 75% 80% 85% 88% 90% 92% 94% 95% 96% 97%",
		"0%":        "0% 0.1% 0.12% 0.15% 0.2% 0.25% 0.3% 0.4% 0.5% 0.6% 0.8% 1% 1.2% 1.5% 2% 2.5% 3% 4% 5% 6% 8% 10%",
		"150%":      "15% 20% 25% 30% 40% 50% 60% 80% 100% 120% 150% 200% 250% 300% 400% 500% 600% 800% 1000% 1200% 1500%",
		"1.0":       "0.1 0.12 0.15 0.2 0.25 0.3 0.4 0.5 0.6 0.8 1.0 1.2 1.5 2 2.5 3 4 5 6 8 10",
		"2nines":    "1nines 1.5nines 2nines 2.5nines 3nines 3.5nines 4nines",
		"11.2nines": "10nines 10.5nines 11nines 11.2nines 11.5nines 12nines",
		"15":        "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 25 30",
	} {
		var got []string
		for _, stop := range paramsOf("param t = " + value)[0].Stops {
			got = append(got, stop.Text)
		}
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %v, want %s", value, got, want)
		}
	}
}

// TestRounded checks that a bound moves outward to three digits, but not because of a rounding error.
func TestRounded(t *testing.T) {
	for _, c := range []struct{ x, down, up float64 }{
		{0, 0, 0},
		{1234, 1230, 1240},
		{9.995, 9.99, 10},
		{5.678e-12, 5.67e-12, 5.68e-12},
		{math.Nextafter(3, 4), 3, 3},
		{math.Nextafter(3, 2), 3, 3},
	} {
		down, up := rounded(c.x, false), rounded(c.x, true)
		if !(math.Abs(down-c.down) <= 1e-12*c.x && math.Abs(up-c.up) <= 1e-12*c.x) {
			t.Errorf("%+v: got %g and %g", c, down, up)
		}
	}
}

// A slider stops short of 100 % if a range must follow it, and of more than 12 nines.
func TestLastStopOfShare(t *testing.T) {
	for value, want := range map[string]float64{
		"20% (10% to 30%)": 80,
		"0.99999999999":    0.999999999999,
		"0.999999999998":   0.999999999999,
	} {
		stops := paramsOf("param t = " + value)[0].Stops
		if got := stops[len(stops)-1].Number; !(math.Abs(got-want) < 1e-14*want) {
			t.Errorf("%s: got %v, want %v", value, got, want)
		}
	}
}

// Only the numbers that must agree with others are checked by compiling the model.
func TestLimitedParams(t *testing.T) {
	for text, want := range map[string]bool{
		"param n = 3":                             true,
		"param n = 3.5":                           false,
		"param t = 3s":                            false,
		"network wan { delay 5ms }":               true,
		"detector hb { heartbeat 1s timeout 5s }": true,
	} {
		if params := paramsOf(text); len(params) == 0 || params[0].IsLimited != want {
			t.Errorf("%s: got %+v", text, params)
		}
	}
}

func TestValidPrefix(t *testing.T) {
	stops := []Stop{{Number: 0}, {Number: 1}, {Number: 2}, {Number: 3}, {Number: 4}}
	for valid := range len(stops) + 1 {
		if got := validPrefix(stops, func(s Stop) bool { return s.Number < float64(valid) }); got != valid {
			t.Errorf("got %d, want %d", got, valid)
		}
	}
}
