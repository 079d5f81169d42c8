package integration_test

import (
	"fmt"
	"testing"
)

// TestSurvivesWithRetriesBetweenServices leaves five cells of 100 rps, whose retries nines does not follow.
func TestSurvivesWithRetriesBetweenServices(t *testing.T) {
	const common = `domain zone[6] { fails every 2y repair 2h }
		component vm { never fails }
		component faulty { never fails  errors 3% }
		component mute { fails silent every 90d detect 5m repair 1h }
		service vendor { errors 3% }
		`
	for _, test := range []struct {
		cell          string
		demand, retry int
		want          string
	}{
		{cell: "needs vm  errors 3%", demand: 480, retry: 1, want: "pass"},      // a cell gets 96 * 1.03 rps
		{cell: "needs vm  errors 3%", demand: 490, retry: 1, want: "undecided"}, // the retries overload it
		{cell: "needs vm  errors 3%", demand: 510, retry: 1, want: "fail"},
		{cell: "needs faulty  errors 3%", demand: 480, retry: 1, want: "undecided"},
		{cell: "needs vm, vendor", demand: 480, retry: 2, want: "undecided"},        // all tries of a request fail together
		{cell: "needs mute  errors 0.1%", demand: 480, retry: 1, want: "undecided"}, // a cell can fail all its tries
	} {
		m := shortcutModel{name: "cells", text: common + fmt.Sprintf(`service cell { capacity 100 rps  %s }
			service api { demand %d rps  runs cell x 6 in zone retry %d }
			`, test.cell, test.demand, test.retry)}
		if got := m.verdict(t, "require api survives any zone"); got != test.want {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}
