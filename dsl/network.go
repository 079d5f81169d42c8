package dsl

import (
	"math"

	"nines/dsl/syntax"
	"nines/model"
)

// network is what is known of a network.
type network struct {
	read   bool        // its delay, loss and timing could be read
	known  bool        // nodes, and what is in them, are all that it has
	index  int         // of System.Networks
	nodes  map[int]int // number of each part
	leaves []int       // of the nodes
}

// nodeOf returns the number of the node that a part is, or is in, None without.
func (n *network) nodeOf(sys *model.System, part int) int {
	for ; part != model.None; part = sys.Parts[part].Place {
		if i, ok := n.nodes[part]; ok {
			return i
		}
	}
	return model.None
}

// network finds a network by its name, nil if there is none.
func (b *builder) network(name *syntax.Name) (*symbol, *network) {
	sym := b.find(name.Text, name.Span, networkKind)
	if sym != nil && sym.kind != networkKind {
		b.report("E022", name.Span, "`%s` is a %s, but a network is needed here.", name.Text, sym.kind).
			related(b.declared(sym)).
			help("Name a network, which you can declare as `network NAME { delay 20ms loss 0.1%% }`.")
	}
	return sym, b.networks[sym]
}

// readDetectors reads the delay, loss and timing of each network and computes the times of the detectors from them.
func (b *builder) readDetectors() {
	for sym, s := range declaredAs[*syntax.Network](b) {
		n, mistakes := model.Network{Name: sym.full, Loss: model.ProbOf(0), Pos: b.pos(sym.name.Span)}, b.errorCount
		var timing *syntax.Timing
		for _, c := range s.Clauses {
			switch c := c.(type) {
			case *syntax.Delay:
				n.Delay = b.time(c.Law, "`delay`", zeroAllowed)
			case *syntax.Loss:
				n.Loss = b.probability(c.Share, "`loss`")
			case *syntax.Timing:
				if timing == nil {
					timing = c
				}
			}
		}
		if timing != nil {
			n.Timing = map[string]model.Timing{"synchronous": model.Synchronous, "partial": model.Partial}[timing.Model]
			if timing.Bound != nil {
				n.Bound = b.positive(timing.Bound, "The delay bound", duration)
			}
		}
		read := b.errorCount == mistakes
		if n.Timing == model.Synchronous && n.Loss.P > 0 {
			b.report("E082", timing.Span, "A synchronous network never loses messages, so it cannot have `loss`.").
				help("Write `timing asynchronous`, or remove `loss`.")
		}
		if n.Timing == model.Synchronous && n.Bound > 0 && n.Delay != nil && n.Delay.Survival(n.Bound) > 0 {
			b.report("E082", timing.Span,
				"The `delay` of this network can exceed %s, which `timing synchronous` rules out.",
				secondsText(n.Bound)).
				help("Write `timing asynchronous`, or use a bounded delay such as `uniform(1ms, 20ms)`.")
		}
		b.networks[sym] = &network{read: read, nodes: map[int]int{}, index: len(b.sys.Networks)}
		b.sys.Networks = append(b.sys.Networks, n)
	}
	for sym, s := range declaredAs[*syntax.Detector](b) {
		if s.Heartbeat == nil || s.Timeout == nil || s.Over == nil {
			continue
		}
		mistakes := b.errorCount
		d := model.Detector{
			Name: sym.full, Pos: b.pos(sym.name.Span),
			Heartbeat: b.positive(s.Heartbeat, "`heartbeat`", duration), Timeout: b.positive(s.Timeout, "`timeout`", duration),
		}
		_, net := b.network(s.Over)
		if b.errorCount > mistakes {
			continue
		}
		d.Network = net.index
		n := &b.sys.Networks[net.index]
		bound := n.Bounded()
		switch {
		case d.Timeout > model.MostHeartbeats*d.Heartbeat:
			b.report("E082", s.Timeout.Extent(),
				"The `timeout` is too long: it spans more than %d heartbeats.", model.MostHeartbeats).
				help("Lengthen `heartbeat`, or shorten `timeout`.")
		case !net.read: // it has been said why
		case n.Timing == model.Synchronous && d.Timeout < bound:
			b.report("E082", s.Timeout.Extent(),
				"The `timeout` is shorter than the maximum delay of the synchronous network `%s`.", n.Name).
				related(n.Pos, "the network is declared here").
				help("Raise `timeout` to at least that delay.")
		case n.Timing == model.Partial && n.Loss.P > 0:
			b.report("E082", s.Over.Span,
				"A detector cannot use network `%s`: it has `loss`, which `timing partial` rules out.", n.Name).
				related(n.Pos, "the network is declared here").
				help("Write `timing asynchronous` in the network, or remove `loss`.")
		case n.Timing == model.Partial && math.IsInf(bound, 1):
			b.report("E082", s.Over.Span,
				"`timing partial` needs a maximum delay, but the delays of network `%s` are unbounded.", n.Name).
				related(n.Pos, "the network is declared here").
				help("Add the maximum, such as `timing partial 200ms`.")
		case n.Timing == model.Asynchronous && d.Heard(n) == 0:
			b.report("E082", s.Timeout.Extent(),
				"No heartbeat can arrive over network `%s` before the `timeout` expires.", n.Name).
				related(n.Pos, "the network is declared here").
				help("Raise `timeout` above the delay of the network.")
		default:
			d.Quality = d.Judge(n)
			b.detectors[sym] = len(b.sys.Detectors)
			b.sys.Detectors = append(b.sys.Detectors, d)
		}
	}
}

// readTopology reads what the networks of the file join, and by which links.
func (b *builder) readTopology() {
	for sym, s := range declaredAs[*syntax.Network](b) {
		net := b.networks[sym]
		var nodes *syntax.Nodes
		joins := len(s.Clauses) == 0
		for _, c := range s.Clauses {
			switch c := c.(type) {
			case *syntax.Link, *syntax.Partition:
				joins = true
			case *syntax.Nodes:
				if nodes != nil {
					b.report("E055", c.Span, "Network `%s` has more than one `nodes` list.", sym.name.Text).
						help("Put all nodes in one list.")
					continue
				}
				nodes = c
			}
		}
		if nodes == nil {
			// One that only loses and delays messages need not join anything.
			if net.known = !joins; joins && !b.hasSyntaxError(s.Span) {
				b.refuseUnjoined(sym, s.Name)
			}
			continue
		}
		mistakes := b.errorCount
		for _, ref := range nodes.Items {
			r := b.resolve(ref)
			if r == nil {
				continue
			}
			if r.symbol.holds = true; r.nodes != nil {
				b.report("E022", ref.Span,
					"`%s` is a %s, but the nodes of a network must be domains or components.",
					refText(ref), r.symbol.kind).
					related(b.declared(r.symbol)).
					help("List the domains or components that the network connects, such as `nodes zone`.")
				continue
			}
			parts := b.parts(r, ref)
			for i, leaf := range b.leavesOf(parts, ref) {
				if _, twice := net.nodes[parts[i]]; !twice {
					net.nodes[parts[i]] = len(net.leaves)
					net.leaves = append(net.leaves, leaf)
				}
			}
		}
		net.known = b.errorCount == mistakes && !b.misplaced
		b.sys.Networks[net.index].Nodes = net.leaves
		for _, c := range syntax.OfType[*syntax.Link](s.Clauses) {
			name, mistakes := refText(c.From)+" - "+refText(c.To), b.errorCount
			part := b.behaviour(subject{linkKind, name, c.Span, c.Span}, c.Clauses)
			_, from := b.end(sym, c.From)
			_, to := b.end(sym, c.To)
			if b.errorCount > mistakes || from == model.None || to == model.None {
				continue
			}
			if from == to {
				b.report("E081", c.To.Span, "Both ends of this link are in the same node of the network.").
					help("Connect two different nodes.")
				continue
			}
			part.Name, part.Kind, part.Pos = name, model.NetworkLink, b.pos(c.Span)
			if parts := b.addParts(part, 1, c); parts.count > 0 {
				net := &b.sys.Networks[b.networks[sym].index]
				net.Links = append(net.Links, model.Link{Leaf: b.leaf(parts.first, c), From: from, To: to})
			}
		}
		for _, c := range syntax.OfType[*syntax.Partition](s.Clauses) {
			b.partition(sym, c)
		}
	}
}

func (b *builder) refuseUnjoined(sym *symbol, at syntax.Node) {
	b.report("E056", at.Extent(), "Network `%s` does not say what it connects.", sym.name.Text).
		help("List its domains or components, such as `nodes zone`.")
}

// partition makes the part that cuts all links of a node while it is down.
func (b *builder) partition(sym *symbol, c *syntax.Partition) {
	mistakes := b.errorCount
	_, at := b.end(sym, c.Node)
	m := model.Mode{
		Every:  b.timeToFailure(c.Every, c.At),
		Repair: b.time(c.Repair, "`repair`", nonZero),
		Loses:  model.ProbOf(0),
		Pos:    b.pos(c.Span),
	}
	if b.errorCount > mistakes || at == model.None {
		return
	}
	part := model.NewPart(refText(c.Node), m)
	part.Kind, part.Pos = model.Partition, m.Pos
	parts := b.addParts(&part, 1, c)
	if parts.count == 0 {
		return
	}
	net := &b.sys.Networks[b.networks[sym].index]
	net.Partitions = append(net.Partitions, model.Cutoff{Part: parts.first, Node: at})
	for _, l := range net.Links {
		if l.From == at || l.To == at {
			link := &b.sys.Parts[b.sys.Nodes[l.Leaf].Part]
			link.Causes = append(link.Causes, parts.first)
		}
	}
}

// end returns the leaf of the part that a link, partition or path ends at, and the
// number of the node of the network that the part is, or is in; None if that is
// not known.
func (b *builder) end(sym *symbol, ref *syntax.Ref) (leaf, at int) {
	leaf = b.one(ref)
	net := b.networks[sym]
	switch {
	case leaf == model.None:
		return leaf, model.None
	case b.sys.Nodes[leaf].Kind != model.Leaf:
		b.report("E022", ref.Span,
			"`%s` cannot be an endpoint in a network: it is not a component or domain.", refText(ref)).
			help("Name a component or domain that is in the network.")
		return leaf, model.None
	case !net.known:
		return leaf, model.None
	}
	if at = net.nodeOf(b.sys, b.sys.Nodes[leaf].Part); at == model.None {
		b.report("E081", ref.Span, "`%s` is not a node of network `%s`.", refText(ref), sym.name.Text).
			related(b.declared(sym)).
			help("Add it to the network's `nodes` list.")
	}
	return leaf, at
}

// connected builds the node of parts that a network must join: the given ones, or
// all its nodes.
func (b *builder) connected(over *syntax.Name, ends []*syntax.Ref, x syntax.Node) model.Node {
	n := model.NewNode(model.Connected)
	sym, net := b.network(over)
	if net == nil {
		return n
	}
	n.Over = &model.Over{Network: net.index}
	for _, ref := range ends {
		leaf, at := b.end(sym, ref)
		n.Children, n.Over.At = append(n.Children, leaf), append(n.Over.At, at)
	}
	if ends != nil {
		return n
	}
	if len(net.leaves) == 0 {
		if b.errorCount++; net.known {
			b.refuseUnjoined(sym, x)
		}
	}
	n.Children = net.leaves
	for i := range net.leaves {
		n.Over.At = append(n.Over.At, i)
	}
	b.mention(len(net.leaves), x)
	return n
}
