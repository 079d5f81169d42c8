package langtest

import (
	"fmt"
	"strings"
)

// dependency returns something that a service can need, with at most depth levels of services and expressions.
func (w *writer) dependency(depth int) string {
	if len(w.dependencies) > 0 && (w.room <= 0 || w.IntN(2) == 0 && w.usesOften("shared dependencies", 4)) {
		return w.oneOf(w.dependencies...)
	}
	var name string
	if depth == 0 || w.room < 2*w.repeats || w.IntN(3) == 0 {
		name = w.component(1)
	} else {
		name = w.composite(depth)
	}
	w.dependencies = append(w.dependencies, name)
	return name
}

// composite is like dependency, but always declares something new that is more than a single component.
func (w *writer) composite(depth int) string {
	switch n := w.IntN(16); {
	case n < 5 && depth > 1:
		return w.standbyOfServices(depth)
	case n < 8:
		return w.service(depth)
	case n < 11:
		name := w.newName("e")
		w.statement("let %s = %s", name, w.expression(depth))
		return name
	case n == 11 && w.usesOften("network", 4):
		return w.network()
	}
	return w.group()
}

// expression combines two or three dependencies.
func (w *writer) expression(depth int) string {
	a, b := w.dependency(depth-1), w.dependency(depth-1)
	switch {
	case w.uses("covers"):
		return fmt.Sprintf(w.oneOf("%s else %s covers %s", "%s covers %[3]s else %[2]s"), a, b, w.percent(30, 90))
	case w.uses("mix"):
		return fmt.Sprintf("mix(70%% %s, 30%% %s)", a, b)
	case w.IntN(3) == 0 && w.uses("not"):
		return fmt.Sprintf("%s or not(%s)", a, b)
	case w.uses("tolerated operand"):
		return fmt.Sprintf("(%s tolerates %s) or %s", a, w.delay(), b)
	case w.IntN(4) == 0:
		format := w.oneOf("2 of (%s, %s, %s)", "2 of (%s, %s, %s)", "parallel(%s, %s, %s)", "%s else %s else %s")
		return fmt.Sprintf(format, a, b, w.dependency(depth-1))
	}
	return a + w.oneOf(" and ", " or ", " else ") + b
}

// service declares a service, and returns its name.
func (w *writer) service(depth int) string {
	name := w.newName("a")
	var body string
	if w.usesOften("demand", 2) {
		body += " demand 100 rps" + w.option("%s else 30 rps", w.weeklyHours()) + w.option("priority %s", w.oneOf("high", "low"))
	}
	if w.room >= 2*w.repeats && w.IntN(3) == 0 {
		body += " runs " + w.balanced(w.members) + w.option("tolerates %s", w.delay())
		if w.uses("maintenance of a service") {
			body += " maintenance " + w.schedule() + w.usually("rolling") + w.option("renews")
		}
		body += w.option("crew 1")
	} else if depth > 1 && w.uses("replicas of a service") {
		body += w.replicatedService(depth)
	}
	for range 1 + w.IntN(2) {
		body += w.need(depth - 1)
	}
	if w.usesOften("deploys", 2) {
		body += " " + w.deploys()
	} else {
		body += w.option("no deploys")
	}
	if w.uses("failures of a service") {
		body += " " + w.sharedFailure()
	}
	body += w.option("fails %s repair %s hits %s", w.often(), w.repair(), w.percent(10, 90))
	body += w.option("up at %s", w.percent(40, 99)) + w.option("hours %s", w.weeklyHours()) + w.option("downtime costs 70/h")
	if w.withPods {
		pods := name + "-pods"
		w.statement("let %s = any of pod x 12", pods)
		body += " needs " + pods
	}
	w.statement("service %s%s {%s }", name, w.place(), body)
	return name
}

// replicatedService returns a `runs` clause for two replicas of another service.
func (w *writer) replicatedService(depth int) string {
	outer := w.scope
	w.repeats *= 2
	cell := w.service(depth - 1)
	w.repeats /= 2
	w.scope = outer
	text := fmt.Sprintf(" runs %s x 2", cell)
	if w.IntN(2) == 0 {
		text += w.activeActive()
	}
	return text + w.option("retry 1")
}

// activeActive returns the options of an active-active failover.
func (w *writer) activeActive() string {
	return " detect " + w.delay() + w.usually("switch %s", w.delay()) + w.option("hits 40%%")
}

// need returns a clause with one dependency of a service.
func (w *writer) need(depth int) string {
	if w.room >= 2*w.repeats && w.uses("active-active") {
		return fmt.Sprintf(" needs 1 of (%s, %s)%s", w.dependency(depth), w.dependency(depth), w.activeActive())
	}
	if w.IntN(4) == 0 {
		return " needs " + w.expression(max(depth, 1))
	}
	x := w.dependency(depth)
	switch {
	case w.uses("soft dependency"):
		return " optional " + x
	case w.uses("start dependency"):
		return fmt.Sprintf(" needs %s to start%s", x, w.usually("cold start %s", w.repair()))
	case w.uses("calls"):
		network := w.newName("n")
		w.statement("network %s { loss %s%s }", network, w.percent(0.05, 2), w.option("delay 20ms"))
		options := w.option("timeout 1s") + w.usually("retry 1") + " over " + network
		return " calls " + x + options + w.option("tolerates %s", w.delay()) + w.option("demand 60 rps")
	case w.uses("cache"):
		cache := w.newName("h")
		w.statement("cache %s { %s x 1 hit %s before %s }", cache, w.component(1), w.percent(30, 95), x)
		return fmt.Sprintf(" needs %s via %s", x, cache)
	}
	options := w.option("hits %s", w.percent(10, 90)) + w.option("retry 1") + w.option("demand 60 rps")
	if w.usesOften("tolerates", 2) {
		options += " tolerates " + w.delay()
	}
	return " needs " + x + options + w.option("recovers in %s", w.delay())
}

func (w *writer) deploys() string {
	text := fmt.Sprintf("deploys %d/w bad %s detect %s rollback %s", 2+w.IntN(6), w.percent(3, 20), w.randomDelay(), w.delay())
	return text + w.usually("hits %s", w.percent(10, 90)) + w.option("drops 20s") + w.option("downtime %s", w.duration(10, 5*minute))
}

// standbyOfServices declares a standby whose members are regions or other services, and returns its name.
func (w *writer) standbyOfServices(depth int) string {
	n := 2 + w.IntN(5)/4
	if w.usesOften("shared dependencies", 4) {
		w.dependency(0)
	}
	var members string
	if w.IntN(2) == 0 {
		members = w.regions(n, depth)
	} else {
		list := make([]string, n)
		for i := range list {
			if w.uses("component beside a service") {
				list[i] = w.component(1)
			} else {
				list[i] = w.service(depth - 1)
			}
		}
		members = "(" + strings.Join(list, ", ") + ")"
	}
	if n > 2 && w.uses("several active services") {
		members = "2 of " + members
	}
	name := w.newName("g")
	w.statement("standby %s { %s%s%s }", name, members, w.failover(), w.groupClauses())
	return name
}

// regions declares an array of n failure domains with a service in each, and returns the path of those services.
func (w *writer) regions(n, depth int) string {
	name := w.newName("r")
	outer := w.scope
	outerStatements := w.statements
	w.statements = nil
	w.repeats *= n
	w.reserve(1)
	if w.IntN(2) == 0 {
		w.statement("%s", w.failure())
	}
	service := w.service(depth - 1)
	w.repeats /= n
	inside := strings.Join(w.statements, "\n  ")
	for _, declared := range w.hardware[len(outer.hardware):] {
		outer.hardware = append(outer.hardware, name+"."+declared)
	}
	w.scope = outer
	w.statements = outerStatements
	w.statement("domain %s[%d] {\n  %s\n}", name, n, inside)
	return name + "." + service
}
