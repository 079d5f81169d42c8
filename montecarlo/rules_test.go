package montecarlo_test

import (
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// wantWithin simulates the model in text with the given number of runs. It checks that the 99.9% interval of measure m
// of the first target contains want, and spans at most a factor of 1.3.
func wantWithin(t *testing.T, text string, runs int, m model.Measure, want float64) {
	t.Helper()
	opts := montecarlo.Options{Runs: runs, Measures: []model.Measure{m}, Confidence: 0.999, Seed: 1}
	found, err := montecarlo.Simulate(t.Context(), simtest.Load(t, text), opts)
	if err != nil {
		t.Fatal(err)
	}
	if v, _ := found.Results[0].Find(m); v.Low > want || v.High < want || v.High > 1.3*v.Low {
		t.Errorf("%s is %s, want %.6g within a narrow interval:\n%s", m, modeltest.Text(v), want, text)
	}
}

// TestAgreementOnSecondNeeds simulates models in which a component needs two domains, which may fail silently, be
// nested or be under maintenance. The intervals must contain the solver's values.
func TestAgreementOnSecondNeeds(t *testing.T) {
	const parts = `domain rack { fails every 20d repair 9h }
		domain site { fails silent every 30d detect 5h repair 2h }
		domain feed in site { fails silent every 10d detect 9h repair 1h loses 20% data }
		component a { needs rack  needs feed  fails every 10d repair 5h }
		component b { fails every 10d repair 5h loses data }
		`
	texts := []string{
		"pool p { (a, b) }  system s = p",
		"standby g { a, b detect 1h switch 10m }  system s = g",
		"store g { (a, b) read 1 write 2 }",
		"maintenance m { takes feed every 2d for 1h }  pool p { (a, b) }  system s = p",
		"maintenance m { takes a, b every 2d for 1h }  pool p { (a, b) }  system s = p",
		"maintenance m { takes site every 2d for 1h }  crew c x 1 { repairs a, feed }  system s = a",
	}
	for t, text := range modeltest.Rows(t, 3, texts) {
		opts := montecarlo.Options{Runs: modeltest.Sample(30, 600), Confidence: 0.9999, Seed: 1}
		if compared, missed := agreement(t, "needs.nines", []byte(parts+text), opts); compared == 0 || missed > 0 {
			t.Errorf("%s: %d targets differ in %d measures", text, missed, compared)
		}
	}
}

// TestDelayedRounds simulates maintenance that waits for work on components that the target does not depend on. The
// unavailability must have a narrow interval around a value worked out by hand.
func TestDelayedRounds(t *testing.T) {
	const parts = "component host[4] { fails every 1y repair 1h }\ncomponent db { fails every 1y repair 1h }\n"

	// The patches take 92 h, so four restarts become one and 25 of 28 take place.
	wantWithin(t, parts+`maintenance patches { takes host every 4w for fixed(23h) anyway }
		maintenance restart { takes db every 1d for fixed(5m) }
		system s = db`, 200, model.Unavailability, 1-8760./8761*(1-25./28*5/1440))

	// The patches push the restart from 02:00 to 10:00, where it takes 1 of the 40 hours that count.
	wantWithin(t, parts+`maintenance patches { takes host every 1w from 1h for fixed(135m) anyway }
		maintenance restart { takes db every 1w from 2h for fixed(1h) }
		service s { needs db  hours mon-fri 09:00-17:00 }`, 200, model.Unavailability, 1-8760./8761*39/40)
}

// TestWaitAfterFailedFailover checks that a standby whose failover fails is down for as long as the failed member is.
func TestWaitAfterFailedFailover(t *testing.T) {
	const hour, standby = 3600.0, "standby g { plc x 2 hot fails 50% }  system s = g"

	runs := modeltest.Cases(60, 200)
	// A failure in the 15 h without a repairer waits for half of them on average.
	wantWithin(t, "component plc { mtbf 15000h mttr 1h oncall 07:00-16:00 }\n"+standby,
		runs, model.MeanOutage, (1+15./24*7.5)*hour)

	// A repair that takes many weeks advances during 45 of the 168 hours of each.
	wantWithin(t, "component plc { mtbf 300y mttr 450h during mon-fri 07:00-16:00 }\n"+standby,
		runs, model.MeanOutage, 1680*hour)

	// The member is back when its domain is.
	wantWithin(t, "domain zone[2] { fails every 1y repair 4h }\ncomponent plc in zone { mtbf 1y mttr 1h }\n"+standby,
		runs, model.MeanOutage, 2.5*hour)
}
