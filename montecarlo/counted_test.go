package montecarlo

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/stats"
)

// spareNodes returns a model of a standby that needs k of n nodes. failure describes a node, and options the failover.
func spareNodes(k, n int, failure, options string) string {
	return fmt.Sprintf("component node { %s }\nstandby job { %d of node x %d  %s }\nsystem training = job\n",
		failure, k, n, options)
}

// chainResults holds steady-state results of the Markov chain of a standby.
type chainResults struct {
	down, failsOver float64 // probabilities
	failed          float64 // the mean number of failed members
	takeovers       float64 // per second
}

// solveRule builds the Markov chain of r, a state machine of the simulator in which all times are exponential, and
// returns its steady state. describe returns the results in a single state, without the takeovers. A transition may
// have one random outcome.
func solveRule(r *engine.Rule, describe func(model.Joint) chainResults) chainResults {
	type arrival struct {
		from int
		rate float64
	}
	states := []model.Joint{r.Start()}
	index := map[string]int{fmt.Sprint(r.Start()): 0}
	arrivals := map[int][]arrival{}
	var exits, takeovers []float64
	for i := 0; i < len(states); i++ {
		exits = append(exits, 0)
		takeovers = append(takeovers, 0)
		for _, clock := range r.Running(states[i], nil) {
			for _, lucky := range []bool{true, false} {
				chance := 0.5 // without a random outcome, both passes give the same state
				next := r.Next(states[i], clock.Clock, func(p model.Prob) bool {
					chance = p.Q
					if lucky {
						chance = p.P
					}
					return lucky
				})
				rate := chance * clock.Speed / clock.Law.Mean()
				if rate == 0 {
					continue
				}
				name := fmt.Sprint(next)
				if _, known := index[name]; !known {
					index[name] = len(states)
					states = append(states, next)
				}
				arrivals[index[name]] = append(arrivals[index[name]], arrival{from: i, rate: rate})
				exits[i] += rate
				if r.CompletedFailover(states[i], next, clock.Clock) != model.None {
					takeovers[i] += rate
				}
			}
		}
	}
	// Solve the balance equations by damped Gauss-Seidel sweeps.
	p := engine.Normalize(make([]float64, len(states)))
	for change := 1.0; change > 1e-13; {
		change = 0
		for i := range p {
			inflow := 0.0
			for _, a := range arrivals[i] {
				inflow += p[a.from] * a.rate
			}
			step := 0.9 * (inflow/exits[i] - p[i])
			p[i] += step
			change += math.Abs(step)
		}
		p = engine.Normalize(p)
	}
	var total chainResults
	for i, s := range states {
		own := describe(s)
		total.down += p[i] * own.down
		total.failsOver += p[i] * own.failsOver
		total.failed += p[i] * own.failed
		total.takeovers += p[i] * takeovers[i]
	}
	return total
}

// oneIf returns 1 if condition is true, and 0 otherwise.
func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// TestCountedChain checks that a standby whose identical members are only counted has the same steady state as the
// rules of model.Coupled. All times are of similar length, so that every kind of transition matters.
func TestCountedChain(t *testing.T) {
	const times = "detect exponential(mean 1h) switch exponential(mean 2h) "
	const manual = "succeeds 70% else exponential(mean 3h)"
	const oneMode = "fails every 7h repair 4h"
	for _, text := range []string{
		spareNodes(2, 4, oneMode, times+manual),
		spareNodes(3, 4, oneMode, times+"cold"),
		spareNodes(3, 3, oneMode, times),
		spareNodes(2, 3, oneMode+"  fails restart every 9h repair 1h", times+"warm 30%"),
	} {
		sys := Load(t, text)
		set := model.Couplings(sys, sys.Targets)[0]
		want := solveRule(&engine.Rule{Set: set}, func(s model.Joint) chainResults {
			return chainResults{
				down:      oneIf(set.Outcome(s, 0) != model.OK),
				failsOver: oneIf(set.FailsOver(s, 0)),
				failed:    float64(len((&engine.Rule{Set: set}).AppendFailedParts(nil, s))),
			}
		})
		for _, countsFailed := range []bool{true, false} {
			c := engine.NewCountedStandby(set)
			c.CountsFailed = countsFailed
			got := solveRule(&engine.Rule{Counted: c}, func(s model.Joint) chainResults {
				return chainResults{
					down:      oneIf(c.Outcome(s) != model.OK),
					failsOver: oneIf(c.FailsOver(s)),
					failed:    float64(c.NumFailed(s)),
				}
			})
			near := func(a, b float64) bool { return math.Abs(a-b) <= 1e-9*b }
			if !near(got.down, want.down) || !near(got.failsOver, want.failsOver) ||
				!near(got.failed, want.failed) || !near(got.takeovers, want.takeovers) {
				t.Errorf("%swith countsFailed %v: got %+v, want %+v", text, countsFailed, got, want)
			}
		}
	}
}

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
	runs := modeltest.Sample(8, 1000)
	for _, c := range []struct {
		text   string
		method Method
	}{
		{spareNodes(6, 8, "fails every 30h repair lognormal(mean 4h, sigma 1)", "detect 20m switch 1h succeeds 80% else 2h"), Plain},
		{spareNodes(7, 8, "fails every 30h repair fixed(1h)", "detect 30m switch 30m cold"), Plain},
		{spareNodes(6, 8, "fails every 30d repair 1d", "detect 1s switch 5s"), Rare},
	} {
		sys := Load(t, c.text)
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
	sys := Load(t, spareNodes(7, 8, "fails every 30h repair 2h", "detect 10m switch 20m"))
	opts := Options{Runs: 30, Method: Plain, At: hour, Causes: []string{"training"}, Windows: []float64{10 * day}}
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

// TestCountable compiles a table of standby models, and checks for each whether the simulator only counts the members
// instead of following each one. Only large standbys of identical, independent members qualify.
func TestCountable(t *testing.T) {
	const failure = "fails every 1y repair 1d"
	const times = "detect 1m switch 1m "
	plain := spareNodes(8, 10, failure, times)
	for text, want := range map[string]bool{
		plain: true,
		spareNodes(8, 10, "fails every 1y repair lognormal(mean 1d, sigma 1)", times+"succeeds 90% else 1h"): true,
		spareNodes(3, 5, failure, times):  false,
		spareNodes(1, 10, failure, times): false,
		spareNodes(8, 10, failure, times+"needs dns") + "component dns { fails every 1y repair 1h }":            false,
		spareNodes(8, 10, failure, times+"returns"):                                                             false,
		spareNodes(8, 10, "fails every 1y", times):                                                              false,
		spareNodes(8, 10, "fails every weibull(mean 1y, shape 2) repair 1d", times):                             false,
		spareNodes(8, 10, "fails silent every 1y detect 1m repair 1d", times):                                   false,
		spareNodes(8, 10, "fails restart every 1y repair 1d resync 1h", times):                                  false,
		spareNodes(8, 10, failure, "in zone "+times) + "domain zone[2] { fails every 3y repair 1h }":            false,
		plain + "crew ops x 2 { repairs job }":                                                                  false,
		"component n[9] { " + failure + " }\nstandby job { 8 of n " + times + "}\nsystem s = series(job, n[1])": false,
	} {
		// The measures of a new system are simulated with all delays.
		p, err := newProgram(context.Background(), Load(t, "mission 30d\n"+text).WithAllDelays())
		if err != nil {
			t.Fatal(err)
		}
		if p.CountsMembers() != want {
			t.Errorf("counted: %v, want %v for\n%s", !want, want, text)
		}
	}
}

// TestFailedPromotionNotCounted checks that a standby is not counted if it tries its members in order after a failed
// promotion.
func TestFailedPromotionNotCounted(t *testing.T) {
	sys := Load(t, spareNodes(8, 10, "fails every 1y repair 1d", "switch 1m succeeds 90% else 1h"))
	node := &sys.Nodes[sys.StandbyOf(sys.Targets[0])]
	node.Waiting.Else = nil
	if engine.PromotesAnyMember(node) {
		t.Error("got true, want false")
	}
}

// TestSetsOnly checks that hasOnlyFields rejects a struct in which a field outside the given list is set, and accepts
// it if that field is empty.
func TestSetsOnly(t *testing.T) {
	type settings struct {
		Old int
		New []int
	}
	if !engine.HasOnlyFields(&settings{Old: 1, New: []int{}}, "Old") || engine.HasOnlyFields(&settings{New: []int{1}}, "Old") {
		t.Error("hasOnlyFields must accept an empty new field, and refuse one that is set")
	}
}

// TestCountedSavedStates checks that saved states give the same report again, both from runs that counted members and
// from runs that followed them, as those of earlier versions did.
func TestCountedSavedStates(t *testing.T) {
	sys := Load(t, spareNodes(7, 8, "fails every 1y repair 1d", "detect 1m switch 1m"))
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
				text := spareNodes(size[0], size[1], "fails every 264d repair "+repair, "detect 5m switch 15m")
				benchmarkEvents(b, Load(b, text), stats.Mission)
			})
		}
	}
}

// TestCheckedReplicasShareRule checks that identical replicas share one rule although a health check has translated
// their failure modes. Otherwise each of thousands of replicas would need tables of its own.
func TestCheckedReplicasShareRule(t *testing.T) {
	p, err := newProgram(context.Background(), Load(t, `
component pod { fails every 60d repair 20m }
service web { runs pod x 20 health check every 10s timeout 1s fall 3 }`))
	if err != nil {
		t.Fatal(err)
	}
	if len(p.Modules) != 20 || len(p.Rules) != 1 {
		t.Errorf("%d modules have %d rules, want 20 with one rule", len(p.Modules), len(p.Rules))
	}
}
