package bdd

import (
	"maps"
	"slices"
)

// Below returns a lower approximation of the Boolean function f: a function that implies f and has at most about
// maxSize nodes. It finds the subfunctions that contribute least to the probability of f under w, and replaces them
// with False. It returns f itself if f is small enough, or if the manager has already failed.
func (w *Weights) Below(f Ref, maxSize int) Ref {
	nodes := w.m.reachable(f)
	if len(nodes) <= maxSize || w.m.err != nil {
		return f
	}
	w.dropStaleCache()
	t := trimming{Manager: w.m, worth: make(map[Ref]float64, len(nodes)), done: map[Ref]Ref{}}
	w.descend(f, nodes, func(g Ref, reach flow) {
		reached := reach.enter + reach.within // the probability that a random path from the root passes through g
		t.worth[g] = reached * w.prob(g).P    // the probability that f would lose if g were replaced with False
	})
	if excess := len(t.worth) - maxSize; excess > 0 {
		// Cut off the subfunctions that are worth least, so that no more than maxSize remain.
		ascending := slices.Sorted(maps.Values(t.worth))
		t.cutoff = ascending[excess-1]
	}
	return w.m.keepResult(t.trim(f))
}

// Above returns an upper approximation of f: a function that f implies, and that has at most about maxSize nodes.
func (w *Weights) Above(f Ref, maxSize int) Ref { return w.Below(f.Not(), maxSize).Not() }

// A trimming holds the state of one call of Below.
type trimming struct {
	*Manager
	worth  map[Ref]float64 // by subfunction: the probability of the paths to True through it
	cutoff float64         // subfunctions that are worth at most this are cut off
	done   map[Ref]Ref     // caches the results of trim
}

// trim returns f with False in place of every subfunction g for which t.worth[g] is at most t.cutoff.
func (t *trimming) trim(f Ref) Ref {
	switch {
	case f.isConstant():
		return f
	case t.worth[f] <= t.cutoff:
		return False
	}
	if g, ok := t.done[f]; ok {
		return g
	}
	if !t.takeStep() { // the manager has failed or is canceled
		return False
	}
	f0, f1 := t.children(f)
	lo := t.trim(f0)
	hi := t.trim(f1)
	g := t.makeNode(t.topVar(f), lo, hi)
	t.done[f] = g
	return g
}
