package graph

import (
	"strings"
	"testing"

	"nines/model"
)

func TestSharesOfBlocks(t *testing.T) {
	const rate = "fails every 30d repair 1h"
	for name, c := range map[string]struct {
		text       string
		causes     []model.Cost
		want, says string
	}{
		"maintenance": {
			text:   "component db { " + rate + " }  maintenance patch { takes db every 1w for 10m anyway }  service s { needs db }",
			causes: []model.Cost{cost("db", model.ComponentCause, 0.6), cost("patch of db", model.MaintenanceCause, 0.4)},
			want:   "db 60, patch 40",
		},
		"the domain of one component": {
			text:   "domain rack { " + rate + " }  component a in rack { " + rate + " }  component b { " + rate + " }  service s { needs a or b }",
			causes: []model.Cost{cost("b", model.ComponentCause, 0.5), cost("a", model.ComponentCause, 0.3), cost("rack", model.DomainCause, 0.2)},
			want:   "a 50, b 50", says: "together with rack",
		},
		"bad deploys within a standby": {
			text: "service a { " + rate + " deploys 1/d bad 5% detect 5m rollback 5m }  service b { " + rate + " }" +
				"  standby db { a, b switch 1m }  service s { needs db }",
			causes: []model.Cost{cost("a", model.DeploysCause, 0.8), cost("a", model.ItselfCause, 0.12), cost("b", model.ItselfCause, 0.08)},
			want:   "a 12, a 80, b 8", says: "not covered by failover",
		},
		"failovers": {
			text: "component pg { " + rate + " }  standby db { pg x 2 switch 1m }  service s { needs db }",
			causes: []model.Cost{
				cost("db", model.TakeoverCause, 0.5),
				cost("db.pg[1]", model.ComponentCause, 0.25), cost("db.pg[2]", model.ComponentCause, 0.25),
			},
			want: "db 50, db.pg[1] 25, db.pg[2] 25", says: "failover time",
		},
	} {
		s := subjectOf(t, c.text, c.causes...)
		g, err := Blocks(s, s.Targets[0])
		if err != nil {
			t.Fatal(err)
		}
		var lines []string
		for _, n := range g.Nodes {
			lines = append(lines, n.Lines...)
		}
		text := strings.Join(lines, "|")
		if got := sharesIn(g.Nodes); got != c.want || !strings.Contains(text, c.says) || strings.Count(text, "together with") > 1 {
			t.Errorf("%s: got %s with %q, want %s with %q", name, got, lines, c.want, c.says)
		}
	}
}
