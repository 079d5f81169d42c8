package explain

import (
	"nines/model"
	"nines/model/analytic/internal/lists"
)

// overloads returns an entry for each capacity below the target that can drop requests. The failures that each suffice
// for that are searched in static.
func (f *failureAnalysis) overloads(static *staticModel) (all []model.Overload) {
	t := f.target.Target
	for _, views := range f.overloadableCapacities() {
		o := model.Overload{Name: f.CapacityName(views[0]), Probability: f.probability(f.OverCapacity(t, views))}
		// The overload is the top event here, and its single points of failure are the events wanted.
		overloaded := static.OverCapacity(t, views)
		events := f.eventsOf(static, overloaded, overloaded.Not(), static.Support(overloaded))
		for _, single := range events.singlePointsWithoutRates() {
			o.Alone = append(o.Alone, single.Event)
		}
		all = append(all, o)
	}
	return all
}

// overloadableCapacities groups the nodes that can drop requests by the capacity of which they are views.
func (f *failureAnalysis) overloadableCapacities() [][]int {
	type capacity struct { // A subsystem may have several views without their original node.
		name string
		pos  model.Pos
	}
	return lists.Group(f.Overloadable(f.target.Target), func(node int) capacity {
		return capacity{name: f.CapacityName(node), pos: f.Sys.Nodes[f.Sys.Original(node)].Pos}
	})
}
