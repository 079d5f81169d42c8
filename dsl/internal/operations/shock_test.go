package operations_test

import (
	"fmt"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/dist"
)

// TestCommonCause checks how common causes divide failure rates and unavailabilities into independent and common
// shares.
func TestCommonCause(t *testing.T) {
	sys := dsltest.Load(t, `
component a { fails every 90d repair 4h  fails restart every 9d repair 1m }
component b[2] { unavailability 1% }
pool p { a x 2 }
common cause 10% among a
common cause 25% among p
common cause 10% among b
system s = series(p, any of b)`, dsl.Options{})
	if len(sys.Shocks) != 2 {
		t.Fatalf("shocks %+v", sys.Shocks)
	}
	own := sys.Parts[dsltest.PartOf(t, sys, "p.a[1]")].Modes
	// The two independent modes keep 65 % of their rates. They are followed by the same two modes for the 10 % cause
	// and for the 25 % cause.
	means := []float64{90 / 0.65, 9 / 0.65, 900, 90, 360, 36}
	for i, days := range means {
		if got := own[i].Every.Mean() / 86400; !dsltest.Near(got, days) {
			t.Errorf("mode %d every %g d, want %g", i, got, days)
		}
	}
	k := sys.Shocks[1]
	if !k.Common || k.Name != "p" || k.Each != (model.Prob{P: 1}) || len(k.Parts) != 2 || len(k.Strikes) != 2 {
		t.Errorf("shock %+v", k)
	}
	s := k.Strikes[1]
	hitsRestartMode := s.Modes[0] == 5 && s.Modes[1] == 5 && own[5].Kind == model.FailRestart
	if s.Every != (dist.Exponential{MeanTime: 36 * 86400}) || !hitsRestartMode {
		t.Errorf("strike %+v", s)
	}
	b := sys.Parts[dsltest.PartOf(t, sys, "b[2]")]
	if len(b.Causes) != 1 || !dsltest.Near(b.Static.Q, 0.009) || !dsltest.Near(b.Static.P, 0.991) {
		t.Errorf("b %+v", b)
	}
	c := sys.Parts[b.Causes[0]]
	if c.Kind != model.CommonCause || !dsltest.Near(c.Static.Q, 0.001) || !dsltest.Near(c.Static.P, 0.999) {
		t.Errorf("cause %+v", c)
	}
}

// TestShock checks the failure modes that shocks add to their parts. A shock that hits with 0% is dropped.
func TestShock(t *testing.T) {
	sys := dsltest.Load(t, `
domain zone[2] { fails every 2y repair 2h }
component a in zone { never fails }
component b in zone[1] { fails every 90d repair 4h }
pool p { a x 2 }
shock at 2/y hits zone, p, b each 20% repair 1h
shock every fixed(10d) hits b each 100%
shock every 10d hits b each 0% repair 1h
system s = series(p, b)`, dsl.Options{})
	if len(sys.Shocks) != 2 {
		t.Fatalf("shocks %+v", sys.Shocks)
	}
	k := sys.Shocks[0]
	if k.Common || k.Name != "zone, p, b" || len(k.Parts) != 5 ||
		k.Each != (model.Prob{P: 0.2, Q: 0.8}) || !dsltest.Near(k.Strikes[0].Every.Mean(), model.Year/2) {
		t.Errorf("shock %+v", k)
	}
	if every := sys.Shocks[1].Strikes[0].Every; every != (dist.Fixed{Time: 10 * 86400}) {
		t.Errorf("every %v", every)
	}
	modes := sys.Parts[dsltest.PartOf(t, sys, "b")].Modes
	if len(modes) != 3 || !dsltest.Near(modes[1].Every.Mean(), 2.5*model.Year) ||
		modes[2].Every != (dist.Exponential{MeanTime: 10 * 86400}) || modes[2].Repair != nil {
		t.Errorf("modes %+v", modes)
	}
	if a := sys.Parts[dsltest.PartOf(t, sys, "p.a[1]")]; len(a.Modes) != 1 || len(a.Automaton.States) != 2 {
		t.Errorf("a %+v", a)
	}
}

// TestListsOfStackedStandbys checks that naming a standby of services in a list of components is the same as naming
// its members.
func TestListsOfStackedStandbys(t *testing.T) {
	const declarations = `
component pod { fails every 30d repair 10m }
component d { fails every 60d repair 1h }
service a { fails every 90d repair 1h }
service b { runs pod x 2  fails every 90d repair 1h }
service c { runs pod x 3 }
standby inner { b, c }
component flaky { fails every 30d repair 10m  errors 0.1%% }
pool lossy { flaky x 2 }
standby outer { %s }
system s = series(outer, a, inner, d, lossy)
%s`
	statements := []string{
		"shock every 20d hits %s each 50%% repair 5h",
		"crew ops x 1 { repairs %s }",
		"maintenance work { takes %s every 1w for 1h }",
	}
	// listed describes the parts that the statement affects.
	listed := func(members, statement, list string) string {
		sys := dsltest.Load(t, fmt.Sprintf(declarations, members, fmt.Sprintf(statement, list)), dsl.Options{})
		var parts [][]int
		for _, shock := range sys.Shocks {
			parts = append(parts, shock.Parts)
		}
		for _, crew := range sys.Crews {
			parts = append(parts, crew.Parts)
		}
		for _, m := range sys.Maintenances {
			parts = append(parts, m.Takes)
		}
		if len(parts) == 0 || len(parts[0]) == 0 {
			t.Errorf("%q has no effect on %s", statement, list)
		}
		return fmt.Sprint(parts)
	}
	listByMembers := map[string]string{
		"a, b":     "a, b",
		"d, a":     "d, a",
		"a, d":     "a, d",
		"inner, a": "b, c, a",
		"a, inner": "a, b, c",
		"a, lossy": "a, lossy",
	}
	for members, list := range listByMembers {
		for _, statement := range statements {
			got := listed(members, statement, "outer")
			want := listed(members, statement, list)
			if got != want {
				t.Errorf("%q with a standby of %s affects the parts %s, want %s", statement, members, got, want)
			}
		}
	}
}
