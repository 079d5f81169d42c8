package dsl

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// quantity is an exact value in base units: seconds, requests, 1. Exact, so
// that 1 - 99.95% is 5e-4 to the last digit and ceil(0.07 * 100) is 7. One
// without a value could not be read.
type quantity struct {
	value *big.Rat
	dim   dimension
	share bool // written with % or nines, so that a plain number is not meant
}

// dimension holds the powers of the base units.
type dimension struct{ time, requests int }

var (
	number      = dimension{}
	duration    = dimension{time: 1}
	rate        = dimension{time: -1}
	requestRate = dimension{time: -1, requests: 1}
)

// dimensions gives each dimension a name for messages and, for some, a hint on how to write it.
var dimensions = map[dimension]struct{ name, hint string }{
	number:        {"a number", "Write a number without a unit of time, such as `4` or `99.95%`."},
	duration:      {"a duration", "Write a duration, such as `30m`, `1h30m` or `20d`."},
	rate:          {"a rate", "Write a rate, such as `3/y` or `5/w`."},
	requestRate:   {"a request rate", "Write a request rate, such as `200 rps`."},
	{requests: 1}: {"a number of requests", ""},
}

func (d dimension) String() string {
	if known, ok := dimensions[d]; ok {
		return known.name
	}
	return fmt.Sprintf("a value with the unit s^%d requests^%d", d.time, d.requests)
}

// kind names what the quantity is, as the user wrote it.
func (q quantity) kind() string {
	if q.dim == number && q.share {
		return "a probability"
	}
	return q.dim.String()
}

// String writes the quantity in the unit that suits its size.
func (q quantity) String() string {
	value, unit := q.value, ""
	switch {
	case q.dim == number && q.share:
		value, unit = new(big.Rat).Mul(value, big.NewRat(100, 1)), "%"
	case q.dim == duration:
		// The longest unit that is not longer than the duration.
		size, worth := new(big.Rat).Abs(value), big.NewRat(1, 1)
		unit = "s"
		for _, u := range syntax.Units {
			if u.Time == 1 && u.Name != "mo" && u.Name != "w" && u.Worth().Cmp(size) <= 0 {
				unit, worth = u.Name, u.Worth()
			}
		}
		value = new(big.Rat).Quo(value, worth)
	case q.dim == rate:
		value, unit = new(big.Rat).Mul(value, big.NewRat(int64(model.Year), 1)), "/y"
	case q.dim == requestRate:
		unit = " rps"
	}
	if value.IsInt() && value.Num().BitLen() < 64 {
		return value.Num().String() + unit
	}
	return strings.Replace(new(big.Float).SetPrec(64).SetRat(value).Text('g', 6), "e+", "e", 1) + unit
}

// float returns the nearest float64; ok is false if the size is beyond those that are
// worked with.
func (q quantity) float() (f float64, ok bool) {
	f, _ = q.value.Float64()
	size := math.Abs(f)
	return f, q.value.Sign() == 0 || 1e-300 <= size && size <= 1e300
}

// over is q / r, where r is not 0.
func (q quantity) over(r quantity) quantity {
	dim := dimension{q.dim.time - r.dim.time, q.dim.requests - r.dim.requests}
	return quantity{new(big.Rat).Quo(q.value, r.value), dim, false}
}

// probability pairs q with its complement, each rounded once.
func (q quantity) probability() (model.Prob, error) {
	one := big.NewRat(1, 1)
	if q.value.Sign() < 0 || q.value.Cmp(one) > 0 {
		return model.Prob{}, errors.New("expected a probability from 0% to 100%, got " + q.String())
	}
	p, _ := q.value.Float64()
	complement, _ := one.Sub(one, q.value).Float64()
	return model.Prob{P: p, Q: complement}, nil
}

// units maps each unit to its value in base units.
var units = func() map[string]quantity {
	worth := map[string]quantity{}
	for _, u := range syntax.Units {
		worth[u.Name] = quantity{u.Worth(), dimension{u.Time, u.Requests}, u.Name == "%"}
	}
	return worth
}()

// maxDigits bounds the text of a number.
const maxDigits = 400

// literalError is a mistake within one number.
type literalError struct{ message, help string }

func (e *literalError) Error() string { return e.message }

// literal reads the terms of a number, exactly: one term, or durations to be
// added.
func literal(terms []syntax.Term) (quantity, error) {
	fail := func(help, format string, args ...any) (quantity, error) {
		return quantity{}, &literalError{fmt.Sprintf(format, args...), help}
	}
	var total quantity
	for i, t := range terms {
		mantissa, exponent, _ := strings.Cut(strings.ToLower(t.Digits), "e")
		if len(mantissa) > maxDigits {
			return fail("Round it to fewer digits.", "it has %d digits, and the limit is %d", len(mantissa), maxDigits)
		}
		if exponent != "" {
			if e, err := strconv.Atoi(exponent); err != nil || e > syntax.MaxExponent || e < -syntax.MaxExponent {
				return fail("Use a less extreme value.",
					"the exponent %s is not between -%d and %[2]d", exponent, syntax.MaxExponent)
			}
		}
		value, ok := new(big.Rat).SetString(t.Digits)
		if !ok {
			return fail("Write a number such as `4`, `0.5` or `1e-6`.", "`%s` is not a number", t.Digits)
		}
		q := quantity{value: value}
		switch unit, known := units[t.Unit]; {
		case known:
			q = quantity{value.Mul(value, unit.value), unit.dim, unit.share}
		case t.Unit == "nines" && value.Cmp(big.NewRat(syntax.MaxExponent, 1)) > 0:
			return fail("Use fewer nines.", "the limit is %d nines", syntax.MaxExponent)
		case t.Unit == "nines":
			one := big.NewRat(1, 1)
			q = quantity{one.Sub(one, powerOfTen(value)), number, true}
		case t.Unit != "":
			return quantity{}, unknownUnit(t.Unit)
		}
		switch {
		case i == 0:
			total = q
		case q.dim != duration || total.dim != duration:
			return fail("Write one number with one unit, or a duration such as `1h30m`.",
				"only durations can have several units")
		default:
			total.value.Add(total.value, q.value)
		}
	}
	return total, nil
}

func unknownUnit(name string) *literalError {
	names := []string{"nines"}
	for _, u := range syntax.Units {
		names = append(names, u.Name)
	}
	help := "For a duration, use `ms`, `s`, `m`, `h`, `d`, `w`, `mo` or `y`."
	if near := cmp.Or(syntax.Abbreviate(name), model.Nearest(name, names)); near != "" {
		help = fmt.Sprintf("Did you mean `%s`?", near)
	}
	return &literalError{fmt.Sprintf("unknown unit `%s`", name), help}
}

// ln10 to 100 digits.
const ln10 = "2.302585092994045684017991454684364207601101488628772976033327900967572609677352480235997205089598298341"

// powerOfTen is 10^-x for x >= 0, exact for whole x and to 300 bits otherwise:
// there 10^y for the fraction y of x is e^(y ln 10) by its series, all terms
// positive.
func powerOfTen(x *big.Rat) *big.Rat {
	whole := new(big.Int).Div(x.Num(), x.Denom())
	power := new(big.Rat).SetFrac(big.NewInt(1), new(big.Int).Exp(big.NewInt(10), whole, nil))
	fraction := new(big.Rat).Sub(x, new(big.Rat).SetInt(whole))
	if fraction.Sign() == 0 {
		return power
	}
	const precision = 320
	real := func() *big.Float { return new(big.Float).SetPrec(precision) }
	y, _ := real().SetString(ln10)
	y.Mul(y, real().SetRat(fraction))
	sum, term := real().SetInt64(1), real().SetInt64(1)
	for i := int64(1); term.MantExp(nil) > -precision; i++ {
		term.Mul(term, y)
		term.Quo(term, real().SetInt64(i))
		sum.Add(sum, term)
	}
	root, _ := sum.Rat(nil)
	return power.Quo(power, root)
}

// Duration reads a duration that is not negative, "1h30m", in seconds.
func Duration(text string) (float64, error) {
	q, err := parseNumber(text)
	if err != nil {
		return 0, err
	}
	if q.dim != duration {
		return 0, fmt.Errorf("expected a duration such as 30m or 1h30m, got %s", q.kind())
	}
	s, ok := q.float()
	if !ok {
		return 0, errors.New("the duration is not between 1e-300 s and 1e300 s")
	}
	return s, nil
}

// Probability reads a probability, "99.95%", "0.9995" or "3.5 nines".
func Probability(text string) (model.Prob, error) {
	q, err := parseNumber(text)
	if err != nil {
		return model.Prob{}, err
	}
	if q.dim != number {
		return model.Prob{}, fmt.Errorf("expected a probability such as 99.95%% or 0.9995, got %s", q.kind())
	}
	return q.probability()
}

// parseNumber reads a number with or without units.
func parseNumber(text string) (quantity, error) {
	terms := (&syntax.Number{Text: strings.TrimSpace(text)}).Terms()
	if len(terms) == 0 || terms[0].Digits == "" {
		return quantity{}, fmt.Errorf("expected a number, got %q", text)
	}
	q, err := literal(terms)
	if mistake, is := errors.AsType[*literalError](err); is && mistake.help != "" {
		// The help is a sentence, but an error is lower case and has no period.
		hint := strings.ToLower(mistake.help[:1]) + strings.TrimSuffix(mistake.help[1:], ".")
		err = fmt.Errorf("%w (%s)", err, hint)
	}
	return q, err
}
