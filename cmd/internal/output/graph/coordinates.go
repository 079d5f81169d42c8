package graph

import "slices"

// assignCoordinates sets the x coordinate of every [vertex] in s.ranks, the rows of the layout. It repeatedly moves
// each vertex toward its neighbors, the vertices that it is linked to. The order within a rank does not change.
func (s *layering) assignCoordinates() {
	const rounds = 16
	// Start with each rank packed tightly from the left.
	for _, rank := range s.ranks {
		x := 0.0
		for position, id := range rank {
			v := &s.vertices[id]
			if position > 0 {
				left := &s.vertices[rank[position-1]]
				x += minDistance(left, v)
			}
			v.x = x
		}
	}
	for round := range rounds {
		// Sweep down, aligning with the neighbors above, and then up, aligning with the neighbors below. The later
		// rounds consider the neighbors on both sides.
		goingDown, goingUp := sides{above: true}, sides{below: true}
		if round >= rounds/2 {
			both := sides{above: true, below: true}
			goingDown, goingUp = both, both
		}
		for r := range s.ranks {
			s.align(s.ranks[r], goingDown)
		}
		for r := len(s.ranks) - 1; r >= 0; r-- {
			s.align(s.ranks[r], goingUp)
		}
	}
	s.confine()
}

// pageWidth is the width that a diagram can have in the report without being scaled down.
const pageWidth = 1000

// confine makes the borders of frames straight. It also squeezes a layout that is wider than its page or slide, as far
// as its ranks allow.
func (s *layering) confine() {
	const rounds = 8
	all := slices.Concat(s.ranks...)
	room := float64(pageWidth)
	extent := s.assignHeights()
	if s.tight {
		room = s.aspect * extent.height
	}
	if len(s.frames) == 0 && (extent.width <= room || len(all) > 10*maxTraced) {
		return
	}
	lowest := s.pushed(all, 1, func(i int) float64 { return s.vertices[i].width / 2 })
	for _, i := range all {
		room = max(room, lowest[i]+s.vertices[i].width/2)
	}
	highest := s.pushed(all, -1, func(i int) float64 { return room - s.vertices[i].width/2 })
	for _, i := range all {
		s.vertices[i].x += (room - extent.width) / 2
	}
	wanted := func(i int) float64 {
		x := s.vertices[i].x
		for _, other := range s.alignedWith(i) { // a border wants to be outside the contents of all ranks
			if s.vertices[i].role == leftBorder {
				x = min(x, s.vertices[other].x)
			} else {
				x = max(x, s.vertices[other].x)
			}
		}
		return min(max(x, lowest[i]), highest[i])
	}
	for range rounds {
		for _, rank := range s.ranks {
			s.align(rank, sides{above: true, below: true})
		}
		for _, rank := range s.ranks {
			s.tightenFrames(rank)
		}
		// Both solutions keep all distances, so their mean does too.
		right, left := s.pushed(all, 1, wanted), s.pushed(all, -1, wanted)
		for _, i := range all {
			s.vertices[i].x = (left[i] + right[i]) / 2
		}
	}
}

// pushed returns the x of each vertex if it starts at its wanted place, and its neighbors push it until all minimum
// distances are kept and all borders are straight. direction is 1 for pushing to the right, and -1 for the left.
func (s *layering) pushed(vertices []int, direction int, wanted func(int) float64) map[int]float64 {
	sign := float64(direction)
	xs := make(map[int]float64, len(vertices))
	var place func(i int) float64
	place = func(i int) float64 {
		if x, done := xs[i]; done {
			return x
		}
		x := sign * wanted(i)
		for _, k := range s.alignedWith(i) {
			v := &s.vertices[k]
			rank := s.ranks[s.rankOf[k]]
			if behind := v.position - direction; behind >= 0 && behind < len(rank) {
				x = max(x, sign*place(rank[behind])+minDistance(&s.vertices[rank[behind]], v))
			}
		}
		xs[i] = sign * x
		return xs[i]
	}
	for _, i := range vertices {
		place(i)
	}
	return xs
}

// sides selects the neighbors of a vertex by their rank.
type sides struct{ above, below bool }

// minDistance returns the minimum distance between the centers of two adjacent vertices in a row of the layout: half
// of each width, plus a gap. The gap is nodeGap between two boxes, and otherwise edgeGap.
func minDistance(a, b *vertex) float64 {
	gap := nodeGap
	if a.role == heading || b.role == heading { // its size includes a margin
		gap = 0
	} else if !a.isNode || !b.isNode {
		gap = edgeGap
	}
	return (a.width+b.width)/2 + gap
}

// align moves the vertices of a rank horizontally toward their neighbors on the given sides. It keeps their order and
// minimum distances.
func (s *layering) align(rank []int, toward sides) {
	n := len(rank)
	s.scratch = slices.Grow(s.scratch[:0], 3*n)[:3*n]
	targets := s.scratch[:n]
	weights := s.scratch[n : 2*n]
	gaps := s.scratch[2*n:] // the least distance to the vertex on the left
	clear(gaps)
	for k, i := range rank {
		v := &s.vertices[i]
		targets[k], weights[k] = s.preferredX(v, toward)
		if k > 0 {
			gaps[k] = minDistance(&s.vertices[rank[k-1]], v)
		}
	}
	for k, x := range isotonic(targets, weights, gaps) {
		s.vertices[rank[k]].x = x
	}
}

// preferredX returns the weighted mean position of the neighbors of v on the given sides, and their total weight.
func (s *layering) preferredX(v *vertex, toward sides) (x, weight float64) {
	const inertia = 1e-3 // weight of the current position, which keeps a vertex without neighbors in place
	mean := weightedMean{sum: inertia * v.x, weight: inertia}
	if toward.above {
		s.addPull(&mean, v, v.above)
	}
	if toward.below {
		s.addPull(&mean, v, v.below)
	}
	return mean.sum / mean.weight, mean.weight
}

// A weightedMean accumulates a weighted sum and the total weight. The mean is their quotient.
type weightedMean struct{ sum, weight float64 }

// addPull adds the x coordinates of some neighbors of v to mean, each weighted by its link to v.
func (s *layering) addPull(mean *weightedMean, v *vertex, neighbors []int) {
	for _, n := range neighbors {
		neighbor := &s.vertices[n]
		weight := linkWeight(v, neighbor)
		mean.sum += weight * neighbor.x
		mean.weight += weight
	}
}

// linkWeight returns how strongly two linked vertices pull on each other. Dummy vertices, which are points on a link
// rather than nodes, pull harder, so that long links stay straight.
func linkWeight(a, b *vertex) float64 {
	switch {
	case a.isNode && b.isNode:
		return 1
	case a.isNode || b.isNode:
		return 2
	}
	return 8
}

// isotonic returns the positions x that minimize the weighted squared distance to the targets, subject to
// x[k] >= x[k-1] + gaps[k]. It overwrites targets with them.
//
// Subtract from each position its offset, the sum of the gaps up to it. The constraint then only says that the
// positions must not decrease, so the problem is isotonic regression. The algorithm is "pool adjacent violators"
// (Barlow, Bartholomew, Bremner and Brunk 1972). Whenever two neighbors want to be in the wrong order, it merges them
// into a pool, and puts the pool at their weighted mean.
func isotonic(targets, weights, gaps []float64) []float64 {
	pools := make([]pool, 0, 64) // on the stack
	offset := 0.0                // the sum of the gaps so far
	for k := range targets {
		offset += gaps[k]
		p := pool{mean: targets[k] - offset, weight: weights[k], count: 1}
		// While the previous pool wants to be to the right of this one, merge the two.
		for len(pools) > 0 && pools[len(pools)-1].mean > p.mean {
			p = pools[len(pools)-1].mergedWith(p)
			pools = pools[:len(pools)-1]
		}
		pools = append(pools, p)
	}
	x := targets[:0]
	offset = 0
	for _, p := range pools {
		for range p.count {
			offset += gaps[len(x)]
			x = append(x, p.mean+offset)
		}
	}
	return x
}

// A pool is a run of adjacent items that are pressed together and move as one.
type pool struct {
	mean   float64 // the weighted mean of target minus offset, over the items
	weight float64 // the total weight of the items
	count  int
}

// mergedWith returns the pool that holds the items of both p and q.
func (p pool) mergedWith(q pool) pool {
	weight := p.weight + q.weight
	return pool{mean: (p.mean*p.weight + q.mean*q.weight) / weight, weight: weight, count: p.count + q.count}
}
