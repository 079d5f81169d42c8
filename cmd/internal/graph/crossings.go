package graph

import (
	"cmp"
	"slices"

	"nines/cmd/internal/lists"
)

// reduceCrossings orders the ranks by the barycentres of the neighbours above,
// then below, again and again, and transposes neighbours where that helps. The
// best order that was met is kept. Nobody follows the links of thousands of nodes:
// the more there are, the sooner it ends.
func (s *layering) reduceCrossings() {
	const fewest, most, enough = 2, 24, 100_000
	links := 0
	for _, i := range slices.Concat(s.ranks...) {
		links += len(s.vertices[i].down)
	}
	sweeps := min(max(fewest, enough/max(1, links)), most)
	s.number()
	order := func() [][]int { return lists.Map(s.ranks, slices.Clone[[]int]) }
	best, least := order(), s.crossings()
	for sweep := 0; sweep < sweeps && least > 0; sweep++ {
		s.barycentres(sweep%2 == 0)
		s.transpose()
		if n := s.crossings(); n < least {
			best, least = order(), n
		}
	}
	s.ranks = best
	s.number()
}

// number notes the places of the vertices.
func (s *layering) number() {
	for _, rank := range s.ranks {
		for place, i := range rank {
			s.vertices[i].place = place
		}
	}
}

// barycentres sorts the ranks one after the other by the mean places of their
// neighbours above, from the top down, or of those below, from the bottom up.
func (s *layering) barycentres(down bool) {
	for k := range s.ranks {
		r := k
		if !down {
			r = len(s.ranks) - 1 - k
		}
		mean := map[int]float64{}
		for place, i := range s.ranks[r] {
			near := s.vertices[i].up
			if !down {
				near = s.vertices[i].down
			}
			mean[i] = float64(place)
			if len(near) > 0 {
				mean[i] = 0
				for _, n := range near {
					mean[i] += float64(s.vertices[n].place) / float64(len(near))
				}
			}
		}
		slices.SortStableFunc(s.ranks[r], func(a, b int) int { return cmp.Compare(mean[a], mean[b]) })
		for place, i := range s.ranks[r] {
			s.vertices[i].place = place
		}
	}
}

// transpose exchanges neighbours in a rank as long as fewer links cross.
func (s *layering) transpose() {
	const rounds = 8
	better := true
	for round := 0; round < rounds && better; round++ {
		better = false
		for _, rank := range s.ranks {
			for k := range len(rank) - 1 {
				a, b := &s.vertices[rank[k]], &s.vertices[rank[k+1]]
				now := s.crossingsBetween(a.up, b.up) + s.crossingsBetween(a.down, b.down)
				then := s.crossingsBetween(b.up, a.up) + s.crossingsBetween(b.down, a.down)
				if then < now {
					rank[k], rank[k+1] = rank[k+1], rank[k]
					a.place, b.place = b.place, a.place
					better = true
				}
			}
		}
	}
}

// crossingsBetween counts the links of a vertex that cross those of one to its right.
func (s *layering) crossingsBetween(left, right []int) int {
	n := 0
	for _, l := range left {
		for _, r := range right {
			if s.vertices[l].place > s.vertices[r].place {
				n++
			}
		}
	}
	return n
}

// crossings counts the pairs of links that cross, rank by rank: the inversions
// of the lower ends, by a binary indexed tree (Barth, Jünger, Mutzel 2002).
func (s *layering) crossings() int {
	total := 0
	for r := range len(s.ranks) - 1 {
		tree := make([]int, len(s.ranks[r+1])+1)
		links := 0
		for _, i := range s.ranks[r] {
			ends := lists.Map(s.vertices[i].down, func(d int) int { return s.vertices[d].place })
			slices.Sort(ends)
			for _, e := range ends {
				upTo := 0
				for k := e + 1; k > 0; k -= k & -k {
					upTo += tree[k]
				}
				total += links - upTo
				links++
				for k := e + 1; k < len(tree); k += k & -k {
					tree[k]++
				}
			}
		}
	}
	return total
}
