package analyze

import (
	"slices"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/modeltest"
)

// subjectsOf returns the sorted names of the subjects of the fixes that make a certain change.
func subjectsOf(fixes []model.Improvement, change model.Change) []string {
	var names []string
	for _, fix := range fixes {
		if fix.Change == change {
			names = append(names, fix.Subject.Name)
		}
	}
	slices.Sort(names)
	return names
}

// TestPlatformStays checks that the advice never drops what carries or admits the requests, and offers no second vendor
// for the load balancer of a region. The dependencies that are left out are the costliest.
func TestPlatformStays(t *testing.T) {
	x := adviceOf(t, analyzerOf(t, load.Stdin, `domain region { fails every 10y repair 1h }
component front "ALB east" in region { availability 99.8% repair 1h }
component cdn { availability 99.8% repair 1h }
component psp "Payment gateway" { availability 99.9% repair 1h }
component auth_events in region { availability 99.9% repair 1h }
service auth { fails every 20d repair 1h }
service shop { needs front, cdn, auth, psp, auth_events }`), true)
	if got, want := subjectsOf(x.Softenings, model.Optional), []string{"auth_events", "psp"}; !slices.Equal(got, want) {
		t.Errorf("got the optional dependencies %q, want %q", got, want)
	}
	got := subjectsOf(x.Improvements, model.Fallback)
	if want := []string{"auth_events", "cdn", "psp"}; !slices.Equal(got, want) {
		t.Errorf("got fallbacks for %q, want %q", got, want)
	}
}

// TestFixCountsHardDependencies checks that a fix inside a standby of services does not count a soft dependency, whose
// deploys cause no downtime.
func TestFixCountsHardDependencies(t *testing.T) {
	x := adviceOf(t, analyzerOf(t, load.Stdin, `template app {
  fails every 1y repair 1h
  deploys 1/w bad 5% detect 10m rollback 10m
}
service a like app
service b like app
service ads like app
service main like app {
  needs a, b
  optional ads
}
service spare { availability 99.9% repair 30m }
standby site { main, spare  switch 30m }
system shop = site`), false)
	if got := subjectsOf(x.Improvements, model.Canary); !slices.Equal(got, []string{"3 services"}) {
		t.Errorf("got a canary for %q, want one for 3 services", got)
	}
}

// TestSettingAfterUselessReplicas checks that a simulated model gets advice on its scheduled maintenance, although the
// replicas of six components are credited with the downtime of the zones and so look more promising.
func TestSettingAfterUselessReplicas(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	x := adviceOf(t, analyzerOf(t, load.Stdin, `domain az[3] { fails every 3y repair 3h }
component broker, voter, vm { fails every 120d repair 30m }
component manager in az[1] { fails every 45d repair 10m }
component worker { fails every 20d repair 4m }
component db in az[2] { fails every 150d repair 2h }
quorum config { voter x 3 in az }
service queue { runs 2 of broker x 3 in az  needs config }
service collector { runs vm x 3 in az  needs queue tolerates 15m }
service job { needs manager, queue  runs 6 of worker x 6 in az }
service dashboards {
  needs collector, db
  needs job tolerates 10m
  maintenance every 1mo for 20m
}`), false)
	if subjectsOf(listedFixes(x), model.HalfOften) == nil {
		t.Errorf("want less frequent maintenance, got:\n%s", describeFixes(x))
	}
}
