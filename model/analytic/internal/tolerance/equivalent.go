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

// A caller may tolerate short outages of a dependency. A target, which is a service or system that gets results, may
// count only the outages that last longer than its field Over. In both cases, a Rewriting replaces the subsystem by new
// parts (components) that have only the outages that matter. All requests fail in a complete outage, and only some fail
// in a partial outage.

// An equivalentPart replaces a subsystem. It consists of one part for the subsystem's complete outages and, if needed,
// a second part for its partial outages. An outside.Spell holds the share of time and the frequency of such outages.
type equivalentPart struct {
	name           string       // of the subsystem
	node           int          // the node whose children are replaced
	isTail         bool         // the node adds a recovery time to each outage; see replaceTail
	refused        error        // why the subsystem could not be solved; if nil, the fields below are set
	failureSources map[any]bool // what can make the subsystem fail; see Rewriting.failureSources

	parts           []int            // the part for complete outages, and then the part for partial outages, if any
	spells          [2]outside.Spell // the downtime and outage rate of each of parts
	error           outside.Spell    // by how much spells[0] may be too small
	overlap         outside.Spell    // upper bound on the outages that are counted twice; see boundOverlaps
	settlingTime    float64          // seconds until the subsystem reaches its steady state; +Inf if unknown
	clusteringError float64          // relative error of the time to the first outage, since outages come in clusters
}

// replace replaces the children of node by an equivalent part for the subsystem t. The argument tolerated is a time in
// seconds, and the part has the outages of t with that much cut off their start. If t.Over is set, an outage that lasts
// longer than t.Over counts in full.
//
// replace does nothing if t.Over is 0 and t never changes over time. If t cannot be solved, the reason is recorded in
// the refused field of w.equivalentByNode[node].
func (w *Rewriting) replace(node int, t model.Target, tolerated float64) {
	if t.Over == 0 && !w.changesOverTime(t) {
		return
	}
	x := &equivalentPart{node: node, name: t.Name}
	// left is what remains of the outages after the tolerated time. It has one Spell for all outages (Any), one for
	// complete outages, one weighted by the share of failed requests (Lost), and one for the error.
	s, left, err := w.solve(x, t, tolerated)
	w.equivalentByNode[node] = x
	if err != nil {
		x.refused = err
		return
	}
	if t.Over > 0 {
		// Long outages count in full, so give each its first seconds back.
		for _, spell := range []*outside.Spell{&left.Any, &left.Complete, &left.Lost, &left.Error} {
			spell.Share += tolerated * spell.Rate
		}
	}
	var hits float64 // the share of requests that fail in a partial outage
	x.spells, hits = splitCompleteAndPartial(left)
	x.error = left.Error
	addPart := func(name string) (leaf int) {
		k := len(x.parts)
		part, leaf := structure.AddPart(w.Sys, outside.StandIn(name, w.Sys.Nodes[node].Pos))
		x.parts = append(x.parts, part)
		w.recoveryByPart[part] = func(times []float64) ([]renewal.Process, error) {
			return recovery(s, k, tolerated, times)
		}
		return leaf
	}
	children := []int{addPart(t.Name)}
	if partial := x.spells[1]; partial.Share > 0 {
		// One mean share cannot describe partial outages that never end. Nor is it enough if only long outages count
		// and the target has an `up at` threshold or sheds load.
		neverEnds := partial.Rate <= 0
		exactShareMatters := t.Over > 0 && (t.UpAt > 0 || s.Sheds())
		if neverEnds || exactShareMatters {
			x.refused = structure.Refusef("the share of the requests to %s that fail changes within its outages", t.Name)
			return
		}
		// The second part gets only the share hits of the requests. The rest go to an empty series, which is always up.
		partialLeaf := addPart(t.Name + ", in part")
		alwaysUp := structure.AddNode(w.Sys, model.NewNode(model.Series))
		mix := model.NewNode(model.Mix, partialLeaf, alwaysUp)
		mix.Shares = []model.Prob{model.ProbOf(hits), model.ProbOf(hits).Not()}
		children = append(children, structure.AddNode(w.Sys, mix))
	}
	w.Sys.Nodes[node].Children = children
	x.setFailures(w.Sys, 0) // 0 gives the best estimate
}

// changesOverTime reports whether t has any failure source other than parts that are given only by a fixed probability.
func (w *Rewriting) changesOverTime(t model.Target) bool {
	for source := range w.failureSources(t.Node) {
		// A source of type int is the index of a part. A part without Modes has only a fixed probability.
		if part, isPart := source.(int); !isPart || w.Sys.Parts[part].Modes != nil {
			return true
		}
	}
	return false
}

// solve builds the subsystem for t. It returns the subsystem, and what remains of its outages after the tolerated time,
// which is in seconds. It also sets the failure sources, settling time and clustering error of x, the equivalent part
// of t.
//
// It returns an error if t reaches a limit or the method does not apply, for example because t has failures that are
// never repaired or is down for most of the time.
func (w *Rewriting) solve(x *equivalentPart, t model.Target,
	tolerated float64) (s *outside.Subsystem, left outside.Remainder, err error) {
	// inner lists the equivalent parts inside t. Those in overlapping share a failure source with the rest of t.
	inner, overlapping, err := w.equivalentsOf(t)
	switch {
	case err != nil:
		return nil, left, err
	case slices.ContainsFunc(inner, isTail):
		return nil, left, structure.Refusef("how long the outages of %s last depends on `recovers in`", t.Name)
	case overlapping != nil:
		return nil, left, errOverlap(overlapping[0], t)
	case fields.Unknown(w.original) != "": // the system sets a field that the solver has not been reviewed for
		return nil, left, structure.Refusef("%s uses an option that the solver does not support here", t.Name)
		// Hours are the target's opening hours, and Traffic is its weekly traffic pattern.
	case t.Hours != nil || t.Traffic != nil || w.dependsOnWeek(t):
		return nil, left, structure.Refusef("how long the outages of %s last depends on the time of the week", t.Name)
	}
	s = &outside.Subsystem{StandIns: w.recoveryByPart, Ignored: map[int]bool{}}
	const findDegraded = false
	s.Structure, s.Top, err = structure.BuildExact(w.ctx, structure.Timeless(w.Sys), t, w.limits, findDegraded)
	if err != nil {
		return nil, left, err
	}
	// Recovers requires that every part is repaired and none answers wrongly. Lossy lists calls that can be lost.
	if !s.Recovers() || len(s.Lossy) > 0 {
		return nil, left, structure.Refusef("%s has more than outages that are repaired", t.Name)
	}

	x.failureSources = w.failureSources(t.Node, inner...)
	x.settlingTime = tolerated
	needed := w.partsNeededAnyway(x.node)
	resyncs := func(m model.Mode) bool { return m.Resync != nil }
	// A block is an independent variable of the subsystem: one part, or a Group of parts that interact.
	for _, b := range s.Blocks {
		// The service that uses the subsystem is down anyway while this part is down, so the part's failures can be
		// ignored here. That does not hold for a part that has stale data after a restart.
		if needed[b.Part] && !slices.ContainsFunc(s.Sys.Parts[b.Part].Modes, resyncs) {
			s.Ignored[b.Part] = true
			delete(x.failureSources, b.Part)
		}
		// Pi[0] is the probability that nothing in the block has failed.
		x.clusteringError += 1 - b.Pi[0]
		// The time to reach the steady state is unknown for interacting parts and for a part that ages.
		ages := b.Part != model.None && s.Sys.Parts[b.Part].Ages()
		if b.Group != nil || ages {
			x.settlingTime = math.Inf(1)
		}
	}

	const steps = 16 // of the integrals for the error
	// all[k] is what is left of the outages after k/steps of the tolerated time.
	all, err := s.After(floats.Span(make([]float64, steps+1), 0, tolerated))
	if err != nil {
		return nil, left, err
	}
	left = all[steps]
	for _, spell := range []outside.Spell{all[0].Any, left.Any} {
		if spell.Share > 0 {
			x.settlingTime += spell.Share / spell.Rate // the mean length of an outage
		}
	}
	for _, y := range inner {
		left.Error = left.Error.Plus(1, y.error)
		x.settlingTime += y.settlingTime
	}
	neverEnds := left.Any.Share > 0 && (left.Any.Rate <= 0 || math.IsNaN(left.Any.Rate))
	if neverEnds || left.Any.Share+left.Error.Share >= 0.5 {
		return nil, left, structure.Refusef("%s is down for most of the time", t.Name)
	}
	return s, left, nil
}

// partsNeededAnyway returns the parts that are hard dependencies of the service that uses node, other than through
// node. The set includes the failure domains around these parts. It is empty unless node has exactly one user, and that
// user is a service with node as a child.
func (w *Rewriting) partsNeededAnyway(node int) map[int]bool {
	needed := map[int]bool{}
	seen := map[int]bool{node: true}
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
	users := w.users[node]
	if len(users) == 1 {
		if user := &w.original.Nodes[users[0]]; user.Kind == model.Service && slices.Contains(user.Children, node) {
			visit(users[0])
		}
	}
	return needed
}

// needsAll reports whether n is a series, a service or a call, and so has every child as a hard dependency.
func needsAll(n *model.Node) bool {
	return n.Kind == model.Series || n.Kind == model.Service || n.Kind == model.Called
}

// splitCompleteAndPartial splits the outages r into two independent spells. All requests fail during spells[0], and the
// fraction hits of them fail during spells[1]. spells[1] is zero if all outages are complete.
func splitCompleteAndPartial(r outside.Remainder) (spells [2]outside.Spell, hits float64) {
	partial := r.Any.Share - r.Complete.Share
	if partial <= 1e-9*r.Any.Share { // the difference is a rounding error
		return [2]outside.Spell{r.Any}, 1
	}
	// The second spell shows only while the first is up, so divide by up. A complete outage begins a new outage only
	// while the second spell is up, which is the share 1 - partial/up of the time.
	up := 1 - r.Complete.Share
	spells[0] = r.Complete
	spells[1] = outside.Spell{
		Share: partial / up,
		Rate:  (r.Any.Rate - r.Complete.Rate*(1-partial/up)) / up,
	}
	// r.Lost weights each outage by the share of requests that fail in it.
	hits = min(1, max(0, (r.Lost.Share-r.Complete.Share)/partial))
	return spells, hits
}

// recovery implements outside.Recovery, which describes how a part recovers if nothing new fails. The part represents
// the complete (k = 0) or partial (k = 1) outages of s. For each t in times, the result has a two-state process that is
// down while an outage of s is older than tolerated+t seconds.
func recovery(s *outside.Subsystem, k int, tolerated float64, times []float64) (all []renewal.Process, err error) {
	times = slices.Clone(times)
	floats.AddConst(tolerated, times)
	left, err := s.After(times)
	for _, r := range left {
		spells, _ := splitCompleteAndPartial(r)
		all = append(all, renewal.Process{
			Pi: []float64{1 - spells[k].Share, spells[k].Share},
			// The only move is the recovery, from state 1 (down) to state 0 (up).
			Moves: []renewal.Move{{From: 1, To: 0, Rate: max(0, spells[k].Rate)}},
		})
	}
	return all, err
}

// setFailures gives the parts of x their failure modes in sys. It adds errorFactor times the estimated errors of x to
// the complete outages, so 0 gives the best estimate and a larger factor gives a pessimistic one.
func (x *equivalentPart) setFailures(sys *model.System, errorFactor float64) {
	spells := x.spells
	// Even the best estimate is at least half the error, so that outages that may exist are not taken to be absent.
	spells[0].Share = max(spells[0].Share, x.error.Share/2)
	spells[0].Rate = max(spells[0].Rate, x.error.Rate/2)
	// a.Plus(f, b) is a + f*b.
	spells[0] = spells[0].Plus(errorFactor, x.error.Plus(1, x.overlap))
	for k, part := range x.parts {
		s := spells[k]
		if min(s.Share, s.Rate) > 1e-200 { // otherwise a mean time would overflow
			p := &sys.Parts[part]
			structure.SetModes(p, s.Mode(1-s.Share, p.Pos))
		}
	}
}
