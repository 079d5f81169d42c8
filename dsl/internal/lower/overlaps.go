package lower

import (
	"maps"
	"math"
	"slices"

	"nines/model"
)

// An overlap describes the further failures that a group needs, besides that of one part, in order to fail requests.
type overlap struct {
	failures int     // how many it needs at least
	down     float64 // the sum of the unavailabilities of the parts that can have them
	rate     float64 // the sum of their failure rates
	served   float64 // if it needs none: the share of the requests that it still serves
}

// overlapNeeded returns the overlap with which a watcher fails requests after it has removed the members inside a part.
func (l *Graph) overlapNeeded(w watcher, d watchedPart) (x overlap) {
	n := &l.sys.Nodes[w.node]
	if !l.countsMembers(n) || d.triggered != nil { // a shock can take the other members too
		return x
	}
	var capacities []float64 // of the remaining members, as shares of the peak load
	capacityOf := l.capacityShares(w.node)
	stops := map[int]int{} // by part: how many of them it takes down
	enclosing := l.sys.Enclosing(d.part)
	for position, child := range n.Children {
		surroundings := l.sys.WithSurroundings(l.sys.Nodes[child].Part)
		if slices.Contains(surroundings, d.part) {
			continue
		}
		capacities = append(capacities, capacityOf[position])
		for _, around := range surroundings {
			stops[around]++
		}
	}
	mostStopped := 1
	for _, around := range slices.Sorted(maps.Keys(stops)) {
		if slices.Contains(enclosing, around) { // its failure stops the part anyway
			continue
		}
		mostStopped = max(mostStopped, stops[around])
		for i, m := range l.sys.Parts[around].DeclaredModes() {
			every := l.sys.ShortestTimeToFailure(around, m.Every)
			x.down += (faultLength(m) + meanReadmission(w.health)) / every
			x.rate += 1 / every
			if l.sys.ShockOf(around, i) != model.None {
				mostStopped = len(capacities)
			}
		}
		if static := l.sys.Parts[around].Static; static != nil {
			x.down += static.Q
		}
	}
	x.down = min(1, x.down)
	if len(capacities) < max(n.K, 1) {
		return x
	}
	slices.Sort(capacities) // At worst, the largest members fail first.
	total := 0.0
	for i, capacity := range capacities {
		total += capacity
		if needed := i + 1; needed >= n.K && total >= 1-ShareTolerance {
			x.failures = 1 + (len(capacities)-needed)/mostStopped
			return x
		}
	}
	x.served = total * (1 - x.down)
	return x
}

// countsMembers reports whether n works with any K of its children, given enough capacity, and these are components.
func (l *Graph) countsMembers(n *model.Node) bool {
	if slices.ContainsFunc(n.Children, func(child int) bool { return l.sys.Nodes[child].Kind != model.Leaf }) {
		return false
	}
	if w := n.Waiting; w != nil {
		return !n.CapacityVaries() && w.Needs == nil && (w.Succeeds.Q == 0 || w.Else != nil)
	}
	return n.Kind == model.Pool || n.Kind == model.AtLeast || n.Kind == model.Quorum && n.Over == nil
}

// capacityShares returns the share of its peak load that each member of a group can serve.
func (l *Graph) capacityShares(group int) []float64 {
	for _, pool := range l.LimitedPools {
		if pool.Node == group {
			return pool.Shares
		}
	}
	n := &l.sys.Nodes[group]
	shares := slices.Repeat([]float64{1}, len(n.Children))
	if n.Kind != model.Pool || n.Loads == nil {
		return shares
	}
	peak := 0.0
	for _, time := range l.sys.Changes() {
		demand := 0.0
		for _, load := range n.Loads {
			if load.Hours.Open(time) {
				demand += max(0, load.Demand)
			}
		}
		peak = max(peak, demand)
	}
	for i, child := range n.Children {
		shares[i] = l.sys.Parts[l.sys.Nodes[child].Part].Carries() / peak
	}
	return shares
}

// chance returns an upper bound on the probability of the further failures at any one moment.
func (x overlap) chance() float64 { return math.Pow(x.down, float64(x.failures)) }

// during returns the outage from a period of the given seconds, which is the given share of the fault's length.
func (x overlap) during(seconds, share float64) outage {
	chance := x.chance()
	begins := 0.0 // the probability that the last of the failures comes in the period
	if x.failures > 0 {
		begins = seconds * x.rate * math.Pow(x.down, float64(x.failures-1))
	}
	return func(limit float64) (longer, decided float64) {
		if limit > 0 {
			return chance, min(1, begins+chance*share)
		}
		return chance, min(1, begins)
	}
}
