package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// families has the generator of each family of models. Its argument is the size of the model, or the number of a random
// design. The same argument always gives the same model.
var families = map[string]func(n int) string{
	"design":   design,
	"fleet":    fleet,
	"imported": imported,
	"layers":   layers,
	"spares":   spares,
	"stores":   stores,
	"tasks":    tasks,
	"teams":    teams,
	"tree":     tree,
}

// A generator writes a model, and draws its random choices.
type generator struct {
	*rand.Rand
	strings.Builder
}

// newGenerator returns a generator whose choices depend only on seed.
func newGenerator(seed int) *generator {
	return &generator{Rand: rand.New(rand.NewPCG(uint64(seed), 1))}
}

// line adds a line to the model.
func (g *generator) line(format string, args ...any) { fmt.Fprintf(g, format+"\n", args...) }

// chance returns true with the probability p.
func (g *generator) chance(p float64) bool { return g.Float64() < p }

// pick returns one of choices at random.
func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

// service adds the service with the given number. It has the given clauses and hard dependencies.
func (g *generator) service(number int, clauses string, needs []string) {
	if needs != nil {
		clauses += "  needs " + strings.Join(needs, ", ")
	}
	g.line("service s%d { %s }", number, clauses)
}

// shop adds a system that needs the last three of n services, with a requirement.
func (g *generator) shop(n int) {
	g.line("system shop = series(s%d, s%d, s%d)", max(n-3, 0), max(n-2, 0), n-1)
	g.line("require shop.availability >= 50%%")
}

// databases adds n databases, each with a replica in another zone.
func (g *generator) databases(n int) {
	for i := range n {
		for k, name := range []string{"db", "replica"} {
			g.line("component %s%d in zone[%d] { fails every %dd repair %dm }",
				name, i, (i+k)%3+1, pick(g, 90, 120, 180, 365), pick(g, 5, 10, 12, 20))
		}
	}
}

// tree returns n services with three replicas in three zones. Their hard dependencies form a binary tree.
func tree(n int) string {
	g := newGenerator(n)
	g.line("domain zone[3] { fails every 2y repair 2h }")
	g.line("component pod { fails restart every 20d repair 30s }")
	g.line("component db { fails every 120d repair 25m }")
	g.service(0, "runs 2 of pod x 3 in zone", []string{"db"})
	for i := 1; i < n; i++ {
		g.service(i, "runs 2 of pod x 3 in zone", []string{fmt.Sprint("s", i/2)})
	}
	g.shop(n)
	return g.String()
}

// teams returns n services in teams of 25, with bad deploys and with replicas that can fail silently. Each depends on
// random services of its team and of a platform of 20 services, and perhaps on the database of its team.
func teams(n int) string {
	const team, platform = 25, 20
	g := newGenerator(n)
	g.line("domain zone[3] { fails every 3y repair 2h }")
	g.line("component pod { fails restart every 20d repair 30s  fails silent every 1y detect 2m repair 1m }")
	g.line("deploys 2/w bad 2%% detect 4m rollback 6m hits 10%%")
	g.databases((n + team - 1) / team)
	for i := range n {
		var needs []string
		for range 2 + g.IntN(4) {
			if i%team > 0 && g.chance(0.8) {
				needs = append(needs, fmt.Sprint("s", i/team*team+g.IntN(i%team)))
			} else if i > 0 {
				needs = append(needs, fmt.Sprint("s", g.IntN(min(i, platform))))
			}
		}
		if g.chance(0.4) {
			needs = append(needs, fmt.Sprintf("db%d else replica%[1]d covers 80%%", i/team))
		}
		g.service(i, fmt.Sprintf("runs %d of pod x %d in zone retry 1", pick(g, 1, 2), pick(g, 3, 4)), needs)
	}
	g.shop(n)
	return g.String()
}

// layers returns n services without replicas in six layers. Each depends on random services of any lower layer, and
// perhaps on a random database.
func layers(n int) string {
	const depth = 6
	databases := max(3, n/50)
	g := newGenerator(n)
	g.line("domain zone[3] { fails every 3y repair 2h }")
	g.databases(databases)
	for i := range n {
		var needs []string
		if below := i * depth / n * n / depth; below > 0 { // the number of services in the lower layers
			for range 2 + g.IntN(4) {
				needs = append(needs, fmt.Sprint("s", g.IntN(below)))
			}
		}
		if g.chance(0.4) {
			needs = append(needs, fmt.Sprint(pick(g, "db", "replica"), g.IntN(databases)))
		}
		g.service(i, fmt.Sprintf("fails every %dd repair %dm", pick(g, 30, 60, 90, 180), pick(g, 5, 10, 30)), needs)
	}
	g.shop(n)
	return g.String()
}

// imported returns n services as `nines import kubernetes` writes them: with health checks, hangs and bad deploys. Each
// calls one random earlier service.
func imported(n int) string {
	g := newGenerator(n)
	g.line("deploys 1/w bad 5%% detect 30m rollback 0s hits 25%%")
	g.line("domain cluster { fails every 5y repair 2h }")
	g.line("component pod in cluster {")
	g.line("  fails restart every 60d repair 20s  hangs every 1y for 30m  fails every 130d repair 370s")
	g.line("}")
	for i := range n {
		var needs []string
		if i > 0 {
			needs = append(needs, fmt.Sprint("s", g.IntN(i)))
		}
		const clauses = "runs pod x %d health check every 10s timeout 1s fall 3  fails every 1300d repair 370s"
		g.service(i, fmt.Sprintf(clauses, pick(g, 2, 3, 4)), needs)
	}
	return g.String()
}

// tasks returns one service with n tasks that can fail silently, as `nines import terraform` writes it.
func tasks(n int) string {
	return fmt.Sprintf(`deploys 1/w bad 5%% detect 30m rollback 0s hits 25%%
domain region { fails every 5y repair 3h }
domain zone[2] in region { fails every 3y repair 2h }
component task {
  fails restart every 60d repair 90s
  fails silent every 1y detect 30m repair 90s
  fails every 130d repair 90s
}
service shop { runs task x %d in zone }
`, n)
}

// fleet returns a mission that needs three quarters of n aging replicas, and a job that needs all but four of n others.
func fleet(n int) string {
	return fmt.Sprintf(`mission 5y
component satellite { fails every weibull(shape 1.5, mean 12y) no repair }
component gpu { fails every 12y repair 6h }
service job { needs %d of gpu x %d }
system mission-control = series(job, %d of satellite x %d)
`, n-4, n, 3*n/4, n)
}

// stores returns a system that needs n identical data stores, each with three copies on its own hosts.
func stores(n int) string {
	return fmt.Sprintf(`domain host[10] { fails every 1y repair 1h }
component disk { fails at 3%%/y repair 12h loses data }
store group { disk x 3 in host  read 2  write 2 }
system cluster = all of group x %d
`, n)
}

// spares returns a standby with n active members, and a spare for each 128 of them, but at least two spares.
func spares(n int) string {
	return fmt.Sprintf(`component node { fails every 264d repair 24h }
standby job { %d of node x %d  detect 5m  switch 15m }
system training = job
`, n, n+max(2, n/128))
}
