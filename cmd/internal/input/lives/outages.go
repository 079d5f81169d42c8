package lives

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/cmd/internal/importer/history"
	"nines/cmd/internal/importer/table"
	"nines/model"
)

// This file recognizes a table of dates whose rows are outages, and not lives. A repaired unit is in service for most of
// the time, so its lives follow each other closely, and its outages do not.

// farLonger is the ratio from which a gap between two rows is suspect. It is chosen, not derived.
const farLonger = 10

// unitWords can name a column that says which unit a row is about.
var unitWords = []string{
	"node", "host", "hostname", "server", "machine", "device", "instance", "pod", "equipment", "component", "service",
	"system",
}

// checkOutages reports a table in which units recur after gaps that are far longer than most rows, and a table of short
// sightings. datesOf returns the zero time for a missing date, and span is the time from the first start to the last.
func (t *Table) checkOutages(datesOf func(row int) (start, end time.Time), span time.Duration) {
	isFarLonger := func(gap time.Duration) bool {
		short := 0
		for row := range t.lines {
			if start, end := datesOf(row); !end.IsZero() && end.Sub(start) < gap/farLonger {
				short++
			}
		}
		return 2*short > len(t.lines)
	}
	installed := t.columns["installed"]
	if t.isChosen(installed) || !isFarLonger(span) { // The span bounds every gap, so a usual table is not read again.
		return
	}
	hasLongGaps := func(groups map[string][]int) bool {
		gaps := gapsBetween(groups, datesOf)
		return gaps != nil && isFarLonger(gaps[len(gaps)/2])
	}
	ask := func(unitFlag, evidence string) {
		end := cmp.Or(t.ends[1], t.ends[0])
		t.errorf(model.Pos{File: t.File},
			fmt.Sprintf("If each row is an outage, add `%s %s%s`. If each row is a life, add %s.",
				history.ColumnFlag("start", t.header, installed.index), history.ColumnFlag("end", t.header, end.index),
				unitFlag, t.flag("installed", installed)),
			"The rows may be outages, and not lives. %s.", evidence)
	}
	for _, index := range t.unitColumns() {
		if hasLongGaps(t.rowsByValue(index)) {
			ask(" "+history.ColumnFlag("component", t.header, index),
				"The same "+quote(t.header[index])+" recurs, after gaps that are far longer than the rows")
			return
		}
	}
	if !t.isSighting() {
		return
	}
	// Any column whose values all differ may just number the sightings.
	all := make([]int, len(t.lines))
	for row := range all {
		all[row] = row
	}
	switch {
	case hasLongGaps(map[string][]int{"": all}):
		ask("", "They follow each other after gaps that are far longer than the rows")
	case isFarLonger(farLonger * time.Hour):
		ask("", "Most of them last less than an hour")
	}
}

// unitID returns the column with the role `id`, or nil. It is also nil for a plain `id`, which can number the outages.
func (t *Table) unitID() *column {
	if id := t.columns["id"]; id != nil && !slices.Equal(id.words, []string{"id"}) {
		return id
	}
	return nil
}

// isSighting reports whether the rows start when something was "first seen". A header such as `installed` speaks of lives.
func (t *Table) isSighting() bool {
	return strings.Join(t.columns["installed"].words, "") == "firstseen"
}

// unitColumns returns the indexes of the columns that may name the units. Only a sighting makes a column of unknown
// meaning suspect.
func (t *Table) unitColumns() []int {
	if id := t.unitID(); id != nil {
		return []int{id.index}
	}
	isSighting := t.isSighting()
	var named, others []int
	for i, name := range t.header {
		words := table.Words(name)
		mayBeKind := t.hasRole(i, "component") // such as a model
		switch {
		case t.hasRole(i, "installed", "removed", "failed", "running", "status", "mode", "count"):
		case mayBeKind && !isSighting:
		case hasAny(words, unitWords...), slices.Equal(words, []string{"name"}):
			named = append(named, i)
		case isSighting && !mayBeKind:
			others = append(others, i)
		}
	}
	if named != nil {
		return named
	}
	return others
}

// rowsByValue reads the table again, and groups its rows by their values in the column with an index.
func (t *Table) rowsByValue(index int) map[string][]int {
	groups := map[string][]int{}
	table.ReadLong(t.File, t.text, t.wanted, func(row *table.Row) {
		_, cells := row.All()
		k, isUnit := slices.BinarySearch(t.lines, int32(row.At("").Line))
		if isUnit && index < len(cells) && cells[index] != "" {
			groups[cells[index]] = append(groups[cells[index]], k)
		}
	})
	return groups
}

// gapsBetween returns the sorted times from the end of each row to the next start in its group.
func gapsBetween(groups map[string][]int, datesOf func(row int) (start, end time.Time)) (gaps []time.Duration) {
	startOf := func(row int) time.Time {
		start, _ := datesOf(row)
		return start
	}
	for _, rows := range groups {
		slices.SortFunc(rows, func(a, b int) int { return startOf(a).Compare(startOf(b)) })
		for k := 1; k < len(rows); k++ {
			if _, end := datesOf(rows[k-1]); !end.IsZero() {
				gaps = append(gaps, startOf(rows[k]).Sub(end))
			}
		}
	}
	slices.Sort(gaps)
	return gaps
}
