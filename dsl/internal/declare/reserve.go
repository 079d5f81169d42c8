package declare

import (
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// noTitle is the title of a target without a declaration of its own.
const noTitle = ""

// reserveNodes adds placeholder nodes for a group, service, system or `let`, so that forward references work. It also
// registers systems, services and stores as targets. It does nothing for other symbols.
func (dc *Declarer) reserveNodes(sym *symbols.Symbol) {
	switch sym.Kind {
	case symbols.ParamKind, symbols.ComponentKind, symbols.DomainKind, symbols.NetworkKind, symbols.DetectorKind,
		symbols.CrewKind, symbols.UseKind, symbols.MaintenanceKind:
		return
	}
	sym.Node = dc.AddNode(model.NewNode(model.Missing), sym.Name) // Missing marks a placeholder
	_, backup := inspect.ProtectionOptions(sym.Decl)
	// A standby can be down as a whole during a restore, and any group through clauses such as `fails`.
	if inspect.GroupClauses(sym.Decl) != nil || backup != nil && sym.Kind == symbols.StandbyKind {
		sym.OuterNode = dc.AddNode(model.NewNode(model.Service, sym.Node), sym.Name)
		dc.Sys.Nodes[sym.OuterNode].Name = sym.FullName
		dc.Sys.Nodes[sym.OuterNode].Title = sym.Title()
	}
	switch s := sym.Decl.(type) {
	case *syntax.System:
		dc.AddTarget(sym, sym.Node, sym.FullName, s.Title.Value())
	case *syntax.Service:
		if !inspect.IsTemplateService(s) {
			dc.AddTarget(sym, sym.Node, sym.FullName, s.Title.Value())
		}
	case *syntax.Store:
		sym.Operations = map[string]int{
			"read":  dc.AddNode(model.NewNode(model.Missing), sym.Name),
			"write": dc.AddNode(model.NewNode(model.Missing), sym.Name),
		}
		dc.AddTarget(sym, sym.Node, sym.FullName, s.Title.Value())
		dc.AddTarget(sym, sym.Operations["read"], sym.FullName+".read", noTitle)
		dc.AddTarget(sym, sym.Operations["write"], sym.FullName+".write", noTitle)
	}
}
