package longrun

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

// boundByRepairShare reports bounds for t, which depends on the groups in ageing, whose parts age.
//
// Exponential phases match the mean and variance of a lifetime but not its left tail, so they say nothing about how seldom a second part
// fails soon after the first. What is certain is an upper bound on the share of the time that anything in the groups is being repaired: the rate
// of all failures times the duration of a recovery (Little's law). For the rest of the time the groups are fully operational. This bounds
// the shares; the worse bound is given as the value. Frequencies are absent, and so is everything if the bound is above coupled.MostLoad.
func (l *Solution) boundByRepairShare(t *structure.Target, ageing []*structure.Group) {
	repairing := 0.0
	if t.Truncation != nil {
		repairing = t.Truncation.Share
	}
	for _, g := range ageing {
		share := g.Chain.RepairShare()
		for i, v := range g.Values {
			if v != 0 && v != g.Truncated && g.Chain.Failed(g.Chain.State(i)) == 0 {
				share = 1 // the group can have another value without any failure
			}
		}
		repairing += share
	}
	t.Omit(model.Aging, result.Budget)
	if repairing > coupled.MostLoad {
		t.Omit(model.Aging, result.OfOutages...)
		t.Omit(model.Aging, model.Availability, model.Unavailability, model.Nines, model.TimeUp, model.WrongShare, model.Degraded, model.CompleteOutages)
		return
	}
	groups := lists.Map(ageing, func(g *structure.Group) *structure.Block { return g.Block })
	operational := l.Weigh(structure.Override(groups, structure.Perfect, structure.LongRun))
	worst := func(p float64) value.Interval {
		least := (1 - repairing) * p
		return value.Bracket(least, 1, min(least+repairing, 1))
	}
	bounds := func(f bdd.Ref) value.Chance {
		p := operational.Prob(f)
		if f == bdd.True || f == bdd.False {
			return value.Certainly(p.P, p.Q)
		}
		up := worst(p.P)
		up.Best = up.Low
		return value.Chance{Up: up, Down: worst(p.Q)}
	}
	t.Basis = value.Basis{Note: "components that age also interact, so the solver only bounded the effect of their repairs"}
	if t.AddShares(bounds(t.Right), bounds(t.Up), bounds(t.Wrong.Not()).Down); l.Request.Wants(model.Degraded) {
		t.Add(model.Degraded, worst(operational.Diff(t.Up, t.Full)), t.Basis)
	}
	t.Down = 0 // a bound cannot be divided among causes
	t.Omit(model.Aging, append(slices.Clip(result.OfOutages), model.CompleteOutages)...)
}
