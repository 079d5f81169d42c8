package nodes

import (
	"fmt"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/internal/walk"
	"nines/dsl/syntax"
	"nines/model"
)

// groupNeeds regroups the items of a `needs` or `uses` clause that has a list without parentheses. The parser reads
// `2 of a, b, c` as the three items `2 of a`, `b` and `c`. That is right if `a` is an array or a group. If `a` names
// just one thing, groupNeeds merges the items into `2 of (a, b, c)`. The merged list ends after an item with options,
// or before the next `k of`.
func (b *Builder) groupNeeds(items []*syntax.Need) []*syntax.Need {
	var list []*syntax.Need
	for len(items) > 0 {
		need, length := items[0], 1
		if len(items) > 1 && b.startsBareList(need) {
			need, length = mergeBareList(items)
			b.checkBareList(items, length)
		}
		list = append(list, need)
		items = items[length:]
	}
	return list
}

// startsBareList reports whether need has the form `k of NAME`, where NAME is a single member. The count must then be
// meant for a list that continues in the following items.
func (b *Builder) startsBareList(need *syntax.Need) bool {
	m, isMembers := need.X.(*syntax.Members)
	countsName := isMembers && m.Part != nil && inspect.HasCount(m) && !b.CreatesReplicas[m]
	return countsName && !inspect.HasOptions(need) && b.namesOneMember(m.Part)
}

// mergeBareList merges the list at the start of items into one item, and also returns how many items that covers. The
// first item must satisfy startsBareList.
func mergeBareList(items []*syntax.Need) (merged *syntax.Need, length int) {
	first := items[0]
	m := first.X.(*syntax.Members)
	group := &syntax.Members{Span: m.Span, Word: m.Word, K: m.K, List: []syntax.Expr{m.Part}, Form: syntax.Bare}
	last := first
	for _, next := range items[1:] {
		if inspect.HasOptions(last) || inspect.StartsWithCount(next.X) {
			break
		}
		group.List = append(group.List, next.X)
		group.EndPos = next.X.Extent().EndPos
		last = next
	}
	whole := *last // the options of the last item apply to the whole group
	whole.Span.Pos = first.Span.Pos
	whole.X = group
	return &whole, len(group.List)
}

// checkBareList reports an error if the list in the first length items may end elsewhere, as in `any of a and b, c` and
// `any of a, b or c`.
func (b *Builder) checkBareList(items []*syntax.Need, length int) {
	first := items[0]
	if first.X.(*syntax.Members).Word == "all" {
		return
	}
	for i := 1; i < len(items) && i <= length; i++ {
		left, right := items[i-1], items[i]
		isAndBeforeComma := i < length-1 && b.JoinedByAnd(left, right) && !b.JoinedByAnd(right, items[i+1])
		choice, isGroup := right.X.(*syntax.Members)
		if isAndBeforeComma || isGroup && choice.Form == syntax.Or && !inspect.HasOptions(left) {
			b.Report("E024", syntax.Span{Pos: first.Pos, EndPos: right.EndPos}, "It is unclear where this list of alternatives ends.").
				Help("Add parentheses. `any of (a, b, c)` needs one of three, and `any of (a, b), c` always needs `c`.")
			return
		}
	}
}

// namesOneMember reports whether ref names one thing, as opposed to an array or a group whose members `k of` can count.
// It returns false if ref cannot be resolved, or if it leads through an array of domains without an index.
func (b *Builder) namesOneMember(ref *syntax.Ref) bool {
	sym := b.Here.LookupExact(ref.Path)
	if sym == nil || b.PassesThroughArray(ref) {
		return false
	}
	wholeArray := sym.IsArray && !inspect.EndsWithIndex(ref)
	return !wholeArray && groupMembers(sym.Decl) == nil
}

// buildNeed returns the node for one item in a `needs` or `uses` clause of the service sym. It applies the item's
// options, and records the demand on the dependency. It reports an error if `via` does not name a cache, or is combined
// with `tolerates` or `recovers in`.
func (b *Builder) buildNeed(sym *symbols.Symbol, need *syntax.Need) int {
	node := b.buildChild(need.X)
	hasFailover := need.Switch != nil || need.Detect != nil
	if hasFailover {
		node = b.buildFailoverNeed(node, need)
	}
	node = b.withRetry(node, need)
	if need.Via != nil && need.Tolerates != nil {
		b.Report("E093", need.Tolerates.Extent(), "One dependency cannot have both `via` and `tolerates`.").
			Help("Move the dependency with `via` into its own service, then write `needs SERVICE tolerates %s`.",
				syntax.Written(need.Tolerates))
	} else if need.Via != nil && need.Recovers != nil {
		b.Report("E093", need.Recovers.Extent(), "One dependency cannot have both `via` and `recovers in`.").
			Help("Move the dependency with `via` into its own service, then write `needs SERVICE recovers in %s`.",
				syntax.Written(need.Recovers))
	} else {
		node = b.withTolerance(node, need.Tolerates)
		node = b.withRecovery(node, need.Recovers)
		// With a failover, buildFailover has already applied `hits`.
		if need.Hits != nil && !hasFailover && !b.reportIfHitsIsDuration(need) {
			node = b.buildPartialNeed(node, need)
		}
	}
	if need.Via != nil {
		node = b.buildCachedNeed(node, need)
	}
	b.recordDemand(lower.Edge{Service: sym.Node, Callee: node}, need.Demand)
	return node
}

// buildPartialNeed returns a node for a dependency with the option `hits`. With `hits 30%`, 30% of the requests depend
// on node and the rest do not. It returns node itself if hits is 100% or invalid.
func (b *Builder) buildPartialNeed(node int, need *syntax.Need) int {
	hits := need.Hits
	share := b.EvalProbability(hits, "`hits`")
	mix := b.addPartialNeed(node, share, hits)
	if mix != node {
		b.Traffic.PassesFullLoad[mix] = need.Demand != nil // a declared demand counts only the requests that reach node
		b.Graph.Selecting[mix] = dependencyPath(need.X)
	}
	return mix
}

// reportIfHitsIsDuration reports an error and returns true if the `hits` of a dependency is a duration instead of a
// share of the requests, as in `needs grid else battery for 8h`, where `for` is a synonym of `hits`.
func (b *Builder) reportIfHitsIsDuration(need *syntax.Need) bool {
	if got := b.Eval(need.Hits); got.Invalid() || got.Dim != units.DurationDim {
		return false
	}
	// There is no automatic edit, because `tolerates` is only a guess and would drop a fallback.
	d := b.Report("E031", need.Hits.Extent(), "`%s` takes a share of the requests, but `%s` is a duration.",
		b.TypedKeyword("hits", need.Hits), syntax.Written(need.Hits))
	if fallback, is := need.X.(*syntax.Else); is {
		d.Help("If the fallback runs out after that time, replace it with `needs %s tolerates %s`.",
			syntax.Written(fallback.X), syntax.Written(need.Hits))
	} else {
		d.Help("If shorter outages do no harm, write `needs %s tolerates %s`.",
			syntax.Written(need.X), syntax.Written(need.Hits))
	}
	return true
}

// dependencyPath returns the names in a path such as `eu.db`, or else the source of the whole expression.
func dependencyPath(x syntax.Expr) []string {
	text := syntax.Written(inspect.Unparen(x))
	if _, isPath := inspect.Unparen(x).(*syntax.Ref); isPath {
		return strings.Split(text, ".")
	}
	return []string{text}
}

// addPartialNeed returns a node at which only a share of the requests depends on node. For 100%, that is node itself.
func (b *Builder) addPartialNeed(node int, share model.Prob, at syntax.Node) int {
	if share.Q == 0 { // Q is the complement of the share
		return node
	}
	n := model.NewNode(model.Mix, node, b.addAlwaysUp(at)) // the other requests always succeed
	n.Shares = []model.Prob{share, share.Not()}
	return b.AddNode(n, at)
}

// A RetriedNeed is a dependency with `retry`, and the node of its call.
type RetriedNeed struct {
	Node int
	*syntax.Need
}

// withRetry returns a call to node that has the `retry` of need. It returns node itself if need has none.
func (b *Builder) withRetry(node int, need *syntax.Need) int {
	if need.Retry == nil {
		return node
	}
	n := model.NewNode(model.Called, node)
	n.Call = &model.Call{Network: model.None, Retry: b.EvalWholeNumber(need.Retry, "`retry`", 0, resolve.MaxParts)}
	if node == model.None {
		return node
	}
	call := b.AddNode(n, need.Retry)
	b.RetriedNeeds = append(b.RetriedNeeds, RetriedNeed{Node: call, Need: need})
	return call
}

// DropUselessRetries turns each dependency with `retry` that has no errors to retry into a plain dependency, and records
// that the `retry` has no effect. The errors must have been propagated.
func (b *Builder) DropUselessRetries() {
	for _, need := range b.RetriedNeeds {
		n := &b.Sys.Nodes[need.Node]
		hasErrors := b.Graph.RetryHelps(need.Node)
		if !hasErrors {
			n.Kind = model.Series
			n.Call = nil
		}
		name := b.SourceOf(need.X)
		why := diag.Reason{
			Cause: fmt.Sprintf("it repeats only requests that fail at random, and `%s` has no `errors` of its own", name),
			Help: "If some requests fail while it is up, add `errors 1%` to its declaration. " +
				"To try another replica, write `runs pod x 3 retry 1` in the service that has the replicas.",
		}
		if !hasErrors && b.hasLossyDependency(need.Node) {
			why.Cause = fmt.Sprintf("the random errors come from a dependency of `%s`, and a retry does not repeat those", name)
			why.Help = "Move the `retry` to the clause that names the dependency with the errors."
		}
		b.UsedIf(hasErrors, need.Retry, why)
	}
}

// hasLossyDependency reports whether node depends, directly or not, on something that fails requests at random.
func (b *Builder) hasLossyDependency(node int) bool {
	for below := range walk.Reachable([]int{node}, func(node int) []int { return b.Sys.Nodes[node].Children }) {
		if b.Graph.HasLossyCallee(b.Sys.Nodes[below].Call) {
			return true
		}
	}
	return false
}
