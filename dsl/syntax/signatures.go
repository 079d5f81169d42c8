package syntax

import (
	"fmt"
	"slices"

	"github.com/alecthomas/participle/v2/lexer"

	"nines/model/dist"
)

// This file gives the help for an error between the parentheses of a function or a distribution.

// signatures shows how each function is called. The distributions describe themselves.
var signatures = map[string]string{
	"min":      "min(A, B, ...)",
	"max":      "max(A, B, ...)",
	"ceil":     "ceil(NUMBER)",
	"floor":    "floor(NUMBER)",
	"series":   "series(NAME, NAME, ...)",
	"parallel": "parallel(NAME, NAME, ...)",
	"mix":      "mix(70% NAME, 30% NAME, ...)",
}

// signatureHelp returns the signature of the innermost function whose parentheses are open at t, or "" if there is
// none. takesValues reports whether its arguments are quantities, to which no advice about clauses applies.
func (p *parser) signatureHelp(t lexer.Token) (help string, takesValues bool) {
	for _, bracket := range slices.Backward(p.openBrackets(t)) {
		if bracket.Value != "(" {
			break
		}
		name := p.preceding(bracket).Value
		if family := dist.Lookup(name); family != nil {
			return fmt.Sprintf("Write it as %s, where D is a duration.", family.Usage()), true
		}
		if signature := signatures[name]; signature != "" {
			return fmt.Sprintf("Write it as %s.", signature), isFunction(name)
		}
	}
	return "", false
}
