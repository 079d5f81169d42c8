package explained

import (
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

// atLine returns a position on the given line of shop.nines.
func atLine(line int) model.Pos { return model.Pos{File: "shop.nines", Line: line, Column: 3} }

// eventAt returns an event with probability p that is declared on the given line.
func eventAt(name, cause string, p float64, line int) model.Event {
	return model.Event{Name: name, Cause: cause, Probability: p, Pos: atLine(line)}
}

// sampleExplanation returns a report with every kind of table, and with names that must be escaped.
func sampleExplanation() *Explained {
	many := []string{"a", "b", "c", "d", "e", "f", "g", "h"}
	db := eventAt("db", "component", 4e-4, 12)
	db.Title = "Database"
	zone := func(i int) model.Event {
		return eventAt("zone["+string(rune('0'+i))+"]", "domain", 1e-4, 8)
	}
	lost := eventAt("web[1]", "component", 1e-3, 14)
	lost.How = "lost"
	lost.Detail = "failed undetected"
	shop := model.Explanation{
		Result: model.Result{
			Target: model.Target{Name: "shop", Title: "The <b>shop", Kind: "service"},
			Values: reporttest.Values(model.Exact, map[model.Measure]float64{
				model.Availability:   0.9995,
				model.Unavailability: 5e-4,
				model.Nines:          3.30103,
				model.Downtime:       15768,
				model.Outages:        12.5,
				model.MeanOutage:     1261.44,
			}),
			Budget: []model.Cost{
				{Name: "db", Cause: "component", Own: false, Share: 0.8, Down: 12614.4, Pos: atLine(12)},
				{Name: "shop", Cause: "deploys", Own: true, Share: 0.1, Down: 1576.8, Pos: atLine(20)},
				{Name: "zone[1]", Cause: "domain", Share: 0.05, Down: 788.4, Pos: atLine(8)},
				{Name: "zone[2]", Cause: "domain", Share: 0.05, Down: 788.4, Pos: atLine(8)},
			},
		},
		Down:    5e-4,
		Singles: []model.Single{{Event: db, Failing: 0.5, Outages: 10}},
		Cuts: model.Cuts{
			Count:    new(big.Int).Exp(big.NewInt(10), big.NewInt(30), nil),
			Sum:      5.1e-4,
			Bound:    5.05e-4,
			Coherent: false,
			Primes:   big.NewInt(77),
			Paths:    big.NewInt(2),
			Works:    []model.Path{{Parts: []model.Event{db, zone(1)}, Probability: model.ProbOf(0.9995)}},
			Listed: []model.Cut{
				{Events: []model.Event{db}, Probability: 4e-4, Failing: 0.5},
				{Events: []model.Event{zone(1), zone(2)}, Probability: 1e-8, Failing: 1},
			},
			Joint: []model.Cut{
				{Events: []model.Event{zone(1), zone(2)}, Probability: 1e-8},
				{Events: []model.Event{zone(1), zone(3)}, Probability: 1e-8},
				{Events: []model.Event{zone(2), zone(3)}, Probability: 1e-8},
				{Events: []model.Event{zone(1), lost}, Probability: 1e-9},
				{Events: []model.Event{zone(2), lost}, Probability: 1e-9},
				{Events: []model.Event{zone(3), lost}, Probability: 1e-30},
			},
		},
		Importance: []model.Importance{
			{Event: db, Birnbaum: 1, Criticality: 0.8, FussellVesely: 0.8, RAW: 2000, RRW: 5, DIF: 0.8, Outages: 0.8},
			{
				Event:    model.Event{Name: "db", Cause: "component", How: "silent"},
				Mode:     true,
				Birnbaum: 1,
				RAW:      2000,
				RRW:      math.Inf(1),
				Outages:  0.3,
			},
			{Event: zone(1), Birnbaum: -0.5, Outages: math.NaN()},
		},
		Losses: []model.Loss{
			{Domain: zone(1), Inside: []string{"db", "web[1]"}, Alone: []string{"db"}, Short: gone("db")},
			{Domain: zone(2), Up: true, Answered: 0.8, Inside: []string{"web[2]"}},
			{Domain: zone(3), Up: true, Answered: 1}, {Domain: zone(4), Up: true, Answered: 1},
			{Domain: eventAt("esc\x1b[31m", "domain", 0, 9), Inside: many, Short: gone(many...)},
		},
		Improvements: []model.Improvement{
			{Subject: db, Parts: 1, Change: model.Perfect, Unavailability: 1e-4, Saved: 12614, Nines: 0.699},
			{Subject: db, Parts: 1, Change: model.OneMore, Where: "zone[2]", Unavailability: 1.1e-4, Saved: 12300, Nines: 0.65},
			{Subject: db, Parts: 1, Change: model.HalfRepair, Unavailability: 3e-4, Saved: 6307, Nines: 0.22},
			{
				Subject:        eventAt("shop", "deploys", 0, 20),
				Parts:          1,
				Change:         model.HalfRepair,
				Unavailability: 4.9e-4,
				Saved:          300,
				Nines:          0.01,
			},
			{
				Subject:        eventAt("login", "itself", 0, 30),
				Parts:          1,
				Change:         model.HalfRepair,
				Unavailability: 4.9e-4,
				Saved:          300,
				Nines:          0.01,
			},
			{
				Subject:        eventAt("cart", "itself", 0, 40),
				Parts:          1,
				Change:         model.HalfRepair,
				Unavailability: 4.9e-4,
				Saved:          300,
				Nines:          0.01,
			},
			{
				Subject:        eventAt("pay", "itself", 0, 50),
				Parts:          1,
				Change:         model.HalfRepair,
				Unavailability: 4.9e-4,
				Saved:          300,
				Nines:          0.01,
			},
			{
				Subject:        eventAt("web[1]", "component", 0, 14),
				Parts:          3,
				Change:         model.OneMore,
				Unavailability: 6e-4,
				Saved:          -3000,
				Nines:          -0.08,
			},
		},
	}
	probe := model.Explanation{
		Result: model.Result{
			Target: model.Target{Name: "probe", Kind: "system"},
			Values: reporttest.Values(model.Exact, map[model.Measure]float64{model.PointAvailability: 0.75}),
		},
		At:      5000 * 3600,
		Down:    0.25,
		Singles: []model.Single{{Event: eventAt("valve", "component", 0.25, 50), Failing: 1, Outages: math.NaN()}},
		Cuts: model.Cuts{
			Count:    big.NewInt(1),
			Coherent: true,
			Sum:      0.25,
			Bound:    math.NaN(),
			Order:    2,
			Listed: []model.Cut{
				{Events: []model.Event{eventAt("valve", "component", 0.25, 50)}, Probability: 0.25, Failing: 1},
			},
		},
		Improvements: []model.Improvement{
			{
				Subject:        eventAt("valve", "component", 0.25, 50),
				Parts:          1,
				Change:         model.OneMore,
				Unavailability: 0,
				Saved:          0.25 * model.Year,
				Nines:          math.Inf(1),
			},
		},
	}
	never := model.Explanation{
		Result: model.Result{
			Target: model.Target{Name: "never", Kind: "system"},
			Values: reporttest.Values(model.Exact, map[model.Measure]float64{model.Unavailability: 0}),
		},
		Cuts: model.Cuts{Count: big.NewInt(0), Coherent: true, Bound: math.NaN()},
	}
	untold := model.Explanation{
		Result: model.Result{
			Target: model.Target{Name: "huge", Kind: "system"},
			Values: reporttest.Values(model.Exact, map[model.Measure]float64{
				model.Availability: 0.9, model.Unavailability: 0.1, model.Nines: 1, model.Downtime: model.Year / 10,
			}),
		},
		Down: 0.1,
		Cuts: model.Cuts{Coherent: true, Sum: math.NaN(), Bound: math.NaN()},
	}
	for i := range shop.Cuts.Joint {
		shop.Cuts.Joint[i].Failing = 1
	}
	shop.Cuts.Joint[3].Failing, shop.Cuts.Joint[4].Failing = 0.25, 0.25
	r := &Explained{
		Explanations: []model.Explanation{shop, probe, never, untold},
		Columns:      []string{"birnbaum", "rrw", "outages"},
		Rows:         5,
		Verdicts: []model.Verdict{
			{
				Requirement: &model.Requirement{
					Text:     "require shop survives any 2 of zone",
					Survives: &model.Survival{},
					Pos:      atLine(61),
				},
				Status: model.Fail,
				Broken: [][]string{{"zone[1]", "zone[2]"}, {"zone[1]", "zone[3]"}},
				Ways:   big.NewInt(3),
			},
			{
				Requirement: &model.Requirement{
					Text:     "require shop survives any zone",
					Survives: &model.Survival{},
					Pos:      atLine(60),
				},
				Status: model.Pass,
			},
		},
	}
	sys := &model.System{Title: "A \x1b[31mshop", Targets: []model.Target{shop.Target}}
	r.Report = report.New("explain", report.NewInput("shop.nines", "", nil, sys), sys)
	r.SetResults([]model.Result{shop.Result, probe.Result, never.Result, untold.Result})
	r.Diagnostics = []model.Diagnostic{
		{Severity: model.Note, Code: "N204", Summary: "The time to failure was not calculated for shop."},
		{Severity: model.Note, Code: "N207", Summary: "The causes of downtime are unknown for huge."},
	}
	return r
}

// tree returns the explanation of the top event of a small fault tree.
func tree() *Explained {
	e := eventAt("pump", "component", 0.01, 5)
	r := &Explained{Rows: 5, Explanations: []model.Explanation{{
		Result: model.Result{
			Target: model.Target{Name: "top", Kind: "system"},
			Values: reporttest.Values(model.Exact, map[model.Measure]float64{model.Unavailability: 0.0101}),
			Budget: []model.Cost{{Name: "pump", Cause: "component", Share: 1, Down: 0.0101 * model.Year, Pos: atLine(5)}},
		},
		Down:    0.0101,
		Singles: []model.Single{{Event: e, Failing: 1, Outages: math.NaN()}},
		Cuts: model.Cuts{
			Count:    big.NewInt(2),
			Coherent: true,
			Sum:      0.0102,
			Bound:    0.0101,
			Joint: []model.Cut{
				{
					Events:      []model.Event{eventAt("a", "component", 0.1, 6), eventAt("b", "component", 0.1, 7)},
					Probability: 0.01,
					Failing:     1,
				},
			},
		},
	}}}
	r.Report = report.New("explain", report.Input{File: "tree.xml"}, &model.System{})
	r.SetResults([]model.Result{r.Explanations[0].Result})
	r.FaultTree = true
	return r
}

// textOf returns r as text for a terminal with the given number of columns.
func textOf(r *Explained, columns int) string {
	return r.Document(columns - 1).Text(layout.NewStyle(columns, false))
}

// TestExplainGolden compares explanations in each format with files in testdata. UPDATE=1 rewrites the files.
func TestExplainGolden(t *testing.T) {
	for file, got := range map[string]string{
		"explained.txt":      textOf(sampleExplanation(), 80),
		"explained.wide.txt": textOf(sampleExplanation(), 100),
		"explained.json":     report.ToJSON(sampleExplanation().JSONForm()),
		"explained.md":       sampleExplanation().Document(math.MaxInt).Markdown(),
		"tree.txt":           textOf(tree(), 80),
		"tree.json":          report.ToJSON(tree().JSONForm()),
	} {
		t.Run(file, func(t *testing.T) { reporttest.Golden(t, "testdata/"+file, got) })
	}
}

// TestExplainDead renders the explanation of a system that is down although nothing has failed. The text must say that
// requests fail even when every component is up, and must mention no point of failure or cut set.
func TestExplainDead(t *testing.T) {
	r := sampleExplanation()
	r.Explanations = []model.Explanation{{
		Result: model.Result{Target: model.Target{Name: "cut off", Kind: "system"}}, Down: 1,
		Cuts: model.Cuts{Count: big.NewInt(1), Coherent: true, Listed: []model.Cut{{Probability: 1}}},
	}}
	text := textOf(r, 80)
	blamesFailures := strings.Contains(text, "point of failure") || strings.Contains(text, "cut set")
	if !strings.Contains(text, "Some requests fail even when every component is up") || blamesFailures {
		t.Errorf("got %s", text)
	}
}

// TestFixesNotCalculated checks that an incomplete search is not reported as a search that found nothing.
func TestFixesNotCalculated(t *testing.T) {
	r := sampleExplanation()
	r.Explanations = r.Explanations[3:]
	r.Explanations[0].Untried = 1
	if text := textOf(r, 80); !strings.Contains(text, "Fixes were not calculated") {
		t.Errorf("got %s", text)
	}
}

// TestRisks checks that a warning is given once, however many fixes bring it.
func TestRisks(t *testing.T) {
	const warning = "Retries multiply."
	const storm = "shop risks a retry storm."
	retry := func(callee string) model.Improvement {
		subject := model.Event{Name: callee, Cause: "errors"}
		return model.Improvement{Subject: subject, Change: model.Retry, Warnings: []string{warning}}
	}
	fixes := []model.Improvement{retry("a"), retry("b"), {Change: model.Retry, Storm: storm}}
	r := &sampleExplanation().Report
	want := []string{
		"If you add one retry to calls to a or add one retry to calls to b, you get this warning: " + warning,
		"With that change, " + storm,
	}
	if got := Risks(r, fixes); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := AdviceAssumptions(fixes, NoFlagHint); got != nil {
		t.Errorf("got the assumptions %q, want none", got)
	}
	r.Warned = []string{warning}
	if got := Risks(r, fixes); !slices.Equal(got, want[1:]) {
		t.Errorf("after the warning: got %q, want %q", got, want[1:])
	}
}

// TestExplainWidth checks that the text of explain fits the terminal and has no trailing spaces.
func TestExplainWidth(t *testing.T) {
	for _, columns := range []int{60, 80, 100} {
		for _, r := range []*Explained{sampleExplanation(), tree()} {
			reporttest.Fits(t, textOf(r, columns), columns, r.next().Command)
		}
	}
}

// gone returns a shortage for each of some single components that are down.
func gone(names ...string) (short []model.Shortage) {
	for _, name := range names {
		short = append(short, model.Shortage{Name: name, Size: 1, Needed: 1})
	}
	return short
}
