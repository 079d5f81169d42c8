package explain

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// This file finds the next useful size of a group: the fewest replicas that survive one more failure, or the loss of one
// more failure domain. One more replica is not always enough. A majority needs two, and `10 of pod x 12` in three zones
// needs three.

// maxQuorumStep is the most replicas that a quorum needs to survive one more failure. A `bft` group needs that many.
const maxQuorumStep = 3

// A grower is a Text that can add any number of replicas to a group.
type grower interface {
	Grow(at []model.Pos, count int) []model.Edit
}

// growthEdits returns the edits that add count replicas to the groups at the given positions, or nil.
func growthEdits(text Text, at []model.Pos, count int) []model.Edit {
	if g, ok := text.(grower); ok {
		return g.Grow(at, count)
	}
	if count == 2 {
		return text.Edits(model.TwoMore, at)
	}
	return nil
}

// A redundancy describes a group of identical replicas, which are spread evenly over some failure domains.
type redundancy struct {
	size    int
	needed  int  // to reach the quorum and to carry the demand
	domains int  // that the replicas fill in turn; 0 if they are not spread
	isVote  bool // needed may rise with the size
}

// redundancyOf describes the group that consists of members. ok is false if there is none.
func redundancyOf(sys *model.System, members []int) (r redundancy, ok bool) {
	r = redundancy{size: len(members), domains: domainsFilledBy(sys, members)}
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		isGroup := n.Kind.IsGroup() || n.Kind == model.AtLeast
		if !isGroup || len(n.Children) != r.size || len(childrenAmong(sys, n, members)) != r.size {
			continue
		}
		if ok && n.Kind != model.Quorum { // Only a store has two nodes. Other ones are helpers of the compiler.
			break
		}
		ok = true
		r.needed = max(r.needed, n.K, 1)
		if n.Kind == model.BFT {
			r.needed = r.size - (r.size-1)/3
		}
		agrees := n.Kind == model.Quorum || n.Kind == model.Vote || n.Kind == model.BFT
		r.isVote = r.isVote || agrees || r.size > 1 && n.K == majorityOf(r.size)
		if capacity := sys.Parts[members[0]].Capacity; n.Kind == model.Pool && n.Loads != nil && capacity > 0 {
			_, usual := peakLoads(sys, n)
			r.needed = max(r.needed, int(math.Ceil(usual/capacity*(1-model.UpTolerance))))
		}
	}
	return r, ok
}

// domainsFilledBy returns the number of failure domains that further replicas like members would fill in turn. It is 0
// unless they are spread over several.
func domainsFilledBy(sys *model.System, members []int) int {
	used := map[int]bool{}
	for _, part := range members {
		used[sys.Parts[part].Place] = true
	}
	switch {
	case len(used) < 2 || used[model.None]:
		return 0
	case len(used) < len(members): // The turns have come full circle.
		return len(used)
	}
	return max(len(used), len(arrayAround(sys, sys.Parts[members[0]].Place)))
}

// spares returns the number of failures that the group survives. It is negative if the group is always overloaded.
func (r redundancy) spares() int { return r.size - r.needed }

// spareDomains returns the number of failure domains whose loss the group survives, if the fullest ones fail.
func (r redundancy) spareDomains() (lost int) {
	for left := r.size; lost < r.domains; lost++ {
		left -= mostPerDomain(left, r.domains-lost)
		if left < r.needed {
			break
		}
	}
	return lost
}

// mostAdded returns the number of replicas beyond which a fix would be a redesign. A pool may first catch up with
// its demand, unless that is so far off that the model probably has an error.
func (r redundancy) mostAdded() int {
	const maxShortfall = 10 // times the size
	return max(r.size, maxQuorumStep) + min(max(0, -r.spares()), maxShortfall*r.size)
}

// addedForFailure returns the fewest new replicas that survive one more failure, if r.needed stays the same.
func (r redundancy) addedForFailure() int { return 1 + max(0, -r.spares()) }

// addedForDomain is addedForFailure for the loss of one more failure domain. It returns 0 if no fix can do that.
func (r redundancy) addedForDomain() int {
	for count := 1; count <= r.mostAdded(); count++ {
		grown := r
		grown.size += count
		if grown.spareDomains() > r.spareDomains() {
			return count
		}
	}
	return 0
}

// mayNeedSeveral reports whether the next useful size of the group c can be more than one replica away.
func (c *candidate) mayNeedSeveral(sys *model.System) bool {
	r, ok := redundancyOf(sys, c.partsByCopy[0])
	return ok && r.size > 1 && (r.isVote || r.addedForFailure() > 1 || r.addedForDomain() > 1) || ok && r.spares() < 0
}

// severalMore proposes the useful sizes of the group c that take more than one new replica. The model can state a quorum
// in many ways, so it loads the edited model to learn what that survives. oneIsFutile says that a single new replica
// would raise the quorum, or would keep two quorums from overlapping.
func (p *proposer) severalMore(c *candidate) (fixes []model.Improvement, oneIsFutile bool) {
	if p.text == nil || !c.mayNeedSeveral(p.sys) {
		return nil, false
	}
	now, _ := redundancyOf(p.sys, c.partsByCopy[0])
	propose := func(count int) {
		if fix, isNew := p.growthFix(c, count); isNew {
			fixes = append(fixes, fix)
		}
	}
	least := now.addedForFailure()
	count := least
	for ; now.isVote && count < least+maxQuorumStep; count++ {
		if grown, ok := p.grown(c, count); ok && grown.spares() > max(0, now.spares()) {
			break
		}
	}
	if count == least+maxQuorumStep { // The text cannot express it.
		return nil, false
	}
	if count > 1 && count <= now.mostAdded() {
		propose(count)
	}
	if count > least {
		return fixes, true
	}
	if count = now.addedForDomain(); count > least {
		if grown, ok := p.grown(c, count); ok && grown.spareDomains() > now.spareDomains() {
			propose(count)
		}
	}
	return fixes, false
}

// grown describes the group c with count more replicas. ok is false if the edited model is invalid or inconsistent.
func (p *proposer) grown(c *candidate, count int) (r redundancy, ok bool) {
	changed := p.loadEdited(growthEdits(p.text, c.sourcePositions(p.sys, model.TwoMore), count))
	if changed == nil {
		return r, false
	}
	first := &p.sys.Parts[c.partsByCopy[0][0]]
	same := slices.IndexFunc(changed.Parts, func(part model.Part) bool { return part.Name == first.Name && part.Kind == first.Kind })
	if same < 0 {
		return r, false
	}
	// p.sys may lack the reads or the writes of a store, if its targets do not need them.
	changed = structure.Clone(changed)
	for i, n := range changed.Nodes {
		if n.Kind == model.Quorum && !slices.ContainsFunc(p.sys.Nodes, func(old model.Node) bool { return old.Name == n.Name }) {
			changed.Nodes[i].Children = nil
		}
	}
	return redundancyOf(changed, replicasOf(changed, &changed.Parts[same]))
}

// growthFix returns the fix that adds count replicas to the group c, and whether it has edits that are new.
func (p *proposer) growthFix(c *candidate, count int) (fix model.Improvement, isNew bool) {
	at := c.sourcePositions(p.sys, model.TwoMore)
	fix = c.newImprovement(p.sys, model.TwoMore)
	fix.Added = count
	placeInEachGroup(&fix, p.sys, c, "")
	fix.Edits = p.ifNew(growthEdits(p.text, at, count))
	fix.RaisesQuorum = len(fix.Edits) > len(at)
	return fix, fix.Edits != nil
}
