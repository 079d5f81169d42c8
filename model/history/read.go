// Package history tells from a list of past incidents how often things fail and how long they
// are away, with intervals that hold also for few of them.
package history

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/unicode/norm"

	"nines/model"
	"nines/model/encoding/table"
)

// A History is a list of incidents.
type History struct {
	Components []string // in the order in which they appear; those without an incident too
	incidents  []Incident
	units      map[string]int // of components that stand for several
}

// An Incident is a time in which something was away.
type Incident struct {
	Component  string
	Start, End time.Time // End is zero where it still lasts
	Cause      string
	Hits       float64 // share of the requests that failed; 0: not known, which counts as all
	at         model.Pos
}

// columns are those of scripts, of spreadsheets in English, German and French, and of what PagerDuty, Jira,
// Opsgenie, Statuspage and ServiceNow export.
var columns = []table.Column{
	{Name: "component", Required: true, Others: []string{"components", "service", "service name", "affected components", "affected component", "affected services",
		"entity", "cmdb ci", "configuration item", "ci", "system", "application", "app", "host", "name",
		"Komponente", "Komponenten", "betroffene Komponenten", "Dienst", "Anwendung", "Anlage", "composant", "composants", "équipement", "système"}},
	{Name: "start", Required: true, Others: []string{"start time", "started", "started at", "start at", "start date", "begin", "began", "from", "impact start", "created", "created at", "created on",
		"created date", "opened", "opened at", "reported at", "date",
		"Beginn", "Anfang", "Startzeit", "von", "ab", "erstellt", "erstellt am", "Datum", "début", "date de début", "du", "créé", "créé le", "ouvert le"}},
	{Name: "day", Others: []string{"date", "Datum", "Tag", "jour"}}, // where the others have only the time of day
	{Name: "end", Others: []string{"end time", "ended", "ended at", "end at", "end date", "impact end", "resolved", "resolved at", "resolved on", "resolved date", "resolution date", "closed", "closed at", "to", "until",
		"Ende", "Endzeit", "bis", "gelöst", "gelöst am", "behoben", "behoben am", "geschlossen", "fin", "date de fin", "au", "résolu", "résolu le", "fermé le"}},
	{Name: "duration", Others: []string{"lasted", "length", "downtime", "Dauer", "Ausfallzeit", "durée"}},
	{Name: "seconds", Others: []string{"duration seconds", "duration s", "duration sec", "seconds to resolve", "Sekunden", "Dauer s", "secondes"}},
	{Name: "minutes", Others: []string{"duration minutes", "duration m", "duration min", "Minuten", "Dauer min", "Dauer Minuten", "durée min"}},
	{Name: "hours", Others: []string{"duration hours", "duration h", "Stunden", "Dauer h", "Dauer Stunden", "heures", "durée h"}},
	{Name: "cause", Others: []string{"root cause", "reason", "trigger", "Ursache", "Grund"}},
	{Name: "hits", Others: []string{"share", "impact", "affected", "requests", "Anteil", "part"}},
	{Name: "updated", Others: []string{"updated at"}}, // the end of what is closed, if there is no other column
	{Name: "status", Others: []string{"state"}},
}

// lists of words that cells have in the place of what is looked for.
var (
	stillOpen = strings.Fields("- open ongoing offen laufend ouvert")
	finished  = strings.Fields("closed resolved done fixed completed")
	sums      = []string{"total", "totals", "grand total", "sum", "sums", "summe", "gesamt", "gesamtsumme", "insgesamt", "somme", "total général", "average", "mean", "mittelwert", "durchschnitt", "moyenne"}
)

// maxComponents bounds the work, of which each takes some milliseconds.
const maxComponents = 1000

// The orders of day and month, and the signs before the decimals.
const (
	DayFirst, MonthFirst = "day-first", "month-first"
	Comma, Point         = "comma", "point"
)

// A Reading says how a table is meant where it does not tell itself.
type Reading struct {
	Dates   string // what 03/04/2026 is: DayFirst or MonthFirst
	Decimal string // what 2,400 is: Comma or Point

	// Units is how many a component stands for, as 50 pumps of one name; 1 for all if it is nil.
	Units func(component string) int
}

// A row is what one row of the table tells, while it is open how its dates and numbers are meant.
type row struct {
	components   []string
	start, end   *time.Time
	clock        bool // the end has only the time of day
	lasted, hits cell
	cause        string
	at           model.Pos
}

type cell struct {
	text string
	at   model.Pos
}

// A reader collects dates and numbers until it is known how they are written.
type reader struct {
	model.Problems
	as      Reading
	dates   []date
	numbers []cell
	mark    byte // before the decimals, of numbers that do not tell
}

func (r *reader) errorf(at model.Pos, help, format string, args ...any) {
	r.Report(model.Error, "E153", at, help, format, args...)
}

// Read reads a table of incidents. A row without times names a component that was watched and had none. Names
// that differ in case are one, and several in a cell have an incident each. What is wrong with the table comes
// without a History, notes about it with one.
func Read(name string, text []byte, as Reading) (*History, []model.Diagnostic) {
	h, r := &History{units: map[string]int{}}, &reader{as: as, mark: '.'}
	known := map[string]string{} // names by themselves in lower case
	var rows []row
	var delimiter rune
	alone := sync.OnceValue(func() map[string]bool { return namesAlone(name, text) })
	unread := table.Read(name, text, columns, func(cells *table.Row) {
		delimiter = cells.Delimiter()
		at := cells.At("component")
		named := namesIn(r.lines(cells.Cells("component"), at, alone))
		start, end := cells.Cell("start"), cells.Cell("end")
		if day := cells.Cell("day"); day != "" && onlyTime().MatchString(start) {
			start = midnight().ReplaceAllString(day, "") + " " + start
		}
		if start+end == "" && (named == nil || slices.Contains(sums, strings.ToLower(named[0]))) {
			r.Report(model.Note, "N231", at, "",
				"This row was skipped: it has no dates, and its component is empty or looks like a total.")
			return
		} else if named == nil {
			r.errorf(at, "Fill in the component that failed, or delete the row.", "This incident has no component.")
			return
		}
		for i, component := range named {
			key := strings.ToLower(component)
			if known[key] == "" {
				if len(known) == maxComponents {
					r.errorf(at, "Split it into several files.", "The table has more than %d components.", maxComponents)
					return
				}
				known[key] = component
				h.Components = append(h.Components, component)
			}
			named[i] = known[key]
		}
		w := row{components: named, cause: norm.NFKC.String(cells.Cell("cause")), at: cells.At("start")}
		if start == "" {
			if end != "" {
				r.errorf(w.at, "Fill in when it began, or delete the row.", "This incident has an end but no start.")
			}
			return
		}
		w.start = r.date(start, w.at)
		if end == "" && slices.Contains(finished, strings.ToLower(cells.Cell("status"))) {
			end = cells.Cell("updated")
		}
		if end != "" && !slices.Contains(stillOpen, strings.ToLower(end)) {
			if w.clock = onlyTime().MatchString(end); w.clock {
				w.end = r.sameDay(start, end, cells.At("end"))
			} else {
				w.end = r.date(end, cells.At("end"))
			}
		} else {
			w.lasted = r.duration(cells)
		}
		if share := cells.Cell("hits"); strings.ContainsAny(share, "0123456789") { // and no word, as major
			w.hits = r.number(share, cells.At("hits"))
		}
		rows = append(rows, w)
	})
	r.Diagnostics = append(unread, r.Diagnostics...)
	if r.Failed = r.Failed || len(unread) > 0; !r.Failed {
		r.setDates()
		r.findMark(delimiter)
	}
	for i := range rows {
		if !r.Full() {
			r.add(h, &rows[i])
		}
	}
	for _, component := range h.Components {
		if as.Units != nil && as.Units(component) > 1 {
			h.units[component] = as.Units(component)
		}
	}
	if !r.Failed {
		r.checkOpen(h)
	}
	if r.Failed {
		return nil, r.Diagnostics
	}
	return h, r.Diagnostics
}

// lines says of cells with several lines whether these are a list, or one name that was broken: names that stand
// alone in other rows tell.
func (r *reader) lines(cells []string, at model.Pos, alone func() map[string]bool) []string {
	for i, cell := range cells {
		lines := strings.FieldsFunc(cell, func(c rune) bool { return c == '\n' })
		if len(lines) < 2 || strings.ContainsAny(cell, ",;|") {
			continue
		}
		joined := strings.Join(strings.Fields(cell), " ")
		switch known := alone(); {
		case known[strings.ToLower(joined)]:
			cells[i] = joined
		case slices.ContainsFunc(lines, func(line string) bool { return !known[strings.ToLower(strings.TrimSpace(line))] }):
			r.errorf(at, "Put the cell on one line, with commas between different components.",
				"`%s` is spread over %d lines, so it could be one component or %d.", joined, len(lines), len(lines))
		}
	}
	return cells
}

// namesAlone are those of cells with one line, in lower case.
func namesAlone(name string, text []byte) map[string]bool {
	alone := map[string]bool{}
	table.Read(name, text, columns, func(cells *table.Row) {
		for _, cell := range cells.Cells("component") {
			if !strings.Contains(cell, "\n") {
				for _, name := range namesIn([]string{cell}) {
					alone[strings.ToLower(name)] = true
				}
			}
		}
	})
	return alone
}

// emphasis and linked match names as Markdown marks them.
var (
	emphasis = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("^(?:\\*\\*(.+)\\*\\*|__(.+)__|`(.+)`)$") })
	linked   = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^\[([^\]]+)\]\([^)]*\)$`) })
)

// namesIn are those that some cells have, each once. A cell may be a list.
func namesIn(cells []string) []string {
	var list []string
	for _, cell := range cells {
		for _, name := range strings.FieldsFunc(cell, func(c rune) bool { return strings.ContainsRune(",;|\n", c) }) {
			name = strings.TrimRight(norm.NFKC.String(strings.TrimSpace(name)), ".:")
			name = emphasis().ReplaceAllString(linked().ReplaceAllString(name, "$1"), "$1$2$3")
			if strings.Trim(name, "`-=*_~") != "" && !slices.ContainsFunc(list, func(other string) bool { return strings.EqualFold(other, name) }) {
				list = append(list, name)
			}
		}
	}
	return list
}

// date remembers one, and returns where its time will be.
func (r *reader) date(text string, at model.Pos) *time.Time {
	d, err := parse(text)
	if err != nil {
		r.errorf(at, "Write it like `2026-03-14 15:09` or `2026-03-14T15:09:00+01:00`.", "%v.", err)
		return nil
	}
	d.at, d.set = at, new(time.Time)
	r.dates = append(r.dates, d)
	return d.set
}

var (
	onlyTime = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^\d{1,2}:\d{2}(?::\d{2})?(?: ?[AaPp]\.?[Mm]\.?)?$`) })
	midnight = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[T ]0?0:00(?::00)?$`) })
)

// sameDay remembers the end of an incident of which only the time of day is said.
func (r *reader) sameDay(start, clock string, at model.Pos) *time.Time {
	d, err := parse(start)
	if err != nil {
		return nil // it was reported
	}
	end, err := parse("2000-01-01 " + clock)
	if err != nil {
		r.errorf(at, "Write it like `15:09`.", "`%s` is not a valid time of day.", clock)
		return nil
	}
	d.text, d.clock, d.at, d.set = clock, end.clock, at, new(time.Time)
	r.dates = append(r.dates, d)
	return d.set
}

func (r *reader) number(text string, at model.Pos) cell {
	c := cell{text, at}
	r.numbers = append(r.numbers, c)
	return c
}

// duration is how long an incident lasted, in one of the columns that tell, with its unit.
func (r *reader) duration(cells *table.Row) cell {
	for _, c := range []struct{ column, unit string }{{"duration", ""}, {"seconds", "s"}, {"minutes", "m"}, {"hours", "h"}} {
		if text := cells.Cell(c.column); text != "" {
			return r.number(text+c.unit, cells.At(c.column))
		}
	}
	return cell{}
}

// findMark finds out what stands before the decimals: a table is written in one way, so one number that tells
// does so for all.
func (r *reader) findMark(delimiter rune) {
	var seen [2]bool // a point, a comma
	var open *cell
	var doubtful string
	for i := range r.numbers {
		for _, number := range numerals().FindAllString(r.numbers[i].text, -1) {
			switch sign, unclear := mark(number); {
			case sign == 0, unclear && delimiter == ',' && sign == '.': // as every program writes it
			case !unclear:
				seen[strings.IndexByte(".,", sign)] = true
			case open == nil:
				open, doubtful = &r.numbers[i], number
			}
		}
	}
	switch {
	case seen[1] && !seen[0], seen[0] == seen[1] && r.as.Decimal == Comma:
		r.mark = ','
	case seen[0] == seen[1] && open != nil && r.as.Decimal == "":
		withPoint := value(doubtful, '.')
		withComma := value(doubtful, ',')
		r.errorf(open.at, fmt.Sprintf("Add `--decimal point` if it means %g, or `--decimal comma` if it means %g.", withPoint, withComma),
			"`%s` is ambiguous, and no other number shows which decimal sign the table uses.", doubtful)
	}
}

// add adds the incidents of a row.
func (r *reader) add(h *History, w *row) {
	i := Incident{Cause: w.cause, at: w.at}
	if w.hits.text != "" {
		i.Hits = value(numerals().FindString(w.hits.text), r.mark)
		if strings.HasSuffix(w.hits.text, "%") {
			i.Hits /= 100
		}
		if !(i.Hits > 0 && i.Hits <= 1) || !aShare().MatchString(w.hits.text) {
			r.errorf(w.hits.at, "Write a percentage above 0% and up to 100%, such as `20%`.",
				"`%s` is not a valid share of failed requests.", w.hits.text)
		}
	}
	if w.start != nil {
		i.Start = *w.start
	}
	if w.end != nil {
		i.End = *w.end
	} else if w.lasted.text != "" {
		lasted, err := length(w.lasted.text, r.mark)
		if err != nil {
			r.errorf(w.lasted.at, "Write it like `90m`, `1h30m` or `1:30:00`. For plain numbers, name the column `minutes` or `hours`.", "%v.", err)
		}
		i.End = i.Start.Add(lasted)
	}
	if past := i.End.Add(24 * time.Hour); w.clock && i.End.Before(i.Start) && past.Sub(i.Start) < 12*time.Hour {
		i.End = past // over midnight
	}
	if !r.Failed && !i.End.IsZero() && i.End.Before(i.Start) {
		r.errorf(w.at, "Correct its start or its end.", "This incident ends before it begins.")
	}
	for _, component := range w.components {
		i.Component = component
		h.incidents = append(h.incidents, i)
	}
}

// checkOpen refuses an incident without an end of what has failed again, unless it stands for several.
func (r *reader) checkOpen(h *History) {
	open := map[string]*Incident{} // the first of each component
	for k := range h.incidents {
		i := &h.incidents[k]
		if other := open[i.Component]; i.End.IsZero() && h.units[i.Component] == 0 && (other == nil || i.Start.Before(other.Start)) {
			open[i.Component] = i
		}
	}
	for _, i := range h.incidents {
		if o := open[i.Component]; o != nil && !i.End.IsZero() && i.Start.After(o.Start) {
			r.errorf(o.at, "Fill in when it ended.", "This incident has no end, but `%s` failed again on %s.",
				o.Component, i.Start.Format(time.DateOnly))
			delete(open, i.Component)
		}
	}
}

var aShare = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(?:` + numeral + `) ?%?$`) })
