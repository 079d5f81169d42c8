package summary

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

// TestShareText checks that a share shows no more digits than are known.
func TestShareText(t *testing.T) {
	exact, rough, unsplit := &judge.Focused{}, &judge.Focused{Error: 0.005}, &judge.Focused{Unsplit: 0.005}
	simulated := &judge.Focused{Unsplit: 0.005}
	simulated.Budget = []model.Cost{{Low: 1, High: 2}}
	for _, c := range []struct {
		x                *judge.Focused
		low, share, high float64
		want             string
	}{
		{exact, 0, 0, 0, "0.0 %"},
		{exact, 0.0004, 0.0004, 0.0004, "< 0.1 %"},
		{exact, 0.0006, 0.0006, 0.0006, "0.1 %"},
		{unsplit, 0.004, 0.004, 0.004, "< 1 %"},
		{unsplit, 0.25, 0.25, 0.25, "25.0 %"},
		{rough, 0, 0.003, 0.008, "< 1 %"},
		{rough, 0.245, 0.25, 0.255, "≈ 25 %"},
		{rough, 0.996, 1, 1, "≈ 100 %"},
		{simulated, 0.95, 0.97, 0.99, "97 ± 2 %"},
		{simulated, 0.99, 1, 1, "99 – 100 %"},
		{simulated, 0.996, 1, 1, "100 %"},
	} {
		if got := ShareText(c.x, model.Estimate{Value: c.share, Low: c.low, High: c.high}); got != c.want {
			t.Errorf("%g (%g to %g): got %q, want %q", c.share, c.low, c.high, got, c.want)
		}
	}
}

// TestAmountOfShare checks that a share is converted to an amount only if that is precise.
func TestAmountOfShare(t *testing.T) {
	outages, reliability := judge.Focus{Measure: model.Outages}, judge.Focus{Measure: model.Reliability, At: model.Year}
	for _, c := range []struct {
		name  string
		x     judge.Focused
		share float64
		known bool
	}{
		{"precise", judge.Focused{Focus: outages}, 0.25, true},
		{"rough", judge.Focused{Focus: outages, Error: 0.005}, 0.25, false},
		{"perhaps unsplit", judge.Focused{Focus: outages, Unsplit: 0.005}, 0.004, false},
		{"no share", judge.Focused{Focus: outages}, 0, false},
		{"a mean time has no parts", judge.Focused{Focus: judge.Focus{Measure: model.MTTF}}, 0.25, false},
		{"a nearly certain failure", judge.Focused{Focus: reliability}, 0.25, false},
	} {
		c.x.Down = 4 / model.Year
		v, known := amountOf(&c.x, model.Estimate{Value: c.share})
		if known != c.known || known && math.Abs(v.Value-4*c.share) > 1e-12 {
			t.Errorf("%s: got %g, known: %v", c.name, v.Value, known)
		}
	}
}

func TestSharesRemark(t *testing.T) {
	calculated, simulated := []model.Cost{{Share: 1}}, []model.Cost{{Share: 1, Low: 1, High: 2}}
	for _, c := range []struct {
		causes []model.Cost
		error  float64
		method model.Method
		want   string
	}{
		{calculated, 0, model.Exact, ""},
		{calculated, 0.025, model.Approximate, "The shares are estimates, with an error of about 3 points."},
		{simulated, 0, model.Simulated, "The shares are simulated."},
		{nil, 0, model.Exact, "The causes of outages are unknown: no quick method finds them for this model."},
	} {
		x := &judge.Focused{Focus: judge.Focus{Measure: model.Outages}, Error: c.error}
		x.Down = 4 / model.Year
		x.Budget = c.causes
		if got, method := SharesRemark(x), ShownOfLoss(x)[0].Method; got != c.want || method != c.method {
			t.Errorf("%+v: got %q and the method %s", c, got, method)
		}
	}
}

// TestFailoverReason checks that only the members of a standby with a slow failover get that reason.
func TestFailoverReason(t *testing.T) {
	sys := loadSystem(t, "component db { fails every 9d repair 1h }\nstandby slow { db x 2 switch 1m }\nstandby instant { db x 2 }")
	for name, want := range map[string]bool{"slow.db[1]": true, "instant.db[1]": false, "unknown": false} {
		got := FailoverReason(sys, model.Cost{Name: name, Cause: model.ComponentCause})
		if strings.HasPrefix(got, "each failover of slow counts") != want || (got != "") != want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
