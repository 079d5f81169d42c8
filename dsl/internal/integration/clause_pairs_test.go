package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// pairedParts declares the names that the clauses below refer to.
const pairedParts = `
domain zone[3] { fails every 2y repair 2h }
component pod { fails every 20d repair 10m }
component db { fails every 120d repair 25m }
component ads { fails every 15d repair 1h }
component dns { fails every 1y repair 1h }
`

// In these clauses, "|" stands before each part that can be removed.
var (
	failureClauses = []string{
		"availability |99.95% |repair 30m", "fails |every 30d |repair 1h", "fails |at 12/y |repair 1h",
		"fails silent |every 1y |detect 5m |repair 1m", "fails silent |every 20y |detect every 6mo |repair 8h",
		"fails restart |every 20d |repair 30s", "hangs |every 10d |for 30s", "fails at 2%/y repair 1d loses |data",
		"fails every 1y repair 4h during |mon-fri 08:00-18:00", "common |cause |5%", "errors |0.1%", "capacity |40%",
	}
	serviceClauses = []string{
		"runs |pod |x 6 |in zone", "runs 2 |of |pod x 3", "runs pod x 3 retry |1",
		"runs pod x 3 health |check |every 10s |timeout 1s |fall 3 |rise 2", "runs pod x 3 eject |for 10s",
		"runs pod x 3 |retry 2 |timeout 1s |deadline 5s", "needs |db", "optional |ads", "needs db or |ads",
		"needs db else |ads |covers 80%", "needs db hits |30%", "needs db tolerates |10m", "needs db to |start",
		"needs db recovers |in 8h", "cold |start 3h", "demand |250 rps |priority high",
		"deploys |5/w |bad 2% |detect 4m |rollback 6m |hits 10%", "deploys |5/w |bad 2% |detect 4m |rollback 6m",
		"deploys |2/d |downtime 20s", "maintenance |every 1mo |for 20m", "maintenance |sun 02:00 |for 1h",
		"hours |mon-fri 08:00-18:00", "up |at 90%", "downtime |costs 5000/h", "slo |99.9%",
		"require recovers |within |1h |with 90%", "survives any zone |within |1h |with 90%",
		"answers in 9ms  require answers |within |300ms |with 99%",
	}
	standbyClauses = []string{
		"detect |30s", "switch |1m", "succeeds |98% |else 30m", "serves |30% |for 20m", "fails to start |2% |else 1h",
		"lag |5s", "fails every 9y repair 1h loses data  backup |every |6h |restore |4h",
	}
	topStatements = []string{
		"deploys |5/w |bad 2% |detect 4m |rollback 6m", "shock |every 1y |hits db, dns |each 50% |repair 1h",
		"common cause |5% |among db, dns", "maintenance m { takes db |every 1w |for 1h }", "up |at 90%",
		"store files { pod x 3 |read 1 |write 3 }", "scenario large { n |= |2 }",
		"require s |recovers |within |1h |with 90%", "require s survives |db |within |1h |with 90%",
		"standby kept { db x 2 lag 5s }  require kept.rpo |<= |1h |in |1y |with |95%",
	}
)

// These are complete clauses and statements, in each spelling with which one can start.
var (
	failureStarts = []string{
		"availability 99.9%", "sla 99.9%", "uptime 99.9%", "starts 99%", "pfd 0.1%", "unavailability 0.1%",
		"fails every 2y repair 2h", "fails 2/y repair 2h", "fails weekly repair 2h",
		"fails hidden every 2y detect 1h repair 2h", "up 2y down 2h", "mtbf 2y mttr 2h", "mttf 2y mttr 2h",
		"MTBF 2y MTTR 2h", "MTTF 2y MTTR 2h", "afr 2% repair 2h", "failure rate 0.001/h repair 2h",
		"lambda 0.001/h mu 0.5/h", "beta 5%", "common cause 5%", "cost 100/mo", "costs 100/mo", "errors 0.2%",
		"replicas 3", "instances 3",
	}
	serviceStarts = []string{
		"needs ads", "requires ads", "depends on ads", "hard ads", "soft ads", "optional ads", "uses ads",
		"30% needs ads", "quorum of pod x 3", "majority of pod x 3", "runs ads x 2", "runs 2 of 3 ads",
		"deploys daily downtime 1m", "releases 1/w downtime 1m", "changes 1/w downtime 1m",
		"deploys every 1w downtime 1m", "maintenance monthly for 1h", "upgrade every 1w for 5m",
		"drain every 1w for 5m", "planned maintenance every 1w for 5m", "business hours weekdays 8am-6pm",
		"hours mon-fri 09:00-17:00", "downtime costs 100/h", "slo 99%", "objective 99%", "target 99%", "goal 99%",
		"promise 99%", "survives any zone", "require recovers within 1h", "require answers within 1s",
	}
	standbyStarts = []string{
		"switch 2m", "failover 2m", "takeover 2m", "switchover 2m", "manual failover 2m", "detection 1m", "mttd 1m",
		"MTTD 1m", "works 90% otherwise 1h", "success 90% else 1h", "coverage 90% else 1h", "returns", "failback",
		"cold", "crew 1", "repair crew 1", "lag 9s",
	}
	topStarts = []string{
		"zone z { fails every 1y repair 1h }", "web: mtbf 1y mttr 1h", "cdn = 99.99%", "slo s 99%",
		"cold standby g { db x 2 }", "failover g { db x 2 }", "template t { needs db }", "deploys daily downtime 1m",
	}
)

// pairPlaces lists models with a hole for two clauses, the clauses to cut short, and the clauses to put after them.
var pairPlaces = []struct {
	model           string
	separator       string
	clauses, starts []string
}{
	{
		model:     "component c { %s }\nservice s { needs dns, c }",
		separator: "  ",
		clauses:   failureClauses,
		starts:    failureStarts,
	},
	{model: "c: %s\nservice s { needs dns, c }", separator: ", ", clauses: failureClauses, starts: failureStarts},
	{
		model:     "service s { needs dns  %s }",
		separator: "  ",
		clauses:   slices.Concat(failureClauses, serviceClauses),
		starts:    slices.Concat(failureStarts, serviceStarts),
	},
	{
		model:     "template t {\n  needs dns\n  %s\n}\nservice s like t",
		separator: "\n  ",
		clauses:   serviceClauses,
		starts:    serviceStarts,
	},
	{model: "standby s { db x 2  %s }", separator: "  ", clauses: standbyClauses, starts: standbyStarts},
	{model: "param n = 1\nservice s { needs dns }\n%s", separator: "\n", clauses: topStatements, starts: topStarts},
}

// incompleteClauses returns each of the clauses without each of its parts in turn, and without its last word.
func incompleteClauses(clauses []string) []string {
	var shorter []string
	for _, clause := range clauses {
		parts := strings.Split(clause, "|")
		for i := 1; i < len(parts); i++ {
			shorter = append(shorter, strings.TrimSpace(strings.Join(slices.Concat(parts[:i], parts[i+1:]), "")))
		}
		whole := strings.Join(parts, "")
		shorter = append(shorter, whole[:strings.LastIndex(whole, " ")])
	}
	slices.Sort(shorter)
	return slices.Compact(shorter)
}

// TestClausePairs puts each incomplete clause that is refused by itself before each spelling that can start a clause.
// The pair must be refused too, unless the second clause completes the first.
func TestClausePairs(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	pairs := 0
	for _, place := range pairPlaces {
		loads := func(clauses string) bool {
			_, diagnostics := dsl.Load("m.nines", fmt.Appendf([]byte(pairedParts), place.model, clauses), dsl.Options{})
			// An error in a requirement is only a warning, but keeps its code.
			return !slices.ContainsFunc(diagnostics, func(d model.Diagnostic) bool { return d.IsError() })
		}
		for _, first := range incompleteClauses(place.clauses) {
			if loads(first) {
				continue
			}
			for _, second := range place.starts {
				pairs++
				pair := first + place.separator + second
				if loads(pair) && !completes(first, second) {
					t.Errorf("%q is refused, but this loads: %s", first, fmt.Sprintf(place.model, pair))
				}
			}
		}
	}
	if pairs < 4636 {
		t.Errorf("%d pairs, want at least 4636", pairs)
	}
}

// completes reports whether the start of the second clause supplies what the first clause lacks.
func completes(first, second string) bool {
	switch second {
	case "30% needs ads":
		lastWord := first[strings.LastIndex(first, " ")+1:]
		return slices.Contains([]string{"cause", "hits", "errors", "covers", "slo", "at", "with"}, lastWord)
	case "quorum of pod x 3", "majority of pod x 3":
		return first == "needs" || first == "needs db or"
	case "sla 99.9%", "pfd 0.1%", "survives any zone": // the two form one requirement
		return first == "slo"
	case "cost 100/mo", "costs 100/mo":
		return first == "downtime"
	}
	return false
}

// TestIncompleteClause checks that a missing option is reported, although a synonym follows the clause.
func TestIncompleteClause(t *testing.T) {
	for src, want := range map[string]string{
		"component db { fails every 1y repair 1h }\n" +
			"service api { needs db  deploys 10/w bad 5% rollback 15m  slo 99.95% }": "`deploys` needs `detect`",
		"component db { hangs every 1d  mtbf 1y mttr 1h }\nservice api { needs db }":                  "`hangs` needs `for`",
		"component c { fails every 1y repair 1h }\nservice s { needs c  hangs every 10d  slo 99.9% }": "`hangs` needs `for`",
	} {
		_, got := dsl.Load("m.nines", []byte(src), dsl.Options{})
		if len(got) != 1 || got[0].Code != "E011" || !strings.HasPrefix(got[0].Summary, want) {
			t.Errorf("%s\ngot %v, want only E011: %s", src, got, want)
		}
	}
}
