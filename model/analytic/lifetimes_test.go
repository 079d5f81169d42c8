package analytic_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/dist"
	"nines/model/markov"
	"nines/model/modeltest"
)

// TestColdSpares checks cold standbys of components that age, whose lifetime is the sum of the members' lifetimes. The
// sum of gamma variables with one scale is gamma, and the sum of normal variables is normal. The sum of two Weibull
// variables with shape 2 and scale s exceeds t = xs with probability e^(-x²) (1 + x √(π/2) e^(x²/2) erf(x/√2)).
func TestColdSpares(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	of := byName(t, `
component motor { fails every weibull(shape 2, scale 800h) }
component pump  { fails every normal(mean 1000h, sd 50h) }
component fan   { fails every gamma(shape 1.5, mean 150h) }
component relay { fails every 900h }
component power { fails every 900h repair 10h }
standby motors { motor x 2 cold }
standby pumps  { pump x 3 cold }
standby fans   { fan x 4 cold }
system two    = motors
system three  = pumps
system four   = fans
system inside = series(fans, relay, any of power x 2)
system either = any of (fans, relay)`, analytic.Options{At: 900 * hour})
	x := 900. / 800
	exactly(t, of["two"], 1e-9, map[model.Measure]float64{
		model.MTTF:         2 * 800 * math.Gamma(1.5) * hour,
		model.Availability: 0,
		model.Reliability:  math.Exp(-x*x) + x*math.Sqrt(math.Pi/2)*math.Exp(-x*x/2)*math.Erf(x/math.Sqrt2),
	})
	sum := dist.Gamma{Shape: 6, Scale: 100 * hour}
	alive := func(t float64) float64 { return sum.Survival(t) }
	exactly(t, of["three"], 1e-9, map[model.Measure]float64{model.MTTF: 3000 * hour})
	three := of["three"]
	v, _ := three.Find(model.Reliability)
	if math.Abs(v.Complement.Value/(math.Erfc(2100/50/math.Sqrt(6))/2)-1) > 1e-9 {
		t.Errorf("three pumps are gone with %v", v.Complement.Value)
	}
	exactly(t, of["four"], 1e-9, map[model.Measure]float64{
		model.MTTF:        600 * hour,
		model.Reliability: alive(900 * hour),
	})
	// The fans' lifetime T has the Laplace transform (1 + 100 s)^-6, which gives the mean of the lesser of T and an
	// exponential time.
	lesser := 900 * hour * (1 - math.Pow(1+100./900, -6))
	exactly(t, of["either"], 1e-9, map[model.Measure]float64{
		model.MTTF:        1500*hour - lesser,
		model.Reliability: 1 - (1-alive(900*hour))*(1-math.Exp(-1)),
	})
	power := byName(t, `
component power { fails every 900h repair 10h }
system pair = any of power x 2`, analytic.Options{At: 900 * hour})["pair"]
	pair, _ := power.Find(model.Reliability)
	exactly(t, of["inside"], 1e-9, map[model.Measure]float64{
		model.Reliability: alive(900*hour) * math.Exp(-1) * pair.Value,
	})
}

// TestSparesAge compares a spare that ages while it waits with an integral over the lifetime u of the first member. The
// integral uses Simpson's rule in the sixth root of u, because the density may be steep at 0.
func TestSparesAge(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	rng := rand.New(rand.NewPCG(5, 26))
	for range modeltest.Sample(3, 60) {
		shape := 1 + 3*rng.Float64()
		speed := rng.Float64()
		at := 100 + 400*rng.Float64()
		first := dist.Weibull{Shape: shape, Scale: 200}
		second := dist.Gamma{Shape: 2.5, Scale: 60}
		of := byName(t, fmt.Sprintf(`
component a { fails every weibull(shape %v, scale 200s) }
component b { fails every gamma(shape 2.5, scale 60s) }
standby both { (a, b) warm %v%% }
system s = both`, shape, 100*speed), analytic.Options{At: at})
		const n = 4000
		gone := 0.0
		for i := 0; i <= n; i++ {
			x := float64(i) / n
			u := at * math.Pow(x, 6)
			weight := []float64{2, 4}[i%2]
			if i == 0 || i == n {
				weight = 1
			}
			gone += weight / n * 2 * at * math.Pow(x, 5) * first.Density(u) * second.CDF(at-(1-speed)*u)
		}
		exactly(t, of["s"], 1e-9, map[model.Measure]float64{model.Reliability: 1 - gone})
	}
}

// untilDone returns the MTTF and the reliability at time at of the Markov chain that next generates from start. The
// system fails when the chain reaches a state for which done is true.
func untilDone[S comparable](
	t *testing.T, start S, at float64, next func(s S, emit func(S, float64)), done func(S) bool,
) map[model.Measure]float64 {
	t.Helper()
	space, err := markov.Explore(start, func(s S, emit func(S, float64)) {
		if !done(s) {
			next(s, emit)
		}
	}, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	curve, err := space.PassageCurve(nil, space.Where(done), []float64{at}, markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	passage, err := space.Passage(nil, space.Where(done), markov.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return map[model.Measure]float64{model.MTTF: passage.Mean, model.Reliability: curve.Out[0]}
}

// TestTriads checks two triads with a cold spare each, where the failure of a network element takes down one processor
// of each triad. Nothing is repaired, so the solver must not rely on a steady state of the element. The MTTF and the
// reliability must have no bounds, and must match the reference interpreter.
func TestTriads(t *testing.T) {
	sys := parse(t, `
domain element { fails every 60h }
component a[2] in element { fails every 9h }
component b[2] { fails every 9h }
component c[2] { fails every 9h }
component s[2] { fails every 9h }
standby a1 { (a[1], s[1]) cold }
standby b1 { (b[1], s[1]) cold }
standby c1 { (c[1], s[1]) cold }
standby a2 { (a[2], s[2]) cold }
standby b2 { (b[2], s[2]) cold }
standby c2 { (c[2], s[2]) cold }
system both = series(2 of (a1, b1, c1), 2 of (a2, b2, c2))`)
	r := evaluateSmall(t, sys, analytic.Options{At: hour})[0]
	o := newOracle(t, sys)
	if exact, _ := o.checkKnown(r, 1e-9, model.MTTF, model.Reliability); exact < 2 {
		t.Errorf("got %v, want exact figures", r.Values)
	}
}

// TestMeanOfUnrepaired checks that the MTTF and the reliability of six computers without repair are exact, and match a
// Markov chain that is written out here. Each computer has a processor, two disks and a memory, and all share one
// spare memory. The memory of a computer that is down can still fail and use up the spare.
func TestMeanOfUnrepaired(t *testing.T) {
	const n = 6
	var b strings.Builder
	fmt.Fprintf(&b, `component cpu[%[1]d] { fails every 20h }
component disk[%[1]d] { fails every 1h }
component twin[%[1]d] { fails every 1h }
component ram[%[1]d] { fails every 8h }
component spare { fails every 8h }
`, n)
	var all []string
	for i := 1; i <= n; i++ {
		fmt.Fprintf(&b, `standby store%[1]d { (disk[%[1]d], twin[%[1]d]) warm 50%% }
standby memory%[1]d { (ram[%[1]d], spare) warm 50%% }
let pc%[1]d = series(cpu[%[1]d], store%[1]d, memory%[1]d)
`, i)
		all = append(all, fmt.Sprint("pc", i))
	}
	fmt.Fprintf(&b, "system farm = any of (%s)", strings.Join(all, ", "))
	r := byName(t, b.String(), analytic.Options{At: hour})["farm"]
	type state struct {
		two, one, down int  // the computers that are up on two disks, up on one, and down with a working memory
		spare          bool // the spare memory is available
	}
	const cpu, disk, ram = 1 / (20 * hour), 1 / hour, 1 / (8 * hour)
	exactly(t, r, 1e-9, untilDone(t, state{two: n, spare: true}, hour, func(s state, emit func(state, float64)) {
		for i, count := range [...]int{s.two, s.one, s.down} {
			if count == 0 {
				continue
			}
			// rest is s without one computer of this kind.
			rest := s
			counts := [...]*int{&rest.two, &rest.one, &rest.down}
			*counts[i]--
			down := rest
			down.down++
			if i < 2 {
				emit(down, float64(count)*cpu)
			}
			switch i {
			case 0:
				next := rest
				next.one++
				emit(next, float64(count)*disk*1.5) // the active disk, and its warm twin at half the rate
			case 1:
				emit(down, float64(count)*disk)
			}
			if s.spare {
				rest = s
				rest.spare = false
			}
			emit(rest, float64(count)*ram)
		}
		if s.spare {
			next := s
			next.spare = false
			emit(next, ram/2)
		}
	}, func(s state) bool { return s.two+s.one == 0 }))
}

// TestCliff checks the MTTF of 10,000 components without repair, whose reliability falls very steeply, alone and in
// series with repaired components. The k-th of n fails at the mean time Σ 1/i, i from n-k+1 to n.
func TestCliff(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	of := byName(t, `
component pc { fails every 35d }
component router { fails every 1000000y repair 1h }
system farm = 6667 of pc x 10000
system both = series(6667 of pc x 10000, any of router x 2)`, analytic.Options{})
	mean := 0.0
	for i := 6667; i <= 10000; i++ {
		mean += 35 * 24 * hour / float64(i)
	}
	for _, r := range of {
		exactly(t, r, 1e-9, map[model.Measure]float64{model.MTTF: mean})
	}
}

// TestDrawnOnce checks a valve with an unavailability of 1 %, which is drawn once for the whole mission. The note on the
// result must say so, and offer a standby in which each demand counts separately. That standby must then fail on 1 % of
// the demands. Models in which one draw is what the user means get no note.
func TestDrawnOnce(t *testing.T) {
	const text = `
component demand { fails every 6mo repair 1s }
component valve  { unavailability 1% }
system vessel = any of (demand, valve)`
	r := byName(t, text, analytic.Options{At: 10 * year})["vessel"]
	exactly(t, r, 1e-6, map[model.Measure]float64{model.Reliability: 0.99})
	v, _ := r.Find(model.Reliability)
	const pattern = "^the model gives no repair time for valve, .* " +
		"declare `(standby .*)` and use `(.*)` in place of `(.*)`"
	offer := regexp.MustCompile(pattern).FindStringSubmatch(v.Note)
	if offer == nil {
		t.Fatalf("nothing is offered: %q", v.Note)
	}
	i := slices.IndexFunc(r.Absent, func(a model.Absence) bool { return slices.Contains(a.Measures, model.MTTF) })
	if i < 0 || !strings.HasSuffix(r.Absent[i].Why, v.Note) {
		t.Errorf("nothing is offered for the mttf: %v", r.Absent)
	}
	better := strings.Replace(text, offer[3], offer[2], 1) + "\n" + offer[1]
	exactly(t, byName(t, better, analytic.Options{At: 10 * year})["vessel"], 1e-6, map[model.Measure]float64{
		model.Reliability: math.Exp(-0.2),
		model.MTTF:        50 * year,
	})
	for _, meant := range []string{
		`component start { unavailability 1% }
component run { fails every 500h }
system s = series(start, run)`,
		`component pump { fails every 500h repair 1h }
component never { unavailability 0% }
system s = any of (pump, never)`,
	} {
		r := byName(t, meant, analytic.Options{})["s"]
		if v, _ := r.Find(model.Reliability); v.Note != "" {
			t.Errorf("%s\nsays %s", meant, v.Note)
		}
	}
}

// An inspected is a component with the rate fails of hidden failures. It is inspected at the interval every, and a
// failure that is found is repaired at the rate repaired.
type inspected struct{ fails, repaired, every float64 }

// up returns the steady-state probability that the component works at the time s after an inspection. With r the
// probability of being in repair right after an inspection,
//
//	up(s) = (1-r) e^(-λs) + r µ/(λ-µ) (e^(-µs) - e^(-λs)),  1 - up(T) = r
func (p inspected) up(s float64) float64 {
	stays := func(s float64) float64 { return math.Exp(-p.fails * s) }
	back := func(s float64) float64 {
		return p.repaired / (p.fails - p.repaired) * (math.Exp(-p.repaired*s) - stays(s))
	}
	r := (1 - stays(p.every)) / (1 - stays(p.every) + back(p.every))
	return (1-r)*stays(s) + r*back(s)
}

// TestManyDates checks a series of components that are inspected at different intervals. They are independent at any
// given time, so the availability is the mean over time of a product.
func TestManyDates(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 26))
	for range modeltest.Cases(1, 3) {
		months := []int{3, 12, 24, 120} // between inspections
		var b strings.Builder
		var parts []inspected
		var names []string
		for i := range modeltest.Sample(12, 160) {
			every := months[i%len(months)]
			p := inspected{
				fails:    1 / ((200 + 2000*rng.Float64()) * year),
				repaired: 1 / (24 * hour),
				every:    float64(every) * year / 12,
			}
			parts = append(parts, p)
			names = append(names, fmt.Sprint("p", i))
			fmt.Fprintf(&b, "component p%d { fails silent every %vs detect every %dmo repair 24h }\n",
				i, 1/p.fails, every)
		}
		fmt.Fprintf(&b, "system s = series(%s)", strings.Join(names, ", "))
		period := 10 * year
		var breaks []float64
		for date := 0.0; date < period; date += year / 4 {
			breaks = append(breaks, date, date+10*hour, date+100*hour, date+600*hour)
		}
		down, _ := dist.Integrate(func(t float64) float64 {
			up := 1.0
			for _, p := range parts {
				up *= p.up(math.Mod(t, p.every))
			}
			return (1 - up) / period
		}, 0, period, breaks)
		r := byName(t, b.String(), analytic.Options{LongRun: true})["s"]
		exactly(t, r, 1e-9, map[model.Measure]float64{model.Unavailability: down})
	}
}

// TestSafetyFunction checks groups of components with several failure modes and inspection intervals, which have too
// many states for one chain. The unavailability of the series must be the sum for its groups, minus a plausible overlap.
func TestSafetyFunction(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	opts := analytic.Options{LongRun: true, Measures: []model.Measure{model.Unavailability}}
	of := byName(t, `
component sensor[3] { fails silent at 5e-7/h detect every 1y repair 8h  fails at 1e-6/h repair 8h }
component valve[2]  { fails silent at 9e-7/h detect every 3mo repair 24h
                      fails silent at 4e-7/h detect every 2y repair 24h
                      fails silent at 3e-7/h detect every 10y repair 24h }
component pilot[2]  { fails silent at 4e-7/h detect every 1y repair 8h }
common cause 5%  among sensor
common cause 10% among valve
common cause 10% among pilot
let first  = series(valve[1], pilot[1])
let second = series(valve[2], pilot[2])
system sensors = 2 of sensor
system valves  = any of (first, second)
system whole   = series(2 of sensor, any of (first, second))`, opts)
	down := map[string]float64{}
	for name, r := range of {
		v, known := r.Find(model.Unavailability)
		down[name] = v.Value
		if !known || v.Method != model.Exact {
			t.Fatalf("%s: %v, %v", name, modeltest.Text(v), r.Absent)
		}
	}
	apart := down["sensors"] + down["valves"]
	least := 2 * down["sensors"] * down["valves"]
	if both := apart - down["whole"]; both < least/2 || both > 2*least {
		t.Errorf("the groups are down %v of the time and the whole %v", apart, down["whole"])
	}
}

// TestSharedSpares compares standbys that share spares with a Markov chain that is written out here. Some members are in
// a failure domain, and nothing is repaired. Each standby is a place. When its member fails, it takes the first spare
// that is free and works, and without one it is down for good.
func TestSharedSpares(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 26))
	for round := range modeltest.Sample(modeltest.Cases(5, 20), 1000) {
		places := 2 + rng.IntN(3)
		spares := 1 + rng.IntN(2)
		warm := float64(rng.IntN(3)) / 2
		need := 1 + rng.IntN(places)
		inside := make([]bool, places+spares)   // by component: it is in the failure domain
		every := make([]float64, places+spares) // by component: its mean lifetime in hours
		var b strings.Builder
		fmt.Fprintln(&b, "domain room { fails every 30h }")
		for i := range every {
			every[i] = float64(5 + rng.IntN(20))
			inside[i] = rng.IntN(3) == 0
			in := ""
			if inside[i] {
				in = " in room"
			}
			fmt.Fprintf(&b, "component c%d%s { fails every %vh }\n", i, in, every[i])
		}
		var names, members []string
		for k := range spares {
			members = append(members, fmt.Sprint("c", places+k))
		}
		for p := range places {
			names = append(names, fmt.Sprint("s", p))
			fmt.Fprintf(&b, "standby s%d { (c%d, %s) warm %v%% }\n", p, p, strings.Join(members, ", "), 100*warm)
		}
		fmt.Fprintf(&b, "system s = %d of (%s)", need, strings.Join(names, ", "))
		type state struct {
			failed [6]bool // by component
			room   bool    // the failure domain has failed
			holds  [4]int  // by place: its active component, or -1 if it is down
		}
		down := func(s *state, c int) bool { return s.failed[c] || s.room && inside[c] }
		settle := func(s state) state {
			for p := range places {
				if s.holds[p] < 0 || !down(&s, s.holds[p]) {
					continue
				}
				s.holds[p] = -1
				for c := places; c < places+spares && s.holds[p] < 0; c++ {
					if !down(&s, c) && !slices.Contains(s.holds[:places], c) {
						s.holds[p] = c
					}
				}
			}
			return s
		}
		start := state{holds: [4]int{0, 1, 2, 3}}
		want := untilDone(t, start, hour, func(s state, emit func(state, float64)) {
			for c := range every {
				speed := 1.0
				if c >= places && !slices.Contains(s.holds[:places], c) {
					speed = warm
				}
				if !s.failed[c] && speed > 0 {
					next := s
					next.failed[c] = true
					emit(settle(next), speed/(every[c]*hour))
				}
			}
			if !s.room {
				next := s
				next.room = true
				emit(settle(next), 1/(30*hour))
			}
		}, func(s state) bool {
			up := 0
			for _, c := range s.holds[:places] {
				up += min(c+1, 1) // 1 unless c is -1
			}
			return up < need
		})
		exactly(t, byName(t, b.String(), analytic.Options{At: hour})["s"], 1e-9, want)
		if t.Failed() {
			t.Fatalf("round %d\n%s", round, b.String())
		}
	}
}

// TestMeanByDates checks the MTTF of inspected pairs that have too many states for one chain. Repairs take only 10 ms,
// so a pair that is still up is as good as new after each inspection. Each year therefore multiplies the reliability by
// the same factor.
func TestMeanByDates(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	rng := rand.New(rand.NewPCG(6, 26))
	type pair struct{ a, b, every float64 }
	var b strings.Builder
	var pairs []pair
	var names []string
	for i := range 9 {
		months := []int{3, 6, 12}[i%3]
		p := pair{
			a:     (5 + 20*rng.Float64()) * year,
			b:     (5 + 20*rng.Float64()) * year,
			every: float64(months) * year / 12,
		}
		pairs = append(pairs, p)
		names = append(names, fmt.Sprint("p", i))
		fmt.Fprintf(&b, "component a%d { fails silent every %vs detect every %dmo repair 10ms }\n", i, p.a, months)
		fmt.Fprintf(&b, "component b%d { fails silent every %vs detect every %dmo repair 10ms }\n", i, p.b, months)
		fmt.Fprintf(&b, "let p%[1]d = any of (a%[1]d, b%[1]d)\n", i)
	}
	fmt.Fprintf(&b, "system s = series(%s)", strings.Join(names, ", "))
	up := func(at float64) float64 {
		all := 1.0
		for _, p := range pairs {
			since := func(t float64) float64 { return 1 - math.Expm1(-t/p.a)*math.Expm1(-t/p.b) }
			whole := math.Floor(at/p.every + 1e-9)
			all *= math.Pow(since(p.every), whole) * since(max(0, at-whole*p.every))
		}
		return all
	}
	first, _ := dist.Integrate(up, 0, year, []float64{year / 4, year / 2, 3 * year / 4})
	r := byName(t, b.String(), analytic.Options{Measures: []model.Measure{model.MTTF}})["s"]
	exactly(t, r, 1e-9, map[model.Measure]float64{model.MTTF: first / (1 - up(year))})
}
