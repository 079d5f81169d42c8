package explained

import (
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

func TestShortensList(t *testing.T) {
	for _, c := range []struct {
		n                    int
		complete, each, want bool
	}{{10, false, false, true}, {9, false, false, false}, {10, true, false, false}, {10, false, true, false}} {
		v := viewWith()
		v.Complete, v.Each = c.complete, c.each
		if v.shortensList(c.n) != c.want {
			t.Errorf("want %+v", c)
		}
	}
}

func TestRowsOfSensitivity(t *testing.T) {
	for complete, want := range map[bool]int{false: judge.MaxCauses, true: 10} {
		v := viewWith()
		v.Complete = complete
		v.Sensitivity = slices.Repeat([]model.Sensitivity{{Low: 3600 / model.Year, High: 7200 / model.Year}}, 10)
		if rows := v.SensitivityTable().Rows; len(rows) != want || !slices.Equal(rows[0][len(rows[0])-2:], []string{"1 h", "2 h"}) {
			t.Errorf("complete: %v: got %q, want %d rows", complete, rows, want)
		}
	}
}

func TestWaitSentences(t *testing.T) {
	for share, want := range map[float64]int{0.3: 1, 0.005: 0} {
		v := viewWith()
		v.Waits = []model.Cost{{Name: "db", Share: share}}
		v.Budget = []model.Cost{{Name: "db", Cause: model.TakeoverCause, Share: share}, {Name: "web", Share: 1 - share}}
		if got := v.waitSentences(); len(got) != want {
			t.Errorf("a share of %v: got %q", share, got)
		}
	}
}

func TestSinglePointsInModule(t *testing.T) {
	v := viewWith()
	v.Singles = []model.Single{
		{Event: model.Event{Name: "db", Cause: model.ComponentCause, Probability: 1e-4}, Failing: 1},
		{Event: model.Event{Name: "pool", Cause: model.ModuleCause, Probability: 1e-4}, Failing: 1},
	}
	if got := v.unlistedSinglePoints(nil); !slices.Equal(got, []string{"db"}) {
		t.Errorf("got %q, want only db", got)
	}
	reporttest.Contains(t, v.SinglePointsRemark(), "among pool were not calculated")
}

func TestLargeFailoverHidesOutages(t *testing.T) {
	for _, c := range []struct {
		cause   string
		share   float64
		isShown bool
	}{{model.TakeoverCause, 0.3, false}, {model.TakeoverCause, 0.05, true}, {model.CrewCause, 0.3, true}} {
		v := viewWith()
		v.Budget = []model.Cost{{Name: "web", Cause: model.ComponentCause, Share: 1 - c.share}, {Name: "db", Cause: c.cause, Share: c.share}}
		v.Importance = []model.Importance{{Event: model.Event{Name: "web", Cause: model.ComponentCause}, Outages: 1}}
		rows, _ := judge.Causes(v.Budget, true /* list all */)
		if got := v.outagesStarted(rows); slices.Equal(got, []float64{1, 0}) != c.isShown {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestMissingTotalHasNoCauseValues(t *testing.T) {
	v := viewWith()
	if v.CauseValues() == nil {
		t.Error("a calculated total has no values")
	}
	v.Down = math.NaN()
	if got := v.CauseValues(); got != nil {
		t.Errorf("got %+v", got)
	}
}

func TestOnlyCausesOfServicesHaveOrigin(t *testing.T) {
	for kind, want := range map[string]bool{model.ServiceTarget: true, model.SystemTarget: false} {
		v := viewWith()
		v.Complete, v.Target.Kind = true, kind
		v.Budget = []model.Cost{{Name: "db", Cause: model.ComponentCause, Share: 1}}
		if row := v.dividedCauses().Rows[0]; slices.Contains(row, "dependency") != want {
			t.Errorf("a %s has the row %q", kind, row)
		}
	}
}
