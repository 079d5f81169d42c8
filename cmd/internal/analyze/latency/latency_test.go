package latency

import (
	"math"
	"testing"

	"nines/model"
)

// TestBoundsAllowForRounding checks that a bound still holds if the sum behind it is off by a few last digits.
func TestBoundsAllowForRounding(t *testing.T) {
	for _, late := range []model.Estimate{{Low: 1e-9, High: 2e-9}, {Low: 0.25, High: 0.5}, {Low: 0, High: 1}} {
		got := valueOf(late, nil).Complement
		for _, ratio := range []float64{late.Low / got.Low, got.High / late.High} {
			if excess := ratio - 1; late.High < 1 && (excess < 1e-14 || excess > 1e-11) {
				t.Errorf("%+v became %+v", late, got)
			}
		}
		if math.Signbit(got.Low) || got.High > 1 {
			t.Errorf("%+v are no shares", got)
		}
	}
}
