package parts

import (
	"nines/dsl/internal/inspect"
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
