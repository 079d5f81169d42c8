package units

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// ByName maps each unit to its value in base units.
var ByName = func() map[string]Quantity {
	values := map[string]Quantity{}
	for _, u := range syntax.Units {
		values[u.Name] = Quantity{
			Value:          u.Worth(),
			Dim:            Dimension{Time: u.Time, Requests: u.Requests},
			WrittenAsShare: u.Name == "%",
		}
	}
	return values
}()

// maxDigits limits the digits in a number, not counting its exponent.
const maxDigits = 400

// A LiteralError is an error in a single number, with a hint on how to fix it.
type LiteralError struct{ message, Help string }

// Error returns the message without the hint.
func (e *LiteralError) Error() string { return e.message }

// ParseTerms returns the exact value of a number. The number is one term, such as `99.9%`, or several durations that
// are added up, such as `1h30m`. Any error is a *LiteralError.
func ParseTerms(terms []syntax.Term) (Quantity, error) {
	var total Quantity
	for i, t := range terms {
		q, err := parseTerm(t)
		if err != nil {
			return Quantity{}, err
		}
		switch {
		case i == 0:
			total = q
		case q.Dim != DurationDim || total.Dim != DurationDim:
			return invalidLiteral("Write one number with one unit, or a duration such as `1h30m`.",
				"only durations can have several units")
		default:
			total.Value.Add(total.Value, q.Value)
		}
	}
	return total, nil
}

// parseTerm returns the exact value of one term, which is digits with an optional unit. Any error is a *LiteralError.
func parseTerm(t syntax.Term) (Quantity, error) {
	mantissa, exponent, _ := strings.Cut(strings.ToLower(t.Digits), "e")
	if len(mantissa) > maxDigits {
		return invalidLiteral("Round it to fewer digits.",
			"it has %d digits, and the limit is %d", len(mantissa), maxDigits)
	}
	if exponent != "" {
		if e, err := strconv.Atoi(exponent); err != nil || e > syntax.MaxExponent || e < -syntax.MaxExponent {
			return invalidLiteral("Use a less extreme value.",
				"the exponent %s is not between -%d and %d", exponent, syntax.MaxExponent, syntax.MaxExponent)
		}
	}
	value, ok := new(big.Rat).SetString(t.Digits)
	if !ok {
		return invalidLiteral("Write a number such as `4`, `0.5` or `1e-6`.", "`%s` is not a number", t.Digits)
	}
	if unit, known := ByName[t.Unit]; known {
		return Quantity{Value: value.Mul(value, unit.Value), Dim: unit.Dim, WrittenAsShare: unit.WrittenAsShare}, nil
	}
	switch t.Unit {
	case "":
		return Quantity{Value: value}, nil
	case "nines": // n nines is 1 - 10^-n
		if value.Cmp(big.NewRat(syntax.MaxExponent, 1)) > 0 {
			return invalidLiteral("Use fewer nines.", "the limit is %d nines", syntax.MaxExponent)
		}
		one := big.NewRat(1, 1)
		return Quantity{Value: one.Sub(one, tenToMinus(value)), Dim: NumberDim, WrittenAsShare: true}, nil
	}
	return Quantity{}, UnknownUnit(t.Unit)
}

// invalidLiteral returns no value and a *LiteralError with the given hint and formatted message.
func invalidLiteral(help, format string, args ...any) (Quantity, error) {
	return Quantity{}, &LiteralError{message: fmt.Sprintf(format, args...), Help: help}
}

// UnknownUnit returns the error for an unknown unit, with a suggestion if a known unit is similar.
func UnknownUnit(name string) *LiteralError {
	names := []string{"nines"}
	for _, u := range syntax.Units {
		names = append(names, u.Name)
	}
	help := "For a duration, use `ms`, `s`, `m`, `h`, `d`, `w`, `mo` or `y`."
	if near := cmp.Or(syntax.Abbreviate(name), model.Nearest(name, names)); near != "" {
		help = fmt.Sprintf("Did you mean `%s`?", near)
	}
	return &LiteralError{message: fmt.Sprintf("unknown unit `%s`", name), Help: help}
}

// ParseNumber parses text as a single number with optional units. Its errors include the hint on how to fix them.
func ParseNumber(text string) (Quantity, error) {
	terms := (&syntax.Number{Text: strings.TrimSpace(text)}).Terms()
	if len(terms) == 0 || terms[0].Digits == "" {
		return Quantity{}, fmt.Errorf("expected a number, got %q", text)
	}
	q, err := ParseTerms(terms)
	if mistake, is := errors.AsType[*LiteralError](err); is && mistake.Help != "" {
		// The help is a sentence, but an error is lower case and has no period.
		hint := strings.ToLower(mistake.Help[:1]) + strings.TrimSuffix(mistake.Help[1:], ".")
		err = fmt.Errorf("%w (%s)", err, hint)
	}
	return q, err
}

// ParseDuration returns a nonnegative duration in seconds.
func ParseDuration(text string) (float64, error) {
	q, err := ParseNumber(text)
	if err != nil {
		return 0, err
	}
	if q.Dim != DurationDim {
		return 0, fmt.Errorf("expected a duration such as 30m or 1h30m, got %s", q.Describe())
	}
	s, ok := q.Float()
	if !ok {
		return 0, errors.New("the duration is not between 1e-300 s and 1e300 s")
	}
	return s, nil
}

// ln10 is the natural logarithm of 10, to 100 digits.
const ln10 = "2.302585092994045684017991454684364207601101488628772976033327900967572609677352480235997205089598298341"

// tenToMinus returns 10^-x for x >= 0. The result is exact for whole x, and accurate to 300 bits otherwise.
func tenToMinus(x *big.Rat) *big.Rat {
	// 10^-x = 10^-whole / 10^fraction
	whole := new(big.Int).Div(x.Num(), x.Denom())
	fraction := new(big.Rat).Sub(x, new(big.Rat).SetInt(whole))
	tenToWhole := new(big.Int).Exp(big.NewInt(10), whole, nil)
	result := new(big.Rat).SetFrac(big.NewInt(1), tenToWhole)
	if fraction.Sign() == 0 {
		return result
	}
	return result.Quo(result, tenToFraction(fraction))
}

// tenToFraction returns 10^f for 0 < f < 1, accurate to 300 bits. With y = f ln 10, it sums the Taylor series
// exp(y) = 1 + y + y^2/2! + ..., whose terms are all positive.
func tenToFraction(f *big.Rat) *big.Rat {
	const precision = 320 // bits; 20 more than the result needs, to absorb rounding errors
	newFloat := func() *big.Float { return new(big.Float).SetPrec(precision) }
	y, _ := newFloat().SetString(ln10)
	y.Mul(y, newFloat().SetRat(f))
	sum := newFloat().SetInt64(1)
	term := newFloat().SetInt64(1)
	// MantExp returns the binary exponent, so the loop ends once a term is below 2^-precision.
	for i := int64(1); term.MantExp(nil) > -precision; i++ {
		term.Mul(term, y)
		term.Quo(term, newFloat().SetInt64(i))
		sum.Add(sum, term)
	}
	result, _ := sum.Rat(nil)
	return result
}
