package history

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"
)

// A date is a date and time of day as written in the table. Its day and month can still be swapped.
type date struct {
	place
	text             string
	result           *time.Time // where to store the time once the order of day and month is known
	year, month, day int
	ambiguous        bool           // day and month could be in either order, and were read with the day first
	lacksCentury     bool           // the year has two digits, and was read as one in the 2000s
	clock            time.Duration  // the time since midnight
	zone             *time.Location // nil if none is given

	// problem is set if text is a number, such as "3600", that cannot be read as a date. It is reported unless the
	// table gives all its times as plain seconds from an arbitrary origin.
	problem error
}

// dateHelp is the help text for a cell that is not a date.
const dateHelp = "Write it like `2026-03-14 15:09` or `2026-03-14T15:09:00+01:00`."

// These patterns match the date at the start of a text.
var (
	// "2026-03-14". The groups capture the year, the separator, the month and the day.
	yearFirst = lazyRegexp(`^(\d{4})([-/.])(\d{1,2})[-/.](\d{1,2})`)
	// "14.03.2026" or "3/14/26". The groups capture the first number, the separator, the second number and the year.
	yearLast = lazyRegexp(`^(\d{1,2})([-/.])(\d{1,2})[-/.](\d{4}|\d{2})\b`)

	// "14th March 2026" or "14/Mar/26". The groups capture the day, the month's name and the year.
	dayNamed = lazyRegexp(`^(\d{1,2})(?:st|nd|rd|th|er)?[-./ ]+(\pL[\pL\pM]+)[-., /]+(\d{4}|\d{2})\b`)
	// "March 14, 2026". The groups capture the month's name, the day and the year.
	monthNamed = lazyRegexp(`^(\pL[\pL\pM]+)[. ]+(\d{1,2})(?:st|nd|rd|th)?,? +(\d{4})`)
)

// weekdayPrefix matches the name of a day before a date, such as "Sat, ".
var weekdayPrefix = lazyRegexp(`^\pL+[.,]+ *`)

// clockPattern is the pattern for a time of day, such as "15:09", "15:09:30" or "3:09 p.m.".
const clockPattern = `\d{1,2}:\d{2}(?::\d{2})?(?: ?[AaPp]\.?[Mm]\.?)?`

// timeFirst matches a time of day followed by a date, such as "3:09 pm, 14 March 2026". Group 1 captures the time.
// Group 2 captures the rest, which must contain a digit.
var timeFirst = lazyRegexp(`^(` + clockPattern + `)[, ]+(.*\d.*)$`)

// These are the pieces of timeAndZone.
const (
	beforeTime  = `(?:[Tt, ]+| (?:at|um|à) )`                        // "T", ", " or " at "
	timeDigits  = `(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,]\d+)?)?`       // groups 1 to 3: hour, minute and second
	halfOfDay   = `(?: ?([AaPp])\.?[Mm]\.?)?`                        // group 4: the first letter of a.m. or p.m.
	zoneName    = `\(?([A-Za-z]{1,4})\)?`                            // group 5: "CET"
	zoneOffset  = `\(?(?:GMT|UTC)?([+-])(\d{1,2}?)(?::?(\d{2}))?\)?` // groups 6 to 8: sign, hours and minutes
	zoneComment = `(?: \([\w ]+\))?`                                 // " (Central European Time)"
)

// timeAndZone matches the text after a date: an optional time of day and an optional time zone.
var timeAndZone = lazyRegexp(
	`^(?:` + beforeTime + timeDigits + halfOfDay + `)? ?(?:` + zoneName + `|` + zoneOffset + `)?` + zoneComment + `$`)

// timestampPattern matches a Unix time in milliseconds (13 digits) or seconds (10 digits), or a spreadsheet's serial
// day number (5 digits). The last two can have a fraction.
var timestampPattern = lazyRegexp(`^(\d{13}|(?:\d{10}|\d{5})(?:[.,]\d+)?)$`)

// monthPrefixes lists how the name of each month starts in English, German and French, without accents.
var monthPrefixes = [12][]string{
	{"jan"},
	{"feb", "fev"},
	{"mar", "mae", "mrz"},
	{"apr", "avr"},
	{"may", "mai"},
	{"jun", "juin"},
	{"jul", "juil"},
	{"aug", "aou"},
	{"sep"},
	{"oct", "okt"},
	{"nov"},
	{"dec", "dez"},
}

// monthNumber returns the number from 1 to 12 of a month's name or abbreviation, or 0 if it is unknown.
func monthNumber(name string) int {
	dropAccent := func(r rune) rune {
		if 0x300 <= r && r <= 0x36f { // combining diacritical marks
			return -1
		}
		return r
	}
	name = strings.ToLower(strings.Map(dropAccent, norm.NFD.String(name)))
	for i, prefixes := range monthPrefixes {
		for _, prefix := range prefixes {
			if strings.HasPrefix(name, prefix) {
				return i + 1
			}
		}
	}
	return 0
}

// zoneOffsets maps the time zones of RFC 2822, and other common ones, to their offsets from UTC in hours.
// BST is British Summer Time. IST is omitted, because India, Ireland and Israel all use it.
var zoneOffsets = map[string]float64{
	"Z": 0, "UT": 0, "UTC": 0, "GMT": 0,
	"EST": -5, "EDT": -4,
	"CST": -6, "CDT": -5,
	"MST": -7, "MDT": -6,
	"PST": -8, "PDT": -7,
	"WET": 0, "WEST": 1,
	"CET": 1, "CEST": 2,
	"MEZ": 1, "MESZ": 2,
	"EET": 2, "EEST": 3,
	"BST": 1, "MSK": 3, "SAST": 2, "BRT": -3,
	"AKST": -9, "AKDT": -8, "HST": -10,
	"SGT": 8, "HKT": 8, "JST": 9, "KST": 9,
	"AWST": 8, "ACST": 9.5, "ACDT": 10.5, "AEST": 10, "AEDT": 11,
	"NZST": 12, "NZDT": 13,
}

// parseDate parses a date with an optional time of day and time zone. It accepts ISO 8601, the formats
// of spreadsheets, email and incident tools, and numeric timestamps. It does not check that the day
// exists.
func parseDate(text string) (date, error) {
	d := date{text: text}
	if timestampPattern().MatchString(text) {
		return fromTimestamp(d), nil
	}
	rest := text
	if !monthNamed().MatchString(text) { // in "Mar. 14, 2026", the first word is not a weekday
		rest = weekdayPrefix().ReplaceAllString(text, "")
	}
	if m := timeFirst().FindStringSubmatch(rest); m != nil {
		clock, day := m[1], m[2]
		rest = day + " " + clock
	}
	rest, err := d.parseDay(rest)
	if err != nil {
		return d, err
	}
	err = d.parseTimeOfDay(rest)
	return d, err
}

// parseDay sets the year, month and day of d from the start of text, and returns the rest of text. A date such as
// 03/04/2026 is read with the day first, and is marked as ambiguous unless it has dots. A two-digit year is in the
// 2000s. It returns an error if the format or the name of the month is unknown.
func (d *date) parseDay(text string) (rest string, err error) {
	var monthName string
	var m []string
	if m = yearFirst().FindStringSubmatch(text); m != nil {
		d.year, d.month, d.day = atoi(m[1]), atoi(m[3]), atoi(m[4])
	} else if m = yearLast().FindStringSubmatch(text); m != nil {
		d.day, d.month, d.year = atoi(m[1]), atoi(m[3]), atoi(m[4])
		separator := m[2]
		d.ambiguous = separator != "." // with dots, the day always comes first
	} else if m = dayNamed().FindStringSubmatch(text); m != nil {
		d.day, monthName, d.year = atoi(m[1]), m[2], atoi(m[3])
	} else if m = monthNamed().FindStringSubmatch(text); m != nil {
		monthName, d.day, d.year = m[1], atoi(m[2]), atoi(m[3])
	} else {
		return "", fmt.Errorf("`%s` is not in a known date format", d.text)
	}
	if monthName != "" {
		d.month = monthNumber(monthName)
		if d.month == 0 {
			return "", fmt.Errorf("`%s` is not the name of a month", monthName)
		}
	}
	if d.year < 100 {
		d.year += 2000
		d.lacksCentury = true
	}
	return text[len(m[0]):], nil
}

// parseTimeOfDay sets the clock and zone of d from the text after the date, which can be empty. It returns
// an error if the text is not a valid time of day, or if the time zone is unknown.
func (d *date) parseTimeOfDay(text string) error {
	m := timeAndZone().FindStringSubmatch(text)
	if m == nil {
		return fmt.Errorf("`%s` has text after the date that is not a time of day", d.text)
	}
	hour, minute, second := atoi(m[1]), atoi(m[2]), atoi(m[3])
	if amOrPM := m[4]; amOrPM != "" {
		if hour < 1 || hour > 12 {
			return fmt.Errorf("`%s` has an invalid time of day", d.text)
		}
		hour %= 12
		if strings.EqualFold(amOrPM, "p") {
			hour += 12
		}
	}
	pastMidnight := hour > 24 || (hour == 24 && minute+second > 0) // 24:00:00 is the end of the day
	if pastMidnight || minute > 59 || second > 60 {                // 60 is a leap second
		return fmt.Errorf("`%s` has an invalid time of day", d.text)
	}
	d.clock = time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute + time.Duration(second)*time.Second

	name, sign, offsetHours, offsetMinutes := m[5], m[6], m[7], m[8]
	if name != "" {
		hours, known := zoneOffsets[strings.ToUpper(name)]
		if !known {
			return fmt.Errorf("`%s` is not a known time zone", name)
		}
		d.zone = time.FixedZone("", int(hours*3600))
	} else if sign != "" { // as in "+0100" or "GMT+1"
		offset := atoi(offsetHours)*3600 + atoi(offsetMinutes)*60
		if sign == "-" {
			offset = -offset
		}
		d.zone = time.FixedZone("", offset)
	}
	return nil
}

// atoi returns the value of a string of digits, or 0 for an empty string.
func atoi(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// fromTimestamp returns d with its fields set from d.text, which must match timestampPattern. Five
// digits are a spreadsheet's count of days since the end of 1899, without a time zone. More digits are a
// Unix time, which is in UTC.
func fromTimestamp(d date) date {
	const dayDigits = 5
	var t time.Time
	if len(d.text) == dayDigits || strings.IndexAny(d.text, ".,") == dayDigits {
		decimalMark := byte('.')
		if len(d.text) > dayDigits { // the mark follows the five digits
			decimalMark = d.text[dayDigits]
		}
		days := parseNumber(d.text, decimalMark)
		epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
		t = epoch.Add(time.Duration(days*86400+0.5) * time.Second) // rounded to the nearest second
	} else {
		seconds, _ := strconv.ParseInt(d.text[:10], 10, 64) // the first 10 digits are the whole seconds
		t = time.Unix(seconds, 0).UTC()
		d.zone = time.UTC
	}
	d.year, d.month, d.day = t.Year(), int(t.Month()), t.Day()
	d.clock = t.Sub(time.Date(d.year, t.Month(), d.day, 0, 0, 0, 0, time.UTC))
	return d
}

// time converts d to a time, in UTC if d has no zone. The boolean is false if the day does not exist, or
// the year is not from 1970 to 2199.
func (d *date) time() (t time.Time, ok bool) {
	t = time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, cmp.Or(d.zone, time.UTC))
	// time.Date turns a day such as February 30 into a day of the next month.
	exists := t.Month() == time.Month(d.month) && t.Day() == d.day
	return t.Add(d.clock), exists && d.year >= 1970 && d.year < 2200
}

// hasZone reports whether the date was written with a time zone.
func (d *date) hasZone() bool { return d.zone != nil }

// detectDateOrder reports whether the table's ambiguous dates have the month first. It assumes that all
// dates have the same order, so one date with a day above 12 decides. Otherwise the option Dates decides.
// If the dates contradict each other or nothing decides, it reports an error and ok is false.
func (r *reader) detectDateOrder() (isMonthFirst, ok bool) {
	var dayFirst, monthFirst, ambiguous *date // the first example of each
	for k := range r.dates {
		d := &r.dates[k]
		if !d.ambiguous || d.day == d.month { // the order does not matter for this date
			continue
		}
		switch {
		case min(d.day, d.month) > 12, min(d.day, d.month) < 1, max(d.day, d.month) > 31: // invalid in either order
		case d.day > 12:
			dayFirst = cmp.Or(dayFirst, d)
		case d.month > 12: // what was read as the month must be the day
			monthFirst = cmp.Or(monthFirst, d)
		default:
			ambiguous = cmp.Or(ambiguous, d)
		}
	}
	switch {
	case dayFirst != nil && monthFirst != nil:
		r.errorf(monthFirst.at, "Write all dates in the same format, such as `2026-03-14`.",
			"`%s` has the month first, but `%s` on line %d has the day first.",
			monthFirst.text, dayFirst.text, dayFirst.at.Line)
		return false, false
	case dayFirst != nil || monthFirst != nil:
		return monthFirst != nil, true
	case ambiguous != nil && r.options.Dates == "":
		d := ambiguous
		asDayFirst := fmt.Sprintf("%d-%02d-%02d", d.year, d.month, d.day)
		asMonthFirst := fmt.Sprintf("%d-%02d-%02d", d.year, d.day, d.month)
		help := fmt.Sprintf("Add `--dates day-first` if it means %s, or `--dates month-first` if it means %s.",
			asDayFirst, asMonthFirst)
		r.errorf(d.at, help,
			"`%s` is ambiguous, and no other date shows whether the day or the month comes first.", d.text)
		return false, false
	}
	return r.options.Dates == MonthFirst, true
}

// resolveDates converts each date d in r.dates to a time, and stores it in *d.result. If the table's times are plain
// seconds, it reads them as such. Otherwise detectDateOrder decides whether ambiguous dates have the month first.
// resolveDates rejects an invalid date, and one that differs from the first in having a time zone.
func (r *reader) resolveDates() {
	if r.hasPlainSeconds() {
		r.resolveSeconds()
		return
	}
	monthFirst, ok := r.detectDateOrder()
	if !ok {
		return
	}
	r.history.notices.monthFirst = monthFirst
	var first *date // every other date must agree with it on having a zone
	for i := range r.dates {
		d := &r.dates[i]
		if d.ambiguous && monthFirst {
			d.day, d.month = d.month, d.day
		}
		t, ok := d.time()
		switch {
		case d.problem != nil:
			r.reject(d.place, dateHelp, "%v.", d.problem)
			continue
		case !ok:
			r.reject(d.place, "Check the day, the month and the year, which must be from 1970 to 2199.",
				"`%s` is not a valid date.", d.text)
		case first != nil && first.hasZone() != d.hasZone():
			r.reject(d.place, "Give every time a zone, as in `2026-03-14T15:09:00+01:00`, or remove all the zones.",
				"Only one of `%s` and `%s` has a time zone.", first.text, d.text)
			if !d.isEnd() {
				return
			}
		default:
			*d.result = t
		}
		first = cmp.Or(first, d)
	}
}

// Time parses a single date in any format that Read accepts. A date without a time zone is in UTC. It returns an error
// if the date is invalid, or if its format allows either the day or the month to come first and the two differ.
func Time(text string) (time.Time, error) {
	d, err := parseDate(text)
	if err != nil {
		return time.Time{}, err
	}
	if d.ambiguous && d.day != d.month {
		return time.Time{}, fmt.Errorf("`%s` could have either the day or the month first", text)
	}
	t, ok := d.time()
	if !ok {
		return t, fmt.Errorf("`%s` is not a valid date", text)
	}
	return t, nil
}
