package plots

import (
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/verdict"
	"nines/model"
)

// measureWords has the name and the explanation of each measure for a chart. Some explanations end in mid-sentence,
// because subtitle appends a period of time.
var measureWords = map[model.Measure]struct{ name, meaning string }{
	model.Availability:         {"availability", "Steady-state (long-run average) availability"},
	model.Unavailability:       {"unavailability", "Share of requests that fail, in steady state"},
	model.Nines:                {"nines", "Availability in nines: 3 is 99.9 %, and 4 is 99.99 %"},
	model.TimeUp:               {"uptime", "Share of time without an outage, in steady state"},
	model.WrongShare:           {"wrong answers", "Share of requests that get a wrong answer, in steady state"},
	model.Degraded:             {"time degraded", "Share of time up but degraded, in steady state"},
	model.Downtime:             {"downtime per year", "Expected downtime per year"},
	model.Planned:              {"planned downtime per year", "Expected downtime per year from scheduled maintenance"},
	model.Outages:              {"outages per year", "Expected number of outages per year"},
	model.CompleteOutages:      {"complete outages per year", "Expected number of times per year that all requests fail"},
	model.Takeovers:            {"failovers per year", "Expected number of failovers per year"},
	model.MTBF:                 {"time between outages", "Mean time between outages (MTBF)"},
	model.MeanOutage:           {"outage length", "Mean length of an outage"},
	model.MeanUp:               {"uptime between outages", "Mean time from the end of one outage to the start of the next"},
	model.MTTF:                 {"time to failure", "Mean time to the first outage (MTTF)"},
	model.Reliability:          {"reliability", "Probability of no outage within"},
	model.PointAvailability:    {"point availability", "Share of requests that succeed at the end of"},
	model.IntervalAvailability: {"interval availability", "Share of requests that succeed during the first"},
	model.Failures:             {"number of outages", "Expected number of outages within"},
	model.Durability:           {"durability", "Probability of no data loss within a year"},
	model.DataLoss:             {"data loss", "Probability of data loss within a year"},
	model.MTTDL:                {"time to data loss", "Mean time to data loss (MTTDL)"},
	model.RPO:                  {"RPO", "The most writes that one event can lose, as a length of time"},
	model.MeanLoss:             {"mean loss", "The writes that an event loses on average, as a length of time"},
	model.LossEvents:           {"loss events per year", "Expected number of events per year that lose writes"},
	model.RunningCost:          {"running cost", "Running cost per month"},
	model.DowntimeCost:         {"cost of downtime", "Expected cost of downtime per month"},
	model.TotalCost:            {"total cost", "Running cost plus the expected cost of downtime, per month"},
}

// axisOf returns the axis on which a measure is drawn, with a label, scale and unit that suit the measure.
func axisOf(m model.Measure) chart.Axis {
	axis := chart.Axis{Label: measureWords[m].name}
	switch {
	case m.NearOne():
		axis.Of = chart.Down                   // plots the complement on a scale of nines
		axis.PerYear = m == model.Availability // adds the downtime per year
	case m == model.Unavailability || m == model.DataLoss:
		axis.Log = true
	case m == model.WrongShare || m == model.Degraded:
		axis.Of = chart.Share
	case m == model.Downtime || m == model.Planned:
		axis.Of = chart.Time
		axis.Hours = true
	case m.Unit() == verdict.SecondsUnit:
		axis.Of = chart.Time
		axis.Log = true
	}
	return axis
}

// onAxis returns a value as its axis shows it. A measure near 1 is shown by its complement.
func onAxis(v model.Value) chart.Dot {
	if v.Measure.NearOne() {
		v = v.Not()
	}
	return dotOf(v)
}
