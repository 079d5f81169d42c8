package answer

import (
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

const (
	lossHour = 3600.0
	lossDay  = 24 * lossHour
)

const lagAndBackup = `
	component pg { fails every 90d repair 1h }
	standby db {
	  pg x 2  switch 1m  lag 5s
	  backup every 6h restore 4h
	  fails together every 20y repair 30m loses data
	}`

// lossCases have results that follow from formulas. Times in the formulas are in days.
var lossCases = []struct {
	name, text string
	tolerance  float64
	want       map[model.Measure]float64
}{
	{
		name: "a failover needs a failure that outlasts the detection",
		text: `component east, west { fails every 2y repair 4h }
			standby db { east, west  detect fixed(1h)  switch fixed(1m)  lag 5s }`,
		tolerance: 0.04,
		want:      map[model.Measure]float64{model.LossEvents: 0.5 * math.Exp(-0.25), model.RPO: 5, model.MeanLoss: 5},
	}, {
		name:      "lag and backup",
		text:      lagAndBackup,
		tolerance: 0.002,
		want: map[model.Measure]float64{
			model.LossEvents: 365.0/90 + 0.05,
			model.RPO:        6 * lossHour,
			model.MeanLoss:   (365.0/90*5 + 0.05*3*lossHour) / (365.0/90 + 0.05),
		},
	}, {
		// From the end of a restore: 10 days up and 1 in repair. The restore gets through with the probability 5/6 in a
		// try that takes 10/6 days, and each of the 1/5 failed tries costs another repair.
		name: "a single copy",
		text: `component pg { fails every 10d repair 1d loses data }
			store db { pg x 1 read 1 write 1 backup every 1d restore 2d }`,
		tolerance: 1e-9,
		want: map[model.Measure]float64{
			model.LossEvents:     365 / 13.2,
			model.Unavailability: 3.2 / 13.2,
			model.MeanLoss:       lossDay / 2,
		},
	}, {
		name: "a domain around all copies",
		text: `domain hall { fails every 10d repair 1d loses data }
			component pg { fails every 1000000y repair 1s }
			store db { pg x 2 in hall read 1 write 2 backup every 1d restore 2d }`,
		tolerance: 1e-6,
		want:      map[model.Measure]float64{model.LossEvents: 365 / 13.2, model.Unavailability: 3.2 / 13.2},
	}, {
		name: "a failure that sometimes loses data",
		text: `component pg { fails every 10d repair 1d loses 25% data }
			store db { pg x 1 read 1 write 1 backup every 1d restore 0s }`,
		tolerance: 1e-9,
		want:      map[model.Measure]float64{model.LossEvents: 0.25 * 365 / 11, model.Unavailability: 1.0 / 11},
	}, {
		// Exactly one member is down for 2 * 10/121 of the time, and the other then fails once in 10 days.
		name: "no backup",
		text: `component pg { fails every 10d repair 1d loses data }
			standby db { pg x 2 lag 0s }`,
		tolerance: 1e-9,
		want:      map[model.Measure]float64{model.LossEvents: 365 * 2.0 / 121, model.RPO: math.Inf(1)},
	}, {
		// Two of three fragments are gone when one is down, for 3 * 100/1331 of the time, and one of the others fails.
		name: "fragments",
		text: `component disk { fails every 10d repair 1d loses data }
			store db { fragments 2 of disk x 3 backup every 1d restore 0s }`,
		tolerance: 1e-9,
		want:      map[model.Measure]float64{model.LossEvents: 365 * 300.0 / 1331 * 2 / 10},
	},
}

func TestLossesMatchFormulas(t *testing.T) {
	for _, c := range lossCases {
		t.Run(c.name, func(t *testing.T) {
			q := Question{Targets: []string{"db"}, LongRun: true}
			r := evaluate(t, Engines{Seed: DefaultSeed}, load(t, c.text), q).Results[0]
			for m, want := range c.want {
				if got, _ := r.Find(m); got.Value != want && !(math.Abs(got.Value-want) <= c.tolerance*want) {
					t.Errorf("%s is %v, want %v", m, got.Value, want)
				}
			}
		})
	}
}

func TestSimulatedLossesMatchFormulas(t *testing.T) {
	for i, c := range lossCases {
		if i%3 > 0 && !modeltest.Long() {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			sys := load(t, c.text)
			p := sys.ProtectionOf("db")
			losses := sys.Losses(p)
			opts := Engines{Seed: DefaultSeed}.simulator(sys, Question{})
			opts.Events = 50_000
			opts.Confidence = 0.9999
			if _, err := simulateLosses(t.Context(), sys, p, losses, opts, func(model.WriteLoss) bool { return true }); err != nil {
				t.Fatal(err)
			}
			var r model.Result
			r.SetLosses(losses)
			want := c.want[model.LossEvents]
			if got, _ := r.Find(model.LossEvents); got.Low > want || got.High < want || got.High > 2*got.Low {
				t.Errorf("got %v to %v events, want %v", got.Low, got.High, want)
			}
		})
	}
}

func TestReadsWaitForTheRestore(t *testing.T) {
	sys := load(t, `component pg { fails every 10d repair 1d loses data }
		store db { pg x 1 read 1 write 1 backup every 1d restore 2d }
		service reader { needs db.read }
		service writer { needs db.write }`)
	for _, r := range evaluate(t, Engines{}, sys, Question{LongRun: true}).Results {
		if got, _ := r.Find(model.Unavailability); math.Abs(got.Value-3.2/13.2) > 1e-9 {
			t.Errorf("the unavailability of %s is %v, want %v", r.Target.Name, got.Value, 3.2/13.2)
		}
	}
}

func TestRPOVerdicts(t *testing.T) {
	const withoutBackup = "component pg { fails every 90d repair 1d loses data }\nstandby db { pg x 2 lag 5s }"
	const unrepaired = "component pg { fails every 90d }\nstandby db { pg x 2 lag 5s }"
	for _, c := range []struct {
		text, limit string
		want        model.Status
		value       float64
		cause       model.LossKind
	}{
		{lagAndBackup, "1h", model.Fail, 6 * lossHour, model.RestoreLoss},
		{lagAndBackup, "6h", model.Pass, 6 * lossHour, model.RestoreLoss},
		{lagAndBackup, "1h in 1y with 95%", model.Pass, math.Exp(-0.05 * 5 / 6), model.RestoreLoss},
		{lagAndBackup, "1s in 30d with 95%", model.Fail, math.Exp(-30.0/90 - 0.05*30/365), model.FailoverLoss},
		{lagAndBackup, "6h in 1y with 95%", model.Pass, 1, model.FailoverLoss},
		{withoutBackup, "1y", model.Fail, math.Inf(1), model.TotalLoss},
		{withoutBackup, "5s in 1y with 95%", model.Fail, math.Exp(-365 * 2.0 / 91 / 91), model.TotalLoss},
		{unrepaired, "1s in 1y with 95%", model.Undecided, 0, ""},
	} {
		v := decideOne(t, load(t, c.text+"\nrequire db.rpo <= "+c.limit), DecideOptions{})
		switch {
		case v.Status != c.want:
			t.Errorf("%s: got %s, want %s", c.limit, v.Status, c.want)
		case v.Status == model.Undecided:
		case v.Loss.Kind != c.cause || math.Abs(v.Value.Value-c.value) > 0.001*c.value:
			t.Errorf("%s: got %v by a %s, want %v by a %s", c.limit, v.Value.Value, v.Loss.Kind, c.value, c.cause)
		}
	}
}

func TestLossWordsAreNames(t *testing.T) {
	sys := load(t, `param restore = 1h
		component lag, backup { fails every 90d repair restore }
		standby rpo { primary lag backup backup }
		require rpo >= 99%`)
	if sys.Protections != nil || sys.Requirements[0].Measure != model.Availability {
		t.Errorf("got %v and %v, want only a requirement on the availability", sys.Protections, sys.Requirements)
	}
}
