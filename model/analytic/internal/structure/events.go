package structure

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/result"
)

// This file builds the [model.Event] values by which reports name the causes of downtime.

// PartEvent returns the event that represents the failure of a component in reports. A service's own failures are named
// after the service.
func PartEvent(sys *model.System, part int) model.Event {
	return sys.PartEvent(part)
}

// TakeoverEvent returns the event that represents the failovers of a standby or the elections of a quorum in reports.
func TakeoverEvent(n *model.Node) model.Event {
	return model.Event{Name: n.Name, Title: n.Title, Cause: model.TakeoverCause, Pos: n.Pos}
}

// DeploysEvent returns the event that represents the bad deploys of a service in reports.
func DeploysEvent(sys *model.System, d *model.Deploys) model.Event {
	return sys.DeploysEvent(d)
}

// ShockEvent returns the event that represents a shock or common cause in reports.
func ShockEvent(s *model.Shock) model.Event {
	return s.Event()
}

// WorkEvent returns the event that represents scheduled maintenance in reports. name and pos come from a
// model.Maintenance or, in a submodel, from the failure mode that replaces it (see model.Mode.Round).
func WorkEvent(name string, pos model.Pos) model.Event {
	return model.MaintenanceEvent(name, pos)
}

// Events lists the events of g other than component failures. The failovers of its standbys and quorums come first, one
// for each of g.Groups. Its shocks follow, and then its scheduled maintenance.
func (g *Group) Events() []model.Event {
	sys := g.System
	var all []model.Event
	for _, node := range g.Groups {
		all = append(all, sys.FailoverEvent(node))
	}
	for _, k := range g.Shocks {
		all = append(all, ShockEvent(&sys.Shocks[k]))
	}
	for _, k := range g.Maintenances {
		all = append(all, WorkEvent(sys.Maintenances[k].Name, sys.Maintenances[k].Pos))
	}
	for _, part := range g.Parts {
		for _, m := range sys.Parts[part].Modes {
			// A failure mode with a Round is not a failure, but represents maintenance.
			if work := WorkEvent(m.Name, m.Pos); m.Round != nil && !slices.Contains(all, work) {
				all = append(all, work)
			}
		}
	}
	return all
}

// SharesShock reports whether e is a shock that strikes both g and other submodels that are solved separately.
func (g *Group) SharesShock(e model.Event) bool {
	return slices.ContainsFunc(g.SharedShocks, func(k int) bool { return ShockEvent(&g.System.Shocks[k]) == e })
}

// couplingCauses lists what makes the components of g interact: its standbys and quorums, repair crews, shocks and
// scheduled maintenance. It leaves out shocks that g shares with other submodels. If nothing remains, it returns the
// event of the first component of g that is not a failure domain.
func (g *Group) couplingCauses() []model.Event {
	all := slices.DeleteFunc(g.Events(), g.SharesShock)
	failovers := len(g.Groups) // the number of failover events, which come first
	// The other events are shocks and maintenance. Rename each shock from "web" to "shock of web", because callers
	// print only the name.
	for i := failovers; i < len(all); i++ {
		if isShock := all[i].Cause != model.MaintenanceCause; isShock {
			all[i].Name = all[i].String()
		}
	}
	if len(all) == 0 && len(g.Crews) == 0 {
		first := slices.IndexFunc(g.Parts, func(p int) bool { return g.System.Parts[p].Kind != model.Domain })
		// If all components are domains, first is -1, and the first domain represents g.
		return []model.Event{PartEvent(g.System, g.Parts[max(0, first)])}
	}
	var crews []model.Event
	for _, k := range g.Crews {
		crews = append(crews, model.Event{Name: g.System.Crews[k].Name, Pos: g.System.Crews[k].Pos})
	}
	// The crews go between the failovers and the shocks.
	return slices.Insert(all, failovers, crews...)
}

// name returns a name for g in messages, which lists its couplingCauses, as in "db and oncall".
func (g *Group) name() string {
	var names []string
	for _, e := range g.couplingCauses() {
		names = append(names, e.Name)
	}
	return result.Names(names, "and")
}

// Subject returns the event under which the block b is reported:
//
//   - The block of a component is named after the component.
//   - A block of bad deploys is named after their service.
//   - A population of identical components is named after the array that declares them.
//   - A dependence group is named after its OnlyPart if it has one, and otherwise after its couplingCauses.
func (s *Structure) Subject(b *Block) model.Event {
	switch {
	case b.Group != nil && b.Group.OnlyPart() != model.None:
		return PartEvent(s.Sys, b.Group.OnlyPart())
	case b.Group != nil:
		return model.Event{Name: b.Group.name(), Cause: model.ModuleCause, Pos: b.Group.couplingCauses()[0].Pos}
	case b.Deploys != model.None:
		return DeploysEvent(s.Sys, &s.Sys.Deploys[b.Deploys])
	}
	event := PartEvent(s.Sys, b.Member().Part)
	if b.Population != nil { // the array, not its first member
		event.Name = model.Array(event.Name)
	}
	return event
}
