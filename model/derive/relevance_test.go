package derive

import (
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/internal/sketch"
)

// TestRenewalsAreRelevant has two maintenances that take nothing down. Only one that resets an age affects the target.
func TestRenewalsAreRelevant(t *testing.T) {
	for _, life := range []dist.Law{sketch.Exp(1000), dist.Weibull{Shape: 2, Scale: 1000}} {
		b := &sketch.Builder{}
		pump := b.Part("pump", model.Mode{Kind: model.FailStop, Every: life, Repair: sketch.Exp(1)})
		b.Target("pump", b.Leaf(pump))
		without := Fingerprints(&b.System)[0]
		for range 2 {
			work := b.Part("work", sketch.Stop(model.PracticallyNever, 1))
			b.Parts[work].Kind = model.PlannedWork
			m := model.Maintenance{Every: 100, First: 100, Together: 1, Takes: []int{pump}, Slots: []int{work}, Dated: true, Renews: true}
			b.Maintenances = append(b.Maintenances, m)
		}
		ages := b.Parts[pump].Ages()
		r := NewRelevance(&b.System, b.Targets)
		if r.HasPart[1] != ages || r.HasPart[2] != ages || r.dependsOnTime() != ages {
			t.Errorf("%v: the relevant parts are %v, and time matters: %t", life, r.PartList, r.dependsOnTime())
		}
		if differs := Fingerprints(&b.System)[0] != without; differs != ages {
			t.Errorf("%v: the fingerprint differs: %t", life, differs)
		}
	}
}
