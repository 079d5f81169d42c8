package bdd

import (
	"fmt"
	"math"
	"slices"
)

// A Prob holds the probability P that something is true, and the probability Q that it is false. Both are stored
// because 1 - P loses the digits of a small Q.
type Prob struct{ P, Q float64 }

// Not returns the probabilities of the negation.
func (p Prob) Not() Prob { return Prob{P: p.Q, Q: p.P} }

// negatedIf returns p, negated if the complement bit s is set.
func (p Prob) negatedIf(s Ref) Prob {
	if s != 0 {
		return p.Not()
	}
	return p
}

// Weights calculates the probabilities of functions, given the probabilities of independent variables. It caches
// results between calls. It stays valid when the manager creates, frees or reorders nodes.
//
// Each change of the probabilities starts a new "round", and each cached result records its round. The probability of a
// node depends only on the node's own variable and the variables below it. So a cached result is stale only if one of
// those has changed in a later round.
type Weights struct {
	m          *Manager
	epoch      uint     // the manager's count of garbage collections when the cached results were calculated
	round      uint32   // the current round, from 1
	changedIn  []uint32 // by variable: the last round that changed a probability at or below its level
	vars       []Prob
	nodeProbs  pages[nodeProb]      // caches the results of prob
	jointProbs map[uint64]jointProb // caches the results of joint

	// flow is working memory for the method descend, and is all zero between calls. Each node has two entries, one
	// for its function and one for the negation.
	flow pages[[2]flow]
}

// A nodeProb is the cached probability of a node.
type nodeProb struct {
	Prob
	round uint32 // the last round in which it was known to be valid; 0 for never
}

// A jointProb is the cached probability that two functions are both true.
type jointProb struct {
	p     float64
	round uint32 // the last round in which it was known to be valid
}

// sumTolerance is how far the two numbers of a variable's Prob may be from adding up to 1.
const sumTolerance = 1e-9

// Weigh returns Weights with the given probability for each variable. It keeps a reference to vars. It panics unless
// each Prob holds two non-negative numbers that add up to 1 within 1e-9.
func (m *Manager) Weigh(vars []Prob) *Weights {
	w := &Weights{m: m}
	w.Change(vars, m.Vars()-1)
	return w
}

// Change replaces the probabilities of the variables. It has the same requirements as Weigh.
//
// The argument last tells Change which cached results it can keep. It is the deepest variable whose probability may
// have changed, or -1 if none has. Change keeps the results for the nodes below last. If last is in a group (see
// [Manager.Group]), it keeps only the results below the whole group.
//
// The functions that [Weights.Sum] returns keep their cached results for the same nodes. For those nodes, the callback
// that was passed to Sum must return the same values as before the change.
func (w *Weights) Change(vars []Prob, last int) {
	for v, p := range vars {
		valid := p.P >= 0 && p.Q >= 0 && math.Abs(p.P+p.Q-1) <= sumTolerance // false for NaN
		if !valid {
			panic(fmt.Sprintf("bdd: variable %d: %v is not a pair of probabilities", v, p))
		}
	}
	w.vars = vars
	collected := w.epoch != w.m.epoch // node indexes may mean other functions now
	cacheTooLarge := len(w.jointProbs) > w.m.maxNodes/2
	if collected || cacheTooLarge || len(w.changedIn) != len(vars) {
		w.dropCache()
		return
	}
	w.round++
	if last < 0 {
		return
	}
	// Invalidate the cached results from the top level down to the end of last's group.
	lastGroup := w.m.groups[last]
	end := w.m.level[lastGroup.first] + lastGroup.size
	for _, v := range w.m.varAt[:end] {
		w.changedIn[v] = w.round
	}
}

// ChangeAll replaces the probabilities of all variables. It has the same requirements as Weigh, but reuses the memory
// of the cache.
func (w *Weights) ChangeAll(vars []Prob) {
	last := -1 // stays so if there are no variables
	if n := len(w.m.varAt); n > 0 {
		last = int(w.m.varAt[n-1])
	}
	w.Change(vars, last)
}

// Prob returns the probabilities of f and of its negation. Each has a relative error of about one rounding for each
// level of the diagram, however small it is.
func (w *Weights) Prob(f Ref) Prob {
	w.dropStaleCache()
	return w.prob(f)
}

// dropStaleCache discards the cached results if the manager has collected garbage since they were calculated.
func (w *Weights) dropStaleCache() {
	if w.epoch != w.m.epoch {
		w.dropCache()
	}
}

// dropCache discards all cached results.
func (w *Weights) dropCache() {
	w.epoch = w.m.epoch
	w.round++
	w.changedIn = slices.Repeat([]uint32{w.round}, len(w.vars))
	w.jointProbs = map[uint64]jointProb{}
}

// prob returns the probabilities of f and of its negation, and caches them for each node. The caller must have called
// dropStaleCache.
func (w *Weights) prob(f Ref) Prob {
	if f.isConstant() {
		return Prob{P: 0, Q: 1}.negatedIf(f) // True is False with the complement bit set
	}
	p := w.nodeProbs.at(f.node())
	if p.round != w.round { // the cached value has not been checked since the last change
		d := &w.m.nodes[f.node()]
		if stale := p.round < w.changedIn[d.v]; stale {
			// Skip a branch that cannot be taken.
			switch x := w.vars[d.v]; {
			case x.P == 0:
				p.Prob = w.prob(d.lo)
			case x.Q == 0:
				p.Prob = w.prob(d.hi)
			default:
				p.Prob = mix(x, w.prob(d.lo), w.prob(d.hi))
			}
		}
		p.round = w.round
	}
	return p.negatedIf(f.sign())
}

// mix returns the probabilities of "if x then hi else lo" for independent events, by the law of total probability.
func mix(x, lo, hi Prob) Prob {
	// The conversions prevent fused multiply-adds, so that all processors give the same result.
	return Prob{
		P: float64(x.P*hi.P) + float64(x.Q*lo.P),
		Q: float64(x.P*hi.Q) + float64(x.Q*lo.Q),
	}
}

// Diff returns the probability that f is true and g is false. It does not subtract, so it is accurate even if the
// probabilities of f and g are nearly equal.
//
// The cost is the number of pairs of nodes that it visits, which is at most the product of the two sizes. After
// Options.MaxNodes pairs, the manager fails with ErrNodes. Diff returns 0 if the manager has already failed.
func (w *Weights) Diff(f, g Ref) float64 {
	if w.m.err != nil {
		return 0
	}
	w.dropStaleCache()
	return w.joint(f, g.Not())
}

// joint returns the probability that f and g are both true, without building their conjunction. It caches the result
// for each pair of nodes, and makes the manager fail if there are more pairs than its node limit. The result is
// meaningless once the manager has failed.
func (w *Weights) joint(f, g Ref) float64 {
	if f > g {
		f, g = g, f
	}
	switch {
	case f == False, f.Not() == g:
		return 0
	case f == True, f == g:
		return w.prob(g).P
	}
	key := uint64(f)<<32 | uint64(g)
	known := w.jointProbs[key] // a missing entry has round 0, which is always stale
	if known.round == w.round {
		return known.p
	}
	if !w.m.takeStep() { // the manager has failed or is canceled
		return 0
	}
	v, f0, f1, g0, g1 := w.m.split(f, g) // the top variable, and f and g with it set to false (0) and true (1)
	p := 0.0
	switch x := w.vars[v]; {
	case known.round >= w.changedIn[v]: // the cached value is still valid
		p = known.p
	case x.P == 0:
		p = w.joint(f0, g0)
	case x.Q == 0:
		p = w.joint(f1, g1)
	default:
		lo := w.joint(f0, g0)
		hi := w.joint(f1, g1)
		p = float64(x.P*hi) + float64(x.Q*lo) // no fused multiply-add; see mix
	}
	w.jointProbs[key] = jointProb{p: p, round: w.round}
	if len(w.jointProbs) > w.m.maxNodes {
		w.m.failNodes()
	}
	return p
}
