package longrun

import (
	"slices"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// LostToAnnouncedWork returns the share of requests to t that fail only because of announced maintenance. These
// requests would succeed if the parts under such maintenance were in service. The structure must have been built with
// Plan.SameDraws, so that a request draws the same random numbers in both cases.
//
// The calculation borrows the formula for outage frequencies. It pretends that maintenance is a transition from "in
// service" to the actual state, with the probability of that state as its rate. The "frequency" with which these
// transitions make a request fail is then the wanted share.
func (l *Solution) LostToAnnouncedWork(t *structure.Target) (share float64) {
	var moves structure.Moves
	w, scenarios := l.Walk(l.SituationOf(t))
	frequencyOfFailing := l.ExitRates(w, &moves) // reads moves, which the loop sets for each scenario
	for s := range scenarios {
		moves = l.MovesOf(func(b *structure.Block) []renewal.Move { return l.plannedWorkMoves(b, s) })
		share += s.Weight * frequencyOfFailing(t.Right) // Right is true when a request succeeds
	}
	return share
}

// plannedWorkMoves returns the effect of announced maintenance on block b, as moves. Each move leads from the value
// that b would have without maintenance to its actual value. Its rate is the probability of that case in scenario s.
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
	const fullyOperational = 0 // the value of a part without failures or maintenance
	for state, p := range renewal.LongRun(&part.Automaton).Pi {
		work := coupled.WorkIn(part, state)
		inAnnouncedWork := work != nil && work.Round.Announced
		if inAnnouncedWork && valueOf[state] != fullyOperational {
			chances.Add(renewal.Move{From: fullyOperational, To: valueOf[state]}, p)
		}
	}
	return chances
}
