package longrun

import (
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model/analytic/internal/environment"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/markov"
)

// Events is the number of the latest events of the shared domains that scenarios distinguish.
const Events = 2

// overDomainEvents is the method for cells that share domains. Cells are independent given the history of the domains, so the scenarios are
// the latest events of the domains and the times since then; see package environment. The figures are estimates. Their error is taken to be
// the difference between following Events and Events-1 events. It costs a pass over the diagram for each of a few hundred scenarios.
func (l *Solution) overDomainEvents(open []*structure.Target) ([]*Situation, error) {
	if !l.HasCells {
		return nil, nil
	}
	if err := l.findSharedDomains(); err != nil {
		return nil, err
	}
	tolerance := 1e-10 // what merging two scenarios may add to a probability
	for _, t := range open {
		if len(l.datedBlocks(t.Up, t.Right)) > 1 { // they would need scenarios of their own
			return nil, fmt.Errorf("%w (scheduled dates are combined with groups that share failure domains)", markov.ErrWork)
		}
		if down := l.Weights.Prob(t.Right).Q; down > 0 {
			tolerance = max(1e-15, min(tolerance, 1e-5*down))
		}
	}
	rough := l.solveByEvents(Events-1, tolerance)
	if l.Request.Rough {
		return []*Situation{rough}, nil
	}
	if l.hasStrongCommonCause(rough, tolerance) {
		l.sharedDomains.detail, l.sharedDomains.environment = environment.Fine, nil
		rough = l.solveByEvents(Events-1, tolerance)
	}
	of := l.solveByEvents(Events, tolerance)
	for i, t := range of.Targets {
		x, before := &of.means[i], &rough.means[i]
		x.olderEventsError = math.Abs(x.Right.Q - before.Right.Q)
		x.error, x.rateError = x.error+x.olderEventsError, x.rateError+2*math.Abs(x.Outages-before.Outages)
		if x.olderEventsError > 0 { // changes of the frequency may cancel by chance
			x.rateError += x.Outages * x.olderEventsError / max(x.Right.Q, x.olderEventsError) / 4
		}
		for _, b := range l.Support(t.Up, t.Right) {
			if b.IsCell() {
				kind := &l.sharedDomains.kinds[b.Group.Kind]
				x.error, x.rateError = x.error+kind.droppedProbability, x.rateError+kind.droppedRate
			}
		}
	}
	return []*Situation{of}, nil
}

// RoughWillDo reports whether following only the latest event of the shared domains (Request.Rough) gives the unavailability of t
// accurately enough to compare changes to the system.
func (l *Solution) RoughWillDo(t *structure.Target) bool {
	return l.sharedDomains != nil && l.Situations[0].means[slices.Index(l.Targets, t)].olderEventsError < minRelativeError/4*t.Down
}

// hasStrongCommonCause reports whether a target owes more than 2 % of its unavailability to cells that one event of a domain hits together.
func (l *Solution) hasStrongCommonCause(rough *Situation, tolerance float64) bool {
	rights := lists.Map(rough.Targets, func(t *structure.Target) bdd.Ref { return t.Right })
	apart, _ := l.ByEvents(0, tolerance)
	return !slices.EqualFunc(rough.means, l.Unless(apart, rights...), func(x scenarioMeans, down float64) bool { return x.Right.Q <= 1.02*down })
}

// solveByEvents computes the figures of all targets from the scenarios that ByEvents returns for events and tolerance.
//
// An outage begins by a move of one block, or by the failure of a domain, which all its cells notice at once. The frequency of the latter
// is that of being down right after such a failure, less that of being down right before it. See nonCoherentMoves for the exceptions.
func (l *Solution) solveByEvents(events int, tolerance float64) *Situation {
	of, merged := l.ByEvents(events, tolerance)
	counted := slices.ContainsFunc(of.Targets, func(t *structure.Target) bool { return t.Counted })
	unlikely := 1.0 // the weight of the scenarios that are left out
	l.averageOverScenarios(of, func(w *bdd.Weights) func(*Scenario) {
		var failures, repairs structure.Moves
		downByRepair, upByFailure, reversals := l.ExitRates(w, &repairs), l.ExitRates(w, &failures), l.nonCoherentMoves()
		return func(s *Scenario) {
			if unlikely -= s.Weight; !counted {
				return
			}
			failures, repairs = reversals(s)
			failing := s.Weight * l.domainFailureRate(s.Domains)
			for i, t := range of.Targets {
				if x := &of.means[i]; t.Counted {
					x.Outages += s.Weight*downByRepair(t.Up) - failing*w.Prob(t.Up).Q
					x.Complete += s.Weight*downByRepair(t.Serving) - failing*w.Prob(t.Serving).Q
					x.rateError += s.Weight * max(downByRepair(t.Up)+upByFailure(t.Up), downByRepair(t.Serving)+upByFailure(t.Serving))
				}
			}
		}
	})
	var functions []bdd.Ref
	for i, t := range of.Targets {
		of.means[i].error, functions = merged+max(0, unlikely), append(functions, t.Up, t.Serving)
	}
	if counted {
		after, _ := l.situationFromHistories(fmt.Sprint("after failures ", events), func(e *environment.Environment) []environment.Scenario {
			return e.AfterMoves(events, l.isDomainFailure)
		})
		down := l.Unless(after, functions...)
		for i := range of.means {
			of.means[i].Outages += down[2*i]
			of.means[i].Complete += down[2*i+1]
		}
	}
	return of
}

// nonCoherentMoves returns a function that gives two sets of moves for a scenario: failures, the moves caused by domain failures, reversed;
// and repairs, the moves caused by all other transitions of domains.
//
// A reversal is that a target comes up when a domain fails, or goes down when one is repaired: a hung member of a pool does no harm while
// its zone is known to be down. Reversals are counted as if one block changed at a time, and all of them are part of the error.
func (l *Solution) nonCoherentMoves() func(s *Scenario) (failures, repairs structure.Moves) {
	causedBy := func(c cellKind, failure bool) func([]float64) renewal.Process {
		return c.cells[0].Processes(func(i, j int) bool {
			for k, from := range c.States[i] {
				if to := c.States[j][k]; to != from {
					return l.isDomainFailure(c.Around[k], environment.Move{From: from, To: to}) == failure
				}
			}
			return failure && c.Shock(i, j) >= 0
		})
	}
	var byFailures, byRepairs []func([]float64) renewal.Process // by kind
	for _, kind := range l.sharedDomains.kinds {
		byFailures, byRepairs = append(byFailures, causedBy(kind, true)), append(byRepairs, causedBy(kind, false))
	}
	return func(s *Scenario) (failures, repairs structure.Moves) {
		failures, repairs = make(structure.Moves, l.M.Vars()), make(structure.Moves, l.M.Vars())
		for k, kind := range l.sharedDomains.kinds {
			states := s.StatesOf(kind.cells[0])
			back, forth := structure.Reversed(byFailures[k](states).Moves), byRepairs[k](states).Moves
			for _, g := range kind.cells {
				failures[g.Block.First], repairs[g.Block.First] = back, forth
			}
		}
		for b, k := range l.sharedDomains.domainBlocks {
			for _, m := range l.sharedDomains.domains[k].Moves {
				switch from, to := b.ValueOf[m.From], b.ValueOf[m.To]; {
				case m.From != s.Domains[k] || from == to:
				case l.isDomainFailure(k, m):
					failures[b.First] = append(failures[b.First], renewal.Move{From: to, To: from, Rate: m.Rate})
				default:
					repairs[b.First] = append(repairs[b.First], renewal.Move{From: from, To: to, Rate: m.Rate})
				}
			}
		}
		return failures, repairs
	}
}

// domainFailureRate returns the rate at which any of the shared domains fails, given their states.
func (l *Solution) domainFailureRate(states []int) (rate float64) {
	for k, domain := range l.sharedDomains.domains {
		failures := lists.Filter(domain.Moves, func(m environment.Move) bool { return m.From == states[k] && l.isDomainFailure(k, m) })
		rate += lists.Sum(failures, func(m environment.Move) float64 { return m.Rate })
	}
	return rate
}

// isDomainFailure reports whether m takes the shared domain with the given index from a state that answers to a state that does not.
// So does every strike of a shock.
func (l *Solution) isDomainFailure(domain int, m environment.Move) bool {
	if domain >= len(l.Domains) {
		return true
	}
	states := l.Sys.Parts[l.Domains[domain]].Automaton.States
	return states[m.From].Condition.Answers() && !states[m.To].Condition.Answers()
}
