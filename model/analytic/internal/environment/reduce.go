package environment

import (
	"cmp"
	"fmt"
	"slices"

	"nines/model/analytic/internal/lists"
)

// The range of the total probability of the states that Reduce leaves out.
const minDroppedProbability, maxDroppedProbability = 1e-13, 1e-7

// minStay is how long, in seconds, a visit to a state in which the cell is not as new counts at least. An election of a second is rare in time,
// but each one is an outage.
const minStay = 300

// Visits returns how often per second the cell is in a state, if the rest of the system sees it there as other than new.
func (c *Cell) Visits(state int) float64 {
	if c.Value[state] == 0 {
		return 0
	}
	return c.Steady[state] * c.Chain.ExitRate(state)
}

// Work estimates the cost of evaluating the cell: the cube of its number of states in each joint state of the domains around it, summed.
func (c *Cell) Work() int {
	return lists.Sum(lists.Group(c.States, func(domains []int) string { return fmt.Sprint(domains) }), func(in [][]int) int { return len(in) * len(in) * len(in) })
}

// Reduce picks rare states to leave out, so that Work does not exceed most, if possible. For each state it returns the state that replaces
// it: the first kept state along the fastest transitions that change no domain. A kept state replaces itself. Reduce returns nil if the
// cell is small enough already.
func (c *Cell) Reduce(most int) []int {
	if c.Work() <= most {
		return nil
	}
	order, around := lists.Range(len(c.Steady)), lists.Map(c.States, func(domains []int) string { return fmt.Sprint(domains) }) // order: the likeliest state first
	weight := lists.Map(order, func(i int) float64 { return max(c.Steady[i], c.Visits(i)*minStay) })
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(weight[j], weight[i]) })
	var kept []bool
	likeliest := map[string]int{} // by surroundings
	for share := minDroppedProbability; share <= maxDroppedProbability; share *= 10 {
		met := len(order)
		for left := share; weight[order[met-1]] <= left; met-- {
			left -= weight[order[met-1]]
		}
		less := Cell{}
		kept = make([]bool, len(order))
		for n, i := range order {
			if _, some := likeliest[around[i]]; !some {
				likeliest[around[i]] = i
			}
			if n < met || likeliest[around[i]] == i {
				kept[i], less.States = true, append(less.States, c.States[i])
			}
		}
		if less.Work() <= most {
			break
		}
	}
	return lists.Tabulate(len(order), func(i int) int {
		at := i
		for path := []int{i}; !kept[at]; path = append(path, at) {
			next, highest := likeliest[around[i]], 0.0
			for j, rate := range c.Chain.From(at) {
				if rate > highest && around[j] == around[i] && !slices.Contains(path, j) {
					next, highest = j, rate
				}
			}
			at = next
		}
		return at
	})
}
