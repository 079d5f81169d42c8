package improve

import (
	"cmp"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// This file chooses the changes to try for a missed objective: a requirement on the recovery time (RTO) or on the
// latency.

// maxForObjective limits the changes that are rated for one objective.
const maxForObjective = 6

// objectiveCandidates returns the changes that may help to meet the objective, the most promising first.
func (p *planner) objectiveCandidates(v *model.Verdict) []model.Improvement {
	l, err := p.opts.Rater.Fixes(p.ctx, answer.FixQuestion{Target: p.target.Name, Unrated: true})
	if err != nil || v.Value == nil {
		return nil
	}
	fixes := l.Open
	q := v.Requirement
	if q.Survives != nil {
		return drillCandidates(p.sys, q, fixes)
	}
	unchanged, _ := p.opts.Rater.Unchanged(p.ctx, p.target.Name) // without its causes, the fixes keep their order
	if excess := v.Value.Complement.Value - q.Bound.Q; q.Latency != nil && unchanged.Down.Value < excess/2 {
		return nil // It takes faster answers, and these changes only prevent failures.
	}
	if q.Latency == nil { // The share of long outages depends on their length, not on their number or their reach.
		fixes = slices.DeleteFunc(fixes, func(fix model.Improvement) bool {
			return slices.Contains([]model.Change{model.Canary, model.NoDowntime, model.Drain, model.HalfBad}, fix.Change)
		})
	}
	model.RankByCauses(fixes, slices.Concat(unchanged.Causes, unchanged.Waits))
	return fixes
}

// drillCandidates returns those of the fixes that may shorten the recovery in the drills of q, the most promising first.
func drillCandidates(sys *model.System, q *model.Requirement, fixes []model.Improvement) []model.Improvement {
	// stakes has, for each event that a drill involves, a guess of the share of the time limit that it takes.
	stakes := map[model.Event]float64{}
	isLost := func(part int) bool {
		return slices.ContainsFunc(sys.WithEnclosing(part), func(p int) bool { return slices.Contains(q.Survives.Parts, p) })
	}
	for part := range sys.Parts {
		if isLost(part) {
			stakes[sys.PartEvent(part)] = 0.1
		}
	}
	for node := range sys.Nodes {
		n := &sys.Nodes[node]
		switch {
		case n.HasTail():
			stakes[sys.RecoveryEvent(node)] = n.Recovers / q.Within
		case sys.Timed(node) && slices.ContainsFunc(sys.Inside(node), isLost):
			stakes[sys.FailoverEvent(node)] = failoverTime(n) / q.Within
		}
	}
	stakeOf := func(fix model.Improvement) (stake float64) {
		switch cause := fix.Subject.Cause; {
		case cause == model.ColdStartCause || cause == model.ReducedServiceCause:
			return 0.2
		case cause == model.DeploysCause || cause == model.MaintenanceCause || fix.Change == model.AllHours || fix.Change == model.AddRepairer:
			return 0
		case fix.Change == model.HalfRate, fix.Change == model.HalfRepair && cause != model.TakeoverCause && cause != model.RecoveryCause:
			return 0 // the failure lasts for the whole drill
		}
		for _, e := range fix.Affects {
			// A fix of a failover also lists the events inside its members, whose time it does not shorten.
			if fix.Subject.Cause != model.TakeoverCause || e.Cause == model.TakeoverCause && e.Pos == fix.Subject.Pos {
				stake = max(stake, stakes[e])
			}
		}
		if fix.Change.Adds() || fix.Change == model.Retry {
			return stake / 2 // many groups have the same stake, and would crowd out the other changes
		}
		return stake
	}
	fixes = slices.DeleteFunc(fixes, func(fix model.Improvement) bool { return stakeOf(fix) == 0 })
	slices.SortStableFunc(fixes, func(a, b model.Improvement) int { return cmp.Compare(stakeOf(b), stakeOf(a)) })
	return fixes
}

// failoverTime returns the mean seconds that a standby or a quorum takes to replace its active member.
func failoverTime(n *model.Node) (seconds float64) {
	w := n.Waiting
	if w == nil {
		return n.Elect.Mean()
	}
	if w.Detect != nil {
		seconds += w.Detect.Mean()
	}
	if w.Else != nil {
		seconds += w.Succeeds.Q * w.Else.Mean()
	}
	return seconds + w.Switch.Mean()
}
