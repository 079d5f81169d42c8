package plots

import (
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// Only a limit for another period than a month is prorated, and one bad month does not miss it.
func TestBadMonth(t *testing.T) {
	for requirement, want := range map[string]string{
		"availability >= 99.9%": "missed: db",
		"downtime <= 1h/mo":     "missed: db",
		"downtime <= 12h/y":     "over budget: db",
		"downtime <= 10m/w":     "over budget: db",
	} {
		sys := loaded(t, "component db { fails every 30d repair 1h }\nservice shop { needs db }\nrequire shop."+requirement)
		y := &summary.Year{Target: sys.Targets[0], Downtime: 7200, Downtimes: []float64{7200}}
		for i := range y.Months {
			y.Months[i].Open = judge.UsualWindow
		}
		m := &y.Months[0]
		m.Downtime, m.CauseDowntime, m.Cause = 7200, 7200, model.Event{Name: "db", Cause: model.ComponentCause}
		if got := Year(Design{System: sys}, y, "").Months[0].Miss; got != want {
			t.Errorf("%s: got %q, want %q", requirement, got, want)
		}
	}
}
