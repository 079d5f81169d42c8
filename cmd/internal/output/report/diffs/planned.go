package diffs

import (
	"fmt"
	"math"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/model"
)

// plannedHeadline describes a large change in the planned downtime of a main service or, if those have none, of another
// service. It returns nil if there is no such change. Announced maintenance does not show in the availability.
func (d *Diff) plannedHeadline(width int, lists ...[]*resultChange) ([]string, trend) {
	for _, list := range lists {
		c := firstOfLargest(list, func(c *resultChange) float64 { return math.Abs(c.largePlannedChange()) })
		if c == nil {
			continue
		}
		direction, word := worse, "more"
		if c.largePlannedChange() < 0 {
			direction, word = better, "less"
		}
		amount := report.DetailOf(d.Complete).InProse(c.changeSize(model.Planned, c.largePlannedChange()))
		change := fmt.Sprintf("%s: %s %s planned downtime per year", d.serviceLabel(c.Name), amount, word)
		values := fmt.Sprintf("(%s → %s)", d.cellText(c.Before, model.Planned), d.cellText(c.After, model.Planned))
		return layout.FillLines([]string{change, values}, " ", width), direction
	}
	return nil, neutral
}

// largePlannedChange returns the new planned downtime minus the old, in seconds per year. It returns 0 unless that is
// at least a tenth of all the old downtime, planned or not.
func (c *resultChange) largePlannedChange() float64 {
	was, knownBefore := c.Before.Find(model.Planned)
	is, knownAfter := c.After.Find(model.Planned)
	if !knownBefore || !knownAfter || c.isRedefined(model.Planned) || !judge.Compare(was, is, nil).Trend.Moved() {
		return 0
	}
	change := is.Value - was.Value
	if math.Abs(change) < 0.1*(was.Value+c.Before[model.Downtime].Value) {
		return 0
	}
	return change
}
