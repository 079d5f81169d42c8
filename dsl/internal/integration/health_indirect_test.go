package integration

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

const (
	inMinutes = 60.0
	inDays    = 86400.0
)

// checkUnavailability compares the unavailability of the service `s` in a model with want.
func checkUnavailability(t *testing.T, text string, want, tolerance float64) {
	t.Helper()
	if got := unavailabilityOf(t, text); !(math.Abs(got.Value-want) <= tolerance*want) {
		t.Errorf("%s\ngot %g (%v), want %g", text, got.Value, got.Method, want)
	}
}

// lostTime returns the mean of the minimum of two times: an exponential one with the given mean, and a uniform one from
// low to high.
func lostTime(mean, low, high float64) float64 {
	return mean * (1 - mean*(math.Exp(-low/mean)-math.Exp(-high/mean))/(high-low))
}

// TestCheckSeesDomains compares pools in failing domains with the share of time for which a failed member still gets
// requests. The formulas leave out overlapping failures.
func TestCheckSeesDomains(t *testing.T) {
	const (
		pod   = "component pod { fails every 100y repair 1s }\n"
		check = " health check every 10s fall 3"
		pool  = "service s { runs pod x 3 in host" + check + " }\n"
		hangs = "domain host[3] { hangs every 5d for 30m }\n"
		crash = "domain host[3] { fails every 5d repair 30m }\n"
		cycle = 5*inDays + 30*inMinutes
	)
	hung := lostTime(30*inMinutes, 50, 60) / cycle
	crashed := lostTime(30*inMinutes, 20, 30) / cycle
	for text, want := range map[string]float64{
		pod + hangs + pool: hung,
		pod + crash + pool: crashed,
		pod + hangs + pool + "service other { runs pod x 3 in host" + check + " }":                                                       hung,
		pod + hangs + pool + "service other { runs pod x 3 in host health check every 1s fall 1 }":                                       hung,
		pod + hangs + pool + "standby db { pod x 2 in host detect 5s }\nsystem other = db":                                               hung,
		pod + crash + pool + "standby db { pod x 2 in host detect 5s }\nsystem other = db":                                               crashed,
		pod + crash + pool + "service other { runs pod x 3 in host }":                                                                    crashed,
		pod + "domain host[3] { hangs every 50d for 1m  fails every 5d repair 30m }\n" + pool + "service other { runs pod x 3 in host }": crashed + lostTime(60, 50, 60)/(50*inDays),
		pod + crash + pool + "service other { needs 2 of host }":                                                                         crashed,
		pod + "domain rack[3] { hangs every 5d for 30m }\ndomain host[3] in rack { never fails }\n" + pool:                               hung,
		pod + "domain host[3] { fails silent every 5d detect fixed(20m) repair 10m }\n" + pool:                                           55 / cycle,
		pod + "domain host[3] { fails every weibull(shape 2, mean 5d) repair 30m }\n" + pool:                                             crashed,
		pod + hangs + "service s { runs pod x 3 in host eject for 10s timeout 40s deadline 1ms }\n":                                      lostTime(30*inMinutes, 39.9, 40.1) / cycle,
	} {
		checkUnavailability(t, text, want, 0.01)
	}
}

// TestDomainFailsLikeMember checks that it makes no difference whether a failure is declared in a replica, or in a
// domain that holds only that replica.
func TestDomainFailsLikeMember(t *testing.T) {
	for i, failure := range []string{"hangs every 5d for 2m", "fails every 5d repair 3m", "fails silent every 5d detect 1m repair 5m"} {
		for j, settings := range []string{
			"health check every 10s timeout 1s fall 3 rise 5", "eject for 30s retry 1 timeout 5s", "deadline 20s",
		} {
			if i != j && !modeltest.Long() {
				continue
			}
			own := "component pod { " + failure + " }\nservice s { demand 1 rps runs 2 of pod x 3 " + settings + " }"
			placed := "domain host[3] { " + failure + " }\ncomponent pod { never fails }\n" +
				"service s { demand 1 rps runs 2 of pod x 3 in host " + settings + " }"
			checkUnavailability(t, placed, unavailabilityOf(t, own).Value, 1e-9)
		}
	}
}

// TestCheckLeavesOtherUsers checks that a pool's health check does not change how long a shared domain is down.
func TestCheckLeavesOtherUsers(t *testing.T) {
	checkUnavailability(t, `
domain host[3] { hangs every 5d for 30m  fails every 5d repair 30m }
component pod { fails every 100y repair 1s }
service web { runs pod x 3 in host health check every 10s fall 3 rise 9 deadline 1m }
service s { needs host[1] }`, 1.0/121, 1e-6)
}

// TestStandbySeesHangs checks that a standby fails over after a hang of a domain, or of a part inside a service. The
// formulas count the time until the failover, and leave out overlapping failures.
func TestStandbySeesHangs(t *testing.T) {
	const (
		hang     = "{ hangs every 100d for fixed(10m) }\n"
		check    = " health check every 10s fall 3 }\n"
		inDomain = "domain host[2] " + hang + "component pod { fails every 1000y repair 1s }\n"
		services = "component pod " + hang + "service east { runs pod }\nservice west { runs pod }\n"
	)
	for text, seconds := range map[string]float64{
		inDomain + "standby site { pod x 2 in host detect fixed(30s) }\n":                 30,
		inDomain + "standby site { pod x 2 in host" + check:                               55,
		inDomain + "service app { runs pod x 2 }\nstandby site { app x 2 in host" + check: 55,
		services + "standby site { east, west detect 30s }\n":                             30,
		services + "standby site { east, west" + check:                                    55,
		"component pod { fails silent every 100d detect fixed(9m) repair fixed(1m) }\n" +
			"service east { runs pod }\nservice west { runs pod }\nstandby site { east, west" + check: 55,
	} {
		if seconds != 30 && !modeltest.Long() {
			continue
		}
		checkUnavailability(t, text+"service s { needs site }", seconds/(100*inDays), 0.01)
	}
}

// TestDifferentDetectionIsReported checks that a group gets a note only if it cannot have its own detection time.
func TestDifferentDetectionIsReported(t *testing.T) {
	const common = `
domain host[3] { hangs every 5d for 3h }
component pod { fails every 100y repair 1s }
component vm[3] in host { fails every 100y repair 1s }
service app { runs pod }
service s { runs pod x 3 in host health check every 10s fall 3 }
`
	for others, want := range map[string]bool{
		"service other { runs pod x 3 in host }":                               false,
		"service other { runs pod x 3 in host health check every 1s fall 3 }":  false,
		"service other { runs pod x 3 in host health check every 10s fall 3 }": false,
		"service other { runs pod x 3 in host[1] }":                            false,
		"service other { needs 2 of host }":                                    false,
		"standby a { app x 2 in host detect 1m }":                              false,

		"standby a { app x 2 in host detect 1m }\nstandby b { app x 2 in host }":                            true,
		"pool a { vm health check every 9s timeout 1s fall 2 }\npool b { vm health check every 9s fall 2 }": true,
	} {
		_, diagnostics := dsl.Load("m.nines", []byte(common+others), dsl.Options{})
		if got := slices.ContainsFunc(diagnostics, func(d model.Diagnostic) bool { return d.Code == "N342" }); got != want {
			t.Errorf("%s: got %v, want a note: %v", others, diagnostics, want)
		}
	}
}

// TestObserversRunOut checks that the groups beyond the last observer share it, and are marked if it is slower than
// their own settings.
func TestObserversRunOut(t *testing.T) {
	const own = int(model.LastObserver)
	text := "domain zone[2] { fails every 1y repair fixed(90h) }\ncomponent vm { never fails }\n"
	for i := range own + 1 {
		text += fmt.Sprintf("service s%d { runs vm x 2 in zone health check every %ds fall 1 }\n", i, i+1)
		if i < own-1 {
			continue
		}
		sys, diagnostics := dsl.Load("m.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(diagnostics)
		}
		for k, target := range sys.Targets {
			if want := i == own && k == own-1; target.Approximated != want {
				t.Errorf("With %d settings, %s is approximated: %t", i+1, target.Name, target.Approximated)
			}
		}
	}
}
