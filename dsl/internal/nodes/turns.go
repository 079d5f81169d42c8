package nodes

import (
	"slices"
	"strings"

	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A TakeoutMode says which parts of a service or group a maintenance takes out.
type TakeoutMode int

const (
	TakeInstances TakeoutMode = iota // its instances, or the whole service if it has none
	TakeWhole                        // the whole service or group at once
	TakeRolling                      // its instances, and everything else that it replicates with `x n`
)

// TurnsOf returns what a maintenance of the service or group sym takes out, in order. Each entry is a component, a whole
// service, or sym itself.
//
//   - In the mode TakeWhole, or if sym has no instances, the only entry is sym.
//   - A service that is one of several redundant members is taken out whole.
//   - Any other service or group that sym runs is replaced by its own turns.
//   - In the mode TakeRolling, the replicas and copies that sym creates for its dependencies follow.
func (b *Builder) TurnsOf(sym *symbols.Symbol, how TakeoutMode) []ListEntry {
	var turns []ListEntry
	if how != TakeWhole {
		turns = b.appendTurns(nil, sym, how, map[ListEntry]bool{{Whole: sym}: true})
	}
	if turns == nil {
		return []ListEntry{{Whole: sym}}
	}
	return turns
}

// appendTurns appends the turns for the instances of sym. It skips the entries in seen, and adds those that it visits.
func (b *Builder) appendTurns(
	turns []ListEntry, sym *symbols.Symbol, how TakeoutMode, seen map[ListEntry]bool,
) []ListEntry {
	parts := slices.Clone(sym.Members)
	var copies runList
	if how == TakeRolling {
		for _, made := range sym.ReplicaSets {
			parts = made.AppendTo(parts)
		}
		copies.redundant = true
		for _, made := range copiesMadeBy(sym) {
			copies.entries = append(copies.entries, ListEntry{Whole: made})
		}
	}
	var components runList
	for _, part := range parts {
		if b.Sys.Parts[part].Kind != model.ServiceItself {
			components.entries = append(components.entries, ListEntry{Part: part})
		}
	}
	for _, list := range append(b.runListsOf(sym), components, copies) {
		for _, entry := range list.entries {
			if seen[entry] {
				continue
			}
			seen[entry] = true
			if entry.Whole == nil {
				turns = append(turns, entry)
				continue
			}
			isService := entry.Whole.Kind == symbols.ServiceKind
			before := len(turns)
			if !isService || !list.redundant {
				turns = b.appendTurns(turns, entry.Whole, how, seen)
			}
			if isService && len(turns) == before {
				turns = append(turns, entry)
			}
		}
	}
	return turns
}

// copiesMadeBy returns the copies of services and groups that the declaration of sym creates. For example, if the
// service shop has `web x 2`, the result is "shop.web[1]" and "shop.web[2]".
func copiesMadeBy(sym *symbols.Symbol) []*symbols.Symbol {
	var copies []*symbols.Symbol
	// The copies are in generated domains with names such as "shop.web", which are declared next to sym.
	siblings := sym.Space.Symbols
	for _, domain := range siblings {
		if !strings.HasPrefix(domain.Name.Text, sym.Name.Text+".") {
			continue
		}
		// The domain has one namespace for each copy. In it, only the copy itself has a name that ends with an index.
		for _, namespace := range domain.Contents {
			for _, s := range namespace.Symbols {
				isServiceOrGroup := s.Node != model.None
				if isServiceOrGroup && strings.HasSuffix(s.FullName, "]") {
					copies = append(copies, s)
				}
			}
		}
	}
	return copies
}

// WholePart returns the part whose failure takes down the whole service or group sym. If sym has no failures of its
// own, it adds such a part, which never fails by itself. It returns 0 if that would make the model too large.
func (b *Builder) WholePart(sym *symbols.Symbol, at syntax.Node) int {
	node := sym.ServingNode() // the node of sym that its callers depend on
	for _, child := range b.Sys.Nodes[node].Children {
		if child == model.None || b.Sys.Nodes[child].Kind != model.Leaf {
			continue
		}
		part := b.Sys.Nodes[child].Part
		if p := &b.Sys.Parts[part]; p.Kind == model.ServiceItself && p.Owner == node {
			return part
		}
	}
	part := model.NewPart(sym.FullName)
	part.Template = part.Name
	part.Kind = model.ServiceItself
	part.Owner = node
	part.Place = sym.Space.HomeDomain()
	part.Pos = b.Pos(sym.Name.Span)
	added := b.parts.AddParts(&part, 1, at)
	if added.Count == 0 {
		return 0
	}
	if sym.Kind == symbols.ServiceKind {
		sym.Members = append(sym.Members, added.First)
	}
	leaf := b.parts.Leaf(added.First, at)
	n := &b.Sys.Nodes[node]
	n.Children = append(n.Children, leaf)
	return added.First
}
