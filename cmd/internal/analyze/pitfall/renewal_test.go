package pitfall

import (
	"strings"
	"testing"
)

func TestRenewalNote(t *testing.T) {
	const wear = "fails every weibull(shape 2.5, scale 1000h) repair 5h maintenance every 500h for 1h"
	for text, want := range map[string]struct{ hasNote, offersRenews bool }{
		"component seal { " + wear + " }\nservice s { needs seal }":        {hasNote: true, offersRenews: true},
		"component seal { " + wear + " renews }\nservice s { needs seal }": {},
		"service s { " + wear + " }":                                       {hasNote: true},
	} {
		_, notes := misreadings(t, text)
		if got := notes["N327"]; (got != "") != want.hasNote || strings.Contains(got, "`renews`") != want.offersRenews {
			t.Errorf("%s: got %q", text, got)
		}
	}
}
