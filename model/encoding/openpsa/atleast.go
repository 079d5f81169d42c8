package openpsa

import "slices"

// fewerUp returns the formula that is true when fewer than k children are up. Each element of children
// is the formula for the failure of one child. A child can appear more than once.
func (e *encoder) fewerUp(k int, children []formula) formula {
	c := atLeastBuilder{encoder: e, appearances: map[string]int{}, known: map[subproblem]formula{}}
	for _, f := range children {
		c.appearances[f.key()]++
		if c.appearances[f.key()] == 1 {
			c.args = append(c.args, f)
		}
	}
	minFailed := len(children) - k + 1
	// Find the arguments that might become constant or equal when they are simplified. That does no harm in a plain
	// "or" (minFailed is 1) or a plain "and" (all children must fail).
	if 1 < minFailed && minFailed < len(children) {
		c.entangled = e.entangled(c.args)
	}
	byDecreasingRank := func(f, g formula) int { return c.rank(g) - c.rank(f) }
	slices.SortStableFunc(c.args, byDecreasingRank)
	return c.atLeast(minFailed, 0)
}

// An atLeastBuilder builds an atleast formula whose arguments may be repeated, or may become equal when
// they are simplified. The fault tree tool SCRAM 0.16 gives wrong results for such formulas. The builder
// takes those arguments out of the atleast by Shannon decomposition: it handles the cases that each one is
// true and false separately. For example, "at least 2 of (a, a, b, c)" becomes "a or at least 2 of (b, c)".
type atLeastBuilder struct {
	*encoder
	args        []formula              // the distinct arguments, by decreasing rank
	appearances map[string]int         // how often each argument appears, by key
	entangled   map[string]bool        // by key: simplification could make the argument constant or equal to another
	known       map[subproblem]formula // the results of atLeast
}

// A subproblem holds the arguments of one call to atLeastBuilder.atLeast.
type subproblem struct{ k, from int }

// rank orders the arguments for decomposition. It returns 1 if the argument f can stay in the atleast formula. It
// returns a higher number if f must be taken out, because it is repeated or entangled (see [encoder.entangled]).
func (c *atLeastBuilder) rank(f formula) int {
	if c.entangled[f.key()] {
		return 1 + c.appearances[f.key()]
	}
	return c.appearances[f.key()]
}

// atLeast returns the formula that is true when at least k of c.args[from:] are true, counting each
// argument as often as it appears. It defines helper gates as needed.
func (c *atLeastBuilder) atLeast(k, from int) formula {
	switch {
	case k <= 0:
		return always // the constant formula true
	case from == len(c.args) || c.rank(c.args[from]) == 1:
		// The arguments are sorted by decreasing rank, so none of the rest needs decomposition.
		return atLeastOf(k, c.args[from:])
	}
	at := subproblem{k: k, from: from}
	if f, ok := c.known[at]; ok {
		return f
	}
	f := c.args[from]
	name := c.names.unique("g") // a new name for the helper gate
	// If f is true, each of its appearances counts toward k.
	with := and(f, c.atLeast(k-c.appearances[f.key()], from+1))
	// This case need not say "not f", because k other true arguments are enough whatever f is.
	without := c.atLeast(k, from+1)
	c.known[at] = c.define(name, noLabel, or(with, without))
	return c.known[at]
}

// maxVisited limits the number of formulas that entangled visits for one atleast.
const maxVisited = 1 << 20

// entangled finds the arguments that could become constant, or equal to another argument, when they are simplified.
// For example, "a and (a or b)" simplifies to "a". The result is indexed by the arguments' keys.
//
// An argument is entangled if it shares a basic event with another argument. The exception is a pure "and" or a pure
// "or" that also has an event of its own, because simplification cannot remove that event. If the search visits more
// than maxVisited formulas, all arguments count as entangled.
func (e *encoder) entangled(args []formula) map[string]bool {
	users := map[string]int{} // the number of arguments that depend on each event
	supports := make([]support, len(args))
	budget := maxVisited
	for i, f := range args {
		supports[i] = support{encoder: e, seen: map[string]bool{}, budget: &budget}
		supports[i].visit(f)
		for _, event := range supports[i].events {
			users[event]++
		}
	}
	found := map[string]bool{}
	for i, s := range supports {
		hasShared := slices.ContainsFunc(s.events, func(event string) bool { return users[event] > 1 })
		hasOwn := slices.ContainsFunc(s.events, func(event string) bool { return users[event] == 1 })
		staysDistinct := hasOwn && s.connective != mixedConnectives
		gaveUp := budget < 0
		found[args[i].key()] = gaveUp || (hasShared && !staysDistinct)
	}
	return found
}

// A support collects the basic events that a formula depends on.
type support struct {
	*encoder
	seen       map[string]bool // the keys of the gates and events visited
	events     []string
	connective string // "and" or "or" if that is the only one seen, "" if there is none, or else mixedConnectives
	budget     *int   // the number of formulas that may still be visited; shared by the supports of all arguments
}

// mixedConnectives is the connective of a formula that is neither a pure "and" nor a pure "or".
const mixedConnectives = "mixed"

// visit walks the formula f, following references to gates. It appends each new basic event or constant to s.events,
// and updates s.connective. Each formula that it visits takes 1 from s.budget, and it stops when that runs out.
func (s *support) visit(f formula) {
	*s.budget--
	if *s.budget < 0 {
		return
	}
	switch f.op {
	case "gate", "basic-event", "constant":
		if s.seen[f.key()] {
			return
		}
		s.seen[f.key()] = true
		if f.op == "gate" {
			s.visit(s.defined[f.name]) // the gate's own formula
		} else {
			s.events = append(s.events, f.name)
		}
		return
	}
	switch {
	case s.connective == "" && (f.op == "or" || f.op == "and"):
		s.connective = f.op
	case s.connective != f.op:
		s.connective = mixedConnectives
	}
	for _, arg := range f.args {
		s.visit(arg)
	}
}
