package write

import (
	"nines/dsl/syntax"
	"nines/model"
)

// targets returns the statements of what is reported, in its order. One that
// stands for something else is another name for it.
func (w *writer) targets() []syntax.Statement {
	var list []syntax.Statement
	for i, t := range w.system.Targets {
		n, l := &w.system.Nodes[t.Node], w.nodes[t.Node]
		owner, owned := w.owner[t.Node]
		owns := owned && owner == i
		switch st := w.system.StoreOf(t); {
		case t.Over > 0: // comes with a requirement
		case t.Hours != nil || t.Traffic != nil:
			w.refuse(t.Pos, "the service hours of %s cannot be written yet", t.Name)
		case w.half[t.Node] && t.Kind == "store": // comes with its store
		case st != nil && owns:
			// One fragment that holds the data is a copy.
			read, write := &w.system.Nodes[n.Children[0]], &w.system.Nodes[n.Children[1]]
			s := &syntax.Store{Name: name(l.name), Fragments: st.K > 1, Members: w.members(&model.Node{Kind: model.AtLeast, Children: read.Children})}
			if s.Fragments {
				s.Members.K = count(st.K)
			}
			if !s.Fragments || read.K != st.K {
				s.Read = count(read.K)
			}
			if !s.Fragments || write.K != st.K {
				s.Write = count(write.K)
			}
			list = append(list, s)
		case t.Kind == "service" && n.Kind == model.Service && owns:
			list = append(list, w.service(t.Node))
		case t.Kind != "system" || n.Kind == model.Service && owns:
			w.refuse(t.Pos, "%s %s cannot be written yet", t.Kind, t.Name)
		case owns:
			list = append(list, &syntax.System{Name: name(l.name), Title: quoted(l.title), Value: w.structure(t.Node), UpAt: upAt(t.UpAt)})
		default:
			alias := label{was: t.Name, title: t.Title}
			w.names.give([]*label{&alias})
			list = append(list, &syntax.System{Name: name(alias.name), Title: quoted(alias.title), Value: w.expression(t.Node), UpAt: upAt(t.UpAt)})
		}
	}
	return list
}

// service returns the statement of a service: what it runs, how it fails, what it
// needs.
func (w *writer) service(node int) syntax.Statement {
	n := &w.system.Nodes[node]
	s := &syntax.Service{Name: name(w.nodes[node].name), Title: quoted(w.nodes[node].title)}
	add := func(c ...syntax.Clause) { s.Clauses = append(s.Clauses, c...) }
	pool := w.instances(n)
	if pool != model.None {
		p := &w.system.Nodes[pool]
		add(&syntax.Runs{Members: w.members(p), Retry: optional(p.Retry)})
	}
	var calls []syntax.Clause
	var needs []*syntax.Need
	for _, child := range n.Children {
		c := &w.system.Nodes[child]
		switch {
		case child == pool:
		case c.Kind == model.Leaf && w.system.Parts[c.Part].Kind == model.ServiceItself && w.system.Parts[c.Part].Owner == node:
			if itself := &w.system.Parts[c.Part]; len(itself.Modes) > 0 { // else planned work takes it out
				add(w.behaviours(itself)...)
			}
		case c.Kind == model.Called:
			need := w.need(c.Children[0])
			call := &syntax.Calls{X: need.X, Tolerates: need.Tolerates, Retry: optional(c.Call.Retry)}
			if c.Call.Network != model.None {
				call.Over = name(w.networks[c.Call.Network].name)
			}
			if c.Call.Timeout > 0 {
				call.Timeout = period(c.Call.Timeout)
			}
			calls = append(calls, call)
		default:
			needs = append(needs, w.need(child))
		}
	}
	if n.Deploys != model.None {
		d := &w.system.Deploys[n.Deploys]
		c := &syntax.Deploys{
			Rate: frequency(d.Rate), Bad: &syntax.Number{Text: "100%"}, // the stream is of those that are
			Detect: w.time(d.Detect, d.Pos, n.Name), Rollback: w.time(d.Rollback, d.Pos, n.Name),
		}
		if d.Hits.Q > 0 {
			c.Hits = probability(d.Hits)
		}
		add(c)
	}
	add(calls...)
	if needs != nil {
		add(&syntax.Needs{Items: needs})
	}
	if len(n.Uses) > 0 {
		uses := &syntax.Uses{}
		for _, used := range n.Uses {
			uses.Items = append(uses.Items, w.need(used))
		}
		add(uses)
	}
	if law := w.system.Answers[n.Name]; law != nil {
		add(&syntax.AnswersIn{Law: w.time(law, n.Pos, n.Name)})
	}
	if n.UpAt > 0 {
		add(&syntax.UpAt{Share: upAt(n.UpAt)})
	}
	return s
}

// need returns what a service needs, with what it tolerates of that.
func (w *writer) need(node int) *syntax.Need {
	if n := &w.system.Nodes[node]; n.Kind == model.Tolerant {
		return &syntax.Need{X: w.expression(n.Children[0]), Tolerates: period(n.Tolerates)}
	}
	return &syntax.Need{X: w.expression(node)}
}

// network returns the statement of a network.
func (w *writer) network(n *model.Network, called string) syntax.Statement {
	s := &syntax.Network{Name: name(called)}
	add := func(c syntax.Clause) { s.Clauses = append(s.Clauses, c) }
	end := func(node int) *syntax.Ref { return w.part(w.system.Nodes[n.Nodes[node]].Part) }
	if len(n.Nodes) > 0 {
		nodes, _ := w.parts(w.leaves(n.Nodes))
		add(&syntax.Nodes{Items: nodes})
	}
	for _, l := range n.Links {
		add(&syntax.Link{From: end(l.From), To: end(l.To), Clauses: w.behaviours(&w.system.Parts[w.system.Nodes[l.Leaf].Part])})
	}
	for _, c := range n.Partitions {
		m := w.failureMode(&w.system.Parts[c.Part].Modes[0], n.Name)
		add(&syntax.Partition{Node: end(c.Node), Every: m.Every, Repair: m.Repair})
	}
	if n.Delay != nil {
		add(&syntax.Delay{Law: w.time(n.Delay, n.Pos, n.Name)})
	}
	if n.Loss.P > 0 {
		add(&syntax.Loss{Share: probability(n.Loss)})
	}
	if n.Timing != model.Asynchronous {
		t := &syntax.Timing{Model: n.Timing.String()}
		if n.Bound > 0 {
			t.Bound = period(n.Bound)
		}
		add(t)
	}
	return s
}

// upAt writes from which share of right answers on something is up, nil for all.
func upAt(share float64) syntax.Quantity {
	if share == 0 {
		return nil
	}
	return probability(model.ProbOf(share))
}
