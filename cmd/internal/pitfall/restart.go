package pitfall

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/quantity"
	"nines/model"
	"nines/model/dist"
)

// restartDependencyNote returns a note for replicas with `needs X` directly after their repair time. That looks as if
// only the repair needed X, but it means that all replicas go down with X.
//
// There is a note only if both of these hold:
//   - The group's downtime as written is at least twice what it would be if X only blocked repairs.
//   - The dependency on X changes the downtime of a top-level service or system by a factor of 1.5.
//
// There is no note if X is declared as a domain.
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
		x, xOK := ratesOf(dependency)
		if !replicaOK || !xOK {
			continue
		}
		// The unavailability of the group if X never fails, if X only blocks repairs, and as written. As written, the
		// group is also down whenever X is.
		neverFails := rates{failure: 0, repair: 1}
		independent := groupUnavailability(n.K, len(replicas), replicaRates, neverFails)
		blocked := groupUnavailability(n.K, len(replicas), replicaRates, x)
		written := independent + (1-independent)*x.failure/(x.failure+x.repair)
		withoutDependency := func(sys *model.System) {
			for _, part := range replicas {
				sys.Parts[part].Place = dependency.Place // the domain around X, if there is one
			}
		}
		dependencyMatters := c.compareDependents(node, mediumFactor, withoutDependency) != nil
		if written < largeFactor*blocked || !dependencyMatters {
			continue
		}
		name := declaredName(dependency)
		problem := fmt.Sprintf("`needs %s` takes every `%s` down whenever `%s` is down, not only its repair.",
			name, declaredName(p), name)
		effect := fmt.Sprintf("If they need `%s` only to restart, the two cause about %s of downtime per year, not %s.",
			name, quantity.Duration(blocked*model.Year), quantity.Duration(written*model.Year))
		return &model.Diagnostic{
			Code:    "N321",
			Pos:     p.Pos,
			Summary: problem + " " + effect,
			Help:    fmt.Sprintf("If they need it only to restart, write `needs %s to start`.", name),
		}
	}
	return nil
}

// redundantReplicas returns the members of n if they are at most maxGroupMembers replicas of one component in one
// failure domain, and n is a group with spares and without a capacity. Otherwise it returns nil.
func redundantReplicas(sys *model.System, n *model.Node) []int {
	isGroup := n.Kind == model.AtLeast || n.Kind == model.Pool // AtLeast is a k-out-of-n group
	needsAll := n.K == len(n.Children)                         // K is the number of members that must be up
	hasCapacity := n.Loads != nil
	if !isGroup || needsAll || hasCapacity {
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

// needsAfterRepair reports whether the source of p has `needs X` right after a failure mode with a repair time, where X
// is dependency. It is false if X is declared as a domain, because the author then meant X to take p down.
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
//
// It solves the balance equations of a Markov chain, one level at a time. Level i has two states with i failed
// replicas: up[i], in which the dependency is up, and down[i]. The flow into down[i] comes from up[i] and down[i-1],
// which gives its weight. The flows between levels i and i+1 are equal, which gives the weight of up[i+1].
func groupUnavailability(k, n int, replica, dependency rates) float64 {
	up := 1.0       // up[0]; the weights are probabilities up to a common factor
	arriving := 0.0 // the flow from down[i-1] to down[i]
	total := 0.0
	unavailable := 0.0
	for failed := 0; failed <= n; failed++ {
		failure := float64(n-failed) * replica.failure // the rate at which one more replica fails
		// down[failed] is the flow into that state divided by the rate of leaving it.
		down := (up*dependency.failure + arriving) / (dependency.repair + failure)
		total += up + down
		if n-failed < k {
			unavailable += up + down
		}
		arriving = down * failure
		// Failures lead to the next level as often as repairs lead back, and repairs start only from up[failed+1].
		up = (up + down) * failure / (float64(failed+1) * replica.repair)
	}
	return unavailable / total
}
