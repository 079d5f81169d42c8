package analytic_test

import (
	"errors"
	"fmt"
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

// downAndOutages lists the measures that these tests compare with references.
var downAndOutages = []model.Measure{model.Unavailability, model.Outages}

// referenceFile holds the reference values of the designs. Its header describes the format.
const referenceFile = "testdata/designs.txt"

// A design is a model whose target "main" is compared with a reference.
type design struct {
	name    string // its name in referenceFile, without spaces
	text    string
	refused bool // the decomposition into cells must give no estimate
}

// A referenceValue is an independently computed value, with the half width of its 95 % confidence interval. The half width
// is 0 if the value is exact.
type referenceValue struct{ value, noise float64 }

// referencesOf returns the reference values of the unavailability and the outage rate of the named design, which is
// the system sys. It reads them from referenceFile. If the file lacks the design, the test fails unless UPDATE is set.
// The values are then computed and appended to the file.
func referencesOf(t *testing.T, name string, sys *model.System) (refs [2]referenceValue) {
	t.Helper()
	file, err := os.ReadFile(referenceFile)
	if err != nil {
		t.Fatal(err)
	}
	if _, line, found := strings.Cut(string(file), "\n"+name+" "); found {
		if _, err := fmt.Sscan(line, &refs[0].value, &refs[0].noise, &refs[1].value, &refs[1].noise); err != nil {
			t.Fatal(err)
		}
		return refs
	}
	if os.Getenv("UPDATE") == "" {
		t.Fatalf("%s has no line for %s; run the test with UPDATE=1 to add it", referenceFile, name)
	}
	result := computeReference(t, sys)
	file = append(file, name...)
	for i, m := range downAndOutages {
		v, _ := result.Find(m)
		refs[i] = referenceValue{value: v.Value, noise: (v.High - v.Low) / 2}
		file = fmt.Appendf(file, " %.12g %.2g", refs[i].value, refs[i].noise)
	}
	if err := os.WriteFile(referenceFile, append(file, '\n'), 0o666); err != nil {
		t.Fatal(err)
	}
	return refs
}

// computeReference evaluates the target "main" of sys without dividing it into submodels (cells). It solves the joint
// Markov chain if that is small and exact, and otherwise runs a long simulation.
func computeReference(t *testing.T, sys *model.System) model.Result {
	t.Helper()
	opts := mainOptions()
	opts.MaxStates = 3000
	opts.Work = 3e8
	results, _, err := analytic.Evaluate(method.Without(t.Context(), "cells"), sys, opts)
	if err == nil && results[0].Values[0].Method == model.Exact {
		return results[0]
	}
	simulated, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets:  opts.Targets,
		Measures: downAndOutages,
		Until:    0.005,
		Events:   8e6,
		Seed:     1,
	})
	if err != nil {
		t.Fatal(err)
	}
	return simulated.Results[0]
}

// mainOptions returns the options that ask for the steady-state unavailability and outage rate of the target "main".
func mainOptions() analytic.Options {
	return analytic.Options{Targets: []string{"main"}, LongRun: true, Measures: downAndOutages}
}

// randomDesigns returns the designs that generate makes from the seeds 0 to count-1. generator is its name in package
// modeltest. refused lists the seeds whose designs must get no estimate.
func randomDesigns(generator string, generate func(seed uint64) string, count int, refused ...uint64) []design {
	var designs []design
	for seed := range uint64(count) {
		designs = append(designs, design{
			name:    fmt.Sprintf("%s(%d)", generator, seed),
			text:    generate(seed),
			refused: slices.Contains(refused, seed),
		})
	}
	return designs
}

// TestCells compares the estimates by cells with the references on random designs. Every value must be within 1 % or
// within its stated error, and 19 of 20 values must be within both. A cell is a submodel of interacting components
// with its own Markov chain.
func TestCells(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	compareRandom(t, randomDesigns("Design", modeltest.Design, modeltest.Sample(6, 200)))
}

// TestCellsWithTies compares the estimates by submodels (cells) with reference values, for shocks that strike several
// cells and for stacks in the same zones. In design 59, nearly all downtime comes from a shock to both stacks. Its
// error would be over 10 %, so it must be left to the simulator.
func TestCellsWithTies(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	compareRandom(t, randomDesigns("DesignWithTies", modeltest.DesignWithTies, modeltest.Sample(1, 60), 59))
}

// TestCellsOfHardTies evaluates five standbys of stacks that are tied together, for example by a database or a shock.
// The estimate by cells for the stacks that share a database must match its reference. The other four designs must get
// no estimate. A cell is a submodel with its own Markov chain.
func TestCellsOfHardTies(t *testing.T) {
	const parts = `
component a, b, c, d { fails every 60d repair 1h }
service blue { needs a }
service green { needs b }
`
	compareCells(t, []design{
		// Without the stacks' own failures, their cells never change state.
		{name: "shared-database", text: `domain zone[2] { fails every 248d repair 1h }
component pg, cache { fails every 40d repair 30m }
component a, b in zone[2] { fails every 20d repair 20m }
standby db { pg x 2 in zone detect 10s switch 20s }
standby hot { cache x 2 in zone detect 9s switch 10s }
service blue { needs a, hot, db }
service green { needs b, db }
standby main { (blue, green) detect 4m switch 4m }`},
		// The shock also strikes the fallback.
		{name: "struck-fallback", refused: true, text: parts + `shock every 30d hits a, b, c each 70% repair 2h
standby site { (blue, green) detect 2m switch 5m }
system main = site else c`},
		// The standby skips the second stack, and stays with the third.
		{name: "skipped-stack", refused: true, text: parts + `service first { needs blue, c }
service second { needs green, c }
service third { needs d }
standby main { (first, second, third) detect 2m switch 5m }`},
		// The second stack is active exactly when it serves fewer requests.
		{name: "weaker-stack", refused: true, text: parts + `service first { needs blue, c }
service second { needs green, c else d covers 70% }
standby main { (first, second) detect 2m switch 5m }`},
		// The outer standby does not detect the failures that are hidden from the inner one.
		{name: "nested-hidden-failures", refused: true, text: `
component a, b { fails every 40d repair 30m  fails silent every 200d detect 10m repair 1h }
standby one { a x 2 detect 68s switch 4m }
standby two { b x 2 detect 68s switch 4m }
service blue { needs one }
service green { needs two }
standby main { (blue, green) detect 100s switch 30s }`},
	})
}

// TestCellsOfHardImages compares the estimates by cells with the references, for designs in which a surrogate or a
// dependency between cells is easy to get wrong. They have shocks, elections, cold spares or maintenance. The last
// design, with two kinds of maintenance that never overlap, must get no estimate. A cell is a submodel with its own
// Markov chain.
func TestCellsOfHardImages(t *testing.T) {
	compareCells(t, []design{
		// Independent failures cause most of the time in which both stacks are down, but shocks cause most such outages.
		{name: "brief-shocks", text: `component a, b { fails every 140d repair 35h }
service blue { needs a }
service green { needs b }
shock every 100d hits a, b each 50% repair 7m
standby main { (blue, green) detect 15s switch 40m }`},
		// After the zone that both quorums need is back, each must elect a leader.
		{name: "elections-after-zone-failure", text: `domain zone[2] { fails every 200d repair 35m }
component a, b { fails every 150d repair 6m }
quorum qa { a x 3 in zone elect 40s }
quorum qb { b x 3 in zone elect 40s }
service blue { needs qa }
service green { needs qb }
standby main { (blue, green) detect 20s switch 13s }`},
		// A failure of the zone that both stacks need moves the active databases to the other zone.
		{name: "moved-leaders", text: `domain zone[2] { fails every 40d repair 8h }
component a, b { fails every 200d repair 4h }
component la, lb in zone[1] { fails every 80d repair 30m }
standby da { a x 2 in zone detect 80s switch 14s }
standby db { b x 2 in zone detect 80s switch 14s }
service blue { needs da, la }
service green { needs db, lb }
standby main { (blue, green) detect 10s switch 7m returns }`},
		// Cold spares do not fail, so they bring no work to the crew.
		{name: "cold-spares-with-crew", text: `component a { fails every 12d repair 6h }
component b { fails every 117d repair 2.6h }
standby g0 { a x 2 cold detect 20m switch 35m }
standby g1 { a x 2 cold detect 20m switch 35m }
standby g2 { a x 2 cold detect 20m switch 35m }
standby g3 { a x 2 cold detect 20m switch 35m }
quorum q { b x 3 elect 9m }
crew ops x 1 { repairs g0, g1, g2, g3, q }
system main = series(q, any of (g0, g1, g2, g3))`},
		// Two members of the quorum are interchangeable, and a round of maintenance must still end at the first.
		{name: "maintained-quorum", text: `domain zone[2] { fails every 350d repair 100m }
component a { fails every 120d repair 8h }
component b { fails every 140d repair 4h }
quorum q { a x 3 in zone elect 8s }
standby s { b x 2 in zone detect 20s switch 9s }
maintenance mt { takes q every 1w for 25m }
system main = s or q`},
		// One repair lasts through the maintenance of several members.
		{name: "repair-outlasts-maintenance", text: `component c { fails every 320d repair 20m }
pool g { 2 of c x 3 }
maintenance m { takes g every 1w for fixed(4m) anyway }
component d { fails every 450d repair 24m }
service s { runs 2 of d x 3 maintenance every 1mo for 38m rolling }
system main = series(g, s)`},
		// A zone fails during maintenance of a fixed length.
		{name: "zone-fails-in-maintenance", text: `domain zone[3] { fails every 2y repair 30m }
component c, d { fails every 500d repair 40m }
service a { runs 2 of c x 3 in zone maintenance every 1w for 10m rolling }
service main { runs 2 of d x 3 in zone maintenance every 1w for 10m rolling needs a }`},
		// The maintenance of the zones and the maintenance of the service never overlap.
		{name: "disjoint-maintenance", refused: true, text: `domain zone[3] { fails every 4y repair 45m }
maintenance zp { takes zone every 1mo for 20m }
component c { fails every 43d repair 130m }
service main { runs 2 of c x 4 in zone maintenance every 1w for 48m rolling }`},
	})
}

// TestTruncatedByShock evaluates four groups in series that one shock strikes together, with the joint chain switched
// off. The bounds on the MTTF must contain a closed form. In particular, the time in the truncated state, in which
// nothing fails, must not raise the lower bound.
func TestTruncatedByShock(t *testing.T) {
	modeltest.SkipUnlessLong(t)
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
	// Any failure of an active member is an outage, and so is any shock. Failures of two followers add 1e-4.
	want := day / (1./77 + 1./139 + 1./120 + 1./50 + 1./10)
	opts := analytic.Options{Targets: []string{"main"}, Measures: []model.Measure{model.MTTF}}
	got, _ := evaluateAll(t, sys, opts, "joint")[0].Find(model.MTTF)
	if !got.Bounded || got.Low > want || got.High < 0.999*want {
		t.Errorf("got %s, want bounds around %g", modeltest.Text(got), want)
	}
}

// TestBriefOutages checks that a large submodel (cell), which leaves out rare states, keeps the elections after a zone
// failure, however short they are.
func TestBriefOutages(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	compareCells(t, []design{{name: "Design(63)", text: modeltest.Design(63)}})
}

// TestCellsOnCall compares the estimates by submodels (cells) with reference values, for groups that back each other
// up and share a repair crew, but are too many for one cell. A design in which waiting for the crew may cause much of
// the downtime must get no estimate.
func TestCellsOnCall(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	refused := []uint64{0, 1, 2, 10, 14, 15, 19, 20, 22, 23}
	compareRandom(t, randomDesigns("DesignOnCall", modeltest.DesignOnCall, 30, refused...))
}

// compareRandom compares the solver's estimates by submodels (cells) with the reference values of each design, using
// compareCells. It also requires that 19 of 20 values are within both 1 % and their stated error.
func compareRandom(t *testing.T, designs []design) {
	compared, outside := compareCells(t, designs)
	t.Logf("%d of %d values are off by more than their stated error or by more than 1 %%", outside, compared)
	if 20*outside > max(compared, 20) {
		t.Fail()
	}
}

// compareCells evaluates each design by dividing it into submodels (cells), as a subtest. It requires the
// unavailability and the outage rate to be within 1 % of their references or within their stated errors. A design that
// is marked as refused must give an error instead. It returns the number of values compared, and the number that are
// not within both limits.
func compareCells(t *testing.T, designs []design) (compared, outside int) {
	for _, d := range designs {
		t.Run(d.name, func(t *testing.T) {
			sys := parse(t, d.text)
			if d.refused {
				_, _, err := analytic.Evaluate(method.Without(t.Context(), "joint", "truncated"), sys, mainOptions())
				if err == nil {
					t.Error("got an estimate, want none")
				}
				return
			}
			refs := referencesOf(t, d.name, sys)
			result := evaluateAll(t, sys, mainOptions(), "joint")[0]
			for i, m := range downAndOutages {
				got, known := result.Find(m)
				if !known {
					t.Fatalf("no %s", m)
				}
				want := refs[i].value
				relative := got.Value/want - 1
				noise := refs[i].noise / want
				stated := (got.High - got.Low) / 2 / got.Value
				t.Logf("%s: %+.2f %% off, ±%.2f %% stated, reference ±%.2f %%", m, 100*relative, 100*stated, 100*noise)
				compared++
				if math.Abs(relative) > min(0.01, stated)+noise+1e-9 {
					outside++
				}
				if math.Abs(relative) > max(0.01, stated)+2*noise { // twice the noise covers 99.99 % of simulations
					t.Errorf("%s is %s, want %g ± %g", m, modeltest.Text(got), want, refs[i].noise)
				}
			}
		})
	}
	return compared, outside
}

// TestFailover compares standbys of stacks, solved by surrogates, with the joint chain of all their components. The
// stacks have short, long, hidden and partial outages, and shared components. Each value must be marked as an
// estimate, be within 1 % of the joint chain's value, and have a range that reaches it.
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
	measures := []model.Measure{
		model.Unavailability, model.TimeUp, model.Degraded, model.Outages, model.CompleteOutages, model.Takeovers,
	}
	for _, target := range sys.Targets[6:] { // the standbys, which follow the six services
		opts := analytic.Options{LongRun: true, Targets: []string{target.Name}}
		exact := evaluateAll(t, sys, opts, "cells")[0]
		estimated := evaluateAll(t, sys, opts, "joint")[0]
		for _, m := range measures {
			want, _ := exact.Find(m)
			got, known := estimated.Find(m)
			if m == model.TimeUp {
				want, got = want.Not(), got.Not()
			}
			t.Logf("%s.%s %+.2f %% ± %.2f", target.Name, m, 100*(got.Value/want.Value-1), 50*(got.High-got.Low)/got.Value)
			unmarked := want.Value > 0 && !got.Estimated
			overlaps := modeltest.AtMost(got, want) && modeltest.AtMost(want, got)
			if !known || unmarked || math.Abs(got.Value-want.Value) > 0.01*want.Value || !overlaps {
				t.Errorf("%s of %s is %s, want %s", m, target.Name, modeltest.Text(got), modeltest.Text(want))
			}
		}
	}
}

// TestSameStacks checks that a standby of stacks with identical dependencies is exactly as good as one stack, whatever
// its failover settings are.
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

// TestFixedRounds compares maintenance of a fixed length, which phases approximate, with the closed form for two
// components of which one is needed.
func TestFixedRounds(t *testing.T) {
	const life, repair, every, out = 100 * day, 2 * hour, 7 * day, 20 * minute
	sys := parse(t, `
component part { fails every 100d repair 2h }
system pair = any of part x 2
maintenance patch { takes part every 1w for fixed(20m) }`)
	results := evaluateAll(t, sys, analytic.Options{LongRun: true}, "joint")
	u := repair / (life + repair)
	// Either both have failed, or one fails while the other is in maintenance.
	want := u*u + 2/every*repair/life*(out-repair*(1-math.Exp(-out/repair)))
	got, _ := results[0].Find(model.Unavailability)
	if !got.Estimated || got.Low > want || want > got.High || got.High > 1.1*got.Low {
		t.Errorf("got %s, want %g", modeltest.Text(got), want)
	}
}

// TestHiddenInStacks checks a standby whose failovers uncover, or run into, failures that would stay hidden for long.
// Two nearly equal detection times, of which only one is exponential, must give results that agree.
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

// TestLeakingPhases checks that the solver gives no result rather than one with too many failovers. Of outages with a
// mean of one minute, 0.7 % last five minutes, but 1.7 % outlast ten phases with that mean. Surrogates are no
// alternative, because they do not support several active stacks.
func TestLeakingPhases(t *testing.T) {
	for repair, answers := range map[string]bool{"1m": false, "1h": true} {
		sys := parse(t, "component a, b, c { fails every 100h repair "+repair+` }
service one { needs a }
service two { needs b }
service three { needs c }
standby s { 2 of (one, two, three) detect fixed(5m) switch 1h }`)
		_, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"s"}, LongRun: true})
		if (err == nil) != answers {
			t.Errorf("repair in %s: got the error %v", repair, err)
		}
	}
}

// TestPlannedOfOptional checks that maintenance of a soft dependency fails no requests, even if the chain is truncated.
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

// TestShockOverCellsAdvised checks two things about a shock that strikes several submodels (cells). For a target that
// needs only one cell, the shock is counted once, so the cut sets add up to about the unavailability. For a target
// that needs all, the suggested changes are evaluated by cells too, so the work limit allows trying them all.
func TestShockOverCellsAdvised(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	text := "domain z[3] { fails every 200d repair 3h }\nshock every 100d hits p0, p1, p2, p3 each 100% repair 4h\n"
	for i := range 4 {
		text += fmt.Sprintf("component p%d { fails every %dd repair 3h }\n", i, 20+10*i)
		text += fmt.Sprintf("standby g%d { p%[1]d x 2 in z detect 30s switch 2m }\n", i)
	}
	sys := parse(t, text+"system main = series(g0, g1, g2, g3)\nsystem one = g0")
	opts := analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"one"}}}
	found, _, err := analytic.Explain(method.Without(t.Context(), "joint"), sys, opts)
	if err != nil || !near(found[0].Cuts.Sum, found[0].Down, 0.01) {
		t.Fatalf("got %+v and the error %v, want cut sets that add up", found, err)
	}
	opts = analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"main"}, Work: 2e10}, Advise: true}
	found, _, err = analytic.Explain(t.Context(), sys, opts)
	if err != nil || found[0].Untried > 0 || found[0].Improvements[0].Subject.Cause != "shock" {
		t.Errorf("got %+v and the error %v, want all changes tried and the shock first", found, err)
	}
}

// TestImagesThatMislead checks maintenance and repair crews whose effects the solver's simplified stand-ins
// (surrogates) do not fully capture. Solving by submodels (cells) must give either no estimate, or a range that
// reaches the reference.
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
	// Each case has a further failure mode of pg, further declarations, and the place of the components e.
	cases := []struct{ name, mode, more, place string }{
		{name: "two-at-a-time", more: "maintenance m { takes a, b every 1w for 30m 2 at a time }"},
		{name: "separate-schedules", more: "maintenance m { takes a.pg[1] every 1w for 4h }\n" +
			"maintenance n { takes a.pg[2] every 1w from 3d for 4h }"},
		{name: "hidden-for-long", mode: "fails silent every 1y detect 7d repair 2h",
			more: "maintenance m { takes a, b every 1d for 5m }"},
		{name: "held-up-by-repair", more: "maintenance m { takes e[1], slow every 1w for 4h }"},
		{name: "one-after-another", more: "maintenance m { takes e every 1w for 10m }"},
		{name: "needed-as-well", more: "system reads = any of e\nmaintenance m { takes e, a, b every 1w for 10m }"},
		{name: "hosts-in-turn", place: " in host", more: "domain host[3] in zone { fails every 1y repair 1h }\n" +
			"maintenance m { takes host every 1w for 10m }"},
		{name: "zones-in-turn", place: " in zone", more: "maintenance m { takes zone every 1w for 10m }"},
		{name: "bursts-of-repairs", more: "component f[10] { fails every 5y repair 4h }\n" +
			"crew ops x 1 { repairs a, b, f }\nshock every 100d hits f each 100% repair 12h\nsystem t = 5 of f"},
	}
	for t, c := range modeltest.Rows(t, 2, cases) {
		t.Run(c.name, func(t *testing.T) {
			sys := parse(t, fmt.Sprintf(pairs, c.mode, c.more, c.place))
			refs := referencesOf(t, c.name, sys)
			opts := mainOptions()
			opts.Work = 1e9
			results, _, err := analytic.Evaluate(method.Without(t.Context(), "joint", "truncated"), sys, opts)
			if errors.Is(err, markov.ErrSize) || errors.Is(err, markov.ErrWork) {
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			for i, m := range downAndOutages {
				want := refs[i]
				got, known := results[0].Find(m)
				if known && (got.Low > want.value+2*want.noise || got.High < want.value-2*want.noise) {
					t.Errorf("%s is %s, want %g ± %g", m, modeltest.Text(got), want.value, want.noise)
				}
			}
		})
	}
}

// TestCrewOfLittleWork compares the estimate by submodels (cells) with the reference, for two standbys that share a
// crew. The repairs of one standby take only a nanosecond, so they must not be given a surrogate workload.
func TestCrewOfLittleWork(t *testing.T) {
	compareCells(t, []design{{name: "negligible-repairs", text: `
component a { fails every 40d repair 3h }
component b { fails every 30d repair 1e-9s }
standby g { a x 2 switch 1m }
standby h { b x 2 switch 1m }
crew ops x 1 { repairs g, h }
system main = series(g, h)`}})
}

// TestShockBeyondCap checks that a large submodel (cell), which keeps only states with few failures, still keeps the
// states that one shock leads to.
func TestShockBeyondCap(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	sys := parse(t, `
domain zone[3] { fails every 3y repair 2h }
component broker { fails every 300d repair 1h  fails restart every 90d repair 1m }
component db { fails every 100d repair 1h }
quorum log { broker x 5 in zone elect 5s }
standby store { db x 2 in zone detect 10s switch 30s }
shock every 1y hits broker each 100% repair 6h
system main = series(log, store)`)
	opts := analytic.Options{LongRun: true, Targets: []string{"main"}}
	got, _ := evaluateAll(t, sys, opts, "joint", "truncated")[0].Find(model.Unavailability)
	// After a shock, three of five repairs of 6 h must finish. All other causes add less than a tenth of that.
	if least := 6 * 3600 * (1./5 + 1./4 + 1./3) / model.Year; got.Value < 0.99*least || got.Value > 1.1*least {
		t.Errorf("got %s, want a little more than %g", modeltest.Text(got), least)
	}
}

// TestSharedShockExplained checks that a shock that strikes several submodels (cells) is one single point of failure.
// Its probability is the probability that all four repairs are still in progress.
func TestSharedShockExplained(t *testing.T) {
	sys := parse(t, `
component a, b { fails every 10y repair 1m }
standby first  { a x 2 detect 10s switch 1m }
standby second { b x 2 detect 20s switch 2m }
shock every 1y hits a, b each 50% repair 4h
system main = first else second`)
	opts := analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"main"}}}
	found, _, err := analytic.Explain(method.Without(t.Context(), "joint", "truncated"), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	singles := found[0].Singles
	want := hour / model.Year / 16
	if len(singles) != 1 || singles[0].Cause != "shock" || math.Abs(singles[0].Probability/want-1) > 0.01 {
		t.Errorf("got the single points %+v, want the shock with the probability %g", singles, want)
	}
}
