package resolve

import (
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A TargetKey identifies the targets of one kind, such as services, that are declared in one namespace.
type TargetKey struct {
	In   *symbols.Namespace
	Kind symbols.Kind
}

// ReserveNodes adds placeholder nodes for a group, service, system or `let`, so that forward references work. It also
// registers systems, services and stores as targets. It does nothing for other symbols.
func (b *Resolver) ReserveNodes(sym *symbols.Symbol) {
	switch sym.Kind {
	case symbols.ParamKind, symbols.ComponentKind, symbols.DomainKind, symbols.NetworkKind, symbols.DetectorKind, symbols.CrewKind, symbols.UseKind, symbols.MaintenanceKind:
		return
	}
	sym.Node = b.AddNode(model.NewNode(model.Missing), sym.Name) // Missing marks a placeholder
	_, backup := ProtectionOptions(sym.Decl)
	// A standby can be down as a whole during a restore, and any group through clauses such as `fails`.
	if inspect.GroupClauses(sym.Decl) != nil || backup != nil && sym.Kind == symbols.StandbyKind {
		sym.OuterNode = b.AddNode(model.NewNode(model.Service, sym.Node), sym.Name)
		b.Sys.Nodes[sym.OuterNode].Name = sym.FullName
		b.Sys.Nodes[sym.OuterNode].Title = sym.Title()
	}
	switch s := sym.Decl.(type) {
	case *syntax.System:
		b.AddTarget(sym, sym.Node, sym.FullName, s.Title.Value())
	case *syntax.Service:
		if !inspect.IsTemplateService(s) {
			b.AddTarget(sym, sym.Node, sym.FullName, s.Title.Value())
		}
	case *syntax.Store:
		sym.Operations = map[string]int{
			"read":  b.AddNode(model.NewNode(model.Missing), sym.Name),
			"write": b.AddNode(model.NewNode(model.Missing), sym.Name),
		}
		b.AddTarget(sym, sym.Node, sym.FullName, s.Title.Value())
		b.AddTarget(sym, sym.Operations["read"], sym.FullName+".read", symbols.NoTitle)
		b.AddTarget(sym, sym.Operations["write"], sym.FullName+".write", symbols.NoTitle)
	}
}

// AddTarget makes a node of sym a target with the given name and title.
func (b *Resolver) AddTarget(sym *symbols.Symbol, node int, name, title string) {
	b.TargetOfNode[node] = len(b.Sys.Targets)
	key := TargetKey{In: sym.Space, Kind: sym.Kind}
	b.TargetsByKind[key] = append(b.TargetsByKind[key], len(b.Sys.Targets))
	b.Sys.Targets = append(b.Sys.Targets, model.Target{
		Name:  name,
		Title: title,
		Kind:  string(sym.Kind),
		Node:  node,
		Pos:   b.Pos(sym.Name.Span),

		NoDeploys: syntax.Has[*syntax.NoDeploys](sym.Clauses()),
	})
}

// AddNode adds n to the system and returns its index. The argument at gives its source position. It may reallocate
// l.sys.Nodes.
func (b *Resolver) AddNode(n model.Node, at syntax.Node) int {
	n.Pos = b.Pos(at.Extent())
	b.Sys.Nodes = append(b.Sys.Nodes, n)
	for len(b.NodeNamespaces) < len(b.Sys.Nodes) { // the graph passes add nodes too
		b.NodeNamespaces = append(b.NodeNamespaces, b.Here)
	}
	return len(b.Sys.Nodes) - 1
}
