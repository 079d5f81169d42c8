package montecarlo_test

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
	"nines/montecarlo"
)

// TestAgreementOnStartups solves random models with start dependencies and cold starts. The solver must agree with the
// reference interpreter wherever that applies, and the simulator's intervals must contain the solver's values.
func TestAgreementOnStartups(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	measures := []model.Measure{model.Unavailability, model.Outages, model.MTTF}
	seeds := modeltest.Sample(30, 500)
	interpreted, compared, missed := 0, 0, 0
	for seed := range uint64(seeds) {
		text := modeltest.Startups(seed)
		name := fmt.Sprintf("seed-%d.nines", seed)
		if agreesWithInterpreter(t, name, text, measures) {
			interpreted++
		}
		opts := montecarlo.Options{Runs: 40, Confidence: 0.9999, Seed: seed, Measures: measures}
		all, outside := disagreements(t, name, []byte(text), opts)
		compared += all
		missed += len(outside)
	}
	t.Logf("%d models, %d interpreted; %d targets outside of %d intervals", seeds, interpreted, missed, compared)
	if interpreted < seeds/2 || compared < 2*seeds || missed > compared/1000 {
		t.Error("too few models were compared, or too many intervals miss")
	}
}

// agreesWithInterpreter checks the solver's values of measures against the reference interpreter. It reports whether
// the interpreter could solve the model.
func agreesWithInterpreter(t *testing.T, name, text string, measures []model.Measure) bool {
	t.Helper()
	sys, diagnostics := dsl.Load(name, []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics, text)
	}
	in, err := reference.New(sys)
	if err == nil {
		in.MaxStates = 3000
		_, err = in.States()
	}
	if errors.Is(err, reference.ErrTooLarge) || sys.Maintenances != nil {
		return false
	}
	if err != nil {
		t.Fatal(err, text)
	}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: measures})
	if err != nil {
		t.Fatal(err, text)
	}
	for _, r := range results {
		for _, m := range measures {
			got, known := r.Find(m)
			if !known {
				continue
			}
			want, err := in.Measure(r.Target, m, 0)
			if err != nil {
				t.Fatal(err, text)
			}
			if low, high := modeltest.Ends(got); want.Value < low*(1-1e-7) || want.Value > high*(1+1e-7) {
				t.Errorf("%s: %s.%s is %s, want %v\n%s", name, r.Target.Name, m, modeltest.Text(got), want.Value, text)
			}
		}
	}
	return true
}

// TestManyServicesWaitForOneRegistry checks that rare-event simulation finds the outages in which all pods of one of
// many services crash while the registry is down. They cause nearly all downtime, but take four failures in a row.
func TestManyServicesWaitForOneRegistry(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const services = 20
	text := "component registry { fails every 90d repair 3h }\n" +
		"component pod { fails restart every 5d repair 40s  needs registry to start }\n" +
		"system all = series(s0"
	declarations := "service s0 { runs pod x 3 }\n"
	for i := 1; i < services; i++ {
		text += fmt.Sprintf(", s%d", i)
		declarations += fmt.Sprintf("service s%d { runs pod x 3 }\n", i)
	}
	// Integrate over the age of the registry's outage, in hours. A pod is down if it has crashed since the outage
	// began, or was restarting then.
	const restarting = 40.0 / (5*86400 + 40)
	want := 0.0
	for age := 0.005; age < 120; age += 0.01 {
		pod := 1 - (1-restarting)*math.Exp(-age/120)
		want += 0.01 * math.Exp(-age/3) / (90*24 + 3) * (1 - math.Pow(1-pod*pod*pod, services))
	}
	sys, diagnostics := dsl.Load("many.nines", []byte(text+")\n"+declarations), dsl.Options{})
	if sys == nil {
		t.Fatal(diagnostics)
	}
	sys.Targets = sys.Targets[:1]
	measures := []model.Measure{model.Unavailability}
	runs := modeltest.Cases(50, 100)
	simulated, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{Runs: runs, Seed: 1, Measures: measures})
	if err != nil {
		t.Fatal(err)
	}
	solved, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: measures})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range []model.Result{simulated.Results[0], solved[0]} {
		got, _ := r.Find(model.Unavailability)
		if low, high := modeltest.Ends(got); want < low || want > high || high > 4*low {
			t.Errorf("got %s, want %g", modeltest.Text(got), want)
		}
	}
}
