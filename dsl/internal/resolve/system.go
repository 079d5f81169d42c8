package resolve

import (
	"iter"
	"slices"

	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A TargetKey identifies the targets of one kind, such as services, that are declared in one namespace.
type TargetKey struct {
	In   *symbols.Namespace
	Kind symbols.Kind
}

// AddTarget makes a node of sym a target with the given name and title.
func (r *Resolver) AddTarget(sym *symbols.Symbol, node int, name, title string) {
	r.TargetOfNode[node] = len(r.Sys.Targets)
	key := TargetKey{In: sym.Space, Kind: sym.Kind}
	r.TargetsByKind[key] = append(r.TargetsByKind[key], len(r.Sys.Targets))
	kind := sym.Kind
	if kind == symbols.BFTKind { // Programs expect only the kinds that model.Target lists.
		kind = symbols.QuorumKind
	}
	r.Sys.Targets = append(r.Sys.Targets, model.Target{
		Name:  name,
		Title: title,
		Kind:  string(kind),
		Node:  node,
		Pos:   r.Pos(sym.Name.Span),

		NoDeploys: syntax.Has[*syntax.NoDeploys](sym.Clauses()),
	})
}

// TargetNamed returns the index of the target with the given name, or -1.
func (r *Resolver) TargetNamed(name string) int {
	return slices.IndexFunc(r.Sys.Targets, func(t model.Target) bool { return t.Name == name })
}

// AddNode adds n to the system and returns its index. The argument at gives its source position. It may reallocate
// r.Sys.Nodes.
func (r *Resolver) AddNode(n model.Node, at syntax.Node) int {
	n.Pos = r.Pos(at.Extent())
	r.Sys.Nodes = append(r.Sys.Nodes, n)
	for len(r.NodeNamespaces) < len(r.Sys.Nodes) { // the graph passes add nodes too
		r.NodeNamespaces = append(r.NodeNamespaces, r.Here)
	}
	return len(r.Sys.Nodes) - 1
}

// AliasChain yields node and, if it is an alias (a series with one child), the node that it names, and so on.
func (r *Resolver) AliasChain(node int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for range r.Sys.Nodes { // at most one step per node, so that a cycle of aliases ends
			n := &r.Sys.Nodes[node]
			if !yield(node) {
				return
			}
			isAlias := n.Kind == model.Series && len(n.Children) == 1 && n.Children[0] != model.None
			if !isAlias {
				return
			}
			node = n.Children[0]
		}
	}
}
