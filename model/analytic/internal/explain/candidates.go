package explain

import (
	"cmp"
	"fmt"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
)

// A candidate is something that can be changed, in all its copies at once since the file says it once: a component, the deploys of services,
// the takeovers of a group, a shock, or planned work.
type candidate struct {
	// At most one of these is set; with none it is the deploys of the blocks.
	parts   []int
	groups  []int // nodes whose takeovers it is
	shocks  []int
	planned []int // maintenances

	events  []model.Event      // one for each of these, or for each block
	copies  [][]int            // the parts, by the copy of the domain that they are declared in
	blocks  []*structure.Block // that it belongs to
	coupled bool               // a change is more than other probabilities of these blocks
	weight  float64            // the sum of its criticalities
}

// A declaration identifies what is changed together: by its place in the file, or by its name if it has none.
type declaration struct {
	cause, name string
	pos         model.Pos
}

// candidates lists all that can be changed, the most critical first.
func (f *failure) candidates(importance []model.Importance) (all []*candidate) {
	critical := map[string]float64{}
	for _, i := range importance {
		if !i.Mode {
			critical[i.String()] = i.Criticality
		}
	}
	byDeclaration := map[declaration]*candidate{}
	add := func(b *structure.Block, e model.Event, name string, pos model.Pos, weight float64) *candidate {
		key := declaration{e.Cause, model.Unindexed(name), pos}
		if pos.Line > 0 {
			key.name = ""
		}
		if byDeclaration[key] == nil {
			byDeclaration[key] = new(candidate)
			all = append(all, byDeclaration[key])
		}
		c := byDeclaration[key]
		if len(c.blocks) == 0 || c.blocks[len(c.blocks)-1] != b {
			c.blocks = append(c.blocks, b)
		}
		c.events, c.weight, c.coupled = append(c.events, e), c.weight+weight, c.coupled || b.Group != nil
		return c
	}
	for _, b := range f.blocks {
		if b.Deploys != model.None {
			e := f.Subject(b)
			add(b, e, e.Name, e.Pos, critical[e.String()])
		}
		for _, part := range b.Parts() {
			p, e, shared := &f.Sys.Parts[part], structure.PartEvent(f.Sys, part), slices.Contains(f.Domains, part)
			if shared && b.Group != nil || p.Kind == model.PlannedWork { // a shared domain has a block of its own
				continue
			}
			name, pos, weight := e.Name, p.Pos, critical[e.String()]
			if p.Kind == model.Component || p.Kind == model.Domain {
				name, pos = cmp.Or(p.Template, p.Name), model.Pos{}
			}
			for domain := p.Place; domain != model.None; domain = f.Sys.Parts[domain].Place {
				weight += critical[f.Sys.Parts[domain].Name]
			}
			c := add(b, e, name, pos, weight)
			c.parts, c.coupled = append(c.parts, part), c.coupled || shared || repairedByOthers(f.Sys, part)
		}
		if b.Group == nil {
			continue
		}
		g := b.Group
		for k, e := range g.Events()[:len(g.Groups)+len(g.Shocks)+len(g.Maintenances)] {
			switch shock, work := k-len(g.Groups), k-len(g.Groups)-len(g.Shocks); {
			case shock < 0:
				c := add(b, e, e.Name, e.Pos, critical[f.Subject(b).String()])
				c.groups = append(c.groups, g.Groups[k])
			case work < 0:
				c := add(b, e, e.Name, e.Pos, critical[e.String()])
				c.shocks = append(c.shocks, g.Shocks[shock])
			case !f.Sys.Maintenances[g.Maintenances[work]].Inspects: // an inspection is changed with its part
				c := add(b, e, e.Name, e.Pos, 0)
				c.planned = append(c.planned, g.Maintenances[work])
				for _, slot := range f.Sys.Maintenances[g.Maintenances[work]].Slots {
					c.weight += critical[structure.PartEvent(f.Sys, slot).String()]
				}
			}
		}
	}
	for _, c := range all {
		slices.Sort(c.parts)
		for i, part := range c.parts {
			c.events[i] = structure.PartEvent(f.Sys, part)
		}
		c.copies = [][]int{c.parts}
	}
	slices.SortStableFunc(all, func(a, b *candidate) int { return result.Descending(a.weight, b.weight) })
	return all
}

// repairedByOthers reports whether the down time of a part depends on more than its own laws: it is inspected by the calendar, or a shock with a
// repair time of its own strikes it.
func repairedByOthers(sys *model.System, part int) bool {
	return slices.ContainsFunc(sys.Parts[part].Modes, func(m model.Mode) bool { return m.Inspection != nil }) ||
		slices.ContainsFunc(sys.Shocks, func(s model.Shock) bool { return !s.Common && slices.Contains(s.Parts, part) })
}

// byGroup divides the parts of a candidate into those that get one more at the same time: the members of a group, in all copies of
// the domain that it is declared in.
func (c *candidate) byGroup(sys *model.System) (all []*candidate) {
	var groups value.Sums[declaration]
	var copies []value.Sums[[2]string] // by group
	for k, part := range c.parts {
		p := &sys.Parts[part]
		i := groups.Add(declaration{name: model.Unindexed(p.Group), pos: p.Pos}, 0)
		if i == len(all) {
			all, copies = append(all, &candidate{coupled: c.coupled}), append(copies, value.Sums[[2]string]{})
		}
		g, n := all[i], copies[i].Add([2]string{p.Group, p.Template}, 0)
		if n == len(g.copies) {
			g.copies = append(g.copies, nil)
		}
		g.parts, g.events, g.copies[n] = append(g.parts, part), append(g.events, c.events[k]), append(g.copies[n], part)
		for _, b := range c.blocks {
			if slices.Contains(b.Parts(), part) && !slices.Contains(g.blocks, b) {
				g.blocks = append(g.blocks, b)
			}
		}
	}
	return all
}

func (c *candidate) isDeploys() bool { return c.blocks[0].Deploys != model.None }

// allows reports whether a change applies to a candidate. The repair after a shock is that of the parts, and a domain is repaired by its provider unless
// a crew does it.
func (c *candidate) allows(sys *model.System, how model.Change) bool {
	switch {
	case c.planned != nil:
		m := &sys.Maintenances[c.planned[0]]
		return how != model.HalfDetect && (how != model.Singly || m.Together > 1) && (how != model.Careful || m.Anyway && len(m.Takes) > m.Together)
	case how == model.Perfect:
		return true
	case c.shocks != nil, how != model.HalfRepair && how != model.HalfDetect:
		return false
	case c.groups != nil:
		return how == model.HalfRepair
	case c.isDeploys():
		d := &sys.Deploys[c.blocks[0].Deploys]
		return how == model.HalfRepair && d.Rollback.Mean() > 0 || how == model.HalfDetect && d.Detect.Mean() > 0
	}
	p := &sys.Parts[c.parts[0]]
	if p.Kind == model.Domain && !slices.ContainsFunc(sys.Crews, func(crew model.Crew) bool { return slices.Contains(crew.Parts, c.parts[0]) }) {
		return false
	}
	hidden := slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Detect != nil })
	return len(p.Modes) > 0 && !p.Bought && p.Automaton.Repairable() && (how == model.HalfRepair || hidden)
}

// places returns where the file says what is to change: the failure modes of parts for their times, else the declarations.
func (c *candidate) places(sys *model.System, how model.Change) (list []model.Pos) {
	for i, e := range c.events {
		if c.parts == nil || how != model.HalfRepair && how != model.HalfDetect {
			list = append(list, e.Pos)
			continue
		}
		for _, m := range sys.Parts[c.parts[i]].Modes {
			if m.Round == nil {
				list = append(list, m.Pos)
			}
		}
	}
	slices.SortFunc(list, result.ComparePositions)
	return slices.Compact(list)
}

// describe returns a change to a candidate, without its figures.
func (c *candidate) describe(sys *model.System, how model.Change, edits []model.Edit) model.Improvement {
	i := model.Improvement{Subject: c.events[0], Parts: max(len(c.parts), 1), Change: how, Edits: edits}
	differ := func(by func(name string) string) bool {
		return slices.ContainsFunc(c.events, func(e model.Event) bool { return by(e.Name) != by(c.events[0].Name) })
	}
	switch {
	case c.shocks != nil:
	case differ(model.Unindexed) && c.parts != nil: // several groups have copies of one component
		i.Subject.Name = model.Unindexed(sys.Parts[c.parts[0]].Template)
	case differ(model.Unindexed):
		i.Subject.Name = fmt.Sprintf("%d services", len(c.blocks))
	case differ(model.Array):
		i.Subject.Name = model.Unindexed(i.Subject.Name)
	case differ(func(name string) string { return name }): // members of one array
		i.Parts = len(c.events)
	}
	if how == model.OneMore || how == model.TwoMore || how == model.Fallback { // in each copy
		i.Parts = len(c.copies[0])
	}
	return i
}
