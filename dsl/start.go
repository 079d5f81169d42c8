package dsl

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// failsToStart reads a failure on demand.
func (b *builder) failsToStart(s subject, f *syntax.Fails) model.Mode {
	if s.kind != componentKind {
		b.report("E043", f.Span, "`fails to start` applies only to components, but `%s` is a %s.", s.name, s.kind).
			help("Move it to a component. For a failover that can fail, write `fails 2%%` in the standby.")
	} else if f.Every != nil || f.At != nil || f.Detect != nil || f.Resync != nil || f.Loses != nil || f.Running != nil || f.Mode != "" {
		b.report("E043", f.Span, "`fails to start` takes only a probability and a `repair` time.").
			help("Write later failures separately, such as `fails every 1000h while running`.")
	}
	m := model.NewStart(b.probability(f.Start, "`fails to start`").Not(), b.time(f.Repair, "`repair`", nonZero))
	m.Shift, m.Pos = b.shift(f), b.pos(f.Span)
	return m
}

// canFailToStart reports whether a node is a part that can fail to start.
func (b *builder) canFailToStart(node int) bool {
	return node != model.None && b.sys.Nodes[node].Kind == model.Leaf && b.sys.Parts[b.sys.Nodes[node].Part].Start() != model.None
}

// startWhenNeeded applies `fails to start` once all nodes are built. An alternative to something else starts on each
// demand, as in a standby; any other part starts once.
func (b *builder) startWhenNeeded() {
	waits := map[int]bool{} // by part
	for node := range b.sys.Nodes {
		n := &b.sys.Nodes[node]
		if !slices.ContainsFunc(n.Children, b.canFailToStart) {
			continue
		}
		if n.Kind == model.AtLeast && n.K == 1 || n.Kind == model.Else && n.Covers.Q == 0 {
			n = b.asStandby(node)
		}
		if n.Kind != model.Standby {
			continue
		}
		all := !slices.ContainsFunc(n.Children, func(child int) bool { return !b.canFailToStart(child) })
		switch {
		case n.Waiting.By != "":
			b.reportAt("E066", n.Pos,
				"`%s` cannot combine `fails to start` with a detector, which can have false positives.", n.Name).
				help("Use a plain detection time, such as `detect 30s`.")
		case !all && b.canFailToStart(n.Children[0]):
			b.reportAt("E066", n.Pos,
				"The first member of `%s` is the active one, "+
					"but it has `fails to start` while another member is always running.", n.Name).
				help("List the member that is always running first.")
		}
		for _, child := range n.Children {
			if part := b.sys.Nodes[child].Part; b.canFailToStart(child) {
				if waits[part] = true; all {
					repairStart(&b.sys.Parts[part])
				}
			}
		}
	}
	for part := range b.sys.Parts {
		if b.sys.Parts[part].Start() != model.None && !waits[part] {
			b.startOnce(part)
		}
	}
}

// startOf begins the name of a standby that is made of alternatives.
const startOf = "start of "

// asStandby turns alternatives into a standby if some of them run all the time and can fail. It returns the standby, or
// else the unchanged node.
func (b *builder) asStandby(node int) *model.Node {
	n := &b.sys.Nodes[node]
	running := slices.DeleteFunc(slices.Clone(n.Children), b.canFailToStart)
	if len(running) == 0 {
		return n
	}
	var targets []model.Target
	for _, node := range running {
		targets = append(targets, model.Target{Node: node})
	}
	for _, part := range b.sys.Relevant(targets) {
		if p := b.sys.Parts[part].Static; p != nil && p.Q > 0 {
			return n
		}
	}
	standby := model.NewNode(model.Standby, append(running, slices.DeleteFunc(slices.Clone(n.Children), func(child int) bool { return !b.canFailToStart(child) })...)...)
	standby.Waiting, standby.Pos = &model.Waiting{Rate: 1, Detect: dist.Fixed{}, Switch: dist.Fixed{}, Succeeds: model.Prob{P: 1}}, n.Pos
	standby.Name = startOf + b.sys.NameOf(standby.Children[len(running)])
	n.Kind, n.K, n.Covers, n.Children = model.Series, 0, model.Prob{}, []int{len(b.sys.Nodes)}
	added := b.addBeside(standby, node)
	return &b.sys.Nodes[added]
}

// repairStart gives a failure to start the repair time of the other failures of the part, as nothing else would restart
// it.
func repairStart(p *model.Part) {
	start, like := p.Start(), slices.IndexFunc(p.Modes, func(m model.Mode) bool { return m.NeedsRepairer() })
	if p.Modes[start].Repair == nil && like >= 0 {
		p.Modes = slices.Clone(p.Modes)
		p.Modes[start].Repair, p.Modes[start].Shift = p.Modes[like].Repair, p.Modes[like].Shift
		p.Automaton = model.NewAutomaton(p.Modes)
	}
}

// startOnce makes a part start at time 0 or never.
func (b *builder) startOnce(part int) {
	p := &b.sys.Parts[part]
	at := p.Start()
	start := p.Modes[at]
	b.reportAt("N314", start.Pos,
		"`%s` gets only one attempt to start, at the very beginning, because nothing fails over to it.", p.Template).
		help("If it starts whenever a primary fails, declare `standby NAME { PRIMARY, %s }`.", p.Template)
	if len(p.Modes) == 1 {
		p.Modes, p.Static, p.Automaton = nil, start.Starts, model.StaticAutomaton()
		return
	}
	p.Modes = slices.Delete(slices.Clone(p.Modes), at, at+1)
	p.Automaton = model.NewAutomaton(p.Modes)
	cause := model.NewStaticPart(p.Name+": start", *start.Starts)
	cause.Template, cause.Group, cause.Owner, cause.Pos = p.Template+": start", p.Group, p.Owner, start.Pos
	p.Causes = append(slices.Clone(p.Causes), len(b.sys.Parts))
	b.sys.Parts = append(b.sys.Parts, cause)
}
