package nodes_test

import (
	"reflect"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/dist"
)

// timedModel uses the features that depend on time: standbys, elections, stores, crews, shocks, networks and detectors.
const timedModel = `
domain zone[3] { fails every 2y repair 2h }
component pg {
  fails stop   every 120d repair 25m
  fails silent every 2y detect hb repair 15m
}
component disk in zone { fails every 3y repair 1d loses data  fails restart every 30d repair 1m loses 10% data }
component redis { fails restart every 20d repair 30s capacity 1000 rps }
component etcd { fails restart every 20d repair 30s resync 1m }
standby db    { pg x 2 in zone  hot  detect 10s  switch 20s  succeeds 98% else 30m fenced }
standby lukewarm { pg x 3 warm 30% }
standby parked { pg x 2 cold detect hb }
quorum leader { etcd x 5 in zone elect 5s over wan }
store orders  { disk x 3 in zone  read 1  write 2 }
store archive { fragments 4 of disk x 6 in zone }
cache sessions { redis x 2 in zone  hit 90%  before orders }
crew ops x 1 { repairs db, zone, disk }
common cause 10% among disk
shock every 1y hits zone, redis each 20% repair 1h
network wan {
  nodes zone
  link zone[1] - zone[2] fails every 90d repair 4h
  link zone[2] - zone[3] availability 99.9% repair 1h
  partition zone[1] from rest every 1y repair 5m
  delay lognormal(median 20ms, sigma 0.5)  loss 0.1%
  timing asynchronous
}
detector hb { heartbeat 1s timeout 5s over wan }
service shop {
  demand 500 rps
  needs orders via sessions demand 300 rps
  needs db, lukewarm, parked, archive.read
  needs leader, sessions.redis[1] reaches orders.disk[1] over wan
  needs all of wan connected, connected(zone[1], zone[2]) over wan
  calls db retry 2 over wan
}
require orders.durability >= 9 nines
require orders.read.availability >= 99.9%
require archive.mttdl >= 1000y`

// TestTimed checks that timedModel, a test model with standbys, stores and a crew, loads without errors, and that each
// store adds a target for reads and for writes. It also checks that the store orders is a series of a read quorum and
// a write quorum, and that the crew has one repairer for 14 parts.
func TestTimed(t *testing.T) {
	sys, diagnostics := dsl.Load("timed.nines", []byte(timedModel), dsl.Options{})
	for _, d := range diagnostics {
		if d.Severity == model.Error {
			t.Errorf("%v: %s %s", d.Pos, d.Code, d.Summary)
		}
	}
	if sys == nil {
		t.FailNow()
	}
	var targets []string
	for _, target := range sys.Targets {
		targets = append(targets, target.Kind+" "+target.Name)
	}
	dsltest.CheckEqual(t, "targets", targets, []string{
		"store orders", "store orders.read", "store orders.write", "store archive", "store archive.read",
		"store archive.write", "service shop",
	})
	const disks = "(orders.disk[1] orders.disk[2] orders.disk[3])"
	if got := dsltest.DescribeNode(sys, sys.Targets[0].Node); got != "series(quorum1"+disks+" quorum2"+disks+")" {
		t.Errorf("store %s", got)
	}
	crew := sys.Crews[0]
	// The crew repairs the 2 members of db, the 3 zones, and the 9 disks of both stores.
	if crew.Size != 1 || len(crew.Parts) != 2+3+9 {
		t.Errorf("crew %+v", crew)
	}
}

// nodeNamed returns the node with the given name, and fails the test if there is none.
func nodeNamed(t *testing.T, sys *model.System, name string) *model.Node {
	t.Helper()
	for i := range sys.Nodes {
		if sys.Nodes[i].Name == name {
			return &sys.Nodes[i]
		}
	}
	t.Fatalf("no node %q", name)
	return nil
}

// TestStandby checks the failover settings, the election time and the data loss in timedModel, a test model with
// standbys, quorums and stores.
func TestStandby(t *testing.T) {
	sys := dsltest.Load(t, timedModel, dsl.Options{})
	exponential := func(mean float64) dist.Law { return dist.Exponential{MeanTime: mean} }
	want := map[string]model.Waiting{
		"db": {
			Rate:     1,
			Detect:   exponential(10),
			Switch:   exponential(20),
			Succeeds: model.Prob{P: 0.98, Q: 0.02},
			Else:     exponential(1800),
			Fenced:   true,
		},
		"lukewarm": {Rate: 0.3, Detect: dist.Fixed{}, Switch: dist.Fixed{}, Succeeds: model.Prob{P: 1}},
		"parked": {
			Rate:     0,
			Detect:   dist.Uniform{Low: 5, High: 6},
			By:       "hb",
			Switch:   dist.Fixed{},
			Succeeds: model.Prob{P: 1},
		},
	}
	for name, w := range want {
		n := nodeNamed(t, sys, name)
		if n.Kind != model.Standby || !reflect.DeepEqual(*n.Waiting, w) {
			t.Errorf("%s: %+v", name, n.Waiting)
		}
	}
	if n := nodeNamed(t, sys, "leader"); n.Elect != exponential(5) || n.K != 3 {
		t.Errorf("leader %+v", n)
	}
	m := sys.Parts[dsltest.PartOf(t, sys, "orders.disk[1]")].Modes
	if m[0].Loses.P != 1 || m[1].Loses != (model.Prob{P: 0.1, Q: 0.9}) {
		t.Errorf("loses %+v", m)
	}
}
