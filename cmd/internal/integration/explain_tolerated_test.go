package integration_test

import (
	"os"
	"strings"
	"testing"

	"nines/model/modeltest"
)

// TestExplainTolerated checks the explanation of a service whose largest cause of downtime is a tolerated dependency.
// One repairer makes the grid wait for the long repairs of the diesel, so a second repairer must be among the fixes.
func TestExplainTolerated(t *testing.T) {
	const power = `component grid { fails every 30d repair 1h }
component diesel { fails every 10d repair 1d }
crew ops x 1 { repairs diesel, grid }
`
	t.Chdir(t.TempDir())
	for _, test := range []struct {
		name, service string
		long          bool
	}{
		{name: "solved", service: "service shop { needs (grid or diesel) tolerates 10m }"},
		{name: "outlined", long: true, service: "component db { fails every 90d repair 30m oncall 08:00-22:00 }\n" +
			"service shop { needs (grid or diesel) tolerates 10m needs db }"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.long {
				modeltest.SkipUnlessLong(t)
			}
			if err := os.WriteFile("shop.nines", []byte(power+test.service), 0o666); err != nil {
				t.Fatal(err)
			}
			_, stdout, stderr := run("explain", "shop.nines", "--all")
			// The time to failure is simulated, so the header must name the default seed.
			for _, want := range []string{"add a repairer to ops", "add a second grid", "seed 1)"} {
				if !strings.Contains(stdout, want) {
					t.Errorf("the output lacks %q:\n%s%s", want, stdout, stderr)
				}
			}
		})
	}
}
