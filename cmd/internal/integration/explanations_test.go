package integration_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/cmd/analysis"
	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// A failoverDesign writes a random shop, most often with a standby region.
type failoverDesign struct {
	*rand.Rand
	text    strings.Builder
	without []model.Cost // the causes of downtime to leave out
}

// randomFailoverDesign returns the source of the design with the given seed, without some causes of downtime.
func randomFailoverDesign(seed uint64, without ...model.Cost) string {
	d := &failoverDesign{Rand: rand.New(rand.NewPCG(seed, 61)), without: without}
	d.line("domain east { %s }", d.failures("east", 700, 3000, 60, 400))
	d.line("domain west { %s }", d.failures("west", 700, 3000, 60, 400))
	d.line("component cdn { %s }", d.failures("cdn", 100, 2000, 10, 60))
	d.line("component pay { %s }", d.failures("pay", 100, 2000, 10, 60))
	d.line("component lb in east { %s }", d.failures("lb", 30, 1000, 5, 60))
	d.line("component vm in east { %s }", d.failures("vm", 10, 100, 3, 120))
	zones := d.IntN(4) == 0
	if zones {
		d.line("domain az[2] in east { %s }", d.failures("az", 300, 1500, 60, 240))
	}
	switch pg := d.failures("pg", 60, 400, 20, 240); {
	case zones:
		d.line("component pg { %s }", pg)
		d.line("standby db { pg x 2 in az  %s }", d.failover("db", 0.2, 3))
	case d.IntN(2) == 0:
		d.line("component pg in east { %s }", pg)
		d.line("standby db { pg x 2  %s }", d.failover("db", 0.2, 3))
	default:
		d.line("component pg in east { %s }", pg)
		d.line("service db { needs pg }")
	}
	d.line("service api { runs vm x %d  needs db, pay  %s }", 1+d.IntN(2), d.deploys("api"))
	d.line("service main { needs lb, api  %s }", d.deploys("main"))
	d.line("service dr in west { %s  %s }", d.failures("dr", 20, 500, 10, 120), d.oneOf("", "needs pay"))
	d.line("standby region { main, dr  %s  %s }", d.failover("region", 1, 60), d.oneOf("", "returns", "returns"))
	d.line("service site { needs cdn, %s }", d.oneOf("region", "region", "region", "region", "main", "(main else dr)"))
	return d.text.String()
}

func (d *failoverDesign) line(format string, args ...any) { fmt.Fprintf(&d.text, format+"\n", args...) }

func (d *failoverDesign) oneOf(choices ...string) string { return choices[d.IntN(len(choices))] }

// between draws a number from low to high, uniformly on a logarithmic scale.
func (d *failoverDesign) between(low, high float64) float64 {
	return low * math.Pow(high/low, d.Float64())
}

// leavesOut reports whether the design must not have the failures of the given name and one of the kinds.
func (d *failoverDesign) leavesOut(name string, kinds ...string) bool {
	return slices.ContainsFunc(d.without, func(c model.Cost) bool {
		full := model.Unindexed(c.Subject())
		return full[strings.LastIndexByte(full, '.')+1:] == name && slices.Contains(kinds, c.Cause)
	})
}

// failures returns a clause with a random time between failures in days, and a random repair time in minutes.
func (d *failoverDesign) failures(name string, leastDays, mostDays, leastMinutes, mostMinutes float64) string {
	days := d.between(leastDays, mostDays)
	if d.leavesOut(name, "component", "domain", "itself") {
		days *= 1e4
	}
	return fmt.Sprintf("fails every %.0fd repair %.0fm", days, d.between(leastMinutes, mostMinutes))
}

// deploys returns a clause with bad deploys for two of three services.
func (d *failoverDesign) deploys(service string) string {
	clause := fmt.Sprintf("deploys 2/w bad %.2f%% detect 10m rollback 10m", d.between(0.2, 5))
	if d.IntN(3) == 0 || d.leavesOut(service, "deploys") {
		return ""
	}
	return clause
}

// failover returns the settings of a standby, with random times in minutes.
func (d *failoverDesign) failover(name string, least, most float64) string {
	detect := fmt.Sprintf(d.oneOf("%.1fm", "%.1fm", "exponential(mean %.1fm)"), d.between(least, most))
	settings := fmt.Sprintf("detect %s switch %.1fm %s",
		detect, d.between(least, most), d.oneOf("", "succeeds 90% else 1h"))
	if d.leavesOut(name, "takeover") {
		return "switch 0.01s"
	}
	return settings
}

// siteDowntime evaluates the yearly downtime of the service `site` from scratch.
func siteDowntime(t *testing.T, limits analyze.Limits, text string) model.Value {
	t.Helper()
	a := analyzerOf(t, limits, text)
	found, err := a.Results(t.Context(), analyze.Question{Targets: []string{"site"}, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	downtime, known := found.Results[0].Find(model.Downtime)
	if !known {
		t.Fatalf("no downtime in\n%s", text)
	}
	if !downtime.Bounded {
		downtime.Low, downtime.High = downtime.Value, downtime.Value
	}
	return downtime
}

// analyzerOf returns a new analysis of the service `site` in a model.
func analyzerOf(t *testing.T, limits analyze.Limits, text string) *analyze.Analyzer {
	t.Helper()
	files := load.NewFiles(nil)
	if _, err := files.Add("design.nines", []byte(text)); err != nil {
		t.Fatal(err)
	}
	m, err := files.Open(t.Context(), []string{"design.nines"}, compiled.Variant{})
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	opts := analyze.Options{Limits: limits, Seed: analyze.DefaultSeed, Targets: []string{"site"}}
	return &analyze.Analyzer{Model: m, Options: opts}
}

// TestExplanationsOfRandomDesigns checks three properties of explanations:
//
//   - Removing the top cause saves at least half of the downtime that is listed for it.
//   - No listed fix increases the downtime.
//   - A `survives` requirement, the table of failure domains and `graph --down` say the same.
func TestExplanationsOfRandomDesigns(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for seed := range uint64(modeltest.Sample(6, 30)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			text := randomFailoverDesign(seed)
			defer func() {
				if t.Failed() {
					t.Log(text)
				}
			}()
			m, err := analysis.Parse(t.Context(), "design.nines", []byte(text), analysis.Options{Services: []string{"site"}})
			if err != nil {
				t.Fatal(err)
			}
			explained, err := m.Explain(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			x := explained.Services[0]
			limits := analyze.NewLimits() // the variants of the design share its cache of Markov chains
			before := siteDowntime(t, limits, text)

			rows, _ := judge.Causes(x.Budget, false /* limit the rows */)
			top := rows[0]
			if top.Subject() == "region" {
				t.Errorf("the top cause is %s, and not a failure inside the standby", top.Label())
			}
			after := siteDowntime(t, limits, randomFailoverDesign(seed, top.Entries...))
			if saved := before.Value - after.Value; saved < top.Down/2 {
				t.Errorf("%s causes %.0f s of downtime, but removing it saves only %.0f s", top.Label(), top.Down, saved)
			}

			for _, fix := range slices.Concat(x.Improvements, x.Softenings) {
				if fix.Saved < 0.01*before.Value || fix.Edits == nil { // explain does not recommend it
					continue
				}
				after := siteDowntime(t, limits, string(dsl.Apply([]byte(text), fix.Edits)))
				// The errors of two solutions of nearly the same model cancel, so compare their values. The noise of a
				// simulation does not cancel.
				increase := after.Value - before.Value
				if after.Method == model.Simulated || before.Method == model.Simulated {
					increase = after.Low - before.High
				}
				if increase > 0 {
					t.Errorf("%q should save %.0f s, but adds %.0f s to %.0f s", fix, fix.Saved, increase, before.Value)
				}
			}

			compareImpacts(t, limits, text, x.Losses)
		})
	}
}

// compareImpacts checks that each row of the table of failure domains agrees with a `survives` requirement on that
// domain, and with the caption of `graph --down`.
func compareImpacts(t *testing.T, limits analyze.Limits, text string, losses []model.Loss) {
	t.Helper()
	if len(losses) == 0 {
		t.Error("the table of failure domains is empty")
	}
	for _, l := range losses {
		text += "require site survives " + l.Domain.Name + "\n"
	}
	m, err := analysis.Parse(t.Context(), "design.nines", []byte(text), analysis.Options{})
	if err != nil {
		t.Fatal(err)
	}
	checked, err := m.Check(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	a := analyzerOf(t, limits, text)
	names := summary.NamesIn(a.System)
	for i, l := range losses {
		want := names.Impact(l.Up, l.Answered, l.Failover)
		v := checked.Verdicts[i]
		if got := names.Impact(v.Status == model.Pass, v.Answered, v.Failover); got != want {
			t.Errorf("without %s, the table says %q, but the requirement says %q", l.Domain.Name, want, got)
		}
		g, caption, err := present.Graph(t.Context(), a, present.GraphOptions{Down: []string{l.Domain.Name}})
		if err != nil {
			t.Fatal(err)
		}
		inTitle := map[string]string{"stays up": "leaves site up", "is DOWN": "stops site"}
		if said := caption.Head + ". " + caption.Below; !strings.Contains(said, cmp.Or(inTitle[want], "site "+want+".")) {
			t.Errorf("without %s, the table says %q, but the caption says %q", l.Domain.Name, want, said)
		}
		for _, box := range g.Nodes {
			if box.ID == "site" && (box.State == graph.Down) == l.Up {
				t.Errorf("without %s, the table says %q, but the color of site disagrees", l.Domain.Name, want)
			}
		}
	}
}
