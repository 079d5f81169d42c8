package lower

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/model"
)

// A pool takes a member back some time after its repair, but any other user of that component has it back at once. Only
// a failure domain can look different to its users. So the component becomes a domain, and the pool gets a member in it
// that never fails.

// separateSharedMembers does that for each member of a pool that something else uses too. If that is impossible, it
// records the error for the other users.
func (l *Graph) separateSharedMembers() {
	users := map[int][]int{} // by part: the nodes that use it, other than pools with settings
	for node := range l.sys.Nodes {
		n := &l.sys.Nodes[node]
		for _, child := range DependenciesOf(n) {
			leaf := &l.sys.Nodes[child]
			if isPooled := n.Kind == model.Pool && n.Health != nil; leaf.Kind == model.Leaf && !isPooled {
				users[leaf.Part] = append(users[leaf.Part], node)
			}
		}
	}
	for _, t := range l.sys.Targets {
		if n := &l.sys.Nodes[t.Node]; n.Kind == model.Leaf {
			users[n.Part] = append(users[n.Part], t.Node)
		}
	}
	for part := range len(l.sys.Parts) {
		h := l.sys.Parts[part].Health
		switch {
		case users[part] == nil || !h.Removes() || h.Standby || len(l.sys.Parts[part].Modes) == 0:
		case l.canBeDomain(part, users[part]):
			l.separateMember(part)
		default:
			l.noteSharedReturn(part, users[part])
		}
	}
}

// canBeDomain reports whether a component, which the given nodes use, keeps its behavior as a failure domain. A domain
// passes on no wrong answers, holds no data, and takes part in no failover or election. It also cannot fail while it returns.
func (l *Graph) canBeDomain(part int, users []int) bool {
	p := &l.sys.Parts[part]
	isSpecial := func(m model.Mode) bool { return !isEjectedFor(m) || m.Resync != nil || m.Loses.P > 0 }
	isGroup := func(node int) bool { return l.sys.Nodes[node].Kind.IsGroup() && l.sys.Nodes[node].Kind != model.Pool }
	holds := func(s model.Store) bool { return slices.Contains(s.Parts, part) }
	returning := 0.0 // the share of the time, at most
	for _, m := range p.Modes {
		returning += (p.Health.LongestReadmission() + DetectionDelay(p.Health, p)) / l.sys.ShortestTimeToFailure(part, m.Every)
	}
	return p.Kind == model.Component && returning <= mostTimeReturning && p.StartNeeds == nil && !slices.ContainsFunc(l.sys.Stores, holds) &&
		!slices.ContainsFunc(p.Modes, isSpecial) && !slices.ContainsFunc(users, isGroup)
}

// separateMember turns a component into a domain, and gives the pools with settings a member in it.
func (l *Graph) separateMember(part int) {
	p := &l.sys.Parts[part]
	member := model.NewPart(model.Name{Role: model.MemberRole, Declared: p.Name}.String())
	member.Title = p.Title
	member.Template = p.Template
	member.Group = p.Group
	member.Owner = p.Owner
	member.Capacity = p.Capacity
	member.Health = p.Health
	member.Place = part
	member.Pos = p.Pos
	p.Kind = model.Domain
	p.IsComponent = true
	p.Health = nil
	l.sys.Parts = append(l.sys.Parts, member)
	for node, n := range l.sys.Nodes {
		if n.Kind != model.Pool || n.Health == nil {
			continue
		}
		for i, child := range n.Children {
			if leaf := l.sys.Nodes[child]; leaf.Part == part {
				leaf.Part = len(l.sys.Parts) - 1
				inPool := l.add(leaf, leaf.Pos)
				l.sys.Nodes[node].Children = slices.Clone(l.sys.Nodes[node].Children)
				l.sys.Nodes[node].Children[i] = inPool
			}
		}
	}
}

// noteSharedReturn reports that the given users of a pool's member get it back only when the pool does.
func (l *Graph) noteSharedReturn(part int, users []int) {
	p := &l.sys.Parts[part]
	for _, user := range users {
		var deviations []deviation
		for i, m := range p.Modes {
			if m.Repair == nil || !isEjectedFor(m) {
				continue
			}
			d := deviation{fault: fault{part: part, mode: i, pessimistic: true, isReturn: true}, node: user, member: model.None}
			d.seconds = meanReadmission(p.Health)
			d.longest = p.Health.LongestReadmission()
			d.outage = ofAnyLength
			if l.sys.Nodes[user].Kind.IsGroup() {
				d.member = slices.IndexFunc(l.sys.Nodes[user].Children, func(leaf int) bool { return l.sys.Nodes[leaf].Part == part })
			}
			deviations = append(deviations, d)
		}
		if deviations != nil {
			l.approximate(sharedReturn, true, user, deviations...)
			l.ReportAt("N342", l.sys.Nodes[user].Pos,
				"Results are too pessimistic, because `%s` returns here only when its pool takes it back, up to %s later.",
				model.Unindexed(p.Name), diag.SecondsText(p.Health.LongestReadmission())).
				Help(withoutOthers).Approximates = true
		}
	}
}
