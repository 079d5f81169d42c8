package memo

import "nines/model/markov"

// BytesOfChain estimates the memory that a cache entry with the given Markov chain takes. space may be nil, for an
// entry that records only a failure.
func BytesOfChain(space *markov.Space[string]) int {
	const perEntry, perState, perTransition = 200, 24, 12
	total := perEntry
	if space == nil {
		return total
	}
	for i, name := range space.States {
		successors, _ := space.Row(i)
		total += perState + len(name) + perTransition*len(successors)
	}
	return total
}
