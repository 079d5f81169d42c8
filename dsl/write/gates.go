package write

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// structure returns that of a node itself.
func (w *writer) structure(node int) syntax.Expr {
	n := &w.system.Nodes[node]
	switch n.Kind {
	case model.Series, model.AtLeast:
		// That all of several must answer is the same as a series of them.
		k, all := n.K, n.Kind == model.Series || n.K == len(n.Children)
		if len(n.Children) == 0 || n.Kind == model.AtLeast && (k < 1 || k > len(n.Children)) {
			w.refuse(n.Pos,
				"cannot write %s: a gate that needs %d of %d inputs is always or never true, "+
					"which a model cannot express", n.Name, k, len(n.Children))
			return reference("unknown")
		}
		var items []syntax.Expr
		var array *syntax.Ref // that has all of them as its members
		for i := 0; i < len(n.Children); {
			parts := w.leaves(n.Children[i:])
			if len(parts) == 0 {
				items = append(items, w.expression(n.Children[i]))
				i++
				continue
			}
			refs, whole := w.parts(parts)
			for _, ref := range refs {
				items = append(items, ref)
			}
			if whole && len(parts) == len(n.Children) {
				array = refs[0]
			}
			i += len(parts)
		}
		switch {
		case array != nil && all:
			return &syntax.Members{Word: "all", Part: array}
		case array != nil && k == 1:
			return &syntax.Members{Word: "any", Part: array}
		case array != nil:
			return &syntax.Members{K: count(k), Part: array}
		case len(items) == 1:
			return items[0]
		case all:
			return &syntax.Series{Items: items}
		case k == 1:
			return &syntax.Parallel{Items: items}
		}
		return &syntax.Members{K: count(k), List: items}
	case model.Else:
		e := &syntax.Else{X: w.expression(n.Children[0]), Y: w.expression(n.Children[1])}
		if n.Covers.Q != 0 {
			e.Covers = probability(n.Covers)
		}
		return e
	case model.Not:
		return &syntax.Not{X: w.expression(n.Children[0])}
	case model.Connected:
		x := &syntax.Connected{Over: name(w.networks[n.Over.Network].name)}
		if !slices.Equal(n.Children, w.system.Networks[n.Over.Network].Nodes) {
			for _, leaf := range n.Children {
				x.Nodes = append(x.Nodes, w.part(w.system.Nodes[leaf].Part))
			}
		}
		return x
	case model.Mix:
		m, list := &syntax.Mix{}, make([]float64, len(n.Shares))
		for i := range n.Shares {
			list[i] = n.Shares[i].P
		}
		for i, p := range shares(list) {
			m.Branches = append(m.Branches, &syntax.Branch{Share: p, X: w.expression(n.Children[i])})
		}
		return m
	case model.Called, model.Tolerant, model.Service:
		w.refuse(n.Pos, "the options of the dependency on %s cannot be written yet", w.system.NameOf(node))
		return reference("unknown")
	case model.Cached:
		w.refuse(n.Pos, "a dependency through the cache %s cannot be written yet", w.system.Nodes[n.Children[0]].Name)
		return reference("unknown")
	}
	panic(fmt.Sprintf("write: node kind %d has no words", n.Kind))
}

// members of a group, and how many of them must answer where that is not what
// the language takes it to be.
func (w *writer) members(n *model.Node) *syntax.Members {
	m, size := &syntax.Members{}, len(n.Children)
	usual := map[model.NodeKind]int{model.Pool: 1, model.Quorum: size/2 + 1, model.Vote: size/2 + 1}
	if k, counted := usual[n.Kind]; counted && n.K != k {
		m.K = count(n.K)
	}
	if n.Kind == model.Standby && n.K > 1 {
		m.K = count(n.K)
	}
	if len(w.leaves(n.Children)) < size { // stacks
		for _, child := range n.Children {
			m.List = append(m.List, w.expression(child))
		}
		return m
	}
	refs, whole := w.parts(w.leaves(n.Children))
	if whole {
		m.Part = refs[0]
		return m
	}
	for _, ref := range refs {
		m.List = append(m.List, ref)
	}
	return m
}

// group returns the statement of a group of components.
func (w *writer) group(n *model.Node, called string) syntax.Statement {
	m := w.members(n)
	switch n.Kind {
	case model.Pool:
		return &syntax.Pool{Name: name(called), Members: m, Retry: optional(n.Retry)}
	case model.Quorum:
		q := &syntax.Quorum{Name: name(called), Members: m, Elect: w.time(n.Elect, n.Pos, n.Name)}
		if n.Over != nil {
			q.Over = name(w.networks[n.Over.Network].name)
		}
		return q
	case model.Vote:
		return &syntax.Vote{Name: name(called), Members: m}
	case model.BFT:
		return &syntax.BFT{Name: name(called), Members: m}
	}
	wait := n.Waiting
	s := &syntax.Standby{Name: name(called), Members: m, Else: w.time(wait.Else, n.Pos, n.Name)}
	if wait.Rate == 0 {
		s.Waiting = &syntax.Waiting{Mode: "cold"}
	} else if wait.Rate != 1 {
		s.Waiting = &syntax.Waiting{Mode: "warm", Rate: probability(model.ProbOf(wait.Rate))}
	}
	if wait.By != "" || wait.Detect != (dist.Fixed{}) {
		s.Detect = w.detection(wait.Detect, wait.By, n.Pos, n.Name)
		if stacks := len(w.leaves(n.Children)) < len(n.Children); stacks && wait.By == "" && dist.Memoryless(wait.Detect) { // a plain time would be fixed
			s.Detect = &syntax.Law{Name: name("exponential"), Args: []*syntax.Arg{{Label: name("mean"), Value: s.Detect}}}
		}
	}
	if wait.Fenced {
		s.Fenced = &syntax.Fenced{Word: "fenced"}
	}
	if wait.Switch != (dist.Fixed{}) {
		s.Switch = w.time(wait.Switch, n.Pos, n.Name)
	}
	if wait.Succeeds.Q > 0 && wait.Else == nil {
		s.Clauses = []*syntax.GroupClause{{Share: probability(wait.Succeeds.Not())}}
	} else if wait.Succeeds.Q > 0 {
		s.Succeeds = probability(wait.Succeeds)
	}
	for _, node := range wait.Needs {
		s.Needs = append(s.Needs, w.expression(node))
	}
	if wait.Returns {
		s.Returns = &syntax.Returns{Word: "returns"}
	}
	return s
}
