package nodes_test

import (
	"slices"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// TestStructure loads a model with each kind of expression, group and service, and compares the tree of nodes under
// each target with its expected description. It also checks the `up at` of a service and the shares of a mix.
func TestStructure(t *testing.T) {
	sys := dsltest.Load(t, `
param k = 2
component a { fails every 30d repair 1h }
component b { fails every 30d repair 1h }
component c { fails every 30d repair 1h }
component disk[3] { fails every 30d repair 1h }
component pod { fails every 30d repair 1h }
system plain  = a
system rows   = series(a, disk, parallel(b, c))
system counts = k of (a, disk, (b else c covers 80%))
system groups = series(all of disk, any of disk, 2 of disk, all of pod x 2)
system shares = mix(70% a, 20% b, 1 - 90% disk[2])
system chain  = a else (b else c)
pool   p { 2 of disk retry 1 }
quorum q { pod x 5 }
vote   v { (a, b, c) }
bft    f { pod x 4 }
service s { needs p, q else a  uses v  fails every 30d repair 1h  runs pod x 2  up at 95% }
system all-of-it = series(s, f, plain, q.pod[2], groups.pod)`, dsl.Options{})
	want := []string{
		"plain: series(a)",
		"rows: series(a disk[1] disk[2] disk[3] atleast1(b c))",
		"counts: atleast2(a disk[1] disk[2] disk[3] else(b c))",
		"groups: series(series(disk[1] disk[2] disk[3]) atleast1(disk[1] disk[2] disk[3]) " +
			"atleast2(disk[1] disk[2] disk[3]) series(groups.pod[1] groups.pod[2]))",
		"shares: mix(a b disk[2])",
		"chain: else(a else(b c))",
		"s: service(pool1(s.pod[1] s.pod[2]) s pool2(disk[1] disk[2] disk[3]) " +
			"else(quorum3(q.pod[1] q.pod[2] q.pod[3] q.pod[4] q.pod[5]) a) uses vote2(a b c))",
		"all-of-it: series(" +
			"service(pool1(s.pod[1] s.pod[2]) s pool2(disk[1] disk[2] disk[3]) " +
			"else(quorum3(q.pod[1] q.pod[2] q.pod[3] q.pod[4] q.pod[5]) a) uses vote2(a b c)) " +
			"bft(f.pod[1] f.pod[2] f.pod[3] f.pod[4]) series(a) q.pod[2] groups.pod[1] groups.pod[2])",
	}
	var got []string
	for _, target := range sys.Targets {
		got = append(got, target.Name+": "+dsltest.DescribeNode(sys, target.Node))
	}
	dsltest.CheckEqual(t, "structure", got, want)
	s := sys.Nodes[sys.Targets[6].Node]
	if s.UpAt != 0.95 || sys.Targets[6].UpAt != 0.95 || s.Name != "s" {
		t.Errorf("service %+v", s)
	}
	mix := sys.Nodes[sys.Targets[4].Node]
	if want := []model.Prob{{P: 0.7, Q: 0.3}, {P: 0.2, Q: 0.8}, {P: 0.1, Q: 0.9}}; !slices.Equal(mix.Shares, want) {
		t.Errorf("shares %v", mix.Shares)
	}
}
