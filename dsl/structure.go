package dsl

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// buildNodes builds the nodes of the names of the file.
func (b *builder) buildNodes() {
	for sym := range b.all() {
		if sym.node == model.None {
			continue
		}
		var n model.Node
		mistakes := b.errorCount
		switch s := sym.decl.(type) {
		case *syntax.Pool:
			n = b.pool(sym, s.Members, s.Retry)
		case *syntax.Quorum:
			if n = b.quorum(sym, s); s.Elect != nil {
				b.checkRoles(sym, s.Members, n.Over)
			}
		case *syntax.Vote:
			n = b.group(sym, model.Vote, s.Members)
		case *syntax.BFT:
			n = b.group(sym, model.BFT, s.Members)
			b.refuseK(s.Members, "the size of a `bft` group determines how many faulty members it tolerates",
				"Remove it, and give only the members.")
			if size := len(n.Children); b.errorCount == mistakes && size < 4 {
				b.report("W114", s.Members.Span,
					"This `bft` group cannot tolerate any faulty member: that takes 4 members, and it has %d.", size).
					help("Use at least 4 members.")
			}
		case *syntax.Standby:
			n = b.standby(sym, s)
			b.checkRoles(sym, s.Members, nil)
		case *syntax.Store:
			n = b.store(sym, s)
		case *syntax.Cache:
			n = b.group(sym, model.Pool, s.Members)
			if s.Hit != nil {
				sym.hit = b.probability(s.Hit, "`hit`")
			}
			if s.Before != nil {
				sym.before = b.one(s.Before)
			}
		case *syntax.Service:
			n = b.service(sym, s)
		case *syntax.Let:
			n = b.named(s.Value)
			n.Title = s.Title.Value()
		case *syntax.System:
			n = b.named(s.Value)
			n.Title = s.Title.Value()
			if s.UpAt != nil {
				n.UpAt = b.upAt(s.UpAt)
				if at := s.UpAt.Extent().Pos; at.Line > s.Pos.Line && at.Column <= s.Pos.Column+len("up at ") {
					b.report("E089", s.UpAt.Extent(),
						"This `up at` looks like a default for the file, but it would apply only to system `%s`.",
						s.Name.Text).
						help("Move it above the first system to make it the default, or onto the line of `%s`.",
							s.Name.Text)
				}
			}
		}
		if n.Name, n.Pos = sym.full, b.pos(sym.name.Span); b.errorCount == mistakes {
			b.sys.Nodes[sym.node] = n
		}
		if sym.whole != model.None {
			b.addGroupFailures(sym)
		}
	}
	b.checkCapacityShares()
	b.addDomainNeeds()
	if b.errorCount == 0 {
		b.startWhenNeeded()
		b.checkStandbys()
	}
	b.reportStandbys()
	for i := range b.sys.Targets {
		t := &b.sys.Targets[i]
		b.copyWeek(t)
		if t.UpAt = b.upAtOf(t.Node); t.UpAt == 0 && t.Kind == string(systemKind) {
			t.UpAt = b.defaultUpAt(t.Node)
			b.sys.Nodes[t.Node].UpAt = t.UpAt
		}
	}
	for node, c := range b.cached {
		n, need, cache := &b.sys.Nodes[node], c.need, c.cache
		n.Hit = cache.hit
		if behind := n.Children[1]; cache.before != model.None && behind != model.None && behind != cache.before {
			b.report("E084", need.Via.Span,
				"Cache `%s` is declared `before %s`, so it cannot be used for `%s`.",
				need.Via.Text, refText(cache.decl.(*syntax.Cache).Before), describe(need.X)).
				related(b.declared(cache)).
				help("Remove `via %s`, or declare another cache for this dependency.", need.Via.Text)
		}
	}
}

// A cachedNeed is a need behind a cache.
type cachedNeed struct {
	need  *syntax.Need
	cache *symbol
}

// named builds the node of a named expression. A mere alias becomes a series of one.
func (b *builder) named(x syntax.Expr) model.Node {
	x = unparen(x)
	if ref, named := x.(*syntax.Ref); named {
		return model.NewNode(model.Series, b.one(ref))
	}
	return b.expression(x)
}

// defaultUpAt returns the default `up at` of the file that declares a node, 0 for none.
func (b *builder) defaultUpAt(node int) float64 {
	file := b.spaces[node].file()
	if file.upAt == nil {
		return 0
	}
	defer b.within(file)()
	return b.upAt(file.upAt.Share)
}

// addDomainNeeds adds the enclosing domain to the needs of each service that would otherwise outlive it.
func (b *builder) addDomainNeeds() {
	falls := map[int]bool{} // services that do
	for _, sym := range b.symbols {
		home := sym.space.home()
		if sym.kind != serviceKind || home == model.None {
			continue
		}
		outlives := func(node int) bool {
			if node == model.None {
				return true
			}
			n := &b.sys.Nodes[node]
			outside := func(leaf int) bool { return leaf == model.None || !b.inDomain(b.sys.Nodes[leaf].Part, home) }
			switch {
			case n.Kind == model.Leaf:
				return outside(node)
			case n.Kind == model.Service:
				return !falls[node] || b.homeOf(node) != home
			}
			return !n.Kind.IsGroup() || slices.ContainsFunc(n.Children, outside)
		}
		if !slices.ContainsFunc(b.sys.Nodes[sym.node].Children, func(child int) bool { return !outlives(child) }) {
			leaf := b.leaf(home, sym.name)
			b.sys.Nodes[sym.node].Children = append(b.sys.Nodes[sym.node].Children, leaf)
		}
		falls[sym.node] = true
	}
}

// upAtOf returns the `up at` of a target. An alias without its own inherits that of what it names.
func (b *builder) upAtOf(node int) float64 {
	for node := range b.namesFor(node) {
		if share := b.sys.Nodes[node].UpAt; share > 0 {
			return share
		}
	}
	return 0
}

// add appends a node.
func (b *builder) add(n model.Node, at syntax.Node) int {
	n.Pos = b.pos(at.Extent())
	b.sys.Nodes, b.spaces = append(b.sys.Nodes, n), append(b.spaces, b.here)
	return len(b.sys.Nodes) - 1
}

// leaf returns the node of a part, the same wherever the part is named.
func (b *builder) leaf(part int, at syntax.Node) int {
	for len(b.leaves) < len(b.sys.Parts) {
		b.leaves = append(b.leaves, model.None)
	}
	if b.leaves[part] == model.None {
		n := model.NewNode(model.Leaf)
		n.Part = part
		b.leaves[part] = b.add(n, at)
	}
	return b.leaves[part]
}

func (b *builder) leavesOf(parts []int, at syntax.Node) []int {
	missing := 0
	for _, part := range parts {
		if part >= len(b.leaves) || b.leaves[part] == model.None {
			missing++
		}
	}
	b.sys.Nodes = withRoom(b.sys.Nodes, missing)
	nodes := make([]int, len(parts))
	for i, part := range parts {
		nodes[i] = b.leaf(part, at)
	}
	return nodes
}

// withRoom makes room for n more elements and the few that follow them, so that an array of a million is not copied again.
func withRoom[E any](list []E, n int) []E {
	if n <= cap(list)-len(list) {
		return list
	}
	return slices.Grow(list, n+n/100)
}

// unparen takes the parentheses off.
func unparen(x syntax.Expr) syntax.Expr {
	for {
		switch p := x.(type) {
		case *syntax.ParenExpr:
			x = p.X
		case *syntax.Members:
			if p.Part == nil || p.K != nil || p.Word != "" || p.Size != nil || p.Place != nil || p.Spread != nil {
				return x
			}
			x = p.Part // of what a copy was made
		default:
			return x
		}
	}
}

// one returns the node of a reference where one thing is wanted, None after a mistake.
func (b *builder) one(ref *syntax.Ref) int {
	r := b.resolve(ref)
	switch {
	case r == nil:
		return model.None
	case r.many:
		name := refText(ref)
		b.report("E023", ref.Span,
			"`%s` is an array of %d, and the model does not say how many of them must be up.", name, r.count()).
			related(b.declared(r.symbol)).
			help("Write `all of %s`, `any of %s` or `%d of %s`.", name, name, r.count()/2+1, name)
		return model.None
	case r.nodes != nil:
		b.refuseCache(r, ref)
		return r.nodes[0]
	}
	return b.leaf(r.spans[0].first, ref)
}

// refuseCache refuses a cache that is named as if it gave all the answers.
func (b *builder) refuseCache(r *referent, ref *syntax.Ref) {
	cache, ok := r.symbol.decl.(*syntax.Cache)
	if !ok {
		return
	}
	name, behind, m := refText(ref), "ORIGIN", cache.Members
	if before := cache.Before; before != nil {
		if sym := r.symbol.space.lookup(before.Path[0].Text); sym == nil || sym.kind != cacheKind {
			behind = refText(before)
		}
	}
	var servers string
	size, _ := m.Size.(*syntax.Number)
	switch {
	case m.List != nil:
		var names []string
		for _, x := range m.List {
			names = append(names, describe(x))
		}
		servers = "(" + strings.Join(names, ", ") + ")"
	case m.Size != nil:
		servers = name + "." + refText(m.Part)
	default:
		servers = refText(m.Part)
	}
	if k, literal := m.K.(*syntax.Number); size != nil && size.Text == "1" {
		servers += "[1]"
	} else if literal && k.Text != "1" {
		servers = k.Text + " of " + servers
	} else {
		servers = "any of " + servers
	}
	b.report("E084", ref.Span, "Cache `%s` serves only some requests, so it cannot be a dependency by itself.", name).
		related(b.declared(r.symbol)).
		help("Write `needs %s via %s` in a service. "+
			"If requests cannot bypass the cache when it is down, write `needs %s via %s, %s`.",
			behind, name, behind, name, servers)
}

// child returns the node of a structure where one thing is wanted: that of what it
// names, or a new one.
func (b *builder) child(x syntax.Expr) int {
	x = unparen(x)
	if ref, ok := x.(*syntax.Ref); ok {
		return b.one(ref)
	}
	if m, ok := x.(*syntax.Members); ok && b.copied[m] && m.K == nil && m.Word == "" {
		if parts := b.array(m, ""); len(parts) == 1 {
			return b.leaf(parts[0], m)
		}
		b.errorCount++
		return model.None
	}
	return b.add(b.expression(x), x)
}

// items lists the nodes of a list, in which an array stands for its members.
func (b *builder) items(list []syntax.Expr) []int {
	var nodes []int
	for _, x := range list {
		if m, ok := x.(*syntax.Members); ok && b.copied[m] && m.K == nil && m.Word == "" {
			nodes = append(nodes, b.leavesOf(b.array(m, ""), m)...)
			continue
		} else if ok {
			x = unparen(x)
		}
		ref, named := x.(*syntax.Ref)
		if !named {
			nodes = append(nodes, b.child(x))
			b.mention(1, x)
			continue
		}
		nodes = append(nodes, b.nodesOf(b.resolve(ref), ref)...)
	}
	return nodes
}

// nodesOf lists the nodes of what a reference stands for.
func (b *builder) nodesOf(r *referent, ref *syntax.Ref) []int {
	switch {
	case r == nil:
		return nil
	case r.nodes == nil:
		return b.leavesOf(b.parts(r, ref), ref)
	}
	b.refuseCache(r, ref)
	if !b.mention(len(r.nodes), ref) {
		return nil
	}
	return r.nodes
}

// expression builds the node of a structure that is no plain name.
func (b *builder) expression(x syntax.Expr) model.Node {
	mistakes := b.errorCount
	switch x := x.(type) {
	case *syntax.Series:
		return model.NewNode(model.Series, b.items(x.Items)...)
	case *syntax.Parallel:
		b.warnRepeatedAlternatives(x)
		n := model.NewNode(model.AtLeast, b.items(x.Items)...)
		n.K = 1
		return n
	case *syntax.Members:
		n := model.NewNode(model.AtLeast, slices.Clone(b.counted(x))...)
		switch {
		case x.Word == "all":
			if n.Kind = model.Series; x.Form == syntax.Every && b.errorCount == mistakes && len(n.Children) > 1 {
				b.report("N307", x.Span,
					"No redundancy: `%s x %d` requires %s replicas to be up.",
					refText(x.Part), len(n.Children), allOf(len(n.Children))).
					help("If fewer are enough, say how many, such as `%d of %s x %d`.",
						len(n.Children)-1, refText(x.Part), len(n.Children))
			}
		case x.Word == "any":
			n.K = 1
		case b.errorCount > mistakes:
			b.whole(x.K, "The number before `of`", 1, maxParts)
		default:
			n.K = b.requiredMembers(x, len(n.Children), 1)
		}
		return n
	case *syntax.Else:
		b.warnRepeatedAlternatives(x)
		n := model.NewNode(model.Else, b.child(x.X), b.fallback(x))
		n.Covers = model.Prob{P: 1}
		if x.Covers != nil {
			n.Covers = b.probability(x.Covers, "`covers`")
		}
		if b.errorCount == mistakes && n.Covers.P == 0 {
			b.report("W110", x.Covers.Extent(), "The fallback is never used: it covers 0%% of requests.").
				help("Raise `covers`, or remove the fallback.")
		}
		return n
	case *syntax.Mix:
		if x.Branches[0].Share == nil {
			return b.mixEqually(x.Branches[0].X.(*syntax.Ref))
		}
		n, sum := model.NewNode(model.Mix), quantity{value: new(big.Rat), share: true}
		for _, branch := range x.Branches {
			n.Children = append(n.Children, b.child(branch.X))
			n.Shares = append(n.Shares, b.probability(branch.Share, "A share in `mix`"))
			if b.errorCount == mistakes {
				sum.value.Add(sum.value, b.eval(branch.Share).value)
			}
		}
		if b.errorCount == mistakes && sum.value.Cmp(big.NewRat(1, 1)) != 0 {
			b.report("E052", x.Span, "The shares in `mix` must add up to 100%%, but they add up to %s.", sum).
				help("Change the shares so that their sum is 100%%.")
		}
		return n
	case *syntax.Not:
		b.report("W102", x.Span,
			"`not(%s)` is up only while `%[1]s` is down, which is rarely intended outside imported fault trees.",
			describe(x.X)).
			help("Remove `not`, and list what must be up. For a fallback, write `PRIMARY else FALLBACK`.")
		return model.NewNode(model.Not, b.child(x.X))
	case *syntax.Reaches:
		return b.connected(x.Over, []*syntax.Ref{x.From, x.To}, x)
	case *syntax.Connected:
		return b.connected(x.Over, x.Nodes, x)
	}
	panic(fmt.Sprintf("dsl: structure %T", x))
}

// fallback returns the node of the right side of an `else`. An undeclared `cache` is a perfect one.
func (b *builder) fallback(x *syntax.Else) int {
	ref, named := x.Y.(*syntax.Ref)
	if !named || x.Covers == nil || refText(ref) != "cache" || b.here.lookup("cache") != nil || b.broken["cache"] {
		return b.child(x.Y)
	}
	b.report("N309", ref.Span,
		"`cache` is not declared, so it is assumed never to fail and always to cover %s of requests.",
		syntax.Written(x.Covers)).
		help("If it can fail, declare it, such as `component cache { fails every 90d repair 1h }`.")
	return b.add(model.NewNode(model.Series), ref)
}

// mixEqually sends the same share of the requests to each member of an array.
func (b *builder) mixEqually(ref *syntax.Ref) model.Node {
	r := b.resolve(ref)
	n := model.NewNode(model.Mix, slices.Clone(b.nodesOf(r, ref))...)
	if r != nil && !r.many {
		b.report("E024", ref.Span,
			"`%s` has no share of the requests. Only the members of an array are split equally by default.",
			refText(ref)).
			help("Put a percentage before each branch, such as `mix(70%% %s, 30%% OTHER)`.", refText(ref))
	}
	if size := int64(len(n.Children)); size > 0 {
		share, _ := quantity{value: big.NewRat(1, size)}.probability()
		n.Shares = slices.Repeat([]model.Prob{share}, len(n.Children))
	}
	return n
}

// describe names a structure in a message.
func describe(x syntax.Expr) string {
	if ref, ok := unparen(x).(*syntax.Ref); ok {
		return refText(ref)
	}
	return "..."
}
