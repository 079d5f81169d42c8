package overlap

import (
	"maps"
	"slices"

	"nines/model"
)

// This file covers maintenance that takes out a few members of a group at a time. Its turns are no independent
// failures: they follow each other, and wait for the members that are known to be down.

// takesTurns reports whether m has several turns, each of which takes out fewer than toFail parts.
func takesTurns(m *model.Maintenance, toFail int) bool { return m.Together < min(toFail, len(m.Slots)) }

// withoutTurns returns members without the work of each maintenance that takes turns. It also returns the cuts of that
// work, by maintenance.
func (f *finder) withoutTurns(members []member, toFail int) (rest []member, turns map[int][]int) {
	turns = map[int][]int{}
	for _, m := range members {
		failures := member{children: m.children}
		for _, i := range m.cuts {
			k, isTurn := f.maintenanceOf[f.cuts[i].part]
			if isTurn && m.children == 1 && takesTurns(&f.Sys.Maintenances[k], toFail) {
				turns[k] = append(turns[k], i)
			} else {
				failures.cuts = append(failures.cuts, i)
			}
		}
		rest = append(rest, failures)
	}
	for k := range turns {
		if f.Sys.Maintenances[k].Dated && len(turns) > 1 { // It does not wait for the others.
			return members, nil
		}
	}
	return rest, turns
}

// addTurns adds to l the case that a maintenance has taken out some children of node, and failures the rest of toFail.
// members and turns are the results of withoutTurns.
func (f *finder) addTurns(l *layers, node *model.Node, members []member, turns map[int][]int, toFail int) {
	size := len(node.Children)
	for _, k := range slices.Sorted(maps.Keys(turns)) {
		m := &f.Sys.Maintenances[k]
		out := min(m.Together, len(turns[k]))
		missesTurn := choose(size-out, toFail-out) / choose(size, toFail-out) // The failures must hit other children.
		var work layers
		for _, i := range turns[k] {
			work.add(f.cuts[i].layers, missesTurn/float64(out))
		}
		l.addProduct(&work, f.atLeast(f.duringTurn(m, members), toFail-out))
	}
}

// duringTurn returns members as a turn of m meets them. A failure that m waits for must have begun during the turn.
func (f *finder) duringTurn(m *model.Maintenance, members []member) (met []member) {
	const longShare = 0.99 // of the turns are shorter than longTurn; guessed
	longTurn := 0.0
	for _, slot := range m.Slots {
		for _, work := range f.Sys.Parts[slot].Modes {
			longTurn = max(longTurn, work.Repair.Quantile(longShare))
		}
	}
	for _, whole := range members {
		recent := member{children: whole.children}
		for _, i := range whole.cuts {
			c := *f.cuts[i]
			if down := c.layers.sum(); down[0] > 0 && f.waitsFor(m, c.part) {
				c.Loss *= min(1, down.Rate()*longTurn/down[0])
			}
			recent.cuts = append(recent.cuts, f.add(&c))
		}
		met = append(met, recent)
	}
	return met
}

// waitsFor reports whether m begins no turn while a part, which may be model.None, is down.
func (f *finder) waitsFor(m *model.Maintenance, part int) bool {
	isHidden := func(mode model.Mode) bool { return mode.Kind.Hidden() }
	return !m.Anyway && part != model.None && slices.Contains(m.Takes, part) &&
		!slices.ContainsFunc(f.Sys.Parts[part].Modes, isHidden)
}
