package syntax

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// Hours is a weekly schedule, such as "mon-fri 08:00-18:00". Omitted days mean every day, and omitted
// times mean the whole day. It can also be the value of a param.
//
//	Hours = Times { "," Times } | Name .
//	Times = [ Days ] [ [ "from" ] Clock ( "-" | "to" ) [ Day ] Clock ] | "24/7" | "24x7" .
//	Clock = digits [ ":" digits ] [ "am" | "pm" ] [ time zone ] .
//	Days  = [ "weekly" ] [ "on" | "every" ] ( Day [ ( "-" | "to" ) Day ] | "weekdays" | "weekends" ) |
//	        "daily" | "every" "day" .
type Hours struct {
	Span
	Text string      // the schedule as it is printed
	Week model.Hours // the intervals of the week that it covers

	Param *Name // the param that holds the schedule, or nil; Text is then its name, and Week is empty

	// WholeDays helps to warn about a likely mistake. In "sat, sun 10:00-16:00", the times apply only to Sunday, so all
	// of Saturday is covered. WholeDays is then "sat". It holds the first such item, or "" if there is none.
	WholeDays string

	// EachDay is then the schedule in which such items get the times that follow, as in "sat 10:00-16:00, sun 10:00-16:00".
	EachDay string
}

// Date is a time that recurs every week or every day, such as "sun 02:00" or "02:00".
//
//	Date = [ [ "on" ] [ "the" ] [ Ordinal ] Days [ "of" ( "the" | "each" | "every" ) "month" ] ] [ [ "at" ] Clock ] .
type Date struct {
	Span
	Text  string  // the date in its standard form
	Since float64 // seconds since the start of Monday, or since midnight if Daily is set
	Daily bool    // no day is given
	Nth   int     // which such day of the month, from 1 for "first sunday" to 4; 0 if the date is not monthly

	// Later marks the other days of a date with several days. Later[i] is set if the date recurs i days after its first
	// day, so "mon-wed 23:00" sets Later[1] and Later[2].
	Later [7]bool

	HasEnd   bool // an end follows, as in "02:00-04:00", which gives the length of a whole round
	hasClock bool // a time of day is given
}

var dayNames = strings.Fields("monday tuesday wednesday thursday friday saturday sunday")

// daysFrom returns the number of days from one day of the week to another, which is 0 to 6. For example, it is 3 days
// from Friday to Monday. Days are numbered as by [Weekday].
func daysFrom(from, to int) int { return (to - from + 7) % 7 }

// Weekday returns the number of a day name such as "mon", "Monday" or "Mondays", counting from 0 for Monday. It
// returns -1 for any other word.
func Weekday(word string) int {
	word = strings.ToLower(word)
	return slices.IndexFunc(dayNames, func(name string) bool {
		abbreviation, plural := name[:3], name+"s"
		return word == name || word == abbreviation || word == plural
	})
}

// parseDays parses a day or a range of days, such as "sat", "mon-fri" or "weekdays". It returns the Weekday of the
// first day and the number of days. The count is 0 for any other word.
func parseDays(word string) (first, count int) {
	const monday, saturday = 0, 5
	switch word {
	case "daily":
		return monday, 7
	case "weekday", "weekdays":
		return monday, 5
	case "weekend", "weekends":
		return saturday, 2
	}
	from, to, several := strings.Cut(word, "-")
	if !several {
		to = from
	}
	first = Weekday(from)
	last := Weekday(to)
	if first < 0 || last < 0 {
		return 0, 0
	}
	return first, daysFrom(first, last) + 1
}

// atClock reports whether, after skipping n tokens, a time of day with a colon, "am" or "pm" comes next.
func (r *reader) atClock(n int) bool {
	t := r.peekAt(n)
	return t.Type == numberToken && (halfOfDay(t.Value) != "" || isAnyOf(r.peekAt(n+1), ":", "am", "pm", "AM", "PM"))
}

// timeZones lists the time zones that can follow a time of day. They are ignored, because all times in a model are
// taken to be in the same zone.
var timeZones = wordSet(`UTC utc GMT CET CEST EET BST ET EST EDT CT CST CDT MT MST PT PST PDT IST JST SGT HKT AEST
	local`)

// halfOfDay returns "am" or "pm" for text such as "8am" or "PM", and "" for any other text.
func halfOfDay(text string) string {
	switch text[countDigits(text):] {
	case "am", "AM":
		return "am"
	case "pm", "PM":
		return "pm"
	}
	return ""
}

// isCalendarWord reports whether a number token is valid only in a calendar, as "8am" and "24x7" are.
func isCalendarWord(text string) bool { return text == "24x7" || halfOfDay(text) != "" }

// ordinals maps words such as the "second" of "second sunday" to numbers. The word "last" is treated as "fourth".
var ordinals = map[string]int{"first": 1, "second": 2, "third": 3, "fourth": 4, "last": 4}

// atHours reports whether, after skipping n tokens, a day, a range of days or a time of day comes next.
func (r *reader) atHours(n int) bool {
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	r.skip(n)
	_, count := r.days()
	return count > 0 || r.atClock(0)
}

// days reads the days of a schedule. It returns the Weekday of the first day and the number of days. It reads
// nothing and returns a count of 0 if something else comes next.
func (r *reader) days() (first, count int) {
	here := r.MakeCheckpoint()
	if r.is("every") && r.peekAt(1).Value == "day" {
		r.skip(2)
		return parseDays("daily")
	}
	r.accept("weekly")
	if r.isAny("on", "every") {
		r.Next()
	}
	word := r.Next().Value
	// "mon-fri" is one token. Join "mon - fri" and "mon to fri" into that form.
	if Weekday(word) >= 0 && r.isAny("-", "to") && Weekday(r.peekAt(1).Value) >= 0 {
		r.Next()
		word += "-" + r.Next().Value
	}
	first, count = parseDays(word)
	if count == 0 {
		r.LoadCheckpoint(here)
	}
	return first, count
}

// atTimeRange reports whether a range of times, such as "08:00-18:00" or "8-18", seems to come next.
func (r *reader) atTimeRange() bool {
	if r.is("from") {
		return r.atClock(1)
	}
	return r.atClock(0) || (r.Peek().Type == numberToken && r.peekAt(1).Value == "-")
}

// atAllWeek reports whether "24/7" or "24x7" comes next.
func (r *reader) atAllWeek() bool {
	return r.is("24x7") || (r.is("24") && r.peekAt(1).Value == "/" && r.peekAt(2).Value == "7")
}

// A clockTime is a time of day.
type clockTime struct {
	text    string  // as it is printed, such as "8:30pm UTC"
	seconds float64 // since midnight
	half    string  // "am" or "pm" if the time is written with one of them, and otherwise ""
}

// clock reads a time of day such as "08:30" or "8:30pm", or a whole hour such as "8". A time zone can follow. It
// returns an error unless the time is from 00:00 to 24:00.
func (r *reader) clock() (clockTime, error) {
	invalid := r.mismatch(expectation{text: "a time of day such as `08:00`"})
	if r.Peek().Type != numberToken {
		return clockTime{}, invalid
	}
	text := r.Next().Value
	if r.is(":") && r.peekAt(1).Type == numberToken {
		r.Next()
		text += ":" + r.Next().Value
	}
	if halfOfDay(r.peekWord()) != "" && !r.firstOnLine() { // a separate "am" or "pm"
		text += r.Next().Value
	}
	if !strings.Contains(text, ":") && halfOfDay(text) == "" { // "8" is printed as "8:00"
		text += ":00"
	}
	seconds, ok := secondsSinceMidnight(text)
	if !ok {
		invalid.message = "This is not a valid time of day."
		invalid.help = "Write a time from `00:00` to `24:00`."
		return clockTime{}, invalid
	}
	afterColon := text[strings.IndexByte(text, ':')+1:] // all of text if there is no colon
	half := halfOfDay(afterColon)
	if timeZones[r.peekWord()] && !r.firstOnLine() {
		text += " " + r.Next().Value
	}
	return clockTime{text: text, seconds: seconds, half: half}, nil
}

// secondsSinceMidnight converts a time of day such as "08:30", "8:30pm" or "8pm". It returns false if the text is
// malformed, or if the time is not from 00:00 to 24:00.
func secondsSinceMidnight(text string) (seconds float64, ok bool) {
	hours, minutes, hasMinutes := strings.Cut(text, ":")
	suffix := halfOfDay(cmp.Or(minutes, hours)) // "am", "pm" or ""
	if hasMinutes {
		minutes = minutes[:len(minutes)-len(suffix)]
	} else {
		hours = hours[:len(hours)-len(suffix)]
		minutes = "00"
	}
	h, hoursErr := strconv.Atoi(hours)
	m, minutesErr := strconv.Atoi(minutes)
	wellFormed := hoursErr == nil && minutesErr == nil && len(minutes) == 2
	inRange := (h < 24 && m <= 59) || (h == 24 && m == 0)
	if suffix != "" {
		inRange = m <= 59 && 1 <= h && h <= 12
		h %= 12 // 12am is 00:00, and 12pm is 12:00
	}
	if suffix == "pm" {
		h += 12
	}
	return float64(3600*h + 60*m), wellFormed && inRange
}

// A clockRange is a range of times, such as "08:00-18:00".
type clockRange struct {
	text     string  // as it is printed
	from, to float64 // in seconds since the start of the day on which the range begins; to can exceed one day
}

// noDay is the startDay of a time range that does not begin on one particular day.
const noDay = -1

// timeRange reads a range such as "08:00-18:00". It returns an error for "24-7", and for a range that needs "am" or
// "pm" to be clear, such as "9-5".
//
// startDay is the Weekday on which the range begins, or noDay. Given a start day, the range can end on another day, as
// in "sun 22:00 - fri 22:00".
func (r *reader) timeRange(startDay int) (clockRange, error) {
	start := r.Peek().Pos
	r.accept("from")
	opens, err := r.clock()
	if err == nil && !r.accept("to") {
		err = r.expect("-")
	}
	if err != nil {
		return clockRange{}, err
	}
	if startDay != noDay && Weekday(r.Peek().Value) >= 0 {
		return r.rangeUntilDay(startDay, opens)
	}
	endsOnBareHour := !r.atClock(0) // the end has no colon, "am" or "pm"
	closes, err := r.clock()
	if err != nil {
		return clockRange{}, err
	}
	from, to := opens.seconds, closes.seconds

	// A range that seems to end before it begins usually runs overnight, as "22-6" does. But the author of "9-5" means
	// 5pm, and the author of "24-7" means all week. Both ranges end on a bare hour, and start by noon or at 24:00.
	const noon, midnight = secondsPerDay / 2, secondsPerDay
	likelyMistake := endsOnBareHour && (from <= noon || from == midnight)
	if to <= from && likelyMistake {
		e := errorAt(r.span(start), codeUnexpected,
			"These hours end before they begin, because times use the 24-hour clock.")
		e.Help = "Write nine to five as `9:00-17:00`, or a night as `22:00-6:00`. For 24/7, leave the hours out."
		return clockRange{}, e
	}
	// In "1-5pm", the start could be in the morning or in the afternoon. In "9-5pm", it cannot be 9pm.
	startCouldBePM := from+noon < to
	if closes.half == "pm" && opens.half == "" && startCouldBePM {
		e := errorAt(r.span(start), codeUnexpected, "It is not clear whether these hours begin before or after noon.")
		e.Help = "Add `am` or `pm` to both times, as in `1pm-5pm`."
		return clockRange{}, e
	}
	for to <= from { // overnight
		to += secondsPerDay
	}
	return clockRange{text: opens.text + "-" + closes.text, from: from, to: to}, nil
}

// rangeUntilDay reads the "fri 22:00" of "sun 22:00 - fri 22:00", and returns the whole range. The range begins on the
// Weekday startDay, at the time opens.
func (r *reader) rangeUntilDay(startDay int, opens clockTime) (clockRange, error) {
	endDay := r.Next().Value
	closes, err := r.clock()
	if err != nil {
		return clockRange{}, err
	}
	to := closes.seconds + float64(daysFrom(startDay, Weekday(endDay)))*secondsPerDay
	if to <= opens.seconds {
		to += model.Week
	}
	return clockRange{text: opens.text + " - " + endDay + " " + closes.text, from: opens.seconds, to: to}, nil
}

// Parse reads a weekly schedule, if one comes next. It implements participle.Parseable.
func (h *Hours) Parse(lex *lexer.PeekingLexer) error {
	r := &reader{PeekingLexer: lex}
	if !r.atHours(0) {
		return participle.NextMatch
	}
	return h.read(r)
}

// read parses a weekly schedule into h: a list of days and time ranges, separated by commas or "and". An item without
// days applies to every day, and an item without times covers the whole day. It returns an error for an invalid time
// range, and then leaves h unchanged.
func (h *Hours) read(r *reader) error {
	start := r.Peek().Pos
	var texts, withTimes []string
	var spans []model.Span
	// In "fri, sat, sun 10:00-16:00", the times apply only to Sunday. That is probably a mistake, so wholeDays becomes
	// "fri". But "fri, sat" alone is fine, so such items wait until an item with times follows.
	wholeDays := ""
	firstWaiting := 0
	for {
		item, err := r.scheduleItem()
		if err != nil {
			return err
		}
		if item.times != "" {
			for i := firstWaiting; item.hasDays && i < len(texts); i++ {
				wholeDays = cmp.Or(wholeDays, texts[i])
				withTimes[i] += " " + item.times
			}
			firstWaiting = len(texts) + 1
		}
		spans = append(spans, item.spans...)
		texts = append(texts, item.text)
		withTimes = append(withTimes, item.text)
		if !r.moreHours() {
			break
		}
		r.Next()
	}
	*h = Hours{
		Span:      r.span(start),
		Text:      strings.Join(texts, ", "),
		Week:      *model.NewHours(spans...),
		WholeDays: wholeDays,
	}
	if wholeDays != "" {
		h.EachDay = strings.Join(withTimes, ", ")
	}
	return nil
}

// moreHours reports whether a comma or "and" comes next, and then more days or times. A word before "=" is not a day,
// but the next param of a scenario.
func (r *reader) moreHours() bool {
	return r.isAny(",", "and") && r.atHours(1) && r.peekAt(2).Value != "="
}

// atHoursValue reports whether hours come next that cannot also be read as a quantity, unlike "sat-sun" or "24/7".
func (r *reader) atHoursValue() bool {
	if r.is("24x7") || r.atClock(0) || (r.is("from") && r.atClock(1)) {
		return true
	}
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	hasKeyword := r.isAny("on", "every") || r.peekAt(1).Value == "to"
	_, count := r.days()
	return count > 0 && (hasKeyword || r.atTimeRange() || r.moreHours())
}

// AsHours returns the hours that a name such as "weekdays" or "mon-fri" stands for, or nil if it names no days.
func AsHours(name *Name) *Hours {
	first, count := parseDays(name.Text)
	if name.Text == "24/7" {
		count = len(dayNames)
	}
	if count == 0 {
		return nil
	}
	return &Hours{Span: name.Span, Text: name.Text, Week: *model.NewHours(dailySpans(first, count, 0, secondsPerDay)...)}
}

// atDemandHours reports whether the hours of a demand come next. The name of a param counts only before "else".
func (r *reader) atDemandHours() bool {
	return r.atHours(0) || (r.peekAt(1).Value == "else" && r.atHoursParam())
}

// atHoursParam reports whether a name that could be a param comes next on the same line.
func (r *reader) atHoursParam() bool {
	next := r.peekAt(1)
	startsTimes := next.Type == numberToken && next.Pos.Line == r.Peek().Pos.Line // as in "nights 22:00-06:00"
	return IsName(r.peekWord()) && !r.firstOnLine() && !startsTimes
}

// A scheduleItem is one of the comma-separated items of a weekly schedule, such as "mon-fri 08:00-18:00".
type scheduleItem struct {
	text    string // as it is printed
	times   string // that part of text, or ""
	hasDays bool   // "24/7" counts as days
	spans   []model.Span
}

// scheduleItem reads days, a range of times, or both. It returns an error for an invalid range of times.
func (r *reader) scheduleItem() (scheduleItem, error) {
	start := r.MakeCheckpoint()
	first, count := r.days()
	if count == 0 { // no days are given, which means every day
		r.skipAllWeek()
		count = len(dayNames)
	}
	item := scheduleItem{text: r.typedSince(start)}
	item.hasDays = item.text != ""
	if !r.atTimeRange() {
		item.spans = dailySpans(first, count, 0, secondsPerDay)
		return item, nil
	}
	startDay := noDay
	if count == 1 {
		startDay = first
	}
	times, err := r.timeRange(startDay)
	if err != nil {
		return scheduleItem{}, err
	}
	item.times = times.text
	if item.hasDays {
		item.text += " "
	}
	item.text += times.text
	item.spans = dailySpans(first, count, times.from, times.to)
	return item, nil
}

// skipAllWeek consumes "24/7" or "24x7", if one of them comes next.
func (r *reader) skipAllWeek() {
	switch {
	case r.is("24x7"):
		r.Next()
	case r.atAllWeek():
		r.skip(3) // "24", "/" and "7"
	}
}

// dailySpans returns one interval of the week for each of count consecutive days. The argument first is the first of
// these days, with 0 for Monday. Each interval has the ends from and to, in seconds since the start of its day.
func dailySpans(first, count int, from, to float64) []model.Span {
	var spans []model.Span
	for d := range count {
		begin := float64((first+d)%7) * secondsPerDay // the start of this day, in seconds since the start of Monday
		// A range that starts at 24:00 on Sunday belongs to the start of the week.
		if begin+from >= model.Week {
			begin -= model.Week
		}
		spans = append(spans, model.Span{From: begin + from, To: begin + to})
	}
	return spans
}

// atDate reports whether a Date comes next: a day of the month such as "second sunday", days with an optional "on", or
// a time of day with an optional "at" or "from". It consumes no tokens.
func (r *reader) atDate() bool {
	switch {
	case r.atBatchSize(): // in "sun at a time", sun is a param that holds a count
		return false
	case r.atDayOfMonth():
		return true
	case r.is("on"):
		return namesDays(r.peekAt(1))
	case r.is("at") || r.is("from"):
		return r.atClock(1)
	}
	return namesDays(*r.Peek()) || r.atClock(0)
}

// namesDays reports whether t is a day or a range of days, such as "sun" or "weekdays". It rejects "daily", which says
// how often something happens.
func namesDays(t lexer.Token) bool {
	_, count := parseDays(t.Value)
	return count > 0 && t.Value != "daily"
}

// dateDays reads the days of d, which are one day, a range of days, or a list of these. It sets d.Since to the start of
// the first day, marks the other days in d.Later, and returns the days as the user typed them.
func (r *reader) dateDays(d *Date) string {
	start := r.MakeCheckpoint()
	firstDay, _ := parseDays(r.Peek().Value)
	d.Since = float64(firstDay) * secondsPerDay
	for {
		first, count := r.days()
		for i := range count {
			if later := daysFrom(firstDay, first+i); later > 0 {
				d.Later[later] = true
			}
		}
		if !r.isAny(",", "and") || !namesDays(r.peekAt(1)) {
			return r.typedSince(start)
		}
		r.Next()
	}
}

// atDayOfMonth reports whether a day of the month, such as "second sunday" or "on the last fri", comes next.
func (r *reader) atDayOfMonth() bool { return r.monthlyPrefixLength() > 0 }

// monthlyPrefixLength returns the number of tokens before the weekday, if a day of the month such as "second sunday" or
// "on the last fri" comes next. Otherwise it returns 0.
func (r *reader) monthlyPrefixLength() int {
	n := 0
	if r.isAny("on", "every") {
		n++
	}
	if r.peekAt(n).Value == "the" {
		n++
	}
	isOrdinalDay := ordinals[r.peekAt(n).Value] != 0 && Weekday(r.peekAt(n+1).Value) >= 0
	// "every second sunday" usually means every two weeks, so it is not read as a day of the month.
	alternates := r.is("every") && isAnyOf(r.peekAt(n), "second", "third", "fourth")
	if !isOrdinalDay || alternates {
		return 0
	}
	return n + 1
}

// Parse reads a day, a time of day or both, if they come next. It implements participle.Parseable.
func (d *Date) Parse(lex *lexer.PeekingLexer) error {
	r := &reader{PeekingLexer: lex}
	start := r.Peek().Pos
	if !r.atDate() {
		return participle.NextMatch
	}
	if prefix := r.monthlyPrefixLength(); prefix > 0 {
		r.skip(prefix - 1) // words such as "on the"
		d.Nth = ordinals[r.Next().Value]
	}
	r.accept("on")
	var words []string
	d.Daily = !namesDays(*r.Peek())
	if !d.Daily {
		words = append(words, r.dateDays(d))
	}
	if d.Nth > 0 && r.is("of") && isAnyOf(r.peekAt(1), "the", "each", "every") && r.peekAt(2).Value == "month" {
		r.skip(3)
	}
	if r.isAny("at", "from") && r.atClock(1) {
		r.Next()
	}
	d.hasClock = r.atClock(0)
	if d.hasClock {
		clock, err := r.clock()
		if err != nil {
			return err
		}
		words = append(words, clock.text)
		d.Since += clock.seconds
	}
	d.Span = r.span(start)
	d.Text = strings.Join(words, " ")
	return nil
}

// hours reads a weekly schedule or the name of a param, and returns an error if neither comes next.
func (r *reader) hours() (*Hours, error) {
	if r.atHours(0) || r.atTimeRange() || r.atAllWeek() {
		h := new(Hours)
		return h, h.read(r)
	}
	// A word before "hours", as in "working hours", gets its own error unless a schedule follows.
	if r.peekWord() != "" && r.peekAt(1).Value == "hours" && !r.atHours(2) && r.peekAt(1).Pos.Line == r.Peek().Pos.Line {
		at := Span{Pos: r.Peek().Pos, EndPos: spanOf(r.peekAt(1)).EndPos}
		phrase := quote(r.peekWord() + " hours")
		e := errorAt(at, codeUnexpected, "%s does not say which days and times are meant.", phrase)
		e.Help = "Replace it with the days and times, such as `mon-fri 08:00-18:00`."
		r.skip(2)
		return nil, e
	}
	if r.atHoursParam() {
		name, err := r.name()
		return &Hours{Span: name.Span, Text: name.Text, Param: name}, err
	}
	return nil, r.mismatch(expectation{text: "days and times such as `mon-fri 08:00-18:00`"})
}

// Parse reads "during" or "oncall" and a weekly schedule, if they come next. It implements
// participle.Parseable.
func (s *Shift) Parse(lex *lexer.PeekingLexer) (err error) {
	r := &reader{PeekingLexer: lex}
	if !r.is("during") && !r.is("oncall") {
		return participle.NextMatch
	}
	t := *r.Next()
	s.Word = t.Value
	s.Hours, err = r.hours()
	s.Span = r.span(t.Pos)
	return err
}

// hoursClause reads the "hours" clause of a service. It returns an *Open, which holds the service hours.
func hoursClause(lex *lexer.PeekingLexer) (Clause, error) {
	r := &reader{PeekingLexer: lex}
	c := &Open{}
	from := r.Next().Pos
	var err error
	c.Hours, err = r.hours()
	c.Span = r.span(from)
	return c, err
}
