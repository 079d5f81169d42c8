package judge

import (
	"slices"

	"nines/model"
)

// This file holds the rule that each large cause of downtime gets a fix.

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
	return slices.DeleteFunc(rows, func(c Cause) bool { return c.Share < LargeShare || c.IsUnranked })
}

// Reduces reports whether a rated fix counts as a fix for the cause c of x.
func Reduces(x *model.Explanation, fix model.Improvement, c Cause) bool {
	if !Helps(x, fix) || !ActsOn(x, fix, c) && !replicatesCulprit(x, fix, c) {
		return false
	}
	if replicatesCulprit(x, fix, c) && ActsOn(x, fix, c) && len(DomainLoss(x, c.Cost).Short) == 1 { // It is the only one.
		return true
	}
	isDomain := func(cost model.Cost) bool { return cost.Cause == model.DomainCause }
	if fix.Change.Adds() && !DomainLoss(x, c.Cost).Up { // The saving of a replica comes first from its own group.
		ofGroup := fix.LikelySaving(slices.DeleteFunc(slices.Clone(x.Budget), isDomain))
		return SavedShare(x, fix)-ofGroup >= leastDomainReduction*c.Share
	}
	return SavedShare(x, fix) >= leastReduction*c.Share
}

// replicatesCulprit reports whether c is a failure domain, and fix replicates a single point of failure in it to another
// domain of the same array. Other such points may fail only a few requests until they are detected, so only the saving
// tells whether the fix helps.
func replicatesCulprit(x *model.Explanation, fix model.Improvement, c Cause) bool {
	isCulprit := func(e model.Event) bool { return slices.Contains(DomainLoss(x, c.Cost).Alone, e.Name) }
	isBeside := fix.Where != c.Cost.Name && model.Array(fix.Where) == model.Array(c.Cost.Name)
	return fix.Change.Adds() && isBeside && slices.ContainsFunc(fix.Affects, isCulprit)
}

// ActsOn reports whether a fix is aimed at any of the causes in the row c. Its effect need not be known.
func ActsOn(x *model.Explanation, fix model.Improvement, c Cause) bool {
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
		case fix.Change == model.Capacity && isTotalLoss(DomainLoss(x, cost)): // nothing is left to use the capacity
			return false
		case isDetection:
			return fix.Change != model.HalfRepair && fix.Change != model.AllHours
		case fix.Change.Adds():
			// One more replica helps against the loss of a domain only if nothing else in it is a single point of failure.
			isOther := func(name string) bool {
				return !slices.ContainsFunc(fix.Affects, func(e model.Event) bool { return e.Name == name })
			}
			return !slices.ContainsFunc(DomainLoss(x, cost).Alone, isOther)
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

// DomainLoss returns the effect of losing the failure domain that is the given cause. For any other cause, the service is up.
func DomainLoss(x *model.Explanation, cause model.Cost) model.Loss {
	for _, l := range x.Losses {
		if cause.Cause == l.Domain.Cause && cause.Subject() == l.Domain.Name {
			return l
		}
	}
	return model.Loss{Up: true}
}

// WithoutFix returns the large causes of x that none of the given fixes reduces.
func WithoutFix(x *model.Explanation, fixes []model.Improvement) []Cause {
	return slices.DeleteFunc(largeCauses(x), func(c Cause) bool {
		return slices.ContainsFunc(fixes, func(fix model.Improvement) bool { return Reduces(x, fix, c) })
	})
}

// LacksFix reports whether x has a large cause that none of its rated fixes reduces.
func LacksFix(x *model.Explanation) bool { return len(WithoutFix(x, x.Improvements)) > 0 }

// WithoutOwnFix returns the large causes of x that none of its rated fixes reduces, apart from fallbacks.
func WithoutOwnFix(x *model.Explanation) []Cause {
	return WithoutFix(x, slices.DeleteFunc(slices.Clone(x.Improvements), IsFallback))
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
	return slices.ContainsFunc(WithoutFix(x, rivals), func(c Cause) bool { return ActsOn(x, fix, c) })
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
