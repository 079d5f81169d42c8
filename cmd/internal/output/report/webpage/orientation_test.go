package webpage

import (
	"testing"

	"gonum.org/v1/plot/vg"

	"nines/cmd/internal/output/chart"
)

type sizedPicture struct {
	chart.Picture
	width, height vg.Length
}

func (p sizedPicture) Size() (width, height vg.Length) { return p.width, p.height }

// TestOrientation checks both limits. An upright page is 680 pixels wide, so it shrinks a picture to less than 85 % beyond
// 800. A turned page is 600 high, which halves a picture of 1360 by 1200 just as much.
func TestOrientation(t *testing.T) {
	for p, want := range map[sizedPicture]string{
		{width: 799, height: 100}:   "portrait",
		{width: 801, height: 100}:   "landscape",
		{width: 1360, height: 1199}: "landscape",
		{width: 1360, height: 1200}: "portrait",
	} {
		if got := orientationOf(p); got != want {
			t.Errorf("%v by %v: got %s, want %s", p.width, p.height, got, want)
		}
	}
}
