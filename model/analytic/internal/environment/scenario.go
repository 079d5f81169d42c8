package environment

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"

	"nines/model/internal/effort"
)

// This file lists the recent histories of the failure domains, and calculates the state of each [Cell] after each
// history. Similar histories are merged to keep their number small. The package comment describes the method.
//
// A parameter named "at" is a joint state of the domains: at[d] is the state of domain d. Identical cells have the same
// [Kind], and share one distribution.

// minHistoryProbability limits the work on rare joint states of the domains. If a state is less likely than this, the
// events that led to it are ignored. The limit is at most rareStateFactor times the error that merging two scenarios
// may add, because a likelier state may cause much of the downtime.
const (
	minHistoryProbability = 1e-7
	rareStateFactor       = 1e3
)

// A Detail says how finely the histories of the domains are distinguished. The history matters because it decides
// where the primary of each database is, and so which databases fail over when a zone fails.
type Detail struct {
	eventsWithoutAge int     // the number of older events that a history records only by their order, not their time
	mergeTolerance   float64 // the largest mergeError at which two histories are merged
}

var (
	// Coarse is enough where one cell takes a target down by itself.
	Coarse = Detail{eventsWithoutAge: 0, mergeTolerance: 1e-3}
	// Fine takes up to thirty times the work of Coarse.
	Fine = Detail{eventsWithoutAge: 20, mergeTolerance: 1e-5}
)

// A Scenario is a recent history of the domains, such as "zone a failed a minute ago". Within one scenario, the cells
// are treated as independent.
type Scenario struct {
	Weight  float64     // its probability, or how often per second it occurs
	Domains []int       // the present states of the domains
	Cells   [][]float64 // by kind of cell: the probabilities of the states of its chain
	Error   float64     // a second-order bound on what merging has added to the probability of any event

	values [][]float64 // by kind of cell: the probability of each Cell.Value
}

// Scenarios divides the steady state into scenarios whose weights are probabilities. A scenario records the present
// state of the domains and their latest events, such as failures and repairs. For the last timedEvents events, it also
// records how long ago they happened. Two scenarios are merged if that adds at most tolerance to the error.
func (e *Environment) Scenarios(timedEvents int, tolerance float64) []Scenario {
	if rare := min(minHistoryProbability, rareStateFactor*tolerance); rare != e.rare {
		e.rare = rare
		clear(e.histories)
	}
	allEvents := 0
	if timedEvents > 0 {
		allEvents = timedEvents + e.eventsWithoutAge
	}
	var all []Scenario
	for _, now := range e.domainStates() {
		var some []Scenario
		e.eachHistory(now.states, allEvents, func(p history) {
			s := Scenario{Weight: now.weight * p.weight, Domains: now.states, Cells: p.cells}
			some = e.merge(some, s, tolerance)
		})
		all = append(all, e.overAllStates(some)...)
	}
	return all
}

// AfterMoves returns the scenarios right after each domain move for which wanted returns true. Their weights are
// frequencies per second. As in [Environment.Scenarios], they record the times of the last timedEvents events before
// that move.
func (e *Environment) AfterMoves(timedEvents int, wanted func(domain int, m Move) bool) []Scenario {
	var all []Scenario
	for _, before := range e.domainStates() {
		for d, domain := range e.domains {
			for _, m := range domain.Moves {
				if m.From == before.states[d] && wanted(d, m) {
					all = append(all, e.afterMove(before, d, m, timedEvents)...)
				}
			}
		}
	}
	return all
}

// afterMove returns the scenarios right after the given domain makes the move m from the joint state before. It returns
// none if the chain of some cell lacks the resulting state. timedEvents is the same as for AfterMoves.
func (e *Environment) afterMove(before domainState, domain int, m Move, timedEvents int) []Scenario {
	now := slices.Clone(before.states)
	now[domain] = m.To
	if !e.isCovered(now) {
		return nil
	}
	var merged []Scenario
	rate := before.weight * m.Rate
	for _, p := range e.mergedHistories(before.states, timedEvents+e.eventsWithoutAge) {
		cells := e.afterEvent(p.cells, domain, before.states, now)
		merged = e.merge(merged, Scenario{Weight: rate * p.weight, Domains: now, Cells: cells}, e.mergeTolerance*rate)
	}
	return e.overAllStates(merged)
}

// A history is one way in which the domains reached their present states.
type history struct {
	weight float64     // its probability, given those states
	cells  [][]float64 // by kind of cell: its distribution over the states that match those of the domains
}

// eachHistory calls visit for each history that has the given number of events and leaves the domains in the state at.
// The oldest e.eventsWithoutAge events are averaged over their age, the time since they happened. Each newer event
// gives separate histories for different ages.
//
// If no event is to be followed, or the joint state is very unlikely, eachHistory visits a single history with each
// cell in its steady state. The cells of a history are valid only until visit returns.
func (e *Environment) eachHistory(at []int, events int, visit func(history)) {
	// Work backward: a history is a last event, the age of that event, and a shorter history before it.
	lastEvents, totalRate := e.lastEvents(at)
	if events == 0 || totalRate == 0 || e.probabilityOf(at) < e.rare {
		visit(history{weight: 1, cells: e.steadyDistributions(at)})
		return
	}
	// The age of the last event is exponential with totalRate. ages and weights are a quadrature for that distribution.
	// Transition matrices carry the cells from the event to the present. There is either one for each age (byAge), or
	// one that is averaged over all ages (means).
	ages, weights := ageQuadrature(totalRate, e.firstChange, e.Points)
	var means []blas64.General   // by kind of cell
	var byAge [][]blas64.General // by age, and then by kind of cell
	ignoreAge := events <= e.eventsWithoutAge
	if ignoreAge {
		means = e.meanMatricesIn(at, ages, weights)
	} else {
		byAge = e.matricesIn(at, ages)
	}
	scratch := e.newDistributions(at) // visit must copy what it keeps
	for _, last := range lastEvents {
		for _, older := range e.mergedHistories(last.stateBefore, events-1) {
			if e.ctx.Err() != nil {
				return
			}
			start := e.afterEvent(older.cells, last.domain, last.stateBefore, at)
			// The probability that this event was the last, times that of the history before it.
			prob := last.rate / totalRate * older.weight
			// For an older event, average over the time since it happened.
			if ignoreAge {
				effort.Spend(e.ctx, e.work) // count the step against the work budget
				advance(scratch, start, means)
				visit(history{weight: prob, cells: scratch})
				continue
			}
			// For a recent event, visit one history for each age of the quadrature.
			effort.Spend(e.ctx, e.work*len(ages))
			for k, matrices := range slices.Backward(byAge) {
				advance(scratch, start, matrices)
				visit(history{weight: prob * weights[k], cells: scratch})
			}
		}
	}
}

// probabilityOf returns the steady-state probability of at, a joint state of the domains.
func (e *Environment) probabilityOf(at []int) float64 {
	p := 1.0
	for d, state := range at {
		p *= e.domains[d].Pi[state]
	}
	return p
}

// steadyDistributions returns a copy of the steady-state distribution of each kind of cell, given that the domains are
// in the joint state at.
func (e *Environment) steadyDistributions(at []int) [][]float64 {
	cells := make([][]float64, len(e.kinds))
	for i, c := range e.kinds {
		cells[i] = slices.Clone(c.steady[c.surroundingsIn(at)])
	}
	return cells
}

// newDistributions returns an all-zero distribution for each kind of cell. Each covers only the cell's states that
// match at, a joint state of the domains.
func (e *Environment) newDistributions(at []int) [][]float64 {
	cells := make([][]float64, len(e.kinds))
	for i, c := range e.kinds {
		cells[i] = make([]float64, len(c.statesIn[c.surroundingsIn(at)]))
	}
	return cells
}

// cloneAll returns a copy of distributions that shares no storage with it.
func cloneAll(distributions [][]float64) [][]float64 {
	copies := make([][]float64, len(distributions))
	for i, p := range distributions {
		copies[i] = slices.Clone(p)
	}
	return copies
}

// matricesIn returns the transition matrices by age and then by kind of cell. The domains stay in the joint state at.
// Like meanMatricesIn, it returns nil once the context has ended.
func (e *Environment) matricesIn(at []int, ages []float64) [][]blas64.General {
	byAge := make([][]blas64.General, len(ages))
	for k, age := range ages {
		for _, c := range e.kinds {
			if e.ctx.Err() != nil {
				return nil
			}
			byAge[k] = append(byAge[k], c.transitionMatrix(c.surroundingsIn(at), age))
		}
	}
	return byAge
}

// meanMatricesIn returns the transition matrix of each kind of cell, averaged over the time since the last event. ages
// and weights are the quadrature for that time. at is the joint state of the domains, and is also the key under which
// the result is cached.
func (e *Environment) meanMatricesIn(at []int, ages, weights []float64) []blas64.General {
	key := fmt.Sprint(at)
	if e.meanMatrices[key] == nil {
		means := make([]blas64.General, len(e.kinds))
		for i, c := range e.kinds {
			if e.ctx.Err() != nil {
				return nil
			}
			means[i] = c.meanMatrix(c.surroundingsIn(at), ages, weights)
		}
		e.meanMatrices[key] = means
	}
	return e.meanMatrices[key]
}

// mergedHistories returns the histories that eachHistory visits, with similar histories merged. The result is cached.
//
// It compares the full states of the cells, because Cell.Value hides too much. For example, the value does not show
// which member of a standby is active. Yet that can stay the same for months, and decides what the next failure does.
func (e *Environment) mergedHistories(at []int, events int) []history {
	const maxCellsPerKind = 3 // further identical cells do not add to the distance between histories
	key := fmt.Sprint(at, events)
	if known, isKnown := e.histories[key]; isKnown { // It is empty if the work has run out.
		return known
	}
	var all []history
	e.eachHistory(at, events, func(p history) {
		nearest, least := nearestOf(all, func(other *history) float64 {
			return mergeError(p.weight, other.weight, e.distance(other.cells, p.cells, maxCellsPerKind))
		})
		if least > e.mergeTolerance {
			all = append(all, history{weight: p.weight, cells: cloneAll(p.cells)})
			return
		}
		nearest.weight += p.weight
		mix(nearest.cells, p.cells, p.weight/nearest.weight)
	})
	e.histories[key] = all
	return all
}

// afterEvent returns the state distribution of each kind of cell right after a move of the given domain. cells holds
// the distributions just before the move. before and now are the states of all domains before and after it.
func (e *Environment) afterEvent(cells [][]float64, domain int, before, now []int) [][]float64 {
	d := e.domains[domain]
	// A shock is stored as a domain with a single state. Its only move is a strike, which leads back to that state.
	numStates := len(d.Pi)
	isShock := numStates == 1
	after := make([][]float64, len(cells))
	for i, c := range e.kinds {
		if isShock {
			strikeRate := d.Moves[0].Rate
			after[i] = c.afterStrike(cells[i], c.surroundingsIn(now), domain, strikeRate)
		} else {
			after[i] = c.afterJump(cells[i], c.surroundingsIn(before), c.surroundingsIn(now))
		}
	}
	return after
}

// overAllStates expands the distributions in the Cells of scenarios in place, and returns scenarios. Before, each
// distribution covers only the states that match the present states of the domains, as in a history. Afterward, it
// covers all states of the cell's chain, with 0 for the added states.
func (e *Environment) overAllStates(scenarios []Scenario) []Scenario {
	for _, s := range scenarios {
		for i, c := range e.kinds {
			states := make([]float64, len(c.States))
			for k, state := range c.statesIn[c.surroundingsIn(s.Domains)] {
				states[state] = s.Cells[i][k]
			}
			s.Cells[i] = states
		}
	}
	return scenarios
}

// valuesIn returns, for each kind of cell, the probability of each Cell.Value in s. s.Cells must not have been expanded
// by overAllStates. The result is valid until the next call.
func (e *Environment) valuesIn(s Scenario) [][]float64 {
	for i, c := range e.kinds {
		values := e.valueBuffers[i]
		clear(values)
		for k, state := range c.statesIn[c.surroundingsIn(s.Domains)] {
			values[c.Value[state]] += s.Cells[i][k]
		}
	}
	return e.valueBuffers
}

// merge merges s into the nearest scenario in all, or appends a copy of s if the error of merging would exceed
// tolerance. It returns the updated list. The scenarios must have equal Domains, and must not have been expanded by
// overAllStates.
func (e *Environment) merge(all []Scenario, s Scenario, tolerance float64) []Scenario {
	s.values = e.valuesIn(s)
	const allCells = math.MaxInt // every cell of a kind adds to the distance
	nearest, least := nearestOf(all, func(other *Scenario) float64 {
		return mergeError(other.Weight, s.Weight, e.distance(other.values, s.values, allCells))
	})
	if least > tolerance {
		s.Cells = cloneAll(s.Cells)
		s.values = cloneAll(s.values)
		return append(all, s)
	}
	nearest.Weight += s.Weight
	nearest.Error += least
	mix(nearest.Cells, s.Cells, s.Weight/nearest.Weight)
	mix(nearest.values, s.values, s.Weight/nearest.Weight)
	return all
}

// nearestOf returns the element of all with the least errorOf, and that error. It returns nil and +Inf if all is empty.
func nearestOf[T any](all []T, errorOf func(*T) float64) (nearest *T, least float64) {
	least = math.Inf(1)
	for k := range all {
		if x := errorOf(&all[k]); x < least {
			nearest, least = &all[k], x
		}
	}
	return nearest, least
}

// mergeError bounds the error of replacing two scenarios of weights a and b by their weighted mean. distance is the
// total variation distance between their distributions, summed over all cells.
func mergeError(a, b, distance float64) float64 {
	// The first scenario moves by distance·b/(a+b), and the second by distance·a/(a+b). Every probability is linear in
	// the distribution of each cell, so the first-order changes cancel. The squares of the two moves remain. Weighted
	// by a and b, they add up to distance²·ab/(a+b).
	return a * b / (a + b) * min(1, distance*distance)
}

// mix replaces each distribution to[i] by the mixture (1-share)*to[i] + share*from[i].
func mix(to, from [][]float64, share float64) {
	for i := range to {
		for k := range to[i] {
			to[i][k] += share * (from[i][k] - to[i][k])
		}
	}
}

// distance returns the sum, over all cells, of the total variation distance between the distributions p[i] and q[i] for
// the cell's kind i. At most maxPerKind cells of each kind count.
func (e *Environment) distance(p, q [][]float64, maxPerKind int) (sum float64) {
	for i, n := range e.cellsOfKind {
		// The total variation distance is half the L1 distance.
		sum += float64(min(n, maxPerKind)) * floats.Distance(p[i], q[i], 1) / 2
	}
	return sum
}
