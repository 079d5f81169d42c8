package meaning

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"nines/dsl/syntax"
)

// A refusal is the panic with which reading stops. Read returns it as an error.
type refusal struct{ error }

// refusalOf returns the refusal of a construct. what describes it.
func refusalOf(n syntax.Node, what string) refusal {
	return refusal{fmt.Errorf("line %d: cannot interpret %s: %s", n.Extent().Pos.Line, what, syntax.Written(n))}
}

// allowOnly refuses a syntax node in which any field is set, other than the given ones. So an option that is added to
// the language is refused until it has a meaning here.
func allowOnly(n syntax.Node, fields ...string) {
	value := reflect.ValueOf(n).Elem()
	for i := range value.NumField() {
		field := value.Type().Field(i)
		if !field.Anonymous && !value.Field(i).IsZero() && !slices.Contains(fields, field.Name) {
			panic(refusalOf(n, "the option "+field.Name))
		}
	}
}

// literal returns the number in a quantity, which must be a literal with the given unit.
func literal(q syntax.Quantity, unit string) float64 {
	if n, ok := q.(*syntax.Number); ok {
		terms := n.Terms()
		value, err := strconv.ParseFloat(terms[0].Digits, 64)
		if err == nil && len(terms) == 1 && terms[0].Unit == unit {
			return value
		}
	}
	panic(refusalOf(q, fmt.Sprintf("anything but a number with the unit %q", unit)))
}

// count returns a whole number, or the default if it is left out.
func count(q syntax.Quantity, otherwise int) int {
	if q == nil {
		return otherwise
	}
	return int(literal(q, ""))
}

// share returns a percentage as a fraction, or 1 if it is left out.
func share(q syntax.Quantity) float64 {
	if q == nil {
		return 1
	}
	return literal(q, "%") / 100
}

func rate(q syntax.Quantity) float64 { return literal(q, "rps") }
