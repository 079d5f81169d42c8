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
	var chances value.Sums[renewal.Move]
	isWork := func(e model.Event) bool { return e.Cause == model.PlannedWork.Cause() }
	if g := b.Group; g != nil && slices.ContainsFunc(g.Events(), isWork) {
		for i, p := range s.StatesOf(g) {
			// Chain.State(i) is the i-th state of the group's Markov chain, and Values[i] is the block's value in it.
			// PutBack returns the state with the maintained parts back in service.
			inService, known := g.ValueIn(g.PutBack(g.Chain.State(i)))
			if known && inService != g.Values[i] {
				chances.Add(renewal.Move{From: inService, To: g.Values[i]}, p)
			}
		}
	} else if b.Part != model.None { // a single part, whose maintenance is modeled as a failure mode
		part := &l.Sys.Parts[b.Part]
		for i, p := range renewal.LongRun(&part.Automaton).Pi {
			// The part is out for announced maintenance in state i, and that is visible from outside.
			if work := coupled.WorkIn(part, i); work != nil && work.Round.Announced && b.ValueOf[i] != 0 {
				chances.Add(renewal.Move{To: b.ValueOf[i]}, p)
			}
		}
	}
	return structure.Rated(chances)
}
