package explain

import (
	"math"
	"math/big"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// This file finds minimal cut sets and path sets. A cut set is a set of failures that together cause the top event,
// which is usually that some requests fail. The order of a cut set is its number of failures. The type [events] holds
// the top event and the possible failures.

const (
	maxPrimeNodes = 5_000_000 // prime implicants can take many times the nodes of the function
	maxSummedCuts = 1000      // limit on the cut sets of interacting components, which are summed one by one
	fallbackOrder = 4         // the first limit on the order to try if there are too many cut sets
	anyOrder      = 0         // as Options.Order and model.Cuts.Order: a cut set may have any number of events
)

// cuts finds the minimal cut sets of up to opts.Order events, lists the likeliest, and adds up the probabilities of
// all. If there are too many cut sets, it lowers the order, or else leaves Count nil. For a structure that is not
// coherent, it also counts the prime implicants if each block has at most one event.
//
// In the result, Sum is the total probability of the cut sets. Bound is the probability that any of them occurs, as if
// they were independent. Each is NaN if it cannot be calculated.
func (e *events) cuts(opts Options) model.Cuts {
	c := model.Cuts{Coherent: e.isCoherent(), Bound: math.NaN(), Sum: math.NaN()}
	if !c.Coherent && e.hasOneEventPerBlock() {
		c.Primes = e.countPrimeImplicants()
	}
	sets, all, order := e.minimalCutSets(opts)
	if sets == nil {
		return c
	}
	weights := e.probabilities()
	c.Order = order
	c.Count = sets.Count(all)
	c.Listed = e.describeCuts(sets.Best(all, weights, opts.Cuts))
	// Joint cut sets are those with more than one event.
	if opts.Joint > 0 {
		joint := sets.Minus(all, e.singleCuts(sets, e.topEvent))
		c.Joint = e.describeCuts(sets.Best(joint, weights, opts.Joint))
	}

	if e.chains != nil { // some components interact, so Markov chains give their joint probabilities
		c.Sum = e.sumDependentCuts(sets, all, weights)
		return c
	}
	c.Sum = sets.Sum(all, weights)
	foundAll := order == anyOrder
	if e.hasOneEventPerBlock() && foundAll {
		// AnyOf is the probability that any cut set occurs, as if they were independent.
		if bound, ok := sets.AnyOf(all, weights); ok {
			c.Bound = bound
		}
	}
	return c
}

// sumDependentCuts adds up the joint probabilities of cutSets, one by one. weights holds the probability of each event.
// The result is NaN if there are more than maxSummedCuts cut sets.
func (e *events) sumDependentCuts(store *bdd.Families, cutSets bdd.Family, weights []float64) float64 {
	listed := store.Best(cutSets, weights, maxSummedCuts+1)
	if len(listed) > maxSummedCuts {
		return math.NaN()
	}
	probabilities := make([]float64, len(listed))
	for i, set := range listed {
		probabilities[i] = e.jointProbability(e.eventsAt(set)).P
	}
	return process.Sum(probabilities)
}

// isCoherent reports whether the structure is coherent, which means that no further failure ever ends the top event.
func (e *events) isCoherent() bool {
	// A failure can help only through a `not`, or by turning a wrong answer into no answer. Skip the full test if
	// neither can happen. To be safe, assume that any group of interacting components can answer wrongly.
	mayAnswerWrongly := func(b *structure.Block) bool {
		return b.Group != nil || slices.Contains(b.Conditions, model.Wrong)
	}
	failureMayHelp := e.HasNot() || slices.ContainsFunc(e.blocks, mayAnswerWrongly)
	return !failureMayHelp || e.M.Coherent(e.topEvent, e.choices)
}

// countPrimeImplicants returns the number of prime implicants of the top event, or nil if there are too many. It
// requires that e.hasOneEventPerBlock is true.
func (e *events) countPrimeImplicants() *big.Int {
	sets := bdd.NewFamilies(bdd.Options{MaxNodes: maxPrimeNodes, Context: e.Ctx})
	// The first value of a choice is always "no failure".
	hasNoEvent := func(c bdd.Choice) bool { return len(c.Values) < 2 }
	// The top event may depend on a block without events, such as a failover that cannot happen.
	working := map[int]bool{}
	for _, c := range e.choices {
		if hasNoEvent(c) {
			working[c.Group] = true
		}
	}
	top := e.M.Restrict(e.topEvent, working)
	primes := sets.Primes(e.M, top, slices.DeleteFunc(slices.Clone(e.choices), hasNoEvent))
	if sets.Err() != nil {
		return nil
	}
	return sets.Count(primes)
}

// minimalCutSets finds the minimal cut sets of up to opts.Order events. If they take too many nodes, it tries lower
// orders down to 1. It returns the store that holds the sets, their family, and the order used. The store is nil if
// even order 1 fails.
func (e *events) minimalCutSets(opts Options) (store *bdd.Families, cutSets bdd.Family, order int) {
	order = opts.Order
	for {
		maxSize := order
		if order == anyOrder {
			maxSize = -1 // Minimal takes a negative size to mean no limit
		}
		store = bdd.NewFamilies(bdd.Options{MaxNodes: opts.MaxNodes, Context: e.Ctx})
		// e.possible excludes the states that cannot occur.
		cutSets = store.Minimal(e.M, e.M.And(e.topEvent, e.possible), e.choices, maxSize)
		if store.Err() == nil {
			return store, cutSets, order
		}
		switch order {
		case anyOrder:
			order = fallbackOrder
		case 1:
			return nil, cutSets, 0
		default:
			order = min(order-1, fallbackOrder)
		}
	}
}

// describeCuts converts sets of indexes into e.list to cut sets. Each has its events in sorted order, their joint
// probability, and the share of the requests that then fail.
func (e *events) describeCuts(sets [][]int) []model.Cut {
	var cuts []model.Cut
	for _, indexes := range sets {
		set := e.eventsAt(indexes)
		events := make([]model.Event, len(set))
		for i, x := range set {
			events[i] = x.Event
		}
		slices.SortStableFunc(events, result.CompareEvents)
		cuts = append(cuts, model.Cut{
			Events:      events,
			Probability: e.jointProbability(set).P,
			Failing:     e.failedShare(set...),
		})
	}
	return cuts
}

// failedShare returns the share of the requests that fail when exactly the events in set have happened and no message
// is lost.
func (e *events) failedShare(set ...basicEvent) float64 {
	// The result is the probability that a request fails, with the variables of the decision diagram set to match the
	// events. Start from the state in which everything works, which the first call calculates.
	if e.givenWeights == nil {
		const lossFactor = 0 // multiplies the probability of each lost message
		_, lost := e.givenLost()
		e.allWorkingVars = e.Vars(e.CoinsLosing(lossFactor), structure.Override(lost, e.pi, structure.Perfect))
		e.givenWeights = e.M.Weigh(e.allWorkingVars)
	}
	vars := slices.Clone(e.allWorkingVars)
	deepestChanged := 0
	for _, x := range set {
		firstVariable := x.block.First // the variables of a block are consecutive
		copy(vars[firstVariable:], structure.Encode(e.valuesGiven(x)))
		deepestChanged = max(deepestChanged, firstVariable)
	}
	// e.givenWeights still holds the results of the previous call. They stay valid for the part of the diagram that is
	// below the changes of both calls.
	e.givenWeights.Change(vars, max(deepestChanged, e.lastChangedVar))
	e.lastChangedVar = deepestChanged
	return min(e.LowestShare(e.success, vars, e.givenWeights).Q, 1) // rounding may push the probability above 1
}

// valuesGiven returns the probability of each value of the block of x, given that x has happened. If x has probability
// 0, the result gives probability 1 to the first value of x.
func (e *events) valuesGiven(x basicEvent) []float64 {
	pi := make([]float64, len(x.block.Pi))
	for _, v := range x.values {
		pi[v] = e.pi(x.block)[v]
	}
	if total := process.Sum(pi); total > 0 {
		return process.Scaled(pi, 1/total)
	}
	return x.block.Always(x.values[0])
}

// singlePointsOfFailure lists the cut sets of one event, the likeliest first. If one failure among identical components
// is a cut set, it lists each of them.
//
// Each entry also says how often its event begins an outage. That rate is the target's outage frequency, outages, times
// the event's share of the outages in importance. It is NaN if the event is not in importance.
func (e *events) singlePointsOfFailure(importance []model.Importance, outages float64) []model.Single {
	outagesBegun := map[eventKey]float64{} // per second
	for _, i := range importance {
		// Skip the entries for single failure modes. i.Outages is a share of all outages.
		if !i.Mode {
			outagesBegun[eventKey{name: i.Name, cause: i.Cause}] = i.Outages * outages
		}
	}
	sets := bdd.NewFamilies(bdd.Options{Context: e.Ctx})
	// Best returns the likeliest sets, here all of them. Each holds the index of one event.
	top, _ := e.givenLost()
	likeliestFirst := sets.Best(e.singleCuts(sets, top), e.probabilities(), len(e.list))
	var singles []model.Single
	for _, x := range e.eventsAt(slices.Concat(likeliestFirst...)) {
		failing := e.failedShare(x)
		members := []model.Event{x.Event}
		// If the block counts identical components, list each of them. p.One is the block of a single component.
		if p := x.block.Population; p != nil {
			members = partEvents(e.Sys, p.Parts)
			for k := range members {
				members[k].Probability = structure.Failed(e.pi(p.One))
			}
		}
		for _, event := range members {
			rate, known := outagesBegun[eventKey{name: event.Name, cause: event.Cause}]
			if !known {
				rate = math.NaN()
			}
			singles = append(singles, model.Single{Event: event, Failing: failing, Outages: rate})
		}
	}
	return singles
}

// singlePointsWithoutRates is like singlePointsOfFailure, but leaves every outage frequency NaN.
func (e *events) singlePointsWithoutRates() []model.Single { return e.singlePointsOfFailure(nil, 0) }

// singleCuts returns the cut sets of top that have one event. It leaves out the events that represent several failures among
// identical components.
func (e *events) singleCuts(sets *bdd.Families, top bdd.Ref) bdd.Family {
	// choices[i].Values lists the values of block i that a cut set may contain. In a block that counts identical
	// components, one value can mean "two replicas are down". Hide such values by replacing them with noFailure.
	const noFailure = 0
	choices := slices.Clone(e.choices)
	for i, b := range e.blocks {
		choices[i].Values = slices.Clone(choices[i].Values)
		for k, v := range choices[i].Values {
			needsSeveralFailures := v > noFailure && b.Population != nil && b.Population.FailuresFor(v) > 1
			if needsSeveralFailures {
				choices[i].Values[k] = noFailure
			}
		}
	}
	const maxSize = 1
	return sets.Minimal(e.M, top, choices, maxSize)
}

// givenLost returns the blocks of the components that are always down, and the top event while they are. If they bring
// about the top event by themselves, it returns no blocks, so that they are its causes.
func (e *events) givenLost() (top bdd.Ref, lost []*structure.Block) {
	values := map[int]bool{}
	for _, b := range e.blocks {
		if !b.IsStatic() || b.IsDrawn() || e.pi(b)[0] > 0 {
			continue
		}
		lost = append(lost, b)
		for i, bit := range structure.Encode(e.pi(b)) {
			values[b.First+i] = bit.P > 0
		}
	}
	if lost == nil {
		return e.topEvent, nil
	}
	if top = e.M.Restrict(e.topEvent, values); top == bdd.True {
		return e.topEvent, nil
	}
	return top, lost
}

// addPaths counts the minimal path sets, and lists the likeliest of them in c. opts.Paths is the number to list. It
// does nothing if the path sets take too many nodes.
func (e *events) addPaths(c *model.Cuts, opts Options) {
	sets := bdd.NewFamilies(bdd.Options{MaxNodes: opts.MaxNodes, Context: e.Ctx})
	all := sets.Paths(e.M, e.topEvent.Not(), e.choices)
	if sets.Err() != nil {
		return
	}
	c.Paths = sets.Count(all)
	// A path set is a set of blocks that all work, so each is weighted by the probability of its value 0.
	weights := make([]float64, len(e.blocks))
	for i, b := range e.blocks {
		weights[i] = e.pi(b)[0]
	}
	for _, set := range sets.Best(all, weights, opts.Paths) {
		var path model.Path
		var working []basicEvent
		for _, i := range set {
			b := e.blocks[i]
			working = append(working, basicEvent{block: b, values: []int{0}})
			// The blocks of a path work, but the result names each by its failure event, with that event's probability.
			failure := e.subject(b)
			failure.Probability = structure.Failed(e.pi(b))
			path.Parts = append(path.Parts, failure)
		}
		path.Probability = e.jointProbability(working)
		c.Works = append(c.Works, path)
	}
}
