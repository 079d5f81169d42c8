package environment

import (
	"cmp"
	"fmt"
	"slices"
)

// Bounds of the probability of all states together that Reduce leaves out.
const leastLeftOut, mostLeftOut = 1e-13, 1e-7

// Work is what a cell takes, about: the cube of the number of states in each of its
// surroundings.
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

// Reduce leaves out as many of the states that are hardly ever met as it takes for the work to
// be no more than most, if that is enough. It says for each state which one stands for it: the
// one that it leads to, following the most frequent transitions while the surroundings stay as
// they are. It is nil if none has to be left out.
func (c *Cell) Reduce(most int) []int {
	if c.Work() <= most {
		return nil
	}
	order, around := make([]int, len(c.Steady)), make([]string, len(c.Steady)) // the likeliest first
	for i := range order {
		order[i], around[i] = i, fmt.Sprint(c.States[i])
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(c.Steady[j], c.Steady[i]) })
	var kept []bool
	likeliest := map[string]int{} // by surroundings
	for share := leastLeftOut; share <= mostLeftOut; share *= 10 {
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
