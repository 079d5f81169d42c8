package summary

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
	return fix.Change != model.Perfect && SavedShare(x, fix) >= LeastSaving && !fix.WithinNoise()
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
		case NeedsProvider(fix):
		case fix.Change.IsWish():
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

// NeedsProvider reports whether a fix takes a second provider, so that the team cannot make it alone.
func NeedsProvider(fix model.Improvement) bool { return fix.Change.Kind() == model.VendorChange }

// PlanNeedsProvider reports whether some step of a plan takes a second provider.
func PlanNeedsProvider(p *model.Plan) bool {
	return slices.ContainsFunc(p.Steps, func(s model.Step) bool { return NeedsProvider(s.Improvement) })
}

// CompareFixes orders fixes by their saving, the largest first. Wishes follow all concrete actions. Then come the fixes
// for services that were not measured, whose saving rests on a default. The fixes that need a second provider are last.
func CompareFixes(a, b model.Improvement) int {
	group := func(fix model.Improvement) int {
		switch isMeasured := !fix.Subject.StandIn.IsSet(); {
		case NeedsProvider(fix) && !isMeasured:
			return 4
		case NeedsProvider(fix):
			return 3
		case !isMeasured:
			return 2
		case fix.Change.IsWish():
			return 1
		}
		return 0
	}
	return cmp.Or(group(a)-group(b), cmp.Compare(roundedSaving(b), roundedSaving(a)))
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
	sameDomain, sameFailoverTime := a.Where == b.Where, a.Takeover == b.Takeover
	sameChange := a.Change == b.Change && a.Parts == b.Parts && sameDomain && sameFailoverTime &&
		a.Tolerates == b.Tolerates && a.Storm == b.Storm && slices.Equal(a.Capacities, b.Capacities)
	sameEffect := near(a.Saved, b.Saved) && near(a.Unavailability, b.Unavailability)
	namesSetting := a.Settings() != nil || b.Settings() != nil // each names its own file
	namesMode := a.Subject.Detail != "" || b.Subject.Detail != ""
	return !namesSetting && !namesMode && a.Simulated == nil && b.Simulated == nil && sameChange && a.Subject.Cause == b.Subject.Cause && sameEffect
}
