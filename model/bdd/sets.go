package bdd

import (
	"cmp"
	"container/heap"
	"math"
	"math/big"
	"math/bits"
	"slices"
)

// Count returns the number of sets in f.
func (s *Families) Count(f Family) *big.Int {
	// The count of a node is the sum of the counts of its two children. Try 64-bit arithmetic first.
	overflow := uint64(0)
	small := foldFamily(s, f, 0, 1, func(_ *familyNode, lo, hi uint64) uint64 {
		sum, carry := bits.Add64(lo, hi, 0)
		overflow |= carry
		return sum
	})
	if overflow == 0 {
		return new(big.Int).SetUint64(small[f])
	}
	counts := foldFamily(s, f, big.NewInt(0), big.NewInt(1), func(_ *familyNode, lo, hi *big.Int) *big.Int {
		return new(big.Int).Add(lo, hi)
	})
	return counts[f]
}

// Sum returns the total weight of the sets in f. The weight of a set is the product of the weights of its elements.
func (s *Families) Sum(f Family, weight []float64) float64 {
	sums := foldFamily(s, f, 0, 1, func(d *familyNode, lo, hi float64) float64 {
		return lo + float64(weight[d.v]*hi) // the conversion prevents a fused multiply-add
	})
	return sums[f]
}

// AnyOf returns 1 - ∏(1 - P) over the sets in f, where P is the product of the weights of a set's elements. For minimal
// cut sets, this is the min-cut upper bound.
//
// AnyOf does not list the sets, but sums a series with one pass over the nodes for each term. It returns false if the
// series has not converged to 1e-14 after 400 terms, which happens if a set has a probability above about 0.9.
func (s *Families) AnyOf(f Family, weight []float64) (float64, bool) {
	const maxTerms = 400
	const tolerance = 1e-14 // relative to the sum of the series
	maxima := foldFamily(s, f, 0, 1, func(d *familyNode, lo, hi float64) float64 {
		return max(lo, weight[d.v]*hi)
	})
	largest := maxima[f] // the largest P of any set
	if largest >= 1 {
		return 1, true
	}
	// For one set, -log(1 - P) = P + P²/2 + P³/3 + ... Adding this up over all sets gives -log ∏(1 - P). The k-th term
	// needs the sum of P^k over the sets, which Sum calculates if each weight is raised to the k-th power.
	powers := slices.Clone(weight) // the k-th power of each weight
	total := 0.0
	for k := 1; k <= maxTerms; k++ {
		term := s.Sum(f, powers) / float64(k)
		total += term
		// Each term is at most largest times the one before, so a geometric series bounds the rest.
		rest := term * largest / (1 - largest)
		if rest <= tolerance*total {
			return -math.Expm1(-total), true // 1 - exp(-total)
		}
		for i, w := range weight {
			powers[i] *= w
		}
	}
	return 0, false
}

// Best returns the n sets in f that have the largest product of their elements' weights, largest first. The weights
// must be in [0, 1]. Ties are broken by size, and then by the elements.
//
// It returns fewer than n sets if f has no more, or if the search is canceled.
//
// It is a best-first search over the paths from the root. It knows in advance the best way to complete each path, so it
// completes only the sets that it returns.
func (s *Families) Best(f Family, weight []float64, n int) [][]int {
	logs := make([]float64, len(weight)) // products may underflow, so add logarithms instead
	for i, w := range weight {
		logs[i] = max(math.Log(w), -math.MaxFloat32) // finite even for a weight of 0, because -Inf means "no set"
	}
	best := s.bestBelow(f, logs)
	open := pathHeap{{bound: best[f], at: f}}
	var found [][]int
	for len(open) > 0 && len(found) < n {
		if !s.takeStep() { // the search is canceled
			break
		}
		p := heap.Pop(&open).(path)
		switch p.at {
		case Empty: // f has no sets
			continue
		case unit: // the path is a complete set
			found = append(found, p.elements())
		default:
			d := &s.nodes[p.at]
			with := path{
				logWeight: p.logWeight + logs[d.v],
				last:      &link{element: int(d.v), before: p.last},
				length:    p.length + 1,
			}
			open.pushEndingAt(with, d.hi, best[d.hi])
			if d.lo != Empty {
				open.pushEndingAt(p, d.lo, best[d.lo])
			}
		}
	}
	return found
}

// bestBelow returns, for each node of f, the weight and size of the best set in that node's family. logs holds the
// logarithm of each element's weight.
func (s *Families) bestBelow(f Family, logs []float64) []bound {
	noSet := bound{log: math.Inf(-1)}
	emptySet := bound{log: 0, size: 0}
	return foldFamily(s, f, noSet, emptySet, func(d *familyNode, without, hi bound) bound {
		with := bound{log: logs[d.v] + hi.log, size: hi.size + 1} // the best set that has the node's element
		if with.compare(without) < 0 {
			return with
		}
		return without
	})
}

// A bound describes the best set in a family.
type bound struct {
	log  float64 // the logarithm of the largest product of weights
	size int     // the size of the smallest set with that product
}

// compare returns a negative number if b is better than c: it has a larger product, or the same product and a smaller
// set. Logarithms are rounded to nine decimals, so that the order of summation does not matter.
func (b bound) compare(c bound) int {
	const scale = 1e9
	largerProductFirst := cmp.Compare(math.Round(c.log*scale), math.Round(b.log*scale))
	smallerSetFirst := cmp.Compare(b.size, c.size)
	return cmp.Or(largerProductFirst, smallerSetFirst)
}

// A path leads from the root of a family to a node. It represents a set of which some elements have been chosen.
type path struct {
	bound             // the best complete set that starts with the chosen elements
	logWeight float64 // the logarithm of the product of the chosen elements' weights
	at        Family  // the node at the end of the path
	last      *link   // the chosen elements, from the last to the first
	length    int     // the number of chosen elements
}

// A link is one item in the linked list of a path's elements. Paths share their common prefixes.
type link struct {
	element int
	before  *link
}

// elements returns the elements that the path has chosen, in ascending order.
func (p *path) elements() []int {
	elements := make([]int, 0, p.length)
	for l := p.last; l != nil; l = l.before {
		elements = append(elements, l.element)
	}
	slices.Reverse(elements)
	return elements
}

// A pathHeap is a heap of paths with the best bound on top. Ties are broken by the elements. So if many paths have the
// same bound, the search completes one of them before it extends the others.
type pathHeap []path

// pushEndingAt moves the end of p to the node end, and adds p to the heap. completion describes the best set below end.
func (h *pathHeap) pushEndingAt(p path, end Family, completion bound) {
	p.at = end
	p.bound = bound{log: p.logWeight + completion.log, size: p.length + completion.size}
	heap.Push(h, p)
}

// Len returns the number of paths in the heap.
func (h pathHeap) Len() int { return len(h) }

// Less reports whether path i has the better bound or, on a tie, the smaller elements.
func (h pathHeap) Less(i, j int) bool {
	if c := h[i].compare(h[j].bound); c != 0 {
		return c < 0
	}
	return slices.Compare(h[i].elements(), h[j].elements()) < 0
}

// Swap exchanges the paths i and j.
func (h pathHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }

// Push appends x, which must be a path, for package heap.
func (h *pathHeap) Push(x any) { *h = append(*h, x.(path)) }

// Pop removes and returns the last path of the slice, for package heap.
func (h *pathHeap) Pop() any {
	last := len(*h) - 1
	p := (*h)[last]
	*h = (*h)[:last]
	return p
}
