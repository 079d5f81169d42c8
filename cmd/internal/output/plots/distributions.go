package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// SimulatedLifetime returns a chart of the simulated time to failure of r: the probability of no outage up to
// each time, and a histogram.
// d.Simulation, r.Spread and r.Spread.FirstFailure must not be nil.
func SimulatedLifetime(d Design, r *model.Result) *chart.Distribution {
	names := namesIn(d)
	title := names.Label(r.Target.Name)
	service := names.Phrase(r.Target.Name)
	g := newLifetimeChart(title)
	fillDistribution(g, d, r.Spread.FirstFailure)
	addLifetimeLimits(g, d.System, r.Target.Name)
	g.Finding = "Most simulated runs ended before the first outage of " + service + "."
	if median := percentile(r.Spread.FirstFailure, 0.5); quantity.Finite(median.Value) {
		g.Finding = medianLifeFinding(service, quantileText(median))
	}
	return g
}

const outageLabel = "Share of outages that last longer than each length"

// Outages returns a chart of the simulated outage lengths of r: the share of outages that last longer than each
// length, and a histogram.
func Outages(d Design, r *model.Result) *chart.Distribution {
	names := namesIn(d)
	title := names.Label(r.Target.Name)
	service := names.Phrase(r.Target.Name)
	g := &chart.Distribution{
		X:       chart.Axis{Label: "outage length", Of: chart.Time},
		BinNote: "Share of outages of each length",
	}
	g.Head = title + ": how long outages last"
	g.Panel = outageLabel
	g.Marks = recoveryMarks(d.System, r.Target.Name)
	if len(g.Marks) > 0 {
		g.Limit = g.Marks[0].At
		g.Caption = g.WithNote(recoveryVerdict(d.Story, r.Target.Name))
	}
	fillDistribution(g, d, r.Spread.Outage)
	lengths := r.Spread.Outage
	half := "Half of the outages of " + service + " end within " + quantileText(percentile(lengths, 0.5))
	switch {
	case !quantity.Finite(percentile(lengths, 0.5).High):
		g.Finding = "The simulation saw too few outages of " + service + " to estimate their usual length."
	case !quantity.Finite(percentile(lengths, 0.99).High):
		g.Finding = half + "."
	default:
		g.Finding = half + ", and 99 of 100 within " + quantileText(percentile(lengths, 0.99)) + "."
	}
	return g
}

func downtimeLabel(periods string) string {
	return "Share of " + periods + " with more than each amount of downtime"
}

// Downtime shows the distribution of the downtime in a time window, such as 30 days, and marks the error budgets.
// A service without an SLO gets the common ones. It uses the first window length of the result.
func Downtime(d Design, r *model.Result) *chart.Distribution {
	names := namesIn(d)
	title := names.Label(r.Target.Name)
	service := names.Phrase(r.Target.Name)
	w := &r.Spread.Windows[0]
	periods := periodsName(w.Length)
	window := quantity.Window(w.Length)
	g := &chart.Distribution{
		X:       chart.Axis{Label: "downtime in " + window, Of: chart.Time, Hours: true},
		BinNote: "Share of " + periods + " with each amount of downtime",
	}
	g.Head = title + ": downtime per " + window + " window"
	if w.Length == model.Year {
		g.Head = title + ": downtime per year"
	}
	g.Panel = downtimeLabel(periods)
	g.Caption = g.WithNote(longRunNote(d))
	budgets := windowBudgets(w, d.System, r.Target.Name)
	for _, b := range budgets {
		name := fmt.Sprintf("%s: missed in %s %s", b.label(), howManyOf(b.missed), periods)
		g.Marks = append(g.Marks, chart.Mark{Name: name, At: b.downtime, Main: b.isOwn})
	}
	if len(budgets) > 0 && budgets[0].isOwn {
		g.Limit = budgets[0].downtime
	}
	fillDistribution(g, d, &w.Downtime)
	if none := shareOfZeros(w.Downtime.Curve); none >= 0.01 {
		g.Caption = g.WithNote(fmt.Sprintf("About %s have no downtime.", roughPercent(none)))
		g.BinNote += " above 0"
	}
	isProrated := g.Limit > 0 && budgets[0].slo.Window > w.Length+day // one bad month does not miss a yearly limit
	if g.Limit > 0 && slices.ContainsFunc(g.Bins, func(b chart.Bin) bool { return b.From >= g.Limit }) {
		if isProrated {
			g.BinNote += " (red: over budget)"
		} else {
			g.BinNote += " (red: misses the SLO)"
		}
	}
	isAverageSLO := g.Limit > 0 && budgets[0].slo == averageSLO(d.System, r.Target.Name)
	switch {
	case isProrated:
		g.Finding = fmt.Sprintf("%s uses its error budget faster than its %s allows in %s %s.",
			service, budgets[0].slo.name(), howManyOf(budgets[0].missed), periods)
	case isAverageSLO && sloStatus(d.Story.About(r.Target.Name), r.Target.Name) == model.Pass:
		g.Finding = fmt.Sprintf("%s meets its %s on average, and misses it in %s %s.",
			service, budgets[0].slo.name(), howManyOf(budgets[0].missed), periods)
	case len(budgets) > 0 && budgets[0].isOwn:
		g.Finding = fmt.Sprintf("%s misses its %s in %s %s.",
			service, budgets[0].slo.name(), howManyOf(budgets[0].missed), periods)
	case percentile(&w.Downtime, 0.9).High == 0:
		g.Finding = fmt.Sprintf("%s has no downtime in at least 9 of 10 %s.", service, periods)
	default:
		g.Finding = fmt.Sprintf("In 9 of 10 %s, the downtime of %s stays within %s.",
			periods, service, downtimeQuantileText(percentile(&w.Downtime, 0.9)))
	}
	return g
}

// periodsName returns the plural noun for windows of some length, to follow a number. It calls 30 days a month.
func periodsName(length float64) string {
	switch {
	case length == judge.UsualWindow:
		return "months"
	case verdict.WindowName(length) != "":
		return verdict.WindowsName(length)
	}
	return "windows"
}

// A windowBudget is the downtime that an SLO allows in a window.
type windowBudget struct {
	slo      objective
	isOwn    bool // the model states the SLO
	downtime float64
	missed   model.Estimate // the share of the windows that exceed it
}

func (b windowBudget) label() string {
	if !b.slo.isPercentage() {
		return "error budget (" + limitText(b.downtime) + ")"
	}
	if b.isOwn {
		return fmt.Sprintf("SLO %s (%s)", b.slo.level(), limitText(b.downtime))
	}
	return fmt.Sprintf("%s error budget (%s)", b.slo.level(), limitText(b.downtime))
}

// windowBudgets returns the error budgets of the SLOs of a service, the main one first. If the service has no SLO, it
// returns those of the common SLOs.
func windowBudgets(w *model.Windows, sys *model.System, service string) []windowBudget {
	i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == service })
	openTime := w.Length * sys.Targets[i].Hours.Share()
	slo := windowSLO(sys, service, w.Length)
	var budgets []windowBudget
	if slo.exists() {
		// The simulator counts the windows only for some budgets. For any other, the quantiles give bounds.
		downtime := slo.Allowed * openTime
		missed := shareAbove(w.Downtime.Curve, downtime)
		budgets = append(budgets, windowBudget{slo: slo, isOwn: true, downtime: downtime, missed: missed})
	}
	for _, l := range w.Limits {
		allowed := l.Downtime / openTime
		b := windowBudget{
			slo:      objective{Allowed: allowed, Year: sys.Targets[i].Year(), Window: statedWindow(l.Requirement, allowed)},
			isOwn:    l.Requirement != nil,
			downtime: l.Downtime,
			missed:   l.Missed,
		}
		switch {
		case slo.exists() && quantity.Same(l.Downtime, budgets[0].downtime):
			b.isOwn = true
			b.slo = slo
			budgets[0] = b
		case b.isOwn || !slo.exists():
			budgets = append(budgets, b)
		}
	}
	return budgets
}

// DowntimeCurves compares the downtime per window of several designs. first is the Downtime chart of the first.
func DowntimeCurves(list []Design, first *chart.Distribution) *chart.Curves {
	var marks []chart.Mark
	var spreads []*model.Spread
	var misses, downtimes []reading
	for _, d := range list {
		r := &d.Results[0]
		w := &r.Spread.Windows[0]
		spreads = append(spreads, &w.Downtime)
		high := percentile(&w.Downtime, 0.9)
		downtimes = append(downtimes, simulatedReading(d, high, downtimeQuantileText(high)))
		if windowSLO(d.System, r.Target.Name, w.Length).exists() {
			b := windowBudgets(w, d.System, r.Target.Name)[0]
			marks = append(marks, chart.Mark{Name: b.label(), At: b.downtime, Main: true})
			text := howManyOf(b.missed) + " " + periodsName(w.Length)
			misses = append(misses, simulatedReading(d, b.missed, text))
		}
	}
	g := &chart.Curves{X: first.X, XMarks: lists.Unique(marks)}
	g.Head = first.Head
	g.Panel = downtimeLabel(periodsName(list[0].Results[0].Spread.Windows[0].Length))
	g.Caption = g.WithNote(longRunNote(list...))
	addSurvivals(g, list, spreads)
	g.Finding = rangeFinding("The 90th percentile", downtimes)
	if misses != nil {
		g.Finding = rangeFinding("The risk of missing the SLO", misses)
	}
	return g
}

// OutageCurves compares the outage lengths of several designs. first is the Outages chart of the first.
func OutageCurves(list []Design, first *chart.Distribution) *chart.Curves {
	var spreads []*model.Spread
	var medians []reading
	var marks []chart.Mark
	for _, d := range list {
		marks = append(marks, recoveryMarks(d.System, d.Results[0].Target.Name)...)
		spreads = append(spreads, d.Results[0].Spread.Outage)
		median := percentile(d.Results[0].Spread.Outage, 0.5)
		medians = append(medians, simulatedReading(d, median, quantileText(median)))
	}
	g := &chart.Curves{Caption: chart.Caption{Head: first.Head, Panel: outageLabel}, X: first.X, XMarks: lists.Unique(marks)}
	addSurvivals(g, list, spreads)
	g.Finding = rangeFinding("The median outage", medians)
	rto := firstLimitOn(list[0].Story, list[0].Results[0].Target.Name, model.Recovered)
	if shares := requiredReadings(list, rto); shares != nil && len(g.XMarks) == 1 {
		g.Finding = rangeFinding("The share of outages that end within the RTO", shares)
	}
	return g
}

// addSurvivals adds the survival function of each design to g. spreads[i] belongs to list[i].
func addSurvivals(g *chart.Curves, list []Design, spreads []*model.Spread) {
	var lines []chart.Line
	start := math.Inf(1)
	for i, s := range spreads {
		points := survival(drawnQuantiles(s.Curve))
		lines = append(lines, chart.Line{Name: list[i].Name, Points: points})
		start = min(start, logStart(points))
	}
	g.Y = chart.Axis{Of: chart.Share}
	g.X.Log = needsLogAxis(lines, g.XMarks) && quantity.Finite(start)
	if g.X.Log {
		for _, m := range g.XMarks {
			start = min(start, m.At/2)
		}
		for i, l := range lines {
			lines[i].Points = startingAt(l.Points, start)
		}
	}
	g.Source = sourceNote(list[0].Simulation.method(lines...), list...)
	setLines(g, lines)
}

// roughPercent writes a simulated share in whole percent, with a decimal if it would round to 100.
func roughPercent(share float64) string {
	if share > 0.99 {
		return summary.Percent(share)
	}
	return summary.WholePercent(share)
}

// howManyOf writes an estimated share before a plural noun, as in "about 42 % of". It gives the bounds if they are too
// far apart for that.
func howManyOf(e model.Estimate) string {
	switch {
	case e.Low == 0 || e.High > 2*e.Low && e.High < 0.02:
		return fmt.Sprintf("at most %g %% of", math.Ceil(1000*e.High-1e-9)/10) // rounded up
	case e.High > 2*e.Low || e.High-e.Low > 0.1:
		return summary.PercentRange(e.Low, e.High) + " of"
	case e.Value >= 0.95:
		return "almost all"
	case e.Value >= 0.1:
		return "about " + roughPercent(e.Value) + " of"
	}
	return "about 1 of " + quantity.Short(math.Round(1/e.Value))
}

// quantileText writes a simulated time for a sentence, with its bounds if they are far apart.
func quantileText(e model.Estimate) string {
	if isNarrow(e) {
		return aboutTime(e.Value)
	}
	return cmp.Or(quantity.TimeEstimate(e), "an unknown time")
}

// downtimeQuantileText is like quantileText, in the unit that a downtime has in every other picture.
func downtimeQuantileText(e model.Estimate) string {
	if isNarrow(e) {
		return inWords(timeText(roughTime(e.Value)))
	}
	return quantileText(e)
}

// isNarrow reports whether one number can represent the interval of e.
func isNarrow(e model.Estimate) bool {
	const maxRatio = 1.5
	return e.High > 0 && e.High <= maxRatio*e.Low
}
