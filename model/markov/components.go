package markov

import "slices"

// unreached is the component of a state that cannot be reached. During the search, it is also the component of each
// state whose component is not complete yet.
const unreached = -1

// unseen is the low link of a state that the search has not discovered.
const unseen = 0

// components holds the strongly connected components of the reachable states of a chain. They are in reverse
// topological order: no transition leads to a component with a higher number.
type components struct {
	of    []int32 // by state: its component, or unreached
	first []int32 // component k is list[first[k]:first[k+1]]
	list  []int32 // the reachable states, grouped by component
}

// count returns the number of strongly connected components in k.
func (k *components) count() int { return len(k.first) - 1 }

// states returns the states of the strongly connected component n, in ascending order.
func (k *components) states(n int) []int32 { return k.list[k.first[n]:k.first[n+1]] }

// findComponents finds the strongly connected components of the states that can be reached from the distribution from.
// It ignores the transitions out of the states in stop, which may be nil.
//
// It uses Tarjan's algorithm (1972), with an explicit stack instead of recursion.
func (c *Chain) findComponents(from []float64, stop Set) *components {
	t := tarjanSearch{
		chain: c,
		stop:  stop,
		found: &components{of: slices.Repeat([]int32{unreached}, c.Len()), first: []int32{0}},
		low:   make([]int32, c.Len()),
	}
	for root, p := range from {
		if p != 0 && t.low[root] == unseen {
			t.explore(int32(root))
		}
	}
	return t.found
}

// A tarjanSearch holds the state of a depth-first search for strongly connected components.
type tarjanSearch struct {
	chain *Chain
	stop  Set         // the states whose transitions are ignored; may be nil
	found *components // the components that are complete

	seen int32         // the number of states seen so far; they are numbered from 1 in the order of discovery
	open []int32       // the seen states whose component is not known yet
	path []tarjanVisit // from the root to the current state

	// low holds the low link of each state, or unseen. The low link is the smallest number among the open states that
	// the state is known to reach.
	low []int32
}

// A tarjanVisit is a state on the current path of the search.
type tarjanVisit struct {
	state     int32
	number    int32 // its order of discovery
	openIndex int   // its position in tarjanSearch.open
	next      int   // the position in the chain of the next transition to follow
}

// explore finds the components of all unseen states that can be reached from root.
func (t *tarjanSearch) explore(root int32) {
	c := t.chain
	t.enter(root)
	for len(t.path) > 0 {
		v := &t.path[len(t.path)-1]
		exhausted := v.next >= c.start[v.state+1]
		if exhausted || (t.stop != nil && t.stop[v.state]) {
			t.leave()
			continue
		}
		to := c.to[v.next]
		v.next++
		if t.low[to] == unseen {
			t.enter(to)
		} else if t.found.of[to] == unreached { // to is still in open
			t.low[v.state] = min(t.low[v.state], t.low[to])
		}
	}
}

// enter starts the visit of an unseen state. It gives the state the next number, and pushes it onto t.path and t.open.
func (t *tarjanSearch) enter(state int32) {
	t.seen++
	t.low[state] = t.seen
	t.path = append(t.path, tarjanVisit{
		state:     state,
		number:    t.seen,
		openIndex: len(t.open),
		next:      t.chain.start[state],
	})
	t.open = append(t.open, state)
}

// leave ends the visit of the last state on t.path, and pops it. If that state is the root of a strongly connected
// component, leave moves the whole component from t.open to t.found. Otherwise it passes the state's low link on to
// its parent.
func (t *tarjanSearch) leave() {
	v := t.path[len(t.path)-1]
	t.path = t.path[:len(t.path)-1]
	if low := t.low[v.state]; low < v.number { // it reaches an earlier state, so they share a component
		parent := t.path[len(t.path)-1].state
		t.low[parent] = min(t.low[parent], low)
		return
	}
	// The component consists of the state and all later states in open.
	states := t.open[v.openIndex:]
	t.open = t.open[:v.openIndex]
	slices.Sort(states)
	found := t.found
	for _, i := range states {
		found.of[i] = int32(found.count())
	}
	found.list = append(found.list, states...)
	found.first = append(found.first, int32(len(found.list)))
}

// isClosed reports whether no transition of c leaves the strongly connected component n.
func (k *components) isClosed(c *Chain, n int) bool {
	for _, i := range k.states(n) {
		to, _ := c.Row(int(i))
		for _, j := range to {
			if k.of[j] != int32(n) {
				return false
			}
		}
	}
	return true
}
