package nodes

import (
	"maps"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/walk"
	"nines/dsl/syntax"
	"nines/model"
)

// buildCache returns the node for the servers m of the cache sym. Several components form a pool. A single component,
// group or service keeps its own rule.
func (b *Builder) buildCache(sym *symbols.Symbol, m *syntax.Members) model.Node {
	b.Graph.Caches[sym.Node] = true
	if b.namedAlone(m) == nil || inspect.HasCount(m) {
		return b.buildGroup(sym, model.Pool, m)
	}
	return model.NewNode(model.Series, b.parts.SingleNode(m.Part))
}

// noteResyncOfCaches adds a note for each failure with `resync` of the servers of a cache. A server that resyncs
// answers requests, so the cache keeps its hit rate. A quorum is the exception, because it waits for the resync.
func (b *Builder) noteResyncOfCaches() {
	noted := map[model.Pos]bool{}
	for sym := range b.AllSymbols() {
		if sym.Kind != symbols.CacheKind {
			continue
		}
		servers := walk.Reachable([]int{sym.Node}, func(node int) []int {
			if n := &b.Sys.Nodes[node]; n.Kind != model.Quorum {
				return n.Children
			}
			return nil
		})
		for _, node := range slices.Sorted(maps.Keys(servers)) {
			n := &b.Sys.Nodes[node]
			if n.Kind != model.Leaf {
				continue
			}
			for _, m := range b.Sys.Parts[n.Part].Modes {
				if m.Resync != nil && !noted[m.Pos] {
					noted[m.Pos] = true
					b.ReportAt("N361", m.Pos,
						"Cache `%s` has its full hit rate during `resync`, so that time adds no load behind it.",
						sym.Name.Text).
						Help("If the cache is empty for that long, add the time to `repair` instead, as in `repair 1m + 3h`.")
				}
			}
		}
	}
}

// A cachedNeed is a dependency with `via`, and the cache that it names.
type cachedNeed struct {
	need  *syntax.Need
	cache *symbols.Symbol
}

// buildCachedNeed returns a node for a dependency on node through the cache that need names after `via`. If that name
// is not a cache, it reports an error and returns node itself.
func (b *Builder) buildCachedNeed(node int, need *syntax.Need) int {
	via := need.Via
	cache := b.Find(via.Text, via.Span, symbols.CacheKind)
	if cache == nil { // Find has reported it
		return node
	}
	if cache.Kind != symbols.CacheKind {
		b.Report("E022", via.Span, "`%s` is a %s, but `via` takes a cache.", via.Text, cache.Kind).
			Related(b.DeclaredAt(cache)).
			Help("Declare a `cache` with its hit rate, and name that after `via`.")
		return node
	}
	cached := b.AddNode(model.NewNode(model.Cached, cache.Node, node), need)
	b.cachedNeeds[cached] = cachedNeed{need: need, cache: cache}
	b.Graph.Selecting[cached] = dependencyPath(need.X)
	return cached
}

// resolveCachedNeeds copies the hit rate of each cache to the dependencies that use it. It reports a cache that is
// used for a dependency other than the one named after its `before`.
func (b *Builder) resolveCachedNeeds() {
	for node, c := range b.cachedNeeds {
		n := &b.Sys.Nodes[node]
		n.Hit = c.cache.HitRate
		// Children[0] is the cache, and Children[1] is the dependency behind it.
		origin := n.Children[1]
		if c.need.Retry != nil && origin != model.None && b.Sys.Nodes[origin].Kind == model.Called {
			origin = b.Sys.Nodes[origin].Children[0]
		}
		if c.cache.Origin != model.None && origin != model.None && b.aliased(origin) != b.aliased(c.cache.Origin) {
			b.Report("E084", c.need.Via.Span,
				"Cache `%s` is declared `before %s`, so it cannot be used for `%s`.",
				c.need.Via.Text, inspect.RefText(c.cache.Decl.(*syntax.Cache).Before), inspect.ExprName(c.need.X)).
				Related(b.DeclaredAt(c.cache)).
				Help("Remove `via %s`, or declare another cache for this dependency.", c.need.Via.Text)
		}
	}
}

// aliased returns the node for which node is only another name, as after `let db = pg`, or else node itself.
func (b *Builder) aliased(node int) int {
	chain := slices.Collect(b.AliasChain(node))
	return chain[len(chain)-1]
}
