// Package eval evaluates the quantities, params and probability distributions of a model, and checks their units and
// ranges. A param is evaluated when it is first used, so the order of declarations does not matter.
package eval

import (
	"cmp"
	"errors"
	"math/big"
	"slices"
	"strings"

	"nines/dsl/internal/forms"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// An Evaluator evaluates the quantities and distributions in a model. Its methods report errors themselves, and return
// a zero value after one. Many take an argument named what, which is the subject of their error messages, such as
// "`repair`" or "The array size".
type Evaluator struct {
	*symbols.Scope // looks up names in the namespace Here, and reports diagnostics

	OpenFile  symbols.Opener     // dsl.Options.Open
	fix       Fixer              // dsl.Options.Fix
	quantiles map[string]float64 // dsl.Options.Quantiles: the quantile at which to evaluate each uncertain param

	// Earlier evaluates the quantities of requirements that come from an earlier version. Otherwise it is nil.
	Earlier func(q syntax.Quantity, in *symbols.Namespace) units.Quantity

	Timing Timing

	InlineRangeNames map[*syntax.Guess]string // the names of the params generated for inline ranges
	paramStack       []*symbols.Symbol        // the stack of params that are being evaluated
	uncertainReads   int                      // counts reads of uncertain params, so that callers can detect them

	literals map[string]units.Quantity // the values of the valid numbers so far, by their text
	samples  map[samplesKey]dist.Law   // the empirical distributions read so far; nil for an invalid file
}

// New returns an Evaluator for the names in scope. The other arguments come from dsl.Options, and may be nil.
func New(scope *symbols.Scope, open symbols.Opener, fix Fixer, quantiles map[string]float64) *Evaluator {
	return &Evaluator{
		Scope:     scope,
		OpenFile:  open,
		fix:       fix,
		quantiles: quantiles,
		literals:  map[string]units.Quantity{},
		samples:   map[samplesKey]dist.Law{},
	}
}

// maxBits limits the numerator and denominator of an exact value, to about 2,400 digits.
const maxBits = 8192

// evalNumber returns the exact value of a literal, or reports why it is invalid. A large model repeats the same few
// literals many times, so equal literals share one value. The caller must not modify it.
func (v *Evaluator) evalNumber(n *syntax.Number) units.Quantity {
	if value, known := v.literals[n.Text]; known {
		return value
	}
	value, err := units.ParseTerms(n.Terms())
	if err != nil {
		v.reportLiteral(n.Span, err)
		return value
	}
	v.literals[n.Text] = value
	return value
}

// Eval returns the exact value of an expression of any dimension. After an error, the result is invalid.
func (v *Evaluator) Eval(q syntax.Quantity) units.Quantity {
	if v.InRequirement && v.Earlier != nil {
		return v.Earlier(q, v.Here)
	}
	if len(v.paramStack) == 0 { // an inline range is evaluated as a param even if nothing reads it
		v.MarkUsed(q)
	}
	var result units.Quantity
	switch q := q.(type) {
	case *syntax.Number:
		return v.evalNumber(q)
	case *syntax.Name:
		return v.evalName(q)
	case *syntax.ParenQuantity:
		return v.Eval(q.X)
	case *syntax.Call:
		return v.evalCall(q)
	case *syntax.Negative:
		x := v.Eval(q.X)
		if x.Invalid() {
			return units.Quantity{}
		}
		return units.Quantity{Value: new(big.Rat).Neg(x.Value), Dim: x.Dim, WrittenAsShare: x.WrittenAsShare}
	case *syntax.Guess: // an uncertainty range that is written inline
		return v.evalInlineRange(q)
	case *syntax.Per:
		result = v.evalPer(q)
	case *syntax.Binary:
		result = v.evalBinary(q)
	case *syntax.Law:
		v.Report("E031", q.Span, "`%s` is a probability distribution, but a single value is needed here.", q.Name.Text).
			Help("Write the distribution directly where a time is expected, such as `repair %s(...)`.", q.Name.Text)
	}
	if result.Invalid() {
		return units.Quantity{}
	}
	if result.Value.Num().BitLen() > maxBits || result.Value.Denom().BitLen() > maxBits {
		// A bit is about 3/10 of a decimal digit.
		v.Report("E036", q.Extent(),
			"This calculation is too large: its exact result has more than %d digits.", maxBits*3/10).
			Help("Replace it with a rounded value.")
		return units.Quantity{}
	}
	return result
}

// evalName returns the value of a param. If the name is not declared, it may be a period, such as `month` (a duration)
// or `monthly` (a rate). It reports any other name.
func (v *Evaluator) evalName(q *syntax.Name) units.Quantity {
	length, isRate := syntax.Period(q.Text) // a bare unit such as "y", or a whole duration such as "3mo"
	if length != "" && v.IsUndeclared(q.Text) {
		if _, isBareUnit := units.ByName[length]; isBareUnit {
			length = "1" + length
		}
		period, _ := units.ParseNumber(length)
		if isRate {
			return period.Reciprocal()
		}
		return period
	}
	if syntax.Weekday(q.Text) >= 0 && v.IsUndeclared(q.Text) {
		v.Report("E021", q.Span, "`%s` is a weekday, but a value is needed here.", q.Text).
			Help("Write a duration, such as `1w`. Weekdays belong in a calendar, as in `maintenance sun 02:00 for 1h`.")
		return units.Quantity{}
	}
	sym := v.Find(q.Text, q.Span, symbols.ParamKind)
	if sym == nil {
		return units.Quantity{}
	}
	if sym.Kind != symbols.ParamKind {
		v.Report("E022", q.Span, "`%s` is a %s, but a value is needed here.", q.Text, sym.Kind).
			Related(v.DeclaredAt(sym)).
			Help("Write a value, such as `4` or `30m`, or the name of a param.")
		return units.Quantity{}
	}
	value := v.EvalParam(sym).AsNumber()
	if value.Hours != nil {
		v.Report("E031", q.Span, "`%s` holds hours of the week, but a value is needed here.", q.Text).
			Related(v.DeclaredAt(sym)).
			Help("Use it after `oncall`, `during` or `hours`, as in `repair 1h oncall %s`.", q.Text)
		return units.Quantity{}
	}
	return value
}

// evalCall evaluates a call of min, max, floor, ceil or the internal function MedianFunc, which gives the median of an
// uncertainty range. It reports arguments of the wrong dimension or number.
func (v *Evaluator) evalCall(q *syntax.Call) units.Quantity {
	args := make([]units.Quantity, len(q.Args))
	for i, arg := range q.Args {
		args[i] = v.Eval(arg)
		if args[i].Invalid() {
			return units.Quantity{}
		}
	}
	switch q.Func.Text {
	case MedianFunc:
		return rangeMedian(v.paramStack[len(v.paramStack)-1].Param, args[0], args[1])
	case "min", "max":
		return v.evalMinMax(q, args)
	}
	return v.evalRounding(q, args)
}

// evalMinMax evaluates the call q of min or max, whose arguments have the values args. It reports arguments of
// different dimensions.
func (v *Evaluator) evalMinMax(q *syntax.Call, args []units.Quantity) units.Quantity {
	name := q.Func.Text
	result := args[0]
	for _, arg := range args[1:] {
		if arg.Dim != result.Dim {
			v.Report("E032", q.Span, "`%s` cannot compare %s with %s.", name, result.Describe(), arg.Describe()).
				Help("Use values of the same kind, such as `%s(30m, 1h)`.", name)
			return units.Quantity{}
		}
		smaller := arg.Value.Cmp(result.Value) < 0
		if (name == "min" && smaller) || (name == "max" && !smaller) {
			result = arg
		}
	}
	return result
}

// evalRounding evaluates the call q of floor or ceil, whose arguments have the values args. It reports an error unless
// there is one argument without a unit.
func (v *Evaluator) evalRounding(q *syntax.Call, args []units.Quantity) units.Quantity {
	name := q.Func.Text
	x := args[0]
	if len(args) != 1 || x.Dim != units.NumberDim {
		got := "several values"
		if len(args) == 1 {
			got = x.Describe()
		}
		v.Report("E032", q.Span, "`%s` takes one plain number, not %s.", name, got).
			Help("Pass one number without a unit, such as `%s(90m / 1h)`.", name)
		return units.Quantity{}
	}
	// Div rounds toward minus infinity, because the denominator of a Rat is positive.
	whole := new(big.Int).Div(x.Value.Num(), x.Value.Denom())
	if name == "ceil" && !x.Value.IsInt() {
		whole.Add(whole, big.NewInt(1))
	}
	return units.Quantity{Value: new(big.Rat).SetInt(whole)}
}

// evalPer evaluates an amount per period, such as `3/y` or `1/30d`. If the word after the slash is a declared name, it
// divides by that param instead. It reports an unknown unit and a period of zero.
func (v *Evaluator) evalPer(q *syntax.Per) units.Quantity {
	if q.Word != nil && v.Here.Lookup(q.Word.Text) != nil {
		return v.evalBinary(&syntax.Binary{Span: q.Span, Op: "/", X: q.X, Y: q.Word})
	}
	x := v.Eval(q.X)
	if x.Invalid() {
		return units.Quantity{}
	}
	if _, known := units.ByName[q.Unit.Text]; !known {
		v.reportLiteral(q.Unit.Span, units.UnknownUnit(q.Unit.Text))
		return units.Quantity{}
	}
	period, err := units.ParseNumber(cmp.Or(q.Count, "1") + q.Unit.Text) // Count is the 30 of `1/30d`, and "" in `3/y`
	if err != nil || period.Value.Sign() == 0 {
		v.Report("E034", q.Unit.Span, "The period of a rate must be longer than zero.").
			Help("Write a rate such as `3/y` or `1/30d`.")
		return units.Quantity{}
	}
	return x.DividedBy(period)
}

// evalBinary evaluates a sum, difference, product, quotient or power. It reports division by zero, and sums and
// differences of different dimensions.
func (v *Evaluator) evalBinary(q *syntax.Binary) units.Quantity {
	x, y := v.Eval(q.X), v.Eval(q.Y)
	if x.Invalid() || y.Invalid() {
		return units.Quantity{}
	}
	result := units.Quantity{Value: new(big.Rat), Dim: x.Dim, WrittenAsShare: x.WrittenAsShare || y.WrittenAsShare}
	switch {
	case q.Op == "^":
		return v.evalPower(q, x, y)
	case q.Op == "*":
		result.Value.Mul(x.Value, y.Value)
		// A dimension holds the exponents of time and of requests, which add up in a product.
		result.Dim = units.Dimension{Time: x.Dim.Time + y.Dim.Time, Requests: x.Dim.Requests + y.Dim.Requests}
		result.WrittenAsShare = x.WrittenAsShare && y.WrittenAsShare
	case q.Op == "/" && y.Value.Sign() == 0:
		v.Report("E036", q.Y.Extent(), "Division by zero: `%s` is 0.", syntax.Written(q.Y)).
			Help("Divide by a value other than zero.")
		return units.Quantity{}
	case q.Op == "/":
		result = x.DividedBy(y)
	case x.Dim != y.Dim:
		formats := map[string]string{"+": "Cannot add %s to %s.", "-": "Cannot subtract %s from %s."}
		v.Report("E032", q.Span, formats[q.Op], y.Describe(), x.Describe()).
			Help("Use the same kind of value on both sides of `%s`, such as `2h %[1]s 30m`.", q.Op)
		return units.Quantity{}
	case q.Op == "+":
		result.Value.Add(x.Value, y.Value)
	default:
		result.Value.Sub(x.Value, y.Value)
	}
	return result
}

// EvalAs evaluates q and reports an error, with what as its subject, unless the result has the dimension dim.
func (v *Evaluator) EvalAs(q syntax.Quantity, what string, dim units.Dimension) units.Quantity {
	return v.checkDimension(v.Eval(q), q, what, dim)
}

// checkDimension returns got, the value of q, if it has the dimension dim or is already invalid. Otherwise it reports
// an error, with what as its subject, and returns the zero quantity.
func (v *Evaluator) checkDimension(
	got units.Quantity, q syntax.Quantity, what string, dim units.Dimension,
) units.Quantity {
	if got.Valid() && got.Dim != dim {
		// AsTyped replaces a keyword in what by the synonym that the user wrote.
		v.Report("E031", q.Extent(),
			"%s must be %s, but `%s` is %s.", v.AsTyped(what, q), dim, syntax.Written(q), got.Describe()).
			Help("%s", v.dimensionHelp(q, what, dim))
		return units.Quantity{}
	}
	return got
}

// dimensionHelp returns the help for the value q, which lacks the dimension dim. The help shows the forms of the clause
// around q, because a value of the wrong kind often belongs to another form. what names the value.
func (v *Evaluator) dimensionHelp(q syntax.Quantity, what string, dim units.Dimension) string {
	if own := forms.Of(strings.Trim(what, "`")); own != "" {
		return own
	}
	return strings.TrimSpace(dim.Hint() + " " + forms.Of(v.ClauseKeywordAt(q.Extent().Pos)))
}

// ToFloat converts q to a float64 in base units. If q is out of range, it reports an error and returns 0. The
// expression at is the source of q, and gives the error its position.
func (v *Evaluator) ToFloat(q units.Quantity, at syntax.Quantity) float64 {
	f, ok := q.Float()
	if !ok {
		v.Report("E036", at.Extent(), "This value is too large or too small to calculate with.").
			Help("Use a value between 1e-300 and 1e300 (in seconds, for a duration).")
		return 0
	}
	return f
}

// EvalPositive evaluates q in base units, such as seconds. It reports an error and returns 0 unless the result has the
// dimension dim and is greater than zero. what names the value in error messages.
func (v *Evaluator) EvalPositive(q syntax.Quantity, what string, dim units.Dimension) float64 {
	got := v.EvalAs(q, what, dim)
	switch {
	case got.Invalid():
		return 0
	case got.Value.Sign() <= 0:
		v.Report("E034", q.Extent(), "%s must be greater than zero, but it is %s.", v.AsTyped(what, q), got).
			Help("%s", dim.Hint())
		return 0
	}
	return v.ToFloat(got, q)
}

// EvalLoss evaluates a time of lost writes in seconds, such as a `lag`, which may be 0.
func (v *Evaluator) EvalLoss(x syntax.Quantity, what string) float64 {
	got := v.EvalAs(x, what, units.DurationDim)
	if got.Invalid() {
		return 0
	}
	if got.Value.Sign() < 0 {
		v.Report("E034", x.Extent(), "%s cannot be negative, but this is %s.", what, got).
			Help("Use a time of zero or more.")
		return 0
	}
	return v.ToFloat(got, x)
}

// EvalProbability evaluates q as a probability and its complement, each rounded once from the exact value. It reports
// an error and returns the zero Prob unless q is from 0 to 1. what names the value in error messages.
func (v *Evaluator) EvalProbability(q syntax.Quantity, what string) model.Prob {
	got := v.EvalAs(q, what, units.NumberDim)
	if got.Invalid() {
		return model.Prob{}
	}
	p, err := got.Probability()
	if err != nil {
		v.reportNoProbability(q, what, got)
	}
	return p
}

// reportNoProbability reports that got, the value of q, is not between 0% and 100%. Where it is safe, it suggests an
// edit that adds a percent sign. what names the value in the message.
func (v *Evaluator) reportNoProbability(q syntax.Quantity, what string, got units.Quantity) {
	d := v.Report("E033", q.Extent(), "%s must be between 0%% and 100%%, but it is %s.", v.AsTyped(what, q), got)
	// A missing percent sign is not the cause if the value already has one, or is outside 0 to 100.
	if got.WrittenAsShare || got.Value.Sign() < 0 || got.Value.Cmp(big.NewRat(100, 1)) > 0 {
		d.Help("Write a percentage, such as `5%%` or `99.9%%`.")
		return
	}
	// A small number may be a count of nines or a percentage. Suggest no edit, because reading `4` as 4% would give an
	// SLO that is almost always met.
	const mostNines = 20
	mayMeanNines := v.InRequirement || what == "`availability`"
	if mayMeanNines && got.Value.Cmp(big.NewRat(mostNines, 1)) <= 0 {
		d.Help("Add a unit: `%s nines` or `%[1]s%%`, whichever you mean.", got)
		return
	}
	d.Help("Did you mean `%s%%`?", got)
	// In a requirement, suggest the edit only for a value of at least 50, which is plausible as an SLO.
	plausible := !v.InRequirement || got.Value.Cmp(big.NewRat(50, 1)) >= 0
	if number, literal := q.(*syntax.Number); literal && plausible {
		d.Edit(d.Pos, number.Text+"%")
	}
}

// reportLiteral reports err, an error from parsing the number at the given span.
func (v *Evaluator) reportLiteral(at syntax.Span, err error) {
	d := v.Report("E030", at, "Cannot read this number: %s.", err)
	if mistake, is := errors.AsType[*units.LiteralError](err); is {
		d.Help("%s", mistake.Help)
	}
}

// EvalWholeNumber evaluates a count, which must be an integer in the range [least, most] and must not depend on an
// uncertain param. Otherwise it reports an error and returns 0. The words "one" to "five" are accepted
// without these checks, unless the model declares them as names. what names the count in error messages.
func (v *Evaluator) EvalWholeNumber(q syntax.Count, what string, least, most int64) int {
	readsBefore := v.uncertainReads
	if name, ok := q.(*syntax.Name); ok && v.IsUndeclared(name.Text) {
		if i := slices.Index(symbols.Numerals, name.Text); i >= 0 {
			v.MarkUsed(name)
			return i + 1
		}
	}
	got := v.EvalAs(q, what, units.NumberDim)
	if got.Invalid() { // the error has been reported
		return 0
	}
	switch {
	case v.uncertainReads > readsBefore:
		v.Report("E092", q.Extent(),
			"%s must be an exact number, but it depends on a param with an uncertainty range.", what).
			Help("Remove the range from the param. To compare several values, use `nines sweep`.")
	case !got.Value.IsInt() || got.WrittenAsShare:
		v.Report("E035", q.Extent(), "%s must be a whole number, but it is %s.", what, got).
			Help("Write a whole number, or round a calculation with `ceil(...)` or `floor(...)`.")
	case got.Value.Cmp(big.NewRat(least, 1)) < 0:
		v.Report("E035", q.Extent(), "%s must be at least %d, but it is %s.", what, least, got).
			Help("Use %d or more.", least)
	case got.Value.Cmp(big.NewRat(most, 1)) > 0:
		v.Report("E048", q.Extent(), "%s can be at most %d, but it is %s.", what, most, got).
			Help("Use a smaller number.")
	default:
		return int(got.Value.Num().Int64())
	}
	return 0
}
