package history

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/unicode/norm"

	"nines/model"
)

// A date is one as it is written.
type date struct {
	text             string
	at               model.Pos
	set              *time.Time // what it is the time of
	year, month, day int
	unclear          bool // the month may be the day
	clock            time.Duration
	zone             *time.Location // nil: not said
}

var (
	yearFirst = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(\d{4})([-/.])(\d{1,2})[-/.](\d{1,2})`) })
	yearLast  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(\d{1,2})([-/.])(\d{1,2})[-/.](\d{4}|\d{2})\b`) })
	dayNamed  = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(\d{1,2})(?:st|nd|rd|th|er)?[-./ ]+(\pL[\pL\pM]+)[-., /]+(\d{4}|\d{2})\b`)
	})
	monthNamed = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(\pL[\pL\pM]+)[. ]+(\d{1,2})(?:st|nd|rd|th)?,? +(\d{4})`)
	})
	weekday   = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^\pL+[.,]+ *`) })
	timeFirst = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(\d{1,2}:\d{2}(?::\d{2})?(?: ?[AaPp]\.?[Mm]\.?)?)[, ]+(.*\d.*)$`)
	})
	ofDay = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(?:(?:[Tt, ]+| (?:at|um|à) )(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,]\d+)?)?(?: ?([AaPp])\.?[Mm]\.?)?)? ?(?:\(?([A-Za-z]{1,4})\)?|(?:GMT|UTC)?([+-]\d{2}(?::?\d{2})?))?(?: \([\w ]+\))?$`)
	})
	counter = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(\d{13}|\d{10}|\d{5}(?:[.,]\d+)?)$`) })
)

// months in English, German and French, by how their names begin without accents.
var months = [12]string{"jan", "feb fev", "mar mae mrz", "apr avr", "may mai", "jun juin", "jul juil", "aug aou", "sep", "oct okt", "nov", "dec dez"}

func month(name string) int {
	name = strings.ToLower(strings.Map(func(r rune) rune {
		if r < 0x300 || r > 0x36f { // marks on letters
			return r
		}
		return -1
	}, norm.NFD.String(name)))
	return 1 + slices.IndexFunc(months[:], func(names string) bool {
		return slices.ContainsFunc(strings.Fields(names), func(start string) bool { return strings.HasPrefix(name, start) })
	})
}

// zones in hours from UTC, by the names of RFC 2822 and of Europe. Others stand for several.
var zones = map[string]int{
	"Z": 0, "UT": 0, "UTC": 0, "GMT": 0, "EST": -5, "EDT": -4, "CST": -6, "CDT": -5, "MST": -7, "MDT": -6, "PST": -8, "PDT": -7,
	"WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "MEZ": 1, "MESZ": 2, "EET": 2, "EEST": 3,
}

// parse reads ISO 8601, and what spreadsheets, mails and tools for incidents write: also the seconds or
// milliseconds since 1970, and the days since the end of 1899.
func parse(text string) (date, error) {
	d := date{text: text}
	if counter().MatchString(text) {
		return counted1970(d), nil
	}
	number := func(s string) int { n, _ := strconv.Atoi(s); return n }
	written := text
	if !monthNamed().MatchString(text) {
		written = weekday().ReplaceAllString(text, "")
	}
	if m := timeFirst().FindStringSubmatch(written); m != nil {
		written = m[2] + " " + m[1]
	}
	named := ""
	var found []string
	if found = yearFirst().FindStringSubmatch(written); found != nil {
		d.year, d.month, d.day = number(found[1]), number(found[3]), number(found[4])
	} else if found = yearLast().FindStringSubmatch(written); found != nil {
		d.day, d.month, d.year = number(found[1]), number(found[3]), number(found[4])
		d.unclear = found[2] != "." // with dots the day comes first everywhere
	} else if found = dayNamed().FindStringSubmatch(written); found != nil {
		d.day, named, d.year = number(found[1]), found[2], number(found[3])
	} else if found = monthNamed().FindStringSubmatch(written); found != nil {
		named, d.day, d.year = found[1], number(found[2]), number(found[3])
	} else {
		return d, fmt.Errorf("`%s` is not in a known date format", text)
	}
	if named != "" {
		if d.month = month(named); d.month == 0 {
			return d, fmt.Errorf("`%s` is not the name of a month", named)
		}
	}
	if d.year < 100 {
		d.year += 2000
	}
	clock := ofDay().FindStringSubmatch(written[len(found[0]):])
	if clock == nil {
		return d, fmt.Errorf("`%s` has text after the date that is not a time of day", text)
	}
	hour, minute, second := number(clock[1]), number(clock[2]), number(clock[3])
	if clock[4] != "" {
		if hour < 1 || hour > 12 {
			return d, fmt.Errorf("`%s` has an invalid time of day", text)
		}
		if hour %= 12; strings.EqualFold(clock[4], "p") {
			hour += 12
		}
	}
	if hour > 24 || minute > 59 || second > 60 || hour == 24 && minute+second > 0 {
		return d, fmt.Errorf("`%s` has an invalid time of day", text)
	}
	d.clock = time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute + time.Duration(second)*time.Second
	if name := strings.ToUpper(clock[5]); name != "" {
		hours, known := zones[name]
		if !known {
			return d, fmt.Errorf("`%s` is not a known time zone", clock[5])
		}
		d.zone = time.FixedZone("", hours*3600)
	} else if zone := strings.ReplaceAll(clock[6], ":", ""); zone != "" {
		offset := number(zone[1:3])*3600 + number(zone[3:])*60
		if zone[0] == '-' {
			offset = -offset
		}
		d.zone = time.FixedZone("", offset)
	}
	return d, nil
}

// counted1970 reads a number as computers count time: in the days of spreadsheets, or in seconds or
// milliseconds since 1970.
func counted1970(d date) date {
	var t time.Time
	if len(d.text) == 5 || strings.ContainsAny(d.text, ".,") {
		days := value(d.text, d.text[min(5, len(d.text)-1)])
		t = time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC).Add(time.Duration(days*86400+0.5) * time.Second)
	} else {
		n, _ := strconv.ParseInt(d.text[:10], 10, 64)
		t, d.zone = time.Unix(n, 0).UTC(), time.UTC
	}
	d.year, d.month, d.day = t.Year(), int(t.Month()), t.Day()
	d.clock = t.Sub(time.Date(d.year, t.Month(), d.day, 0, 0, 0, 0, time.UTC))
	return d
}

// time is the moment of a date; ok is false if the calendar has no such day.
func (d *date) time() (t time.Time, ok bool) {
	t = time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, cmp.Or(d.zone, time.UTC))
	return t.Add(d.clock), t.Month() == time.Month(d.month) && t.Day() == d.day && d.year >= 1970 && d.year < 2200
}

// setDates finds out in which order day and month stand, and sets all times. A table is written in one
// way: one date with a day above 12 tells it of all.
func (r *reader) setDates() {
	var dayFirst, monthFirst, open *date
	for k := range r.dates {
		switch d := &r.dates[k]; {
		case !d.unclear || d.day == d.month:
		case d.day > 12:
			dayFirst = cmp.Or(dayFirst, d)
		case d.month > 12:
			monthFirst = cmp.Or(monthFirst, d)
		default:
			open = cmp.Or(open, d)
		}
	}
	switch {
	case dayFirst != nil && monthFirst != nil:
		r.errorf(monthFirst.at, "Write all dates in the same format, such as `2026-03-14`.",
			"`%s` has the month first, but `%s` on line %d has the day first.", monthFirst.text, dayFirst.text, dayFirst.at.Line)
		return
	case open != nil && dayFirst == nil && monthFirst == nil && r.as.Dates == "":
		help := fmt.Sprintf("Add `--dates day-first` if it means %d-%02d-%02d, or `--dates month-first` if it means %d-%02d-%02d.",
			open.year, open.month, open.day, open.year, open.day, open.month)
		r.errorf(open.at, help, "`%s` is ambiguous, and no other date shows whether the day or the month comes first.", open.text)
		return
	}
	var first *date
	for i := range r.dates {
		d := &r.dates[i]
		if d.unclear && (monthFirst != nil || dayFirst == nil && r.as.Dates == MonthFirst) {
			d.day, d.month = d.month, d.day
		}
		t, ok := d.time()
		switch {
		case !ok:
			r.errorf(d.at, "Check the day, the month and the year, which must be from 1970 to 2199.", "`%s` is not a valid date.", d.text)
		case first != nil && (first.zone == nil) != (d.zone == nil):
			r.errorf(d.at, "Give every time a zone, as in `2026-03-14T15:09:00+01:00`, or remove all the zones.",
				"Only one of `%s` and `%s` has a time zone.", first.text, d.text)
			return
		default:
			*d.set = t
		}
		first = cmp.Or(first, d)
	}
}

// Time reads one date, of which the order of day and month must be clear.
func Time(text string) (time.Time, error) {
	d, err := parse(text)
	if err != nil {
		return time.Time{}, err
	}
	if d.unclear && d.day != d.month {
		return time.Time{}, fmt.Errorf("`%s` could have either the day or the month first", text)
	}
	t, ok := d.time()
	if !ok {
		return t, fmt.Errorf("`%s` is not a valid date", text)
	}
	return t, nil
}
