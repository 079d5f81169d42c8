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

	shareError      float64 // absolute error of the standby's unavailability
	rateError       float64 // absolute error of its failovers per second
	activeTimeError float64 // relative error of all results, from the uncertainty in how long each stack stays active
}

// minWait is the shortest mean duration, in seconds, of an outage that ends without a failover. It keeps these outages
// from vanishing when their share of time is too small to tell apart from chance.
const minWait = 1e-3

// correctForTie returns the correction for stacks that fail together, or the zero tie if f.tied is false. It computes
// the outages in which all stacks are down by treating the stacks as one subsystem. It returns an error if the stacks
// differ and either there are more than two, or one of them has partial outages.
//
// If the active stack is the first to come up from a joint outage, there is no failover. correctForTie changes the
// elements of stacks to remove these cases from their detected outages. It assumes that each stack is equally likely
// to come up first. The error covers the extremes, in which the active stack is always first or never first.
func (f *failover) correctForTie(stacks []stack) (tie, error) {
	if !f.tied {
		return tie{}, nil
	}
	alike := areAlike(stacks)
	// If the stacks differ, their common failures also decide which is active, and how many requests it then serves.
	canBePartlyDown := slices.ContainsFunc(stacks, func(s stack) bool { return !isNear(s.Any.Share, s.Complete.Share) })
	if !alike && (len(stacks) > 2 || canBePartlyDown) {
		return tie{}, f.refuse("its members differ and can fail together")
	}

	joint, err := f.jointOutages()
	if err != nil {
		return tie{}, err
	}
	afterDetection, err := joint.Outlasting(f.node.Waiting.Detect)
	if err != nil {
		return tie{}, err
	}
	shareUntilDetected := joint.Complete.Share - afterDetection.Share

	// The standby of equivalent parts (see addSmallStandby) already has the joint outages of independent stacks. Only
	// the excess is added.
	excess := afterDetection.Minus(jointOutagesByChance(stacks))
	if excess.Rate == 0 { // no outages to remove, so only the error remains
		return tie{shareError: shareUntilDetected + excess.Share}, nil
	}
	n := float64(len(stacks))
	withoutFailover := excess.Rate / n // The active stack comes up first in one of n joint outages.
	t := tie{
		wait:      outside.Spell{Share: max(excess.Share, withoutFailover*minWait), Rate: withoutFailover},
		rateError: excess.Rate * (1 - 1/n), // the gap to the extreme in which the active stack is always first
	}
	// Without failback (Returns), each stack stays active for 1/Rate on average. An error in the rates changes that
	// time the most for the stack with the lower rate. Stacks that differ are always two.
	if !alike && !f.node.Waiting.Returns {
		t.activeTimeError = t.rateError / min(stacks[0].afterDetection.Rate, stacks[1].afterDetection.Rate)
	}
	for i := range stacks {
		stacks[i].removeDetectedOutages(withoutFailover)
	}
	// The time until a joint outage is detected counts once if the stacks fail together, but again if one stack fails
	// after the others. Half of that time is taken as the error.
	detectionError := shareUntilDetected / 2
	t.shareError = joint.Error*afterDetection.Share + t.rateError*f.node.Waiting.Switch.Mean() + detectionError
	return t, nil
}

// isNear reports whether b is within 1 % of a.
func isNear(a, b float64) bool { return math.Abs(a-b) <= 0.01*a }

// areAlike reports whether all stacks have about the same rate of detected outages and share of failed requests.
func areAlike(stacks []stack) bool {
	first := stacks[0]
	for _, s := range stacks {
		if !isNear(s.afterDetection.Rate, first.afterDetection.Rate) || !isNear(s.Lost, first.Lost) {
			return false
		}
	}
	return true
}

// jointOutages returns the outages in which all stacks are down at once. It counts only the failures that the standby
// can detect.
func (f *failover) jointOutages() (*outside.Outages, error) {
	_, detectable := f.actualAndDetectable()
	detectable.System = structure.Clone(detectable.System)
	anyStackUp := model.NewNode(model.AtLeast, f.node.Children...)
	anyStackUp.K = 1
	node := structure.AddNode(detectable.System, anyStackUp)
	return outside.OutagesOf(f.ctx, &detectable, node, f.limits)
}

// jointOutagesByChance returns the outages in which all stacks would be known to be down if they were independent.
func jointOutagesByChance(stacks []stack) outside.Spell {
	joint := outside.Spell{Share: 1}
	for _, s := range stacks {
		// Add one stack at a time. A joint outage begins when s fails while all earlier stacks are down, or vice versa.
		joint = outside.Spell{
			Share: joint.Share * s.afterDetection.Share,
			Rate:  joint.Rate*s.afterDetection.Share + joint.Share*s.afterDetection.Rate,
		}
	}
	return joint
}

// removeDetectedOutages lowers the frequency of the detected outages of s by rate, but not below 0. It scales the short
// and the long outages down in the same proportion.
func (s *stack) removeDetectedOutages(rate float64) {
	remaining := max(0, 1-rate/s.afterDetection.Rate)
	s.afterDetection.Rate *= remaining
	s.shortAndLong = slices.Clone(s.shortAndLong) // Identical stacks share the slice.
	for k, spell := range s.shortAndLong {
		s.shortAndLong[k] = outside.Spell{}.Plus(remaining, spell) // 0 + remaining*spell
	}
}
