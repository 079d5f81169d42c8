package summary

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// StandIns returns the group for outside services that were not measured. The rows are in alphabetical order.
func (n *Names) StandIns(standIns []model.Cost, listAll bool) CauseGroup {
	if len(standIns) == 0 {
		return CauseGroup{}
	}
	rows, rest := judge.RankedCauses(standIns, listAll)
	slices.SortStableFunc(rows, func(a, b judge.Cause) int {
		return cmp.Compare(strings.ToLower(n.Cause(a)), strings.ToLower(n.Cause(b)))
	})
	return CauseGroup{Rows: rows, Rest: rest, All: judge.Subtotal(standIns)}
}

// StandInRange returns the yearly downtime of a row of stand-ins at both ends of their ranges, as in
// "≈ 21 min to 8.8 h". It takes the downtime of each to be proportional to its unavailability. The result is "" if
// total, the downtime of the service, is known too roughly.
func StandInRange(c judge.Cause, total model.Value) string {
	if !quantity.Finite(CauseDowntime(c, total).Value) {
		return ""
	}
	var least, most float64
	for _, entry := range c.Entries {
		least += entry.Down * entry.StandIn.Least
		most += entry.Down * entry.StandIn.Most
	}
	return quantity.RoughDuration(least) + " to " + strings.TrimPrefix(quantity.RoughDuration(most), quantity.Approx(""))
}
