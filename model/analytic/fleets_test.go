package analytic_test

import (
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// This file checks that short models with many replicas or fixed times take little work.

// valueWithin returns a measure of the service s of a model, which the solver must find within the limits of opts.
func valueWithin(t *testing.T, text string, m model.Measure, opts analytic.Options) model.Value {
	t.Helper()
	opts.Targets = []string{"s"}
	r := evaluate(t, parse(t, text), opts)["s"]
	v, known := r.Find(m)
	if !known {
		t.Fatalf("no %s: %+v", m, r.Absent)
	}
	return v
}

// overFailures averages f over the number of n units that are up, if each is down for repair hours after every hours.
func overFailures(n int, every, repair float64, f func(up int) float64) (mean float64) {
	failed := distuv.Binomial{N: float64(n), P: repair / (every + repair)}
	for down := range n + 1 {
		mean += failed.Prob(float64(down)) * f(n-down)
	}
	return mean
}

// TestServersInRacks compares groups in many racks with nested binomial sums. A diagram that remembers which racks are
// down would exceed the limit on nodes.
func TestServersInRacks(t *testing.T) {
	const parts = `domain zone[%d] { fails every 9000h repair 1h
		domain rack[%d] { fails every 5000h repair 2h } }
		component server { fails every 1000h repair 24h  capacity 1 rps }
		`
	groups := []string{
		"service s { runs %d of server x %d in zone.rack }",
		"service s { needs %d of server x %d in zone.rack }",
		"service s { needs %d of server x %d in zone.rack  optional server }",
		"quorum g { %d of server x %d in zone.rack }\nservice s { needs g }",
		"service s { demand %d rps  runs server x %d in zone.rack }",
		"service web { runs server }\nservice s { needs %d of web x %d in zone.rack }",
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range modeltest.Cases(1, 5) * len(groups) {
		zones := 2 + rng.IntN(3)
		racks := 24 / zones
		each := 2 + rng.IntN(2)
		n := zones * racks * each
		k := n/2 + 1 + rng.IntN(n/8)
		want := overFailures(zones, 9000, 1, func(zonesUp int) float64 {
			return overFailures(zonesUp*racks, 5000, 2, func(racksUp int) float64 {
				return overFailures(racksUp*each, 1000, 24, func(up int) float64 {
					if up < k {
						return 1
					}
					return 0
				})
			})
		})
		text := fmt.Sprintf(parts+groups[i%len(groups)], zones, racks, k, n)
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			got := valueWithin(t, text, model.TimeUp, analytic.Options{LongRun: true, MaxNodes: 100_000})
			if got.Method != model.Exact || !near(got.Complement.Value, want, 1e-9) {
				t.Errorf("got %+v, want it down with exactly %g", got, want)
			}
		})
	}
}

// TestShardsAcrossRacks has pairs of services in different racks that share a database. A diagram that takes the services
// rack by rack would have to remember which databases are down.
func TestShardsAcrossRacks(t *testing.T) {
	const shards, racks = 30, 5
	text := "domain rack[5] { fails every 9h repair 1h }\ncomponent n { never fails }\n"
	var services []string
	for i := range shards {
		text += fmt.Sprintf("component db%d { fails every 1h repair 9h }\n", i)
		for side := range 2 {
			name := fmt.Sprint("w", 2*i+side)
			text += fmt.Sprintf("service %s { runs n x 1 in rack[%d] needs db%d }\n", name, 1+(i+2*side)%racks, i)
			services = append(services, name)
		}
	}
	want := 0.0
	for up := range uint(1 << racks) {
		p := math.Pow(9, float64(bits.OnesCount(up))) / math.Pow(10, racks)
		for i := range shards {
			if up&(1<<(i%racks)|1<<((i+2)%racks)) != 0 {
				p *= 0.9
			}
		}
		want += p
	}
	text += "system s = parallel(" + strings.Join(services, ", ") + ")"
	got := valueWithin(t, text, model.Unavailability, analytic.Options{LongRun: true, MaxNodes: 100_000})
	if got.Method != model.Exact || !near(got.Value, want, 1e-9) {
		t.Errorf("got %+v, want exactly %g", got, want)
	}
}

// TestLargeFleetWithOneRepairer compares with the machine repairman model, a birth-death process.
func TestLargeFleetWithOneRepairer(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `component c { fails every 8000h repair 8h }
		service s { runs 470 of c x 500 }
		crew ops x 1 { repairs c }`
	var down, total float64
	weight := 1.0
	for failed := range 501 {
		total += weight
		if failed > 30 {
			down += weight
		}
		weight *= float64(500-failed) * 8 / 8000
	}
	got := valueWithin(t, text, model.Unavailability, analytic.Options{LongRun: true, Work: 1e9})
	if got.Method != model.Exact || !near(got.Value, down/total, 1e-9) {
		t.Errorf("got %+v, want exactly %g", got, down/total)
	}
}

// TestOutageCountKeepsToRenewalWork checks that a costly renewal equation is skipped, and that the values stay right.
func TestOutageCountKeepsToRenewalWork(t *testing.T) {
	const text = `component pg { fails every 120d repair 30m }
		pool db { pg x 2 health check every 30s fall 3 }
		service s { needs db }`
	opts := analytic.Options{Targets: []string{"s"}, RenewalWork: 150e6}
	ctx, spent := analytic.Metered(t.Context())
	if _, _, err := analytic.Evaluate(ctx, parse(t, text), opts); err != nil || spent() > opts.RenewalWork {
		t.Fatalf("got %v after %d steps", err, spent())
	}
	// Each failure is an outage until the health check finds it, and failures hardly overlap.
	const mttf = 120 * day / 2
	for m, want := range map[model.Measure]float64{model.MTTF: mttf, model.Reliability: math.Exp(-model.Year / mttf)} {
		if got := valueWithin(t, text, m, opts); !near(got.Value, want, 0.002) || want < got.Low || want > got.High {
			t.Errorf("got %+v, want %g", got, want)
		}
	}
}
