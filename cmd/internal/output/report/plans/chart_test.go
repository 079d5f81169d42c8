package plans

import (
	"strings"
	"testing"

	"nines/model"
)

func TestChartWithoutStepsNamesNoPlan(t *testing.T) {
	r := unreached()
	r.Plans[0].StillMissed = []string{"db.rpo <= 1m"}
	if got := r.Chart(&r.Plans[0]).Alert; got != "Missed: db.rpo <= 1m." {
		t.Errorf("got %q", got)
	}
}

func TestChartQualifiesPartialSearch(t *testing.T) {
	r := unreached()
	p := &r.Plans[0]
	p.Reached = true
	p.Steps = make([]model.Step, 3)
	if got := r.Chart(p).Below; !strings.Contains(got, "fewer changes may be enough") {
		t.Errorf("got %q", got)
	}
}
