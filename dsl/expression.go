package dsl

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
	"nines/model"
)

// This file turns expressions, such as `2 of pod x 3` or `primary else fallback`, into nodes of the dependency graph.
// A node is identified by its index in b.sys.Nodes.

// unparen returns x without enclosing parentheses. It also unwraps a member list that is only a reference.
func unparen(x syntax.Expr) syntax.Expr {
	for {
		switch p := x.(type) {
		case *syntax.ParenExpr:
			x = p.X
		case *syntax.Members:
			isOnlyReference := p.Part != nil && !inspect.HasCount(p) && !inspect.HasSizeOrPlace(p)
			if !isOnlyReference {
				return x
			}
			x = p.Part // expandCopies produces this form when there is only one copy
		default:
			return x
		}
	}
}

// singleNode returns the node that ref names. It returns model.None if ref cannot be resolved or names a whole array,
// and reports either error. If ref names a cache, it reports an error but still returns the node.
func (b *builder) singleNode(ref *syntax.Ref) int {
	r := b.resolve(ref)
	switch {
	case r == nil:
		return model.None
	case r.isMultiple:
		name := inspect.RefText(ref)
		b.Report("E023", ref.Span,
			"`%s` is an array of %d, and the model does not say how many of them must be up.", name, r.count()).
			Related(b.declaredAt(r.symbol)).
			Help("Write `all of %s`, `any of %s` or `%d of %s`.", name, name, majority(r.count()), name)
		return model.None
	case r.namesParts(): // a single component or domain
		return b.leaf(r.firstPart(), ref)
	}
	b.checkNotCache(r, ref)
	return r.nodes[0]
}

// checkNotCache reports an error if ref, which resolved to r, names a cache. A cache serves only some requests, so it
// can be used only after `via`.
func (b *builder) checkNotCache(r *referent, ref *syntax.Ref) {
	cache, ok := r.symbol.decl.(*syntax.Cache)
	if !ok {
		return
	}
	name := inspect.RefText(ref)
	// For the help, use the origin that the cache names after `before`, unless that is another cache.
	origin := "ORIGIN"
	if before := cache.Before; before != nil {
		if sym := r.symbol.space.lookup(before.Path[0].Text); sym == nil || sym.kind != cacheKind {
			origin = inspect.RefText(before)
		}
	}
	b.Report("E084", ref.Span, "Cache `%s` serves only some requests, so it cannot be a dependency by itself.", name).
		Related(b.declaredAt(r.symbol)).
		Help("Write `needs %s via %s` in a service. "+
			"If requests cannot bypass the cache when it is down, write `needs %s via %s, %s`.",
			origin, name, origin, name, cacheServersText(name, cache.Members))
}

// cacheServersText returns the source of a hard dependency on m, the servers of the named cache. For a cache cdn:
//
//	edge x 3       gives  any of cdn.edge
//	2 of edge x 3  gives  2 of cdn.edge
//	edge x 1       gives  cdn.edge[1]
//
// It recognizes these numbers only if they are literals.
func cacheServersText(name string, m *syntax.Members) string {
	var servers string
	switch {
	case m.List != nil: // `(a, b)`
		var names []string
		for _, x := range m.List {
			names = append(names, exprName(x))
		}
		servers = "(" + strings.Join(names, ", ") + ")"
	case m.Size != nil: // `edge x 3`, whose replicas are named after the cache
		servers = name + "." + inspect.RefText(m.Part)
	default: // a declared component or array
		servers = inspect.RefText(m.Part)
	}
	if size, ok := m.Size.(*syntax.Number); ok && size.Text == "1" {
		return servers + "[1]"
	}
	// K is the number of servers that must be up.
	if k, ok := m.K.(*syntax.Number); ok && k.Text != "1" {
		return k.Text + " of " + servers
	}
	return "any of " + servers
}

// buildChild returns the index of the node for an expression: the existing node for a name, or else a new node. It may
// return model.None after an error.
func (b *builder) buildChild(x syntax.Expr) int {
	x = unparen(x)
	if ref, ok := x.(*syntax.Ref); ok {
		return b.singleNode(ref)
	}
	// Without `k of`, replicas can be a child only if there is just one.
	if m, ok := x.(*syntax.Members); ok && b.isBareReplicas(m) {
		if parts := b.replicasOf(m); len(parts) == 1 {
			return b.leaf(parts[0], m)
		}
		b.FailWithoutMessage()
		return model.None
	}
	return b.addNode(b.buildExpression(x), x)
}

// buildExpression returns the node for an expression other than a plain name. It adds the children to the system, but
// not the node itself.
func (b *builder) buildExpression(x syntax.Expr) model.Node {
	switch x := x.(type) {
	case *syntax.Series:
		n := model.NewNode(model.Series, b.buildEntries(x.Items, anyMembers)...)
		b.latency.Sequences[b.Pos(x.Span)] = len(n.Children) == len(x.Items)
		return n
	case *syntax.Parallel:
		return b.buildKOfN(&syntax.Members{Span: x.Span, Word: "any", List: x.Items})
	case *syntax.Members:
		return b.buildKOfN(x)
	case *syntax.Else:
		return b.buildElse(x)
	case *syntax.Mix:
		return b.buildMix(x)
	case *syntax.Tolerant:
		// withTolerance returns a node that is already in the system, so wrap it in a series of one child.
		return model.NewNode(model.Series, b.withTolerance(b.buildChild(x.X), x.Time))
	case *syntax.Not:
		b.Report("W102", x.Span,
			"`not(%s)` is up only while `%[1]s` is down, which is rarely intended outside imported fault trees.",
			exprName(x.X)).
			Help("Remove `not`, and list what must be up. For a fallback, write `PRIMARY else FALLBACK`.")
		return model.NewNode(model.Not, b.buildChild(x.X))
	case *syntax.Reaches: // this and Connected are conditions on the paths in the network x.Over
		return b.buildConnected(x.Over, []*syntax.Ref{x.From, x.To}, x)
	case *syntax.Connected:
		return b.buildConnected(x.Over, x.Nodes, x)
	}
	panic(fmt.Sprintf("dsl: structure %T", x))
}

// buildKOfN returns the node for `k of`, `any of` or `all of` some members. It adds a note if a plain `P x n` requires
// all its replicas.
func (b *builder) buildKOfN(x *syntax.Members) model.Node {
	errorsBefore := b.ErrorCount()
	b.markAlternatives(x)
	n := model.NewNode(model.AtLeast, b.buildMembers(x, anyMembers)...)
	size := len(n.Children)
	switch {
	case x.Word == "all":
		n.Kind = model.Series
		allIsImplied := x.Form == syntax.Every // a plain `pod x 3`; the user may not have meant `all of`
		if allIsImplied && b.ErrorCount() == errorsBefore && size > 1 {
			b.noteAllRequired(x, size)
		}
	case x.Word == "any":
		n.K = 1
	case b.ErrorCount() > errorsBefore: // the members have errors, so size cannot be trusted
		b.evalWholeNumber(x.K, "The number before `of`", 1, maxParts) // only to report its errors too
	default:
		n.K = b.requiredMembers(x, size)
	}
	if n.Kind == model.AtLeast && n.K < size { // a group that needs all members never works with reduced capacity
		b.recordUnlimitedGroup(x.Span, memberExpressions(x))
	}
	if b.ErrorCount() == errorsBefore && b.namedAlone(x) != nil { // x counts the members of a declared group
		if outage := b.groupOutage(b.resolve(x.Part).symbol, x); outage != model.None {
			return model.NewNode(model.Series, b.addNode(n, x), outage)
		}
	}
	return n
}

// buildElse returns the node for `primary else fallback`. Without `covers`, the fallback covers all requests. It warns
// if the fallback covers none.
func (b *builder) buildElse(x *syntax.Else) model.Node {
	errorsBefore := b.ErrorCount()
	b.warnRepeatedAlternatives(x)
	n := model.NewNode(model.Else, b.buildChild(x.X), b.buildFallback(x))
	n.Covers = model.Prob{P: 1} // 100%
	b.recordUnlimitedGroup(x.Span, []syntax.Expr{x.X, x.Y})
	if x.Covers != nil {
		n.Covers = b.evalProbability(x.Covers, "`covers`")
	}
	if b.ErrorCount() == errorsBefore && n.Covers.P == 0 {
		b.Report("W110", x.Covers.Extent(), "The fallback is never used: it covers 0%% of requests.").
			Help("Raise `covers`, or remove the fallback.")
	}
	if x.FirstCovers == nil {
		return n
	}
	// The requests that the first choice does not cover go straight to the fallback.
	share := b.evalProbability(x.FirstCovers, "`covers`")
	mix := model.NewNode(model.Mix, b.addNode(n, x), n.Children[1])
	mix.Shares = []model.Prob{share, share.Not()}
	return mix
}

// buildMix returns the node for `mix(...)`, which splits requests among its branches. It reports an error unless the
// shares add up to exactly 100%, or are weights. Without shares, it splits the requests equally; see buildEqualMix.
func (b *builder) buildMix(x *syntax.Mix) model.Node {
	if x.Branches[0].Share == nil {
		return b.buildEqualMix(x.Branches[0].X)
	}
	errorsBefore := b.ErrorCount()
	n := model.NewNode(model.Mix)
	if n.Shares = b.sharesOfWeights(x.Branches); n.Shares != nil {
		for _, branch := range x.Branches {
			n.Children = append(n.Children, b.buildChild(branch.X))
		}
		return n
	}
	// Add the shares as exact fractions. writtenAsShare makes the sum print as a percentage.
	sum := quantity{value: new(big.Rat), writtenAsShare: true}
	for _, branch := range x.Branches {
		n.Children = append(n.Children, b.buildChild(branch.X))
		n.Shares = append(n.Shares, b.evalProbability(branch.Share, "A share in `mix`"))
		if b.ErrorCount() == errorsBefore {
			sum.value.Add(sum.value, b.eval(branch.Share).value)
		}
	}
	if b.ErrorCount() == errorsBefore && sum.value.Cmp(big.NewRat(1, 1)) != 0 {
		b.Report("E052", x.Span, "The shares in `mix` must add up to 100%%, but they add up to %s.", sum).
			Help("Change the shares so that their sum is 100%%, or give weights, as in `mix(3 a, 1 b)`.")
	}
	return n
}

// sharesOfWeights returns the share of each branch of a mix such as `mix(3 a, 1 b)`. It returns nil unless all branches
// have plain numbers that are not negative, and one of them is at least 1. Smaller numbers are shares, whose sum must be
// checked for a slip.
func (b *builder) sharesOfWeights(branches []*syntax.Branch) []model.Prob {
	var weights []*big.Rat
	total := new(big.Rat)
	for _, branch := range branches {
		weight := b.eval(branch.Share)
		if weight.invalid() || weight.dim != numberDim || weight.writtenAsShare || weight.value.Sign() < 0 {
			return nil
		}
		weights = append(weights, weight.value)
		total.Add(total, weight.value)
	}
	if slices.MaxFunc(weights, (*big.Rat).Cmp).Cmp(big.NewRat(1, 1)) < 0 {
		return nil
	}
	var shares []model.Prob
	for _, weight := range weights {
		share, _ := quantity{value: new(big.Rat).Quo(weight, total)}.probability() // it is from 0 to 1
		shares = append(shares, share)
	}
	return shares
}

// buildFallback returns the index of the node for the right side of an `else`. In `else cache covers 80%`, the name
// `cache` may be undeclared. It then means a fallback that never fails, and gets a note that says so.
func (b *builder) buildFallback(x *syntax.Else) int {
	ref, named := x.Y.(*syntax.Ref)
	isImplicitCache := named && x.Covers != nil && inspect.RefText(ref) == "cache" && b.isUndeclared("cache")
	if !isImplicitCache {
		return b.buildChild(x.Y)
	}
	b.MarkUsed(ref)
	b.Report("N309", ref.Span,
		"`cache` is not declared, so it is assumed never to fail and always to cover %s of requests.",
		syntax.Written(x.Covers)).
		Help("If it can fail, declare it, such as `component cache { fails every 90d repair 1h }`.")
	return b.addAlwaysUp(ref)
}

// buildEqualMix returns a mix that sends an equal share of the requests to each member of x, which is an array or
// replicas. It reports an error for any other name.
func (b *builder) buildEqualMix(x syntax.Expr) model.Node {
	n := model.NewNode(model.Mix, b.buildEntries([]syntax.Expr{x}, anyMembers)...)
	if ref, isName := x.(*syntax.Ref); isName && len(n.Children) == 1 && !b.resolve(ref).isMultiple {
		b.Report("E024", ref.Span,
			"`%s` has no share of the requests. Only the members of an array are split equally by default.",
			inspect.RefText(ref)).
			Help("Put a percentage before each branch, such as `mix(70%% %s, 30%% OTHER)`.", inspect.RefText(ref))
	}
	if size := int64(len(n.Children)); size > 0 {
		share, _ := quantity{value: big.NewRat(1, size)}.probability() // 1/size is always a valid probability
		n.Shares = slices.Repeat([]model.Prob{share}, len(n.Children))
	}
	return n
}

// exprName returns the text of x for a message if x is a reference, and "..." otherwise.
func exprName(x syntax.Expr) string {
	if ref, ok := unparen(x).(*syntax.Ref); ok {
		return inspect.RefText(ref)
	}
	return "..."
}
