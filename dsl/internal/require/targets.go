package require

import (
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/nodes"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// targetsOf returns the indexes of the targets that must each meet r, or nil after an error.
func targetsOf(b *nodes.Builder, r *syntax.Require) []int {
	if r.Subject == nil {
		return implicitTargets(b, r)
	}
	// Find reports an undeclared name. Looking it up as a SystemKind makes the help text suitable for a requirement.
	head := r.Subject.Path[0]
	if b.Find(head.Text, head.Span, symbols.SystemKind) == nil {
		return nil
	}
	subject := b.Resolve(r.Subject)
	if subject == nil {
		return nil
	}
	var targets []int
	for _, node := range subject.Nodes {
		if target, ok := b.TargetOfNode[node]; ok {
			targets = append(targets, target)
		}
	}
	name := inspect.RefText(r.Subject)
	isComponent := subject.Symbol.Kind == symbols.ComponentKind
	asksForRPO := isComponent && r.Measure != nil && r.Measure.Name.Text == string(model.RPO)
	switch {
	case isComponent && inspect.IsProtected(subject.Symbol.Decl):
		for _, sym := range subject.All {
			targets = append(targets, b.TargetNamed(sym.FullName))
		}
		if slices.Contains(targets, -1) { // its `backup` has an error
			b.FailWithoutMessage()
			return nil
		}
	case asksForRPO && len(b.MaybeUnparsed) > 0: // a syntax error may hide its `backup`
		b.FailWithoutMessage()
	case asksForRPO:
		b.Report("E062", r.Measure.Name.Span, "The `rpo` of `%s` is unknown: it has no `backup`.", name).
			Related(b.DeclaredAt(subject.Symbol)).
			Help("Add one to the component, such as `backup every 1d restore 4h`. " +
				"If it has replicas, put the `backup` and the requirement on their standby or store.")
	case isComponent && subject.Symbol.Replicated:
		reportTemplate(b, r.Subject, subject.Symbol)
	case isComponent:
		for _, part := range b.ListParts(subject, r.Subject) {
			targets = append(targets, b.TargetOfPart[part])
		}
	case targets == nil:
		b.Report("E060", r.Subject.Span, "`%s` is a %s, which has no results of its own.", name, subject.Symbol.Kind).
			Related(b.DeclaredAt(subject.Symbol)).
			Help("Declare `system NAME = %s`, and put the requirement on that system.", name)
	}
	return targets
}

// reportTemplate reports a requirement on a component from which instances are created, as by `runs pod` or `pod x 3`.
func reportTemplate(b *nodes.Builder, subject *syntax.Ref, template *symbols.Symbol) {
	help := "Put the requirement on the service or system that contains the instances."
	for _, r := range b.Replications {
		if used, _ := r.Owner.Space.LookupPath(r.Members.Part.Path); used == template && r.Owner.Kind == symbols.ServiceKind {
			help = "Put the requirement on the service that runs it, `" + r.Owner.FullName + "`."
			break
		}
	}
	b.Report("E060", subject.Span, "`%s` has no results of its own, because it is a template for the instances of a service or group.",
		inspect.RefText(subject)).
		Related(b.DeclaredAt(template)).
		Help("%s", help)
}

// implicitTargets returns the one target of a requirement without a subject. That is the only system in its namespace
// or, if there is no system, the only service, or else the only standby or quorum with results. Without such a target,
// the requirement has an error and the result is nil.
func implicitTargets(b *nodes.Builder, r *syntax.Require) []int {
	ofKind := func(k symbols.Kind) []int { return b.TargetsByKind[resolve.TargetKey{In: b.Here, Kind: k}] }
	candidates := ofKind(symbols.SystemKind)
	if len(candidates) == 0 {
		candidates = ofKind(symbols.ServiceKind)
	}
	if len(candidates) == 0 {
		candidates = slices.Concat(ofKind(symbols.StandbyKind), ofKind(symbols.QuorumKind))
	}
	switch {
	case len(candidates) == 1:
		return candidates
	case len(b.MaybeUnparsed) > 0: // a syntax error may hide the system
		b.FailWithoutMessage()
	default:
		b.Report("E060", r.Span, "This requirement does not say which service or system it applies to.").
			Help("Put the name before the measure, such as `require NAME.availability >= 99.9%%`.")
	}
	return nil
}

// thresholdTargets applies the option `counting outages over` of m. It replaces each of the targets by a copy that
// ignores shorter outages, and returns the indexes of the copies. A copy is added to the system unless it exists.
//
// If the time is invalid or the measure does not support the option, it reports an error and returns targets.
func thresholdTargets(b *nodes.Builder, targets []int, m *syntax.Measure, measure model.Measure) []int {
	over := b.EvalPositive(m.Over, "`counting outages over`", units.DurationDim)
	if over == 0 {
		return targets
	}
	// Ask a placeholder target whether the measure still has a meaning when short outages are ignored.
	if !(&model.Target{Over: over}).Defines(measure) {
		b.Report("E062", m.Over.Extent(),
			"`counting outages over` applies to availability, downtime and outages, but not to `%s`.", measure).
			Help("Put the requirement on a service that ignores short outages, "+
				"such as one with `needs NAME tolerates %s`.", syntax.Written(m.Over))
		return targets
	}
	var list []int
	for _, target := range targets {
		list = append(list, longOutagesOf(b, target, over))
	}
	return list
}

// longOutagesOf returns the index of a copy of a target that counts only the outages that last longer than over
// seconds. It adds the copy to the system unless it exists.
func longOutagesOf(b *nodes.Builder, target int, over float64) int {
	t := b.Sys.Targets[target]
	t.Name = model.Name{Declared: t.Name, Window: diag.SecondsText(over)}.String()
	t.Title = ""
	t.Over = over
	at := slices.IndexFunc(b.Sys.Targets, func(other model.Target) bool { return other.Name == t.Name })
	if at < 0 {
		at = len(b.Sys.Targets)
		b.Sys.Targets = append(b.Sys.Targets, t)
	}
	return at
}
