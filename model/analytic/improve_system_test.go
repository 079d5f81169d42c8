package analytic_test

import (
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// TestFixesWithoutSource explains systems without their source, as a Go program can. The solver then makes each fix in
// the system itself, which must give the same result as making it in the text.
func TestFixesWithoutSource(t *testing.T) {
	const (
		pg      = "component pg { fails every 30d repair 1h }\nservice s { needs db }\n"
		standby = pg + "standby db { pg x 2  detect 2m switch 4m succeeds 90% else 40m }"
		quorum  = pg + "quorum db { pg x 3  elect 2m }"
		patched = pg + "pool db { 2 of pg x 3 }\nmaintenance patch { takes db every 1w for 20m "
		crew    = "component db { fails silent every 30d detect 20m repair 2h }\n" +
			"component lb { hangs every 9d for 6m  fails every 50d repair 4h }\n" +
			"crew ops x 1 { repairs db, lb }\nservice s { needs db, lb }"
	)
	for _, c := range []struct {
		text     string
		change   model.Change
		old, new string
	}{
		{text: standby, change: model.HalfFailed, old: "90%", new: "95%"},
		{text: standby, change: model.HalfRepair, old: "detect 2m switch 4m", new: "detect 1m switch 2m"},
		{text: standby, change: model.Perfect, old: "detect 2m switch 4m succeeds 90% else 40m"},
		{text: quorum, change: model.HalfRepair, old: "2m", new: "1m"},
		{text: quorum, change: model.Perfect, old: "elect 2m"},
		{text: patched + "}", change: model.HalfRepair, old: "20m", new: "10m"},
		{text: patched + "}", change: model.HalfOften, old: "1w", new: "2w"},
		{text: patched + "}", change: model.Perfect, old: "maintenance", new: "#"},
		{text: patched + "2 at a time }", change: model.Singly, old: "2 at a time"},
		{text: patched + "anyway }", change: model.Careful, old: "anyway"},
		{text: crew, change: model.HalfDetect, old: "20m", new: "10m"},
		{text: crew, change: model.HalfRepair, old: "6m  fails every 50d repair 4h", new: "3m  fails every 50d repair 2h"},
	} {
		t.Run(string(c.change)+" "+c.old, func(t *testing.T) {
			if c.text != standby && (c.change == model.HalfRepair || c.change == model.Perfect) {
				modeltest.SkipUnlessLong(t)
			}
			edited := evaluate(t, parse(t, strings.Replace(c.text, c.old, c.new, 1)), analytic.Options{LongRun: true})["s"]
			want, _ := edited.Find(model.Unavailability)
			var got []float64
			for _, fix := range explain(t, parse(t, c.text), analytic.ExplainOptions{Advise: true})["s"].Improvements {
				if fix.Change == c.change {
					got = append(got, fix.Unavailability)
				}
			}
			if !slices.ContainsFunc(got, func(u float64) bool { return near(u, want.Value, 1e-9) }) {
				t.Errorf("the fixes of this kind give the unavailabilities %v, want one with %v", got, want.Value)
			}
		})
	}
}
