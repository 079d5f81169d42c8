package failover

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
)

// A tie is the correction for a standby whose stacks (members that are whole services) are all down at once more often
// than by chance.
//
// An outside.Spell describes one kind of outage by its share of time (Share) and its frequency per second (Rate). Each
// stack has several spells. Complete covers the outages in which all requests fail, and Any those in which at least
// some fail. afterDetection is what is left of its outages once the standby has detected them.
type tie struct {
	// wait holds the share of time in which the standby waits for any stack to come up, and how often such a wait ends
	// without a failover.
	wait outside.Spell

	shareError float64 // absolute error of the standby's unavailability
	rateError  float64 // absolute error of its failovers per second
	turnError  float64 // relative error of all results, from the uncertainty in how long each stack stays active
}

// minWait is the shortest mean duration, in seconds, of an outage that ends without a failover. It keeps these outages
// from vanishing when their share of time is too small to tell apart from chance.
const minWait = 1e-3

// untie returns the correction for stacks that fail together, or the zero tie if f.tied is false. It computes the
// outages in which all stacks are down by treating the stacks as one subsystem. It returns an error if the stacks
// differ and either there are more than two, or one of them has partial outages.
//
// If the active stack is the first to come up from a joint outage, there is no failover. untie changes the elements of
// stacks to remove these cases from their detected outages. It assumes that each stack is equally likely to come up
// first. The error covers the extremes, in which the active stack is always first or never first.
func (f *failover) untie(stacks []stack) (tie, error) {
	if !f.tied {
		return tie{}, nil
	}
	near := func(a, b float64) bool { return math.Abs(a-b) <= 0.01*a } // within 1 %
	// The stacks are alike if they have about the same rate of detected outages and share of failed requests (Lost).
	alike := true
	for _, s := range stacks {
		alike = alike && near(s.afterDetection.Rate, stacks[0].afterDetection.Rate) && near(s.Lost, stacks[0].Lost)
	}
	// If the stacks differ, their common failures also decide which is active, and how many requests it then serves.
	canBePartlyDown := slices.ContainsFunc(stacks, func(s stack) bool { return !near(s.Any.Share, s.Complete.Share) })
	if !alike && (len(stacks) > 2 || canBePartlyDown) {
		return tie{}, f.refuse("its members differ and can fail together")
	}

	// Solve a gate that is up while any stack is up, counting only failures that the standby can detect.
	_, known := f.views() // the system with only those failures
	known.System = structure.Clone(known.System)
	anyStack := model.NewNode(model.AtLeast, f.node.Children...)
	anyStack.K = 1
	all, err := outside.OutagesOf(f.ctx, &known, structure.AddNode(known.System, anyStack), f.limits)
	if err != nil {
		return tie{}, err
	}
	// noticed is what is left of the joint outages after the detection time.
	noticed, err := all.Outlasting(f.node.Waiting.Detect)
	if err != nil {
		return tie{}, err
	}

	// The standby of equivalent parts (see addSmallStandby) already has the joint outages of independent stacks. Only
	// the excess is added.
	byChance := outside.Spell{Share: 1}
	for _, s := range stacks {
		// Add one stack at a time. A joint outage begins when s fails while all earlier stacks are down, or vice versa.
		byChance = outside.Spell{
			Share: byChance.Share * s.afterDetection.Share,
			Rate:  byChance.Rate*s.afterDetection.Share + byChance.Share*s.afterDetection.Rate,
		}
	}
	excess := noticed.Minus(byChance)
	if excess.Rate == 0 { // no outages to remove, so only the error remains
		return tie{shareError: all.Complete.Share - noticed.Share + excess.Share}, nil
	}
	n := float64(len(stacks))
	withoutFailover := excess.Rate / n
	t := tie{
		wait:      outside.Spell{Share: max(excess.Share, withoutFailover*minWait), Rate: withoutFailover},
		rateError: excess.Rate * (1 - 1/n), // the gap to the extreme in which the active stack is always first
	}
	// Without failback (Returns), the more reliable stack stays active until it fails by itself.
	if !alike && !f.node.Waiting.Returns {
		t.turnError = t.rateError / min(stacks[0].afterDetection.Rate, stacks[1].afterDetection.Rate)
	}
	for i := range stacks {
		s := &stacks[i]
		// The share of the detected outages that end in a failover.
		left := max(0, 1-withoutFailover/s.afterDetection.Rate)
		s.afterDetection.Rate *= left
		// shortAndLong is afterDetection divided by duration. Identical stacks share the slice, so copy it.
		s.shortAndLong = slices.Clone(s.shortAndLong)
		for k, spell := range s.shortAndLong {
			s.shortAndLong[k] = outside.Spell{}.Plus(left, spell) // scales the spell by left
		}
	}
	// The time until a joint outage is detected counts once if the stacks fail together, but again if one stack fails
	// after the others. Half of that time is taken as the error.
	detectionError := (all.Complete.Share - noticed.Share) / 2
	t.shareError = all.Error*noticed.Share + t.rateError*f.node.Waiting.Switch.Mean() + detectionError
	return t, nil
}
