package history

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/model/encoding/table"
)

// This file reads the log of a monitor, in which each row gives a state instead of an incident.

// A state is what a monitor says about a component.
type state int

const (
	noState state = iota
	stateUp
	stateDown
	statePaused // the monitor does not run, or the component is in maintenance
)

// stateColumns are the columns that can hold the state.
var stateColumns = []string{"status", "event", "type", "up"}

var stateWords = map[string]state{
	"up": stateUp, "ok": stateUp, "online": stateUp, "operational": stateUp, "available": stateUp,
	"healthy": stateUp, "success": stateUp,

	"down": stateDown, "offline": stateDown, "unavailable": stateDown, "unhealthy": stateDown, "outage": stateDown,
	"major outage": stateDown, "fail": stateDown, "failed": stateDown, "failure": stateDown, "error": stateDown,
	"timeout": stateDown, "critical": stateDown,
}

// stateNumbers has the codes of Uptime Kuma. Its code 2 means that a failed check is being retried.
var stateNumbers = map[string]state{
	"0": stateDown, "1": stateUp, "2": stateUp, "3": statePaused, "false": stateDown, "true": stateUp,
}

// stateIn is like wordIn, but drops a detail in parentheses, as in "online (200)".
func stateIn(cells *table.Row, column string) string {
	word, _, _ := strings.Cut(wordIn(cells, column), " (")
	return word
}

// numericState looks up a cell in stateNumbers. Some programs write 1 as "1.0".
func numericState(word string) state {
	if x, err := strconv.ParseFloat(word, 64); err == nil {
		word = strconv.FormatFloat(x, 'g', -1, 64)
	}
	return stateNumbers[word]
}

// A stateLog says how a table gives states. It is zero for a table of incidents.
type stateLog struct {
	column  string
	numeric bool // the column has stateNumbers
}

// findStateLog looks for a column of states. In a table that gives lengths, a number may be a severity, and a word
// such as "ok" may be the status of a ticket, so such a table needs more evidence.
func findStateLog(text []byte) stateLog {
	for _, column := range stateColumns {
		words := map[state]bool{}
		numbers := map[state]bool{}
		var saysUp, hasLengths, isKuma bool
		table.Read("", text, columnsWithoutComponent([]string{column}), func(cells *table.Row) {
			word := stateIn(cells, column)
			words[stateWords[word]] = true
			numbers[numericState(word)] = true
			saysUp = saysUp || word == "up"
			hasLengths = hasLengths || slices.ContainsFunc(lengthColumns, func(c string) bool { return cells.Cell(c) != "" })
			isKuma = cells.Header("monitor id") != ""
		})
		canBeNumeric := column == "up" || column == "status" && (isKuma || !hasLengths && numbers[stateDown])
		switch {
		case saysUp || words[stateUp] && (words[stateDown] || !hasLengths):
			return stateLog{column: column}
		case canBeNumeric && numbers[stateUp]:
			return stateLog{column: column, numeric: true}
		}
	}
	return stateLog{}
}

// columnsOfLog returns the columns of a log of states, which can name a component by its address.
func columnsOfLog() []table.Column {
	component := requiredIncidentColumn("component")
	component.Others = slices.Concat(component.Others, []string{
		"site", "target", "endpoint", "url", "server", "hostname", "instance", "ip address", "ip",
	})
	return append(columnsWithoutComponent(nil), component)
}

// readState returns the state in a row, and reports an unknown one.
func (r *reader) readState(cells *table.Row) state {
	column := r.log.column
	if r.rows == nil {
		r.history.source.state = quote(cells.Header(column))
		if r.log.numeric {
			r.history.source.state += " (0 is down)"
		}
	}
	switch word := stateIn(cells, column); {
	case r.log.numeric && numericState(word) != noState:
		return numericState(word)
	case stateWords[word] != noState:
		return stateWords[word]
	case word == "started" || word == "resumed" || word == "pending":
		return stateUp
	case word == "paused" || word == "unknown" || slices.Contains(maintenanceWords, word):
		return statePaused
	case slices.Contains(minorWords, word):
		return stateDown
	}
	r.errorf(cells.At(column), "Write `up`, `down` or `paused`.",
		"The table is a log of states, but `%s` is not a known state.", cells.Cell(column))
	return noState
}

// A stateRow is a row of a log, for one component. Its incident is open unless the row gives a length.
type stateRow struct {
	Incident
	state state
}

// addStates adds the outages in a log of states to the history.
func (r *reader) addStates() {
	if r.Failed || r.rows == nil {
		return
	}
	if r.rows[0].start.After(*r.rows[len(r.rows)-1].start) { // so that rows with the same time are in order too
		slices.Reverse(r.rows)
	}
	slices.SortStableFunc(r.rows, func(a, b row) int { return a.start.Compare(*b.start) })
	byComponent := map[string][]stateRow{}
	var last time.Time
	for k := 0; k < len(r.rows) && !r.Full(); k++ {
		w := &r.rows[k]
		i := r.incidentOf(w)
		last = latest(last, i.Start, i.End)
		for _, component := range w.components {
			i.Component = component
			byComponent[component] = append(byComponent[component], stateRow{Incident: i, state: w.state})
		}
	}
	h := r.history
	h.logged = []time.Time{*r.rows[0].start, last}
	h.unwatched = map[string][]interval{}
	for _, component := range h.Components {
		h.addStatesOf(component, byComponent[component])
	}
}

// addStatesOf adds the outages and the pauses in the sorted rows of a component. A state lasts until the next row,
// unless its own row gives an earlier end.
func (h *History) addStatesOf(component string, rows []stateRow) {
	for k, w := range rows {
		if k == 0 && w.state != stateDown { // the monitor may have been added later than the others
			h.unwatched[component] = []interval{{start: h.logged[0], end: w.Start}}
		}
		if k+1 < len(rows) {
			next := &rows[k+1]
			w.End = earliest(w.endOr(endOfTime), next.Start)
			const rounding = time.Minute // UptimeRobot gives whole minutes
			if w.state == stateDown && next.state == stateUp && next.Start.Sub(w.End) > max(rounding, w.End.Sub(w.Start)) {
				h.cutShort = &rows[k].Incident
			}
		}
		last := len(h.incidents) - 1
		switch {
		case w.state == stateUp:
		case w.state == statePaused:
			h.unwatched[component] = append(h.unwatched[component], w.interval())
		case last >= 0 && w.continues(h.incidents[last]):
			h.incidents[last].End = w.End
		default:
			h.incidents = append(h.incidents, w.Incident)
		}
	}
}

// continues reports whether i is one more failed check of an earlier incident.
func (i Incident) continues(earlier Incident) bool {
	isAlike := i.Component == earlier.Component && i.minor == earlier.minor && i.Hits == earlier.Hits
	return isAlike && i.Start.Equal(earlier.End)
}

// Watched returns the seconds of the period of f in which an outage of a component would have been recorded.
func (h *History) Watched(f *Fit, component string) float64 {
	length := f.To.Sub(f.From)
	for _, pause := range h.unwatched[component] {
		length -= max(0, earliest(pause.end, f.To).Sub(latest(pause.start, f.From)))
	}
	return length.Seconds()
}
