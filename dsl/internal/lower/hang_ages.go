package lower

import (
	"slices"

	"nines/model"
	"nines/model/dist"
)

// A hang that ends by itself renews nothing, but the engines restart all clocks of a part whenever it recovers. That matters
// only if one of these clocks ages.

// SeparateHangs moves the random hangs of each aging part to a hidden domain around it, so that the part keeps its age. A hang
// that ages itself must stay, because a repair does renew it. So must the hangs of a part that a shock can strike, or whose
// clocks stop while it is a spare.
func (l *Graph) SeparateHangs() {
	triggered := l.modesTriggeredByShocks()
	for part := range len(l.sys.Parts) {
		if hangsRenew(l.sys.Parts[part].Modes) && triggered[part] == nil && !l.restsAsSpare(part) {
			l.moveRandomHangs(part)
		}
		if hangsRenew(l.sys.Parts[part].Modes) {
			l.boundRenewals(part)
		}
	}
}

func ages(m model.Mode) bool { return !dist.Memoryless(m.Every) }

// hangsRenew reports whether one of the modes is a hang, and another one ages.
func hangsRenew(modes []model.Mode) bool {
	for i, m := range modes {
		if m.Kind == model.FailHang && (slices.ContainsFunc(modes[:i], ages) || slices.ContainsFunc(modes[i+1:], ages)) {
			return true
		}
	}
	return false
}

// restsAsSpare reports whether a part is in a cold or warm standby.
func (l *Graph) restsAsSpare(part int) bool {
	return slices.ContainsFunc(l.sys.Nodes, func(n model.Node) bool {
		return n.Waiting != nil && n.Waiting.Rate != 1 && slices.Contains(l.sys.PartsBelow(n.Children), part)
	})
}

func (l *Graph) moveRandomHangs(part int) {
	p := &l.sys.Parts[part]
	var hangs, others []model.Mode
	for _, m := range p.Modes {
		if m.Kind == model.FailHang && !ages(m) && !m.Running {
			hangs = append(hangs, m)
		} else {
			others = append(others, m)
		}
	}
	if hangs == nil {
		return
	}
	p.Modes = others
	p.Automaton = model.NewAutomaton(others)
	p.Causes = append(slices.Clone(p.Causes), len(l.sys.Parts))

	name := model.Name{Declared: l.sys.PartEvent(part).Name, Label: model.FailHang.String()}
	around := model.NewPart(name.String(), hangs...)
	around.Kind = model.Domain
	around.IsComponent = true
	around.Template = model.Name{Declared: p.Template, Label: name.Label}.String() // It is no replica.
	around.Title = l.sys.PartEvent(part).Title
	around.Group = p.Group
	around.Owner = p.Owner
	around.Pos = p.Pos
	l.sys.Parts = append(l.sys.Parts, around)
}

// boundRenewals gives a part whose hangs restart its age a second case. If the age is kept, only the mean time to each
// failure matters in the long run.
func (l *Graph) boundRenewals(part int) {
	p := &l.sys.Parts[part]
	help := "Leave out the hangs of `" + p.Template + "`, or move them to a separate component."
	l.Take(renewingHang, l.leafIn(part), help)
	l.ReportAt("N346", p.Modes[slices.IndexFunc(p.Modes, ages)].Pos,
		"nines cannot keep the age of `%s` across its hangs, so the results get a range.", p.Template).
		Help("%s", help).Approximates = true
	if l.Assumed.Lean != Worst {
		return
	}
	p.Modes = slices.Clone(p.Modes)
	for i, m := range p.Modes {
		p.Modes[i].Every = dist.Exponential{MeanTime: m.Every.Mean()}
	}
	p.Automaton = model.NewAutomaton(p.Modes)
}

// nameOf returns the name of the declaration that has the failures of p.
func nameOf(p *model.Part) string {
	if p.HoldsHangs() {
		return model.ParseName(p.Template).Declared
	}
	return p.Template
}

// leafIn returns the first leaf that a part takes down, or model.None.
func (l *Graph) leafIn(part int) int {
	return slices.IndexFunc(l.sys.Nodes, func(n model.Node) bool {
		return n.Kind == model.Leaf && slices.Contains(l.sys.WithEnclosing(n.Part), part)
	})
}
