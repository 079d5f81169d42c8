package dsl

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// standby builds a group with one active member or k: how the others wait and take
// over. Its members are parts, or stacks of them.
func (b *builder) standby(sym *symbol, s *syntax.Standby) model.Node {
	mistakes := b.errorCount
	n := model.NewNode(model.Standby, slices.Clone(b.counted(s.Members))...)
	for m, child := range n.Children {
		if child == model.None || b.sys.Nodes[child].Kind != model.Leaf {
			continue
		}
		if part := b.sys.Nodes[child].Part; b.sys.Parts[part].Kind == model.Component {
			if sym.members = append(sym.members, part); m == 0 && b.sys.Parts[part].Static != nil {
				b.hasDynamics(part, s.Members)
			}
		} else {
			b.report("E026", s.Members.Span,
				"`%s` is a failure domain, so it cannot be a member of a standby.", b.sys.Parts[part].Name).
				help("List the components or services that run in it instead, such as `pod x 2 in %s`.",
					b.sys.Parts[part].Template)
			break
		}
	}
	if s.Members.K != nil && b.errorCount == mistakes {
		n.K = b.requiredMembers(s.Members, len(n.Children), 1)
	}
	if b.errorCount == mistakes && len(n.Children) <= max(n.K, 1) {
		b.report("W117", s.Members.Span,
			"Standby `%s` has no spare to fail over to: every member is active.", sym.name.Text).
			help("Add a member as a spare.")
	}
	mistakes = b.errorCount
	w := &model.Waiting{Fenced: s.Fenced != nil, Returns: s.Returns != nil, Rate: 1, Detect: dist.Fixed{}, Switch: dist.Fixed{}, Succeeds: model.Prob{P: 1}}
	n.Waiting = w
	switch {
	case s.Waiting == nil || s.Waiting.Mode == "hot":
	case s.Waiting.Mode == "cold":
		w.Rate = 0
	default:
		w.Rate = b.probability(s.Waiting.Rate, "`warm`").P
	}
	if s.Detect != nil {
		w.Detect, w.By = b.detect(s.Detect)
		stack := func(child int) bool { return child != model.None && b.sys.Nodes[child].Kind != model.Leaf }
		if _, law := s.Detect.(*syntax.Law); !law && w.Detect != nil && w.By == "" && slices.ContainsFunc(n.Children, stack) {
			w.Detect = dist.Fixed{Time: w.Detect.Mean()} // a threshold: who is down for so long is given up
		}
	}
	if s.Switch != nil {
		w.Switch = b.time(s.Switch, "`switch`", zeroAllowed)
	}
	if s.Succeeds != nil {
		w.Succeeds = b.probability(s.Succeeds, "`succeeds`")
	}
	w.Else = b.time(s.Else, "`else`", zeroAllowed)
	b.readFailedTakeover(s, &n)
	for _, x := range s.Needs {
		w.Needs = append(w.Needs, b.child(x))
	}
	if b.errorCount == mistakes && s.Succeeds != nil && w.Succeeds.Q > 0 && w.Else == nil {
		setting := b.typedKeyword("succeeds", s.Succeeds) + " " + syntax.Written(s.Succeeds)
		b.report("E057", s.Succeeds.Extent(), "`%s` does not say what happens when the failover fails.", setting).
			help("Add the time that a manual failover takes, such as `%s else 30m`.", setting)
	}
	return n
}

// checkStandbys checks, once all nodes are built, the standbys with start failures, composite members or switches that
// have needs. Whatever decides a takeover must have failure and repair times, and must not depend on that takeover.
func (b *builder) checkStandbys() {
	for sym, s := range declaredAs[*syntax.Standby](b) {
		if b.sys.Nodes[sym.node].Kind == model.Missing {
			continue
		}
		n := &b.sys.Nodes[sym.node]
		b.checkStarting(sym, s)
		stacked := b.sys.Stacked(sym.node)
		if stacked && s.Waiting != nil && s.Waiting.Mode != "hot" {
			b.report("E067", s.Waiting.Span,
				"`%s` applies only to a standby of components, but this one contains a service or system.",
				s.Waiting.Mode).
				help("Remove `%s`. The components of a waiting service fail at their normal rate.", s.Waiting.Mode)
		}
		if !stacked && n.Waiting.Needs == nil {
			continue
		}
		for _, part := range b.sys.Inside(sym.node) {
			if !slices.Contains(sym.members, part) && !b.hasDynamics(part, s.Members) {
				break
			}
		}
	}
}

// checkStarting checks the members of a standby that have only a probability of starting on demand.
func (b *builder) checkStarting(sym *symbol, s *syntax.Standby) {
	n := &b.sys.Nodes[sym.node]
	for _, leaf := range n.Children {
		if b.sys.Nodes[leaf].Kind != model.Leaf {
			continue
		}
		p := &b.sys.Parts[b.sys.Nodes[leaf].Part]
		if p.Static == nil || p.Static.Q == 0 {
			continue
		}
		refuse := func(why, help string) {
			b.report("E066", s.Members.Span,
				"`%s` has no repair time, so its availability is read as the chance that it starts on failover. "+
					"That is not supported %s.", p.Name, why).
				help("%s", help)
		}
		switch {
		case n.K > 1:
			refuse(fmt.Sprintf("with %d active members", n.K), "Give it a typical outage length, such as `repair 1h`.")
		case n.Waiting.By != "":
			refuse("with a detector, which can have false positives",
				"Use a plain detection time, such as `detect 30s`, or give it a `repair` time.")
		default:
			for user := range b.sys.Nodes {
				if user != sym.node && slices.Contains(b.sys.Dependencies(user), leaf) {
					refuse("when something else depends on it too", "Declare a separate component for the other use.")
					break
				}
			}
		}
	}
}

// checkRoles checks the members of a standby or of a quorum with a leader. A part may be in one such group, once. It,
// its domains and the network must have failure and repair times.
func (b *builder) checkRoles(sym *symbol, members *syntax.Members, over *model.Over) {
	for _, part := range sym.members {
		if first := b.roles[part]; first != nil && (first == sym || first.kind != standbyKind || sym.kind != standbyKind) {
			b.report("E065", members.Span,
				"`%s` is already a member of %s `%s`.", b.sys.Parts[part].Name, first.kind, first.name.Text).
				related(b.declared(first)).
				help("List it only once. Only standbys can share a member with each other.")
			break
		}
		b.roles[part] = sym
		timed := b.sys.WithEnclosing(part)
		if sym.kind == standbyKind { // it may have to start, see checkStarting
			timed = timed[1:]
		}
		if !b.haveDynamics(timed, members) {
			break
		}
	}
	if over == nil {
		return
	}
	for _, leaf := range b.sys.Networks[over.Network].Leaves() {
		if !b.hasDynamics(b.sys.Nodes[leaf].Part, members) {
			break
		}
	}
}

// hasDynamics refuses a member that is known by a probability alone, or lies in a
// domain that is.
func (b *builder) hasDynamics(part int, members *syntax.Members) bool {
	return b.haveDynamics(b.sys.WithEnclosing(part), members)
}

// haveDynamics refuses the first of some parts that is known by a probability alone.
func (b *builder) haveDynamics(parts []int, members *syntax.Members) bool {
	for _, p := range parts {
		if s := b.sys.Parts[p].Static; s != nil && s.Q > 0 {
			b.report("E066", members.Span,
				"Failovers cannot be calculated: `%s` has an availability but no repair time.", b.sys.Parts[p].Name).
				help("Give it a typical outage length, such as `repair 1h`.")
			return false
		}
	}
	return true
}

// readFailedTakeover reads the probability that a takeover fails and what ends the outage then: a manual takeover, or the repair of
// the failed member.
func (b *builder) readFailedTakeover(s *syntax.Standby, n *model.Node) {
	w := n.Waiting
	for _, t := range s.Clauses {
		if t.Share == nil {
			continue
		}
		if w.Succeeds.Q > 0 {
			b.report("E055", t.Span, "The probability that a failover fails is given twice.").
				help("Keep only one of the two settings.")
			return
		}
		w.Succeeds = b.probability(t.Share, "`fails`").Not()
		w.Else = b.time(t.Repair, "`repair`", zeroAllowed)
	}
}

// settleFailedTakeovers handles `fails P` without a time, once all failure modes and crews are known. After a failed
// takeover such a standby waits for the failed member. If that wait has a single exponential distribution, it is
// modeled as a manual takeover of that length. Otherwise the engines follow the member's recovery itself.
func (b *builder) settleFailedTakeovers() {
	for sym, s := range declaredAs[*syntax.Standby](b) {
		n := &b.sys.Nodes[sym.node]
		w := n.Waiting
		if w == nil || w.Succeeds.Q == 0 || w.Else != nil {
			continue
		}
		w.Else = b.recovery(n)
		if w.Else != nil || n.K <= 1 && w.By == "" {
			continue
		}
		for _, t := range s.Clauses {
			if t.Share != nil {
				b.report("E057", t.Span,
					"`fails %s` does not say what happens when the failover fails.", syntax.Written(t.Share)).
					help("Add the time that a manual failover takes, such as `fails %s repair 30m`.",
						syntax.Written(t.Share))
			}
		}
	}
}

// recovery returns the exponential repair time that both members of a standby and their domains have in common. It
// returns nil if there is none, or if a repair may have to wait for working hours or for a crew.
func (b *builder) recovery(n *model.Node) dist.Law {
	var law dist.Law
	for _, child := range n.Children {
		if b.sys.Nodes[child].Kind != model.Leaf || len(n.Children) != 2 {
			return nil
		}
		for _, part := range b.sys.WithEnclosing(b.sys.Nodes[child].Part) {
			if b.waitsForCrew(part) {
				return nil
			}
			for _, m := range b.sys.Parts[part].Modes {
				_, constant := m.Repair.(dist.Exponential)
				if !constant || m.Shift != nil || law != nil && law != m.Repair {
					return nil
				}
				law = m.Repair
			}
		}
	}
	return law
}

// waitsForCrew reports whether the repair of a part may have to wait for a repairer.
func (b *builder) waitsForCrew(part int) bool {
	for k := range b.sys.Crews {
		if slices.Contains(b.sys.Queue(k), part) {
			return true
		}
	}
	return false
}

// reportStandbys makes targets of the standbys that have requirements or composite members, in file order.
func (b *builder) reportStandbys() {
	required := map[*syntax.Name]bool{} // names of declarations
	for _, s := range b.statements {
		if r, ok := s.Statement.(*syntax.Require); ok && r.Subject != nil {
			if sym, _ := s.in.declaration(r.Subject.Path); sym != nil {
				required[sym.name] = true
			}
		}
	}
	before := len(b.sys.Targets)
	for sym := range b.all() {
		if s, ok := sym.decl.(*syntax.Standby); ok && (required[s.Name] || b.sys.Stacked(sym.node)) {
			b.addTarget(sym, sym.servingNode(), "", nil)
		}
	}
	if len(b.sys.Targets) == before {
		return
	}
	slices.SortStableFunc(b.sys.Targets, func(t, u model.Target) int { return t.Node - u.Node })
	moved := make([]int, len(b.sys.Targets)) // by the old index
	for i, t := range b.sys.Targets {
		moved[b.targets[t.Node]], b.targets[t.Node] = i, i
	}
	for _, list := range b.reported {
		for i, old := range list {
			list[i] = moved[old]
		}
	}
}
