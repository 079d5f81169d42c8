package langtest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A writer writes one draft of a model. A draft may combine clauses that the compiler rejects.
type writer struct {
	*rand.Rand
	pace     float64 // multiplies all failure rates
	withPods bool    // see Model.WithPods; it changes no random draw

	richness float64         // the probability that the model may use an optional clause
	allowed  map[string]bool // by optional clause, once that has been drawn

	statements []string
	crew       string // see sharedCrew
	names      int    // the number of names so far
	room       int    // the number of components that may still be declared
	repeats    int    // how often the current statements exist, which is more than once inside an array of domains
	scope
}

// A scope lists the declarations that later statements can refer to.
type scope struct {
	dependencies []string // all that a service can need
	hardware     []string // the components and groups that a crew, a shock or maintenance can name
	domains      []string // single failure domains
	zones        string   // an array of failure domains, or ""
}

// draft returns the text of a model. If some optional clauses are favored, it may use those, and hardly any other.
func draft(r *rand.Rand, pace float64, withPods bool, favored ...string) string {
	w := &writer{Rand: r, pace: pace, withPods: withPods, allowed: map[string]bool{}, repeats: 1}
	w.richness = w.between(0.03, 0.3)
	for _, clause := range favored {
		w.allowed[clause] = true
		w.richness = 0.02
	}
	w.room = minComponents + w.IntN(maxComponents-minComponents+1)
	w.statement("mission %s", w.duration(10*day, 90*day))
	w.failureDomains()
	const depth = 3
	top := w.composite(depth)
	if withPods {
		w.statement("component pod { fails restart every 1d repair 30s }")
	}
	w.statement("system %s = %s%s%s", Top, top, w.option("up at %s", w.percent(40, 99)), w.option("downtime costs 90/h"))
	w.couplings()
	if w.uses("default deploys") {
		w.statement("%s", w.deploys())
	}
	if w.uses("long outages") {
		w.statement("require %s.downtime <= 1y/y counting outages over %s", Top, w.delay())
	}
	if w.uses("excluding maintenance") {
		w.statement("require %s.downtime <= 1y/y excluding maintenance", Top)
	}
	return strings.Join(w.statements, "\n") + "\n"
}

func (w *writer) statement(format string, args ...any) {
	w.statements = append(w.statements, fmt.Sprintf(format, args...))
}

// newName returns the prefix with an unused number.
func (w *writer) newName(prefix string) string {
	w.names++
	return prefix + strconv.Itoa(w.names)
}

// reserve accounts for n more components.
func (w *writer) reserve(n int) { w.room -= n * w.repeats }

// uses reports whether to write an optional clause at this place.
func (w *writer) uses(clause string) bool { return w.usesOften(clause, 1) }

// usesOften is like uses, for a clause that factor times as many models may have.
func (w *writer) usesOften(clause string, factor float64) bool {
	allowed, drawn := w.allowed[clause]
	if !drawn {
		allowed = w.Float64() < factor*w.richness
		w.allowed[clause] = allowed
	}
	return allowed && w.IntN(3) > 0
}

// option returns a space and the formatted clause if uses(format) is true, and otherwise "".
func (w *writer) option(format string, args ...any) string {
	if !w.uses(format) {
		return ""
	}
	return " " + fmt.Sprintf(format, args...)
}

// usually is like option, for a clause that every model has in three of four places.
func (w *writer) usually(format string, args ...any) string {
	if w.IntN(4) == 0 {
		return ""
	}
	return " " + fmt.Sprintf(format, args...)
}

func (w *writer) oneOf(choices ...string) string { return choices[w.IntN(len(choices))] }

// someOf returns a list of up to n different choices.
func (w *writer) someOf(n int, choices []string) string {
	choices = slices.Clone(choices)
	w.Shuffle(len(choices), func(i, j int) { choices[i], choices[j] = choices[j], choices[i] })
	return strings.Join(choices[:min(n, len(choices))], ", ")
}

// between draws a number from low to high, uniformly on a logarithmic scale.
func (w *writer) between(low, high float64) float64 { return low * math.Pow(high/low, w.Float64()) }

func (w *writer) percent(low, high float64) string {
	return fmt.Sprintf("%.3g%%", w.between(low, high))
}
