package engine

import (
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestCheckedReplicasShareRule checks that identical replicas share one rule although a health check has translated
// their failure modes. Otherwise each of thousands of replicas would need tables of its own.
func TestCheckedReplicasShareRule(t *testing.T) {
	p := compiled(t, simtest.Load(t, `
component pod { fails every 60d repair 20m }
service web { runs pod x 20 health check every 10s timeout 1s fall 3 }`)).P
	if len(p.Modules) != 20 || len(p.Rules) != 1 {
		t.Errorf("%d modules have %d rules, want 20 with one rule", len(p.Modules), len(p.Rules))
	}
}
