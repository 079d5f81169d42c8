package analyze

import (
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

func yearAnalyzer(t testing.TB, text string) *Analyzer {
	t.Helper()
	sys, problems := dsl.Load("m.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(problems)
	}
	return &Analyzer{Model: &compiled.Model{Paths: []string{"m.nines"}, System: sys}}
}

func typicalYear(t testing.TB, a *Analyzer, service string, runs int) *summary.Year {
	t.Helper()
	year, err := a.TypicalYear(t.Context(), service, runs)
	if err != nil {
		t.Fatal(err)
	}
	return year
}

// TestYearsAgreeWithSolver uses models whose first year is far better than their average one.
func TestYearsAgreeWithSolver(t *testing.T) {
	const parts = "component db { fails every 120d repair 20m }\n" +
		"component pump { fails every weibull(shape 3, mean 4y) repair 8h }\n"
	runs := modeltest.Cases(50, 400)
	services := []string{
		"needs db  maintenance every 1y for 8h",
		"needs db  maintenance every 6mo for 4h",
		"needs pump x 20",
		"needs pump x 10  maintenance every 2y for 20h",
		"needs pump x 20  hours mon-fri 08:00-18:00",
	}
	for t, service := range modeltest.Rows(t, 3, services) {
		a := yearAnalyzer(t, parts+"service s { "+service+" }")
		found, err := a.Results(t.Context(), Question{Targets: []string{"s"}, LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		down, _ := found.Results[0].Find(model.Unavailability)
		if down.Method == model.Simulated {
			t.Fatalf("%s: the solver has no result", service)
		}
		year := typicalYear(t, a, "s", runs)
		want := down.Value * year.Target.Hours.Until(summary.YearLength)
		var mean, square float64
		for _, downtime := range year.Downtimes {
			mean += downtime / float64(runs)
			square += downtime * downtime / float64(runs)
		}
		if standardError := math.Sqrt((square - mean*mean) / float64(runs-1)); math.Abs(mean-want) > 4*standardError {
			t.Errorf("%s: got %.0f ± %.0f s, want %.0f s", service, mean, standardError, want)
		}
	}
}

// TestYearKeepsTheWeek checks that a warm-up leaves maintenance on its day, even if it fills that day exactly.
func TestYearKeepsTheWeek(t *testing.T) {
	const tuesday = 1
	for _, clause := range []string{"", "hours mon-fri 08:00-18:00", "demand 9 rps 08:00-18:00 else 1 rps"} {
		a := yearAnalyzer(t, `component db { fails every weibull(shape 2, mean 30y) repair 1h }
			standby pair { db x 3 }
			service s { needs pair  maintenance tue 00:00 for 24h  `+clause+" }")
		for seed := range modeltest.Cases(3, 20) {
			a.Seed = uint64(seed)
			for i, month := range typicalYear(t, a, "s", 1).Months {
				if month.Errors > 0 {
					t.Fatalf("%q, seed %d: month %d has %g s of random errors", clause, seed, i, month.Errors)
				}
				for k, today := range month.Days {
					if day := i*summary.MonthDays + k; (today.Downtime > 0) != (day%7 == tuesday) {
						t.Fatalf("%q, seed %d: day %d has %g s of downtime", clause, seed, day, today.Downtime)
					}
				}
			}
		}
	}
}

// TestYearBeginsInOutage checks that such a year counts that outage, and still marks the later ones as incidents.
func TestYearBeginsInOutage(t *testing.T) {
	for _, counting := range []string{"", "counting outages over 5d"} {
		a := yearAnalyzer(t, "service s { fails every 10d repair 9d }\nrequire s.availability >= 90% "+counting)
		beginDown := 0
		for seed := range uint64(20) {
			story, err := a.TypicalRun(t.Context(), "s", SimulateOptions{At: summary.YearLength, Runs: 1, Seed: seed})
			if err != nil {
				t.Fatal(err)
			}
			if story.Happenings[0].Time == 0 {
				beginDown++
			}
			if slices.ContainsFunc(story.Happenings, func(h model.Happening) bool { return !h.Incident }) {
				t.Errorf("%q, seed %d: an outage is no incident", counting, seed)
			}
			sum := story.Sums[0]
			inDays := 0.0
			for _, m := range calendarOf(story).months {
				inDays += m.failed
			}
			if math.Abs(inDays-sum.Downtime) > rounding*sum.Downtime {
				t.Errorf("%q, seed %d: the days have %g s of %g s", counting, seed, inDays, sum.Downtime)
			}
		}
		if beginDown == 0 {
			t.Errorf("%q: no year begins in an outage", counting)
		}
	}
}

// TestYearKnowsAgeOfOutage uses a year with the last hour of one maintenance window, and 51 whole ones.
func TestYearKnowsAgeOfOutage(t *testing.T) {
	for over, hours := range map[string]float64{"30m": 103, "90m": 103, "3h": 0} {
		a := yearAnalyzer(t, "service s { never fails  maintenance sun 23:00 for 2h }\n"+
			"require s.availability >= 99% counting outages over "+over)
		year := typicalYear(t, a, "s", 1)
		firstDay := year.Months[0].Days[0].Downtime
		if math.Abs(year.Downtime-hours*3600) > dateError || math.Abs(firstDay-min(hours, 1)*3600) > dateError {
			t.Errorf("over %s: got %g s, with %g s on the first day, want %g h", over, year.Downtime, firstDay, hours)
		}
	}
}

// TestYearMissesUsualMonths uses a service with one outage in 60 days, which spoils its month. The downtime
// varies so much that it says little about the number of these outages.
func TestYearMissesUsualMonths(t *testing.T) {
	a := yearAnalyzer(t, "service s { fails every 60d repair 10h }\nslo s 99.9999%")
	want := summary.YearMonths * -math.Expm1(-0.5)
	for seed := range modeltest.Cases(1, 40) {
		a.Seed = uint64(seed)
		year := typicalYear(t, a, "s", 81)
		missed := 0.0
		for _, m := range year.Months {
			if m.Downtime > 1e-6*m.Open {
				missed++
			}
		}
		if rank := slices.Index(year.Downtimes, year.Downtime); math.Abs(missed-want) > 1 || rank < 32 || rank > 48 {
			t.Errorf("seed %d: the year of rank %d misses %g months, want rank 40 and %.1f", seed, rank, missed, want)
		}
	}
}

func BenchmarkTypicalYear(b *testing.B) {
	text, err := os.ReadFile("../../../examples/webshop.nines")
	if err != nil {
		b.Fatal(err)
	}
	a := yearAnalyzer(b, string(text))
	b.ReportAllocs()
	for b.Loop() {
		typicalYear(b, a, a.Headline()[0], 0)
	}
}

func TestEachMonthHasItsErrors(t *testing.T) {
	year := typicalYear(t, yearAnalyzer(t, "service s { errors 1%  fails every 1000000y repair 1s }"), "s", 1)
	for i, month := range year.Months {
		if want := 0.01 * 30 * 86400; month.Errors < 0.999*want || month.Errors > 1.001*want {
			t.Errorf("month %d: errors cost %gs, want %g", i, month.Errors, want)
		}
	}
}

func TestOutagesCountAsInTheSLO(t *testing.T) {
	const long = " counting outages over 5m\n"
	for requirements, want := range map[string]float64{
		"require s.downtime <= 99h/y" + long:                  300,
		"require s.downtime <= 99h/y" + long + "slo s 50%":    0,
		"require s.outages <= 99/y" + long:                    0,
		"require other.downtime <= 99h/y" + long:              0,
		"require s.downtime <= 1h/y" + long + "slo s 50%":     300,
		"require s.downtime <= 99h/y" + long + "slo other 9%": 300,
	} {
		a := yearAnalyzer(t, "service s { fails every 9d repair 1h }\nservice other { fails every 9d repair 1h }\n"+requirements)
		name, err := a.asInSLO(t.Context(), "s")
		for _, target := range a.System.Targets {
			if err != nil || target.Name == name && (target.Over != want || !strings.HasPrefix(name, "s")) {
				t.Errorf("%s: got %q and %v", requirements, name, err)
			}
		}
	}
}
