package budget

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// A dependence group is a set of components (parts) that interact in time, and has one Markov chain. It is a single
// player in the Shapley game, so its cost must be divided further. A cost is an amount of unavailability.
//
// In the decision diagram, the group is one variable, called its block. Each value of the block represents the states
// of the chain that look the same from outside. The cost of each value is divided among the states with that value, in
// proportion to their probabilities. The cost of a state is divided equally among its causes (culprits).
//
// The causes of a group are numbered: first its parts, then the detection time of each part, and then all other causes.

// A stateCauses holds the causes to blame in each state of a dependence group. A reliance says which parts, standbys
// and quorums of the group a target depends on. Targets with the same reliance share a stateCauses.
type stateCauses struct {
	reliance *model.Reliance
	culprits []model.Culprit // by number
	causes   [][]int         // by state: the numbers of its causes
}

// stateCausesOf returns the causes of downtime to blame in each state of g. needs says what the target depends on. It
// reuses the previous result for g if that was for a target that depends on the same members of g.
func (d *Divider) stateCausesOf(g *structure.Group, needs *model.Needs) *stateCauses {
	reliance := needs.RelianceOn(g.Coupled)
	// A member counts as needed directly if its own condition is visible outside the group.
	for i := range reliance.Direct {
		reliance.Direct[i] = slices.Contains(g.SeenParts, i) || slices.Contains(g.SeenDomains, i)
	}
	cached := d.causesByGroup[g]
	if cached != nil && sameReliance(cached.reliance, reliance) {
		return cached
	}
	b := &stateCauses{reliance: reliance, culprits: d.culpritsOfParts(g), causes: make([][]int, len(g.Values))}
	numbers := map[model.Culprit]int{}
	for number, culprit := range b.culprits {
		numbers[culprit] = number
	}
	for i := range b.causes {
		// Blame lists the causes of downtime in state i. A cause that has no number yet gets the next one.
		for _, culprit := range g.Blame(g.Chain.State(i), reliance) {
			number, known := numbers[culprit]
			if !known {
				number = len(b.culprits)
				numbers[culprit] = number
				b.culprits = append(b.culprits, culprit)
			}
			b.causes[i] = append(b.causes[i], number)
		}
	}
	d.causesByGroup[g] = b
	return b
}

// culpritsOfParts returns the causes that every group has: the failure of each part of g, and then the detection time
// of each part.
func (d *Divider) culpritsOfParts(g *structure.Group) []model.Culprit {
	var failures, detections []model.Culprit
	for _, part := range g.Parts {
		culprit := model.Culprit{Event: d.Sys.PartEvent(part), Owner: d.Sys.Parts[part].Owner}
		failures = append(failures, culprit)
		culprit.Name += model.DetectionSuffix
		detections = append(detections, culprit)
	}
	return append(failures, detections...)
}

// sameReliance reports whether a and b depend on the same parts, standbys and quorums.
func sameReliance(a, b *model.Reliance) bool {
	return slices.Equal(a.Parts, b.Parts) && slices.Equal(a.Groups, b.Groups)
}

// addGroup divides the cost of g among its causes and adds them to tally. costs[v] is the cost of the value v of g's
// block. states holds the probability of each state of its chain, and needs is what the target depends on.
//
// The cost of a value is divided among its states in proportion to their probabilities, and the cost of a state
// equally among its causes. Interchangeable parts get equal amounts.
func (d *Divider) addGroup(tally *Tally, g *structure.Group, costs, states []float64, needs *model.Needs) {
	b := d.stateCausesOf(g, needs)
	shares := make([]float64, len(b.culprits))
	byValue := make([][]float64, len(costs)) // by value and cause: the probability that is blamed on the cause
	for v := range byValue {
		byValue[v] = make([]float64, len(shares))
	}
	// g.Values gives the value of the block in each state.
	for i, v := range g.Values {
		for _, k := range b.causes[i] {
			byValue[v][k] += states[i] / float64(len(b.causes[i]))
		}
	}
	// p is the probability of value v.
	for v, p := range g.ByValue(states) {
		if math.IsInf(1/p, 1) { // the value is too unlikely to divide by its probability
			continue
		}
		// Interchangeable parts share their blame equally, both for their failures and for their detection times.
		failures, detections := byValue[v][:len(g.Parts)], byValue[v][len(g.Parts):]
		g.AverageLumped(func(part int) *float64 { return &failures[part] })
		g.AverageLumped(func(part int) *float64 { return &detections[part] })
		for k, share := range byValue[v] {
			shares[k] += share / p * costs[v]
		}
	}
	for k, share := range shares {
		if share != 0 {
			tally.add(b.culprits[k].Event, b.culprits[k].Owner, share)
		}
	}
}
