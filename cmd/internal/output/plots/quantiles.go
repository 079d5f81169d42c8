package plots

import (
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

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
func fillDistribution(g *chart.Distribution, d Design, s *model.Spread) {
	curve := drawnQuantiles(s.Curve)
	g.Above = survival(curve)
	g.Source = sourceNote(d.Simulation.method(chart.Line{Points: g.Above}), d)
	if len(g.Above) < 2 {
		return
	}
	g.X.Log = needsLogAxis([]chart.Line{{Points: g.Above}}, g.Marks)
	start := 0.0
	if g.X.Log {
		start = logStart(g.Above)
		if g.Limit > 0 {
			start = min(start, g.Limit/2)
		}
		g.Above = startingAt(g.Above, start)
		g.Caption = g.WithNote("The first bar includes all shorter times above 0.")
	}
	last := curve[len(curve)-1]
	g.Bins = histogram(curve, binEdges(start, last.Value, g.Limit))
	g.Caption = g.WithNote(fmt.Sprintf("The longest %.2g %% are not shown.", 100*(1-last.P)))
	if g.Marks != nil {
		return
	}
	if median := percentile(s, 0.5).Value; median > 0 && quantity.Finite(median) {
		g.Marks = append(g.Marks, chart.Mark{Name: "median: " + quantity.RoughDuration(median), At: median})
	}
	if mean := s.Mean.Value; mean > 0 && quantity.Finite(mean) {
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
	const resolution, leastDrop = 1e-3, 0.009
	isTied := func(other model.Quantile) bool {
		return math.Abs(other.P-q.P) > leastDrop && math.Abs(other.Value-q.Value) < resolution*q.Value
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

// binEdges divides the times from start to end into bins of equal width, on a logarithmic axis if start is positive.
// If limit lies between them, it is one of the edges.
func binEdges(start, end, limit float64) []float64 {
	// A position runs from 0 at start to 1 at end.
	timeAt := func(position float64) float64 { return end * position }
	limitAt := limit / end
	if start > 0 {
		timeAt = func(position float64) float64 { return end * math.Pow(start/end, 1-position) }
		limitAt = math.Log(limit/start) / math.Log(end/start)
	}
	bins := float64(histogramBins)
	hasLimit := start < limit && limit < end
	below := 0 // the number of whole bins below the limit
	if hasLimit {
		below = int(math.Round(limitAt * bins))
	}
	if below > 0 {
		bins = float64(below) / limitAt
	}
	var edges []float64
	for i := range int(math.Ceil(bins)) + 1 {
		edges = append(edges, timeAt(float64(i)/bins))
	}
	if below > 0 {
		edges[below] = limit // without a rounding error
	} else if hasLimit {
		edges = slices.Insert(edges, 1, limit)
	}
	return edges
}

// histogram returns the bins between the edges. The first includes all smaller values, except that values of exactly 0
// are in no bin.
func histogram(curve []model.Quantile, edges []float64) []chart.Bin {
	value := func(q model.Quantile) float64 { return q.Value }
	var bins []chart.Bin
	below := shareAt(curve, value, 0)
	for i, edge := range edges[1:] {
		upTo := max(below, shareAt(curve, value, edge))
		bins = append(bins, chart.Bin{From: edges[i], To: edge, Share: upTo - below})
		below = upTo
	}
	return bins
}

// drawnQuantiles returns the quantiles to draw: the origin, and then the finite quantiles up to the 99th percentile. If
// nearly all values are zero, the list continues to the last quantile.
func drawnQuantiles(quantiles []model.Quantile) []model.Quantile {
	const lastQuantile, nearlyAll = 0.99, 0.9
	isRare := shareOfZeros(quantiles) > nearlyAll
	var origin model.Quantile
	curve := []model.Quantile{origin}
	for _, q := range quantiles {
		if quantity.Finite(q.Value) && (q.P <= lastQuantile || isRare) {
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

// percentile returns the quantile of s at p, which must be among s.Quantiles.
func percentile(s *model.Spread, p float64) model.Estimate {
	return s.Quantiles[slices.IndexFunc(s.Quantiles, func(q model.Quantile) bool { return q.P == p })].Estimate
}

// logStart returns the time at which a logarithmic axis begins: shortly before a survival function has made 2 % of its
// fall. It is infinite if the function never falls.
func logStart(points []chart.Point) float64 {
	const leadIn, hidden = 1.15, 0.02
	top, bottom := points[0].Y, points[len(points)-1].Y
	level := top - hidden*(top-bottom)
	for i, after := range points[1:] {
		if before := points[i]; after.X > 0 && after.Y < level {
			return (before.X + (after.X-before.X)*(before.Y-level)/(before.Y-after.Y)) / leadIn
		}
	}
	return math.Inf(1)
}

// startingAt returns the part of a survival function from the positive time x on. The function must begin at 0.
func startingAt(points []chart.Point, x float64) []chart.Point {
	i := slices.IndexFunc(points, func(p chart.Point) bool { return p.X > x })
	if i < 0 {
		return nil
	}
	before, after := points[i-1], points[i]
	y := before.Y + (after.Y-before.Y)*(x-before.X)/(after.X-before.X)
	return append([]chart.Point{{X: x, Y: y}}, points[i:]...)
}

// survival returns the share of the values that exceed each of the quantiles.
func survival(curve []model.Quantile) []chart.Point {
	var points []chart.Point
	for i, q := range curve {
		nextIsZero := i+1 < len(curve) && curve[i+1].Value == 0
		if !nextIsZero { // of several zero quantiles, draw only the last
			points = append(points, survivalPoint(curve, q))
		}
	}
	return points
}
