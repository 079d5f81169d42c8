package analytic

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/model"
)

// mostCandidates is how many groups of alike parts are tried for improvement:
// those that, with the domains around them, weigh most by criticality.
const mostCandidates = 24

// A candidate is what is changed together, since the file says it once: the parts that are copies of one component, the
// deploys of services, the takeovers of a group, a shock, or planned work, in all copies of a domain.
type candidate struct {
	parts   []int    // none for deploys, takeovers, shocks and planned work
	copies  [][]int  // the same by the copies of the domain that they are declared in
	blocks  []*block // that stand for it
	coupled bool     // it interacts with others in time, or is repaired as others say
	groups  []int    // nodes whose takeovers it is
	shocks  []int    // of the system
	planned []int    // maintenances of the system
	weight  float64  // sum of the criticalities
}

// A kind is what things that are changed together have in common: the place of their declaration, and without one their name.
type kind struct {
	cause, name string
	pos         model.Pos
}

// candidates gathers what is changed together, what weighs most first.
func (f *failure) candidates(list []model.Importance) []candidate {
	critical := map[string]float64{} // by event
	for _, i := range list {
		if !i.Mode {
			critical[i.String()] = i.Criticality
		}
	}
	var all []candidate
	index := map[kind]int{}
	of := func(cause, name string, pos model.Pos, b *block) *candidate {
		k := kind{cause, model.Unindexed(name), pos}
		if pos.Line > 0 {
			k.name = ""
		}
		i, known := index[k]
		if !known {
			i = len(all)
			index[k], all = i, append(all, candidate{})
		}
		if c := &all[i]; !slices.Contains(c.blocks[max(0, len(c.blocks)-1):], b) {
			c.blocks = append(c.blocks, b)
		}
		return &all[i]
	}
	for _, b := range f.blocks {
		if b.deploys != model.None {
			subject := f.subject(b)
			of(subject.Cause, subject.Name, f.sys.Deploys[b.deploys].Pos, b).weight += critical[subject.String()]
			continue
		}
		for _, part := range partsOf(b) {
			shared := slices.Contains(f.domains, part)
			if shared && b.dependence != nil { // has a block of its own
				continue
			}
			p := &f.sys.Parts[part]
			if p.Kind == model.PlannedWork {
				continue
			}
			event := f.partEvent(part)
			c := (*candidate)(nil)
			if p.Kind == model.Component || p.Kind == model.Domain {
				c = of(event.Cause, cmp.Or(p.Template, p.Name), model.Pos{}, b)
			} else {
				c = of(event.Cause, event.Name, p.Pos, b)
			}
			c.parts, c.coupled = append(c.parts, part), c.coupled || b.dependence != nil || shared || f.inOtherHands(part)
			c.weight += critical[event.String()]
			for place := p.Place; place != model.None; place = f.sys.Parts[place].Place {
				c.weight += critical[f.sys.Parts[place].Name]
			}
		}
		if b.dependence == nil {
			continue
		}
		weight := critical[f.subject(b).String()]
		coupled := b.dependence.coupled
		for _, node := range coupled.Groups {
			event := f.takeover(node)
			c := of(event.Cause, event.Name, event.Pos, b)
			c.coupled, c.groups, c.weight = true, append(c.groups, node), c.weight+weight
		}
		for _, shock := range coupled.Shocks {
			event := f.shockEvent(shock)
			c := of(event.Cause, event.Name, event.Pos, b)
			c.coupled, c.shocks, c.weight = true, append(c.shocks, shock), c.weight+critical[event.String()]
		}
		for _, k := range coupled.Maintenances {
			m := &f.sys.Maintenances[k]
			if m.Inspects { // see InspectTwice
				continue
			}
			c := of(model.PlannedWork.Cause(), m.Name, m.Pos, b)
			c.coupled, c.planned = true, append(c.planned, k)
			for _, slot := range m.Slots {
				c.weight += critical[f.partEvent(slot).String()]
			}
		}
	}
	for i := range all {
		slices.Sort(all[i].parts)
		all[i].copies = [][]int{all[i].parts}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(rounded(b.weight), rounded(a.weight)) })
	return all
}

// weakest picks among many groups those that would save most if their members never failed.
func (f *failure) weakest(groups []candidate) []candidate {
	for i := range groups {
		if g := &groups[i]; !g.coupled {
			g.weight = -rounded(f.reweighed(*g, (*block).perfect))
		}
	}
	slices.SortStableFunc(groups, func(a, b candidate) int { return cmp.Compare(b.weight, a.weight) })
	return groups[:mostCandidates]
}

// inOtherHands says whether the repair of a part does not follow from its stays alone: it is inspected by the calendar, or a shock that strikes
// it has a repair of its own.
func (f *failure) inOtherHands(part int) bool {
	return slices.ContainsFunc(f.sys.Parts[part].Modes, func(m model.Mode) bool { return m.Inspection != nil }) ||
		slices.ContainsFunc(f.sys.Shocks, func(s model.Shock) bool { return !s.Common && slices.Contains(s.Parts, part) })
}

// groups divides the parts of a candidate into those that one more is added to at once: the members of a group, in all copies of the
// domain that it is declared in.
func (f *failure) groups(c candidate) []candidate {
	var all []candidate
	index, copies := map[kind]int{}, map[string]int{}
	for _, part := range c.parts {
		p := &f.sys.Parts[part]
		k := kind{name: model.Unindexed(p.Group), pos: p.Pos}
		i, known := index[k]
		if !known {
			i = len(all)
			index[k], all = i, append(all, candidate{coupled: c.coupled})
		}
		g := &all[i]
		declared := fmt.Sprint(i, p.Group, ".", p.Template)
		n, known := copies[declared]
		if !known {
			n = len(g.copies)
			copies[declared], g.copies = n, append(g.copies, nil)
		}
		g.parts, g.copies[n] = append(g.parts, part), append(g.copies[n], part)
		for _, b := range c.blocks {
			if slices.Contains(partsOf(b), part) && !slices.Contains(g.blocks, b) {
				g.blocks = append(g.blocks, b)
			}
		}
	}
	return all
}

// allows says whether a change is one of what the candidate has: parts are repaired, or have hidden failures, deploys are rolled back. What a
// shock strikes is repaired by itself, and a domain by others, unless a crew does it.
func (c *candidate) allows(sys *model.System, how model.Change) bool {
	switch {
	case c.planned != nil:
		return canChange(&sys.Maintenances[c.planned[0]], how)
	case how == model.Perfect:
		return true
	case c.shocks != nil, how != model.HalfRepair && how != model.HalfDetect:
		return false
	case c.groups != nil:
		return how == model.HalfRepair
	case len(c.parts) == 0:
		d := &sys.Deploys[c.blocks[0].deploys]
		return how == model.HalfRepair && d.Rollback.Mean() > 0 || how == model.HalfDetect && d.Detect.Mean() > 0
	}
	p := &sys.Parts[c.parts[0]]
	if p.Kind == model.Domain && !slices.ContainsFunc(sys.Crews, func(crew model.Crew) bool { return slices.Contains(crew.Parts, c.parts[0]) }) {
		return false
	}
	hidden := slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Detect != nil })
	return len(p.Modes) > 0 && !p.Bought && p.Automaton.Repairable() && (how == model.HalfRepair || hidden)
}

// places are those in the file that say what is to change.
func (c *candidate) places(sys *model.System, how model.Change) (list []model.Pos) {
	for _, node := range c.groups {
		list = append(list, sys.Nodes[node].Pos)
	}
	for _, k := range c.planned {
		list = append(list, sys.Maintenances[k].Pos)
	}
	for _, b := range c.blocks {
		if b.deploys != model.None {
			list = append(list, sys.Deploys[b.deploys].Pos)
		}
	}
	for _, part := range c.parts {
		p := &sys.Parts[part]
		if how == model.OneMore || how == model.TwoMore || how == model.Fallback || how == model.Capacity {
			list = append(list, p.Pos)
			continue
		}
		for _, m := range p.Modes {
			if m.Round == nil {
				list = append(list, m.Pos)
			}
		}
	}
	slices.SortFunc(list, comparePositions)
	return slices.Compact(list)
}

// change describes what a change does that leaves the unavailability down.
func (f *failure) change(c candidate, how model.Change, where string, down float64) model.Improvement {
	i := model.Improvement{
		Subject: f.subject(c.blocks[0]), Parts: max(len(c.parts), 1), Change: how, Where: where, Unavailability: down,
		Saved: (f.total - down) * model.Year, Nines: math.Log10(f.total / down),
	}
	var names []string
	several := fmt.Sprintf("%d services", len(c.blocks)) // of which the file says together how they are deployed
	switch {
	case c.groups != nil:
		i.Subject = f.takeover(c.groups[0])
		for _, node := range c.groups {
			names = append(names, f.sys.Nodes[node].Name)
		}
	case c.shocks != nil:
		i.Subject = f.shockEvent(c.shocks[0])
	case c.planned != nil:
		m := &f.sys.Maintenances[c.planned[0]]
		i.Subject = model.Event{Name: m.Name, Cause: model.PlannedWork.Cause(), Pos: m.Pos}
		for _, k := range c.planned {
			names = append(names, f.sys.Maintenances[k].Name)
		}
	case len(c.parts) > 0:
		i.Subject, several = f.partEvent(c.parts[0]), model.Unindexed(f.sys.Parts[c.parts[0]].Template)
		for _, part := range c.parts {
			names = append(names, f.partEvent(part).Name)
		}
	default:
		for _, b := range c.blocks {
			names = append(names, f.subject(b).Name)
		}
	}
	unlike := func(alike func(string) string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return alike(name) != alike(names[0]) })
	}
	switch {
	case unlike(model.Unindexed): // several groups have copies of one component
		i.Subject.Name = several
	case unlike(model.Array):
		i.Subject.Name = model.Unindexed(names[0])
	case unlike(func(name string) string { return name }): // the copies of one
		i.Parts = len(names)
	}
	if how == model.OneMore || how == model.Fallback { // in each copy
		i.Parts = len(c.copies[0])
	}
	return i
}
