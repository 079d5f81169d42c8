package modeltest

import (
	"fmt"
	"slices"
	"strings"
)

// An Entangled is a small random model in which features interact. Its components need several failure domains, which
// can be nested, fail silently or be under maintenance. Some models have maintenance that delays other maintenance.
//
// The model means the same for any order of its declarations and of their clauses.
type Entangled struct {
	// Series maps the name of each system that is a series to the systems and services that it contains.
	Series map[string][]string

	declarations []declaration
}

// A declaration is a statement, with the clauses between its braces if it has any.
type declaration struct {
	head    string
	first   string // a clause that must come first, if any
	clauses []string
}

// NewEntangled draws a model from the seed, for testing that the order of declarations does not change the results.
// seed%3 selects the kind of model:
//
//	0  components that share failure domains
//	1  the same, with nested domains
//	2  overlapping maintenance
func NewEntangled(seed uint64) *Entangled {
	e := &Entangled{Series: map[string][]string{}}
	w := &writer{Rand: newRand(seed, entangledStream)}           // w draws the random times and choices
	e.declare("component spare", "fails every 10000y repair 1m") // practically never fails
	switch seed % 3 {
	case 0:
		e.addFlatDomains(w)
		e.addDomainUsers(w)
	case 1:
		e.addNestedDomains(w)
		e.addDomainUsers(w)
	case 2:
		e.addOverlappingMaintenance(w)
	}
	return e
}

// Text returns the model file.
func (e *Entangled) Text() string {
	keepOrder := func(n int, swap func(i, j int)) {}
	return e.text(keepOrder)
}

// Reversed returns the model file with all declarations and clauses in the opposite order.
func (e *Entangled) Reversed() string {
	return e.text(func(n int, swap func(i, j int)) {
		for i := range n / 2 {
			swap(i, n-1-i)
		}
	})
}

// Shuffled returns the model file with all declarations and clauses in a random order.
func (e *Entangled) Shuffled(seed uint64) string {
	return e.text(newRand(seed, shuffleStream).Shuffle)
}

// text returns the model file, after calling reorder on the list of declarations and on each list of clauses. reorder
// has the signature of rand.Shuffle.
func (e *Entangled) text(reorder func(n int, swap func(i, j int))) string {
	join := func(lines []string) string {
		lines = slices.Clone(lines)
		reorder(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
		return strings.Join(lines, "\n") + "\n"
	}
	var statements []string
	for _, d := range e.declarations {
		statement := d.head
		if d.first != "" || d.clauses != nil {
			statement += " { " + d.first + "\n" + join(d.clauses) + "}"
		}
		statements = append(statements, statement)
	}
	return join(statements)
}

// declare adds a statement that begins with head, and has the given clauses in braces.
func (e *Entangled) declare(head string, clauses ...string) {
	e.declarations = append(e.declarations, declaration{head: head, clauses: clauses})
}

// declareList is like declare, for a statement whose first clause lists components and must stay first.
func (e *Entangled) declareList(head, first string, clauses ...string) {
	e.declarations = append(e.declarations, declaration{head: head, first: first, clauses: clauses})
}

// addSeries declares the system name as a series of subsystem and other, and records subsystem in e.Series.
func (e *Entangled) addSeries(name, subsystem, other string) {
	e.declare(fmt.Sprintf("system %s = series(%s, %s)", name, subsystem, other))
	e.Series[name] = append(e.Series[name], subsystem)
}

// These are values for the argument of frequentFailure.
const (
	neverSilent     = 0
	sometimesSilent = 0.2
	halfSilent      = 0.5
	mostlySilent    = 0.8
)

// frequentFailure returns a `fails` clause for a failure that happens every few days. The failure is silent, which
// means that it takes time to detect, with the probability silentChance.
func (w *writer) frequentFailure(silentChance float64) string {
	if w.Float64() < silentChance {
		return fmt.Sprintf("fails silent every %s detect %s repair %s", w.someDays(), w.shortTime(), w.shortTime())
	}
	return fmt.Sprintf("fails every %s repair %s", w.someDays(), w.shortTime())
}

// addFlatDomains declares the failure domains rack and feed.
func (e *Entangled) addFlatDomains(w *writer) {
	e.declare("domain rack", w.frequentFailure(sometimesSilent))
	e.declare("domain feed", w.frequentFailure(mostlySilent))
}

// addNestedDomains declares the failure domains rack and feed, with feed inside a third domain.
func (e *Entangled) addNestedDomains(w *writer) {
	const feedSilentChance = 0.3
	e.declare("domain rack", w.frequentFailure(sometimesSilent))
	e.declare("domain site", w.frequentFailure(halfSilent))
	e.declare("domain feed in site", w.frequentFailure(feedSilentChance))
}

// addDomainUsers declares a group of two components, and some services and systems that depend on it. The first
// component needs both the failure domains rack and feed.
func (e *Entangled) addDomainUsers(w *writer) {
	if w.IntN(4) == 0 {
		e.declareList("maintenance checks", "takes feed", "every 1w", "for "+w.shortTime())
	}
	e.declare("component a", "needs rack", "needs feed", w.frequentFailure(sometimesSilent))
	other := []string{w.frequentFailure(sometimesSilent)}
	if need := w.oneOf("", "", "needs rack", "needs feed"); need != "" {
		other = append(other, need)
	}
	e.declare("component b", other...)
	switch w.IntN(3) {
	case 0:
		e.declareList("pool group", "(a, b)")
	case 1:
		e.declareList("pool group", "(a, b)", "retry 1")
	default:
		e.declareList("standby group", "(a, b)", "detect "+w.shortTime(), "switch "+w.shortTime())
	}
	e.declare("component db", w.frequentFailure(neverSilent), "fails restart every "+w.someDays()+" repair 1m")
	e.declare("system front = group")
	e.declare("service app", "needs group", "needs db", "uses spare")
	e.addSeries("guarded", "front", "spare")
	e.addSeries("whole", "app", w.oneOf("rack", "feed", "a"))
}

// addOverlappingMaintenance declares weekly patches of some hosts and a daily reboot of a database. The patches take
// days, and the reboots must wait for them, so several reboots merge into one. Patches and reboots are never due at the
// same moment, because the order of the declarations would then matter.
func (e *Entangled) addOverlappingMaintenance(w *writer) {
	hosts := 2 + w.IntN(2)
	rare := func() string { return fmt.Sprintf("fails every %s repair 1h", w.duration(year, 10*year)) }
	e.declare(fmt.Sprintf("component host[%d]", hosts), rare())
	e.declare("component db", rare())
	patches := []string{"every 1w", "from 7h", fmt.Sprintf("for fixed(%dh)", 22+w.IntN(20))}
	if w.IntN(2) == 0 {
		patches = append(patches, "anyway")
	}
	e.declareList("maintenance patches", "takes host", patches...)
	e.declareList("maintenance reboot", "takes db", "every 1d", fmt.Sprintf("for fixed(%dm)", 5+w.IntN(25)))
	e.declare("system data = db")
	e.declare("system compute = any of host")
	e.addSeries("guarded", "data", "spare")
	e.addSeries("whole", "data", "compute")
	e.Series["whole"] = append(e.Series["whole"], "compute") // addSeries records only its first operand
}
