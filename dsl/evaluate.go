package dsl

import (
	"cmp"

	"errors"
	"math/big"
	"slices"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// evaluator evaluates quantities.
type evaluator struct {
	*scope
	pending  []*symbol // params that are being evaluated, each needed by the one before
	openFile func(from, name string) (File, error)
	samples  map[[2]string]dist.Law // of files of durations, by the file that names them and their name

	quantiles map[string]float64       // see Options
	guessed   map[*syntax.Guess]string // names of the params that stand for guesses
	ranged    int                      // how often a value was needed that follows from a range
}

// maxBits bounds the numerator and the denominator of exact values; a file has
// no use for numbers of two thousand digits.
const maxBits = 8192

// eval evaluates a quantity of any dimension.
func (v *evaluator) eval(q syntax.Quantity) quantity {
	var result quantity
	switch q := q.(type) {
	case *syntax.Number:
		n, err := literal(q.Terms())
		if err != nil {
			v.reportLiteral(q.Span, err)
		}
		return n
	case *syntax.Name:
		if unit, rate := syntax.Period(q.Text); unit != "" && v.here.lookup(q.Text) == nil && !v.broken[q.Text] { // every month, monthly
			one, _ := parseNumber("1" + unit)
			if rate {
				return quantity{value: big.NewRat(1, 1)}.over(one)
			}
			return one
		}
		sym := v.find(q.Text, q.Span, paramKind)
		if sym == nil {
			return quantity{}
		}
		if sym.kind != paramKind {
			v.report("E022", q.Span, "`%s` is a %s, but a value is needed here.", q.Text, sym.kind).
				related(v.declared(sym)).
				help("Write a value, such as `4` or `30m`, or the name of a param.")
			return quantity{}
		}
		return v.param(sym)
	case *syntax.ParenQuantity:
		return v.eval(q.X)
	case *syntax.Call:
		args, name := make([]quantity, len(q.Args)), q.Func.Text
		for i, arg := range q.Args {
			if args[i] = v.eval(arg); args[i].value == nil {
				return quantity{}
			}
		}
		result = args[0]
		if name == middle {
			low, high, one := args[0], args[1], big.NewRat(1, 1)
			if low.dim != high.dim || low.value.Sign() <= 0 || low.value.Cmp(high.value) >= 0 || low.share && high.value.Cmp(one) >= 0 {
				return low // the range says what is wrong with it
			}
			return quantity{quantile(low.value, high.value, 0.5, low.dim == number && high.value.Cmp(one) < 0), low.dim, low.share}
		}
		if name == "min" || name == "max" {
			for _, arg := range args[1:] {
				if arg.dim != result.dim {
					v.report("E032", q.Span, "`%s` cannot compare %s with %s.", name, result.kind(), arg.kind()).
						help("Use values of the same kind, such as `%s(30m, 1h)`.", name)
					return quantity{}
				}
				if (arg.value.Cmp(result.value) < 0) == (name == "min") {
					result = arg
				}
			}
			return result
		}
		if len(args) != 1 || result.dim != number {
			got := "several values"
			if len(args) == 1 {
				got = result.kind()
			}
			v.report("E032", q.Span, "`%s` takes one plain number, not %s.", name, got).
				help("Pass one number without a unit, such as `%s(90m / 1h)`.", name)
			return quantity{}
		}
		// Div rounds to minus infinity for the positive denominators of Rat.
		whole := new(big.Int).Div(result.value.Num(), result.value.Denom())
		if name == "ceil" && !result.value.IsInt() {
			whole.Add(whole, big.NewInt(1))
		}
		return quantity{value: new(big.Rat).SetInt(whole)}
	case *syntax.Negative:
		x := v.eval(q.X)
		if x.value == nil {
			return quantity{}
		}
		return quantity{new(big.Rat).Neg(x.value), x.dim, x.share}
	case *syntax.Guess:
		return v.guess(q)
	case *syntax.Per:
		if q.Word != nil && v.here.lookup(q.Word.Text) != nil { // a param, and no unit
			return v.eval(&syntax.Binary{Span: q.Span, Op: "/", X: q.X, Y: q.Word})
		}
		x := v.eval(q.X)
		if x.value == nil {
			return quantity{}
		}
		if _, known := units[q.Unit.Text]; !known {
			v.reportLiteral(q.Unit.Span, unknownUnit(q.Unit.Text))
			return quantity{}
		}
		period, err := parseNumber(cmp.Or(q.Count, "1") + q.Unit.Text)
		if err != nil || period.value.Sign() == 0 {
			v.report("E034", q.Unit.Span, "The period of a rate must be longer than zero.").
				help("Write a rate such as `3/y` or `1/30d`.")
			return quantity{}
		}
		result = x.over(period)
	case *syntax.Binary:
		x, y := v.eval(q.X), v.eval(q.Y)
		if x.value == nil || y.value == nil {
			return quantity{}
		}
		result = quantity{new(big.Rat), x.dim, x.share || y.share}
		switch {
		case q.Op == "*":
			result.value.Mul(x.value, y.value)
			result.dim = dimension{x.dim.time + y.dim.time, x.dim.requests + y.dim.requests}
			result.share = x.share && y.share
		case q.Op == "/" && y.value.Sign() == 0:
			v.report("E036", q.Y.Extent(), "Division by zero: `%s` is 0.", syntax.Written(q.Y)).
				help("Divide by a value other than zero.")
			return quantity{}
		case q.Op == "/":
			result = x.over(y)
		case x.dim != y.dim:
			words := map[string]string{"+": "Cannot add %s to %s.", "-": "Cannot subtract %s from %s."}
			v.report("E032", q.Span, words[q.Op], y.kind(), x.kind()).
				help("Use the same kind of value on both sides of `%s`, such as `2h %[1]s 30m`.", q.Op)
			return quantity{}
		case q.Op == "+":
			result.value.Add(x.value, y.value)
		default:
			result.value.Sub(x.value, y.value)
		}
	case *syntax.Law:
		v.report("E031", q.Span, "`%s` is a probability distribution, but a single value is needed here.", q.Name.Text).
			help("Write the distribution directly where a time is expected, such as `repair %s(...)`.", q.Name.Text)
		return quantity{}
	}
	if result.value.Num().BitLen() > maxBits || result.value.Denom().BitLen() > maxBits {
		v.report("E036", q.Extent(),
			"This calculation is too large: its exact result has more than %d digits.", maxBits*3/10).
			help("Replace it with a rounded value.")
		return quantity{}
	}
	return result
}

// want evaluates q and checks its dimension; what names the place it stands in.
func (v *evaluator) want(q syntax.Quantity, what string, dim dimension) quantity {
	got := v.eval(q)
	if got.value != nil && got.dim != dim {
		v.report("E031", q.Extent(),
			"%s must be %s, but `%s` is %s.", v.asTyped(what, q), dim, syntax.Written(q), got.kind()).
			help("%s", dimensions[dim].hint)
		return quantity{}
	}
	return got
}

// real returns the float64 of q.
func (v *evaluator) real(q quantity, at syntax.Quantity) float64 {
	f, ok := q.float()
	if !ok {
		v.report("E036", at.Extent(), "This value is too large or too small to calculate with.").
			help("Use a value between 1e-300 and 1e300 (in seconds, for a duration).")
		return 0
	}
	return f
}

// positive evaluates a quantity of a dimension that must be above 0.
func (v *evaluator) positive(q syntax.Quantity, what string, dim dimension) float64 {
	got := v.want(q, what, dim)
	switch {
	case got.value == nil:
		return 0
	case got.value.Sign() <= 0:
		v.report("E034", q.Extent(), "%s must be greater than zero, but it is %s.", v.asTyped(what, q), got).
			help("%s", dimensions[dim].hint)
		return 0
	}
	return v.real(got, q)
}

// probability evaluates a share and its complement, each rounded once.
func (v *evaluator) probability(q syntax.Quantity, what string) model.Prob {
	got := v.want(q, what, number)
	if got.value == nil {
		return model.Prob{}
	}
	p, err := got.probability()
	if err != nil {
		v.reportNoProbability(q, what, got)
	}
	return p
}

// reportNoProbability reports a value that is not between 0 and 100 %.
func (v *evaluator) reportNoProbability(q syntax.Quantity, what string, got quantity) {
	d := v.report("E033", q.Extent(), "%s must be between 0%% and 100%%, but it is %s.", v.asTyped(what, q), got)
	if got.share || got.value.Sign() < 0 || got.value.Cmp(big.NewRat(100, 1)) > 0 {
		d.help("Write a percentage, such as `5%%` or `99.9%%`.")
		return
	}
	// A small number may be a count of nines. Reading it as a percentage could empty an SLO.
	const mostNines = 20
	if got.value.Cmp(big.NewRat(mostNines, 1)) <= 0 && (v.inRequirement || what == "`availability`") {
		d.help("Add a unit: `%s nines` or `%[1]s%%`, whichever you mean.", got)
		return
	}
	d.help("Did you mean `%s%%`?", got)
	// In a requirement, only a value that is plausible as an SLO is changed automatically.
	plausible := !v.inRequirement || got.value.Cmp(big.NewRat(50, 1)) >= 0
	if number, literal := q.(*syntax.Number); literal && plausible {
		d.edit(d.Pos, number.Text+"%")
	}
}

// reportLiteral reports a number that cannot be read.
func (v *evaluator) reportLiteral(at syntax.Span, err error) {
	d := v.report("E030", at, "Cannot read this number: %s.", err)
	if mistake, is := errors.AsType[*literalError](err); is {
		d.help("%s", mistake.help)
	}
}

// numerals maps number words to their values.
var numerals = []string{"one", "two", "three", "four", "five"}

// whole evaluates a number of things, from least to most.
func (v *evaluator) whole(q syntax.Count, what string, least, most int64) int {
	ranged := v.ranged
	if name, ok := q.(*syntax.Name); ok && v.here.lookup(name.Text) == nil {
		if n := 1 + slices.Index(numerals, name.Text); n > 0 && !v.broken[name.Text] {
			return n
		}
	}
	got := v.want(q, what, number)
	switch {
	case got.value == nil:
	case v.ranged > ranged:
		v.report("E092", q.Extent(),
			"%s must be an exact number, but it depends on a param with an uncertainty range.", what).
			help("Remove the range from the param. To compare several values, use `nines sweep`.")
	case !got.value.IsInt() || got.share:
		v.report("E035", q.Extent(), "%s must be a whole number, but it is %s.", what, got).
			help("Write a whole number, or round a calculation with `ceil(...)` or `floor(...)`.")
	case got.value.Cmp(big.NewRat(least, 1)) < 0:
		v.report("E035", q.Extent(), "%s must be at least %d, but it is %s.", what, least, got).
			help("Use %d or more.", least)
	case got.value.Cmp(big.NewRat(most, 1)) > 0:
		v.report("E048", q.Extent(), "%s can be at most %d, but it is %s.", what, most, got).
			help("Use a smaller number.")
	default:
		return int(got.value.Num().Int64())
	}
	return 0
}
