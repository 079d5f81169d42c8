package derive

import (
	"testing"

	"nines/model"
	"nines/model/internal/sketch"
)

// TestStaticPartsInDrills checks that an availability becomes a chance to start in a standby, and elsewhere stays only if it is 0.
func TestStaticPartsInDrills(t *testing.T) {
	for _, c := range []struct {
		gate              model.NodeKind
		down              float64
		staysDown, starts bool
	}{
		{model.Series, 0.1, false, false},
		{model.Series, 1, true, false},
		{model.Standby, 0.1, false, true},
		{model.Standby, 1, false, true},
	} {
		b := &sketch.Builder{}
		b.Group(c.gate, 1, b.Leaves(b.Part("grid", sketch.Stop(100, 1)), b.Static("diesel", c.down))...)
		drilled, lasting := ForDrills(&b.System, []int{1})
		p := &drilled.Parts[1]
		if (p.Static != nil) != c.staysDown || (p.Start() != model.None) != c.starts || (lasting["diesel"] == nil) != c.staysDown {
			t.Errorf("%+v: got %v, the modes %+v and the lasting ones %v", c, p.Static, p.Modes, lasting)
		}
	}
}
