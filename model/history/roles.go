package history

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/model"
	"nines/model/encoding/table"
)

// This file lets the user say which column has which role, and suggests how.

// Roles returns the valid keys of Reading.Columns.
func Roles() []string {
	return []string{
		"component", "start", "end", "duration", "seconds", "minutes", "hours", "day", "end day", "time", "status",
		"updated", "cause", "hits", "severity", "mode", "priority", "resolution", "type", "urgency",
	}
}

// A columnSet is a list of columns to look for. Its methods return changed copies.
type columnSet []table.Column

// columnSet returns the columns of an incident table, with the user's choices. A chosen length replaces the ends and
// lengths that would be found by their names, because those could take precedence.
func (as Reading) columnSet() columnSet {
	hasLength := slices.ContainsFunc(lengthColumns, func(role string) bool { return role != "end" && as.Columns[role] != "" })
	var set columnSet
	for _, c := range columns {
		name, isChosen := as.Columns[c.Name]
		isReplaced := hasLength && (c.Name == "updated" || slices.Contains(lengthColumns, c.Name))
		c.Chosen = name
		c.Ignored = name == "" && (isChosen || isReplaced)
		if as.Columns != nil {
			c.Help = suggestRoles
		}
		set = append(set, c)
	}
	return set
}

// withComponent returns the set after a change to the column of the component.
func (s columnSet) withComponent(change func(*table.Column)) columnSet {
	s = slices.Clone(s)
	change(&s[slices.IndexFunc(s, func(c table.Column) bool { return c.Name == "component" })])
	return s
}

// withoutTitle returns the set in which "name" is not the component.
func (s columnSet) withoutTitle() columnSet {
	return s.withComponent(func(c *table.Column) {
		c.Others = slices.DeleteFunc(slices.Clone(c.Others), func(name string) bool { return name == titleOrComponent })
	})
}

// ofLog returns the set for a log of states, which can name a component by its address.
func (s columnSet) ofLog() columnSet {
	return s.withComponent(func(c *table.Column) {
		c.Others = slices.Concat(c.Others, []string{
			"site", "target", "endpoint", "url", "server", "hostname", "instance", "ip address", "ip",
		})
	})
}

// requiring returns the set that requires the start and the named columns, but no component.
func (s columnSet) requiring(names ...string) columnSet {
	s = slices.Clone(s)
	for i := range s {
		s[i].Required = s[i].Name == "start" || slices.Contains(names, s[i].Name)
	}
	return s
}

// plainName matches the names of columns that are safe between single quotes in a shell.
var plainName = lazyRegexp(`^\pL[\pL\d_ .()/-]{0,40}$`)

// columnFlag returns the flag that gives a role to the column with the index i.
func columnFlag(role string, header []string, i int) string {
	name := header[i]
	switch {
	case !plainName().MatchString(name) || slices.Index(header, name) != i || slices.Contains(header[i+1:], name):
		name = strconv.Itoa(i + 1)
	case strings.ContainsAny(name, " ()"):
		return fmt.Sprintf("--column '%s=%s'", role, name)
	}
	return fmt.Sprintf("--column %s=%s", role, name)
}

// assign returns the action that gives a role to the column with the index i, in lower case.
func (r *reader) assign(role string, i int) string {
	if r.options.Columns == nil {
		return fmt.Sprintf("rename %s to `%s`", quote(r.header[i]), role)
	}
	return "add " + quote(columnFlag(role, r.header, i))
}

// ignore returns the action that leaves out the column with a role, in lower case.
func (r *reader) ignore(role string) string {
	if r.options.Columns == nil {
		return "delete the column"
	}
	return "add `--column " + role + "=` to ignore the column"
}

// otherUnits follows the advice to read a column as minutes.
const otherUnits = " For another unit, write `seconds` or `hours`."

// suggestRoles returns the help for a table that lacks a column. It guesses the flags from the values in one row.
func suggestRoles(row *table.Row) string {
	header, _ := row.All()
	has := func(role string) bool { return row.Header(role) != "" }
	fitting := freeColumns(row)
	var flags []string
	suggest := func(role string, candidates []int) {
		if len(candidates) == 0 {
			flags = append(flags, quote("--column "+role+"=NAME"))
		} else {
			flags = append(flags, quote(columnFlag(role, header, candidates[0])))
		}
	}
	if !has("component") && len(fitting.texts) == 1 {
		suggest("component", fitting.texts)
	}
	if !has("start") {
		suggest("start", fitting.dates)
		fitting.dates = fitting.dates[min(1, len(fitting.dates)):]
	}
	remark := ""
	isState := func(role string) bool { return stateWords[stateIn(row, role)] != noState }
	switch {
	case slices.ContainsFunc(lengthColumns, has), !has("start") && slices.ContainsFunc(stateColumns, isState):
	case len(fitting.dates) > 0:
		suggest("end", fitting.dates)
	case fitting.states != nil:
		suggest("status", fitting.states)
	case fitting.durations != nil:
		suggest("duration", fitting.durations)
	case len(fitting.numbers) == 1:
		suggest("minutes", fitting.numbers)
		remark = otherUnits
	default:
		suggest("end", nil)
		remark = " In place of `end`, a length is `duration`, `seconds`, `minutes` or `hours`."
	}
	if flags == nil {
		return "Choose one of the table's columns: " + row.Names() + "."
	}
	return fmt.Sprintf("Say what the columns hold, as in %s.%s The table has these columns: %s.",
		model.JoinNames(flags), remark, row.Names())
}

// columnKinds holds indexes of columns by the kind of their values.
type columnKinds struct{ dates, states, durations, numbers, texts []int }

// freeColumns sorts the columns that have no role by their values in a row.
func freeColumns(row *table.Row) (kinds columnKinds) {
	const unixDigits = 10 // a shorter number is more likely a length or an ID than a date
	header, cells := row.All()
	for i, text := range cells[:min(len(cells), len(header))] {
		isRole := func(role string) bool { return header[i] != "" && row.Header(role) == header[i] }
		_, notDate := parseDate(text)
		_, notDuration := parseDuration(text, '.')
		switch {
		case text == "" || slices.ContainsFunc(Roles(), isRole):
		case plainNumber().MatchString(text) && len(text) < unixDigits:
			kinds.numbers = append(kinds.numbers, i)
		case notDate == nil:
			kinds.dates = append(kinds.dates, i)
		case timeOnly().MatchString(text): // it could be a start, an end or a length
		case stateWords[strings.ToLower(text)] != noState:
			kinds.states = append(kinds.states, i)
		case notDuration == nil:
			kinds.durations = append(kinds.durations, i)
		default:
			kinds.texts = append(kinds.texts, i)
		}
	}
	return kinds
}
