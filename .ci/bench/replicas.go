package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// replicaFamilies has small models that each use one feature with n replicas or domains, or a repair crew with other
// features. They show whether the time of a command jumps at some size.
var replicaFamilies = map[string]func(n int) string{
	"byzantine": func(n int) string {
		return fmt.Sprintf(`component vm { fails every 90d repair 1h  fails byzantine every 1y detect 1h repair 3h }
quorum fleet { vm x %d }
`, n) + app
	},
	"common-cause": func(n int) string { return vm + pool(n) + "common cause 5% among fleet\n" + app },
	"crew":         func(n int) string { return vm + pool(n) + crew + app },
	"crew-common-cause": func(n int) string {
		return server + pool(n) + crew + "common cause 1% among fleet\n" + app
	},
	"crew-racks-rolling": func(n int) string {
		return server + fmt.Sprintf(`domain rack[5] { fails every 3y repair 3h }
pool fleet { %d of vm x %d in rack  maintenance every 1mo for 30m 2 at a time }
common cause 1%% among fleet
`, n*8/10, n) + crew + app
	},
	"crew-two-modes": func(n int) string {
		return "component vm { fails every 2y repair 1d  fails disk every 3y repair 4h }\n" + pool(n) + crew + app
	},
	"election": func(n int) string { return vm + fmt.Sprintf("quorum fleet { vm x %d elect 10s }\n", n) + app },
	"health-check": func(n int) string {
		return vm + fmt.Sprintf(`domain zone[3] { fails every 2y repair 2h }
service app { runs %d of vm x %d in zone  health check every 10s fall 3 }
`, n/2, n) + slo
	},
	"inspected-pairs": inspectedPairs,
	"inspected-pool": func(n int) string {
		return "component vm { fails silent every 5y detect every 30d repair 4h }\n" + pool(n) + app
	},
	"peak-load": func(n int) string {
		return fmt.Sprintf(`component vm { fails every 90d repair 1h capacity 100 rps }
service app { demand %d rps daily 17:00-21:00 else %d rps  runs vm x %d }
`, 100*needed(n), 50*needed(n), n) + slo
	},
	"racks": func(n int) string {
		return vm + fmt.Sprintf(`domain rack[%[1]d] { fails every 2y repair 2h }
service app { runs %[2]d of vm x %[1]d in rack }
`, n, needed(n)) + slo
	},
	"repair-hours": func(n int) string {
		return "component vm { fails every 90d repair 1h during mon-fri 09:00-17:00 }\n" + pool(n) + app
	},
	"ring": ring,
	"rolling": func(n int) string {
		return vm + fmt.Sprintf("pool fleet { %d of vm x %d  maintenance every 1mo for 5m rolling }\n", needed(n), n) + app
	},
	"shock": func(n int) string { return vm + pool(n) + "shock every 1y hits fleet each 10% repair 2h\n" + app },
	"standby": func(n int) string {
		return vm + fmt.Sprintf("standby fleet { %d of vm x %d detect 30s switch 1m }\n", needed(n), n) + app
	},
	"standby-per-domain": func(n int) string {
		return vm + fmt.Sprintf(`domain site[%d] { fails every 2y repair 2h  standby db { vm x 2 detect 30s switch 1m } }
service app { needs %d of site.db }
`, n, needed(n)) + slo
	},
	"tolerates": func(n int) string { return vm + pool(n) + "service app { needs fleet tolerates 5m }\n" + slo },
	"wear-out": func(n int) string {
		return "component vm { fails every weibull(shape 2, scale 2y) repair 8h }\n" + pool(n) + app
	},
}

// The lines that most of replicaFamilies share.
const (
	vm     = "component vm { fails every 90d repair 1h }\n"
	server = "component vm { fails every 2y repair 1d }\n"
	crew   = "crew ops x 2 { repairs fleet }\n"
	slo    = "slo app 99%\n"
	app    = "service app { needs fleet }\n" + slo
)

// needed returns how many of n replicas must work.
func needed(n int) int { return n * 9 / 10 }

// pool declares a pool of n replicas.
func pool(n int) string { return fmt.Sprintf("pool fleet { %d of vm x %d }\n", needed(n), n) }

// inspectedPairs returns a service that needs n/2 pairs of components, whose failures only inspections find.
func inspectedPairs(n int) string {
	g := newGenerator(n)
	days := []int{7, 30, 90}
	for _, d := range days {
		g.line("component s%[1]d { fails silent every 20y detect every %[1]dd repair 4h }", d)
	}
	var pairs []string
	for i := range n / 2 {
		g.line("pool p%d { s%d x 2 }", i, days[i%len(days)])
		pairs = append(pairs, fmt.Sprint("p", i))
	}
	g.line("service app { needs %s }", strings.Join(pairs, ", "))
	return g.String() + slo
}

// ring returns a system that needs a path between opposite sites in a ring of n.
func ring(n int) string {
	g := newGenerator(n)
	g.line("domain site[%d] { fails every 2y repair 2h }", n)
	g.line("network ring {")
	g.line("  nodes site")
	for i := range n {
		g.line("  link site[%d] - site[%d] fails every 1y repair 2h", i+1, (i+1)%n+1)
	}
	g.line("}")
	g.line("system app = site[1] reaches site[%d] over ring", n/2)
	g.line("require app.availability >= 99%%")
	return g.String()
}

// replicasTable measures the main commands on each of replicaFamilies, at three sizes. +Inf means over 15 seconds.
func replicasTable(b bench) {
	b.patience = 15 * time.Second
	commands := []string{"check", "eval", "explain"}
	heading := []string{"Family"}
	for _, command := range commands {
		heading = append(heading, code(command)+" at 10, 100 and 400")
	}
	printHeading(1, heading...)
	for _, family := range slices.Sorted(maps.Keys(replicaFamilies)) {
		row := []string{code(family)}
		for _, command := range commands {
			var times []string
			for _, n := range []int{10, 100, 400} {
				times = append(times, fmt.Sprintf("%.2f", b.run(command, b.generate(family, n)).seconds))
			}
			row = append(row, strings.Join(times, ", "))
		}
		printRow(row...)
	}
}
