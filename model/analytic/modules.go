package analytic

import (
	"errors"
	"slices"

	"nines/model"
	"nines/model/analytic/conditional"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// errDependent: modules share too many variables for the two-level diagram to pay.
var errDependent = errors.New("no independent modules")

// fewVariables is how many a module has at least on average, so that functions of modules take less work.
const fewVariables = 2

// composeModules works out when the nodes serve all requests, and right answers as functions of modules:
// parts, groups, and what services and fallbacks have of their own. These are independent of each other
// given the domains that several of them stand in. Both follow from the modules by the same gates, which
// none of them and nothing that is drawn for a request speaks against.
func (d *diagram) composeModules(most bdd.Options) error {
	if d.without["conditional"] {
		return errDependent
	}
	if d.upAt > 0 || len(d.lossy) > 0 || slices.ContainsFunc(d.shedding, func(f bdd.Ref) bool { return f != bdd.False }) ||
		slices.ContainsFunc(d.blocks, func(b *block) bool { return b.dependence != nil || b.population != nil }) {
		return errDependent
	}
	d.m.Keep()
	chance := d.weigh(func(b *block) []float64 { return b.Pi }).Chance(d.drawn())
	served := func(f bdd.Ref) bdd.Ref { return chance.Possible(f.Not()).Not() }
	own := make([]bdd.Ref, len(d.sys.Nodes)) // by node: the module that it is or has beside its children
	needs := make([]int, len(own))           // by node: of how many nodes and targets
	for _, t := range d.targets {
		needs[t.Node]++
	}
	for i, n := range d.sys.Nodes {
		if d.reached[i] {
			for _, child := range n.Children {
				needs[child]++
			}
		}
	}
	for c, component := range d.st.Components {
		node := component[0]
		n := &d.sys.Nodes[node]
		switch own[node] = d.gates[node]; {
		case !d.reached[node]:
			continue
		case d.st.Cyclic(c):
			return errDependent
		case n.Kind == model.Series || n.Kind == model.Service:
			d.oks.add(node, []bdd.Ref{served(own[node])}, n.Children, d.ok)
			for _, child := range n.Children {
				if k := d.sys.Nodes[child].Kind; needs[child] == 1 && (k == model.Leaf || k.IsGroup()) {
					own[node], own[child] = d.m.And(own[node], own[child]), bdd.True
				}
			}
		case n.Kind == model.AtLeast:
			var all []bdd.Ref
			for _, child := range n.Children {
				all = append(all, d.ok(child))
			}
			d.answers[node].ok = d.m.And(served(own[node]), d.m.AtLeast(n.K, all))
		case n.Kind == model.Else && own[node] == bdd.True:
			own[node] = d.nodeCoins[node][0]
			first, second := d.ok(n.Children[0]), d.ok(n.Children[1])
			if d.answers[node].ok = d.m.Or(first, d.m.And(served(own[node]), second)); d.answers[node].ok == first {
				d.oks.add(node, nil, n.Children[:1], d.ok)
			}
		case n.Kind == model.Leaf || n.Kind.IsGroup() && n.Kind != model.Standby:
			a := d.answer(node, d.answerOf)
			if a.wrong != bdd.False {
				return errDependent
			}
			own[node], d.answers[node].ok = a.ok, served(a.ok)
		default:
			return errDependent
		}
		if err := d.m.Err(); err != nil {
			return err
		}
	}
	d.modules, d.rights = conditional.New(d.m, most), map[int]bdd.Ref{}
	var right func(node int) bdd.Ref
	right = func(node int) bdd.Ref {
		if f, known := d.rights[node]; known {
			return f
		}
		n, f := &d.sys.Nodes[node], d.modules.Module(own[node])
		var children []bdd.Ref
		if !n.Kind.IsGroup() {
			for _, child := range n.Children {
				children = append(children, right(child))
			}
		}
		switch n.Kind {
		case model.Else:
			f = d.modules.Or(children[0], d.modules.And(f, children[1]))
		case model.AtLeast:
			f = d.modules.And(f, d.modules.AtLeast(n.K, children))
		case model.Series, model.Service:
			f = d.modules.And(append(children, f)...)
		}
		d.rights[node] = f
		return f
	}
	for _, t := range slices.Backward(d.targets) {
		right(t.Node)
	}
	if !d.modules.Share() || d.m.Vars() < fewVariables*len(d.modules.Modules) {
		return errDependent
	}
	return d.modules.Err()
}

// checkModules refuses modules that share anything but domains which are up or down, or that may stop
// answering when such a domain is repaired, and systems in which something is never repaired.
func (e *evaluation) checkModules() error {
	back := map[*block][]renewal.Move{}
	for _, v := range e.modules.Shared {
		b := e.blockOf[v]
		if b == nil || len(b.Pi) != 2 {
			return errDependent
		}
		back[b] = []renewal.Move{{From: 1, To: 0}}
	}
	for _, f := range e.modules.Modules {
		if !e.preserved(e.chance.Possible(f), back) {
			return errDependent
		}
	}
	if slices.ContainsFunc(e.blocks, func(b *block) bool { return !e.repaired(b) }) {
		return errDependent
	}
	return nil
}

// addModules adds to the figures of the long run those that follow from functions of modules.
func (e *evaluation) addModules(all []longRun, reports []*report, rates []bool) {
	vars := e.vars(e.coins, func(b *block) []float64 { return b.Pi })
	rights := rights(reports)
	for i, p := range e.modules.Probs(rights, [][]bdd.Prob{vars})[0] {
		all[i].right = p
	}
	if !slices.Contains(rates, true) {
		return
	}
	moves, failures := e.movesIn(&always), make([]float64, len(vars)) // of what is shared, by variable
	for _, v := range e.modules.Shared {
		for _, m := range moves[v] {
			if m.From == 0 {
				failures[v] += m.Rate
			}
		}
		moves[v] = nil
	}
	possible := *e.modules
	possible.Modules = make([]bdd.Ref, len(e.modules.Modules))
	for k, f := range e.modules.Modules {
		possible.Modules[k] = e.chance.Possible(f)
	}
	slopes := possible.Slopes(rights, [][]bdd.Prob{vars})
	exits := make([][]float64, len(slopes.Vars))
	for c, vars := range slopes.Vars {
		rate := e.exitRates(e.m.Weigh(vars), &moves)
		for _, f := range possible.Modules {
			exits[c] = append(exits[c], rate(f))
		}
	}
	for i, f := range rights {
		if !rates[i] {
			continue
		}
		modules, shared := slopes.Of(i, f)
		for k, slope := range shared[0] {
			all[i].completeOutages += failures[e.modules.Shared[k]] * slope
		}
		for c, by := range modules {
			for k, slope := range by {
				all[i].completeOutages += exits[c][k] * slope
			}
		}
	}
}

// birnbaum gives the derivatives of the right answers of some targets under some probabilities of the variables, see
// bdd.Manager.Birnbaum; those of modules have no drops, which only dependence groups need.
func (e *evaluation) birnbaum(reports []*report, under [][]bdd.Prob, weights []*bdd.Weights) func(i int) (slopes, drops [][]float64) {
	if e.modules != nil {
		of := e.modules.Birnbaum(rights(reports), under)
		return func(i int) (slopes, drops [][]float64) { return of(i), nil }
	}
	return func(i int) (slopes, drops [][]float64) { return e.m.Birnbaum([]bdd.Ref{reports[i].right}, weights...) }
}
