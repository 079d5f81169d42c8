package explain

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/structure"
	"nines/model/dist"
)

// This file applies changes to the system itself. That is needed where there is no text, as for a fault tree or a system that a program has
// built, and for model.Perfect, which no text can say.

// applyTo returns a copy of given with the change how applied to c. It returns nil if that means halving a time whose distribution is neither
// exponential nor fixed.
func (c *candidate) applyTo(given *model.System, how model.Change) *model.System {
	sys, known := structure.Clone(given), true
	sys.Deploys, sys.Shocks, sys.Maintenances = slices.Clone(sys.Deploys), slices.Clone(sys.Shocks), slices.Clone(sys.Maintenances)
	shorten := func(law *dist.Law) {
		switch l := (*law).(type) {
		case dist.Exponential:
			*law = dist.Exponential{MeanTime: l.MeanTime / 2}
		case dist.Fixed:
			*law = dist.Fixed{Time: l.Time / 2}
		default:
			known = known && l == nil
		}
	}
	if how == model.Perfect {
		shorten = func(law *dist.Law) { *law = dist.Fixed{} }
	}
	for _, b := range c.blocks {
		if b.Deploys != model.None { // only the mean time counts
			law := &sys.Deploys[b.Deploys].Detect
			if how == model.HalfRepair {
				law = &sys.Deploys[b.Deploys].Rollback
			}
			*law = dist.Fixed{Time: (*law).Mean() / 2}
		}
	}
	for _, node := range c.standbys {
		changeTakeovers(&sys.Nodes[node], how, shorten)
	}
	for _, k := range slices.Backward(c.maintenances) { // since perfect ones are deleted
		changePlanned(sys, k, how, shorten)
	}
	for _, k := range c.shocks {
		sys.Shocks[k].Each = model.Prob{Q: 1}
	}
	for _, part := range c.parts {
		changePart(sys, part, how, shorten)
	}
	if !known {
		return nil
	}
	return sys
}

func changeTakeovers(n *model.Node, how model.Change, shorten func(*dist.Law)) {
	if n.Kind == model.Quorum {
		shorten(&n.Elect)
		return
	}
	w := *n.Waiting
	shorten(&w.Detect)
	if shorten(&w.Switch); how == model.Perfect {
		w.Else, w.Succeeds, w.Fenced = dist.Fixed{}, model.Prob{P: 1}, true
	}
	n.Waiting = &w
}

func changePlanned(sys *model.System, k int, how model.Change, shorten func(*dist.Law)) {
	m := &sys.Maintenances[k]
	for _, slot := range m.Slots {
		modes := slices.Clone(sys.Parts[slot].Modes)
		switch how {
		case model.Perfect:
			modes = nil
		case model.HalfRepair:
			shorten(&modes[0].Repair)
		case model.HalfOften:
			modes[0].Every = dist.Exponential{MeanTime: 2 * m.Every}
		}
		structure.SetModes(&sys.Parts[slot], modes...)
	}
	switch how {
	case model.Perfect:
		sys.Maintenances = slices.Delete(sys.Maintenances, k, k+1)
	case model.HalfOften:
		m.Every *= 2
	case model.Singly:
		m.Together = 1
	case model.Careful:
		m.Anyway = false
	}
}

func changePart(sys *model.System, part int, how model.Change, shorten func(*dist.Law)) {
	if how == model.Perfect {
		structure.SetModes(&sys.Parts[part])
		for i, shock := range sys.Shocks {
			sys.Shocks[i] = shock.Without(func(p int) bool { return p == part })
		}
		return
	}
	modes := slices.Clone(sys.Parts[part].Modes)
	for i := range modes {
		switch m := &modes[i]; {
		case m.Round != nil:
		case how == model.HalfRepair:
			shorten(&m.Repair)
		case m.Inspection != nil:
			sys.InspectTwice(part, m)
		default:
			shorten(&m.Detect)
		}
	}
	structure.SetModes(&sys.Parts[part], modes...)
}

// withRetry returns a copy of given with one more retry on every call that loses attempts to cause, and the source positions of those calls.
func withRetry(given *model.System, cause model.Event) (sys *model.System, at []model.Pos) {
	sys = structure.Clone(given)
	for i := range sys.Nodes {
		if n := &sys.Nodes[i]; n.Kind == model.Called && slices.ContainsFunc(sys.TryLosses(i), func(l model.TryLoss) bool { return l.Event == cause }) {
			call := *n.Call
			call.Retry++
			n.Call, at = &call, append(at, n.Pos)
		}
	}
	return sys, at
}

// withoutLimits returns a copy of given in which nodes have unlimited capacity, and the source positions that state their capacities.
func withoutLimits(given *model.System, nodes []int) (sys *model.System, at []model.Pos) {
	sys = structure.Clone(given)
	for _, node := range nodes {
		n := &sys.Nodes[node]
		n.Loads, n.Capacity, at = nil, 0, append(at, n.Pos)
		for _, child := range n.Children {
			if leaf := &sys.Nodes[child]; leaf.Kind == model.Leaf && n.Kind != model.Service {
				at = append(at, sys.Parts[leaf.Part].Pos)
			}
		}
	}
	return sys, at
}

// withOneMore returns a copy of given with a duplicate of the last of parts. The duplicate joins their redundancy group, or is put in parallel
// with a lone part. It returns nil if a duplicate would not help.
func withOneMore(given *model.System, parts []int) *model.System {
	sys := structure.Clone(given)
	leaf := addCopy(sys, parts)
	for i, n := range given.Nodes {
		at, members := leavesOf(given, &n, parts), len(n.Children)
		group := n.Kind.IsGroup() || n.Kind == model.AtLeast && len(at) == members && members > 1
		switch n.Children = slices.Clone(n.Children); {
		case at == nil:
		case n.Over != nil, group && len(at) < len(parts), !group && len(parts) > 1:
			return nil
		case group:
			if n.Children = append(n.Children, leaf); n.Kind == model.Vote || n.Kind == model.Quorum && n.K == members/2+1 {
				n.K = max(n.K, (members+1)/2+1)
			}
		default:
			for _, k := range at {
				pair := model.NewNode(model.AtLeast, n.Children[k], leaf)
				pair.K = 1
				n.Children[k] = structure.AddNode(sys, pair)
			}
		}
		sys.Nodes[i] = n
	}
	return sys
}

// addCopy adds to sys a duplicate of the last of parts, with the same shocks, crew and planned work, and returns the duplicate's leaf node. The
// duplicate goes into the next domain of the domain array, unless parts has several members and all are in one domain.
func addCopy(sys *model.System, parts []int) int {
	last := parts[len(parts)-1]
	p := sys.Parts[last]
	p.Name, p.Causes = "one more "+p.Template, slices.Clone(p.Causes)
	spread := len(parts) == 1 || slices.ContainsFunc(parts, func(other int) bool { return sys.Parts[other].Place != p.Place })
	if p.Place != model.None && !declaredIn(&p, &sys.Parts[p.Place]) && spread {
		array := lists.Where(len(sys.Parts), func(i int) bool {
			return sys.Parts[i].Kind == model.Domain && sys.Parts[i].Template == sys.Parts[p.Place].Template
		})
		p.Place = array[(slices.Index(array, p.Place)+1)%len(array)]
	}
	added, leaf := structure.AddPart(sys, p)
	sys.Shocks, sys.Crews, sys.Maintenances = slices.Clone(sys.Shocks), slices.Clone(sys.Crews), slices.Clone(sys.Maintenances)
	for i, shock := range sys.Shocks {
		sys.Shocks[i] = shock.With(added, last)
	}
	for i, crew := range sys.Crews {
		if k := slices.Index(crew.Parts, last); k >= 0 {
			sys.Crews[i].Parts = slices.Insert(slices.Clone(crew.Parts), k+1, added)
		}
	}
	for i, m := range sys.Maintenances {
		k := slices.Index(m.Takes, last)
		if k < 0 {
			continue
		}
		work, slot := sys.Parts[m.Slots[k]], len(sys.Parts)
		work.Name, p.Causes[slices.Index(p.Causes, m.Slots[k])] = m.Name+" of "+p.Name, slot
		if sys.Parts = append(sys.Parts, work); m.Inspects { // each part has an inspection of its own
			m.Takes, m.Slots = []int{added}, []int{slot}
			sys.Maintenances = append(sys.Maintenances, m)
		} else {
			sys.Maintenances[i].Takes, sys.Maintenances[i].Slots = append(slices.Clip(m.Takes), added), append(slices.Clip(m.Slots), slot)
		}
	}
	return leaf
}
