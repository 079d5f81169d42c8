package syntax

import (
	"fmt"
	"strings"
)

// A frequency says how often something happens. Failures, deploys and maintenance all accept the same
// notations. Exactly one of the fields is set.
//
//	Frequency = "once" ( "a" | "an" | "per" | "every" ) Time | Law | Rate .
//	Rate      = Quantity ( "/" | [ "times" ] ( "a" | "an" | "per" ) ) Unit | "twice" ( "a" | "an" | "per" ) Unit |
//	            "hourly" | "daily" | "weekly" | "monthly" | "quarterly" | "yearly" .
type frequency struct {
	period Time
	rate   Quantity
}

// frequency reads a frequency that has no keyword such as "every" or "at" before it. It reads nothing and
// returns false if something else comes next.
func (r *reader) frequency() (f frequency, ok bool) {
	here := r.MakeCheckpoint()
	t := *r.Peek()
	switch {
	case t.Value == "once" && isAnyOf(r.peekAt(1), "a", "an", "per", "every"):
		r.skip(2)
		period, err := r.time()
		if err == nil {
			return frequency{period: period}, true
		}
	case t.Value == "twice":
		r.Next()
		if rate := r.perInWords(t.Pos, &Number{Span: spanOf(t), Text: "2"}); rate != nil {
			return frequency{rate: rate}, true
		}
	case t.Type == numberToken || frequencyAdverbs[t.Value] != "" || isDistribution(t.Value):
		q, err := r.quantity()
		// A probability distribution (a Law) gives the time between events.
		if _, isLaw := q.(*Law); err == nil && isLaw {
			return frequency{period: q}, true
		}
		if err == nil && isRate(q) {
			return frequency{rate: q}, true
		}
	}
	r.LoadCheckpoint(here)
	return frequency{}, false
}

// asRate returns the frequency as a number of events per unit of time.
func (f frequency) asRate() Quantity {
	if f.rate != nil {
		return f.rate
	}
	return reciprocal(f.period)
}

// asPeriod returns the frequency as the time between two events.
func (f frequency) asPeriod() Quantity {
	if f.period != nil {
		return f.period
	}
	return reciprocal(f.rate)
}

// isRate reports whether q has the form of a rate, such as "2/y", "500 FIT" or "weekly".
func isRate(q Quantity) bool {
	switch q := q.(type) {
	case *Per:
		return true
	case *Number:
		return strings.HasSuffix(q.Text, " FIT") // failures per billion hours
	case *Name:
		return frequencyAdverbs[q.Text] != ""
	case *Guess: // a value with a range of uncertainty
		return isRate(q.Range.Low)
	}
	return false
}

// perInWords reads the end of a rate such as "3 times a year" or "20 a week". The count x has been read, and from is
// its position. It reads nothing and returns nil if something else comes next.
func (r *reader) perInWords(from Position, x Quantity) *Per {
	// In "mix(70% a, 30% b)", the word "a" after the share is a component.
	if r.inMixShare || !r.isAny("times", "a", "an", "per") {
		return nil
	}
	here := r.MakeCheckpoint()
	r.accept("times")
	unit := spelledOutUnit(r.peekAt(1).Value)
	if !r.isAny("a", "an", "per") || unit == "" {
		r.LoadCheckpoint(here)
		return nil
	}
	r.Next() // "a", "an" or "per"
	word := *r.Next()
	return &Per{
		Span:    r.span(from),
		X:       x,
		Unit:    &Name{Span: spanOf(word), Text: unit},
		Written: " " + r.typedSince(here),
	}
}

// rate reads a quantity that represents a rate. A plain number without a unit is an error.
func (r *reader) rate() (Quantity, error) {
	first := *r.Peek()
	q, err := r.quantity()
	if err != nil {
		return q, err
	}
	if n, isLiteral := q.(*Number); !isLiteral || !isPlainDecimal(n.Text) {
		return q, nil
	}
	return nil, &mismatch{
		token:   first,
		code:    codeUnit,
		message: fmt.Sprintf("The rate %s has no unit.", quote(first.Value)),
		help: r.rateHelp(
			fmt.Sprintf("Add a unit, such as `%[1]s/h` for each hour or `%[1]s/y` for each year.", brief(q))),
	}
}

// rateHelp chooses the help text after the reader has read a rate without a unit. It normally returns its argument.
//
// The exception is a number followed by an unknown word, as in "120 fpmh" (failures per million hours). The word may
// change the scale of the number, so rateHelp returns general advice that does not repeat the number.
func (r *reader) rateHelp(help string) string {
	unknownWordFollows := r.peekWord() != "" && !r.firstOnLine() && !continuesClause(r.peekWord())
	if !unknownWordFollows {
		return help
	}
	return "Divide the number of failures by the period, such as `3/y`, or `5/1e6h` for five per million hours."
}

// reciprocal returns the expression 1 / q, which turns a rate into a period, or a period into a rate.
func reciprocal(q Quantity) Quantity {
	at := q.Extent()
	return &Binary{Span: at, Op: "/", X: &Number{Span: at, Text: "1"}, Y: q}
}
