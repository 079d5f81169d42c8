package analytic_test

import (
	"testing"

	"nines/model"
	"nines/model/analytic"
)

// TestMeanWithoutMission checks that the time to failure takes little work and is the same if the reliability is not
// wanted. Only that needs the renewal equations of repairs with a fixed length.
func TestMeanWithoutMission(t *testing.T) {
	sys := parse(t, "component pod { fails every 20d repair fixed(30m) }\nservice shop { runs pod x 2 }")
	var means []model.Value
	var steps []int64
	for _, noMission := range []bool{false, true} {
		ctx, spent := analytic.Metered(t.Context())
		results, _, err := analytic.Evaluate(ctx, sys, analytic.Options{NoMission: noMission})
		if err != nil {
			t.Fatal(err)
		}
		mean, known := results[0].Find(model.MTTF)
		if _, hasReliability := results[0].Find(model.Reliability); !known || hasReliability == noMission {
			t.Fatalf("NoMission %v: got %+v", noMission, results[0])
		}
		means = append(means, mean)
		steps = append(steps, spent())
	}
	if means[0] != means[1] || steps[1] > steps[0]/10 {
		t.Errorf("got %+v in %v steps", means, steps)
	}
}
