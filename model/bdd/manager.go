package bdd

import "slices"

// Ref is a Boolean function of one manager's variables: the index of a node, and in the lowest bit whether it is negated.
// The zero value is the constant False.
type Ref uint32

// The constants, the same in every manager.
const (
	False Ref = 0
	True  Ref = 1
)

// Not returns the negation of f.
func (f Ref) Not() Ref { return f ^ 1 }

func (f Ref) node() uint32   { return uint32(f >> 1) }
func (f Ref) sign() Ref      { return f & 1 }
func (f Ref) constant() bool { return f <= True }

// Manager holds the variables, the nodes and the results remembered between operations.
//
// Failure is sticky: once a limit is reached or the context ends, Err tells why and every operation returns False at once.
type Manager struct {
	limits
	nodes  []node  // nodes[0] is the constant False
	tables []table // unique table of each variable
	level  []int32 // variable -> level, 0 at the top
	varAt  []int32 // level -> variable
	groups []group // by variable
	cache  cache
	marks  []uint64 // scratch bit set over nodes, all zero between operations

	protected   map[uint32]int // nodes kept by Protect
	recent      []Ref          // results since the last Collect, after those that Keep protects
	keptResults int            // how many these are
	held        []Ref          // intermediate results of an operation under way
	epoch       uint           // counts the reclaims and reorderings, after which a node may stand for another function

	free uint32 // first unused node of the free list, 0 if none
	live int    // nodes in use
	kept int    // live after the last reclaim

	limit   int // live nodes at which the operation under way stops: trigger or maxNodes
	trigger int // live nodes at which to tidy up
	siftAt  int // live nodes, after reclaiming, at which to reorder
	reorder bool
}

// New returns a manager without variables.
func New(opts Options) *Manager {
	m := &Manager{limits: opts.limits(), reorder: opts.Reorder, protected: map[uint32]int{}}
	m.limit, m.trigger = m.maxNodes, m.maxNodes/2
	m.siftAt = min(1<<16, m.maxNodes/8)
	if m.reorder {
		m.trigger = 2 * m.siftAt
	}
	m.nodes = make([]node, 1, 1<<10)
	m.nodes[0].v = noVar
	m.cache.resize(1 << 10)
	return m
}

// Renew removes all variables and functions, and sets new limits. The nodes stay, so functions that are made again over
// the same order of variables are found rather than built. After a reordering it starts from scratch.
func (m *Manager) Renew(opts Options) {
	if !slices.IsSorted(m.varAt) {
		*m = *New(opts)
		return
	}
	m.limits = opts.limits()
	m.limit, m.trigger, m.kept, m.keptResults = m.maxNodes, m.maxNodes/2, m.live, 0
	m.level, m.varAt, m.groups, m.recent = m.level[:0], m.varAt[:0], m.groups[:0], m.recent[:0]
	clear(m.protected)
}

// group is a run of variables, consecutive in number and in level, that moves as one.
type group struct {
	first, size int32
}

// Var adds a variable below all others and returns it as a function. Variables are numbered 0, 1, 2, ... as they
// are made and keep their number when reordering moves their level.
func (m *Manager) Var() Ref { return m.Group(1)[0] }

// Group adds n variables that stay adjacent and in this order.
func (m *Manager) Group(n int) []Ref {
	first := len(m.level)
	refs := make([]Ref, n)
	for i := range refs {
		v := int32(first + i)
		m.varAt, m.level = append(m.varAt, v), append(m.level, v)
		m.groups = append(m.groups, group{int32(first), int32(n)})
		if int(v) == len(m.tables) {
			m.tables = append(m.tables, table{buckets: make([]uint32, minBuckets)})
		}
		refs[i] = m.mk(uint32(v), False, True)
	}
	return refs
}

// Vars returns the number of variables.
func (m *Manager) Vars() int { return len(m.level) }

// Nodes returns the number of nodes in use, those included that the next reclaim frees.
func (m *Manager) Nodes() int { return m.live }

// Literal returns variable v as a function.
func (m *Manager) Literal(v int) Ref { return m.mk(uint32(v), False, True) }

// Top returns the topmost variable f depends on, or -1 if f is constant.
func (m *Manager) Top(f Ref) int {
	if f.constant() {
		return -1
	}
	return int(m.nodes[f.node()].v)
}

// depth returns the level of f's top variable; constants lie below all variables.
func (m *Manager) depth(f Ref) int32 {
	if f.constant() {
		return int32(len(m.level))
	}
	return m.level[m.nodes[f.node()].v]
}

// cofactors returns f with the variable at level l false and true; no variable of f lies above l.
func (m *Manager) cofactors(f Ref, l int32) (f0, f1 Ref) {
	if m.depth(f) != l {
		return f, f
	}
	d := &m.nodes[f.node()]
	return d.lo ^ f.sign(), d.hi ^ f.sign()
}
