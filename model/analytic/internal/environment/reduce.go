package environment

import (
	"cmp"
	"fmt"
	"slices"
)

// The range of the total probability of the states that Reduce leaves out.
const minDroppedProbability, maxDroppedProbability = 1e-13, 1e-7

// Work estimates the cost of evaluating the cell: the cube of its number of states in each joint state of the domains around it, summed.
func (c *Cell) Work() int {
	in := map[string]int{}
	for _, domains := range c.States {
		in[fmt.Sprint(domains)]++
	}
	total := 0
	for _, n := range in {
		total += n * n * n
	}
	return total
}

// Reduce picks rare states to leave out, so that Work does not exceed most, if possible. For each state it returns the state that replaces
// it: the first kept state along the fastest transitions that change no domain. A kept state replaces itself. Reduce returns nil if the
// cell is small enough already.
func (c *Cell) Reduce(most int) []int {
	if c.Work() <= most {
		return nil
	}
	order, around := make([]int, len(c.Steady)), make([]string, len(c.Steady)) // order: the likeliest state first
	for i := range order {
		order[i], around[i] = i, fmt.Sprint(c.States[i])
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(c.Steady[j], c.Steady[i]) })
	var kept []bool
	likeliest := map[string]int{} // by surroundings
	for share := minDroppedProbability; share <= maxDroppedProbability; share *= 10 {
		met := len(order)
		for left := share; c.Steady[order[met-1]] <= left; met-- {
			left -= c.Steady[order[met-1]]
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
	stands := make([]int, len(order))
	for i := range stands {
		path := []int{i}
		for at := i; !kept[at]; path = append(path, at) {
			to, rate := c.Chain.Row(at)
			next, highest := likeliest[around[i]], 0.0
			for k, j := range to {
				if rate[k] > highest && around[j] == around[i] && !slices.Contains(path, int(j)) {
					next, highest = int(j), rate[k]
				}
			}
			at = next
		}
		stands[i] = path[len(path)-1]
	}
	return stands
}
