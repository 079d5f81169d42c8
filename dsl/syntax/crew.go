package syntax

import (
	"fmt"

	"github.com/alecthomas/participle/v2/lexer"
)

// crewOptions are the keywords in the body of a crew.
var crewOptions = []string{"size", "repairs", "costs", "hours", "during", "oncall", "travel"}

// crewStatement reads a repair crew, such as "crew ops x 1 { repairs db }", and returns a *Crew. It returns an error if
// the crew has no size.
func crewStatement(lex *lexer.PeekingLexer) (Statement, error) {
	r := &reader{PeekingLexer: lex}
	c := &Crew{Name: &Name{}}
	from := r.Next().Pos
	err := c.Name.Parse(lex)
	if err == nil && !r.is("{") {
		err = r.expect("x")
		if err == nil {
			c.Size, err = r.count()
		}
	}
	if err == nil && r.take("{") {
		for err == nil && !r.take("}") {
			err = r.crewOption(c)
		}
	}
	c.Span = r.span(from)
	if err == nil && c.Size == nil {
		e := errorAt(c.Name.Span, codeMissing, "Crew %s has no size.", quote(c.Name.Text))
		e.Help = fmt.Sprintf("Give the number of repairs that it can do at once, as in `crew %s x 1`.", brief(c.Name))
		return c, e
	}
	return c, err
}

// crewOption reads one option into c. It returns an error if no option comes next, or one that c already has.
func (r *reader) crewOption(c *Crew) (err error) {
	t := *r.Peek()
	var repeated bool
	switch {
	case r.take("repairs"):
		repeated = c.Repairs != nil
		c.Repairs, err = commas(r, r.ref)
	case r.take("costs"):
		repeated = c.Costs != nil
		c.Costs, err = r.quantity()
	case matches(t, "size count people members"): // any one of these words
		repeated = c.Size != nil
		c.keepTyped() // makes the printer keep the user's word, which the tree does not record
		r.Next()
		c.Size, err = r.count()
	case matches(t, "hours during oncall"):
		repeated = c.Shift != nil
		c.Shift = &Shift{Word: r.Next().Value}
		c.Shift.Hours, err = r.hours()
		c.Shift.Span = r.span(t.Pos)
	case matches(t, "travel response"):
		repeated = c.Travel != nil
		if r.Next().Value != "travel" {
			c.keepTyped()
		}
		c.Travel, err = r.time()
	default:
		m := r.mismatch(oneOf("}"))
		m.words = crewOptions
		return m
	}
	if repeated {
		e := errorAt(extent(t), codeRepeated, "The crew already has a value for %s.", quote(t.Value))
		e.Help = "Remove one of them."
		return e
	}
	return err
}
