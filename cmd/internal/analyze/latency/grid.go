package latency

import (
	"cmp"
	"math"
	"slices"

	"nines/model/dist"
)

const (
	maxAtoms = 64    // further exact times are rounded to the grid
	tie      = 1e-14 // the relative rounding error up to which a sum of times equals a limit
)

// A grid holds distributions of times from 0 to a limit, at equally spaced points. It rounds all times in the same
// direction. So the share that it finds within the limit is a lower bound if it rounds up, and otherwise an upper bound.
type grid struct {
	*convolver
	limit    float64
	roundsUp bool
}

// A spread is a distribution of times on a grid. It leaves out the times above the limit.
type spread struct {
	atoms []atom    // exact times, so that fixed times that add up to the limit meet it
	cells []float64 // the probability of each point of the grid; nil if all are 0
}

type atom struct{ time, weight float64 }

func at(time, weight float64) spread { return spread{atoms: []atom{{time: time, weight: weight}}} }

func isWithin(time, limit float64) bool { return time <= limit*(1+tie) }

func (s spread) total() float64 {
	sum := 0.0
	for _, a := range s.atoms {
		sum += a.weight
	}
	for _, p := range s.cells {
		sum += p
	}
	return sum
}

func (g grid) size() int { return len(g.roots) }

func (g grid) timeOf(cell int) float64 { return g.limit * float64(cell) / float64(g.size()-1) }

// cellOf rounds a time within the limit to a point of the grid.
func (g grid) cellOf(time float64) int {
	position := min(1, time/g.limit) * float64(g.size()-1)
	if g.roundsUp {
		return int(math.Ceil(position))
	}
	return int(position)
}

// draw returns the spread of a distribution.
func (g grid) draw(law dist.Law) spread {
	switch law := law.(type) {
	case dist.Fixed:
		return g.tidy(at(law.Time, 1))
	case dist.Empirical:
		var s spread
		for _, time := range law.Samples {
			s.atoms = append(s.atoms, atom{time: time, weight: 1 / float64(len(law.Samples))})
		}
		return g.tidy(s)
	}
	cells := make([]float64, g.size())
	before := 0.0
	for i := range cells {
		upTo := law.CDF(g.timeOf(i))
		if g.roundsUp {
			cells[i] = upTo - before
		} else {
			cells[max(0, i-1)] += upTo - before
		}
		before = upTo
	}
	return spread{cells: cells}
}

// tidy merges equal atoms, drops those above the limit, and rounds them to the grid if too many are left. It changes s.
func (g grid) tidy(s spread) spread {
	slices.SortFunc(s.atoms, func(a, b atom) int { return cmp.Compare(a.time, b.time) })
	var atoms []atom
	for _, a := range s.atoms {
		switch last := len(atoms) - 1; {
		case a.weight == 0 || !isWithin(a.time, g.limit):
		case last >= 0 && isWithin(a.time, atoms[last].time):
			atoms[last].weight += a.weight
		default:
			atoms = append(atoms, a)
		}
	}
	s.atoms = atoms
	if len(atoms) <= maxAtoms {
		return s
	}
	return spread{cells: g.rounded(s)}
}

// rounded returns a copy of the cells of s that includes its atoms.
func (g grid) rounded(s spread) []float64 {
	cells := make([]float64, g.size())
	copy(cells, s.cells)
	for _, a := range s.atoms {
		cells[g.cellOf(a.time)] += a.weight
	}
	return cells
}

// addShifted adds weight times from to cells, shift points later. It returns cells, which it allocates if necessary.
func addShifted(cells, from []float64, shift int, weight float64) []float64 {
	if from == nil {
		return cells
	}
	if cells == nil {
		cells = make([]float64, len(from))
	}
	for i, p := range from[:len(from)-shift] {
		cells[i+shift] += weight * p
	}
	return cells
}

// mix returns a plus weight times b.
func (g grid) mix(a, b spread, weight float64) spread {
	if weight == 0 {
		return a
	}
	s := spread{atoms: slices.Clone(a.atoms), cells: addShifted(slices.Clone(a.cells), b.cells, 0, weight)}
	for _, x := range b.atoms {
		s.atoms = append(s.atoms, atom{time: x.time, weight: weight * x.weight})
	}
	return g.tidy(s)
}

// sum returns the spread of the sum of two independent times.
func (g grid) sum(a, b spread) spread {
	var s spread
	if a.cells != nil && b.cells != nil {
		s.cells = g.convolve(a.cells, b.cells)
	}
	for _, x := range a.atoms {
		s.cells = addShifted(s.cells, b.cells, g.cellOf(x.time), x.weight)
		for _, y := range b.atoms {
			s.atoms = append(s.atoms, atom{time: x.time + y.time, weight: x.weight * y.weight})
		}
	}
	for _, y := range b.atoms {
		s.cells = addShifted(s.cells, a.cells, g.cellOf(y.time), y.weight)
	}
	return g.tidy(s)
}

// cut returns s without the times above timeout.
func (g grid) cut(s spread, timeout float64) spread {
	s.atoms = slices.DeleteFunc(slices.Clone(s.atoms), func(a atom) bool { return !isWithin(a.time, timeout) })
	s.cells = slices.Clone(s.cells)
	for i := range s.cells {
		if !isWithin(g.timeOf(i), timeout) {
			s.cells[i] = 0
		}
	}
	return s
}

// within returns s given that it is at most timeout, which has the probability share. Rounding moves some times across
// the timeout. The result still adds up to 1, because what it lacked would count as late at any limit.
func (g grid) within(s spread, timeout, share float64) spread {
	s = g.mix(spread{}, g.cut(s, timeout), 1/share)
	excess := s.total() - 1
	switch {
	case s.cells == nil:
	case excess < 0 && isWithin(timeout, g.limit):
		s.cells[g.cellOf(timeout)] -= excess
	case !g.roundsUp && excess > 0:
		s = spread{cells: g.rounded(s)}
		left := 1.0
		for i, p := range s.cells {
			s.cells[i] = min(p, left)
			left -= s.cells[i]
		}
	}
	return s
}

// capped returns the spread of a time that ends at timeout at the latest. A timeout of 0 is none.
func (g grid) capped(s spread, timeout float64) spread {
	if timeout == 0 {
		return s
	}
	s = g.cut(s, timeout)
	return g.mix(s, at(timeout, 1), max(0, 1-s.total()))
}
