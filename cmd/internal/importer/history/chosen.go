package history

import (
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"nines/cmd/internal/importer/table"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file finds the columns that the user has chosen, but whose values would have no effect.

// conditionalRoles are the roles whose cells are read only if they fit, with what they must be like.
var conditionalRoles = []struct{ role, help string }{
	{role: "time", help: "It needs times of day such as `08:00`, and a start that is only a date."},
	{role: "day", help: "It needs a start that is only a time of day, such as `08:00`."},
	{role: "end day", help: "It needs an end that is only a time of day, such as `08:00`."},
	{role: "hits", help: "It needs shares such as `20%` or `0.2`."},
}

// A chosenColumn says what has become of the cells of a chosen column.
type chosenColumn struct {
	name   string
	isRead bool      // in some row
	isLost bool      // the time of day of some row is unreadable
	unread []string  // the first few distinct values that were not read, quoted
	at     model.Pos // of the first of them
}

// trackChosen records which cells of the chosen columns are read in a row.
func (r *reader) trackChosen(cells *table.Row) {
	const mostValues, longestValue = 3, 26
	for _, conditional := range conditionalRoles {
		role := conditional.role
		text := valueIn(cells, role)
		if r.options.Columns[role] == "" || text == "" {
			continue
		}
		c := r.chosen[role]
		c.name = cells.Header(role)
		if value := excerpt(text, longestValue); r.reads(cells, role) {
			c.isRead = true
		} else if len(c.unread) < mostValues && !slices.Contains(c.unread, value) {
			if c.unread == nil {
				c.at = cells.At(role)
			}
			c.unread = append(c.unread, value)
			c.isLost = c.isLost || role == "time" && !timeOnly().MatchString(text) && !isOpenEnd(text)
		}
		r.chosen[role] = c
	}
}

// reads reports whether the cell with one of the conditionalRoles has an effect on its row.
func (r *reader) reads(cells *table.Row, role string) bool {
	startColumn := r.startColumn(cells)
	start := norm.NFKC.String(timeCell(cells, startColumn))
	switch role {
	case "time":
		isJoined := timeOnly().MatchString(cells.Cell(role)) && !strings.Contains(start, ":")
		return isJoined || cells.Header(role) == cells.Header(startColumn)
	case "day":
		return timeOnly().MatchString(start) || cells.Header(role) == cells.Header(startColumn)
	case "end day":
		return timeOnly().MatchString(norm.NFKC.String(cells.Cell("end"))) || cells.Header(role) == cells.Header("end")
	}
	return isShare(cells)
}

// reportUnread reports an error for each chosen column whose values have no effect.
func (r *reader) reportUnread() {
	for _, conditional := range conditionalRoles {
		if c := r.chosen[conditional.role]; c.unread != nil && (!c.isRead || c.isLost) {
			r.errorf(c.at, conditional.help+" Correct the table, or remove that `--column`.",
				"The column %s cannot be used as `%s`, with values such as %s.", quote(c.name), conditional.role, lists.And(c.unread))
		}
	}
}
