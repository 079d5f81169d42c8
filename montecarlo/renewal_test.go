package montecarlo

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/dist"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// A renewedGroup is a group of replicas that are renewed in turn, whatever the state of the others. Times are in hours.
type renewedGroup struct {
	replicas, needed int
	shape, scale     float64 // of the life that ages
	accidents        float64 // the mean time to a second failure mode, with a constant rate
	repair           float64 // the mean, for both modes
	every, turn      float64
	announced        bool
}

func randomRenewedGroup(r *rand.Rand) renewedGroup {
	g := renewedGroup{
		replicas:  1 + r.IntN(3),
		shape:     []float64{0.7, 2, 4}[r.IntN(3)],
		scale:     float64(300 + r.IntN(700)),
		accidents: float64(2000 + r.IntN(20000)),
		repair:    float64(10 + r.IntN(30)),
		every:     float64(100 * (2 + r.IntN(6))),
		turn:      float64(1 + r.IntN(4)),
		announced: r.IntN(2) == 0,
	}
	g.needed = max(1, g.replicas-1)
	return g
}

func (g renewedGroup) String() string {
	manner := "anyway renews"
	if g.announced {
		manner += " announced"
	}
	return fmt.Sprintf(`
		component c[%d] { fails every weibull(shape %g, scale %gh) repair %[4]gh  fails every %[5]gh repair %[4]gh }
		maintenance m { takes c every %[6]gh for fixed(%[7]gh) %[8]s }
		system s = %[9]d of c`, g.replicas, g.shape, g.scale, g.repair, g.accidents, g.every, g.turn, manner, g.needed)
}

// unavailability simulates some rounds of g, without the code of the simulator.
func (g renewedGroup) unavailability(r *rand.Rand, rounds int) float64 {
	type change struct {
		at            float64
		replica, step int
	}
	var changes []change
	end := float64(rounds) * g.every
	for i := range g.replicas {
		addOutage := func(from, to float64) { changes = append(changes, change{from, i, 1}, change{to, i, -1}) }
		offset := float64(i+1) * g.turn // from the start of a round to the end of this replica's turn
		for round := 1; round < rounds && !g.announced; round++ {
			renewal := float64(round)*g.every + offset
			addOutage(renewal-g.turn, renewal)
		}
		for born := 0.0; born < end; {
			renewal := offset + g.every*max(1, math.Floor((born-offset)/g.every)+1) // These times are whole numbers.
			failure := born + min(g.scale*math.Pow(r.ExpFloat64(), 1/g.shape), g.accidents*r.ExpFloat64())
			born = renewal
			if failure < renewal {
				born = failure + g.repair*r.ExpFloat64()
				addOutage(failure, born)
			}
		}
	}
	slices.SortFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	outages := make([]int, g.replicas) // by replica: those under way
	down := 0.0
	for k, c := range changes[:len(changes)-1] {
		outages[c.replica] += c.step
		working := 0
		for _, n := range outages {
			if n == 0 {
				working++
			}
		}
		if working < g.needed {
			down += changes[k+1].at - c.at
		}
	}
	return down / end
}

// TestRenewalAgainstPlainSimulator compares each method with an independent simulation, on random groups that age.
func TestRenewalAgainstPlainSimulator(t *testing.T) {
	for seed := range uint64(modeltest.Sample(modeltest.Cases(1, 6), 60)) {
		r := rand.New(rand.NewPCG(seed, 207))
		g := randomRenewedGroup(r)
		const batches = 30
		var sum, squares float64
		for range batches {
			u := g.unavailability(r, 3000)
			sum += u
			squares += u * u
		}
		want := sum / batches
		margin := 4 * math.Sqrt((squares/batches-want*want)/(batches-1))

		sys := simtest.Load(t, g.String())
		check := func(method Method, low, high float64) {
			if high < want-margin || low > want+margin || high > 1.2*low {
				t.Errorf("%s\n%s: got %g to %g, want %g ± %g", g, method, low, high, want, margin)
			}
		}
		opts := Options{Until: 0.05, Seed: seed, Measures: []model.Measure{model.Unavailability}, Confidence: 0.999}
		history, err := Record(t.Context(), sys, nil, opts)
		if err != nil {
			t.Fatal(err)
		}
		recorded, _ := history.Value("s", model.Unavailability)
		check("history", recorded.Low, recorded.High)
		for _, opts.Method = range []Method{Plain, Rare} {
			got, _ := simulate(t, sys, opts).Results[0].Find(model.Unavailability)
			check(opts.Method, got.Low, got.High)
		}
	}
}

// TestRenewalWithInteractions compares rare-event simulation with plain runs where rounds pause, spares age slowly,
// repairs queue or lives have no even hazard rate.
func TestRenewalWithInteractions(t *testing.T) {
	const wear = "component c { fails every weibull(shape 3, mean 20d) repair 1d }\n"
	models := []string{
		wear + "pool s { c x 2  maintenance every 2w for 2h rolling renews }",
		wear + "standby s { c x 2 cold switch 1h  maintenance every 2w for 2h rolling renews }",
		wear + "standby s { c x 2 warm 30% switch 1h  maintenance every 2w for 2h rolling announced renews }",
		wear + "quorum s { c x 3  maintenance every 2w for 2h rolling renews }\ncrew ops x 1 { repairs c }",
		"component c { fails every uniform(10d, 16d) repair 1d }\npool s { c x 2  maintenance every 12d for 2h rolling renews }",
		"component c { fails every uniform(5d, 15d) repair 1d }\npool s { c x 2  maintenance every 2w for 2h rolling renews }",
	}
	for t, text := range modeltest.Rows(t, 0, models) {
		checkAgainstPlainRuns(t, text+"\nsystem whole = s")
	}
}

// TestRareRenewedPair compares with a formula where plain runs see no outage. A young replica is down at the age a with
// the probability repair · density(a), and both replicas have the same age.
func TestRareRenewedPair(t *testing.T) {
	lives := []dist.Weibull{{Shape: 3, Scale: 30 * day}, {Shape: 25, Scale: 1.5 * day}, {Shape: 1.5, Scale: 3000 * day}}
	for t, life := range modeltest.Rows(t, 1, lives) {
		text := fmt.Sprintf(`
			component c[2] { fails every weibull(shape %g, scale %gs) repair fixed(1s) }
			maintenance m { takes c every 1d for fixed(1s) all at a time announced renews }
			system s = any of c`, life.Shape, life.Scale)
		bothDown, _ := dist.Integrate(func(age float64) float64 { return math.Pow(life.Density(age), 2) }, 0, day, nil)
		want := bothDown / day
		opts := Options{Until: 0.05, Seed: 1, Measures: []model.Measure{model.Unavailability}, Confidence: 0.999}
		got, _ := simulate(t, simtest.Load(t, text), opts).Results[0].Find(model.Unavailability)
		if want < got.Low || want > got.High || got.High > 1.2*got.Low {
			t.Errorf("%s\ngot %s, want %g", text, modeltest.Text(got), want)
		}
	}
}

// TestReliabilityWithRenewals checks that a life that is renewed every T lasts until nT + t with the probability
// R(T)^n R(t).
func TestReliabilityWithRenewals(t *testing.T) {
	cases := []struct{ shape, n, t float64 }{{3, 4, 250}, {0.6, 2, 100}, {2, 0, 400}, {6, 20, 10}}
	for t, c := range modeltest.Rows(t, 2, cases) {
		sys := simtest.Load(t, fmt.Sprintf(`
			component c { fails every weibull(shape %g, scale 1000h) }
			maintenance m { takes c every 500h for fixed(1ms) announced renews }
			system s = c`, c.shape))
		life := dist.Weibull{Shape: c.shape, Scale: 1000}
		want := math.Pow(life.Survival(500), c.n) * life.Survival(c.t)
		at := (500*c.n + c.t) * hour
		opts := Options{Runs: 40000, Seed: 1, At: at, Measures: []model.Measure{model.Reliability}, Confidence: 0.999}
		got, _ := simulate(t, sys, opts).Results[0].Find(model.Reliability)
		if want < got.Low || want > got.High || got.High-got.Low > 0.02 {
			t.Errorf("%v: got %s, want %g", c, modeltest.Text(got), want)
		}
	}
}

// TestRenewalRevealsNothing checks that a hidden failure outlasts a renewal. It is found after 100 rounds, so the component
// is down for most of the time.
func TestRenewalRevealsNothing(t *testing.T) {
	sys := simtest.Load(t, `
		component c { fails silent every uniform(0.1h, 1.9h) detect fixed(1000h) repair fixed(1h) }
		maintenance m { takes c every 10h for fixed(1s) announced renews }
		system s = c`)
	opts := Options{Runs: 50, Seed: 1, Measures: []model.Measure{model.Unavailability}}
	got, _ := simulate(t, sys, opts).Results[0].Find(model.Unavailability)
	if got.Value < 0.99 {
		t.Errorf("got %s, want about 0.999", modeltest.Text(got))
	}
}

// TestRenewedFleetWithFewEvents leaves too few events for the usual warm-up. A young fan fails once in an interval with the
// probability CDF(interval), and is then down for 8 hours.
func TestRenewedFleetWithFewEvents(t *testing.T) {
	sys := simtest.Load(t, `
		component fan[40] { fails every weibull(shape 3, scale 1000d) repair 8h }
		maintenance swap { takes fan every 200d for 1h renews announced }
		system s = all of fan`)
	want := 40 * dist.Weibull{Shape: 3, Scale: 1000}.CDF(200) * 8 * hour / (200 * day)
	opts := Options{Method: Plain, Runs: 100, Events: 100_000, Horizon: 200 * day, Seed: 1, Confidence: 0.999}
	opts.Measures = []model.Measure{model.Unavailability}
	s := newSimulation(sys, opts, []int{0})
	chosen, _ := check(sys, &s.Options)
	sub := s.subsystemsFor(t.Context(), chosen)[0]
	sub.Effort = 1
	if err := s.planSubsystem(t.Context(), sub); err != nil {
		t.Fatal(err)
	}
	if err := s.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, _ := s.conclude(chosen).Results[0].Find(model.Unavailability); !contains(got.Bounds(), want) || got.High > 3*want {
		t.Errorf("got %s, want %g", modeltest.Text(got), want)
	}
}

// TestRoundsWithoutPause records a history in which some node is always in maintenance, and hardly any fails. The second
// component shows that the episodes which are cut off lose no downtime.
func TestRoundsWithoutPause(t *testing.T) {
	sys := simtest.Load(t, `
		component node { fails every weibull(shape 4, mean 1y) repair 2h }
		pool db { 2 of node x 5  maintenance 02:00 for 6h rolling renews }
		component site { fails every 20y repair fixed(10d) }
		system s = db and site`)
	h, err := Record(t.Context(), sys, nil, Options{Targets: []string{"s"}, Events: 100_000, Seed: 1, Confidence: 0.999})
	if err != nil {
		t.Fatal(err)
	}
	got, _ := h.Value("s", model.Unavailability)
	if want := downShare(20*model.Year, 10*day); !contains(got, want) || got.High > 2*want {
		t.Errorf("got %+v, want %g", got, want)
	}
}

// TestLargeRenewedSeries has too many components for independent runs, so the history must not give way to them.
func TestLargeRenewedSeries(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	var text string
	var names []string
	want := 0.0
	for i := range 70 {
		scale := 1000 + 10*i
		names = append(names, fmt.Sprintf("c%d", i))
		text += fmt.Sprintf("component c%d { fails every weibull(shape 3, scale %dd) repair 4h\n", i, scale) +
			"maintenance every 180d for 1h renews announced }\n"
		want += dist.Weibull{Shape: 3, Scale: float64(scale)}.CDF(180) * 4 * hour / (180 * day)
	}
	sys := simtest.Load(t, text+"system s = "+strings.Join(names, " and "))
	opts := Options{Until: 0.045, Events: 2_000_000, Seed: 1, Measures: []model.Measure{model.Unavailability}}
	report, err := Estimate(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := report.Results[0].Find(model.Unavailability); !contains(got.Bounds(), want) || got.High > 1.5*got.Low {
		t.Errorf("got %s, want %g", modeltest.Text(got), want)
	}
}
