package markov

import "slices"

// sweepOrder returns a new number for each local number of p, such that a state mostly comes after the states that it
// is likely to move to. A single backward sweep then carries the flow along a whole sequence of likely transitions,
// such as a series of repairs. The numbers are the postorder of a depth-first search along the likely transitions.
func (p *sojourn) sweepOrder() []int32 {
	const (
		likelyShare = 0.3 // a transition is likely if it has this share of the largest rate out of its state
		notSeen     = -1
	)
	place := slices.Repeat([]int32{notSeen}, len(p.states))
	placed := int32(0)
	var stack []int32 // holds k for a state to visit, and ^k for a state whose visit is to end
	for root := range place {
		stack = append(stack, int32(root))
		for len(stack) > 0 {
			k := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if k < 0 {
				place[^k] = placed
				placed++
			} else if place[k] == notSeen {
				place[k] = 0 // seen
				stack = append(stack, ^k)
				to, rate := p.chain.Row(int(p.states[k]))
				likely := likelyShare * slices.Max(rate) // every state of a sojourn has a transition
				for e, j := range slices.Backward(to) {
					if rate[e] >= likely && p.local[j] != outside {
						stack = append(stack, p.local[j])
					}
				}
			}
		}
	}
	return place
}
