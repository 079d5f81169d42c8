package analytic_test

import (
	"math"
	"regexp"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/dist"
	"nines/model/modeltest"
)

// TestPlannedWork compares the unavailability, the outage rate and the planned downtime under six kinds of scheduled
// maintenance with closed forms. The components are up with probability up, and maintenance takes the share lost of
// the time.
func TestPlannedWork(t *testing.T) {
	const hour, day = 3600.0, 86400.0
	up := 30 * day / (30*day + 2*hour)
	down := 1 - up
	outages := up / (30 * day) // per second
	lost := 3 * hour / (7 * day)
	for _, test := range []struct {
		name, text                    string
		unavailability, rate, planned float64
	}{
		{"a part", "maintenance m { takes a every 1w for fixed(3h) }  system s = series(a)",
			1 - up*(1-lost), outages*(1-lost) + up/(7*day), 0},
		{"announced", "maintenance m { takes a every 1w for fixed(3h) announced }  system s = series(a)",
			down, outages, up * lost},
		{"exponential", "maintenance m { takes a every 1w for 3h }  system s = series(a)",
			1 - up*(1-lost), outages*(1-lost) + up/(7*day), 0},
		{"twice", "maintenance m { takes a every 1w for fixed(1h) }  " +
			"maintenance n { takes a every 1w for fixed(2h) }  system s = series(a)",
			1 - up*(1-lost), outages*(1-lost) + up/(7*day), 0},
		{"two in a row", "maintenance m { takes a, b every 1w for fixed(90m) anyway }  system s = parallel(a, b)",
			down*down*(1-lost) + down*lost, 2*outages*down*(1-lost) + (outages+2*up*down/(3*hour))*lost, 0},
		{"a service by itself", "maintenance m { takes s every 1w for fixed(3h) }  service s { needs a }",
			1 - up*(1-lost), outages*(1-lost) + up/(7*day), 0},
	} {
		text := "component a { fails every 30d repair 2h }\ncomponent b { fails every 30d repair 2h }\n" + test.text
		sys := parse(t, text)
		results := evaluateAll(t, sys, analytic.Options{})
		for m, want := range map[model.Measure]float64{
			model.Unavailability: test.unavailability,
			model.Outages:        test.rate * model.Year,
			model.Planned:        test.planned * model.Year,
		} {
			got, known := results[0].Find(m)
			if m == model.Planned && want == 0 && !known {
				continue
			}
			if got.Method != model.Exact || !(math.Abs(got.Value-want) <= 1e-9*want) {
				t.Errorf("%s: %s is %.15g, %s, want %.15g", test.name, m, got.Value, got.Method, want)
			}
		}
	}
}

// TestPlannedWorkOverTime checks the interval availability of a mission with twelve rounds of maintenance. Without them
// the point availability is a + (1-a) exp(-t/r). At the time s after each round begins, the share exp(-s/m) is lost.
func TestPlannedWorkOverTime(t *testing.T) {
	const day, end, m = 86400.0, 90 * 86400.0, 180.0
	const a, r = 30 * day / (30*day + 7200), 1 / (1/(30*day) + 1./7200)
	up := a*end - (1-a)*r*math.Expm1(-end/r)
	for date := 7 * day; date < end; date += 7 * day {
		left := end - date
		both := 1 / (1/m + 1/r)
		up += a*m*math.Expm1(-left/m) + (1-a)*both*math.Exp(-date/r)*math.Expm1(-left/both)
	}
	sys := parse(t, "mission 90d  component a { fails every 30d repair 2h }  "+
		"maintenance m { takes a every 1w for 3m }  system s = series(a)")
	results := evaluateAll(t, sys, analytic.Options{})
	if got, _ := results[0].Find(model.IntervalAvailability); !(math.Abs(got.Value-up/end) <= 1e-12) {
		t.Errorf("got %.15g, want %.15g", got.Value, up/end)
	}
}

// TestInspectedLate checks a component whose fixed life of five years always ends right after an inspection, so that
// it is down for a whole year. Its availability must have bounds that contain 5/6.
func TestInspectedLate(t *testing.T) {
	sys := parse(t, `component a { fails silent every fixed(5y) detect every 1y repair fixed(1m) }
system s = series(a)`)
	results := evaluateAll(t, sys, analytic.Options{LongRun: true})
	got, known := results[0].Find(model.Availability)
	if !known || !got.Bounded || got.Low > 5./6 || got.High < 5./6 {
		t.Errorf("the availability is %v, want bounds around 5/6", got)
	}
}

// TestInspections compares hidden failures that are found at fixed dates with closed forms. The cases are one
// component, two that are inspected on the same day or in turns, and twenty.
func TestInspections(t *testing.T) {
	const x = 0.2                                                      // the failure rate times the inspection interval
	survives := func(x float64) float64 { return -math.Expm1(-x) / x } // the mean of exp(-t) for t from 0 to x
	// With inspections in turns, one of the two was always inspected half an interval before the other.
	turns := 1 - 2*survives(x) + math.Exp(-x/2)*survives(x)
	many, _ := dist.Integrate(func(t float64) float64 { return math.Pow(-math.Expm1(-x*t), 20) }, 0, 1, nil)
	for _, test := range []struct {
		name, text     string
		unavailability float64
	}{
		{"one", "system s = series(a)", 1 - survives(x)},
		{"the same day", "system s = any of (a, b)", 1 - 2*survives(x) + survives(2*x)},
		{"by turns", "system s = any of (a, c)", turns},
		{"twenty", "component valve[20] { fails silent every 5y detect every 1y repair 1us }\n" +
			"system s = any of valve", many},
	} {
		const parts = `component a { fails silent every 5y detect every 1y repair 1us }
component b { fails silent every 5y detect every 1y repair 1us }
component c { fails silent every 5y detect every 1y from 6mo repair 1us }
`
		sys := parse(t, parts+test.text)
		results := evaluateAll(t, sys, analytic.Options{})
		if test.name == "one" { // the first year is like all others, since repairs take no time
			for m, want := range map[model.Measure]float64{
				model.PointAvailability:    math.Exp(-x),
				model.IntervalAvailability: survives(x),
			} {
				if got, _ := results[0].Find(m); got.Method != model.Exact || math.Abs(got.Value-want) > 1e-9 {
					t.Errorf("%s is %.12g, %s, want %.12g", m, got.Value, got.Method, want)
				}
			}
		}
		if test.name == "twenty" { // none is repaired before the first inspection
			want := math.Pow(-math.Expm1(-x), 20)
			got, _ := results[0].Find(model.Reliability)
			if got.Method != model.Exact || math.Abs(got.Complement.Value-want) > 1e-9*want {
				t.Errorf("the reliability lacks %.12g, %s, want %.12g", got.Complement.Value, got.Method, want)
			}
		}
		got, _ := results[0].Find(model.Unavailability)
		if got.Method != model.Exact || math.Abs(got.Value-test.unavailability) > 1e-9*test.unavailability {
			t.Errorf("%s: got %.12g, %s, want %.12g", test.name, got.Value, got.Method, test.unavailability)
		}
	}
}

// TestInspectedAgeing checks that inspected components give the same results whether their lifetimes are written as
// exponential or as Weibull with shape 1, which uses other methods. The MTTF and the reliability may be absent or have
// bounds, except for the reliability of a mission that ends before any failure is found.
func TestInspectedAgeing(t *testing.T) {
	const parts = `component a { fails silent every 5y detect every 1y repair 30d }
component b { fails byzantine every 3y detect every 6mo from 1mo repair 8h }
component d { fails silent every 2y detect every 14mo repair 8h }
component c { fails every 1y repair 3d }
maintenance m { takes c every 1mo for fixed(1d) }
`
	ageing := regexp.MustCompile(`every (\dy) detect`).ReplaceAllString(parts, "every weibull(shape 1, mean $1) detect")
	systems := []string{
		"series(a)", "any of (a, b)", "2 of (a, b, c)", "not(parallel(a, c))", "mix(30% a, 70% b)", "any of (a, d)",
	}
	for t, system := range modeltest.Rows(t, 2, systems) {
		var results [2]model.Result
		for i, text := range []string{parts, ageing} {
			sys := parse(t, text+"system s = "+system)
			found := evaluateAll(t, sys, analytic.Options{})
			results[i] = found[0]
		}
		for _, want := range results[0].Values {
			got, known := results[1].Find(want.Measure)
			first := want.Measure == model.MTTF || want.Measure == model.Reliability && system != "any of (a, d)"
			if first && (!known || got.Bounded && got.Low <= want.Value && want.Value <= got.High) {
				continue
			}
			if got.Method != model.Exact || !(math.Abs(got.Value-want.Value) <= 1e-8*want.Value) {
				t.Errorf("%s: %s is %.12g, %s, want %.12g", system, want.Measure, got.Value, got.Method, want.Value)
			}
		}
	}
}

// TestOneMoreInspected checks that the suggestion to add an inspected component predicts the result of a model with two.
func TestOneMoreInspected(t *testing.T) {
	const part = "fails silent every weibull(shape 3, mean 5y) detect every 1y repair fixed(60d)"
	sys := parse(t, "component a { "+part+" }  component b[2] { "+part+" }\n"+
		"system one = series(a)  system two = any of b")
	opts := analytic.ExplainOptions{Advise: true, Options: analytic.Options{LongRun: true}}
	all, _, err := analytic.Explain(t.Context(), sys, opts)
	if err != nil {
		t.Fatal(err)
	}
	more := slices.IndexFunc(all[0].Improvements, func(i model.Improvement) bool { return i.Change == model.OneMore })
	want, _ := all[1].Find(model.Unavailability)
	if more < 0 || math.Abs(all[0].Improvements[more].Unavailability-want.Value) > 1e-12 {
		t.Errorf("got %v, want %v", all[0].Improvements, want.Value)
	}
}

// TestOtherRounds checks that transient measures are not marked as exact if maintenance of other components may delay
// the target's own.
func TestOtherRounds(t *testing.T) {
	const text = "component a { fails every 30d repair 2h }  component b { fails every 30d repair 2h }\n" +
		"maintenance m { takes a every 1w for 1h }  system s = series(a)\n"
	const other = "maintenance n { takes b every 1w for 1h }  system u = series(b)"
	transient := []model.Measure{model.MTTF, model.Reliability, model.PointAvailability, model.IntervalAvailability}
	for more, wantExact := range map[string]bool{"": true, other: false} {
		sys := parse(t, more+"\n"+text)
		result := evaluate(t, sys, analytic.Options{})["s"]
		for _, m := range transient {
			if v, known := result.Find(m); !known || (v.Method == model.Exact) != wantExact {
				t.Errorf("with %q: %s is %s", more, m, v.Method)
			}
		}
	}
}
