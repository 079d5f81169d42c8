package modeltest

import (
	"fmt"
	"strings"
)

// Startups returns a small random model that combines start dependencies and cold starts with replicas, failure
// domains, standbys, crews, shocks and maintenance. The service "app" is at the top. Every time is exponential, except
// for the dates of maintenance. One model in four has maintenance. No model can deadlock.
func Startups(seed uint64) string {
	s := &startup{writer: &writer{Rand: newRand(seed, startupsStream)}}
	s.place = s.oneOf("", "", " in rack", " in zone")
	serviceNeedsRegistry := s.IntN(3) == 0 // otherwise the component pod has this start dependency
	instances := s.addApp(serviceNeedsRegistry)
	restart := fmt.Sprintf("fails restart every %s repair %s", s.someDays(), s.shortTime())
	s.addPod(restart, !serviceNeedsRegistry)
	s.addRegistry(restart)

	switch s.IntN(4) {
	case 0:
		s.statement("crew ops x 1 { repairs %s, dhcp }", instances)
	case 1:
		s.statement("shock every %s hits %s each 60%% repair %s", s.someDays(), instances, s.shortTime())
	}
	if seed%4 == 3 {
		s.statement("maintenance patch { takes %s every 3d for %s%s }",
			instances, s.shortTime(), s.oneOf("", " anyway"))
	}
	return strings.Join(s.statements, "\n") + "\n"
}

// A startup holds the model that Startups is writing.
type startup struct {
	*writer        // collects the statements, and draws random text such as times and `fails` clauses
	place   string // the clause that puts the instances of app into failure domains, or ""
}

// failure returns a random `fails` clause that is silent one time in five.
func (s *startup) failure() string { return s.frequentFailure(sometimesSilent) }

// addApp declares the service app, which runs pods itself or needs a standby of them. It returns the name by which a
// crew, a shock or maintenance refers to those pods.
func (s *startup) addApp(needsRegistry bool) (instances string) {
	cycle := s.IntN(4) == 0 // app and secrets need each other
	clauses := ""
	if needsRegistry {
		clauses += "  needs registry to start"
	}
	if cycle {
		clauses += "  needs secrets"
		s.statement("service secrets { %s  needs app }", s.failure())
	}
	hasColdStart := cycle || s.IntN(5) == 0
	if hasColdStart {
		clauses += "  cold start " + s.shortTime()
	}
	clauses += s.oneOf("", "", "", "  needs registry", "  up at 100%")
	canBeStandby := !needsRegistry && !hasColdStart
	if canBeStandby && s.IntN(3) == 0 {
		s.statement("service app { needs pods%s }", clauses)
		s.statement("standby pods { pod x 2%s %s  detect %s switch %s }",
			s.place, s.oneOf("hot", "cold"), s.shortTime(), s.shortTime())
		return "pods.pod"
	}
	replicas := s.oneOf("pod x 1", "pod x 2", "pod x 2", "2 of pod x 3")
	s.statement("service app { runs %s%s%s }", replicas, s.place, clauses)
	return "app.pod"
}

// addPod declares the component pod, and the failure domains that s.place names. restart is a `fails restart` clause
// that the pod may get.
func (s *startup) addPod(restart string, needsRegistry bool) {
	clauses := s.oneOf(restart, restart, restart+" resync "+s.shortTime(), s.failure(), restart+"  "+s.failure())
	if needsRegistry {
		clauses += "  needs registry to start"
	}
	s.statement("component pod { %s }", clauses)
	switch s.place {
	case " in rack":
		s.statement("domain rack { %s%s }", s.failure(), s.oneOf("", "  needs dhcp to start"))
	case " in zone":
		s.statement("domain zone[2] { %s }", s.frequentFailure(neverSilent))
	}
}

// addRegistry declares registry, the start dependency of the app. It is a standby, a fallback, a service or a
// component. addRegistry also declares dhcp, on which the registry may depend in turn. If the registry is a service,
// its instance gets the `fails restart` clause in restart.
func (s *startup) addRegistry(restart string) {
	s.statement("component dhcp { %s }", s.frequentFailure(neverSilent))
	needsDHCP := s.oneOf("", "", "  needs dhcp to start")
	switch s.IntN(5) {
	case 0:
		s.statement("component store { %s }", s.frequentFailure(neverSilent))
		s.statement("standby registry { store x 2 switch %s }", s.oneOf("0s", s.shortTime()))
	case 1:
		s.statement("component main { %s%s }", s.failure(), needsDHCP)
		s.statement("let registry = main else dhcp")
	case 2:
		s.statement("component node { %s%s }", restart, needsDHCP)
		s.statement("service registry { runs node%s }", firstDomainOf(s.place))
	default:
		s.statement("component registry%s { %s%s }", firstDomainOf(s.place), s.failure(), needsDHCP)
	}
}

// firstDomainOf returns the clause that puts a single component into the first zone, if place is " in zone". For any
// other place it returns "".
func firstDomainOf(place string) string {
	if place == " in zone" {
		return " in zone[1]"
	}
	return ""
}
