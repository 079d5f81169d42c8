package graph

// assignCoordinates gives the vertices their places across: each is drawn to the
// mean of its neighbours, rank after rank, without changing the order.
func (s *layering) assignCoordinates() {
	const rounds = 16
	for _, rank := range s.ranks {
		x := 0.0
		for k, i := range rank {
			if k > 0 {
				x += minDistance(&s.vertices[rank[k-1]], &s.vertices[i])
			}
			s.vertices[i].x = x
		}
	}
	for round := range rounds {
		both := round >= rounds/2
		for r := range s.ranks {
			s.align(s.ranks[r], true, both)
		}
		for r := len(s.ranks) - 1; r >= 0; r-- {
			s.align(s.ranks[r], both, true)
		}
	}
}

// minDistance returns the least distance between the centres of neighbours in a rank.
func minDistance(a, b *vertex) float64 {
	gap := nodeGap
	if !a.node && !b.node {
		gap = edgeGap
	}
	return (a.width+b.width)/2 + gap
}

// align moves the vertices of a rank towards their neighbours above, below, or
// both.
func (s *layering) align(rank []int, up, down bool) {
	wish, weight, least := make([]float64, len(rank)), make([]float64, len(rank)), make([]float64, len(rank))
	for k, i := range rank {
		v := &s.vertices[i]
		const inert = 1e-3
		sum, total := inert*v.x, inert
		pull := func(near []int) {
			for _, n := range near {
				w, weight := &s.vertices[n], 2.0
				switch { // links that pass through ranks stay straight
				case v.node && w.node:
					weight = 1
				case !v.node && !w.node:
					weight = 8
				}
				sum, total = sum+weight*w.x, total+weight
			}
		}
		if up {
			pull(v.up)
		}
		if down {
			pull(v.down)
		}
		wish[k], weight[k] = sum/total, total
		if k > 0 {
			least[k] = minDistance(&s.vertices[rank[k-1]], v)
		}
	}
	for k, x := range isotonic(wish, weight, least) {
		s.vertices[rank[k]].x = x
	}
}

// isotonic finds the places x nearest to the wishes, by weighted squares, with
// x[k] >= x[k-1] + least[k]: isotonic regression by pooling adjacent violators
// (Barlow, Bartholomew, Bremner, Brunk 1972) of the wishes less the distances.
func isotonic(wish, weight, least []float64) []float64 {
	type pool struct {
		mean, weight float64
		count        int
	}
	var pools []pool
	offset := make([]float64, len(wish))
	for k := range wish {
		if k > 0 {
			offset[k] = offset[k-1] + least[k]
		}
		p := pool{wish[k] - offset[k], weight[k], 1}
		for len(pools) > 0 && pools[len(pools)-1].mean > p.mean {
			last := pools[len(pools)-1]
			pools = pools[:len(pools)-1]
			total := last.weight + p.weight
			p = pool{(last.mean*last.weight + p.mean*p.weight) / total, total, last.count + p.count}
		}
		pools = append(pools, p)
	}
	x := make([]float64, 0, len(wish))
	for _, p := range pools {
		for range p.count {
			x = append(x, p.mean+offset[len(x)])
		}
	}
	return x
}
