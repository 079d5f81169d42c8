package nodes_test

import (
	"math"
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestFanOut checks that each replica in a call with a timeout gets its own call, and so can be late by itself.
func TestFanOut(t *testing.T) {
	const text = `
component shard { fails every 180d repair 5m answers in lognormal(median 10ms, p99 1s) }
service search { calls shard x 100 timeout 1s }`
	sys, diagnostics := dsl.Load("", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	inTime := 1.0
	for node, isNeeded := range sys.Below(sys.Targets[0].Node) {
		if n := &sys.Nodes[node]; isNeeded && n.Kind == model.Called {
			inTime *= n.Call.Late.Q
		}
	}
	if want := math.Pow(0.99, 100); math.Abs(inTime/want-1) > 1e-6 {
		t.Errorf("%g of the requests are in time, want %g", inTime, want)
	}
}
