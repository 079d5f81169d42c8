package answer

import (
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// A mortalLine is up while its component 0 and k of the three others are. A state has a bit for each failed component.
type mortalLine struct {
	fails, repairs [4]float64 // per year
	k              int
	shape          string // if set, the permanent failures have a Weibull law of this shape
}

func (l mortalLine) isUp(state int) bool { return state&1 == 0 && 3-bits.OnesCount(uint(state)) >= l.k }

// isAlive reports whether repairs can bring the line up.
func (l mortalLine) isAlive(state int) bool {
	for i, rate := range l.repairs {
		if rate > 0 {
			state &^= 1 << i
		}
	}
	return l.isUp(state)
}

func randomMortalLine(seed uint64) mortalLine {
	r := rand.New(rand.NewPCG(seed, 1))
	for {
		l := mortalLine{k: 1 + r.IntN(3)}
		for i := range l.fails {
			l.fails[i] = math.Pow(10, -1.5*r.Float64())
			if r.IntN(2) == 0 {
				l.fails[i] *= 20
				l.repairs[i] = 300 + 1000*r.Float64()
			}
		}
		if !l.isAlive(0b1111) {
			return l
		}
	}
}

func (l mortalLine) String() (text string) {
	for i, rate := range l.repairs {
		life := fmt.Sprintf("%.9fy", 1/l.fails[i])
		repair := "no repair"
		if rate > 0 {
			repair = fmt.Sprintf("repair exponential(mean %.9fy)", 1/rate)
		} else if l.shape != "" {
			life = "weibull(shape " + l.shape + ", mean " + life + ")"
		}
		text += fmt.Sprintf("component c%d { fails every %s %s }\n", i, life, repair)
	}
	return text + fmt.Sprintf("system s = series(c0, %d of (c1, c2, c3))\n", l.k)
}

// rateOf returns how often per year component i changes in a state.
func (l mortalLine) rateOf(i, state int) float64 {
	if state&(1<<i) != 0 {
		return l.repairs[i]
	}
	return l.fails[i]
}

// outagesInMission integrates the forward equations of the full Markov chain over some years, and returns the outages per
// year of life. The repaired components begin in their steady state.
func (l mortalLine) outagesInMission(years float64) float64 {
	var p [16]float64
	for s := range p {
		p[s] = 1
		for i, repair := range l.repairs {
			down := 0.0
			if repair > 0 {
				down = l.fails[i] / (l.fails[i] + repair)
			}
			p[s] *= []float64{1 - down, down}[s>>i&1]
		}
	}
	const steps = 100_000
	var outages, life float64
	for range steps {
		next := p
		for s := range p {
			if l.isAlive(s) {
				life += p[s] * years / steps
			}
			for i := range l.fails {
				flow := p[s] * l.rateOf(i, s) * years / steps
				next[s] -= flow
				next[s^1<<i] += flow
				if l.isUp(s) && !l.isUp(s^1<<i) {
					outages += flow
				}
			}
		}
		p = next
	}
	return outages / life
}

// wholeLife solves the first-step equations of the full Markov chain for the outages of a life, its years, and the years
// that it is down.
func (l mortalLine) wholeLife() (count, length, downtime float64) {
	const states, outages, years, down = 16, 16, 17, 18
	var rows [states][states + 3]float64
	for s := range rows {
		if !l.isAlive(s) {
			rows[s][s] = 1
			continue
		}
		rows[s][years] = 1
		if !l.isUp(s) {
			rows[s][down] = 1
		}
		for i := range l.fails {
			rate := l.rateOf(i, s)
			rows[s][s] += rate
			rows[s][s^1<<i] -= rate
			if l.isUp(s) && !l.isUp(s^1<<i) {
				rows[s][outages] += rate
			}
		}
	}
	for pivot := states - 1; pivot > 0; pivot-- {
		for s := range pivot {
			factor := rows[s][pivot] / rows[pivot][pivot]
			for j := range rows[s] {
				rows[s][j] -= factor * rows[pivot][j]
			}
		}
	}
	return rows[0][outages] / rows[0][0], rows[0][years] / rows[0][0], rows[0][down] / rows[0][0]
}

// checkLimits checks that a limit is missed at 85 % of want, and met at 115 %, with and without the solver. format is a
// model whose requirement lacks the number.
func checkLimits(t *testing.T, format string, want float64) {
	t.Helper()
	for _, simulateAll := range []bool{false, true} {
		for factor, status := range map[float64]model.Status{0.85: model.Fail, 1.15: model.Pass} {
			text := fmt.Sprintf(format, factor*want)
			v := decideOne(t, load(t, text), DecideOptions{SimulateAll: simulateAll})
			if v.Status != status {
				t.Fatalf("%s\nsimulated %t: got %s (%s) with %+v, want %s", text, simulateAll, v.Status, v.Reason, v.Value, status)
			}
		}
	}
}

// lifeAverage returns the bounds of the average of m over the life of the target s.
func lifeAverage(t *testing.T, sys *model.System, m model.Measure) model.Estimate {
	t.Helper()
	v, known := Engines{}.Life(t.Context(), sys, "s", nil, Quick, m).Find(m)
	if !known {
		t.Fatalf("the life has no %s", m)
	}
	return v.Bounds()
}

func TestOutagesInLifeMatchTheChain(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for seed := range modeltest.Sample(12, 200) {
		l := randomMortalLine(uint64(seed))
		outages, years, _ := l.wholeLife()
		want := outages / years
		checkLimits(t, l.String()+"require s.outages <= %f/y", want)
		for m, want := range map[model.Measure]float64{model.Outages: want, model.MTBF: model.Year / want} {
			got := lifeAverage(t, load(t, l.String()), m)
			if want < got.Low*(1-1e-7) || want > got.High*(1+1e-7) {
				t.Errorf("%s%s: got %+v, want %g", l, m, got, want)
			}
		}
	}
}

func TestLengthsInLifeMatchTheChain(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for seed := range modeltest.Sample(6, 100) {
		l := randomMortalLine(uint64(seed))
		outages, years, down := l.wholeLife()
		if outages > 2 { // Otherwise few outages end.
			checkLimits(t, l.String()+"require s.mean_outage <= %fs", down/(outages-1)*model.Year)
		}
		up := (years - down) / outages * model.Year
		if got := lifeAverage(t, load(t, l.String()), model.MeanUp); up < got.Low || up > got.High {
			t.Errorf("%sgot a mean uptime of %+v, want %g", l, got, up)
		}
	}
}

func TestOutagesInMissionMatchTheChain(t *testing.T) {
	for seed := range modeltest.Cases(2, modeltest.Sample(12, 200)) {
		l := randomMortalLine(uint64(seed))
		l.shape = "1.00001" // They age, but too little to differ from the chain.
		years := []float64{0.01, 0.3, 3}[seed%3]
		text := fmt.Sprintf("mission %gy\n%s", years, l)
		want := l.outagesInMission(years)
		const stepError = 1e-3
		if got := lifeAverage(t, load(t, text), model.Outages); want < got.Low*(1-stepError) || want > got.High*(1+stepError) {
			t.Errorf("%sgot %+v, want %g", text, got, want)
		}
		if seed >= 2 {
			checkLimits(t, text+"require s.outages <= %f/y", want)
		}
	}
}

// TestRepairedPartsKeepTheirRates has a pump that fails four times a year, but hardly ever in its first 30 days.
func TestRepairedPartsKeepTheirRates(t *testing.T) {
	const wear = "fails every weibull(shape 5, mean 0.25y) repair 1h"
	const parts = "mission 30d\ncomponent pump { " + wear + " }\ncomponent housing { fails every weibull(shape 2, mean 100y) no repair }\n"
	designs := []string{
		"system s = pump and housing",
		"component unit { " + wear + "  fails every 100y no repair }\nsystem s = unit",
		"standby pair { pump x 2 cold switch 1m }\nsystem s = pair and housing",
		"standby pair { pump, housing hot switch 1m returns }\nsystem s = pair and housing",
	}
	for t, design := range modeltest.Rows(t, 1, designs) {
		text := parts + design + "\nrequire s.outages <= 3.5/y"
		if v := decideOne(t, load(t, text), DecideOptions{}); v.Status != model.Fail || !v.OverLife || v.Value.Value < 3.8 {
			t.Errorf("%s\ngot %s with %+v, want about 4 outages", text, v.Status, v.Value)
		}
	}
}

// TestMissionHidesNothingThatRecovers has designs that are better than usual for a while if they begin with everything up.
func TestMissionHidesNothingThatRecovers(t *testing.T) {
	const worn = "weibull(shape 3, mean 40y)"
	const spare = "component a { fails every 10d repair 1h }\ncomponent b { fails every 1y repair 180d %s }\n"
	const either = "system s = h and (a or b)\nrequire s."
	designs := []string{
		fmt.Sprintf(spare, "") + either + "outages <= 9/y",
		fmt.Sprintf(spare, "fails every 1000000y no repair") + either + "outages <= 9/y",
		fmt.Sprintf(spare, "") + "service s { needs h  needs a else b }\nrequire s.outages <= 9/y",
		"component a { fails every 20d repair 1h oncall mon 08:00-10:00 }\ncomponent b { fails every 10d repair 1m }\n" +
			either + "outages <= 4/y",
		"service s { needs h  deploys 5/w bad 20% detect 4h rollback 4h }\nrequire s.mean_outage <= 7.5h",
	}
	for t, design := range modeltest.Rows(t, 1, designs) {
		for _, life := range []string{worn, "40y"} {
			text := "mission 1d\ncomponent h { fails every " + life + " no repair }\n" + design
			if v := decideOne(t, load(t, text), DecideOptions{}); v.Status != model.Fail || !v.OverLife {
				t.Errorf("%s\ngot %s with %+v, want a miss", text, v.Status, v.Value)
			}
		}
	}
}

// TestMissionCutsNoOutageShort has outages of 10 days that can begin only after the disk has failed, late in the mission.
func TestMissionCutsNoOutageShort(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	checkLimits(t, `mission 30d
		component disk { fails every weibull(shape 9, mean 25d) no repair }
		component h { fails every 40y no repair }
		component p { fails every 20d repair exponential(mean 10d) }
		system s = h and (disk or p)
		require s.mean_outage <= %fd`, 10)
}

func TestOtherAveragesInLife(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const parts = "component pump { fails every 0.1y repair exponential(mean 4h) }\ncomponent housing { fails every 10y no repair }\n"
	const line = parts + "service s { needs pump, housing }\n"
	const mortal = "component a, b { fails every 2y no repair }\n"
	for format, want := range map[string]float64{
		line + "require s.complete_outages <= %f/y":                 10.05,
		line + "require s.outages <= %f/y counting outages over 4h": 10/math.E + 0.1,

		line + "maintenance w { takes pump every 1w for 1h announced }\nrequire s.planned <= %fh/y": 52,

		parts + "component liar { fails byzantine every 98h detect 1h repair 1h }\nsystem s = series(liar, housing)\nrequire s.wrong <= %f%%": 1,

		// The pair lives for three years, and spends the last of them on b.
		mortal + "service s { needs a else b }\nrequire s.degraded <= %f%%": 100.0 / 3,

		// Within a year, it is on b for ∫(1 - r)r of a life of ∫1 - (1 - r)², where r = exp(-t/2).
		"mission 1y\ncomponent a, b { fails every weibull(shape 1.00001, mean 2y) no repair }\n" +
			"service s { needs a else b }\nrequire s.degraded <= %f%%": 16.44,

		// The final outage does not count, with or without a mission.
		line + "require s.mean_outage <= %fh":                   4,
		"mission 10d\n" + line + "require s.mean_outage <= %fh": 4,

		// The failure of a is a failover if it comes first.
		mortal + "standby s { a, b switch 1m }\nrequire s.takeovers <= %f/y": 0.5 / 3,

		// A life with too many events is cut short.
		parts + "component rock { fails every 10000000y no repair }\nsystem s = series(pump, rock)\nrequire s.outages <= %f/y": 9.95,

		// A long repair is not the end.
		mortal + "component c { fails every 1y repair 1y }\ncomponent d { fails every 200y no repair }\n" +
			"system s = series(c, d)\nrequire s.outages <= %f/y": 0.505,
	} {
		checkLimits(t, format, want)
	}
}

// TestBusyLivesAreDecided has harmless failures, of which a life has millions.
func TestBusyLivesAreDecided(t *testing.T) {
	const busy = "component pod { fails every 1d repair 1m }\nservice w { runs pod x 20 }\ncomponent p { fails every 0.1y repair 1m }\n"
	cases := []struct {
		life, system string
		want         float64
	}{
		{"100000y", "h and w and p", 10},
		{"weibull(shape 0.5, scale 5y)", "h and w", 0.1},
		{"weibull(shape 3, scale 500y)", "h and w", 1 / (500 * math.Gamma(4.0/3))},
		{"1000y", "(h or g) and w and p", 10 + 1.0/1500},
		{"1000y", "h and w and (g or p)", 5.001}, // g has failed for half of the life.
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		for factor, status := range map[float64]model.Status{0.999: model.Fail, 1.001: model.Pass} {
			text := busy + fmt.Sprintf("component g, h { fails every %s no repair }\nsystem s = %s\nrequire s.outages <= %.9f/y",
				c.life, c.system, factor*c.want)
			if v := decideOne(t, load(t, text), DecideOptions{Effort: SolverOnly}); v.Status != status {
				t.Errorf("%s\ngot %s (%s) with %+v, want %s", text, v.Status, v.Reason, v.Value, status)
			}
		}
	}
}

// TestFailoverEndsNoLife has 10 outages a year from p, and two in 10.4 years from the standby.
func TestFailoverEndsNoLife(t *testing.T) {
	sys := load(t, `component a { fails every 10y no repair }
		component b { fails every 0.4y no repair }
		component p { fails every 0.096y repair 0.004y }
		standby d { a, b cold switch 1m }
		system s = d and p`)
	const want = 10 + 0.96*2/10.4
	if got := lifeAverage(t, sys, model.Outages); want < got.Low || want > got.High {
		t.Errorf("got %+v, want %g", got, want)
	}
}

// TestMaintenanceEndsNoLife has an outage every 30 days, and one that ends a life of 5 years.
func TestMaintenanceEndsNoLife(t *testing.T) {
	sys := load(t, `mission 1y
		component a { fails every 5y no repair  maintenance every 30d for 1h }
		system s = a`)
	const want = 365.0/30 + 0.2
	if got := lifeAverage(t, sys, model.Outages); want < got.Low || want > got.High {
		t.Errorf("got %+v, want %g", got, want)
	}
}

func TestNeverUpMeetsNoLimitOnOutages(t *testing.T) {
	const service = "component pod { fails every 30d repair 1h capacity 100 rps }\nservice s { demand 350 rps runs pod x 3 }\n"
	for limit, want := range map[string]model.Status{
		"outages <= 2/y": model.Undecided,
		"outages <= 2/y counting outages over 5m": model.Undecided,
		"failures(1y) <= 2":                       model.Undecided,
		"mtbf >= 1y":                              model.Undecided,
		"degraded <= 1%":                          model.Undecided,
		"complete_outages <= 2/y":                 model.Pass, // It serves most requests.
	} {
		for _, opts := range []DecideOptions{{}, {SimulateAll: true}} {
			if v := decideOne(t, load(t, service+"require s."+limit), opts); v.Status != want {
				t.Errorf("%s, simulated %t: got %s, want %s", limit, opts.SimulateAll, v.Status, want)
			}
		}
	}
}

func TestFewOutagesKeepTheirExactPass(t *testing.T) {
	for _, system := range []string{"a", "a or b", "a or c"} {
		sys := load(t, "component a { fails every 10y no repair }\ncomponent b { never fails }\n"+
			"component c { fails every 20y repair 1h }\nsystem s = "+system+"\nrequire s.outages <= 0.1/y")
		if v := decideOne(t, sys, DecideOptions{Effort: SolverOnly}); v.Status != model.Pass || v.Value.Method != model.Exact {
			t.Errorf("%s: got %s with %+v, want an exact pass", system, v.Status, v.Value)
		}
	}
}

// TestMissionEndsLifeOfConstantRates has a pair that fails within its mission with the probability (1 - e^-0.1)².
func TestMissionEndsLifeOfConstantRates(t *testing.T) {
	const pair = "mission 1y\ncomponent unit[2] { fails every 10y no repair }\n"
	upTime := 20*-math.Expm1(-0.1) - 5*-math.Expm1(-0.2)
	outages := math.Pow(math.Expm1(-0.1), 2) / upTime
	for _, service := range []string{
		"service s { needs 1 of unit }",
		"service s { needs 1 of unit  deploys 1/y bad 0.00001% detect 1s rollback 1s }",
	} {
		for m, want := range map[model.Measure]float64{model.Outages: outages, model.MTBF: 15 * model.Year} {
			v, _ := Engines{}.Life(t.Context(), load(t, pair+service), "s", nil, SolverOnly, m).Find(m)
			if !(math.Abs(v.Value/want-1) < 1e-4) {
				t.Errorf("%s: got %+v, want %g", service, v, want)
			}
		}
	}
}

// TestMeanLifeLimitsOnlyConstantRates has components that last 10 years on average, and a pair that lasts at most 15.
func TestMeanLifeLimitsOnlyConstantRates(t *testing.T) {
	for life, want := range map[string]model.Status{"10y": model.Fail, "weibull(shape 3, mean 10y)": model.Pass} {
		for _, m := range []string{"mtbf", "mean_up"} {
			text := "mission 1y\ncomponent unit[2] { fails every " + life + " no repair }\nsystem s = any of unit\nrequire s." + m + " >= 20y"
			if v := decideOne(t, load(t, text), DecideOptions{}); v.Status != want {
				t.Errorf("%s\ngot %s with %+v, want %s", text, v.Status, v.Value, want)
			}
		}
	}
}

// TestMeanLifeRemarkHoldsBelowLimit has an MTBF of a month, and a mean life of 10 years.
func TestMeanLifeRemarkHoldsBelowLimit(t *testing.T) {
	v := decideOne(t, load(t, `mission 1y
		component frame { fails every 10y no repair }
		component link { fails every 30d repair 1h }
		system s = series(frame, link)
		require s.mtbf >= 20d`), DecideOptions{})
	const want = "without a repair, it ends up down for good; the value cannot exceed its mean life"
	if len(v.Remarks) == 0 || v.Remarks[0] != want {
		t.Errorf("got the remarks %q, want %q", v.Remarks, want)
	}
}
