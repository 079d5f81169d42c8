package syntax

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// This file reads the phrases around the bound of a requirement, such as "per month" or "excluding maintenance". It
// also reports the common mistakes in them. A valid time window looks like this:
//
//	require availability >= 99.9% in 30d with 95%
//
// Here 95% of all 30-day windows must meet the bound of 99.9%.

// An overPhrase is invalid text in a requirement, such as "over 30d" or "ignoring outages under 5m". The user means one
// of two things:
//
//   - a time window, which is correctly written "in 30d"
//   - a minimum outage length, which is correctly written "counting outages over 5m"
type overPhrase struct {
	Span
	words         []string // the words before the length
	length        Quantity
	mustBeMinimum bool // the words can only mean a minimum outage length, and not a time window
}

// overPhrase reads text such as "over 30d", "counting outages longer than 5m" or "ignoring outages under 5m". It reads
// nothing and returns nil if no such phrase comes next.
func (r *reader) overPhrase() *overPhrase {
	here := r.MakeCheckpoint()
	start := r.Peek().Pos
	phrase := &overPhrase{}
	comparatives := []string{"over", "above", "longer"} // the words that can come before the length
	ignoring := phrase.acceptWord(r, "ignore", "ignoring", "exclude", "excluding", "except", "without")
	if ignoring {
		comparatives = []string{"under", "below", "shorter"}
	}
	counting := r.isAny("count", "counting", "only")
	for phrase.acceptWord(r, "count", "counting", "only", "outages", "downtime") {
		// These are filler words, as in "counting only outages".
	}
	if phrase.acceptWord(r, comparatives...) {
		phrase.acceptWord(r, "than")
		if length, err := r.quantity(); err == nil {
			phrase.Span = r.span(start)
			phrase.length = length
			// "ignoring ...", "longer than ..." and "counting outages ..." cannot describe a time window.
			countingOutages := counting && slices.Contains(phrase.words, "outages")
			phrase.mustBeMinimum = ignoring || slices.Contains(phrase.words, "longer") || countingOutages
			return phrase
		}
	}
	r.LoadCheckpoint(here)
	return nil
}

// acceptWord moves the next token of r to the phrase if it is one of the given words, and reports whether it did.
func (o *overPhrase) acceptWord(r *reader, words ...string) bool {
	if !r.isAny(words...) {
		return false
	}
	o.words = append(o.words, r.Next().Value)
	return true
}

// rejectOverBeforeBound returns an error if an overPhrase comes next, between the name of a measure and its comparison.
// It then also reads the comparison, to show it in the help. Otherwise it reads nothing and returns nil.
func (r *reader) rejectOverBeforeBound(name *Name) *Error {
	phrase := r.overPhrase()
	if phrase == nil {
		return nil
	}
	m := &Measure{Name: name}
	if r.isAny(">=", "<=", ">", "<") {
		m.Op = r.Next().Value
		if bound, err := r.quantity(); err == nil {
			m.Bound = bound
		}
	}
	e := r.overError(phrase, m)
	// Offer a fix that moves the phrase, in its valid wording, to after the comparison.
	if phrase.mustBeMinimum && m.Bound != nil {
		e.Edit = Edit{Span: r.span(phrase.Pos), Text: m.Op + " " + flatText(m.Bound) + " " + phrase.minimumWording()}
	}
	return e
}

// rejectOverAfterBound reads an overPhrase that follows the comparison m, and returns the error for it. If the phrase
// can only mean a minimum outage length, the error has an edit with the valid wording. Without a phrase, it reads
// nothing and returns nil.
//
// parseFailed says that parsing m has failed. The parser may then have consumed the word "counting" that begins the
// phrase. So the search for the phrase goes back to comparisonStart, the position where m begins.
func (r *reader) rejectOverAfterBound(m *Measure, comparisonStart lexer.Checkpoint, parseFailed bool) *Error {
	here := r.MakeCheckpoint()
	var phrase *overPhrase
	if parseFailed {
		r.LoadCheckpoint(comparisonStart)
		phrase = r.countingPhraseOnLine()
	} else {
		phrase = r.overPhrase()
	}
	if phrase == nil {
		r.LoadCheckpoint(here)
		return nil
	}
	e := r.overError(phrase, m)
	if phrase.mustBeMinimum {
		e.Edit = Edit{Span: phrase.Span, Text: phrase.minimumWording()}
	}
	return e
}

// countingPhraseOnLine reads and returns an overPhrase that starts with "counting". It skips tokens until it finds that
// word, but no further than the first token of the next line. It returns nil if there is no such phrase.
func (r *reader) countingPhraseOnLine() *overPhrase {
	line := r.Peek().Pos.Line
	for !r.is("counting") && r.Peek().Pos.Line == line && !r.Peek().EOF() {
		r.Next()
	}
	if !r.is("counting") {
		return nil
	}
	return r.overPhrase()
}

// rejectOverAfterShorthand reads an overPhrase that follows a requirement such as "slo shop 99.9%", and returns an
// error whose help shows the requirement in its full form. Without a phrase, it reads nothing and returns nil.
func (r *reader) rejectOverAfterShorthand(m *Measure) *Error {
	phrase := r.overPhrase()
	if phrase == nil {
		return nil
	}
	e := r.overError(phrase, m)
	full := "require " + shorten(m.Name.Text) + ".availability >= " + brief(m.Bound)
	if model.Measure(m.Name.Text) == model.Availability { // "slo 99.9%", which names no service
		full = "require availability >= " + brief(m.Bound)
	}
	if phrase.mustBeMinimum {
		e.Help = fmt.Sprintf("To ignore short outages, write `%s`.", full+" "+phrase.minimumWording())
	} else {
		e.Help = windowHelp(phrase.length, full+" in "+brief(phrase.length)+" with 95%")
	}
	return e
}

// windowHelp returns the help for a requirement over time windows of the given length. example shows the valid wording.
func windowHelp(length Quantity, example string) string {
	return fmt.Sprintf("For an SLO over %s, say how many of the windows must meet it: `%s`.",
		describeWindows(length), example)
}

// minimumWording returns the valid wording for a minimum outage length, such as "counting outages over 5m".
func (o *overPhrase) minimumWording() string { return "counting outages over " + flatText(o.length) }

// overError returns the error for a phrase in the comparison m. Its help shows the valid way to write a minimum outage
// length or a time window, whichever the phrase and the measure suggest. All fields of m except Name may be empty.
//
// Callers add an edit only if phrase.mustBeMinimum is set. An edit that turned a 30-day window into a minimum outage
// length would hide every outage.
func (r *reader) overError(phrase *overPhrase, m *Measure) *Error {
	length := brief(phrase.length) // as short text for a message
	typed := strings.Join(phrase.words, " ") + " " + length
	e := errorAt(phrase.Span, codeUnexpected, "`%s` is not valid here.", typed)

	measure := model.Measure(m.Name.Text)
	// The examples in the help use the user's own comparison and "with" share if these are known.
	comparison := ">= 99.9%"
	if m.Bound != nil {
		comparison = m.Op + " " + brief(m.Bound)
	}
	share := "95%"
	if m.Confidence != nil {
		share = brief(m.Confidence)
	} else if r.is("with") && r.peekAt(1).Type == numberToken {
		share = r.peekAt(1).Value
	}
	_, isLiteral := m.Bound.(*Number) // the bound is a literal such as "43m", and not a rate such as "43m/mo"
	countsOutages := measure == model.Downtime || measure == model.Outages
	// In "downtime <= 43m/mo over 5m", the user probably means a minimum outage length. The bound already has a period,
	// and 5m is too short for a time window.
	likelyMinimum := countsOutages && !isLiteral && shorterThanDay(phrase.length)
	switch {
	case phrase.mustBeMinimum || likelyMinimum:
		e.Help = fmt.Sprintf("To ignore outages of up to %s, end the requirement with `counting outages over %s`.",
			length, length)
	case measure == model.Downtime:
		budget := "43m"
		if isLiteral {
			budget = brief(m.Bound)
		}
		e.Help = windowHelp(phrase.length, "<= "+budget+"/"+length+" with "+share)
	case measure == model.Outages && isLiteral:
		e.Help = fmt.Sprintf("To limit the average number of outages, write a rate: `%s`.", comparison+"/"+length)
	case measure.TakesTime(), measure == model.Durability, measure == model.DataLoss: // as in "reliability(30d)"
		e.Help = fmt.Sprintf("Put the time in parentheses: `%s`.", m.Name.Text+"("+length+") "+comparison)
	case mayBeAvailability(measure):
		e.Help = windowHelp(phrase.length, comparison+" in "+length+" with "+share)
	default:
		e.Help = fmt.Sprintf("Remove it, because `%s` does not take a time window.", measure)
	}
	return e
}

// mayBeAvailability reports whether measure is availability, unavailability or an unknown name. An unknown name may be
// a service, as in "slo shop 99.9%", which is a requirement on availability.
func mayBeAvailability(measure model.Measure) bool {
	return measure == model.Availability || measure == model.Unavailability ||
		!slices.Contains(model.Measures(), measure)
}

// shorterThanDay reports whether q is a literal in hours or a smaller unit.
func shorterThanDay(q Quantity) bool {
	n, ok := q.(*Number)
	// timeUnits is sorted by length, so the units before "d" are shorter than a day.
	return ok && slices.Contains(timeUnits[:slices.Index(timeUnits, "d")], n.Terms()[0].Unit)
}

// describeWindows describes time windows of the given length for a message: "30-day windows" for a literal with one
// unit from minutes to years, and otherwise text such as "windows of 1h30m".
func describeWindows(length Quantity) string {
	units := map[string]string{"m": "minute", "h": "hour", "d": "day", "w": "week", "mo": "month", "y": "year"}
	if n, ok := length.(*Number); ok {
		if terms := n.Terms(); len(terms) == 1 && units[terms[0].Unit] != "" {
			return terms[0].Digits + "-" + units[terms[0].Unit] + " windows"
		}
	}
	return "windows of " + brief(length)
}

// windowInWords reads the time window of an availability requirement q that is not written with "in". The forms are
// "99.9% per month", "99.9% monthly" and "99.9% over 30d", and "with" can follow each of them. After "over", a length
// below one day is more likely a minimum outage length, so it is left for overPhrase.
// windowInWords does nothing for other measures, or if q already has a window.
func (r *reader) windowInWords(q *Require) (err error) {
	m := q.Measure
	if !mayBeAvailability(model.Measure(m.Name.Text)) || m.Window != nil {
		return nil
	}
	here := r.MakeCheckpoint()
	t := *r.Peek()
	per, _ := m.Bound.(*Per)
	switch {
	case per != nil && isShare(per.X): // "99.9% per month" was parsed as a rate, so split it into bound and window
		m.Bound = per.X
		m.Window = &Number{Span: per.Unit.Span, Text: cmp.Or(per.Count, "1") + per.Unit.Text}
	case r.firstOnLine(): // the next token is on another line
		return nil
	case frequencyAdverbs[t.Value] != "": // such as "monthly"
		length := frequencyAdverbs[r.Next().Value] // a unit such as "mo", or a length such as "2w"
		if !isDigit(length[0]) {
			length = "1" + length
		}
		m.Window = &Number{Span: spanOf(t), Text: length}
	case r.peekAt(1).Type == numberToken && r.is("over"):
		r.Next()
		length, err := r.time()
		if err != nil || shorterThanDay(length) {
			r.LoadCheckpoint(here)
			return nil
		}
		m.Window = length
	default:
		return nil
	}
	q.printAsTyped() // print the requirement in the user's own words
	if m.Confidence == nil && r.accept("with") {
		m.Confidence, err = r.quantity()
	}
	m.EndPos = r.RawPeek().Pos
	return err
}

// isShare reports whether q is a literal in percent or nines.
func isShare(q Quantity) bool {
	n, ok := q.(*Number)
	return ok && (strings.HasSuffix(n.Text, "%") || strings.HasSuffix(n.Text, " nines"))
}

// excludingMaintenance reads a phrase such as "excluding planned maintenance", if one comes next. It then sets
// q.Measure.NoMaintenance, and marks q to be printed in the user's own words.
func (r *reader) excludingMaintenance(q *Require) {
	maintenanceAt := 1 // how many tokens ahead the word "maintenance" should be
	if isAnyOf(r.peekAt(1), "planned", "scheduled", "announced") {
		maintenanceAt = 2
	}
	excludes := r.isAny("excluding", "exclude", "excludes", "except", "ignoring", "without")
	if !excludes || r.peekAt(maintenanceAt).Value != "maintenance" {
		return
	}
	r.skip(maintenanceAt + 1)
	q.printAsTyped()
	q.Measure.NoMaintenance = true
	q.Measure.EndPos = r.RawPeek().Pos
}
