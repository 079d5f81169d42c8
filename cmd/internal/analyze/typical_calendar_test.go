package analyze

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestCalendarIsComplete compares the downtime in the days of a timeline with the simulator's own total. Only random
// errors may be missing.
func TestCalendarIsComplete(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	examples, _ := filepath.Glob("../../../examples/*.nines")
	designs, _ := filepath.Glob("../../../testdata/designs/*.nines")
	compared := 0
	for _, file := range slices.Concat(examples, designs) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		sys, _ := dsl.Load(file, text, dsl.Options{})
		if sys == nil { // it uses other files
			continue
		}
		for _, name := range judge.Choose(sys, nil) {
			opts := montecarlo.Options{At: summary.YearLength, Targets: []string{name}}
			opts.StartsSteady = !judge.HasUnrepaired(sys)
			story, err := montecarlo.Tell(t.Context(), sys, opts)
			if err != nil {
				t.Errorf("%s, %s: %v", file, name, err)
				continue
			}
			sum := story.Sums[0]
			facts := judge.FactsOf(sys, sum.Target)
			if facts.NoRepairTime != nil {
				continue
			}
			var open, requests, failed float64
			for _, m := range calendarOf(story).months {
				open += m.open
				requests += m.requests
				failed += m.failed
			}
			lacking := sum.Downtime - failed*open/requests
			if math.Abs(lacking) > max(rounding*sum.Downtime, clockError) && (lacking < 0 || !facts.RandomErrors) {
				t.Errorf("%s, %s: the days lack %g s of %g s", file, name, lacking, sum.Downtime)
			}
			compared++
		}
	}
	if compared < len(examples) {
		t.Errorf("compared only %d services", compared)
	}
}

func TestCalendarCauses(t *testing.T) {
	event := func(time float64, name string, failing float64) model.Happening {
		return model.Happening{Time: time, Name: name, Kind: "component", Effects: []model.Effect{{Failing: failing}}}
	}
	// The short, complete outage of db interrupts the long, partial ones of two replicas.
	c := newCalendar(model.Target{}, []model.Happening{
		event(100, "web[1]", 0.25),
		event(200, "db", 1),
		event(300, "db", 0.25),
		event(500, "web[2]", 0.5),
		event(600, "web[1]", 0),
	}, 0)
	if m := c.months[0].inSeconds(); m.Cause.Name != "web" || m.CauseDowntime != 150 || m.Downtime != 225 {
		t.Errorf("got %g s from %s and %g s in all, want 150 s from web and 225 s", m.CauseDowntime, m.Cause.Name, m.Downtime)
	}
}
