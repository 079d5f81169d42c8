package integration

import (
	"testing"

	"nines/dsl"
)

// TestDropsOfServices checks that a deploy restarts the services behind a load balancer as it restarts components. Each
// of three members drops a third of the requests for 10 s a day, unless they are retried.
func TestDropsOfServices(t *testing.T) {
	const (
		common  = "component pod { fails every 10d repair 1h }\nservice cell { runs pod }\n"
		deploys = " deploys 1/d drops 10s }"
		podDown = 1.0 / 241
		allDown = podDown * podDown * podDown
		dropped = 10.0 / 86400
	)
	for runs, want := range map[string]float64{
		"runs pod x 3":               allDown + dropped,
		"runs cell x 3":              allDown + dropped,
		"runs cell x 3 retry 1":      allDown,
		"runs cell x 3 runs pod x 3": 2 * (allDown + dropped),
	} {
		text := common + "service s { " + runs + deploys
		checkUnavailability(t, text, want, 1e-3)
		_, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
		for _, d := range diagnostics {
			if d.Code == "W141" {
				t.Errorf("%s\n%s", text, d.Summary)
			}
		}
	}
}
