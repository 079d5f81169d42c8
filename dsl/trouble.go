package dsl

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// clausesOf are those that are said of a group as a whole.
func clausesOf(s syntax.Statement) (list []syntax.Clause) {
	_, trouble := syntax.Group(s)
	for _, t := range trouble {
		if t.Clause != nil {
			list = append(list, t.Clause)
		}
	}
	return list
}

// groupMembers are those of a group that `k of` may count, nil for anything else.
func groupMembers(decl syntax.Statement) *syntax.Members {
	if _, one := decl.(*syntax.Standby); one {
		return nil
	}
	members, _ := syntax.Group(decl)
	return members
}

// failTogether adds to a group what takes it down as a whole.
func (b *builder) failTogether(sym *symbol) {
	at := sym.decl.Extent()
	clauses := slices.DeleteFunc(clausesOf(sym.decl), func(c syntax.Clause) bool { _, fails := c.(*syntax.Fails); return !fails })
	if len(clauses) == 0 {
		return
	}
	part := b.behaviour(subject{sym.kind, sym.name.Text, sym.name.Span, at}, clauses)
	part.Name, part.Template, part.Kind, part.Owner, part.Place, part.Pos = sym.full, sym.full, model.ServiceItself, sym.whole, sym.space.home(), b.pos(sym.name.Span)
	if parts := b.addParts(part, 1, sym.name); parts.count > 0 {
		leaf := b.leaf(parts.first, sym.name)
		whole := &b.sys.Nodes[sym.whole]
		whole.Children = append(whole.Children, leaf)
	}
}

// missed reads how often a takeover fails, and until when: until a person has done it, or the member that failed is
// back.
func (b *builder) missed(s *syntax.Standby, n *model.Node) {
	w := n.Waiting
	for _, t := range s.Trouble {
		if t.Share == nil {
			continue
		}
		if w.Succeeds.Q > 0 {
			b.report("E055", t.Span, "a second time how often a takeover fails").help("keep one of them")
			return
		}
		w.Succeeds = b.probability(t.Share, "fails").Not()
		if w.Else = b.time(t.Repair, "repair", maybe0); t.Repair != nil || w.Succeeds.Q == 0 {
			continue
		}
		if w.Else = b.recovery(n); w.Else == nil && (n.K > 1 || w.By != "") {
			b.report("E057", t.Span, "a takeover that fails needs `repair`, the time until a person has done it").help("as in `fails 5%% repair 30m`")
		}
	}
}

// recovery is how long any of two members is down that has failed, nil if they are not alike in it: then what is left of
// that time does not follow from the law either.
func (b *builder) recovery(n *model.Node) dist.Law {
	var law dist.Law
	for _, child := range n.Children {
		if child == model.None || b.sys.Nodes[child].Kind != model.Leaf || len(n.Children) != 2 {
			return nil
		}
		for _, m := range b.sys.Parts[b.sys.Nodes[child].Part].Modes {
			_, constant := m.Repair.(dist.Exponential)
			if !constant || law != nil && law != m.Repair {
				return nil
			}
			law = m.Repair
		}
	}
	return law
}
