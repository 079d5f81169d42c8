package analytic_test

import (
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/analytic/internal/method"
	"nines/model/markov"
	"nines/model/modeltest"
	"nines/montecarlo"
)

var downAndOutages = []model.Measure{model.Unavailability, model.Outages}

// references are the unavailability and the outages of the designs, each with the half width of its 95 % interval, by the checksum of the text. They are
// what the chain of all parts says, or a long simulation where that is too large. UPDATE=1 adds those that are missing, which takes seconds each.
const references = "testdata/designs.txt"

func recorded(t *testing.T, text string, sys *model.System) (figures [2]struct{ value, noise float64 }) {
	name := fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text)))
	known, err := os.ReadFile(references)
	if err != nil {
		t.Fatal(err)
	}
	if _, line, found := strings.Cut(string(known), name); found {
		if _, err := fmt.Sscan(line, &figures[0].value, &figures[0].noise, &figures[1].value, &figures[1].noise); err != nil {
			t.Fatal(err)
		}
		return figures
	}
	if os.Getenv("UPDATE") == "" {
		t.Fatal("no reference; UPDATE=1 works it out")
	}
	opts := analytic.Options{Targets: []string{"main"}, LongRun: true, Measures: downAndOutages, MaxStates: 3000, Work: 3e8}
	results, _, err := analytic.Evaluate(method.Without(t.Context(), "cells"), sys, opts)
	if err != nil || results[0].Values[0].Method != model.Exact {
		found, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{Targets: opts.Targets, Measures: downAndOutages, Until: 0.005, Events: 8e6, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		results = found.Results
	}
	known = append(known, name...)
	for i, m := range downAndOutages {
		v, _ := results[0].Find(m)
		figures[i].value, figures[i].noise = v.Value, (v.High-v.Low)/2
		known = fmt.Appendf(known, " %.12g %.2g", figures[i].value, figures[i].noise)
	}
	if err := os.WriteFile(references, append(known, '\n'), 0o666); err != nil {
		t.Fatal(err)
	}
	return figures
}

// TestCells holds what is worked out by cells against the chain of all parts, or a long simulation: it is within 1 %, and within the
// error that it states, but for one figure of twenty; and always within one of the two.
func TestCells(t *testing.T) { compareRandom(t, modeltest.Design, modeltest.Cases(6, 200)) }

// TestCellsWithTies does the same for shocks over several cells, and for stacks in the same zones. Design 59 is nearly always down by a shock
// to both stacks; its error would be over 10 %, so it must be left to the simulator.
func TestCellsWithTies(t *testing.T) {
	compareRandom(t, modeltest.DesignWithTies, modeltest.Cases(4, 60), 59)
}

// TestCellsOfHardTies has stacks whose ties the method must either account for or refuse. The first is answered.
func TestCellsOfHardTies(t *testing.T) {
	const parts = `
component a, b, c, d { fails every 60d repair 1h }
service blue { needs a }
service green { needs b }
`
	texts := []string{
		// Without the stacks' own failures their cells never change.
		`domain zone[2] { fails every 248d repair 1h }
component pg, cache { fails every 40d repair 30m }
component a, b in zone[2] { fails every 20d repair 20m }
standby db { pg x 2 in zone detect 10s switch 20s }
standby hot { cache x 2 in zone detect 9s switch 10s }
service blue { needs a, hot, db }
service green { needs b, db }
standby main { (blue, green) detect 4m switch 4m }`,
		// The shock also strikes what would stand in.
		parts + `shock every 30d hits a, b, c each 70% repair 2h
standby site { (blue, green) detect 2m switch 5m }
system main = site else c`,
		// The standby passes over the second stack, and stays with the third.
		parts + `service first { needs blue, c }
service second { needs green, c }
service third { needs d }
standby main { (first, second, third) detect 2m switch 5m }`,
		// The second stack is active just when it serves less.
		parts + `service first { needs blue, c }
service second { needs green, c else d covers 70% }
standby main { (first, second) detect 2m switch 5m }`,
		// The outer standby does not notice what is hidden from the inner one.
		`component a, b { fails every 40d repair 30m  fails silent every 200d detect 10m repair 1h }
standby one { a x 2 detect 68s switch 4m }
standby two { b x 2 detect 68s switch 4m }
service blue { needs one }
service green { needs two }
standby main { (blue, green) detect 100s switch 30s }`,
	}
	compareCells(t, func(i uint64) string { return texts[i] }, len(texts), 1, 2, 3, 4)
}

// TestCellsOfHardImages has designs in which an image or a tie is easily misjudged. The last must be refused.
func TestCellsOfHardImages(t *testing.T) {
	texts := []string{
		// Most of the time in which both are down is chance, but most such outages are not.
		`component a, b { fails every 140d repair 35h }
service blue { needs a }
service green { needs b }
shock every 100d hits a, b each 50% repair 7m
standby main { (blue, green) detect 15s switch 40m }`,
		// After the zone that both need is back, each must elect.
		`domain zone[2] { fails every 200d repair 35m }
component a, b { fails every 150d repair 6m }
quorum qa { a x 3 in zone elect 40s }
quorum qb { b x 3 in zone elect 40s }
service blue { needs qa }
service green { needs qb }
standby main { (blue, green) detect 20s switch 13s }`,
		// The zone that both need moves the leaders to the other.
		`domain zone[2] { fails every 40d repair 8h }
component a, b { fails every 200d repair 4h }
component la, lb in zone[1] { fails every 80d repair 30m }
standby da { a x 2 in zone detect 80s switch 14s }
standby db { b x 2 in zone detect 80s switch 14s }
service blue { needs da, la }
service green { needs db, lb }
standby main { (blue, green) detect 10s switch 7m returns }`,
		// Cold spares bring no work to the crew.
		`component a { fails every 12d repair 6h }
component b { fails every 117d repair 2.6h }
standby g0 { a x 2 cold detect 20m switch 35m }
standby g1 { a x 2 cold detect 20m switch 35m }
standby g2 { a x 2 cold detect 20m switch 35m }
standby g3 { a x 2 cold detect 20m switch 35m }
quorum q { b x 3 elect 9m }
crew ops x 1 { repairs g0, g1, g2, g3, q }
system main = series(q, any of (g0, g1, g2, g3))`,
		// Two members of the quorum can change places, and a round must still end at the first.
		`domain zone[2] { fails every 350d repair 100m }
component a { fails every 120d repair 8h }
component b { fails every 140d repair 4h }
quorum q { a x 3 in zone elect 8s }
standby s { b x 2 in zone detect 20s switch 9s }
maintenance mt { takes q every 1w for 25m }
system main = s or q`,
		// One repair lasts through several turns.
		`component c { fails every 320d repair 20m }
pool g { 2 of c x 3 }
maintenance m { takes g every 1w for fixed(4m) anyway }
component d { fails every 450d repair 24m }
service s { runs 2 of d x 3 maintenance every 1mo for 38m rolling }
system main = series(g, s)`,
		// A zone fails during a turn of fixed length.
		`domain zone[3] { fails every 2y repair 30m }
component c, d { fails every 500d repair 40m }
service a { runs 2 of c x 3 in zone maintenance every 1w for 10m rolling }
service main { runs 2 of d x 3 in zone maintenance every 1w for 10m rolling needs a }`,
		// The rounds of the zones and of the service never overlap.
		`domain zone[3] { fails every 4y repair 45m }
maintenance zp { takes zone every 1mo for 20m }
component c { fails every 43d repair 130m }
service main { runs 2 of c x 4 in zone maintenance every 1w for 48m rolling }`,
	}
	compareCells(t, func(i uint64) string { return texts[i] }, len(texts), uint64(len(texts)-1))
}

// TestTruncatedByShock: the time beyond a truncation, in which nothing fails, must not lengthen the lower bound of the mttf.
func TestTruncatedByShock(t *testing.T) {
	sys := parse(t, `
component a { fails every 77d repair 1h }
component b { fails every 139d repair 3h }
component c { fails every 120d repair 2h }
component d { fails every 50d repair 30m }
standby g0 { a x 2 detect 10s switch 2m }
standby g1 { b x 2 detect 20s switch 1m }
quorum g2 { c x 3 elect 30s }
standby g3 { d x 2 detect 30s switch 3m }
shock every 10d hits a, b, c, d each 100% repair 30s
system main = series(g0, g1, g2, g3)`)
	want := 86400 / (1./77 + 1./139 + 1./120 + 1./50 + 1./10) // any failure of an active member, and any strike; two followers add 1e-4
	got, _ := evaluateAll(t, sys, analytic.Options{Targets: []string{"main"}, Measures: []model.Measure{model.MTTF}}, "joint")[0].Find(model.MTTF)
	if !got.Bounded || got.Low > want || got.High < 0.999*want {
		t.Errorf("got %s, want bounds around %g", modeltest.Text(got), want)
	}
}

// TestBriefOutages: a large cell leaves out rare states, but not elections after the failure of a zone, however short they are.
func TestBriefOutages(t *testing.T) {
	compareCells(t, func(uint64) string { return modeltest.Design(63) }, 1)
}

// TestCellsOnCall does the same for groups that back each other up and are too many for one cell, though they share a crew. Where
// waiting for it may cause much of the down time there must be no estimate.
func TestCellsOnCall(t *testing.T) {
	compareRandom(t, modeltest.DesignOnCall, modeltest.Cases(5, 30), 0, 1, 2, 10, 14, 15, 19, 20, 22, 23)
}

// compareRandom is compareCells for random designs, of whose figures nineteen in twenty must also be within 1 %.
func compareRandom(t *testing.T, design func(seed uint64) string, count int, refused ...uint64) {
	compared, outside := compareCells(t, design, count, refused...)
	t.Logf("%d of %d figures are off by more than they say, or than 1 %%", outside, compared)
	if 20*outside > max(compared, 20) {
		t.Fail()
	}
}

// compareCells wants each figure within 1 % of its reference or within its stated error, and counts those that are not within both.
func compareCells(t *testing.T, design func(seed uint64) string, count int, refused ...uint64) (compared, outside int) {
	for seed := range uint64(count) {
		each(t, seed, design(seed), func(t *testing.T, sys *model.System) {
			opts := analytic.Options{Targets: []string{"main"}, LongRun: true, Measures: downAndOutages}
			if slices.Contains(refused, seed) {
				if _, _, err := analytic.Evaluate(method.Without(t.Context(), "joint", "truncated"), sys, opts); err == nil {
					t.Error("got an estimate, want none")
				}
				return
			}
			right := recorded(t, design(seed), sys)
			results, _, err := analytic.Evaluate(method.Without(t.Context(), "joint"), sys, opts)
			if err != nil {
				t.Fatal(err)
			}
			for i, m := range downAndOutages {
				got, known := results[0].Find(m)
				want := right[i].value
				if !known {
					t.Fatalf("no %s", m)
				}
				off, noise, stated := math.Abs(got.Value/want-1), right[i].noise/want, (got.High-got.Low)/2/got.Value
				t.Logf("%s: %+.2f %% off, ±%.2f %% stated, reference ±%.2f %%", m, 100*(got.Value/want-1), 100*stated, 100*noise)
				if compared++; off > min(0.01, stated)+noise+1e-9 {
					outside++
				}
				if off > max(0.01, stated)+2*noise { // 99.99 % of the simulations
					t.Errorf("%s is %s, want %g ± %g", m, modeltest.Text(got), want, right[i].noise)
				}
			}
		})
	}
	return compared, outside
}

// TestFailover holds stacks that are seen from outside against the chain of all their parts: with short and long outages, hidden and partial ones,
// and with parts in common.
func TestFailover(t *testing.T) {
	sys := parse(t, `
component web  { fails stop every 24d repair 4h  fails restart every 4d repair 12s }
component db   { fails every 46d repair 2h }
component disk { fails every 200d repair 6h }
component dns  { fails every 100d repair 3h }
component pod  { fails silent every 30d detect 20m repair 10m }
component ads  { fails every 10d repair 1h }
service first  { needs web }
service second { needs db }
service third  { needs disk }
service patchy { runs pod x 2  optional ads }
service left   { needs web, dns }
service right  { needs db, dns }
standby quick  { (first, second) detect exponential(mean 83s) switch 139s }
standby slow   { (first, second) detect exponential(mean 1h) switch 2h }
standby back   { (first, second) detect exponential(mean 447s) switch 28m returns }
standby held   { (second, first) detect exponential(mean 3m) switch 20s needs dns }
standby three  { (first, second, third) detect exponential(mean 2m) switch 5m succeeds 80% else 1h }
standby partly { (patchy, second) detect exponential(mean 5m) switch 3m }
standby common { (left, right) detect exponential(mean 5m) switch 10m }`)
	for _, target := range sys.Targets[6:] {
		var found [2]model.Result
		for i, left := range []string{"cells", "joint"} {
			results := evaluateAll(t, sys, analytic.Options{LongRun: true, Targets: []string{target.Name}}, left)
			found[i] = results[0]
		}
		for _, m := range []model.Measure{model.Unavailability, model.TimeUp, model.Degraded, model.Outages, model.CompleteOutages, model.Takeovers} {
			want, _ := found[0].Find(m)
			got, known := found[1].Find(m)
			if m == model.TimeUp {
				want, got = want.Not(), got.Not()
			}
			t.Logf("%s.%s %+.2f %% ± %.2f", target.Name, m, 100*(got.Value/want.Value-1), 50*(got.High-got.Low)/got.Value)
			if !known || want.Value > 0 && !got.Estimated || math.Abs(got.Value-want.Value) > 0.01*want.Value || !modeltest.AtMost(got, want) || !modeltest.AtMost(want, got) {
				t.Errorf("%s of %s is %s, want %s", m, target.Name, modeltest.Text(got), modeltest.Text(want))
			}
		}
	}
}

// TestSameStacks: stacks that need the very same things are exactly as good as one of them, however they would take over.
func TestSameStacks(t *testing.T) {
	sys := parse(t, `
component lb  { fails every 100d repair 10m }
component db  { fails every 20d repair 45m  fails silent every 50d detect 5m repair 1h }
component dns { fails every 30d repair 3h }
service eu { needs lb, db }
service us { needs db, lb }
standby plain { (eu, us) detect 30s switch 60s }
standby fussy { (eu, us) detect 20m switch 1h succeeds 80% else 2h returns needs dns }`)
	for _, name := range []string{"plain", "fussy"} {
		results := evaluateAll(t, sys, analytic.Options{LongRun: true, Targets: []string{"eu", name}})
		for _, m := range downAndOutages {
			want, _ := results[0].Find(m)
			if got, _ := results[1].Find(m); got.Method != model.Exact || !near(got.Value, want.Value, 1e-9) {
				t.Errorf("%s of %s is %s, want %s", m, name, modeltest.Text(got), modeltest.Text(want))
			}
		}
	}
}

// TestFixedRounds holds planned work of a fixed length, for which phases stand, against the closed form for two parts of which one is needed.
func TestFixedRounds(t *testing.T) {
	const life, repair, every, out = 100 * 86400., 7200., 7 * 86400., 1200.
	sys := parse(t, "component part { fails every 100d repair 2h }  system pair = any of part x 2  maintenance patch { takes part every 1w for fixed(20m) }")
	results := evaluateAll(t, sys, analytic.Options{LongRun: true}, "joint")
	u := repair / (life + repair)
	want := u*u + 2/every*repair/life*(out-repair*(1-math.Exp(-out/repair))) // both have failed, or one does while the other is out
	got, _ := results[0].Find(model.Unavailability)
	if !got.Estimated || got.Low > want || want > got.High || got.High > 1.1*got.Low {
		t.Errorf("got %s, want %g", modeltest.Text(got), want)
	}
}

// TestHiddenInStacks wants no estimate of a failover whose takeovers find failures that would be hidden for long, or fail on them.
func TestHiddenInStacks(t *testing.T) {
	for _, standby := range []string{"(dormant, plain) %s switch 1m", "(plain, dormant) %s switch 1m returns"} {
		var found [2]model.Value
		for i, detect := range []string{"detect exponential(mean 3m)", "detect weibull(shape 1.0001, mean 3m)"} {
			sys := parse(t, `component disk { fails silent every 20y detect 100d repair 9d }  component web { fails every 100d repair 80m }
component db { fails every 5y repair 1d }  service dormant { needs disk, web }  service plain { needs db }
standby site { `+fmt.Sprintf(standby, detect)+" }")
			results := evaluateAll(t, sys, analytic.Options{LongRun: true, Targets: []string{"site"}})
			found[i], _ = results[0].Find(model.Unavailability)
		}
		if !modeltest.AtMost(found[0], found[1]) || !modeltest.AtMost(found[1], found[0]) {
			t.Errorf("%s: %s, and %s with nearly the same law", standby, modeltest.Text(found[0]), modeltest.Text(found[1]))
		}
	}
}

// TestLeakingPhases: of outages of a minute 0.7 % last for five, and 1.7 % outlast ten phases of that mean. Several active stacks are not seen from outside,
// so there is no answer rather than one with too many takeovers.
func TestLeakingPhases(t *testing.T) {
	for repair, answers := range map[string]bool{"1m": false, "1h": true} {
		sys := parse(t, "component a, b, c { fails every 100h repair "+repair+" }\nservice one { needs a }\nservice two { needs b }\nservice three { needs c }\nstandby s { 2 of (one, two, three) detect fixed(5m) switch 1h }")
		if _, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"s"}, LongRun: true}); (err == nil) != answers {
			t.Errorf("repair in %s: got the error %v", repair, err)
		}
	}
}

// TestPlannedOfOptional: planned work on what is only optional takes no request, also where states are left out.
func TestPlannedOfOptional(t *testing.T) {
	r := byName(t, `
component a { fails restart every 30d repair 30s resync 5m  fails every 7y repair fixed(1h) }
component b { fails silent every 7y detect 1h repair 5m }
component c { fails byzantine every 20d detect 1h repair 25m }
network net { delay lognormal(median 50ms, sigma 1) loss 0.5% }
detector beat { heartbeat 1s timeout 3s over net }
standby pair { b x 2 detect beat switch 20s }
let either = a or pair
service s { optional either  up at 95% }
crew ops x 1 { repairs a, c }
maintenance work { takes b every 1w for 3m announced }`, analytic.Options{MaxStates: 500})["s"]
	measure(t, r, model.Planned, 0, 0)
}

// TestShockOverCellsAdvised: the changes that are tried go by cells too, so that there is time for the one that helps most. And for a target
// that needs one of the cells alone the shock is counted once, so that the cut sets add up to hardly more than the unavailability.
func TestShockOverCellsAdvised(t *testing.T) {
	text := "domain z[3] { fails every 200d repair 3h }\nshock every 100d hits p0, p1, p2, p3 each 100% repair 4h\n"
	for i := range 4 {
		text += fmt.Sprintf("component p%d { fails every %dd repair 3h }\nstandby g%[1]d { p%[1]d x 2 in z detect 30s switch 2m }\n", i, 20+10*i)
	}
	sys := parse(t, text+"system main = series(g0, g1, g2, g3)\nsystem one = g0")
	found, _, err := analytic.Explain(method.Without(t.Context(), "joint"), sys, analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"one"}}})
	if err != nil || !near(found[0].Cuts.Sum, found[0].Down, 0.01) {
		t.Fatalf("got %+v and the error %v, want cut sets that add up", found, err)
	}
	found, _, err = analytic.Explain(t.Context(), sys, analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"main"}, Work: 2e10}, Advise: true})
	if err != nil || found[0].Untried > 0 || found[0].Improvements[0].Subject.Cause != "shock" {
		t.Errorf("got %+v and the error %v, want all changes tried and the shock first", found, err)
	}
}

// TestImagesThatMislead has planned work and crews of which images miss something. Cells must give no estimate, or a range that reaches the reference.
func TestImagesThatMislead(t *testing.T) {
	const pairs = `
domain zone[3] { fails every 2y repair 2h }
component e[6]%[3]s { fails every 200d repair 1h }
component slow { fails every 20d repair 20d }
component pg { fails every 30d repair 2h %[1]s }
standby a { pg x 2 in zone detect 10s switch 20s }
standby b { pg x 2 in zone detect 10s switch 20s }
system main = series(a, b, all of e)
system other = slow
%[2]s`
	for name, c := range map[string][3]string{
		"both at once":      {"", "maintenance m { takes a, b every 1w for 30m 2 at a time }"},
		"a list for each":   {"", "maintenance m { takes a.pg[1] every 1w for 4h }\nmaintenance n { takes a.pg[2] every 1w from 3d for 4h }"},
		"hidden for long":   {"fails silent every 1y detect 7d repair 2h", "maintenance m { takes a, b every 1d for 5m }"},
		"held up":           {"", "maintenance m { takes e[1], slow every 1w for 4h }"},
		"one after another": {"", "maintenance m { takes e every 1w for 10m }"},
		"needed as well":    {"", "system reads = any of e\nmaintenance m { takes e, a, b every 1w for 10m }"},
		"hosts in turn":     {"", "domain host[3] in zone { fails every 1y repair 1h }\nmaintenance m { takes host every 1w for 10m }", " in host"},
		"zones in turn":     {"", "maintenance m { takes zone every 1w for 10m }", " in zone"},
		"bursts":            {"", "component f[10] { fails every 5y repair 4h }\ncrew ops x 1 { repairs a, b, f }\nshock every 100d hits f each 100% repair 12h\nsystem t = 5 of f"},
	} {
		t.Run(name, func(t *testing.T) {
			text := fmt.Sprintf(pairs, c[0], c[1], c[2])
			sys := parse(t, text)
			right := recorded(t, text, sys)
			results, _, err := analytic.Evaluate(method.Without(t.Context(), "joint", "truncated"), sys, analytic.Options{Targets: []string{"main"}, LongRun: true, Measures: downAndOutages, Work: 1e9})
			if errors.Is(err, markov.ErrSize) || errors.Is(err, markov.ErrWork) {
				return
			} else if err != nil {
				t.Fatal(err)
			}
			for i, m := range downAndOutages {
				if got, known := results[0].Find(m); known && (got.Low > right[i].value+2*right[i].noise || got.High < right[i].value-2*right[i].noise) {
					t.Errorf("%s is %s, want %g ± %g", m, modeltest.Text(got), right[i].value, right[i].noise)
				}
			}
		})
	}
}

// TestCrewOfLittleWork: repairs that are too short to show beside those of the crew's other customers make no virtual ones.
func TestCrewOfLittleWork(t *testing.T) {
	compareCells(t, func(uint64) string {
		return `
component a { fails every 40d repair 3h }
component b { fails every 30d repair 1e-9s }
standby g { a x 2 switch 1m }
standby h { b x 2 switch 1m }
crew ops x 1 { repairs g, h }
system main = series(g, h)`
	}, 1)
}

// TestShockBeyondCap: a large cell follows few failures at a time, but never leaves out what one strike does.
func TestShockBeyondCap(t *testing.T) {
	sys := parse(t, `
domain zone[3] { fails every 3y repair 2h }
component broker { fails every 300d repair 1h  fails restart every 90d repair 1m }
component db { fails every 100d repair 1h }
quorum log { broker x 5 in zone elect 5s }
standby store { db x 2 in zone detect 10s switch 30s }
shock every 1y hits broker each 100% repair 6h
system main = series(log, store)`)
	got, _ := evaluateAll(t, sys, analytic.Options{LongRun: true, Targets: []string{"main"}}, "joint", "truncated")[0].Find(model.Unavailability)
	// Three of five repairs of 6 h must be over. All else loses less than a tenth of that.
	if least := 6 * 3600 * (1./5 + 1./4 + 1./3) / model.Year; got.Value < 0.99*least || got.Value > 1.1*least {
		t.Errorf("got %s, want a little more than %g", modeltest.Text(got), least)
	}
}

// TestSharedShockExplained: a shock over several cells is one single point of failure, as likely as that all four repairs are still going on.
func TestSharedShockExplained(t *testing.T) {
	sys := parse(t, `
component a, b { fails every 10y repair 1m }
standby first  { a x 2 detect 10s switch 1m }
standby second { b x 2 detect 20s switch 2m }
shock every 1y hits a, b each 50% repair 4h
system main = first else second`)
	found, _, err := analytic.Explain(method.Without(t.Context(), "joint", "truncated"), sys, analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"main"}}})
	if err != nil {
		t.Fatal(err)
	}
	if singles, want := found[0].Singles, 3600/model.Year/16; len(singles) != 1 || singles[0].Cause != "shock" || math.Abs(singles[0].Probability/want-1) > 0.01 {
		t.Errorf("got the single points %+v, want the shock with the probability %g", singles, want)
	}
}
