package integration

import (
	"errors"
	"math"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
)

// solveStarts returns the exact values of the given measures for the service or system s in text.
func solveStarts(t *testing.T, text string, measures ...model.Measure) (values []float64) {
	t.Helper()
	sys, err := compile(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{"s"}, Measures: measures})
	if err != nil || sys.Cases != nil {
		t.Fatalf("got %v and %d cases in\n%s", err, len(sys.Cases), text)
	}
	for _, m := range measures {
		v, _ := results[0].Find(m)
		if v.Method != model.Exact {
			t.Errorf("got %v, want an exact value in\n%s", v, text)
		}
		values = append(values, v.Value)
	}
	return values
}

func areClose(got, want []float64) bool {
	return slices.EqualFunc(got, want, func(x, y float64) bool { return math.Abs(x/y-1) < 1e-6 })
}

// TestSpellingsOfSpares checks that the way in which spares are nested changes no result.
func TestSpellingsOfSpares(t *testing.T) {
	const parts = `component grid { fails every 60d repair 3h }  component tank { never fails }
		component a, b { fails to start 10% repair 8h  fails every 100h while running repair 24h }
	`
	measures := []model.Measure{model.Unavailability, model.Outages, model.MTTF}
	for standby, spellings := range map[string][]string{
		"standby g { grid, a }": {
			"system g = grid else (a and tank)",
			"system x = any of (a)  system g = grid else x",
			"system g = grid else a  system other = grid else b",
			"system other = grid else a  system g = grid else a",
			"service x { needs a, tank }  standby g { grid, x }",
			"service x { needs a }  service y { needs x }  service m { needs grid }  service g { runs any of (m, y) }",
			"system g = (grid else (a and tank)) and (grid or (a and tank))",
		},
		"standby g { grid, a, b }": {
			"system g = grid or any of a x 2",
			"system g = grid else a else b",
			"system g = (grid else a) else b",
			"system x = any of (a, b)  system g = grid else x",
			"system g = grid else ((a else b) and tank)",
			"standby g { grid, any of (a, b) }",
		},
	} {
		want := solveStarts(t, parts+standby+"\nsystem s = g", measures...)
		for _, spelling := range spellings {
			if got := solveStarts(t, parts+spelling+"\nsystem s = g", measures...); !areClose(got, want) {
				t.Errorf("%s: got %g, want %g as for %s", spelling, got, want, standby)
			}
		}
	}
}

// TestAttemptAtEachFailover has spares that fail in a share p of the grid's outages. The number of these outages until
// the first such failure is geometric, which gives the MTTF.
func TestAttemptAtEachFailover(t *testing.T) {
	const parts = `component grid { fails every 99h repair 1h }  component tank { never fails }
		component a, b, c { fails to start 10% }
	`
	for text, p := range map[string]float64{
		"system s = grid else a else b else c":                                   0.001,
		"system s = grid else (a and b)":                                         0.19,
		"system s = grid else 2 of (a, b, c)":                                    0.028,
		"system s = 2 of (grid, tank, a, b)":                                     0.01,
		"pool g { a x 2 }  system s = grid else g":                               0.01,
		"service x { needs a }  service y { needs b }  standby s { grid, x, y }": 0.01,
		"service s { needs x, grid else a else b }  service x { needs s }":       0.01,
	} {
		got := solveStarts(t, parts+text, model.Unavailability, model.MTTF)
		if want := []float64{p / 100, (100/p - 1) * 3600}; !areClose(got, want) {
			t.Errorf("%s: got %g, want %g", text, got, want)
		}
	}
}

// TestPlannedHandover has spares that start only for the failures of the grid, and take no risk for its maintenance.
func TestPlannedHandover(t *testing.T) {
	const parts = `component grid { fails every 10y repair 3h  maintenance every 30d for 2h }
		component a, b { fails to start 10% }  component tank { never fails }
	`
	for text, p := range map[string]float64{
		"service x { needs a }  system s = grid else x":                            0.1,
		"system s = grid else a else b":                                            0.01,
		"system s = grid or any of a x 2":                                          0.01,
		"system s = grid else (a and b)":                                           0.19,
		"system s = grid else (a and tank) else (b and tank)":                      0.01,
		"system s = 2 of (grid, tank, a, b)":                                       0.01,
		"service x { needs a }  standby s { grid, x }  system other = grid else x": 0.1,
		"system s = grid else a":                                                   0.1,
		"system s = (grid else a) else b":                                          0.01,
		"service x { needs a }  standby s { grid, x }":                             0.1,
	} {
		got := solveStarts(t, parts+text, model.Unavailability)[0]
		if want := p * 3 * 3600 / (10 * model.Year); math.Abs(got/want-1) > 0.01 {
			t.Errorf("%s: got %g, want %g", text, got, want)
		}
	}
}

// TestRunningChoiceStaysWhole checks that the primaries in a choice do not become spares of each other.
func TestRunningChoiceStaysWhole(t *testing.T) {
	got := solveStarts(t, `component grid, solar { fails every 99h while running repair 1h }
		component a { fails to start 10% }
		system s = (grid or solar) else a`, model.Unavailability)
	if want := []float64{0.01 * 0.01 * 0.1}; !areClose(got, want) {
		t.Errorf("got %g, want %g", got, want)
	}
}

// TestOneAttemptInMission checks that a mission without repairs keeps its closed form.
func TestOneAttemptInMission(t *testing.T) {
	const parts = `mission 50h  component a, b { fails to start 10% }  component tank { never fails }
		component pump { fails every weibull(shape 2, scale 100h) }  component grid { availability 90% }
		component belt { fails every 500h }
	`
	worn := -math.Expm1(-0.25)
	for text, fails := range map[string]float64{
		"pump or (a and tank)": worn * 0.1,
		"pump else a else b":   worn * 0.01,
		"grid else a else b":   0.001,
		"a else b":             0.01,
		"2 of (tank, a, b)":    0.01,
	} {
		got := solveStarts(t, parts+"system s = belt and ("+text+")", model.Reliability)
		if want := []float64{(1 - fails) * math.Exp(-0.1)}; !areClose(got, want) {
			t.Errorf("%s: got %g, want %g", text, got, want)
		}
	}
}

// TestBoundedStarts has designs in which the attempts cannot be calculated. Each must open, and have cases.
func TestBoundedStarts(t *testing.T) {
	const parts = `component grid, ups { fails every 60d repair 3h }
		component a, b { fails to start 10% repair 8h  fails every 9y repair 1d }  service x { needs a }
	`
	for _, text := range []string{
		"system s = a else b",
		"pool g { grid, a }  system s = g",
		"standby g { a, b }  system s = grid else g",
		"standby s { grid, ups, x }",
		"pool g { a, b health check every 10s fall 3 }  system s = grid else g",
		"standby s { grid, x, b }",
		"system s = grid else x  system always = x",
		"component m { availability 99% }  system s = m else a",
		"component m { availability 0% }  system s = m else x",
		"component m { hangs every 9d for 1h }  system s = m else x",
		"component m { fails every 9d repair 1h  errors 1% }  system s = m else a else b",
		"service m { runs grid x 2 health check every 10s fall 3 }  system s = m else x",
		"component m { fails every 9y }  component d { fails to start 1% }  system s = m else (d and d)\n" +
			"maintenance w { takes m every 1w for 1h }",
	} {
		sys, err := compile(parts + text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		s := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == "s" })
		cases := sys.CasesOf(s)
		if len(cases) < 2 || slices.ContainsFunc(cases, func(c model.Case) bool { return c.System == nil || c.System.Validate() != nil }) {
			t.Errorf("%s: got the cases %v, want a best and a worst one", text, cases)
		}
	}
}

// TestCommonCauseLeavesStartsAlone covers a spare and a component that starts once with the same common cause.
func TestCommonCauseLeavesStartsAlone(t *testing.T) {
	got := solveStarts(t, `component grid { fails every 99h repair 1h }
		component a, b { fails to start 10%  fails every 1000000y repair 1s }
		common cause 100% among a, b
		system s = grid else a  system other = b`, model.Unavailability)
	if !areClose(got, []float64{0.001}) {
		t.Errorf("got %g, want 0.001", got)
	}
}

// TestManySparesStartAtOnce has one failure with 2^14 outcomes. The solver must give up, even without a work limit.
func TestManySparesStartAtOnce(t *testing.T) {
	sys, err := compile(`external grid { fails every 60d repair 3h }
		component diesel { fails to start 2% repair 8h }  component tank { never fails }
		service hall { needs grid else (diesel and tank) }  service s { needs all of hall x 14 }`)
	if err != nil {
		t.Fatal(err)
	}
	opts := analytic.Options{Targets: []string{"s"}, Measures: []model.Measure{model.Unavailability}}
	results, _, err := analytic.Evaluate(t.Context(), sys, opts)
	if err != nil {
		if !errors.Is(err, markov.ErrSize) {
			t.Fatal(err)
		}
	} else if v, known := results[0].Find(model.Unavailability); known {
		t.Errorf("got %v from a chain that lacks outcomes", v)
	}
}
