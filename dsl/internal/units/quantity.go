// Package units parses numbers with units, such as `1h30m` or `99.95%`, and represents them exactly. Package eval
// combines them in expressions.
package units

import (
	"errors"
	"fmt"
	"math"
	"math/big"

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

	Hours *syntax.Hours // set if Dim is HoursDim; Value is then their length in one week
}

// Valid reports whether q has a value.
func (q Quantity) Valid() bool { return q.Value != nil }

// Invalid reports whether q is the result of an error, and so has no value.
func (q Quantity) Invalid() bool { return q.Value == nil }

// A Dimension holds the exponents of the base units. A rate has Time -1.
type Dimension struct {
	Time, Requests int
	isHours        bool // see HoursDim
}

var (
	NumberDim      = Dimension{}
	DurationDim    = Dimension{Time: 1}
	RateDim        = Dimension{Time: -1}
	RequestRateDim = Dimension{Time: -1, Requests: 1}
)

// HoursDim is the dimension of a quantity that holds hours of the week. It takes part in no arithmetic.
var HoursDim = Dimension{isHours: true}

// dimensionTexts gives each dimension a name for messages and, for some, a hint on how to write it.
var dimensionTexts = map[Dimension]struct{ name, hint string }{
	NumberDim:      {"a number", "Write a number without a unit of time, such as `4` or `99.95%`."},
	DurationDim:    {"a duration", "Write a duration, such as `30m`, `1h30m` or `20d`."},
	RateDim:        {"a rate", "Write a rate, such as `3/y` or `5/w`."},
	RequestRateDim: {"a request rate", "Write a request rate, such as `200 rps`."},
	HoursDim:       {"hours of the week", "Write days and times, such as `mon-fri 08:00-18:00`, or `24/7`."},
	{Requests: 1}:  {"a number of requests", ""},
}

// String describes the dimension for a message, such as "a duration".
func (d Dimension) String() string {
	if known, ok := dimensionTexts[d]; ok {
		return known.name
	}
	return fmt.Sprintf("a value with the unit s^%d requests^%d", d.Time, d.Requests)
}

// Hint returns a sentence on how to write a value of this dimension, or "" if there is none.
func (d Dimension) Hint() string { return dimensionTexts[d].hint }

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

// AllWeek is the one way to write hours that is also a calculation.
const AllWeek = "24/7"

// AsNumber returns q with `24/7` read as a division. It returns any other quantity unchanged.
func (q Quantity) AsNumber() Quantity {
	if q.Hours != nil && q.Hours.Text == AllWeek {
		return Quantity{Value: big.NewRat(24, 7)}
	}
	return q
}
