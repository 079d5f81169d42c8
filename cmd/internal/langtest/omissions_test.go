package langtest

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// This file checks common sense on ordinary designs that leave repair times out. Each design has one redundant group below
// the service site, and a part x that all members of the group depend on.

// An omission is a random design. Its text has a ? for each missing repair time.
type omission struct {
	x       declaration
	link    string  // the clause by which a service needs x
	loss    float64 // the share of requests that x fails through link
	others  design
	member  []string // the clauses of each member
	group   string   // the clause by which site needs the members
	caller  []string // further clauses of site
	hasPods bool     // the members are components instead of services
}

func (r designer) omission() omission {
	failures := func() string {
		return r.oneOf("availability 99.9%?", "unavailability 0.05%?", "fails every 30d repair 1h", "fails restart every 10d repair 5m",
			"fails silent every 60d detect 30m repair 1h")
	}
	kind := r.oneOf("external", "external", "service", "domain")
	o := omission{
		x:    declare(kind+" x", r.oneOf("availability 99%?", "unavailability 1%?", "availability 99%?", "fails every 198h repair 2h")),
		link: "needs x",
		loss: 0.01,
	}
	o.hasPods = kind == "domain" && r.IntN(2) == 0
	if kind != "domain" && r.IntN(4) == 0 {
		o.link += " hits 50%"
		o.loss /= 2
	} else if kind != "domain" {
		o.link += r.maybe(0.3, "retry 1", "tolerates 1s", "recovers in 1s")
	}
	delay := r.oneOf("detect exponential(mean 1m)", "switch exponential(mean 2m)", "detect 75s switch 30s")
	o.group = r.oneOf("needs any of (m1, m2) "+delay, "needs 2 of (m1, m2, m3) "+delay, "runs 1 of (m1, m2) "+delay+r.maybe(0.3, "retry 1"),
		"runs 1 of (m1, m2) health check every 10s fall 3"+r.maybe(0.3, "rise 5"), "needs m1 else m2")
	o.caller = r.sometimes(nil, 0.2, "availability 99.95%?")
	if o.hasPods {
		o.member = []string{"fails every 30d repair 1h"}
		return o
	}
	o.others = design{declare("component pod", failures()), declare("component db", failures())}
	o.member = []string{r.oneOf("runs pod x 1", "runs pod x 2")}
	o.member = r.sometimes(o.member, 0.5, r.oneOf("needs db", "optional db", "needs db hits 30%"))
	return o
}

// text returns the model in which the members and site have the given clauses on x, which may be empty. repair replaces
// each missing repair time.
func (o omission) text(inMembers, inSite, repair string) string {
	d := o.others.with(o.x)
	kind := "service"
	if o.hasPods {
		kind = "component"
	}
	for _, name := range []string{"m1", "m2", "m3"} {
		d = d.with(declare(kind+" "+name, append(slices.Clip(o.member), inMembers)...))
	}
	d = d.with(declare("service site", append(slices.Clip(o.caller), o.group, inSite)...))
	return strings.ReplaceAll(d.withoutUnused().String(), "?", repair)
}

// TestOmissions checks that a missing repair time makes no service better than what it needs.
func TestOmissions(t *testing.T) {
	laws := map[string]func(*testing.T, omission){
		"ceiling": func(t *testing.T, o omission) {
			texts := []string{o.text(o.link, "", "")}
			if !o.hasPods { // A soft dependency of the members hides nothing from site.
				texts = append(texts, o.text("optional x", o.link, ""))
			}
			for _, text := range texts {
				// A tolerated second hides a little of each outage.
				if got := lossOfSite(t, text); got.High < 0.99*o.loss {
					t.Errorf("site fails %v of its requests, but x alone fails %g in\n%s", got, o.loss, text)
				}
			}
		},
		"place": func(t *testing.T, o omission) {
			inside, outside := o.text(o.link, "", ""), o.text("", o.link, "")
			a, b := lossOfSite(t, inside), lossOfSite(t, outside)
			const slack = 1.25 // for the failovers and late returns that x causes in the members
			if a.Low > slack*b.High || b.Low > slack*a.High {
				t.Errorf("site fails %v of its requests in\n%s\nbut %v in\n%s", a, inside, b, outside)
			}
		},
		"filled": func(t *testing.T, o omission) {
			open, filled := o.text(o.link, "", ""), o.text(o.link, "", " repair 1h")
			a, b := lossOfSite(t, open), lossOfSite(t, filled)
			const slack = 1.01 // for a tolerated second or a tail, which apply only to a part with a repair time
			if a.Low > slack*b.High || b.Low > slack*a.High {
				t.Errorf("site fails %v of its requests in\n%s\nbut %v with `repair 1h`", a, open, b)
			}
		},
	}
	for name, law := range laws {
		t.Run(name, func(t *testing.T) {
			forDesigners(t, modeltest.Sample(modeltest.Cases(5, 30), 500), func(t *testing.T, r designer) { law(t, r.omission()) })
		})
	}
}

// lossOfSite returns the unavailability of site, with a range that covers the error of the engine and all cases.
func lossOfSite(t *testing.T, text string) model.Estimate {
	sys, problems := Load(text)
	if sys == nil {
		t.Fatalf("%v in\n%s", problems, text)
	}
	loss := unavailability(t, sys, "site")
	for _, c := range sys.Cases {
		if c.System == nil {
			t.Fatalf("a case is unknown in\n%s", text)
		}
		other := unavailability(t, c.System, "site")
		loss.Low = min(loss.Low, other.Low)
		loss.High = max(loss.High, other.High)
	}
	return loss
}

// unavailability returns that of a target from the solver, or else from a short simulation.
func unavailability(t *testing.T, sys *model.System, target string) model.Estimate {
	measures := []model.Measure{model.Unavailability}
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{Targets: []string{target}, Measures: measures, Work: solverWork / 100})
	if err == nil {
		if v, known := results[0].Find(model.Unavailability); known && (v.Method == model.Exact || v.Bounded) {
			low, high := modeltest.Ends(v)
			return model.Estimate{Value: v.Value, Low: low, High: high}
		}
	}
	report, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{
		Targets:    []string{target},
		Measures:   measures,
		Until:      0.3,
		Events:     200_000,
		Confidence: math.Erf(4 / math.Sqrt2),
		Workers:    1,
	})
	if err != nil {
		t.Fatal(err)
	}
	v, _ := report.Results[0].Find(model.Unavailability)
	return v.Bounds()
}

// TestLostParts compares designs that have a part with `availability 0%` to those that do without it from the start.
func TestLostParts(t *testing.T) {
	const parts = `component gone { availability 0% }  domain dark { availability 0% }
		component eu, us, pod { fails every 10d repair 6h }  component shaded in dark { fails every 10d repair 6h }
		service a { needs eu  %s }
		service site { %s }`
	const delay = " detect exponential(mean 30m)"
	for t, row := range modeltest.Rows(t, 3, []struct{ member, site, plainMember, plainSite string }{
		{"", "needs any of (gone, us)" + delay, "", "needs us"},
		{"needs gone", "needs any of (a, us, pod)" + delay, "", "needs any of (us, pod)" + delay},
		{"", "needs any of (gone, shaded, us, pod)" + delay, "", "needs any of (us, pod)" + delay},
		{"needs any of (shaded, pod)", "needs any of (a, us)" + delay, "needs pod", "needs any of (a, us)" + delay},
		{"", "runs 1 of (shaded, us, pod)" + delay, "", "runs 1 of (us, pod)" + delay},
		{"optional gone", "needs any of (a, us)" + delay, "", "needs any of (a, us)" + delay},
		{"needs gone tolerates 1h", "needs any of (a, us)" + delay, "", "needs us"},
		{"needs gone recovers in 1h", "needs any of (us, a)" + delay, "", "needs us"},
	}) {
		text := func(member, site string) string {
			return fmt.Sprintf(strings.ReplaceAll(parts, "0%", "0%%"), member, site)
		}
		lost, _ := Load(text(row.member, row.site))
		plain, _ := Load(text(row.plainMember, row.plainSite))
		measures := []model.Measure{model.Unavailability, model.Outages, model.MTTF}
		want, _, err := analytic.Evaluate(t.Context(), plain, analytic.Options{Targets: []string{"site"}, Measures: measures})
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range differences(t, lost, want, 300_000, 4.5) {
			t.Errorf("%s is %s, want %s", d.solved.Measure, describe(d.simulated), describe(d.solved))
		}
		solved, _, _ := analytic.Evaluate(t.Context(), lost, analytic.Options{Targets: []string{"site"}, Measures: measures})
		for _, r := range solved {
			for _, v := range r.Values {
				if other, known := want[0].Find(v.Measure); known && contradicts(other, v) {
					t.Errorf("the solver's %s is %s, want %s", v.Measure, describe(v), describe(other))
				}
			}
		}
	}
}
