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

// TestAgreement holds two processes against each other that have only the model
// in common: on every example and on every system with figures by brute force
// the exact value lies in the 99.9 % interval, but for one in a thousand. Such a miss must be
// chance: it is a near miss, and does not recur with other random numbers and more runs.
func TestAgreement(t *testing.T) {
	compared, missed := 0, 0
	for _, file := range modeltest.Models("..") {
		opts := montecarlo.Options{Runs: modeltest.Cases(16, 200), Confidence: 0.999, Seed: 4}
		switch filepath.Base(file) {
		case "multi-tier.nines", "partition.nines", "raft.nines", "peer-to-peer.nines", "worker-pool.nines":
			opts.Runs = modeltest.Cases(6, 20) // of which each takes long
		case "maintenance.nines", "active-passive.nines":
			opts.Runs = modeltest.Cases(6, 200)
		case "cloud.nines":
			if !modeltest.Long() {
				continue // it takes the exact engine as long as all others together
			}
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

// rare is what plain simulation does not see in centuries: unavailabilities from
// 1e-7 down to 1e-28, with and without a memory, alone and with shared repairers
// and standbys, and two failures that do harm only while both are hidden.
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

// TestRare holds rare events against exact values, each by itself: together all take as
// long as the slowest.
func TestRare(t *testing.T) {
	parts, targets, _ := strings.Cut(rare, "\n\n")
	compared, missed := 0, 0
	wanted := []model.Measure{model.Unavailability, model.Outages, model.MTTF}
	if modeltest.Long() {
		wanted = nil // missions too
	}
	for target := range strings.Lines(targets) {
		all, outside := agreement(t, "rare.nines", []byte(parts+"\n"+target), montecarlo.Options{Until: []float64{0.3, 0.2}[modeltest.Cases(0, 1)], Measures: wanted, Confidence: 0.999, Seed: 4, Method: montecarlo.Rare})
		compared, missed = compared+all, missed+outside
	}
	if compared < 60 || missed > 0 {
		t.Errorf("of %d exact values some of %d targets lie outside of their 99.9 %% intervals", compared, missed)
	}
}

// agreement counts the exact values of a model that are simulated too, and the
// targets of which some lie outside of their intervals: the figures of a target
// are off together.
func agreement(t *testing.T, file string, text []byte, opts montecarlo.Options) (compared, missed int) {
	t.Helper()
	compared, targets := disagreements(t, file, text, opts)
	return compared, len(targets)
}

// disagreements is agreement, but names the targets. It fails the test if an exact value lies outside an interval
// of twice the width.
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

// beside has a part that fails seldom beside others that fail often: nearly no cycle
// begins with it, and some of its failures come while others are away.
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

// TestRareBesideFrequent: the interval holds what is rare from every seed.
func TestRareBesideFrequent(t *testing.T) {
	for seed := range uint64(modeltest.Cases(1, 20)) {
		compared, missed := agreement(t, "beside.nines", []byte(beside), montecarlo.Options{Runs: modeltest.Cases(300, 2000), Confidence: 0.999, Seed: seed})
		if compared < 50 || missed > 0 {
			t.Errorf("seed %d: of %d exact values some of %d targets lie outside of their 99.9 %% intervals", seed, compared, missed)
		}
	}
}

// TestFailuresDuringRounds: most outages of a pair are a failure while its other member is patched. Among many such pairs with one
// calendar, the branch of a round must still find those of each.
func TestFailuresDuringRounds(t *testing.T) {
	text := "component vm { fails every 60d repair 10m }\n"
	for i := range 12 {
		text += fmt.Sprintf("service s%d { runs 1 of vm x 2  maintenance every week for fixed(10m) rolling }\n", i)
	}
	sys, diagnostics := dsl.Load("rounds.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	found, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{Runs: 600, Measures: []model.Measure{model.Outages}, Confidence: 0.999, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	const rate, out = 365. / 60, 600 / model.Year // of failures a year; years
	want := 2*rate*rate*out + 2*365./7*rate*out   // a second failure, or one during the two turns of a round
	for _, r := range found.Results {
		if v, _ := r.Find(model.Outages); v.Low > want || v.High < want || v.High > 2.5*v.Low {
			t.Errorf("%s has %s outages a year, want %.3g within a narrow interval", r.Target.Name, modeltest.Text(v), want)
		}
	}
}

// drawn has parts of which only a probability is known beside others that are repaired.
const drawn = `
component grid { fails every 60d repair 3h }
component old  { fails every erlang(2, mean 60d) repair 3h }
component diesel { unavailability 2% }
component switchboard { unavailability 0.1% }
system house = series(switchboard, any of (grid, diesel))
system other = series(switchboard, any of (old, diesel))
system late  = any of (grid, old, diesel)
`

// TestDrawn: by every method the figures are means over the draws.
func TestDrawn(t *testing.T) {
	for _, method := range []montecarlo.Method{montecarlo.Plain, montecarlo.Rare} {
		compared, missed := agreement(t, "drawn.nines", []byte(drawn), montecarlo.Options{Runs: modeltest.Cases(1000, 3000), Confidence: 0.999, Seed: 5, Method: method})
		if compared < 30 || missed > 0 {
			t.Errorf("%s: of %d exact values some of %d targets lie outside of their 99.9 %% intervals", method, compared, missed)
		}
	}
}

// starting has standbys whose spares start or not: after others, in domains, behind whole systems.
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

// TestStarting holds the chains of such standbys against their simulation.
func TestStarting(t *testing.T) {
	compared, missed := agreement(t, "starting.nines", []byte(starting), montecarlo.Options{Runs: modeltest.Cases(100, 500), Confidence: 0.999, Seed: 6})
	if compared < 20 || missed > 0 {
		t.Errorf("of %d exact values some of %d targets lie outside of their 99.9 %% intervals", compared, missed)
	}
}

// unlike has standbys of which one member hardly ever leads and fails thousands of times as often as the other one: the second, the
// first, or the second while the first fails too seldom for any warm-up.
const unlike = `
component rock { fails every 20000y repair 1h }
component reed { fails every 70d repair 2h }
component flap { fails every 5d repair 10m }
component calm { fails every 3000y repair 1h }

standby second { (rock, reed) detect 1m switch 1m }  system s = second
standby first { (reed, rock) detect 1m switch 1m needs flap }  system s = first
service one { needs rock }  service two { needs calm, flap }  standby both { (one, two) detect 1h switch 1m }  system s = both
`

// TestUnlikeMembers: each way to lead counts by its share of the time, however small, and the goal is reached.
func TestUnlikeMembers(t *testing.T) {
	parts, targets, _ := strings.Cut(unlike, "\n\n")
	for target := range strings.Lines(targets) {
		for seed := range uint64(modeltest.Cases(1, 20)) {
			opts := montecarlo.Options{Until: 0.1, Events: 1e7, Confidence: 0.9999, Seed: seed, Measures: []model.Measure{model.Unavailability, model.Outages}}
			if compared, missed := agreement(t, "unlike.nines", []byte(parts+"\n"+target), opts); compared < 4 || missed > 0 {
				t.Errorf("%s, seed %d: of %d exact values some lie outside of their intervals", target, seed, compared)
			}
		}
	}
}

// TestWarmTogether: what is away in a set that has warmed up stays so while the next one does. Short runs show it.
func TestWarmTogether(t *testing.T) {
	const text = `component a[2] { fails every 10h repair 5h }
component b[2] { fails every 10h repair 5h }
crew one x 1 { repairs a }
crew two x 1 { repairs b }
system s = series(any of a, any of b)`
	opts := montecarlo.Options{Runs: 1000, Horizon: 600, Measures: []model.Measure{model.Unavailability}, Confidence: 0.999, Seed: 1}
	if compared, missed := agreement(t, "warm.nines", []byte(text), opts); compared == 0 || missed > 0 {
		t.Errorf("of %d exact values some lie outside of their intervals", compared)
	}
}
