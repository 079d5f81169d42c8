package integration

import (
	"testing"

	"nines/dsl/internal/dsltest"
	"nines/model"
)

// TestRepeatedDependencyIsLoadedOnce checks that a dependency gets each request once, however often a service lists it.
// At 125 rps, it then rejects a fifth of the requests while it is up.
func TestRepeatedDependencyIsLoadedOnce(t *testing.T) {
	const (
		db   = "component db { fails every 99h repair 1h capacity 100 rps }\n"
		once = 1 - 0.99*0.8
	)
	for text, want := range map[string]float64{
		"service s { demand 125 rps needs db, db }":                                    once,
		"service s { demand 125 rps needs db optional db }":                            once,
		"template t { needs db }\nservice s like t { demand 125 rps needs db }":        once,
		"service m { needs db, db }\nservice s { demand 125 rps needs m }":             once,
		"service s { demand 125 rps needs db, db demand 75 rps }":                      1 - 0.99*0.5,
		"service s { needs db demand 125 rps, db demand 125 rps }":                     1 - 0.99*0.4,
		"service m { demand 125 rps needs db }\nservice s { demand 125 rps needs db }": 1 - 0.99*0.4,
	} {
		checkUnavailability(t, db+text, want, 1e-9)
	}
}

// TestBacklogAddsNoLoad checks the load of a dependency that is listed again for the backlog after long outages.
func TestBacklogAddsNoLoad(t *testing.T) {
	sys := dsltest.LoadWithComponent(t, `
component db { fails every 1y repair 3h capacity 100 rps }
service s { demand 80 rps needs a, db, db tolerates 10m recovers in 8h }`)
	var loads []model.Load
	for _, n := range sys.Nodes {
		loads = append(loads, n.Loads...)
	}
	if len(loads) != 1 || loads[0].Demand != 80 {
		t.Errorf("got the loads %v, want 80 rps", loads)
	}
}
