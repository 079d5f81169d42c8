package coupled

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/markov"
	"nines/model/modeltest"
)

// steadyMeasures returns the unavailability of the first group of c, and how often per second that group fails over.
func steadyMeasures(t *testing.T, c *Chain) (down, failovers float64) {
	t.Helper()
	steady, err := c.Steady(nil, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i, p := range steady.Prob {
		if c.Outcome(c.State(i), 0) != model.OK {
			down += p
		}
	}
	return down, c.Takeovers(steady.Prob, 0)
}

// TestSymmetricStandby checks that sorting the members of a standby changes no result, by comparing the lumped chain
// with the chain without lumping. It also checks that exchanging two members leads back to the same lumped state.
func TestSymmetricStandby(t *testing.T) {
	texts := []string{
		`component n { fails every 5d repair 24h }
		standby q { 3 of n x 4  detect 2h  switch 5h }`,
		`component n { fails every 5d repair 24h }
		standby q { 2 of n x 3  detect lognormal(mean 2h, cv 2)  switch lognormal(mean 5h, cv 2) }`,
		`component n { fails every 5d repair lognormal(mean 24h, cv 2) }
		standby q { 2 of n x 3  detect 2h  switch 5h  fails 10% repair 1d }
		crew ops x 1 { repairs q }`,
	}
	for t, text := range modeltest.Rows(t, 1, texts) {
		couplings, references := load(t, text+"\nsystem all = q")
		lumped, err := Lump(couplings[0], references, markov.Options{}, false)
		if err != nil || lumped.symmetricStandbys == nil {
			t.Fatalf("got no symmetric standby, and the error %v:\n%s", err, text)
		}
		apart, err := New(couplings[0], nil, markov.Options{})
		if err != nil {
			t.Fatal(err)
		}
		down, failovers := steadyMeasures(t, lumped)
		wantDown, wantFailovers := steadyMeasures(t, apart)
		if !(math.Abs(down/wantDown-1) < 1e-11 && math.Abs(failovers/wantFailovers-1) < 1e-11) {
			t.Errorf("got %g down and %g failovers, want %g and %g:\n%s", down, failovers, wantDown, wantFailovers, text)
		}
		units := lumped.Symmetry[0]
		for i, name := range lumped.States {
			for _, unit := range units[1:] {
				s := lumped.State(i)
				lumped.swapUnits(s, units[0], unit)
				if got := lumped.EncodeState(s); got != name {
					t.Fatalf("an exchange turns state %q into %q:\n%s", name, got, text)
				}
			}
		}
	}
}

// TestSortMovesPhases checks that the phase of a repair stays with its replica, however many replicas there are. An
// exchange of two replicas must lead back to the same lumped state.
func TestSortMovesPhases(t *testing.T) {
	couplings, references := load(t, fmt.Sprintf(`component n { fails every 5d repair lognormal(mean 2h, cv 2) }
		pool p { 2 of n x %d }
		crew ops x 1 { repairs p }
		system all = p`, manyTwins))
	c, err := Lump(couplings[0], references, markov.Options{MaxStates: 1000}, false)
	if err != nil || !c.HasPhases() || len(c.Symmetry) != 1 {
		t.Fatalf("got no symmetric chain with phases, and the error %v", err)
	}
	units := c.Symmetry[0]
	for i, name := range c.States {
		s := c.State(i)
		for _, unit := range units[1:] {
			c.swapUnits(s, units[0], unit)
		}
		if got := c.EncodeState(s); got != name {
			t.Fatalf("a rotation of the replicas turns state %q into %q", name, got)
		}
	}
}
