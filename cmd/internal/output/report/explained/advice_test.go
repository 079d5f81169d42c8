package explained

import (
	"testing"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// TestUnlikePlan checks that a fix names its failover time only if the plan has the same fix with another time.
func TestUnlikePlan(t *testing.T) {
	fix := func(change model.Change, name string, takeover float64) model.Improvement {
		return model.Improvement{Change: change, Subject: model.Event{Name: name}, Takeover: takeover}
	}
	planned := []model.Improvement{fix(model.OneMore, "web", 0), fix(model.OneMore, "db", 60)}
	for _, c := range []struct {
		fix  model.Improvement
		want string
	}{
		{fix(model.OneMore, "db", 60), ""},
		{fix(model.TwoMore, "db", 30), ""},
		{fix(model.OneMore, "cache", 30), ""},
		{fix(model.OneMore, "db", 30), ", with a " + quantity.Duration(30) + " failover (unlike the plan)"},
		{fix(model.OneMore, "db", 0), ", with instant failover (unlike the plan)"},
	} {
		if got := unlikePlan(c.fix, planned); got != c.want {
			t.Errorf("%v after %g s: got %q, want %q", c.fix, c.fix.Takeover, got, c.want)
		}
	}
}
