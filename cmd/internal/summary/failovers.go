package summary

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// The engines charge the failover time of a standby of services to the failures that have started the failover. Readers
// expect it in a row of its own, as for a standby of components, because a faster failover is what shortens it.

// A Failover is a standby of services, with the causes whose downtime is nearly all spent waiting for it.
type Failover struct {
	Standby  model.Cost // an entry of Result.Waits
	Triggers []string   // the names of the causes

	share float64      // of the downtime that the triggers have
	inner []model.Cost // the failovers within the active members, during which the standby waits too
}

// FailoversOf returns the failovers that explain some causes of r. It leaves out a standby if its members are often down
// together, because no failover ends that downtime. sys may be nil.
func FailoversOf(sys *model.System, r model.Result) []Failover {
	return lists.Filter(candidateFailovers(sys, r), Failover.isExplained)
}

// nearly is the relative difference up to which the downtime of the triggers counts as the time of their failover.
const nearly = 0.1

// outlasting returns the share of the downtime that the triggers cause while the standby is not failing over.
func (f Failover) outlasting() float64 {
	return f.share + judge.Subtotal(f.inner).Share - f.Standby.Share
}

// isExplained reports whether the triggers of f have a noticeable downtime, and about that of the failover.
func (f Failover) isExplained() bool {
	return f.share >= judge.MinShare && math.Abs(f.outlasting()) <= nearly*f.share
}

// isOutlasted reports whether the triggers of f cause a noticeable downtime that the failover does not end.
func (f Failover) isOutlasted() bool {
	return f.share >= judge.MinShare && f.outlasting() > nearly*f.share
}

// candidateFailovers returns a Failover for each standby of services that r waits for.
func candidateFailovers(sys *model.System, r model.Result) (list []Failover) {
	if sys == nil {
		return nil
	}
	for _, wait := range r.Waits {
		isStandby := func(n model.Node) bool { return n.Name == wait.Name && n.Waiting != nil }
		node := slices.IndexFunc(sys.Nodes, isStandby)
		if node < 0 {
			continue
		}
		starters := failoverStarters(sys, &sys.Nodes[node])
		isTrigger := func(c model.Cost) bool { return starters[model.Event{Name: c.Subject(), Cause: c.Cause}] }
		triggers := lists.Filter(r.Budget, isTrigger)
		f := Failover{Standby: wait, share: judge.Subtotal(triggers).Share}
		f.inner = innerFailovers(sys, &sys.Nodes[node], r.Budget)
		for _, c := range triggers {
			f.Triggers = append(f.Triggers, c.Name)
		}
		list = append(list, f)
	}
	return list
}

// innerFailovers returns the causes that are failovers within some, but not all, members of a standby.
func innerFailovers(sys *model.System, standby *model.Node, causes []model.Cost) []model.Cost {
	users := countUsers(standby, func(member int) (names []string) {
		for _, node := range sys.HardBelow(member) {
			names = append(names, sys.Nodes[node].Name)
		}
		return names
	})
	return lists.Filter(causes, func(c model.Cost) bool {
		return c.Cause == model.TakeoverCause && users[c.Name] > 0 && users[c.Name] < len(standby.Children)
	})
}

// NestedFailoverNote says that a large failover time in r depends on another standby too. It is "" if none does.
func NestedFailoverNote(sys *model.System, r model.Result) string {
	for _, f := range candidateFailovers(sys, r) {
		if judge.Subtotal(f.inner).Share >= judge.LargeShare {
			names := NamesIn(sys)
			return "If a failover of " + names.Phrase(model.Unindexed(f.inner[0].Name)) + " triggers one of " +
				names.Phrase(f.Standby.Name) + ", both count for the first."
		}
	}
	return ""
}

// failoverStarters returns the failures of the members that are usually active, except those that all members share.
func failoverStarters(sys *model.System, standby *model.Node) map[model.Event]bool {
	users := countUsers(standby, func(member int) []int { return sys.PartsBehind(member) })
	active := standby.Children
	if standby.Waiting.Returns {
		active = active[:max(1, standby.K)]
	}
	starters := map[model.Event]bool{}
	for _, part := range sys.PartsBehind(active...) {
		e := sys.PartEvent(part)
		starters[model.Event{Name: e.Name, Cause: e.Cause}] = users[part] < len(standby.Children)
	}
	return starters
}

// countUsers returns how many members of a standby have each dependency.
func countUsers[T comparable](standby *model.Node, dependencies func(member int) []T) map[T]int {
	users := map[T]int{}
	for _, member := range standby.Children {
		for _, dependency := range lists.Unique(dependencies(member)) {
			users[dependency]++
		}
	}
	return users
}

// HasUnknownDowntime reports whether the yearly downtime in r is too imprecise to print. Its causes are then not shown
// either, because a few outages may have decided their shares.
func HasUnknownDowntime(r model.Result) bool {
	downtime, _ := r.Find(model.Downtime)
	return quantity.FormOf(downtime) == quantity.Unknown
}

// WithoutUnknownShares returns x, or a copy without causes if x divides a downtime that is too imprecise to print.
func WithoutUnknownShares(x *model.Explanation) *model.Explanation {
	if x.At > 0 || !HasUnknownDowntime(x.Result) {
		return x
	}
	bare := *x
	bare.Budget = nil
	bare.Waits = nil
	return &bare
}

// ShownCauses returns the causes of downtime in r as people get to read them; see JoinFailovers. sys may be nil.
func ShownCauses(sys *model.System, r model.Result) []model.Cost {
	return JoinFailovers(WithUnseenReplicas(sys, r), FailoversOf(sys, r))
}

// ComparedCauses is like ShownCauses for the results of several systems. A failover has an entry in all results that
// wait for it, or in none. A result has no causes if it HasUnknownDowntime.
func ComparedCauses(systems []*model.System, results []model.Result) (causes [][]model.Cost) {
	var candidates [][]Failover
	explained, outlasted := map[string]bool{}, map[string]bool{}
	for i, r := range results {
		candidates = append(candidates, candidateFailovers(systems[i], r))
		for _, f := range candidates[i] {
			name := f.Standby.Name
			explained[name] = explained[name] || f.isExplained()
			outlasted[name] = outlasted[name] || f.isOutlasted()
		}
	}
	isJoined := func(f Failover) bool { return explained[f.Standby.Name] && !outlasted[f.Standby.Name] }
	for i, r := range results {
		var known []model.Cost
		if !HasUnknownDowntime(r) {
			known = JoinFailovers(WithUnseenReplicas(systems[i], r), lists.Filter(candidates[i], isJoined))
		}
		causes = append(causes, known)
	}
	return causes
}

// WithShownCauses returns a copy of x that has its ShownCauses.
func WithShownCauses(sys *model.System, x *model.Explanation) *model.Explanation {
	shown := *x
	shown.Budget = ShownCauses(sys, x.Result)
	return &shown
}

// JoinFailovers returns the causes with one entry for the triggers of each failover. It names the largest of them,
// and a close second.
func JoinFailovers(causes []model.Cost, failovers []Failover) []model.Cost {
	for _, f := range failovers {
		isTrigger := func(c model.Cost) bool {
			return c.Cause != model.DeploysCause && slices.Contains(f.Triggers, c.Name)
		}
		triggers := lists.Filter(causes, isTrigger)
		if triggers == nil {
			continue
		}
		causes = append(slices.DeleteFunc(slices.Clone(causes), isTrigger), f.asCause(triggers))
		slices.SortStableFunc(causes, func(a, b model.Cost) int { return cmp.Compare(b.Share, a.Share) })
	}
	return causes
}

// asCause adds up the triggers of f, of which the first is the largest. The squares of their errors add up.
func (f Failover) asCause(triggers []model.Cost) model.Cost {
	c := model.Cost{Name: f.Standby.Name, Title: f.Standby.Title, Pos: f.Standby.Pos, Cause: model.TakeoverCause}
	var below, above float64
	for _, t := range triggers {
		c.Share += t.Share
		c.Down += t.Down
		if t.Simulated() {
			below = math.Hypot(below, t.Down-t.Low)
			above = math.Hypot(above, t.High-t.Down)
		}
	}
	if above > 0 {
		c.Low, c.High = c.Down-below, c.Down+above
	}
	var main []string
	for _, t := range triggers {
		if judge.IsCloseTo(t.Share, triggers[0].Share) {
			main = append(main, cmp.Or(t.Title, model.Unindexed(t.Subject())))
		}
	}
	main = lists.Unique(main)
	kind := triggerLead + ": " + main[0]
	if len(main) > 1 {
		kind = triggerLead + "s: " + main[0] + ", " + main[1]
	}
	if !strings.Contains(strings.ToLower(cmp.Or(c.Title, c.Name)), "failover") {
		kind = "failover time, " + kind
	}
	c.Modes = &[]model.ModeShare{{Name: kind, Share: 1, Low: 1, High: 1}}
	return c
}

const triggerLead = "largest cause"

// TopTrigger returns a text such as "largest cause: db" for a cause that JoinFailovers has added, and "" for any other.
func TopTrigger(c model.Cost) string {
	if c.Cause != model.TakeoverCause || c.Modes == nil || len(*c.Modes) != 1 {
		return ""
	}
	if _, name, found := strings.Cut((*c.Modes)[0].Name, triggerLead); found {
		return triggerLead + name
	}
	return ""
}
