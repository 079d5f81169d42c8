package integration_test

import (
	"strings"
	"testing"

	"nines/model/modeltest"
)

// TestGateOnCloseAmount checks that a condition is decided although its amount lies in the usual interval of the change.
func TestGateOnCloseAmount(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const source = `component link { fails every 30d repair 1h }
		component store { fails every 50d repair lognormal(median 30m, p99 6h) }
		component node { fails every 10d repair lognormal(median 2h, p99 12h) }
		quorum ring { 2 of node x 3 elect 30s }
		service back { needs link, store, ring }`
	old := saveModel(t, source)
	changed := saveModel(t, strings.Replace(source, "10d", "8d", 1))
	code, stdout, stderr := runSimulated("diff", old, changed, "--fail-if", "availability drops 2h/y")
	if code != 0 {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
}
