// Package forms shows the ways to write a clause. The parser and the compiler put them into the help for a clause that
// has leftover words, or a value of the wrong kind.
package forms

// Of returns sentences that show the forms of the clause that starts with keyword, or of an option with several
// forms, such as "repair". It returns "" for any other word.
func Of(keyword string) string { return byKeyword[keyword] }

const (
	availability = "Write `availability 99.9%`, or `availability 99.9% repair 1h` with the mean length of an outage. " +
		"For a time per year, write `unavailability 4h/y`."
	dependency = "Separate dependencies with commas. Each can have options, as in `needs db hits 30%`, " +
		"`needs db tolerates 5m`, `needs db retry 2`, `needs db via CACHE` or `needs registry to start`."
	reducedService = "For a spare that needs time to reach full service, write `serves 30% for 20m`."
)

var byKeyword = map[string]string{
	"fails": "A failure has the form `fails every 90d repair 4h` or `fails at 4/y detect 5m repair 4h`. " +
		"For the probability that it works, write `availability 99.9%`.",
	"repair": "Give one time, as in `repair 1h`, or a sum of steps, as in `repair 10m + 30m`. " +
		"If some repairs take longer, give a mixture, as in `repair hyperexponential(70%: 2m, 30%: 1h)`.",
	"warm": "Give the failure rate of an idle member as a percentage of the active member's rate, as in `warm 30%`. " +
		reducedService,
	"serves":         reducedService,
	"hangs":          "A hang has the form `hangs every 30d for 2m` or `hangs at 4/y for 2m`.",
	"availability":   availability,
	"unavailability": availability,
	"errors": "Give the share of requests that fail at random, as in `errors 0.1%`. " +
		"For outages, write `fails at 4/y repair 1h`.",
	"capacity": "Give a request rate, as in `capacity 200 rps`, or a share of the demand, as in `capacity 50%`.",
	"costs":    "Give an amount per period, as in `costs 200/mo`.",
	"answers":  "Give a latency, as in `answers in 80ms` or `answers in lognormal(median 80ms, p99 400ms)`.",
	"runs": "Replicas have the form `runs 2 of pod x 3 in zone`, with options as in " +
		"`runs pod x 3 health check every 10s fall 3 retry 1 timeout 1s`.",
	"needs": dependency,
	"uses":  dependency,
	"calls": "A call has the form `calls db timeout 500ms retry 2` or `calls db retry 2 over wan`.",
	"deploys": "Deploys have the form `deploys 5/w bad 2% detect 4m rollback 6m`. " +
		"If each one causes an outage, write `deploys 5/w downtime 30s`.",
	"demand":      "Give a request rate, as in `demand 900 rps` or `demand 900 rps mon-fri else 100 rps`.",
	"up":          "Give the share of requests that must succeed, as in `up at 95%`.",
	"common":      "Give the share of failures that take down all replicas, as in `common cause 5%`.",
	"maintenance": "Maintenance has the form `maintenance every 30d for 20m` or `maintenance sun 02:00 for 1h rolling`.",
}
