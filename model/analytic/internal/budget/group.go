package budget

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// This file divides the unavailability that is charged to a group of interacting components, such as a database with
// its standby. The Shapley game treats the whole group as one player. The report needs finer causes, such as a failure
// of the primary or the time to detect it.

// A stateCauses holds the causes to blame in each state of a group's Markov chain.
type stateCauses struct {
	reliance *model.Reliance // the parts, standbys and quorums of the group that the target depends on

	// culprits lists all causes. It begins with the failure of each part, followed by the detection time of each part.
	// Any other causes come last.
	culprits []model.Culprit

	causes [][]int // by state: its causes, as indexes of culprits
}

// stateCausesOf returns the causes of downtime to blame in each state of g. needs says what the target depends on. The
// last result for g is cached, and is reused if the next target depends on the same members of g.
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

// addGroup divides the cost of g among its causes and adds them to tally. A cost is an amount of unavailability.
//
// In the decision diagram, g is a single variable. States of its Markov chain that look the same from outside have the
// same value of that variable. costs holds the cost of each value, and states holds the probability of each state.
// needs says what the target depends on.
//
// The cost of a value is divided among its states in proportion to their probabilities. The cost of a state is divided
// equally among its causes. Interchangeable parts get equal amounts.
func (d *Divider) addGroup(tally *Tally, g *structure.Group, costs, states []float64, needs *model.Needs) {
	blame := d.stateCausesOf(g, needs)
	costByCause := make([]float64, len(blame.culprits))
	byValue := make([][]float64, len(costs)) // by value and cause: the probability that is blamed on the cause
	for v := range byValue {
		byValue[v] = make([]float64, len(costByCause))
	}
	for state, v := range g.Values {
		for _, cause := range blame.causes[state] {
			byValue[v][cause] += states[state] / float64(len(blame.causes[state]))
		}
	}
	for v, valueProb := range g.ByValue(states) {
		if math.IsInf(1/valueProb, 1) { // the value is too unlikely to divide by its probability
			continue
		}
		// Interchangeable parts share their blame equally, both for their failures and for their detection times.
		failures, detections := byValue[v][:len(g.Parts)], byValue[v][len(g.Parts):]
		g.AverageLumped(func(part int) *float64 { return &failures[part] })
		g.AverageLumped(func(part int) *float64 { return &detections[part] })
		for cause, causeProb := range byValue[v] {
			costByCause[cause] += causeProb / valueProb * costs[v]
		}
	}
	for cause, cost := range costByCause {
		if cost != 0 {
			tally.add(blame.culprits[cause].Event, blame.culprits[cause].Owner, cost)
		}
	}
}
