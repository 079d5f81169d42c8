package montecarlo

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// followingMembers is like Simulate, but tracks each member of a standby instead of only counting the members. It also
// returns the final saved state.
func followingMembers(t *testing.T, sys *model.System, opts Options) (*Report, []byte) {
	t.Helper()
	s, chosen, err := prepare(context.Background(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	s.Resume = make([]byte, 8) // a state without countedMark, which only planning looks at
	s.studies = nil
	if err := s.plan(context.Background(), s.subsystemsFor(t.Context(), chosen)); err != nil {
		t.Fatal(err)
	}
	if err := s.work(context.Background()); err != nil {
		t.Fatal(err)
	}
	return s.conclude(chosen), s.encodeState()
}

// TestCountedTimers simulates large standbys whose times are not exponential, once by counting their members and once
// by following each member. The two confidence intervals of every measure must overlap.
func TestCountedTimers(t *testing.T) {
	runs := modeltest.Sample(modeltest.Cases(4, 8), 1000)
	for _, c := range []struct {
		text   string
		method Method
	}{
		{simtest.SpareNodes(6, 8, "fails every 30h repair lognormal(mean 4h, sigma 1)", "detect 20m switch 1h succeeds 80% else 2h"), Plain},
		{simtest.SpareNodes(7, 8, "fails every 30h repair fixed(1h)", "detect 30m switch 30m cold"), Plain},
		{simtest.SpareNodes(6, 8, "fails every 30d repair 1d", "detect 1s switch 5s"), Rare},
	} {
		sys := simtest.Load(t, c.text)
		opts := Options{Runs: runs, Method: c.method, At: day, Confidence: 0.999}
		got := simulate(t, sys, opts).Results[0]
		followed, _ := followingMembers(t, sys, opts)
		for _, want := range followed.Results[0].Values {
			v, found := got.Find(want.Measure)
			if !found || want.Bounded && (v.High < want.Low || v.Low > want.High) {
				t.Errorf("%s%s: got %+v, want %+v", c.text, want.Measure, v, want)
			}
		}
	}
}

// TestCountedCauses compares the causes of downtime, and those of the outages in windows, with the results of following
// each member.
func TestCountedCauses(t *testing.T) {
	sys := simtest.Load(t, simtest.SpareNodes(7, 8, "fails every 30h repair 2h", "detect 10m switch 20m"))
	runs := modeltest.Cases(12, 30)
	opts := Options{Runs: runs, Method: Plain, At: hour, Causes: []string{"training"}, Windows: []float64{10 * day}}
	opts.Confidence = 0.9999
	counted := simulate(t, sys, opts).Results[0]
	report, _ := followingMembers(t, sys, opts)
	followed := report.Results[0]
	if len(counted.Budget) != 9 || len(followed.Budget) != 9 { // the failover, and each member
		t.Fatalf("got %d and %d causes, want 9", len(counted.Budget), len(followed.Budget))
	}
	for _, want := range followed.Budget {
		agrees := func(c model.Cost) bool { return c.Name == want.Name && c.Low <= want.High && want.Low <= c.High }
		if !slices.ContainsFunc(counted.Budget, agrees) {
			t.Errorf("got the causes %+v, want one like %+v", counted.Budget, want)
		}
	}
	overlap := func(a, b model.Estimate) bool { return a.Low <= b.High && b.Low <= a.High }
	for _, want := range followed.Spread.Causes {
		agrees := func(c model.Cause) bool {
			return c.Name == want.Name && overlap(c.Begins, want.Begins) && overlap(c.Ends, want.Ends)
		}
		if !slices.ContainsFunc(counted.Spread.Causes, agrees) {
			t.Errorf("got the causes of outages %+v, want one like %+v", counted.Spread.Causes, want)
		}
	}
}

// TestCountedSavedStates checks that saved states give the same report again, both from runs that counted members and
// from runs that followed them, as those of earlier versions did.
func TestCountedSavedStates(t *testing.T) {
	sys := simtest.Load(t, simtest.SpareNodes(7, 8, "fails every 1y repair 1d", "detect 1m switch 1m"))
	opts := Options{Runs: 4, Measures: []model.Measure{model.Availability}}
	followed, old := followingMembers(t, sys, opts)
	var saved []byte
	saving := opts
	saving.Save = func(state []byte) { saved = state }
	counted := simulate(t, sys, saving)
	for want, state := range map[*Report][]byte{followed: old, counted: saved} {
		resuming := opts
		resuming.Resume = state
		if got := simulate(t, sys, resuming); !reflect.DeepEqual(got, want) {
			t.Errorf("resumed: got %+v, want %+v", got, want)
		}
		if got, err := Merge(context.Background(), sys, opts, [][]byte{state}); !reflect.DeepEqual(got, want) {
			t.Errorf("merged: got %+v and %v, want %+v", got, err, want)
		}
	}
}

// BenchmarkCountedStandby measures the CPU time per event of large standbys of identical members.
func BenchmarkCountedStandby(b *testing.B) {
	for _, repair := range []string{"exponential(mean 24h)", "lognormal(mean 24h, sigma 1)"} {
		for _, size := range [][2]int{{16, 18}, {128, 130}, {2048, 2064}} {
			law, _, _ := strings.Cut(repair, "(")
			b.Run(fmt.Sprintf("%s/%d-of-%d", law, size[0], size[1]), func(b *testing.B) {
				text := simtest.SpareNodes(size[0], size[1], "fails every 264d repair "+repair, "detect 5m switch 15m")
				benchmarkEvents(b, simtest.Load(b, text), stats.Mission)
			})
		}
	}
}
