package dsl_test

import (
	"math"
	"slices"
	"testing"

	"nines/model"
)

// TestHitsReducesLoad compares a pool that gets 30% of the requests with the binomial distribution of its working
// members. Each of them serves a third of these requests.
func TestHitsReducesLoad(t *testing.T) {
	const down = 2.0 / 722
	want := 0.0
	for working, ways := range []float64{1, 10, 45} {
		chance := ways * math.Pow(1-down, float64(working)) * math.Pow(down, float64(10-working))
		want += chance * 0.3 * float64(3-working) / 3
	}
	checkUnavailability(t, `
component node { fails every 30d repair 2h capacity 100 rps }
service backend { runs node x 10 }
service s { demand 1000 rps  needs backend hits 30% }`, want, 1e-9)
}

// TestShareOfLoad checks how many of 1000 requests per second reach a database.
func TestShareOfLoad(t *testing.T) {
	const common = `
external db { fails every 30d repair 1h capacity 5000 rps }
service east { runs a needs db }
service west { runs a needs db }
service lean { runs a needs db hits 10% }
`
	for clauses, want := range map[string]float64{
		"needs db hits 30% }":                                               300,
		"optional db hits 30% }":                                            300,
		"needs db hits 30% tolerates 1m }":                                  300,
		"needs db hits 30% demand 50 rps }":                                 50,
		"needs lean hits 30% }":                                             30,
		"needs db hits 30%, db hits 20% }":                                  500,
		"needs mix(25% east, 75% lean) }":                                   325,
		"needs east or west }":                                              2000,
		"runs east, west }":                                                 2000,
		"runs east x 3 }":                                                   1000,
		"runs 2 of east x 3 needs db }":                                     2000,
		"runs half x 3 }\nservice half { runs a needs db capacity 50% }":    1000,
		"runs 1 of (east, west) switch 1m }":                                1000,
		"needs 1 of (east, west) switch 1m hits 70% }":                      1000,
		"needs site }\nstandby site { east, west }":                         1000,
		"needs site }\nstandby site { lean, west }":                         1000,
		"needs site }\nstandby site { 2 of (east, lean, west) }":            2000,
		"needs site hits 50% }\nstandby site { east, west }":                500,
		"needs site }\nservice c { runs east x 2 }\nstandby site { c x 2 }": 1000,
	} {
		sys := loadWithComponent(t, common+"service s { demand 1000 rps "+clauses)
		got := 0.0
		for i := range sys.Nodes {
			if n := &sys.Nodes[i]; n.Kind == model.Pool && sys.NameOf(n.Children[0]) == "db" {
				got = n.Load(nil)
			}
		}
		if math.Abs(got-want) > 1e-9 {
			t.Errorf("%s: got %g requests per second, want %g", clauses, got, want)
		}
	}
}

// overThreeCells returns the mean of lost over all states of three cells. Each cell is in state i with the probability
// chances[i], independently of the others. State 0 means down. lost returns the share of failed requests, given the
// states of the cells that are not down.
func overThreeCells(chances []float64, lost func(states []int) float64) float64 {
	mean := 0.0
	for a, first := range chances {
		for b, second := range chances {
			for c, third := range chances {
				share := 1.0
				if states := slices.DeleteFunc([]int{a, b, c}, func(s int) bool { return s == 0 }); len(states) > 0 {
					share = lost(states)
				}
				mean += first * second * third * share
			}
		}
	}
	return mean
}

// TestCellsDivideLoad compares cells that share 120 requests per second with an enumeration of their states.
func TestCellsDivideLoad(t *testing.T) {
	const (
		q     = 1.0 / 25
		fails = " fails every 1d repair 1h "
		pod   = "component p {" + fails + "}\n"
		pods  = "component p {" + fails + "capacity 25 rps }\n"
	)
	// equalShares describes cells whose capacity is their state times unit.
	equalShares := func(unit float64) func([]int) float64 {
		return func(states []int) float64 {
			served := 0.0
			for _, state := range states {
				served += min(float64(state)*unit, 120/float64(len(states)))
			}
			return 1 - served/120
		}
	}
	whole := overThreeCells([]float64{q, 1 - q}, equalShares(50))
	halves := overThreeCells([]float64{q * q, 2 * q * (1 - q), (1 - q) * (1 - q)}, equalShares(25))
	// In state 1, a cell works but its cache does not.
	cached := overThreeCells([]float64{q, (1 - q) * q, (1 - q) * (1 - q)}, func(states []int) float64 {
		load := 0.0
		for _, state := range states {
			load += []float64{1: 120, 2: 12}[state] / float64(len(states))
		}
		return max(0, load-30) / 120
	})
	for text, want := range map[string]float64{
		pod + "service c { runs p capacity 50 rps }\nservice s { demand 120 rps runs c x 3 }":                                 whole,
		pod + "service c { runs p capacity 50 rps }\nservice s { demand 120 rps runs c x 3 retry 1 }":                         whole,
		pod + "service c { runs p capacity 50 rps }\nservice t { runs c x 3 }\nservice s { demand 240 rps needs t hits 50% }": whole / 2,
		pods + "service c { runs p x 2 }\nservice s { demand 120 rps runs c x 3 }":                                            halves,
		pods + "service c { runs p x 2 errors 1e-12 }\nservice s { demand 120 rps runs c x 3 retry 1 }":                       halves,
		pods + "quorum g { p x 1 }\nservice s { demand 60 rps runs 1 of g x 3 }":                                              whole,
		pod + "external db { never fails capacity 30 rps }\n" +
			"domain z[3] { never fails\ncache k { p x 1 hit 90% before db }\nservice c { runs p x 1 needs db via k }\n}\n" +
			"service s { demand 120 rps runs 1 of z.c }": cached,
	} {
		checkUnavailability(t, text, want, 1e-8)
	}
}
