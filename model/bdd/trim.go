package bdd

import (
	"maps"
	"slices"
)

// Below returns a function that implies f and has about most nodes at most: f but for the parts of it that are least likely to hold,
// which are False there.
func (w *Weights) Below(f Ref, most int) Ref {
	nodes := w.m.reachable(f)
	if len(nodes) <= most || w.m.err != nil {
		return f
	}
	w.refresh()
	t := trimming{Manager: w.m, worth: make(map[Ref]float64, len(nodes)), done: map[Ref]Ref{}}
	w.descend(f, nodes, func(g Ref, reach flow) { t.worth[g] = (reach.enter + reach.within) * w.prob(g).P })
	if len(t.worth) > most {
		t.least = slices.Sorted(maps.Values(t.worth))[len(t.worth)-1-most]
	}
	return w.m.keep(t.trim(f))
}

// Above returns a function that f implies and that has about most nodes at most.
func (w *Weights) Above(f Ref, most int) Ref { return w.Below(f.Not(), most).Not() }

type trimming struct {
	*Manager
	worth map[Ref]float64 // by Ref below f: the probability of the paths to True through it
	least float64         // Refs that are worth no more than this are cut
	done  map[Ref]Ref
}

func (t *trimming) trim(f Ref) Ref {
	switch {
	case f.constant():
		return f
	case t.worth[f] <= t.least:
		return False
	}
	if g, ok := t.done[f]; ok {
		return g
	}
	if !t.step() {
		return False
	}
	d, s := t.nodes[f.node()], f.sign()
	lo := t.trim(d.lo ^ s)
	g := t.mk(d.v, lo, t.trim(d.hi^s))
	t.done[f] = g
	return g
}
