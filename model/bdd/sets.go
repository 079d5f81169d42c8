package bdd

import (
	"cmp"
	"container/heap"
	"math"
	"math/big"
	"math/bits"
	"slices"
)

// Count returns the number of sets in f, however large.
func (s *Families) Count(f Family) *big.Int {
	overflow := uint64(0)
	small := foldFamily(s, f, 0, 1, func(_ *familyNode, lo, hi uint64) uint64 {
		sum, carry := bits.Add64(lo, hi, 0)
		overflow |= carry
		return sum
	})
	if overflow == 0 {
		return new(big.Int).SetUint64(small[f])
	}
	return foldFamily(s, f, big.NewInt(0), big.NewInt(1), func(_ *familyNode, lo, hi *big.Int) *big.Int {
		return new(big.Int).Add(lo, hi)
	})[f]
}

// Sum returns the sum over the sets of f of the product of their elements' weights.
func (s *Families) Sum(f Family, weight []float64) float64 {
	return foldFamily(s, f, 0, 1, func(d *familyNode, lo, hi float64) float64 { return lo + float64(weight[d.v]*hi) })[f]
}

// AnyOf returns the probability that at least one of independent things happens, one for each set of f with the product of its elements'
// weights as its probability: 1 - prod(1 - P). The logarithm of the product is the sum over k of sum(P^k)/k, a pass over the nodes
// for each k. It is false if a set is so likely, above 0.9, that the series does not converge to 1e-14 in time.
func (s *Families) AnyOf(f Family, weight []float64) (float64, bool) {
	largest := foldFamily(s, f, 0, 1, func(d *familyNode, lo, hi float64) float64 { return max(lo, weight[d.v]*hi) })[f]
	if largest >= 1 {
		return 1, true
	}
	powers := slices.Clone(weight)
	total := 0.0
	for k := 1; k <= 400; k++ {
		term := s.Sum(f, powers) / float64(k)
		total += term
		if rest := term * largest / (1 - largest); rest <= 1e-14*total {
			return -math.Expm1(-total), true
		}
		for i, w := range weight {
			powers[i] *= w
		}
	}
	return 0, false
}

// Best lists n sets of f by the product of their elements' weights, from 0 to 1, the largest first; equal ones by size, then by their
// elements. It looks at no more sets than it lists: the largest product below each node bounds what a path to it can become, and paths are
// followed in the order of these bounds.
func (s *Families) Best(f Family, weight []float64, n int) [][]int {
	logs := make([]float64, len(weight)) // products may be smaller than any float64
	for i, w := range weight {
		logs[i] = max(math.Log(w), -math.MaxFloat32)
	}
	below := foldFamily(s, f, bound{math.Inf(-1), 0}, bound{}, func(d *familyNode, lo, hi bound) bound {
		with := bound{logs[d.v] + hi.log, hi.size + 1}
		if with.compare(lo) < 0 {
			return with
		}
		return lo
	})
	open := pathHeap{{bound: below[f], at: f}}
	var found [][]int
	for len(open) > 0 && len(found) < n && s.step() {
		p := heap.Pop(&open).(path)
		switch p.at {
		case Empty:
		case unit:
			found = append(found, p.elements())
		default:
			d := &s.nodes[p.at]
			with := path{weight: p.weight + logs[d.v], at: d.hi, last: &link{int(d.v), p.last}, length: p.length + 1}
			with.bound = bound{with.weight + below[d.hi].log, with.length + below[d.hi].size}
			heap.Push(&open, with)
			if d.lo != Empty {
				p.at, p.bound = d.lo, bound{p.weight + below[d.lo].log, p.length + below[d.lo].size}
				heap.Push(&open, p)
			}
		}
	}
	return found
}

// bound is the logarithm of the largest product of a set, and the size of the smallest set with that product.
type bound struct {
	log  float64
	size int
}

// compare puts the larger product first, then the smaller set. Logarithms that differ only by the order in which they were added up count
// as equal.
func (b bound) compare(c bound) int {
	return cmp.Or(cmp.Compare(math.Round(c.log*1e9), math.Round(b.log*1e9)), cmp.Compare(b.size, c.size))
}

// path leads from the root to a node.
type path struct {
	bound          // of the best set that it can become
	weight float64 // logarithm of the product of its elements' weights
	at     Family
	last   *link // its elements, the last first
	length int   // how many they are
}

type link struct {
	element int
	before  *link
}

func (p *path) elements() []int {
	elements := make([]int, 0, p.length)
	for l := p.last; l != nil; l = l.before {
		elements = append(elements, l.element)
	}
	slices.Reverse(elements)
	return elements
}

// pathHeap is a heap of paths by what to follow first. Of equal ones a path is followed to its end before others are begun, so that their
// number does not matter.
type pathHeap []path

func (h pathHeap) Len() int { return len(h) }
func (h pathHeap) Less(i, j int) bool {
	c := h[i].compare(h[j].bound)
	return c < 0 || c == 0 && slices.Compare(h[i].elements(), h[j].elements()) < 0
}
func (h pathHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *pathHeap) Push(x any)   { *h = append(*h, x.(path)) }
func (h *pathHeap) Pop() any {
	last := len(*h) - 1
	p := (*h)[last]
	*h = (*h)[:last]
	return p
}
