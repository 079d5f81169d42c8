package write

import (
	"nines/dsl/syntax"
	"nines/model"
)

// targetStatements returns the declarations of the stores, services and systems, in the order of w.system.Targets. If
// another statement already declares the node of a system, the system becomes an alias, as in `system s = shop`.
//
// It records an error for each target that cannot be written, such as a standby or a service with service hours.
func (w *writer) targetStatements() []syntax.Statement {
	var list []syntax.Statement
	for i, t := range w.system.Targets {
		if t.Over > 0 { // a copy of another target, made for a requirement with `counting outages over`
			continue
		}
		n := &w.system.Nodes[t.Node]
		l := w.nodeLabels[t.Node] // the node's name and title in the file
		// Several targets can share a node, but at most one of their statements defines it.
		definer, hasDefiner := w.definingTarget[t.Node]
		definesNode := hasDefiner && definer == i
		definesService := definesNode && n.Kind == model.Service
		store := w.system.StoreOf(t) // nil unless t is a store
		// A `system` statement can refer to a service, but cannot define one.
		fitsSystemStatement := t.Kind == model.SystemTarget && !definesService
		switch {
		case t.Hours != nil || t.Traffic != nil:
			w.reportUnwritable(t.Pos, "the service hours of %s cannot be written yet", t.Name)
		case w.isOperation[t.Node] && t.Kind == model.StoreTarget:
			continue // the statement of the store creates its read and write targets
		case store != nil && definesNode:
			list = append(list, w.storeStatement(store, n, l.name))
		case t.Kind == model.ServiceTarget && definesService:
			list = append(list, w.serviceStatement(t.Node))
		case !fitsSystemStatement:
			w.reportUnwritable(t.Pos, "%s %s cannot be written yet", t.Kind, t.Name)
		case definesNode:
			list = append(list, &syntax.System{
				Name:  nameNode(l.name),
				Title: quoted(l.title),
				Value: w.inlineExpr(t.Node),
				UpAt:  upAt(t.UpAt),
			})
		default: // another statement defines the node
			list = append(list, w.aliasStatement(&t))
		}
	}
	return list
}

// aliasStatement returns a `system` statement for the target t that only refers to its node. It takes a new name for
// the statement from w.names.
func (w *writer) aliasStatement(t *model.Target) syntax.Statement {
	alias := label{original: t.Name, title: t.Title}
	w.names.assign([]*label{&alias})
	return &syntax.System{
		Name:  nameNode(alias.name),
		Title: quoted(alias.title),
		Value: w.childExpr(t.Node),
		UpAt:  upAt(t.UpAt),
	}
}

// storeStatement returns the declaration of the store st, whose node is n, under the name declaredName. st.K is the
// number of members that must hold the data for it to survive. If that is more than 1, the store is written with
// `fragments`.
func (w *writer) storeStatement(st *model.Store, n *model.Node, declaredName string) syntax.Statement {
	read, write := &w.system.Nodes[n.Children[0]], &w.system.Nodes[n.Children[1]]
	s := &syntax.Store{
		Name:      nameNode(declaredName),
		Fragments: st.K > 1, // if one fragment is enough, the store is simply replicated
		Members:   w.groupMembers(&model.Node{Kind: model.AtLeast, Children: read.Children}),
	}
	if s.Fragments {
		s.Members.K = countNode(st.K)
	}
	// With fragments, `read` and `write` default to st.K and can then be left out.
	if !s.Fragments || read.K != st.K {
		s.Read = countNode(read.K)
	}
	if !s.Fragments || write.K != st.K {
		s.Write = countNode(write.K)
	}
	return s
}

// serviceStatement returns the declaration of a service node, with its instances, failures, deploys, dependencies,
// latency and `up at`.
func (w *writer) serviceStatement(node int) syntax.Statement {
	n := &w.system.Nodes[node]
	s := &syntax.Service{Name: nameNode(w.nodeLabels[node].name), Title: quoted(w.nodeLabels[node].title)}
	add := func(c ...syntax.Clause) { s.Clauses = append(s.Clauses, c...) }
	pool := w.instancePool(n)
	if pool != model.None {
		p := &w.system.Nodes[pool]
		runs := &syntax.Runs{Members: w.groupMembers(p)}
		runs.Retry, runs.RetryOn = retries(p)
		add(runs)
	}
	var calls []syntax.Clause
	var needs []*syntax.Need
	for _, child := range n.Children {
		c := &w.system.Nodes[child]
		switch {
		case child == pool: // written above, as `runs`
		case w.isOwnFailure(c, node):
			if itself := &w.system.Parts[c.Part]; len(itself.Modes) > 0 { // otherwise it exists only for maintenance
				add(w.failureClauses(itself)...)
			}
		case c.Kind == model.Called:
			calls = append(calls, w.callsClause(child))
		default:
			needs = append(needs, w.needItem(child))
		}
	}
	if n.Deploys != model.None {
		add(w.deploysClause(n))
	}
	add(calls...)
	if needs != nil {
		add(&syntax.Needs{Items: needs})
	}
	if len(n.Uses) > 0 {
		uses := &syntax.Uses{}
		for _, used := range n.Uses {
			uses.Items = append(uses.Items, w.needItem(used))
		}
		add(uses)
	}
	if law := w.system.Answers[n.Name]; law != nil { // the distribution of its latency
		add(&syntax.AnswersIn{Law: w.timeExpr(law, n.Pos, n.Name)})
	}
	if n.UpAt > 0 {
		add(&syntax.UpAt{Share: upAt(n.UpAt)})
	}
	return s
}

// callsClause returns the `calls` clause for a node of the kind model.Called. Such a node is a dependency with retries,
// a timeout or a network, and its only child is the callee. callsClause records an error if the call has a recovery
// time.
func (w *writer) callsClause(node int) *syntax.Calls {
	n := &w.system.Nodes[node]
	need := w.needItem(n.Children[0])
	if need.Recovers != nil {
		w.reportUnwritable(n.Pos, "a call to %s with a recovery time cannot be written", w.system.NameOf(node))
	}
	call := &syntax.Calls{X: need.X, Tolerates: need.Tolerates, Retry: optionalCount(n.Call.Retry)}
	if n.Call.Network != model.None {
		call.Over = nameNode(w.networkLabels[n.Call.Network].name)
	}
	if n.Call.Timeout > 0 {
		call.Timeout = duration(n.Call.Timeout)
	}
	return call
}

// deploysClause returns the `deploys` clause of the service n. The clause always says `bad 100%`, because the system
// keeps only the rate of bad deploys.
func (w *writer) deploysClause(n *model.Node) *syntax.Deploys {
	d := &w.system.Deploys[n.Deploys]
	c := &syntax.Deploys{
		Rate:     rate(d.Rate),
		Bad:      &syntax.Number{Text: "100%"},
		Detect:   w.timeExpr(d.Detect, d.Pos, n.Name),
		Rollback: w.timeExpr(d.Rollback, d.Pos, n.Name),
	}
	if d.Hits.Q > 0 { // Q is 1 - P, so a bad deploy fails less than 100% of the requests
		c.Hits = probability(d.Hits)
	}
	return c
}

// isOwnFailure reports whether n is the leaf for the failures of the given service node as a whole.
func (w *writer) isOwnFailure(n *model.Node, service int) bool {
	if n.Kind != model.Leaf {
		return false
	}
	p := &w.system.Parts[n.Part]
	return p.Kind == model.ServiceItself && p.Owner == service
}

// needItem returns the item of a `needs` or `uses` clause for a dependency on node, including any `tolerates` and
// `recovers in`.
func (w *writer) needItem(node int) *syntax.Need {
	need := &syntax.Need{}
	// `recovers in` and `tolerates` are each stored as a node that wraps the dependency. Unwrap them in that order.
	if n := &w.system.Nodes[node]; n.HasTail() {
		need.Recovers = duration(n.Recovers)
		node = n.Children[0]
	}
	if n := &w.system.Nodes[node]; n.Kind == model.Tolerant && !n.HasTail() {
		need.Tolerates = duration(n.Tolerates)
		node = n.Children[0]
	}
	need.X = w.childExpr(node)
	return need
}

// networkStatement returns the declaration of the network n under the name declaredName. It lists the nodes, links and
// partitions. The delay, loss and timing are included only if they differ from the defaults.
func (w *writer) networkStatement(n *model.Network, declaredName string) syntax.Statement {
	s := &syntax.Network{Name: nameNode(declaredName)}
	add := func(c syntax.Clause) { s.Clauses = append(s.Clauses, c) }
	// nodeRef returns a reference to the part at a position in n.Nodes, such as one end of a link.
	nodeRef := func(position int) *syntax.Ref { return w.partRef(w.system.Nodes[n.Nodes[position]].Part) }
	nodes, links := n.Nodes, n.Links
	if last := len(nodes) - 1; last > 0 && isImplicit(w.system.Parts[w.system.Nodes[nodes[last]].Part].Kind) {
		// The last node is the hub that the compiler adds to a network without links.
		nodes = nodes[:last]
		links = nil
	}
	if len(nodes) > 0 {
		add(&syntax.Nodes{Items: w.partRefs(w.leadingParts(nodes))})
	}
	for _, l := range links {
		link := &w.system.Parts[w.system.Nodes[l.Leaf].Part]
		add(&syntax.Link{From: nodeRef(l.From), To: nodeRef(l.To), Clauses: w.failureClauses(link)})
	}
	for _, c := range n.Partitions {
		// A partition is stored as a part with one failure mode.
		m := w.failsClause(&w.system.Parts[c.Part].Modes[0], n.Name)
		add(&syntax.Partition{Node: nodeRef(c.Node), Every: m.Every, Repair: m.Repair})
	}
	if n.Delay != nil {
		add(&syntax.Delay{Law: w.timeExpr(n.Delay, n.Pos, n.Name)})
	}
	if n.Loss.P > 0 {
		add(&syntax.Loss{Share: probability(n.Loss)})
	}
	if n.Timing != model.Asynchronous {
		t := &syntax.Timing{Model: n.Timing.String()}
		if n.Bound > 0 { // the upper bound on the delay
			t.Bound = duration(n.Bound)
		}
		add(t)
	}
	return s
}

// upAt returns the syntax for an `up at` share, or nil for 0, which means that there is no such setting.
func upAt(share float64) syntax.Quantity {
	if share == 0 {
		return nil
	}
	return probability(model.ProbOf(share))
}

// componentStatement returns the declaration of an array of one or more identical components or domains. It takes the
// failures and the latency from the first member. The `in` clause names the failure domain of the members. If they are
// spread over an array of domains, it names that array.
func (w *writer) componentStatement(a *partArray) syntax.Statement {
	s := w.system
	p := &s.Parts[a.first]
	c := &syntax.Component{
		Kind:    "component",
		Name:    nameNode(a.name),
		Title:   quoted(a.title),
		Clauses: w.failureClauses(p),
	}
	if p.Kind == model.Domain {
		c.Kind = "domain"
	}
	if law := s.Answers[p.Template]; law != nil {
		c.Clauses = append(c.Clauses, &syntax.AnswersIn{Law: w.timeExpr(law, p.Pos, p.Name)})
	}
	if a.hasSize {
		c.Size = countNode(a.count)
	}
	switch {
	case p.Place == model.None: // in no failure domain
	case a.count > 1 && s.Parts[a.first+1].Place != p.Place: // round-robin over an array of domains
		c.Place = reference(w.arrays[w.arrayOf[p.Place]].name)
	default:
		c.Place = w.partRef(p.Place)
	}
	return c
}
