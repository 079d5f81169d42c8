package syntax

// examples shows each statement and clause by its keyword. The backticks let the tests find and load them.
var examples = map[string]string{
	"model":       "`model \"Web shop\"`",
	"mission":     "`mission 30d`",
	"currency":    "`currency EUR`",
	"param":       "`param replicas = 3`",
	"component":   "`component db { fails every 90d repair 1h }`",
	"domain":      "`domain zone[3] { fails every 3y repair 2h }`",
	"service":     "`service shop { needs web, db }`",
	"pool":        "`pool web { 2 of pod x 3 retry 1 }`",
	"quorum":      "`quorum etcd { node x 3 elect 5s }`",
	"vote":        "`vote sensors { sensor x 3 }`",
	"bft":         "`bft ledger { node x 4 }`",
	"standby":     "`standby db { pg x 2 detect 10s switch 20s }`",
	"crew":        "`crew ops x 1 { repairs web, db }`",
	"maintenance": "`maintenance patches { takes web, db every 1mo for 10m }`",
	"common":      "`common cause 5% among disk`",
	"shock":       "`shock every 2y hits web, db each 10% repair 4h`",
	"network":     "`network wan { nodes a, b  link a - b fails every 1y repair 2h }`",
	"detector":    "`detector hb { heartbeat 1s timeout 5s over wan }`",
	"store":       "`store files { disk x 3 read 1 write 2 }`",
	"cache":       "`cache pages { redis x 1 hit 90% before db }`",
	"system":      "`system shop = series(web, db)`",
	"let":         "`let backend = series(web, db)`",
	"require":     "`require shop.availability >= 99.9%`",
	"scenario":    "`scenario \"Large\" { replicas = 5 }`",
	"use":         "`use \"payments.nines\" as payments`",
	"set":         "`set payments.replicas = 5`",

	"fails":          "`fails every 90d repair 4h`",
	"hangs":          "`hangs every 30d for 2m`",
	"availability":   "`availability 99.9% repair 1h`",
	"unavailability": "`unavailability 0.1% repair 1h`",
	"never":          "`never fails`, or `fails every 5y no repair`",
	"capacity":       "`capacity 200 rps`",
	"costs":          "`costs 200/mo`",
	"answers":        "`answers in 80ms`",
	"errors":         "`errors 0.1%`",
	"backup":         "`backup every 1d restore 4h`",
	"repaired":       "`repaired by ops`",
	"runs":           "`runs 2 of pod x 3`",
	"deploys":        "`deploys 5/w bad 2% detect 4m rollback 6m`",
	"no":             "`no deploys`",
	"needs":          "`needs web, db`",
	"uses":           "`optional search`",
	"calls":          "`calls db retry 2 over wan`",
	"up":             "`up at 95%`",
	"demand":         "`demand 900 rps`",
	"downtime":       "`downtime costs 5000/h`",
	"priority":       "`priority high`",
	"cold":           "`cold start 3h`",
	"hours":          "`hours mon-fri 08:00-18:00`",
	"nodes":          "`nodes a, b`",
	"link":           "`link a - b fails every 1y repair 2h`",
	"delay":          "`delay 20ms`",
	"loss":           "`loss 0.1%`",
	"timing":         "`timing synchronous 200ms`",
	"partition":      "`partition a from rest every 1y repair 2h`",

	"maintenance" + inBody: "`maintenance every 30d for 20m`",
	"common" + inBody:      "`common cause 5%`",
	"crew" + inBody:        "`crew ops`",
}

// inBody is appended to the keyword of a clause, to distinguish it from a statement with the same keyword.
const inBody = " (clause)"

// noKeyword is the example key for an error outside any particular statement or clause.
const noKeyword = ""

// clauseExampleKey returns the key in examples for the clause that starts with keyword. That is usually keyword itself.
// If a statement has the same keyword, the key has a suffix, as in "crew (clause)".
func clauseExampleKey(keyword string) string {
	if examples[keyword+inBody] != "" {
		return keyword + inBody
	}
	return keyword
}

// exampleHelp returns the help for an error that has no more specific advice. The help shows examples[key], and is ""
// if there is no such example. want is what the parser expected. If it expected the value of a param, the help shows
// some possible values instead.
func exampleHelp(key string, want expectation) string {
	if want.kind == wantValue && (key == "param" || key == "set" || key == noKeyword) {
		return "Write a value such as `3`, `30m` or `99.9%`."
	}
	if examples[key] == "" {
		return ""
	}
	return "Follow this example: " + examples[key] + "."
}

// settingHelp returns general advice on what to write in the body of the given kind of statement, such
// as "service". It is used for an unknown clause when no specific advice applies.
func settingHelp(kind string) string {
	help := map[string]string{
		"service": "Describe the service by its dependencies and replicas, as in `needs db` or `runs 2 of pod x 3`.",
		"network": "Describe the network by its nodes and links, as in `link a - b fails every 1y repair 2h`.",
	}
	if text := help[kind]; text != "" {
		return text
	}
	return "Describe how the " + kind + " fails, as in `fails every 30d repair 1h` or `availability 99.9%`."
}
