package analyze

import (
	"math"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// TestEverydayDesigns checks that the services with an SLO get a steady downtime.
func TestEverydayDesigns(t *testing.T) {
	for _, file := range []string{"clinic.nines", "grocery.nines"} {
		a := analyzerOf(t, designs+file, "")
		found, err := a.Results(t.Context(), Question{Targets: a.Displayed(), LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		for i := range a.System.Requirements {
			name := a.System.Targets[a.System.Requirements[i].Target].Name
			v, _ := judge.ResultOf(found.Results, name).Find(model.Downtime)
			if !v.Bounded || v.High-v.Low > 2*0.015*v.Value {
				t.Errorf("%s: %s has %+v, want an error of at most 1.5 %%", file, name, v)
			}
			const minutes = 502 // the sum of the single failures of the clinic
			if file == "clinic.nines" && name == "browse" && math.Abs(v.Value/60/minutes-1) > 0.02 {
				t.Errorf("%s: browse is down for %g minutes, want %d", file, v.Value/60, minutes)
			}
		}
	}
}
