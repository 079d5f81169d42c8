package analytic_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// startingReplicas describes n pods, of which k are needed, that need one registry to start. All times are
// exponential, with the given means in seconds.
type startingReplicas struct {
	k, n                         int
	registryLife, registryRepair float64
	podLife, podRepair           float64
}

func (s startingReplicas) text() string {
	return fmt.Sprintf(`component registry { fails every %gs repair %gs }
component pod { fails restart every %gs repair %gs }
service s { runs %d of pod x %d needs registry to start }`,
		s.registryLife, s.registryRepair, s.podLife, s.podRepair, s.k, s.n)
}

// solve returns the unavailability and the outages per year from a birth-death chain for each state of the registry.
// No pod comes back while the registry is down.
func (s startingReplicas) solve() (down, outages float64) {
	states := 2 * (s.n + 1) // state 2i has i failed pods, and state 2i+1 also has a failed registry
	rates := make([][]float64, states)
	for from := range rates {
		rates[from] = make([]float64, states)
		failed := from / 2
		if failed < s.n {
			rates[from][from+2] = float64(s.n-failed) / s.podLife
		}
		if from%2 == 1 {
			rates[from][from-1] = 1 / s.registryRepair
			continue
		}
		rates[from][from+1] = 1 / s.registryLife
		if failed > 0 {
			rates[from][from-2] = float64(failed) / s.podRepair
		}
	}
	pi := stationaryOfBand(rates)
	lastUp := 2 * (s.n - s.k)
	for _, p := range pi[lastUp+2:] {
		down += p
	}
	return down, (pi[lastUp] + pi[lastUp+1]) * float64(s.k) / s.podLife * year
}

// stationaryOfBand solves a Markov chain whose transitions skip at most one state, by the method of Grassmann, Taksar
// and Heyman. It changes rates.
func stationaryOfBand(rates [][]float64) []float64 {
	leaving := make([]float64, len(rates))
	for last := len(rates) - 1; last > 0; last-- {
		first := max(0, last-2)
		for to := first; to < last; to++ {
			leaving[last] += rates[last][to]
		}
		for from := first; from < last; from++ {
			for to := first; to < last; to++ {
				rates[from][to] += rates[from][last] * rates[last][to] / leaving[last]
			}
		}
	}
	pi := make([]float64, len(rates))
	pi[0] = 1
	total := 1.0
	for to := 1; to < len(pi); to++ {
		for from := max(0, to-2); from < to; from++ {
			pi[to] += pi[from] * rates[from][to] / leaving[to]
		}
		total += pi[to]
	}
	for i := range pi {
		pi[i] /= total
	}
	return pi
}

// TestCellsOfStartingReplicas checks that the stated ranges contain the true downtime and outage rate of replicas that
// wait for a shared start dependency. The more replicas must fail, the more steeply the downtime depends on the length
// of the dependency's outage. The usual method must be exact.
func TestCellsOfStartingReplicas(t *testing.T) {
	all := []startingReplicas{
		{k: 20, n: 40, registryLife: 30 * day, registryRepair: 12 * hour, podLife: 10 * day, podRepair: 5 * minute},
		{k: 5, n: 8, registryLife: 2 * day, registryRepair: 20 * minute, podLife: 10 * day, podRepair: 2 * hour},
		{k: 2, n: 4, registryLife: 30 * day, registryRepair: 20 * minute, podLife: 10 * day, podRepair: 30},
		{k: 6, n: 12, registryLife: 30 * day, registryRepair: 12 * hour, podLife: 10 * day, podRepair: 5 * minute},
	}
	for seed := range uint64(modeltest.Sample(modeltest.Cases(0, 4), 60)) {
		r := rand.New(rand.NewPCG(seed, 58))
		n := oneOf(r, 4, 5, 8, 12, 20, 40, 100)
		all = append(all, startingReplicas{
			k:              max(1, int(float64(n)*oneOf(r, 0.2, 0.5, 0.7, 0.9))),
			n:              n,
			registryLife:   oneOf(r, 2*day, 30*day, year, 1e4*year),
			registryRepair: oneOf(r, 20*minute, 3*hour, 12*hour, 2*day),
			podLife:        oneOf(r, 6*hour, 2*day, 10*day),
			podRepair:      oneOf(r, 30, 5*minute, 2*hour),
		})
	}
	for i, s := range all {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			opts := analytic.Options{LongRun: true, Measures: downAndOutages}
			sys := parse(t, s.text())
			down, outages := s.solve()
			want := map[model.Measure]float64{model.Unavailability: down, model.Outages: outages}
			usual := evaluateAll(t, sys, opts)[0]
			exactly(t, usual, 1e-8, want)
			if s.n > modeltest.Cases(20, 40) { // cells take seconds
				return
			}
			byCells := evaluateAll(t, sys, opts, "joint")[0]
			for m, x := range want {
				got, _ := byCells.Find(m)
				if low, high := modeltest.Ends(got); x < low || x > high {
					t.Errorf("by cells, %s is %s, want %g", m, modeltest.Text(got), x)
				}
			}
		})
	}
}
