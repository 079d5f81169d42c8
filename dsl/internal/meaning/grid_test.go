package meaning_test

import (
	"math/rand/v2"
	"testing"

	"nines/model/modeltest"
)

// The numbers of designs for each routing and form.
const (
	fewSeeds = 4
	allSeeds = 70
)

// markLimits are the shares of a standby routing's results that may be marked as approximate. Each grid sets them
// just above the shares that its seeds have.
type markLimits struct{ oneActive, severalActive float64 }

// TestGrid compares the compiler with the interpreter, on random designs for each routing and form.
func TestGrid(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	testGrid(t, 0, fewSeeds, markLimits{oneActive: 0.11, severalActive: 0.19})
}

func TestLargeGrid(t *testing.T) {
	modeltest.SkipUnlessDeep(t)
	testGrid(t, fewSeeds, allSeeds, markLimits{oneActive: 0.1, severalActive: 0.46})
}

// testGrid tries the designs with the seeds from first to just before end.
func testGrid(t *testing.T, first, end uint64, limits markLimits) {
	for i, r := range routings {
		t.Run(r.name, func(t *testing.T) {
			var sum tally
			for seed := first; seed < end; seed++ {
				for k, f := range r.forms() {
					text := newDesign(r, f, rand.New(rand.NewPCG(seed, uint64(10*i+k))))
					counted, err := compare(text)
					if err != nil {
						t.Errorf("%s, seed %d: %v\n%s", f, seed, err, text)
					}
					if r.group == "" && counted.marked > 0 { // only a standby is a reason for a mark in this grid
						t.Errorf("%s, seed %d: %d results are marked as approximate\n%s", f, seed, counted.marked, text)
					}
					sum.add(counted)
				}
			}
			t.Logf("%+v", sum)
			limit := limits.oneActive
			if r.name == "several active" {
				limit = limits.severalActive
			}
			if float64(sum.markedSites) > limit*float64(sum.models) || float64(sum.marked) > limit*float64(sum.results) {
				t.Errorf("more than %g%% of the results are marked as approximate: %+v", 100*limit, sum)
			}
		})
	}
}

// TestCompilerFollowsEachRule compares the models that each depend on one rule. None of them may escape by a mark.
func TestCompilerFollowsEachRule(t *testing.T) {
	for _, c := range ruleCases {
		t.Run(c.name, func(t *testing.T) {
			counted, err := compare(c.text)
			if err != nil {
				t.Errorf("%v\n%s", err, c.text)
			}
			if counted.markedSites > 0 {
				t.Errorf("`site` is marked as approximate\n%s", c.text)
			}
		})
	}
}
