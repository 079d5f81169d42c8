package improve

import (
	"math"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// This file confirms results by simulation. For some models, the solver has only an approximation of unknown error. The
// search uses it because it is fast and ranks changes well enough. But it can be off by a factor of three, so every
// result that a plan reports or relies on is simulated. The same goes for the results of short histories.

// confirm returns the simulated unavailability of the planner's target with the chosen changes.
func (p *planner) confirm(chosen set) (model.Value, error) {
	edits := p.edits(chosen)
	rating, err := p.opts.Rater.Simulate(p.ctx, p.change(edits, answer.Trial))
	p.countEvents(edits, rating)
	return rating.Down, p.orUnknown(err)
}

// confirmedOutcome returns an upper bound on the unavailability, and the added monthly cost, of the model with the
// chosen changes. If the solver has only an approximation of unknown error, the bound comes from a simulation. If that
// simulation fails, the bound is +Inf.
func (p *planner) confirmedOutcome(chosen set) outcome {
	o := p.outcomeWith(chosen)
	if !o.unconfirmed {
		return o
	}
	o.unconfirmed = false
	o.unavailability = math.Inf(1)
	if v, err := p.confirm(chosen); err == nil {
		o.unavailability = v.Most() // the upper bound
		o.value = v.Value
	}
	return o
}

// surelyReaches reports whether an upper bound on the unavailability with the chosen changes is at most p.goal. If the
// solver has only an approximation of unknown error, the bound comes from a simulation.
func (p *planner) surelyReaches(chosen set) bool {
	return p.confirmedOutcome(chosen).unavailability <= p.goal
}
