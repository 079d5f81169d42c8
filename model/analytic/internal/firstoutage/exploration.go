package firstoutage

import (
	"context"

	"nines/model/analytic/internal/cache"
	"nines/model/analytic/internal/memo"
	"nines/model/markov"
)

// exploreStates lists the states and transitions of p up to p.failureLimit, and adds the work to p.workSpent. It returns
// markov.ErrWork if that exceeds p.workAllowed.
//
// The states do not depend on the mission time, so the result is cached. A curve over time then explores each chain
// only once. A result from the cache is charged the same work as a new one.
func (p *productChain) exploreStates() (*markov.Space[string], error) {
	before := p.workSpent
	found, err := p.cache.Explorations.Get(p.opts.Context, p.explorationKey(), p.exploreAnew)
	if err != nil {
		return nil, err
	}
	p.workSpent = before + found.Work
	if found.Space == nil {
		return nil, markov.ErrWork
	}
	return found.Space, nil
}

// exploreAnew implements exploreStates without the cache. The result has no Space if it exceeds the allowed work.
func (p *productChain) exploreAnew(ctx context.Context) (cache.Exploration, error) {
	before := p.workSpent
	space, err := markov.Explore(p.resetToInitialState(), p.transitions, markov.Options{Context: ctx})
	found := cache.Exploration{Work: p.workSpent - before}
	if err == nil && p.workSpent <= p.workAllowed {
		chain := *space.Chain // a copy, so that the explorer's index of the states can be freed
		found.Space = &markov.Space[string]{Chain: &chain, States: space.States}
	}
	return found, err
}

// explorationKey returns a key for everything that p.transitions reads.
func (p *productChain) explorationKey() memo.Key {
	if p.chainKey == (memo.Key{}) {
		var components []any
		for i, c := range p.components {
			components = append(components, c.Digest(), c.Values, c.Levels)
			if p.repairs != nil {
				components = append(components, p.repairs[i].Times)
			}
		}
		// KeyOf can encode all of these values, here and below.
		p.chainKey, _ = memo.KeyOf(nil, components, p.structure.Key(), p.singlePointRate,
			p.symmetry, p.firstModuleClass, p.stateCost, p.maxFailureRate, p.repairsHarmless)
	}
	workLeft := p.workAllowed - p.workSpent
	key, _ := memo.KeyOf(nil, p.chainKey, p.failureLimit, workLeft)
	return key
}
