package montecarlo_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestAgreement compares the simulator with the solver on all example and reference models. About one exact value in a
// thousand may lie outside its 99.9% interval. Such a miss must be due to chance: it must be a near miss, and it must
// not recur with another seed and more runs.
func TestAgreement(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	compared, missed := 0, 0
	for _, file := range modeltest.Models("..") {
		opts := montecarlo.Options{Runs: modeltest.Sample(16, 200), Confidence: 0.999, Seed: 4}
		switch filepath.Base(file) {
		case "multi-tier.nines", "partition.nines", "raft.nines", "peer-to-peer.nines", "worker-pool.nines":
			opts.Runs = modeltest.Sample(6, 20) // each run of these models is slow
		case "maintenance.nines", "active-passive.nines":
			opts.Runs = modeltest.Sample(6, 200)
		case "disaster-recovery.nines", "kafka-repairs.nines", "nightly-restarts.nines", "write-buffer.nines":
			continue // only the simulator can answer these
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all, outside := disagreements(t, file, text, opts)
		compared += all
		missed += len(outside)
		if outside == nil {
			continue
		}
		opts.Seed++
		opts.Runs *= 4
		_, again := disagreements(t, file, text, opts)
		for _, target := range outside {
			if slices.Contains(again, target) {
				t.Errorf("%s: the intervals of %s miss an exact value with two seeds", file, target)
			}
		}
	}
	t.Logf("some of %d values of %d targets outside", compared, missed)
	if compared < 800 || missed > 2+compared/1000 {
		t.Errorf("of %d exact values some of %d targets lie outside of their 99.9 %% intervals", compared, missed)
	}
}

// rare has failures that plain simulation would not see in centuries, with unavailabilities from 1e-7 down to 1e-28. It
// covers exponential and other distributions, crews, standbys, and pairs of failures that do harm only while both are
// undetected.
const rare = `
component p1 { unavailability 0.001 repair 1h }
component p2 { unavailability 0.0005 repair 1h }
component p3 { unavailability 0.003 repair 1h }
component p4 { unavailability 0.002 repair 1h }
component p5 { unavailability 0.00025 repair 1h }
component p6 { unavailability 0.0007 repair 1h }
component q  { unavailability 1e-6 repair 1h }
component disk { fails every 500000h repair 10h }
component old { fails every erlang(3, mean 90d) repair erlang(2, mean 2h) }
component new { fails every 60d repair 1h }
component mill { fails every erlang(2, mean 200d) repair 3h }
component lathe { fails every 300d repair erlang(2, mean 2h) }
component node { fails every erlang(2, mean 60d) repair 1h }
component hung { fails silent every 250y detect 30s repair 1h  fails every 10y repair 10m }
component stuck { fails silent every erlang(2, mean 100y) detect 1m repair 1h }
standby spares { node x 3 hot detect 10s switch 20s }
crew ops x 1 { repairs mill, lathe }

system six = parallel(p1, p2, p3, p4, p5, p6)
system nine = 5 of q x 9
system copies = 1 of disk x 3
system mixed = parallel(old, new)
system shop = parallel(mill, lathe)
system backed = spares
system trio   = parallel(old, mill, lathe)
system nested = parallel(parallel(p1, p2), parallel(p3, p4))
service front { runs hung x 3 retry 1 }
service edge  { runs stuck x 3 retry 1  up at 50% }
`

// TestRare checks that the 99.9% intervals of rare-event simulation contain the solver's values for every target of
// the model rare. Each target is simulated separately, because together all of them would run for as long as the
// slowest.
func TestRare(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	parts, targets, _ := strings.Cut(rare, "\n\n")
	compared, missed := 0, 0
	for target := range strings.Lines(targets) {
		all, outside := agreement(t, "rare.nines", []byte(parts+"\n"+target), montecarlo.Options{
			Until:      0.2,
			Confidence: 0.999,
			Seed:       4,
			Method:     montecarlo.Rare,
		})
		compared, missed = compared+all, missed+outside
	}
	if compared < 60 || missed > 0 {
		t.Errorf("of %d exact values some of %d targets lie outside of their 99.9 %% intervals", compared, missed)
	}
}

// agreement compares the simulator with the solver on a model. It returns the number of values compared, and the number
// of targets with an exact value outside its confidence interval. It counts targets because the errors of one target's
// values are correlated.
func agreement(t *testing.T, file string, text []byte, opts montecarlo.Options) (compared, missed int) {
	t.Helper()
	compared, targets := disagreements(t, file, text, opts)
	return compared, len(targets)
}

// disagreements is like agreement, but returns the names of the targets. It fails the test if an exact value lies
// outside an interval of twice the width.
func disagreements(t *testing.T, file string, text []byte, opts montecarlo.Options) (compared int, missed []string) {
	t.Helper()
	sys, diagnostics := dsl.Load(file, text, dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	exact, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: opts.Measures})
	if err != nil {
		t.Fatal(err)
	}
	simulated, err := montecarlo.Simulate(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	if !simulated.Converged {
		t.Errorf("%s: the goal was not reached", file)
	}
	for i, r := range simulated.Results {
		for _, v := range r.Values {
			want, ok := exact[i].Find(v.Measure)
			if !ok || !v.Bounded {
				continue
			}
			low, high := modeltest.Ends(want)
			compared++
			const rounding = 1e-12
			if high < v.Low*(1-rounding) || low > v.High*(1+rounding) {
				if !slices.Contains(missed, r.Target.Name) {
					missed = append(missed, r.Target.Name)
				}
				report := t.Logf
				if high < 2*v.Low-v.Value || low > 2*v.High-v.Value {
					report = t.Errorf
				}
				report("%s: %s.%s: [%v, %v] without %v", filepath.Base(file), r.Target.Name, v.Measure, v.Low, v.High, want.Value)
			}
		}
	}
	return compared, missed
}

// beside mixes rare and frequent failures. Hardly any excursion from the all-up state begins with a rare failure, and
// some rare failures occur while other components are down.
const beside = `
component c { fails every 2d repair 20m }
component d { fails every 5d repair 5h }
component a { fails every 1000y repair 10m }
component b { fails every 20000y repair 3d }
system both = series(c, a)
system sa = a
system pair = any of (a, b)
service s { needs c, d  uses a }
`

// TestRareBesideFrequent simulates the model beside, which mixes rare and frequent failures. For every seed, the
// 99.9% intervals must contain the solver's values.
func TestRareBesideFrequent(t *testing.T) {
	for seed := range uint64(modeltest.Sample(1, 20)) {
		compared, missed := agreement(t, "beside.nines", []byte(beside), montecarlo.Options{
			Runs:       modeltest.Sample(300, 2000),
			Confidence: 0.999,
			Seed:       seed,
		})
		if compared < 50 || missed > 0 {
			t.Errorf("seed %d: of %d exact values some of %d targets lie outside of their 99.9 %% intervals",
				seed, compared, missed)
		}
	}
}

// TestFailuresDuringRounds simulates 12 pairs on one weekly maintenance schedule. Their outages mostly come from a
// failure while the other member is under maintenance. The outage rate of each pair must have a narrow interval
// around the value of a formula.
func TestFailuresDuringRounds(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	text := "component vm { fails every 60d repair 10m }\n"
	for i := range 12 {
		text += fmt.Sprintf("service s%d { runs 1 of vm x 2  maintenance every week for fixed(10m) rolling }\n", i)
	}
	sys, diagnostics := dsl.Load("rounds.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	found, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Runs:       600,
		Measures:   []model.Measure{model.Outages},
		Confidence: 0.999,
		Seed:       1,
	})
	if err != nil {
		t.Fatal(err)
	}
	const rate, out = 365. / 60, 600 / model.Year // failures per year; the length of a repair or a turn, in years
	want := 2*rate*rate*out + 2*365./7*rate*out   // a second failure, or one during the two turns of a round
	for _, r := range found.Results {
		if v, _ := r.Find(model.Outages); v.Low > want || v.High < want || v.High > 2.5*v.Low {
			t.Errorf("%s has %s outages a year, want %.3g within a narrow interval", r.Target.Name, modeltest.Text(v), want)
		}
	}
}

// drawn mixes repairable components with static ones, which have only a probability of being down.
const drawn = `
component grid { fails every 60d repair 3h }
component old  { fails every erlang(2, mean 60d) repair 3h }
component diesel { unavailability 2% }
component switchboard { unavailability 0.1% }
system house = series(switchboard, any of (grid, diesel))
system other = series(switchboard, any of (old, diesel))
system late  = any of (grid, old, diesel)
`

// TestDrawn simulates a model with both static and repairable components, by plain runs and by rare-event simulation.
// The 99.9% intervals must contain the solver's values, which average over the states of the static components.
func TestDrawn(t *testing.T) {
	for _, method := range []montecarlo.Method{montecarlo.Plain, montecarlo.Rare} {
		compared, missed := agreement(t, "drawn.nines", []byte(drawn), montecarlo.Options{
			Runs:       modeltest.Sample(1000, 3000),
			Confidence: 0.999,
			Seed:       5,
			Method:     method,
		})
		if compared < 30 || missed > 0 {
			t.Errorf("%s: of %d exact values some of %d targets lie outside of their 99.9 %% intervals",
				method, compared, missed)
		}
	}
}

// starting has standbys with spares that may fail to start. These spares come after other spares, lie in domains, or
// back up a whole system.
const starting = `
domain site { fails every 40d repair 5h }
component grid { fails every 10d repair 12h }
component backup in site { fails every 20d repair 1d }
component first in site { unavailability 20% }
component diesel[3] { unavailability 30% }
component hidden { fails silent every 10d detect 2h repair 12h }
component line[2] { fails every 20d repair 1d }
system lines = all of line
standby long  { (grid, backup, first, diesel[1]) detect 5m switch 1h succeeds 90% else 3h }
standby short { (hidden, diesel[2]) switch 10m }
standby whole { (lines, diesel[3]) switch 10m }
system all-of-them = series(long, short, whole)
`

// TestStarting compares the simulator with the solver's Markov chains for spares that may fail to start.
func TestStarting(t *testing.T) {
	compared, missed := agreement(t, "starting.nines", []byte(starting), montecarlo.Options{
		Runs:       modeltest.Sample(100, 500),
		Confidence: 0.999,
		Seed:       6,
	})
	if compared < 20 || missed > 0 {
		t.Errorf("of %d exact values some of %d targets lie outside of their 99.9 %% intervals", compared, missed)
	}
}

// unlike has standbys in which one member fails thousands of times as often as the other, and so is hardly ever active.
// In the last standby, the first member fails too rarely for any warm-up to reach a failover.
const unlike = `
component rock { fails every 20000y repair 1h }
component reed { fails every 70d repair 2h }
component flap { fails every 5d repair 10m }
component calm { fails every 3000y repair 1h }

standby second { (rock, reed) detect 1m switch 1m }  system s = second
standby first { (reed, rock) detect 1m switch 1m needs flap }  system s = first
service one { needs rock }  service two { needs calm, flap }  standby both { (one, two) detect 1h switch 1m }  system s = both
`

// TestUnlikeMembers simulates standbys whose members have very different failure rates. The simulation must reach the
// requested precision, and its intervals must contain the solver's values. That requires each choice of active member
// to be weighted by its share of the time, however small.
func TestUnlikeMembers(t *testing.T) {
	parts, targets, _ := strings.Cut(unlike, "\n\n")
	for target := range strings.Lines(targets) {
		for seed := range uint64(modeltest.Sample(1, 20)) {
			opts := montecarlo.Options{
				Until:      0.1,
				Events:     1e7,
				Confidence: 0.9999,
				Seed:       seed,
				Measures:   []model.Measure{model.Unavailability, model.Outages},
			}
			if compared, missed := agreement(t, "unlike.nines", []byte(parts+"\n"+target), opts); compared < 4 || missed > 0 {
				t.Errorf("%s, seed %d: of %d exact values some lie outside of their intervals", target, seed, compared)
			}
		}
	}
}

// TestWarmTogether simulates two pairs, each with its own crew, in very short runs, and compares the unavailability
// with the solver's. The values differ if the first pair loses its state from the warm-up while the second warms up.
func TestWarmTogether(t *testing.T) {
	const text = `component a[2] { fails every 10h repair 5h }
component b[2] { fails every 10h repair 5h }
crew one x 1 { repairs a }
crew two x 1 { repairs b }
system s = series(any of a, any of b)`
	opts := montecarlo.Options{
		Runs:       1000,
		Horizon:    600,
		Measures:   []model.Measure{model.Unavailability},
		Confidence: 0.999,
		Seed:       1,
	}
	if compared, missed := agreement(t, "warm.nines", []byte(text), opts); compared == 0 || missed > 0 {
		t.Errorf("of %d exact values some lie outside of their intervals", compared)
	}
}
