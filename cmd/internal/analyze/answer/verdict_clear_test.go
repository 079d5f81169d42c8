package answer

import (
	"testing"

	"nines/model"
)

func TestDecideClear(t *testing.T) {
	const service = "service s { fails every 9d repair 1d }\n"
	for text, isDecided := range map[string]bool{
		service + "slo s 50%":                                     true,
		service + "require s.outages <= 999/y":                    false,
		service + "require s.availability >= 50% in 30d with 50%": false,
		"service s { deploys 5/w bad 2% detect 5m rollback 10m  hours mon-fri 08:00-18:00 }\nslo s 50%": false,
	} {
		sys := load(t, text)
		d := limitedTo(0, 20_000).DecideClear(WithoutSolver(t.Context()), sys, Requirements(sys, nil))
		if (d != nil) != isDecided || isDecided && d.Verdicts[0].Status != model.Pass {
			t.Errorf("%s: got %+v", text, d)
		}
	}
}

// A limit just above the plain interval of a short history is met only provisionally.
func TestProvisionalVerdict(t *testing.T) {
	sys := load(t, "service s { fails every 9d repair 1d }\nrequire s.unavailability <= 50%")
	q := &sys.Requirements[0]
	judged := func(isProvisional bool) model.Verdict {
		d := &decider{engines: limitedTo(0, 20_000), sys: sys}
		v := model.Verdict{Requirement: q, Status: model.Undecided}
		if isProvisional {
			d.judgeByGuesses(t.Context(), []*model.Verdict{&v})
		} else {
			d.judgeClearAverages(t.Context(), []*model.Verdict{&v})
		}
		return v
	}
	q.Bound = model.ProbOf(judged(true).Value.High * 1.0001)
	if provisional, final := judged(true).Status, judged(false).Status; provisional != model.Pass || final != model.Undecided {
		t.Errorf("got %s, and finally %s", provisional, final)
	}
}

// A trial at the limit takes one short history, whose interval has the true value of 10 %.
func TestTrialIsOneHistory(t *testing.T) {
	sys := load(t, "service s { fails every 9d repair 1d }\nrequire s.unavailability <= 10%")
	opts := DecideOptions{Effort: Limited, RoughValues: true, ValueOnly: true, Provisional: true}
	d, err := limitedTo(0, 20_000).For(Trial).Decide(WithoutSolver(t.Context()), sys, Requirements(sys, nil), opts)
	if err != nil {
		t.Fatal(err)
	}
	if v := d.Verdicts[0].Value; d.Simulation.Runs != 1 || d.Simulation.Events == 0 || v.Low > 0.1 || v.High < 0.1 {
		t.Errorf("got %+v from %+v", v, d.Simulation)
	}
}

// A history that has seen next to no downtime is no guess.
func TestNoGuessFromRareOutages(t *testing.T) {
	sys := load(t, "component a { fails every weibull(shape 2, scale 9d) repair 1m }\nservice s { runs a x 6 }")
	q := Question{Targets: []string{"s"}, Measures: []model.Measure{model.Unavailability}, LongRun: true}
	if down, events, known := limitedTo(0, 20_000).guess(t.Context(), sys, q); known || events == 0 {
		t.Errorf("got %+v from %d events", down, events)
	}
}
