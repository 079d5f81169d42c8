package syntax

import (
	"strconv"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// A maintenance can be written as a clause in a body, or as a statement with its own name and braces. The tree does
// not record every notation, so m.keepTyped asks the printer to keep the user's own words.

// maintenanceClause reads a "maintenance" clause, and returns a *Maintenance. It skips a descriptive word such as
// "window", and derives a missing period from the start; see implyPeriod. In a clause, a plain duration is exact, so
// it is stored as fixed(duration).
func maintenanceClause(lex *lexer.PeekingLexer) (Clause, error) {
	r := &reader{PeekingLexer: lex}
	m := &Maintenance{}
	from := r.Next().Pos
	if r.atMaintenanceLabel() {
		r.Next()
	}
	err := r.maintenanceOptions(m)
	m.implyPeriod()
	if m.For != nil {
		m.For = asFixed(m.For)
	}
	m.Span = r.span(from)
	return m, err
}

// atMaintenanceLabel reports whether a word that only describes the work comes next, before its schedule. Examples are
// the second words of "maintenance window sun 02:00" and "maintenance patching every 1mo".
func (r *reader) atMaintenanceLabel() bool {
	if !IsName(r.word()) || r.firstOnLine() || r.atSchedulingWord() {
		return false
	}
	if suggest(r.word(), maintenanceOptions) != "" { // the word is probably a misspelled option
		return false
	}
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	label := *r.Next()
	if matches(label, "window windows") && r.atSchedule() {
		return true
	}
	// Any other word needs an explicit period after it. Before a day or time, the word could be a period that nines
	// does not know, as in "semiannual sun 02:00".
	return r.is("every") && r.after(1).Type == numberToken
}

// atSchedule reports whether a period or a start comes next, such as "every 1mo", "weekly" or "sun 02:00".
func (r *reader) atSchedule() bool {
	return r.is("every") || adverbs[r.word()] != "" || r.atDate()
}

// atSchedulingWord reports whether the next word may say when or how a maintenance is done. Such a word must not be
// skipped as a label.
func (r *reader) atSchedulingWord() bool {
	return r.atSchedule() || r.atHours(0) || r.atSynonym() || ordinals[r.word()] > 0 ||
		strings.Contains(r.word(), "rolling") ||
		matches(*r.Peek(), "once twice alternate alternating other biweekly bimonthly staggered")
}

// maintenanceStatement reads "maintenance NAME { takes a, b ... }", and returns a *Maintenance. The list after "takes"
// is required, and the options can come before or after it. A missing period is derived from the start; see
// implyPeriod.
func maintenanceStatement(lex *lexer.PeekingLexer) (Statement, error) {
	r := &reader{PeekingLexer: lex}
	m := &Maintenance{Name: &Name{}}
	from := r.Next().Pos
	err := m.Name.Parse(lex)
	if err == nil {
		err = r.expect("{")
	}
	if err == nil && !r.is("takes") { // the schedule can come first
		err = r.maintenanceOptions(m)
	}
	if err == nil {
		err = r.expect("takes")
	}
	if err == nil {
		m.Takes, err = commas(r, r.ref)
	}
	if err == nil {
		err = r.maintenanceOptions(m)
	}
	if err == nil {
		m.implyPeriod()
		err = r.expect("}")
	}
	m.Span = r.span(from)
	return m, err
}

// maintenanceOptions reads the schedule of a maintenance into m. The options can be in any order.
func (r *reader) maintenanceOptions(m *Maintenance) error {
	for {
		found, err := r.maintenanceOption(m)
		if err != nil || !found {
			return err
		}
	}
}

// implyPeriod sets the period of a maintenance that has only a start. A day such as "second sunday" repeats monthly,
// any other weekday repeats weekly, and a time of day by itself repeats daily.
func (m *Maintenance) implyPeriod() {
	if m.Every != nil || m.On == nil {
		return
	}
	period := "1w"
	if m.On.Daily {
		period = "1d"
	} else if m.On.Nth > 0 {
		period = "1mo"
	}
	m.keepTyped() // print the user's words, not the implied period
	m.Every = &Number{Span: m.On.Span, Text: period}
}

// maintenanceOption reads one option into m. It reads nothing and returns false if no option comes next. A
// frequency without a keyword gives the period, and any other value without a keyword gives the duration.
func (r *reader) maintenanceOption(m *Maintenance) (found bool, err error) {
	// An option can be read if it is still unset. In a statement, a repeated option is read too, so that checkOptions
	// can report it. A clause ends before a repeated option.
	inBraces := m.Name != nil // only a statement has a name and braces
	t := *r.Peek()
	switch {
	case matches(t, "anyway announced rolling"):
		m.Manner = append(m.Manner, &Manner{Span: extent(*r.Next()), Word: t.Value})
	case r.atBatchSize(), // "2 at a time"
		inBraces && isBareNumber(t) && r.after(1).Value == "at", // in a statement, "2 at" can start nothing else
		inBraces && isFunction(t.Value):                         // nor can a function, as in "min(a, b) at a time"
		m.Together = &Together{}
		err = m.Together.Parse(r.PeekingLexer)
	case (m.Every == nil || inBraces) && r.monthlyPrefix() == 0 && r.take("every"):
		// The "every" of a day of the month, as in "every first sunday", is left to the next case.
		m.Every, err = r.quantity()
	case (m.On == nil || inBraces) && r.atDate():
		err = r.maintenanceWindow(m)
	case (m.Drops == nil || inBraces) && r.take("drops"):
		m.Drops, err = r.quantity()
	case (m.From == nil || inBraces) && r.take("from"):
		m.From, err = r.quantity()
	case (m.For == nil || inBraces) && r.take("for"):
		m.For, err = r.time()
	case inBraces && m.Takes == nil && r.is("takes"): // the list of components
		return false, nil
	case m.For == nil && (r.take("takes") || r.take("lasts")):
		m.keepTyped()
		m.For, err = r.time()
	default:
		return r.maintenanceValue(m)
	}
	return true, err
}

// maintenanceValue reads a period or a duration without a keyword into m. It reads nothing and returns false if
// neither comes next. It returns an error if m already has a duration.
func (r *reader) maintenanceValue(m *Maintenance) (found bool, err error) {
	t := *r.Peek()
	// Something like "monthly" or "3/y" gives the period.
	if m.Every == nil && !isDistribution(t.Value) {
		if often, ok := r.frequency(); ok {
			m.keepTyped()
			m.Every = often.asPeriod()
			return true, nil
		}
	}
	if t.Type != numberToken && t.Value != "(" {
		return false, nil
	}
	q, err := r.quantity()
	if err != nil {
		return false, err
	}
	m.keepTyped()
	if per, ok := q.(*Per); ok && m.Every == nil { // "(a + b)/mo"
		m.Every = reciprocal(per)
		return true, nil
	}
	if m.For != nil {
		return false, &mismatch{
			token:   t,
			message: "This `maintenance` already has a duration, so " + quote(t.Value) + " is not valid here.",
		}
	}
	m.For = asFixed(q)
	return true, nil
}

// maintenanceWindow reads the start of a maintenance, such as "sun 02:00", into m. If an end follows, as in
// "sun 02:00-04:00", and m has no duration yet, it also reads the end and sets the duration.
func (r *reader) maintenanceWindow(m *Maintenance) error {
	start := r.MakeCheckpoint()
	m.On = &Date{}
	if err := m.On.Parse(r.PeekingLexer); err != nil {
		return err
	}
	if r.typedSince(start) != m.On.Text { // the date is not in its standard spelling
		m.keepTyped()
	}
	if m.For != nil || !m.On.hasClock || !matches(*r.Peek(), "- to") || !r.atClock(1) {
		return nil
	}
	m.keepTyped()
	from := r.Next().Pos
	_, end, err := r.clock()
	if err != nil {
		return err
	}
	// Both times are in seconds. The window may run past midnight, so take the difference modulo one day.
	// Adding a day makes the remainder nonnegative.
	seconds := (int(end-m.On.Since)%day + day) % day
	m.For = asFixed(&Number{Span: r.span(from), Text: strconv.Itoa(seconds/60) + "m"})
	return nil
}

// asFixed returns the deterministic distribution fixed(t), or t itself if it is already a distribution.
func asFixed(t Time) Time {
	if _, law := t.(*Law); law {
		return t
	}
	at := t.Extent()
	return &Law{Span: at, Name: &Name{Span: at, Text: "fixed"}, Args: []*Arg{{Span: at, Value: t}}}
}
