package explained

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/output/report/reporttest"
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

// viewWith returns the view of a service that is down for 10 hours a year.
func viewWith(fixes ...model.Improvement) TargetView {
	r := sampleExplanation()
	const down = 10 * 3600 / model.Year
	return r.ViewOf(&model.Explanation{Result: reporttest.Result("shop", down, 1e6), Down: down, Improvements: fixes})
}

func saving(hours float64, change model.Change, name string) model.Improvement {
	subject := model.Event{Name: name, Cause: model.ComponentCause}
	return model.Improvement{Subject: subject, Parts: 2, Change: change, Saved: hours * 3600, Unavailability: (10 - hours) * 3600 / model.Year}
}

func TestHeadingsOfFixes(t *testing.T) {
	for want, fixes := range map[string][]model.Improvement{
		"fix fix":                         {saving(5, model.OneMore, "a"), saving(4, model.HalfRepair, "b"), saving(0.05, model.OneMore, "c")},
		"fix":                             {saving(5, model.OneMore, "a"), saving(5, model.OneMore, "b")},
		"fix heading below below":         {saving(5, model.HalfRepair, "a"), saving(4, model.HalfRepair, "b"), saving(3, model.OneMore, "c")},
		"fix heading below":               {saving(5, model.OneMore, "a"), saving(4, model.Fallback, "b")},
		"fix heading below heading below": {saving(6, model.HalfRepair, "a"), saving(5, model.OneMore, "b"), saving(4, model.Fallback, "c")},
	} {
		v := viewWith(fixes...)
		v.Complete = true
		table, _ := v.FixesAndRemarks(nil)
		var got []string
		for _, row := range table.Rows {
			switch {
			case strings.HasSuffix(row[0], ":"):
				got = append(got, "heading")
			case strings.HasPrefix(row[0], " "):
				got = append(got, "below")
			default:
				got = append(got, "fix")
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %q, want %s", table.Rows, want)
		}
	}
}

func TestSavedShare(t *testing.T) {
	for hours, want := range map[float64]float64{5: 0.5, 11: 1, -5: -0.5} {
		if got := viewWith().savedShare(saving(hours, model.OneMore, "a")); math.Abs(got-want) > 1e-12 {
			t.Errorf("%v of 10 hours: got %v, want %v", hours, got, want)
		}
	}
}
