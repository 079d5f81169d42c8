package environment

import (
	"cmp"
	"encoding/binary"
	"slices"

	"nines/model/analytic/internal/lists"
)

// A [Cell] is a submodel, such as a database with its standby. Its Markov chain also includes the failure domains
// around it, such as the zones of the two servers. This file shrinks a chain that is too costly to evaluate, by leaving
// out rare states.

// The range of the total probability of the states that Reduce leaves out.
const (
	minDroppedProbability = 1e-13
	maxDroppedProbability = 1e-7
)

// minStay is the shortest duration, in seconds, that Reduce assumes for a visit to a state that is not fully
// operational. This keeps brief but frequent states. For example, an election that lasts a second has a tiny
// probability, but each such election is an outage.
const minStay = 300

// Visits returns how often per second the cell enters state. It returns 0 if the state looks fully operational to the
// rest of the system.
func (c *Cell) Visits(state int) float64 {
	if looksOperational := c.Value[state] == 0; looksOperational {
		return 0
	}
	return c.Steady[state] * c.Chain.ExitRate(state)
}

// KeyOfStates returns a map key for the states of some domains. The key is "" if there are no domains.
func KeyOfStates(states []int) string {
	key := make([]byte, 0, 32)
	for _, state := range states {
		key = binary.AppendUvarint(key, uint64(state))
	}
	return string(key)
}

// Work estimates the cost of evaluating the cell. It groups the cell's states by the joint state of the failure domains
// around the cell. Each group has its own transition matrix, and multiplying such matrices takes cubic time. So Work
// adds up the cubes of the group sizes.
func (c *Cell) Work() int {
	work := 0
	for _, states := range lists.Group(c.States, KeyOfStates) {
		n := len(states)
		work += n * n * n
	}
	return work
}

// Reduce picks rare states to leave out so that Work does not exceed maxWork, if possible. For each state it returns
// the state that replaces it. A kept state replaces itself. Reduce returns nil if the cell is small enough already.
//
// The states left out have a total probability of at most maxDroppedProbability. A state and its replacement always
// agree on the states of the failure domains.
func (c *Cell) Reduce(maxWork int) []int {
	if c.Work() <= maxWork {
		return nil
	}
	domainsKey := make([]string, len(c.States)) // by state: a key for the states of the failure domains
	importance := make([]float64, len(c.States))
	for i, domainStates := range c.States {
		domainsKey[i] = KeyOfStates(domainStates)
		// A state is important if it is likely, or if it is entered often.
		importance[i] = max(c.Steady[i], c.Visits(i)*minStay)
	}
	order := lists.Range(len(c.States)) // the most important state first
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(importance[j], importance[i]) })
	// Among the states with the same domainsKey, always keep the most important one. Then every state has a possible
	// replacement.
	mostImportant := map[string]int{} // by domainsKey
	for _, i := range slices.Backward(order) {
		mostImportant[domainsKey[i]] = i // overwrites any less important state
	}

	// Drop more and more probability until the cell is small enough.
	var kept []bool
	for dropped := minDroppedProbability; dropped <= maxDroppedProbability; dropped *= 10 {
		keep := countKept(order, importance, dropped)
		var reduced Cell // only for Work, which needs no field but States
		kept = make([]bool, len(order))
		for rank, i := range order {
			if rank < keep || mostImportant[domainsKey[i]] == i {
				kept[i] = true
				reduced.States = append(reduced.States, c.States[i])
			}
		}
		if reduced.Work() <= maxWork {
			break
		}
	}

	replacements := make([]int, len(order))
	for i := range replacements {
		replacements[i] = c.nearestKept(i, kept, domainsKey, mostImportant[domainsKey[i]])
	}
	return replacements
}

// countKept drops states from the end of order for as long as their total importance is at most allowed. It returns the
// number of states that remain, and does not change order.
func countKept(order []int, importance []float64, allowed float64) int {
	keep := len(order)
	for importance[order[keep-1]] <= allowed {
		allowed -= importance[order[keep-1]]
		keep--
	}
	return keep
}

// nearestKept follows the fastest transitions from start, and returns the first kept state that it reaches. It visits
// only states with the same domainsKey as start, and none twice. At a dead end, it returns fallback, a kept state.
func (c *Cell) nearestKept(start int, kept []bool, domainsKey []string, fallback int) int {
	at := start
	visited := []int{start}
	for !kept[at] {
		next := fallback
		highest := 0.0
		for j, rate := range c.Chain.From(at) {
			if rate > highest && domainsKey[j] == domainsKey[start] && !slices.Contains(visited, j) {
				next, highest = j, rate
			}
		}
		at = next
		visited = append(visited, at)
	}
	return at
}
