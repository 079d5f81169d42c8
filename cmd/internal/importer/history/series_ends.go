package history

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"nines/cmd/internal/importer/table"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file handles the optional ends in a table of request counts.

// A countEnd is the end of a countRow.
type countEnd struct {
	cell
	time time.Time
}

// endNames are the known names for the column of the ends, apart from "end".
var endNames = append([]string{
	"end time", "end date", "end timestamp", "end utc", "end at", "ended", "ended at",
	"window end", "period end", "interval end", "bucket end", "Ende", "Endzeit", "fin",
	"stop", "stop time", "finish", "until", "till", "bis", "to",
}, requiredIncidentColumn("end").Others...)

// possibleEnd is the role of a column whose name has one of endWords. That can be the end of anything, such as a query.
const possibleEnd = "possible end"

var endWords = []string{
	"end", "ends", "ended", "ending", "endtime", "endts", "stop", "stops", "stopped", "finish", "finished", "completed",
	"until", "till", "to", "through", "ende", "bis", "fin",
}

func hasEndWord(words []string) bool { return hasAny(words, endWords) }

// beginsWithEndName reports whether a name begins with a known one, apart from words for a time. Later words give a unit
// or a zone, as in `window_end_ms` or `End (CET)`, whereas earlier words say that something else ends.
func beginsWithEndName(name string) bool {
	if words := table.Words(name); len(words) > 1 && hasEndWord(words[:1]) && words[1] == "at" { // as in `finished_at`
		return true
	}
	timeWords := []string{"time", "timestamp", "ts", "date", "datetime", "at", "utc", "unix", "epoch"}
	rest := lists.Filter(table.Words(name), func(word string) bool { return !slices.Contains(timeWords, word) })
	for n := range rest {
		if start := strings.Join(rest[:n+1], " "); start == "end" || slices.Contains(endNames, start) {
			return true
		}
	}
	return false
}

// An endColumn is a column that may hold the ends of the rows.
type endColumn struct {
	name        string
	index       int // in the header
	isCalledEnd bool
	isDoubtful  bool        // the name does not say that it is the row that ends
	ends        []*countEnd // by row, in the order of the table; nil for an empty cell
}

// endColumnsOf returns the columns of a table that may hold ends, with the likeliest first. isChosen says that the user
// has named one.
func endColumnsOf(cells *table.Row, isChosen bool) []endColumn {
	header, _ := cells.All()
	known := cells.Indexes("end")
	var likely, doubtful []endColumn
	for _, i := range lists.Unique(slices.Concat(known, cells.Indexes(possibleEnd))) {
		isKnown := slices.Contains(known, i)
		c := endColumn{
			name:        header[i],
			index:       i,
			isCalledEnd: isKnown && (isChosen || slices.Contains(table.Words(header[i]), "end")),
			isDoubtful:  !isKnown && !beginsWithEndName(header[i]),
		}
		if c.isDoubtful {
			doubtful = append(doubtful, c)
		} else {
			likely = append(likely, c)
		}
	}
	return append(likely, doubtful...)
}

// addEnds adds the cells of a row to r.endColumns.
func (r *seriesReader) addEnds(cells *table.Row) {
	if len(r.counts) == 0 {
		r.endColumns = endColumnsOf(cells, r.options.Columns["end"] != "")
	}
	_, texts := cells.All()
	for k := range r.endColumns {
		c := &r.endColumns[k]
		var end *countEnd
		if c.index < len(texts) {
			if text := norm.NFKC.String(texts[c.index]); !IsNull(text) && !isOpenEnd(text) {
				end = &countEnd{cell: cell{text: text, at: cells.AtIndex(c.index)}}
			}
		}
		c.ends = append(c.ends, end)
	}
}

// chooseEnds gives the rows the ends in the likeliest column that holds times. The rows must not be sorted yet.
func (r *seriesReader) chooseEnds() {
	k := slices.IndexFunc(r.endColumns, r.holdsTimes)
	if k < 0 {
		return
	}
	r.endColumn = &r.endColumns[k]
	for i, end := range r.endColumn.ends {
		r.counts[i].end = end
	}
}

// holdsTimes reports whether c has a time for each row. A column that is not called "end" must show that by its values:
// `to` can name a callee, `completed` can be a count, and InfluxDB's `_stop` repeats the end of the whole query.
func (r *seriesReader) holdsTimes(c endColumn) bool {
	ends := lists.Filter(c.ends, func(e *countEnd) bool { return e != nil })
	if len(ends) == 0 || c.isCalledEnd {
		return len(ends) > 0
	}
	varies := len(ends) == 1 || slices.ContainsFunc(ends, func(e *countEnd) bool { return e.text != ends[0].text })
	isTime := func(e *countEnd) bool { return !isDigits(e.text) && (IsDate(e.text) || timeOnly().MatchString(e.text)) }
	return varies && (r.numbersAreTimes(c) || slices.ContainsFunc(ends, isTime))
}

// numbersAreTimes reports whether the numbers in c follow the times of their rows, as a count or a latency does not. As
// ends, they must give rows that are all equally long, or that roughly fit into the table's period together.
func (r *seriesReader) numbersAreTimes(c endColumn) bool {
	const mostOverlap = 1.5 // the total length of the rows, relative to the period; chosen, not derived
	first, last := math.Inf(1), math.Inf(-1)
	shortest, longest := math.Inf(1), math.Inf(-1)
	sum, size := 0.0, 0.0 // of the lengths, with and without their signs
	isNumber := func(text string) bool { return isDigits(text) || countPattern().MatchString(text) }
	for i, e := range c.ends {
		when := r.counts[i].texts[timeColumn]
		if e == nil || !isNumber(e.text) || !isNumber(when) {
			continue
		}
		start, end := r.number(when), r.number(e.text)
		if min(start, end) >= maxSeconds { // Unix times, whose units can differ by powers of 1000
			end /= math.Pow(1000, math.Round(math.Log10(end/start)/3))
		}
		first, last = min(first, start), max(last, end)
		shortest, longest = min(shortest, end-start), max(longest, end-start)
		sum += end - start
		size += math.Abs(end - start)
	}
	return sum > 0 && (shortest == longest || size <= mostOverlap*(last-first))
}

// reviewDoubtfulEnds asks about a doubtful column, unless half of its rows end where the next one begins. It only warns of
// one that is not named like an end, and repeats the starts as closely as an imprecise clock does, and then ignores it.
func (r *seriesReader) reviewDoubtfulEnds() {
	if r.endColumn == nil || !r.endColumn.isDoubtful {
		return
	}
	tick := r.inclusiveTick()
	var apart *countEnd // the first one
	lead := 0           // of the rows that meet the next over the others
	mayBeEnds := slices.Contains(table.Words(r.endColumn.name), "end")
	for i, w := range r.counts[:len(r.counts)-1] {
		mayBeEnds = mayBeEnds || w.end != nil && !isJitter(w.end.time.Sub(w.time).Abs(), r.counts[i+1].time.Sub(w.time))
		switch {
		case w.end == nil:
		case isJitter(r.counts[i+1].time.Sub(w.end.time.Add(tick)).Abs(), w.end.time.Add(tick).Sub(w.time)):
			lead++
		default:
			lead--
			apart = cmp.Or(apart, w.end)
		}
	}
	if lead >= 0 {
		return
	}
	action := "rename the column to `end`"
	inLog, isTaken := r.options.Columns[endOfLog]
	if !isTaken {
		action = "add " + quote(ColumnFlag("end", r.header, r.endColumn.index)) + ", or " + action
	}
	help := "If the rows end at these times, " + action + ". Otherwise delete it."
	if isDismissed := isTaken && inLog == ""; mayBeEnds && !isDismissed {
		r.invalid(apart.at, help, "The column %s may or may not hold the ends of the rows.", quote(r.endColumn.name))
		return
	}
	r.Report(model.Warning, "W150", apart.at, help,
		"Each row lasts until the next one, although the column %s may hold its end.", quote(r.endColumn.name))
	r.endColumn = nil
	for i := range r.counts {
		r.counts[i].end = nil
	}
}

// isJitter reports whether a row of some length overlaps the next one only as far as an imprecise clock explains. The
// limits are chosen, not derived.
func isJitter(overlap, length time.Duration) bool {
	return overlap <= max(time.Second, length/100) && overlap < length/2
}

// applyEnds gives the samples the ends of their rows. It reports rows that overlap by more than jitter, or that last no time.
func (r *seriesReader) applyEnds(s *Series) {
	tick := r.inclusiveTick()
	for i := 0; i < len(r.counts) && !r.Full(); i++ {
		w := &r.counts[i]
		e := w.end
		if e == nil {
			continue
		}
		const help = "Correct the end. To let each row last until the next one, delete the column."
		end := e.time.Add(tick)
		switch {
		case !end.After(w.time):
			r.invalid(e.at, help, "This row does not end after it begins.")
		case i+1 < len(r.counts) && end.After(r.counts[i+1].time):
			next := &r.counts[i+1]
			if !isJitter(end.Sub(next.time), end.Sub(w.time)) {
				r.invalid(e.at, help, "This row overlaps the row on line %d.", next.line)
			}
			end = next.time
		}
		s.Samples[i].End = end.Sub(s.Origin).Seconds()
	}
}

// inclusiveTick returns the last day, minute or second of a row if the ends name that, as in "10:00:00 to 10:04:59".
// Then the closest rows are one such tick apart. Otherwise it returns 0.
func (r *seriesReader) inclusiveTick() time.Duration {
	var closest *countEnd
	var tick time.Duration
	for i := 1; i < len(r.counts); i++ {
		if e := r.counts[i-1].end; e != nil && (closest == nil || r.counts[i].time.Sub(e.time) < tick) {
			closest = e
			tick = r.counts[i].time.Sub(e.time)
		}
	}
	switch {
	case tick <= 0:
		return 0
	case tick <= time.Second,
		tick == time.Minute && minutesOnly().MatchString(closest.text),
		tick == oneDay && IsDate(closest.text) && !strings.Contains(closest.text, ":"):
		return tick
	}
	return 0
}

// minutesOnly matches a time of day without seconds.
var minutesOnly = lazyRegexp(`^[^:]*:\d\d(?:[^:]|$)`)
