package longrun

import (
	"slices"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// A part is a component. A block is a variable of the decision diagram, and represents one part or a group of
// interacting parts. A move is a change of a block's value. A scenario is a condition given which the blocks are
// independent.

// LostToAnnouncedWork returns the share of requests to t that fail only because of announced maintenance. These
// requests would succeed if the parts under such maintenance were in service. The structure must have been built with
// Plan.SameDraws, so that a request draws the same random numbers in both cases.
//
// The calculation reuses the formula for outage frequencies. It treats taking parts out of service as a move, and uses
// the probability of the resulting state as the move's rate. The "frequency" with which these moves make a request fail
// is then the wanted share.
func (l *Solution) LostToAnnouncedWork(t *structure.Target) (share float64) {
	var moves structure.Moves
	w, scenarios := l.Walk(l.SituationOf(t))
	lost := l.ExitRates(w, &moves) // how often the moves turn a function false
	for s := range scenarios {
		moves = l.MovesOf(func(b *structure.Block) []renewal.Move { return l.plannedWorkMoves(b, s) })
		share += s.Weight * lost(t.Right) // Right is true when a request succeeds
	}
	return share
}

// plannedWorkMoves returns moves from the value that block b would have without announced maintenance to its actual
// value. A value is a class of states, and value 0 is fully operational. The rate of each move is the probability of
// that case in scenario s.
func (l *Solution) plannedWorkMoves(b *structure.Block, s *Scenario) []renewal.Move {
	isWork := func(e model.Event) bool { return e.Cause == model.PlannedWork.Cause() }
	var chances value.Sums[renewal.Move]
	if g := b.Group; g != nil && slices.ContainsFunc(g.Events(), isWork) {
		chances = groupWorkChances(g, s.StatesOf(g))
	} else if b.Part != model.None {
		chances = partWorkChances(&l.Sys.Parts[b.Part], b.ValueOf)
	}
	return structure.Rated(chances)
}

// groupWorkChances returns the probability of each change that announced maintenance makes to the value of group g.
// states holds the probability of each state of the group's Markov chain.
func groupWorkChances(g *structure.Group, states []float64) (chances value.Sums[renewal.Move]) {
	for i, p := range states {
		withPartsInService := g.PutBack(g.Chain.State(i))
		valueInService, known := g.ValueIn(withPartsInService)
		if known && valueInService != g.Values[i] {
			chances.Add(renewal.Move{From: valueInService, To: g.Values[i]}, p)
		}
	}
	return chances
}

// partWorkChances returns the probability of each change that announced maintenance makes to the value of a single
// part, whose maintenance is modeled as a failure mode. valueOf holds the value in each state of the part.
func partWorkChances(part *model.Part, valueOf []int) (chances value.Sums[renewal.Move]) {
	for state, p := range renewal.LongRun(&part.Automaton).Pi {
		work := coupled.WorkIn(part, state)
		inAnnouncedWork := work != nil && work.Round.Announced
		if inAnnouncedWork && valueOf[state] != 0 {
			chances.Add(renewal.Move{From: 0, To: valueOf[state]}, p)
		}
	}
	return chances
}
