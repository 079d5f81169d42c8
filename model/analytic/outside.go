package analytic

import (
	"fmt"
	"slices"

	"gonum.org/v1/gonum/mat"

	"nines/model"
	"nines/model/analytic/internal/environment"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/markov"
)

// What a subsystem is from outside its two-time function tells: C(t) = P(down now and down after t), in the long run. As
// outages are short beside the time between them, a target that is down at both times has hardly ever been up in between, so that
//
//	-C'(t)	is how often per second an outage becomes t old, and
//	C(t)	the share of the time in which an outage is older than t.

// leastPair is the probability of the domains now and then below which nothing is followed.
const leastPair = 1e-10

// downTwice gives the probability that f does not hold now, nor after each of some times.
func (e *evaluation) downTwice(f bdd.Ref, times []float64) ([]float64, error) {
	blocks := e.support(f)
	within := map[int][]around{}        // by kind of dependence group: what is seen now and then, by the domains around it
	apart := map[*block][][][]float64{} // of blocks that share none, by time
	for _, b := range blocks {
		m := b.dependence
		switch {
		case m != nil && m.around != nil:
			if within[m.kind] == nil {
				found, err := m.seenTwice(e, times)
				if err != nil {
					return nil, err
				}
				within[m.kind] = found
			}
		case m != nil:
			found, err := m.seenTwice(e, times)
			if err != nil {
				return nil, err
			}
			for k := range times {
				apart[b] = append(apart[b], found[k][pair{}])
			}
		case !slices.Contains(e.domains, b.part):
			for _, t := range times {
				apart[b] = append(apart[b], e.blockTwice(b, t))
			}
		}
	}
	down := make([]float64, len(times))
	for k, t := range times {
		left := mostPairs
		joint := map[*block][][]float64{}
		for b, by := range apart {
			joint[b] = by[k]
		}
		if e.environment == nil {
			down[k] = e.lost(f.Not(), f, joint, nil, &left)
			continue
		}
		domains := e.environment.domains
		passes := make([][][]float64, len(domains))
		for d := range domains {
			passes[d] = twice(domains[d].Pi, flows(&domains[d]), t)
		}
		e.eachPair(passes, func(now, then []int, weight float64) {
			for _, b := range blocks {
				if d := slices.Index(e.domains, b.part); d >= 0 {
					joint[b] = square(len(b.Pi))
					joint[b][b.states[now[d]]][b.states[then[d]]] = 1
				} else if m := b.dependence; m != nil && m.around != nil {
					var x, y []int
					for _, d := range m.around {
						x, y = append(x, now[d]), append(y, then[d])
					}
					joint[b] = within[m.kind][k][pair{fmt.Sprint(x), fmt.Sprint(y)}]
				}
			}
			down[k] += weight * e.lost(f.Not(), f, joint, nil, &left)
		})
		if left <= 0 {
			return nil, fmt.Errorf("%w: %d pairs of functions", markov.ErrWork, mostPairs)
		}
	}
	return down, e.ctx.Err()
}

// A pair is of the states of domains now and then.
type pair struct{ now, then string }

// An around has the probabilities of the values now and then, given the domains around a group then and now.
type around map[pair][][]float64

// seenTwice follows a group from each value in the long run for some times.
func (m *dependenceGroup) seenTwice(e *evaluation, times []float64) ([]around, error) {
	all := make([]around, len(times))
	for k := range all {
		all[k] = around{}
	}
	at := make([]string, len(m.steady))
	type start struct {
		domains string
		value   int
	}
	starts, order := map[start][]float64{}, []start(nil)
	for i, p := range m.steady {
		if m.around != nil {
			at[i] = fmt.Sprint(m.domainStates[i])
		}
		s := start{at[i], m.values[i]}
		if starts[s] == nil {
			starts[s], order = make([]float64, len(m.steady)), append(order, s)
		}
		starts[s][i] = p
	}
	n := len(m.visible)
	for _, s := range order {
		p := starts[s]
		total := process.Sum(p)
		if total < leastPair {
			continue
		}
		p = process.Scaled(p, 1/total)
		k := 0
		_, err := m.chain.Chain.Transient(p, times, markov.Options{Context: e.ctx}, func(now markov.Moment) {
			for i, x := range now.Prob {
				if x == 0 {
					continue
				}
				key := pair{s.domains, at[i]}
				if all[k][key] == nil {
					all[k][key] = square(n)
				}
				all[k][key][s.value][m.values[i]] += x * total
			}
			k++
		})
		if err != nil {
			return nil, err
		}
	}
	for _, by := range all {
		for _, seen := range by {
			total := 0.0
			for _, row := range seen {
				total += process.Sum(row)
			}
			for _, row := range seen {
				for j := range row {
					row[j] /= total
				}
			}
		}
	}
	return all, nil
}

// blockTwice gives the probabilities of the values of a block now and after a time. Of a part that has failed it matters in which way.
func (e *evaluation) blockTwice(b *block, t float64) [][]float64 {
	if b.part == model.None || b.states == nil {
		return twice(b.Process.Pi, b.Process.Moves, t)
	}
	long := renewal.LongRun(&e.sys.Parts[b.part].Automaton)
	joint := square(len(b.Pi))
	for i, row := range twice(long.Pi, long.Moves, t) {
		for j, p := range row {
			joint[b.states[i]][b.states[j]] += p
		}
	}
	return joint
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

// eachPair visits the states of all domains now and then that are likely enough.
func (e *evaluation) eachPair(passes [][][]float64, visit func(now, then []int, weight float64)) {
	now, then := make([]int, len(passes)), make([]int, len(passes))
	var next func(d int, weight float64)
	next = func(d int, weight float64) {
		if d == len(passes) {
			visit(now, then, weight)
			return
		}
		for i, row := range passes[d] {
			for j, p := range row {
				if w := weight * p; w > leastPair {
					now[d], then[d] = i, j
					next(d+1, w)
				}
			}
		}
	}
	next(0, 1)
}

func square(n int) [][]float64 {
	all := make([][]float64, n)
	for i := range all {
		all[i] = make([]float64, n)
	}
	return all
}
