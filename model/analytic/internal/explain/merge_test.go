package explain

import (
	"testing"

	"nines/model"
)

// TestTakeCutSetsWithDetection checks that a failover does not get a probability that lacks its detection time.
func TestTakeCutSetsWithDetection(t *testing.T) {
	for _, c := range []struct {
		cause, other string
		want         float64
	}{
		{model.TakeoverCause, "db" + model.DetectionSuffix, 0},
		{model.TakeoverCause, "web" + model.DetectionSuffix, 0.25},
		{model.ComponentCause, "db" + model.DetectionSuffix, 0.25},
	} {
		x := &model.Explanation{Singles: []model.Single{
			{Event: model.Event{Name: "db", Cause: c.cause, Probability: 0.25}},
			{Event: model.Event{Name: c.other}},
		}}
		TakeCutSets(x, &model.Explanation{Singles: []model.Single{{Event: model.Event{Name: "db", Cause: c.cause}}}})
		if len(x.Singles) != 1 || x.Singles[0].Probability != c.want {
			t.Errorf("%+v: got %+v", c, x.Singles)
		}
	}
}
