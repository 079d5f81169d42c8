package parts

import (
	"slices"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// SingleNode returns the node that ref names. It returns model.None if ref cannot be resolved or names a whole array,
// and reports either error. If ref names a cache, it reports an error but still returns the node.
func (b *Builder) SingleNode(ref *syntax.Ref) int {
	r := b.Resolve(ref)
	switch {
	case r == nil:
		return model.None
	case r.IsMultiple:
		name := inspect.RefText(ref)
		b.Report("E023", ref.Span,
			"`%s` is an array of %d, and the model does not say how many of them must be up.", name, r.Count()).
			Related(b.DeclaredAt(r.Symbol)).
			Help("Write `all of %s`, `any of %s` or `%d of %s`.", name, name, Majority(r.Count()), name)
		return model.None
	case r.NamesParts(): // a single component or domain
		return b.Leaf(r.FirstPart(), ref)
	}
	b.CheckNotCache(r, ref)
	return r.Nodes[0]
}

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
			names = append(names, resolve.ExprName(x))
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

// Majority returns the least number that is more than half of n.
func Majority(n int) int { return n/2 + 1 }

// Leaf returns the leaf node of a part. The first call for a part creates the node, at the given source position.
func (b *Builder) Leaf(part int, at syntax.Node) int {
	for len(b.leafOfPart) < len(b.Sys.Parts) {
		b.leafOfPart = append(b.leafOfPart, model.None)
	}
	if b.leafOfPart[part] == model.None {
		n := model.NewNode(model.Leaf)
		n.Part = part
		b.leafOfPart[part] = b.AddNode(n, at)
	}
	return b.leafOfPart[part]
}

// LeavesOf returns the leaf node of each part. It creates the missing ones at the given source position.
func (b *Builder) LeavesOf(parts []int, at syntax.Node) []int {
	missing := 0
	for _, part := range parts {
		if part >= len(b.leafOfPart) || b.leafOfPart[part] == model.None {
			missing++
		}
	}
	b.Sys.Nodes = withRoom(b.Sys.Nodes, missing)
	nodes := make([]int, len(parts))
	for i, part := range parts {
		nodes[i] = b.Leaf(part, at)
	}
	return nodes
}

// withRoom returns list with capacity for n more elements. If it has to grow the list, it reserves another 1%, so that
// the next few appends do not copy a very large array again.
func withRoom[E any](list []E, n int) []E {
	if n <= cap(list)-len(list) {
		return list
	}
	return slices.Grow(list, n+n/100)
}
