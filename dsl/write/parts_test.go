package write_test

import (
	"io"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/dsl/write"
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

// A written standby would hand over without risk before maintenance, which a nested spare cannot.
func TestUnplannedStartsAreRefused(t *testing.T) {
	err := write.System(io.Discard, dsltest.LoadWithComponent(t, `component b, c { fails to start 10% }
		system s = a else b else c  maintenance m { takes a every 1w for 1h }`))
	if err == nil || !strings.Contains(err.Error(), "during maintenance") {
		t.Errorf("got %v", err)
	}
}
