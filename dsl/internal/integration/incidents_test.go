package integration

import (
	"math"
	"strings"
	"testing"

	"nines/model"
)

const (
	perfectPods = "component pod, worker { never fails }\n"
	weeksInYear = model.Year / model.Week
)

// checkInRange checks that want is within the bounds of a measure of r. The formulas leave out overlapping events,
// which they may do by 0.5%.
func checkInRange(t *testing.T, text string, r model.Result, m model.Measure, want float64) {
	t.Helper()
	const overlaps = 0.005
	if low, high := rangeIn(t, r, m); want < low*(1-overlaps) || want > high*(1+overlaps) {
		t.Errorf("%s\n%s is from %g to %g, want %g", text, m, low, high, want)
	}
}

func solveText(t *testing.T, text string) model.Result {
	t.Helper()
	sys, err := compile(text)
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	return solve(t, sys)
}

// TestOneDeployIsOneIncident compares weekly deploys with the sum of their stages.
func TestOneDeployIsOneIncident(t *testing.T) {
	const bad = " bad 20% detect fixed(4m) rollback fixed(1m)"
	for _, c := range []struct {
		service      string
		lost, starts float64 // the seconds of downtime and the outages of one deploy
		approximated bool
	}{
		{"runs pod x 10 deploys 1/w drops 3s", 3, 1, false},
		{"runs pod x 10 runs worker x 2 deploys 1/w drops 3s", 6, 1, false},
		{"runs pod x 10 deploys 1/w drops 3s downtime 20s", 23, 1, false},
		{"runs pod x 1 deploys 1/w" + bad + " downtime 20s", 80, 1, false},
		{"runs pod x 3 deploys 1/w" + bad + " hits 10% drops 3s", 9, 1, false},
		{"runs pod x 3 runs worker x 2 deploys 1/w" + bad + " drops 3s", 66, 1, false},
		{"runs pod x 3 retry 1 deploys 1/w" + bad + " drops 3s", 60, 0.2, false},
		{"runs pod x 3 up at 50% deploys 1/w" + bad + " drops 3s", 63, 0.2, false},
		{"runs pod x 3 up at 80% deploys 1/w" + bad + " hits 10% drops 3s", 9, 1, false},
		{"runs pod x 10 runs worker x 2 up at 80% deploys 1/w drops 3s", 6, 1, false},
		{"runs pod x 1 deploys 1/w" + bad + " hits 10% downtime 20s", 26, 1, true},
		{"needs a tolerates 5s }\nservice a { runs pod x 1 deploys 1/w" + bad + " downtime 20s", 75, 1, true},
		{"needs a tolerates 20s }\nservice a { runs pod x 1 deploys 1/w" + bad + " downtime 20s", 60, 0.2, true},
	} {
		text := perfectPods + "service s { " + c.service + " }"
		r := solveText(t, text)
		if r.Target.Approximated != c.approximated {
			t.Errorf("%s\nApproximated is %t", text, r.Target.Approximated)
		}
		checkInRange(t, text, r, model.Unavailability, c.lost/model.Week)
		checkInRange(t, text, r, model.Outages, c.starts*weeksInYear)
		checkInRange(t, text, sampledResult(t, text, 3000, inDays, model.MTTF), model.MTTF, model.Week/c.starts)
	}
}

// TestDropsFollowTheirMaintenance checks that each turn drops its requests when it begins. Time 0 is a Monday.
func TestDropsFollowTheirMaintenance(t *testing.T) {
	const (
		office = "hours mon-fri 08:00-18:00 "
		hour   = 60 * inMinutes
	)
	for _, c := range []struct {
		service      string
		lost, starts float64 // the seconds of downtime and the outages of one round
		first        float64 // the time of the first outage
	}{
		{"runs pod x 4 maintenance tue 03:00 for 5m rolling", 10, 4, 27 * hour},
		{"runs pod x 5 maintenance tue 03:00 for 5m 2 at a time", 10, 3, 27 * hour},
		{"runs pod x 4 maintenance every 1w for 5m rolling", 10, 4, model.Week},
		{"runs pod x 4 maintenance tue 03:00 for 10s rolling", 10, 1, 0},
		{"runs pod x 4 maintenance tue 03:00 for 2s rolling", 10, 1, 0},
		{"demand 900 rps 08:00-20:00 else 100 rps runs pod x 4 maintenance tue 03:00 for 5m rolling", 2, 4, 27 * hour},
		{office + "runs pod x 4 maintenance tue 03:00 for 2h rolling", 2.5, 1, 33 * hour},
		{office + "runs pod x 4 maintenance tue 09:00 for 5m rolling anyway", 10, 4, 33 * hour},
		{office + "runs pod x 4 maintenance sun 03:00 for 5m rolling", 0, 0, 0},
		{office + "runs pod x 4 maintenance sun 03:00 for 5m rolling anyway", 0, 0, 0},
	} {
		text := "component pod { fails restart every 20d repair 30s }\nservice s { " + c.service + " drops 10s }"
		simulated := sampledResult(t, text, 20, 4*model.Week, model.Unavailability, model.Outages)
		for _, r := range []model.Result{solveText(t, text), simulated} {
			if c.starts == 0 {
				if low, _ := rangeIn(t, r, model.Outages); low > 1e-6 {
					t.Errorf("%s\ngot at least %g outages, want none", text, low)
				}
				continue
			}
			checkInRange(t, text, r, model.Unavailability, c.lost/model.Week/r.Target.Hours.Share())
			checkInRange(t, text, r, model.Outages, c.starts*weeksInYear)
		}
		if c.first > 0 {
			if v, _ := new(sampledResult(t, text, 20, inDays, model.MTTF)).Find(model.MTTF); math.Abs(v.Value-c.first) > 60 {
				t.Errorf("%s\nthe MTTF is %g, want %g", text, v.Value, c.first)
			}
		}
	}
}

// TestErrorOfDetectionTimes checks that the stated range contains the true downtime where the steps of a fault matter,
// and that other results are not marked.
func TestErrorOfDetectionTimes(t *testing.T) {
	const twoChecks = perfectPods + `domain zone[3] { fails every 10d repair 20m }
		service auth { runs pod x 3 in zone health check every 10s fall 3 }
		service api { runs pod x 3 in zone health check every 30s fall 2  needs auth }
		`
	for text, want := range map[string]float64{
		// The slow check takes 30 to 60 s. A third of the faults that last so long exceed 50 s, by 5 s on average.
		twoChecks + "service s { needs api tolerates 50s }": math.Exp(-53.0/1200) * 5 / 3 / (10 * inDays),
		// All pods are back after 45 s, and the first is readmitted a quarter of an interval later.
		`component pod { fails restart every 2d repair fixed(45s) }
		service s { runs pod x 3 health check every 10s fall 3 retry 2  common cause 50% }`: 47.5 / (4 * inDays),
		// The pod is readmitted 45 to 55 s after its crash.
		`component pod { fails restart every 2d repair fixed(45s) }
		service api { runs pod x 1 health check every 10s fall 3 }
		service s { needs api tolerates 53s }`: 0.2 / (2 * inDays),
	} {
		r := sampledResult(t, text, 100, model.Year, model.Unavailability, model.Outages)
		checkInRange(t, text, r, model.Unavailability, want)
	}
	longFaults := strings.Replace(twoChecks, "20m", "2h", 1) // a late return then needs no mark either
	for _, needs := range []string{"api", "api tolerates 2m", "auth tolerates 25s"} {
		if solveText(t, longFaults+"service s { needs "+needs+" }").Target.Approximated {
			t.Errorf("needs %s is marked as an approximation", needs)
		}
	}
}

// TestTimeoutWithoutLatency checks that a call outwaits the end of a hang, although its latency is unknown.
func TestTimeoutWithoutLatency(t *testing.T) {
	const hangs = "hangs every 5d for fixed(10s)"
	for _, callee := range []string{
		"component api { " + hangs + " }",
		"service api { " + hangs + " }",
		"component pod { " + hangs + " }\nservice api { runs pod x 3 }",
	} {
		text := callee + "\nservice s { calls api timeout 2s }"
		checkInRange(t, text, solveText(t, text), model.Unavailability, 8/(5*inDays+10))
	}
}
