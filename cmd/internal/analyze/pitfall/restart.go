package pitfall

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/model/dist"
)

// restartDependencyNote returns a note for replicas with a clause such as `repair 5m needs registry`. That reads as if
// only the repair needed the registry, but it means that all replicas go down with the registry.
//
// It returns nil unless all of these hold:
//   - The group has at least twice the downtime that it would have if the dependency only blocked repairs.
//   - The dependency changes the downtime of a top-level service or system by a factor of 1.5.
//   - The dependency is not declared as a domain.
func (c *misreadingCheck) restartDependencyNote() *model.Diagnostic {
	sys := c.System
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		replicas := redundantReplicas(sys, n)
		if replicas == nil {
			continue
		}
		p := &sys.Parts[replicas[0]]
		dependency := &sys.Parts[p.Place] // `needs X` makes X the failure domain (Place) of the replicas
		if !c.needsAfterRepair(p, dependency) {
			continue
		}
		replicaRates, replicaOK := ratesOf(p)
		dependencyRates, dependencyOK := ratesOf(dependency)
		if !replicaOK || !dependencyOK {
			continue
		}
		// Calculate the unavailability of the group if the dependency never fails, and if it only blocks repairs.
		neverFails := rates{failure: 0, repair: 1}
		ifNeverFails := groupUnavailability(n.K, len(replicas), replicaRates, neverFails)
		ifBlocksRepairs := groupUnavailability(n.K, len(replicas), replicaRates, dependencyRates)
		// As written, the group is also down whenever the dependency is, which is failure/(failure+repair) of the time.
		sumOfRates := dependencyRates.failure + dependencyRates.repair
		asWritten := ifNeverFails + (1-ifNeverFails)*dependencyRates.failure/sumOfRates
		withoutDependency := func(sys *model.System) {
			for _, part := range replicas {
				sys.Parts[part].Place = dependency.Place // the dependency's own failure domain, if it has one
			}
		}
		dependencyMatters := c.compareDependents(node, mediumFactor, withoutDependency) != nil
		if asWritten < largeFactor*ifBlocksRepairs || !dependencyMatters {
			continue
		}
		name := declaredName(dependency)
		problem := fmt.Sprintf("`needs %s` takes every `%s` down whenever `%s` is down, not only its repair.",
			name, declaredName(p), name)
		effect := fmt.Sprintf("If they need `%s` only to restart, the two cause about %s of downtime per year, not %s.",
			name, quantity.Duration(ifBlocksRepairs*model.Year), quantity.Duration(asWritten*model.Year))
		return &model.Diagnostic{
			Code:    "N321",
			Pos:     p.Pos,
			Summary: problem + " " + effect,
			Help:    fmt.Sprintf("If they need it only to restart, write `needs %s to start`.", name),
		}
	}
	return nil
}

// redundantReplicas returns the members of n if n is a simple redundant group, and otherwise nil. Such a group has
// spares and no capacity limit. Its members are replicas of one component, all in the same failure domain, and there
// are at most maxGroupMembers of them.
func redundantReplicas(sys *model.System, n *model.Node) []int {
	isGroup := n.Kind == model.AtLeast || n.Kind == model.Pool // AtLeast is a k-out-of-n group
	needsAll := n.K == len(n.Children)                         // K is the number of members that must be up
	hasCapacity := n.Loads != nil
	if !isGroup || needsAll || hasCapacity || n.Tries > 0 {
		return nil
	}
	replicas := replicasOf(sys, n)
	if replicas == nil || len(replicas) > maxGroupMembers {
		return nil
	}
	domain := sys.Parts[replicas[0]].Place
	isElsewhere := func(part int) bool { return sys.Parts[part].Place != domain }
	if domain == model.None || slices.ContainsFunc(replicas, isElsewhere) {
		return nil
	}
	return replicas
}

// needsAfterRepair reports whether the source of p has a clause such as `repair 5m needs X`, where X is the name of
// dependency. It is false if X is declared as a domain, because the author then meant X to take p down.
func (c *misreadingCheck) needsAfterRepair(p, dependency *model.Part) bool {
	if slices.Contains(strings.Fields(c.lineAt(dependency.Pos)), "domain") {
		return false
	}
	name := declaredName(dependency)
	for _, m := range p.Modes {
		words := c.wordsAfter(m.Pos)
		precedesNeeds := len(words) > 1 && words[0] == "needs" && strings.TrimRight(words[1], ",}") == name
		if m.Repair != nil && precedesNeeds {
			return true
		}
	}
	return false
}

// rates describes a component that alternates between up and down. Both rates are per second.
type rates struct{ failure, repair float64 }

// ratesOf combines the failure modes of p into one failure rate, which is their sum, and one repair rate, which is the
// inverse of the mean time to detect and repair. It reports false if p is never down, has a permanent failure, or can
// fail to start.
func ratesOf(p *model.Part) (rates, bool) {
	failure := 0.0
	down := 0.0 // the time down for each second up
	for _, m := range p.Modes {
		if m.Repair == nil || m.Starts != nil { // a permanent failure, or a failure to start, which has no rate
			return rates{}, false
		}
		failure += 1 / m.Every.Mean() // Every is the time to failure
		down += (meanOf(m.Detect) + m.Repair.Mean()) / m.Every.Mean()
	}
	return rates{failure: failure, repair: failure / down}, down > 0
}

// meanOf returns the mean of a distribution, or 0 if it is nil.
func meanOf(law dist.Law) float64 {
	if law == nil {
		return 0
	}
	return law.Mean()
}

// groupUnavailability returns the steady-state probability that fewer than k of n replicas are up, if their repairs
// pause while a dependency is down.
func groupUnavailability(k, n int, replica, dependency rates) float64 {
	// Solve the balance equations of a Markov chain for 0 failed replicas, then for 1, and so on. Each number has two
	// states: the dependency is up, or it is down. depUp and depDown are the probabilities of these states, up to a
	// common factor that the division by total removes.
	depUp := 1.0
	arriving := 0.0 // the flow into the depDown state from the one with one failed replica fewer
	total := 0.0
	unavailable := 0.0
	for failed := 0; failed <= n; failed++ {
		nextFailure := float64(n-failed) * replica.failure // the rate at which one more replica fails
		// The probability of a state is the flow into it, divided by the rate of leaving it.
		depDown := (depUp*dependency.failure + arriving) / (dependency.repair + nextFailure)
		total += depUp + depDown
		if n-failed < k {
			unavailable += depUp + depDown
		}
		arriving = depDown * nextFailure
		// The chain moves from failed to failed+1 as often as it moves back. Replicas fail in both states, but are
		// repaired only while the dependency is up. Equating the two flows gives depUp for failed+1.
		depUp = (depUp + depDown) * nextFailure / (float64(failed+1) * replica.repair)
	}
	return unavailable / total
}
