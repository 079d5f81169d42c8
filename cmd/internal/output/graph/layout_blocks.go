package graph

// alignSeries sets the x coordinates of a block diagram. Blocks in series get the same x, and parallel branches lie
// side by side, centered on the line that they interrupt.
func (s *layering) alignSeries() {
	// The vertex that precedes another in series is the last one that all paths to it pass: its immediate dominator.
	const none = -1
	before := make([]int, len(s.vertices))
	last := none
	for _, rank := range s.ranks {
		for _, i := range rank {
			last = i
			before[i] = none
			for k, other := range s.vertices[i].above {
				if k == 0 {
					before[i] = other
				}
				for other != before[i] {
					if s.rankOf[other] > s.rankOf[before[i]] {
						other = before[other]
					} else {
						before[i] = before[before[i]]
					}
				}
			}
		}
	}
	s.centerSeries(none, last, before)
}

// centerSeries centers the vertices after start and up to end on x = 0. It returns them and their width.
func (s *layering) centerSeries(start, end int, before []int) (vertices []int, width float64) {
	for i := end; i != start; i = before[i] {
		v := &s.vertices[i]
		vertices = append(vertices, i)
		width = max(width, v.width)
		var branches []int
		total := -nodeGap
		for _, branchEnd := range v.above {
			branch, branchWidth := s.centerSeries(before[i], branchEnd, before)
			for _, k := range branch {
				s.vertices[k].x += total + nodeGap + branchWidth/2
			}
			total += nodeGap + branchWidth
			branches = append(branches, branch...)
		}
		for _, k := range branches {
			s.vertices[k].x -= total / 2
		}
		vertices = append(vertices, branches...)
		width = max(width, total)
	}
	return vertices, width
}
