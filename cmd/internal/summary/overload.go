package summary

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/logic"
)

// Overloading returns the names of the main causes of downtime in r whose failure alone leaves too little capacity for
// the peak load. A row of replicas is named after its first entry.
func Overloading(sys *model.System, r *model.Result) []string {
	if len(r.Budget) == 0 || !slices.ContainsFunc(sys.Nodes, func(n model.Node) bool { return n.Loads != nil }) {
		return nil
	}
	peak := sys.LoadsAt(sys.PeakTimes(r.Target)[0])
	idle := logic.Settled(peak)
	for i := range idle.Nodes {
		idle.Nodes[i].Loads = nil
	}
	loaded, unloaded := model.NewStructure(logic.Settled(peak)), model.NewStructure(idle)
	parts := sys.PartsByName()
	// shedWithout returns the share of requests that fail only because of the load, while the named part is down.
	shedWithout := func(name string) float64 {
		state := logic.Snapshot{Conditions: make([]model.Condition, len(sys.Parts)), Live: make([]int, len(sys.Deploys))}
		if i, found := parts[name]; found {
			state.Conditions[i] = model.Down
		}
		with, errWith := logic.Evaluate(loaded, state).Shares(r.Target.Node)
		without, errWithout := logic.Evaluate(unloaded, state).Shares(r.Target.Node)
		if errWith != nil || errWithout != nil {
			return 0
		}
		return without.OK - with.OK
	}
	usual := shedWithout("")
	var names []string
	rows, _ := judge.MainCauses(r.Budget, judge.MaxCauses)
	for _, c := range rows {
		if c.Kind() == "" && shedWithout(c.Cost.Name) > usual+model.UpTolerance {
			names = append(names, c.Cost.Name)
		}
	}
	return names
}
