package montecarlo

import (
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// TestEffortFollowsHeadline counts the events for two services. Only an overlap takes the second down, so it is
// costly, and must be precise only if it leads the output or misses its SLO.
func TestEffortFollowsHeadline(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `component lb { fails every 1y repair 4h }
		component node { fails every 1d repair 8h }
		service shop { needs lb  demand 9 rps 08:00-18:00 else 3 rps }
		service mail { needs any of node x 2  hours daily 06:00-22:00 }
		slo shop 99.9%
		slo mail `
	estimate := func(slo string, headline ...string) (events int64, errors []float64) {
		opts := Options{Headline: headline, NoLives: true, NoMission: true, Until: 0.045, Events: 4e6}
		found, err := Estimate(t.Context(), simtest.Load(t, text+slo), opts)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range found.Results {
			v, _ := r.Find(model.Unavailability)
			errors = append(errors, (v.High-v.Low)/2/v.Value)
		}
		return found.Events, errors
	}
	few, errors := estimate("50%", "shop", "mail")
	if few > 1_000_000 || errors[0] > defaultGoal || errors[1] > minorGoal {
		t.Errorf("got the errors %v after %d events", errors, few)
	}
	for slo, headline := range map[string][]string{"91%": {"shop", "mail"}, "99%": {"shop"}} {
		if events, _ := estimate(slo, headline...); 2*events < 3*few {
			t.Errorf("slo %s: got %d events, and %d for a minor service", slo, events, few)
		}
	}
}
