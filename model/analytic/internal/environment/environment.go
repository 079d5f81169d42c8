// Package environment evaluates submodels (cells) that share nothing but the failure domains around them.
//
// Two databases in the same zones are not independent. If a zone fails while it holds both primaries, both databases
// fail over at the same time. But they are independent given the history of the zones, so they are components in a
// common random environment (Çinlar and Özekici, Reliability of complex devices in random environments, Probability in
// the Engineering and Informational Sciences 1, 1987).
//
// The method looks back from the present. Let s be the present joint state of all domains, and π(s) its probability.
// An event is a transition of one domain, such as the failure of a zone. In reversed time, the event c that leads to s
// has the rate ν(c), and Λ is the sum of these rates. So ν(c) exp(-Λa) is the probability density that the last event
// was c and happened a seconds ago. Averaging over s, c and a gives the mean of any function f of the cells:
//
//	Σ π(s) Σ ν(c) ∫ exp(-Λa) f(cells a seconds after c) da
//
// The state of the cells after c depends on their state before c. That follows in the same way from the event before
// c, and so on. A Scenario is one such history, for example "zone a failed a minute ago". Within a scenario, the cells
// are treated as independent. That is exact if f is linear in one cell.
//
// A scenario records the times of only the latest events. For older events, it records only which domains changed.
// To estimate the resulting error, the results are calculated with the time of one event and with the times of two.
//
// Package longrun describes each Domain and Cell, prepares each distinct cell with NewKind, builds an Environment, and
// averages the target's measures over Environment.Scenarios.
package environment

import (
	"context"
	"slices"

	"gonum.org/v1/gonum/blas/blas64"

	"nines/model/markov"
)

// A Domain is a Markov process that nothing else affects. A shock counts as a domain with a single state, and with one
// move from that state to itself.
type Domain struct {
	Pi    []float64 // steady-state probabilities of its states
	Moves []Move
}

// A Move is a transition between two states of a domain, at a rate per second.
type Move struct {
	From, To int
	Rate     float64
}

// A Cell is a submodel of interacting parts, such as a database with its standby. It is solved together with the
// failure domains that its parts are in.
type Cell struct {
	Chain  *markov.Chain // the joint chain of the parts and those domains
	Steady []float64     // by state of the chain: its steady-state probability
	Around []int         // the indexes of those domains
	States [][]int       // by state of the chain: the state of each of those domains

	// The rest of the system does not see the state of the chain, but only a value such as "the database is up".
	// These values are numbered from 0, which is the initial value.
	Value  []int // by state of the chain: the number of its value
	Values int   // how many different values there are

	// Struck[i][d] is the number of parts that the shock with domain index d has taken down in state i of the chain.
	// Struck is nil if the environment has no shocks.
	Struck [][]int
}

// noShock is the result of Cell.Shock for a transition that no shock causes.
const noShock = -1

// Shock returns the domain index of the shock that causes the transition between two states, or -1 if no shock does.
// A shock causes a transition if the number of parts that it has taken down rises. If there are several such shocks,
// Shock returns the first.
func (c *Cell) Shock(from, to int) int {
	if c.Struck != nil {
		for d, struckAfter := range c.Struck[to] {
			if struckAfter > c.Struck[from][d] {
				return d
			}
		}
	}
	return noShock
}

// An Environment is a set of domains with the cells in them. It is not safe for concurrent use.
type Environment struct {
	Detail               // how finely the histories of the domains are distinguished
	Points       int     // the points on each panel of the quadrature over ages; may be changed before the first use
	work         int     // the effort of advancing all kinds of cells once
	rare         float64 // the probability of a joint state below which its history is ignored
	domains      []Domain
	kinds        []*Kind                     // one Kind for each set of identical cells
	cellsOfKind  []int                       // the number of cells of each kind
	firstChange  float64                     // roughly the time until any cell first changes its state, in seconds
	histories    map[string][]history        // the cached results of mergedHistories
	meanMatrices map[string][]blas64.General // the cached results of meanMatricesIn
	valueBuffers [][]float64                 // the storage for the result of valuesIn
	ctx          context.Context
}

// New returns an Environment, which lists the scenarios of cells in shared failure domains. It has counts[i] identical
// cells of the kind kinds[i].
//
// detail says how finely the histories of the domains are distinguished. New uses the finest setting, Fine, instead if
// that costs little. Once ctx ends, the lists of scenarios are incomplete.
func New(ctx context.Context, domains []Domain, kinds []*Kind, counts []int, detail Detail) *Environment {
	e := &Environment{
		Detail:       detail,
		Points:       UsualPoints,
		rare:         minHistoryProbability,
		domains:      domains,
		kinds:        kinds,
		cellsOfKind:  counts,
		histories:    map[string][]history{},
		meanMatrices: map[string][]blas64.General{},
		ctx:          ctx,
	}
	fastestRate := 0.0 // the highest rate at which any one cell changes its state
	numCells := 0
	for i, kind := range kinds {
		fastestRate = max(fastestRate, kind.maxRate)
		numCells += counts[i]
		e.valueBuffers = append(e.valueBuffers, make([]float64, kind.Values))
		// Advancing a cell in time multiplies a vector by a square matrix. The matrix has a row for each state that
		// the cell can have while its domains stay as they are. Take the size from the first joint state of the
		// domains.
		rows := len(kind.statesIn[0])
		e.work += rows * rows / 2
	}
	if e.work < negligibleWork {
		e.Detail = Fine
	}
	// All cells together change at a rate of at most fastestRate*numCells. Take twice the mean time at that rate.
	e.firstChange = 2 / (fastestRate * float64(numCells))
	return e
}

// negligibleWork is the value of Environment.work below which the Fine detail is always used.
const negligibleWork = 1500

// minStateProbability is the probability below which a joint state of the domains is left out.
const minStateProbability = 1e-13

// A domainState is a joint state of all domains, with its probability.
type domainState struct {
	weight float64
	states []int
}

// domainStates lists the joint states of the domains that are more likely than minStateProbability and that the chains
// of all cells cover.
func (e *Environment) domainStates() []domainState {
	// Add one domain at a time, and drop a combination as soon as it is too unlikely.
	all := []domainState{{weight: 1}}
	for _, d := range e.domains {
		var next []domainState
		for _, p := range all {
			for s, pi := range d.Pi {
				if w := p.weight * pi; w > minStateProbability {
					next = append(next, domainState{weight: w, states: append(slices.Clone(p.states), s)})
				}
			}
		}
		all = next
	}
	return slices.DeleteFunc(all, func(p domainState) bool { return !e.isCovered(p.states) })
}

// isCovered reports whether the chain of every cell includes the joint state at, where at[d] is the state of domain d.
// That can be false because a truncated chain has no states in which many domains are down at once.
func (e *Environment) isCovered(at []int) bool {
	for _, kind := range e.kinds {
		matchingStates := kind.statesIn[kind.surroundingsIn(at)] // the states of the chain that agree with at
		if len(matchingStates) == 0 {
			return false
		}
	}
	return true
}

// A lastEvent is a move of one domain by which the domains can reach their present joint state.
type lastEvent struct {
	domain      int
	stateBefore []int   // the states of all domains before the move
	rate        float64 // in the time-reversed process, per second
}

// lastEvents lists the events by which the domains can reach a joint state. at holds the state of each domain. total is
// the sum of the events' time-reversed rates. An event is left out if it has the rate 0, or starts from a state that
// isCovered rejects.
func (e *Environment) lastEvents(at []int) (all []lastEvent, total float64) {
	for d, domain := range e.domains {
		for _, m := range domain.Moves {
			if m.To != at[d] {
				continue
			}
			before := slices.Clone(at)
			before[d] = m.From
			// The time-reversed rate is the frequency of the move, divided by the probability of the state that it
			// leads to.
			if rate := domain.Pi[m.From] * m.Rate / domain.Pi[at[d]]; rate > 0 && e.isCovered(before) {
				all = append(all, lastEvent{domain: d, stateBefore: before, rate: rate})
				total += rate
			}
		}
	}
	return all, total
}
