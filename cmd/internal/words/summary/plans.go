package summary

import (
	"math"
	"strings"

	"nines/model"
)

// This file says what to aim for next: a higher target, or further replicas after a plan.

// Negligible is the unavailability of a second a year. Below it, no further nine is suggested.
const Negligible = 1 / model.Year

// NextNine returns the availability with the next whole number of nines, such as "99.99%" if down is 0.0005.
func NextNine(down float64) string {
	const roundingMargin = 1e-9 // keeps a rounding error from turning 3 nines into 2.999...
	current := -math.Log10(down)
	nines := int(math.Floor(current+roundingMargin)) + 1
	switch nines {
	case 1:
		return "90%"
	case 2:
		return "99%"
	}
	return "99." + strings.Repeat("9", nines-2) + "%"
}

// ShareLeftIn returns the share of the loss after a plan that comes from the replicas to which one of its steps adds. A
// common cause does not count, because no replica prevents it. The result is 1 if the causes are unknown.
func ShareLeftIn(p *model.Plan, step model.Improvement) (share float64) {
	if !step.Change.Adds() || NeedsProvider(step) {
		return 0
	}
	if p.Left == nil {
		return 1
	}
	declared := func(name string) string { return model.Unindexed(name[strings.LastIndexByte(name, '.')+1:]) }
	for _, c := range p.Left {
		if c.Cause == model.Component.Cause() && declared(c.Name) == declared(step.Subject.Name) {
			share += c.Share
		}
	}
	return share
}

// NeedsMoreReplicas reports whether a plan misses its goal only because of the groups to which it adds replicas.
func NeedsMoreReplicas(p *model.Plan) bool {
	if p.Reached || p.Breaks != nil || p.Windows != nil || p.Left == nil && p.Goal == nil {
		return false
	}
	share := 0.0
	for _, step := range p.Steps {
		share += ShareLeftIn(p, step.Improvement)
	}
	before, after := p.Before.Value, p.After.Value
	allowed := p.Allowed
	if p.Goal != nil {
		f := FocusOfPlan(p)
		before, after = f.Loss(p.Goal.Before).Value, f.Loss(p.Goal.After).Value
		allowed = f.Allowed(p.Goal.Requirement)
	}
	const patience = 5 // further plans
	return share > 0 && (1-share)*after < allowed && MayReach(before, after, allowed, patience)
}

// MayReach reports whether a loss would fall to allowed in some more rounds, if each gains as much as that from before to
// after.
func MayReach(before, after, allowed float64, rounds int) bool {
	return after*math.Pow(after/before, float64(rounds)) <= allowed
}
