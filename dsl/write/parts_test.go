package write_test

import (
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
)

// On a spare, `availability` would describe outages, and not the chance that it starts.
func TestOnlySparesKeepLargeUnavailability(t *testing.T) {
	sys := dsltest.LoadWithComponent(t, `component spare { unavailability 75% }  component other { unavailability 87.5% }
		standby g { a, spare }  system s = g or other`)
	sys.Targets = sys.Targets[1:]
	_, text := roundTrip(t, sys)
	if !strings.Contains(text, " unavailability 0.75") || !strings.Contains(text, " availability 0.125") {
		t.Errorf("got\n%s", text)
	}
}

func TestRenewalIsWritten(t *testing.T) {
	for _, option := range []string{"", "renews"} {
		again, text := roundTrip(t, dsltest.Load(t, `component a { fails every weibull(shape 3, mean 9d) repair 1h }
			system s = a  maintenance m { takes a every 1d for 5m `+option+` }`, dsl.Options{}))
		if again.Maintenances[0].Renews != (option != "") {
			t.Errorf("with %q: got\n%s", option, text)
		}
	}
}
