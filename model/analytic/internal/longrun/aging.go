package longrun

import (
	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

// boundByRepairShare adds bounds on the availability to the report of t, both as a share of requests and as a share of
// time. It is for a target that depends on parts that both interact and age. The argument aging lists the groups of
// such parts. The worse bound is given as the value. Frequencies and the causes of downtime are omitted.
//
// The Markov chain of a group approximates each lifetime by exponential phases. These match its mean and variance but
// not its left tail. So they say nothing about how rarely a second part fails soon after the first.
//
// But Little's law bounds the share of time in which anything in the groups is being repaired. That share is at most
// the rate of all failures times the duration of a recovery. For the rest of the time the groups are fully operational.
// If the share exceeds coupled.MostLoad, all measures are omitted.
func (l *Solution) boundByRepairShare(t *structure.Target, aging []*structure.Group) {
	repairing := 0.0 // the bound on that share
	// Also count the share of time in the states that a truncated chain leaves out.
	if t.Truncation != nil {
		repairing = t.Truncation.Share
	}
	for _, g := range aging {
		repairing += impairedShareBound(g)
	}
	t.Omit(model.Aging, result.Budget) // Budget is the causes of downtime
	if repairing > coupled.MostLoad {
		t.Omit(model.Aging, result.OfOutages...)
		t.Omit(model.Aging, model.Availability, model.Unavailability, model.Nines, model.TimeUp,
			model.WrongShare, model.Degraded, model.CompleteOutages)
		return
	}
	// A block is the variable that represents a group in the decision diagram.
	groups := make([]*structure.Block, len(aging))
	for i, g := range aging {
		groups[i] = g.Block
	}
	// These probabilities hold while the aging groups never fail and all other components are in their steady state.
	operational := l.Weigh(structure.Override(groups, structure.Perfect, structure.LongRun))
	// worst bounds the overall probability of an event that has the probability p while the groups are fully
	// operational. During repairs the event may never or always happen.
	worst := func(p float64) value.Interval {
		least := (1 - repairing) * p
		return value.Bracket(least, 1, min(least+repairing, 1)) // the best estimate, 1, is clamped to the upper bound
	}
	// bounds returns intervals for the probabilities that the Boolean function f is true (Up) and false (Down).
	bounds := func(f bdd.Ref) value.Chance {
		p := operational.Prob(f)
		if f == bdd.True || f == bdd.False {
			return value.Certainly(p.P, p.Q)
		}
		up := worst(p.P)
		up.Best = up.Low
		return value.Chance{Up: up, Down: worst(p.Q)}
	}
	t.Basis = value.Basis{
		Note: "components that age also interact, so the solver only bounded the effect of their repairs",
	}
	// Right is true when a request succeeds, and Wrong when it gets a wrong answer.
	t.AddShares(bounds(t.Right), bounds(t.Up), bounds(t.Wrong.Not()).Down)
	if l.Request.Wants(model.Degraded) {
		// Diff is the probability that t is up but not fully operational.
		t.Add(model.Degraded, worst(operational.Diff(t.Up, t.Full)), t.Basis)
	}
	t.Down = 0 // the unavailability to divide among causes; a bound cannot be divided
	t.Omit(model.Aging, outageMeasuresAnd(model.CompleteOutages)...)
}

// impairedShareBound bounds the share of time in which group g is not fully operational. That is the share of time
// under repair. If g can be impaired without any repair under way, the only bound is 1.
func impairedShareBound(g *structure.Group) float64 {
	share := g.Chain.RepairShare()
	for i, v := range g.Values {
		// v is the group's value in state i, which is how that state looks from outside. Value 0 looks fully
		// operational. The value g.Truncated represents the states that the chain leaves out.
		looksImpaired := v != 0 && v != g.Truncated
		if looksImpaired && g.Chain.Failed(g.Chain.State(i)) == 0 {
			return 1
		}
	}
	return share
}
