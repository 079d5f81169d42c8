package parts_test

import (
	"fmt"
	"slices"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// TestNetwork checks the links and partitions of a network, and the network nodes that paths and quorums refer to.
func TestNetwork(t *testing.T) {
	sys := dsltest.Load(t, `
domain zone[3] { fails every 2y repair 2h }
component etcd in zone { fails every 20d repair 30s }
component client in zone[1] { never fails }
component router { fails every 90d repair 1h }
network wan {
  partition zone[1] from rest every 1y repair 5m
  nodes zone, router
  link zone[1] - zone[2] fails every 90d repair 4h
  link client - router availability 99%
  link zone[3] - router never fails
}
quorum leader { etcd x 3 over wan }
system path = client reaches zone[3] over wan
system part = connected(zone[3], router, leader.etcd[2]) over wan
system whole = all of wan connected
system lead = leader`, dsl.Options{})
	net := sys.Networks[0]
	var got []string
	for _, l := range net.Links {
		link := sys.Parts[sys.Nodes[l.Leaf].Part]
		text := fmt.Sprintf("%s: %d to %d", link.Name, l.From, l.To)
		for _, cause := range link.Causes {
			p := &sys.Parts[cause]
			text += fmt.Sprintf(" cut by %s every %g", p.Name, p.Modes[0].Every.Mean())
		}
		got = append(got, text)
	}
	dsltest.CheckEqual(t, "links", got, []string{
		"zone[1] - zone[2]: 0 to 1 cut by zone[1] every 3.1536e+07",
		"client - router: 0 to 3 cut by zone[1] every 3.1536e+07",
		"zone[3] - router: 2 to 3",
	})
	got = nil
	for _, target := range sys.Targets {
		n := &sys.Nodes[target.Node]
		if n.Kind == model.Series {
			n = &sys.Nodes[n.Children[0]]
		}
		got = append(got, fmt.Sprint(target.Name, " ", dsltest.DescribeNode(sys, target.Node), n.Over.At))
	}
	dsltest.CheckEqual(t, "nodes", got, []string{
		"path connected(client zone[3])[0 2]", "part connected(zone[3] router leader.etcd[2])[2 3 1]",
		"whole connected(zone[1] zone[2] zone[3] router)[0 1 2 3]",
		"lead series(quorum2(leader.etcd[1] leader.etcd[2] leader.etcd[3]))[0 1 2]",
	})
}

// A network without links must behave like one with a perfect link between every two nodes, in every combination of
// failed nodes and partitions.
func TestNetworkWithoutLinks(t *testing.T) {
	const nodes = 4
	sys := dsltest.Load(t, `
domain site[4] { fails every 2y repair 2h }
network wan {
  nodes site
  partition site[1] from rest every 1y repair 5m
  partition site[3] from rest every 1y repair 5m
}
system s = all of wan connected`, dsl.Options{})
	net := &sys.Networks[0]
	for failed := range 1 << (nodes + len(net.Partitions)) {
		isDown := map[int]bool{} // by part
		isApart := make([]bool, nodes)
		for i := range nodes {
			isApart[i] = failed>>i&1 == 1
			isDown[sys.Nodes[net.Nodes[i]].Part] = isApart[i]
		}
		for i, cut := range net.Partitions {
			isDown[cut.Part] = failed>>(nodes+i)&1 == 1
			isApart[cut.Node] = isApart[cut.Node] || isDown[cut.Part]
		}
		pieces := net.Pieces(func(leaf int) bool {
			part := sys.Nodes[leaf].Part
			return !isDown[part] && !slices.ContainsFunc(sys.Parts[part].Causes, func(cause int) bool { return isDown[cause] })
		})
		for a := range nodes {
			for b := range a {
				if reaches := pieces[a] != model.None && pieces[a] == pieces[b]; reaches == (isApart[a] || isApart[b]) {
					t.Errorf("failures %06b: node %d reaches node %d is %v", failed, a, b, reaches)
				}
			}
		}
	}
}
