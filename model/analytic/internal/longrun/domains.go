package longrun

import (
	"fmt"
	"math"
	"slices"

	"nines/model/analytic/internal/environment"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/markov"
)

// This file solves systems in which several groups of components share failure domains, such as two database clusters
// in the same three zones. Each such group is a submodel, called a cell. The cells are independent once the history of
// the domains is known, so the results are averaged over the possible recent histories.

// Events is how many of the latest events (failures and repairs) of the shared domains the scenarios distinguish.
const Events = 2

// The merge tolerance is the error that merging two scenarios may add to a probability. It is relativeMergeTolerance
// times the smallest unavailability of any target, clamped between minMergeTolerance and maxMergeTolerance.
const (
	minMergeTolerance      = 1e-15
	maxMergeTolerance      = 1e-10
	relativeMergeTolerance = 1e-5
)

// strongCommonCause is the threshold for finer scenarios. They are needed if the history of the domains raises a
// target's unavailability by more than this factor.
const strongCommonCause = 1.02

// overDomainEvents solves all targets if the structure has cells, and otherwise returns nil. The argument open lists
// the targets that are not solved yet. It is an error if the cells are too large, or if an open target depends on
// several groups with a maintenance calendar.
//
// Each Scenario consists of the latest events of the domains and the times since then; see package environment. The
// method costs one pass over the decision diagram for each of a few hundred scenarios.
//
// The results are estimates, because older events are ignored. To estimate the error, the targets are also solved with
// one event less.
func (l *Solution) overDomainEvents(open []*structure.Target) ([]*Situation, error) {
	if !l.HasCells {
		return nil, nil
	}
	if err := l.findSharedDomains(); err != nil {
		return nil, err
	}
	tolerance := maxMergeTolerance
	for _, t := range open {
		if len(l.datedBlocks(t.Up, t.Right)) > 1 { // they would need scenarios of their own
			return nil, fmt.Errorf("%w (scheduled dates are combined with groups that share failure domains)",
				markov.ErrWork)
		}
		// Q is the probability that a request fails. Rarer failures need a tighter tolerance.
		if down := l.Weights.Prob(t.Right).Q; down > 0 {
			tolerance = max(minMergeTolerance, min(tolerance, relativeMergeTolerance*down))
		}
	}
	rough := l.solveByEvents(Events-1, tolerance)
	if l.Request.Rough { // the caller wants a fast result without an error estimate
		return []*Situation{rough}, nil
	}
	// A strong common cause needs finer scenarios. Discard the environment, so that it is built again.
	if l.hasStrongCommonCause(rough, tolerance) {
		l.sharedDomains.detail = environment.Fine
		l.sharedDomains.environment = nil
		rough = l.solveByEvents(Events-1, tolerance)
	}
	situation := l.solveByEvents(Events, tolerance)
	for i, t := range situation.Targets {
		situation.means[i].addOlderEventsError(&rough.means[i])
		l.addDroppedStatesError(&situation.means[i], t)
	}
	return []*Situation{situation}, nil
}

// addOlderEventsError adds the estimated error from ignoring older domain events to x. The estimate is the difference
// from rough, which holds the same results with one event less.
func (x *scenarioMeans) addOlderEventsError(rough *scenarioMeans) {
	x.olderEventsError = math.Abs(x.Right.Q - rough.Right.Q)
	x.failedShareError += x.olderEventsError
	x.rateError += 2 * math.Abs(x.Outages-rough.Outages)
	if x.olderEventsError > 0 {
		// The two frequencies may agree by chance. So also add a quarter of the unavailability's relative error.
		x.rateError += x.Outages * x.olderEventsError / max(x.Right.Q, x.olderEventsError) / 4
	}
}

// addDroppedStatesError adds an error to x, the results of t, for the rare states that were dropped from t's cells.
func (l *Solution) addDroppedStatesError(x *scenarioMeans, t *structure.Target) {
	for _, b := range l.Support(t.Up, t.Right) {
		if b.IsCell() {
			kind := &l.sharedDomains.kinds[b.Group.Kind]
			x.failedShareError += kind.droppedProbability
			x.rateError += kind.droppedRate
		}
	}
}

// RoughWillDo reports whether Request.Rough is accurate enough to compare changes to the target t. A rough solution
// follows only the latest event of the shared domains. It will do if older events change the unavailability of t by
// less than the fraction minRelativeError/4. RoughWillDo returns false if there are no shared domains.
func (l *Solution) RoughWillDo(t *structure.Target) bool {
	if l.sharedDomains == nil {
		return false
	}
	// With shared domains, there is one situation, and it holds all targets.
	means := &l.Situations[0].means[slices.Index(l.Targets, t)]
	return means.olderEventsError < minRelativeError/4*t.Down
}

// hasStrongCommonCause reports whether the history of the domains raises any target's unavailability by more than the
// factor strongCommonCause. That happens when one event of a domain affects several cells together.
//
// rough holds the results that follow only the latest event. tolerance is the merge tolerance.
func (l *Solution) hasStrongCommonCause(rough *Situation, tolerance float64) bool {
	functions := make([]bdd.Ref, len(rough.Targets))
	for i, t := range rough.Targets {
		functions[i] = t.Right
	}
	// With no events distinguished, the cells are independent given the present state of the domains.
	withoutHistory, _ := l.ByEvents(0, tolerance)
	// Unless returns the probability that each function is false.
	for i, down := range l.Unless(withoutHistory, functions...) {
		isWeak := rough.means[i].Right.Q <= strongCommonCause*down // false for NaN
		if !isWeak {
			return true
		}
	}
	return false
}

// solveByEvents averages the results of all targets over the recent histories of the shared failure domains. It
// returns the targets, these histories (the scenarios) and the means. events and tolerance select the histories, as in
// ByEvents.
//
// An outage begins in one of two ways. Either a single block changes its value, or a domain fails and affects all its
// cells at once. To count outages of the second kind, take how often the target is down right after a domain fails, and
// subtract how often it was already down. See nonCoherentMoves for the exceptions.
func (l *Solution) solveByEvents(events int, tolerance float64) *Situation {
	situation, mergeError := l.ByEvents(events, tolerance)
	wantsFrequency := situation.countsOutages()
	omitted := 1.0 // the weight of the scenarios that are left out
	newVisitor := func(w *bdd.Weights) func(*Scenario) {
		correctFrequencies := l.frequencyCorrector(situation, w)
		return func(s *Scenario) { // called once for each scenario
			omitted -= s.Weight
			if wantsFrequency {
				correctFrequencies(s)
			}
		}
	}
	l.averageOverScenarios(situation, newVisitor)
	for i := range situation.means {
		situation.means[i].failedShareError = mergeError + max(0, omitted)
	}
	if wantsFrequency {
		l.addDownAfterDomainFailures(situation, events)
	}
	return situation
}

// frequencyCorrector returns a function that corrects the outage frequencies in situation.means for the moves of the
// domains in one scenario. w must hold the probabilities of that scenario when the function is called.
//
// The function adds the outages that the repair of a domain causes. It subtracts how often a target is already down
// when a domain fails, because addDownAfterDomainFailures counts those cases too.
func (l *Solution) frequencyCorrector(situation *Situation, w *bdd.Weights) func(*Scenario) {
	var failures, repairs structure.Moves
	// For each scenario, the function below assigns failures and repairs. Then downByRepair(f) is how often a repair
	// turns f false. The failures are stored reversed, so upByFailure(f) is how often a failure turns f true.
	downByRepair := l.ExitRates(w, &repairs)
	upByFailure := l.ExitRates(w, &failures)
	movesIn := l.nonCoherentMoves()
	return func(s *Scenario) {
		failures, repairs = movesIn(s)
		failing := s.Weight * l.domainFailureRate(s.Domains) // domain failures per second in this scenario
		for i, t := range situation.Targets {
			if !t.Counted { // the target's outage frequency is not wanted
				continue
			}
			x := &situation.means[i]
			// Outages is based on t.Up. Complete counts the outages in which no request succeeds, so it uses t.Serving.
			x.Outages += s.Weight*downByRepair(t.Up) - failing*w.Prob(t.Up).Q
			x.Complete += s.Weight*downByRepair(t.Serving) - failing*w.Prob(t.Serving).Q
			x.rateError += s.Weight * max(
				downByRepair(t.Up)+upByFailure(t.Up),
				downByRepair(t.Serving)+upByFailure(t.Serving))
		}
	}
}

// addDownAfterDomainFailures adds how often each target is down right after a domain fails to the outage frequencies
// in situation.means. events is how many of the latest events of the domains are distinguished.
func (l *Solution) addDownAfterDomainFailures(situation *Situation, events int) {
	find := func(e *environment.Environment) []environment.Scenario {
		return e.AfterMoves(events, l.isDomainFailure)
	}
	afterFailures, _ := l.situationFromHistories(fmt.Sprint("after failures ", events), find)
	var functions []bdd.Ref // two for each target, so that one pass over the scenarios evaluates all
	for _, t := range situation.Targets {
		functions = append(functions, t.Up, t.Serving)
	}
	// The weights of these scenarios are frequencies, so the results are too.
	frequencies := l.Unless(afterFailures, functions...)
	for i := range situation.means {
		notUp, notServing := frequencies[2*i], frequencies[2*i+1]
		situation.means[i].Outages += notUp
		situation.means[i].Complete += notServing
	}
}

// nonCoherentMoves helps to count the cases in which a target comes up when a domain fails, or goes down when a domain
// is repaired. For example, a hung member of a pool does no harm while its zone is known to be down. These cases are
// counted as if one block changed at a time, and all of them are added to the error.
//
// The returned function lists how the blocks change their values in a scenario. failures holds the changes that domain
// failures cause, with From and To swapped. repairs holds the changes that all other transitions of domains cause.
func (l *Solution) nonCoherentMoves() func(s *Scenario) (failures, repairs structure.Moves) {
	// For each kind of cell, these functions convert state probabilities to the frequencies of the selected moves.
	var byFailures, byRepairs []func([]float64) renewal.Process // by kind
	for _, kind := range l.sharedDomains.kinds {
		isFailure := func(i, j int) bool { return l.causeOfTransition(&kind, i, j) == causedByFailure }
		isRepair := func(i, j int) bool { return l.causeOfTransition(&kind, i, j) == causedByRepair }
		byFailures = append(byFailures, kind.cells[0].Processes(isFailure))
		byRepairs = append(byRepairs, kind.cells[0].Processes(isRepair))
	}
	return func(s *Scenario) (failures, repairs structure.Moves) {
		failures = make(structure.Moves, l.M.Vars())
		repairs = make(structure.Moves, l.M.Vars())
		for k, kind := range l.sharedDomains.kinds {
			states := s.StatesOf(kind.cells[0])
			kindFailures := structure.Reversed(byFailures[k](states).Moves)
			kindRepairs := byRepairs[k](states).Moves
			for _, g := range kind.cells {
				failures[g.Block.First] = kindFailures
				repairs[g.Block.First] = kindRepairs
			}
		}
		for b, k := range l.sharedDomains.domainBlocks {
			for _, m := range l.sharedDomains.domains[k].Moves {
				from, to := b.ValueOf[m.From], b.ValueOf[m.To]
				if m.From != s.Domains[k] || from == to { // the move cannot happen now, or makes no visible change
					continue
				}
				if l.isDomainFailure(k, m) {
					failures[b.First] = append(failures[b.First], renewal.Move{From: to, To: from, Rate: m.Rate})
				} else {
					repairs[b.First] = append(repairs[b.First], renewal.Move{From: from, To: to, Rate: m.Rate})
				}
			}
		}
		return failures, repairs
	}
}

// A transitionCause says what makes a cell change its state.
type transitionCause int

const (
	causedByCell    transitionCause = iota // the cell itself
	causedByFailure                        // the failure of a domain, or a shock
	causedByRepair                         // any other move of a domain
)

// causeOfTransition returns what makes a cell of the given kind go from state i to state j.
func (l *Solution) causeOfTransition(kind *cellKind, i, j int) transitionCause {
	domainsBefore, domainsAfter := kind.States[i], kind.States[j] // the states of the domains around the cell
	for k, from := range domainsBefore {
		if to := domainsAfter[k]; to != from {
			if l.isDomainFailure(kind.Around[k], environment.Move{From: from, To: to}) {
				return causedByFailure
			}
			return causedByRepair
		}
	}
	if isShock := kind.Shock(i, j) >= 0; isShock {
		return causedByFailure
	}
	return causedByCell
}

// domainFailureRate returns the rate, per second, at which any of the shared domains fails, given their states.
func (l *Solution) domainFailureRate(states []int) (total float64) {
	for k, domain := range l.sharedDomains.domains {
		rate := 0.0
		for _, m := range domain.Moves {
			if m.From == states[k] && l.isDomainFailure(k, m) {
				rate += m.Rate
			}
		}
		total += rate
	}
	return total
}

// isDomainFailure reports whether m takes the shared domain with the given index from a state in which it responds to a
// state in which it does not. Every strike of a shock counts as a failure too.
func (l *Solution) isDomainFailure(domain int, m environment.Move) bool {
	if domain >= len(l.Domains) { // the indexes after the domains are strikes of shocks
		return true
	}
	states := l.Sys.Parts[l.Domains[domain]].Automaton.States
	return states[m.From].Condition.Answers() && !states[m.To].Condition.Answers()
}
