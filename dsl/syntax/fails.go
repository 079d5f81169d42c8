package syntax

import (
	"errors"
	"fmt"
	"strings"

	"github.com/alecthomas/participle/v2"
	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// These rules parse options of a failure.
var (
	losesRule   = secondWord(ruleFromTags[*Loses, Loses](), "data")
	runningRule = ruleFromTags[*Running, Running]()
)

// respellMode replaces another spelling of a failure mode that comes next, such as "hidden" or "fail-silent".
func (r *reader) respellMode() {
	word := r.peekWord()
	if mode := modeNamedBy(word); mode != "" && mode != word && !r.firstOnLine() {
		spelling := Synonym{Typed: word, Read: mode}
		spelling.overwrite(r.upcoming(1)[:1], nil)
	}
	r.respell(model.ModeNames()...)
}

// failsClause reads a failure mode, and returns a *Fails. The clause starts with "fails", or with a name
// for the failure rate; see atFailureRate.
func failsClause(lex *lexer.PeekingLexer) (Clause, error) {
	r := &reader{PeekingLexer: lex}
	f := &Fails{}
	from := r.Peek().Pos
	var err error
	if r.accept("fails") {
		if f.Label = r.quotedLabel(); f.Label == nil {
			f.Label = r.label()
		}
		r.respellMode()
		if r.atMode(0) {
			f.Mode = ModeName(r.Next().Value)
		}
		err = r.failureTitle(f)
	} else {
		err = r.namedFailureRate(f)
	}
	if err == nil {
		err = r.optionsWithOverrides(f, failsOptions, func() (bool, error) { return r.failureOption(f) })
	}
	f.Span = r.span(from)
	return f, err
}

// label reads the label after "fails" or "deploys". It reads nothing and returns nil if the next word is not a label
// by the rules of [Label.Parse].
func (r *reader) label() *Label {
	label := &Label{}
	if errors.Is(label.Parse(r.PeekingLexer), participle.NextMatch) {
		return nil
	}
	return label
}

// quotedLabel reads the title of a failure. It reads nothing and returns nil unless a string comes next.
func (r *reader) quotedLabel() *Label {
	if r.Peek().Type != stringToken {
		return nil
	}
	t := *r.Next()
	return &Label{Span: spanOf(t), Text: t.Value}
}

// failureTitle reads a title that follows the mode of f, as in `fails silent "stuck queue"`. It returns an error if f
// has a label already.
func (r *reader) failureTitle(f *Fails) error {
	title := r.quotedLabel()
	if title == nil {
		return nil
	}
	if f.Label != nil {
		e := errorAt(title.Span, codeRepeated, "A failure can have a name or a title, but not both.")
		e.Help = "Remove one of them."
		return e
	}
	f.Label = title
	return nil
}

// atFailureRate reports whether a failure rate with its name comes next, as in "afr 2%", "failure rate 2/y"
// or "lambda 1e-4/h".
func (r *reader) atFailureRate() bool {
	switch strings.ToLower(r.peekWord()) {
	case "failure":
		return r.peekAt(1).Value == "rate"
	case "afr", "failure_rate", "failure-rate":
		return true
	case "lambda", "λ":
		return r.peekAt(1).Type == numberToken
	}
	return false
}

// namedFailureRate reads the text that atFailureRate recognizes into f. An annual failure rate ("afr") without a
// period is taken to be per year. A number without a unit is an error, except for a fraction such as "afr 0.02".
func (r *reader) namedFailureRate(f *Fails) (err error) {
	f.printAsTyped()
	word := strings.ToLower(r.Next().Value)
	if word == "failure" {
		r.Next() // "rate"
	}
	if word != "afr" {
		f.At, err = r.rate()
		return err
	}
	first := *r.Peek()
	f.At, err = r.quantity()
	if err != nil || isRate(f.At) {
		return err
	}
	// A number without a unit, such as "afr 2", could mean 2% or two failures a year. A fraction such as 0.02 is clear.
	if n, ok := f.At.(*Number); ok && isPlainDecimal(n.Text) && !strings.HasPrefix(n.Text, "0.") {
		e := errorAt(spanOf(first), codeUnit, "The annual failure rate %s has no unit.", quote(n.Text))
		e.Help = r.rateHelp(
			"Write " + quote("afr "+n.Text+"%") + " for a percentage, or " + quote("fails at "+n.Text+"/y") + ".")
		return e
	}
	at := f.At.Extent()
	f.At = &Per{Span: at, X: f.At, Unit: &Name{Span: at, Text: "y"}} // "2%" becomes "2%/y"
	return nil
}

// failureOption reads one option into f. It reads nothing and returns false at the end of the clause. It returns an
// error for an invalid value, including a range such as "1h to 4h".
func (r *reader) failureOption(f *Fails) (found bool, err error) {
	switch {
	case r.accept("every"):
		f.Every, err = r.time()
	case r.is("at") && f.At != nil && f.usesOtherNotation: // the rate was already given, as in "afr 2%"
		return false, nil
	case r.is("at"), // "at 2/y" or "at rate 2/y"
		r.is("rate") && !f.hasFrequency() && r.valueAt(1): // "rate 2/y"
		if sawRate := r.takeRateWords(); sawRate {
			f.printAsTyped()
		}
		f.At, err = r.quantity()
	case r.accept("detect"):
		f.Detect, err = r.detection()
	case r.acceptRepair():
		err = r.repairValue(f)
	case r.acceptNoRepair(): // no repair is the default
	case f.Repair == nil && r.atRepairRate():
		f.printAsTyped()
		r.Next()
		f.Repair, err = r.rate()
	case f.Repair == nil && r.is("for") && r.peekAt(1).Type == numberToken: // "fails every 1y for 4h"
		f.printAsTyped()
		r.Next()
		f.Repair, err = r.time()
	case r.accept("resync"):
		f.Resync, err = r.time()
	case r.accept("hits"):
		f.Hits, err = r.quantity()
	case r.is("to") && isDurationToken(r.peekAt(1)) && isDurationToken(r.previous()): // "repair 1h to 4h"
		return false, r.durationRangeError()
	case r.accept("to"): // "to start 2%"
		err = r.expect("start")
		if err == nil {
			f.Start, err = r.quantity()
		}
	case r.is("while"):
		f.Running, err = runningRule(r.PeekingLexer)
	case r.is("during") || r.is("oncall"):
		f.Shift = &Shift{}
		err = f.Shift.Parse(r.PeekingLexer)
	case r.is("loses"):
		f.Loses, err = losesRule(r.PeekingLexer)
	case f.hasFrequency(): // only a frequency can come without a keyword, and f already has one
		return false, nil
	default: // a frequency without a keyword, such as "twice a year"
		often, ok := r.frequency()
		if !ok {
			return r.computedRate(f)
		}
		f.printAsTyped()
		f.Every = often.period
		f.At = often.rate
	}
	return true, err
}

// computedRate reads a product or quotient that directly follows "fails", as in "fails n/y", into f. It reads nothing
// and returns false if something else comes next.
func (r *reader) computedRate(f *Fails) (found bool, err error) {
	if r.previous().Value != "fails" || r.Peek().EOF() {
		return false, nil
	}
	if _, isRate := matchValue(r.upcoming(maxSynonymTokens)); !isRate {
		return false, nil
	}
	f.printAsTyped()
	f.At, err = r.quantity()
	return true, err
}

// atRepairRate reports whether a repair rate with its name comes next, as in "mu 0.5/h".
func (r *reader) atRepairRate() bool {
	return r.isAny("mu", "μ", "repair_rate", "repair-rate") && r.valueAt(1)
}

// durationRangeError consumes the "to" of a range such as "1h to 4h", and returns the error for it.
func (r *reader) durationRangeError() *Error {
	low, high := shorten(r.previous().Value), shorten(r.peekAt(1).Value)
	to := *r.Next()
	e := errorAt(spanOf(to), codeUnexpected, "`to` is not valid between two durations.")
	e.Help = fmt.Sprintf("If the time varies, write `uniform(%s, %s)`. If you are unsure of its mean, write `%s..%s`.",
		low, high, low, high)
	return e
}

// repairValue reads the value after "repair" into f. The value is a time, unless it is introduced as a rate, as in
// "repair at rate 2/h".
func (r *reader) repairValue(f *Fails) (err error) {
	if r.isAny("at", "rate") && r.valueAt(1) {
		f.printAsTyped()
		r.takeRateWords()
		f.Repair, err = r.rate()
		return err
	}
	f.Repair, err = r.time()
	return err
}

// hasFrequency reports whether f says how often, or how likely, the failure is.
func (f *Fails) hasFrequency() bool { return f.Every != nil || f.At != nil || f.Start != nil }

// takeRateWords consumes "at", "rate" or "at rate", and reports whether the word "rate" was among them. It consumes
// "rate" only if a value follows, because the word could also be the name of a param.
func (r *reader) takeRateWords() bool {
	r.accept("at")
	return r.valueAt(1) && r.accept("rate")
}

// valueAt reports whether the token r.peekAt(n) starts a value, and is on the same line as the token before it. A
// value starts with a number, or with a name that is not a keyword. n must be positive.
func (r *reader) valueAt(n int) bool {
	t := r.peekAt(n)
	if t.Pos.Line != r.peekAt(n-1).Pos.Line {
		return false
	}
	if t.Type == numberToken {
		startsClause := strings.HasSuffix(t.Value, "%") && r.peekAt(n+1).Value == "needs" // "30% needs search"
		return !startsClause
	}
	// A name counts unless it is a keyword that continues the clause.
	return IsName(t.Value) && !continuesClause(t.Value) && !isAnyOf(t, "to", "while", "during", "oncall", "per")
}

// deploysClause reads "deploys" with its options, and returns a *Deploys.
func deploysClause(lex *lexer.PeekingLexer) (Clause, error) {
	r := &reader{PeekingLexer: lex}
	d := &Deploys{}
	if r.peekAt(1).Value == "," {
		r.prepareKeyword(1, "every")
	}
	r.respell("deploys") // "deploys every 1w"
	from := r.Next().Pos
	err := r.deployRate(d)
	if err == nil {
		err = r.options(deploysOptions, func() (bool, error) { return r.deployOption(d) })
	}
	d.Span = r.span(from)
	return d, err
}

// deploysStatement reads "deploys" at the top level of a file.
func deploysStatement(lex *lexer.PeekingLexer) (Statement, error) {
	c, err := deploysClause(lex)
	return c.(*Deploys), err
}

// deployRate reads the optional label and the frequency after "deploys" into d.
func (r *reader) deployRate(d *Deploys) (err error) {
	// Read a label, unless the first word starts the frequency, as in "once a week" or "weekly canary 5%".
	adverbThenOption := frequencyAdverbs[r.peekWord()] != "" && r.atDeployOption(1)
	if !r.atOnceOrTwice() && !adverbThenOption {
		d.Label = r.label()
	}
	if r.atOnceOrTwice() {
		if often, ok := r.frequency(); ok {
			d.printAsTyped()
			d.Rate = often.asRate()
			return nil
		}
	}
	d.Rate, err = r.quantity()
	return err
}

// atOnceOrTwice reports whether a frequency such as "once a week" or "twice per day" comes next.
func (r *reader) atOnceOrTwice() bool {
	return r.isAny("once", "twice") && isAnyOf(r.peekAt(1), "a", "an", "per", "every")
}

// atDeployOption reports whether, after skipping n tokens, "canary" or "downtime" comes next with its value.
func (r *reader) atDeployOption(n int) bool {
	return isAnyOf(r.peekAt(n), "canary", "downtime") && r.valueAt(n+1)
}

// deployOption reads one option into d. It reads nothing and returns false at the end of the clause. It returns an
// error for an invalid value, and for a canary with a duration, as in "canary 5% for 10m".
func (r *reader) deployOption(d *Deploys) (found bool, err error) {
	switch {
	case r.accept("bad"):
		d.Bad, err = r.quantity()
	case r.accept("detect"):
		d.Detect, err = r.time()
	case r.accept("rollback"):
		d.Rollback, err = r.time()
	case r.accept("drops"):
		d.Drops, err = r.quantity()
	case r.accept("hits"):
		d.Hits, err = r.quantity()
	case r.is("canary") && r.valueAt(1):
		r.Next()
		d.printAsTyped()
		d.Hits, err = r.quantity()
		if err == nil && r.is("for") && isDurationToken(r.peekAt(1)) {
			keyword := *r.Next()
			duration := r.Next().Value
			e := errorAt(spanOf(keyword), codeUnexpected, "A canary has no duration of its own.")
			e.Help = "Give the time until a bad deploy is noticed instead: " + quote("detect "+duration) + "."
			return false, e
		}
	case r.is("downtime") && r.valueAt(1):
		r.Next()
		d.Downtime, err = r.time()
	default:
		return false, nil
	}
	return true, err
}
