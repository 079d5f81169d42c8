package langtest

import "fmt"

// group declares a pool, a quorum, a standby, a voting group or a store, and returns its name.
func (w *writer) group() string {
	name := w.newName("g")
	switch w.IntN(10) {
	case 0, 1:
		w.statement("pool %s { %s%s }", name, w.balanced(w.members), w.groupClauses())
	case 2, 3:
		w.statement("quorum %s { %s%s%s }", name, w.members(3), w.usually("elect %s", w.randomDelay()), w.groupClauses())
	case 4:
		byzantine := fmt.Sprintf(" fails byzantine %s detect %s repair %s", w.often(), w.delay(), w.repair())
		w.statement("%s %s { %s }", w.oneOf("vote", "bft"), name, w.replicas(3+w.IntN(2), byzantine))
	case 5:
		w.store(name)
	default:
		w.standby(name)
	}
	w.hardware = append(w.hardware, name)
	return name
}

// balanced returns the members and the options of a pool or of a `runs` clause. members declares the members.
func (w *writer) balanced(members func(n int, clauses ...any) string) string {
	n := 2 + w.IntN(2)
	text := fmt.Sprintf("%d of %s", 1+w.IntN(n), members(n))
	switch {
	case w.usesOften("health check", 2):
		text += w.healthCheck() + w.option("rise 2")
	case w.uses("eject"):
		return text + fmt.Sprintf(" eject for %s timeout 1s%s", w.delay(), w.usually("retry 1"))
	}
	if w.usesOften("retry", 2) {
		text += " retry 1" + w.oneOf("", "", " on connect-failure")
	}
	if w.uses("timeout of a try") {
		text += " timeout 1s" + w.usually("deadline 3s")
	}
	return text
}

func (w *writer) healthCheck() string {
	return fmt.Sprintf(" health check every %s%s fall %d", w.duration(20, 10*minute), w.option("timeout 5s"), 1+w.IntN(3))
}

// groupClauses returns the clauses that affect a pool, a quorum or a standby as a whole.
func (w *writer) groupClauses() string {
	text := w.option("fails together %s repair %s", w.often(), w.repair())
	if w.uses("maintenance of a group") {
		text += " maintenance " + w.schedule() + w.usually("rolling") + w.option("renews")
	}
	return text
}

// dataLoss returns a failure mode that destroys the data of a component.
func (w *writer) dataLoss() string {
	return fmt.Sprintf(" fails %s repair %s loses%s data", w.often(), w.duration(4*hour, 2*day), w.option("60%%"))
}

func (w *writer) backup() string {
	return fmt.Sprintf(" backup every 6h restore %s", w.repair())
}

func (w *writer) store(name string) {
	body := w.replicas(2+w.IntN(2), w.dataLoss()) + " read 1 write 2"
	if w.uses("fragments") {
		body = "fragments 2 of " + w.replicas(3, w.dataLoss())
	}
	if w.usesOften("backup", 2) {
		body += w.backup()
	}
	w.statement("store %s { %s }", name, body)
}

// standby declares a standby of components.
func (w *writer) standby(name string) {
	var members, options string
	switch {
	case w.uses("several active components"):
		members = "2 of " + w.members(3)
	case w.uses("starts on demand"):
		spare := w.newName("c")
		w.reserve(1)
		w.statement("component %s { fails to start %s%s  fails %s while running repair %s }",
			spare, w.percent(3, 40), w.usually("repair %s", w.repair()), w.often(), w.repair())
		members = w.component(1) + ", " + spare
	case w.uses("shared spare"):
		spare := w.component(1)
		other := w.newName("g")
		w.statement("standby %s { %s, %s switch %s }", other, w.component(1), spare, w.delay())
		w.dependencies = append(w.dependencies, other)
		members = w.component(1) + ", " + spare
	case w.uses("backup"):
		members = w.members(2, w.dataLoss())
		options = w.backup()
	default:
		members = w.members(2 + w.IntN(4)/3)
	}
	if w.usesOften("spares", 3) {
		options += " " + w.oneOf("cold", "warm 30%")
	}
	w.statement("standby %s { %s%s%s%s }", name, members, options, w.failover(), w.groupClauses())
}

// failover returns the options that any standby can have.
func (w *writer) failover() string {
	var text string
	switch {
	case w.IntN(2) == 0 && w.uses("detector"):
		text = " detect " + w.detector() + w.usually("fenced")
	case w.uses("health check of a standby"):
		text = w.healthCheck()
	default:
		text = w.usually("detect %s", w.randomDelay())
	}
	text += w.usually("switch %s", w.randomDelay())
	switch {
	case w.usesOften("succeeds", 2):
		text += " succeeds " + w.percent(60, 95) + w.usually("else %s", w.repair())
	case w.uses("failed failovers"):
		text += fmt.Sprintf(" fails %s repair %s", w.percent(5, 40), w.repair())
	}
	if w.usesOften("returns", 3) {
		text += " returns"
	}
	text += w.option("serves %s for %s", w.percent(20, 90), w.delay()) + w.option("lag 5s")
	if w.uses("needs of a failover") {
		text += " needs " + w.dependency(0)
	}
	return text
}

// detector declares a failure detector with its network, and returns its name.
func (w *writer) detector() string {
	network := w.newName("n")
	name := w.newName("h")
	messages := w.oneOf("loss 1%", "loss 3% timing asynchronous", "timing synchronous 10s", "timing partial 10s")
	w.statement("network %s { delay uniform(10ms, 1s) %s }", network, messages)
	w.statement("detector %s { heartbeat 2m timeout 4m over %s }", name, network)
	return name
}

// network declares three components that a network connects, and returns a dependency on their connections.
func (w *writer) network() string {
	nodes := w.newName("c")
	name := w.newName("n")
	w.reserve(3)
	w.statement("component %s[3]%s { %s }", nodes, w.place(), w.failure())
	w.hardware = append(w.hardware, nodes)
	body := w.usually("partition %s[1] from rest %s repair %s", nodes, w.often(), w.repair())
	if w.IntN(2) == 0 {
		w.reserve(2)
		for i := 1; i <= 2; i++ {
			body += fmt.Sprintf(" link %s[%d] - %[1]s[%[3]d] fails every %s repair %s", nodes, i, i+1, w.life(), w.repair())
		}
	}
	w.statement("network %s { nodes %s%s }", name, nodes, body)
	if w.IntN(2) == 0 {
		quorum := w.newName("g")
		w.statement("quorum %s { %s over %s%s }", quorum, nodes, name, w.usually("elect %s", w.delay()))
		return quorum
	}
	return w.oneOf(
		fmt.Sprintf("(%s[1] reaches %[1]s[3] over %s)", nodes, name),
		fmt.Sprintf("(connected(%s[1], %[1]s[2]) over %s)", nodes, name),
	)
}
