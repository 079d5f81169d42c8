package judge

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file finds what the edits of a fix change, by comparing the compiled model before and after them. One clause can
// serve many declarations, through a template, a param or a file that is used twice.

// An Aspect is a kind of setting that a fix can change.
type Aspect string

// The aspects that are not the Cause of an event. The others are the failures of a kind of part, the deploys of a
// service, the failovers of a group, and a maintenance.
const (
	replicaCount Aspect = "replicas"
	capacity     Aspect = "capacity"
	placement    Aspect = "placement"
	balancing    Aspect = "balancing"
)

// AspectOf returns the aspect that a fix is meant to change, or "" if its subject is not the thing that changes.
func AspectOf(fix model.Improvement) Aspect {
	switch fix.Change {
	case model.OneMore, model.TwoMore, model.Fallback:
		return replicaCount
	case model.Capacity:
		return capacity
	case model.SpreadOut, model.AddSite:
		return placement
	case model.AddCheck, model.HalfCheck, model.Retry:
		if fix.Subject.Cause == model.ComponentCause {
			return balancing
		}
		return ""
	case model.CopyEach, model.AddDomain, model.Optional, model.Tolerate, model.TolerateLonger:
		return ""
	}
	return Aspect(fix.Subject.Cause)
}

// A Setting is one aspect of a component, service or group.
type Setting struct {
	Aspect   Aspect
	Name     string
	Declared string // the name without indexes, or for a placement that of the group
	Template string // for a replica, the component that it is a copy of
}

// ChangedSettings returns the settings that differ between sys and edited, in the order of the model. added has those of
// new declarations, such as the members of a new standby group.
func ChangedSettings(sys, edited *model.System) (changed, added []Setting) {
	before, after := settingsOf(sys), settingsOf(edited)
	isOld := map[string]bool{}
	for _, s := range before.order {
		isOld[s.Declared] = true
		if !slices.Equal(before.numbers[s], after.numbers[s]) || before.places[s] != after.places[s] {
			changed = append(changed, s)
		}
	}
	for _, s := range after.order {
		switch {
		case before.numbers[s] != nil:
		case isOld[s.Declared]:
			changed = append(changed, s)
		default:
			added = append(added, s)
		}
	}
	return changed, added
}

// settings holds the values of each setting of a system.
type settings struct {
	numbers map[Setting][]float64
	places  map[Setting]string
	order   []Setting
}

func settingsOf(sys *model.System) *settings {
	all := &settings{numbers: map[Setting][]float64{}, places: map[Setting]string{}}
	for i := range sys.Parts {
		all.addPart(sys, i)
	}
	for i := range sys.Nodes {
		all.addNode(sys, i)
	}
	for i := range sys.Deploys {
		d := &sys.Deploys[i]
		e := sys.DeploysEvent(d)
		all.add(settingOf(Aspect(e.Cause), e.Name), d.Rate, meanOf(d.Detect), meanOf(d.Rollback), d.Hits.P)
	}
	for _, m := range sys.Maintenances {
		s := settingOf(Aspect(model.MaintenanceCause), m.Name)
		all.add(s, m.Every, float64(m.Together), numberOf(m.Anyway), numberOf(m.Renews))
		if modes := sys.Parts[m.Slots[0]].Modes; modes != nil {
			all.add(s, meanOf(modes[0].Repair))
		}
	}
	for i := range sys.Crews {
		e := sys.Crews[i].Event()
		all.add(settingOf(Aspect(e.Cause), e.Name), float64(sys.Crews[i].Size))
	}
	return all
}

func (all *settings) addPart(sys *model.System, part int) {
	p := &sys.Parts[part]
	if p.Kind == model.PlannedWork {
		return
	}
	e := sys.PartEvent(part)
	own := func(aspect Aspect) Setting {
		s := settingOf(aspect, e.Name)
		s.Template = model.Unindexed(p.Template)
		return s
	}
	failures := own(Aspect(e.Cause))
	for _, m := range p.DeclaredModes() {
		if m.Round == nil {
			all.add(failures, meanOf(m.Every), meanOf(m.Detect), meanOf(m.Repair), numberOf(m.Shift != nil))
		}
	}
	if p.Static != nil {
		all.add(failures, p.Static.Q)
	}
	if p.Kind != model.Component && p.Kind != model.Domain {
		return
	}
	all.add(own(replicaCount), 1)
	all.add(own(capacity), p.Capacity)
	s := Setting{Aspect: placement, Name: p.Name, Declared: model.Unindexed(cmp.Or(p.Group, p.Name))}
	all.add(s, 1)
	if p.Place != model.None {
		all.places[s] = sys.Parts[p.Place].Name
	}
}

func (all *settings) addNode(sys *model.System, node int) {
	n := &sys.Nodes[node]
	switch {
	case n.Kind == model.Service:
		all.add(settingOf(capacity, n.Name), n.Capacity)
	case n.Kind == model.Pool && sys.Nodes[n.Children[0]].Kind == model.Leaf:
		s := settingOf(balancing, sys.DemandEvent(node).Name)
		all.add(s, float64(n.Retry))
		if n.Health != nil {
			all.add(s, n.Health.Check.Every)
		}
	case sys.Timed(node):
		e := sys.FailoverEvent(node)
		s := settingOf(Aspect(e.Cause), e.Name)
		all.add(s, meanOf(n.Elect))
		if w := n.Waiting; w != nil {
			all.add(s, meanOf(w.Detect), meanOf(w.Switch), meanOf(w.Else), w.Succeeds.Q)
		}
	}
}

func (all *settings) add(s Setting, numbers ...float64) {
	if all.numbers[s] == nil {
		all.order = append(all.order, s)
	}
	all.numbers[s] = append(all.numbers[s], numbers...)
}

func settingOf(aspect Aspect, name string) Setting {
	return Setting{Aspect: aspect, Name: name, Declared: model.Unindexed(name)}
}

// meanOf returns the mean of a time, or 0 if there is none.
func meanOf(time dist.Law) float64 {
	if time == nil {
		return 0
	}
	return time.Mean()
}

func numberOf(isSet bool) float64 {
	if isSet {
		return 1
	}
	return 0
}
