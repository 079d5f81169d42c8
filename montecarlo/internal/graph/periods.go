package graph

import (
	"reflect"
	"slices"

	"nines/model"
)

// This file switches the loads of the graph between the periods of the week, such as the peak hours.

// A period is an interval of the week in which all loads are constant.
type period struct {
	*model.Structure         // with the loads of this period
	End              float64 // seconds since the start of the week
	FirstAlike       int     // the first period with the same loads
}

// newPeriods divides the week into the periods in which the loads of st are constant, and returns them in order. If no
// load varies, there is a single period.
func newPeriods(st *model.Structure) (all []period) {
	begins := []float64{0}
	if st.System.LoadsAt(0) != st.System { // LoadsAt returns the system itself if no load varies
		begins = st.System.Changes()
	}
	for i, end := range append(begins[1:], model.Week) {
		then := *st
		// Take the loads from the middle of the period, away from its boundaries.
		then.System = st.System.LoadsAt((begins[i] + end) / 2)
		all = append(all, period{Structure: &then, End: end})
		all[i].FirstAlike = slices.IndexFunc(all, func(p period) bool {
			return slices.EqualFunc(p.System.Nodes, then.System.Nodes, func(a, b model.Node) bool {
				return reflect.DeepEqual(a.Loads, b.Loads)
			})
		})
	}
	return all
}

// SetPeriod makes ev use the loads of the given period of the week. It marks the nodes that have loads, so that the
// next call of propagate recalculates them.
func (ev *Evaluator) SetPeriod(period int) {
	if ev.period != period {
		ev.period = period
		for _, n := range ev.G.NodesWithLoad {
			ev.MarkDirty(ev.G.Nodes[n].Component)
		}
	}
}
