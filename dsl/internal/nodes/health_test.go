package nodes_test

import (
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// TestHealthWordsAreNames checks that the words of health checks can still name components, params and failures.
func TestHealthWordsAreNames(t *testing.T) {
	sys := dsltest.Load(t, `
param fall = 2
param rise = 1h
component hangs, health, check, deadline { fails hang every 30d repair rise }
pool everything {
  hangs
  health
  check
  deadline
  retry fall
}
service s { needs everything }`, dsl.Options{})
	for _, n := range sys.Nodes {
		if n.Kind == model.Pool && (len(n.Children) != 4 || n.Retry != 2 || n.Health != nil) {
			t.Errorf("got a pool of %d members with %d retries and the settings %v", len(n.Children), n.Retry, n.Health)
		}
	}
	if m := sys.Parts[0].Modes[0]; m.Name != "hang" || m.Kind != model.FailStop {
		t.Errorf("`fails hang` gave a %s failure named %q", m.Kind, m.Name)
	}
}

// TestReadHealth loads services and pools with health checks, timeouts, deadlines and ejection, written in various
// orders. It compares the model.Health of the first member with the expected settings.
func TestReadHealth(t *testing.T) {
	check := model.HealthCheck{Every: 10, Timeout: 10, Fall: 3, Rise: 1}
	quick := model.HealthCheck{Every: 10, Timeout: 1, Fall: 3, Rise: 2}
	for text, want := range map[string]model.Health{
		"service s { runs a health check every 10s fall 3 }":                                {Check: check},
		"service s { runs a health check every 10s fall 3 timeout 1s deadline 5s }":         {Check: check, Timeout: 1, Deadline: 5},
		"service s { runs a health check fall 3 every 10s timeout 1s rise 2 }":              {Check: quick},
		"service s { runs a timeout 2s health check every 10s timeout 1s fall 3 rise 2 }":   {Check: quick, Timeout: 2},
		"pool p {\n a\n health check every 10s fall 3\n}\nsystem s = p":                     {Check: check},
		"pool p {\n a\n deadline limit\n}\nsystem s = p":                                    {Deadline: 5},
		"pool p {\n a\n eject for 10s timeout 1s\n}\nservice s { demand 6 rps needs p }":    {Eject: 10, Timeout: 1, Gap: 0.5},
		"service s { runs a eject for 10s timeout 1s }\nservice t { demand 3 rps needs s }": {Eject: 10, Timeout: 1, Gap: 1},
	} {
		sys := dsltest.Load(t, "param limit = 5s\ncomponent a[3] { hangs every 9d for 1m }\n"+text, dsl.Options{})
		if got := sys.Parts[0].Health; got == nil || *got != want {
			t.Errorf("%s: got %+v, want %+v", text, got, want)
		}
	}
}

// TestPoolsShareSettings checks that a member of two pools with the same health check has that check applied only
// once. It must have one failure mode, which is detected after 25 s on average.
func TestPoolsShareSettings(t *testing.T) {
	sys := dsltest.Load(t, `
component pod[2] { fails every 30d repair fixed(1m) }
pool reads { pod health check every 10s fall 3 retry 1 }
pool writes { pod health check every 10s fall 3 }
service s { needs reads, writes }`, dsl.Options{})
	modes := sys.Parts[1].Modes
	if len(modes) != 1 || !(modes[0].Detect.Mean() > 24.99 && modes[0].Detect.Mean() < 25.01) {
		t.Errorf("got the modes %+v, want one that is detected after 25 s", modes)
	}
}
