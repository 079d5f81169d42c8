package explain

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"nines/model"
	"nines/model/analytic/internal/lists"
)

// This file finds the capacities that are too small, and the rates that they need.

// maxRealDemand, in requests per second, is far below the artificial demand with which the compiler expresses a
// capacity that is a percentage.
const maxRealDemand = 1e20

// A shortage is a `capacity` clause that is too small for the demand in some state.
type shortage struct {
	edit     model.Edit // deletes the clause
	subject  model.Event
	replicas int     // that have this capacity, in the group that needs most
	needed   float64 // requests per second
	constant bool    // requests are dropped even when everything is up
	canGrow  bool    // more replicas would end it too
	affects  []model.Event
}

// capacityFixes proposes to raise each capacity that t depends on, and that is too small for the peak demand. The peak
// counts caches as empty and the primary of a fallback as down. A pool must carry it after its worst single failure.
//
// The capacities that are too small even with everything up share one fix, because raising one would only move the
// bottleneck. A target whose loads the compiler overstates gets no such fix.
func (p *proposer) capacityFixes(t model.Target) []model.Improvement {
	if t.Pessimistic && t.Approximation == model.SimplifiedRequests {
		return nil
	}
	var all []shortage
	for _, node := range hardDependencies(p.sys, t) {
		if p.sys.Nodes[node].Loads != nil {
			all = append(all, p.shortagesAt(node)...)
		}
	}
	var constant []shortage
	var fixes []model.Improvement
	for _, same := range lists.Group(all, func(s shortage) model.Edit { return s.edit }) {
		worst := slices.MaxFunc(same, func(a, b shortage) int { return cmp.Compare(a.needed, b.needed) })
		for _, s := range same {
			worst.constant = worst.constant || s.constant
			worst.canGrow = worst.canGrow && s.canGrow
			worst.affects = append(slices.Clip(worst.affects), s.affects...)
		}
		if worst.constant {
			constant = append(constant, worst)
		} else {
			fixes = append(fixes, capacityFix(worst))
		}
	}
	if constant != nil {
		fixes = append(fixes, capacityFix(constant...))
	}
	return fixes
}

// capacityFix returns the fix that ends some shortages.
func capacityFix(shortages ...shortage) model.Improvement {
	fix := model.Improvement{Subject: shortages[0].subject, Parts: 1, Change: model.Capacity, Enlarges: true}
	var names []string
	for _, s := range shortages {
		s.edit.Text = "capacity " + strconv.FormatFloat(s.needed, 'f', -1, 64) + " rps"
		names = append(names, s.subject.Name)
		fix.Edits = append(fix.Edits, s.edit)
		fix.Enlarges = fix.Enlarges && s.canGrow
		fix.Capacities = append(fix.Capacities, s.needed)
		fix.Affects = append(fix.Affects, s.affects...)
	}
	listSubjects(&fix, names)
	fix.Affects = lists.Unique(fix.Affects)
	if len(shortages) == 1 {
		fix.Parts = shortages[0].replicas
	}
	return fix
}

// shortagesAt returns the capacities of node, or of its members, that are too small for its peak demand.
func (p *proposer) shortagesAt(node int) []shortage {
	sys := p.sys
	n := &sys.Nodes[node]
	peak, usual := peakLoads(sys, n)
	if peak > maxRealDemand {
		return nil
	}
	var members []int
	for _, child := range n.Children {
		if member := &sys.Nodes[child]; member.Kind == model.Leaf && n.Kind != model.Service {
			members = append(members, member.Part)
		}
	}
	overload := sys.DemandEvent(node)
	found := shortage{
		subject:  overload,
		replicas: 1,
		needed:   roundedUp(peak / float64(carryingMembers(sys, n, members))),
		affects:  []model.Event{overload},
	}
	if n.Capacity > 0 || n.Kind == model.Pool {
		found.constant = usual > sys.Carries(n, func(int) model.Condition { return model.Up })
	}
	if n.Kind == model.Pool && peak == usual && members != nil {
		r, isUniform := redundancyOf(sys, members)
		isCounted := growthEdits(p.text, []model.Pos{sys.Parts[members[0]].Pos}, 2) != nil
		found.canGrow = isUniform && isCounted && r.addedForFailure() <= r.mostAdded()
	}
	for _, front := range n.Caches() {
		found.affects = append(found.affects, causesAndDomains(sys, front)...)
	}
	if len(members) > 1 {
		found.affects = append(found.affects, causesAndDomains(sys, node)...)
	}
	var list []shortage
	add := func(name string, capacity float64, at model.Pos) {
		isEnough := capacity == 0 || capacity*float64(carryingMembers(sys, n, members)) >= peak*(1-model.UpTolerance)
		if edits := p.text.Edits(model.Capacity, []model.Pos{at}); !isEnough && len(edits) == 1 {
			found.edit = edits[0]
			found.subject.Name = model.Unindexed(name)
			list = append(list, found)
		}
	}
	if members == nil {
		add(overload.Name, n.Capacity, n.Pos)
	}
	for _, alike := range lists.Group(members, func(part int) string { return sys.Parts[part].Template }) {
		first := &sys.Parts[alike[0]]
		found.replicas = len(alike)
		add(cmp.Or(first.Template, first.Name), first.Capacity, first.Pos)
	}
	return list
}

// peakLoads returns the most requests per second that reach n at any time of the week. For peak, no cache and no primary
// answers any of them. For usual, all of these work.
func peakLoads(sys *model.System, n *model.Node) (peak, usual float64) {
	for _, time := range sys.Changes() {
		var all, passing float64
		for _, load := range n.Loads {
			if !load.Hours.Open(time) {
				continue
			}
			most := load.Demand
			for _, front := range load.Fronts {
				const cachesWork = false
				most *= sys.MostPassed(front, cachesWork)
				load.Demand *= front.Passes(model.Shares{OK: 1})
			}
			all += most
			passing += load.Demand
		}
		peak = max(peak, all)
		usual = max(usual, passing)
	}
	return peak, usual
}

// carryingMembers returns how many of the members of n share its load after the worst single failure that leaves any.
func carryingMembers(sys *model.System, n *model.Node, members []int) int {
	if n.Kind == model.Standby {
		return max(n.K, 1)
	}
	if n.Kind != model.Pool || len(members) < 2 {
		return 1
	}
	inside := map[int]int{} // by member or failure domain
	for _, member := range members {
		for _, part := range sys.WithEnclosing(member) {
			inside[part]++
		}
	}
	fewest := len(members)
	for _, lost := range inside {
		if left := len(members) - lost; left >= max(n.K, 1) {
			fewest = min(fewest, left)
		}
	}
	return fewest
}

// roundedUp rounds x, which must be positive, up to three significant digits.
func roundedUp(x float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(x))-2)
	digits := strconv.FormatFloat(unit*math.Ceil(x/unit*(1-model.UpTolerance)), 'g', 3, 64)
	rounded, _ := strconv.ParseFloat(digits, 64) // the product has a rounding error
	return rounded
}
