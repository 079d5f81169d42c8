package syntax

import (
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/model"
)

// timing reads a Timing.
func timing(lex *lexer.PeekingLexer) (Clause, error) {
	r := reader{PeekingLexer: lex}
	from := r.Next().Pos
	t := &Timing{Model: r.word()}
	if !slices.Contains(timings, t.Model) {
		return nil, r.mismatch(oneOf(timings...))
	}
	r.Next()
	var err error
	if t.Model == "synchronous" || t.Model == "partial" && (r.Peek().Type == numberToken || r.is("(")) {
		t.Bound, err = r.binary(1, "a duration such as `200ms`")
	}
	t.Span = r.span(from)
	return t, err
}

// maintenanceClause reads a maintenance clause: a period or a rate, and a duration.
func maintenanceClause(lex *lexer.PeekingLexer) (Clause, error) {
	r, m := &reader{PeekingLexer: lex}, &Maintenance{}
	from := r.Next().Pos
	var err error
	for err == nil {
		t := *r.Peek()
		manner := slices.Contains([]string{"anyway", "announced", "rolling"}, t.Value)
		switch {
		case manner:
			m.Manner = append(m.Manner, &Manner{extent(*r.Next()), t.Value})
		case r.after(1).Value == "at" && r.after(2).Value == "a":
			m.Together = &Together{}
			err = m.Together.Parse(lex)
		case m.Every == nil && r.take("every"):
			m.Every, err = r.quantity()
		case m.Every == nil && adverbs[t.Value] != "":
			if m.Every, err = r.quantity(); err == nil { // so often
				m.Every = &Binary{m.Every.Extent(), "/", &Number{m.Every.Extent(), "1"}, m.Every}
			}
		case m.On == nil && (Weekday(t.Value) >= 0 || r.isClock(0)):
			m.On = &Date{}
			err = m.On.Parse(lex)
		case m.Drops == nil && r.take("drops"):
			m.Drops, err = r.quantity()
		case m.From == nil && r.take("from"):
			m.From, err = r.quantity()
		case m.For == nil && (r.take("for") || r.take("takes") || r.take("lasts")):
			m.For, err = r.fixed()
		case t.Type != numberToken && t.Value != "(":
			if m.Every == nil && m.On != nil {
				m.Every = &Number{m.On.Span, map[bool]string{true: "1d", false: "1w"}[m.On.Daily]}
			}
			m.Span = r.span(from)
			return m, nil
		default:
			var q Quantity
			if q, err = r.quantity(); err != nil {
				break
			}
			if per, ok := q.(*Per); ok && m.Every == nil { // so often
				m.Every = &Binary{per.Span, "/", &Number{per.Span, "1"}, per}
			} else if m.For == nil {
				m.For = fixed(q)
			} else {
				err = &mismatch{token: t, message: "This `maintenance` already has a duration, so " + quote(t.Value) + " is not valid here."}
			}
		}
	}
	return m, err
}

// fixed reads a time in which a plain duration means a deterministic one.
func (r *reader) fixed() (Time, error) {
	t, err := r.time()
	if err != nil {
		return nil, err
	}
	return fixed(t), nil
}

func fixed(t Time) Time {
	if _, law := t.(*Law); law {
		return t
	}
	at := t.Extent()
	return &Law{at, &Name{at, "fixed"}, []*Arg{{Span: at, Value: t}}}
}

// commonCause reads a CommonCause of the copies of what it stands in, or of what a service runs.
func commonCause(lex *lexer.PeekingLexer) (Clause, error) {
	r, c := &reader{PeekingLexer: lex}, &CommonCause{}
	from := r.Next().Pos
	err := r.expect("cause")
	if err == nil && r.word() != "" && r.after(1).Type == numberToken {
		c.Among, err = one(r.ref())
	}
	if err == nil {
		c.Share, err = r.quantity()
	}
	if err == nil && r.take("among") {
		c.Among, err = commas(r, r.ref)
	}
	c.Span = r.span(from)
	return c, err
}

// repairedBy reads a RepairedBy.
func repairedBy(lex *lexer.PeekingLexer) (Clause, error) {
	r, c := &reader{PeekingLexer: lex}, &RepairedBy{}
	t := *r.Next()
	var err error
	if t.Value == "repaired" {
		err = r.expect("by")
	}
	if err == nil && r.Peek().Type == numberToken {
		c.Size, err = r.count()
	} else if err == nil {
		c.Crew, err = r.name()
	}
	c.Span = r.span(t.Pos)
	return c, err
}

// requirement reads a Require: a subject, which may be left out, and what is
// asked of it. The last name before a comparison is that of the measure.
func requirement(lex *lexer.PeekingLexer) (Statement, error) {
	r, q := &reader{PeekingLexer: lex}, &Require{}
	from := r.Next().Pos
	if next := r.after(1).Value; !r.is("survives") || next == "survives" || next == "." {
		here := r.MakeCheckpoint()
		subject, err := r.ref()
		if err != nil {
			return nil, err
		}
		if !r.is("survives") {
			r.LoadCheckpoint(here)
			subject.Path = subject.Path[:len(subject.Path)-1]
			for i := range subject.Path {
				subject.Path[i], _ = r.segment()
				subject.EndPos = subject.Path[i].EndPos
				r.Next()
			}
		}
		if len(subject.Path) > 0 {
			q.Subject = subject
		}
	}
	var err error
	if r.is("survives") {
		q.Survives, err = r.survives()
	} else {
		var name *Name
		if name, err = r.name(); err != nil {
			return nil, err
		}
		if e := r.overBeforeBound(name); e != nil {
			return nil, e
		}
		if r.word() != "" {
			return q, r.mismatch(oneOf(">=", "<=", "survives"))
		}
		if q.Subject == nil && strings.HasSuffix(r.Peek().Value, "%") && !slices.Contains(model.Measures(), model.Measure(name.Text)) { // slo shop 99.9%
			q.Measure = &Measure{Name: name, Op: ">="}
			q.Measure.Bound, err = r.quantity()
			q.Measure.Span, q.Span = r.span(name.Pos), r.span(from)
			if err == nil {
				if e := r.overAfterShorthand(q.Measure); e != nil {
					return nil, e
				}
			}
			return q, err
		}
		here := r.MakeCheckpoint()
		q.Measure, err = measures(lex)
		if q.Measure != nil {
			q.Measure.Name, q.Measure.Pos = name, name.Pos
			if e := r.overAfterBound(q.Measure, here, err != nil); e != nil {
				return nil, e
			}
			if subject, is := q.Measure.Bound.(*Name); is && err == nil && r.take(".") {
				q.Measure.Against = &Ref{Path: []Segment{{Span: subject.Span, Text: subject.Text}, {}}}
				q.Measure.Against.Path[1], err = r.segment()
				q.Measure.Against.Span, q.Measure.EndPos = r.span(subject.Pos), r.span(subject.Pos).EndPos
			}
		}
	}
	q.Span = r.span(from)
	return q, err
}
