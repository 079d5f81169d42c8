package graph

import (
	"cmp"
	"slices"
)

// reduceCrossings reorders the vertices within each rank (row) so that few links cross. It alternates downward and
// upward sweeps of the barycenter heuristic, swaps adjacent vertices where that helps, and keeps the best order.
func (s *layering) reduceCrossings() {
	// Large graphs get fewer sweeps, because nobody traces the links between thousands of nodes.
	const (
		minSweeps = 2
		maxSweeps = 24
		workLimit = 100_000 // links times sweeps
	)
	links := 0
	for _, i := range slices.Concat(s.ranks...) {
		links += len(s.vertices[i].below)
	}
	sweeps := min(max(minSweeps, workLimit/max(1, links)), maxSweeps)

	s.updatePositions()
	for _, rank := range s.ranks {
		s.gatherFrames(rank, noParent)
	}
	s.updatePositions()
	best := cloneRanks(s.ranks)
	fewest := s.crossings()
	for sweep := 0; sweep < sweeps && fewest > 0; sweep++ {
		if sweep%2 == 0 {
			s.sweepDown()
		} else {
			s.sweepUp()
		}
		s.swapAdjacent()
		if n := s.crossings(); n < fewest {
			best = cloneRanks(s.ranks)
			fewest = n
		}
	}
	s.ranks = best
	s.updatePositions()
}

// cloneRanks returns a deep copy of ranks.
func cloneRanks(ranks [][]int) [][]int {
	clone := make([][]int, len(ranks))
	for r, rank := range ranks {
		clone[r] = slices.Clone(rank)
	}
	return clone
}

// updatePositions records in each vertex its index within its rank.
func (s *layering) updatePositions() {
	for _, rank := range s.ranks {
		s.recordPositions(rank)
	}
}

// recordPositions records in each vertex of one rank its index within that rank.
func (s *layering) recordPositions(rank []int) {
	for position, i := range rank {
		s.vertices[i].position = position
	}
}

// sweepDown sorts each rank, from the top down, by the positions of the neighbors above.
func (s *layering) sweepDown() {
	for _, rank := range s.ranks {
		s.sortByBarycenter(rank, func(v *vertex) []int { return v.above })
	}
}

// sweepUp sorts each rank, from the bottom up, by the positions of the neighbors below.
func (s *layering) sweepUp() {
	for _, rank := range slices.Backward(s.ranks) {
		s.sortByBarycenter(rank, func(v *vertex) []int { return v.below })
	}
}

// sortByBarycenter sorts a rank in place by the barycenter of each vertex, which is the mean position of its neighbors.
func (s *layering) sortByBarycenter(rank []int, neighborsOf func(*vertex) []int) {
	for position, i := range rank {
		v := &s.vertices[i]
		neighbors := neighborsOf(v)
		v.barycenter = 0
		if len(neighbors) == 0 {
			v.barycenter = float64(position) // the vertex keeps its place
		}
		for _, n := range neighbors {
			v.barycenter += float64(s.vertices[n].position) / float64(len(neighbors))
		}
	}
	slices.SortStableFunc(rank, func(a, b int) int {
		return cmp.Compare(s.vertices[a].barycenter, s.vertices[b].barycenter)
	})
	s.recordPositions(rank)
	s.gatherFrames(rank, noParent)
	s.recordPositions(rank)
}

// swapAdjacent swaps adjacent vertices in a rank as long as that reduces the number of crossings, for up to 8 rounds.
func (s *layering) swapAdjacent() {
	const rounds = 8
	better := true
	for round := 0; round < rounds && better; round++ {
		better = false
		for _, rank := range s.ranks {
			for k := range len(rank) - 1 {
				a, b := &s.vertices[rank[k]], &s.vertices[rank[k+1]]
				if a.role != content || b.role != content {
					continue
				}
				current := s.crossingsBetween(a.above, b.above) + s.crossingsBetween(a.below, b.below)
				swapped := s.crossingsBetween(b.above, a.above) + s.crossingsBetween(b.below, a.below)
				if swapped < current {
					rank[k], rank[k+1] = rank[k+1], rank[k]
					a.position, b.position = b.position, a.position
					better = true
				}
			}
		}
	}
}

// crossingsBetween counts the crossings between the links of two vertices in the same rank. The arguments are the
// neighbors of the left and of the right vertex in one adjacent rank.
func (s *layering) crossingsBetween(left, right []int) int {
	n := 0
	for _, l := range left {
		for _, r := range right {
			if s.vertices[l].position > s.vertices[r].position {
				n++
			}
		}
	}
	return n
}

// crossings returns the number of pairs of links that cross. Between two ranks, that is the number of inversions among
// the lower ends of the links (Barth, Jünger and Mutzel 2002).
func (s *layering) crossings() int {
	total := 0
	for r := range len(s.ranks) - 1 {
		// Go through the links from left to right by their upper ends. lowerEnds records where the earlier links end.
		lowerEnds := newPositionCounter(len(s.ranks[r+1]))
		links := 0
		for _, i := range s.ranks[r] {
			var ends []int
			for _, below := range s.vertices[i].below {
				ends = append(ends, s.vertices[below].position)
			}
			slices.Sort(ends)
			for _, e := range ends {
				total += links - lowerEnds.countUpTo(e) // The earlier links that end to the right of e cross this one.
				links++
				lowerEnds.add(e)
			}
		}
	}
	return total
}

// A positionCounter counts how often each position of a rank has been added. It is a binary indexed (Fenwick) tree.
// Element k holds the total count of the b positions before k, where b = k & -k is the lowest set bit of k. For
// example, element 6 covers the positions 4 and 5.
type positionCounter []int

// newPositionCounter returns an empty counter for the positions from 0 to n-1.
func newPositionCounter(n int) positionCounter { return make(positionCounter, n+1) }

// add counts position once more.
func (c positionCounter) add(position int) {
	for k := position + 1; k < len(c); k += k & -k {
		c[k]++
	}
}

// countUpTo returns how many of the added positions are at most position.
func (c positionCounter) countUpTo(position int) int {
	count := 0
	for k := position + 1; k > 0; k -= k & -k {
		count += c[k]
	}
	return count
}
