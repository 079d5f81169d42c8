package failover

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/outside"
	"nines/model/analytic/internal/structure"
)

// A tie corrects the results of a standby whose members can fail together, such as two regions with a common cause.
// All members are then down at once more often than if they were independent.
type tie struct {
	// wait describes the time in which all stacks are down. Its Share is the added share of time. Its Rate counts only
	// the outages that end without a failover, per second.
	wait outside.Spell

	shareError      float64 // absolute error of the standby's unavailability
	rateError       float64 // absolute error of its failovers per second
	activeTimeError float64 // relative error of all results, from the uncertainty in how long each stack stays active
}

// minWait is a lower limit, in seconds, on the mean duration of the outages in tie.wait. Without it, those outages
// would vanish whenever their calculated share of time is close to zero.
const minWait = 1e-3

// correctForTie returns the correction for stacks that fail together, or the zero tie if f.tied is false. The stacks
// must be alike, or there must be only two and neither may have partial outages. Otherwise it returns an error.
//
// A joint outage is one in which all stacks are down. If the active stack recovers first, no failover happens, so
// correctForTie lowers the rate of detected outages in each element of stacks. It assumes that each stack is equally
// likely to recover first. The error estimates in the result allow for the active stack being always or never first.
func (f *failover) correctForTie(stacks []stack) (tie, error) {
	if !f.tied {
		return tie{}, nil
	}
	alike := areAlike(stacks)
	// Among stacks that differ, a common failure also affects which stack is active and how many requests it serves.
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

	// The standby that addSmallStandby builds treats the stacks as independent, so it already has the joint outages
	// that happen by chance. Add only the excess.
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
	// Without failback, each stack stays active for 1/Rate on average. An error in the rates matters most for the stack
	// with the lower rate.
	failsBack := f.node.Waiting.Returns
	if !alike && !failsBack { // There are exactly two stacks.
		t.activeTimeError = t.rateError / min(stacks[0].afterDetection.Rate, stacks[1].afterDetection.Rate)
	}
	for i := range stacks {
		stacks[i].removeDetectedOutages(withoutFailover)
	}
	// Stacks that fail at the same moment need one detection time. A stack that fails after the others needs another.
	// Take half of the time until detection as the error.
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
