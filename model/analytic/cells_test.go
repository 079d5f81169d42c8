package analytic

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// design writes a system of two or three groups that share zones, and a crew or planned work too.
func design(seed uint64) string {
	rng := rand.New(rand.NewPCG(seed, 29))
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	between := func(low, high float64) float64 { return low * math.Pow(high/low, rng.Float64()) }
	line("domain zone[3] { fails every %.3gd repair %.3gh }", between(200, 3000), between(0.5, 12))
	var all []string
	groups, repair := 2+rng.IntN(2), between(10, 600)
	each := between(20, 400)
	shared := rng.IntN(3) // a crew, planned work, or neither
	detect, takeover := 5.0, 5.0
	if shared == 1 { // so that the chain can be followed through the calendar
		detect, takeover, groups = 300, 300, 2
	}
	for i := range groups {
		line("component part%d { fails every %.3gd repair %.3gm }", i, each*between(0.5, 2), repair*between(0.5, 2))
		name := fmt.Sprintf("group%d", i)
		switch kind := rng.IntN(3); {
		case kind == 0 && shared != 1:
			line("quorum %s { part%d x 3 in zone elect %.3gs }", name, i, between(1, 60))
		default:
			line("standby %s { part%d x 2 in zone detect %.3gs switch %.3gs }", name, i, between(detect, 300+detect), between(takeover, 600+takeover))
		}
		all = append(all, name)
	}
	switch shared {
	case 0:
		line("crew people x 1 { repairs %s }", strings.Join(all, ", "))
	case 1:
		line("maintenance patches { takes group0 every %.3gd for %.3gm }", between(5, 60), between(3, 40))
	}
	line("system needed = series(%s)", strings.Join(all, ", "))
	if shared != 0 { // else what stands in for each other is one cell
		line("system either = group0 else group1")
	}
	return b.String()
}

// TestCells holds what is worked out by cells against the chain of all parts.
func TestCells(t *testing.T) {
	type tally struct{ all, outside int }
	var found [2]tally
	worst := [2]float64{}
	for seed := range modeltest.Cases(2, 40) {
		text := design(uint64(seed))
		sys, list := dsl.Load("design", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(list, text)
		}
		measures := []model.Measure{model.Unavailability, model.Outages}
		exact, _, err := Evaluate(t.Context(), sys, Options{LongRun: true, Measures: measures, plan: plan{without: map[string]bool{"cells": true}}})
		if err != nil {
			t.Log(err)
			continue
		}
		planned := strings.Contains(text, "maintenance")
		byCells, _, err := Evaluate(t.Context(), sys, Options{LongRun: true, Measures: measures, plan: plan{without: map[string]bool{"joint": true}}})
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		for i := range exact {
			for k, m := range measures {
				want, known := exact[i].Find(m)
				got, also := byCells[i].Find(m)
				if !known || planned && want.Method != model.Exact {
					continue // at random times too
				}
				if !also {
					t.Errorf("no %s of %s\n%s", m, exact[i].Target.Name, text)
					continue
				}
				off := math.Abs(got.Value/want.Value - 1)
				found[k].all++
				worst[k] = max(worst[k], off)
				if low, high := modeltest.Ends(want); got.Low > high || got.High < low {
					found[k].outside++
					t.Logf("%s of %s: got %s, want %s, %.2g %% off\n%s", m, exact[i].Target.Name, modeltest.Text(got), modeltest.Text(want), 100*off, text)
				}
				if off > 0.01 && off > (got.High-got.Low)/got.Value {
					t.Errorf("%s of %s: got %s, want %s, %.2g %% off\n%s", m, exact[i].Target.Name, modeltest.Text(got), modeltest.Text(want), 100*off, text)
				}
			}
		}
	}
	for k, f := range found {
		t.Logf("%d of %d outside of what they say, %.3g %% off at most", f.outside, f.all, 100*worst[k])
		if 20*f.outside > max(f.all, 20) { // one of a few is no sign
			t.Errorf("%d of %d figures are off by more than they say", f.outside, f.all)
		}
	}
}

// TestFailover holds stacks that take over from each other, worked out as one part, against the chain of all parts: with short and long
// outages, whatever the law of their notice.
func TestFailover(t *testing.T) {
	sys, list := dsl.Load("failover", []byte(`
component web { fails stop every 24d repair 4h  fails restart every 4d repair 12s }
component db  { fails every 46d repair 2h }
component dns { fails every 100d repair 3h }
service first { needs web }
service second { needs db }
standby quick { (first, second) detect 83s switch 139s }
standby slow { (first, second) detect fixed(1h) switch 2h }
standby back { (first, second) detect 447s switch 28m returns }
standby held { (second, first) detect 3m switch 20s needs dns }`), dsl.Options{})
	if sys == nil {
		t.Fatal(list)
	}
	for _, target := range sys.Targets[2:] {
		var found [2]model.Result
		for i, left := range []string{"cells", "joint"} {
			results, _, err := Evaluate(t.Context(), sys, Options{LongRun: true, Targets: []string{target.Name}, plan: plan{without: map[string]bool{left: true}}})
			if err != nil {
				t.Fatal(err)
			}
			found[i] = results[0]
		}
		for _, m := range []model.Measure{model.Unavailability, model.Outages} {
			want, _ := found[0].Find(m)
			got, _ := found[1].Find(m)
			if !got.Estimated || math.Abs(got.Value/want.Value-1) > 0.025 {
				t.Errorf("%s of %s is %s, want %s", m, target.Name, modeltest.Text(got), modeltest.Text(want))
			}
		}
	}
}
