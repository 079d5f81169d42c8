package integration

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// This file generates the pairs of texts for TestEquivalentTexts. All models use the components p and db, and the
// failure domains z.

var rewritings = []struct {
	name  string
	texts rewriting
}{
	{"runs a group, or needs it", runsOrNeedsGroup},
	{"runs replicas, or runs their pool", runsOwnOrNamedPool},
	{"runs replicas, or needs their pool", runsOrNeedsPool},
	{"runs with a failover time, or needs with it", runsOrNeedsFailover},
	{"a count in the pool, or before its name", countInPoolOrClause},
	{"a clause, or its statement", clauseOrStatement},
	{"a template, or its expansion", templateOrExpansion},
	{"copies, or written out", copiesOrWrittenOut},
	{"wrapped in a service", wrappedInService},
	{"wrapped in a domain", wrappedInDomain},
	{"each replica wrapped in a service", replicasWrapped},
	{"statements in reverse order", reversed},
	{"members in another order", membersShuffled},
	{"one tier, or two equal tiers", oneOrTwoTiers},
}

// A generator writes random parts of models.
type generator struct{ *rand.Rand }

// oneOf returns one of the choices.
func (g *generator) oneOf(choices ...string) string { return choices[g.IntN(len(choices))] }

// maybe returns one of the choices half of the time, and otherwise "".
func (g *generator) maybe(choices ...string) string {
	if g.IntN(2) == 0 {
		return ""
	}
	return g.oneOf(choices...)
}

// lines joins statements into a model.
func lines(statements ...string) string { return strings.Join(statements, "\n") }

// block returns a declaration, such as `service s { needs db }`.
func block(head string, clauses ...string) string {
	return head + " { " + strings.Join(strings.Fields(strings.Join(clauses, " ")), " ") + " }"
}

const (
	zones     = "domain z[3] { fails every 100d repair 2h }"
	database  = "component db { fails every 20d repair 1h }"
	crash     = "fails every 5d repair 3h"
	silent    = "fails silent every 7d detect 2h repair 1h"
	hangs     = "hangs every 3d for 10m"
	latency   = "answers in lognormal(median 60ms, p99 500ms)"
	badDeploy = "deploys 5/w bad 20% detect 40m rollback 20m"
)

// failures returns the failure modes of a component.
func (g *generator) failures() string {
	return g.oneOf(crash, crash, silent, hangs, "fails restart every 4d repair 1h resync 30m")
}

// members returns replicas of p for a pool or a `runs` clause.
func (g *generator) members() string {
	return g.oneOf("p x 2", "p x 3", "2 of p x 3") + g.maybe(" in z")
}

// pool returns the declaration of p, and the members and options of a pool of p. The clauses of a service that make
// use of the declaration come last.
func (g *generator) pool() (component, body, clauses string) {
	extra := g.maybe("errors 2%", "capacity 40 rps", latency)
	options := g.maybe("retry 1") + " " + g.maybe("health check every 5m fall 3", "eject for 10m timeout 1s")
	switch {
	case extra == latency && !strings.Contains(options, "timeout"):
		options += g.oneOf(" timeout 300ms", " deadline 400ms", " timeout 300ms deadline 400ms")
	case extra == "capacity 40 rps":
		clauses = "demand 70 rps"
	}
	return block("component p", g.failures(), extra), g.members() + " " + options, clauses
}

// group returns the declarations of p and of a group g of any kind.
func (g *generator) group() string {
	if g.IntN(3) == 0 {
		component, body, _ := g.pool()
		return lines(component, block("pool g", body, g.maybe("fails together every 30d repair 1h")))
	}
	members := "p x 3" + g.maybe(" in z")
	whole := g.maybe("fails together every 30d repair 1h", "common cause 10%", "maintenance every 1w for 1h")
	return lines(block("component p", g.oneOf(crash, silent)), g.oneOf(
		block("quorum g", members, g.maybe("elect 5m"), whole),
		block("standby g", "p x 2", "detect 5m switch 10m", g.maybe("succeeds 90% else 1h", "returns"), whole),
		block("vote g", members),
		block("bft g", "p x 4"),
		block("store g", members, "read 2 write 2"),
		block("service g", "runs 2 of", members),
		"let g = 2 of "+members,
	))
}

// ownClauses returns clauses of a service that do not concern its replicas.
func (g *generator) ownClauses() string {
	return strings.Join([]string{
		g.maybe("fails every 50d repair 1h", "availability 99.9% repair 1h", "errors 1%"),
		g.maybe(badDeploy, badDeploy+" hits 30%", "deploys 1/d downtime 1m"),
		g.maybe("needs db", "needs db hits 30%", "needs db else 50%", "uses db", "needs db tolerates 10m"),
	}, " ")
}

// replicaClause returns a clause of a service that applies to its replicas.
func (g *generator) replicaClause() string {
	return g.oneOf(
		"deploys 1/d drops 1m",
		"maintenance every 1w for 1h rolling",
		"common cause 10%",
		"crew 1",
		"needs registry to start",
	)
}

const registry = "component registry { fails every 10d repair 6h }"

func runsOrNeedsGroup(g *generator) (first, second string) {
	rest := lines(zones, database, g.group())
	option, own := g.maybe("tolerates 10m"), g.ownClauses()
	return lines(rest, block("service s", "runs g", option, own)), lines(rest, block("service s", "needs g", option, own))
}

func runsOwnOrNamedPool(g *generator) (first, second string) {
	component, body, demand := g.pool()
	clause := g.replicaClause()
	if clause != "deploys 1/d drops 1m" { // the other clauses cannot be combined with all failures and options
		component, body, demand = block("component p", crash), g.members()+g.maybe(" retry 1"), ""
	}
	name, caller := "s", ""
	if g.IntN(3) == 0 {
		name, caller = "t", lines("network n { loss 1% }", "service s { calls t retry 1 over n }")
	}
	rest := lines(zones, registry, component, caller)
	return lines(rest, block("service "+name, demand, "runs", body, clause)),
		lines(rest, block("service "+name, demand, "runs g", clause), block("pool g", body))
}

func runsOrNeedsPool(g *generator) (first, second string) {
	component, body, demand := g.pool()
	rest, own := lines(zones, database, component), g.ownClauses()
	return lines(rest, block("service s", demand, "runs", body, own)),
		lines(rest, block("pool g", body), block("service s", demand, "needs g", own))
}

func runsOrNeedsFailover(g *generator) (first, second string) {
	rest := block("component p", g.oneOf(crash, silent, hangs))
	members := g.oneOf("1 of p x 2", "1 of p x 3", "2 of p x 3")
	delay := g.oneOf("switch 5m", "detect 2m switch 5m", "switch 5m hits 20%")
	return lines(rest, block("service s", "runs", members, delay)), lines(rest, g.oneOf(
		block("service s", "needs", members, delay),
		lines(block("service s", g.oneOf("runs g", "needs g"), delay), block("pool g", members)),
	))
}

func countInPoolOrClause(g *generator) (first, second string) {
	rest := lines(zones, block("component p", g.failures()))
	members := "p x 3" + g.maybe(" in z")
	whole := g.maybe("fails together every 30d repair 1h", "maintenance every 1w for 1h")
	if g.IntN(2) == 0 {
		rest = lines(zones, block("component p", crash))
		return lines(rest, block("quorum g", members, whole), "service s { needs g }"),
			lines(rest, block("quorum g", members, whole), "service s { needs 2 of g }")
	}
	options := g.maybe("retry 1") + " " + g.maybe("health check every 5m fall 3")
	return lines(rest, block("pool g", "2 of", members, options, whole), "service s { runs g }"),
		lines(rest, block("pool g", members, options, whole), "service s { runs 2 of g }")
}

func clauseOrStatement(g *generator) (first, second string) {
	// Each way to declare replicas has room for a clause, and names the replicas for a statement.
	ways := []struct{ text, replicas string }{
		{"component p { %s CLAUSE }\nservice s { runs 2 of p x 3 }", "p"},
		{"component p { %s CLAUSE }\nservice s { needs 2 of p x 3 }", "p"},
		{"component p { %s CLAUSE }\nsystem s = 2 of p x 3", "p"},
		{"component p { %s CLAUSE }\nstore s { p x 3 read 2 write 2 }", "p"},
		{"component p[3] { %s CLAUSE }\nservice s { runs 2 of p }", "p"},
		{"component p[3] { %s }\nservice s { runs 2 of p CLAUSE }", "p"},
		{"component p { %s }\nservice s { runs 2 of p x 3 CLAUSE }", "s.p"},
		{"component p { %s }\nservice s { needs 2 of p x 3 CLAUSE }", "s.p"},
		{"component p, q { %s }\nservice s { runs 1 of (p, q) CLAUSE }", "p, q"},
		{"component p, q { %s }\nservice s { runs 1 of (p x 2, q x 1) CLAUSE }", "s.p, s.q"},
		{"component p { %s }\npool g { 2 of p x 3 CLAUSE }\nservice s { needs g }", "g"},
		{"component p { %s }\nquorum g { p x 3 CLAUSE }\nservice s { needs g }", "g"},
		{"component p { %s }\nstandby g { p x 2 switch 5m CLAUSE }\nservice s { needs g }", "g"},
	}
	forms := []struct{ clause, statement string }{
		{"common cause 10%", "common cause 10%% among %s"},
		{"crew 1", "crew c x 1 { repairs %s }"},
		{"maintenance every 1w for 1h rolling", "maintenance m { takes %s every 1w for fixed(1h) }"},
	}
	if g.IntN(5) == 0 { // a default for the file
		clause := g.oneOf(badDeploy, badDeploy+" hits 30% drops 1m", "up at 60%")
		rest, runs := lines(zones, block("component p", g.failures())), "runs "+g.members()
		return lines(rest, block("service s", runs, clause)), lines(clause, rest, block("service s", runs))
	}
	way, form := ways[g.IntN(len(ways))], forms[g.IntN(len(forms))]
	text := fmt.Sprintf(way.text, crash)
	return strings.Replace(text, "CLAUSE", form.clause, 1),
		lines(strings.Replace(text, "CLAUSE", "", 1), fmt.Sprintf(form.statement, way.replicas))
}

func templateOrExpansion(g *generator) (first, second string) {
	rest := lines(zones, database, registry, block("component p", crash))
	clauses := []string{"runs " + g.members(), g.replicaClause(), g.ownClauses(), g.maybe("up at 60%")}
	if g.IntN(3) == 0 {
		clauses[0] = "runs 2 of p"
		clauses = append([]string{"replicas 3"}, clauses...)
	}
	var inherited, own []string
	for _, c := range clauses {
		if g.IntN(3) == 0 {
			own = append(own, c)
		} else {
			inherited = append(inherited, c)
		}
	}
	// The template also has settings that the service overrides.
	switch text := strings.Join(own, " "); {
	case strings.Contains(text, "up at"):
		inherited = append(inherited, "up at 99%")
	case strings.Contains(text, "deploys") && !strings.Contains(strings.Join(inherited, " "), "deploys"):
		inherited = append(inherited, "no deploys")
	}
	template := block("template t", inherited...)
	if g.IntN(3) == 0 {
		template = lines(block("template base", inherited...), "template t like base")
	}
	return lines(rest, block("service s", clauses...)), lines(rest, template, block("service s like t", own...))
}

func copiesOrWrittenOut(g *generator) (first, second string) {
	onComponent := g.maybe("common cause 10%", "errors 1%")
	rest := lines(zones, "external dns { fails every 200d repair 1h }", block("component p", crash, onComponent))
	clauses := "runs p x 2 " + g.ownClauses()
	if onComponent == "" {
		clauses += " " + g.maybe("crew 1", "common cause 10%")
	}
	if !strings.Contains(clauses, "crew") { // written out, two crews would repair it
		clauses += " " + g.maybe("needs dns")
	}
	users := []string{"service s { runs 1 of %s }", "service s { needs 1 of %s }", "system s = all of %s"}
	if !strings.Contains(clauses, "tolerates") {
		users = append(users, "standby g { %s switch 5m }\nservice s { needs g }")
	}
	user := g.oneOf(users...)
	place := g.maybe(" in z")
	service := block("service c", clauses)
	if g.IntN(3) == 0 {
		service = lines(block("template t", clauses), "service c like t")
	}
	first = lines(rest, database, service, fmt.Sprintf(user, "c x 2"+place))
	second = lines(rest, fmt.Sprintf(user, "(d1.c, d2.c)"))
	for i := range 2 {
		head := fmt.Sprintf("domain d%d", i+1)
		if place != "" {
			head += fmt.Sprintf(" in z[%d]", i+1)
		}
		second = lines(second, head+" {", database, block("service c", clauses), "}")
	}
	return first, second
}

// anyModel returns the statements of a model from one of the rewritings that need no other.
func (g *generator) anyModel() string {
	sources := []rewriting{
		runsOrNeedsGroup, runsOwnOrNamedPool, runsOrNeedsPool, runsOrNeedsFailover, clauseOrStatement, clauseOrStatement,
		templateOrExpansion, copiesOrWrittenOut,
	}
	first, second := sources[g.IntN(len(sources))](g)
	return g.oneOf(first, second)
}

func wrappedInService(g *generator) (first, second string) {
	component, body, demand := g.pool()
	rest, clauses := lines(zones, database, component), "runs "+body+" "+g.ownClauses()
	threshold := g.maybe("up at 60%")
	wrapper := g.oneOf("needs t", "runs t", "runs t x 1", "needs series(t)", "runs 1 of (t)")
	return lines(rest, block("service s", demand, clauses, threshold)),
		lines(rest, block("service t", clauses), block("service s", demand, wrapper, threshold))
}

func wrappedInDomain(g *generator) (first, second string) {
	first = g.anyModel()
	var outside, inside string
	for line := range strings.SplitSeq(first, "\n") {
		keyword, _, _ := strings.Cut(line, " ")
		if keyword == "deploys" || keyword == "up" { // a default for the whole file
			outside = lines(outside, line)
		} else {
			inside = lines(inside, line)
		}
	}
	return first, lines(outside, "domain w {", inside, "}")
}

func replicasWrapped(g *generator) (first, second string) {
	failures := g.oneOf(crash, silent, hangs, silent+" "+crash)
	members := g.oneOf("%s x 2", "%s x 3", "2 of %s x 3", "all of %s x 2", "%s x 3 retry 1", "%s x 2 retry 1")
	if g.IntN(4) == 0 { // A pool counts the retries of errors as if all members were up, so leave them out.
		failures, members = crash+" errors 2%", g.oneOf("%s x 2", "2 of %s x 3")
	}
	rest := block("component p", failures)
	return lines(rest, block("service s", "runs", fmt.Sprintf(members, "p"))),
		lines(rest, block("service c", g.oneOf("runs p", "needs p")), block("service s", "runs", fmt.Sprintf(members, "c")))
}

func membersShuffled(g *generator) (first, second string) {
	members := []string{"a", "b", "c", "d"}[:3+g.IntN(2)]
	var declarations []string
	for _, name := range members {
		own := g.oneOf("capacity 100 rps", "capacity 150 rps  errors 1%", "capacity 300 rps  errors 5%")
		declarations = append(declarations, block("service "+name, g.oneOf(crashes, "fails every 90d repair 1h"), own))
	}
	text := func() string {
		g.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
		shop := block("service s", "demand 280 rps", "runs 1 of ("+strings.Join(members, ", ")+")")
		return lines(append(declarations, shop)...)
	}
	return text(), text()
}

// oneOrTwoTiers adds a tier whose replicas fail together with those of the first, and so reject nothing further.
func oneOrTwoTiers(g *generator) (first, second string) {
	capacity, demand := g.oneOf("capacity 40 rps", "capacity 70 rps"), "demand 100 rps"
	if g.IntN(2) == 0 {
		capacity, demand = g.oneOf("capacity 40%", "capacity 70%"), ""
	}
	rest := lines(block("domain z[3]", crashes), block("component p", "never fails", capacity))
	runs := "runs " + g.oneOf("p x 3", "2 of p x 3", "p x 4") + " in z"
	return lines(rest, block("service s", demand, runs)),
		lines(rest, block("service t", runs), block("service s", demand, runs, "needs t"))
}

func reversed(g *generator) (first, second string) {
	first = g.anyModel()
	statement := ""
	for line := range strings.SplitSeq(first, "\n") {
		statement += line + "\n"
		if strings.Count(statement, "{") > strings.Count(statement, "}") {
			continue
		}
		second = statement + second
		statement = ""
	}
	return first, second
}
