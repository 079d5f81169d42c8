package nodes_test

import (
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/dist"
)

// TestDeploys checks the rate, times and share of each stream of bad deploys, and its link to its service.
func TestDeploys(t *testing.T) {
	sys := dsltest.Load(t, `
service s { deploys 5/w bad 2% detect 4m rollback fixed(6m) hits 10% }
service u { deploys 1/d bad 1% detect 0s rollback 1m }`, dsl.Options{})
	if len(sys.Deploys) != 2 {
		t.Fatalf("deploys %+v", sys.Deploys)
	}
	d := sys.Deploys[0]
	if !dsltest.Near(d.Rate, 0.1/(7*86400)) || d.Detect != (dist.Exponential{MeanTime: 240}) ||
		d.Rollback != (dist.Fixed{Time: 360}) || d.Hits != (model.Prob{P: 0.1, Q: 0.9}) {
		t.Errorf("deploys %+v", d)
	}
	first, second := &sys.Nodes[d.Service], &sys.Nodes[sys.Deploys[1].Service]
	if first.Name != "s" || first.Deploys != 0 || second.Deploys != 1 {
		t.Errorf("services of the deploys %+v", sys.Nodes)
	}
	if sys.Deploys[1].Detect != (dist.Fixed{}) || sys.Deploys[1].Hits != (model.Prob{P: 1}) {
		t.Errorf("deploys %+v", sys.Deploys[1])
	}
}
