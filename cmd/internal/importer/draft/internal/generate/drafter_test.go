package generate

import (
	"testing"

	"nines/cmd/internal/importer/topology"
)

// A draft that gets plain values for other defaults still gets the params whose ranges matter most.
func TestEssentialParams(t *testing.T) {
	d := NewDrafter(&topology.Topology{Platform: topology.Kubernetes})
	d.Declared["crash"] = "param"
	for name, want := range map[string]string{"managed": "managed", "reclaimed": "reclaimed", "noticed": "30m"} {
		if got := d.Param(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
