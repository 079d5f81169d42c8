package analytic

import (
	"context"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/mat"

	"nines/model"
	"nines/model/analytic/internal/environment"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// What a subsystem is from outside its two-time function tells: C(t) = P(down now and down after t), in the long run. As
// outages are short beside the time between them, a target that is down at both times has hardly ever been up in between, so that
//
//	-C'(t)	is how often per second an outage becomes t old, and
//	C(t)	the share of the time in which an outage is older than t.

// Beside the probability that matters:
const (
	leastState  = 1e-5 // that of a state, of a group or of the domains, below which it is not followed
	mergedTwice = 1e-4 // what merging two scenarios may add
)

// downTwice gives the probability that f does not hold now, nor after each of some times. Cells in the same domains are taken
// to be independent given the scenario now and the states of the domains then. They are not where these have changed, as that was at
// one moment for all; rough is this part of the probability. Differences that matter are of the size of whole.
func (e *evaluation) downTwice(f bdd.Ref, times []float64, whole float64) (down, rough []float64, err error) {
	blocks := e.support(f)
	scenarios, domains := []scenario{always}, []environment.Domain(nil)
	if e.environment != nil {
		scenarios, _ = e.byEvents(toldApart, mergedTwice*whole)
		scenarios, domains = slices.DeleteFunc(scenarios, func(s scenario) bool { return s.weight < leastState*whole }), e.environment.domains
	}
	groups, ofKind := map[*block][][]byDomains{}, map[int][][]byDomains{} // by scenario and time
	for _, b := range blocks {
		m, starts := b.dependence, []scenario{always}
		if b.inDomains() {
			groups[b], starts = ofKind[m.kind], scenarios
		}
		if m == nil || groups[b] != nil {
			continue
		}
		found, err := m.seenTwice(e.ctx, starts, times, leastState*whole)
		if err != nil {
			return nil, nil, err
		}
		if groups[b] = found; b.inDomains() {
			ofKind[m.kind] = found
		}
	}
	down, rough = make([]float64, len(times)), make([]float64, len(times))
	left := mostPairs * len(times)
	for k, t := range times {
		joint, passes := map[*block][][]float64{}, make([][][]float64, len(domains))
		for _, b := range blocks {
			if b.dependence == nil {
				joint[b] = e.blockTwice(b, t)
			} else if !b.inDomains() {
				joint[b] = groups[b][0][k][""]
			}
		}
		for d := range domains {
			passes[d] = twice(domains[d].Pi, flows(&domains[d]), t)
		}
		for i, s := range scenarios {
			eachLater(passes, s.domains, s.weight, 1e-2*leastState*whole, func(then []int, weight float64) {
				for _, b := range blocks {
					if d := slices.Index(e.domains, b.part); d >= 0 {
						joint[b] = square(len(b.Pi))
						joint[b][b.states[s.domains[d]]][b.states[then[d]]] = 1
					} else if b.inDomains() {
						var around []int
						for _, d := range b.dependence.around {
							around = append(around, then[d])
						}
						if joint[b] = groups[b][i][k][fmt.Sprint(around)]; joint[b] == nil {
							return // too unlikely for the group to have followed it
						}
					}
				}
				p := weight * e.lost(f.Not(), f, joint, nil, &left)
				if down[k] += p; !slices.Equal(then, s.domains) {
					rough[k] += p
				}
			})
		}
		if left <= 0 {
			return nil, nil, fmt.Errorf("%w: %d pairs of functions", markov.ErrWork, mostPairs)
		}
	}
	return down, rough, e.ctx.Err()
}

// byDomains has the probabilities of the values of a group now and then, given the states of the domains around it then.
type byDomains map[string][][]float64

// seenTwice follows a group from each of its values in some scenarios for some times, through the states that are more likely than least.
func (m *dependenceGroup) seenTwice(ctx context.Context, scenarios []scenario, times []float64, least float64) ([][]byDomains, error) {
	var kept []int32
	var around []string
	for i, p := range m.steady {
		if p <= least {
			continue
		}
		if kept, around = append(kept, int32(i)), append(around, ""); m.around != nil {
			around[len(around)-1] = fmt.Sprint(m.domainStates[i])
		}
	}
	opts := markov.Options{Context: ctx}
	chain, err := markov.ExploreFrom(kept, func(i int32, emit func(int32, float64)) {
		to, rate := m.chain.Row(int(i))
		for k, j := range to {
			if m.steady[j] > least {
				emit(j, rate[k])
			}
		}
	}, opts)
	if err != nil {
		return nil, err
	}
	type start struct {
		scenario, value int
		weight          float64
	}
	var starts []start
	var initials [][]float64
	all := make([][]byDomains, len(scenarios))
	for n, s := range scenarios {
		for range times {
			all[n] = append(all[n], byDomains{})
		}
		for v := range m.visible {
			p := make([]float64, len(kept))
			for k, i := range kept {
				if m.values[i] == v {
					p[k] = s.states(m)[i]
				}
			}
			if weight := process.Sum(p); weight*s.weight > 1e-3*least {
				starts, initials = append(starts, start{n, v, weight}), append(initials, process.Scaled(p, 1/weight))
			}
		}
	}
	k := 0
	_, err = chain.Transients(initials, times, opts, func(n int, then markov.Moment) {
		from, seen := starts[n], all[starts[n].scenario][k]
		for i, p := range then.Prob {
			if p == 0 {
				continue
			}
			if seen[around[i]] == nil {
				seen[around[i]] = square(len(m.visible))
			}
			seen[around[i]][from.value][m.values[kept[i]]] += p * from.weight
		}
		k = (k + 1) % len(times)
	})
	for _, by := range slices.Concat(all...) {
		for _, joint := range by {
			total := process.Sum(slices.Concat(joint...))
			for v := range joint {
				joint[v] = process.Scaled(joint[v], 1/total)
			}
		}
	}
	return all, err
}

// blockTwice gives the probabilities of the values of a block now and after a time. Of a part that has failed it matters in which way.
func (e *evaluation) blockTwice(b *block, t float64) [][]float64 {
	if b.part == model.None || b.states == nil {
		return twice(b.Process.Pi, b.Process.Moves, t)
	}
	long := renewal.LongRun(&e.sys.Parts[b.part].Automaton)
	moves := slices.Clone(long.Moves)
	for i, m := range moves {
		moves[i].Rate *= speedUp(&e.sys.Parts[b.part].Automaton.States[m.From], t)
	}
	joint := square(len(b.Pi))
	for i, row := range twice(long.Pi, moves, t) {
		for j, p := range row {
			joint[b.states[i]][b.states[j]] += p
		}
	}
	return joint
}

// speedUp is the factor of the rates with which an exponential stay is as likely to last for a time more, from a random moment on, as
// that in a state is. A fixed repair is over sooner than an exponential one of the same mean.
func speedUp(s *model.State, t float64) float64 {
	laws := s.Laws()
	if t == 0 || s.Condition == model.Up || !slices.ContainsFunc(laws, func(l dist.Law) bool { return !dist.Memoryless(l) }) {
		return 1
	}
	mean := dist.Race(laws).Mean
	spent, _ := dist.Integrate(func(x float64) float64 { return dist.RaceSurvival(laws, x) }, 0, t, dist.Breaks(laws[0]))
	return -math.Log(max(1-spent/mean, 1e-15)) * mean / t
}

// twice gives the probabilities of the values now and after a time, as if they were the states of a chain.
func twice(pi []float64, moves []renewal.Move, t float64) [][]float64 {
	n := len(pi)
	q := mat.NewDense(n, n, nil)
	for _, m := range moves {
		if rate := t * m.Rate / pi[m.From]; m.From != m.To && pi[m.From] > 0 {
			q.Set(m.From, m.To, q.At(m.From, m.To)+rate)
			q.Set(m.From, m.From, q.At(m.From, m.From)-rate)
		}
	}
	var p mat.Dense
	p.Exp(q)
	joint := square(n)
	for i := range joint {
		for j := range joint {
			joint[i][j] = pi[i] * max(0, p.At(i, j))
		}
	}
	return joint
}

// flows are the moves of a domain, by how often they happen.
func flows(d *environment.Domain) []renewal.Move {
	var all []renewal.Move
	for _, m := range d.Moves {
		all = append(all, renewal.Move{From: m.From, To: m.To, Rate: m.Rate * d.Pi[m.From]})
	}
	return all
}

// eachLater visits the states that the domains may have later, with the weight of a scenario times how likely they are then. Passes are the
// probabilities of the states of each domain now and then.
func eachLater(passes [][][]float64, now []int, weight, least float64, visit func(then []int, weight float64)) {
	then := make([]int, len(passes))
	var next func(d int, weight float64)
	next = func(d int, weight float64) {
		if d == len(passes) {
			visit(then, weight)
			return
		}
		row := passes[d][now[d]]
		for j, p := range row {
			if w := weight * p / process.Sum(row); w > least {
				then[d] = j
				next(d+1, w)
			}
		}
	}
	next(0, weight)
}

func square(n int) [][]float64 {
	all := make([][]float64, n)
	for i := range all {
		all[i] = make([]float64, n)
	}
	return all
}
