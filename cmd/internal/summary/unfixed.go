package summary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
	"nines/model/dist"
)

// This file gives the reason why a large cause of downtime has no fix.

// An Unfixed is a large cause of downtime that has no fix.
type Unfixed struct {
	judge.Cause
	Reason string // a clause, such as "only its provider can improve it"
}

// UnfixedCauses returns the large causes of x that none of the listed fixes reduces. sys may be nil. wasStopped says that
// the search for fixes was interrupted.
func UnfixedCauses(sys *model.System, x *model.Explanation, listed []model.Improvement, wasStopped bool) []Unfixed {
	var list []Unfixed
	for _, c := range judge.WithoutFix(x, listed) {
		reason := "the search was stopped before it found one"
		if !wasStopped {
			reason = whyNoFix(sys, x, c)
		}
		list = append(list, Unfixed{Cause: c, Reason: reason})
	}
	return list
}

// whyNoFix returns the reason why the cause c of x has no fix.
func whyNoFix(sys *model.System, x *model.Explanation, c judge.Cause) string {
	names := NamesIn(sys)
	isAimed := func(fix model.Improvement) bool { return judge.ActsOn(x, fix, c) }
	part := partOf(sys, c.Cost)
	switch loss := judge.DomainLoss(x, c.Cost); {
	case !loss.Up && len(loss.Short) > 0:
		return "surviving its loss takes replicas of " + names.listShort(loss) + " in another failure domain"
	case part != nil && part.Bought && part.Kind == model.ServiceItself:
		return "the model gives only its availability. Describe what it runs to get fixes"
	case part != nil && part.Bought && model.IsHosted(part.Name, part.Title):
		return "only its provider can make it fail less"
	case part != nil && part.Bought:
		return "the model gives only its availability. If you run it yourself, describe it with `fails every`"
	}
	if hint := SpareHint(sys, c.Cost); hint != "" {
		return hint
	}
	if slices.ContainsFunc(x.Open, isAimed) {
		return "the effect of the possible changes could not be calculated"
	}
	if slices.ContainsFunc(x.Improvements, isAimed) {
		return "the changes that were tried barely reduce it"
	}
	switch c.Cost.Cause {
	case model.DomainCause:
		return "nines takes the outages of a failure domain as given"
	case model.ShockCause, model.SharedCause:
		return "it strikes several replicas at once, so remove what they have in common"
	case model.TakeoverCause:
		return "it takes a faster detector, or fewer failovers"
	case model.TimeoutCause:
		return "it takes faster answers or a longer timeout"
	case model.DemandCause:
		return "it takes more capacity, or less demand"
	}
	if x.Untried >= judge.LeastSaving {
		return "none was tried, to keep the answer quick"
	}
	return "nines knows no change to the model that reduces it"
}

// SpareHint says how to add a spare, if the cause is one of several replicas that are all needed, and is otherwise "". Only
// the owner knows whether they hold different data. sys may be nil.
func SpareHint(sys *model.System, cause model.Cost) string {
	part := partOf(sys, cause)
	count := countInSeries(sys, part)
	if count < 2 {
		return ""
	}
	all := fmt.Sprintf("all %d", count)
	if count == 2 {
		all = "both"
	}
	return fmt.Sprintf("%s replicas of %s are needed. If each holds its own data, give each a copy. "+
		"If one spare could replace any of them, write `%d of %s x %d`", all, part.Template, count, part.Template, count+1)
}

// RenewalHint returns the sentences that suggest a scheduled replacement, if the largest cause that a plan leaves is the
// wear-out of a component that has none. It is otherwise "".
func RenewalHint(sys *model.System, plan *model.Plan) string {
	if sys == nil || plan.Reached || plan.Left == nil {
		return ""
	}
	part := partOf(sys, plan.Left[0])
	for i := 0; part == nil && i < len(sys.Parts); i++ { // The plan may have replaced the component by its replicas.
		if strings.HasSuffix("."+model.Unindexed(plan.Left[0].Subject()), "."+sys.Parts[i].Template) {
			part = &sys.Parts[i]
		}
	}
	isRenewed := func(m model.Maintenance) bool {
		return slices.ContainsFunc(sys.Renewed(&m), func(i int) bool { return &sys.Parts[i] == part })
	}
	if part == nil || part.Kind != model.Component || slices.ContainsFunc(sys.Maintenances, isRenewed) {
		return ""
	}
	var life dist.Law // of the mode that does the most harm
	most := 0.0
	for _, m := range part.DeclaredModes() {
		if m.Starts != nil || m.IsMaintenance() {
			continue
		}
		harm := 1 / m.Every.Mean()
		if plan.Goal == nil && m.Repair != nil { // The plan is about the downtime.
			harm *= m.Repair.Mean()
		}
		if harm > most {
			life, most = m.Every, harm
		}
	}
	const failedShare = 0.05 // before the replacement in the example
	if life == nil || life.Hazard(life.Mean()) <= life.Hazard(life.Quantile(failedShare)) {
		return ""
	}
	return fmt.Sprintf("%s wears out, and no scheduled replacement was tried. To model one, give it a clause such as "+
		"`maintenance every %s for 10m renews announced`.", part.Template, quantity.RoundedLiteral(life.Quantile(failedShare), 1))
}

// AddsSpare reports whether a fix adds a replica to several that are all needed.
func AddsSpare(sys *model.System, fix model.Improvement) bool {
	if fix.Change != model.OneMore || fix.Parts < 2 || fix.Names != nil || fix.RaisedQuorum != "" {
		return false
	}
	return slices.ContainsFunc(sys.Nodes, func(n model.Node) bool {
		isThreshold := n.Kind == model.Pool || n.Kind == model.AtLeast
		return isThreshold && n.K == fix.Parts && len(n.Children) == fix.Parts && hasMember(sys, n, fix.Subject.Name)
	})
}

// HasSpareHint reports whether some part of sys would get a SpareHint as a cause.
func HasSpareHint(sys *model.System) bool {
	isChecked := map[model.Pos]bool{}
	for i := range sys.Parts {
		part := &sys.Parts[i]
		if !isChecked[part.Pos] && countInSeries(sys, part) > 1 {
			return true
		}
		isChecked[part.Pos] = true
	}
	return false
}

// SuggestSpare adds the SpareHint for the largest cause behind a missed requirement to the remarks of its verdict, and
// the spare to its fixes of unknown effect. It does nothing if the cause has no such hint.
func SuggestSpare(sys *model.System, v *model.Verdict, largest model.Cost) {
	hint := SpareHint(sys, largest)
	if hint == "" {
		return
	}
	v.Remarks = append(v.Remarks, "largest cause: "+hint)
	v.OpenFixes = append(slices.Clip(v.OpenFixes), model.Improvement{
		Subject:        model.Event{Name: largest.Subject(), Title: largest.Title, Cause: largest.Cause, Pos: largest.Pos},
		Parts:          countInSeries(sys, partOf(sys, largest)),
		Change:         model.OneMore,
		AddsSpare:      true,
		Unavailability: math.NaN(),
	})
}

// SuggestsSpare reports whether SuggestSpare has added a spare to v. The solver proposes none for replicas in series.
func SuggestsSpare(sys *model.System, v *model.Verdict) bool {
	return slices.ContainsFunc(v.OpenFixes, func(fix model.Improvement) bool {
		return fix.AddsSpare && SpareHint(sys, model.Cost{Name: fix.Subject.Name, Cause: fix.Subject.Cause}) != ""
	})
}

// countInSeries returns the number of the replicas of part, if each of them is needed, and otherwise 0. part may be nil.
func countInSeries(sys *model.System, part *model.Part) (count int) {
	if part == nil || part.Kind != model.Component || part.Group == "" {
		return 0
	}
	for _, n := range sys.Nodes {
		replicas := 0
		for _, child := range n.Children {
			if child != model.None && sys.Nodes[child].Kind == model.Leaf && sys.Parts[sys.Nodes[child].Part].Pos == part.Pos {
				replicas++
			}
		}
		if replicas > 1 && n.Kind != model.Series {
			return 0
		}
		count = max(count, replicas)
	}
	return count
}

// partOf returns the part of sys that is the given cause, or nil if there is none. sys may be nil.
func partOf(sys *model.System, cause model.Cost) *model.Part {
	if sys == nil {
		return nil
	}
	for i := range sys.Parts {
		if e := sys.PartEvent(i); e.Name == cause.Subject() && e.Cause == cause.Cause {
			return &sys.Parts[i]
		}
	}
	return nil
}

// HarmReason returns a sentence, without its period, that says why a fix adds downtime. It returns "" if the reason is
// not known, or if the harm comes only from an assumption of the model. sys may be nil.
func HarmReason(sys *model.System, fix model.Improvement) string {
	switch {
	case fix.Change == model.OneMore && votingKind(sys, fix.Subject.Name) == model.BFT:
		return fmt.Sprintf("A `bft` group of %d tolerates no more faulty members than one of %d", fix.Parts+1, fix.Parts)
	case fix.Change == model.OneMore && fix.Parts%2 == 1 && votingKind(sys, fix.Subject.Name) != model.Leaf:
		return fmt.Sprintf("A majority of %d survives no more failures than a majority of %d", fix.Parts+1, fix.Parts)
	case fix.Change.Adds() && fix.Takeover > 0:
		return "A failover takes longer than most of its outages"
	case fix.Change.Adds():
		return "Each replica is one more that can fail and take requests with it"
	case fix.Change == model.SpreadOut || fix.Change == model.AddDomain || fix.Change == model.AddSite:
		return "More failure domains can then interrupt the service"
	case fix.Change == model.Retry:
		return "A retry adds load and takes time"
	case fix.Change == model.HalfCheck || fix.Change == model.HalfDetect ||
		fix.Subject.Cause == model.TakeoverCause && (fix.Change == model.Automate || fix.Change == model.HalfRepair):
		return "It also reacts to short outages, which would have ended sooner on their own"
	}
	return ""
}

// votingKind returns the kind of the group in which the named part of sys votes, or model.Leaf if there is none. sys may be
// nil.
func votingKind(sys *model.System, name string) model.NodeKind {
	if sys == nil {
		return model.Leaf
	}
	for _, n := range sys.Nodes {
		votes := n.Kind == model.Quorum || n.Kind == model.Vote || n.Kind == model.BFT || n.K > 1
		if votes && hasMember(sys, n, name) {
			return n.Kind
		}
	}
	return model.Leaf
}

// hasMember reports whether the named part of sys, or a copy of it, is a member of the group n.
func hasMember(sys *model.System, n model.Node, name string) bool {
	return slices.ContainsFunc(n.Children, func(child int) bool {
		member := &sys.Nodes[child]
		if member.Kind != model.Leaf {
			return false
		}
		part := &sys.Parts[member.Part]
		return model.Unindexed(part.Name) == model.Unindexed(name) || part.Template == name
	})
}
