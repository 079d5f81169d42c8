package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// describeLoads returns a sorted line for each node with a load, in the form "NODE LOADS of CAPACITY".
func describeLoads(sys *model.System) []string {
	var list []string
	for i := range sys.Nodes {
		n := &sys.Nodes[i]
		if n.Loads == nil {
			continue
		}
		text := dsltest.DescribeNode(sys, i)
		if n.Name != "" {
			text = n.Name
		}
		for _, l := range n.Loads {
			text += fmt.Sprintf(" %g", l.Demand)
			for _, f := range l.Fronts {
				if f.Overflow {
					text += " left by " + dsltest.DescribeNode(sys, f.Cache)
					continue
				}
				text += fmt.Sprintf(" behind %s %g", sys.Nodes[f.Cache].Name, f.Hit.P)
			}
		}
		list = append(list, strings.TrimSpace(fmt.Sprintf("%s of %g", text, n.Capacity)))
	}
	slices.Sort(list)
	return list
}

// TestDemands loads a model in which demand passes through pools, standbys, fallbacks, mixes and caches. It compares
// the requests per second and the capacity of each loaded node with a list of expected values.
func TestDemands(t *testing.T) {
	sys := dsltest.Load(t, `
component pod   { fails every 30d repair 1h capacity 100 rps }
component disk  { fails every 30d repair 1h capacity k * 1 rps }
component db    { fails every 30d repair 1h capacity 50 rps }
component queue { fails every 30d repair 1h capacity 10 rps }
component redis { fails every 30d repair 1h }
param k = 1000
standby data { disk x 2 }
cache front { redis x 2 hit 80% before auth }
pool web { pod x 3 }
service shop {
  demand 300 rps
  runs pod x 4
  needs web, data demand 20 rps
  needs db else queue
  needs mix(25% db, 75% auth)
  uses web demand 5 rps
}
service auth { capacity 200 rps  fails every 30d repair 1h }
service api { demand 40 rps  needs auth via front  needs db }
service gate { needs api }`, dsl.Options{})
	const pods = "pool1(shop.pod[1] shop.pod[2] shop.pod[3] shop.pod[4])"
	dsltest.CheckEqual(t, "loads", describeLoads(sys), []string{
		"auth 40 behind front 0.8 225 left by not(" + pods + ") of 200",
		"data 20 of 1000",
		"pool1(db) 40 375 left by not(" + pods + ") of 0",
		"pool1(queue) 300 left by not(" + pods + ") left by pool1(db) of 0",
		pods + " 300 of 0",
		"web 300 left by not(" + pods + ") 5 of 0",
	})
}
