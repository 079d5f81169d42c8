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
// where the state of the cells before c is a mixture of the same form over the previous event. Each term is a Scenario,
// in which the cells are treated as independent. Anything that is linear in one cell is exact. The correlation that two
// cells inherit from older events is kept only by which domains changed, not when. So the difference between following
// one and two events estimates the error.
package environment

import (
	"context"
	"slices"

	"gonum.org/v1/gonum/blas/blas64"

	"nines/model/markov"
)

// A Domain is a Markov process that nothing else affects. A shock counts as one with a single state, and a move from there to there.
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
	Around []int         // the indexes of those domains
	States [][]int       // by state of the chain: the state of each of those domains
	Value  []int         // by state of the chain: the value that the rest of the system sees, less than Values
	Values int
	Struck [][]int // by state of the chain and domain: the number of parts that it has taken down, if it is a shock; nil: there is none
}

// Shock returns the domain that is a shock and causes a transition of the chain, or -1.
func (c *Cell) Shock(from, to int) int {
	if c.Struck != nil {
		for d, n := range c.Struck[to] {
			if n > c.Struck[from][d] {
				return d
			}
		}
	}
	return -1
}

// An Environment is a set of domains with the cells in them. It is not safe for concurrent use.
type Environment struct {
	Detail
	work         int // the effort of advancing all kinds of cells once
	domains      []Domain
	cells        []*Kind
	cellsOfKind  []int   // the number of cells of each kind
	firstChange  float64 // s; roughly the time until the first of all cells changes its state
	histories    map[string][]history
	meanMatrices map[string][]blas64.General // by states of the domains and kind: the transition matrix averaged over the age
	ctx          context.Context
}

// New returns an Environment with counts[i] cells of kinds[i] in domains. It uses Fine instead of detail if that costs little. Once ctx
// ends, the lists of scenarios are incomplete.
func New(ctx context.Context, domains []Domain, kinds []*Kind, counts []int, detail Detail) *Environment {
	e := &Environment{Detail: detail, domains: domains, cells: kinds, cellsOfKind: counts, histories: map[string][]history{}, meanMatrices: map[string][]blas64.General{}, ctx: ctx}
	fastest, count := 0.0, 0
	for i, c := range kinds {
		fastest, count, e.work = max(fastest, c.maxRate), count+counts[i], e.work+len(c.statesIn[0])*len(c.statesIn[0])/2
	}
	if e.work < negligibleWork {
		e.Detail = Fine
	}
	e.firstChange = 2 / (fastest * float64(count))
	return e
}

// negligibleWork is the work below which the Fine detail is always used.
const negligibleWork = 1500

// minStateProbability is the probability below which a joint state of the domains is left out.
const minStateProbability = 1e-13

// A domainState is a joint state of all domains, with its probability.
type domainState struct {
	weight float64
	states []int
}

// domainStates lists the joint states of the domains that are likely enough and covered by all cells.
func (e *Environment) domainStates() []domainState {
	all := []domainState{{1, nil}}
	for _, d := range e.domains {
		var next []domainState
		for _, p := range all {
			for s, pi := range d.Pi {
				if w := p.weight * pi; w > minStateProbability {
					next = append(next, domainState{w, append(slices.Clone(p.states), s)})
				}
			}
		}
		all = next
	}
	return slices.DeleteFunc(all, func(p domainState) bool { return !e.isCovered(p.states) })
}

// isCovered reports whether the chain of every cell has states for domains, a joint state of the domains. A truncated chain has none when
// many domains are down at once.
func (e *Environment) isCovered(domains []int) bool {
	return !slices.ContainsFunc(e.cells, func(c *Kind) bool { return len(c.statesIn[c.surroundingsIn(domains)]) == 0 })
}

// A lastEvent is an event by which the domains came to their present states.
type lastEvent struct {
	domain      int
	stateBefore []int   // states of the domains
	rate        float64 // in the time-reversed process, per second
}

// lastEvents lists the events that can lead to the joint state at of the domains, and returns the sum of their time-reversed rates.
func (e *Environment) lastEvents(at []int) (all []lastEvent, total float64) {
	for d, domain := range e.domains {
		for _, m := range domain.Moves {
			if m.To != at[d] {
				continue
			}
			before := slices.Clone(at)
			before[d] = m.From
			if rate := domain.Pi[m.From] * m.Rate / domain.Pi[at[d]]; rate > 0 && e.isCovered(before) {
				all, total = append(all, lastEvent{d, before, rate}), total+rate
			}
		}
	}
	return all, total
}
