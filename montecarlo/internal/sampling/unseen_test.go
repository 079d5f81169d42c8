package sampling

import (
	"fmt"
	"math"
	"testing"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

// planOf compiles the last target of a model.
func planOf(t *testing.T, text string) *Plan {
	t.Helper()
	sys := simtest.Load(t, text)
	piece := engine.Extract(sys, []int{len(sys.Targets) - 1})
	piece.Effort = math.Inf(1)
	p, err := Compile(t.Context(), piece)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// expect fails unless got is within the relative tolerance of want.
func expect(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if got != want && !(math.Abs(got-want) <= tolerance*math.Abs(want) && !math.IsInf(want, 0)) {
		t.Errorf("%s: got %g, want %g", what, got, want)
	}
}

// Each disk is down for 1% of the time. All four are down for 1e-8 of the time, and then for 15 minutes.
const (
	fourDisks       = "component disk { fails every 99h repair 1h }\ncomponent sure { never fails }\nsystem g = any of disk x 4\n"
	fourDisksDown   = 1e-8
	fourDisksOutage = 900.0
)

// missed is the upper bound at 95% confidence of a Poisson count that was 0.
var missed = -math.Log(0.025)

func plainRuns(seconds float64) Coverage {
	return Coverage{Seconds: seconds, Memory: seconds / 10, Confidence: 0.95}
}

// TestUnseenFallsWithTime compares the allowance with the downtime of the longest of some exponential outages.
func TestUnseenFallsWithTime(t *testing.T) {
	p := planOf(t, fourDisks+"service s { needs g }")
	const rate = overlapMargin * fourDisksDown / fourDisksOutage
	for _, expected := range []float64{0.01, 1, 100, 1e4} { // outages in the simulated time
		share := min(1, missed/expected) // of the outages may be missing
		u := p.Unseen(0, plainRuns(expected/rate))
		down := overlapMargin * fourDisksDown * share * (1 - math.Log(share))
		expect(t, "downtime", u.Harm[stats.DownTime], down, 0.1)
		expect(t, "failed requests", u.Harm[stats.UnservedTime], down, 0.1)
		expect(t, "largest", u.Largest, down, 0.1)
		expect(t, "outages", u.Harm[stats.OutageCount], share*rate, 0.03)
		if name := p.Sys.Nodes[u.Node].Name; name != "g" || u.Failures != 4 {
			t.Errorf("got %d failures of %q, want 4 of g", u.Failures, name)
		}
	}
	if u := p.Unseen(0, Coverage{Confidence: 0.95}); u != (Unseen{}) {
		t.Errorf("got %+v before any run", u)
	}
	// The few runs that may be missing cannot hold more downtime than they are long.
	short := Coverage{Seconds: 1e10, Memory: 1, Confidence: 0.95}
	expect(t, "very short runs", p.Unseen(0, short).Harm[stats.DownTime], missed/1e10, 1e-9)
}

// TestUnseenByKindOfHarm checks which statistics an overlap widens, by the way in which the target depends on it.
func TestUnseenByKindOfHarm(t *testing.T) {
	const all = overlapMargin * fourDisksDown
	for service, want := range map[string]struct{ down, unserved, degraded float64 }{
		"needs g":                    {down: all, unserved: all},
		"needs g, h":                 {down: 2 * all, unserved: 2 * all},
		"needs mix(25% g, 75% sure)": {down: all, unserved: all / 4},
		"needs sure  uses g":         {degraded: all},
		"needs h  uses g":            {down: all, unserved: all, degraded: all},
	} {
		p := planOf(t, fourDisks+"system h = any of disk x 4\nservice s { "+service+" }")
		harm := p.Unseen(0, plainRuns(1e8)).Harm
		expect(t, service+": downtime", harm[stats.DownTime], want.down, 1e-6)
		expect(t, service+": failed requests", harm[stats.UnservedTime], want.unserved, 1e-6)
		expect(t, service+": degraded time", harm[stats.DegradedTime], want.degraded, 1e-6)
		expect(t, service+": expected downtime", p.ExpectedDowntime(0), want.unserved/overlapMargin, 1e-6)
	}
}

// TestUnseenLeavesOutWhatIsCovered checks groups that just need an allowance, and groups that just do not.
func TestUnseenLeavesOutWhatIsCovered(t *testing.T) {
	const (
		even       = "1000h repair 1h"
		heavyTail  = "1000h repair lognormal(mean 1h, sigma 2)"
		flapping   = "component link { fails every 1h repair 1s }\n"
		steadyLink = "component link { never fails }\n"
	)
	for _, c := range []struct {
		link, mode          string
		members             int
		inPlain, inBranches bool
	}{
		{link: steadyLink, mode: even, members: 2},
		{link: steadyLink, mode: even, members: 3},
		{link: steadyLink, mode: even, members: 4, inPlain: true, inBranches: true},
		{link: steadyLink, mode: heavyTail, members: 2, inPlain: true},
		{link: flapping, mode: even, members: 2},
		{link: flapping, mode: even, members: 3, inBranches: true},
		{link: flapping, mode: heavyTail, members: 2, inPlain: true, inBranches: true},
	} {
		p := planOf(t, fmt.Sprintf("%scomponent n { fails every %s }\nservice s { needs link, any of n x %d }", c.link, c.mode, c.members))
		coverage := plainRuns(1e7)
		inPlain := p.Unseen(0, coverage).Failures > 0
		coverage.Branches = 1000
		inBranches := p.Unseen(0, coverage).Failures > 0
		if inPlain != c.inPlain || inBranches != c.inBranches {
			t.Errorf("%+v: got an allowance in plain runs: %v, and in branches: %v", c, inPlain, inBranches)
		}
	}
}

// TestBranchesSeeMore checks that the unseen outages fall in proportion to the branches, and that a branch counts for
// less than one look at the outage. It counts for even less if other failures distract it, or its weights are uneven.
func TestBranchesSeeMore(t *testing.T) {
	// looks returns the independent looks at the outage that one of many branches is worth.
	looks := func(text string, branches float64) float64 {
		p := planOf(t, text)
		all := p.Unseen(0, plainRuns(1e8)).Harm[stats.OutageCount] / overlapMargin
		left := p.Unseen(0, Coverage{Seconds: 1e8, Memory: 1e7, Branches: branches, Confidence: 0.95}).Harm[stats.OutageCount]
		return missed / left * all / branches
	}
	const group = "standby g { n x 4  switch 1s }\ncomponent n { fails every "
	const alone = group + "1000h repair 1h }\nservice s { needs g }"
	best := looks(alone, 1e9)
	if !(best > 0.01 && best < 0.25) {
		t.Errorf("a branch is worth %g looks", best)
	}
	expect(t, "ten times the branches", looks(alone, 1e10), best, 1e-9)
	heavy := looks(group+"1000h repair lognormal(mean 1h, sigma 2) }\nservice s { needs g }", 1e9)
	distracted := looks(group+"1000h repair 1h }\ncomponent link { fails every 1h repair 1s }\nservice s { needs g, link }", 1e12)
	if !(heavy < best/10 && distracted < best/100) {
		t.Errorf("a branch is worth %g looks, %g with a heavy tail, and %g beside a flapping link", best, heavy, distracted)
	}
}

// TestRegularLivesCountForLess checks the allowance for lives that fail in step.
func TestRegularLivesCountForLess(t *testing.T) {
	p := planOf(t, "component n { fails every fixed(99h) repair fixed(1h) }\nservice s { needs any of n x 2 }")
	// A run has 1000 cycles, whose overlaps are all alike.
	const run = 1e5 * simtest.Hour
	u := p.Unseen(0, Coverage{Seconds: 1e6 * run, Memory: run, Confidence: 0.95})
	expect(t, "outages", u.Harm[stats.OutageCount], missed*1001/(1e6*run), 1e-9)
	expect(t, "chance to start in step", p.InStepChance(0), 1, 0)
	expect(t, "memory", p.rhythmMemory(), math.Inf(1), 0)
	if u := p.Unseen(0, Coverage{Seconds: run, Memory: run, IsMission: true, Confidence: 0.95}); u != (Unseen{}) {
		t.Errorf("got %+v for missions, which are all the same", u)
	}
	random := planOf(t, fourDisks+"service s { needs g }")
	expect(t, "random lives", random.InStepChance(0)+random.rhythmMemory(), 0, 0)
}

// TestExpectedDowntimeAddsUp checks that single failures and deep overlaps each count once.
func TestExpectedDowntimeAddsUp(t *testing.T) {
	p := planOf(t, fourDisks+"component a, b { fails every 1e8h repair 1h }\nservice s { needs g, a, b }")
	expect(t, "downtime", p.ExpectedDowntime(0), fourDisksDown+2e-8, 0.01)
}

// TestLargestUnseenGroup checks that a group counts with the share of the requests that it serves.
func TestLargestUnseenGroup(t *testing.T) {
	p := planOf(t, fourDisks+"system h = any of disk x 4\nservice s { needs mix(25% g, 75% h) }")
	u := p.Unseen(0, plainRuns(1e8))
	expect(t, "largest", u.Largest, 0.75*overlapMargin*fourDisksDown, 1e-6)
	if name := p.Sys.Nodes[u.Node].Name; name != "h" {
		t.Errorf("got the group %q, want h", name)
	}
}

// TestUnseenLayersAddUp checks a group whose last member is down as often for a regular reason as for an irregular one.
func TestUnseenLayersAddUp(t *testing.T) {
	p := planOf(t, `component a, b, c { fails every 99h repair 1h }
		component odd { fails quick every 99h repair 1h  fails slow every 99h repair lognormal(mean 1h, sigma 2) }
		system s = any of (a, b, c, odd)`)
	expect(t, "downtime", p.Unseen(0, plainRuns(1e8)).Harm[stats.DownTime], overlapMargin*2e-8, 0.02)
}
