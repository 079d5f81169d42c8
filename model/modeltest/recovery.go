package modeltest

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Startups returns a small random model that combines start dependencies and cold starts with replicas, failure
// domains, standbys, crews, shocks and maintenance. The service "app" is at the top. Every time is exponential, except
// for the dates of maintenance. One model in four has maintenance. No model can deadlock.
//
// A start dependency is needed only to start. A cold start brings a service up without it.
func Startups(seed uint64) string {
	// w draws random text: soon is a time of days, brief a time of minutes or hours, and oneOf picks a choice.
	w := &writer{Rand: rand.New(rand.NewPCG(seed, 5))}
	var lines []string
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	fails := func() string { return w.frequentFailure(0.2) } // a `fails` clause that is silent one time in five

	// The service, with its instances.
	place := w.oneOf("", "", " in rack", " in zone")
	serviceNeedsRegistry := w.IntN(3) == 0 // otherwise the component pod has this start dependency
	cycle := w.IntN(4) == 0                // app and secrets need each other
	clauses := ""
	if serviceNeedsRegistry {
		clauses += "  needs registry to start"
	}
	if cycle {
		clauses += "  needs secrets"
		add("service secrets { %s  needs app }", fails())
	}
	hasColdStart := cycle || w.IntN(5) == 0
	if hasColdStart {
		clauses += "  cold start " + w.brief()
	}
	clauses += w.oneOf("", "", "", "  needs registry", "  up at 100%")
	members := "app.pod" // the name by which a crew, a shock or maintenance refers to the instances
	canBeStandby := !serviceNeedsRegistry && !hasColdStart
	if canBeStandby && w.IntN(3) == 0 {
		members = "pods.pod"
		add("service app { needs pods%s }", clauses)
		add("standby pods { pod x 2%s %s  detect %s switch %s }", place, w.oneOf("hot", "cold"), w.brief(), w.brief())
	} else {
		add("service app { runs %s%s%s }", w.oneOf("pod x 1", "pod x 2", "pod x 2", "2 of pod x 3"), place, clauses)
	}
	restart := fmt.Sprintf("fails restart every %s repair %s", w.soon(), w.brief())
	pod := w.oneOf(restart, restart, restart+" resync "+w.brief(), fails(), restart+"  "+fails())
	if !serviceNeedsRegistry {
		pod += "  needs registry to start"
	}
	add("component pod { %s }", pod)
	switch place {
	case " in rack":
		add("domain rack { %s%s }", fails(), w.oneOf("", "  needs dhcp to start"))
	case " in zone":
		add("domain zone[2] { %s }", w.frequentFailure(0)) // 0 means never silent
	}

	// The start dependency, which may have a start dependency of its own.
	add("component dhcp { %s }", w.frequentFailure(0))
	needsDHCP := w.oneOf("", "", "  needs dhcp to start")
	switch w.IntN(5) {
	case 0:
		add("component store { %s }", w.frequentFailure(0))
		add("standby registry { store x 2 switch %s }", w.oneOf("0s", w.brief()))
	case 1:
		add("component main { %s%s }", fails(), needsDHCP)
		add("let registry = main else dhcp")
	case 2:
		add("component node { %s%s }", restart, needsDHCP)
		add("service registry { runs node%s }", firstDomainOf(place))
	default:
		add("component registry%s { %s%s }", firstDomainOf(place), fails(), needsDHCP)
	}

	switch w.IntN(4) {
	case 0:
		add("crew ops x 1 { repairs %s, dhcp }", members)
	case 1:
		add("shock every %s hits %s each 60%% repair %s", w.soon(), members, w.brief())
	}
	if seed%4 == 3 {
		add("maintenance patch { takes %s every 3d for %s%s }", members, w.brief(), w.oneOf("", " anyway"))
	}
	return strings.Join(lines, "\n") + "\n"
}

// firstDomainOf returns the clause that puts a single component into the first zone, if place is " in zone". For any
// other place it returns "".
func firstDomainOf(place string) string {
	if place == " in zone" {
		return " in zone[1]"
	}
	return ""
}
