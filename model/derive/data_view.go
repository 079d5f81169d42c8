package derive

import (
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file builds systems that are down when data is lost, so that the engines need no rules of their own for stores.

// DataView returns a system with a single target that is up as long as the data of a store exists. Its MTTF is the mean
// time to data loss.
//
// The result describes each part twice. In the field Parts, a part is up while its copy of the data exists. So a disk
// that crashes but keeps its data stays up, and a disk that loses its data is down until it has recovered. The same
// holds for the failure domains around the disk. The field Behaviour has the same parts with their real conditions,
// because repair crews and failovers still react to those.
func DataView(s *model.System, st *model.Store) *model.System {
	i := slices.IndexFunc(s.Targets, func(t model.Target) bool { return t.Node == st.Node })
	return dataView(s, s.Targets[i], []*model.Store{st})
}

// DataViewOf is like DataView, for the data of all the stores of a target. It returns nil if the target has no stores;
// see StoresOf.
func DataViewOf(s *model.System, t model.Target) *model.System {
	stores := s.StoresOf(t)
	if stores == nil {
		return nil
	}
	return dataView(s, t, stores)
}

// dataView returns a system in which the target t is up as long as none of the stores has lost its data.
// t is its only target, and it has no requirements or stores. See DataView for the meaning of its parts.
func dataView(s *model.System, t model.Target, stores []*model.Store) *model.System {
	view := *s
	view.Nodes = slices.Clip(s.Nodes) // so that appending does not write into the array of s
	var holders []int                 // the parts that hold data
	var intact []int                  // for each store, a node that is up while its data exists
	for _, st := range stores {
		holders = append(holders, st.Parts...)
		reads := s.Nodes[st.Node].Children[0]
		members := s.Nodes[reads].Children
		intact = append(intact, view.AppendGate(model.AtLeast, st.K, members...))
	}
	if len(stores) == 1 {
		t.Node = intact[0]
	} else {
		t.Node = view.AppendSeries(intact...)
		slices.Sort(holders)
		holders = slices.Compact(holders) // stores may share their disks
	}
	view.Behaviour = slices.Clone(s.Parts)
	view.Parts = slices.Clone(s.Parts)
	for _, i := range s.HoldersAndDomains(holders) {
		p := &view.Behaviour[i]
		// Change p so that each failure mode destroys the data either always or never, as far as that is possible.
		if unsplit := s.SeparateLosses(p, i); unsplit {
			// Some failure mode still destroys data only by chance. List the copies that p can destroy, so that the
			// solver and the simulator can track each of them.
			p.Risks = partsInside(s, i, holders)
		}
		view.Parts[i] = asDataHolder(s, *p)
	}
	view.Targets = []model.Target{t}
	view.Requirements = nil
	view.Stores = nil
	return &view
}

// partsInside returns the candidates that are the given part itself, or are inside it if it is a failure domain.
func partsInside(s *model.System, part int, candidates []int) []int {
	return slices.DeleteFunc(slices.Clone(candidates), func(p int) bool {
		return !slices.Contains(s.WithEnclosing(p), part)
	})
}

// asDataHolder returns a copy of p that is Down in the states in which its data is certainly destroyed, and Up in all
// others. The failure of a static part destroys nothing. Of the other parts that take p down (p.Causes), only failure
// domains can destroy its data. Its inspections stay too, because they decide when a lost copy is rebuilt.
func asDataHolder(s *model.System, p model.Part) model.Part {
	var causes []int
	for _, cause := range p.Causes {
		inspects := func(m model.Maintenance) bool { return m.Inspects && slices.Contains(m.Slots, cause) }
		if s.Parts[cause].Kind == model.Domain || slices.ContainsFunc(s.Maintenances, inspects) {
			causes = append(causes, cause)
		}
	}
	p.Causes = causes
	p.Watches = nil
	p.Returns = nil
	if p.Static != nil {
		p.Static = nil
		p.Automaton = model.NewAutomaton(nil)
	}
	p.Automaton.States = slices.Clone(p.Automaton.States)
	for i := range p.Automaton.States {
		state := &p.Automaton.States[i]
		state.Condition = model.Up
		state.Split = model.Split{}
		if state.Mode == model.None {
			continue
		}
		loses := p.Modes[state.Mode].Loses
		if loses.P > 0 && loses.Q == 0 { // this mode always destroys the data
			state.Condition = model.Down
		}
	}
	return p
}

// LossView returns a system with a single target, and the measure of that target that is the yearly rate of one of the
// Losses of p. The system is nil if some part of the group is never repaired, because the events then do not recur.
func LossView(s *model.System, p *model.Protection, kind model.LossKind) (*model.System, model.Measure) {
	isPermanent := func(part int) bool { return s.Parts[part].Static == nil && !s.Parts[part].Automaton.Repairable() }
	if slices.ContainsFunc(s.DataParts(p), isPermanent) {
		return nil, ""
	}
	view := *s
	t := model.Target{Name: p.Name, Kind: model.SystemTarget, Node: p.Restore}
	measure := model.Outages
	switch kind {
	case model.FailoverLoss:
		t.Kind = model.StandbyTarget
		t.Node = p.Standby
		measure = model.Takeovers
	case model.TotalLoss: // count the restores that would be needed
		view.Parts = slices.Clone(s.Parts)
		view.Nodes = slices.Clip(s.Nodes)
		t.Node = AddRestore(&view, p, dist.Fixed{}, model.Pos{})
	}
	view.Targets = []model.Target{t}
	view.Requirements = nil
	view.Protections = nil
	return ExtractBatches(&view, view.Targets, 0)[0], measure
}
