package write

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// inlineExpr returns the expression that defines w.system.Nodes[node], even if the node has a name. If this kind of
// node cannot be written as an expression, it records an error and returns a placeholder.
func (w *writer) inlineExpr(node int) syntax.Expr {
	n := &w.system.Nodes[node]
	switch n.Kind {
	case model.Series, model.AtLeast:
		return w.gateExpr(n)
	case model.Else:
		primary, fallback := n.Children[0], n.Children[1]
		e := &syntax.Else{X: w.childExpr(primary), Y: w.childExpr(fallback)}
		if coversAll := n.Covers.Q == 0; !coversAll {
			e.Covers = probability(n.Covers)
		}
		return e
	case model.Not:
		return &syntax.Not{X: w.childExpr(n.Children[0])}
	case model.Connected:
		x := &syntax.Connected{Over: nameNode(w.networkLabels[n.Over.Network].name)}
		// Without a list of nodes, `connected` means all nodes of the network.
		if !slices.Equal(n.Children, w.system.Networks[n.Over.Network].Nodes) {
			for _, leaf := range n.Children {
				x.Nodes = append(x.Nodes, w.partRef(w.system.Nodes[leaf].Part))
			}
		}
		return x
	case model.Mix:
		m := &syntax.Mix{}
		weights := make([]float64, len(n.Shares))
		for i := range n.Shares {
			weights[i] = n.Shares[i].P
		}
		for i, p := range sharesSummingToOne(weights) {
			m.Branches = append(m.Branches, &syntax.Branch{Share: p, X: w.childExpr(n.Children[i])})
		}
		return m
	case model.Called, model.Tolerant, model.Service: // such as `calls` or `tolerates`
		w.reportUnwritable(n.Pos, "the options of the dependency on %s cannot be written yet", w.system.NameOf(node))
		return reference("unknown")
	case model.Cached:
		cache := &w.system.Nodes[n.Children[0]]
		w.reportUnwritable(n.Pos, "a dependency through the cache %s cannot be written yet", cache.Name)
		return reference("unknown")
	}
	panic(fmt.Sprintf("write: node kind %d has no words", n.Kind))
}

// gateExpr returns the simplest expression for a series or k-of-n node. If the children are a whole array, that is
// `all of`, `any of` or `k of` the array. Otherwise it is a list of the children. gateExpr records an error if the node
// has no children or its k is out of range.
func (w *writer) gateExpr(n *model.Node) syntax.Expr {
	k := n.K
	needsAll := n.Kind == model.Series || k == len(n.Children)
	kOutOfRange := n.Kind == model.AtLeast && (k < 1 || k > len(n.Children))
	if len(n.Children) == 0 || kOutOfRange {
		w.reportUnwritable(n.Pos,
			"cannot write %s: a gate that needs %d of %d inputs is always or never true, "+
				"which a model cannot express", n.Name, k, len(n.Children))
		return reference("unknown")
	}
	if array := w.wholeArrayRef(n.Children); array != nil {
		switch {
		case needsAll:
			return &syntax.Members{Word: "all", Part: array}
		case k == 1:
			return &syntax.Members{Word: "any", Part: array}
		}
		return &syntax.Members{K: countNode(k), Part: array}
	}
	items := w.gateItems(n.Children)
	switch {
	case len(items) == 1:
		return items[0]
	case needsAll:
		return &syntax.Series{Items: items}
	case k == 1:
		return &syntax.Parallel{Items: items}
	}
	return &syntax.Members{K: countNode(k), List: items}
}

// gateItems returns the expressions for the children of a gate. Where consecutive children are all the members of an
// array, one reference names the array.
func (w *writer) gateItems(children []int) []syntax.Expr {
	var items []syntax.Expr
	for len(children) > 0 {
		parts := w.leadingParts(children)
		if len(parts) == 0 {
			items = append(items, w.childExpr(children[0]))
			children = children[1:]
			continue
		}
		for _, ref := range w.partRefs(parts) {
			items = append(items, ref)
		}
		children = children[len(parts):]
	}
	return items
}

// wholeArrayRef returns a reference to an array if nodes are exactly the members of that array, in order. Otherwise it
// returns nil.
func (w *writer) wholeArrayRef(nodes []int) *syntax.Ref {
	parts := w.leadingParts(nodes)
	if len(parts) == 0 || len(parts) < len(nodes) {
		return nil
	}
	if a := w.leadingArray(parts); a != nil && a.count == len(parts) {
		return reference(a.name)
	}
	return nil
}

// groupMembers returns the member list of n, which is a pool, quorum, vote, bft group or standby. If the members are a
// whole array, the list is just the name of the array.
//
// The list starts with `k of` only if k differs from the default, which is 1 for a pool or standby and a majority for a
// quorum or vote. A bft group never gets `k of`.
func (w *writer) groupMembers(n *model.Node) *syntax.Members {
	m := &syntax.Members{}
	majority := len(n.Children)/2 + 1
	defaultK := map[model.NodeKind]int{model.Pool: 1, model.Quorum: majority, model.Vote: majority}
	if k, hasDefault := defaultK[n.Kind]; hasDefault && n.K != k {
		m.K = countNode(n.K)
	}
	if n.Kind == model.Standby && n.K > 1 { // K is the number of active members, 1 by default
		m.K = countNode(n.K)
	}
	if w.hasCompositeMember(n) {
		for _, child := range n.Children {
			m.List = append(m.List, w.childExpr(child))
		}
		return m
	}
	if array := w.wholeArrayRef(n.Children); array != nil {
		m.Part = array
		return m
	}
	for _, ref := range w.partRefs(w.leadingParts(n.Children)) {
		m.List = append(m.List, ref)
	}
	return m
}

// hasCompositeMember reports whether the group n has a member that is not a component, such as a service.
func (w *writer) hasCompositeMember(n *model.Node) bool {
	return len(w.leadingParts(n.Children)) < len(n.Children)
}

// groupStatement returns the declaration of the group n under the name groupName.
func (w *writer) groupStatement(n *model.Node, groupName string) syntax.Statement {
	m := w.groupMembers(n)
	switch n.Kind {
	case model.Pool:
		return w.poolStatement(n, groupName, m)
	case model.Quorum:
		q := &syntax.Quorum{Name: nameNode(groupName), Members: m, Elect: w.timeExpr(n.Elect, n.Pos, n.Name)}
		if n.Over != nil {
			q.Over = nameNode(w.networkLabels[n.Over.Network].name)
		}
		return q
	case model.Vote:
		return &syntax.Vote{Name: nameNode(groupName), Members: m}
	case model.BFT:
		return &syntax.BFT{Name: nameNode(groupName), Members: m}
	}
	return w.standbyStatement(n, groupName, m)
}

// standbyStatement returns the declaration of the standby n with the members m, under the name groupName. It leaves
// out settings that have their default values.
func (w *writer) standbyStatement(n *model.Node, groupName string, m *syntax.Members) syntax.Statement {
	failover := n.Waiting
	s := &syntax.Standby{Name: nameNode(groupName), Members: m, Else: w.timeExpr(failover.Else, n.Pos, n.Name)}
	// Rate is the failure rate of an idle member relative to an active one. The default is 1, a hot standby.
	if failover.Rate == 0 {
		s.Waiting = &syntax.Waiting{Mode: "cold"}
	} else if failover.Rate != 1 {
		s.Waiting = &syntax.Waiting{Mode: "warm", Rate: probability(model.ProbOf(failover.Rate))}
	}
	s.Check = healthCheck(n.Health)
	if s.Check == nil { // a health check replaces `detect`
		s.Detect = w.standbyDetect(n)
	}
	if failover.Fenced {
		s.Fenced = &syntax.Fenced{Word: "fenced"}
	}
	if failover.Switch != noDelay {
		s.Switch = w.timeExpr(failover.Switch, n.Pos, n.Name)
	}
	if canFail := failover.Succeeds.Q > 0; canFail {
		if failover.Else == nil { // write "fails 2%"
			s.Clauses = []*syntax.GroupClause{{Share: probability(failover.Succeeds.Not())}}
		} else { // a manual failover follows, so write "succeeds 98% else 30m"
			s.Succeeds = probability(failover.Succeeds)
		}
	}
	for _, node := range failover.Needs {
		s.Needs = append(s.Needs, w.childExpr(node))
	}
	if failover.Returns {
		s.Returns = &syntax.Returns{Word: "returns"}
	}
	return s
}

// noDelay is a fixed time of 0s, the default for the `detect` and `switch` settings of a standby.
var noDelay = dist.Fixed{}

// standbyDetect returns the `detect` setting of the standby n, which has no health check. It returns nil if the setting
// can be left out.
func (w *writer) standbyDetect(n *model.Node) syntax.Time {
	detector, delay := n.Waiting.By, n.Waiting.Detect
	// A standby notices hangs only if it has a `detect` setting. In that case, even `detect 0s` must be written.
	noticesHangs := n.Health != nil
	if detector == "" && delay == noDelay && !noticesHangs {
		return nil
	}
	detect := w.detectionExpr(delay, detector, n.Pos, n.Name)
	// In a standby of services, a plain time would be read as fixed, so spell out an exponential distribution.
	if w.hasCompositeMember(n) && detector == "" && dist.Memoryless(delay) {
		mean := &syntax.Arg{Label: nameNode("mean"), Value: detect}
		return &syntax.Law{Name: nameNode("exponential"), Args: []*syntax.Arg{mean}}
	}
	return detect
}
