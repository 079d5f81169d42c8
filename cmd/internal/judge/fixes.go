package judge

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
)

// This file selects the fixes that people get to read, and puts them in order.

const (
	// LeastSaving is the share of the downtime that a fix must save to be listed, or add to get a warning.
	LeastSaving = 0.01

	// LeastSoftening is the share of the downtime that softening a dependency must save to be reported.
	LeastSoftening = 0.05

	// leastProviderSaving is the downtime, in seconds per year, that a second provider must save to be listed.
	leastProviderSaving = 1

	// MaxFixes is the length of the usual list of fixes.
	MaxFixes = 5

	// keptFixes is the number of fixes with the largest savings that a list has, whatever their kind.
	keptFixes = 3
)

// SavedShare returns the share of the downtime of x that a fix saves. It is negative for a harmful fix.
func SavedShare(x *model.Explanation, fix model.Improvement) float64 {
	return fix.Saved / x.Target.Year() / x.Down
}

// Helps reports whether somebody can make a fix, and whether it clearly saves at least LeastSaving of the downtime.
func Helps(x *model.Explanation, fix model.Improvement) bool {
	return fix.Change != model.Perfect && SavedShare(x, fix) >= LeastSaving && !fix.WithinNoise() && !IsOverkill(x, fix)
}

// IsOverkill reports whether a fix adds a fallback to save a moment of downtime.
func IsOverkill(x *model.Explanation, fix model.Improvement) bool {
	isAboutDowntime := x.At == 0 && fix.Value == nil
	return isAboutDowntime && IsFallback(fix) && fix.Saved < leastProviderSaving
}

// Shortlist returns the indexes of up to limit fixes, in the order of CompareFixes. The fixes must be sorted by their
// saving, the largest first. The three best are always on the list. For the other places, a wish such as half the repair
// time counts with half its saving. A second provider, or a fix for a service that was not measured, is the last choice.
func Shortlist(fixes []model.Improvement, limit int) []int {
	list := make([]int, len(fixes))
	merits := make([]float64, len(fixes))
	for i, fix := range fixes {
		list[i] = i
		switch {
		case fix.Subject.StandIn.IsSet():
		case i < keptFixes:
			merits[i] = math.Inf(1)
		case IsFallback(fix):
		case fix.IsWish():
			merits[i] = roundedSaving(fix) / 2
		default:
			merits[i] = roundedSaving(fix)
		}
	}
	slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(merits[b], merits[a]) })
	return inListOrder(fixes, list[:min(len(list), limit)])
}

// inListOrder sorts list, which has indexes of fixes, by CompareFixes and then by the index.
func inListOrder(fixes []model.Improvement, list []int) []int {
	slices.SortFunc(list, func(a, b int) int { return cmp.Or(CompareFixes(fixes[a], fixes[b]), a-b) })
	return list
}

// IsFallback reports whether a fix doubles a component of which only the availability is known. That is a last resort.
func IsFallback(fix model.Improvement) bool { return fix.Change.Kind() == model.VendorChange }

// NeedsProvider reports whether a fix takes a second provider, so that the team cannot make it alone.
func NeedsProvider(fix model.Improvement) bool { return IsFallback(fix) && !fix.IsOwn }

// HasFallback reports whether some step of a plan is a fallback.
func HasFallback(p *model.Plan) bool {
	return slices.ContainsFunc(p.Steps, func(s model.Step) bool { return IsFallback(s.Improvement) })
}

// A FixGroup is a part of a list of fixes. The groups are in the order of the list.
type FixGroup int

const (
	Actions        FixGroup = iota
	LargerReplicas          // more replicas would do as well
	Wishes                  // they name only a result
	Unmeasured              // their saving rests on the default availability of an outside service
	Instances               // they need a second, independent instance of what has only an availability
	Providers               // they need a second provider
	UnmeasuredProviders
)

// GroupOf returns the group of a fix.
func GroupOf(fix model.Improvement) FixGroup {
	switch isMeasured := !fix.Subject.StandIn.IsSet(); {
	case NeedsProvider(fix) && !isMeasured:
		return UnmeasuredProviders
	case NeedsProvider(fix):
		return Providers
	case IsFallback(fix):
		return Instances
	case !isMeasured:
		return Unmeasured
	case fix.IsWish():
		return Wishes
	case fix.Enlarges:
		return LargerReplicas
	}
	return Actions
}

// CompareFixes orders fixes by their group, and then by their saving, the largest first.
func CompareFixes(a, b model.Improvement) int {
	return cmp.Or(cmp.Compare(GroupOf(a), GroupOf(b)), cmp.Compare(roundedSaving(b), roundedSaving(a)))
}

// roundedSaving returns the saving of a fix in single precision, so that rounding errors do not reorder equal fixes.
func roundedSaving(fix model.Improvement) float64 { return float64(float32(fix.Saved)) }

// IsWorthReading reports whether a fix with the given effect would appear in the usual advice for x, among the fixes
// that x has so far. It can appear in the list, as a warning, or as a dependency to soften.
func IsWorthReading(x *model.Explanation, fix model.Improvement) bool {
	share := SavedShare(x, fix)
	switch {
	case fix.Change == model.Perfect:
		return false
	case fix.Change.Softens(): // A dependency is named only once.
		isSame := func(other model.Improvement) bool { return other.Subject == fix.Subject }
		return share >= LeastSoftening && !slices.ContainsFunc(x.Softenings, isSame)
	case share < LeastSaving:
		return share <= -LeastSaving
	}
	// Fixes with the same effect share a row, so they count once.
	var rows []model.Improvement
	position := 0
	for _, other := range x.Improvements {
		if !Helps(x, other) || len(rows) > 0 && ShareRow(rows[len(rows)-1], other) {
			continue
		}
		rows = append(rows, other)
		if other.Saved > fix.Saved {
			position = len(rows)
		}
	}
	if slices.Contains(Shortlist(slices.Insert(rows, position, fix), MaxFixes), position) {
		return true
	}
	return share >= LargeShare/2 && slices.ContainsFunc(largeCauses(x), func(c Cause) bool {
		isBetter := func(other model.Improvement) bool { return other.Saved > fix.Saved && Reduces(x, other, c) }
		return Reduces(x, fix, c) && !slices.ContainsFunc(x.Improvements, isBetter)
	})
}

// ShareRow reports whether two fixes are the same change with the same effect, to about three digits. It is false if
// either effect was simulated.
func ShareRow(a, b model.Improvement) bool {
	const tolerance = 1e-3
	near := func(x, y float64) bool { return math.Abs(x-y) <= tolerance*math.Abs(x) }
	sameDomain := a.Where == b.Where
	sameFailoverTime := a.Takeover == b.Takeover && a.StepTime == b.StepTime
	sameChange := a.Change == b.Change && a.Parts == b.Parts && sameDomain && sameFailoverTime &&
		a.Tolerates == b.Tolerates && a.Storm == b.Storm && slices.Equal(a.Capacities, b.Capacities) &&
		a.Added == b.Added && a.IsOwn == b.IsOwn && a.AddsSpare == b.AddsSpare &&
		a.RaisesQuorum == b.RaisesQuorum && slices.Equal(a.Warnings, b.Warnings)
	sameEffect := near(a.Saved, b.Saved) && near(a.Unavailability, b.Unavailability)
	namesSetting := a.Settings() != nil || b.Settings() != nil || a.Move != nil // each names its own file or number
	namesSeveral := a.Names != nil || b.Names != nil || a.Change == model.AddSite
	namesMode := a.Subject.Detail != "" || b.Subject.Detail != ""
	return !namesSetting && !namesSeveral && !namesMode &&
		a.Simulated == nil && b.Simulated == nil && sameChange && a.Subject.Cause == b.Subject.Cause && sameEffect
}
