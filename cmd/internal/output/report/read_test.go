package report

import (
	"testing"

	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

func TestValidateKinds(t *testing.T) {
	for kind, isValid := range map[string]bool{"system": true, "service": true, "store": true, "standby": true, "quorum": true, "pod": false} {
		r := NewResult(reporttest.Result("shop", 1e-3, 1e6))
		r.Kind = kind
		if err := r.Validate(); (err == nil) != isValid {
			t.Errorf("%s: got %v", kind, err)
		}
	}
	for measure, isValid := range map[model.Measure]bool{model.Outages: true, model.Nines: false} {
		var f focus
		f.Measure = measure
		if err := f.validate(); (err == nil) != isValid {
			t.Errorf("a focus on %s: got %v", measure, err)
		}
	}
}
