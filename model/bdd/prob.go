package bdd

import (
	"fmt"
	"math"
	"slices"
)

// Prob is the probability P that something is true and Q that it is false, both kept because 1-P forgets a small Q.
type Prob struct{ P, Q float64 }

// Not returns the pair of the negation.
func (p Prob) Not() Prob { return Prob{p.Q, p.P} }

func (p Prob) signed(s Ref) Prob {
	if s != 0 {
		return p.Not()
	}
	return p
}

// Weights computes probabilities under one assignment of probabilities to independent variables. What it has found for one function
// serves the next; it stays valid when the manager makes, frees or reorders nodes.
type Weights struct {
	m     *Manager
	epoch uint     // of the manager when the results were found
	round uint32   // counts the changes, from 1
	since []uint32 // by variable: the last round that changed anything from its level down
	vars  []Prob
	node  pages[nodeProb]
	both  map[uint64]jointProb // by pair of functions
	flow  pages[[2]flow]       // scratch: of each node and its negation, all zero between operations
}

// nodeProb is the probability of a node, with the round in which it was computed; 0: not yet.
type nodeProb struct {
	Prob
	round uint32
}

// jointProb is the probability that two functions both hold, with the round in which it was computed.
type jointProb struct {
	p     float64
	round uint32
}

// Weigh gives each variable its probabilities, and keeps vars. It panics unless each pair is two numbers from 0 to 1 that add up to 1 within 1e-9.
func (m *Manager) Weigh(vars []Prob) *Weights {
	w := &Weights{m: m}
	w.Change(vars, m.Vars()-1)
	return w
}

// Change returns the variables new probabilities, as Weigh does, but reuses the memory. The caller promises that nothing
// changes below the group of the variable last (-1: nothing changes at all), including the gains given to Sum, so
// results from there are kept.
func (w *Weights) Change(vars []Prob, last int) {
	for v, p := range vars {
		if !(p.P >= 0 && p.Q >= 0 && math.Abs(p.P+p.Q-1) <= 1e-9) {
			panic(fmt.Sprintf("bdd: variable %d: %v is not a pair of probabilities", v, p))
		}
	}
	w.vars = vars
	if w.epoch != w.m.epoch || len(w.since) != len(vars) || len(w.both) > w.m.maxNodes/2 {
		w.forget()
		return
	}
	w.round++
	if last < 0 {
		return
	}
	of := w.m.groups[last]
	for _, v := range w.m.varAt[:w.m.level[of.first]+of.size] {
		w.since[v] = w.round
	}
}

// Prob returns the probabilities of f and of its negation. Each is a sum of products of the given numbers and has a relative error of
// about one rounding per level of the diagram, however small it is.
func (w *Weights) Prob(f Ref) Prob {
	w.refresh()
	return w.prob(f)
}

// refresh forgets the cached results if nodes may have been reused since.
func (w *Weights) refresh() {
	if w.epoch != w.m.epoch {
		w.forget()
	}
}

func (w *Weights) forget() {
	w.epoch = w.m.epoch
	w.round++
	w.since = slices.Repeat([]uint32{w.round}, len(w.vars))
	w.both = map[uint64]jointProb{}
}

func (w *Weights) prob(f Ref) Prob {
	if f.constant() {
		return Prob{0, 1}.signed(f)
	}
	p := w.node.at(f.node())
	if p.round != w.round {
		d := &w.m.nodes[f.node()]
		switch x := w.vars[d.v]; {
		case p.round >= w.since[d.v]: // nothing has changed
		case x.P == 0:
			p.Prob = w.prob(d.lo)
		case x.Q == 0:
			p.Prob = w.prob(d.hi)
		default:
			p.Prob = mix(x, w.prob(d.lo), w.prob(d.hi))
		}
		p.round = w.round
	}
	return p.signed(f.sign())
}

// mix is the law of total probability over one variable. The conversions keep the products from being fused into the sums on some
// machines only.
func mix(x, lo, hi Prob) Prob {
	return Prob{
		P: float64(x.P*hi.P) + float64(x.Q*lo.P),
		Q: float64(x.P*hi.Q) + float64(x.Q*lo.Q),
	}
}

// Diff returns the probability that f holds and g does not, as a sum of products of the given numbers: accurate also where the
// probabilities of f and g nearly agree. The cost is the number of pairs of nodes met, at most the product of the sizes; past
// Options.MaxNodes pairs the manager fails with ErrNodes.
func (w *Weights) Diff(f, g Ref) float64 {
	if w.m.err != nil {
		return 0
	}
	w.refresh()
	return w.joint(f, g.Not())
}

// joint returns the probability that f and g hold together.
func (w *Weights) joint(f, g Ref) float64 {
	if f > g {
		f, g = g, f
	}
	switch {
	case f == False, f^1 == g:
		return 0
	case f == True, f == g:
		return w.prob(g).P
	}
	key := uint64(f)<<32 | uint64(g)
	known := w.both[key]
	if known.round == w.round {
		return known.p
	}
	if !w.m.step() {
		return 0
	}
	v, f0, f1, g0, g1 := w.m.split(f, g)
	p := 0.0
	switch x := w.vars[v]; {
	case known.round >= w.since[v]:
		p = known.p
	case x.P == 0:
		p = w.joint(f0, g0)
	case x.Q == 0:
		p = w.joint(f1, g1)
	default:
		lo := w.joint(f0, g0)
		hi := w.joint(f1, g1)
		p = float64(x.P*hi) + float64(x.Q*lo)
	}
	w.both[key] = jointProb{p, w.round}
	if len(w.both) > w.m.maxNodes {
		w.m.failNodes()
	}
	return p
}
