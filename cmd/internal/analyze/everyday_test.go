package analyze

import (
	"math"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/modeltest"
)

// TestEverydayDesigns checks that the services with an SLO get a steady downtime, and the lead the steadiest.
func TestEverydayDesigns(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, file := range []string{"clinic.nines", "grocery.nines"} {
		a := analyzerOf(t, designs+file, "")
		found, err := a.Results(t.Context(), Question{Targets: a.Displayed(), LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		for i := range a.System.Requirements {
			name := a.System.Targets[a.System.Requirements[i].Target].Name
			v, _ := judge.ResultOf(found.Results, name).Find(model.Downtime)
			goal := 0.03
			if name == a.Tell(nil).Lead {
				goal = 0.01
			}
			if !v.Bounded || v.High-v.Low > 2*goal*v.Value {
				t.Errorf("%s: %s has %+v, want an error of at most %g %%", file, name, v, 100*goal)
			}
			const minutes = 502 // the sum of the single failures of the clinic
			if file == "clinic.nines" && name == "browse" && math.Abs(v.Value/60/minutes-1) > 0.02 {
				t.Errorf("%s: browse is down for %g minutes, want %d", file, v.Value/60, minutes)
			}
		}
	}
}
