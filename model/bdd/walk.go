package bdd

import (
	"cmp"
	"slices"
)

// wordBits is the number of bits in a word of the bit set Manager.marks. Node n has bit n%wordBits of word n/wordBits.
const wordBits = 64

// Size returns the number of distinct nodes in the diagrams of the functions, not counting the constant.
func (m *Manager) Size(fs ...Ref) int { return len(m.nodesOf(fs)) }

// Widths returns, for each variable, the number of its nodes in the diagrams of the functions.
func (m *Manager) Widths(fs ...Ref) []int {
	widths := make([]int, m.Vars())
	for _, n := range m.nodesOf(fs) {
		widths[m.nodes[n].v]++
	}
	return widths
}

// Support returns the variables that any of the functions depends on, from the top of the order to the bottom.
func (m *Manager) Support(fs ...Ref) []int {
	var support []int
	for _, n := range m.reachable(fs...) {
		v := int(m.nodes[n].v)
		// The nodes are sorted by level, so those of one variable are adjacent.
		if len(support) == 0 || support[len(support)-1] != v {
			support = append(support, v)
		}
	}
	return support
}

// reachable returns the distinct nodes in the diagrams of the functions, without the constant, from the top level to
// the bottom.
func (m *Manager) reachable(fs ...Ref) []uint32 { return m.sortByLevel(m.nodesOf(fs)) }

// nodesOf is like reachable, but does not sort the nodes.
func (m *Manager) nodesOf(fs []Ref) []uint32 {
	var found []uint32
	for _, f := range fs {
		found = m.appendUnmarked(f.node(), found)
	}
	for _, n := range found { // clear the marks
		m.marks[n/wordBits] &^= 1 << (n % wordBits)
	}
	return found
}

// sortByLevel returns the nodes in order from the top level to the bottom. The sort is stable, and may reorder found.
func (m *Manager) sortByLevel(found []uint32) []uint32 {
	level := func(n uint32) int32 { return m.level[m.nodes[n].v] }
	if len(found) < m.Vars()/16 { // for few nodes, a comparison sort is faster than the counting sort below
		slices.SortStableFunc(found, func(a, b uint32) int { return cmp.Compare(level(a), level(b)) })
		return found
	}
	// Count the nodes on each level, and then add up the counts to get each level's first position in the result.
	start := make([]int, m.Vars()+1)
	for _, n := range found {
		start[level(n)+1]++
	}
	for l := 1; l < len(start); l++ {
		start[l] += start[l-1]
	}
	sorted := make([]uint32, len(found))
	for _, n := range found {
		l := level(n)
		sorted[start[l]] = n
		start[l]++
	}
	return sorted
}

// appendUnmarked marks node n and its descendants, appends those that were not marked before to found, and returns
// found.
func (m *Manager) appendUnmarked(n uint32, found []uint32) []uint32 {
	// The loop follows the high edges, which saves half of the recursion.
	for n != constantNode {
		if isNew := m.mark(n); !isNew {
			break
		}
		found = append(found, n)
		d := &m.nodes[n]
		found = m.appendUnmarked(d.lo.node(), found)
		n = d.hi.node()
	}
	return found
}

// mark marks node n, and reports whether it was unmarked before.
func (m *Manager) mark(n uint32) bool {
	if int(n/wordBits) >= len(m.marks) {
		// The bit set is too short. Give it one bit for each node that m.nodes has room for.
		marks := make([]uint64, cap(m.nodes)/wordBits+1)
		copy(marks, m.marks)
		m.marks = marks
	}
	word := &m.marks[n/wordBits]
	bit := uint64(1) << (n % wordBits)
	old := *word
	*word |= bit
	return old&bit == 0
}

// marked reports whether node n is marked.
func (m *Manager) marked(n uint32) bool {
	return int(n/wordBits) < len(m.marks) && m.marks[n/wordBits]&(1<<(n%wordBits)) != 0
}
