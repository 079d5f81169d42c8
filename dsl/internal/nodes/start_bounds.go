package nodes

import (
	"fmt"
	"maps"
	"slices"

	"nines/dsl/internal/lower"
	"nines/model"
)

// This file builds the best and the worst case of the spares whose attempts to start the engines cannot calculate.

// ShareStartFailures reports whether the common cause at a position can only mean that parts fail to start together. The
// engines draw each attempt independently, so BoundStarts then takes a shortcut for the parts.
func (b *Builder) ShareStartFailures(parts []int, cause model.Pos) bool {
	isSpare := func(part int) bool { return b.Sys.Parts[part].Start() != model.None }
	hasRate := func(part int) bool { return slices.ContainsFunc(b.Sys.Parts[part].Modes, failsInTime) }
	if !slices.ContainsFunc(parts, isSpare) || slices.ContainsFunc(parts, hasRate) {
		return false
	}
	for node, n := range b.Sys.Nodes {
		if n.Kind == model.Leaf && slices.Contains(parts, n.Part) {
			b.spareTriggers[node] = trigger{isUnsure: true, sharedCause: cause}
		}
	}
	return true
}

// BoundStarts takes a shortcut for each spare whose trigger is unsure, or has changed in later passes. These can add
// repairs or maintenance, or make it fail only some requests. The spare never fails in the best case, and never starts in
// the worst.
func (b *Builder) BoundStarts() {
	for _, leaf := range slices.Sorted(maps.Keys(b.spareTriggers)) {
		t := b.spareTriggers[leaf]
		failsPartly := func() bool { return t.hasGate && !b.Sys.HasSingleOutcome(t.idle) }
		if !t.isUnsure && !failsPartly() && !(t.isOnce && b.hasFailure(t.idle, isRepaired)) {
			continue
		}
		part := b.Sys.Nodes[leaf].Part
		p := b.Sys.Parts[part]
		help := fmt.Sprintf("List it directly in the standby that starts it, as in `standby NAME { PRIMARY, %s }`.", p.Template)
		at := p.Pos
		if t.sharedCause != (model.Pos{}) {
			at = t.sharedCause
			help = "For an event that stops all spares, declare a component that they all need, instead of a `common cause`."
		}
		b.ReportAt("N314", at, "nines cannot calculate the attempts of `%s` to start. "+
			"The results range from a spare that never fails to one that never starts.", p.Template).
			Help("%s", help).Approximates = true
		b.Graph.Take(lower.UnknownStarts, leaf, help)
		if b.Graph.Assumed.Lean == lower.Usual {
			continue
		}
		bound := model.NewPart(p.Name)
		if b.Graph.Assumed.Lean == lower.Worst {
			bound = model.NewStaticPart(p.Name, model.ProbOf(0))
		}
		bound.Name += ": bound"
		bound.Template = p.Template
		bound.Place = p.Place
		bound.Capacity = p.Capacity
		b.Sys.Parts = append(b.Sys.Parts, bound)
		for i := range b.Sys.Nodes {
			if n := &b.Sys.Nodes[i]; n.Kind == model.Leaf && n.Part == part {
				n.Part = len(b.Sys.Parts) - 1
			} else if !t.isUnsure && n.Kind == model.Standby && n.Children[0] == t.idle { // It has nothing left to start.
				*n = model.NewNode(model.Series)
			}
		}
	}
}
