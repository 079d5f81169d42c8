package graph

import (
	"cmp"
	"slices"
)

// A layered layout puts its vertices in rows, called ranks. Links (edges) join only vertices in adjacent ranks. The
// fields up and down of a vertex list its neighbors in the ranks above and below.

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
		links += len(s.vertices[i].down)
	}
	sweeps := min(max(minSweeps, workLimit/max(1, links)), maxSweeps)

	s.updatePositions()
	best := cloneRanks(s.ranks)
	fewest := s.crossings()
	for sweep := 0; sweep < sweeps && fewest > 0; sweep++ {
		s.sortByBarycenter(sweep%2 == 0) // even sweeps go down
		s.transpose()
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
		for position, i := range rank {
			s.vertices[i].position = position
		}
	}
}

// sortByBarycenter sorts each rank by the mean position of each vertex's neighbors. If down is set, it goes from the
// top down and uses the neighbors above. Otherwise it goes from the bottom up and uses the neighbors below.
func (s *layering) sortByBarycenter(down bool) {
	for k := range s.ranks {
		r := k
		if !down {
			r = len(s.ranks) - 1 - k
		}
		mean := map[int]float64{}
		for position, i := range s.ranks[r] {
			neighbors := s.vertices[i].up
			if !down {
				neighbors = s.vertices[i].down
			}
			mean[i] = float64(position) // a vertex without neighbors keeps its place
			if len(neighbors) > 0 {
				mean[i] = 0
				for _, n := range neighbors {
					mean[i] += float64(s.vertices[n].position) / float64(len(neighbors))
				}
			}
		}
		slices.SortStableFunc(s.ranks[r], func(a, b int) int { return cmp.Compare(mean[a], mean[b]) })
		for position, i := range s.ranks[r] {
			s.vertices[i].position = position
		}
	}
}

// transpose swaps adjacent vertices in a rank as long as that reduces the number of crossings, for up to 8 rounds.
func (s *layering) transpose() {
	const rounds = 8
	better := true
	for round := 0; round < rounds && better; round++ {
		better = false
		for _, rank := range s.ranks {
			for k := range len(rank) - 1 {
				a, b := &s.vertices[rank[k]], &s.vertices[rank[k+1]]
				current := s.crossingsBetween(a.up, b.up) + s.crossingsBetween(a.down, b.down)
				swapped := s.crossingsBetween(b.up, a.up) + s.crossingsBetween(b.down, a.down)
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
		lowerEnds := newPositionCounter(len(s.ranks[r+1])) // of the links so far
		links := 0
		for _, i := range s.ranks[r] {
			var ends []int
			for _, below := range s.vertices[i].down {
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
// Element k holds the total count of the positions from k-b to k-1, where b = k & -k is the lowest set bit of k.
type positionCounter []int

// newPositionCounter returns an empty counter for the positions from 0 to n-1. It tells how many of the added
// positions are at most a given one.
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
