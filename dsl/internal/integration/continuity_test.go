package integration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// A twinDesign is a model with two or three copies of a text. In that text, # is the number of the copy, and ~ marks each
// number that is far from any real threshold. In all texts, «a|b» is a random choice, and ‹a› is only for a third copy.
type twinDesign struct {
	shared, twin string
	isSimplified bool // s has no estimate of its error even with equal copies, so only its values must agree
}

const alternatives = "service s { «needs r1 else r2‹ else r3›|needs r1 or r2‹ or r3›|runs 1 of (r1, r2‹, r3›) retry 1» }"

var twinDesigns = map[string]twinDesign{
	"hits": {
		shared: "component psp, db { fails every 90d repair 1h }\n" + alternatives,
		twin:   "service r# { fails every ~30d repair 5m  needs psp hits ~10% «|, db hits ~10%» }",
	},
	"caches": {
		shared: "external db { fails every 90d repair 1h }\n" + alternatives,
		twin:   "component m# { fails every 30d repair ~10m } cache c# { m# hit ~60% before db } service r# { needs db via c# }",
	},
	"timeouts": {
		shared: "component db { hangs every 7d for 30s «|answers in fixed(2s)» } service s { needs r1, r2‹, r3› }",
		twin:   "service r# { calls db timeout ~30s }",
	},
	"returns": {
		shared: "domain node { fails every 30d repair 3m } component pod in node { never fails } service s { needs r1, r2‹, r3› }",
		twin:   "service r# { runs pod x 2 «health check every ~30s fall 2 rise 5|eject for ~200s» }",
	},
	"failed failovers": {
		shared: "standby db { a1, a2‹, a3›  detect 1m switch 5m succeeds 80% «|returns» } service s { needs db }",
		twin:   "component a# { fails every ~10d repair ~10m }",
	},
	"errors": {
		shared: "«standby g { a1, a2‹, a3› switch 30s }|standby g { a1, a2‹, a3› returns }|" +
			"pool g { a1, a2‹, a3› retry 1 }» service s { needs g «|retry 1» }",
		twin: "component a# { fails every 30d repair 10m errors ~0.1% }",
	},
	"capacities": {
		shared: "service s { runs 1 of (a1, a2‹, a3›) }",
		twin:   "«component|service» a# { fails every 30d repair ~1h capacity ~60% }",
	},
	"latencies": {
		shared: "«service g { runs 1 of (r1, r2‹, r3›) }|standby g { r1, r2‹, r3› }» service s { calls g timeout 200ms }",
		twin:   "service r# { fails every 30d repair 1h answers in ~100ms }",
	},
	"percentages with demand": {
		shared: "component pg { fails every 30d repair 1h capacity 50 rps } pool db { pg x 2 }\n" +
			"service front { demand 80 rps runs 1 of (r1, r2‹, r3›) } service s { demand 10 rps needs db }",
		twin:         "service r# { fails every 30d repair 1h capacity ~60% needs db }",
		isSimplified: true, // db also gets the requests that the percentages reject
	},
	"latencies with demand": {
		shared: "standby g { a1, a2‹, a3› } service s { demand 50 rps calls g timeout 100ms «|retry 1» }",
		twin:   "component a# { fails every 30d repair 1h capacity ~200 rps answers in ~100ms }",
	},
	"hours": {
		shared: "component db { fails every 60d repair 1h }\n" +
			"service s { hours mon-fri 08:00-18:00 «needs r1 else r2‹ else r3›|needs r1, r2‹, r3›» }",
		twin: "service r# { fails every ~30d repair ~1h  needs db hits ~10% }",
	},
	"peaks": {
		shared: "component pg { fails every 60d repair 1h capacity 1000 rps } pool db { pg x 3 } system s = r1 and r2‹ and r3›",
		twin:   "service r# { demand ~850 rps «08:00-20:00|0#:00-1#:00» else ~100 rps  needs db }",
	},
	"demand": {
		shared: "domain z[2] { fails every 30d repair 1h } component pg { never fails capacity 100 rps }\n" +
			"pool db { pg x 2 in z } component pod in z[1] { fails every 9d repair 1h }\n" +
			"service front { demand 160 rps runs 1 of (r1, r2‹, r3›) } service s { demand 80 rps needs db }",
		twin: "service r# { runs pod «|x 2» needs db hits ~50% }",
	},
	"common cause": {
		shared: "common cause 10% among a1, a2‹, a3›\nsystem s = a1 or a2‹ or a3›",
		twin:   "component a# { fails every ~120d repair ~25m «|fails restart every ~20d repair 1m» }",
	},
}

var (
	randomChoice = regexp.MustCompile(`«[^»]*»`)
	forThirdCopy = regexp.MustCompile(`‹([^›]*)›`)
	markedNumber = regexp.MustCompile(`~[\d.]+`)
)

func withChoices(text string, r *rand.Rand) string {
	return randomChoice.ReplaceAllStringFunc(text, func(choice string) string {
		options := strings.Split(strings.Trim(choice, "«»"), "|")
		return options[r.IntN(len(options))]
	})
}

// lawMeasures are the measures that the laws apply to.
var lawMeasures = []model.Measure{model.Unavailability, model.Outages, model.MTTF}

func solvedWithMTTF(t *testing.T, text string) model.Result {
	t.Helper()
	sys, err := compile(text)
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"s"}, Measures: lawMeasures})
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	return results[0]
}

// widened returns a value of r with the range that the compiler's error gives it.
func widened(t *testing.T, text string, r model.Result, m model.Measure) model.Estimate {
	t.Helper()
	v, found := r.Find(m)
	v, known := r.Widen(model.Value{Measure: m, Method: model.Exact, Value: v.Value}, 0)
	if !found || !known {
		t.Fatalf("%s\nThe %s or its error is unknown.", text, m)
	}
	return v.Bounds()
}

// A change of 1% in one number of one copy causes no refusal, no jump and no wide range.
func TestNearlyEqualCopies(t *testing.T) {
	for name, d := range twinDesigns {
		t.Run(name, func(t *testing.T) {
			for seed := range modeltest.Cases(1, 12) {
				r := rand.New(rand.NewPCG(uint64(seed), 1))
				shared, twin := withChoices(d.shared, r), withChoices(d.twin, r)
				if seed%2 == 0 {
					shared = forThirdCopy.ReplaceAllString(shared, "")
				} else {
					shared = strings.ReplaceAll(twin, "#", "3") + "\n" + forThirdCopy.ReplaceAllString(shared, "$1")
				}
				with := func(second string) string {
					copies := strings.ReplaceAll(twin, "#", "1") + "\n" + strings.ReplaceAll(second, "#", "2")
					return strings.ReplaceAll(copies+"\n"+shared, "~", "")
				}
				equal := solvedWithMTTF(t, with(twin))
				for _, at := range markedNumber.FindAllStringIndex(twin, -1) {
					number, _ := strconv.ParseFloat(twin[at[0]+1:at[1]], 64)
					number *= []float64{0.99, 1.01}[r.IntN(2)]
					text := with(fmt.Sprintf("%s%.6g%s", twin[:at[0]], number, twin[at[1]:]))
					nudged := solvedWithMTTF(t, text)
					if d.isSimplified {
						equal.Target.Error.Known, nudged.Target.Error.Known = true, true
					}
					for _, m := range lawMeasures {
						if _, isSolved := nudged.Find(m); !isSolved && m != model.Unavailability && !equal.Target.Timeless() {
							continue // The solver may have only the downtime of a service with hours or peaks.
						}
						want := widened(t, text, equal, m).Value
						if got := widened(t, text, nudged, m); !(got.Low >= 0.96*want && got.High <= 1.04*want) {
							t.Errorf("%s\nThe %s is %v, but %g with equal copies.", text, m, got, want)
						}
					}
				}
			}
		})
	}
}

// A service on the same nodes changes no result of s by more than 1%, and gives it no wide range.
func TestUnrelatedService(t *testing.T) {
	const (
		check  = "«|health check every 30s fall 2 rise 5|health check every 5s fall 3|eject for 2m|eject for 2m timeout 5s»"
		design = "domain node[3] { fails «every 30d|silent every 30d detect 1m» repair «1m|3m|fixed(2m)|1h» }\n" +
			"component pod { never fails «|capacity 40%|capacity 60%» }\n" +
			"service s { runs «|2 of» pod x 3 in node " + check + " «|retry 1» }\n"
		other = "component job { never fails «|capacity 45%» } service batch { runs «|3 of» job x 3 in node " + check + " }"
	)
	for seed := range modeltest.Cases(2, modeltest.Sample(24, 300)) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		text := withChoices(design, r)
		alone := solvedWithMTTF(t, text)
		text += withChoices(other, r)
		together := solvedWithMTTF(t, text)
		if alone.Target.Approximation == model.SharedDetection && alone.Target.Approximated && !alone.Target.Error.Known {
			// `eject for` without a timeout is not applied to a silent failure. The values must still agree.
			alone.Target.Error.Known, together.Target.Error.Known = true, true
		}
		for _, m := range lawMeasures {
			want := widened(t, text, alone, m).Value
			if got := widened(t, text, together, m); !(got.Low <= 1.01*want && got.High >= 0.99*want) ||
				m != model.MTTF && got.High > 1.02*got.Low {
				t.Errorf("%s\nThe %s is %v, but %g without batch.", text, m, got, want)
			}
		}
	}
}

func TestUnequalMembers(t *testing.T) {
	const (
		tenth   = " { fails every 9h repair 1h "
		limited = "K a" + tenth + "capacity 30% } K b" + tenth + "capacity 40% } K c" + tenth + "capacity big }\n" +
			"param big = 80%\nservice s { runs 1 of (a, b, c) }"
		rejected = 0.001 + 0.009*(0.7+0.6+0.2) + 0.081*0.3
		errors   = "component a" + tenth + "errors 10% } component b" + tenth + "errors 20% } component c" + tenth + "}\n"
		twoDBs   = "domain x { component db" + tenth + "} } domain y { component db { never fails } } system s = p else q\n"
	)
	for text, want := range map[string]float64{
		strings.ReplaceAll(limited, "K", "component"): rejected,
		strings.ReplaceAll(limited, "K", "service"):   rejected,

		errors + "service s { runs 1 of (a, b) }":                   0.01 + 0.99*0.15,
		errors + "service s { runs 1 of (a, b) retry 1 }":           0.19 * 0.28,
		errors + "service s { runs 1 of (a, c) retry 1 }":           0.19 * 0.1,
		errors + "standby g { c, b returns } service s { needs g }": 0.1 * 0.28,

		// With two members, a request takes 1 + (e1 + e2) / 2 tries, and they can serve 80%. All three have room.
		strings.ReplaceAll(errors, "}", "capacity 40% }") + "service s { runs 1 of (a, b, c) retry 1 }": 1 -
			0.729*(1-0.02/3) - 0.081*0.8*(0.98/1.15+1/1.05+1/1.1) - 0.009*0.4*(0.9+0.8+1),

		twoDBs + "service p { needs x.db hits 30%, y.db hits 20% } service q { needs y.db hits 30%, x.db hits 20% }": 0.1 * 0.2,

		// The common cause has half of the lower unavailability, and each component keeps the rest of its own.
		"component a { availability 90% } component b { availability 80% } common cause 50% among a, b\n" +
			"system s = a or b": 0.05 + 0.95*0.05*0.15,
	} {
		sys, err := compile(text)
		if err != nil {
			t.Fatalf("%s\n%v", text, err)
		}
		r := solve(t, sys)
		if got, _ := r.Find(model.Unavailability); r.Target.Approximated || math.Abs(got.Value/want-1) > 1e-9 {
			t.Errorf("%s\ngot %s, want exactly %g", text, modeltest.Text(got), want)
		}
	}
}

func TestWindowInServiceHours(t *testing.T) {
	sys, err := compile("service s { hours mon-fri 08:00-18:00 fails every 60d repair 1h }\n" +
		"require s.availability >= 99% in 4w with 95%")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := sys.Requirements[0].Bound.P, 0.01*200*3600; math.Abs(got-want) > 1e-6 {
		t.Errorf("The limit is %g s, want %g s.", got, want)
	}
}

// Each region is overloaded only at its own peak, and both get equally many requests in a day.
func TestMixOfDifferentPeaks(t *testing.T) {
	const text = `component pod { fails every 30d repair 1h capacity 500 rps }
		service eu { runs pod x 2 demand 900 rps 08:00-16:00 else 100 rps }
		service us { runs pod x 2 demand 900 rps 14:00-22:00 else 100 rps }
		system s = `
	want := widened(t, text, solvedWithMTTF(t, text+"eu"), model.Unavailability).Value
	got := widened(t, text, solvedWithMTTF(t, text+"mix(1 eu, 1 us)"), model.Unavailability)
	if got.Low > want || got.High < want {
		t.Errorf("got %v, want %g", got, want)
	}
}
