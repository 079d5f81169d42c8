package answer

import "testing"

func TestPeriodsAndRepairs(t *testing.T) {
	for _, test := range []struct {
		db, mission               string
		at                        float64
		isAboutPeriod, isRepaired bool
	}{
		{db: "fails every 1y repair 1h", isRepaired: true},
		{db: "fails every 1y repair 1h", at: 60, isAboutPeriod: true, isRepaired: true},
		{db: "fails every 1y repair 1h", mission: "mission 2y", isAboutPeriod: true, isRepaired: true},
		{db: "fails every 1y", isAboutPeriod: true},
		{db: "availability 99%"},
	} {
		sys := load(t, "component db { "+test.db+" }\nservice s { needs db }\n"+test.mission)
		if period, repaired := IsAboutPeriod(sys, test.at), isRepaired(sys, sys.Targets[0]); period != test.isAboutPeriod || repaired != test.isRepaired {
			t.Errorf("%+v: got %t and %t", test, period, repaired)
		}
	}
}
