package pitfall

import (
	"testing"

	"nines/dsl"
)

func TestPeriodThatStartsBeforeTheHours(t *testing.T) {
	for hours, want := range map[string]bool{"mon-fri 00:00-17:00": false, "mon-fri 01:00-17:00": true} {
		_, notes := misreadings(t, "service s { fails every 30d repair 1h  hours "+hours+" }\nrequire s.reliability(9h) >= 90%")
		if got := notes[dsl.UntimedPeriod]; (got != "") != want {
			t.Errorf("%s: got %q", hours, got)
		}
	}
}
