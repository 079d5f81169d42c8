package lint

import (
	"fmt"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/walk"
	"nines/dsl/syntax"
	"nines/model"
)

// maxGroupWork limits the steps spent on warnings about groups. A larger model gets only some of these warnings.
const maxGroupWork = 4_000_000

// warnRedundancy warns about stores and groups that have less redundancy than they appear to. It checks no further
// groups once it has seen maxGroupWork members.
func (ck *Checker) warnRedundancy() {
	// A node is replaceable if it lies inside one of several alternatives, such as east in `east else west`. A group
	// in east may keep all its members in one failure domain on purpose, because west can replace it.
	var alternatives []int
	for i := range ck.Sys.Nodes {
		n := &ck.Sys.Nodes[i]
		hasSpare := n.Kind == model.AtLeast && n.K < len(n.Children)
		isFullFallback := n.Kind == model.Else && n.Covers.P == 1 // it covers all requests
		if hasSpare || isFullFallback {
			alternatives = append(alternatives, n.Children...)
		}
	}
	replaceable := walk.Reachable(alternatives, func(node int) []int { return ck.Sys.Nodes[node].Children })

	// warnStore covers the read and write nodes of a store, so the loop over groups skips them.
	isStoreOperation := map[int]bool{}
	for i := range ck.Sys.Stores {
		store := &ck.Sys.Stores[i]
		ck.warnStore(store, replaceable[store.Node])
		for _, operation := range ck.Sys.Nodes[store.Node].Children[:2] { // the read and write nodes
			isStoreOperation[operation] = true
		}
	}
	work := 0
	for i := range ck.Sys.Nodes {
		if isStoreOperation[i] {
			continue
		}
		work += len(ck.Sys.Nodes[i].Children)
		if work < maxGroupWork {
			ck.warnGroup(&ck.Sys.Nodes[i], replaceable[i], ck.homeOf(i))
		}
	}

	// A group inside a member of a standby is replaceable too. Its warning is minor, but still fails --strict.
	hasSpare := map[model.Pos]bool{}
	for node := range ck.Sys.Nodes {
		if ck.Sys.Stacked(node) && !ck.Sys.Nodes[node].IsRoute() {
			ck.addSparedGroups(&ck.Sys.Nodes[node], hasSpare)
		}
	}
	for _, d := range ck.Diagnostics() {
		if d.Code == "W103" && hasSpare[d.Pos] {
			d.Minor = true
		}
	}
}

// addSparedGroups adds the groups inside the members of a standby to spared, if enough members do not depend on the
// failure domain of the group.
func (ck *Checker) addSparedGroups(standby *model.Node, spared map[model.Pos]bool) {
	users := map[int]int{} // by part: the number of members that it can affect
	for _, member := range standby.Children {
		for _, part := range slices.Compact(slices.Sorted(slices.Values(ck.Sys.Around(member)))) {
			users[part]++
		}
	}
	spares := len(standby.Children) - lower.ActiveCount(standby)
	for _, node := range ck.Sys.HardBelow(standby.Children...) {
		n := &ck.Sys.Nodes[node]
		if len(n.Children) > 1 && !ck.Graph.HasCompositeChild(n) {
			domain := ck.Sys.Parts[ck.Sys.Nodes[n.Children[0]].Part].Place
			spared[n.Pos] = users[domain] <= spares
		}
	}
}

// warnStore warns if a store has only one copy, or if its reads or writes need every copy. Otherwise it calls
// warnCommonFailures for the operation that needs more copies. It also warns if none of the store's failures loses
// data. The argument replaceable says whether the model has an alternative to the whole store.
func (ck *Checker) warnStore(s *model.Store, replaceable bool) {
	// Check the operation that needs more copies.
	store := &ck.Sys.Nodes[s.Node]
	word := "read"
	n := &ck.Sys.Nodes[store.Children[0]]
	if write := &ck.Sys.Nodes[store.Children[1]]; write.K > n.K {
		word = "write"
		n = write
	}
	switch size := len(n.Children); {
	case n.K == size && ck.Sys.ProtectionOf(store.Name) != nil: // it relies on its backup
	case size == 1:
		ck.ReportAt("W119", n.Pos, "No redundancy: store `%s` keeps only one copy of the data.", store.Name).
			Help("Add copies, such as `disk x 3`.").Minor = ck.isSizedByParam(n)
	case s.K == size:
		ck.ReportAt("W119", n.Pos,
			"No redundancy: `%s` needs %s fragments, so losing one is an outage.", store.Name, diag.AllOf(size)).
			Help("Add a member for parity. If this is intended, add `# nines: ignore W119 REASON`.")
	case n.K == size:
		ck.ReportAt("W119", n.Pos,
			"No redundancy: every %s of `%s` needs %s members, so losing one is an outage.",
			word, store.Name, diag.AllOf(size)).
			Help("Require fewer, such as `%s %d`. If this is intended, add `# nines: ignore W119 REASON`.",
				word, size-1)
	default:
		ck.warnCommonFailures(n, n.K, replaceable, ck.homeOf(s.Node))
	}
	if !ck.Sys.Loses(s) {
		ck.ReportAt("W134", n.Pos,
			"The durability of `%s` cannot be calculated: none of its failures loses data.", store.Name).
			Help("Add `loses data` to the failures that destroy a copy, " +
				"such as `fails every 3y repair 1d loses data`.")
	}
}

// requiredCount returns how many members of the group n must be up. That is usually n.K. A group that tolerates
// Byzantine faults needs all members but the faulty ones, and a standby needs its active members. grouped is false if n
// is neither a group nor a k-of-n node.
func requiredCount(n *model.Node) (k int, grouped bool) {
	switch n.Kind {
	case model.AtLeast, model.Pool, model.Quorum, model.Vote:
		return n.K, true
	case model.BFT:
		return len(n.Children) - model.MaxFaulty(len(n.Children)), true
	case model.Standby:
		return lower.ActiveCount(n), true
	}
	return 0, false
}

// warnGroup warns if the group or fallback n gives less redundancy than it appears to:
//
//   - the primary of a fallback never fails
//   - a group has only one member, unless it is a standby, a cache or the single instance of a service
//   - a group other than a standby, vote or bft group needs all of its members
//   - a majority quorum has an even number of members
//
// For a group that can lose a member, it also calls warnCommonFailures, which explains the other arguments.
func (ck *Checker) warnGroup(n *model.Node, replaceable bool, home int) {
	if n.Kind == model.Else && ck.neverFails(n.Children[0]) {
		ck.ReportAt("W107", n.Pos,
			"The fallback is never used: the primary, `%s`, never fails.", ck.Sys.NameOf(n.Children[0])).
			Help("Give the primary a failure, such as `fails every 90d repair 1h`, or remove the fallback.")
		return
	}
	k, grouped := requiredCount(n)
	if !grouped {
		return
	}
	size := len(n.Children)
	if n.Kind == model.Standby && k == size { // buildStandby warns about a standby without a spare
		return
	}
	if n.Kind == model.Pool && size == 1 {
		sym := ck.symbolNamed(n.Name)
		isImplicit := n.Name == ""                             // generated, as for the only instance of a service
		isCache := sym != nil && sym.Kind == symbols.CacheKind // requests can bypass a cache
		if isImplicit || isCache {
			return
		}
	}
	advice := "Add a replica or require fewer."
	switch {
	case n.Kind == model.Quorum && size < 3: // a majority of two needs both
		advice = "Use 3 members."
	case size == 1:
		advice = "Add a replica."
	}
	switch {
	case size == 1:
		d := ck.ReportAt("W119", n.Pos,
			"No redundancy: this group has only one member. This warning is shown only for the first such group.")
		d.Help("%s If this is intended, add `# nines: ignore W119 REASON`.", advice)
		d.FirstOnly = true // drop later warnings of this kind
		d.Minor = ck.isSizedByParam(n)
	case k == size && n.Kind != model.Vote && n.Kind != model.BFT:
		ck.ReportAt("W119", n.Pos,
			"No redundancy: %s %s are required, so losing one is an outage.", diag.AllOf(size), ck.memberNoun(n)).
			Help("%s If this is intended, add `# nines: ignore W119 REASON`.", advice)
	case k < size:
		if n.Kind == model.Quorum && size%2 == 0 && k == parts.Majority(size) {
			ck.warnEvenQuorum(n)
		}
		ck.warnCommonFailures(n, k, replaceable, home)
	}
}

// isSizedByParam reports whether the group n consists of replicas whose number is not a literal, as in `pod x pods`.
func (ck *Checker) isSizedByParam(n *model.Node) bool {
	return slices.ContainsFunc(ck.Replications, func(r resolve.Replication) bool {
		_, isLiteral := r.Members.Size.(*syntax.Number)
		at := ck.Pos(r.Members.Span)
		endsWithMembers := at.File == n.Pos.File && at.EndLine == n.Pos.EndLine && at.EndColumn == n.Pos.EndColumn
		isGroup := ck.Pos(r.Owner.Name.Span) == n.Pos
		return r.Members.Size != nil && !isLiteral && (endsWithMembers || isGroup)
	})
}

// warnEvenQuorum warns that n, a majority quorum with an even number of members, is no safer than with one member less.
func (ck *Checker) warnEvenQuorum(n *model.Node) {
	size := len(n.Children)
	failures := "one failure"
	if tolerated := size - n.K; tolerated > 1 {
		failures = fmt.Sprintf("%d failures", tolerated)
	}
	ck.ReportAt("W130", n.Pos,
		"A quorum of %d members tolerates %s, which is no more than a quorum of %d does.", size, failures, size-1).
		Help("Use an odd number of members: %d or %d.", size-1, size+1)
}

// warnCommonFailures checks the group n, which needs k members. It warns if a member never fails. If all members are
// components, it also warns if the loss of one failure domain leaves fewer than k members.
//
// Some placements are taken to be intended, so these domains get no warning:
//
//   - a domain around the whole group, if the model has an alternative to the group (replaceable)
//   - home, the domain in which the group is declared
//   - the domain after `in` in the declaration of the members' component
func (ck *Checker) warnCommonFailures(n *model.Node, k int, replaceable bool, home int) {
	for _, child := range n.Children {
		// Over a network, even a member that never fails can be cut off.
		if ck.neverFails(child) && n.Over == nil {
			ck.ReportAt("W107", n.Pos,
				"`%s` never fails, so this group looks more reliable than it probably is.",
				ck.Sys.Parts[ck.Sys.Nodes[child].Part].Name).
				Help("Give it a failure, such as `fails every 90d repair 1h`, or remove the redundancy.")
			return
		}
	}
	if ck.Graph.HasCompositeChild(n) {
		return
	}
	spread := ck.spreadOf(n)
	size := len(n.Children)
	templateDomain := ck.declaredDomain(n.Children[0])
	for _, domain := range spread.domains {
		d := &ck.Sys.Parts[domain]
		count := spread.inside[domain]
		neverFails := d.Static == nil && len(d.Modes) == 0 // it has neither an availability nor failure modes
		intended := (replaceable && count == size) || domain == home || domain == templateDomain
		if neverFails || intended {
			continue
		}
		survivors := size - count
		switch {
		case spread.direct[domain] == size:
			w := ck.ReportAt("W103", n.Pos,
				"One failure of `%s` takes down the whole group: %s %s are in that domain.",
				d.Name, diag.AllOf(size), ck.memberNoun(n))
			w.Help("Spread them over several failure domains, such as availability zones.")
			if sym := ck.symbolNamed(d.Template); sym != nil && sym.Parts.Count > 1 { // d is one of an array of domains
				w.Help("Spread them over several failure domains with `in %s`.", sym.Name.Text)
			}
			return
		case 0 < survivors && survivors < k:
			w := ck.ReportAt("W123", n.Pos,
				"This group does not survive the loss of `%s`: that leaves %d of its %d %s, and it needs %d.",
				d.Name, survivors, size, ck.memberNoun(n), k)
			spares := size - k
			fewest := (size + spares - 1) / spares // domains, if none may hold more than the spares
			switch {
			case spread.direct[domain] == 0: // the members are in domains nested inside this one
				w.Help("Spread the inner domains evenly over at least %d of `%s`.", fewest, d.Template)
			case n.Kind == model.Quorum || n.Kind == model.Vote: // with more members, it may need more of them
				w.Help("Spread them evenly over at least %d failure domains.", fewest)
			default:
				w.Help("Spread them evenly over at least %d failure domains, "+
					"or add replicas until %d remain after the loss of any one.", fewest, k)
			}
			return
		}
	}
}

// A memberSpread says how the members of a group are distributed over failure domains.
type memberSpread struct {
	domains []int       // the domains that contain a member, in a deterministic order
	inside  map[int]int // by domain: the number of members in it, at any depth
	direct  map[int]int // by domain: the number of members placed directly in it
}

// spreadOf counts the members of the group n in each failure domain. All members must be leaves.
func (ck *Checker) spreadOf(n *model.Node) memberSpread {
	spread := memberSpread{inside: map[int]int{}, direct: map[int]int{}}
	for _, leaf := range n.Children {
		domain := ck.Sys.Parts[ck.Sys.Nodes[leaf].Part].Place
		spread.direct[domain]++
		for ; domain != model.None; domain = ck.Sys.Parts[domain].Place {
			if spread.inside[domain] == 0 {
				spread.domains = append(spread.domains, domain)
			}
			spread.inside[domain]++
		}
	}
	return spread
}

// declaredDomain returns the domain after `in` in the declaration of a leaf's component, or model.None if the
// declaration names no place. For an array of domains, it returns the first.
func (ck *Checker) declaredDomain(leaf int) int {
	part := &ck.Sys.Parts[ck.Sys.Nodes[leaf].Part]
	if sym := ck.symbolNamed(part.Template); sym != nil && sym.Place != nil {
		return sym.Place.At(0)
	}
	return model.None
}

// memberNoun returns the word for the members of the group n in a message. That is "replicas" if their names differ
// only in an index, as in "web[1]" and "web[2]", and otherwise "members".
func (ck *Checker) memberNoun(n *model.Node) string {
	first := model.Unindexed(ck.Sys.NameOf(n.Children[0])) // "web" for "web[1]"
	for _, child := range n.Children[1:] {
		if model.Unindexed(ck.Sys.NameOf(child)) != first {
			return "members"
		}
	}
	return "replicas"
}

// homeOf returns the failure domain in which a node is declared, as an index into System.Parts, or model.None.
func (ck *Checker) homeOf(node int) int {
	node = ck.Graph.DeclaredNode(node)
	if node < len(ck.NodeNamespaces) {
		return ck.NodeNamespaces[node].HomeDomain()
	}
	return model.None // a node added for loads, which has no namespace
}

// neverFails reports whether node is a single component that has neither failures nor errors. The failure domains
// around it must have none either.
func (ck *Checker) neverFails(node int) bool {
	n := &ck.Sys.Nodes[node]
	if n.Kind != model.Leaf {
		return false
	}
	for _, part := range ck.Sys.WithEnclosing(n.Part) {
		p := &ck.Sys.Parts[part]
		hasErrors := ck.Graph.ErrorRates[p.Template].P > 0
		hasPlainDowntime := lower.LacksRepairTime(p) // no failure modes, but an availability below 100%
		if len(p.DeclaredModes()) > 0 || hasErrors || hasPlainDowntime {
			return false
		}
	}
	return true
}
