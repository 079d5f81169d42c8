package summary

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// typicalIncident is the length of an incident in seconds. It is the entry outage.duration of package figures.
const typicalIncident = 4 * 3600.0

// Incidents says what a model does about bad deploys and failures of a whole service, the most common causes of outages.
type Incidents int

const (
	IncidentsLeftOut Incidents = iota
	IncidentsCounted
	IncidentsRuledOut // by `no deploys`, or covered by the SLA of a service
)

// IncidentsOf returns what the model does about the incidents of t and of the services that it needs.
func IncidentsOf(sys *model.System, t model.Target) Incidents {
	hard := sys.Hard()
	needed := hard.Below(t.Node)
	for _, d := range sys.Deploys {
		if needed[d.Service] && d.During == nil { // the drops of a maintenance are no deploys
			return IncidentsCounted
		}
	}
	found := IncidentsLeftOut
	for _, i := range hard.Inside(t.Node) {
		switch p := &sys.Parts[i]; {
		case isServiceFailure(sys, p) && (p.Bought || p.Static != nil):
			found = IncidentsRuledOut
		case isServiceFailure(sys, p) || p.Kind == model.BadDeploy:
			return IncidentsCounted
		}
	}
	for _, service := range sys.Targets {
		if needed[service.Node] && service.NoDeploys {
			return IncidentsRuledOut
		}
	}
	return found
}

// CountsOnlyMachines reports whether t is a software service whose model leaves out its incidents.
func CountsOnlyMachines(sys *model.System, t model.Target) bool {
	if t.Kind != model.ServiceTarget || judge.HasMission(sys) || IncidentsOf(sys, t) != IncidentsLeftOut {
		return false
	}
	var components []*model.Part
	for _, i := range sys.Hard().Inside(t.Node) {
		if p := &sys.Parts[i]; p.Kind == model.Component && len(p.Modes) > 0 {
			components = append(components, p)
		}
	}
	return !isPlant(components)
}

// isServiceFailure reports whether p holds failures of a whole service. The part for the maintenance of a service has
// none, and the failures of a whole standby or store belong to a group.
func isServiceFailure(sys *model.System, p *model.Part) bool {
	if p.Kind != model.ServiceItself || p.Owner == model.None || sys.Nodes[p.Owner].Kind != model.Service {
		return false
	}
	isFailure := func(m model.Mode) bool { return m.Round == nil }
	return p.Static != nil || slices.ContainsFunc(p.Modes, isFailure)
}

// isPlant guesses whether components are equipment, such as pumps and valves. The language does not say so, but servers
// and processes are mostly back within minutes, and equipment is not. So it reports whether most of the declarations
// stay down for at least as long as a typical incident, however they fail.
func isPlant(components []*model.Part) bool {
	recoversQuickly := func(m model.Mode) bool {
		if m.Repair == nil || m.Inspection != nil {
			return false
		}
		return m.Repair.Mean() < typicalIncident
	}
	declared := lists.UniqueBy(components, func(p *model.Part) string { return model.Unindexed(p.Template) })
	slow := 0
	for _, p := range declared {
		if !slices.ContainsFunc(p.DeclaredModes(), recoversQuickly) {
			slow++
		}
	}
	return 2*slow > len(declared)
}
