package chart

import (
	"testing"

	"gonum.org/v1/plot/vg"
)

type sizedPicture struct {
	Picture
	width, height vg.Length
}

func (p sizedPicture) Size() (width, height vg.Length) { return p.width, p.height }

func TestForPrint(t *testing.T) {
	const least = 8.05 / 9.5 // the scale at which a note has 6 points
	for _, c := range []struct {
		width, height vg.Length
		isRedrawn     bool
		want          Page
	}{
		{800, 1000, false, Page{Width: 800, Height: 1000}},
		{1100, 700, false, Page{Width: 1100, Height: 700, Turned: true}},
		{700, 2000, true, Page{Width: 700, Height: 925 / least}},
		{2000, 300, true, Page{Width: 680 / least, Height: 300}},
	} {
		redrawn, got := ForPrint(sizedPicture{width: c.width, height: c.height})
		if (redrawn != nil) != c.isRedrawn || !isNear(got.Width, c.want.Width) || !isNear(got.Height, c.want.Height) || got.Turned != c.want.Turned {
			t.Errorf("%+v: got %+v, redrawn as %v", c, got, redrawn)
		}
	}
}
