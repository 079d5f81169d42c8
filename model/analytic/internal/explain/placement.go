package explain

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
)

// maxCrews limits the repair crews for which another repairer is proposed.
const maxCrews = 4

// layoutFixes proposes the fixes for t that change where the replicas run, how requests reach them, how many they can
// serve, and who repairs them and when. It returns nil if there is no source text to edit.
func (p *proposer) layoutFixes(t model.Target) []model.Improvement {
	if p.text == nil {
		return nil
	}
	parts := partsAndDomains(p.sys.Hard(), t.Node) // Hard leaves out the soft dependencies
	fixes := slices.Concat(p.moreRepairers(parts), p.balancingFixes(t), p.settingFixes(parts),
		p.allHoursFixes(parts), p.capacityFixes(t), p.siteFixes(t), p.secondDomainFixes(t, parts), p.shardFixes(t))
	sets := replicaSets(p.sys, t)
	// An array of failure domains, such as zone[1] to zone[3], has one declaration. Its position identifies the array.
	arrayOf := func(s replicaSet) model.Pos { return p.sys.Parts[s.domains[0]].Pos }
	for _, sameArray := range lists.Group(sets, arrayOf) {
		if fix, ok := p.spreadOut(sameArray); ok {
			fixes = append(fixes, fix)
		}
		if fix, ok := p.oneMoreDomain(sameArray); ok {
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

// moreRepairers proposes another repairer for each crew that one of the given parts may have to wait for. It stops
// after maxCrews crews.
func (p *proposer) moreRepairers(parts []int) []model.Improvement {
	needed := lists.Set(parts)
	var fixes []model.Improvement
	for k := range p.sys.Crews {
		crew := &p.sys.Crews[k]
		if len(fixes) == maxCrews {
			break
		}
		mayWait := p.sys.Queue(k) // the components that may have to wait for a repairer of crew k
		if !slices.ContainsFunc(mayWait, func(part int) bool { return needed[part] }) {
			continue
		}
		// For a crew, Parts is the number of repairers.
		fix := model.Improvement{Subject: crew.Event(), Parts: crew.Size, Change: model.AddRepairer}
		fix.Subject.Name = model.Unindexed(crew.Name)
		for i := range p.sys.Crews { // each copy of a failure domain has its own copy of the crew
			if p.sys.Crews[i].Pos == crew.Pos {
				fix.Affects = append(fix.Affects, p.sys.Crews[i].Event())
			}
		}
		fix.Edits = p.newEdits(model.AddRepairer, []model.Pos{crew.Pos})
		if fix.Edits != nil {
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

// A replicaSet is a group of replicas that are placed in one array of failure domains, such as `pod x 3 in zone`.
type replicaSet struct {
	name            string
	pos             model.Pos // where the replicas are created
	size            int       // the number of replicas
	needed          int       // how many of them must be up
	domains         []int     // the whole array, as indexes of System.Parts
	usedDomains     int       // the number of domains that hold a replica
	mostInOneDomain int       // the most replicas in one domain
}

// replicaSets returns the groups of replicas among the hard dependencies of t that could be placed in other failure
// domains; see replicaSetOf.
func replicaSets(sys *model.System, t model.Target) []replicaSet {
	var sets []replicaSet
	for _, node := range hardDependencies(sys, t) {
		if set, ok := replicaSetOf(sys, &sys.Nodes[node]); ok {
			sets = append(sets, set)
		}
	}
	return sets
}

// replicaSetOf describes the children of n as a replicaSet. ok is true only if all of these hold:
//   - n is a redundant group with a spare member.
//   - Its members are components from one declaration.
//   - The members are placed in an array of two or more domains, but are not declared inside one of those domains.
func replicaSetOf(sys *model.System, n *model.Node) (set replicaSet, ok bool) {
	redundant := n.Kind.IsGroup() || n.Kind == model.AtLeast
	needed := max(n.K, 1) // the number of members that must be up
	hasSpare := len(n.Children) > needed
	if !redundant || !hasSpare || sys.Nodes[n.Children[0]].Kind != model.Leaf {
		return replicaSet{}, false
	}
	first := &sys.Parts[sys.Nodes[n.Children[0]].Part]
	domain := first.Place
	movable := domain != model.None && !declaredIn(first, &sys.Parts[domain])
	if !movable {
		return replicaSet{}, false
	}
	set = replicaSet{
		name:    model.Unindexed(cmp.Or(n.Name, first.Group, first.Name)),
		pos:     first.Pos,
		size:    len(n.Children),
		needed:  needed,
		domains: arrayAround(sys, domain),
	}
	replicasIn := map[int]int{} // by domain
	for _, child := range n.Children {
		member := &sys.Nodes[child]
		sameDeclaration := member.Kind == model.Leaf && sys.Parts[member.Part].Pos == first.Pos
		if !sameDeclaration {
			return replicaSet{}, false
		}
		place := sys.Parts[member.Part].Place
		replicasIn[place]++
		set.mostInOneDomain = max(set.mostInOneDomain, replicasIn[place])
	}
	set.usedDomains = len(replicasIn)
	return set, len(set.domains) > 1
}

// arrayAround returns the members of the array that a failure domain belongs to, or only the domain itself.
func arrayAround(sys *model.System, domain int) []int {
	array := model.Array(sys.Parts[domain].Name)
	var members []int
	for i := range sys.Parts {
		if sys.Parts[i].Pos == sys.Parts[domain].Pos && model.Array(sys.Parts[i].Name) == array {
			members = append(members, i)
		}
	}
	return members
}

// gainsAgainstDomains reports whether the group of replicas c goes down with one failure domain now, but would survive
// that loss after the change how, if it were spread evenly. It returns false if the replicas are in no domain.
func (c *candidate) gainsAgainstDomains(sys *model.System, how model.Change) bool {
	members := c.partsByCopy[0] // the model may have several copies of the group; look at the first
	place := sys.Parts[members[0]].Place
	if place == model.None {
		return false
	}
	r, _ := redundancyOf(sys, members)
	r.needed = max(r.needed, 1)
	r.domains = len(arrayAround(sys, place))
	added := r.addedForDomain()
	return r.spareDomains() == 0 && (added == 1 && how != model.TwoMore || added > 1 && how == model.TwoMore)
}

// mostPerDomain returns the number of replicas in the fullest domain if they are spread evenly over the domains.
func mostPerDomain(replicas, domains int) int { return (replicas + domains - 1) / domains }

// spreadOut proposes to spread the replica sets over more failure domains. All sets get one combined fix, because a
// service survives the loss of a domain only if all of its groups do. ok is false if no set can be spread further, or
// if the fix has no new text edits.
func (p *proposer) spreadOut(sets []replicaSet) (fix model.Improvement, ok bool) {
	var names []string
	var at []model.Pos
	for _, set := range sets {
		if set.usedDomains < min(set.size, len(set.domains)) && p.text.Edits(model.SpreadOut, []model.Pos{set.pos}) != nil {
			names = append(names, set.name)
			at = append(at, set.pos)
		}
	}
	if at == nil {
		return fix, false
	}
	allNames := result.Names(lists.Unique(names), "and")
	fix = model.Improvement{
		Subject: model.Event{Name: allNames, Cause: model.ComponentCause, Pos: at[0]},
		Parts:   1,
		Change:  model.SpreadOut,
		Where:   model.Unindexed(p.sys.Parts[sets[0].domains[0]].Name),
		Edits:   p.newEdits(model.SpreadOut, at),
		Affects: domainEvents(p.sys, sets),
	}
	return fix, fix.Edits != nil
}

// oneMoreDomain proposes to add a failure domain to the array that the given replica sets share. ok is true only if
// that lets one of the sets survive the loss of a domain, and the fix has new text edits. The usual case is a quorum of
// three in two zones.
func (p *proposer) oneMoreDomain(sets []replicaSet) (fix model.Improvement, ok bool) {
	domains := sets[0].domains
	wouldSurvive := func(set replicaSet) bool {
		spare := set.size - set.needed
		fullestThen := mostPerDomain(set.size, len(domains)+1)
		usesEveryDomain := set.usedDomains == len(domains)
		survivesNow := set.mostInOneDomain <= spare
		survivesThen := fullestThen <= spare
		return usesEveryDomain && !survivesNow && survivesThen
	}
	if !slices.ContainsFunc(sets, wouldSurvive) {
		return fix, false
	}
	fix = model.Improvement{
		Subject: structure.PartEvent(p.sys, domains[0]),
		Parts:   len(domains),
		Change:  model.AddDomain,
	}
	fix.Subject.Name = model.Unindexed(fix.Subject.Name)
	fix.Affects = domainEvents(p.sys, sets)
	fix.Edits = p.newEdits(model.AddDomain, []model.Pos{fix.Subject.Pos})
	return fix, fix.Edits != nil
}

// domainEvents returns the failure event of each domain in the arrays of the given replica sets, without repeats.
func domainEvents(sys *model.System, sets []replicaSet) []model.Event {
	var domains []int
	for _, set := range sets {
		domains = append(domains, set.domains...)
	}
	return partEvents(sys, lists.Unique(domains))
}
