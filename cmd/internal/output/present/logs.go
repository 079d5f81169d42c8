package present

import (
	"fmt"
	"time"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
	"nines/model/history"
)

// This file has what `nines fit` and `nines replay` both say about a table.

// LogColumns returns the remark that says which columns of a table were used, or nil if no row has a time.
func LogColumns(log *history.History) []string {
	if columns := log.Columns(); columns != "" {
		return []string{safe.Text(columns)}
	}
	return nil
}

// LogGaps returns a note about the checks that a monitor's log lacks in a period, or nil if it lacks none.
func LogGaps(log *history.History, from, to time.Time) []model.Diagnostic {
	const listed = 5
	var amounts []string
	var longest history.Gap
	for _, name := range log.Components {
		missing := 0.0
		for _, g := range log.Gaps(name) {
			if g.Interval == 0 || g.Within(from, to) <= g.Interval {
				continue
			}
			missing += g.Within(from, to).Seconds()
			if g.Within(from, to) > longest.Within(from, to) {
				longest = g
			}
		}
		if missing > 0 {
			amounts = append(amounts, fmt.Sprintf("%s of `%s`", quantity.Duration(missing), name))
		}
	}
	if amounts == nil {
		return nil
	}
	start := longest.Start
	if start.Before(from) {
		start = from
	}
	var found model.Problems
	found.Report(model.Note, "N274", longest.Pos,
		"If you have the missing rows, add them. If each state lasts until the next row, delete the rows that repeat it.",
		"The log has no data for %s, which counts as neither up nor down. "+
			"The longest gap begins at %s, and checks are usually %s apart.",
		lists.And(lists.Few(amounts, listed)), quantity.Moment(start), quantity.Duration(longest.Interval.Seconds()))
	return found.Diagnostics
}
