package meaning

import "nines/dsl/syntax"

// expression builds an expression. owner is the name of the statement that has it.
func (s *scope) expression(x syntax.Expr, owner string) node {
	switch x := x.(type) {
	case *syntax.ParenExpr:
		return s.expression(x.X, owner)
	case *syntax.Ref:
		return references(x, []*thing{s.single(x)})[0]
	case *syntax.Series:
		members := references(x, s.list(x.Items, owner))
		return &threshold{members: members, needed: len(members)}
	case *syntax.Parallel:
		return &threshold{members: references(x, s.list(x.Items, owner)), needed: 1}
	case *syntax.Members:
		members := references(x, s.members(x, owner))
		if x.Form == syntax.Every {
			return &threshold{members: members, needed: len(members)}
		}
		return &threshold{members: members, needed: needed(x, len(members))}
	case *syntax.Else:
		allowOnly(x, "X", "Y", "Covers", "Chained", "Word")
		if rest, ok := x.Y.(*syntax.Else); x.Covers != nil && (x.Chained || ok && rest.Chained) {
			panic(refusalOf(x, "`covers` in a chain of fallbacks"))
		}
		return &fallback{first: s.expression(x.X, owner), second: s.expression(x.Y, owner), covers: share(x.Covers)}
	case *syntax.Mix:
		mix := &split{}
		for _, branch := range x.Branches {
			if branch.Share == nil {
				panic(refusalOf(x, "a mix without shares"))
			}
			mix.branches = append(mix.branches, s.expression(branch.X, owner))
			mix.shares = append(mix.shares, share(branch.Share))
		}
		return mix
	}
	panic(refusalOf(x, "this expression"))
}

// members returns the members of a group or of `K of`: new replicas, an array or a list.
func (s *scope) members(m *syntax.Members, owner string) []*thing {
	allowOnly(m, "Word", "K", "Part", "Size", "Place", "List", "Form")
	if m.Size != nil {
		return s.replicas(m, owner)
	}
	allowOnly(m, "Word", "K", "Part", "List", "Form")
	if m.Part == nil {
		return s.list(m.List, owner)
	}
	members := s.resolve(m.Part)
	if len(members) == 1 && (m.K != nil || m.Word != "") {
		panic(refusalOf(m, "`K of` a group"))
	}
	return members
}

// list returns the items of a list, in which an array means each of its elements.
func (s *scope) list(items []syntax.Expr, owner string) []*thing {
	var things []*thing
	for _, item := range items {
		if ref, ok := item.(*syntax.Ref); ok {
			things = append(things, s.resolve(ref)...)
			continue
		}
		series, isSeries := item.(*syntax.Series)
		replicas, isMembers := item.(*syntax.Members)
		if isSeries && series.Infix || isMembers && replicas.Form == syntax.Every {
			panic(refusalOf(item, "several members as one item of a list"))
		}
		things = append(things, &thing{node: s.expression(item, owner)})
	}
	return things
}

func references(where syntax.Node, things []*thing) []node {
	var nodes []node
	for _, t := range things {
		t.use(where, false)
		nodes = append(nodes, &reference{to: t.node})
	}
	return nodes
}

// needed returns how many of a number of members must work.
func needed(m *syntax.Members, members int) int {
	switch m.Word {
	case "all":
		return members
	case "", "any":
		return count(m.K, 1)
	}
	panic(refusalOf(m, "this threshold"))
}
