package analyze

import (
	"slices"

	"nines/model"
)

// This file keeps a requirement from being met if a missing input could hide a miss. The engines cannot do that,
// because they calculate the model that they are given.

// withholdIfUnknown makes v undecided if it relies on something that sys does not know. A missed requirement stays
// missed, except that a share of outages means nothing unless all outages are counted.
func withholdIfUnknown(sys *model.System, v *model.Verdict) {
	q := v.Requirement
	t := sys.Targets[q.Target]
	withhold := func(value *model.Value, reason, help string) {
		*v = model.Verdict{Requirement: q, Status: model.Undecided, Value: value, Reason: reason, Help: help}
	}
	if v.Status == model.Pass || isShareOfOutages(q) {
		if names := missingRepairTimes(sys, q); names != nil {
			withhold(nil, model.NoRepairTime.Because(names...), repairTimeHelp(names))
			return
		}
	}
	isCostLimit := !q.AtLeast && (q.Measure == model.RunningCost || q.Measure == model.TotalCost)
	switch {
	case v.Status != model.Pass:
	case isCostLimit && t.Money != nil && len(t.Money.Unknown) > 0:
		withhold(v.Value, "the model gives no price for "+model.JoinNames(t.Money.Unknown),
			"Add a price such as `costs 40/mo`, or `costs 0/mo` for a component that is free.")
	case q.IsAboutLoss() && mayLoseUncopiedWrites(sys, q):
		withhold(nil, "with `write 1`, an acknowledged write is lost if its node is destroyed before it is copied, "+
			"and the model does not say how long the copying takes",
			"Use `write 2`, or model the replicas as a `standby` with a `lag`.")
	}
}

func repairTimeHelp(names []string) string {
	return "Give " + model.JoinNames(names) + " a typical outage length, such as `repair 1h`."
}

// isShareOfOutages reports whether q has the form `recovers within`.
func isShareOfOutages(q *model.Requirement) bool {
	return q.Measure == model.Recovered && q.Survives == nil
}

// missingRepairTimes names the components that have only an availability, although it matters to q how often they fail.
func missingRepairTimes(sys *model.System, q *model.Requirement) []string {
	t := sys.Targets[q.Target]
	counts := []model.Measure{model.Outages, model.CompleteOutages, model.Failures, model.Reliability}
	switch {
	case q.Survives != nil || q.Measure == model.RunningCost || q.Measure.OfData() || q.IsAboutLoss():
		return nil
	case isShareOfOutages(q) || slices.Contains(counts, q.Measure):
		return sys.UncountedOutages(t.Node)
	}
	// An average depends on the number of outages only if each adds a recovery time.
	var recovering []int
	for node, isNeeded := range sys.Hard().Below(t.Node) {
		if isNeeded && sys.Nodes[node].Recovers > 0 {
			recovering = append(recovering, node)
		}
	}
	return sys.UncountedOutages(recovering...)
}

// mayLoseUncopiedWrites reports whether q limits the RPO of a store that acknowledges a write when one of its copies has
// it. Such a loss is no older than the last backup, so a limit that allows for that age is safe.
func mayLoseUncopiedWrites(sys *model.System, q *model.Requirement) bool {
	p := sys.ProtectionOf(sys.Targets[q.Target].Name)
	limit := q.Bound.P
	if q.Measure == model.WindowsMet {
		limit = q.Loss
	}
	if p == nil || p.Standby != model.None || len(p.Holders) < 2 || limit >= p.Backup {
		return false
	}
	i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == p.Name+".write" })
	if i < 0 {
		return p.Serving == 1
	}
	var needsOne func(node int) bool // the group may be in series with its restore
	needsOne = func(node int) bool {
		n := &sys.Nodes[node]
		if n.Kind.IsGroup() || n.Kind == model.AtLeast {
			return n.K == 1
		}
		return slices.ContainsFunc(n.Children, needsOne)
	}
	return needsOne(sys.Targets[i].Node)
}
