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
	members   []int   // those of their members that it belongs to, unless that is all of them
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
	toleratedAbove := map[int]float64{} // by node
	for node, n := range sys.Nodes {
		if n.Tolerates > 0 {
			addWait(node, sys.PartsBehind(node))
			for _, below := range sys.HardBelow(node) {
				toleratedAbove[below] = max(toleratedAbove[below], n.Tolerates)
			}
		}
	}
	for node, n := range sys.Nodes {
		if w := n.Waiting; w != nil {
			addWait(node, sys.PartsBehind(w.Needs...))
			if w.Rate < 1 { // A spare that fails less while it waits is more often still down from its last turn.
				addWait(node, sys.PartsBehind(n.Children[n.ActiveCount():]...))
			}
		}
		if reacts(&n) {
			l.addReaction(roles, node, toleratedAbove[node])
		}
	}
	return roles
}

// reacts reports whether n fails over, elects a leader or removes members.
func reacts(n *model.Node) bool { return n.Waiting != nil || n.Elect != nil || n.Health != nil }

// addReaction adds the node group to the roles of the declarations to which it reacts first. above is the time in seconds for
// which its callers tolerate its outages.
func (l *Graph) addReaction(roles map[string]*repairRole, group int, above float64) {
	n := &l.sys.Nodes[group]
	members := map[string][]int{} // by declaration
	for _, member := range n.Children {
		for part, path := range l.pathsFrom(member) {
			for _, name := range l.assumedNames([]int{part}) {
				roles[name].peak = max(roles[name].peak, path.costliestRepair(n.Waiting, above))
				members[name] = append(members[name], member)
			}
		}
	}
	for name, own := range members {
		r := roles[name]
		r.failovers = append(r.failovers, group)
		if own = slices.Compact(own); len(own) < len(n.Children) {
			r.members = append(r.members, own...)
		}
	}
}

// An outagePath says what becomes of the outages of a part on their way up to a member of a group.
type outagePath struct {
	tolerated float64 // the seconds for which they are hidden
	overlap   float64 // the number of them that must overlap, which divides their length
}

// pathsFrom returns the paths from a member to its parts, except for those to which a group inside it reacts.
func (l *Graph) pathsFrom(member int) map[int]outagePath {
	paths := map[int]outagePath{}
	seen := map[int]bool{}
	var visit func(node int, path outagePath)
	visit = func(node int, path outagePath) {
		n := &l.sys.Nodes[node]
		if seen[node] || reacts(n) {
			return
		}
		seen[node] = true
		path.tolerated += n.Tolerates
		switch n.Kind {
		case model.Leaf:
			for _, part := range l.sys.WithSurroundings(n.Part) {
				paths[part] = path
			}
		case model.AtLeast, model.Pool, model.Quorum, model.Else:
			path.overlap *= float64(len(n.Children) - max(n.K, 1) + 1)
		}
		for _, child := range n.Children {
			visit(child, path)
		}
	}
	visit(member, outagePath{overlap: 1})
	return paths
}

// costliestRepair returns the repair time with which a given unavailability costs the failover w most. w may be nil. above
// is the time for which its callers tolerate its outages.
//
// If the outages of the member last r, their number is in proportion to 1/r, and the share exp(-tolerated/r) is not hidden.
// The share p of those outlasts the detection, and then costs the switch too.
func (path outagePath) costliestRepair(w *model.Waiting, above float64) float64 {
	if w == nil { // It has no threshold, so only the tolerance hides short outages.
		return min(max(path.overlap*path.tolerated, model.ShortestRepair), model.LongestRepair)
	}
	cost := func(repair float64) float64 {
		r := repair / path.overlap
		p := r / (r + w.Detect.Mean())
		detecting := (1 - p) * math.Exp(-above/r) // the share of the outage time that the callers lose to the detection
		if fixed, isFixed := w.Detect.(dist.Fixed); isFixed {
			p = math.Exp(-fixed.Time / r)
			detecting = max(0, math.Exp(-above/r)-p)
		}
		return math.Exp(-path.tolerated/r) * (detecting + p*w.Switch.Mean()/r)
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
	limitsMean := func(q model.Requirement) bool { return q.IsAboutOutageLength() }
	if slices.ContainsFunc(l.sys.Requirements, limitsMean) { // A mean is at an extreme if some groups have nearly all outages.
		mixes = mixesOf(roles, true)
	}
	if mixes == nil {
		mixes = mixesOf(roles, false)
	}
	for name, r := range roles {
		if mixes == nil && r.isIrregular() {
			unbounded = append(unbounded, name)
		}
	}
	return mixes, unbounded
}

// isIrregular reports whether the extremes of a result may need another time than the peak for the declaration, while
// others have theirs. A member that seldom outlasts the detection, for one, stays active and spares the others.
func (r *repairRole) isIrregular() bool {
	return r.waits != nil || r.peak > model.ShortestRepair && r.members != nil
}

// mixesOf returns all combinations of the extreme times of some groups, or nil if there are too many. Irregular declarations
// form a group with those of the same role. The others form one group or, with byFailover, one for each failover.
func mixesOf(roles map[string]*repairRole, byFailover bool) []map[string]float64 {
	const most = 32
	groups := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(roles)) {
		key := ""
		if r := roles[name]; r.isIrregular() {
			key = fmt.Sprint(r.failovers, r.members, slices.Compact(r.waits))
		} else if byFailover {
			key = fmt.Sprint(r.failovers)
		}
		groups[key] = append(groups[key], name)
	}
	const ownPeak = 0
	mixes := []map[string]float64{{}}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		times := []float64{ownPeak, model.LongestRepair}
		if r := roles[groups[key][0]]; r.isIrregular() && r.peak > model.ShortestRepair {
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
