package modeltest

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A Telling selects one of several ways to write the same random model. Each option either leaves the results
// unchanged, or changes them in a known way, which tests can check. The zero value is the plain version.
type Telling struct {
	Times      float64             // multiplies all durations by this factor; 0 means 1
	Name       func(string) string // renames everything; nil keeps the names
	Backwards  bool                // reverses all statements and lists whose order does not matter
	Halves     bool                // splits each failure mode into two with half the rate
	Around     string              // wraps each operand of an expression in this format, such as "series(%s)"
	Noticed    bool                // writes each stop failure as a silent failure that is detected at once
	Unrepaired bool                // leaves out all repairs
}

// Line is the name of a system that every model from Random has. It is a series of components.
const Line = "line"

// constructs lists the language features that a random model can have, apart from components and expressions. Each
// function writes some statements, and offers some new operands.
var constructs = []func(w *writer){
	(*writer).nestedDomains, (*writer).group, (*writer).service, (*writer).standby, (*writer).election, (*writer).crew,
	(*writer).store, (*writer).network, (*writer).calls, (*writer).capacity, (*writer).commonCause, (*writer).shock,
	(*writer).aging, (*writer).availabilities, (*writer).detector, (*writer).lanes,
	(*writer).failover, (*writer).spares,
}

// Constructs is the number of language features that Random can use. Any run of this many consecutive seeds covers them
// all.
var Constructs = len(constructs)

// Random returns the text of a small random model. Its components fail between once a day and once in a million years,
// and are repaired within ten days. The seed determines the whole model. A seed below Constructs gives a model with one
// language feature, and most other seeds give two. how selects a variant of the same model, such as a renamed or
// reversed one.
func Random(seed uint64, how Telling) string {
	w := &writer{Rand: newRand(seed, randomStream), Telling: how}
	for range 2 + w.IntN(2) {
		c := w.newName("c")
		w.component(c)
		w.line = append(w.line, c)
	}
	for _, i := range chooseFeatures(seed, len(constructs)) {
		constructs[i](w)
	}
	const maxDepth = 2
	for range 1 + w.IntN(2) {
		w.statement("system %s = %s", w.newName("s"), w.expression(maxDepth))
	}
	w.statement("system %s = series(%s)", w.rename(Line), w.list(w.line))
	// A format such as "series(%s, perfect)" refers to this component.
	if strings.Contains(how.Around, "perfect") {
		w.statement("component perfect { never fails }")
	}
	if how.Backwards {
		slices.Reverse(w.statements)
	}
	return strings.Join(w.statements, "\n") + "\n"
}

// chooseFeatures returns the indexes of one or two of n features. Consecutive seeds go through all single features, and
// then all pairs. For n = 3, the seeds from 0 give {0}, {1}, {2}, {0, 1}, {1, 2}, {2, 0}, {0, 2} and so on.
func chooseFeatures(seed uint64, n int) []int {
	first := int(seed) % n
	distance := int(seed) / n % n
	if distance == 0 {
		return []int{first}
	}
	return []int{first, (first + distance) % n}
}

// Each generator has its own stream of random numbers, so that equal seeds give unrelated models. The values are
// arbitrary, but stored test results depend on them.
const (
	randomStream    = 1
	timedStream     = 2
	entangledStream = 3
	shuffleStream   = 4
	startupsStream  = 5
	cascadesStream  = 6
	designStream    = 29
	tiesStream      = 2929
	onCallStream    = 292929
)

// newRand returns the random numbers of one stream for a seed.
func newRand(seed, stream uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, stream)) }

// A writer writes one random model. Its random draws do not depend on the Telling.
type writer struct {
	*rand.Rand
	Telling
	statements []string
	operands   []string // the names and expressions that later expressions may use
	parts      []string // the components and groups that a shock may hit, or a crew may repair
	line       []string // the components of the system Line
	nameCount  int      // the number of names created so far
}

// statement appends a formatted statement to the model.
func (w *writer) statement(format string, args ...any) {
	w.statements = append(w.statements, fmt.Sprintf(format, args...))
}

// rename returns the name s after the renaming function w.Name has changed it, or s itself if that function is nil.
func (w *writer) rename(s string) string {
	if w.Name == nil {
		return s
	}
	return w.Name(s)
}

// newName returns an unused name that consists of a prefix and a number.
func (w *writer) newName(prefix string) string {
	w.nameCount++
	return w.rename(prefix + strconv.Itoa(w.nameCount))
}

// offer adds a name or expression to the operands that later expressions may use, and returns it.
func (w *writer) offer(operand string) string {
	w.operands = append(w.operands, operand)
	return operand
}

const (
	second = 1.0
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
	year   = 365 * day
)

// between draws a number from low to high, uniformly on a logarithmic scale, and rounds it to four significant digits.
func (w *writer) between(low, high float64) float64 {
	x := low * math.Pow(high/low, w.Float64())
	rounded, _ := strconv.ParseFloat(fmt.Sprintf("%.4g", x), 64)
	return rounded
}

// oneOf returns one of the choices at random. A choice that is repeated is more likely.
func (w *writer) oneOf(choices ...string) string { return choices[w.IntN(len(choices))] }

// formatTime formats t seconds as a duration of the model language, multiplied by the factor Telling.Times if that is
// set.
func (w *writer) formatTime(t float64) string {
	return strconv.FormatFloat(t*cmp.Or(w.Times, 1), 'f', -1, 64) + "s"
}

// duration draws a time from low to high seconds on a logarithmic scale, and formats it for the model language.
func (w *writer) duration(low, high float64) string { return w.formatTime(w.between(low, high)) }

// formatRate formats the rate of an event with the given mean interval in seconds. Half a year gives "2/y". The
// interval is first multiplied by Telling.Times.
func (w *writer) formatRate(every float64) string {
	return strconv.FormatFloat(year/(every*cmp.Or(w.Times, 1)), 'g', -1, 64) + "/y"
}

// percent draws a percentage from low to high on a logarithmic scale, and formats it with a percent sign.
func (w *writer) percent(low, high float64) string {
	return strconv.FormatFloat(w.between(low, high), 'f', -1, 64) + "%"
}

// fails returns a `fails` clause with the given kind, mean time to failure in seconds and recovery clauses. With
// Telling.Noticed, a stop failure becomes a silent one that is detected at once. With Telling.Halves, the result is two
// equal clauses, each with half the rate.
func (w *writer) fails(kind string, every float64, recovery string) string {
	if w.Noticed && kind == "stop" {
		kind = "silent"
		recovery = "detect 0s " + recovery
	}
	if w.Halves {
		half := fmt.Sprintf("fails %s every %s %s", kind, w.formatTime(2*every), recovery)
		return half + "  " + half
	}
	return fmt.Sprintf("fails %s every %s %s", kind, w.formatTime(every), recovery)
}

// repair returns a `repair` clause with a random time, or "" if Telling.Unrepaired is set. The time is at least 10
// seconds. It is at most 10 days, and at most a twentieth of mttf, the mean time to failure.
func (w *writer) repair(mttf float64) string {
	return w.ifRepaired("repair " + w.duration(10*second, min(10*day, mttf/20)))
}

// ifRepaired returns clause, or "" if Telling.Unrepaired is set.
func (w *writer) ifRepaired(clause string) string {
	if w.Unrepaired {
		return ""
	}
	return clause
}

// mttf draws a mean time to failure in seconds, from a day to a million years.
func (w *writer) mttf() float64 { return w.between(day, 1e6*year) }

// stopFailure returns a `fails stop` clause with random times, and with the extra options in more.
func (w *writer) stopFailure(more ...string) string {
	every := w.mttf()
	return w.fails("stop", every, strings.Join(append(more, w.repair(every)), " "))
}

// hiddenFailure returns a `fails` clause with random times for a failure that must be detected. kind is "silent" or
// "byzantine".
func (w *writer) hiddenFailure(kind string) string {
	every := w.mttf()
	detect := "detect " + w.duration(second, every/20)
	return w.fails(kind, every, detect+" "+w.repair(every))
}

// restartFailure returns a `fails restart` clause with random times. If Telling.Unrepaired is set, it returns a
// permanent stop failure instead.
func (w *writer) restartFailure() string {
	every := w.mttf()
	resync := " resync " + w.duration(second, hour) // drawn even if unused, so that no Telling changes the draws
	repair := w.repair(every)
	if w.Unrepaired {
		return w.fails("stop", every, "")
	}
	return w.fails("restart", every, repair+resync)
}

// failureModes returns random `fails` clauses. Half of the time that is a stop failure. Otherwise it is a silent,
// Byzantine or restart failure, or a stop and a restart failure together.
func (w *writer) failureModes() string {
	switch w.IntN(8) {
	case 0:
		return w.hiddenFailure("silent")
	case 1:
		return w.hiddenFailure("byzantine")
	case 2:
		return w.restartFailure()
	case 3:
		return w.stopFailure() + "  " + w.restartFailure()
	}
	return w.stopFailure()
}

// component declares a component with random failure modes, and makes it available to expressions, crews and shocks.
func (w *writer) component(name string) {
	w.statement("component %s { %s }", w.offer(name), w.failureModes())
	w.parts = append(w.parts, name)
}

// list joins items whose order does not matter with commas. It reverses them if Telling.Backwards is set.
func (w *writer) list(items []string) string {
	if w.Backwards {
		items = slices.Clone(items)
		slices.Reverse(items)
	}
	return strings.Join(items, ", ")
}

// wrap returns expression inside the format string w.Around, such as "series(%s)". It returns expression unchanged if
// the format is empty.
func (w *writer) wrap(expression string) string {
	if w.Around == "" {
		return expression
	}
	return fmt.Sprintf(w.Around, expression)
}

// operand returns a random element of w.operands, passed through wrap.
func (w *writer) operand() string { return w.wrap(w.oneOf(w.operands...)) }

// expression returns a random expression over the offered operands, nested at most depth levels deep. It favors the
// newest operand. The operators are series, parallel, "k of", else and mix.
func (w *writer) expression(depth int) string {
	if depth == 0 || w.IntN(8) == 0 {
		if w.IntN(2) == 0 {
			return w.wrap(w.operands[len(w.operands)-1])
		}
		return w.operand()
	}
	items := make([]string, 2+w.IntN(2))
	for i := range items {
		items[i] = w.expression(depth - 1)
	}
	switch w.IntN(8) {
	case 0, 1:
		return w.wrap("series(" + w.list(items) + ")")
	case 2, 3:
		return w.wrap("parallel(" + w.list(items) + ")")
	case 4, 5:
		return w.wrap(fmt.Sprintf("%d of (%s)", 1+w.IntN(len(items)), w.list(items)))
	case 6:
		return w.wrap(fmt.Sprintf("(%s) else (%s) covers %s", items[0], items[1], w.percent(1, 100)))
	}
	return w.wrap(fmt.Sprintf("mix(%s)", w.list([]string{"25% " + items[0], "75% " + items[1]})))
}
