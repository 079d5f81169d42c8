package quantity

import (
	"slices"

	"nines/model"
)

// Column formats the values of one column of a table. A value that is not finite gets an empty cell.
//
// Exact times are written like "5 h 02 m". If any time in the column is not exact, all are written as decimal numbers
// instead, each in its own unit.
func (d Detail) Column(values []model.Value) []string {
	isMixed := slices.ContainsFunc(values, func(v model.Value) bool { return Finite(v.Value) && !looksExact(v) })
	cells := make([]string, len(values))
	for i, v := range values {
		switch form := d.FormOf(v); {
		case form == Plain && isMixed && isTime(v.Measure):
			name, unit := TimeUnit(v.Value)
			cells[i] = Short(v.Value/unit) + " " + name
		case form == Rounded && isTime(v.Measure) && v.Value > 0:
			cells[i] = Approx(formatNumber(v, roughInterval(v)))
		case form != Missing:
			cells[i] = d.Shown(v)
		}
	}
	return cells
}
