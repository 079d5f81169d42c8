package analyze

import (
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/compiled"
	"nines/dsl"
	"nines/model"
)

// TestProberRunsOut checks that a sweep of a simulated model gets further verdicts, but only as many as a second affords.
func TestProberRunsOut(t *testing.T) {
	sys, _ := dsl.Load("x.nines", []byte("service s { fails every 9d repair 1d }\nslo s 50%"), dsl.Options{})
	ctx := answer.WithoutSolver(t.Context())
	fresh := func() *Analyzer { return &Analyzer{Model: &compiled.Model{System: sys}} }
	p := newProber([]*Analyzer{fresh()})
	a := fresh()
	if status := p.status(ctx, a, a.Requirements()); status != model.Pass || p.isSpent() {
		t.Fatalf("got %s, and %d steps are left", status, p.left)
	}
	simulated := answer.StepsPerEvent * a.memory.results[0].answer.Simulation.Events
	if charged := leastProbeWork - p.left; simulated == 0 || charged < simulated {
		t.Errorf("%d steps are charged for a simulation of %d", charged, simulated)
	}

	// A third point as slow as these would take half as long again.
	slow := fresh()
	slow.memory.quickEvents = 10_000_000
	if !newProber([]*Analyzer{slow, slow}).isSpent() || newProber([]*Analyzer{slow, slow, slow}).isSpent() {
		t.Error("want a further verdict after three slow points, and none after two")
	}
}

// The service is up for 90 % of the time. Limits on other measures do not count.
func TestClearMiss(t *testing.T) {
	for slo, want := range map[string]bool{"50%": false, "99%": true} {
		a := yearAnalyzer(t, "service s { fails every 9d repair 1d }\nrequire s.outages <= 1/y\nslo s "+slo)
		p := newProber([]*Analyzer{a})
		left := p.left
		if got := p.clearlyMisses(answer.WithoutSolver(t.Context()), a); got != want || left-p.left <= a.setupWork()+1000*answer.StepsPerEvent {
			t.Errorf("slo %s: got %t for %d steps", slo, got, left-p.left)
		}
	}
}
