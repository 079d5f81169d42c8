package nodes

import (
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A service can run other services and groups, as in `runs cell x 2`, and so can a standby. Their instances are then its
// instances too. This file finds them for the settings that apply to the instances of a service.

// A runList holds what one `runs` clause names, or the members of a standby or system.
type runList struct {
	entries   []ListEntry
	redundant bool // it can work without one of its entries
}

// runListsOf returns the lists of sym, in their declared order. It returns nil for a group that can have only
// components as members, and if the model has errors.
func (b *Builder) runListsOf(sym *symbols.Symbol) []runList {
	if b.HasErrors() { // resolving the names might repeat an error
		return nil
	}
	defer b.EnterNamespace(sym.Space)()
	switch d := sym.Decl.(type) {
	case *syntax.Service:
		var lists []runList
		for _, runs := range syntax.OfType[*syntax.Runs](d.Clauses) {
			lists = append(lists, b.runListOf(runs.Members))
		}
		return lists
	case *syntax.Standby:
		return []runList{b.runListOf(d.Members)}
	case *syntax.System:
		return []runList{b.runListOf(d.Value)}
	case *syntax.Let:
		return []runList{b.runListOf(d.Value)}
	}
	return nil
}

// runListOf returns the components, services and groups that x names.
func (b *Builder) runListOf(x syntax.Expr) runList {
	var list runList
	addComponents := func(parts []int) {
		for _, part := range parts {
			if b.Sys.Parts[part].Kind == model.Component {
				list.entries = append(list.entries, ListEntry{Part: part})
			}
		}
	}
	syntax.Structures(x, func(x syntax.Expr) {
		ref, _ := x.(*syntax.Ref)
		if m, ok := x.(*syntax.Members); ok {
			if b.CreatesReplicas[m] {
				addComponents(b.ReplicasOf(m))
				return
			}
			ref = m.Part
		}
		if ref == nil || b.IsUndeclared(ref.Path[0].Text) { // `else cache` needs no declaration
			return
		}
		switch r := b.Resolve(ref); {
		case r == nil:
		case r.NamesParts():
			addComponents(b.ListParts(r, ref))
		default:
			for _, sym := range r.All {
				list.entries = append(list.entries, ListEntry{Whole: sym})
			}
		}
	})
	switch x := inspect.Unparen(x).(type) {
	case *syntax.Series:
	case *syntax.Members:
		list.redundant = x.Word != "all" && len(list.entries) > 1
	default:
		list.redundant = len(list.entries) > 1
	}
	return list
}

// runBy returns sym with the services and groups that it runs, directly or not. It also returns all their instances,
// and the parts for the own failures of these services. Neither list has duplicates.
func (b *Builder) runBy(sym *symbols.Symbol) (found []*symbols.Symbol, parts []int) {
	found = []*symbols.Symbol{sym}
	seen := map[ListEntry]bool{{Whole: sym}: true}
	add := func(entry ListEntry) {
		switch {
		case seen[entry]:
		case entry.Whole != nil:
			found = append(found, entry.Whole)
		default:
			parts = append(parts, entry.Part)
		}
		seen[entry] = true
	}
	for i := 0; i < len(found); i++ { // the list grows
		for _, part := range found[i].Members {
			add(ListEntry{Part: part})
		}
		for _, list := range b.runListsOf(found[i]) {
			for _, entry := range list.entries {
				add(entry)
			}
		}
	}
	return found, parts
}
