package montecarlo

import (
	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// specModels returns the models whose reference values are in expected.json, by file name.
func specModels() map[string]*model.System {
	return map[string]*model.System{
		"01-series-parallel.nines": seriesParallel(),
		"02-bridge.nines":          bridge(),
		"03-microservices.nines":   microservices(),
		"04-zones.nines":           zones(),
		"05-pool.nines":            threePods(),
		"06-voting.nines":          voting(),
		"07-standby.nines":         standbys(),
		"08-crew.nines":            workshop(),
		"11-deploys.nines":         deploys(),
		"12-cycle.nines":           circle(),
	}
}

// seriesParallel builds a site that needs a load balancer, one of two web servers and a database.
func seriesParallel() *model.System {
	b := simtest.NewBuilder()
	b.Sys.Mission = model.Year
	lb, web, db := b.One(simtest.Stop(180*day, 30*minute)), b.Fresh(2, simtest.Stop(30*day, hour)), b.One(simtest.Stop(model.Year, 4*hour))
	return b.Target("site", b.Series(lb, b.AtLeast(1, web...), db))
}

// bridge builds a system of five components with four overlapping paths, any of which is enough.
func bridge() *model.System {
	m := simtest.NewBuilder()
	m.Sys.Mission = 30 * day
	a, b := m.One(simtest.Stop(20*day, 3*hour)), m.One(simtest.Stop(35*day, 5*hour))
	c, d := m.One(simtest.Stop(10*day, 2*hour)), m.One(simtest.Stop(50*day, 8*hour))
	e := m.One(simtest.Stop(15*day, hour))
	return m.Target("bridge", m.AtLeast(1, m.Series(a, d), m.Series(b, e), m.Series(a, c, e), m.Series(b, c, d)))
}

// microservices builds two services with a shared dependency, a soft dependency and a fallback.
func microservices() *model.System {
	b := simtest.NewBuilder()
	auth := b.One(simtest.Stop(40*day, 20*minute))
	db := b.One(simtest.Stop(90*day, 45*minute))
	queue := b.One(simtest.Stop(60*day, 30*minute))
	psp := b.One(simtest.Stop(hour*0.9995/0.0005, hour))
	recs := b.One(simtest.Stop(15*day, 2*hour))
	catalog := b.Service([]int{b.One(simtest.Stop(30*day, 10*minute)), auth, db}, recs)
	checkout := b.Service([]int{b.One(simtest.Stop(45*day, 15*minute)), auth, catalog, b.Fallback(psp, queue, 0.8)})
	b.Target("catalog", catalog)
	b.Target("checkout", checkout)
	return b.Target("shop", b.Series(catalog, checkout))
}

// zones builds a pool that needs two of three nodes, each in its own availability zone.
func zones() *model.System {
	b := simtest.NewBuilder()
	b.Sys.Mission = model.Year
	var nodes []int
	for range 3 {
		zone := b.Part(model.None, simtest.Stop(2*model.Year, 2*hour))
		nodes = append(nodes, b.Leaf(b.Part(zone, simtest.Stop(60*day, 20*minute))))
	}
	return b.Target("web", b.Service([]int{b.Group(model.Pool, 2, 0, nodes)}))
}

// threePods builds two pools that need two of three pods, one without retries and one with a retry.
func threePods() *model.System {
	b := simtest.NewBuilder()
	pod := []model.Mode{
		simtest.Restart(20*day, 30, 2*minute),
		simtest.Silent(120*day, 15*minute, 5*minute),
		simtest.Byzantine(400*day, 4*hour, 30*minute),
	}
	b.Target("api", b.Group(model.Pool, 2, 0, b.Fresh(3, pod...)))
	return b.Target("api-retry", b.Group(model.Pool, 2, 1, b.Fresh(3, pod...)))
}

// voting builds three groups whose members can answer wrongly: a majority vote, a BFT group and a plain `any of`.
func voting() *model.System {
	b := simtest.NewBuilder()
	b.Sys.Mission = model.Year
	cpu := []model.Mode{simtest.Stop(50*day, 6*hour), simtest.Byzantine(200*day, hour, 3*hour)}
	b.Target("tmr", b.Group(model.Vote, 2, 0, b.Fresh(3, cpu...)))
	b.Target("ledger", b.Group(model.BFT, 0, 0, b.Fresh(4, cpu...)))
	return b.Target("believed", b.AtLeast(1, b.Fresh(3, cpu...)...))
}

// standbys builds a hot standby whose failover can fail, and a cold standby.
func standbys() *model.System {
	b := simtest.NewBuilder()
	b.Sys.Mission = model.Year
	pg := []model.Mode{simtest.Stop(120*day, 25*minute), simtest.Silent(2*model.Year, 10*minute, 15*minute)}
	b.Target("db", b.Standby(&model.Waiting{
		Rate:     1,
		Detect:   simtest.Exponential(10),
		Switch:   simtest.Exponential(20),
		Succeeds: model.ProbOf(0.98),
		Else:     simtest.Exponential(30 * minute),
	}, b.Fresh(2, pg...)))
	return b.Target("spare-cold", b.Standby(&model.Waiting{
		Detect: simtest.Exponential(30), Switch: simtest.Exponential(2 * minute), Succeeds: model.ProbOf(1),
	}, b.Fresh(2, simtest.Stop(30*day, 4*hour))))
}

// workshop builds a plant that needs two of three machines, which share one repairer.
func workshop() *model.System {
	b := simtest.NewBuilder()
	b.Sys.Mission = 30 * day
	plant := b.AtLeast(2, b.One(simtest.Stop(10*day, 12*hour)), b.One(simtest.Stop(20*day, 6*hour)), b.One(simtest.Stop(30*day, day)))
	b.Crew(1, 0, 1, 2)
	return b.Target("plant", plant)
}

// deploys builds a service with one component and with bad deploys that hit a tenth of the requests.
func deploys() *model.System {
	b := simtest.NewBuilder()
	s := b.Service([]int{b.One(simtest.Stop(60*day, 12*minute))})
	b.Deploys(s, 5*0.02/(7*day), simtest.Exponential(4*minute), simtest.Exponential(6*minute), 0.1)
	return b.Target("checkout", s)
}

// circle builds three services that form a dependency cycle.
func circle() *model.System {
	b := simtest.NewBuilder()
	x, y, z := b.Service(nil), b.Service(nil), b.Service(nil)
	b.Sys.Nodes[x].Children = []int{b.One(simtest.Stop(30*day, 10*minute)), y}
	b.Sys.Nodes[y].Children = []int{b.One(simtest.Stop(40*day, 12*minute)), z}
	b.Sys.Nodes[z].Children = []int{b.One(simtest.Stop(50*day, 8*minute)), x}
	b.Target("a", x)
	b.Target("b", y)
	return b.Target("c", z)
}
