package bdd

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
)

// Chance divides the variables into state variables and drawn ones, which are random even when the state is given.
// Drawn variables may lie anywhere in the order, best right below the state variables that decide whether they matter.
type Chance struct {
	w     *Weights
	drawn []bool // by variable
	all   Ref    // the conjunction of the drawn variables
}

// Chance declares the drawn variables. Each must have a probability above 0 and below 1.
func (w *Weights) Chance(drawn []int) *Chance {
	m := w.m
	c := &Chance{w: w, drawn: make([]bool, m.Vars()), all: True}
	for _, v := range drawn {
		c.drawn[v] = true
	}
	for _, v := range slices.Backward(m.varAt) {
		if c.drawn[v] {
			c.all = m.mk(uint32(v), False, c.all)
		}
	}
	m.Protect(c.all)
	return c
}

// Possible returns the states in which f has a probability above 0.
func (c *Chance) Possible(f Ref) Ref {
	if c.all != True {
		f = c.exists(f)
	}
	return c.w.m.keep(f)
}

// exists quantifies the drawn variables existentially.
func (c *Chance) exists(f Ref) Ref {
	if f.constant() {
		return f
	}
	m := c.w.m
	if g, ok := m.cache.get(f, True, c.all); ok {
		return g
	}
	if !m.step() {
		return False
	}
	d, s := m.nodes[f.node()], f.sign()
	lo, hi := c.exists(d.lo^s), c.exists(d.hi^s)
	g := f
	switch {
	case c.drawn[d.v]:
		g = m.ite(lo, True, hi)
	case lo != d.lo^s || hi != d.hi^s:
		g = m.mk(d.v, lo, hi)
	}
	if !m.stop {
		m.cache.put(f, True, c.all, g)
	}
	return g
}

// Likely returns the states in which f has a probability of at least least.
//
// It branches on the state variables from the top down. All that matters of the variables above is the residual: the
// functions that may remain of f, each with its probability. The search ends at a residual whose answer is certain, and
// records by how much its probabilities may change before the answer does. Nearby residuals reuse that answer, so the
// cost is bounded by the number of residuals that the threshold has to tell apart. Past Options.MaxNodes of them the
// manager fails with ErrNodes.
func (c *Chance) Likely(f Ref, least float64) Ref {
	l := thresholdSearch{Chance: c, least: least, known: map[string]verdict{}, near: map[string][]verdict{}, best: map[Ref]float64{}}
	return c.w.m.keep(l.decide(mergeTerms([]weightedRef{{f, 1}})).states)
}

type thresholdSearch struct {
	*Chance
	least float64
	known map[string]verdict   // by functions and probabilities
	near  map[string][]verdict // some of these by functions alone
	best  map[Ref]float64      // by function: no state gives it a larger probability
}

// A residual is what remains of f below some level: it is true with the probability sure, one of the open functions
// with their probabilities, and false otherwise.
type residual struct {
	sure float64
	open []weightedRef // by Ref
}

// A weightedRef is a function that remains of f with the probability p.
type weightedRef struct {
	f Ref
	p float64
}

// A verdict is the answer for a residual. It also holds for residuals whose probabilities are smaller by at most less
// in total, and larger by less than more.
type verdict struct {
	residual
	states     Ref
	less, more float64
}

func (l *thresholdSearch) decide(s residual) verdict {
	m := l.w.m
	most, level := s.sure, int32(math.MaxInt32)
	for _, x := range s.open {
		most += x.p * l.maxProb(x.f)
		level = min(level, m.depth(x.f))
	}
	switch {
	case s.sure >= l.least:
		return verdict{s, True, s.sure - l.least, math.Inf(1)}
	case most < l.least, !m.step():
		return verdict{s, False, math.Inf(1), l.least - most}
	}
	functions, all := s.key()
	if v, ok := l.known[all]; ok {
		return v
	}
	for _, v := range l.near[functions] {
		less, more := max(v.sure-s.sure, 0), max(s.sure-v.sure, 0)
		for i, x := range s.open {
			d := x.p - v.open[i].p
			less, more = less+max(-d, 0), more+max(d, 0)
		}
		if less <= v.less && more < v.more {
			return verdict{s, v.states, v.less - less, v.more - more}
		}
	}
	// Both values of the topmost variable.
	top := m.varAt[level]
	var lo, hi []weightedRef
	for _, x := range s.open {
		f0, f1 := m.cofactors(x.f, level)
		lo, hi = append(lo, weightedRef{f0, x.p}), append(hi, weightedRef{f1, x.p})
	}
	sure := []weightedRef{{True, s.sure}}
	var v verdict
	if l.drawn[top] {
		x := l.w.vars[top]
		for i := range lo {
			lo[i].p *= x.Q
			hi[i].p *= x.P
		}
		v = l.decide(mergeTerms(lo, hi, sure))
		v.residual = s
	} else {
		v0, v1 := l.decide(mergeTerms(lo, sure)), l.decide(mergeTerms(hi, sure))
		v = verdict{s, m.mk(uint32(top), v0.states, v1.states), min(v0.less, v1.less), min(v0.more, v1.more)}
	}
	l.known[all] = v
	if near := l.near[functions]; len(near) < 16 {
		l.near[functions] = append(near, v)
	} else {
		near[len(l.known)%16] = v
	}
	if len(l.known) > m.maxNodes {
		m.failNodes()
	}
	return v
}

// mergeTerms joins lists of weighted functions, adding up the weights of equal functions.
func mergeTerms(lists ...[]weightedRef) residual {
	all := slices.Concat(lists...)
	slices.SortFunc(all, func(a, b weightedRef) int { return cmp.Compare(a.f, b.f) })
	s := residual{open: all[:0]}
	for _, x := range all {
		last := len(s.open) - 1
		switch {
		case x.f == False:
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

// maxProb is the largest probability that f may still reach.
func (l *thresholdSearch) maxProb(f Ref) float64 {
	if f.constant() {
		return float64(f)
	}
	if p, ok := l.best[f]; ok {
		return p
	}
	d, s := l.w.m.nodes[f.node()], f.sign()
	lo, hi := l.maxProb(d.lo^s), l.maxProb(d.hi^s)
	p := max(lo, hi)
	if l.drawn[d.v] {
		p = l.w.vars[d.v].Q*lo + l.w.vars[d.v].P*hi
	}
	l.best[f] = p
	return p
}

// key returns two map keys: one of the functions alone, and one with their probabilities, ignoring the last 6 bits of
// each.
func (s residual) key() (functions, all string) {
	key := make([]byte, 0, 12*len(s.open)+8)
	add := func(p float64) { key = binary.LittleEndian.AppendUint64(key, (math.Float64bits(p)+1<<5)>>6) }
	for _, x := range s.open {
		key = binary.LittleEndian.AppendUint32(key, uint32(x.f))
	}
	for _, x := range s.open {
		add(x.p)
	}
	add(s.sure)
	all = string(key)
	return all[:4*len(s.open)], all
}
