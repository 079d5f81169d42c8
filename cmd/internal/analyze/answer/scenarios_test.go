package answer

import (
	"testing"

	"nines/model"
)

// A scenario must save 1 % of the downtime more than the first fix, if there is one.
func TestScenarioMustBeatTheFirstFix(t *testing.T) {
	for _, test := range []struct {
		down     string  // in the scenario
		fixSaves float64 // as a share of the downtime
		want     bool
	}{
		{down: "0.5%", fixSaves: 0.485, want: true},
		{down: "0.5%", fixSaves: 0.495},
		{down: "0.985%", want: true},
		{down: "0.995%"},
	} {
		q := askForFixes(t, usual, "param down = 1%\nservice s { unavailability down repair 1h }\nscenario better { down = "+test.down+" }")
		l, err := q.Rater.Fixes(t.Context(), FixQuestion{Target: "s"})
		if err != nil {
			t.Fatal(err)
		}
		l.Improvements = []model.Improvement{{Change: model.HalfRepair, Saved: test.fixSaves * 0.01 * model.Year}}
		if l.addBestScenario(t.Context()); (l.Scenario != nil) != test.want {
			t.Errorf("%+v: got %v", test, l.Scenario)
		}
	}
}
