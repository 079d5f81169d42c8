package analytic_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"gonum.org/v1/gonum/integrate/quad"
	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// Each test in this file aims at a shortcut whose error is estimated, and not proven. The reference interpreter has no
// calendars and no aging, so most of them compare with a formula.

// agingExactness is the relative error that METHODS.md allows for an exact value if a component ages.
const agingExactness = 1e-7

// checkFormulas checks the values of the system s. The solver may omit those that are not required.
func checkFormulas(
	t *testing.T, text string, tolerance float64, want map[model.Measure]model.Prob, required ...model.Measure,
) {
	t.Helper()
	opts := analytic.Options{Targets: []string{"s"}}
	for m := range want {
		opts.Measures = append(opts.Measures, m)
	}
	r := evaluate(t, parse(t, text), opts)["s"]
	for m, x := range want {
		if v, known := r.Find(m); known {
			checkValue(t, "s", v, x, tolerance)
		}
	}
	for _, m := range required {
		if _, known := r.Find(m); !known {
			t.Errorf("got no %s", m)
		}
	}
}

// lacking returns the probability whose complement is q.
func lacking(q float64) model.Prob { return model.Prob{P: 1 - q, Q: q} }

// integrateByPanels integrates f from a to b with a Gauss rule on each of the given number of equal panels.
func integrateByPanels(f func(float64) float64, a, b float64, panels int) (sum float64) {
	width := (b - a) / float64(panels)
	for k := range panels {
		from := a + float64(k)*width
		sum += width * quad.Fixed(func(u float64) float64 { return f(from + u*width) }, 0, 1, 16, nil, 0)
	}
	return sum
}

// TestSlowChangesOfHazard has chains whose failure rate keeps changing long after all repairs have settled.
func TestSlowChangesOfHazard(t *testing.T) {
	for name, text := range map[string]string{
		"weights that cancel": `mission 5y
			component cpu-a { fails every 10y no repair }
			component cpu-b { fails every 8y no repair }
			component software-a, software-b { fails every 30d repair 2m }
			component beacon { fails every 20y no repair }
			system s = parallel(series(cpu-a, software-a), series(cpu-b, software-b), beacon)`,
		"a spare that stays active": `
			component a { fails every 10y repair 1h }
			component b { fails every 2y repair 1m }
			standby pair { (a, b) cold switch exponential(mean 10m) }
			component c { fails every 30d repair 3h }
			component d { fails every 20d repair 2h }
			system s = parallel(pair, c, d)`,
		"a rare, slow repair": `
			component a { fails every 1y repair 1h  fails every 1e7y repair 1y }
			component b { fails every 2y repair 2h }
			component c { fails every 3y repair 3h }
			component d { fails every 4y repair 4h }
			system s = 2 of (a, b, c, d) or (a and b)`,
	} {
		t.Run(name, func(t *testing.T) {
			if exact := checkByBruteForce(t, text, 100); !exact[model.Reliability] || !exact[model.MTTF] {
				t.Errorf("got exact values only for %v", exact)
			}
		})
	}
}

// TestRenewalsOfGammaLives has a component with a gamma life and a fixed repair time. Its n-th failure comes after n-1
// repairs and a gamma time with n times the shape. The cases cover densities that are infinite at 0, narrow peaks,
// tiny probabilities, and missions beyond the range of the renewal equation.
func TestRenewalsOfGammaLives(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const mean = 10 * day
	point := []model.Measure{model.PointAvailability}
	cases := []struct {
		shape, repair, lives float64
		required             []model.Measure
	}{
		{shape: 20.5, repair: 7 * hour, lives: 0.01, required: point},
		{shape: 20.5, repair: 1, lives: 0.01, required: point},
		{shape: 20.5, repair: 1, lives: 0.2, required: point},
		{shape: 90.5, repair: 1, lives: 0.3, required: point},
		{shape: 0.6, repair: 7 * hour, lives: 0.01, required: []model.Measure{model.Failures}},
		{shape: 2.5, repair: 7 * hour, lives: 3, required: point},
		{shape: 2.5, repair: 1, lives: 41, required: point},
		{shape: 60.5, repair: 1, lives: 41},
	}
	for t, c := range modeltest.Rows(t, 1, cases) {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			mission := c.lives * mean
			var failures, down float64
			for n := 1.0; n < 400 && (n-1)*c.repair < mission; n++ {
				working := distuv.Gamma{Alpha: n * c.shape, Beta: c.shape / mean}
				latest := mission - (n-1)*c.repair
				failures += working.CDF(latest)
				if latest < 3*c.repair {
					down += working.CDF(latest) - working.CDF(latest-c.repair)
				} else {
					down += integrateByPanels(working.Prob, latest-c.repair, latest, 1)
				}
			}
			text := fmt.Sprintf(`mission %.0fs  system s = c
				component c { fails every gamma(shape %g, mean 10d) repair fixed(%gs) }`, mission, c.shape, c.repair)
			checkFormulas(t, text, agingExactness, map[model.Measure]model.Prob{
				model.Failures:          {P: failures},
				model.PointAvailability: lacking(down),
			}, c.required...)
		})
	}
}

// TestUnrepairedGammaLives has components without repair, alone and with cold spares. Their total life has a gamma
// distribution too.
func TestUnrepairedGammaLives(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	shapes := []float64{0.3, 0.15, 0.6, 2.5, 30.5, 90.5}
	for t, shape := range modeltest.Rows(t, 1, shapes) {
		for members := 1; members <= modeltest.Sample(modeltest.Cases(1, 2), 3); members++ {
			for _, lives := range []float64{0.01, 1, 5} {
				t.Run(fmt.Sprint(shape, members, lives), func(t *testing.T) {
					text := fmt.Sprintf("mission %gy  component c { fails every gamma(shape %g, mean 1y) }\n", lives, shape)
					if members == 1 {
						text += "system s = c"
					} else {
						text += fmt.Sprintf("standby g { c x %d cold }  system s = g", members)
					}
					a, x := shape*float64(members), shape*lives
					survives := model.Prob{P: mathext.GammaIncRegComp(a, x), Q: mathext.GammaIncReg(a, x)}
					checkFormulas(t, text, agingExactness, map[model.Measure]model.Prob{
						model.Reliability:          survives,
						model.Failures:             {P: survives.Q},
						model.MTTF:                 {P: float64(members) * year},
						model.IntervalAvailability: lacking(survives.Q - a/x*mathext.GammaIncReg(a+1, x)),
					}, model.Reliability)
				})
			}
		}
	}
}

// TestInspectedWeibullLives has a component that an inspection replaces at once if it has failed. A cycle lasts for one
// interval, and another for each inspection that the component survives.
func TestInspectedWeibullLives(t *testing.T) {
	shapes := []float64{2, 0.5, 0.8, 12}
	for t, shape := range modeltest.Rows(t, 1, shapes) {
		for _, every := range []float64{0.1, 1, 30} {
			t.Run(fmt.Sprint(shape, every), func(t *testing.T) {
				life := distuv.Weibull{K: shape, Lambda: 1}
				cycle := every
				for n := 1.0; life.Survival(n*every) > 1e-20; n++ {
					cycle += every * life.Survival(n*every-1/year)
				}
				text := fmt.Sprintf(`mission %gy  system s = c  component c {
					fails silent every weibull(shape %g, scale 1y) detect every %gy repair fixed(1s) }`, every/2, shape, every)
				checkFormulas(t, text, agingExactness, map[model.Measure]model.Prob{
					model.Unavailability:    {P: 1 - life.Mean()/cycle},
					model.PointAvailability: {P: life.Survival(every / 2), Q: life.CDF(every / 2)},
				}, model.Unavailability)
			})
		}
	}
}

// TestMeanTimeOverCalendar has so many inspected pairs in series that they have no joint chain. Each inspection renews
// the surviving pairs, and the rest of the system is independent of them.
func TestMeanTimeOverCalendar(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const pairs = 14
	for _, c := range []struct {
		name, rest string
		every      float64 // years
		survival   func(years float64) float64
		required   []model.Measure
	}{
		{
			name:     "many failures in a period",
			rest:     "component rest { fails every 0.01y repair 1h }",
			every:    1,
			survival: func(t float64) float64 { return math.Exp(-100 * t) },
			required: []model.Measure{model.MTTF},
		},
		{
			name:     "wear that starts late",
			rest:     "component fan[10] { fails every 5y no repair }  let rest = any of fan",
			every:    0.02,
			survival: func(t float64) float64 { return 1 - math.Pow(-math.Expm1(-t/5), 10) },
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := c.rest + "\n"
			inputs := []string{"rest"}
			for i := 1; i <= pairs; i++ {
				text += fmt.Sprintf("component v%d[2] { fails silent every %dy detect every %gy repair fixed(0.01ms) }\n",
					i, i, c.every)
				inputs = append(inputs, fmt.Sprintf("any of v%d", i))
			}
			text += fmt.Sprintf("system s = series(%s)", strings.Join(inputs, ", "))
			pairsSurvive := func(t float64) float64 {
				p := 1.0
				for i := 1.0; i <= pairs; i++ {
					p *= 1 - math.Pow(math.Expm1(-t/i), 2)
				}
				return p
			}
			mean := 0.0
			for n := 0.0; c.survival(n*c.every) > 1e-13; n++ {
				inPeriod := func(t float64) float64 { return pairsSurvive(t) * c.survival(n*c.every+t) }
				mean += math.Pow(pairsSurvive(c.every), n) * integrateByPanels(inPeriod, 0, c.every, int(50*c.every))
			}
			checkFormulas(t, text, exactness, map[model.Measure]model.Prob{model.MTTF: {P: mean * year}}, c.required...)
		})
	}
}

// TestFleetOverWeek has a fleet that is repaired only on working days. It crosses its threshold within a small part of
// the weekend, although each member changes slowly.
func TestFleetOverWeek(t *testing.T) {
	const failing, repairing = 1 / 5.0, 1 / 2.0 // per day
	atWork := func(from, days float64) float64 {
		limit := failing / (failing + repairing)
		return limit + (from-limit)*math.Exp(-(failing+repairing)*days)
	}
	atRest := func(from, days float64) float64 { return 1 - (1-from)*math.Exp(-failing*days) }
	monday := 0.0 // the probability that a member is down then
	for range 30 {
		monday = atRest(atWork(monday, 5), 2)
	}
	for t, n := range modeltest.Rows(t, 2, []float64{5, 100, 400}) {
		for _, needed := range []float64{n / 5, 3 * n / 5} {
			t.Run(fmt.Sprint(needed, n), func(t *testing.T) {
				tooFew := func(down float64) float64 { return mathext.RegIncBeta(n-needed+1, needed, down) }
				days := integrateByPanels(func(t float64) float64 { return tooFew(atWork(monday, t)) }, 0, 5, 100) +
					integrateByPanels(func(t float64) float64 { return tooFew(atRest(atWork(monday, 5), t)) }, 0, 2, 100)
				text := fmt.Sprintf(`component c[%g] { fails every 5d repair 2d during mon-fri 00:00-24:00 }
					system s = %g of c`, n, needed)
				want := map[model.Measure]model.Prob{model.Unavailability: {P: days / 7}}
				checkFormulas(t, text, exactness, want, model.Unavailability)
			})
		}
	}
}

// TestOverlappingBadDeploys aims at the truncation of the number of live bad deploys, which is Poisson. Those that hit a
// request are Poisson too.
func TestOverlappingBadDeploys(t *testing.T) {
	for _, live := range []float64{1e-6, 0.01, 1, 20} {
		for _, hits := range []float64{0.0001, 0.1, 0.9, 1} {
			text := fmt.Sprintf("service s { deploys %f/h bad 50%% detect 1h rollback 1h hits %g%% }", live, 100*hits)
			checkFormulas(t, text, exactness, map[model.Measure]model.Prob{
				model.Availability: {P: math.Exp(-live * hits), Q: -math.Expm1(-live * hits)},
			}, model.Availability)
		}
	}
}
