package syntax

import (
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// Hours are times of each week. Without days all are meant, without times of the day the whole of each.
//
//	Hours = Times { "," Times } .
//	Times = [ Day [ "-" Day ] ] [ Clock "-" Clock ] .
type Hours struct {
	Span
	Text string
	Week model.Hours
}

// Date is a moment of the week, or of each day.
//
//	Date = [ Day ] [ Clock ] .
type Date struct {
	Span
	Text  string
	Since float64 // s, from Monday or from midnight
	Daily bool    // no day is said
}

var days = strings.Fields("monday tuesday wednesday thursday friday saturday sunday")

// Weekday returns the number of a day from 0 for "mon" or "monday" on, -1 for another word.
func Weekday(word string) int {
	word = strings.ToLower(word)
	return slices.IndexFunc(days, func(d string) bool { return word == d || word == d[:3] })
}

// daysOf reads "sat" or "mon-fri" as the first day and how many there are, none for another word.
func daysOf(word string) (first, count int) {
	from, to, several := strings.Cut(word, "-")
	if !several {
		to = from
	}
	if first, last := Weekday(from), Weekday(to); first >= 0 && last >= 0 {
		return first, (last-first+7)%7 + 1
	}
	return 0, 0
}

// isClock reports whether a time of the day comes after the next n tokens.
func (r *reader) isClock(n int) bool {
	return r.after(n).Type == numberToken && r.after(n+1).Value == ":"
}

// isHours reports whether days or a time of the day come after the next n tokens.
func (r *reader) isHours(n int) bool {
	_, count := daysOf(r.after(n).Value)
	return count > 0 || r.isClock(n)
}

// isRange reports whether times of the day come next, with minutes or without.
func (r *reader) isRange() bool {
	return r.isClock(0) || r.Peek().Type == numberToken && r.after(1).Value == "-"
}

// clock reads a time of the day, in seconds. A number alone is a full hour.
func (r *reader) clock() (text string, at float64, err error) {
	wrong := r.mismatch(expectation{text: "a time of day such as `08:00`"})
	if r.Peek().Type != numberToken {
		return "", 0, wrong
	}
	hours, minutes, long := r.Peek().Value, "00", r.isClock(0)
	if r.Next(); long {
		minutes = r.after(1).Value
	}
	h, badHours := strconv.Atoi(hours)
	m, badMinutes := strconv.Atoi(minutes)
	if badHours != nil || badMinutes != nil || len(minutes) != 2 || m > 59 || h > 24 || h == 24 && m > 0 {
		wrong.message = "This is not a valid time of day."
		wrong.help = "Write a time from `00:00` to `24:00`."
		return "", 0, wrong
	}
	if long {
		r.Next()
		r.Next()
	}
	return hours + ":" + minutes, float64(3600*h + 60*m), nil
}

// times reads from when to when of a day, in seconds; over night the end is in the next.
func (r *reader) times() (text string, from, to float64, err error) {
	start := r.Peek().Pos
	opens, from, err := r.clock()
	if err == nil {
		err = r.expect("-")
	}
	if err != nil {
		return "", 0, 0, err
	}
	short := !r.isClock(0)
	closes, to, err := r.clock()
	if err != nil {
		return "", 0, 0, err
	}
	if short && to <= from && (from <= day/2 || from == day) { // 9-5, 24-7
		e := problem(r.span(start), codeUnexpected, "These hours end before they begin, because times use the 24-hour clock.")
		e.Help = "Write nine to five as `9:00-17:00`, or a night as `22:00-6:00`. For 24/7, leave the hours out."
		return "", 0, 0, e
	}
	for to <= from {
		to += day
	}
	return opens + "-" + closes, from, to, nil
}

// Parse reads hours, if there are any; it implements participle.Parseable.
func (h *Hours) Parse(lex *lexer.PeekingLexer) error {
	r := &reader{PeekingLexer: lex}
	if !r.isHours(0) {
		return participle.NextMatch
	}
	return h.read(r)
}

func (h *Hours) read(r *reader) error {
	start := r.Peek().Pos
	var texts []string
	var spans []model.Span
	for more := true; more; more = r.isHours(1) && r.take(",") {
		var words []string
		first, count := daysOf(r.Peek().Value)
		if count > 0 {
			words = append(words, r.Next().Value)
		} else {
			count = len(days)
		}
		from, to := 0.0, float64(day)
		if r.isRange() {
			var text string
			var err error
			if text, from, to, err = r.times(); err != nil {
				return err
			}
			words = append(words, text)
		}
		for d := range count {
			begin := float64((first+d)%7) * day
			if begin+from >= model.Week {
				begin -= model.Week
			}
			spans = append(spans, model.Span{From: begin + from, To: begin + to})
		}
		texts = append(texts, strings.Join(words, " "))
	}
	*h = Hours{r.span(start), strings.Join(texts, ", "), *model.NewHours(spans...)}
	return nil
}

// Parse reads a date, if there is one; it implements participle.Parseable.
func (d *Date) Parse(lex *lexer.PeekingLexer) error {
	r := &reader{PeekingLexer: lex}
	start, on := r.Peek().Pos, Weekday(r.Peek().Value)
	if on < 0 && !r.isClock(0) || r.after(1).Value == "at" && r.after(2).Value == "a" {
		return participle.NextMatch
	}
	var words []string
	if d.Daily = on < 0; !d.Daily {
		words, d.Since = append(words, r.Next().Value), float64(on)*day
	}
	if r.isClock(0) {
		text, at, err := r.clock()
		if err != nil {
			return err
		}
		words, d.Since = append(words, text), d.Since+at
	}
	d.Span, d.Text = r.span(start), strings.Join(words, " ")
	return nil
}

// hours reads those that must come next.
func (r *reader) hours() (*Hours, error) {
	if h := new(Hours); r.isHours(0) || r.isRange() {
		return h, h.read(r)
	}
	if r.word() != "" && r.after(1).Value == "hours" && !r.isHours(2) { // working hours
		at := Span{Pos: r.Peek().Pos, EndPos: extent(r.after(1)).EndPos}
		e := problem(at, codeUnexpected, "%s does not say which days and times are meant.", quote(r.word()+" hours"))
		e.Help = "Replace it with the days and times, such as `mon-fri 08:00-18:00`."
		r.Next()
		r.Next()
		return nil, e
	}
	return nil, r.mismatch(expectation{text: "days and times such as `mon-fri 08:00-18:00`"})
}

// Parse reads when a repair is done, if that is said; it implements participle.Parseable.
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

// hoursClause reads an Open.
func hoursClause(lex *lexer.PeekingLexer) (Clause, error) {
	r, c := &reader{PeekingLexer: lex}, &Open{}
	from := r.Next().Pos
	var err error
	c.Hours, err = r.hours()
	c.Span = r.span(from)
	return c, err
}

// ownDemand reads the last clause again without a "demand" at its end that hours follow, which is that of the service. It says if there is one.
func (p *parser) ownDemand(began lexer.Checkpoint, rules map[string]rule[Clause], clauses []Clause) bool {
	if r := (reader{PeekingLexer: p.lex}); !r.isHours(0) || rules["demand"] == nil {
		return false
	}
	here, tokens := p.lex.MakeCheckpoint(), p.lex.Range(began.RawCursor(), p.lex.RawCursor())
	for i := len(tokens) - 1; i > 0; i-- {
		if t := &tokens[i]; t.Value == "demand" {
			p.lex.LoadCheckpoint(began)
			if read := rules[p.lex.Peek().Value]; read != nil && p.lex.Peek() != t {
				t.Value, t.Type = "}", punctToken
				c, err := read(p.lex)
				if t.Value, t.Type = "demand", nameToken; err == nil && p.lex.Peek() == t {
					if p.lastSynonym >= c.Extent().Pos.Offset {
						p.keepTyped(c, c.Extent().Pos)
					}
					clauses[len(clauses)-1] = c
					return true
				}
			}
			break
		}
	}
	p.lex.LoadCheckpoint(here)
	return false
}
