package dsl

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// A service can run other services and groups, as in `runs cell x 2`, and so can a standby. Their instances are then its
// instances too. This file finds them for the settings that apply to the instances of a service.

// A runList holds what one `runs` clause names, or the members of a standby or system.
type runList struct {
	entries   []listEntry
	redundant bool // it can work without one of its entries
}

// runListsOf returns the lists of sym, in their declared order. It returns nil for a group that can have only
// components as members, and if the model has errors.
func (b *builder) runListsOf(sym *symbol) []runList {
	if b.HasErrors() { // resolving the names might repeat an error
		return nil
	}
	defer b.enterNamespace(sym.space)()
	switch d := sym.decl.(type) {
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
func (b *builder) runListOf(x syntax.Expr) runList {
	var list runList
	addComponents := func(parts []int) {
		for _, part := range parts {
			if b.sys.Parts[part].Kind == model.Component {
				list.entries = append(list.entries, listEntry{part: part})
			}
		}
	}
	syntax.Structures(x, func(x syntax.Expr) {
		ref, _ := x.(*syntax.Ref)
		if m, ok := x.(*syntax.Members); ok {
			if b.createsReplicas[m] {
				addComponents(b.replicasOf(m))
				return
			}
			ref = m.Part
		}
		if ref == nil || b.isUndeclared(ref.Path[0].Text) { // `else cache` needs no declaration
			return
		}
		switch r := b.resolve(ref); {
		case r == nil:
		case r.namesParts():
			addComponents(b.listParts(r, ref))
		default:
			for _, sym := range r.all {
				list.entries = append(list.entries, listEntry{whole: sym})
			}
		}
	})
	switch x := unparen(x).(type) {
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
func (b *builder) runBy(sym *symbol) (symbols []*symbol, parts []int) {
	symbols = []*symbol{sym}
	seen := map[listEntry]bool{{whole: sym}: true}
	add := func(entry listEntry) {
		switch {
		case seen[entry]:
		case entry.whole != nil:
			symbols = append(symbols, entry.whole)
		default:
			parts = append(parts, entry.part)
		}
		seen[entry] = true
	}
	for i := 0; i < len(symbols); i++ { // the list grows
		for _, part := range symbols[i].members {
			add(listEntry{part: part})
		}
		for _, list := range b.runListsOf(symbols[i]) {
			for _, entry := range list.entries {
				add(entry)
			}
		}
	}
	return symbols, parts
}

// turnsOf returns what a maintenance of the service or group sym takes out, in order. Each entry is a component, a whole
// service, or sym itself.
//
//   - In the mode takeWhole, or if sym has no instances, the only entry is sym.
//   - A service that is one of several redundant members is taken out whole.
//   - Any other service or group that sym runs is replaced by its own turns.
//   - In the mode takeRolling, the replicas and copies that sym creates for its dependencies follow.
func (b *builder) turnsOf(sym *symbol, how takeoutMode) []listEntry {
	var turns []listEntry
	if how != takeWhole {
		turns = b.appendTurns(nil, sym, how, map[listEntry]bool{{whole: sym}: true})
	}
	if turns == nil {
		return []listEntry{{whole: sym}}
	}
	return turns
}

// appendTurns appends the turns for the instances of sym. It skips the entries in seen, and adds those that it visits.
func (b *builder) appendTurns(turns []listEntry, sym *symbol, how takeoutMode, seen map[listEntry]bool) []listEntry {
	parts := slices.Clone(sym.members)
	var copies runList
	if how == takeRolling {
		for _, made := range sym.replicaSets {
			parts = made.appendTo(parts)
		}
		copies.redundant = true
		for _, made := range copiesMadeBy(sym) {
			copies.entries = append(copies.entries, listEntry{whole: made})
		}
	}
	var components runList
	for _, part := range parts {
		if b.sys.Parts[part].Kind != model.ServiceItself {
			components.entries = append(components.entries, listEntry{part: part})
		}
	}
	for _, list := range append(b.runListsOf(sym), components, copies) {
		for _, entry := range list.entries {
			if seen[entry] {
				continue
			}
			seen[entry] = true
			if entry.whole == nil {
				turns = append(turns, entry)
				continue
			}
			isService := entry.whole.kind == serviceKind
			before := len(turns)
			if !isService || !list.redundant {
				turns = b.appendTurns(turns, entry.whole, how, seen)
			}
			if isService && len(turns) == before {
				turns = append(turns, entry)
			}
		}
	}
	return turns
}
