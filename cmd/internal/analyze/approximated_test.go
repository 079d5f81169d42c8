package analyze

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/modeltest"
)

// An unrelated service makes the compiler approximate s. The bounds must hold the results without that service.
func TestBoundsHoldTheModelAsWritten(t *testing.T) {
	const (
		common = `domain zone[2] { hangs every 60d for 9h }
			domain rack[2] { fails every 60d repair 1h loses data }  # so its users share one return
			component node[2] in zone { fails every 1y repair 1h }
			component vm { fails every 1y repair 1h }
			component lb { fails every 5d repair 2m }
			component db { hangs every 20d for fixed(2m)  answers in fixed(5ms) }
			`
		slowProbes   = "pool slow { node health check every 10s fall 2 }\nservice other { needs slow }"
		slowFailover = "service spare { runs vm x 1 }\nstandby other { spare x 2 in zone health check every 30s fall 3 }"
		shortTimeout = "service other { calls db timeout 1s }"
		direct       = "service other { needs any of rack }"
		database     = "service server { runs vm x 1 }\nstandby pg { server x 2 in zone detect 5s switch 30s }\n"
		inner        = "pool inner { node health check every 10s timeout 1s fall 2 }\n"
		lateReturn   = " health check every 1m fall 1 rise 5 needs lb }"
	)
	for name, test := range map[string]struct{ text, other string }{
		"faster check":       {inner + "service s { needs lb, inner }", slowProbes},
		"hits":               {inner + "service s { needs lb needs inner hits 30% }", slowProbes},
		"recovery":           {inner + "service s { needs lb needs inner recovers in 2m }", slowProbes},
		"late return":        {"service s { runs vm x 2 in rack[1]" + lateReturn, "service other { needs rack[1] }"},
		"late spare returns": {"service s { runs vm x 2 in rack" + lateReturn, direct},
		"standby":            {database + "service s { needs lb, pg }", slowFailover},
		"tolerance":          {database + "service s { needs lb needs pg tolerates 1m }", slowFailover},
		"failover": {database + "service a { needs pg }\nservice b { runs vm x 1 }\n" +
			"standby ab { a, b detect 90s switch 2m returns }\nservice s { needs lb, ab }", slowFailover},
		"timeout": {"service s { needs lb calls db timeout 30s }", shortTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			seeds := uint64(1)
			if strings.HasPrefix(test.text, database) { // These are simulated.
				modeltest.SkipUnlessLong(t)
				seeds = uint64(modeltest.Sample(5, 20))
			}
			resultOf := func(text string, seed uint64) model.Result {
				a := analyzerOf(t, load.Stdin, text)
				a.Seed += seed
				found, err := a.Results(t.Context(), Question{Targets: []string{"s"}, Brief: true})
				if err != nil {
					t.Fatal(err)
				}
				return found.Results[0]
			}
			// A 95 % interval misses more than 2 of 5 times, or 4 of 20, with a probability of under 0.3 %.
			allowedMisses := modeltest.Sample(2, 4)
			misses := map[model.Measure]int{}
			for seed := range seeds {
				written := resultOf(common+test.text, seed)
				bounded := resultOf(common+test.text+"\n"+test.other, seed)
				if written.Target.Approximated || !bounded.Target.Approximated {
					t.Fatal("the other service is not what causes the approximation")
				}
				for _, m := range []model.Measure{model.Downtime, model.Nines, model.TimeUp, model.Outages, model.MeanOutage, model.MTTF} {
					want, _ := written.Find(m)
					got, _ := bounded.Find(m)
					low, high := want.Bounds().Low, want.Bounds().High
					isWrong := exceeds(got.Low, high) || exceeds(low, got.High)
					if isWrong && seeds > 1 && got.Method == model.Simulated {
						misses[m]++
						isWrong = misses[m] > allowedMisses
					}
					if got.Simplified || !got.Bounded || isWrong {
						t.Errorf("%s: got %+v, want %g to %g", m, got, low, high)
					}
					if again := judge.Qualified(judge.ErrorBasis{Result: bounded}, got); again != got {
						t.Errorf("%s: a second release changes %+v to %+v", m, got, again)
					}
				}
			}
		})
	}
}

func TestVerdictNeedsBestAndWorstCase(t *testing.T) {
	const (
		// As written, s is down for 30 s a day. The system has 60 s.
		tooPessimistic = `component db { hangs every 1d for fixed(60s)  answers in fixed(5ms) }
			service s { calls db timeout 30s }
			service other { calls db timeout 1s }
			`
		// At worst, each request to a hung pod fails, which is 30 s a day.
		tooOptimistic = `component pod { hangs every 1d for fixed(30s)  answers in fixed(200ms) }
			service s { runs pod x 3 retry 1 timeout 900ms deadline 1s }
			`
	)
	for text, want := range map[string]model.Status{
		tooPessimistic + "slo s 99.9%":  model.Pass,
		tooPessimistic + "slo s 99.95%": model.Undecided,
		tooPessimistic + "slo s 99.99%": model.Fail,
		tooOptimistic + "slo s 99.9%":   model.Pass,
		tooOptimistic + "slo s 99.99%":  model.Undecided,
	} {
		c, err := analyzerOf(t, load.Stdin, text).Check(t.Context(), CheckOptions{DecideOptions: DecideOptions{NoFixes: true}})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Verdicts[0]; got.Status != want {
			t.Errorf("%s\ngot %v (%s), want %v", text, got.Status, got.Reason, want)
		}
	}
}

// exceeds reports whether a is above b by more than the printed digits would hide.
func exceeds(a, b float64) bool { return a-b > 1e-6*min(math.Abs(a), math.Abs(b)) }
