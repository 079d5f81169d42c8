package units

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
)

// A Quantity is an exact value in the base units, seconds and requests. Exact arithmetic makes 1 - 99.95% exactly
// 5e-4, and ceil(0.07 * 100) exactly 7.
type Quantity struct {
	Value          *big.Rat // nil after an error
	Dim            Dimension
	WrittenAsShare bool // it was written with % or nines, so it is a probability and not a count

	Hours *syntax.Hours // set if dim is hoursDim; value is then their length in one week
}

// Valid reports whether q has a value.
func (q Quantity) Valid() bool { return q.Value != nil }

// Invalid reports whether q is the result of an error, and so has no value.
func (q Quantity) Invalid() bool { return q.Value == nil }

// A Dimension holds the exponents of the base units. A rate has time -1.
type Dimension struct {
	Time, Requests int
	isHours        bool // see hoursDim
}

var (
	NumberDim      = Dimension{}
	DurationDim    = Dimension{Time: 1}
	RateDim        = Dimension{Time: -1}
	RequestRateDim = Dimension{Time: -1, Requests: 1}
)

// DimensionTexts gives each dimension a name for messages and, for some, a hint on how to write it.
var DimensionTexts = map[Dimension]struct{ name, Hint string }{
	NumberDim:      {"a number", "Write a number without a unit of time, such as `4` or `99.95%`."},
	DurationDim:    {"a duration", "Write a duration, such as `30m`, `1h30m` or `20d`."},
	RateDim:        {"a rate", "Write a rate, such as `3/y` or `5/w`."},
	RequestRateDim: {"a request rate", "Write a request rate, such as `200 rps`."},
	HoursDim:       {"hours of the week", "Write days and times, such as `mon-fri 08:00-18:00`, or `24/7`."},
	{Requests: 1}:  {"a number of requests", ""},
}

// String describes the dimension for a message, such as "a duration".
func (d Dimension) String() string {
	if known, ok := DimensionTexts[d]; ok {
		return known.name
	}
	return fmt.Sprintf("a value with the unit s^%d requests^%d", d.Time, d.Requests)
}

// Describe describes q for a message, such as "a duration", or "a probability" if it was written as one.
func (q Quantity) Describe() string {
	if q.Dim == NumberDim && q.WrittenAsShare {
		return "a probability"
	}
	return q.Dim.String()
}

// String formats q in a unit that suits its size, with six significant digits unless it is a whole number.
func (q Quantity) String() string {
	value := q.Value
	unit := ""
	switch {
	case q.Hours != nil:
		return q.Hours.Text
	case q.Dim == NumberDim && q.WrittenAsShare:
		value = new(big.Rat).Mul(value, big.NewRat(100, 1))
		unit = "%"
	case q.Dim == DurationDim:
		return diag.DurationText(value)
	case q.Dim == RateDim:
		value = new(big.Rat).Mul(value, big.NewRat(int64(model.Year), 1))
		unit = "/y"
	case q.Dim == RequestRateDim:
		unit = " rps"
	}
	return diag.NumberText(value) + unit
}

// Float returns the float64 nearest to q. The result ok is false if q is not zero and its magnitude is outside the
// range from 1e-300 to 1e300.
func (q Quantity) Float() (f float64, ok bool) {
	f, _ = q.Value.Float64()
	size := math.Abs(f)
	return f, q.Value.Sign() == 0 || (1e-300 <= size && size <= 1e300)
}

// DividedBy returns q / r with the resulting dimension. The divisor must not be zero.
func (q Quantity) DividedBy(r Quantity) Quantity {
	dim := Dimension{Time: q.Dim.Time - r.Dim.Time, Requests: q.Dim.Requests - r.Dim.Requests}
	return Quantity{Value: new(big.Rat).Quo(q.Value, r.Value), Dim: dim, WrittenAsShare: false}
}

// Reciprocal returns 1 / q, such as the mean time for a rate. q must not be zero.
func (q Quantity) Reciprocal() Quantity { return Quantity{Value: big.NewRat(1, 1)}.DividedBy(q) }

// Probability returns q and 1-q, each rounded once from the exact value. It returns an error unless 0 <= q <= 1.
func (q Quantity) Probability() (model.Prob, error) {
	one := big.NewRat(1, 1)
	if q.Value.Sign() < 0 || q.Value.Cmp(one) > 0 {
		return model.Prob{}, errors.New("expected a probability from 0% to 100%, got " + q.String())
	}
	p, _ := q.Value.Float64()
	complement, _ := one.Sub(one, q.Value).Float64()
	return model.Prob{P: p, Q: complement}, nil
}

// Units maps each unit to its value in base units.
var Units = func() map[string]Quantity {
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
// are added up, such as `1h30m`. Any error is a *literalError.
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

// parseTerm returns the exact value of one term, which is digits with an optional unit. Any error is a *literalError.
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
	if unit, known := Units[t.Unit]; known {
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
		return Quantity{Value: one.Sub(one, TenToMinus(value)), Dim: NumberDim, WrittenAsShare: true}, nil
	}
	return Quantity{}, UnknownUnit(t.Unit)
}

// invalidLiteral returns no value and a *literalError with the given hint and formatted message.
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

// ln10 is the natural logarithm of 10, to 100 digits.
const ln10 = "2.302585092994045684017991454684364207601101488628772976033327900967572609677352480235997205089598298341"

// TenToMinus returns 10^-x for x >= 0. The result is exact for whole x, and accurate to 300 bits otherwise.
func TenToMinus(x *big.Rat) *big.Rat {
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

// HoursDim is the dimension of a quantity that holds hours of the week. It takes part in no arithmetic.
var HoursDim = Dimension{isHours: true}

// AllWeek is the one way to write hours that is also a calculation.
const AllWeek = "24/7"

// AsNumber returns q with `24/7` read as a division. It returns any other quantity unchanged.
func (q Quantity) AsNumber() Quantity {
	if q.Hours != nil && q.Hours.Text == AllWeek {
		return Quantity{Value: big.NewRat(24, 7)}
	}
	return q
}
