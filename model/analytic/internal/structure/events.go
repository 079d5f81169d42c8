package structure

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/result"
)

// PartEvent names the failure of a part.
func PartEvent(sys *model.System, part int) model.Event {
	p := &sys.Parts[part]
	event := model.Event{Name: p.Name, Title: p.Title, Cause: p.Kind.Cause(), Pos: p.Pos}
	if p.Kind == model.ServiceItself {
		event.Name = sys.Nodes[p.Owner].Name
	}
	return event
}

// TakeoverEvent names the takeovers of a standby or the elections of a quorum.
func TakeoverEvent(n *model.Node) model.Event {
	return model.Event{Name: n.Name, Title: n.Title, Cause: "takeover", Pos: n.Pos}
}

// DeploysEvent names the bad deploys of a service.
func DeploysEvent(sys *model.System, d *model.Deploys) model.Event {
	return model.Event{Name: sys.Nodes[d.Service].Name, Cause: "deploys", Pos: d.Pos}
}

// ShockEvent names a shock or common cause.
func ShockEvent(s *model.Shock) model.Event {
	return model.Event{Name: s.Name, Cause: s.Kind(), Pos: s.Pos}
}

// WorkEvent returns the event for planned work with the given name and source position. The work is a maintenance or, in a cell, the
// failure mode with a Round that represents the maintenance.
func WorkEvent(name string, pos model.Pos) model.Event {
	return model.Event{Name: name, Cause: model.PlannedWork.Cause(), Pos: pos}
}

// Events lists the events of g other than failures of parts, in this order: the takeovers of each of g.Groups, g.Shocks, and planned work.
func (g *Group) Events() []model.Event {
	sys := g.System
	all := slices.Concat(
		lists.Map(g.Groups, func(node int) model.Event { return TakeoverEvent(&sys.Nodes[node]) }),
		lists.Map(g.Shocks, func(k int) model.Event { return ShockEvent(&sys.Shocks[k]) }),
		lists.Map(g.Maintenances, func(k int) model.Event { return WorkEvent(sys.Maintenances[k].Name, sys.Maintenances[k].Pos) }))
	for _, part := range g.Parts {
		for _, m := range sys.Parts[part].Modes {
			if work := WorkEvent(m.Name, m.Pos); m.Round != nil && !slices.Contains(all, work) {
				all = append(all, work)
			}
		}
	}
	return all
}

// SharesShock reports whether g is a cell and e is a shock that strikes other cells too.
func (g *Group) SharesShock(e model.Event) bool {
	return slices.ContainsFunc(g.SharedShocks, func(k int) bool { return ShockEvent(&g.System.Shocks[k]) == e })
}

// couplingCauses lists what makes the parts of a group interact, or the part of a cell that has only one.
func (g *Group) couplingCauses() []model.Event {
	all := slices.DeleteFunc(g.Events(), g.SharesShock)
	for i, e := range all[len(g.Groups):] {
		if e.Cause != model.PlannedWork.Cause() { // a shock
			all[len(g.Groups)+i].Name = e.String()
		}
	}
	if len(all)+len(g.Crews) == 0 {
		return []model.Event{PartEvent(g.System, g.Parts[max(0, slices.IndexFunc(g.Parts, func(p int) bool { return g.System.Parts[p].Kind != model.Domain }))])}
	}
	return slices.Insert(all, len(g.Groups), lists.Map(g.Crews, func(k int) model.Event {
		return model.Event{Name: g.System.Crews[k].Name, Pos: g.System.Crews[k].Pos}
	})...)
}

func (g *Group) name() string {
	return result.Names(lists.Map(g.couplingCauses(), func(e model.Event) string { return e.Name }), "and")
}

// Subject returns the event under which block b is reported: that of its part, population, dependence group or bad deploys.
func (s *Structure) Subject(b *Block) model.Event {
	switch {
	case b.Group != nil && b.Group.OnlyPart() != model.None:
		return PartEvent(s.Sys, b.Group.OnlyPart())
	case b.Group != nil:
		return model.Event{Name: b.Group.name(), Cause: "module", Pos: b.Group.couplingCauses()[0].Pos}
	case b.Deploys != model.None:
		return DeploysEvent(s.Sys, &s.Sys.Deploys[b.Deploys])
	}
	event := PartEvent(s.Sys, b.Member().Part)
	if b.Population != nil { // the array, not its first member
		event.Name = model.Array(event.Name)
	}
	return event
}
