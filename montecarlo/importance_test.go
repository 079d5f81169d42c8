package montecarlo

import (
	"context"
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

func importanceValues(i *model.Importance) []float64 {
	return []float64{i.Probability, i.Birnbaum, i.Criticality, i.RAW, i.RRW, i.DIF, i.Outages}
}

// TestImportanceAgreement checks that the simulator lists the events of the solver, that its intervals contain the exact
// values as often as they should, and that they are narrow for the important events.
func TestImportanceAgreement(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const shop = `
domain zone[2] { fails every 100d repair 5h }
component web { fails every 5d repair 3h  fails silent every 20d detect 1h repair 3h }
component pg { fails every 20d repair 8h }
component psp { fails every 30d repair 2h }
standby db { pg x 2 in zone switch 20m  fails together every 1y repair 2h }
service s { runs web x 2 in zone  needs db, psp hits 20%  deploys 1/d bad 5% detect 10m rollback 10m }`
	cases := []struct {
		name, text string
		method     Method
	}{
		{name: "plain", text: shop, method: Plain},
		{name: "branches", text: shop, method: Rare},
		{name: "rare outages", text: "component a { fails every 10y repair 1h }\nservice s { runs a x 3 }"},
		{name: "resync", text: `component a, b { fails restart every 10d repair 1h resync 2h }
quorum q { b x 3 }
service s { needs a, q }`},
		{name: "outages beside a static part", text: `component a { fails every 10d repair 1h }
component b { availability 99.99% }
service s { needs a, b }`},
		{name: "static parts", text: "component a, b { availability 99.999% }\nservice s { needs a else b }"},
	}
	compared, missed := 0, 0
	for _, c := range cases {
		sys := simtest.Load(t, c.text)
		opts := analytic.ExplainOptions{Options: analytic.Options{Targets: []string{"s"}}}
		exact, _, err := analytic.Explain(context.Background(), sys, opts)
		if err != nil {
			t.Fatal(err)
		}
		found, err := Importance(context.Background(), sys, "s", Options{Method: c.method, Events: 500_000})
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range exact[0].Importance {
			i := slices.IndexFunc(found, func(m model.Importance) bool { return m.String() == want.String() })
			if i < 0 {
				t.Errorf("%s: %s is missing", c.name, want)
				continue
			}
			got := found[i]
			if want.Criticality > 0.1 && got.High.Criticality > 1.3*got.Low.Criticality {
				t.Errorf("%s: %s has the criticality %g to %g", c.name, want, got.Low.Criticality, got.High.Criticality)
			}
			for k, x := range importanceValues(&want) {
				low, high := importanceValues(got.Low)[k], importanceValues(got.High)[k]
				if math.IsNaN(x) {
					continue
				}
				compared++
				outside := max(low-x, x-high) - 1e-9*math.Abs(x)
				if outside > 0 {
					missed++
				}
				if outside > (high-low)/2 || math.IsNaN(low) || math.IsNaN(high) {
					t.Errorf("%s: value %d of %s is %g to %g, want %g", c.name, k, want, low, high, x)
				}
			}
		}
	}
	if compared < 200 || missed > compared/10 {
		t.Errorf("%d of %d intervals miss the exact value", missed, compared)
	}
}

// TestImportanceOfToleratedFailures checks a dependency whose outages count only after a while. With exponential
// repairs of mean 1 h, the share 1/e of its failures and of their time is beyond the first hour.
func TestImportanceOfToleratedFailures(t *testing.T) {
	sys := simtest.Load(t, "component a, b { fails every 1000d repair 1h }\nservice s { needs a tolerates 1h, b }")
	for _, method := range []Method{Plain, Rare} {
		found, err := Importance(context.Background(), sys, "s", Options{Method: method, Events: 300_000})
		if err != nil || len(found) != 2 {
			t.Fatal(found, err)
		}
		a := found[1]
		if a.Name != "a" || math.Abs(a.Birnbaum*math.E-1) > 0.03 || math.Abs(a.Outages*(1+math.E)-1) > 0.03 {
			t.Errorf("%s: %s has the Birnbaum importance %g and starts %g of the outages", method, a, a.Birnbaum, a.Outages)
		}
	}
}
