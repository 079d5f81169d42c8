package nodes

import (
	"fmt"

	"nines/dsl/internal/eval"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// This file builds groups of redundant members, such as pools, quorums and stores. The parser gives the members of each
// group as a [syntax.Members], such as `2 of pod x 3 in zone`.

// requiredMembers evaluates the k in `k of` for a group of n members. The words `quorum` and `majority` mean a majority
// of n. It reports an error and returns 0 unless 1 <= k <= n.
func (b *Builder) requiredMembers(m *syntax.Members, n int) int {
	k := 0
	name, isName := m.K.(*syntax.Name)
	// A declared name, such as a param called quorum, takes precedence over these words.
	if isName && (name.Text == "quorum" || name.Text == "majority") && b.Here.Lookup(name.Text) == nil {
		b.MarkUsed(name)
		k = parts.Majority(n)
	} else {
		k = b.EvalWholeNumber(m.K, "The number before `of`", 1, resolve.MaxParts)
	}
	if k == 0 { // EvalWholeNumber has reported an error
		return 0
	}
	if k <= n {
		return k
	}
	d := b.Report("E050", m.K.Extent(),
		"This group can never be up: it requires %d members but has only %d.", k, n).
		Help("Add members, or require at most %d.", n)
	if m.Size != nil {
		d.Related(b.Pos(m.Size.Extent()), fmt.Sprintf("the group has %d", n))
	} else if m.Part != nil {
		if sym, _ := b.Here.LookupPath(m.Part.Path); sym != nil {
			d.Related(b.DeclaredAt(sym))
		}
	}
	return 0
}

// neededMembers is like requiredMembers, but also accepts `all of`. Without a count, one member is enough.
func (b *Builder) neededMembers(m *syntax.Members, n int) int {
	switch {
	case m.K != nil:
		return b.requiredMembers(m, n)
	case m.Word == "all":
		return n
	}
	return 1
}

// requiredVotes is like requiredMembers, but also reports an error and returns 0 if k is not a majority of n.
func (b *Builder) requiredVotes(m *syntax.Members, n int) int {
	k := b.requiredMembers(m, n)
	if k > 0 && k < parts.Majority(n) {
		b.Report("E051", m.K.Extent(), "A vote needs a majority, but %d of %d is not one.", k, n).
			Help("Require at least %d of the %d members.", parts.Majority(n), n)
		return 0
	}
	return k
}

// checkNoCount reports an error, with the given reason and help, if m starts with `k of`.
func (b *Builder) checkNoCount(m *syntax.Members, reason, help string) {
	if m.K != nil {
		b.Report("E058", m.K.Extent(), "`%s of` is not allowed here: %s.", syntax.Written(m.K), reason).Help("%s", help)
	}
}

// buildGroup returns a node of the given kind over the members m, and adds their parts to sym.Members. It sets the
// node's K, the number of members that must be up, except for a bft group or a standby. Without `k of`, a pool needs
// one member, and a quorum or vote needs a majority.
func (b *Builder) buildGroup(sym *symbols.Symbol, kind model.NodeKind, m *syntax.Members) model.Node {
	errorsBefore := b.ErrorCount()
	n := model.NewNode(kind, b.buildComponents(sym, m)...)
	b.recordUnlimitedGroup(m.Span, memberExpressions(m))
	if b.ErrorCount() > errorsBefore || kind == model.BFT || kind == model.Standby {
		return n
	}
	size := len(n.Children)
	switch {
	case kind == model.Vote && m.K != nil:
		n.K = b.requiredVotes(m, size)
	case m.K != nil || m.Word == "all" || kind == model.Pool:
		n.K = b.neededMembers(m, size)
	default:
		n.K = parts.Majority(size)
	}
	return n
}

// buildPool returns the node of a load-balanced pool, or of the instances of a service. Retry may be nil.
func (b *Builder) buildPool(
	sym *symbols.Symbol, m *syntax.Members, retry syntax.Count, options syntax.Balancing,
) model.Node {
	n := b.buildGroup(sym, model.Pool, m)
	if retry != nil {
		b.setRetries(&n, retry, options.RetryOn)
	}
	n.Health = b.readBalancing(options, retry != nil)
	return n
}

// setRetries applies a `retry` to a pool, in place of any retries that it has. on may be nil.
func (b *Builder) setRetries(pool *model.Node, retry syntax.Count, on *syntax.RetryOn) {
	pool.Retry = b.readRetry(retry, *pool)
	pool.Reconnects = 0
	if on != nil {
		b.MarkUsed(on)
		pool.Reconnects = pool.Retry
		pool.Retry = 0
	}
}

// readRetry evaluates the `retry` of a group. It warns if there are more retries than other members.
func (b *Builder) readRetry(retry syntax.Count, group model.Node) int {
	count := b.EvalWholeNumber(retry, "`retry`", 0, resolve.MaxParts)
	isValid := group.K > 0 || group.Kind == model.Series
	if size := len(group.Children); isValid && count >= size {
		b.Report("W112", retry.Extent(),
			"`retry %d` is more than this group can use: "+
				"each retry goes to another member, and there are only %d in total.", count, size).
			Help("Write `retry %d`.", size-1)
	}
	return count
}

// The codes of the warnings on quorums that need not overlap.
const (
	SplitBrainCode = "W113"
	StaleReadCode  = "W116"
)

// buildQuorum returns the node of a quorum, and warns if the quorum is not a majority.
//
// A quorum over a network counts only members that can reach each other. It must be a majority, or else it could form
// on both sides of a partition. Each of its members must be in a node of the network. buildQuorum reports an error if
// either rule is broken.
func (b *Builder) buildQuorum(sym *symbols.Symbol, q *syntax.Quorum) model.Node {
	errorsBefore := b.ErrorCount()
	n := b.buildGroup(sym, model.Quorum, q.Members)
	least := parts.Majority(len(n.Children))
	if b.ErrorCount() == errorsBefore && n.K < least {
		b.Report(SplitBrainCode, q.Members.K.Extent(),
			"A quorum of %d of %d risks split brain: two separate sets of members can both reach it.",
			n.K, len(n.Children)).
			Help("Require a majority: %d of %d.", least, len(n.Children))
	}
	n.Elect = b.EvalTime(q.Elect, "`elect`", eval.ZeroAllowed)
	if q.Over == nil || b.ErrorCount() > errorsBefore {
		return n
	}
	netSymbol, net := b.parts.FindNetwork(q.Over)
	if net == nil {
		return n
	}
	if n.K < least {
		b.Report("E085", q.Over.Span,
			"A quorum over a network must be a majority. With %d of %d, both sides of a partition could reach it.",
			n.K, len(n.Children)).
			Help("Require a majority: %d of %d.", least, len(n.Children))
		return n
	}
	b.parts.ConnectWithoutLinks(net, q.Over)
	n.Over = b.attachToNetwork(n.Children, netSymbol, q.Over)
	if !net.NodesValid {
		b.FailWithoutMessage() // the network's error has been reported, but the quorum is invalid too
	}
	return n
}

// attachToNetwork returns the location of each member of a quorum in the network netSymbol. The members are given by
// their leaves. If the network is valid but none of its `nodes` contains some member, attachToNetwork reports an error
// at name, the name after `over`, and returns nil.
func (b *Builder) attachToNetwork(leaves []int, netSymbol *symbols.Symbol, name *syntax.Name) *model.Over {
	net := b.parts.Networks[netSymbol]
	over := &model.Over{Network: net.Index}
	for _, leaf := range leaves {
		part := b.Sys.Nodes[leaf].Part
		at := net.NodeOf(b.Sys, part)
		if at == model.None && net.NodesValid {
			b.Report("E081", name.Span,
				"`%s` is not placed in any node of network `%s`.", b.Sys.Parts[part].Name, netSymbol.Name.Text).
				Related(b.DeclaredAt(netSymbol)).
				Help("Place the members in the domains that the network lists under `nodes`, " +
					"such as `etcd x 3 in zone`.")
			return nil
		}
		over.At = append(over.At, at)
	}
	return over
}

// buildStore adds a store to the system, and returns a node that is up while both reads and writes work. It also fills
// in the nodes of these two operations. Each is a quorum, because members with stale data must not count.
//
// It reports an error if the number for `read`, `write` or `fragments` is missing, misplaced or too large. It warns if
// a read can miss a write, or if an operation uses too few fragments to rebuild the data.
func (b *Builder) buildStore(sym *symbols.Symbol, s *syntax.Store) model.Node {
	errorsBefore := b.ErrorCount()
	children := b.buildComponents(sym, s.Members)
	size := len(sym.Members)
	fragments := 0 // the number needed to rebuild the data; 0 for a replicated store
	switch {
	case !s.Fragments:
		b.checkNoCount(s.Members, "a replicated store uses `read` and `write` to say how many copies it needs",
			"Remove it. For an erasure code, put `fragments` before it, such as `fragments 4 of disk x 6`.")
	case s.Members.K == nil:
		b.Report("E056", s.Members.Span, "`fragments` does not say how many fragments are needed to rebuild the data.").
			Help("Add that number before the members, such as `fragments 4 of disk x 6`.")
	case b.ErrorCount() == errorsBefore:
		fragments = b.requiredMembers(s.Members, size)
	}

	read := b.operationQuorum("read", s.Read, fragments, size)
	write := b.operationQuorum("write", s.Write, fragments, size)
	b.setOperationNode(sym, "read", read, children)
	b.setOperationNode(sym, "write", write, children)

	if b.ErrorCount() == errorsBefore {
		if min(read, write) < fragments {
			b.Report(StaleReadCode, s.Name.Span,
				"`read %d` and `write %d` are not both enough: it takes %d fragments to rebuild the data.",
				read, write, fragments).
				Help("Set both `read` and `write` to at least %d.", fragments)
		} else if !s.Fragments && read+write <= size {
			w := b.Report(StaleReadCode, s.Name.Span,
				"A read can miss the latest write: `read %d` and `write %d` do not have to overlap among %d copies.",
				read, write, size).
				Help("Their sum must be more than %d, as in `read %d write %[2]d`.", size, size/2+1)
			if size == 2 { // quorums that overlap would need both copies
				w.Help("For a mirror, or if you accept stale reads, add `# nines: ignore W116 REASON`.").Minor = true
			}
		}
	}
	// K is the number of members that must keep their data for the store to keep it.
	b.Sys.Stores = append(b.Sys.Stores, model.Store{Node: sym.Node, Parts: sym.Members, K: max(fragments, 1)})
	return model.NewNode(model.Series, sym.Operations["read"], sym.Operations["write"])
}

// operationQuorum returns the number of members that the operation "read" or "write" needs, in a store with size
// members. That is the value of count, or fragments if count is nil. If the result is 0 or above size, it also makes
// the build fail.
func (b *Builder) operationQuorum(operation string, count syntax.Count, fragments, size int) int {
	k := fragments
	if count != nil {
		k = b.EvalWholeNumber(count, "`"+operation+"`", 1, resolve.MaxParts)
	}
	switch {
	case k == 0: // the count is missing or invalid
		b.FailWithoutMessage()
	case size > 0 && k > size:
		b.Report("E050", count.Extent(), "`%s %d` can never succeed: the store has only %d copies.", operation, k, size).
			Help("Add copies, or write at most `%s %d`.", operation, size)
	}
	return k
}

// setOperationNode makes the node that was reserved for an operation of the store sym a quorum of k of the members.
func (b *Builder) setOperationNode(sym *symbols.Symbol, operation string, k int, members []int) {
	n := &b.Sys.Nodes[sym.Operations[operation]]
	n.Kind = model.Quorum
	n.Name = sym.FullName + "." + operation
	n.Pos = b.Pos(sym.Name.Span)
	n.Children = members
	n.K = k
}

// groupMembers returns the members of a group declaration, for use after `k of`. It returns nil for a standby and for
// statements that are not groups.
func groupMembers(decl syntax.Statement) *syntax.Members {
	if _, isStandby := decl.(*syntax.Standby); isStandby {
		return nil
	}
	members, _ := syntax.Group(decl)
	return members
}

// addGroupFailures creates a part for the `fails` clauses of a group, which take down the whole group. It adds that
// part to sym.OuterNode, the service node that wraps the group. It does nothing if there are no such clauses.
func (b *Builder) addGroupFailures(sym *symbols.Symbol) {
	var clauses []syntax.Clause
	for _, c := range syntax.OfType[*syntax.Fails](inspect.GroupClauses(sym.Decl)) {
		clauses = append(clauses, c)
	}
	if len(clauses) == 0 {
		return
	}
	self := parts.Subject{Kind: sym.Kind, Name: sym.Name.Text, At: sym.Name.Span, Extent: sym.Decl.Extent()}
	part := b.parts.ReadFailures(self, clauses)
	part.Name = sym.FullName
	part.Title = sym.Title()
	part.Template = sym.FullName
	part.Kind = model.ServiceItself
	part.Owner = sym.OuterNode
	part.Place = sym.Space.HomeDomain() // the failure domain that the group is declared in
	part.Pos = b.Pos(sym.Name.Span)
	if added := b.parts.AddParts(part, 1, sym.Name); added.Count > 0 {
		leaf := b.parts.Leaf(added.First, sym.Name)
		whole := &b.Sys.Nodes[sym.OuterNode]
		whole.Children = append(whole.Children, leaf)
	}
}

// groupOutage returns the leaf for the failures and maintenance that take down the whole group sym. It returns
// model.None if the group has no such clauses.
func (b *Builder) groupOutage(sym *symbols.Symbol, at syntax.Node) int {
	clauses := inspect.GroupClauses(sym.Decl)
	if !syntax.Has[*syntax.Fails](clauses) && !syntax.Has[*syntax.Maintenance](clauses) {
		return model.None
	}
	b.buildSymbol(sym)
	if b.Sys.Nodes[sym.Node].Kind == model.Missing {
		return model.None
	}
	return b.parts.Leaf(b.WholePart(sym, at), at)
}

// groupIn returns the group inside node, if node only adds the outages of that group as a whole. Otherwise it returns
// node itself, which may be model.None. It builds the node first if it is declared later.
func (b *Builder) groupIn(node int) int {
	if node == model.None {
		return node
	}
	if sym := b.symbolOfNode(node); sym != nil {
		b.buildSymbol(sym)
		return sym.Node
	}
	n := &b.Sys.Nodes[node]
	if n.Kind != model.Series || len(n.Children) != 2 || n.Children[1] == model.None {
		return node
	}
	outage := &b.Sys.Nodes[n.Children[1]]
	if outage.Kind == model.Leaf && b.Sys.Parts[outage.Part].Kind == model.ServiceItself {
		return n.Children[0]
	}
	return node
}
