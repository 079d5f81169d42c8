package integration_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"nines/cmd/internal/output/graph"
	"nines/dsl"
	"nines/dsl/write"
	"nines/model"
)

// gates has, for each kind of node, the end of a model that contains such a node.
var gates = map[model.NodeKind]string{
	model.Leaf:      "system s = all of c",
	model.Series:    "system s = series(c[1], c[2])",
	model.AtLeast:   "system s = 2 of c",
	model.Else:      "system s = c[1] else c[2] covers 90%",
	model.Mix:       "system s = mix(30% c[1], 70% c[2])",
	model.Not:       "system s = series(c[1], not(c[2]))",
	model.Pool:      "pool g { c  retry 1 }\nsystem s = g",
	model.Quorum:    "quorum g { c }\nsystem s = g",
	model.Vote:      "vote g { c }\nsystem s = g",
	model.BFT:       "bft g { c }\nsystem s = g",
	model.Standby:   "standby g { c  switch 1m }\nsystem s = g",
	model.Service:   "service s { needs c[1] }",
	model.Cached:    "cache g { c  hit 90%  before d }\nservice s { needs d via g }",
	model.Connected: "network n { nodes c  link c[1] - c[2] fails every 90d repair 1h }\nsystem s = c[1] reaches c[2] over n",
	model.Tolerant:  "service s { needs c[1] tolerates 5m }",
	model.Called:    "network n { loss 1% }\nservice s { calls c[1] over n }",
}

// TestGates checks that every kind of node can be declared, drawn and written back. TestGates in montecarlo compares the
// engines on them.
func TestGates(t *testing.T) {
	has := func(sys *model.System, kind model.NodeKind) bool {
		return slices.ContainsFunc(sys.Nodes, func(n model.Node) bool { return n.Kind == kind })
	}
	// Missing is the last kind, so this loop covers all the others.
	for kind := range model.Missing {
		t.Run(fmt.Sprint(kind), func(t *testing.T) {
			text := "component c[4] { fails every 30d repair 1h }\ncomponent d { fails every 30d repair 1h }\n" +
				gates[kind] + "\n"
			sys, diagnostics := dsl.Load("gate.nines", []byte(text), dsl.Options{})
			if sys == nil || !has(sys, kind) {
				t.Fatalf("no node of the kind in\n%s%v", text, diagnostics)
			}
			subject := graph.Subject{System: sys, Targets: sys.Targets, Own: func(int) (float64, bool) { return 0, false }}
			if _, err := graph.Depends(&subject); err != nil {
				t.Error(err)
			}
			if _, err := graph.Blocks(&subject, sys.Targets[0]); err != nil {
				t.Error(err)
			}
			var written bytes.Buffer
			err := write.System(&written, sys)
			if kind == model.Cached { // The writer does not support caches.
				return
			}
			again, diagnostics := dsl.Load("written.nines", written.Bytes(), dsl.Options{})
			if err != nil || again == nil || !has(again, kind) {
				t.Errorf("written as\n%s%v %v", &written, err, diagnostics)
			}
		})
	}
}
