package report

import (
	"fmt"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// A Variant is a model, or a scenario of one, that a chart shows. The Spread of a Result holds its simulated
// distributions.

// simulationNote returns a phrase with the number of runs, the seed and the confidence level of the simulation of v,
// for the last line of a chart.
func simulationNote(v Variant) string {
	s := v.Simulation
	return fmt.Sprintf("simulated, %d runs, seed %d, with %g %% confidence intervals", s.Runs, s.Seed, 100*s.Confidence)
}

// SimulatedLifetimeChart returns a chart of the simulated time to failure of r: the probability of no outage up to
// each time, and a histogram. v supplies only the chart's source line, which includes the number of runs and the seed.
// v.Simulation, r.Spread and r.Spread.FirstFailure must not be nil.
func SimulatedLifetimeChart(v Variant, r *Result) *chart.Distribution {
	g := newLifetimeChart(v, r.label(), simulationNote(v))
	fillDistribution(g, r.Spread.FirstFailure)
	return g
}

// OutageChart returns a chart of the simulated outage lengths of r: the share of outages that last longer than each
// length, and a histogram.
func OutageChart(v Variant, r *Result) *chart.Distribution {
	g := &chart.Distribution{
		X:       chart.Axis{Label: "outage length", Of: chart.Time},
		BinNote: "Share of outages of each length",
	}
	g.Head = r.label() + ": how long outages last"
	g.Below = "Share of outages that last longer than each length."
	g.Source = v.source(simulationNote(v))
	fillDistribution(g, r.Spread.Outage)
	return g
}

// DowntimeChart shows the distribution of the downtime in a time window, such as 30 days, and marks the error budgets.
// It uses the first window length of the result.
func DowntimeChart(v Variant, r *Result) *chart.Distribution {
	w := &r.Spread.Windows[0]
	window := windowLength(w.Length)
	g := &chart.Distribution{
		X:       chart.Axis{Label: "downtime in " + window, Of: chart.Time},
		BinNote: "Share of windows with each amount of downtime",
	}
	g.Head = r.label() + ": downtime per " + window + " window"
	g.Below = "Share of windows with more than each amount of downtime."
	g.Source = v.source(simulationNote(v))
	fillDistribution(g, &w.Downtime)
	none := 0.0                          // share of windows without downtime, as precisely as the quantiles show it
	for _, q := range w.Downtime.curve { // a share q.P of the windows has at most q.Value of downtime
		if q.Value == 0 {
			none = q.P
		}
	}
	if none > 0 {
		g.Finding = fmt.Sprintf("About %.3g %% have no downtime.", 100*none)
	}
	g.Marks = nil // the error budgets replace the mean and the median
	for _, l := range w.Limits {
		name := quantity.ShortShare(model.ProbOf(l.Availability)) + " error budget"
		if l.Requirement != "" {
			name = chart.Clean(l.Requirement)
		}
		name += fmt.Sprintf(" (%s): met in %s of windows", quantity.ProseDuration(l.Downtime), shareEstimate(l.Kept))
		g.Marks = append(g.Marks, chart.Mark{Name: name, At: l.Downtime})
	}
	return g
}

// fillDistribution fills a chart with the survival function and the histogram of s, and marks the mean and the median.
// The survival function is the share of the values that exceed each x.
func fillDistribution(g *chart.Distribution, s *spread) {
	curve := drawnQuantiles(s.curve)
	low := func(q model.Quantile) float64 { return q.Low }
	high := func(q model.Quantile) float64 { return q.High }
	value := func(q model.Quantile) float64 { return q.Value }

	// The confidence band comes from the curves through the quantiles' lower and upper bounds. The lower bounds leave
	// a smaller share above x, so they give its lower edge.
	for i, q := range curve {
		nextIsZero := i+1 < len(curve) && curve[i+1].Value == 0
		if !nextIsZero { // of several zero quantiles, draw only the last
			above := 1 - q.P
			g.Above = append(g.Above, chart.Point{
				X:    q.Value,
				Y:    above,
				Low:  min(1-shareAt(curve, low, q.Value), above),
				High: max(1-shareAt(curve, high, q.Value), above),
			})
		}
		if q.P == 0.5 && q.Value > 0 {
			g.Marks = append(g.Marks, chart.Mark{Name: "median: " + quantity.ProseDuration(q.Value), At: q.Value})
		}
	}

	// The bins have equal widths. Values of exactly zero are in none of them.
	const bins = 24
	end := curve[len(curve)-1].Value
	for i := range bins {
		from, to := end*float64(i)/bins, end*float64(i+1)/bins
		if share := shareAt(curve, value, to) - shareAt(curve, value, from); share >= 0 && to > from {
			g.Bins = append(g.Bins, chart.Bin{From: from, To: to, Share: share})
		}
	}
	if mean := orElse(s.Mean.Value, 0); mean > 0 {
		g.Marks = append(g.Marks, chart.Mark{Name: "mean: " + quantity.ProseDuration(mean), At: mean})
	}
}

// drawnQuantiles returns the origin, followed by the finite quantiles up to the 99th percentile. If all of those are
// zero, the list continues to the first quantile that is not. A quantile says that a share P of the values is at most
// Value.
func drawnQuantiles(quantiles []model.Quantile) []model.Quantile {
	const lastQuantile = 0.99
	var origin model.Quantile
	curve := []model.Quantile{origin}
	for _, q := range quantiles {
		if !quantity.Finite(q.Value) {
			continue
		}
		allZeroSoFar := curve[len(curve)-1].Value == 0
		if q.P <= lastQuantile || allZeroSoFar {
			curve = append(curve, q)
		}
	}
	return curve
}

// shareAt returns the cumulative distribution function at x, interpolated linearly between quantiles. The value
// function selects the estimate or one of the bounds of each quantile.
func shareAt(curve []model.Quantile, value func(model.Quantile) float64, x float64) float64 {
	before := model.Quantile{}
	for _, q := range curve {
		if value(q) > x {
			if !quantity.Finite(value(q)) { // there is no point to interpolate toward
				return before.P
			}
			return before.P + (q.P-before.P)*(x-value(before))/(value(q)-value(before))
		}
		before = q
	}
	return before.P
}

// SpreadCurves draws the survival functions of several variants in one chart. charts[i] belongs to list[i].
func SpreadCurves(list []Variant, charts []*chart.Distribution) *chart.Curves {
	first := charts[0]
	g := &chart.Curves{Caption: first.Caption, X: first.X, Y: chart.Axis{Of: chart.Share}}
	g.Source = sourceNote(list, simulationNote(list[0]))
	for i, c := range charts {
		g.Lines = append(g.Lines, chart.Line{Name: list[i].Name, Points: c.Above})
	}
	return g
}
