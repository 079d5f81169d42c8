package plots

import (
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
)

func loaded(t *testing.T, text string) *model.System {
	t.Helper()
	sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	return sys
}

// outagesOfShop returns a design with 4 outages per year, of which db causes 3.
func outagesOfShop() Design {
	d := designWith("a", "a", "shop")
	d.Focused = &judge.Focused{Focus: judge.Focus{Measure: model.Outages}}
	x := &d.Focused.Explanation
	x.Target, x.Down = d.System.Targets[0], 4/model.Year
	x.Values = []model.Value{{Measure: model.Outages, Method: model.Exact, Value: 4}}
	x.Budget = []model.Cost{{Name: "db", Cause: model.ComponentCause, Share: 0.75}, {Name: "web", Cause: model.ComponentCause, Share: 0.25}}
	d.Explanation = x
	return d
}

func TestAccuracyOf(t *testing.T) {
	for name, v := range map[string]model.Value{
		"exact":       {Method: model.Exact},
		"assumed":     {Method: model.Exact, Assumed: true},
		"narrow":      {Method: model.Approximate, Bounded: true, Low: 3540, High: 3660},
		"approximate": {Method: model.Approximate},
	} {
		v.Measure, v.Value = model.Downtime, 3600
		if got := accuracyOf([]summary.Shown{{Value: v}}); (got == exactMethod) != (name == "exact") {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestLongRunNoteIsAboutShownServices(t *testing.T) {
	sys := loaded(t, `component fuse { fails every 5y }  component db { fails every 30d repair 1h }
service probe { needs fuse }  service shop { needs db }`)
	for _, target := range sys.Targets {
		got := longRunNote(Design{System: sys, Results: []model.Result{{Target: target}}})
		if strings.Contains(got, "without repair") != (target.Name == "probe") {
			t.Errorf("%s: got %q", target.Name, got)
		}
	}
}

func TestCaptionsOfOutages(t *testing.T) {
	d := outagesOfShop()
	if got := causesCaption(d, namesIn(d)).Below; got != "The share of each cause is in parentheses. Outages per year: 4.00." {
		t.Errorf("got %q", got)
	}
	d.Focused.Focus.Measure = model.MTTF // Its causes have no amounts.
	if got := causesCaption(d, namesIn(d)).Below; got != "MTTF: unknown." {
		t.Errorf("got %q", got)
	}
}
