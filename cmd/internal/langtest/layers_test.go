package langtest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// This file writes the small models of laws_test.go. Unlike those of New, they have services over services, and a law can
// edit them clause by clause.

// A declaration is one statement of a design.
type declaration struct {
	head    string   // such as "service cell"
	clauses []string // nil for a statement without braces
}

// A design is a model whose last service depends on the others.
type design []declaration

func declare(head string, clauses ...string) declaration {
	return declaration{head: head, clauses: clauses}
}

func (d design) String() string {
	var text strings.Builder
	for _, s := range d {
		text.WriteString(s.head)
		if s.clauses != nil {
			fmt.Fprintf(&text, " { %s }", strings.Join(s.clauses, "  "))
		}
		text.WriteString("\n")
	}
	return text.String()
}

// has reports whether the text of d matches a regular expression.
func (d design) has(pattern string) bool { return regexp.MustCompile(pattern).MatchString(d.String()) }

func (d design) services() (names []string) {
	for _, s := range d {
		if name, isService := strings.CutPrefix(s.head, "service "); isService {
			names = append(names, name)
		}
	}
	return names
}

func (d design) top() string {
	names := d.services()
	return names[len(names)-1]
}

// clausesOf returns a copy of the clauses of a service.
func (d design) clausesOf(service string) []string { return slices.Clone(d[d.index(service)].clauses) }

func (d design) index(service string) int {
	return slices.IndexFunc(d, func(s declaration) bool { return s.head == "service "+service })
}

// withClauses returns a copy of d in which a service has the given clauses instead of its own.
func (d design) withClauses(service string, clauses []string) design {
	d = slices.Clone(d)
	d[d.index(service)].clauses = clauses
	return d
}

// withClause returns a copy of d in which a service has a further clause.
func (d design) withClause(service, clause string) design {
	return d.withClauses(service, append(d.clausesOf(service), clause))
}

// with returns a copy of d that has further declarations.
func (d design) with(more ...declaration) design { return slices.Concat(d, more) }

// withoutUnused returns d without the declarations that its last service does not depend on.
func (d design) withoutUnused() design {
	var uses []string
	for _, s := range d {
		uses = append(uses, s.clauses...)
	}
	used := regexp.MustCompile(`\w+`).FindAllString(strings.Join(uses, " "), -1)
	kept := slices.DeleteFunc(slices.Clone(d), func(s declaration) bool {
		name, _, _ := strings.Cut(strings.Fields(s.head)[1], "[")
		return s.clauses != nil && name != d.top() && !slices.Contains(used, name)
	})
	if len(kept) == len(d) {
		return kept
	}
	return kept.withoutUnused()
}

// A designer makes random choices.
type designer struct{ *rand.Rand }

func (r designer) oneOf(choices ...string) string { return choices[r.IntN(len(choices))] }

// maybe returns one of the options after a space, or else "".
func (r designer) maybe(chance float64, options ...string) string {
	if r.Float64() >= chance {
		return ""
	}
	return " " + r.oneOf(options...)
}

// sometimes adds a clause to a list with the given probability.
func (r designer) sometimes(list []string, chance float64, clause string) []string {
	if r.Float64() >= chance {
		return list
	}
	return append(list, clause)
}

func (r designer) failures() []string {
	modes := []string{r.oneOf(
		"fails every 20d repair 2h",
		"fails every 60d repair 8h",
		"fails restart every 10d repair 20m",
		"fails silent every 90d detect 1d repair 2h",
		"fails silent every 1y detect 7d repair 1h",
		"fails silent every 30d detect 30m repair 1h",
		"fails byzantine every 60d detect 6h repair 2h",
		"fails byzantine every 1y detect 2d repair 1h",
		"hangs every 5d for 10m",
	)}
	if r.Float64() < 0.05 {
		modes[0] = "fails silent every 5y detect every 90d repair 8h"
	}
	modes = r.sometimes(modes, 0.3, r.oneOf("fails crash every 15d repair 1h", "hangs every 9d for 15m"))
	modes = r.sometimes(modes, 0.1, "errors 0.2%")
	return r.sometimes(modes, 0.03, "maintenance every 30d for 1h")
}

// placement returns the option that spreads replicas over zones, if there are any, or else "".
func (r designer) placement(hasZones bool) string {
	if !hasZones {
		return ""
	}
	return r.maybe(0.5, "in zone")
}

func (r designer) pool(component string, hasZones bool) string {
	return "runs " + component + " x " + r.oneOf("1", "2", "2", "3") + r.placement(hasZones) + r.maybe(0.3, "retry 1") +
		r.maybe(0.2, "timeout 2s") + r.maybe(0.2, "health check every 30s fall 3", "detect 2m")
}

func (r designer) dependency(name, other string) string {
	if r.Float64() < 0.3 {
		return "needs " + name
	}
	return r.oneOf(
		"needs "+name+" hits "+r.oneOf("10%", "30%"),
		"optional "+name,
		"needs "+name+" retry 1",
		"calls "+name+" timeout 3s"+r.maybe(0.5, "retry 1"),
		"needs "+name+" or "+other,
		"needs "+name+" else "+other+r.maybe(0.5, "covers 80%"),
		"needs mix(70% "+name+", 30% "+other+")",
	)
}

// withOwnFailures sometimes adds deploys, failures or maintenance to the clauses of a service.
func (r designer) withOwnFailures(clauses ...string) []string {
	clauses = r.sometimes(clauses, 0.15, r.deploys())
	clauses = r.sometimes(clauses, 0.1, "fails every 90d repair 1h"+r.maybe(0.5, "hits 40%"))
	return r.sometimes(clauses, 0.02, "maintenance every 30d for 30m")
}

func (r designer) deploys() string {
	return "deploys 2/w bad 5% detect 10m rollback 20m" + r.maybe(0.5, "hits 20%")
}

func (r designer) balancer(members string, hasZones bool) string {
	return "runs " + members + r.placement(hasZones) + r.maybe(0.25, "retry 1") +
		r.maybe(0.2, "detect 3m", "health check every 30s fall 3")
}

// caller returns a clause that uses a service, or copies of it.
func (r designer) caller(name, other string, hasZones bool) string {
	return r.oneOf(
		r.balancer(name+" x 2", hasZones),
		r.balancer(name+" x "+r.oneOf("2", "3"), hasZones),
		r.balancer("1 of ("+name+", "+other+")", false),
		"needs 1 of "+name+" x 2"+r.placement(hasZones),
		r.dependency(name, other),
		r.dependency(name, other),
	)
}

// layered returns a design with up to two layers of services, and without loads or standbys.
func (r designer) layered() (d design) {
	hasZones := r.IntN(2) == 0
	if hasZones {
		d = d.with(declare("domain zone[2]", "fails every 30d repair 1h"))
		if r.IntN(4) == 0 {
			d[0].clauses[0] = "fails silent every 90d detect 1h repair 1h"
		}
	}
	for _, name := range []string{"pod", "db", "vm"} {
		clauses := r.failures()
		if hasZones && name != "pod" {
			clauses = r.sometimes(clauses, 0.6, "needs zone[1]")
		}
		d = d.with(declare("component "+name, clauses...))
	}
	cell := [][]string{
		{r.pool("pod", hasZones)},
		{r.dependency("db", "pod")},
		{r.pool("pod", hasZones), r.dependency("db", "vm")},
	}[r.IntN(3)]
	d = d.with(
		declare("service alt", r.oneOf("needs vm", r.pool("vm", false))),
		declare("service cell", r.withOwnFailures(cell...)...),
	)
	if r.Float64() < 0.6 {
		d = d.with(declare("service site", r.withOwnFailures(r.caller("cell", "alt", hasZones))...))
	}
	return d.withoutUnused()
}

// mortal returns a design whose only service ends up down for good, and has one requirement.
func (r designer) mortal() (d design) {
	life := func() string {
		return "fails every " + r.oneOf("weibull(shape 4, mean 4y)", "weibull(shape 2, mean 10y)", "5y", "20y")
	}
	if r.Float64() < 0.7 {
		d = d.with(declare("mission " + r.oneOf("1y", "2y", "10y")))
	}
	return d.with(
		declare("component disk", life()),
		declare("component pump", life()),
		declare("component wire", r.oneOf("fails every 30d repair 1h", "fails every weibull(shape 3, mean 90d) repair 1d")),
		declare("service cell", r.oneOf(
			"needs pump  needs disk or wire",
			"needs pump  needs wire",
			"needs pump  optional disk",
			"needs wire  needs pump or disk",
			"needs pump or disk",
		)),
		declare("require cell."+r.oneOf("outages <= 1/y", "outages <= 8/y", "degraded <= 10%", "mtbf >= 3y")),
	).withoutUnused()
}

// loaded returns a design in which the requests of two regions can overload a database.
func (r designer) loaded() design {
	region := func() []string {
		clauses := r.sometimes([]string{"needs db" + r.maybe(0.2, "hits 90%")}, 0.7, r.deploys())
		clauses = r.sometimes(clauses, 0.3, "runs pod x 2")
		return r.sometimes(clauses, 0.3, "fails every 90d repair 1h")
	}
	return design{
		declare("component pod", "fails every 20d repair 2h"),
		declare("component db", "fails every 1y repair 1h", "capacity "+r.oneOf("550", "700", "1000")+" rps"),
		declare("service eu", region()...),
		declare("service us", region()...),
		declare("service site", "demand 600 rps", r.oneOf(
			"needs eu else us",
			"needs eu or us",
			"needs mix(70% eu, 30% us)",
			"runs 1 of (eu, us)"+r.maybe(0.7, "retry 1"),
		)),
	}.withoutUnused()
}
