package history

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/model"
	"nines/model/encoding/table"
)

// This file compares the ends of a table with its durations.

// A statedLength is the duration in a row that also has an end. It is zero if the row has none.
type statedLength struct{ text, role, header string }

func statedLengthOf(cells *table.Row) statedLength {
	for role, text := range durationsIn(cells) {
		return statedLength{text: text, role: role, header: cells.Header(role)}
	}
	return statedLength{}
}

// certain returns the length if it has a unit, and is the same with either decimal mark.
func (s statedLength) certain() (time.Duration, bool) {
	length, err := parseDuration(s.text, '.')
	other, _ := parseDuration(s.text, ',')
	return length, err == nil && length == other
}

// A notation is one way to read a column of durations.
type notation struct {
	unit float64 // of a plain number, in seconds
	mark byte
}

// lastTerm matches the end of a duration. Its groups are any fraction of the last number, and its unit.
var lastTerm = lazyRegexp(`([.,]\d+)?\s*(\pL+)\.?$`)

// A roundedLength is a duration and how far it may have been rounded, in seconds.
type roundedLength struct {
	seconds, rounding float64
	isValid           bool
}

// read interprets a duration. "1:30" is minutes and seconds if the unit is a second, and else hours and minutes.
func (n notation) read(text string) roundedLength {
	scale := 1.0
	switch {
	case plainNumber().MatchString(text):
		text += "s"
		scale = n.unit
	case isShortClock(text):
		text += ":00"
		if n.unit == 1 {
			scale = 1.0 / 60
		}
	}
	length, err := parseDuration(text, n.mark)
	l := roundedLength{seconds: scale * length.Seconds(), isValid: err == nil}
	if m := lastTerm().FindStringSubmatch(strings.ToLower(text)); m != nil {
		decimals := max(len(m[1])-1, 0)
		l.rounding = scale * unitLength(m[2]).Seconds() / math.Pow10(decimals)
	}
	return l
}

// A comparison has the totals, in seconds, of the rows with both an end and a duration.
type comparison struct {
	byEnds, byDurations float64
	excess              float64 // the difference that rounding does not explain
	worst               *row    // where they differ most
}

// agrees reports whether the difference is too small to matter.
func (c comparison) agrees() bool {
	const tolerance = 0.05 // chosen, not derived
	return math.Abs(c.excess) <= tolerance*c.byEnds
}

func (r *reader) compareIn(n notation) (c comparison) {
	timeRounding := time.Minute.Seconds()
	if r.history.Relative {
		timeRounding = 1
	}
	lengths := map[string]roundedLength{}
	largest := 0.0
	for k := range r.rows {
		w := &r.rows[k]
		if _, hasFlaw := r.flaws[w.at]; hasFlaw || w.stated.text == "" {
			continue
		}
		stated, isRead := lengths[w.stated.text]
		if !isRead {
			stated = n.read(w.stated.text)
			lengths[w.stated.text] = stated
		}
		if !stated.isValid {
			continue
		}
		byEnd := r.endOf(w, *w.start).Sub(*w.start).Seconds()
		c.byEnds += byEnd
		c.byDurations += stated.seconds
		difference := math.Abs(byEnd - stated.seconds)
		if difference > max(stated.rounding, timeRounding) {
			c.excess += byEnd - stated.seconds
		}
		if difference > largest {
			largest = difference
			c.worst = w
		}
	}
	return c
}

// compareLengths warns if the durations contradict the ends, whatever unit and decimal mark they have.
func (r *reader) compareLengths() {
	const millisecond, second, minute, hour, day = 0.001, 1, 60, 3600, 86400
	for _, mark := range []byte(".,") {
		for _, unit := range []float64{minute, second, hour, day, millisecond} {
			if r.compareIn(notation{unit: unit, mark: mark}).agrees() {
				return
			}
		}
	}
	c := r.compareIn(notation{unit: minute, mark: r.decimalMark})
	stated := c.worst.stated
	role := stated.role
	var proviso, remark string
	switch {
	case plainNumber().MatchString(stated.text):
		role = "minutes"
		proviso = " if it is in minutes"
		remark = otherUnits
	case isShortClock(stated.text):
		role = "hours"
		proviso = " if it is in hours and minutes"
	}
	action := "delete the column of the ends"
	if r.options.Columns != nil {
		action = r.assign(role, slices.Index(r.header, stated.header))
	}
	name := quote(stated.header)
	help := fmt.Sprintf("If %s is right, %s.%s Otherwise %s.", name, action, remark, r.ignore(stated.role))
	r.Report(model.Warning, "W150", c.worst.at, help,
		"The downtime may be wrong, because the ends contradict %s. The rows with both last %s by their ends, "+
			"which nines uses, but %s by %[1]s%[4]s. This row differs most.",
		name, formatLength(c.byEnds), formatLength(c.byDurations), proviso)
}

// formatLength returns a number of seconds in the largest unit of which it has at least two.
func formatLength(seconds float64) string {
	unit := "s"
	for _, larger := range []string{"min", "h", "d"} {
		if seconds >= 2*unitLength(larger).Seconds() {
			unit = larger
		}
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", seconds/unitLength(unit).Seconds()), ".0") + " " + unit
}
