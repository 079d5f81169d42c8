package summary

import (
	"cmp"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// WithUnseenReplicas returns the causes of r, with an entry without downtime for each replica that a simulation has missed
// by chance. That includes a single failure mode of a replica, and the failovers of one copy of a group. A row of causes
// then counts the replicas of the model. sys may be nil.
//
// A replica counts as missed by chance if the downtime of another replica cannot be distinguished from 0, by the rule of
// grouping.firstAlike. It gets the upper bound of that replica.
func WithUnseenReplicas(sys *model.System, r model.Result) []model.Cost {
	if sys == nil || !slices.ContainsFunc(r.Budget, model.Cost.Simulated) {
		return r.Budget
	}
	type key struct{ name, cause, mode string }
	seen := model.SplitModes(r.Budget)
	isListed := map[key]bool{}
	barelySeen := map[key][]model.Cost{} // by the name without indexes, for all modes
	for _, c := range seen {
		isListed[key{name: c.Name, cause: c.Cause, mode: c.Mode()}] = true
		if general := model.Unindexed(c.Name); c.Simulated() && 2*c.Low <= c.Down && general != c.Name {
			k := key{name: general, cause: c.Cause}
			barelySeen[k] = append(barelySeen[k], c)
		}
	}
	var unseen []model.Cost
	for _, e := range possibleCauses(sys, r.Target.Name) {
		for _, c := range slices.Backward(barelySeen[key{name: model.Unindexed(e.Name), cause: e.Cause}]) {
			if k := (key{name: e.Name, cause: e.Cause, mode: c.Mode()}); !isListed[k] {
				isListed[k] = true
				c.Name = e.Name
				c.Share = 0
				c.Down = 0
				c.Low = 0
				unseen = append(unseen, c)
			}
		}
	}
	if unseen == nil {
		return r.Budget
	}
	causes := model.JoinModes(slices.Concat(seen, unseen))
	slices.SortStableFunc(causes, func(a, b model.Cost) int { return cmp.Compare(b.Share, a.Share) })
	return causes
}

// possibleCauses returns the failures, detection times and failovers on which the named target may depend.
func possibleCauses(sys *model.System, target string) (events []model.Event) {
	for _, t := range judge.TargetsNamed(sys, []string{target}) {
		for _, part := range sys.PartsBehind(t.Node) {
			e := sys.PartEvent(part)
			events = append(events, e, model.Event{Name: e.Name + model.DetectionSuffix, Cause: e.Cause})
		}
		for _, node := range sys.HardBelow(t.Node) {
			events = append(events, sys.FailoverEvent(node))
		}
	}
	return events
}
