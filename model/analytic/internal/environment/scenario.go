package environment

import (
	"fmt"
	"math"
	"slices"

	"nines/model/internal/effort"
)

// leastRecent is the probability of a state of the domains below which its last events are not told apart.
const leastRecent = 1e-7

// A Detail says how well pasts are told apart. They decide who is active in each cell, and so which cells a failure hits together.
type Detail struct {
	ageless int     // events before those with an age, of which only counts which domain has changed
	alike   float64 // by how much two pasts may differ and still be merged, relative to their weights
}

var (
	Coarse = Detail{0, 1e-3}  // is enough where one cell takes a target down by itself
	Fine   = Detail{20, 1e-5} // takes up to thirty times the work
)

// A Scenario is a part of the long run in which the cells are independent of each other.
type Scenario struct {
	Weight  float64     // its probability, or how often per second it occurs
	Domains []int       // the present states of the domains
	Cells   [][]float64 // by cell: the probabilities of the states of its chain
	Error   float64     // what merging may have added to the weight of any event, but for terms of the third order

	seen [][]float64 // by cell: the probabilities of its values
}

// Scenarios divides the long run by the last events of the domains and their ages, with none by their states alone. Two scenarios are merged if that adds
// no more than tolerance to the error.
func (e *Environment) Scenarios(events int, tolerance float64) []Scenario {
	if events > 0 {
		events += e.ageless
	}
	var all []Scenario
	for _, now := range e.presents() {
		var some []Scenario
		e.eachPast(now.states, events, func(p past) {
			some = e.merge(some, e.scenario(now.weight*p.weight, now.states, p.cells), tolerance)
		})
		all = append(all, some...)
	}
	return all
}

// AfterMoves gives the scenarios right after those moves of domains that count. Their weights are rates.
func (e *Environment) AfterMoves(events int, counts func(domain int, m Move) bool) []Scenario {
	var all []Scenario
	for _, before := range e.presents() {
		for d, domain := range e.domains {
			for _, m := range domain.Moves {
				now := slices.Clone(before.states)
				if now[d] = m.To; m.From != before.states[d] || !counts(d, m) || !e.follows(now) {
					continue
				}
				var some []Scenario
				rate := before.weight * m.Rate
				for _, p := range e.mergedPasts(before.states, events+e.ageless) {
					some = e.merge(some, e.scenario(rate*p.weight, now, e.afterEvent(p.cells, before.states, now)), e.alike*rate)
				}
				all = append(all, some...)
			}
		}
	}
	return all
}

// A past is one way in which the domains came to their present states.
type past struct {
	weight float64     // given these states
	cells  [][]float64 // by cell: the probabilities of its states with the domains as they are
}

// eachPast visits the pasts of some states of the domains, by so many events and the ages of the later ones.
func (e *Environment) eachPast(at []int, events int, visit func(past)) {
	arrivals, total := e.arrivals(at)
	weight := 1.0
	for d, s := range at {
		weight *= e.domains[d].Pi[s]
	}
	if events == 0 || total == 0 || weight < leastRecent {
		visit(past{1, e.eachCell(func(_ int, c *Kind) []float64 { return slices.Clone(c.steady[c.local(at)]) })})
		return
	}
	ages, weights := ages(total, e.soon)
	means := e.means[fmt.Sprint(at)]
	if means == nil {
		for _, c := range e.cells {
			means = append(means, c.meanStay(c.local(at), ages, weights))
		}
		e.means[fmt.Sprint(at)] = means
	}
	for _, a := range arrivals {
		for _, older := range e.mergedPasts(a.before, events-1) {
			if e.ctx.Err() != nil {
				return
			}
			start := e.afterEvent(older.cells, a.before, at)
			if events <= e.ageless {
				effort.Spend(e.ctx, e.work)
				visit(past{a.rate / total * older.weight, e.eachCell(func(i int, _ *Kind) []float64 { return after(start[i], means[i]) })})
				continue
			}
			effort.Spend(e.ctx, e.work*len(ages))
			for k, age := range slices.Backward(ages) {
				visit(past{a.rate / total * older.weight * weights[k], e.eachCell(func(i int, c *Kind) []float64 {
					return after(start[i], c.stay(c.local(at), age))
				})})
			}
		}
	}
}

// mergedPasts gives the pasts of eachPast with those merged that are alike. Which member of a standby is active cannot be seen, lasts
// for months and decides what the next failure does; so pasts must be alike in all states of the cells.
func (e *Environment) mergedPasts(at []int, events int) []past {
	key := fmt.Sprint(at, events)
	if known := e.pasts[key]; known != nil {
		return known
	}
	var all []past
	e.eachPast(at, events, func(p past) {
		least, nearest := math.Inf(1), -1
		for k, other := range all {
			sum := 0.0
			for i, n := range e.counts {
				sum += float64(min(n, 3)) * distance(other.cells[i], p.cells[i])
			}
			if x := mergeError(p.weight, other.weight, sum); x < least {
				least, nearest = x, k
			}
		}
		if least > e.alike {
			all = append(all, p)
			return
		}
		to := &all[nearest]
		to.weight += p.weight
		mix(to.cells, p.cells, p.weight/to.weight)
	})
	e.pasts[key] = all
	return all
}

func (e *Environment) eachCell(of func(i int, c *Kind) []float64) [][]float64 {
	all := make([][]float64, len(e.cells))
	for i, c := range e.cells {
		all[i] = of(i, c)
	}
	return all
}

func (e *Environment) afterEvent(cells [][]float64, before, now []int) [][]float64 {
	return e.eachCell(func(i int, c *Kind) []float64 { return c.afterJump(cells[i], c.local(before), c.local(now)) })
}

// scenario takes the probabilities of the states of the cells as a past has them.
func (e *Environment) scenario(weight float64, domains []int, cells [][]float64) Scenario {
	s := Scenario{Weight: weight, Domains: domains}
	for i, c := range e.cells {
		p, seen := make([]float64, len(c.States)), make([]float64, c.Values)
		for k, state := range c.members[c.local(domains)] {
			p[state] = cells[i][k]
			seen[c.Value[state]] += cells[i][k]
		}
		s.Cells, s.seen = append(s.Cells, p), append(s.seen, seen)
	}
	return s
}

// merge adds s to the nearest of some scenarios with the same states of the domains, or appends it.
func (e *Environment) merge(all []Scenario, s Scenario, tolerance float64) []Scenario {
	least, nearest := math.Inf(1), -1
	for k := range all {
		sum := 0.0
		for i, n := range e.counts {
			sum += float64(n) * distance(all[k].seen[i], s.seen[i])
		}
		if x := mergeError(all[k].Weight, s.Weight, sum); x < least {
			least, nearest = x, k
		}
	}
	if least > tolerance {
		return append(all, s)
	}
	to := &all[nearest]
	to.Weight, to.Error = to.Weight+s.Weight, to.Error+least
	mix(to.Cells, s.Cells, s.Weight/to.Weight)
	mix(to.seen, s.seen, s.Weight/to.Weight)
	return all
}

// mergeError bounds the second-order term that is lost where two scenarios are replaced by their weighted mean. The distance
// is the sum over all cells. A function is linear in each cell, so the mean keeps the first order.
func mergeError(a, b, distance float64) float64 { return a * b / (a + b) * min(1, distance*distance) }

// mix moves distributions a share of the way towards others.
func mix(to, from [][]float64, share float64) {
	for i := range to {
		for k := range to[i] {
			to[i][k] += share * (from[i][k] - to[i][k])
		}
	}
}

// distance is the total variation distance of two distributions.
func distance(p, q []float64) float64 {
	total := 0.0
	for i := range p {
		total += math.Abs(p[i] - q[i])
	}
	return total / 2
}
