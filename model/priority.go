package model

// A Priority decides which requests an overloaded node serves first. A larger value is served earlier.
type Priority uint8

const (
	AnyPriority Priority = iota // the model has no priorities, or a node covers the requests of all of them
	LowPriority
	NormalPriority
	HighPriority
)

// A View marks a node that represents another node for some of its requests.
//
// A node is a gate of the dependency graph. It has one outcome distribution (Shares): the shares of its requests that
// succeed, get a wrong answer or get none. But under overload these shares depend on the priority. So the nodes between
// a caller and a capacity limit are copied for each priority that passes through them. The copies have the name of the
// original and share its components.
type View struct {
	Of int // the original node, or None in a subsystem that lacks it

	// Priority is the priority of the requests. None of the demands on the node (Node.Loads) may have a lower one.
	// Demands with a higher priority use up capacity, but do not count toward the outcome of the node.
	Priority Priority
}

// Original returns the node that the given node was copied from, if it is a View: a copy that represents the requests
// of one priority. It follows copies of copies. Any other node is returned unchanged.
func (s *System) Original(node int) int {
	for s.Nodes[node].View != nil && s.Nodes[node].View.Of != None {
		node = s.Nodes[node].View.Of
	}
	return node
}

// ServesFirst reports whether l, one of n.Loads, has a higher priority than the requests that n represents.
func (n *Node) ServesFirst(l Load) bool {
	return n.View != nil && n.View.Priority != AnyPriority && l.Priority > n.View.Priority
}

// LoadAhead returns the requests per second that reach n with a higher priority than the requests that n represents.
// They use its capacity first. Requests that another node, such as a cache, answers before they reach n do not count.
// The argument of gives the outcome distribution of such a node.
func (n *Node) LoadAhead(of func(cache int) Shares) float64 {
	total := 0.0
	for _, l := range n.Loads {
		if n.ServesFirst(l) {
			total += l.arriving(of)
		}
	}
	return total
}

// ShedAfter returns the outcome distribution s after the requests beyond the capacity are rejected. load is the rate of
// the requests that s describes. ahead is the rate of the requests with a higher priority, which use the capacity
// first. All arguments are in requests per second. See Shed.
func (s Shares) ShedAfter(capacity, ahead, load float64) Shares {
	if ahead == 0 {
		return s.Shed(capacity, load)
	}
	answered := s.OK + s.Wrong // only this share of the requests uses capacity
	switch {
	case (ahead+load)*answered <= capacity*(1+loadTolerance): // everything fits
		return s
	case ahead*answered >= capacity*(1-loadTolerance): // the load ahead uses all of the capacity
		return Always(NoAnswer)
	}
	return s.Shed(capacity-ahead*answered, load)
}
