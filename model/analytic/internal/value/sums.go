package value

// Sums adds up numbers by key. Keys stay in the order in which they first came, so that results are reproducible.
type Sums[K comparable] struct {
	Keys   []K
	Totals []float64
	index  map[K]int
}

// Add adds x to the total of a key and returns the index of the key.
func (s *Sums[K]) Add(key K, x float64) int {
	i, known := s.index[key]
	if !known {
		if s.index == nil {
			s.index = map[K]int{}
		}
		i = len(s.Keys)
		s.index[key], s.Keys, s.Totals = i, append(s.Keys, key), append(s.Totals, 0)
	}
	s.Totals[i] += x
	return i
}
