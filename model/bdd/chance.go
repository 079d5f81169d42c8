package bdd

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
)

// A Chance divides the variables into state variables and "drawn" variables, which are random even when the state is
// given. A state is an assignment to the state variables. In each state, a Boolean function (Ref) has a probability of
// being true, and not just a truth value.
//
// Drawn variables can be anywhere in the order. They are best placed right below the state variables that decide
// whether they matter.
type Chance struct {
	w        *Weights
	drawn    []bool // by variable
	allDrawn Ref    // the conjunction of the drawn variables
}

// Chance returns a Chance, which finds the states in which a function is possible or likely. The variables in drawn
// are drawn at random, and the others make up the state. Each drawn variable must have a probability strictly between
// 0 and 1.
func (w *Weights) Chance(drawn []int) *Chance {
	m := w.m
	c := &Chance{w: w, drawn: make([]bool, m.Vars()), allDrawn: True}
	for _, v := range drawn {
		c.drawn[v] = true
	}
	// Build the conjunction from the bottom of the order up. Each new node is "if v then the rest else False".
	for _, v := range slices.Backward(m.varAt) {
		if c.drawn[v] {
			c.allDrawn = m.makeNode(uint32(v), False, c.allDrawn)
		}
	}
	m.Protect(c.allDrawn)
	return c
}

// Possible returns the set of states in which f has a probability above 0, as a function of the state variables.
func (c *Chance) Possible(f Ref) Ref {
	if c.allDrawn != True { // there are drawn variables
		f = c.exists(f)
	}
	return c.w.m.keepResult(f)
}

// exists returns the function that is true in the states in which some values of the drawn variables make f true.
func (c *Chance) exists(f Ref) Ref {
	if f.isConstant() {
		return f
	}
	m := c.w.m
	if g, ok := m.cache.get(f, existsMarker, c.allDrawn); ok {
		return g
	}
	if !m.takeStep() {
		return False
	}
	v := m.topVar(f)
	f0, f1 := m.children(f)
	lo, hi := c.exists(f0), c.exists(f1)
	g := f
	if c.drawn[v] {
		g = m.ite(lo, True, hi) // lo or hi
	} else if lo != f0 || hi != f1 {
		// A state variable stays. It needs a new node only if a child has changed.
		g = m.makeNode(v, lo, hi)
	}
	if !m.unwinding { // the result of an interrupted operation is meaningless
		m.cache.put(f, existsMarker, c.allDrawn, g)
	}
	return g
}

// Likely returns the set of states in which the probability of f reaches the threshold, as a function of the state
// variables.
//
// The search reuses its intermediate results. If it has to store more than Options.MaxNodes of them, the manager fails
// with ErrNodes.
func (c *Chance) Likely(f Ref, threshold float64) Ref {
	l := thresholdSearch{
		Chance:      c,
		threshold:   threshold,
		known:       map[string]likelyStates{},
		byFunctions: map[string][]likelyStates{},
		maxProbs:    map[Ref]float64{},
	}
	start := mergeTerms([]weightedRef{{f: f, p: 1}})
	return c.w.m.keepResult(l.decide(start).states)
}

// A thresholdSearch holds the state of one call of Likely. The search branches on the state variables from the top
// down, and keeps what is left of the function as a [residual]. A branch ends when its residual is certain to reach
// the threshold, or certain to miss it.
type thresholdSearch struct {
	*Chance
	threshold   float64
	known       map[string]likelyStates   // all results, by the functions and probabilities of their residual
	byFunctions map[string][]likelyStates // by the functions alone: up to maxSimilar results that may be reused
	maxProbs    map[Ref]float64           // caches the results of maxProb
}

// maxSimilar is the number of results that are tried for reuse with the same functions but other probabilities.
const maxSimilar = 16

// A residual is what remains of a function below some level, after the drawn variables above it have been averaged out.
// It is a random choice among subfunctions.
//
// For example, let x be a drawn variable that is true with probability 0.9. Below x, the function "x or g" is True
// with probability 0.9, and g with probability 0.1. So its residual has sure = 0.9 and open = {g: 0.1}.
type residual struct {
	sure float64       // the probability of True; the probability of False is not stored
	open []weightedRef // the non-constant subfunctions, sorted by Ref
}

// A weightedRef is a subfunction together with the probability that it is the one that remains.
type weightedRef struct {
	f Ref
	p float64
}

// A likelyStates value holds the set of states in which a residual reaches the threshold.
//
// Its two margins say how far the probabilities in the residual can change without changing that set, so that similar
// residuals can share the result. For example, take the residual with sure = 0.9 and open = {g: 0.1}, where g has only
// state variables. Its probability is 1 where g is true, and 0.9 elsewhere. With a threshold of 0.98, states is g,
// fallMargin is 0.02 and riseMargin is 0.08.
type likelyStates struct {
	residual
	states     Ref
	fallMargin float64 // if the probabilities fall by at most this in total, no state drops below the threshold
	riseMargin float64 // if they rise by less than this in total, no further state reaches it
}

// decide returns the set of states in which the probability of s reaches l.threshold. It reuses an earlier result if s
// is within the margins of that result. It makes the manager fail once it has stored more results than the node limit.
func (l *thresholdSearch) decide(s residual) likelyStates {
	m := l.w.m
	upperBound := s.sure          // an upper bound on the probability in any state
	level := int32(math.MaxInt32) // the topmost level of the open functions
	for _, x := range s.open {
		upperBound += x.p * l.maxProb(x.f)
		level = min(level, m.topLevel(x.f))
	}
	if s.sure >= l.threshold {
		return likelyStates{residual: s, states: True, fallMargin: s.sure - l.threshold, riseMargin: math.Inf(1)}
	}
	never := likelyStates{residual: s, states: False, fallMargin: math.Inf(1), riseMargin: l.threshold - upperBound}
	if upperBound < l.threshold {
		return never
	}
	if !m.takeStep() { // the manager has stopped, so any result will do
		return never
	}

	functionsKey, fullKey := s.key()
	if v, ok := l.known[fullKey]; ok {
		return v
	}
	for _, v := range l.byFunctions[functionsKey] {
		fall, rise := s.distanceFrom(v.residual)
		if fall <= v.fallMargin && rise < v.riseMargin {
			return likelyStates{
				residual:   s,
				states:     v.states,
				fallMargin: v.fallMargin - fall,
				riseMargin: v.riseMargin - rise,
			}
		}
	}

	v := l.branch(s, level)
	l.remember(v, functionsKey, fullKey)
	return v
}

// remember stores v under the two keys of its residual, so that decide can reuse it. It makes the manager fail if it
// has stored more results than the node limit.
func (l *thresholdSearch) remember(v likelyStates, functionsKey, fullKey string) {
	l.known[fullKey] = v
	if similar := l.byFunctions[functionsKey]; len(similar) < maxSimilar {
		l.byFunctions[functionsKey] = append(similar, v)
	} else {
		similar[len(l.known)%maxSimilar] = v // replace an arbitrary one
	}
	if m := l.w.m; len(l.known) > m.maxNodes {
		m.failNodes()
	}
}

// branch does the work of decide by expanding the variable at the given level, which must be the topmost in s. It
// averages over a drawn variable, and creates a node for a state variable.
func (l *thresholdSearch) branch(s residual, level int32) likelyStates {
	m := l.w.m
	top := m.varAt[level]
	var lo, hi []weightedRef
	for _, x := range s.open {
		f0, f1 := m.cofactors(x.f, level)
		lo = append(lo, weightedRef{f: f0, p: x.p})
		hi = append(hi, weightedRef{f: f1, p: x.p})
	}
	sure := []weightedRef{{f: True, p: s.sure}}
	if l.drawn[top] {
		// x.P is the probability that the variable is true, and x.Q that it is false.
		x := l.w.vars[top]
		for i := range lo {
			lo[i].p *= x.Q
			hi[i].p *= x.P
		}
		v := l.decide(mergeTerms(lo, hi, sure))
		// The merged residual has the same probability as s in every state, so v.states is also the result for s. The
		// margins carry over too. A change in a term of s is split between lo and hi in the shares x.Q and x.P. These
		// add up to 1, so the merged residual changes by no more in total than s does.
		v.residual = s
		return v
	}
	v0 := l.decide(mergeTerms(lo, sure))
	v1 := l.decide(mergeTerms(hi, sure))
	return likelyStates{
		residual:   s,
		states:     m.makeNode(uint32(top), v0.states, v1.states),
		fallMargin: min(v0.fallMargin, v1.fallMargin),
		riseMargin: min(v0.riseMargin, v1.riseMargin),
	}
}

// distanceFrom compares the probabilities in s with those in other, which must have the same functions. fall is the
// sum of the decreases from other to s, and rise is the sum of the increases.
func (s residual) distanceFrom(other residual) (fall, rise float64) {
	fall = max(other.sure-s.sure, 0)
	rise = max(s.sure-other.sure, 0)
	for i, x := range s.open {
		difference := x.p - other.open[i].p
		fall += max(-difference, 0)
		rise += max(difference, 0)
	}
	return fall, rise
}

// mergeTerms combines lists of weighted functions into one residual. It adds up the weights of equal functions, and
// drops False.
func mergeTerms(lists ...[]weightedRef) residual {
	all := slices.Concat(lists...)
	slices.SortFunc(all, func(a, b weightedRef) int { return cmp.Compare(a.f, b.f) })
	// Filter in place: s.open reuses the storage of all.
	s := residual{open: all[:0]}
	for _, x := range all {
		if x.f == False {
			continue
		}
		last := len(s.open) - 1
		switch {
		case x.f == True:
			s.sure += x.p
		case last >= 0 && s.open[last].f == x.f:
			s.open[last].p += x.p
		default:
			s.open = append(s.open, x)
		}
	}
	return s
}

// maxProb returns an upper bound on the probability of f in any state. It averages over each drawn variable, and takes
// the more probable branch of each state variable. It caches its results.
func (l *thresholdSearch) maxProb(f Ref) float64 {
	if f.isConstant() {
		return float64(f) // False is 0, and True is 1
	}
	if p, ok := l.maxProbs[f]; ok {
		return p
	}
	v := l.w.m.topVar(f)
	f0, f1 := l.w.m.children(f)
	lo, hi := l.maxProb(f0), l.maxProb(f1)
	p := max(lo, hi)
	if l.drawn[v] {
		p = l.w.vars[v].Q*lo + l.w.vars[v].P*hi
	}
	l.maxProbs[f] = p
	return p
}

// key returns two map keys for s. functionsKey identifies only the subfunctions in s.open. fullKey also includes the
// probabilities, without their last 6 bits, so that rounding errors rarely change the key.
func (s residual) key() (functionsKey, fullKey string) {
	const refBytes, probBytes = 4, 8
	key := make([]byte, 0, (refBytes+probBytes)*len(s.open)+probBytes)
	for _, x := range s.open {
		key = binary.LittleEndian.AppendUint32(key, uint32(x.f))
	}
	functionsEnd := len(key)
	for _, x := range s.open {
		key = binary.LittleEndian.AppendUint64(key, roundedBits(x.p))
	}
	key = binary.LittleEndian.AppendUint64(key, roundedBits(s.sure))
	fullKey = string(key)
	return fullKey[:functionsEnd], fullKey
}

// roundedBits returns the bit pattern of p without its last 6 bits, rounded to the nearest value.
func roundedBits(p float64) uint64 {
	const dropped = 6
	const half = 1 << (dropped - 1)
	return (math.Float64bits(p) + half) >> dropped
}
