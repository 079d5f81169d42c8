package report

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

// analytic returns a report with exact, approximate, infinite and absent values, and with text that every format must
// escape.
func analytic() *Report {
	shop := model.Result{
		Target: model.Target{Name: "shop", Title: "Browse | buy", Kind: "system"},
		Values: reporttest.Values(model.Exact, map[model.Measure]float64{
			model.Availability: 0.9988432626894781, model.Unavailability: 0.0011567373105220338, model.Nines: 2.9367652,
			model.TimeUp: 0.9987434130158996, model.WrongShare: 0, model.Degraded: 0.006014961154199112,
			model.Downtime: 36478.86782462286, model.Outages: 33.42418647217581, model.MeanOutage: 1091.3913448571122,
			model.MTTF: 942417.4644173984, model.Reliability: 3e-15,
		}),
		Budget: []model.Cost{
			{Name: "checkout", Cause: "itself", Own: true, Share: 0.5, Down: 18239},
			{Name: "web[1]", Cause: "component", Share: 0.2, Down: 7296},
			{Name: "web[2]", Cause: "component", Share: 0.2, Down: 7296},
			{Name: "catalog", Cause: "deploys", Share: 0.0999, Down: 3650},
			{Name: "zone[1]", Cause: "domain", Share: 0.0001, Down: 3.6},
		},
	}
	catalog := model.Result{
		Target: model.Target{Name: "catalog", Kind: "service"},
		Values: reporttest.Values(model.Approximate, map[model.Measure]float64{
			model.Availability: 0.99907, model.Unavailability: 9.3e-4, model.MTTF: math.Inf(1), model.Reliability: 0.5,
		}),
	}
	last := &catalog.Values[len(catalog.Values)-1]
	last.Bounded = true
	last.Low, last.High = 0.49, 0.51
	last.Note = "outages come as a Poisson stream"
	*last = reporttest.WithComplement(*last)
	sys := &model.System{
		Title:  "A \x1b[31m<b>shop",
		Params: []model.Param{{Name: "pods", Value: 4}, {Name: "detect", Value: 30}},
	}
	r := newReport("eval", "shop.nines", sys, shop, catalog)
	r.Scenario = "two_pods"
	r.Diagnostics = []model.Diagnostic{
		{
			Severity: model.Warning,
			Code:     "W103",
			Summary:  "counted twice",
			Pos:      model.Pos{File: "shop.nines", Line: 12, Column: 3},
			Help:     "say it once",
		},
		{
			Severity: model.Note,
			Code:     "N201",
			Summary:  "no mtbf or mttf for shop and catalog: lb has a probability and no dynamics",
			Help:     "give lb a repair time",
		},
		{Severity: model.Note, Code: "N202", Summary: "no nines for catalog: it is never down"},
	}
	return r
}

// simulated returns a report with intervals, bounds and one value that never varied.
func simulated() *Report {
	site := model.Result{Target: model.Target{Name: "site", Kind: "system"}}
	add := func(m model.Measure, x, low, high float64) {
		v := model.Value{
			Measure:    m,
			Value:      x,
			Method:     model.Simulated,
			Bounded:    true,
			Low:        low,
			High:       high,
			Confidence: 0.95,
			Runs:       1200,
		}
		if m.TakesTime() {
			v.At = 30 * 86400
		}
		site.Values = append(site.Values, reporttest.WithComplement(v))
	}
	add(model.Availability, 0.999426, 0.999405, 0.999447)
	add(model.Unavailability, 5.74e-4, 5.53e-4, 5.95e-4)
	add(model.Nines, 3.241, 3.225, 3.257)
	add(model.TimeUp, 0.999426, 0.999405, 0.999447)
	add(model.WrongShare, 0, 0, 1.234e-7)
	add(model.Downtime, 18101, 17440, 18762)
	add(model.Outages, 3.06, 2.5, 4.1)
	add(model.MeanOutage, 5916, 5916, 5916)
	add(model.MTTF, 1.03e7, 1.00e7, 1.06e7)
	add(model.Reliability, 0.7712, 0.7512, 0.7912)
	never := model.Result{Target: model.Target{Name: "never", Kind: "system"}, Values: []model.Value{
		{
			Measure:    model.Availability,
			Value:      1,
			Method:     model.Simulated,
			Bounded:    true,
			Low:        1 - 1.2e-7,
			High:       1,
			Complement: model.Estimate{High: 1.2e-7},
			Confidence: 0.95,
			Runs:       1200,
		},
		{
			Measure:    model.Unavailability,
			Value:      0,
			Method:     model.Simulated,
			Bounded:    true,
			Low:        0,
			High:       1.2e-7,
			Confidence: 0.95,
			Runs:       1200,
		},
		{
			Measure:    model.Nines,
			Value:      math.Inf(1),
			Method:     model.Simulated,
			Bounded:    true,
			Low:        6.9,
			High:       math.Inf(1),
			Confidence: 0.95,
			Runs:       1200,
		},
		{
			Measure:    model.Downtime,
			Value:      0,
			Method:     model.Simulated,
			Bounded:    true,
			Low:        0,
			High:       3.8,
			Confidence: 0.95,
			Runs:       1200,
		},
	}}
	r := newReport("simulate", "-", &model.System{}, site, never)
	r.SetSimulation(&Simulation{
		Seed:       7,
		Runs:       1200,
		Events:     3456789,
		Confidence: 0.95,
		Unfinished: "stopped before --until 1% was reached",
	})
	return r
}

// mission returns a report on a system without repair.
func mission() *Report {
	never := model.Part{Name: "cpu", Automaton: model.NewAutomaton([]model.Mode{{}})}
	tmr := model.Result{
		Target: model.Target{Name: "tmr", Kind: "system"},
		Values: reporttest.Values(model.Exact, map[model.Measure]float64{
			model.Availability:   0,
			model.Unavailability: 1,
			model.Nines:          0,
			model.Downtime:       model.Year,
			model.MTTF:           3e6,
			model.Reliability:    0.75,
		}),
		Budget: []model.Cost{{Name: "cpu", Share: 1, Down: model.Year}},
	}
	tmr.Values[len(tmr.Values)-1].At = 5000 * 3600
	return newReport("eval", "tmr.nines", &model.System{Parts: []model.Part{never}}, tmr)
}

// withDistributions returns a report with distributions. Its estimates include two-sided and one-sided intervals,
// certain values and unknown values.
func withDistributions() *Report {
	r := simulated()
	few := func(mean model.Estimate, q ...model.Estimate) model.Spread {
		s := model.Spread{Count: 1000, Mean: mean}
		for i, p := range []float64{0.5, 0.9, 0.95, 0.99} {
			s.Quantiles = append(s.Quantiles, model.Quantile{P: p, Estimate: q[min(i, len(q)-1)]})
		}
		return s
	}
	of := func(value, low, high float64) model.Estimate {
		return model.Estimate{Value: value, Low: low, High: high}
	}
	inf := math.Inf(1)
	const month = 30 * 86400.0
	outage := few(of(5916, 5800, 6020), of(2065, 1981, 2157), of(3600, 3600, 3600), of(7200, 3000, inf))
	life := few(of(1e7, 1e7, inf), of(7.2e6, 7.0e6, 7.4e6), of(inf, 3e7, inf), of(inf, 0, inf))
	life.Cut = 12
	d := &model.Distributions{
		Windows: []model.Windows{{
			Length:   month,
			Downtime: few(of(1465, 1236, 1736), of(0, 0, 0), of(2910, 2366, 3669), of(0, 0, 600), of(40000, 30000, month)),
			Outages:  few(of(0.0123, 0, 0.0123), of(0, 0, 0), of(1, 1, 2), of(2, 2, 2), of(3, 2, inf)),
			Limits: []model.Limit{
				{Availability: 0.999, Downtime: 2592, Met: of(0.88, 0.87, 0.89), Missed: of(0.12, 0.11, 0.13)},
				{Availability: 0.9995, Downtime: 1296, Met: of(0.997, 0.997, 1), Missed: of(0.003, 0, 0.003)},
				{
					Requirement: &model.Requirement{Measure: model.Downtime, Text: "require site.downtime <= 20m/mo with 95%"},
					Downtime:    1200,
					Met:         of(0.7, 0.6, 0.8),
					Missed:      of(0.3, 0.2, 0.4),
				},
			},
		}},
		Outage: &outage, FirstFailure: &life,
	}
	kinds := strings.Fields("component domain itself deploys takeover component component component component component")
	for i, kind := range kinds {
		share := 0.4 / float64(1+i)
		d.Causes = append(d.Causes, model.Cause{
			Name: strings.Repeat("x", i+1), Kind: kind, Begins: of(share, share-0.01, share+0.01), Ends: of(0.001, 0, 0.001),
		})
	}
	r.Results[0].Spread = newDistributions(d)
	r.Results[1].Kind = "service"
	r.Results[1].Spread = newDistributions(&model.Distributions{})
	r.Results = append(r.Results, r.Results[1], r.Results[1])
	return r
}

// TestGolden compares each report in each format with a file in testdata. UPDATE=1 rewrites the files.
func TestGolden(t *testing.T) {
	for file, got := range map[string]string{
		"analytic.txt":        analytic().Text(layout.NewStyle(80, false)),
		"analytic.wide.txt":   analytic().Text(layout.NewStyle(140, false)),
		"analytic.colour.txt": analytic().Text(layout.NewStyle(80, true)),
		"analytic.json":       ToJSON(analytic().JSONForm()),
		"analytic.csv":        analytic().CSV(),
		"analytic.md":         analytic().Document(math.MaxInt).Markdown(),
		"simulated.txt":       simulated().Text(layout.NewStyle(80, false)),
		"simulated.json":      ToJSON(simulated().JSONForm()),
		"simulated.csv":       simulated().CSV(),
		"simulated.md":        simulated().Document(math.MaxInt).Markdown(),
		"spread.txt":          withDistributions().Text(layout.NewStyle(80, false)),
		"spread.json":         ToJSON(withDistributions().JSONForm()),
		"spread.csv":          withDistributions().CSV(),
		"spread.md":           withDistributions().Document(math.MaxInt).Markdown(),
		"mission.txt":         mission().Text(layout.NewStyle(80, false)),
	} {
		t.Run(file, func(t *testing.T) { reporttest.Golden(t, "testdata/"+file, got) })
	}
}

// TestWidth checks that text output fits the terminal and has no trailing spaces.
func TestWidth(t *testing.T) {
	for _, columns := range []int{60, 80, 100} {
		for _, r := range []*Report{analytic(), simulated(), withDistributions(), mission()} {
			blocks := r.Document(columns).Blocks
			reporttest.Fits(t, r.Text(layout.NewStyle(columns, false)), columns, blocks[len(blocks)-1].Command)
		}
	}
}

// newReport returns a report on a system with some results.
func newReport(command, file string, sys *model.System, results ...model.Result) *Report {
	r := New(command, NewInput(file, "", nil, sys), sys)
	r.SetResults(results)
	return &r
}
