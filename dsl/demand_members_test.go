package dsl_test

import (
	"math"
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
