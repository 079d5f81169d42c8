package firstoutage

import (
	"context"

	"nines/model/analytic/internal/cache"
	"nines/model/analytic/internal/memo"
	"nines/model/markov"
)

// A cachedPassage calculates when and where a Markov chain first reaches an absorbing state (its first passage), and
// caches the results. They do not depend on the mission time, so a whole curve over time solves the chain only once.
type cachedPassage struct {
	ctx             context.Context // counts the work that is spent on it; see memo.Metered
	cache           *cache.Cache
	space           *markov.Space[string]
	digest          markov.Digest   // a hash of the chain
	absorbingByName map[string]int  // the absorbing states, by name
	passage         *markov.Passage // nil until a result is missing from the cache
}

// newCachedPassage returns the first passage of a Markov chain to its absorbing states. space holds the chain and the
// names of its states. It solves nothing yet. Results are computed on demand and kept in c.
func newCachedPassage(ctx context.Context, c *cache.Cache, space *markov.Space[string]) *cachedPassage {
	p := &cachedPassage{
		ctx:             memo.Metered(ctx),
		cache:           c,
		space:           space,
		digest:          space.Digest(),
		absorbingByName: map[string]int{},
	}
	for i, name := range space.States {
		if isAbsorbing(name) {
			p.absorbingByName[name] = i
		}
	}
	return p
}

// key returns the cache key for the first passage of p's chain to its absorbing states. start is the initial state
// distribution, or nil for the chain's initial state.
func (p *cachedPassage) key(start []float64) memo.Key {
	key, _ := memo.KeyOf(nil, "passage", p.digest, p.absorbingByName, start) // all of these can be encoded
	return key
}

// solve computes the first passage of p's chain from its initial state to its absorbing states, and stores it in
// p.passage. It does nothing if p.passage is already set.
func (p *cachedPassage) solve() (err error) {
	if p.passage == nil {
		p.passage, err = p.space.Passage(nil, p.space.Where(isAbsorbing), markov.Options{Context: p.ctx})
	}
	return err
}

// absorbedFrom returns the probability that the passage ends in each absorbing state, and its mean duration. start is
// the initial state distribution, or nil for the chain's initial state. The errors are those of markov.Chain.Passage.
func (p *cachedPassage) absorbedFrom(start []float64) (absorption, error) {
	found, err := p.cache.Summaries.GetMetered(p.ctx, p.key(start), func() (any, error) {
		err := p.solve()
		passage := p.passage
		if err == nil && start != nil {
			passage, err = passage.From(start)
		}
		if err != nil {
			return absorption{}, err
		}
		return absorbedBy(p.space, passage), nil
	})
	return found.(absorption), err
}

// decay returns the exponential tail of the passage time. The result must not be changed. The errors are those of
// markov.Passage.Decay.
func (p *cachedPassage) decay() (*markov.Decay, error) {
	return p.cache.Decays.GetMetered(p.ctx, p.key(nil), func() (*markov.Decay, error) {
		if err := p.solve(); err != nil {
			return nil, err
		}
		return p.passage.Decay()
	})
}
