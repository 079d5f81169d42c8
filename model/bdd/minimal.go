package bdd

import "fmt"

// A Choice describes one multi-valued variable, for converting a function to a family of sets. The variable is encoded
// by a group of Boolean variables, and its cases are numbered as in [Manager.Cases].
//
// For example, a component may be working, crashed or hung. Values then lists the case "working" first, as the normal
// case. The other two cases become elements that can appear in a set. If the functions cannot distinguish several
// cases, it is enough to list one of them.
//
// A list of choices must be in the order of the variables. Its elements are numbered consecutively: first the elements
// of the first choice, then those of the second, and so on.
type Choice struct {
	Group  int   // the first variable of the group
	Values []int // the normal case, followed by one case for each element
}

// A converter holds the state of one conversion from a function to a family. It uses only operations of the manager
// that never collect garbage or reorder, so cofactors stay valid.
type converter struct {
	*Families
	m            *Manager
	choices      []Choice
	choiceOf     []int32  // by first variable of a group: the index of its choice, or noChoice
	firstElement []uint32 // by choice: the number of its first element
	maxLive      int      // the most nodes that the manager may have

	// The cached results; see lookUp and record.
	unlimited pages[Family]     // without a size limit, by function; stored as result+1, so that 0 means unknown
	limited   map[uint64]Family // with a size limit, by limitedKey
}

// noChoice marks a group of variables that no Choice describes.
const noChoice = -1

// stackCases is the number of cofactors that a conversion step can hold without allocating memory.
const stackCases = 8

// newConverter prepares a conversion of functions of m into families of sets, such as their minimal cut sets. Each
// choice describes the values of one group of variables. It panics if the choices are not in the order of the
// variables.
func (s *Families) newConverter(m *Manager, choices []Choice) *converter {
	c := &converter{
		Families:     s,
		m:            m,
		choices:      choices,
		choiceOf:     make([]int32, m.Vars()),
		firstElement: make([]uint32, len(choices)),
		maxLive:      m.live + s.maxNodes,
		limited:      map[uint64]Family{},
	}
	for i := range c.choiceOf {
		c.choiceOf[i] = noChoice
	}
	elements := 0
	for i, choice := range choices {
		if i > 0 && m.level[choice.Group] < m.level[choices[i-1].Group] {
			panic("bdd: choices are not in the order of the variables")
		}
		c.choiceOf[choice.Group] = int32(i)
		c.firstElement[i] = uint32(elements)
		elements += len(choice.Values) - 1 // the normal case is not an element
	}
	return c
}

// unbounded is the limit on the size of sets that means "no limit".
const unbounded = 1<<16 - 1

// limitedKey packs f and maxSize into one map key. maxSize is the limit on the size of sets, and fits into 16 bits.
func limitedKey(f Ref, maxSize int) uint64 { return uint64(f)<<16 | uint64(maxSize) }

// lookUp returns the result of converting f with the size limit maxSize, and reports whether that result is known. It
// is known if f is constant or the result has been recorded. After a failure, lookUp returns Empty and true.
func (c *converter) lookUp(f Ref, maxSize int) (Family, bool) {
	switch {
	case c.err != nil, f == False:
		return Empty, true
	case f == True:
		return unit, true // the family of only the empty set
	case maxSize == unbounded:
		if stored := *c.unlimited.at(uint32(f)); stored != 0 {
			return stored - 1, true
		}
		return Empty, false
	}
	r, ok := c.limited[limitedKey(f, maxSize)]
	return r, ok
}

// proceed counts one step of work, and reports whether the conversion may continue.
//
// The conversion fails if the manager has failed, or if it has created too many nodes in the manager. It gives up well
// before the manager's own limit, so that the manager stays usable.
func (c *converter) proceed() bool {
	nodeLimit := min(c.maxLive, c.m.maxNodes*3/4) // leave the manager a quarter of its nodes
	if c.m.err != nil {
		c.fail(c.m.err)
	} else if c.m.live > nodeLimit {
		c.failNodes()
	}
	return c.takeStep()
}

// expand returns the index of the topmost choice in f, and appends the cofactor of f for each of the choice's Values to
// buffer. It returns nil cofactors if the conversion must stop. It panics if the topmost group of f has no choice.
func (c *converter) expand(f Ref, buffer []Ref) (choice int, cofactors []Ref) {
	if !c.proceed() {
		return 0, nil
	}
	g := c.m.topGroup(f)
	if c.choiceOf[g.first] == noChoice {
		panic(fmt.Sprintf("bdd: no choice for the group of variable %d", g.first))
	}
	choice = int(c.choiceOf[g.first])
	var cases [stackCases]Ref
	all := c.m.Cases(f, int(g.first), int(g.size), cases[:0])
	for _, i := range c.choices[choice].Values {
		buffer = append(buffer, all[i])
	}
	return choice, buffer
}

// record caches r as the result of converting f with the size limit maxSize, and returns r. If the conversion has
// failed, it returns Empty.
func (c *converter) record(f Ref, maxSize int, r Family) Family {
	switch {
	case c.err != nil:
		return Empty
	case maxSize == unbounded:
		*c.unlimited.at(uint32(f)) = r + 1
	default:
		c.limited[limitedKey(f, maxSize)] = r
	}
	return r
}

// Minimal returns the minimal solutions of f. A solution is a set of elements that makes f true while all other groups
// are in their normal case. The argument maxSize limits the size of the solutions. If it is negative, there is no
// limit.
//
// If f is coherent, these are its minimal cut sets (Rauzy, "New algorithms for fault trees analysis", Reliability
// Engineering and System Safety 40, 1993). Otherwise they are the minimal cut sets of the smallest coherent function
// that f implies, in which every superset of a solution is also a solution.
func (s *Families) Minimal(m *Manager, f Ref, choices []Choice, maxSize int) Family {
	if maxSize < 0 {
		maxSize = unbounded
	}
	return s.newConverter(m, choices).minimal(f, min(maxSize, unbounded))
}

// minimal returns the minimal solutions of f within the size limit maxSize. A solution is a set of elements that makes
// f true while all other groups are in their normal case. It caches its results, and returns Empty after a failure.
func (c *converter) minimal(f Ref, maxSize int) Family {
	if r, ok := c.lookUp(f, maxSize); ok {
		return r
	}
	var buffer [stackCases]Ref
	choice, cofactors := c.expand(f, buffer[:0])
	if cofactors == nil {
		return Empty
	}
	normal := c.minimal(cofactors[0], maxSize) // the solutions without an element of this choice
	r := normal
	// Stop if no further element fits. Also stop if the empty set is a solution, because no other set is then minimal.
	if maxSize <= 0 || normal == unit {
		return c.record(f, maxSize, r)
	}
	remainingSize := maxSize
	if maxSize < unbounded {
		remainingSize--
	}
	// Go from the highest element down, because a new node must have a lower element than its children.
	for k := len(cofactors) - 1; k > 0; k-- {
		if cofactors[k] == cofactors[0] { // this value has no effect on f
			continue
		}
		element := c.firstElement[choice] + uint32(k-1) // the element that represents the choice's Values[k]
		// A completion is a set that makes f true together with the element. Drop the completions that contain one of
		// the normal solutions, because they make f true without the element.
		completions := c.Without(c.minimal(cofactors[k], remainingSize), normal)
		// Add the element to each of the completions, and add the resulting sets to r.
		r = c.makeNode(element, r, completions)
	}
	return c.record(f, maxSize, r)
}

// Paths returns the minimal sets of choices that guarantee f. A set guarantees f if f is true whenever all choices in
// the set are in their normal case. The elements of the sets are indexes into choices. If f says that a coherent system
// works, the result is its minimal path sets.
func (s *Families) Paths(m *Manager, f Ref, choices []Choice) Family {
	return s.newConverter(m, choices).paths(f)
}

// paths implements [Families.Paths]. It caches its results, and returns Empty after a failure.
func (c *converter) paths(f Ref) Family {
	if r, ok := c.lookUp(f, unbounded); ok {
		return r
	}
	var buffer [stackCases]Ref
	choice, cofactors := c.expand(f, buffer[:0])
	if cofactors == nil {
		return Empty
	}
	inEveryCase := cofactors[0]
	for _, g := range cofactors[1:] {
		inEveryCase = c.m.and(inEveryCase, g)
	}
	// A path set without this choice must guarantee f in every case of the choice.
	without := c.paths(inEveryCase)
	// A path set with this choice must guarantee f only in the normal case. It is not minimal if it contains a path set
	// without the choice.
	with := c.Without(c.paths(cofactors[0]), without)
	return c.record(f, unbounded, c.makeNode(uint32(choice), without, with))
}

// Primes returns the prime implicants of f: the minimal sets of literals that make f true whatever the other variables
// are. Element 2i means that choice i has its second value, and element 2i+1 that it is in its normal case. Primes
// panics unless every choice has exactly two values.
func (s *Families) Primes(m *Manager, f Ref, choices []Choice) Family {
	for _, c := range choices {
		if len(c.Values) != 2 {
			panic("bdd: prime implicants are of two-valued choices")
		}
	}
	return s.newConverter(m, choices).primes(f)
}

// primes returns the prime implicants of f.
//
// Let f be "if x then f1 else f0". The primes that do not mention x are the primes of "f0 and f1". The other primes of
// f1 get the literal x, and the other primes of f0 get its negation (Coudert and Madre, "Implicit and incremental
// computation of primes and essential primes of Boolean functions", DAC 1992).
func (c *converter) primes(f Ref) Family {
	if r, ok := c.lookUp(f, unbounded); ok {
		return r
	}
	var buffer [2]Ref
	choice, cofactors := c.expand(f, buffer[:0])
	if cofactors == nil {
		return Empty
	}
	f0, f1 := cofactors[0], cofactors[1]
	both := c.primes(c.m.and(f0, f1))
	x, notX := 2*uint32(choice), 2*uint32(choice)+1 // the elements for the two literals
	// makeNode(e, a, b) is the family of the sets of a, and of the sets of b with the element e added.
	r := c.makeNode(notX, both, c.Minus(c.primes(f0), both))
	r = c.makeNode(x, r, c.Minus(c.primes(f1), both))
	return c.record(f, unbounded, r)
}

// Coherent reports whether f is monotone: if it is true, it stays true when any group leaves its normal case. It also
// returns false if a limit is reached or the context is canceled.
func (m *Manager) Coherent(f Ref, choices []Choice) bool {
	return NewFamilies(Options{Context: m.ctx}).newConverter(m, choices).coherent(f)
}

// coherent reports whether f stays true whenever a group leaves its normal case. It returns false if the converter
// fails.
func (c *converter) coherent(f Ref) bool {
	if _, ok := c.lookUp(f, unbounded); ok { // f is constant or has been checked, or the converter has failed
		return c.err == nil
	}
	var buffer [stackCases]Ref
	_, cofactors := c.expand(f, buffer[:0])
	if cofactors == nil {
		return c.err == nil
	}
	// Mark f as checked; the recorded value does not matter. If f turns out not to be monotone, the whole search ends,
	// so the early mark does no harm.
	c.record(f, unbounded, unit)
	normal := cofactors[0]
	for _, g := range cofactors[1:] {
		// f is not monotone if it can be true in the normal case but false in the case g.
		if c.m.and(normal, g.Not()) != False || !c.coherent(g) {
			return false
		}
	}
	return c.coherent(normal)
}
