package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"nines/model"
)

// This file gives a time of day to the rows that have only a date and a length. A date proves no overlap, so they follow
// each other as far as their day has room.

// betweenRows keeps two consecutive rows from being one outage.
const betweenRows = time.Millisecond

// A datedRow has the incidents of one such row.
type datedRow struct {
	incidents []*Incident
	date      time.Time
	length    time.Duration
	names     string // of its components
}

// spreadOverDays moves each row that is shorter than its day behind the earlier outages of its components. If the day has
// room for all its rows, those of different components follow each other too.
func (r *reader) spreadOverDays() {
	h := r.history
	rows := r.datedRows()
	if rows == nil {
		return
	}
	h.asWritten = slices.Clone(h.incidents)
	total := map[int64]time.Duration{} // by date
	for _, w := range rows {
		total[w.date.Unix()] += w.length + betweenRows
		for _, i := range w.incidents {
			i.date = w.date
		}
	}
	timed := map[string][]Incident{}
	for _, i := range h.incidents {
		if !i.isDated() && !i.isOpen() {
			timed[i.Component] = append(timed[i.Component], i)
		}
	}
	busy := map[string][]interval{}
	for name, incidents := range timed {
		busy[name] = union(incidents, 0)
	}
	free := map[string]time.Time{} // by component: when its last row has ended
	var allFree time.Time
	for _, w := range rows {
		start := w.date
		last := w.date.Add(oneDay - w.length)
		if total[w.date.Unix()] <= oneDay && !allFree.After(last) {
			start = latest(start, allFree)
		}
		for _, i := range w.incidents {
			start = firstGap(busy[i.Component], latest(start, free[i.Component]), w.length)
		}
		for _, i := range w.incidents {
			i.lacksRoom = start.Sub(last) > time.Second
			i.Start = earliest(start, last)
			i.End = i.Start.Add(w.length)
			allFree = i.End.Add(betweenRows)
			free[i.Component] = allFree
		}
	}
}

// datedRows returns the rows to move, in an order that does not depend on that of the table.
func (r *reader) datedRows() (rows []*datedRow) {
	byPos := map[model.Pos]*datedRow{}
	for k := range r.rows {
		if w := &r.rows[k]; w.dayOnly && w.end == nil && r.log.column == "" {
			byPos[w.at] = &datedRow{names: strings.Join(w.components, nameSeparator)}
		}
	}
	for k := range r.history.incidents {
		i := &r.history.incidents[k]
		w, length := byPos[i.at], i.End.Sub(i.Start)
		if w == nil || length <= 0 || length >= oneDay {
			continue
		}
		if w.incidents == nil {
			w.date = i.Start
			w.length = length
			rows = append(rows, w)
		}
		w.incidents = append(w.incidents, i)
	}
	slices.SortStableFunc(rows, func(a, b *datedRow) int {
		return cmp.Or(a.date.Compare(b.date), len(b.incidents)-len(a.incidents),
			cmp.Compare(b.length, a.length), cmp.Compare(a.names, b.names))
	})
	return rows
}

// firstGap returns the first time from start on at which an incident of some length touches none of the sorted outages.
func firstGap(outages []interval, start time.Time, length time.Duration) time.Time {
	for {
		touched := interval{start: start, end: start.Add(length)}.touching(outages)
		if len(touched) == 0 {
			return start
		}
		start = touched[len(touched)-1].end.Add(betweenRows)
	}
}

// isDated reports whether spreadOverDays has chosen the time of the incident.
func (i Incident) isDated() bool { return !i.date.IsZero() }

// written returns the incidents at the times that the table gives.
func (h *History) written() []Incident {
	if h.asWritten != nil {
		return h.asWritten
	}
	return h.incidents
}
