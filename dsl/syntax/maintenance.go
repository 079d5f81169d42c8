package syntax

import (
	"strconv"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// This file reads scheduled maintenance, which has two forms. The clause "maintenance every 30d for 20m" is written in
// the body of a declaration. The statement "maintenance patches { ... }" has its own name and braces.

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
	if !IsName(r.peekWord()) || r.firstOnLine() || r.atSchedulingWord() {
		return false
	}
	option := nearestWord(r.peekWord(), maintenanceOptions)
	describesWork := option == "renews" // such as "renewal" or "reviews"
	if option != "" && !describesWork { // the word is probably a misspelled option
		return false
	}
	here := r.MakeCheckpoint()
	defer r.LoadCheckpoint(here)
	label := *r.Next()
	if isAnyOf(label, "window", "windows") && r.atSchedule() {
		return true
	}
	// Any other word needs an explicit period after it. Before a day or time, the word could be a period that nines
	// does not know, as in "semiannual sun 02:00".
	return r.is("every") && r.peekAt(1).Type == numberToken
}

// atSchedule reports whether a period or a start comes next, such as "every 1mo", "weekly" or "sun 02:00".
func (r *reader) atSchedule() bool {
	return r.is("every") || frequencyAdverbs[r.peekWord()] != "" || r.atDate()
}

// atSchedulingWord reports whether the next word may say when or how a maintenance is done. Such a word must not be
// skipped as a label.
func (r *reader) atSchedulingWord() bool {
	return r.atSchedule() || r.atHours(0) || r.atSynonym() || ordinals[r.peekWord()] > 0 ||
		strings.Contains(r.peekWord(), "rolling") ||
		r.isAny("once", "twice", "alternate", "alternating", "other", "biweekly", "bimonthly", "staggered")
}

// maintenanceStatement reads "maintenance NAME { takes a, b ... }", and returns a *Maintenance. The list after "takes"
// is required, and the options can come before or after it. A missing period is derived from the start; see
// implyPeriod.
func maintenanceStatement(lex *lexer.PeekingLexer) (Statement, error) {
	r := &reader{PeekingLexer: lex, outsideBody: true}
	m := &Maintenance{Name: &Name{}}
	from := r.Next().Pos // "maintenance"
	err := r.maintenanceDefinition(m)
	m.Span = r.span(from)
	return m, err
}

// maintenanceDefinition reads the name and the body of a maintenance statement into m.
func (r *reader) maintenanceDefinition(m *Maintenance) (err error) {
	if err := m.Name.Parse(r.PeekingLexer); err != nil {
		return err
	}
	m.Title = r.title()
	if err := r.expect("{"); err != nil {
		return err
	}
	if !r.is("takes") { // the schedule can come first
		if err := r.maintenanceOptions(m); err != nil {
			return err
		}
	}
	if err := r.expect("takes"); err != nil {
		return err
	}
	if m.Takes, err = commaSeparated(r, r.ref); err != nil {
		return err
	}
	if err := r.maintenanceOptions(m); err != nil {
		return err
	}
	m.implyPeriod()
	return r.expect("}")
}

// maintenanceOptions reads the schedule of a maintenance into m. The options can be in any order.
func (r *reader) maintenanceOptions(m *Maintenance) error {
	return r.optionsWithOverrides(m, maintenanceOptions, func() (bool, error) { return r.maintenanceOption(m) })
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
	m.printAsTyped() // print the user's words, not the implied period
	m.Every = &Number{Span: m.On.Span, Text: period}
}

// maintenanceOption reads one option into m. It reads nothing and returns false if no option comes next. A
// frequency without a keyword gives the period, and any other value without a keyword gives the duration.
func (r *reader) maintenanceOption(m *Maintenance) (found bool, err error) {
	inBraces := m.Name != nil // only a statement has a name and braces
	// A statement reads a repeated option, which replaces the earlier one. A clause ends before a repeated option.
	readsRepeats := inBraces
	t := *r.Peek()
	// A batch size says how many components are taken out together, as in "2 at a time". r.atBatchSize recognizes a
	// single token before "at a". Inside braces, "2 at" or a function such as "min(a, b)" is already enough, because no
	// other option begins that way.
	mayBeBatchSize := (isBareNumber(t) && r.peekAt(1).Value == "at") || isFunction(t.Value)
	switch {
	case isAnyOf(t, "anyway", "announced", "rolling") || isAnyOf(t, "renews") && !r.atBatchSize():
		r.Next()
		m.Manner = append(m.Manner, &Manner{Span: spanOf(t), Word: t.Value})
	case r.atBatchSize() || (inBraces && mayBeBatchSize): // "2 at a time"
		m.Together = &Together{}
		err = m.Together.Parse(r.PeekingLexer)
	case (m.Every == nil || readsRepeats) && !r.atDayOfMonth() && r.accept("every"):
		// The "every" of a day of the month, as in "every first sunday", is left to the next case.
		m.Every, err = r.quantity()
	case (m.On == nil || readsRepeats) && r.atDate():
		err = r.maintenanceWindow(m)
	case (m.Drops == nil || readsRepeats) && r.accept("drops"):
		m.Drops, err = r.quantity()
	case (m.From == nil || readsRepeats) && r.accept("from"):
		m.From, err = r.quantity()
	case (m.For == nil || readsRepeats) && r.accept("for"):
		if m.On != nil {
			m.On.HasEnd = false
		}
		m.For, err = r.time()
	case inBraces && m.Takes == nil && r.is("takes"): // the caller reads the list of components
		return false, nil
	case m.For == nil && (r.accept("takes") || r.accept("lasts")): // any other "takes" gives the duration
		m.printAsTyped()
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
			m.printAsTyped()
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
	m.printAsTyped()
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
		m.printAsTyped()
	}
	endFollows := m.On.hasClock && r.isAny("-", "to") && r.atClock(1)
	if m.For != nil || !endFollows {
		return nil
	}
	m.printAsTyped()
	from := r.Next().Pos
	end, err := r.clock()
	if err != nil {
		return err
	}
	// The start is counted from Monday or from midnight, and the window may run past midnight. So take the difference
	// modulo one day. Adding a day makes the remainder nonnegative.
	seconds := (int(end.seconds-m.On.Since)%secondsPerDay + secondsPerDay) % secondsPerDay
	m.On.HasEnd = true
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
