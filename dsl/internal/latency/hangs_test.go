package latency

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/dist"
)

// In 125 seconds, 20 are in a long hang and 5 in a short one. A try outwaits 3 seconds, so 17 + 2 cost a timeout.
func TestAddLongHangs(t *testing.T) {
	tries := &model.Tries{Succeeds: 0.7, Rejected: 0.2, TimesOut: 0.1, Pauses: []model.Pause{
		{Every: 100, Lasts: dist.Fixed{Time: 20}, Longest: 3},
		{Every: 100, Lasts: dist.Fixed{Time: 5}, Longest: 3},
	}}
	addLongHangs(tries)
	const rest = 1 - 19.0/125
	if !(math.Abs(tries.Succeeds-0.7*rest)+math.Abs(tries.Rejected-0.2*rest)+math.Abs(tries.TimesOut-(1-0.9*rest)) < 1e-9) {
		t.Errorf("got %+v", tries)
	}
}

func TestErrorsAfterRetries(t *testing.T) {
	for retry, want := range []float64{0.3, 0.3 * 0.35, 0.3 * 0.35 * 0.35} {
		got := errorsAfterRetries(&model.Tries{Retry: retry, Fails: 0.1, Rejected: 0.2, TimesOut: 0.05, Succeeds: 0.65})
		if !(math.Abs(got/want-1) < 1e-12) {
			t.Errorf("%d retries: got %g, want %g", retry, got, want)
		}
	}
}
