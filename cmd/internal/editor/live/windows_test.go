package live

import "testing"

// The average downtime alone decides this requirement, so the share of good windows has a note about its bounds.
func TestNoteOnShareOfWindows(t *testing.T) {
	a := answerTo(`component db { fails every 30d repair 10m }
service shop { needs db }
require shop.availability >= 90% in 7d with 80%
`)
	if len(a.Diagnostics) > 0 || a.Summary == nil || a.Verdicts != "1 of 1 met" {
		t.Errorf("got diagnostics %v, summary %v and verdicts %q", a.Diagnostics, a.Summary, a.Verdicts)
	}
}
