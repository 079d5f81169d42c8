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
						"Cache `%s` has its full hit rate during `resync`, so that time adds no load behind it.", sym.Name.Text).
						Help("If the cache is empty for that long, add the time to `repair` instead, as in `repair 1m + 3h`.")
				}
			}
		}
	}
}
