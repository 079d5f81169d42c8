package bdd

import "slices"

// A Ref is a Boolean function of the variables of one manager. Its lowest bit says whether the function is
// complemented, and the other bits are the index of a node. The zero value is the constant False.
type Ref uint32

// The constant functions. They are the same in every manager.
const (
	False Ref = 0
	True  Ref = 1
)

// Not returns the negation of f.
func (f Ref) Not() Ref { return f ^ 1 }

// refTo returns the function of the node with the index n, not complemented.
func refTo(n uint32) Ref { return Ref(n << 1) }

// node returns the index of the root node of f.
func (f Ref) node() uint32 { return uint32(f >> 1) }

// sign returns the complement bit of f. So g^f.sign() negates g exactly if f is complemented.
func (f Ref) sign() Ref { return f & 1 }

// isConstant reports whether f is True or False.
func (f Ref) isConstant() bool { return f <= True }

// A Manager holds the variables and nodes of a set of diagrams, and a cache of the results of operations.
//
// Errors are sticky. Once a limit is reached or the context is canceled, every operation returns False at once, and Err
// returns the reason.
type Manager struct {
	limits         // the node limit, the context and the sticky error
	nodes  []node  // nodes[constantNode] is the constant False
	tables []table // by variable: its unique table
	level  []int32 // by variable: its position in the order, with 0 at the top
	varAt  []int32 // by level: the variable there
	groups []group // by variable: the group that it belongs to
	cache  cache
	marks  []uint64 // a scratch bit set over the nodes; all zero between operations

	// The roots for garbage collection.
	protected     map[uint32]int // by node: how often it is protected
	results       []Ref          // the results of operations; Collect drops all but the first keptResults
	keptResults   int            // the number of these that Keep has made permanent
	intermediates []Ref          // the intermediate results of the current operation

	epoch               uint   // counts garbage collections, after which a node index may mean another function
	firstFree           uint32 // the first node of the free list, or 0
	parentless          uint32 // the newest node, as long as no node refers to it; otherwise noNode
	live                int    // the number of nodes in use
	liveAfterCollection int    // the value of live after the last garbage collection

	// Thresholds for the number of nodes in use.
	interruptAt int // the current operation is interrupted at this number; it equals either collectAt or maxNodes
	collectAt   int // garbage is collected at this number
	siftAt      int // the variables are reordered (sifted) if more than this many nodes survive a collection

	reorder bool // see Options.Reorder
}

const (
	initialSize   = 1 << 10 // the number of nodes and cache entries that a new Manager or Families has room for
	initialSiftAt = 1 << 16 // the first value of Manager.siftAt, unless the node limit is low
)

// New returns a manager that has no variables yet and works within the limits in opts.
func New(opts Options) *Manager {
	m := &Manager{limits: opts.limits(), reorder: opts.Reorder, protected: map[uint32]int{}, parentless: noNode}
	m.interruptAt = m.maxNodes
	m.siftAt = min(initialSiftAt, m.maxNodes/8)
	m.collectAt = m.maxNodes / 2
	if m.reorder {
		// Collect garbage much earlier, because the variables can only be reordered after a collection.
		m.collectAt = 2 * m.siftAt
	}
	m.nodes = make([]node, 1, initialSize)
	m.nodes[constantNode].v = noVar
	m.cache.resize(initialSize)
	return m
}

// Renew removes all variables, invalidates all functions, and sets new limits. The old nodes stay in memory as garbage.
// If the caller builds the same functions again, the manager finds these nodes and need not create them.
// If the variables have been reordered, or if opts.Reorder differs from the old setting, Renew starts from
// scratch instead.
func (m *Manager) Renew(opts Options) {
	reordered := !slices.IsSorted(m.varAt)
	if reordered || opts.Reorder != m.reorder {
		*m = *New(opts)
		return
	}
	m.limits = opts.limits()
	m.interruptAt = m.maxNodes
	m.collectAt = m.maxNodes / 2
	m.liveAfterCollection = m.live
	m.level = m.level[:0]
	m.varAt = m.varAt[:0]
	m.groups = m.groups[:0]
	m.results = m.results[:0]
	m.keptResults = 0
	clear(m.protected)
}

// A group is a run of variables with consecutive numbers and levels. Reordering moves it as a whole.
type group struct {
	first, size int32
}

// Var adds a variable below all others, and returns it as a function. Variables are numbered 0, 1, 2, ... in the order
// of their creation. They keep their numbers when reordering changes their levels.
func (m *Manager) Var() Ref { return m.Group(1)[0] }

// Group adds n variables below all others, and returns them as functions. Reordering keeps them adjacent and in order.
func (m *Manager) Group(n int) []Ref {
	first := len(m.level)
	refs := make([]Ref, n)
	for i := range refs {
		v := int32(first + i)
		m.varAt = append(m.varAt, v)
		m.level = append(m.level, v)
		m.groups = append(m.groups, group{first: int32(first), size: int32(n)})
		if int(v) == len(m.tables) { // Renew may have left a table
			m.tables = append(m.tables, table{buckets: make([]uint32, minBuckets)})
		}
		refs[i] = m.makeNode(uint32(v), False, True) // "if v then True else False"
	}
	return refs
}

// Vars returns the number of variables.
func (m *Manager) Vars() int { return len(m.level) }

// Nodes returns the number of nodes in use, including garbage that has not been collected yet.
func (m *Manager) Nodes() int { return m.live }

// Literal returns variable v as a function.
func (m *Manager) Literal(v int) Ref { return m.makeNode(uint32(v), False, True) }

// Top returns the topmost variable that f depends on, or -1 if f is constant.
func (m *Manager) Top(f Ref) int {
	if f.isConstant() {
		return -1
	}
	return int(m.nodes[f.node()].v)
}

// topVar returns the variable of the root node of f, which is noVar for a constant.
func (m *Manager) topVar(f Ref) uint32 { return m.nodes[f.node()].v }

// topGroup returns the group of the topmost variable of f. f must not be constant.
func (m *Manager) topGroup(f Ref) group { return m.groups[m.nodes[f.node()].v] }

// topLevel returns the level of the topmost variable of f. For a constant it returns a level below all variables.
func (m *Manager) topLevel(f Ref) int32 {
	if f.isConstant() {
		return int32(len(m.level))
	}
	return m.level[m.nodes[f.node()].v]
}

// children returns f with its top variable set to false, and to true. f must not be constant.
func (m *Manager) children(f Ref) (lo, hi Ref) {
	d := &m.nodes[f.node()]
	return d.lo ^ f.sign(), d.hi ^ f.sign()
}

// cofactors returns f with the variable at level l set to false, and to true. f must have no variable above l.
func (m *Manager) cofactors(f Ref, l int32) (f0, f1 Ref) {
	if m.topLevel(f) != l {
		return f, f
	}
	d := &m.nodes[f.node()]
	return d.lo ^ f.sign(), d.hi ^ f.sign()
}
