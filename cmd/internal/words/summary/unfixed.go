package summary

import (
	"fmt"
	"math"
	"slices"

	"nines/model"
)

// This file holds the rule that each large cause of downtime gets a fix, or the reason why it has none.

const (
	// LargeShare is the share of the downtime from which a cause is large.
	LargeShare = 0.1

	// leastReduction is the share of the downtime of a cause that a fix for it must save.
	leastReduction = 0.1

	// leastDomainReduction is the same for a replica and a failure domain that takes the service down. It is higher,
	// because that saving is only known as the difference of two larger amounts.
	leastDomainReduction = 0.3
)

// largeCauses returns the rows of the usual list of causes that have at least LargeShare of the downtime. It leaves out
// the outside services that were not measured.
func largeCauses(x *model.Explanation) []Cause {
	rows, _ := Causes(x.Budget, false /* listAll */)
	return slices.DeleteFunc(rows, func(c Cause) bool { return c.Share < LargeShare || c.isUnranked })
}

// Reduces reports whether a rated fix counts as a fix for the cause c of x.
func Reduces(x *model.Explanation, fix model.Improvement, c Cause) bool {
	if !Helps(x, fix) || !actsOn(x, fix, c) && !replicatesCulprit(x, fix, c) {
		return false
	}
	isDomain := func(cost model.Cost) bool { return cost.Cause == model.DomainCause }
	if fix.Change.Adds() && !lossOf(x, c.Cost).Up { // The saving of a replica comes first from its own group.
		ofGroup := fix.LikelySaving(slices.DeleteFunc(slices.Clone(x.Budget), isDomain))
		return SavedShare(x, fix)-ofGroup >= leastDomainReduction*c.Share
	}
	return SavedShare(x, fix) >= leastReduction*c.Share
}

// replicatesCulprit reports whether c is a failure domain, and fix replicates a single point of failure in it to another
// domain of the same array. Other such points may fail only a few requests until they are detected, so only the saving
// tells whether the fix helps.
func replicatesCulprit(x *model.Explanation, fix model.Improvement, c Cause) bool {
	isCulprit := func(e model.Event) bool { return slices.Contains(lossOf(x, c.Cost).Alone, e.Name) }
	isBeside := fix.Where != c.Cost.Name && model.Array(fix.Where) == model.Array(c.Cost.Name)
	return fix.Change.Adds() && isBeside && slices.ContainsFunc(fix.Affects, isCulprit)
}

// actsOn reports whether a fix is aimed at any of the causes in the row c. Its effect need not be known.
func actsOn(x *model.Explanation, fix model.Improvement, c Cause) bool {
	affectedShare := fix.AffectedShare()
	return fix.Change != model.Perfect && slices.ContainsFunc(c.Entries, func(cost model.Cost) bool {
		if fix.Subject.Cause == model.ColdStartCause && cost.Cause == model.StartCause { // they wait for the cold start
			return true
		}
		isSubject := fix.Subject.Name == cost.Subject() && fix.Subject.Cause == cost.Cause
		if affectedShare(cost) == 0 && !(isSubject && fix.Affects == nil) {
			return false
		}
		isDetection := model.ParseName(cost.Name).Undetected
		switch {
		case fix.Subject.Cause == model.TakeoverCause: // a bad deploy triggers no failover
			return cost.Cause != model.DeploysCause
		case isForOtherMode(fix, cost):
			return false
		case fix.Change == model.Capacity && isTotalLoss(lossOf(x, cost)): // nothing is left to use the capacity
			return false
		case isDetection:
			return fix.Change != model.HalfRepair && fix.Change != model.AllHours
		case fix.Change.Adds():
			// One more replica helps against the loss of a domain only if nothing else in it is a single point of failure.
			isOther := func(name string) bool {
				return !slices.ContainsFunc(fix.Affects, func(e model.Event) bool { return e.Name == name })
			}
			return !slices.ContainsFunc(lossOf(x, cost).Alone, isOther)
		}
		return true
	})
}

// isTotalLoss reports whether every request fails while a failure domain is down.
func isTotalLoss(l model.Loss) bool { return !l.Up && l.Answered <= model.UpTolerance }

// isForOtherMode reports whether a fix changes some failure modes of a service, but not the one that is the given cause.
func isForOtherMode(fix model.Improvement, cause model.Cost) bool {
	changesModes := fix.Subject.Cause == model.ItselfCause && fix.Change.IsWish() && fix.Edits != nil
	return changesModes && cause.Modes != nil && cause.Mode() != fix.Subject.Detail
}

// lossOf returns the effect of losing the failure domain that is the given cause. For any other cause, the service is up.
func lossOf(x *model.Explanation, cause model.Cost) model.Loss {
	for _, l := range x.Losses {
		if cause.Cause == l.Domain.Cause && cause.Subject() == l.Domain.Name {
			return l
		}
	}
	return model.Loss{Up: true}
}

// withoutFix returns the large causes of x that none of the given fixes reduces.
func withoutFix(x *model.Explanation, fixes []model.Improvement) []Cause {
	return slices.DeleteFunc(largeCauses(x), func(c Cause) bool {
		return slices.ContainsFunc(fixes, func(fix model.Improvement) bool { return Reduces(x, fix, c) })
	})
}

// LacksFix reports whether x has a large cause that none of its rated fixes reduces.
func LacksFix(x *model.Explanation) bool { return len(withoutFix(x, x.Improvements)) > 0 }

// WithoutOwnFix returns the large causes of x that none of its rated fixes reduces, apart from fallbacks.
func WithoutOwnFix(x *model.Explanation) []Cause {
	return withoutFix(x, slices.DeleteFunc(slices.Clone(x.Improvements), IsFallback))
}

// IsNeeded reports whether an unrated fix is aimed at a large cause that none of the rated fixes of x reduces. A wish or
// a second vendor does not make a thing to do unnecessary.
func IsNeeded(x *model.Explanation, fix model.Improvement) bool {
	if fix.LikelySaving(x.Budget) < leastReduction*LargeShare {
		return false
	}
	isLastResort := func(other model.Improvement) bool { return other.Rank() >= model.HalfRepair.Rank() }
	rivals := x.Improvements
	if !isLastResort(fix) {
		rivals = slices.DeleteFunc(slices.Clone(rivals), isLastResort)
	}
	return slices.ContainsFunc(withoutFix(x, rivals), func(c Cause) bool { return actsOn(x, fix, c) })
}

// Listed selects the rows of a list of fixes. Each row has fixes with the same effect, and the rows are sorted by their
// saving, the largest first. The result has the rows of the Shortlist with the given limit, and beyond that limit the
// best row for each large cause that would otherwise have none.
func Listed(x *model.Explanation, rows [][]model.Improvement, limit int) (listed [][]model.Improvement) {
	var firsts []model.Improvement
	for _, row := range rows {
		firsts = append(firsts, row[0])
	}
	chosen := Shortlist(firsts, limit)
	for _, c := range largeCauses(x) {
		reduces := func(row []model.Improvement) bool {
			return slices.ContainsFunc(row, func(fix model.Improvement) bool { return Reduces(x, fix, c) })
		}
		isCovered := slices.ContainsFunc(chosen, func(i int) bool { return reduces(rows[i]) })
		if best := slices.IndexFunc(rows, reduces); best >= 0 && !isCovered {
			chosen = append(chosen, best)
		}
	}
	for _, i := range inListOrder(firsts, chosen) {
		listed = append(listed, rows[i])
	}
	return listed
}

// An Unfixed is a large cause of downtime that has no fix.
type Unfixed struct {
	Cause
	Reason string // a clause, such as "only its provider can improve it"
}

// UnfixedCauses returns the large causes of x that none of the listed fixes reduces. sys may be nil. wasStopped says that
// the search for fixes was interrupted.
func UnfixedCauses(sys *model.System, x *model.Explanation, listed []model.Improvement, wasStopped bool) []Unfixed {
	var list []Unfixed
	for _, c := range withoutFix(x, listed) {
		reason := "the search was stopped before it found one"
		if !wasStopped {
			reason = whyNoFix(sys, x, c)
		}
		list = append(list, Unfixed{Cause: c, Reason: reason})
	}
	return list
}

// whyNoFix returns the reason why the cause c of x has no fix.
func whyNoFix(sys *model.System, x *model.Explanation, c Cause) string {
	names := NamesIn(sys)
	isAimed := func(fix model.Improvement) bool { return actsOn(x, fix, c) }
	part := partOf(sys, c.Cost)
	switch loss := lossOf(x, c.Cost); {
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
	if x.Untried >= LeastSaving {
		return "none was tried, to keep the answer quick"
	}
	return "nines knows no change to the model that reduces it"
}

// SpareHint says how to add a spare, if the cause is one of several replicas that are all needed, and is otherwise "". That
// is no fix, because only the owner knows whether they hold different data. sys may be nil.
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
	return fmt.Sprintf("%s replicas of %s are needed. If a spare could replace any of them, write `%d of %s x %d`",
		all, part.Template, count, part.Template, count+1)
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
