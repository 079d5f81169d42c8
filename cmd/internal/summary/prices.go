package summary

import (
	"math"

	"nines/model"
)

// HasPrice reports whether the cost of a step is its price. A scenario that adds no running cost still takes effort.
func HasPrice(s model.Step) bool {
	return !math.IsNaN(s.Cost) && (s.Cost != 0 || s.Change != model.Adopt)
}

// AddedCost returns how much more a changed model costs per month than the original, or nil if that has no prices.
func AddedCost(original, changed *model.System) *float64 {
	before, after := original.Targets[0].Money, changed.Targets[0].Money
	if before == nil || after == nil || before.Running == 0 {
		return nil
	}
	const rounding = 1e-12 // of the sums
	if math.Abs(after.Running-before.Running) < rounding*before.Running {
		return new(0.0)
	}
	return new((after.Running - before.Running) * model.Month)
}
