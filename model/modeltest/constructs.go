package modeltest

import (
	"fmt"
	"strings"
)

// Each method in this file adds one language feature to a random model. A method "offers" the names that it declares, so
// that w.operand can pick them for a later expression. The prefix of a name shows its kind, such as "c" for a component,
// "g" for a group, "a" for a service and "z" for a failure domain.

// nestedDomains declares a region with two zones, and three components in those zones. It offers a random one of the
// components, and a random "k of" them, as operands for later expressions.
func (w *writer) nestedDomains() {
	region := w.newName("r")
	zone := w.newName("z")
	c := w.newName("c")
	w.statement("domain %s { %s }", region, w.stopFailure())
	w.statement("domain %s[2] in %s { %s  %s }", zone, region, w.stopFailure(), w.hiddenFailure("silent"))
	w.statement("component %s[3] in %s { %s }", c, zone, w.failureModes())
	w.offer(fmt.Sprintf("%s[%d]", c, 1+w.IntN(3)))
	w.offer(fmt.Sprintf("%d of %s", 1+w.IntN(3), c))
}

// group declares a random pool, quorum, vote or BFT group of three or four members that can give wrong answers. It
// offers the group as an operand for later expressions.
func (w *writer) group() {
	c := w.newName("c")
	g := w.newName("g")
	w.statement("component %s { %s  %s }", c, w.failureModes(), w.hiddenFailure("byzantine"))
	n := 3 + w.IntN(2)
	switch w.IntN(4) {
	case 0:
		w.statement("pool %s { %d of %s x %d retry %d }", g, 1+w.IntN(n), c, n, w.IntN(3))
	case 1:
		w.statement("quorum %s { %s x %d }", g, c, n)
	case 2:
		w.statement("vote %s { %s x %d }", g, c, n)
	case 3:
		w.statement("bft %s { %s x %d }", g, c, n)
	}
	w.offer(g)
}

// service declares a service with instances, hard and soft dependencies and bad deploys, and a second service that
// needs it. It offers both services as operands for later expressions.
func (w *writer) service() {
	pod := w.newName("c")
	dependency := w.newName("a")
	caller := w.newName("a")
	w.statement("component %s { %s }", pod, w.failureModes())
	deploys := "deploys " + w.formatRate(w.between(day, 30*day))
	deploys += " bad " + w.percent(0.01, 5)
	deploys += " detect " + w.duration(minute, hour)
	deploys += " rollback " + w.duration(minute, hour)
	deploys += " hits " + w.percent(1, 100)
	w.statement("service %s { runs %s x 2 retry 1  needs %s  uses %s  %s }",
		dependency, pod, w.operand(), w.operand(), deploys)
	w.statement("service %s { %s  needs %s  up at %s }",
		caller, w.failureModes(), w.list([]string{w.wrap(dependency), w.operand()}), w.percent(30, 100))
	w.offer(dependency)
	w.offer(caller)
}

// standby declares a hot, warm or cold standby of two or three members whose automatic failover can fail. It makes the
// standby available to later expressions, crews and shocks.
func (w *writer) standby() {
	c := w.newName("c")
	g := w.newName("g")
	w.statement("component %s { %s }", c, w.failureModes())
	spareKind := w.oneOf("hot", "warm 30%", "cold")
	members := 2 + w.IntN(2)
	times := fmt.Sprintf("detect %s switch %s", w.duration(second, minute), w.duration(second, hour))
	failure := fmt.Sprintf("succeeds %s else %s", w.percent(50, 100), w.duration(hour, 10*day))
	w.statement("standby %s { %s x %d %s %s %s }", g, c, members, spareKind, times, failure)
	w.parts = append(w.parts, w.offer(g))
}

// election declares a quorum of three members that elects a leader. It makes the quorum available to later
// expressions, crews and shocks.
func (w *writer) election() {
	c := w.newName("c")
	g := w.newName("g")
	w.statement("component %s { %s }", c, w.failureModes())
	w.statement("quorum %s { %s x 3 elect %s }", g, c, w.duration(second, minute))
	w.parts = append(w.parts, w.offer(g))
}

// crew declares one more component, and a crew of one or two people that repairs everything in w.parts. It leaves out
// the crew if the test asks for a model without repairs.
func (w *writer) crew() {
	w.component(w.newName("c"))
	name := w.newName("k")
	size := 1 + w.IntN(2)
	if !w.Unrepaired {
		w.statement("crew %s x %d { repairs %s }", name, size, strings.Join(w.parts, ", "))
	}
}

// store declares a replicated or erasure-coded store in three failure domains. Both its disks and the domains can lose
// data. It offers the store and its reads as operands for later expressions.
func (w *writer) store() {
	hall := w.newName("z")
	disk := w.newName("c")
	g := w.newName("g")
	w.statement("domain %s[3] { %s }", hall, w.stopFailure("loses data"))
	w.statement("component %s { %s  %s }", disk, w.stopFailure("loses data"), w.restartFailure())
	n := 2 + w.IntN(3)
	if w.IntN(2) == 0 {
		w.statement("store %s { %s x %d in %s read 1 write %d }", g, disk, n, hall, n)
	} else {
		w.statement("store %s { fragments 2 of %s x %d in %s }", g, disk, n+1, hall)
	}
	w.offer(g)
	w.offer(g + ".read")
}

// network declares a ring of three nodes with failing links and a partition, and a quorum over that network. It offers
// a `reaches` test, a `connected` test and the quorum as operands for later expressions.
func (w *writer) network() {
	node := w.newName("z")
	c := w.newName("c")
	net := w.newName("n")
	w.statement("domain %s[3] { %s }", node, w.stopFailure())
	w.statement("component %s[3] in %s { %s }", c, node, w.failureModes())
	links := make([]string, 3)
	for i := range links {
		from, to := 1+i, 1+(i+1)%3 // the last node links to the first; indexes in a model start at 1
		links[i] = fmt.Sprintf("link %s[%d] - %s[%d] %s", node, from, node, to, w.stopFailure())
	}
	every := w.mttf()
	partition := fmt.Sprintf("partition %s[1] from rest every %s repair %s",
		node, w.formatTime(every), w.duration(second, every/20))
	w.statement("network %s { nodes %s  %s  %s }", net, node, strings.Join(links, "  "), partition)
	w.offer(fmt.Sprintf("(%s[1] reaches %s[2] over %s)", c, c, net))
	w.offer(fmt.Sprintf("(all of %s connected)", net))
	g := w.newName("g")
	w.statement("quorum %s { (%s) over %s }", g, w.list([]string{c + "[1]", c + "[2]", c + "[3]"}), net)
	w.offer(g)
}

// calls declares two services, of which one calls the other over a lossy network, with up to two retries. It offers
// both services as operands for later expressions.
func (w *writer) calls() {
	net := w.newName("n")
	callee := w.newName("a")
	caller := w.newName("a")
	w.statement("network %s { loss %s }", net, w.percent(0.001, 20))
	w.statement("service %s { %s  needs %s }", callee, w.failureModes(), w.operand())
	modes := w.failureModes()
	call := fmt.Sprintf("calls %s retry %d over %s", callee, w.IntN(3), net)
	w.statement("service %s { %s  %s  uses %s }", caller, modes, call, w.operand())
	w.offer(callee)
	w.offer(caller)
}

// capacity adds to the random model a service of three instances with limited capacity, which uses a disk through a
// cache. It can become overloaded when an instance or the cache fails. It offers the service as an operand for later
// expressions.
func (w *writer) capacity() {
	pod := w.newName("c")
	disk := w.newName("c")
	cache := w.newName("h")
	s := w.newName("a")
	w.statement("component %s { %s capacity 100 rps }", pod, w.failureModes())
	w.statement("component %s { %s capacity %d rps }", disk, w.failureModes(), 50+w.IntN(300))
	w.statement("cache %s { %s x 1 hit %s before %s }", cache, pod, w.percent(10, 99), disk)
	demand := 100 + w.IntN(200)
	upAt := w.percent(30, 100)
	w.statement("service %s { demand %d rps  runs %s x 3  needs %s via %s  up at %s }",
		s, demand, pod, disk, cache, upAt)
	w.offer(s)
}

// commonCause declares three components with a common cause of failure, and makes them available to crews and shocks.
// It offers a random "k of" them as an operand for later expressions.
func (w *writer) commonCause() {
	c := w.newName("c")
	w.statement("component %s[3] { %s }", c, w.failureModes())
	w.statement("common cause %s among %s", w.percent(0.1, 99), c)
	w.parts = append(w.parts, c)
	w.offer(fmt.Sprintf("%d of %s", 1+w.IntN(3), c))
}

// shock declares a new component, and a shock that can fail it together with a random component or group from w.parts.
func (w *writer) shock() {
	every := w.mttf()
	other := w.oneOf(w.parts...)
	c := w.newName("c")
	w.component(c)
	w.statement("shock every %s hits %s each %s %s",
		w.formatTime(every), w.list([]string{other, c}), w.percent(0.1, 100), w.repair(every))
}

// aging declares two components whose time to failure or repair time is not exponential. It adds the first one to the
// series system that every random model has (see [Line]). It offers two operands: the first component, and either
// "1 of" or "2 of" the pair.
func (w *writer) aging() {
	every := w.between(year, 1e6*year)
	mean := w.formatTime(every)
	exponentialRepair := w.repair(every)
	lognormalRepair := w.ifRepaired(fmt.Sprintf("repair lognormal(median %s, sigma 1)", w.duration(minute, day)))
	mode := w.oneOf(
		fmt.Sprintf("fails every weibull(shape 3, mean %s) %s", mean, exponentialRepair),
		fmt.Sprintf("fails every weibull(shape 0.7, mean %s) %s", mean, lognormalRepair),
		fmt.Sprintf("fails every erlang(4, mean %s) %s", mean, exponentialRepair),
		fmt.Sprintf("fails every %s %s", mean, lognormalRepair),
	)
	c := w.newName("c")
	w.statement("component %s[2] { %s }", c, mode)
	w.line = append(w.line, w.offer(c+"[1]"))
	w.offer(fmt.Sprintf("%d of %s", 1+w.IntN(2), c))
}

// availabilities adds to the random model two components that have an availability instead of a failure rate. Only one
// has a repair time. It offers both as operands for later expressions.
func (w *writer) availabilities() {
	for _, clauses := range []string{
		"unavailability " + w.percent(1e-6, 50),
		"availability " + w.percent(50, 99.999) + " repair " + w.duration(minute, 10*day),
	} {
		w.statement("component %s { %s }", w.offer(w.newName("c")), clauses)
	}
}

// detector declares a standby that is watched by a heartbeat detector over a lossy network, with or without fencing.
func (w *writer) detector() {
	c := w.newName("c")
	net := w.newName("n")
	detector := w.newName("d")
	g := w.newName("g")
	w.statement("component %s[2] { %s }", c, w.stopFailure())
	w.statement("network %s { nodes %s delay lognormal(median %s, sigma 1) loss %s }",
		net, c, w.formatTime(0.1), w.percent(0.01, 1))
	w.statement("detector %s { heartbeat %s timeout %s over %s }", detector, w.formatTime(1), w.formatTime(3), net)
	w.statement("standby %s { %s detect %s switch %s %s }",
		g, c, detector, w.duration(second, minute), w.oneOf("", "fenced"))
	w.parts = append(w.parts, w.offer(g))
}

// lanes declares a system with many components: a bus in series with several redundant lanes. Each lane is a series of
// units, and the units of the first three lanes may have cold spares.
func (w *writer) lanes() {
	bus := w.newName("c")
	unit := w.newName("c")
	w.statement("component %s { %s }", bus, w.stopFailure())
	every := w.mttf()
	repair := ""
	if w.IntN(2) == 0 {
		repair = w.repair(every)
	}
	w.statement("component %s { %s }", unit, w.fails("stop", every, repair))
	hasSpares := w.IntN(2) == 0
	length := 2 + w.IntN(3)
	lanes := make([]string, 2+w.IntN(7))
	for i := range lanes {
		if !hasSpares || i >= 3 {
			lanes[i] = fmt.Sprintf("all of %s x %d", unit, length)
			continue
		}
		units := make([]string, length)
		for j := range units {
			units[j] = w.newName("g")
			w.statement("standby %s { %s x 2 cold }", units[j], unit)
		}
		lanes[i] = "series(" + w.list(units) + ")"
	}
	system := w.offer(w.newName("s"))
	w.statement("system %s = series(%s, parallel(%s))", system, w.wrap(bus), w.list(lanes))
}

// failover declares a standby whose members are two or three whole services, and offers it as an operand for later
// expressions. At random, a service has a partial fallback, the failover needs a controller, or the standby fails back.
func (w *writer) failover() {
	stacks := make([]string, 2+w.IntN(2))
	for i := range stacks {
		stacks[i] = w.newName("a")
		first := w.newName("c")
		second := w.newName("c")
		w.statement("component %s { %s }", first, w.failureModes())
		w.statement("component %s { %s }", second, w.stopFailure())
		if w.IntN(3) == 0 { // a service with a partial fallback, which may answer only some of its requests
			w.statement("service %s { needs %s else %s covers %s  up at %s }",
				stacks[i], w.wrap(first), w.wrap(second), w.percent(50, 100), w.percent(30, 90))
		} else {
			w.statement("service %s { needs %s }", stacks[i], w.list([]string{w.wrap(first), w.wrap(second)}))
		}
	}
	needs := ""
	if w.IntN(3) == 0 {
		controller := w.newName("c")
		w.statement("component %s { %s }", controller, w.stopFailure())
		needs = "needs " + w.wrap(controller)
	}
	g := w.newName("g")
	times := fmt.Sprintf("detect %s switch %s", w.duration(second, hour), w.duration(second, hour))
	failback := w.oneOf("", "returns")
	w.statement("standby %s { (%s) %s %s %s }", g, strings.Join(stacks, ", "), times, needs, failback)
	w.offer(g)
}

// spares declares either one standby with two active members, or two standbys that share a spare. It offers the
// standbys as operands for later expressions.
func (w *writer) spares() {
	c := w.newName("c")
	g := w.newName("g")
	w.statement("component %s { %s }", c, w.failureModes())
	spareKind := w.oneOf("hot", "warm 30%", "cold")
	times := fmt.Sprintf("detect %s switch %s", w.duration(second, minute), w.duration(second, hour))
	if w.IntN(2) == 0 {
		w.statement("standby %s { 2 of %s x %d %s %s }", g, c, 3+w.IntN(2), spareKind, times)
		w.offer(g)
		return
	}
	other := w.newName("g")
	left := w.newName("c")
	right := w.newName("c")
	w.statement("component %s { %s }", left, w.failureModes())
	w.statement("component %s { %s }", right, w.failureModes())
	w.statement("standby %s { (%s, %s) %s %s }", g, left, c, spareKind, times)
	w.statement("standby %s { (%s, %s) %s %s }", other, right, c, spareKind, times)
	w.offer(g)
	w.offer(other)
}
