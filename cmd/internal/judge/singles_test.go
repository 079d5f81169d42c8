package judge

import (
	"testing"

	"nines/model"
)

// TestHasSpread checks that each new point adds failing requests, except a pause for a failure domain.
func TestHasSpread(t *testing.T) {
	for text, want := range map[string]bool{"domain zone": true, "domain zone pause": false, "component db pause": true} {
		p := parseStake(text)
		p.isMean = 0.5
		if got := (family{*p}).hasSpread(); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestEndedMaintenance(t *testing.T) {
	sys := load(t, "component db { fails every 30d repair 1h  maintenance every 7d for 10m }\n"+shop)
	s := succession{before: newCatalog(&Version{System: sys})}
	event := model.ParseName(sys.Parts[sys.Maintenances[0].Slots[0]].Name).Owner()
	for text, want := range map[string]string{"maintenance db gone": "db", "maintenance db eased": "", "component db gone": ""} {
		work := parseStake(text)
		work.event = event
		if _, taken := s.endedMaintenance(*work); taken != want {
			t.Errorf("%s: got %q, want %q", text, taken, want)
		}
	}
}

// TestPriceOfErrors checks that a callee costs the downtime from its errors, and not that from its outages.
func TestPriceOfErrors(t *testing.T) {
	r := &model.Result{Values: []model.Value{exact(model.Unavailability, 0.01)}, Budget: []model.Cost{
		{Name: "db", Cause: model.ComponentCause, Share: 0.7},
		{Name: "db", Cause: model.ErrorsCause, Share: 0.2},
		{Name: "db", Cause: model.ErrorsCause, Share: 0.1},
	}}
	c := catalog{Version: &Version{Causes: func(string) *model.Result { return r }}}
	sources := []errorSource{{callee: "db"}}
	c.priceErrors(sources, model.Target{})
	if !isNear(sources[0].price, 0.003) {
		t.Errorf("got %g, want 0.003", sources[0].price)
	}
}
