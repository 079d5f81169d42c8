package openpsa

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/model"
)

// A number is a value together with its complement, 1 minus the value. Calculating both directly
// preserves the precision of probabilities that are close to 0 or to 1.
type number struct {
	v float64
	c float64 // 1 - v
}

// newNumber returns a number that holds both v and its complement 1 - v, which it calculates by plain subtraction.
func newNumber(v float64) number { return number{v: v, c: 1 - v} }

// fromBool returns 1 for true and 0 for false.
func fromBool(b bool) number {
	if b {
		return number{v: 1, c: 0}
	}
	return number{v: 0, c: 1}
}

// undefined returns the number NaN. It is the result of an operation outside its domain, or of an
// expression with an error that has already been reported.
func undefined() number { return newNumber(math.NaN()) }

// isUndefined reports whether x is NaN.
func (x number) isUndefined() bool { return math.IsNaN(x.v) }

// complement returns 1 - x.
func (x number) complement() number { return number{v: x.c, c: x.v} }

// exp returns e^x, with an accurate complement.
func exp(x float64) number { return number{v: math.Exp(x), c: -math.Expm1(x)} }

// times returns the product xy. It calculates the complement without cancellation, as (1-x) + x(1-y).
func (x number) times(y number) number { return number{v: x.v * y.v, c: x.c + x.v*y.c} }

// evaluate returns the value of the expression e. A random deviate evaluates to its mean, and the mission time is in
// hours. A note mentions each of these once. If e is invalid, is not supported or has no finite value, it reports an
// error and returns undefined().
func (r *decoder) evaluate(e *element) number {
	var x number
	var args []number
	op, known := operations[e.name]
	switch {
	case e.name == "float" || e.name == "int": // an xsd:double or xsd:integer
		text, _ := e.attr("value")
		v, err := strconv.ParseFloat(text, 64)
		// An overflow gives an error and an infinity. That is reported after the switch.
		malformed := err != nil && v == 0
		// ParseFloat also accepts words such as "inf".
		notDecimal := strings.Trim(text, "+-.0123456789eE") != ""
		if malformed || notDecimal {
			r.errorf("E103", e.pos, "`value` must be a number, but it is %s.", quoted(text))
			return undefined()
		}
		x = newNumber(v)
	case e.name == "bool":
		return r.boolean(e)
	case e.name == "parameter":
		if d := r.refers[e]; d != nil { // the parameter's definition, which has already been evaluated
			return d.value
		}
		return undefined()
	case e.name == "system-mission-time":
		x = newNumber(r.system.Mission / 3600) // from seconds to hours
		r.noteOnce(e, "N251", fmt.Sprintf("<system-mission-time> is evaluated as %v h.", x.v))
		r.checkUnit(e)
	case e.name == "ite" || e.name == "switch":
		return r.evaluateSwitch(e)
	case e.name == "histogram":
		x = r.histogram(e)
		if x.isUndefined() && r.failed { // an error has already been reported
			return x
		}
	case e.name == "periodic-test" && len(e.children) == 11:
		r.errorf("E111", e.pos,
			"<periodic-test> with 11 arguments is not supported, because its definition in the standard is tentative.").
			Help = "Use the form with 4 or 5 arguments."
		return undefined()
	case e.name == "extern-function" || strings.HasPrefix(e.name, "test-"):
		r.errorf("E111", e.pos, "<%s> is not supported, because its value comes from outside the fault tree.", e.name).
			Help = "Replace it with a constant."
		return undefined()
	case !known:
		others := []string{"float", "int", "bool", "parameter", "system-mission-time", "ite", "switch", "histogram"}
		r.unexpected(e, append(others, slices.Sorted(maps.Keys(operations))...))
		return undefined()
	default:
		args = r.arguments(e, op.least, op.most)
		if args == nil {
			return undefined()
		}
		if strings.HasSuffix(e.name, "-deviate") {
			r.noteDeviate(e)
		}
		x = op.apply(args)
	}
	if math.IsNaN(x.v) || math.IsInf(x.v, 0) {
		r.reportNotFinite(e, args)
		return undefined()
	}
	return x
}

// reportNotFinite reports the error that the expression e has no finite value for the given arguments.
func (r *decoder) reportNotFinite(e *element, args []number) {
	var values []string
	for _, a := range args {
		values = append(values, strconv.FormatFloat(a.v, 'g', -1, 64))
	}
	of := ""
	if len(values) > 0 {
		of = " of " + strings.Join(values, ", ")
	}
	r.errorf("E108", e.pos, "<%s>%s has no finite value.", e.name, of).
		Help = "Check that the values are in the valid range."
}

// evaluateSwitch evaluates a <switch> or an <ite> (if-then-else). It returns the value of the first case
// whose condition is true, or else the value of the last child. After an error, it returns undefined().
func (r *decoder) evaluateSwitch(e *element) number {
	if e.name == "ite" {
		if !r.checkArity(e, 3, 3) { // a condition and two values
			return undefined()
		}
		// Rewrite it as a switch with one case.
		onlyCase := &element{name: "case", children: e.children[:2]}
		e = &element{children: []*element{onlyCase, e.children[2]}}
	}
	if !r.checkArity(e, 1, unlimited) { // any number of cases, and the default value
		return undefined()
	}
	last := len(e.children) - 1
	for _, c := range e.children[:last] {
		if c.name != "case" {
			r.unexpected(c, []string{"case"})
			return undefined()
		}
		if !r.checkArity(c, 2, 2) { // a condition and a value
			return undefined()
		}
		condition := r.evaluate(c.children[0])
		if condition.isUndefined() {
			return condition
		}
		if condition.v != 0 {
			return r.evaluate(c.children[1])
		}
	}
	return r.evaluate(e.children[last])
}

// histogram evaluates a <histogram>, which has a lower bound followed by bins that each have an upper
// bound and a value. It returns the mean of the values, weighted by the widths of the bins. If the bins are
// malformed or out of order, it reports an error and returns undefined().
func (r *decoder) histogram(e *element) number {
	if !r.checkArity(e, 2, unlimited) {
		return undefined()
	}
	r.noteDeviate(e)
	lowest := r.evaluate(e.children[0])
	from := lowest.v // the lower bound of the current bin
	area := 0.0
	for _, bin := range e.children[1:] {
		if bin.name != "bin" {
			r.unexpected(bin, []string{"bin"})
			return undefined()
		}
		x := r.arguments(bin, 2, 2) // the upper bound and the value
		if x == nil || lowest.isUndefined() {
			return undefined()
		}
		if x[0].v <= from {
			r.errorf("E108", bin.pos, "The upper bound of this bin must be more than %v, but it is %v.", from, x[0].v).
				Help = "List the bins in increasing order."
			return undefined()
		}
		area += (x[0].v - from) * x[1].v
		from = x[0].v
	}
	return newNumber(area / (from - lowest.v))
}

// noteOnce reports a note at e, unless a note with the same code has already been reported.
func (r *decoder) noteOnce(e *element, code, summary string) {
	if !r.noted[code] {
		r.noted[code] = true
		r.report(model.Diagnostic{Severity: model.Note, Code: code, Pos: e.pos, Summary: summary})
	}
}

// noteDeviate tells the user, once per model, that random deviates such as e are replaced by their means.
func (r *decoder) noteDeviate(e *element) {
	r.noteOnce(e, "N252",
		fmt.Sprintf("Uncertainty is ignored: <%s> and other random deviates are replaced by their means.", e.name))
}

// boolean returns the "value" attribute of e as 1 for true or 0 for false. It reports any other value,
// and returns undefined().
func (r *decoder) boolean(e *element) number {
	text, _ := e.attr("value")
	switch text {
	case "true", "1":
		return fromBool(true)
	case "false", "0":
		return fromBool(false)
	}
	r.errorf("E103", e.pos, "`value` must be true or false, but it is %s.", quoted(text))
	return undefined()
}

// arguments evaluates the children of e. least and most are the bounds on their number. It returns nil if the number
// is wrong, which it reports as an error, or if any child is undefined.
func (r *decoder) arguments(e *element, least, most int) []number {
	if !r.checkArity(e, least, most) {
		return nil
	}
	x := make([]number, len(e.children))
	for i, child := range e.children {
		x[i] = r.evaluate(child)
	}
	if slices.ContainsFunc(x, number.isUndefined) {
		return nil
	}
	return x
}

// unlimited is the maximum number of arguments for an operation that takes any number.
const unlimited = -1

// checkArity reports whether the number of children of e is within the bounds least and most. If not, it reports an
// error. The upper bound can be the constant unlimited.
func (r *decoder) checkArity(e *element, least, most int) bool {
	n := len(e.children)
	want := fmt.Sprintf("%d to %d", least, most)
	switch {
	case n >= least && (n <= most || most == unlimited):
		return true
	case most == unlimited:
		want = fmt.Sprintf("at least %d", least)
	case least == most:
		want = strconv.Itoa(least)
	}
	r.errorf("E107", e.pos, "<%s> has the wrong number of arguments: it needs %s, but has %d.", e.name, want, n)
	return false
}

// An operation is an operator or built-in function in an expression.
type operation struct {
	least, most int // the number of arguments; most can be unlimited
	apply       func(x []number) number
}

// operations maps element names to operations. To support another one, add an entry here.
var operations = map[string]operation{
	"neg":   unary(func(x float64) float64 { return -x }),
	"abs":   unary(math.Abs),
	"acos":  unary(math.Acos),
	"asin":  unary(math.Asin),
	"atan":  unary(math.Atan),
	"cos":   unary(math.Cos),
	"cosh":  unary(math.Cosh),
	"sin":   unary(math.Sin),
	"sinh":  unary(math.Sinh),
	"tan":   unary(math.Tan),
	"tanh":  unary(math.Tanh),
	"log":   unary(math.Log),
	"log10": unary(math.Log10),
	"sqrt":  unary(math.Sqrt),
	"ceil":  unary(math.Ceil),
	"floor": unary(math.Floor),
	"exp":   {least: 1, most: 1, apply: func(x []number) number { return exp(x[0].v) }},
	"mod":   binary(math.Mod),
	"pow":   binary(math.Pow),
	"pi":    {least: 0, most: 0, apply: func([]number) number { return newNumber(math.Pi) }},
	"add":   {least: 1, most: unlimited, apply: func(x []number) number { return newNumber(sum(x)) }},
	"mean":  {least: 1, most: unlimited, apply: mean},
	"sub":   {least: 2, most: unlimited, apply: fold(subtract)},
	"mul":   {least: 1, most: unlimited, apply: fold(number.times)},
	"div":   {least: 2, most: unlimited, apply: fold(func(x, y number) number { return newNumber(x.v / y.v) })},
	"min":   {least: 1, most: unlimited, apply: func(x []number) number { return slices.MinFunc(x, compareNumbers) }},
	"max":   {least: 1, most: unlimited, apply: func(x []number) number { return slices.MaxFunc(x, compareNumbers) }},

	"not": {least: 1, most: 1, apply: func(x []number) number { return fromBool(x[0].v == 0) }},
	"and": {least: 1, most: unlimited, apply: allTrue},
	"or":  {least: 1, most: unlimited, apply: anyTrue},
	"eq":  comparison(func(x, y float64) bool { return x == y }),
	"df":  comparison(func(x, y float64) bool { return x != y }),
	"lt":  comparison(func(x, y float64) bool { return x < y }),
	"gt":  comparison(func(x, y float64) bool { return x > y }),
	"leq": comparison(func(x, y float64) bool { return x <= y }),
	"geq": comparison(func(x, y float64) bool { return x >= y }),

	"exponential":   {least: 2, most: 2, apply: exponential},
	"GLM":           {least: 4, most: 4, apply: glm},
	"Weibull":       {least: 4, most: 4, apply: weibull},
	"periodic-test": {least: 4, most: 5, apply: periodicTest},

	// A random deviate (a random variable with the named distribution) evaluates to its mean.
	"uniform-deviate":   binary(func(low, high float64) float64 { return low/2 + high/2 }),
	"normal-deviate":    {least: 2, most: 2, apply: func(x []number) number { return x[0] }},
	"lognormal-deviate": {least: 2, most: 3, apply: lognormalMean},
	"gamma-deviate":     binary(func(shape, scale float64) float64 { return shape * scale }),
	"beta-deviate":      {least: 2, most: 2, apply: betaMean},
}

// mean returns the arithmetic mean of x.
func mean(x []number) number {
	return newNumber(sum(x) / float64(len(x)))
}

// subtract returns x - y. If x is 1, it uses the stored complement of y, which is more precise.
func subtract(x, y number) number {
	if x.v == 1 {
		return y.complement()
	}
	return newNumber(x.v - y.v)
}

// allTrue returns 1 if no element of x is zero, and 0 otherwise.
func allTrue(x []number) number {
	return fromBool(!slices.ContainsFunc(x, func(y number) bool { return y.v == 0 }))
}

// anyTrue returns 1 if some element of x is not zero, and 0 otherwise.
func anyTrue(x []number) number {
	return fromBool(slices.ContainsFunc(x, func(y number) bool { return y.v != 0 }))
}

// lognormalMean returns the mean of a lognormal distribution. Three arguments are the mean, the error
// factor and its confidence level. Two arguments are mu and sigma of the logarithm.
func lognormalMean(x []number) number {
	if len(x) == 3 {
		return x[0]
	}
	mu, sigma := x[0].v, x[1].v
	return newNumber(math.Exp(mu + sigma*sigma/2))
}

// betaMean returns the mean of a beta distribution, whose two shape parameters are the arguments. It is
// undefined unless both are positive.
func betaMean(x []number) number {
	alpha, beta := x[0].v, x[1].v
	if alpha <= 0 || beta <= 0 {
		return undefined()
	}
	total := alpha + beta
	return number{v: alpha / total, c: beta / total}
}

// unary returns the operation that applies f to its one argument.
func unary(f func(float64) float64) operation {
	return operation{least: 1, most: 1, apply: func(x []number) number { return newNumber(f(x[0].v)) }}
}

// binary returns the operation that applies f to its two arguments.
func binary(f func(x, y float64) float64) operation {
	return operation{least: 2, most: 2, apply: func(x []number) number { return newNumber(f(x[0].v, x[1].v)) }}
}

// comparison returns the operation that compares its two arguments with f, and gives 1 for true or 0 for false.
func comparison(f func(x, y float64) bool) operation {
	return operation{least: 2, most: 2, apply: func(x []number) number { return fromBool(f(x[0].v, x[1].v)) }}
}

// fold returns a function that combines one or more numbers with f, from left to right.
func fold(f func(x, y number) number) func([]number) number {
	return func(x []number) number {
		total := x[0]
		for _, y := range x[1:] {
			total = f(total, y)
		}
		return total
	}
}

// sum returns the sum of the values in x.
func sum(x []number) float64 {
	total := 0.0
	for _, y := range x {
		total += y.v
	}
	return total
}

// compareNumbers orders numbers by increasing value.
func compareNumbers(x, y number) int { return cmp.Compare(x.v, y.v) }

// exponential returns 1 - exp(-lambda t), the probability of failure by the time t at the constant rate
// lambda. The arguments are lambda and t. The result is undefined if either is negative.
func exponential(x []number) number {
	if x[0].v < 0 || x[1].v < 0 {
		return undefined()
	}
	return exp(-x[0].v * x[1].v).complement()
}

// glm evaluates the standard's GLM function. It returns the unavailability at the time t of a component
// that fails on demand with probability gamma, and has the failure rate lambda and the repair rate mu.
// The arguments are gamma, lambda, mu and t. With r = lambda + mu, the result is
//
//	lambda/r - (lambda - gamma r)/r exp(-r t)
//
// It is calculated as a sum of positive terms, to avoid cancellation. The result is undefined if an
// argument is negative or gamma is above 1.
func glm(x []number) number {
	gamma := x[0]
	lambda, mu, t := x[1].v, x[2].v, x[3].v
	if gamma.v < 0 || gamma.v > 1 || lambda < 0 || mu < 0 || t < 0 {
		return undefined()
	}
	rate := lambda + mu
	if rate == 0 {
		return gamma
	}
	decay := exp(-rate * t)
	// The initial state has the weight exp(-rate t), and the steady state has the rest.
	return number{
		v: gamma.v*decay.v + lambda/rate*decay.c,
		c: gamma.c*decay.v + mu/rate*decay.c,
	}
}

// weibull returns the probability of failure by the time t for a Weibull distribution. That is
// 1 - exp(-((t-t0)/alpha)^beta), or 0 before t0. The arguments are the scale alpha, the shape beta, t0 and
// t. The result is undefined if an argument is negative, or if alpha or beta is 0.
func weibull(x []number) number {
	alpha, beta, t0, t := x[0].v, x[1].v, x[2].v, x[3].v
	if alpha <= 0 || beta <= 0 || t0 < 0 || t < 0 {
		return undefined()
	}
	return exp(-math.Pow(max(t-t0, 0)/alpha, beta)).complement()
}

// periodicTest returns the unavailability at the time t of a component that fails at the rate lambda,
// and is tested at theta, theta + tau, and so on. A failure that a test finds is repaired at the rate
// mu, or instantly if mu is omitted. At the moment of a test, the result is the value just before it.
// The arguments are lambda, optionally mu, then tau, theta and t. The result is undefined if an argument
// is negative or tau is 0.
func periodicTest(x []number) number {
	n := len(x)
	lambda, tau, theta, t := x[0].v, x[n-3].v, x[n-2].v, x[n-1].v
	if slices.ContainsFunc(x, func(y number) bool { return y.v < 0 }) || tau == 0 {
		return undefined()
	}
	if t <= theta {
		return exp(-lambda * t).complement()
	}
	tests := math.Ceil((t - theta) / tau) // the number of tests before t
	since := t - theta - (tests-1)*tau    // the time since the last test
	if n == 4 {                           // repairs are instant
		return exp(-lambda * since).complement()
	}
	mu := x[1].v
	repair := inRepair(lambda, mu, tau, theta, tests)
	survives := exp(-lambda * since)
	up := repairedAndUp(lambda, mu, since)
	// Just after the last test, the component was either working or in repair. In the first case it is down
	// if it has failed since. In the second case it is down unless it has been repaired and is still up.
	return number{
		v: (1-repair)*survives.c + repair*(1-up),
		c: (1-repair)*survives.v + repair*up,
	}
}

// repairedAndUp returns the probability that a component whose repair starts at time 0 has been repaired
// by the time s, and has not failed again. That is mu (exp(-mu s) - exp(-lambda s)) / (lambda - mu),
// calculated in a way that stays accurate if the rates are equal or close.
func repairedAndUp(lambda, mu, s float64) float64 {
	x := math.Abs(lambda-mu) * s
	if x == 0 {
		return mu * s * math.Exp(-mu*s)
	}
	// The slower exponential is factored out, which leaves (1 - exp(-x)) / x.
	return mu * s * math.Exp(-min(lambda, mu)*s) * -math.Expm1(-x) / x
}

// inRepair returns the probability that a component is in repair just after the given number of periodic
// tests. The other parameters are those of periodicTest.
//
// From one test to the next, this probability r becomes (1-r) f + r (1-g). Here f is the probability of
// failing in between, and g is the probability of being repaired and still up. The solution is a
// geometric series in 1-f-g.
func inRepair(lambda, mu, tau, theta, tests float64) float64 {
	first := -math.Expm1(-lambda * theta) // r after the first test: the probability of failing before it
	f := -math.Expm1(-lambda * tau)
	g := repairedAndUp(lambda, mu, tau)
	if f+g == 0 {
		return first
	}
	// With each further test, r moves from first toward its limit f/(f+g). decayed is the weight left on first.
	decayed := math.Pow(1-f-g, tests-1)
	converged := 1 - decayed
	if f+g < 1 {
		converged = -math.Expm1((tests - 1) * math.Log1p(-f-g)) // the same value, without cancellation
	}
	return first*decayed + f*converged/(f+g)
}
