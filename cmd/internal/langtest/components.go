package langtest

import "fmt"

// component declares a component of which n will exist, and returns its name.
func (w *writer) component(n int, clauses ...any) string {
	w.reserve(n)
	name := w.newName("c")
	keyword := "component"
	if n == 1 && w.uses("external") {
		keyword = "external"
	}
	isRenewed := w.IntN(2) == 0 && w.uses("renewed component")
	body := w.failures()
	if isRenewed {
		body = w.wearOut()
	}
	body += w.option("capacity %d rps", 40+w.IntN(80))
	body += w.option("errors %s", w.percent(0.1, 3))
	body += w.option("answers in %dms", 50+w.IntN(200))
	body += w.option("costs 40/mo")
	if n > 1 {
		body += w.option("common cause %s", w.percent(3, 50))
	}
	if w.repeats == 1 && w.uses("crew of a failure") {
		body += fmt.Sprintf("  fails %s repair %s by %s", w.often(), w.repair(), w.sharedCrew())
	}
	if isRenewed {
		body += " maintenance " + w.schedule() + " renews"
	} else if w.IntN(2) == 0 && w.uses("maintenance of a component") {
		body += " maintenance " + w.schedule()
	}
	if len(w.dependencies) > 0 && w.uses("start of a component") {
		body += " needs " + w.oneOf(w.dependencies...) + " to start"
	}
	if len(w.domains) > 0 && w.uses("several domains") {
		body += " needs " + w.oneOf(w.domains...)
	}
	w.statement("%s %s%s { %s%s }", keyword, name, w.place(), body, fmt.Sprint(clauses...))
	w.hardware = append(w.hardware, name)
	return name
}

// sharedCrew returns the name of a crew to which failures can be assigned, and declares it on first use.
func (w *writer) sharedCrew() string {
	if w.crew == "" {
		w.crew = w.newName("k")
		w.statement("crew %s x 1", w.crew)
	}
	return w.crew
}

// place returns a clause that puts a declaration into a single failure domain, or "".
func (w *writer) place() string {
	if len(w.domains) == 0 || w.IntN(2) == 0 {
		return ""
	}
	return " in " + w.oneOf(w.domains...)
}

// failures returns the clauses that say how a component fails.
func (w *writer) failures() string {
	switch {
	case w.IntN(3) == 0 && w.uses("never fails"):
		return "never fails"
	case w.IntN(3) == 0 && w.usesOften("fixed probability", 2):
		return w.probability()
	case w.uses("sla"):
		return fmt.Sprintf("availability %s repair %s", w.percent(97, 99.9), w.duration(10*minute, 4*hour))
	case w.IntN(2) == 0 && w.uses("no repair"):
		return fmt.Sprintf("fails every %s no repair", w.randomTime("aging", 30*w.meanLife()))
	case w.uses("long repairs"):
		return fmt.Sprintf("fails every %s repair %s", format(10*w.meanLife()), w.duration(day, 10*day))
	case w.uses("several failure modes"):
		return w.failure() + "  " + w.failure()
	}
	return w.failure()
}

// wearOut returns a failure mode whose rate depends on the age, so that renewals matter. It may be permanent.
func (w *writer) wearOut() string {
	shape := w.oneOf("0.7", "2", "4")
	if w.IntN(3) == 0 {
		return fmt.Sprintf("fails every weibull(shape %s, mean %s) no repair", shape, format(3*w.meanLife()))
	}
	return fmt.Sprintf("fails every weibull(shape %s, mean %s) repair %s", shape, format(w.meanLife()/2), w.repair())
}

// probability returns an availability without a repair time. Now and then it is 0.
func (w *writer) probability() string {
	if w.IntN(5) == 0 {
		return "availability 0%"
	}
	return "unavailability " + w.percent(0.1, 5)
}

// sharedFailure returns the clause that says how a failure domain or a whole service fails.
func (w *writer) sharedFailure() string {
	if w.IntN(3) == 0 && w.usesOften("fixed probability", 2) {
		return w.probability()
	}
	return w.failure()
}

// failure returns one failure mode of a component, a failure domain or a service.
func (w *writer) failure() string {
	switch {
	case w.usesOften("silent", 1.5):
		return fmt.Sprintf("fails silent every %s detect %s repair %s", w.life(), w.randomDelay(), w.repair())
	case w.uses("restart"):
		return fmt.Sprintf("fails restart %s repair %s%s", w.often(), w.delay(), w.usually("resync %s", w.delay()))
	case w.IntN(2) == 0 && w.uses("byzantine"):
		return fmt.Sprintf("fails byzantine %s detect %s repair %s", w.often(), w.delay(), w.repair())
	case w.uses("hangs"):
		return fmt.Sprintf("hangs %s for %s", w.often(), w.repair())
	case w.IntN(2) == 0 && w.uses("inspection"):
		return fmt.Sprintf("fails silent every %s detect every %s%s repair %s",
			format(5*w.meanLife()), w.oneOf("1d", "2d", "1w"), w.usually("from 7h"), w.repair())
	case w.IntN(2) == 0 && w.uses("repair hours"):
		return fmt.Sprintf("fails every %s repair %s %s", format(3*w.meanLife()), w.repair(), w.shift("during"))
	}
	return fmt.Sprintf("fails%s every %s repair %s", w.option("stop"), w.life(), w.repair())
}

// shift returns the working hours of a repair. pausing is the keyword for hours outside which the repair pauses.
func (w *writer) shift(pausing string) string {
	return w.oneOf(pausing, "oncall") + " " + w.weeklyHours()
}

// failureDomains may declare a failure domain and an array of zones, into which later declarations go.
func (w *writer) failureDomains() {
	if w.usesOften("domain", 2) {
		name := w.newName("d")
		w.reserve(1)
		w.statement("domain %s { %s }", name, w.sharedFailure())
		w.domains = append(w.domains, name)
		w.dependencies = append(w.dependencies, name)
	}
	if w.usesOften("zones", 3) {
		name := w.newName("z")
		n := 2 + w.IntN(2)
		w.reserve(n)
		w.statement("domain %s[%d]%s { %s }", name, n, w.place(), w.sharedFailure())
		w.zones = name
		w.domains = append(w.domains, name+"[1]")
	}
}

// replicas declares a component, and returns the members of a group of n replicas of it.
func (w *writer) replicas(n int, clauses ...any) string {
	members := fmt.Sprintf("%s x %d", w.component(n, clauses...), n)
	switch {
	case w.zones == "":
		return members
	case w.uses("counted zones"):
		return fmt.Sprintf("%s in %s x 2", members, w.zones)
	case w.uses("listed zones"):
		return fmt.Sprintf("%s in (%s[2], %[2]s[1])", members, w.zones)
	}
	return members + w.usually("in %s", w.zones)
}

// members returns the n members of a group of components, which are replicas or different components.
func (w *writer) members(n int, clauses ...any) string {
	if w.IntN(3) > 0 {
		return w.replicas(n, clauses...)
	}
	list := w.component(1, clauses...)
	for range n - 1 {
		list += ", " + w.component(1, clauses...)
	}
	return "(" + list + ")"
}

// couplings may add statements that tie the declared components together.
func (w *writer) couplings() {
	if len(w.hardware) == 0 {
		return
	}
	if w.usesOften("crew", 2) {
		options := w.option("travel %s", w.delay()) + w.option("costs 900/mo")
		if w.uses("crew hours") {
			options += " " + w.shift("hours")
		}
		w.statement("crew %s x %d { repairs %s%s }", w.newName("k"), 1+w.IntN(4)/3, w.someOf(4, w.hardware), options)
	}
	if w.usesOften("shock", 2) {
		w.statement("shock %s hits %s each %s repair %s", w.often(), w.someOf(3, w.hardware), w.percent(20, 100), w.repair())
	}
	if w.uses("common cause") {
		w.statement("common cause %s among %s", w.percent(3, 50), w.oneOf(w.hardware...))
	}
	if w.usesOften("maintenance", 2) {
		w.statement("maintenance %s { takes %s %s }", w.newName("m"), w.someOf(2, w.hardware), w.schedule()+w.option("renews"))
	}
}

// schedule returns the options of scheduled maintenance.
func (w *writer) schedule() string {
	when := "every " + w.oneOf("1d", "3d", "1w") + w.option("from 5h")
	if w.uses("dated maintenance") {
		when = w.oneOf("03:00", "sun 03:00", "mon-fri 23:00")
	}
	when += " for " + w.randomDelay()
	if w.IntN(2) == 0 && w.uses("maintenance window") {
		when = "sat 02:00-04:00"
	}
	return when + w.option("anyway") + w.option("announced") +
		w.option("%s at a time", w.oneOf("2", "all")) + w.option("drops %s", w.duration(10, 5*minute))
}
