package nodes

import (
	"fmt"
	"math/big"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// This file turns expressions, such as `2 of pod x 3` or `primary else fallback`, into nodes of the dependency graph.
// A node is identified by its index in b.Sys.Nodes.

// buildChild returns the index of the node for an expression: the existing node for a name, or else a new node. It may
// return model.None after an error.
func (b *Builder) buildChild(x syntax.Expr) int {
	x = inspect.Unparen(x)
	if ref, ok := x.(*syntax.Ref); ok {
		return b.parts.SingleNode(ref)
	}
	// Without `k of`, replicas can be a child only if there is just one.
	if m, ok := x.(*syntax.Members); ok && b.isBareReplicas(m) {
		if parts := b.ReplicasOf(m); len(parts) == 1 {
			return b.parts.Leaf(parts[0], m)
		}
		b.FailWithoutMessage()
		return model.None
	}
	return b.AddNode(b.buildExpression(x), x)
}

// buildExpression returns the node for an expression other than a plain name. It adds the children to the system, but
// not the node itself.
func (b *Builder) buildExpression(x syntax.Expr) model.Node {
	switch x := x.(type) {
	case *syntax.Series:
		n := model.NewNode(model.Series, b.buildEntries(x.Items, anyMembers)...)
		b.Latency.Sequences[b.Pos(x.Span)] = len(n.Children) == len(x.Items)
		return n
	case *syntax.Parallel:
		n := b.buildKOfN(&syntax.Members{Span: x.Span, Word: "any", List: x.Items})
		n.InstantFailover = "" // A block diagram has no failovers.
		return n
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
			inspect.ExprName(x.X)).
			Help("Remove `not`, and list what must be up. For a fallback, write `PRIMARY else FALLBACK`.")
		return model.NewNode(model.Not, b.buildChild(x.X))
	case *syntax.Reaches: // this and Connected are conditions on the paths in the network x.Over
		return b.parts.BuildConnected(x.Over, []*syntax.Ref{x.From, x.To}, x)
	case *syntax.Connected:
		return b.parts.BuildConnected(x.Over, x.Nodes, x)
	}
	panic(fmt.Sprintf("dsl: structure %T", x))
}

// buildKOfN returns the node for `k of`, `any of` or `all of` some members. It adds a note if a plain `P x n` requires
// all its replicas.
func (b *Builder) buildKOfN(x *syntax.Members) model.Node {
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
		b.EvalWholeNumber(x.K, "The number before `of`", 1, resolve.MaxParts) // only to report its errors too
	default:
		n.K = b.requiredMembers(x, size)
	}
	if n.Kind == model.AtLeast && n.K < size { // a group that needs all members never works with reduced capacity
		b.recordUnlimitedGroup(x.Span, memberExpressions(x))
		if x.Form != syntax.Or && slices.ContainsFunc(n.Children, b.isServiceOrDomain) {
			n.InstantFailover = b.SourceOf(x) // until buildFailover gives it a time
		}
	}
	if b.ErrorCount() == errorsBefore && b.namedAlone(x) != nil { // x counts the members of a declared group
		if outage := b.groupOutage(b.Resolve(x.Part).Symbol, x); outage != model.None {
			return model.NewNode(model.Series, b.AddNode(n, x), outage)
		}
	}
	return n
}

// isServiceOrDomain reports whether node, which may be model.None, is a service or a failure domain.
func (b *Builder) isServiceOrDomain(node int) bool {
	if node == model.None {
		return false
	}
	n := &b.Sys.Nodes[node]
	return n.Kind == model.Service || n.Kind == model.Leaf && b.Sys.Parts[n.Part].IsFailureDomain()
}

// buildElse returns the node for `primary else fallback`. Without `covers`, the fallback covers all requests. It warns
// if the fallback covers none.
func (b *Builder) buildElse(x *syntax.Else) model.Node {
	errorsBefore := b.ErrorCount()
	b.warnRepeatedAlternatives(x)
	n := model.NewNode(model.Else, b.buildChild(x.X), b.buildFallback(x))
	n.Covers = model.Prob{P: 1} // 100%
	b.recordUnlimitedGroup(x.Span, []syntax.Expr{x.X, x.Y})
	if x.Covers != nil {
		n.Covers = b.EvalProbability(x.Covers, "`covers`")
	}
	if b.ErrorCount() == errorsBefore && n.Covers.P == 0 {
		b.Report("W110", x.Covers.Extent(), "The fallback is never used: it covers 0%% of requests.").
			Help("Raise `covers`, or remove the fallback.")
	}
	if x.FirstCovers == nil {
		if x.Covers == nil {
			n.InstantFailover = b.SourceOf(x)
		}
		return n
	}
	// The requests that the first choice does not cover go straight to the fallback.
	share := b.EvalProbability(x.FirstCovers, "`covers`")
	mix := model.NewNode(model.Mix, b.AddNode(n, x), n.Children[1])
	mix.Shares = []model.Prob{share, share.Not()}
	return mix
}

// buildMix returns the node for `mix(...)`, which splits requests among its branches. It reports an error unless the
// shares add up to exactly 100%, or are weights. Without shares, it splits the requests equally; see buildEqualMix.
func (b *Builder) buildMix(x *syntax.Mix) model.Node {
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
	// Add the shares as exact fractions. WrittenAsShare makes the sum print as a percentage.
	sum := units.Quantity{Value: new(big.Rat), WrittenAsShare: true}
	for _, branch := range x.Branches {
		n.Children = append(n.Children, b.buildChild(branch.X))
		n.Shares = append(n.Shares, b.EvalProbability(branch.Share, "A share in `mix`"))
		if b.ErrorCount() == errorsBefore {
			sum.Value.Add(sum.Value, b.Eval(branch.Share).Value)
		}
	}
	if b.ErrorCount() == errorsBefore && sum.Value.Cmp(big.NewRat(1, 1)) != 0 {
		b.Report("E052", x.Span, "The shares in `mix` must add up to 100%%, but they add up to %s.", sum).
			Help("Change the shares so that their sum is 100%%, or give weights, as in `mix(3 a, 1 b)`.")
	}
	return n
}

// sharesOfWeights returns the share of each branch of a mix such as `mix(3 a, 1 b)`. It returns nil unless all branches
// have plain numbers that are not negative, and one of them is at least 1. Smaller numbers are shares, whose sum must be
// checked for a slip.
func (b *Builder) sharesOfWeights(branches []*syntax.Branch) []model.Prob {
	var weights []*big.Rat
	total := new(big.Rat)
	for _, branch := range branches {
		weight := b.Eval(branch.Share)
		if weight.Invalid() || weight.Dim != units.NumberDim || weight.WrittenAsShare || weight.Value.Sign() < 0 {
			return nil
		}
		weights = append(weights, weight.Value)
		total.Add(total, weight.Value)
	}
	if slices.MaxFunc(weights, (*big.Rat).Cmp).Cmp(big.NewRat(1, 1)) < 0 {
		return nil
	}
	var shares []model.Prob
	for _, weight := range weights {
		share, _ := units.Quantity{Value: new(big.Rat).Quo(weight, total)}.Probability() // it is from 0 to 1
		shares = append(shares, share)
	}
	return shares
}

// buildFallback returns the index of the node for the right side of an `else`. In `else cache covers 80%`, the name
// `cache` may be undeclared. It then means a fallback that never fails, and gets a note that says so.
func (b *Builder) buildFallback(x *syntax.Else) int {
	ref, named := x.Y.(*syntax.Ref)
	isImplicitCache := named && x.Covers != nil && inspect.RefText(ref) == "cache" && b.IsUndeclared("cache")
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
func (b *Builder) buildEqualMix(x syntax.Expr) model.Node {
	n := model.NewNode(model.Mix, b.buildEntries([]syntax.Expr{x}, anyMembers)...)
	if ref, isName := x.(*syntax.Ref); isName && len(n.Children) == 1 && !b.Resolve(ref).IsMultiple {
		b.Report("E024", ref.Span,
			"`%s` has no share of the requests. Only the members of an array are split equally by default.",
			inspect.RefText(ref)).
			Help("Put a percentage before each branch, such as `mix(70%% %s, 30%% OTHER)`.", inspect.RefText(ref))
	}
	if size := int64(len(n.Children)); size > 0 {
		share, _ := units.Quantity{Value: big.NewRat(1, size)}.Probability() // 1/size is always a valid probability
		n.Shares = slices.Repeat([]model.Prob{share}, len(n.Children))
	}
	return n
}
