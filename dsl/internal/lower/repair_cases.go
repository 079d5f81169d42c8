package lower

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file chooses the repair times whose results enclose those of all others between model.ShortestRepair and
// model.LongestRepair. Equal times do that as long as each part costs most with short outages. Otherwise the cases also mix
// the times at which each part costs most and least.

// RepairCases returns the times to give to all parts at once. Frequent short outages cost the most, unless they end before
// anything reacts. So the times lie close together up to the longest delay.
func RepairCases(longestDelay float64) []float64 {
	const closestRatio, mostSteps = 1.2, 10 // A peak between two steps is missed by under 0.5% of what the reactions cost.
	times := []float64{model.ShortestRepair, model.LongestRepair}
	peak := min(longestDelay, model.LongestRepair)
	ratio := max(closestRatio, math.Pow(peak/model.ShortestRepair, 1.0/mostSteps))
	for ; peak > model.ShortestRepair*(1+ShareTolerance); peak /= ratio {
		times = append(times, peak)
	}
	return times
}

// A repairRole says how the cost of a declaration depends on its repair time.
type repairRole struct {
	peak      float64 // the time with which it costs its failover most
	failovers []int   // the nodes that react first to its outages
	waits     []int   // the nodes through which its long outages can cost more than short ones
}

// repairRoles returns the role of each declaration with an assumed repair time, by its name without indexes.
func (l *Graph) repairRoles() map[string]*repairRole {
	sys := l.sys
	roles := map[string]*repairRole{}
	for _, name := range l.AssumedNames() {
		roles[name] = &repairRole{peak: model.ShortestRepair}
	}
	addWait := func(node int, parts []int) {
		for _, name := range l.assumedNames(parts) {
			roles[name].waits = append(roles[name].waits, node)
		}
	}
	for part, p := range sys.Parts {
		if p.StartNeeds != nil && p.Kind != model.ColdStart {
			addWait(p.StartNeeds[0], sys.PartsBehind(p.StartNeeds...))
			for _, name := range l.assumedNames(sys.WithSurroundings(part)) { // Each of its outages costs a wait.
				roles[name].failovers = append(roles[name].failovers, p.StartNeeds[0])
			}
		}
	}
	for node, n := range sys.Nodes {
		if n.Tolerates > 0 {
			addWait(node, sys.PartsBehind(node))
		}
		if w := n.Waiting; w != nil {
			addWait(node, sys.PartsBehind(w.Needs...))
			if w.Rate < 1 { // A spare that fails less while it waits is more often still down from its last turn.
				addWait(node, sys.PartsBehind(n.Children[n.ActiveCount():]...))
			}
		}
		if !reacts(&n) {
			continue
		}
		for part, tolerated := range l.partsSeenBy(node) {
			for _, name := range l.assumedNames([]int{part}) {
				roles[name].peak = max(roles[name].peak, costliestRepair(n.Waiting, tolerated))
				roles[name].failovers = append(roles[name].failovers, node)
			}
		}
	}
	return roles
}

// reacts reports whether n fails over, elects a leader or removes members.
func reacts(n *model.Node) bool { return n.Waiting != nil || n.Elect != nil || n.Health != nil }

// partsSeenBy returns the parts to which the node group reacts first, each with the seconds for which its outages are
// tolerated on the way.
func (l *Graph) partsSeenBy(group int) map[int]float64 {
	parts := map[int]float64{}
	seen := map[int]bool{}
	var visit func(node int, tolerated float64)
	visit = func(node int, tolerated float64) {
		n := &l.sys.Nodes[node]
		if seen[node] || node != group && reacts(n) {
			return
		}
		seen[node] = true
		if n.Kind == model.Leaf {
			for _, part := range l.sys.WithSurroundings(n.Part) {
				parts[part] = max(parts[part], tolerated)
			}
		}
		for _, child := range n.Children {
			visit(child, tolerated+n.Tolerates)
		}
	}
	visit(group, 0)
	return parts
}

// costliestRepair returns the repair time r with which a given unavailability costs the failover w most. w may be nil.
//
// There are 1/r outages, of which the share exp(-tolerated/r) is noticed at all. Such an outage lasts for the detection
// time D, or r(1 - p) on average, where p is the chance that it outlasts D. In that case the switch follows.
func costliestRepair(w *model.Waiting, tolerated float64) float64 {
	if w == nil {
		return min(max(tolerated, model.ShortestRepair), model.LongestRepair)
	}
	cost := func(r float64) float64 {
		p := r / (r + w.Detect.Mean())
		if fixed, isFixed := w.Detect.(dist.Fixed); isFixed {
			p = math.Exp(-fixed.Time / r)
		}
		return math.Exp(-tolerated/r) * (1 - p + p*w.Switch.Mean()/r)
	}
	const step = 1.05
	peak := float64(model.ShortestRepair)
	for r := peak * step; r < model.LongestRepair; r *= step {
		if cost(r) > cost(peak) {
			peak = r
		}
	}
	return peak
}

// RepairMixes returns values for Assumptions.Mix whose results, with those of RepairCases, enclose all others. If that would
// take too many evaluations, it instead returns the declarations that are the reason.
func (l *Graph) RepairMixes() (mixes []map[string]float64, unbounded []string) {
	roles := l.repairRoles()
	// A mean over all outages is at an extreme if some groups have nearly all of them.
	limitsMean := func(q model.Requirement) bool { return q.IsAboutOutageLength() }
	if slices.ContainsFunc(l.sys.Requirements, limitsMean) {
		mixes = mixesOf(roles, func(*repairRole) bool { return true })
	}
	hasWaits := func(r *repairRole) bool { return r.waits != nil }
	if mixes == nil {
		mixes = mixesOf(roles, hasWaits)
	}
	for name, r := range roles {
		if mixes == nil && hasWaits(r) {
			unbounded = append(unbounded, name)
		}
	}
	return mixes, unbounded
}

// mixesOf returns all combinations of the extreme times of some groups, or nil if there are too many. Declarations that
// isApart selects form a group with those of the same role, and all others form one more.
func mixesOf(roles map[string]*repairRole, isApart func(*repairRole) bool) []map[string]float64 {
	const most = 32
	groups := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(roles)) {
		key := ""
		if r := roles[name]; isApart(r) {
			key = fmt.Sprint(slices.Compact(slices.Sorted(slices.Values(r.failovers))), slices.Compact(r.waits))
		}
		groups[key] = append(groups[key], name)
	}
	const ownPeak = 0
	mixes := []map[string]float64{{}}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		times := []float64{ownPeak, model.LongestRepair}
		if r := roles[groups[key][0]]; key != "" && r.peak > model.ShortestRepair {
			times = append(times, model.ShortestRepair)
		}
		var longer []map[string]float64
		for _, mix := range mixes {
			for _, seconds := range times {
				mix = maps.Clone(mix)
				for _, name := range groups[key] {
					mix[name] = cmp.Or(seconds, roles[name].peak)
				}
				longer = append(longer, mix)
			}
		}
		if mixes = longer; len(mixes) > most {
			return nil
		}
	}
	return mixes
}
