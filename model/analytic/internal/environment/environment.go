// Package environment evaluates cells that share nothing but the domains around them.
//
// Databases in the same zones are not independent: when a zone fails, all that were active there take over at the same
// time. Given the history of the zones they are independent, so they are components in a common random environment (Çinlar and
// Özekici, Reliability of complex devices in random environments, Probability in the Engineering and Informational
// Sciences 1, 1987).
//
// Let s be the states of all domains and π(s) their probability. Looking back from s, the last event c has the rate ν(c), and Λ is
// the sum of these rates. Any function f of the cells has the mean
//
//	Σ π(s) Σ ν(c) ∫ exp(-Λa) f(cells at the age a after c) da
//
// where the state of the cells before c is a mixture of the same form, over the event before. Each term is a Scenario, in
// which the cells are taken to be independent. What is linear in one cell is exact; what two cells have in common
// from before the events that are told apart is kept only by which domains have changed, without when. So the difference between one
// and two events estimates the error.
package environment

import (
	"context"
	"slices"

	"gonum.org/v1/gonum/blas/blas64"

	"nines/model/markov"
)

// A Domain is a Markov process that nothing else has an effect on.
type Domain struct {
	Pi    []float64 // long-run probabilities of its states
	Moves []Move
}

// A Move leads from one state of a domain to another, at a rate per second.
type Move struct {
	From, To int
	Rate     float64
}

// A Cell is a group of parts that interact.
type Cell struct {
	Chain  *markov.Chain // of one cell together with the domains around it
	Steady []float64     // its long-run probabilities
	Around []int         // the domains
	States [][]int       // by state of the chain: the states of these domains
	Value  []int         // by state of the chain: what is seen of the cell, below Values
	Values int
}

// An Environment is a set of domains with the cells in them. It is for one goroutine.
type Environment struct {
	Detail
	work    int // steps that it takes to follow all cells for one time
	domains []Domain
	cells   []*Kind
	counts  []int   // of the cells of each kind
	soon    float64 // s: until the first of all cells has changed its state
	pasts   map[string][]past
	means   map[string][]blas64.General // by states of the domains and cell: the transition matrix of a stay of any length
	ctx     context.Context
}

// New prepares to list scenarios for so many cells of each kind. The lists are cut short where ctx ends.
func New(ctx context.Context, domains []Domain, kinds []*Kind, counts []int, detail Detail) *Environment {
	e := &Environment{Detail: detail, domains: domains, cells: kinds, counts: counts, pasts: map[string][]past{}, means: map[string][]blas64.General{}, ctx: ctx}
	fastest, count := 0.0, 0
	for i, c := range kinds {
		fastest, count, e.work = max(fastest, c.fastest), count+counts[i], e.work+len(c.members[0])*len(c.members[0])/2
	}
	if e.work < littleWork {
		e.Detail = Fine
	}
	e.soon = 2 / (fastest * float64(count))
	return e
}

// littleWork is that of cells which are always worked out finely.
const littleWork = 1500

// leastPresent is the probability below which a state of the domains is left out.
const leastPresent = 1e-13

// A present is a state of all domains.
type present struct {
	weight float64
	states []int
}

// presents lists the states of the domains that are likely enough, and for which every cell has states.
func (e *Environment) presents() []present {
	all := []present{{1, nil}}
	for _, d := range e.domains {
		var next []present
		for _, p := range all {
			for s, pi := range d.Pi {
				if w := p.weight * pi; w > leastPresent {
					next = append(next, present{w, append(slices.Clone(p.states), s)})
				}
			}
		}
		all = next
	}
	return slices.DeleteFunc(all, func(p present) bool { return !e.follows(p.states) })
}

// follows says whether every cell has states for these states of the domains. A large cell has none for many domains down at once.
func (e *Environment) follows(domains []int) bool {
	return !slices.ContainsFunc(e.cells, func(c *Kind) bool { return len(c.members[c.local(domains)]) == 0 })
}

// An arrival is an event by which the domains came to their present states.
type arrival struct {
	before []int   // states of the domains
	rate   float64 // of the process that runs backwards in time, per second
}

// arrivals lists the events that lead to some states of the domains, with the sum of their rates.
func (e *Environment) arrivals(at []int) (all []arrival, total float64) {
	for d, domain := range e.domains {
		for _, m := range domain.Moves {
			if m.To != at[d] {
				continue
			}
			before := slices.Clone(at)
			before[d] = m.From
			if rate := domain.Pi[m.From] * m.Rate / domain.Pi[at[d]]; rate > 0 && e.follows(before) {
				all, total = append(all, arrival{before, rate}), total+rate
			}
		}
	}
	return all, total
}
