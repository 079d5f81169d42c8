package pitfall

import (
	"fmt"
	"slices"
	"strings"

	"nines/model"
)

// This file has the checks of [Misreadings] that concern the members of redundancy groups. Each check evaluates what
// the author may have meant, and returns a note if the downtime would be noticeably different.

// noRedundancyCode is the code of the warning about a group that needs all its members.
const noRedundancyCode = "W119"

// equalSharesNote returns a note for a group such as `3 of web x 3`, which is down when any replica is. The author may
// have meant each replica to serve a third of the requests. It returns nil unless that changes the downtime by 15 %.
//
// It skips groups with a limited capacity. It also skips groups without the warning W119, which the author may have
// silenced.
func (c *misreadingCheck) equalSharesNote() *model.Diagnostic {
	sys := c.System
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		size := len(n.Children)
		isGroup := n.Kind == model.AtLeast || n.Kind == model.Pool // AtLeast is a k-out-of-n group
		needsAll := size >= 2 && n.K == size
		hasCapacity := n.Loads != nil
		if !isGroup || !needsAll || hasCapacity {
			continue
		}
		fullName := model.Unindexed(sys.NameOf(n.Children[0])) // such as "shop.web"
		hasOtherName := func(child int) bool { return model.Unindexed(sys.NameOf(child)) != fullName }
		if slices.ContainsFunc(n.Children, hasOtherName) { // the members are not replicas of each other
			continue
		}
		warnsOfGroup := func(d model.Diagnostic) bool { return d.Code == noRedundancyCode && d.Pos == n.Pos }
		if !slices.ContainsFunc(c.Diagnostics, warnsOfGroup) {
			continue
		}
		downtimes := c.compareDependents(node, smallFactor, func(sys *model.System) { splitEqually(&sys.Nodes[node]) })
		if downtimes == nil {
			continue
		}
		name := fullName[strings.LastIndexByte(fullName, '.')+1:] // such as "web"
		var help string
		if replicasOf(sys, n) != nil { // the members are single components
			help = fmt.Sprintf("For equal shares, give `%s` a `capacity` of %.4g%%, and write `runs 1 of %s x %d`.",
				name, 100/float64(size), name, size)
		} else {
			help = fmt.Sprintf("For equal shares, move `%s` and its own dependencies into `domain shares[%d] { ... }`, "+
				"and write `needs mix(shares.%s)`.", name, size, name)
		}
		return &model.Diagnostic{
			Code: "N322",
			Pos:  n.Pos,
			Summary: fmt.Sprintf("With `%d of`, all requests fail when one `%s` is down. "+
				"If each serves only its share of the requests, %s.", size, name, downtimes),
			Help: help,
		}
	}
	return nil
}

// splitEqually turns a group into a mix, which sends an equal share of the requests to each member.
func splitEqually(group *model.Node) {
	size := len(group.Children)
	group.Kind = model.Mix
	group.K = 0
	group.Retry = 0
	group.Shares = slices.Repeat([]model.Prob{model.ProbOf(1 / float64(size))}, size)
}

// byzantineNote returns a note for a plain `k of` group whose members can give wrong answers. Unlike `vote` and `bft`,
// such a group does not outvote a wrong answer. The note suggests `bft` if k is the Byzantine quorum, and otherwise
// `vote`.
//
// It checks only groups that need a majority of their replicas, but not all. It returns nil unless the suggestion
// changes the downtime by a factor of 1.5.
func (c *misreadingCheck) byzantineNote() *model.Diagnostic {
	sys := c.System
	isByzantine := func(m model.Mode) bool { return m.Kind == model.FailByzantine }
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		size := len(n.Children)
		needsMajority := 2*n.K > size
		if n.Kind != model.AtLeast || !needsMajority || n.K == size {
			continue
		}
		replicas := replicasOf(sys, n)
		if replicas == nil || !slices.ContainsFunc(sys.Parts[replicas[0]].Modes, isByzantine) {
			continue
		}
		name := declaredName(&sys.Parts[replicas[0]])
		kind := model.Vote
		keyword := "vote"
		members := fmt.Sprintf("%d of %s x %d", n.K, name, size)
		if n.K == size-model.MaxFaulty(size) { // K is exactly the quorum of Byzantine agreement
			kind = model.BFT
			keyword = "bft"
			members = fmt.Sprintf("%s x %d", name, size)
		}
		downtimes := c.compareDependents(node, mediumFactor, func(sys *model.System) { sys.Nodes[node].Kind = kind })
		if downtimes == nil {
			continue
		}
		return &model.Diagnostic{
			Code: "N325",
			Pos:  n.Pos,
			Summary: fmt.Sprintf("A plain `%d of` does not outvote a Byzantine `%s`, so its wrong answers count as "+
				"failed requests. In a `%s` group, %s.", n.K, name, keyword, downtimes),
			Help: fmt.Sprintf("If the replicas compare their answers, declare `%s group { %s }` and write `needs group`.",
				keyword, members),
		}
	}
	return nil
}

// manualFailoverNote returns a note for a standby whose manual failover takes longer than the repair of its primary.
// The outage then continues although the primary is back. It checks only standbys that fail back and whose members are
// single components. It returns nil unless waiting for the repair instead changes the downtime by at least 15 %.
func (c *misreadingCheck) manualFailoverNote() *model.Diagnostic {
	sys := c.System
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		if n.Kind != model.Standby {
			continue
		}
		failsBack := n.Waiting.Returns
		manualFailover := n.Waiting.Else // how long it takes after the automatic failover has failed; may be nil
		hasServiceAsMember := sys.Stacked(node)
		if !failsBack || manualFailover == nil || hasServiceAsMember {
			continue
		}
		// In each of its failure modes, the primary must be repaired sooner, on average, than the manual failover ends.
		primary := &sys.Parts[sys.Nodes[n.Children[0]].Part]
		manualTime := manualFailover.Mean()
		outlastsFailover := func(m model.Mode) bool { return m.Repair == nil || m.Repair.Mean() >= manualTime }
		if len(primary.Modes) == 0 || slices.ContainsFunc(primary.Modes, outlastsFailover) {
			continue
		}
		withoutManualFailover := func(sys *model.System) {
			waiting := *n.Waiting // a copy, because the original system shares the pointer
			waiting.Else = nil
			sys.Nodes[node].Waiting = &waiting
		}
		for _, t := range c.topTargets {
			if !t.dependsOn[node] {
				continue
			}
			downtimes := c.compare(t.Target, smallFactor, maySimulate, withoutManualFailover)
			if downtimes == nil {
				continue
			}
			name := declaredName(primary)
			return &model.Diagnostic{
				Code: "N337",
				Pos:  n.Pos,
				Summary: fmt.Sprintf("A manual failover takes its whole time, even if `%s` is back before it ends. "+
					"If the outage ends when `%s` is back, %s.", name, name, downtimes),
				Help: fmt.Sprintf("To wait for `%s` after a failed failover, remove `else` and the time after it.",
					name),
			}
		}
	}
	return nil
}

// sameClusterNote returns a note for two services that each write `k of NAME x N` for the same component, size and
// placement. That creates two clusters, where the author may have meant one. Only the first such pair is examined. The
// note is nil unless sharing the replicas changes the downtime by at least 15 %.
func (c *misreadingCheck) sameClusterNote() *model.Diagnostic {
	sys := c.System
	firstWith := map[string]int{} // the first node of each cluster, by its clusterKey
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		if n.Kind != model.AtLeast || n.Name != "" { // not a plain `k of` expression
			continue
		}
		replicas := replicasOf(sys, n)
		if replicas == nil {
			continue
		}
		service := sys.Parts[replicas[0]].Group // the service that created the replicas
		if service == "" {
			// The replicas have their own declaration, so they are shared already.
			continue
		}
		key := clusterKey(sys, replicas)
		first, seen := firstWith[key]
		if !seen {
			firstWith[key] = node
			continue
		}
		earlier := &sys.Nodes[first]
		earlierService := sys.Parts[replicasOf(sys, earlier)[0]].Group
		// Skip two clusters in the same service, and copies of the same statement.
		if earlierService == service || earlier.Pos == n.Pos {
			continue
		}
		// Let this cluster use the replicas of the earlier one. If that changes little, try the other way around.
		downtimes := c.compareSharedMembers(node, first)
		if downtimes == nil {
			downtimes = c.compareSharedMembers(first, node)
		}
		if downtimes == nil {
			// Sharing makes little difference for this pair. That is probably so for any further pairs too, so stop.
			return nil
		}
		name := declaredName(&sys.Parts[replicas[0]])
		size := len(replicas)
		return &model.Diagnostic{
			Code: "N328",
			Pos:  n.Pos,
			Summary: fmt.Sprintf("`%s` and `%s` each create their own %d replicas of `%s`. If they use the same ones, %s.",
				earlierService, service, size, name, downtimes),
			Help: fmt.Sprintf("To share them, declare `component %s[%d]` ", name, size) +
				fmt.Sprintf("and write `%d of %s` without `x %d`. ", n.K, name, size) +
				fmt.Sprintf("Do the same in `%s`.", earlierService),
		}
	}
	return nil
}

// clusterKey returns a map key for a list of replicas. Two lists have the same key if they are replicas of the same
// component, in the same sequence of failure domains.
func clusterKey(sys *model.System, replicas []int) string {
	key := sys.Parts[replicas[0]].Template
	for _, part := range replicas {
		key += fmt.Sprint(" ", sys.Parts[part].Place)
	}
	return key
}

// compareSharedMembers compares the model with a version in which group uses the members of another group, owner. It
// returns the downtimes of the first top-level service for which the versions differ by smallFactor, or else nil.
func (c *misreadingCheck) compareSharedMembers(group, owner int) *comparison {
	return c.compareDependents(group, smallFactor, func(sys *model.System) {
		sys.Nodes[group].Children = sys.Nodes[owner].Children
	})
}
