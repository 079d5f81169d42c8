package nodes

import (
	"fmt"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// This file compiles `lag`, `backup` and the requirements on `rpo`.

// A protectedGroup is a standby, store or single component with `lag` or `backup`. It has the index of its model.Protection.
type protectedGroup struct {
	Sym     *symbols.Symbol
	at      syntax.Node // its `backup`, or else its `lag`
	restore dist.Law    // nil without a backup
}

// IsProtected reports whether a declaration has `lag` or `backup`.
func IsProtected(decl syntax.Statement) bool {
	lag, backup := resolve.ProtectionOptions(decl)
	return lag != nil || backup != nil
}

// ReadProtections adds a model.Protection for each group with `lag` or `backup`. All nodes must be built.
func (b *Builder) ReadProtections() {
	for sym := range b.AllSymbols() {
		lag, backup := resolve.ProtectionOptions(sym.Decl)
		if lag == nil && backup == nil {
			continue
		}
		p := b.copiesOf(sym)
		g := protectedGroup{Sym: sym, at: lag}
		if lag != nil {
			p.Lag = b.evalLoss(lag, "`lag`")
		}
		if backup != nil {
			g.at = backup
			g.restore = b.EvalTime(backup.Restore, "`restore`", eval.ZeroAllowed)
			p.Backup = b.EvalPositive(backup.Every, "`backup every`", units.DurationDim)
		}
		b.checkProtection(g, &p)
		b.Protected = append(b.Protected, g)
		b.Sys.Protections = append(b.Sys.Protections, p)
	}
}

// evalLoss evaluates a time of writes, which may be 0.
func (b *Builder) evalLoss(x syntax.Quantity, what string) float64 {
	got := b.EvalAs(x, what, units.DurationDim)
	if got.Invalid() {
		return 0
	}
	if got.Value.Sign() < 0 {
		b.Report("E034", x.Extent(), "%s cannot be negative, but this is %s.", what, got).
			Help("Use a time of zero or more.")
		return 0
	}
	return b.ToFloat(got, x)
}

// copiesOf returns a Protection that says where the standby, store or component sym keeps its data.
func (b *Builder) copiesOf(sym *symbols.Symbol) model.Protection {
	p := model.Protection{
		Name:    sym.FullName,
		Standby: model.None,
		Whole:   model.None,
		K:       1,
		Serving: 1,
		Restore: model.None,
	}
	if sym.Kind == symbols.ComponentKind {
		p.Holders = StartedParts(sym)
		return p
	}
	if store := b.Sys.StoreOf(model.Target{Node: sym.Node}); store != nil {
		p.Holders = store.Parts
		p.K = store.K
		p.Serving = max(b.Sys.Nodes[sym.Operations["read"]].K, b.Sys.Nodes[sym.Operations["write"]].K)
		return p
	}
	p.Standby = sym.Node
	if sym.StackedMembers == nil {
		p.Holders = sym.Members
	}
	if sym.OuterNode != model.None {
		p.Whole = slices.IndexFunc(b.Sys.Parts, func(part model.Part) bool {
			return part.Kind == model.ServiceItself && part.Owner == sym.OuterNode
		})
	}
	return p
}

// checkProtection reports a `lag` or `backup` that the group cannot have.
func (b *Builder) checkProtection(g protectedGroup, p *model.Protection) {
	name := g.Sym.Name.Text
	word := "lag"
	if g.restore != nil {
		word = "backup"
	}
	const separateGroups = "Declare a separate standby for each active member, with spares of its own."
	isStandby := p.Standby != model.None
	switch {
	case isStandby && b.Sys.Nodes[p.Standby].K > 1:
		b.Report("E181", g.at.Extent(), "`%s` needs a standby with one active member, but `%s` has %d.",
			word, name, b.Sys.Nodes[p.Standby].K).Help(separateGroups)
	case isStandby && b.sharesMembers(p.Standby):
		b.Report("E181", g.at.Extent(), "`%s` needs a standby with spares of its own, but `%s` shares a member.",
			word, name).Help(separateGroups)
	case g.restore == nil:
	case p.Holders == nil:
		b.Report("E181", g.at.Extent(), "`backup` needs a standby of components, but `%s` contains a service or system.",
			name).Help("For a spare that is restored from daily backups, write `lag 1d switch 4h`.")
	case !b.Sys.CanDestroy(p):
		b.Report("E182", g.at.Extent(), "The backup is never needed: no failures can destroy the data of `%s`.", name).
			Help("Add `loses data` to the failures that destroy a copy, such as `fails every 3y repair 1d loses data`.")
	}
}

// sharesMembers reports whether a member of a standby also belongs to another standby.
func (b *Builder) sharesMembers(standby int) bool {
	members := b.Sys.Nodes[standby].Children
	isMember := func(node int) bool { return slices.Contains(members, node) }
	for node := range b.Sys.Nodes {
		if n := &b.Sys.Nodes[node]; node != standby && n.Kind == model.Standby && slices.ContainsFunc(n.Children, isMember) {
			return true
		}
	}
	return false
}

// AddRestores makes each group with a backup fail its requests until a restore has ended. It reports the groups for
// which the engines cannot tell when the data is destroyed. All failure modes must be final.
func (b *Builder) AddRestores() {
	for i, g := range b.Protected {
		p := &b.Sys.Protections[i]
		if !b.Sys.CanDestroy(p) {
			continue
		}
		if m := b.Sys.UncertainLoss(p); m != nil {
			b.Report("E183", g.at.Extent(),
				"The data loss of `%s` cannot be calculated: a failure only sometimes loses data, and it belongs to a "+
					"domain, has a common cause or has no constant rate.", g.Sym.Name.Text).
				Related(m.Pos, "this failure").
				Help("Write it as two failures, and add `loses data` without a percentage to one of them.")
			continue
		}
		if g.restore == nil || !b.checkRestoreTimes(g) {
			continue
		}
		p.Restore = b.Sys.AddRestore(p, g.restore, b.Pos(g.at.Extent()))
		b.Sys.Parts[b.Sys.Nodes[p.Restore].Part].Title = g.Sym.Title()
		if g.Sym.Kind == symbols.ComponentKind {
			b.waitForComponentRestore(g.Sym, p)
		} else {
			b.waitForRestore(g.Sym.ServingNode(), p.Restore)
		}
	}
}

// checkRestoreTimes reports an error and returns false if a store or component depends on a part that has no repair
// time. A standby has been checked for that already.
func (b *Builder) checkRestoreTimes(g protectedGroup) bool {
	node := g.Sym.Node
	if g.Sym.Kind == symbols.ComponentKind {
		node = b.Sys.Targets[b.TargetNamed(g.Sym.FullName)].Node
	}
	for _, part := range b.Sys.PartsBehind(node) {
		if p := &b.Sys.Parts[part]; g.Sym.Kind != symbols.StandbyKind && lower.LacksRepairTime(p) {
			b.Report("E066", g.at.Extent(),
				"To time a restore, nines needs to know how long an outage of `%s` lasts.", p.Name).
				Help("%s", b.RepairTimeHelp(part))
			return false
		}
	}
	return true
}

// waitForRestore makes a group depend on the leaf of its restore. The children of the group's node can be called
// directly, as the reads of a store are, so their other callers get that dependency too.
func (b *Builder) waitForRestore(group, restore int) {
	for _, inner := range b.Sys.Nodes[group].Children {
		if b.Sys.Nodes[inner].Kind == model.Leaf {
			continue
		}
		references := b.referencesTo(inner, group)
		if references == nil {
			continue
		}
		both := b.Graph.AddBeside(model.NewNode(model.Series, inner, restore), inner)
		for _, reference := range references {
			*reference = both
		}
	}
	n := &b.Sys.Nodes[group]
	n.Children = append(slices.Clip(n.Children), restore)
}

// referencesTo returns the places at which targets, nodes and loads depend on a node. It leaves out the caller except.
func (b *Builder) referencesTo(node, except int) []*int {
	var references []*int
	for caller := range b.Sys.Nodes {
		lists := lower.DependencyLists(&b.Sys.Nodes[caller])
		if w := b.Sys.Nodes[caller].Waiting; w != nil {
			lists = append(lists, w.Needs)
		}
		for _, load := range b.Sys.Nodes[caller].Loads {
			for i := range load.Fronts {
				if load.Fronts[i].Cache == node {
					references = append(references, &load.Fronts[i].Cache)
				}
			}
		}
		for _, callees := range lists {
			for i := range callees {
				if callees[i] == node && caller != except {
					references = append(references, &callees[i])
				}
			}
		}
	}
	for i := range b.Sys.Targets {
		if t := &b.Sys.Targets[i]; t.Node == node {
			references = append(references, &t.Node)
		}
	}
	return references
}

// ReadRPO fills in q from m, a comparison of `rpo`. The argument hasTarget says whether q.Target is valid.
func (b *Builder) ReadRPO(q *model.Requirement, m *syntax.Measure, hasTarget bool) {
	if hasTarget && !b.checkProtected(b.Sys.Targets[q.Target], m.Name) {
		return
	}
	hasWindow := m.Window != nil
	if q.AtLeast || m.At != nil || m.Against != nil || m.Over != nil || hasWindow != (m.Confidence != nil) {
		b.Report("E063", m.Span, "`rpo` takes an upper limit, and may have both a window and a share of windows.").
			Help("Write `rpo <= 1h`. To accept rare events, write `rpo <= 1h in 1y with 95%%`.")
		return
	}
	limit := b.evalLoss(m.Bound, "`rpo`")
	if !hasWindow {
		q.Bound.P = limit
		return
	}
	q.Measure = model.WindowsMet
	q.AtLeast = true
	q.Loss = limit
	q.Window = b.EvalPositive(m.Window, "`in`", units.DurationDim)
	q.Bound = b.EvalProbability(m.Confidence, "`with`")
	q.Objective = fmt.Sprintf("rpo %s in %s", diag.SecondsText(limit), diag.SecondsText(q.Window))
	if IsZeroOrOne(q.Bound) {
		b.Report("E063", m.Confidence.Extent(), "`with` must be above 0%% and below 100%%.").
			Help("Use a share of windows such as `with 95%%`. To limit every event, remove `in` and `with`.")
	}
}

// checkProtected reports whether the target t has an RPO, and reports an error at the name of the measure if not.
func (b *Builder) checkProtected(t model.Target, measure *syntax.Name) bool {
	i := slices.IndexFunc(b.Symbols, func(sym *symbols.Symbol) bool { return sym.FullName == t.Name })
	switch {
	case i >= 0 && IsProtected(b.Symbols[i].Decl):
		return true
	case t.Kind == string(symbols.StandbyKind):
		b.Report("E062", measure.Span, "The `rpo` of `%s` is unknown: it has neither `lag` nor `backup`.", t.Name).
			Help("Add its replication lag, such as `lag 5s`. For synchronous replication, write `lag 0s`.")
	case t.Kind == string(symbols.StoreKind) && i >= 0:
		b.Report("E062", measure.Span, "The `rpo` of `%s` is unknown: it has no `backup`.", t.Name).
			Help("Add one to the store, such as `backup every 1d restore 4h`.")
	default:
		b.Report("E062", measure.Span, "`rpo` applies only to a component, a standby or a whole store, which `%s` is not.",
			t.Name).
			Help("Name the component, standby or store that holds its data, as in `require db.rpo <= 1h`.")
	}
	return false
}

// IsZeroOrOne reports whether p is 0 or 1. A value that was already reported as invalid has P == Q == 0, and is neither.
func IsZeroOrOne(p model.Prob) bool { return (p.P == 0) != (p.Q == 0) }
