package markov

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/model/modeltest"
)

// TestPassageMachineRepair compares the mean and variance of the time to failure with exact fractions and with
// published values.
func TestPassageMachineRepair(t *testing.T) {
	for _, c := range []struct {
		repair
		spare int
		want  float64 // published
		digit float64 // to this relative accuracy
	}{
		{repair{2, 1, .001, .1}, 1, 51500, 1e-14},
		{repair{3, 1, .001, .1}, 1, 17500, 1e-14},
		// mean time to data loss: 1e6 h to a failure, 24 h to repair
		{repair{2, 1, 1e-6, 1 / 24.}, 1, 20834833333.3333, 1e-14},
		{repair{3, 1, 1e-6, 1 / 24.}, 2, 289379631462963, 1e-14},
		{repair{3, 3, 1e-6, 1 / 24.}, 2, 578752316648148, 1e-14},
		{repair{8, 1, 1e-6, 1 / 24.}, 1, 744315476.190476, 1e-14},
		{repair{3, 1, 1e-6, 1}, 1, 1.6667e11, 5e-5},
		// PRISM 4.10 gives 7.999e10 and 2.77e8
		{repair{5, 1, 2.5e-6, 1}, 2, 1.0667e15, 5e-5},
		{repair{20, 1, 1.8e-4, 1}, 5, 1.0602e15, 5e-5},
		{repair{20, 1, 1e-9, 1}, 8, 0, 0},
		{repair{20, 1, 1e-6, 1}, 19, 0, 0},
		{repair{60, 60, 1e-3, 1}, 59, 0, 0},
		{repair{100, 1, 1, 1e-9}, 99, 0, 0},
	} {
		if c.n > 20 && !modeltest.Long() { // The exact fractions are slow.
			continue
		}
		sp := c.count(t, never)
		r, err := sp.Passage(nil, sp.Where(func(d uint64) bool { return int(d) > c.spare }), Options{})
		if err != nil {
			t.Errorf("%+v: %v", c, err)
			continue
		}
		mean, variance := c.moments(c.spare)
		near(t, fmt.Sprintf("%+v mean", c), r.Mean, float(mean), 1e-13)
		near(t, fmt.Sprintf("%+v variance", c), r.Variance, float(variance), 1e-12)
		if c.want != 0 {
			near(t, fmt.Sprintf("%+v published mean", c), r.Mean, c.want, c.digit)
		}
	}
}

// TestPassageClosedForms compares redundant pairs with one repairer with their closed forms. The pairs differ in how
// fast the spare ages, and in the share of first failures that are covered.
func TestPassageClosedForms(t *testing.T) {
	const lambda, mu = .001, .1
	for _, c := range []struct {
		name             string
		spare, cover     float64
		down, meanToFail float64
	}{
		{"hot", 1, 1, 1 - .9998039600078416, 51500},
		{"warm", .2, 1, 1 - .999881436983756867, 85166.6666666667},
		{"cold", 0, 1, 1 - .999900999900999901, 102000},
		{"99% covered", 1, .99, 0, 25745},
		{"90% covered", 1, .9, 0, 4672.72727272727},
	} {
		sp, err := Explore(0, func(failed int, emit func(int, float64)) {
			switch failed {
			case 0:
				emit(1, (1+c.spare)*lambda*c.cover)
				emit(2, (1+c.spare)*lambda*(1-c.cover))
			case 1:
				emit(2, lambda)
			}
			if failed > 0 {
				emit(failed-1, mu)
			}
		}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		down := sp.Where(func(failed int) bool { return failed == 2 })
		r, err := sp.Passage(nil, down, Options{})
		if err != nil {
			t.Fatal(err)
		}
		near(t, c.name+" mean time to failure", r.Mean, c.meanToFail, 1e-14)
		if c.down > 0 {
			st, err := sp.Steady(nil, Options{})
			if err != nil {
				t.Fatal(err)
			}
			q, _ := down.Split(st.Prob)
			near(t, c.name+" unavailability", q, c.down, 1e-11)
		}
	}
}

// TestPassageRandom compares Passage and Passage.From on random chains with exact arithmetic.
func TestPassageRandom(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	for n := range modeltest.Sample(modeltest.Cases(8, 60), 120) {
		q, start := randomChain(rng, []float64{0, 3, 20, 40}[n%4])
		target := make(Set, len(q))
		for i := range target {
			target[i] = rng.IntN(3) == 0
		}
		got, err := chainOf(t, q).Passage(start, target, Options{})
		if err != nil {
			t.Fatalf("%v from %v to %v: %v", q, start, target, err)
		}
		for range 2 {
			want := exactPassage(q, start, target)
			what := fmt.Sprintf("chain %d %v from %v to %v: ", n, q, start, target)
			near(t, what+"reach", got.Reach, want.Reach, got.Error)
			near(t, what+"miss", got.Miss, want.Miss, got.Error)
			near(t, what+"mean", got.Mean, want.Mean, got.Error)
			near(t, what+"variance", got.Variance, want.Variance, 1e-13)
			for i := range want.Time {
				near(t, what+"time", got.Time[i], want.Time[i], got.Error)
			}
			near(t, what+"all hits", sum(got.Hit), 1, 1e-14)
			// Repeat with Passage.From, starting in a state that the passage visits.
			on := slices.IndexFunc(got.Time, func(t float64) bool { return t > 0 })
			if on < 0 {
				break
			}
			start = make([]float64, len(q))
			start[on] = 1
			if got, err = got.From(start); err != nil {
				t.Fatalf("%v from %v to %v: %v", q, start, target, err)
			}
		}
	}
}
