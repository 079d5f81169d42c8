package parts

import (
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// CheckNotCache reports an error if ref, which resolved to r, names a cache. A cache serves only some requests, so it
// can be used only after `via`.
func (b *Builder) CheckNotCache(r *resolve.Referent, ref *syntax.Ref) {
	cache, ok := r.Symbol.Decl.(*syntax.Cache)
	if !ok {
		return
	}
	name := inspect.RefText(ref)
	// For the help, use the origin that the cache names after `before`, unless that is another cache.
	origin := "ORIGIN"
	if before := cache.Before; before != nil {
		if sym := r.Symbol.Space.Lookup(before.Path[0].Text); sym == nil || sym.Kind != symbols.CacheKind {
			origin = inspect.RefText(before)
		}
	}
	b.Report("E084", ref.Span, "Cache `%s` serves only some requests, so it cannot be a dependency by itself.", name).
		Related(b.DeclaredAt(r.Symbol)).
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
			names = append(names, inspect.ExprName(x))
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
