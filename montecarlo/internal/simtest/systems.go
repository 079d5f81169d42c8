package simtest

import (
	"fmt"
	"math/rand/v2"

	"nines/model"
)

// Clockwork returns a parallel system of two parts with fixed times:
//
//	a fails every 10 h, back after 10 h: down in [10,20) [30,40) [50,60) [70,80) ...
//	b fails every 20 h, back after 10 h: down in [20,30) [50,60) [80,90) ...
//
// At 20 h, a comes back at the instant at which b fails. Both are down in [50,60), and again every 60 h.
func Clockwork() *model.System {
	b := NewBuilder()
	first := b.One(ByLaw(Fixed(10*Hour), Fixed(10*Hour)))
	return b.Target("clockwork", b.AtLeast(1, first, b.One(ByLaw(Fixed(20*Hour), Fixed(10*Hour)))))
}

// WithStandbys returns a series of standbys with two members each, with n parts in all.
func WithStandbys(n int, mode model.Mode) *model.System {
	b := NewBuilder()
	var stores []int
	for range n / 2 {
		stores = append(stores, b.Standby(&model.Waiting{
			Rate:     1,
			Detect:   Exponential(10),
			Switch:   Exponential(20),
			Succeeds: model.ProbOf(0.98),
			Else:     Exponential(30 * Minute),
		}, b.Fresh(2, mode)))
	}
	return b.Target("all", b.Series(stores...))
}

// SpareNodes returns a model of a standby that needs k of n nodes. failure describes a node, and options the failover.
func SpareNodes(k, n int, failure, options string) string {
	return fmt.Sprintf("component node { %s }\nstandby job { %d of node x %d  %s }\nsystem training = job\n",
		failure, k, n, options)
}

// SolvableDesign returns a design with a rare region outage and failovers that rarely fail. It also has some of these:
// a daily peak, on-call hours, service hours, a tolerated dependency, a vendor without a repair time, or a crew.
func SolvableDesign(seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 80))
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	features := []struct{ vendor, crew, shop string }{
		{shop: "demand 250 rps daily 17:00-21:00 else 90 rps"},
		{vendor: "fails every 1y repair 1h oncall 08:00-20:00"},
		{vendor: "fails every 4mo repair 1h oncall mon-fri 08:00-20:00", shop: "hours daily 06:00-22:00"},
		{shop: "needs queue tolerates 20m"},
		{vendor: "availability 99.99%"},
		{vendor: "availability 99.99%", shop: "demand 250 rps daily 17:00-21:00 else 90 rps"},
		{crew: "crew dba x 1 { repairs db }"},
	}
	f := features[int(seed)%len(features)]
	if f.vendor == "" {
		f.vendor = "availability " + pick("99.999%", "99.99%") + " repair 20m"
	}
	return fmt.Sprintf(`domain region { fails every %s repair %s }
		domain zone[3] in region { fails every %s repair 2h }
		component vendor { %s }
		component queue { fails every 60d repair 15m }
		component pod { fails every %s repair %s capacity 100 rps }
		component pg { fails every %s repair %s }
		%s
		standby db { pg x 2 detect 30s switch 1m succeeds %s }
		service shop {
			runs %s in zone
			needs vendor, db
			deploys 2/w bad %s detect 5m rollback 5m
			%s
		}
		slo shop 99.9%%`,
		pick("5y", "30y"), pick("3h", "12h"), pick("1y", "4y"), f.vendor, pick("10d", "60d"), pick("1m", "30m"),
		pick("60d", "200d"), pick("1h", "8h"), f.crew, pick("95% else 30m", "99.5% else 3h", "99.95% else 1d"),
		pick("pod x 3", "2 of pod x 3", "pod x 4"), pick("0.2%", "2%"), f.shop)
}

// TwoSites returns a model of a standby that fails over only when all databases of a site are down at once. east and
// west are the failure clauses of each site's databases. West has ten times as many bad deploys as east, which is
// active at the start.
func TwoSites(east, west string, databases int) string {
	return fmt.Sprintf(`
component small { %s }
component large { %s }
service east { needs any of small x %[3]d  deploys 1/w bad 1%%  detect 5m rollback 5m }
service west { needs any of large x %[3]d  deploys 1/w bad 10%% detect 5m rollback 5m }
standby site { east, west  detect 5m  switch 10m }
`, east, west, databases)
}

// Aging is a model with four components that age and one that does not.
const Aging = `
		component a { fails every weibull(mean 9h, shape 2) repair 1h }
		component b { fails every weibull(mean 8h, shape 1.5) repair lognormal(mean 2h, sigma 1) }
		component c { fails silent every lognormal(mean 17h, sigma 0.5) detect fixed(1h) repair 2h }
		component d { fails every 19h repair 1h }
		system s = series(1 of a x 2, b, c, d)
	`
