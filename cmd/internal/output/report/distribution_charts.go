package report

import (
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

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
	g.Finding = "Most simulated runs ended before the first outage of " + r.Name + "."
	if median := r.Spread.FirstFailure.P50; median.Value != nil {
		g.Finding = medianLifeFinding(r.Name, quantileText(median))
	}
	return g
}

const outageSubtitle = "Share of outages that last longer than each length."

// OutageChart returns a chart of the simulated outage lengths of r: the share of outages that last longer than each
// length, and a histogram.
func OutageChart(v Variant, r *Result) *chart.Distribution {
	g := &chart.Distribution{
		X:       chart.Axis{Label: "outage length", Of: chart.Time},
		BinNote: "Share of outages of each length",
	}
	g.Head = r.label() + ": how long outages last"
	g.Below = outageSubtitle
	g.Source = v.chartSource(simulationNote(v))
	fillDistribution(g, r.Spread.Outage)
	lengths := r.Spread.Outage
	half := "Half of the outages of " + r.Name + " end within " + quantileText(lengths.P50)
	switch {
	case lengths.P50.High == nil:
		g.Finding = "The simulation saw too few outages of " + r.Name + " to estimate their usual length."
	case lengths.P99.High == nil:
		g.Finding = half + "."
	default:
		g.Finding = half + ", and 99 of 100 within " + quantileText(lengths.P99) + "."
	}
	return g
}

const downtimeSubtitle = "Share of windows with more than each amount of downtime."

// DowntimeChart shows the distribution of the downtime in a time window, such as 30 days, and marks the error budgets.
// A service without an SLO in sys gets the common ones. It uses the first window length of the result.
func DowntimeChart(v Variant, r *Result, sys *model.System) *chart.Distribution {
	w := &r.Spread.Windows[0]
	window := windowLength(w.Length)
	g := &chart.Distribution{
		X:       chart.Axis{Label: "downtime in " + window, Of: chart.Time},
		BinNote: "Share of windows with each amount of downtime",
	}
	g.Head = r.label() + ": downtime per " + window + " window"
	g.Below = downtimeSubtitle
	g.Source = v.chartSource(simulationNote(v))
	budgets := windowBudgets(w, sys, r.Name)
	for _, b := range budgets {
		name := fmt.Sprintf("%s: met in %s of windows", b.label(), b.met)
		g.Marks = append(g.Marks, chart.Mark{Name: name, At: b.downtime, Main: b.isOwn})
	}
	fillDistribution(g, &w.Downtime)
	if none := shareOfZeros(w.Downtime.curve); none > 0 {
		g.Caption = g.WithNote(fmt.Sprintf("About %.3g %% have no downtime.", 100*none))
	}
	periods := periodsName(w.Length)
	switch {
	case len(budgets) > 0 && budgets[0].isOwn:
		g.Finding = fmt.Sprintf("%s misses its %s in %s %s.",
			r.Name, budgets[0].slo.name(), howManyOf(budgets[0].missed), periods)
	case w.Downtime.P90.toModel().High == 0:
		g.Finding = fmt.Sprintf("%s has no downtime in at least 9 of 10 %s.", r.Name, periods)
	default:
		g.Finding = fmt.Sprintf("In 9 of 10 %s, the downtime of %s stays within %s.",
			periods, r.Name, quantileText(w.Downtime.P90))
	}
	return g
}

// periodsName returns the plural noun for windows of some length, to follow a number. It calls 30 days a month.
func periodsName(length float64) string {
	switch {
	case length == summary.UsualWindow:
		return "months"
	case verdict.WindowName(length) != "":
		return verdict.WindowsName(length)
	}
	return "windows"
}

// A windowBudget is the downtime that an SLO allows in a window.
type windowBudget struct {
	slo      chartSLO
	isOwn    bool // the model states the SLO
	downtime float64
	met      string         // the share of the windows that stay within it
	missed   model.Estimate // the share of the others
}

func (b windowBudget) label() string {
	if b.isOwn {
		return fmt.Sprintf("SLO %s (%s)", b.slo.percent(), quantity.Duration(b.downtime))
	}
	return fmt.Sprintf("%s error budget (%s)", b.slo.percent(), quantity.Duration(b.downtime))
}

// windowBudgets returns the error budgets of the SLOs of a service, the main one first. If the service has no SLO, it
// returns those of the common SLOs.
func windowBudgets(w *windows, sys *model.System, service string) []windowBudget {
	i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == service })
	openTime := w.Length * sys.Targets[i].Hours.Share()
	slo := chartSLOOf(sys, service)
	var budgets []windowBudget
	if slo.exists() {
		// The simulator counts the windows only for some budgets. For any other, the quantiles give bounds.
		downtime := slo.allowed * openTime
		missed := shareAbove(w.Downtime.curve, downtime)
		met := fmt.Sprintf("%.3g to %.3g %%", 100*(1-missed.High), 100*(1-missed.Low))
		budgets = append(budgets, windowBudget{slo: slo, isOwn: true, downtime: downtime, met: met, missed: missed})
	}
	for _, l := range w.Limits {
		b := windowBudget{
			slo:      chartSLO{allowed: l.Downtime / openTime},
			isOwn:    l.Requirement != "",
			downtime: l.Downtime,
			met:      shareEstimate(l.Kept),
			missed:   l.Exhausted.toModel(),
		}
		switch {
		case slo.exists() && quantity.Same(l.Downtime, budgets[0].downtime):
			b.isOwn = true
			budgets[0] = b
		case b.isOwn || !slo.exists():
			budgets = append(budgets, b)
		}
	}
	return budgets
}

// shareAbove estimates the share of the values that exceed x. Its bounds come from the nearest quantiles whose
// confidence intervals are clear of x.
func shareAbove(curve []model.Quantile, x float64) model.Estimate {
	value := func(q model.Quantile) float64 { return q.Value }
	e := model.Estimate{Value: 1 - shareAt(curve, value, x), High: 1}
	for _, q := range curve {
		if q.High <= x {
			e.High = min(e.High, 1-q.P)
		}
		if q.Low > x {
			e.Low = max(e.Low, 1-q.P)
		}
	}
	return e
}

// shareOfZeros estimates the share of the values that are 0. It returns the probability P of the last quantile whose
// value is 0, or 0 if there is none. The quantiles must be in ascending order.
func shareOfZeros(quantiles []model.Quantile) float64 {
	share := 0.0
	for _, q := range quantiles {
		if q.Value == 0 {
			share = q.P
		}
	}
	return share
}

// fillDistribution fills a chart with the survival function and the histogram of s, and chooses its scale. The survival
// function is the share of the values that exceed each x. A chart without marks gets the mean and the median.
func fillDistribution(g *chart.Distribution, s *spread) {
	curve := drawnQuantiles(s.curve)
	for i, q := range curve {
		nextIsZero := i+1 < len(curve) && curve[i+1].Value == 0
		if !nextIsZero { // of several zero quantiles, draw only the last
			g.Above = append(g.Above, survivalPoint(curve, q))
		}
	}
	if len(g.Above) < 2 {
		return
	}
	g.X.Log = needsLogAxis([]chart.Line{{Points: g.Above}}, g.Marks)
	g.Bins = histogram(curve, g.X.Log)
	if g.X.Log {
		g.Caption = g.WithNote("The first bar includes all shorter times above 0.")
	}
	if g.Marks != nil {
		return
	}
	if median := orElse(s.P50.Value, 0); median > 0 {
		g.Marks = append(g.Marks, chart.Mark{Name: "median: " + quantity.RoughDuration(median), At: median})
	}
	if mean := orElse(s.Mean.Value, 0); mean > 0 {
		g.Marks = append(g.Marks, chart.Mark{Name: "mean: " + quantity.RoughDuration(mean), At: mean})
	}
}

// histogramBins is the number of bars in a histogram.
const histogramBins = 24

// needsLogAxis reports whether a linear axis would squeeze half of the fall of some survival function into the first
// two bars of a histogram. An exponential distribution takes four bars for that.
func needsLogAxis(lines []chart.Line, marks []chart.Mark) bool {
	median, end := math.Inf(1), 0.0
	for _, l := range lines {
		for _, p := range l.Points {
			end = max(end, p.X)
			if p.Y <= l.Points[0].Y/2 {
				median = min(median, p.X)
			}
		}
	}
	for _, m := range marks {
		if m.Main {
			end = max(end, m.At)
		}
	}
	return median < 2*end/histogramBins
}

// survivalPoint returns the point of the chart for the quantile q of curve. X is the quantile's value, and Y is the
// share of the values above it. Low and High give a confidence band for that share.
func survivalPoint(curve []model.Quantile, q model.Quantile) chart.Point {
	above := 1 - q.P
	// Many equal values, such as outages of a fixed length, make the curve drop vertically. A band would span the drop.
	const resolution = 1e-3
	isTied := func(other model.Quantile) bool {
		return other.P != q.P && math.Abs(other.Value-q.Value) < resolution*q.Value
	}
	if slices.ContainsFunc(curve, isTied) {
		return chart.Point{X: q.Value, Y: above}
	}
	// Calculate the same share twice more: with every quantile moved to the lower bound of its confidence interval, and
	// with every quantile moved to the upper bound.
	lowerBound := func(q model.Quantile) float64 { return q.Low }
	upperBound := func(q model.Quantile) float64 { return q.High }
	leastAbove := 1 - shareAt(curve, lowerBound, q.Value)
	mostAbove := 1 - shareAt(curve, upperBound, q.Value)
	return chart.Point{X: q.Value, Y: above, Low: min(leastAbove, above), High: max(mostAbove, above)}
}

// histogram returns bins up to the last quantile of curve, which must be positive. They have equal widths on a linear
// or a logarithmic axis. The first bin includes all smaller values, except that values of exactly 0 are in no bin.
func histogram(curve []model.Quantile, log bool) []chart.Bin {
	const leadIn = 1.15 // the factor by which a logarithmic axis starts before the first quantile
	value := func(q model.Quantile) float64 { return q.Value }
	start := curve[slices.IndexFunc(curve, func(q model.Quantile) bool { return q.Value > 0 })].Value / leadIn
	end := curve[len(curve)-1].Value
	edge := func(i int) float64 {
		share := float64(i) / histogramBins
		if log {
			return end * math.Pow(start/end, 1-share)
		}
		return end * share
	}
	var bins []chart.Bin
	below := shareAt(curve, value, 0)
	for i := range histogramBins {
		upTo := max(below, shareAt(curve, value, edge(i+1)))
		bins = append(bins, chart.Bin{From: edge(i), To: edge(i + 1), Share: upTo - below})
		below = upTo
	}
	return bins
}

// drawnQuantiles returns the quantiles to draw: the origin, and then the finite quantiles up to the 99th percentile. If
// all of those are zero, the list continues to the first nonzero quantile.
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
			// x lies between the two quantiles, so interpolate between their shares P.
			return before.P + (q.P-before.P)*(x-value(before))/(value(q)-value(before))
		}
		before = q
	}
	return before.P
}

// DowntimeCurves combines the DowntimeChart of each variant into one chart.
func DowntimeCurves(list []Variant, charts []*chart.Distribution) *chart.Curves {
	var marks []chart.Mark
	var misses, downtimes []reading
	for _, v := range list {
		r := &v.Results[0]
		w := &r.Spread.Windows[0]
		downtimes = append(downtimes, quantileReading(v, w.Downtime.P90))
		if chartSLOOf(v.System, r.Name).exists() {
			b := windowBudgets(w, v.System, r.Name)[0]
			marks = append(marks, chart.Mark{Name: b.label(), At: b.downtime, Main: true})
			text := howManyOf(b.missed) + " " + periodsName(w.Length)
			misses = append(misses, reading{option: inQuotes(v.Name), value: b.missed.Value, text: text})
		}
	}
	g := survivalCurves(list, charts, lists.Unique(marks))
	g.Below = downtimeSubtitle
	g.Finding = rangeFinding("The 90th percentile", downtimes)
	if misses != nil {
		g.Finding = rangeFinding("The risk of missing the SLO", misses)
	}
	return g
}

// OutageCurves combines the OutageChart of each variant into one chart.
func OutageCurves(list []Variant, charts []*chart.Distribution) *chart.Curves {
	var medians []reading
	for _, v := range list {
		medians = append(medians, quantileReading(v, v.Results[0].Spread.Outage.P50))
	}
	g := survivalCurves(list, charts, nil)
	g.Below = outageSubtitle
	g.Finding = rangeFinding("The median outage", medians)
	return g
}

func quantileReading(v Variant, q estimate) reading {
	return reading{option: inQuotes(v.Name), value: q.toModel().Value, text: quantileText(q)}
}

// survivalCurves draws the survival functions of several variants in one chart. charts[i] belongs to list[i].
func survivalCurves(list []Variant, charts []*chart.Distribution, marks []chart.Mark) *chart.Curves {
	first := charts[0]
	g := &chart.Curves{Caption: first.Caption, X: first.X, Y: chart.Axis{Of: chart.Share}, XMarks: marks}
	g.Source = sourceNote(list, simulationNote(list[0]))
	for i, c := range charts {
		g.Lines = append(g.Lines, chart.Line{Name: list[i].Name, Points: c.Above})
	}
	g.X.Log = needsLogAxis(g.Lines, marks)
	return g
}
