package integration

import (
	"fmt"
	"math"
	"testing"
)

// TestHangRenewsNothing compares a leak beside frequent pauses with the renewal reward theorem.
func TestHangRenewsNothing(t *testing.T) {
	const (
		failures = "fails every weibull(shape 3, mean 5d) repair 10m  hangs every 1h for 2s"
		leak     = 600 / (5*inDays + 600)
		pause    = 2 / 3602.0
	)
	for text, want := range map[string]float64{
		"component pod { %s } service s { runs pod }":                                1 - (1-leak)*(1-pause),
		"component pod { %s } service s { runs pod timeout 30s }":                    leak,
		"component pod { %s } service s { calls pod timeout 1s }":                    1 - (1-leak)*(1-pause*math.Exp(-0.5)),
		"component pod { %s } service s { runs pod x 2 timeout 60s }":                leak * leak,
		"domain z { %s } component pod in z { never fails } service s { needs pod }": 1 - (1-leak)*(1-pause),
		"component vm { %s } component pod { never fails  needs vm } system s = pod": 1 - (1-leak)*(1-pause),
		"service s { %s }": 1 - (1-leak)*(1-pause),
		"component pod { %s } component b { availability 90%% } system s = pod or b": 0.1 * (1 - (1-leak)*(1-pause)),
	} {
		text = fmt.Sprintf(text, failures)
		checkUnavailability(t, text, want, 1e-6)
		if got := approximatedTargets(t, text); got != "" {
			t.Errorf("%s\nthe results of %s are approximated", text, got)
		}
	}
}

// TestHangsThatStay checks that a part gets a range if no hidden domain can take its hangs.
func TestHangsThatStay(t *testing.T) {
	const leak = "fails every weibull(shape 3, mean 5d) repair 10m "
	for text, want := range map[string]bool{
		"component pod { " + leak + "hangs every fixed(6h) for 2s } service s { needs pod }":                                     true,
		"component pod { " + leak + "hangs every 6h for 2s } standby s { pod x 2 cold }":                                         true,
		"component pod { " + leak + "hangs every 6h for 2s } shock every 1y hits pod each 50% repair 1h service s { needs pod }": true,
		"component pod { " + leak + "hangs every 6h for 2s } standby s { pod x 2 }":                                              false,
		"component pod { fails every 5d repair 10m  hangs every fixed(6h) for 2s } service s { needs pod }":                      false,
		"component pod { hangs every 5d for 10m  hangs every weibull(shape 3, mean 5d) for 2s } system s = pod":                  false,
	} {
		if got := approximatedTargets(t, text) != ""; got != want {
			t.Errorf("%s\napproximated: got %t, want %t", text, got, want)
		}
	}
}

// TestFrequentPauses has hangs that take a large share of the time. A request fails while more than its timeout is left of
// one, and no other failure begins during a hang.
func TestFrequentPauses(t *testing.T) {
	const call = " } service s { runs w timeout 5s }"
	for text, want := range map[string]float64{
		"component w { hangs every 60s for 2s" + call:                                   2.0 / 62 * math.Exp(-2.5),
		"component w { hangs every 60s for fixed(20s)" + call:                           15.0 / 80,
		"component w { hangs every fixed(60s) for fixed(20s)" + call:                    15.0 / 80,
		"component w { hangs every 60s for fixed(4s)  fails every 10m repair 1m" + call: 0.1 / (1 + 0.1 + 4.0/60),
		"component w { hangs every 60s for 2s } service s { calls w timeout 5s }":       2.0 / 62 * math.Exp(-2.5),
	} {
		checkUnavailability(t, text, want, 1e-6)
	}
}
