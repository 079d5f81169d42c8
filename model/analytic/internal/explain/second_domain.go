package explain

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/structure"
)

// This file proposes a second failure domain for a target that sits in one. Its groups are spread over both domains, and
// each single component gets a spare in the other. That is one fix, because no part of it lets the target survive alone.

// maxSpares limits the single components that such a fix doubles. More would be a new design, and are slow to rate.
const maxSpares = 12

// secondDomainFixes proposes that fix for the failure domains among the parts of t. If replicas only need to be spread, or a
// single spare can go to an existing domain, other fixes do the same.
func (p *proposer) secondDomainFixes(t model.Target, parts []int) (fixes []model.Improvement) {
	for _, site := range parts {
		domain := &p.sys.Parts[site]
		if domain.Kind != model.Domain || domain.IsComponent {
			continue
		}
		loss := newDomainLoss(p.sys, site)
		groups, singles := loss.culprits(t.Node)
		isArray := len(arrayAround(p.sys, site)) > 1
		isStuck := func(part int) bool { // for siteFixes
			return !isArray && p.text.Edits(model.AddSite, []model.Pos{domain.Pos, p.sys.Parts[part].Pos}) == nil
		}
		isPlain := len(singles) == 0 && !loss.stopsService && !slices.ContainsFunc(groups, isStuck) ||
			len(singles) == 1 && groups == nil && isArray
		isElsewhere := func(part int) bool { return !canLeave(p.sys, part, site) }
		if isPlain || len(singles) > maxSpares || slices.ContainsFunc(slices.Concat(groups, singles), isElsewhere) {
			continue
		}
		needsVendor := func(part int) bool { return redundancyChange(p.sys, part, 1) == model.Fallback }
		if slices.ContainsFunc(singles, needsVendor) { // A spare of it is no matter of placement.
			continue
		}
		if fix, ok := p.secondDomainFix(t, site, groups, singles); ok {
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

// canLeave reports whether a component could be put into another failure domain, and is in none but site.
func canLeave(sys *model.System, part, site int) bool {
	p := &sys.Parts[part]
	return (p.Place == site || p.Place == model.None) && !declaredIn(p, &sys.Parts[site])
}

// secondDomainFix returns the fix for the culprits of a failure domain. ok is false unless t then survives its loss.
func (p *proposer) secondDomainFix(t model.Target, site int, groups, singles []int) (fix model.Improvement, ok bool) {
	places := func(parts []int) (at []model.Pos) {
		for _, part := range parts {
			at = append(at, p.sys.Parts[part].Pos)
		}
		return lists.Unique(at)
	}
	names := func(parts []int) (names []string) {
		whole := p.text.Load(nil)
		for _, part := range componentsAt(whole, places(parts)) {
			names = append(names, model.Unindexed(cmp.Or(whole.Parts[part].Group, whole.Parts[part].Name)))
		}
		return lists.Unique(names)
	}
	fix = model.Improvement{
		Subject: structure.PartEvent(p.sys, site),
		Parts:   1,
		Change:  model.AddSite,
		Affects: partEvents(p.sys, append([]int{site}, singles...)),
		Edits:   p.newEdits(model.AddSite, slices.Concat(places([]int{site}), places(groups), []model.Pos{{}}, places(singles))),
	}
	changed := p.loadEdited(fix.Edits)
	if changed == nil {
		return fix, false
	}
	target := slices.IndexFunc(changed.Targets, func(other model.Target) bool { return other.Name == t.Name })
	same := slices.IndexFunc(changed.Parts, func(other model.Part) bool { return other.Name == fix.Subject.Name })
	if target < 0 || same < 0 || newDomainLoss(changed, same).stops(changed.Targets[target].Node) {
		return fix, false
	}
	whole := p.text.Load(nil)
	if countComponents(changed) > countComponents(whole)+len(componentsAt(whole, places(singles))) { // It adds more than it says.
		return fix, false
	}
	fix.Takeover = addedFailoverTime(p.sys, changed)
	if others := otherUsedDomains(p.sys, changed, site); len(others) > 1 {
		fix.Where = model.Array(others[0])
		fix.FillsArray = true
	} else if others != nil {
		fix.Where = others[0]
	}
	fix.Spares = names(singles)
	fix.Subjects = fix.Spares
	if groups != nil {
		fix.Subjects = names(groups)
	}
	fix.Subject.Name = nameOfAll(fix.Subjects, false /* areServices */)
	fix.Subject.Title = ""
	return fix, true
}

func countComponents(sys *model.System) (count int) {
	for i := range sys.Parts {
		if sys.Parts[i].Kind == model.Component {
			count++
		}
	}
	return count
}

// otherUsedDomains returns the names of the failure domains of sys, apart from site, that hold more components in changed.
// There are none if the fix declares a new domain.
func otherUsedDomains(sys, changed *model.System, site int) (names []string) {
	gained := map[string]int{}
	for sign, version := range map[int]*model.System{-1: sys, 1: changed} {
		for i := range version.Parts {
			if place := version.Parts[i].Place; place != model.None && version.Parts[i].Kind == model.Component {
				gained[version.Parts[place].Name] += sign
			}
		}
	}
	for i := range sys.Parts {
		if i != site && gained[sys.Parts[i].Name] > 0 {
			names = append(names, sys.Parts[i].Name)
		}
	}
	return names
}

// addedFailoverTime returns the switch time of the standbys that a fix has added to sys, or 0 if it has added none.
func addedFailoverTime(sys, changed *model.System) float64 {
	isOld := map[string]bool{}
	for i := range sys.Nodes {
		if sys.Nodes[i].Kind == model.Standby {
			isOld[sys.Nodes[i].Name] = true
		}
	}
	for i := range changed.Nodes {
		if n := &changed.Nodes[i]; n.Kind == model.Standby && !isOld[n.Name] {
			return n.Waiting.Switch.Mean()
		}
	}
	return 0
}

// A domainLoss tells from the structure alone which nodes stop while one failure domain is down. It ignores capacities and
// networks, so it only serves to choose fixes.
type domainLoss struct {
	sys          *model.System
	domain       int
	stopped      map[int]bool // by node
	stopsService bool         // culprits has met a service that is in the domain as a whole
}

func newDomainLoss(sys *model.System, domain int) *domainLoss {
	return &domainLoss{sys: sys, domain: domain, stopped: map[int]bool{}}
}

// spares returns the number of children that n can do without.
func spares(n *model.Node) int {
	if n.Kind.IsGroup() || n.Kind == model.AtLeast || n.Kind == model.Else {
		return len(n.Children) - max(n.K, 1)
	}
	return 0
}

// stops reports whether some requests to a node fail.
func (l *domainLoss) stops(node int) bool {
	if stopped, known := l.stopped[node]; known {
		return stopped
	}
	l.stopped[node] = false // for a dependency cycle
	n := &l.sys.Nodes[node]
	lost := 0
	for _, child := range n.Children {
		if l.stops(child) {
			lost++
		}
	}
	l.stopped[node] = lost > spares(n) || n.Kind == model.Leaf && slices.Contains(l.sys.WithEnclosing(n.Part), l.domain)
	return l.stopped[node]
}

// culprits returns the parts that make a node stop: the last member of each group, and the single components. That
// includes the instances of a service that is in the domain as a whole.
func (l *domainLoss) culprits(root int) (groups, singles []int) {
	add := func(n *model.Node) {
		switch last := l.lastMember(n); {
		case last == model.None:
		case len(n.Children) > 1:
			groups = append(groups, last)
		default:
			singles = append(singles, last)
		}
	}
	seen := map[int]bool{}
	var visit func(node int)
	visit = func(node int) {
		if seen[node] || !l.stops(node) {
			return
		}
		seen[node] = true
		n := &l.sys.Nodes[node]
		switch {
		case n.Kind == model.Leaf && l.sys.Parts[n.Part].Kind == model.Component || n.Kind.IsGroup() || spares(n) > 0:
			add(n)
		case n.Kind == model.Service && slices.ContainsFunc(n.Children, l.isServiceInDomain):
			l.stopsService = true
			for _, child := range n.Children {
				if last := l.lastMember(&l.sys.Nodes[child]); last != model.None && l.sys.Parts[last].Owner == node {
					seen[child] = true
					add(&l.sys.Nodes[child])
				}
			}
		}
		for i := 0; !n.Kind.IsGroup() && spares(n) == 0 && i < len(n.Children); i++ {
			visit(n.Children[i])
		}
	}
	visit(root)
	return groups, lists.Unique(singles)
}

// isServiceInDomain reports whether a node stands for its service as a whole, and that is in the domain.
func (l *domainLoss) isServiceInDomain(node int) bool {
	n := &l.sys.Nodes[node]
	return n.Kind == model.Leaf && l.sys.Parts[n.Part].Kind != model.Component && l.stops(node)
}

// lastMember returns the component that n is, or that is its last child. It returns model.None if there is none.
func (l *domainLoss) lastMember(n *model.Node) int {
	if len(n.Children) > 0 {
		n = &l.sys.Nodes[n.Children[len(n.Children)-1]]
	}
	if n.Kind != model.Leaf || l.sys.Parts[n.Part].Kind != model.Component {
		return model.None
	}
	return n.Part
}
