package montecarlo_test

import (
	"math"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// healthCases are models with hangs, health checks, ejection and deadlines. Each has one service, whose unavailability
// was worked out by hand. A single member is down for its mean time out of service, divided by the length of its cycle.
var healthCases = []struct {
	name, text string
	want       float64
}{
	{
		name: "a hang without settings lasts for its whole length",
		text: "component c { hangs every 90s for 10s }\nservice s { needs c }",
		want: 0.1,
	},
	{
		name: "a request outwaits the end of a hang",
		text: "component c { hangs every 95s for fixed(10s) }\nservice s { runs c timeout 60s deadline 5s }",
		want: 5.0 / (95 + 10),
	},
	{
		name: "readmission follows recovery",
		text: "component c { fails every 75s repair fixed(10s) }\nservice s { runs c health check every 2s fall 2 rise 8 }",
		want: 0.25,
	},
	{
		name: "a crash that ends before detection needs no readmission",
		text: "component c { fails every 90s repair fixed(10s) }\nservice s { runs c health check every 9s fall 3 rise 8 }",
		want: 0.1,
	},
	{
		name: "an ejection outlasts a short crash",
		text: "component c { fails every 89s repair fixed(4s) }\nservice s { demand 1 rps  runs c eject for 10s }",
		want: 0.11,
	},
	{
		name: "a silent failure is not shortened",
		text: "component c { fails silent every 69s detect 20s repair 10s }\n" +
			"service s { runs c health check every 2s fall 1 retry 0 timeout 5s }",
		want: 0.31,
	},
	{
		name: "with a crew, repair starts at detection",
		text: "component c { fails every 72s repair 10s  crew 1 }\nservice s { runs c health check every 2s fall 2 rise 8 }",
		want: 0.28,
	},
	{
		// The members are independent, because a repair takes no time to speak of and readmission needs no repairer.
		name: "readmission occupies no repairer",
		text: "component c[2] { fails every 20s repair 1ms }\ncrew ops x 1 { repairs c }\n" +
			"service s { runs c health check every 20ms fall 1 rise 1000 retry 1 }\n",
		want: math.Pow(20.001/40.001, 2),
	},
	{
		name: "a common cause keeps the mean times of each member",
		text: "component c[2] { fails every 75s repair fixed(10s)  common cause 100% }\n" +
			"service s { runs c health check every 2ms fall 2 rise 1 }",
		want: 10.0 / 85,
	},
	{
		name: "a hang that ends before detection causes no failover",
		text: "component c { hangs every 90s for fixed(10s) }\n" +
			"standby pair { c x 2 health check every 9s fall 3 switch 1h }\nservice s { needs pair }",
		want: 0.1,
	},
	{
		name: "a standby without a detection time does not notice a hang",
		text: "component c { hangs every 90s for 10s }\nstandby pair { c x 2 switch 1s }\nservice s { needs pair }",
		want: 0.1,
	},
	{
		// The spare is cold, and a member has recovered long before it is needed again.
		name: "the detection time of a standby also applies to hangs",
		text: "component c { hangs every 1d for fixed(10s) }\n" +
			"standby pair { c x 2 cold detect fixed(2s) switch fixed(1s) }\nservice s { needs pair }",
		want: 3.0 / 86403,
	},
	{
		name: "a standby applies its check to the failure of a domain",
		text: "domain z[2] { fails every 100d repair fixed(100s) }\ncomponent c { never fails }\n" +
			"standby pair { c x 2 in z health check every 10s fall 3 }\nservice s { needs pair }",
		want: 25.0 / (100 * 86400),
	},
}

// TestHealthSettings compares the simulator, and the solver where it is exact, with unavailabilities worked out by
// hand. The models (healthCases) have hangs, health checks, ejection and deadlines.
func TestHealthSettings(t *testing.T) {
	measures := []model.Measure{model.Unavailability}
	for _, c := range healthCases {
		sys, diagnostics := dsl.Load("health.nines", []byte(c.text), dsl.Options{})
		if sys == nil {
			t.Fatal(c.name, diagnostics)
		}
		// Make each run long enough for a few hundred failures.
		sys.Mission = 300 / c.want * 10
		opts := montecarlo.Options{Runs: 16, Measures: measures, Confidence: 0.999, Seed: 1}
		simulated, err := montecarlo.Simulate(t.Context(), sys, opts)
		if err != nil {
			t.Fatal(c.name, err)
		}
		const handError = 1e-3 // some of the values by hand leave out effects of this relative size
		v, _ := simulated.Results[0].Find(model.Unavailability)
		if v.Low > c.want*(1+handError) || v.High < c.want*(1-handError) || v.High-v.Low > c.want/3 {
			t.Errorf("%s: simulated %g (%g to %g), want %g", c.name, v.Value, v.Low, v.High, c.want)
		}
		solved, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: measures, LongRun: true})
		if err != nil {
			t.Fatal(c.name, err)
		}
		v, _ = solved[0].Find(model.Unavailability)
		if v.Method == model.Exact && math.Abs(v.Value/c.want-1) > handError {
			t.Errorf("%s: solved %g, want %g", c.name, v.Value, c.want)
		}
	}
}
