package analyze

import (
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/modeltest"
)

// TestCheckRefinesWideRange checks SLOs that the solver's wide range would decide. Maintenance takes 10 h a year, and
// the failovers 0.05 h.
func TestCheckRefinesWideRange(t *testing.T) {
	const text = `component pump { fails every weibull(shape 2, mean 2y) repair 1d }
		standby pair { pump x 2  cold  switch 30s  succeeds 95% else 2h }
		service water { needs pair  maintenance every 1y for 10h }
		slo water `
	for slo, status := range map[string]model.Status{"99.9%": model.Fail, "90%": model.Pass} {
		c, err := analyzerOf(t, load.Stdin, text+slo).Check(t.Context(), CheckOptions{DecideOptions: DecideOptions{NoFixes: true}})
		if err != nil {
			t.Fatal(err)
		}
		e, err := analyzerOf(t, load.Stdin, text+slo).Measures(t.Context(), EvaluateOptions{Brief: true})
		if err != nil {
			t.Fatal(err)
		}
		want, _ := copyResults(e.Results, []string{"water"})[0].Find(model.Availability)
		down, _ := c.Results[0].Find(model.Downtime)
		hours := down.Value / 3600
		if v := c.Verdicts[0]; v.Status != status || v.Value.Value != want.Value || hours < 9.9 || hours > 10.2 {
			t.Errorf("slo %s: got %s with %v and %g h, want %v", slo, v.Status, v.Value.Value, hours, want.Value)
		}
	}
}

// TestCheckOfDropsOutsideHours checks a service that loses 3 s each Sunday, and next to nothing within its 50 hours.
func TestCheckOfDropsOutsideHours(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `component pod { fails every 20d repair 1m }
		service a { hours mon-fri 08:00-18:00  runs pod x 3  maintenance sun 03:00 for 5m rolling drops 3s }
		slo a 99.99%`
	opts := CheckOptions{DecideOptions: DecideOptions{NoFixes: true}}
	c, err := analyzerOf(t, load.Stdin, text).Check(t.Context(), opts)
	if err != nil {
		t.Fatal(err)
	}
	const most = 3.0 / (50 * 3600)
	v := c.Verdicts[0]
	if down := v.Value.Complement; v.Status != model.Pass || down.Low != 0 || down.High < most || down.High > 1.2*most {
		t.Errorf("got %s with %+v, want a pass with at most %g", v.Status, down, most)
	}
}
