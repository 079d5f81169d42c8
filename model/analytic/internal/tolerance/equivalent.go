package tolerance

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/internal/fields"
)

// An equivalentPart replaces a subsystem by one part for its complete outages and, if needed, a second for its partial outages.
type equivalentPart struct {
	name           string // of the subsystem
	node           int
	refused        error        // why the subsystem could not be solved; if nil, the fields below are set
	failureSources map[any]bool // what can happen to the subsystem, see Rewriting.failureSources

	parts           []int            // for complete outages, and for partial ones if there are any
	spells          [2]outside.Spell // of these parts
	error           outside.Spell    // by how much spells[0] may be too small
	overlap         outside.Spell    // upper bound on the outages counted twice because of shared parts, see boundOverlaps
	settlingTime    float64          // s until it behaves as in the long run; +Inf if that is not known
	clusteringError float64          // relative error of the time to its first outage, because outages come in clusters
}

// replace makes an equivalent part the child of node. The part has the outages of the subsystem t, less their first after seconds. If
// t.Over is set, outages that last longer than that count in full. A failure to solve t is recorded in the part's refused field.
func (w *Rewriting) replace(node int, t model.Target, after float64) {
	if t.Over == 0 && !w.changesOverTime(t) {
		return
	}
	x := &equivalentPart{node: node, name: t.Name}
	s, left, err := w.solve(x, t, after)
	if w.equivalentByNode[node], x.refused = x, err; err != nil {
		return
	}
	if t.Over > 0 {
		for _, spell := range []*outside.Spell{&left.Any, &left.Complete, &left.Lost, &left.Error} {
			spell.Share += after * spell.Rate
		}
	}
	var hits float64
	x.spells, hits = splitCompleteAndPartial(left)
	x.error = left.Error
	addPart := func(name string) (leaf int) {
		k := len(x.parts)
		part, leaf := structure.AddPart(w.Sys, outside.StandIn(name, w.Sys.Nodes[node].Pos))
		x.parts, w.recoveryByPart[part] = append(x.parts, part), func(times []float64) ([]renewal.Process, error) { return recovery(s, k, after, times) }
		return leaf
	}
	children := []int{addPart(t.Name)}
	if partial := x.spells[1]; partial.Share > 0 {
		if partial.Rate <= 0 || t.Over > 0 && (t.UpAt > 0 || s.Sheds()) {
			x.refused = structure.Refusef("the share of the requests to %s that fail changes within its outages", t.Name)
			return
		}
		mix := model.NewNode(model.Mix, addPart(t.Name+", in part"), structure.AddNode(w.Sys, model.NewNode(model.Series)))
		mix.Shares = []model.Prob{model.ProbOf(hits), model.ProbOf(hits).Not()}
		children = append(children, structure.AddNode(w.Sys, mix))
	}
	w.Sys.Nodes[node].Children = children
	x.setFailures(w.Sys, 0)
}

// changesOverTime reports whether t has any failure source other than parts that are given only by a fixed probability.
func (w *Rewriting) changesOverTime(t model.Target) bool {
	for source := range w.failureSources(t.Node) {
		if part, is := source.(int); !is || w.Sys.Parts[part].Modes != nil {
			return true
		}
	}
	return false
}

// solve returns t as a subsystem, and the remainder of its outages beyond their first after seconds. It sets the failure sources, settling
// time and clustering error of x, the equivalent part of t.
func (w *Rewriting) solve(x *equivalentPart, t model.Target, after float64) (s *outside.Subsystem, left outside.Remainder, err error) {
	inner, overlapping, err := w.equivalentsOf(t)
	switch {
	case err != nil:
		return nil, left, err
	case overlapping != nil:
		return nil, left, errOverlap(overlapping[0], t)
	case fields.Unknown(w.original) != "":
		return nil, left, structure.Refusef("%s uses an option that the solver does not support here", t.Name)
	case t.Hours != nil || t.Traffic != nil || w.dependsOnWeek(t):
		return nil, left, structure.Refusef("how long the outages of %s last depends on the time of the week", t.Name)
	}
	s = &outside.Subsystem{StandIns: w.recoveryByPart, Ignored: map[int]bool{}}
	if s.Structure, s.Top, err = structure.BuildExact(w.ctx, structure.Timeless(w.Sys), t, w.limits, false); err != nil {
		return nil, left, err
	}
	if !s.Recovers() || len(s.Lossy) > 0 {
		return nil, left, structure.Refusef("%s has more than outages that are repaired", t.Name)
	}
	x.failureSources, x.settlingTime = w.failureSources(t.Node, inner...), after
	needed := w.partsNeededAnyway(x.node)
	for _, b := range s.Blocks {
		if needed[b.Part] && !slices.ContainsFunc(s.Sys.Parts[b.Part].Modes, func(m model.Mode) bool { return m.Resync != nil }) {
			s.Ignored[b.Part] = true
			delete(x.failureSources, b.Part)
		}
		if x.clusteringError += 1 - b.Pi[0]; b.Group != nil || b.Part != model.None && s.Sys.Parts[b.Part].Ages() {
			x.settlingTime = math.Inf(1)
		}
	}
	const steps = 16 // of the integrals for the error
	all, err := s.After(floats.Span(make([]float64, steps+1), 0, after))
	if err != nil {
		return nil, left, err
	}
	left = all[steps]
	for _, spell := range []outside.Spell{all[0].Any, left.Any} {
		if spell.Share > 0 {
			x.settlingTime += spell.Share / spell.Rate
		}
	}
	for _, y := range inner {
		left.Error, x.settlingTime = left.Error.Plus(1, y.error), x.settlingTime+y.settlingTime
	}
	if left.Any.Share > 0 && !(left.Any.Rate > 0) || left.Any.Share+left.Error.Share >= 0.5 {
		return nil, left, structure.Refusef("%s is down for most of the time", t.Name)
	}
	return s, left, nil
}

// partsNeededAnyway returns the parts without which the service that uses node gives no answer, whatever the state of node. The set is
// empty unless node has exactly one user, a service that has it as a child.
func (w *Rewriting) partsNeededAnyway(node int) map[int]bool {
	needed, seen := map[int]bool{}, map[int]bool{node: true}
	var visit func(at int)
	visit = func(at int) {
		if seen[at] {
			return
		}
		seen[at] = true
		if n := &w.original.Nodes[at]; n.Kind == model.Leaf {
			for _, part := range w.original.WithEnclosing(n.Part) {
				needed[part] = true
			}
		} else if needsAll(n) {
			for _, child := range n.Children {
				visit(child)
			}
		}
	}
	if users := w.users[node]; len(users) == 1 && w.original.Nodes[users[0]].Kind == model.Service && slices.Contains(w.original.Nodes[users[0]].Children, node) {
		visit(users[0])
	}
	return needed
}

func needsAll(n *model.Node) bool {
	return n.Kind == model.Series || n.Kind == model.Service || n.Kind == model.Called
}

// splitCompleteAndPartial splits r into two independent spells. spells[0] fails all requests; spells[1] fails the fraction hits of them.
func splitCompleteAndPartial(r outside.Remainder) (spells [2]outside.Spell, hits float64) {
	partial := r.Any.Share - r.Complete.Share
	if partial <= 1e-9*r.Any.Share { // rounding
		return [2]outside.Spell{r.Any}, 1
	}
	up := 1 - r.Complete.Share
	return [2]outside.Spell{r.Complete, {Share: partial / up, Rate: (r.Any.Rate - r.Complete.Rate*(1-partial/up)) / up}},
		min(1, max(0, (r.Lost.Share-r.Complete.Share)/partial))
}

// recovery implements outside.Recovery for the part that stands for the complete (k = 0) or partial (k = 1) outages of s. after is the
// tolerated time, which is added to each of times.
func recovery(s *outside.Subsystem, k int, after float64, times []float64) (all []renewal.Process, err error) {
	times = slices.Clone(times)
	floats.AddConst(after, times)
	left, err := s.After(times)
	for _, r := range left {
		spells, _ := splitCompleteAndPartial(r)
		all = append(all, renewal.Process{Pi: []float64{1 - spells[k].Share, spells[k].Share}, Moves: []renewal.Move{{From: 1, Rate: max(0, spells[k].Rate)}}})
	}
	return all, err
}

// setFailures sets the failure modes of the parts of x in sys. It adds errors times x.error and x.overlap to the complete outages.
func (x *equivalentPart) setFailures(sys *model.System, errors float64) {
	spells := x.spells
	spells[0] = outside.Spell{Share: max(spells[0].Share, x.error.Share/2), Rate: max(spells[0].Rate, x.error.Rate/2)}.Plus(errors, x.error.Plus(1, x.overlap))
	for k, part := range x.parts {
		if p, s := &sys.Parts[part], spells[k]; min(s.Share, s.Rate) > 1e-200 { // else a mean time would overflow
			structure.SetModes(p, s.Mode(1-s.Share, p.Pos))
		}
	}
}
